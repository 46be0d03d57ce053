//! Reads the lines of a count sheet for `stocktake tally`.

use std::path::Path;

use clap::Args;
use holdfast_model::{Code, ItemId, Place, StoreId};
use indicatif::ProgressBar;
use serde_json::Value;

use super::catalog::read_code;
use super::header::{ColumnChoice, Field, Header, Names, SKU};
use super::layout::Layout;
use super::number::DecimalMark;
use super::source::{Mapping, Source, TOTAL_ROW};
use super::warnings::quoted;
use super::{ImportArgs, StockArgs};
use crate::FileError;
use crate::input::{CellKind, FormatArgs};

/// The label of lines whose quantity was left empty, as on a printed list of which only a part was counted.
const NOT_COUNTED: &str = "not counted";

/// Unlike in a stock file, a location is a place within the store.
const STORE: Names = Names {
    field: Field::Store,
    exact: "storeId",
    tiers: &[&["storeid"], &["store storecode storenumber storeno branch branchid shop shopid filiale"]],
};
const ITEM: Names = Names { field: Field::Item, exact: "itemId", tiers: &[&["itemid"], &[SKU, "productid"]] };
/// These hold a name if the sheet also has barcodes.
const VAGUE_ITEM: Names = Names { field: Field::Item, exact: "", tiers: &[&["item product article"]] };
const CODE: Names = Names {
    field: Field::Code,
    exact: "code",
    tiers: &[&["barcode variantbarcode ean ean13 upc gtin"], &["code"]],
};
/// Names such as `On hand` are missing on purpose: on a count sheet, they hold what the books say.
const QUANTITY: Names = Names {
    field: Field::Quantity,
    exact: "",
    tiers: &[
        &[
            "counted count countedqty countedquantity qtycounted quantitycounted countqty physicalcount actual",
            "actualqty actualquantity tally gezählt physical physicalqty physicalquantity found stocktake recount",
        ],
        &["quantity qty menge"],
        &["units"],
    ],
};
/// With one of these columns, the quantity may not be the number of single units.
const PACKAGING: &str = "cases cartons packs uom unitofmeasure";
const PLACE: Names = Names {
    field: Field::Place,
    exact: "place",
    tiers: &[&["place"], &["location area zone bin binlocation aisle lagerplatz"]],
};

/// The options that say how to read a count sheet.
#[derive(Debug, Clone, Args)]
pub struct CountArgs {
    /// Read FIELD from the column HEADER, or from no column if HEADER is empty. May be repeated. The fields are item, barcode,
    /// quantity, place and store
    #[arg(long = "column", value_name = "FIELD=HEADER")]
    columns: Vec<ColumnChoice>,
    /// Decimal mark of the file's numbers, which decides values such as 1,200 [default: the one that the file's other
    /// quantities prove]
    #[arg(long, value_enum, value_name = "MARK")]
    decimal_mark: Option<DecimalMark>,
    /// Take IDs exactly as written, and write the reject file without protection against spreadsheet formulas
    #[arg(long)]
    pub raw: bool,
    #[command(flatten)]
    format: FormatArgs,
}

/// What was counted.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum CountedGoods {
    /// Single units of an item.
    Item(ItemId),
    /// Whatever carries this barcode, which may be a case.
    Code(Code),
}

/// One line of a count sheet.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct CountLine {
    /// What was counted.
    pub goods: CountedGoods,
    /// How many were found.
    pub qty: u64,
    /// Where they were found, if the line says so.
    pub place: Option<Place>,
    /// The barcode of a line that also names its item. The caller must check that it stands for one unit of that item.
    pub other_code: Option<Code>,
}

/// The result of parsing one record of a count sheet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CountOutcome {
    /// The record states a quantity.
    Counted(CountLine),
    /// The record is valid but states no quantity. The text is a short label to count it under.
    Skipped(&'static str),
    /// The record cannot be used, for this reason.
    Rejected(String),
}

/// The columns of a count sheet. At least one of `item` and `code` is set.
#[derive(Clone, Copy)]
struct CountColumns {
    store: Option<usize>,
    item: Option<usize>,
    code: Option<usize>,
    quantity: usize,
    place: Option<usize>,
}

/// Streams the lines of a count sheet in any supported format.
pub struct CountReader {
    source: Source,
    columns: CountColumns,
    store: StoreId,
}

impl CountReader {
    /// Opens a sheet of `store` and matches its columns. The progress bar `bar` tracks the bytes read.
    ///
    /// # Errors
    /// Fails if the file cannot be read, if a required column is missing, or if several columns compete for a field.
    pub fn open(path: &Path, args: &CountArgs, store: StoreId, bar: &ProgressBar) -> Result<Self, FileError> {
        let CountArgs { columns, decimal_mark, raw, format } = args.clone();
        let args =
            StockArgs { columns, store: None, decimal_mark, raw, format, import: ImportArgs::default() };
        let mut source = Source::open(path, &args, is_header, bar)?;
        let columns = match_columns(&mut source)?;
        Ok(Self { source, columns, store })
    }

    /// Returns the line number and the outcome of the next record, or `None` at the end of the file.
    ///
    /// # Errors
    /// Fails if the rest of the file cannot be read.
    #[expect(
        clippy::should_implement_trait,
        reason = "an error ends the file, which an iterator cannot express"
    )]
    pub fn next(&mut self) -> Result<Option<(u64, CountOutcome)>, FileError> {
        if !self.source.advance()? {
            return Ok(None);
        }
        if self.source.refresh_header() {
            self.columns = match_columns(&mut self.source)?;
        }
        let outcome = if let Some(problem) = self.source.record.problem() {
            CountOutcome::Rejected(problem.to_owned())
        } else if self.source.has_only_total_labels() {
            CountOutcome::Skipped(TOTAL_ROW)
        } else if self.is_left_blank() {
            CountOutcome::Skipped(NOT_COUNTED)
        } else {
            match self.line() {
                Ok(line) => CountOutcome::Counted(line),
                Err(reason) => self
                    .source
                    .non_data_label()?
                    .map_or(CountOutcome::Rejected(reason), CountOutcome::Skipped),
            }
        };
        Ok(Some((self.source.record.line(), outcome)))
    }

    /// Returns the last record as it is written in the file.
    pub fn record_text(&self) -> String {
        self.source.record.text()
    }

    /// Describes the format and the use of each column, in one line.
    pub fn describe(&self) -> String {
        self.source.describe()
    }

    /// Returns what `describe` says, as a JSON object.
    pub fn detected(&self) -> Value {
        self.source.detected()
    }

    /// Returns the first warning of each kind. The list is complete at the end of the file.
    pub fn warnings(&self) -> &[String] {
        self.source.warnings.texts()
    }

    fn is_left_blank(&self) -> bool {
        let cell = self.source.record.cell(self.columns.quantity);
        cell.is_none_or(|cell| cell.kind != CellKind::Uncalculated && cell.text.trim().is_empty())
    }

    fn line(&mut self) -> Result<CountLine, String> {
        let (source, columns) = (&mut self.source, self.columns);
        let qty = source.unsigned(columns.quantity)?;
        let [store, item, code, place] = [columns.store, columns.item, columns.code, columns.place]
            .map(|column| column.filter(|column| !source.text(*column).is_empty()));
        if let Some(column) = store {
            let named = source.unescaped(column);
            if StoreId::new(&named).ok().as_ref() != Some(&self.store) {
                return Err(format!(
                    "{} {} is not the stocktake's store; pass --column store= to ignore that column",
                    source.header.name(column),
                    quoted(&named)
                ));
            }
        }
        let goods = match (item, code) {
            (Some(column), _) => {
                source.check_names_something(column)?;
                CountedGoods::Item(source.item(column)?)
            }
            (None, Some(column)) => {
                source.check_names_something(column)?;
                CountedGoods::Code(read_code(source, column)?)
            }
            (None, None) => return Err("the line has a quantity, but no item and no barcode".to_owned()),
        };
        let other_code =
            code.filter(|_| item.is_some()).and_then(|column| Code::new(source.text(column).trim()).ok());
        let place = place.map(|column| Place::new(source.unescaped(column))).transpose();
        Ok(CountLine { goods, qty, other_code, place: place.map_err(|error| error.to_string())? })
    }
}

fn is_header(header: &Header) -> bool {
    [&ITEM, &VAGUE_ITEM, &CODE].iter().any(|names| header.offers(names)) && header.offers(&QUANTITY)
}

/// Finds the columns in the current header, and tells `source` which they are.
fn match_columns(source: &mut Source) -> Result<CountColumns, FileError> {
    let found = find_columns(&source.header).map_err(|reason| source.failure(&reason))?;
    let fields = [
        (Field::Store, found.store),
        (Field::Item, found.item),
        (Field::Code, found.code),
        (Field::Quantity, Some(found.quantity)),
        (Field::Place, found.place),
    ];
    let columns = fields.into_iter().filter_map(|(field, column)| Some((field, column?, None))).collect();
    source.mapping = Mapping { layout: Layout::Plain.name(), columns };
    Ok(found)
}

fn find_columns(header: &Header) -> Result<CountColumns, String> {
    header.check_choices(&[Field::Store, Field::Item, Field::Code, Field::Quantity, Field::Place])?;
    let code = header.find(&CODE)?;
    let item = match (header.find(&ITEM)?, code) {
        (None, None) => Some(header.require(&VAGUE_ITEM, "itemId or barcode")?),
        (item, _) => item,
    };
    let quantity = header.require(&QUANTITY, "counted")?;
    if let Some(column) = header.position(PACKAGING).filter(|_| !header.is_chosen(Field::Quantity)) {
        return Err(format!(
            "the column {} is not read, so cases would be lost or counted as single units; if one column has the whole \
             quantity, name it with --column quantity=HEADER",
            quoted(header.name(column))
        ));
    }
    Ok(CountColumns { store: header.find(&STORE)?, item, code, quantity, place: header.find(&PLACE)? })
}
