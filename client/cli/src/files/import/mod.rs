//! `holdfast import`: creates stock rows from a file, or sets them to its quantities. It reads the whole file, then the rows that
//! the cluster already has, and then writes in batches.

mod as_of;
mod commands;
mod create_mode;
mod current;
mod history;
mod new_stores;
mod rejections;
mod report;
mod set_mode;
mod table;

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use holdfast_sdk::Client;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::UtcMillis;

use self::as_of::AsOf;
pub use self::commands::{BATCH, create};
use self::current::CurrentRows;
use self::new_stores::NewStores;
use self::rejections::Rejections;
use self::report::{Report, Tally};
use self::table::StockTable;
use crate::files::paths::check_outputs;
use crate::files::rejects::Rejects;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use holdfast_files::columns::{StockArgs, StockReader};

/// The import mode, which decides whether existing rows are updated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Mode {
    /// Create missing rows. Leave existing rows unchanged, and report those that differ from the file
    Create,
    /// Apply every quantity as a count that occurred at --as-of, creating missing rows at 0 first
    Set,
}

/// Arguments of `holdfast import`.
#[derive(Debug, Args)]
pub struct Import {
    /// File with a store, an item and a quantity per row: CSV, JSON Lines, a JSON array, xlsx or Parquet. Text may be gzipped
    file: PathBuf,
    /// CSV file for rejected lines, with line numbers and reasons [default: beside the file, ending in .rejects.csv]
    #[arg(long)]
    reject_file: Option<PathBuf>,
    /// How to apply the file
    #[arg(long, value_enum, default_value = "create")]
    mode: Mode,
    /// With --mode set, when the quantities were true: an RFC 3339 time such as 2026-11-24T02:00:00+01:00, or now. Later sales
    /// and receipts still count [default: the file's modification time]
    #[arg(long, value_name = "TIME")]
    as_of: Option<AsOf>,
    /// Add up lines with the same store and item, such as lots or bins, instead of rejecting all but the first
    #[arg(long)]
    sum_duplicates: bool,
    /// Print what would change, without changing the cluster or writing the reject file
    #[arg(long)]
    dry_run: bool,
    /// Maximum number of rows in each list of the report. The totals always cover all rows
    #[arg(long, value_name = "ROWS", default_value_t = 100)]
    max_listed: usize,
    #[command(flatten)]
    stock: StockArgs,
}

impl Import {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let reject_path = self.reject_file.clone().unwrap_or_else(|| self.file.with_extension("rejects.csv"));
        check_outputs(&self.file, &[reject_path.as_path()])?;
        let mut warnings = Vec::new();
        let as_of = match (self.mode, self.as_of) {
            (Mode::Set, stated) => Some(as_of::resolve(stated, &self.file, &mut warnings).await?),
            (Mode::Create, None) => None,
            (Mode::Create, Some(_)) => {
                return Err(Failure::Usage("--as-of applies only with --mode set".to_owned()));
            }
        };

        let bar = out.byte_progress(0, "read");
        let mut reader = StockReader::open(&self.file, &self.stock, &bar)?;
        let file = if self.dry_run { None } else { Some(Rejects::create(&reject_path, self.stock.raw)?) };
        let mut rejections = Rejections::new(file, self.max_listed);
        let table = StockTable::read(&mut reader, self.sum_duplicates, |line, reason, record| {
            rejections.add(line, reason, record)
        })?;
        rejections.flush()?;
        bar.finish_and_clear();
        for line in reader.describe().lines() {
            out.note(line);
        }
        let (detected, store_hint) = (reader.detected(), reader.store_hint());
        warnings.extend_from_slice(reader.warnings());
        drop(reader);
        for warning in &warnings {
            out.note(&format!("warning: {warning}"));
        }

        let current = CurrentRows::fetch(client, &table).await?;
        let new_stores = NewStores::new(current.new_stores(), store_hint);
        new_stores.announce(out, self.dry_run, self.max_listed);

        let mut tally =
            Tally::new(self.dry_run, self.max_listed, out.progress(table.rows.len() as u64, "import"));
        let applied = self.apply(client, &table, &current, as_of, &mut tally).await;
        rejections.add_refused(&table.rows, tally.finish(), &self.file, &self.stock)?;
        applied?;

        let report = Report {
            tally: &tally,
            rejected: rejections.count(),
            reject_file: (!self.dry_run).then(|| reject_path.display().to_string()),
            rejections: rejections.listed(),
            skipped: table.skipped.values().sum(),
            skipped_by_reason: &table.skipped,
            summed: table.summed,
            as_of: as_of.map(rfc3339),
            new_stores,
            detected,
            warnings,
        };
        report.print(out)?;
        match (report.rejected, &report.reject_file) {
            (0, _) if table.rows.is_empty() => {
                Err(Failure::Check(format!("{}: the file has no usable row", self.file.display())))
            }
            (0, _) => Ok(()),
            (count, Some(path)) => Err(Failure::Check(format!("{count} lines were rejected, see {path}"))),
            (count, None) => Err(Failure::Check(format!("{count} lines would be rejected"))),
        }
    }

    /// Applies or previews the file. `as_of` is set exactly in `--mode set`.
    async fn apply(
        &self,
        client: &Client,
        table: &StockTable,
        current: &CurrentRows,
        as_of: Option<UtcMillis>,
        tally: &mut Tally,
    ) -> CliResult {
        match (as_of, self.dry_run) {
            (None, false) => create_mode::apply(client, &table.rows, current, tally).await,
            (None, true) => {
                create_mode::preview(&table.rows, current, tally);
                Ok(())
            }
            (Some(as_of), false) => set_mode::apply(client, &table.rows, current, as_of, tally).await,
            (Some(as_of), true) => set_mode::preview(client, &table.rows, current, as_of, tally).await,
        }
    }
}
