//! `holdfast import`: creates stock rows from a file, or sets them to its quantities. It reads the whole file, then the rows that
//! the cluster already has, and then writes in batches. What it says about items goes to the catalog.
//!
//! Lists of stores and of transfers have importers of their own.

mod absent;
mod agreeing;
mod as_of;
mod booked_lines;
mod catalog;
mod commands;
mod create_mode;
mod current;
mod history;
mod list_report;
mod max_change;
mod new_stores;
mod rejections;
mod renames;
mod report;
mod run;
mod set_mode;
mod stores;
mod table;
mod transfers;
mod unlisted;
mod vacant;

use std::collections::HashSet;
use std::path::PathBuf;

use holdfast_files::columns::{ImportArgs, StockArgs, StockReader};
use holdfast_sdk::Client;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::{UtcMillis, VERSION_8, VERSION_9};

use self::absent::AbsentRows;
pub use self::as_of::AsOf;
use self::catalog::{CatalogReport, CatalogTable};
pub(crate) use self::commands::create;
use self::current::CurrentRows;
pub use self::list_report::ListOptions;
pub use self::max_change::MaxChange;
use self::new_stores::NewStores;
use self::rejections::Rejections;
use self::report::{Report, Tally};
use self::run::{Counts, RunLabel};
pub use self::stores::StoreImport;
use self::table::StockTable;
pub use self::transfers::TransferImport;
use crate::Task;
use crate::cluster::{known_items, known_stores, model_version, open_stocktakes};
use crate::files::paths::check_outputs;
use crate::files::rejects::Rejects;
use crate::output::Output;
use crate::output::confirm::{Loss, can_ask};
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
        let mut warnings = Vec::new();
        self.check_flags()?;
        let as_of = match self.mode {
            Mode::Set => Some(as_of::resolve(self.as_of, &self.file, &mut warnings).await?),
            Mode::Create => None,
        };

        let bar = out.byte_progress(0, "read");
        let mut reader = StockReader::open(&self.file, &self.stock, &bar)?;
        let file = if self.dry_run { None } else { Some(Rejects::create(&reject_path, self.stock.raw)?) };
        let mut rejections = Rejections::new(file, self.max_listed);
        let mut entries = CatalogTable::default();
        *reader.known_items() = known_items::fetch(client, None).await?;
        warnings.extend(catalog::introduce_units(client, &mut reader, &mut entries).await?);
        let stores = known_stores::if_required(client).await?;
        let mut table = StockTable::read(
            &mut reader,
            self.sum_duplicates,
            stores.as_ref(),
            &mut entries,
            |line, reason, record| rejections.add(line, reason, record),
        )?;
        rejections.flush()?;
        bar.finish_and_clear();
        for line in reader.describe().lines() {
            out.note(line);
        }
        if reader.is_catalog_only() {
            out.note("only the catalog is imported from this file, and no stock");
        }
        let (detected, store_hint) = (reader.detected(), reader.store_hint());
        warnings.extend_from_slice(reader.warnings());
        let (doubtful, is_catalog_only) = (reader.doubtful_stores(), reader.is_catalog_only());
        let known = std::mem::take(reader.known_items());
        drop(reader);
        // An item for which the file has an entry may stop being a kit, so it is decided with the catalog, below.
        table.skip_kits(|item| !known.components(item).is_empty() && !entries.contains(item));
        let decimals_of = |item: &_| known.unit_of(item).map_or(0, holdfast_sdk::model::Unit::decimals);
        table.rows.iter_mut().for_each(|row| row.decimals = decimals_of(&row.item));
        for warning in &warnings {
            out.note(&format!("warning: {warning}"));
        }

        let mut warn = |warning: String| {
            out.note(&format!("warning: {warning}"));
            warnings.push(warning);
        };

        let unlisted = as_of.map(|_| if self.zero_absent { usize::MAX } else { self.max_listed });
        let mut current = CurrentRows::fetch(client, &table, &known, unlisted).await?;
        current.check_merges()?;
        let new_stores = NewStores::find(client, current.new_stores(), store_hint).await?;
        new_stores.check_doubtful(&doubtful).map_err(|reason| Failure::file(&self.file, &reason))?;
        new_stores.announce(out, self.dry_run, self.max_listed);
        let similar = new_stores.similar_names(client, self.max_listed).await;
        for warning in similar.unwrap_or_else(|error| {
            vec![format!("the new stores were not compared with the existing ones: {error}")]
        }) {
            warn(warning);
        }

        let stocktakes =
            if as_of.is_some() { open_stocktakes::unfinished(client, None).await? } else { Vec::new() };
        for stocktake in
            stocktakes.iter().filter(|it| it.tallies > 0 && table.store(it.store_id.as_str()).is_some())
        {
            let warning = format!(
                "the stocktake {} in {} is not posted yet, and this file's counts supersede its earlier tallies of the same items",
                stocktake.stocktake_id, stocktake.store_id
            );
            warn(warning);
        }

        let mut absent = AbsentRows::take(&mut current, &table, decimals_of);
        let mut renamed = Vec::from_iter(renames::by_barcode(&entries, &known).take(self.max_listed.max(1)));
        if renamed.is_empty() {
            renamed.extend(renames::by_absence(&table, &current, &absent));
        }
        for rename in &renamed {
            warn(rename.warning.clone());
        }
        let zero_at = as_of.filter(|_| self.zero_absent);
        let has_runs = model_version::is_reached(client, VERSION_8).await?;
        if self.correction && !has_runs {
            return Err(Failure::Check(model_version::needed_by("--correction", VERSION_8)));
        }
        if let Some(as_of) = as_of {
            self.check_change(client, out, &table, &current, &mut absent, as_of).await?;
        }

        if entries.has_details() && !model_version::is_reached(client, VERSION_9).await? {
            let reason = model_version::needed_by("importing them", VERSION_9);
            if entries.has_stop_sales() {
                return Err(Failure::Check(format!(
                    "nothing was changed, because the file has stop-sales: {reason}"
                )));
            }
            warn(format!("categories, suppliers, attributes and costs were left out: {reason}"));
            entries.remove_details();
        }
        let mut catalog = None;
        if !entries.entries.is_empty() {
            let problems = std::mem::take(&mut entries.problems);
            let report = catalog.insert(CatalogReport::new(self.dry_run, self.max_listed, problems));
            if let Some(reason) = catalog::obstacle(client).await? {
                let what =
                    if entries.has_details() { "the catalog's columns" } else { "names, barcodes and kits" };
                let warning = format!("{what} were not imported: {reason}");
                // Goods that are recalled must not stay on sale with only a warning.
                if is_catalog_only || entries.has_stop_sales() {
                    return Err(Failure::Check(warning));
                }
                warn(warning);
                report.not_imported = Some(reason);
            } else {
                let kits = catalog::apply(client, out, entries, &table, self.correction, report).await?;
                if table.skip_kits(|item| kits.contains(item)) {
                    current = CurrentRows::fetch(client, &table, &known, None).await?;
                }
            }
            // Beside stock, a value that is left out is only a warning, because the line's row is imported.
            report.finish(|problem| {
                if is_catalog_only {
                    rejections.add(problem.line, &problem.reason, problem.item_id.as_str())
                } else {
                    Ok(())
                }
            })?;
        }

        let label = if has_runs && !self.dry_run {
            self.start_run(client, out, &table, &absent, as_of).await?
        } else {
            RunLabel::default()
        };
        let mut tally =
            Tally::new(self.dry_run, self.max_listed, out.progress(table.rows.len() as u64, "import"));
        let rows = &table.rows;
        let applied = match as_of {
            Some(as_of) if self.dry_run => set_mode::preview(client, rows, &current, as_of, &mut tally).await,
            Some(as_of) => set_mode::apply(client, rows, &current, as_of, label, &mut tally).await,
            None => {
                let vacant =
                    if has_runs { vacant::find(client, rows, &current).await? } else { HashSet::new() };
                if self.dry_run {
                    create_mode::preview(rows, &current, &vacant, &mut tally);
                    Ok(())
                } else {
                    create_mode::apply(client, rows, &current, &vacant, label, &mut tally).await
                }
            }
        };
        rejections.add_refused(&table.rows, tally.finish(), &self.file, &self.stock, known)?;
        applied?;
        if let Some(as_of) = zero_at.filter(|_| !self.dry_run) {
            absent.zero(client, out, as_of, label).await?;
        }
        if !self.dry_run {
            renames::preview(client, out, &renamed, self.max_listed).await;
        }

        let has_usable_entries = catalog.as_ref().is_some_and(|report| report.not_imported.is_none());
        let report = Report {
            tally: &tally,
            run_id: label.id,
            stock_change: absent.added_to(tally.stock_change),
            rejected: rejections.count(),
            reject_file: (!self.dry_run).then(|| reject_path.display().to_string()),
            rejections: rejections.listed(),
            skipped: table.skipped.values().sum(),
            skipped_by_reason: &table.skipped,
            summed: table.summed,
            as_of: as_of.map(rfc3339),
            absent: as_of.map(|_| absent.into_report(self.max_listed)),
            new_stores,
            catalog,
            detected,
            warnings,
        };
        report.print(out)?;
        if let Some(limit) = self.max_change.filter(|_| self.dry_run) {
            limit.check(&report.stock_change)?;
        }
        match (report.rejected, &report.reject_file) {
            (0, _) if table.rows.is_empty() && !has_usable_entries => {
                Err(Failure::Check(format!("{}: the file has no usable row", self.file.display())))
            }
            (0, _) => match report.absent.as_ref().map_or(0, |absent| absent.refused) {
                0 => Ok(()),
                count => Err(Failure::Check(format!("{count} absent rows cannot be counted as 0"))),
            },
            (count, Some(path)) => Err(Failure::Check(format!("{count} lines were rejected, see {path}"))),
            (count, None) => Err(Failure::Check(format!("{count} lines would be rejected"))),
        }
    }

    fn check_flags(&self) -> CliResult {
        let set_only = [
            ("--as-of", self.as_of.is_some()),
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

    /// Plans the absent rows of `--mode set` and, unless this is a dry run, enforces `--max-change` and gets the operator's consent.
    async fn check_change(
        &self,
        client: &Client,
        out: &Output,
        table: &StockTable,
        current: &CurrentRows,
        absent: &mut AbsentRows,
        as_of: UtcMillis,
    ) -> CliResult {
        let mut loss =
            if self.zero_absent { absent.plan_zeroing(client, as_of).await? } else { Loss::default() };
        if self.dry_run {
            return Ok(());
        }
        if self.max_change.is_some() || (can_ask(out) && !self.yes) {
            let mut tally = Tally::new(true, 0, out.progress(table.rows.len() as u64, "check"));
            set_mode::preview(client, &table.rows, current, as_of, &mut tally).await?;
            tally.finish();
            let change = absent.added_to(tally.stock_change);
            match self.max_change {
                Some(limit) => limit.check(&change)?,
                None if max_change::is_large(&change) => loss.sentences.push(max_change::describe(&change)),
                None => {}
            }
        }
        loss.confirm(out, self.yes)
    }

    /// Chooses the run, and names it before any stock is written, so that an interrupted import can be undone too.
    async fn start_run(
        &self,
        client: &Client,
        out: &Output,
        table: &StockTable,
        absent: &AbsentRows,
        as_of: Option<UtcMillis>,
    ) -> Result<RunLabel, Failure> {
        let last_absent = absent.last_counted();
        let last_row = last_absent.as_ref().or(table.rows.last());
        let counts = as_of.zip(last_row).map(|(as_of, last_row)| Counts { as_of, last_row });
        let (id, is_continued) = run::choose(client, &table.rows, counts).await?;
        out.announce_run(id);
        if is_continued {
            out.note(&format!(
                "this continues an earlier import of the same rows; holdfast undo {id} takes back both"
            ));
        } else if last_row.is_some() {
            out.note(&format!("holdfast undo {id} takes back this import's stock"));
        }
        let may_agree = !self.physical_count && model_version::is_reached(client, VERSION_9).await?;
        Ok(RunLabel { id: Some(id), book_entry: !self.physical_count, may_agree })
    }
}
