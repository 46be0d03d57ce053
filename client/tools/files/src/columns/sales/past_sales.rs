//! Reads the lines of a sales log for `plan --sales`.

use std::path::Path;

use clap::Args;
use holdfast_model::{Identified, ItemId, ItemRef, PerScan, StoreId, Unit, UtcMillis};
use indicatif::ProgressBar;
use jiff::tz::TimeZone;
use serde_json::Value;

use super::order_lines::OrderLines;
use super::sale_times::{DATE, SaleTime, SaleTimes, TIME, TimeColumns, created_at};
use super::{ITEM, QUANTITY};
use crate::columns::header::{Choices, ColumnChoice, Field, Header, STORE_NAMES};
use crate::columns::meaning::review::{Intent, Review};
use crate::columns::meaning::{FileKind, LineState, Selection};
use crate::columns::number::DecimalMark;
use crate::columns::source::{Mapping, NOT_SELECTED, Source, TOTAL_ROW};
use crate::columns::stock::layout::{Layout, UNTRACKED};
use crate::columns::stock::plan::StoreSource;
use crate::columns::words::{BARCODE, BARCODE_ES_PT, LINE_ITEM, REFERENCE, REFERENCE_ES_PT};
use crate::columns::{ImportArgs, KnownItems, StockArgs, units};
use crate::input::FormatArgs;
use crate::message::{Message, codes, quoted};
use crate::{FileError, TimeReader};

/// The options that say how to read a sales log.
#[derive(Debug, Clone, Args)]
pub struct PastSalesArgs {
    /// Time zone of the file's times that have no offset, such as Europe/Madrid [default: the chain's]
    #[arg(long, value_name = "ZONE", value_parser = time_zone)]
    pub time_zone: Option<TimeZone>,
    /// Format of the file's times, as for strftime, such as "%d/%m/%Y %H:%M" [default: detected]
    #[arg(long, value_name = "FORMAT")]
    time_format: Option<String>,
    /// Read FIELD from the column HEADER, or from no column if HEADER is empty. May be repeated. The fields are date, time, store,
    /// item, barcode, quantity and unit
    #[arg(long = "column", value_name = "FIELD=HEADER")]
    columns: Vec<ColumnChoice>,
    /// Decimal mark of the file's numbers, which decides values such as 1,200 [default: the one that the file's other
    /// quantities prove]
    #[arg(long, value_enum, value_name = "MARK")]
    decimal_mark: Option<DecimalMark>,
    /// Take the file's IDs exactly as written
    #[arg(long)]
    raw: bool,
    /// Take quantities as the API's whole numbers, such as grams, instead of in each item's unit, such as kilograms
    #[arg(long)]
    whole_numbers: bool,
    /// Take each line for one unit, in a file that has no quantity
    #[arg(long)]
    one_unit_per_line: bool,
    #[command(flatten)]
    format: FormatArgs,
    /// The options that select lines and columns.
    #[command(flatten)]
    pub selection: Selection,
}

fn time_zone(name: &str) -> Result<TimeZone, &'static str> {
    TimeZone::get(name).map_err(|_| "expected an IANA time zone, such as Europe/Madrid or UTC")
}

impl PastSalesArgs {
    fn zone(&self) -> TimeZone {
        self.time_zone.clone().unwrap_or(TimeZone::UTC)
    }

    /// Reads an ISO 8601 time in the file's time zone. A date stands for the start of its day.
    pub fn instant(&self, text: &str) -> Option<UtcMillis> {
        let (time, _) = TimeReader::new(Some(self.zone()), None, Some("00:00")).ok()?.read(text).ok()?;
        Some(UtcMillis(time.as_millisecond()))
    }
}

/// One line of a sales log.
#[derive(Debug, PartialEq, Eq)]
pub struct PastSale {
    /// When it was sold.
    pub time: SaleTime,
    /// The store.
    pub store: StoreId,
    /// The item or the components of a kit, each with its units. They are negative for a return.
    pub goods: Vec<(ItemId, i64)>,
}

/// The result of parsing one record of a sales log.
#[derive(Debug, PartialEq, Eq)]
pub enum PastSaleOutcome {
    /// A sale or a return.
    Sale(PastSale),
    /// The record is valid but moves no stock. The text is a short label to count it under.
    Skipped(&'static str),
    /// The record cannot be used, for this reason.
    Rejected(Message),
}

struct Columns {
    times: TimeColumns,
    store: StoreSource,
    /// The store of the orders without a location, which in Shopify's export are those of the web shop.
    web_store: Option<StoreId>,
    item: usize,
    /// Identifies the goods where the item's cell is empty.
    code: Option<usize>,
    /// `None` if each line is one unit.
    quantity: Option<usize>,
    unit: Option<usize>,
}

/// Streams the lines of a sales log in any supported format.
pub struct PastSaleReader {
    source: Source,
    columns: Columns,
    times: SaleTimes,
    review: Review,
    first_units: units::FirstUnits,
}

impl PastSaleReader {
    /// Opens a file and matches its columns. `store` is used if the file has no column for it.
    ///
    /// # Errors
    /// Fails if the file cannot be read, if a required column is missing, or if several columns compete for a field.
    pub fn open(
        path: &Path,
        args: &PastSalesArgs,
        store: Option<&StoreId>,
        items: KnownItems,
        bar: &ProgressBar,
    ) -> Result<Self, FileError> {
        let PastSalesArgs { columns, decimal_mark, raw, whole_numbers, format, selection, .. } = args.clone();
        let import = ImportArgs { whole_numbers, ..ImportArgs::default() };
        let reading = StockArgs { columns, store: None, decimal_mark, raw, format, selection, import };
        let qualifies: fn(&Header) -> bool =
            if args.one_unit_per_line { is_header_of_units } else { is_header };
        let mut source = Source::open(path, &reading, qualifies, bar)?;
        source.items = items;
        OrderLines::attach(&mut source);
        let columns = match Columns::find(&source.header, store, args.one_unit_per_line) {
            Ok(columns) => columns,
            Err(mut choices) => {
                let stores = source.header.candidates(&STORE_NAMES);
                source.mapping.columns =
                    stores.into_iter().map(|column| (Field::Store, column, None)).collect();
                let review = Review::of_whole_file(&source, FileKind::Sales);
                choices.extend(review.further_choices(&mut source, Intent::default(), &choices));
                return Err(FileError::of(path, choices));
            }
        };
        source.mapping = columns.mapping();
        let times = SaleTimes::new(&source, columns.times, &args.zone(), args.time_format.as_deref())?;
        Ok(Self {
            review: Review::new(&source, FileKind::Sales),
            source,
            columns,
            times,
            first_units: units::FirstUnits::default(),
        })
    }

    /// Returns the line number and the outcome of the next record, or `None` at the end of the file.
    ///
    /// # Errors
    /// Fails if the rest of the file cannot be read.
    #[expect(
        clippy::should_implement_trait,
        reason = "an error ends the file, which an iterator cannot express"
    )]
    pub fn next(&mut self) -> Result<Option<(u64, PastSaleOutcome)>, FileError> {
        if !self.source.advance()? {
            let choices = self.review.choices(&mut self.source, Intent::default());
            return self.source.require(choices).map(|()| None);
        }
        let outcome = if let Some(problem) = self.source.record.problem() {
            PastSaleOutcome::Rejected(codes::malformed_line(problem))
        } else if self.source.has_only_total_labels() {
            PastSaleOutcome::Skipped(TOTAL_ROW)
        } else {
            self.review.add(&self.source.record);
            match self.read() {
                Ok(outcome) => outcome,
                Err(reason) => self
                    .source
                    .non_data_label()?
                    .map_or(PastSaleOutcome::Rejected(reason), PastSaleOutcome::Skipped),
            }
        };
        Ok(Some((self.source.record.line(), outcome)))
    }

    /// Returns the label and the number of the lines that `--only` has left out.
    pub fn not_selected(&self) -> (&'static str, u64) {
        (NOT_SELECTED, self.source.filter.left_out)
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
    pub fn warnings(&self) -> &[Message] {
        self.source.warnings.messages()
    }

    fn read(&mut self) -> Result<PastSaleOutcome, Message> {
        let (source, columns) = (&mut self.source, &self.columns);
        let states = Vec::from_iter(self.review.states(&source.record));
        // Some tills void a line by adding its negative, which must be subtracted.
        let is_reversal = !states.contains(&LineState::Return)
            && columns.quantity.is_some_and(|column| source.text(column).contains('-'));
        if states.contains(&LineState::Void) && !is_reversal {
            return Ok(PastSaleOutcome::Skipped("cancelled"));
        }
        let time = self.times.read(&source.record).map_err(codes::invalid_value)?;
        let store = match (&columns.store, &columns.web_store) {
            (StoreSource::Column(column), Some(web)) if source.text(*column).is_empty() => web.clone(),
            (store, _) => source.store(store)?,
        };
        let column = columns.code.filter(|_| source.text(columns.item).is_empty()).unwrap_or(columns.item);
        let named = source.item(column)?;
        let found = source.items.identify(&ItemRef::Id(named.clone())).unwrap_or_else(|| named.into());
        if source.items.is_untracked(&found.item) {
            return Ok(PastSaleOutcome::Skipped(UNTRACKED));
        }
        if let Some(column) =
            columns.unit.and(columns.quantity).filter(|_| found.per_scan == PerScan::Units(1))
        {
            self.first_units.check(source, column, &found.item)?;
        }
        let units = match units_sold(source, columns.quantity, &found)? {
            units if states.contains(&LineState::Return) => -units.abs(),
            1.. if states.contains(&LineState::Refunded) => return Ok(PastSaleOutcome::Skipped("refunded")),
            units => units,
        };
        if units == 0 {
            return Ok(PastSaleOutcome::Skipped("quantity of 0"));
        }
        let items = &source.items;
        let goods = match items.components(&found.item) {
            [] => vec![(items.target(&found.item).clone(), units)],
            parts => parts
                .iter()
                .map(|(part, qty)| (items.target(part).clone(), units.saturating_mul(qty.get() as i64)))
                .collect(),
        };
        Ok(PastSaleOutcome::Sale(PastSale { time, store, goods }))
    }
}

/// Beside the barcode of a pack or the label of a scale, a plain number counts the packs.
fn units_sold(source: &mut Source, column: Option<usize>, found: &Identified) -> Result<i64, Message> {
    let has_unit = source.unit_of(&found.item).is_some();
    let scans = match column {
        Some(column)
            if found.per_scan == PerScan::Units(1) || (has_unit && units::is_measured(source, column)) =>
        {
            return units::quantity(source, column, &found.item);
        }
        Some(column) => source.whole(column)?,
        None if found.per_scan == PerScan::Units(1)
            && source.unit_of(&found.item).is_some_and(Unit::is_measure) =>
        {
            return Err(codes::invalid_value(format!(
                "{} is weighed or measured, so its line needs a quantity",
                found.item
            )));
        }
        None => 1,
    };
    let units = found.units(scans.unsigned_abs()).map_err(|_| {
        codes::invalid_value(format!(
            "the label has no weight; name the item {} and state its weight",
            found.item
        ))
    })?;
    Ok(i64::try_from(units).map_err(|_| codes::invalid_value("the quantity is too large"))? * scans.signum())
}

fn is_header(header: &Header) -> bool {
    is_header_of_units(header) && header.offers(&QUANTITY)
}

fn is_header_of_units(header: &Header) -> bool {
    !item_candidates(header).is_empty()
        && (header.offers(&DATE) || header.offers(&TIME) || !created_at(header).is_empty())
}

/// Beside a barcode, a column such as `Product` holds a name.
pub fn item_candidates(header: &Header) -> Vec<usize> {
    let mut found = header.candidates(&ITEM);
    if found.iter().any(|column| header.is_named(*column, BARCODE)) {
        found.retain(|column| header.is_named(*column, BARCODE));
    }
    if found.is_empty() { header.best(&[&["code"], &[REFERENCE], &[REFERENCE_ES_PT]]) } else { found }
}

impl Columns {
    fn find(header: &Header, store: Option<&StoreId>, is_one_unit: bool) -> Result<Self, Vec<Message>> {
        use Field::{Code, Date, Item, Quantity, Store, Time, Unit};
        header
            .check_choices(&[Date, Time, Store, Item, Code, Quantity, Unit])
            .map_err(|choice| vec![choice])?;
        if ["seq", "kind", "onHand"].iter().all(|name| header.has_spelling(name)) {
            return Err(vec![codes::ledger_export()]);
        }
        let mut choices = Choices::default();
        let times = choices.take(TimeColumns::find(header));
        let code =
            header.pick(Code, header.best(&[&[BARCODE], &[BARCODE_ES_PT]]).into_iter().take(1).collect());
        let code = choices.take(code).flatten();
        let item = if header.is_chosen(Code) && !header.is_chosen(Item) && code.is_some() {
            Ok(code)
        } else {
            header.pick(Item, item_candidates(header)).map(|item| item.or(code))
        };
        let item = choices.take(item.and_then(|item| item.ok_or_else(|| header.missing(Item, "item"))));
        let quantity = choices.take(header.find(&QUANTITY).and_then(|column| match (column, is_one_unit) {
            (None, false) => Err(header.missing(Quantity, "quantity")),
            (Some(column), true) => Err(codes::invalid_option(format!(
                "--one-unit-per-line is for a file without a quantity, but this one has {}",
                quoted(header.name(column))
            ))),
            _ => Ok(column),
        }));
        let web_store = store.filter(|_| header.has(LINE_ITEM)).cloned();
        let store = choices.take(header.find(&STORE_NAMES).and_then(|column| {
            Ok(StoreSource::choose(header, store.filter(|_| column.is_none()), column, "store")?.0)
        }));
        let unit = choices.take(units::column(header, quantity.flatten()));
        if quantity.is_none() && !header.offers(&QUANTITY) {
            choices.add(codes::one_unit_possible());
        }
        let code = code.filter(|code| Some(*code) != item);
        let columns = || {
            Some(Self {
                times: times?,
                store: store?,
                web_store,
                item: item?,
                code,
                quantity: quantity?,
                unit: unit?,
            })
        };
        choices.finish(columns())
    }

    fn mapping(&self) -> Mapping {
        let store = if let StoreSource::Column(column) = self.store { Some(column) } else { None };
        let fields = [
            (Field::Date, self.times.date, None),
            (Field::Time, self.times.time, None),
            (Field::Store, store, None),
            (Field::Item, Some(self.item), None),
            (Field::Code, self.code, None),
            (Field::Quantity, self.quantity, self.store.fixed()),
            (Field::Unit, self.unit, None),
        ];
        let columns = fields.into_iter().filter_map(|(field, column, store)| Some((field, column?, store)));
        Mapping { layout: Layout::Plain.name(), columns: columns.collect() }
    }
}
