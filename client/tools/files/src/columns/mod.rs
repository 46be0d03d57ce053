//! Gives meaning to the tables that `crate::input` reads: which column holds which field, what number or ID a cell holds, and
//! which records are not data. `import` uses `StockReader`, `replay` uses `SaleReader`, `stocktake tally` uses `CountReader`,
//! and `plan` uses `PastSaleReader`. `store import` and `transfer import` read their lists whole.

mod baseline;
mod catalog;
mod content;
mod cost;
mod counts;
mod header;
mod ids;
mod known;
mod lists;
mod lot_columns;
pub mod meaning;
mod number;
mod sales;
mod source;
mod stock;
mod store_list;
#[cfg(test)]
mod tests;
mod transfer_list;
mod units;
mod vocabulary;
mod warnings;
mod words;

use clap::Args;
use holdfast_model::{Currency, ItemId, Lot, StoreId};

pub use self::baseline::{
    BASELINE, Baseline, BaselineSummary, Baselines, ExportPoint, NOT_EDITED, Originals, entry_baseline,
    row_baseline, store_baseline,
};
pub use self::catalog::{CatalogLine, Emptied, StatedDetails};
pub use self::counts::{CountArgs, CountLine, CountOutcome, CountReader, CountedGoods};
use self::header::ColumnChoice;
pub use self::header::{Field, key};
pub(crate) use self::ids::is_placeholder;
pub use self::ids::{is_total_label, similarity_key, variant_id};
pub use self::known::KnownItems;
pub use self::lists::{List, ListArgs, ListLine};
pub use self::meaning::review::Intent;
pub use self::number::{DecimalMark, NumberError, scaled};
pub use self::sales::order_lines::OrderLines;
pub use self::sales::past_sales::{PastSale, PastSaleOutcome, PastSaleReader, PastSalesArgs};
pub use self::sales::sale_times::SaleTime;
pub use self::sales::till::TillField;
pub use self::sales::{SaleOutcome, SaleReader};
pub use self::source::{HELD_BACK, REPEATED_LINE};
pub use self::stock::StockReader;
pub use self::stock::read_ahead::VariantIds;
pub use self::store_list::{StoreLine, read_stores};
pub use self::transfer_list::{TransferArgs, TransferKind, TransferLine, read_transfers};
use crate::input::FormatArgs;
use crate::message::Message;

/// The options of `import` and `replay` that say how to read the input file.
#[derive(Debug, Clone, Args)]
pub struct StockArgs {
    /// Read FIELD from the column HEADER, or from no column if HEADER is empty. May be repeated. The fields are store, item and
    /// quantity; also lot, expiresOn, reserved, blocked, unit, safetyStock, backorderLimit, lowStockAt, retired, name, tracked, barcode, barcodeQty, caseBarcode,
    /// caseQty, component, componentQty, category, supplier, attributes, cost, costPer, currency, stopSale and minShelfLifeDays for import, and basket for
    /// replay
    #[arg(long = "column", value_name = "FIELD=HEADER")]
    columns: Vec<ColumnChoice>,
    /// Store of every row, for a file that does not name one or that calls its only store something else
    #[arg(long)]
    store: Option<StoreId>,
    /// Decimal mark of the file's numbers, which decides values such as 1,200 [default: the one that the file's other
    /// quantities prove]
    #[arg(long, value_enum, value_name = "MARK")]
    decimal_mark: Option<DecimalMark>,
    /// Take IDs exactly as written, and write the reject file without protection against spreadsheet formulas
    #[arg(long)]
    pub raw: bool,
    #[command(flatten)]
    format: FormatArgs,
    #[command(flatten)]
    selection: meaning::Selection,
    /// The options that `replay` lacks.
    #[arg(skip)]
    pub import: ImportArgs,
}

/// The options that only `import` has for reading the input file.
#[derive(Debug, Clone, Default, Args)]
pub struct ImportArgs {
    /// In a file with one column per store or location, read this one and none that is not named. May be repeated
    #[arg(long = "location", value_name = "NAME")]
    locations: Vec<String>,
    /// Import only the catalog, such as names, barcodes and costs, even if the file has stock
    #[arg(long, conflicts_with_all = ["no_catalog", "locations"])]
    catalog_only: bool,
    /// Import only stock, even if the file has columns for the catalog
    #[arg(long)]
    no_catalog: bool,
    /// Take quantities as the API's whole numbers, such as grams, instead of in each item's unit, such as kilograms
    #[arg(long)]
    whole_numbers: bool,
    /// Currency of the costs for which the file states none, such as EUR
    #[arg(long, conflicts_with = "no_catalog")]
    currency: Option<Currency>,
    /// Read the quantities as stock, even if the file looks like a sales log, an order or a delivery note
    #[arg(long)]
    as_stock: bool,
    /// Give the unit of its line, such as kg, also to an item that has stock in whole numbers. That stock is taken to be in this
    /// unit, so 12 becomes 12.000 kg in every store
    #[arg(long, conflicts_with_all = ["no_catalog", "whole_numbers"])]
    pub adopt_units: bool,
    /// Leave out a line that repeats an earlier one, instead of rejecting its row. The two may differ in the catalog's columns
    #[arg(long)]
    pub drop_duplicates: bool,
    /// Order of an expiry date such as 03/02/2027 [default: the one that the file's other dates prove]
    #[arg(long, value_enum, value_name = "ORDER")]
    date_order: Option<lists::DateOrder>,
    /// Read a dash in place of a quantity as 0, and not as stock that is not tracked
    #[arg(long)]
    dash_is_zero: bool,
    /// What the import does with the lines.
    #[arg(skip)]
    pub intent: Intent,
}

/// The stock of one item in one store, as a file states it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StockRow {
    /// The store.
    pub store: StoreId,
    /// The item, which is never an alias.
    pub item: ItemId,
    /// The ID in the file, if that has been merged into `item`.
    pub alias: Option<ItemId>,
    /// The units on hand, which are negative if the row is oversold or backordered. `None` leaves them as they are.
    pub on_hand: Option<i64>,
    /// The part of them that is not for sale, if the file has columns for that.
    pub off_sale: Option<OffSale>,
    /// The row's policy and retired flag.
    pub settings: StatedSettings,
    /// Identifies the lot, serial number or bin that the line is about, if it names any.
    pub part: Option<u64>,
    /// The lot of the line's units, if it has units, and a lot's code or date.
    pub lot: Option<Lot>,
    /// Set if the line is from an export of this cluster. The values above are then those that were edited.
    pub exported: Option<Exported>,
}

impl StockRow {
    fn is_blank(&self) -> bool {
        self.on_hand.is_none() && self.settings == StatedSettings::default()
    }
}

/// The units on hand that a file says are not for sale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct OffSale {
    /// Reserved for customers, or committed to their orders.
    pub promised: u64,
    /// Damaged, expired or blocked.
    pub unfit: u64,
    /// Not available, for a cause that the file does not give.
    pub other: u64,
}

impl OffSale {
    fn all_of(on_hand: i64) -> Self {
        Self { unfit: on_hand.max(0).unsigned_abs(), ..Self::default() }
    }

    /// The units of all three kinds.
    pub const fn total(self) -> u64 {
        self.promised.saturating_add(self.unfit).saturating_add(self.other)
    }
}

/// The settings that a line states. Each is `None` if the file has no such column or the cell is empty.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct StatedSettings {
    /// The safety stock.
    pub safety_stock: Option<u64>,
    /// The backorder limit.
    pub backorder_limit: Option<u64>,
    /// The low-stock level, or `Some(None)` if the cell of an exported level has been emptied.
    pub low_stock_at: Option<Option<u64>>,
    /// Whether the row accepts no new holds.
    pub retired: Option<bool>,
}

/// What a line's baseline says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exported {
    /// The line was exported for its row.
    At {
        /// When.
        point: ExportPoint,
        /// The sum of the row's corrections from counts until then.
        counted: i64,
        /// The exported units on hand, if the file has quantities.
        on_hand: Option<i64>,
        /// The settings that the line shows where it was not edited.
        settings: StatedSettings,
    },
    /// The baseline is that of another item: the line is a copy, or its cells have been mixed up.
    OtherItem,
}

/// The result of parsing one record of a stock file.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(clippy::large_enum_variant, reason = "nearly every outcome is a row, and none is stored")]
pub enum StockOutcome {
    /// The record states a row's stock.
    Row(StockRow),
    /// The record is valid but holds no stock, such as a parent product. The text is a short label to count it under.
    Skipped(&'static str),
    /// The record cannot be used, for this reason.
    Rejected(Message),
    /// The record describes an item, and no stock is read from the file.
    CatalogOnly,
}

/// One result of reading a stock file. A record with one quantity column per location yields one result for each.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StockLine {
    /// The line on which the record starts, counted from 1.
    pub line: u64,
    /// The record's contents.
    pub outcome: StockOutcome,
    /// The record's catalog fields. Only the record's first result has this.
    pub catalog: Option<CatalogLine>,
}
