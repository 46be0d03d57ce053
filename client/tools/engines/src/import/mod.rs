//! `holdfast import`: creates stock rows from a file, or sets them to its quantities. It reads the whole file, then the rows that
//! the cluster already has, and then writes in batches. What it says about items goes to the catalog.
//!
//! Lists of stores and of transfers have importers of their own.

mod absent;
mod blocks;
mod catalog;
mod checks;
mod commands;
mod current;
mod edits;
mod lists;
mod lots;
mod modes;
mod originals;
mod read;
mod rejections;
mod report;
mod row;
mod run;
mod steps;
mod table;
mod unlisted;
mod variants;

use std::path::PathBuf;

use holdfast_files::columns::{ImportArgs, StockArgs};
use holdfast_sdk::Client;
use holdfast_sdk::model::UtcMillis;

pub use self::checks::max_change::MaxChange;
pub(crate) use self::commands::create;
pub use self::lists::{ListOptions, StoreImport, TransferImport, pause_times};
pub use self::modes::as_of::AsOf;
use self::read::ImportFile;
use self::steps::Import;
use crate::Task;
use crate::cluster::time_zone::DayOrTime;
use crate::files::paths::check_outputs;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};

/// The import mode, which decides whether existing rows are updated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    /// Create missing rows. Leave existing rows unchanged, and report those that differ from the file.
    Create,
    /// Apply every quantity as a count that occurred at [`ImportOptions::as_of`], creating missing rows at 0 first.
    Set,
}

/// The options of an import.
#[derive(Debug)]
pub struct ImportOptions {
    /// File with a store, an item and a quantity per row, with names, barcodes or kits, or with both.
    pub file: PathBuf,
    /// CSV file for rejected lines, with line numbers and reasons.
    pub reject_file: Option<PathBuf>,
    /// How to apply the file.
    pub mode: Mode,
    /// In [`Mode::Set`], when the quantities were true.
    pub as_of: Option<AsOf>,
    /// Takes the place of the file's modification time.
    pub saved_at: Option<UtcMillis>,
    /// In [`Mode::Set`], also count as 0 the rows that the file lacks, in the stores that it names.
    pub zero_absent: bool,
    /// In [`Mode::Set`], proceed without asking about a large change or about `zero_absent`.
    pub yes: bool,
    /// In [`Mode::Set`], change nothing and exit with 1 if the units added plus the units removed would exceed this limit.
    pub max_change: Option<MaxChange>,
    /// In [`Mode::Set`], the file is a count of the shelves.
    pub physical_count: bool,
    /// The file's barcodes and kits correct mistakes, so they also apply to events that occurred earlier and arrive late.
    pub correction: bool,
    /// The time from which the file's costs apply, if not from now.
    pub cost_from: Option<DayOrTime>,
    /// The dated costs replace those with a later date.
    pub replace_later_costs: bool,
    /// Add up lines with the same store and item.
    pub sum_duplicates: bool,
    /// Print what would change, without changing the cluster or writing the reject file.
    pub dry_run: bool,
    /// Maximum number of rows in each list of the report.
    pub max_listed: usize,
    /// How to read the file.
    pub stock: StockArgs,
    /// How to interpret the file's columns and values.
    pub reading: ImportArgs,
}

impl ImportOptions {
    /// Imports the file, and prints the report.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(mut self, client: &Client, out: &Output) -> CliResult {
        self.stock.import = self.reading.clone();
        let reject_path = self.reject_file.clone().unwrap_or_else(|| self.file.with_extension("rejects.csv"));
        check_outputs(&self.file, &[reject_path.as_path()])?;
        self.check_flags()?;
        let cost_from = match self.cost_from {
            Some(from) => Some(from.past_start(client, "--cost-from").await?),
            None => None,
        };
        let mut file = ImportFile::read(&self, client, out, &reject_path).await?;
        file.entries.cost_from = cost_from;
        file.entries.replaces_later_costs = self.replace_later_costs;
        Import { options: &self, client, out, file }.execute(&reject_path).await
    }

    fn check_flags(&self) -> CliResult {
        let set_only = [
            ("--as-of", self.as_of.is_some()),
            ("--saved-at", self.saved_at.is_some()),
            ("--zero-absent", self.zero_absent),
            ("--max-change", self.max_change.is_some()),
            ("--physical-count", self.physical_count),
            ("--yes", self.yes),
        ];
        match set_only.iter().find(|(_, is_given)| *is_given && self.mode != Mode::Set) {
            Some((flag, _)) => Err(Failure::Usage(format!("{flag} applies only with --mode set"))),
            None => Ok(()),
        }
    }
}
