//! Reads the lines of a basket file for `replay`.

pub mod order_lines;
pub mod past_sales;
pub mod sale_times;
pub mod till;

use std::path::Path;

use holdfast_api::LineBody;
use holdfast_model::{Quantity, StoreId};
use indicatif::ProgressBar;
use serde_json::Value;

use self::order_lines::{OrderLines, line_items_order};
use super::StockArgs;
use super::header::{Field, Header, Names, STORE_NAMES};
use super::meaning::review::Review;
use super::meaning::{FileKind, LineState};
use super::source::{Mapping, Source};
use super::stock::layout::Layout;
use super::stock::plan::StoreSource;
use super::words::{
    self, BARCODE, BARCODE_ES_PT, OTHER_SOLD, PIECES_ES_PT, PRODUCT, PRODUCT_ES_PT, QUANTITY_ES_PT, RECEIPT,
    RECEIPT_ES_PT, RECEIPT_ID, SKU, SKU_ES_PT, SOLD, SOLD_ES_PT,
};
use crate::FileError;
use crate::message::{Message, codes};

const BASKET: Names = Names {
    field: Field::Basket,
    exact: "basket_id",
    tiers: &[&["basketid"], &[RECEIPT_ID], &[RECEIPT], &[RECEIPT_ES_PT]],
};
pub const ITEM: Names = Names {
    field: Field::Item,
    exact: "product_id",
    tiers: &[
        &["productid"],
        &[SKU, "itemid lineitemsku"],
        &[PRODUCT, BARCODE],
        &[SKU_ES_PT],
        &[BARCODE_ES_PT],
        &[PRODUCT_ES_PT],
        &["linesku"],
    ],
};
pub const QUANTITY: Names = Names {
    field: Field::Quantity,
    exact: "quantity",
    tiers: &[
        &["quantity"],
        &[words::QUANTITY, SOLD],
        &["units count"],
        &[QUANTITY_ES_PT, SOLD_ES_PT],
        &[PIECES_ES_PT],
        &[OTHER_SOLD],
        &["lineitemquantity linequantity cantidadproducto quantidadecomprada"],
    ],
};

/// The result of parsing one record of a basket file.
#[derive(Debug, PartialEq, Eq)]
pub enum SaleOutcome {
    /// One line of a basket.
    Sale {
        /// The basket's ID.
        basket: String,
        /// The units that were sold.
        body: LineBody,
    },
    /// A total row, a copy of the header or a cancelled line.
    Skipped,
    /// The record cannot be used.
    Rejected {
        /// The basket's ID, if the record is complete and the ID is valid.
        basket: Option<String>,
        /// The reason why the record is invalid.
        reason: Message,
    },
}

/// Streams the lines of a basket file in any supported format.
pub struct SaleReader {
    source: Source,
    review: Review,
    basket: usize,
    store: StoreSource,
    item: usize,
    quantity: usize,
}

impl SaleReader {
    /// Opens a file and matches its columns. The progress bar `bar` tracks the bytes read.
    ///
    /// # Errors
    /// Fails if the file cannot be read, if a required column is missing, or if several columns compete for a field.
    pub fn open(path: &Path, args: &StockArgs, bar: &ProgressBar) -> Result<Self, FileError> {
        let mut source = Source::open(path, args, is_header, bar)?;
        OrderLines::attach(&mut source);
        let found = find_columns(&source.header, args.store.as_ref());
        let ([basket, item, quantity], store, replaced) = found.map_err(|reason| source.failure(reason))?;
        if let Some(column) = replaced {
            source.require(Vec::from_iter(source.several_stores(column)?))?;
        }
        let mut columns = vec![(Field::Basket, basket, None)];
        if let StoreSource::Column(column) = store {
            columns.push((Field::Store, column, None));
        }
        columns.extend([(Field::Item, item, None), (Field::Quantity, quantity, store.fixed())]);
        source.mapping = Mapping { layout: Layout::Plain.name(), columns };
        source.id_rules.strips_point_zero = !args.raw;
        Ok(Self { review: Review::new(&source, FileKind::Sales), source, basket, store, item, quantity })
    }

    /// Returns the line number and the outcome of the next record, or `None` at the end of the file.
    ///
    /// # Errors
    /// Fails if the rest of the file cannot be read.
    #[expect(
        clippy::should_implement_trait,
        reason = "an error ends the file, which an iterator cannot express"
    )]
    pub fn next(&mut self) -> Result<Option<(u64, SaleOutcome)>, FileError> {
        if !self.source.advance()? {
            return Ok(None);
        }
        let outcome = if let Some(problem) = self.source.record.problem() {
            SaleOutcome::Rejected { basket: None, reason: codes::malformed_line(problem) }
        } else if self.source.has_only_total_labels()
            || self.review.states(&self.source.record).any(|state| state == LineState::Void)
        {
            SaleOutcome::Skipped
        } else {
            self.read()?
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
    pub fn warnings(&self) -> &[Message] {
        self.source.warnings.messages()
    }

    fn read(&mut self) -> Result<SaleOutcome, FileError> {
        let body = self.body();
        if body.is_err() && self.source.non_data_label()?.is_some() {
            return Ok(SaleOutcome::Skipped);
        }
        Ok(match (self.source.id(self.basket, |text| Ok(text.to_owned())), body) {
            (Ok(basket), Ok(body)) => SaleOutcome::Sale { basket, body },
            (Err(reason), _) => SaleOutcome::Rejected { basket: None, reason },
            (Ok(basket), Err(reason)) => {
                let has_cell = |column: usize| self.source.record.cell(column).is_some();
                let is_complete = self.source.mapping.columns.iter().all(|(_, column, _)| has_cell(*column));
                SaleOutcome::Rejected { basket: is_complete.then_some(basket), reason }
            }
        })
    }

    fn body(&mut self) -> Result<LineBody, Message> {
        let units = self.source.unsigned(self.quantity)?;
        if units == 0 {
            return Err(codes::invalid_value("the quantity is 0: nothing was sold"));
        }
        Ok(LineBody {
            qty: Quantity::new(units).map_err(|error| codes::invalid_value(error.to_string()))?,
            item_id: self.source.item(self.item)?,
            store_id: self.source.store(&self.store)?,
        })
    }
}

/// The store is not required, because `--store` can supply it.
fn is_header(header: &Header) -> bool {
    (header.offers(&BASKET) || line_items_order(header).is_some())
        && header.offers(&ITEM)
        && header.offers(&QUANTITY)
}

/// Returns the columns of the basket, the item and the quantity, the source of the store, and the column that `--store` replaces.
fn find_columns(
    header: &Header,
    store: Option<&StoreId>,
) -> Result<([usize; 3], StoreSource, Option<usize>), Message> {
    header.check_choices(&[Field::Basket, Field::Store, Field::Item, Field::Quantity])?;
    let order = line_items_order(header).filter(|_| !header.is_chosen(Field::Basket));
    let basket = order.map_or_else(|| header.require(&BASKET, "basket_id"), Ok)?;
    let (store, replaced) = StoreSource::choose(header, store, header.find(&STORE_NAMES)?, "store_id")?;
    let columns = [basket, header.require(&ITEM, "product_id")?, header.require(&QUANTITY, "quantity")?];
    Ok((columns, store, replaced))
}
