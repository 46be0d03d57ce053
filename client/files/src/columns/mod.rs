//! Gives meaning to the tables that `crate::input` reads: which column holds which field, what number or ID a cell holds, and
//! which records are not data. `import` uses `StockReader`, `replay` uses `SaleReader`, `stocktake tally` uses `CountReader`,
//! and `plan` uses `PastSaleReader`. `store import` and `transfer import` read their lists whole.

mod catalog;
mod content;
mod counts;
mod header;
mod ids;
mod known;
mod lists;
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
use holdfast_model::{Currency, ItemId, StoreId};

pub use self::catalog::{CatalogLine, StatedDetails};
pub use self::counts::{CountArgs, CountLine, CountOutcome, CountReader, CountedGoods};
use self::header::ColumnChoice;
pub use self::header::key;
pub use self::ids::{is_total_label, similarity_key};
pub use self::known::KnownItems;
pub use self::lists::{List, ListArgs, ListLine};
pub use self::number::{DecimalMark, NumberError, scaled};
pub use self::sales::past_sales::{PastSale, PastSaleOutcome, PastSaleReader, PastSalesArgs};
pub use self::sales::sale_times::SaleTime;
pub use self::sales::till::TillField;
pub use self::sales::{SaleOutcome, SaleReader};
pub use self::stock::StockReader;
pub use self::store_list::{StoreLine, read_stores};
pub use self::transfer_list::{TransferArgs, TransferKind, TransferLine, read_transfers};
use crate::input::FormatArgs;

/// The options of `import` and `replay` that say how to read the input file.
#[derive(Debug, Clone, Args)]
pub struct StockArgs {
    /// Read FIELD from the column HEADER, or from no column if HEADER is empty. May be repeated. The fields are store, item and
    /// quantity; also unit, safetyStock, backorderLimit, lowStockAt, retired, name, tracked, barcode, barcodeQty, caseBarcode,
    /// caseQty, component, componentQty, category, supplier, attributes, cost, currency and stopSale for import, and basket for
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
    /// The options that `replay` lacks.
    #[arg(skip)]
    pub import: ImportArgs,
}

/// The options that only `import` has for reading the input file.
#[derive(Debug, Clone, Default, Args)]
pub struct ImportArgs {
    /// In an export with one column per location, read this location and none that is not named. May be repeated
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
    /// Read the quantities as stock, even if the file looks like a sales log
    #[arg(long)]
    as_stock: bool,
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
    /// The units on hand. Negative if the row is oversold or backordered.
    pub on_hand: i64,
    /// The safety stock. It is `None` if the file has no such column or the cell is empty, as are the fields below.
    pub safety_stock: Option<u64>,
    /// The backorder limit.
    pub backorder_limit: Option<u64>,
    /// The low-stock level.
    pub low_stock_at: Option<u64>,
    /// Whether the row accepts no new holds.
    pub retired: Option<bool>,
}

/// The result of parsing one record of a stock file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StockOutcome {
    /// The record states a row's stock.
    Row(StockRow),
    /// The record is valid but holds no stock, such as a parent product. The text is a short label to count it under.
    Skipped(&'static str),
    /// The record cannot be used, for this reason.
    Rejected(String),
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
