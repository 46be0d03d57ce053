//! The arguments of `holdfast export`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use holdfast_engines::cluster::time_zone::DayOrTime;
use holdfast_engines::export::{self, ExportOptions};
use holdfast_engines::output::row_name::{self, RowId};
use holdfast_sdk::model::{ItemId, StoreId};

/// The data to export.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum What {
    /// All stock rows, from a consistent snapshot
    Rows,
    /// The ledger, oldest record first
    Movements,
    /// The lines of all open holds, from a consistent snapshot
    Holds,
    /// The entries of all items: names, barcodes, kits, categories, suppliers, attributes, costs and stop-sales
    Catalog,
    /// The names and states of the stores
    Stores,
    /// The open requests, the transfers in transit and the expected deliveries
    Transfers,
    /// The stock of the rows that have lots, by lot and expiry date
    Lots,
}

impl From<What> for export::What {
    fn from(value: What) -> Self {
        match value {
            What::Rows => Self::Rows,
            What::Movements => Self::Movements,
            What::Holds => Self::Holds,
            What::Catalog => Self::Catalog,
            What::Stores => Self::Stores,
            What::Transfers => Self::Transfers,
            What::Lots => Self::Lots,
        }
    }
}

/// The file format of an export.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Form {
    /// CSV with a header line. Missing values are empty
    Csv,
    /// One JSON object per line. Missing values are omitted
    Jsonl,
    /// Compressed Apache Parquet. Missing values are null
    Parquet,
    /// An Excel workbook of up to 100,000 lines, in which IDs and names are text cells
    Xlsx,
}

impl From<Form> for export::Form {
    fn from(value: Form) -> Self {
        match value {
            Form::Csv => Self::Csv,
            Form::Jsonl => Self::Jsonl,
            Form::Parquet => Self::Parquet,
            Form::Xlsx => Self::Xlsx,
        }
    }
}

/// Arguments of `holdfast export`.
#[derive(Debug, Args)]
pub struct Export {
    /// Data to export
    #[arg(value_enum)]
    what: What,
    /// Export only this row
    #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse, conflicts_with_all = ["store", "item"])]
    row: Option<RowId>,
    /// Output file. Defaults to standard output
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    /// File format. Without it, the extension of --to decides (.csv, .xlsx, .jsonl, .ndjson or .parquet), and otherwise it is CSV
    #[arg(long, visible_alias = "format", value_enum)]
    form: Option<Form>,
    /// Write text cells exactly as stored, for programs. By default, a CSV file starts with a byte order mark, and an apostrophe goes
    /// before text that a spreadsheet would run as a formula
    #[arg(long)]
    raw: bool,
    /// Export only this store
    #[arg(long)]
    store: Option<StoreId>,
    /// Export only this item
    #[arg(long)]
    item: Option<ItemId>,
    /// Export only records after this sequence number (movements only)
    #[arg(long, value_name = "SEQ", default_value_t = 0)]
    after: u64,
    /// Export the stock as it was at this RFC 3339 time, or at the end of this date in the chain's time zone, by when things occurred
    /// (rows only). It reads the whole ledger, and has the columns from storeId to onHand
    #[arg(long, value_name = "DATE|TIME")]
    at: Option<DayOrTime>,
}

impl Export {
    pub fn into_options(self) -> ExportOptions {
        ExportOptions {
            what: self.what.into(),
            row: self.row,
            to: self.to,
            form: self.form.map(Into::into),
            raw: self.raw,
            store: self.store,
            item: self.item,
            after: self.after,
            at: self.at,
        }
    }
}
