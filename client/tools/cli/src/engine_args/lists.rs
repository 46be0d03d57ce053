//! The arguments of `holdfast store import` and `holdfast transfer import`.

use std::path::PathBuf;

use clap::Args;
use holdfast_engines::clock::past_time;
use holdfast_engines::import::{ListOptions, StoreImport, TransferImport};
use holdfast_files::columns::{ListArgs, TransferArgs};
use holdfast_sdk::api::time::Timestamp;

/// The arguments that both commands have.
#[derive(Debug, Args)]
struct ListFile {
    /// The list: CSV, JSON Lines, a JSON array, xlsx or Parquet. Text may be gzipped
    file: PathBuf,
    /// CSV file for rejected lines, with line numbers and reasons [default: beside the file, ending in .rejects.csv]
    #[arg(long)]
    reject_file: Option<PathBuf>,
    /// Print what would change, without changing the cluster or writing the reject file
    #[arg(long)]
    dry_run: bool,
    /// Maximum number of lines in each list of the report. The totals always cover all lines
    #[arg(long, value_name = "LINES", default_value_t = 100)]
    max_listed: usize,
}

/// Arguments of `holdfast store import`.
#[derive(Debug, Args)]
pub struct StoreFile {
    #[command(flatten)]
    list: ListFile,
    #[command(flatten)]
    reading: ListArgs,
}

/// Arguments of `holdfast transfer import`.
#[derive(Debug, Args)]
pub struct TransferFile {
    #[command(flatten)]
    list: ListFile,
    #[command(flatten)]
    reading: TransferArgs,
    /// When the goods of shipments or supplier returns left, in RFC 3339 format. They are then booked whatever the stock, and a later count absorbs them
    #[arg(long, value_name = "TIME", value_parser = past_time)]
    occurred_at: Option<Timestamp>,
}

impl From<ListFile> for ListOptions {
    fn from(ListFile { file, reject_file, dry_run, max_listed }: ListFile) -> Self {
        Self { file, reject_file, dry_run, max_listed }
    }
}

impl StoreFile {
    pub fn into_options(self) -> StoreImport {
        StoreImport { list: self.list.into(), reading: self.reading }
    }
}

impl TransferFile {
    pub fn into_options(self) -> TransferImport {
        TransferImport { list: self.list.into(), reading: self.reading, occurred_at: self.occurred_at }
    }
}
