//! Takes a file that has been read through the rest of its import: the checks, the catalog, the stock and the report.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use holdfast_files::FileError;
use holdfast_files::message::{Message, codes};
use holdfast_sdk::Client;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::MAX_RUN_CHANGES;

use super::absent::AbsentRows;
use super::blocks::BlockPlan;
use super::catalog::{self, CatalogReport};
use super::checks::new_stores::NewStores;
use super::checks::{max_change, renames};
use super::current::CurrentRows;
use super::modes::{create_mode, set_mode, settings_only, vacant};
use super::read::ImportFile;
use super::report::{Refused, Report, Tally};
use super::run::{self, Counts, RunLabel};
use super::{ImportOptions, Mode, edits};
use crate::cluster::snapshot_retry;
use crate::output::Output;
use crate::output::confirm::{Loss, can_ask};
use crate::output::failure::{CliResult, Failure};

/// An import whose file has been read.
pub struct Import<'a> {
    pub options: &'a ImportOptions,
    pub client: &'a Client,
    pub out: &'a Output,
    pub file: ImportFile,
}

impl Import<'_> {
    pub async fn execute(mut self, reject_path: &Path) -> CliResult {
        let Self { options, client, out, .. } = self;
        let mut current = self.read_rows().await?;
        let new_stores = self.check_stores(&current).await?;
        let table = &self.file.table;
        let mut absent = AbsentRows::take(&mut current, table);
        let renamed = renames::by_absence(table, &current, &absent);
        self.warn(renamed.iter().map(|rename| rename.warning.clone()));
        self.check_change(&current, &mut absent).await?;
        let mut catalog = self.check_catalog().await?;

        let label = if options.dry_run { None } else { Some(self.start_run(&absent).await?) };
        if self.write_catalog(catalog.as_mut(), label).await? {
            current = CurrentRows::fetch(client, &self.file.table, &self.file.known, None).await?;
        }
        let bar = out.progress(self.file.table.rows.len() as u64, "import");
        let mut tally = Tally::new(options.dry_run, options.max_listed, (&self.file.known).into(), bar);
        let written = self.write_rows(&current, label, &mut tally).await;
        self.reject(tally.finish())?;
        let blocks = written?;
        if let Some(label) = label {
            if let Some(time) = self.file.complete_at().filter(|_| options.zero_absent) {
                absent.zero(client, out, time, label).await?;
                blocks.release_emptied(client, label).await?;
            }
            renames::preview(client, out, renamed, options.max_listed).await;
        }
        let changes = tally.settings_changed + catalog.as_ref().map_or(0, CatalogReport::written);
        self.warn((changes > MAX_RUN_CHANGES).then(|| codes::too_many_to_undo(changes, MAX_RUN_CHANGES)));

        let file = self.file;
        let is_usable = !file.table.rows.is_empty()
            || file.edits_only
            || catalog.as_ref().is_some_and(|it| it.not_imported.is_none());
        let report = Report {
            tally: &tally,
            run_id: label.map(|label| label.id),
            stock_change: absent.added_to(&tally),
            rejected: file.rejections.count(),
            reject_file: (!options.dry_run).then(|| reject_path.display().to_string()),
            rejections: file.rejections.listed(),
            skipped: file.table.skipped.values().sum(),
            skipped_by_reason: &file.table.skipped,
            summed: file.table.summed,
            as_of: file.complete_at().map(rfc3339),
            absent: file.complete_at().map(|_| absent.into_report(options.max_listed)),
            new_stores,
            catalog,
            detected: file.detected,
            edits_only: file.edits_only,
            warnings: file.warnings,
        };
        report.print(out)?;
        outcome(options, &report, is_usable)
    }

    fn warn(&mut self, warnings: impl IntoIterator<Item = Message>) {
        for warning in warnings {
            self.out.warn(&mut self.file.warnings, warning);
        }
    }

    fn reject(&mut self, refused: Vec<Refused>) -> CliResult {
        let ImportFile { rejections, table, known, .. } = &mut self.file;
        rejections.add_refused(&table.rows, refused, &self.options.file, &self.options.stock, known)
    }

    /// Reads the cluster's rows, and rejects the lines that do not fit them.
    async fn read_rows(&mut self) -> Result<CurrentRows, Failure> {
        let Self { options, client, .. } = *self;
        if options.zero_absent && self.file.complete_at().is_none() {
            return Err(Failure::file(&options.file, &"--zero-absent needs a file with quantities"));
        }
        let unlisted = self
            .file
            .complete_at()
            .map(|_| if options.zero_absent { usize::MAX } else { options.max_listed });
        let mut current = CurrentRows::fetch(client, &self.file.table, &self.file.known, unlisted).await?;
        let mut unusable =
            edits::unusable(&self.file.table.rows, &current, &self.file.known, &self.file.entries);
        if !options.stock.raw {
            let lost = renames::by_lost_zeros(&self.file.table, &current, &self.file.known);
            // An ID that has lost its zeros is wrong in every store.
            for refused in &lost {
                let item = self.file.table.rows[refused.position].item.clone();
                self.file.table.incomplete.entry(item).or_default().insert(None);
            }
            unusable.extend(lost);
        }
        unusable
            .extend(renames::by_former_item(client, &mut self.file, &current, options.zero_absent).await?);
        if !unusable.is_empty() {
            let positions = unusable.iter().map(|refused| refused.position).collect();
            self.reject(unusable)?;
            self.file.table.reject(&positions, &mut self.file.entries);
            current = CurrentRows::fetch(client, &self.file.table, &self.file.known, unlisted).await?;
        }
        current.check_merges()?;
        self.check_dashes(&current).await?;
        self.add_blocked_left_out(&current);

        let ImportFile { table, entries, conversions, exported_at, .. } = &mut self.file;
        conversions
            .retain(|conversion| table.has_item(&conversion.item) || entries.contains(&conversion.item));
        let by_item = HashMap::<_, _>::from_iter(conversions.iter().map(|it| (&it.item, it)));
        for (position, row) in table.rows.iter().enumerate() {
            if let Some(conversion) = by_item.get(&row.item) {
                current.anticipate(position, |state| conversion.scale(state));
            }
        }
        let mut warnings = Vec::from_iter(
            table.held_back.first().map(|item| codes::items_held_back(table.held_back.len(), item)),
        );
        warnings.extend(
            conversions.first().map(|it| codes::units_converted(conversions.len(), &it.item, it.unit.name())),
        );
        let is_left = |at: &usize| {
            current.get(*at).is_some_and(|it| !it.may_be_vacant || it.counted == 0)
                && !table.rows[*at].lots().is_empty()
        };
        let left =
            Vec::from_iter((0..table.rows.len()).filter(|_| options.mode == Mode::Create).filter(is_left));
        warnings.extend(left.first().map(|at| codes::lots_not_recorded(left.len(), &table.rows[*at].item)));
        if let Some(time) = *exported_at {
            warnings.extend(edits::warnings(client, &table.rows, &current, time).await?);
        }
        self.warn(warnings);
        Ok(current)
    }

    /// Refuses a dash for the quantity of a row that has stock, because it may mean 0.
    async fn check_dashes(&self, current: &CurrentRows) -> CliResult {
        let ImportFile { dashes, table, as_of: Some(_), .. } = &self.file else { return Ok(()) };
        // A store that has only dashes is not in the table, so its rows have not been read.
        let unread =
            dashes.iter().map(|(_, (store, _))| store).filter(|it| table.store(it.as_str()).is_none());
        let mut stocked = HashSet::new();
        for store in HashSet::<_>::from_iter(unread) {
            let rows = snapshot_retry::fold(self.client, Some(store), Vec::new, |found, row| {
                found.extend((row.on_hand != 0).then_some((row.store_id, row.item_id)));
                Ok(())
            });
            stocked.extend(rows.await?.0);
        }
        let found = dashes.iter().find(|(_, row)| {
            current.is_unlisted_with_stock(row) || stocked.contains(&(row.0.to_string(), row.1.to_string()))
        });
        found.map_or(Ok(()), |(line, (_, item))| {
            let cause = codes::dash_for_stock(line, item, "--dash-is-zero");
            Err(FileError::of(&self.options.file, vec![cause]).into())
        })
    }

    /// Adds the units that `--only` has left out, as far as the cluster blocks them, because on hand includes those.
    fn add_blocked_left_out(&mut self, current: &CurrentRows) {
        let ImportFile { table, left_out, .. } = &mut self.file;
        for ((store, item), units) in &*left_out {
            if let Some(position) = table.position(store.as_str(), item.as_str()) {
                let blocked = current.get(position).map_or(0, |row| row.blocked).min(*units);
                let row = &mut table.rows[position];
                row.on_hand = row.on_hand.saturating_add_unsigned(blocked);
            }
        }
    }

    /// Announces the stores that the import creates.
    async fn check_stores(&mut self, current: &CurrentRows) -> Result<NewStores, Failure> {
        let Self { options, client, out, .. } = *self;
        let new_stores = NewStores::find(client, current.new_stores(), self.file.store_hint.clone()).await?;
        new_stores
            .check_doubtful(&self.file.doubtful_stores)
            .map_err(|cause| FileError::of(&options.file, vec![cause]))?;
        new_stores.announce(out, options.dry_run, options.max_listed);
        self.warn(new_stores.similar_names(options.max_listed));
        Ok(new_stores)
    }

    /// Plans the absent rows of `--mode set` and, unless this is a dry run, enforces `--max-change` and gets the operator's consent.
    async fn check_change(&self, current: &CurrentRows, absent: &mut AbsentRows) -> CliResult {
        let Self { options, client, out, ref file } = *self;
        let Some((as_of, complete_at)) = file.as_of.zip(file.complete_at()) else { return Ok(()) };
        let mut loss = if options.zero_absent {
            absent.plan_zeroing(client, complete_at, &file.known).await?
        } else {
            Loss::default()
        };
        if options.dry_run {
            return Ok(());
        }
        // A job needs `--yes` for `--zero-absent` every night, so there it does not accept a large change.
        let is_accepted = options.yes && (can_ask(out) || !options.zero_absent);
        // The exact change needs the history of every row that has moved, which an ordinary night can do without.
        let may_be_large = || {
            options.zero_absent
                || max_change::is_large(&max_change::estimate(&file.table.rows, current, &file.known))
        };
        if options.max_change.is_some() || (!is_accepted && (can_ask(out) || may_be_large())) {
            let mut tally = Tally::new(
                true,
                0,
                (&file.known).into(),
                out.progress(file.table.rows.len() as u64, "check"),
            );
            settings_only::apply(client, &file.table.rows, current, None, &mut tally).await?;
            set_mode::preview(client, &file.table.rows, current, as_of, &mut tally).await?;
            tally.finish();
            let change = absent.added_to(&tally);
            match options.max_change {
                Some(limit) => limit.check(&change)?,
                None if !max_change::is_large(&change) => {}
                None if can_ask(out) => loss.sentences.push(max_change::describe(&change)),
                None => return Err(max_change::refusal(&change)),
            }
        }
        loss.confirm(out, options.yes)
    }

    /// Leaves out what the key does not allow. Starts the catalog's report, if the file has entries.
    async fn check_catalog(&mut self) -> Result<Option<CatalogReport>, Failure> {
        let entries = &mut self.file.entries;
        if entries.entries.is_empty() && !self.file.is_catalog_only {
            return Ok(None);
        }
        let problems = std::mem::take(&mut entries.problems);
        let mut report = CatalogReport::new(self.options.dry_run, self.options.max_listed, problems);
        if entries.entries.is_empty() {
            return Ok(self.file.edits_only.then_some(report));
        }
        if let Some(reason) = catalog::obstacle(self.client).await? {
            let what =
                if entries.has_details() { "the catalog's columns" } else { "names, barcodes and kits" };
            let warning = codes::catalog_not_imported(what, &reason);
            // Goods that are recalled must not stay on sale with only a warning.
            if self.file.is_catalog_only || entries.has_stop_sales() {
                return Err(Failure::Check(warning.text));
            }
            self.warn([warning]);
            report.not_imported = Some(reason);
        }
        Ok(Some(report))
    }

    /// Chooses the run, and names it before anything is written, so that an interrupted import can be undone too.
    async fn start_run(&self, absent: &AbsentRows) -> Result<RunLabel, Failure> {
        let Self { options, client, out, ref file } = *self;
        let last_absent = absent.last_counted();
        let last = match &last_absent {
            Some(row) => file.complete_at().zip(Some(row)),
            None => file.as_of.zip(file.table.rows.iter().rfind(|row| row.has_quantity)),
        };
        let counts = last.map(|(as_of, last_row)| Counts { as_of, last_row });
        let (id, is_continued) = run::choose(client, &file.table.rows, &file.entries, counts).await?;
        out.announce_run(id);
        if is_continued {
            out.note(&format!(
                "this continues an earlier import of the same rows; holdfast undo {id} takes back both"
            ));
        } else if !(file.table.rows.is_empty() && file.entries.entries.is_empty()) {
            out.note(&format!("holdfast undo {id} takes back this import"));
        }
        Ok(RunLabel { id, book_entry: !options.physical_count })
    }

    /// Writes or previews the units and the entries. Returns whether the rows must be read again.
    async fn write_catalog(
        &mut self,
        report: Option<&mut CatalogReport>,
        label: Option<RunLabel>,
    ) -> Result<bool, Failure> {
        let Self { options, client, out, ref mut file } = *self;
        let mut are_rows_stale = false;
        for conversion in file.conversions.iter().filter(|_| !options.dry_run) {
            conversion.apply(client).await?;
            are_rows_stale = true;
        }
        let Some(report) = report else { return Ok(are_rows_stale) };
        let entries = std::mem::take(&mut file.entries);
        if report.not_imported.is_none() {
            let kits = catalog::apply(
                client,
                out,
                entries,
                &file.table,
                options.correction,
                label.map(|label| label.id),
                report,
            )
            .await?;
            are_rows_stale |= file.table.skip_kits(|item| kits.contains(item));
        }
        // Beside stock, a value that is left out is only a warning, because the line's row is imported.
        report.finish(|problem| {
            if file.is_catalog_only {
                file.rejections.add(problem.line, &problem.cause.0, problem.item_id.as_str())
            } else {
                Ok(())
            }
        })?;
        Ok(are_rows_stale)
    }

    /// Writes the stock, the settings and the blocks, or previews them without a `label`.
    async fn write_rows(
        &self,
        current: &CurrentRows,
        label: Option<RunLabel>,
        tally: &mut Tally,
    ) -> Result<BlockPlan, Failure> {
        let (client, table, as_of) = (self.client, &self.file.table, self.file.as_of);
        let rows = &table.rows;
        settings_only::apply(client, rows, current, label, tally).await?;
        if !self.file.has_quantities {
            return Ok(BlockPlan::default());
        }
        let vacant =
            if as_of.is_none() { vacant::find(client, rows, current).await? } else { HashSet::new() };
        let is_written = |at| as_of.is_some() || current.get(at).is_none() || vacant.contains(&at);
        let blocks = BlockPlan::new(client, (table, current), as_of, is_written).await?;
        tally.blocks_changed = blocks.rows.len();
        match (as_of, label) {
            (Some(as_of), None) => set_mode::preview(client, rows, current, as_of, tally).await?,
            (Some(as_of), Some(label)) => {
                set_mode::apply(client, rows, current, as_of, label, tally).await?;
                blocks.apply(client, label, tally).await?;
            }
            (None, None) => create_mode::preview(rows, current, &vacant, tally),
            (None, Some(label)) => {
                create_mode::apply(client, rows, current, (&vacant, &blocks), label, tally).await?;
            }
        }
        Ok(blocks)
    }
}

/// Decides the exit code.
fn outcome(options: &ImportOptions, report: &Report<'_>, is_usable: bool) -> CliResult {
    if let Some(limit) = options.max_change.filter(|_| options.dry_run) {
        limit.check(&report.stock_change)?;
    }
    Err(Failure::Check(match (report.rejected, &report.reject_file) {
        (0, _) if !is_usable => format!("{}: the file has no usable row", options.file.display()),
        (0, _) => match report.absent.as_ref().map_or(0, |absent| absent.refused) {
            0 => return Ok(()),
            count => format!("{count} absent rows cannot be counted as 0"),
        },
        (count, Some(path)) => format!("{count} lines were rejected, see {path}"),
        (count, None) => format!("{count} lines would be rejected"),
    }))
}
