//! The arguments of `holdfast import`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use holdfast_engines::clock;
use holdfast_engines::cluster::time_zone::DayOrTime;
use holdfast_engines::import::{self, AsOf, ImportOptions, MaxChange};
use holdfast_files::columns::{ImportArgs, StockArgs};
use holdfast_sdk::api::time::Timestamp;

/// The import mode, which decides whether existing rows are updated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Mode {
    /// Create missing rows. Leave existing rows unchanged, and report those that differ from the file
    Create,
    /// Apply every quantity as a count that occurred at --as-of, creating missing rows at 0 first
    Set,
}

impl From<Mode> for import::Mode {
    fn from(value: Mode) -> Self {
        match value {
            Mode::Create => Self::Create,
            Mode::Set => Self::Set,
        }
    }
}

/// Arguments of `holdfast import`.
#[derive(Debug, Args)]
pub struct Import {
    /// File with a store, an item and a quantity or settings per row, with the catalog's columns, or with both: CSV, JSON Lines, a JSON array,
    /// xlsx or Parquet. Text may be gzipped
    file: PathBuf,
    /// CSV file for rejected lines, with line numbers and reasons [default: beside the file, ending in .rejects.csv]
    #[arg(long)]
    reject_file: Option<PathBuf>,
    /// How to apply the file
    #[arg(long, value_enum, default_value = "create")]
    mode: Mode,
    /// With --mode set, when the quantities were true: an RFC 3339 time such as 2026-11-24T02:00:00+01:00, a date for the
    /// end of that day in the chain's time zone, or now. Later sales and receipts still count [default: the file's modification
    /// time; of an export of this cluster, only the edited cells apply, as of the export]
    #[arg(long, value_name = "DATE|TIME")]
    as_of: Option<AsOf>,
    /// With --mode set, take this RFC 3339 time for the file's modification time, which a copy or a pipe has lost
    #[arg(long, value_name = "TIME", value_parser = clock::past_time, conflicts_with = "as_of")]
    saved_at: Option<Timestamp>,
    /// With --mode set, also count as 0 the rows that the file lacks, in the stores that it names. Says first what this erases, and
    /// needs --yes unless it runs at a terminal
    #[arg(long)]
    zero_absent: bool,
    /// With --mode set, proceed without asking about a large change or about --zero-absent. It does not override --max-change, and
    /// a script with --zero-absent needs that for a large change
    #[arg(long, visible_alias = "accept-data-loss")]
    yes: bool,
    /// With --mode set, change nothing and exit with 1 if the units added plus the units removed would exceed this limit: a number,
    /// or a percentage of the units on hand in the counted rows, such as 10%. Without it, a change that erases all stock, or exceeds
    /// both 20% and 100 units, asks first at a terminal and is refused elsewhere
    #[arg(long, value_name = "UNITS|PERCENT")]
    max_change: Option<MaxChange>,
    /// With --mode set, the file is a count of the shelves. Otherwise its counts are book entries, which reports and planning do not
    /// take for observations
    #[arg(long)]
    physical_count: bool,
    /// The file's barcodes and kits correct mistakes, so they also apply to events that occurred earlier and arrive late
    #[arg(long, conflicts_with = "no_catalog")]
    correction: bool,
    /// The file's costs apply from this date or RFC 3339 time until the next dated ones. A date begins in the chain's time
    /// zone [default: now]
    #[arg(long, value_name = "DATE|TIME", conflicts_with = "no_catalog")]
    cost_from: Option<DayOrTime>,
    /// The dated costs replace all later ones, and so become the current costs
    #[arg(long, requires = "cost_from")]
    replace_later_costs: bool,
    /// Add up lines with the same store and item, instead of rejecting that row. Lines of different lots or bins are always added up
    #[arg(long, conflicts_with = "drop_duplicates")]
    sum_duplicates: bool,
    /// Print what would change, without changing the cluster or writing the reject file
    #[arg(long)]
    dry_run: bool,
    /// Maximum number of rows in each list of the report. The totals always cover all rows
    #[arg(long, value_name = "ROWS", default_value_t = 100)]
    max_listed: usize,
    #[command(flatten)]
    stock: StockArgs,
    #[command(flatten)]
    reading: ImportArgs,
}

impl Import {
    pub fn into_options(self) -> ImportOptions {
        ImportOptions {
            file: self.file,
            reject_file: self.reject_file,
            mode: self.mode.into(),
            as_of: self.as_of,
            saved_at: self.saved_at.map(Timestamp::get),
            zero_absent: self.zero_absent,
            yes: self.yes,
            max_change: self.max_change,
            physical_count: self.physical_count,
            correction: self.correction,
            cost_from: self.cost_from,
            replace_later_costs: self.replace_later_costs,
            sum_duplicates: self.sum_duplicates,
            dry_run: self.dry_run,
            max_listed: self.max_listed,
            stock: self.stock,
            reading: self.reading,
        }
    }
}
