//! `holdfast stocktake tally --file`: loads a count sheet, with one tally for each line.
//!
//! A tally's ID is a hash of the sheet's name followed by a hash of the line's content. Loading a sheet again therefore adds nothing
//! twice, in any order of lines, and the stored tallies show which lines have left the sheet. They are sent with revision 0, so a
//! correction by hand stands.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};

use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_engines::clock;
use holdfast_engines::cluster::{known_items, time_zone};
use holdfast_engines::files::paths::check_outputs;
use holdfast_engines::files::rejects::Rejects;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::one_row;
use holdfast_engines::output::{Output, quantity};
use holdfast_files::columns::{
    CountArgs, CountLine, CountOutcome, CountReader, CountedGoods, HELD_BACK, Intent,
};
use holdfast_files::message::{WarningList, codes};
use holdfast_sdk::api::time::{Timestamp, parse, rfc3339};
use holdfast_sdk::api::{ErrorCode, NewTally, Record, Stocktake, Tally};
use holdfast_sdk::model::{
    ItemId, MAX_STOCKTAKE_TALLIES, MAX_TALLIES_PER_COMMAND, Place, StocktakeId, TallyId,
};
use holdfast_sdk::{Client, Error};
use serde::Serialize;
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::tally::{new_tally, stored_tallies, withdrawal};
use super::{copies, review};

/// The cluster names one invalid tally for each request. A sheet with this many is the wrong one, so loading stops.
const MAX_REFUSED_LINES: usize = 1000;

/// A sheet has one time for a walk through its aisle, so sales this shortly before it was saved say nothing against that time.
const COUNTING_TIME_MS: i64 = 30 * 60_000;

/// The reads of rows' histories that are in flight, and the movements of each page. Most rows need only their newest.
const CONCURRENT_READS: usize = 16;
const HISTORY_PAGE_SIZE: usize = 20;

/// The options that load a count sheet.
#[derive(Debug, Args)]
pub struct SheetArgs {
    /// Add a tally for each line of this count sheet, which has an item or a barcode, a quantity and optionally a place: CSV, JSON
    /// Lines, a JSON array, xlsx or Parquet
    #[arg(long)]
    pub file: Option<PathBuf>,
    /// Name of the sheet, by which it is recognised when it is loaded again [default: the file's name]
    #[arg(long, requires = "file", conflicts_with_all = ["item", "withdraw"])]
    name: Option<String>,
    /// Withdraw the tallies of an earlier version of the sheet whose lines have changed or are gone
    #[arg(long, requires = "file", conflicts_with_all = ["item", "withdraw"])]
    replace: bool,
    /// Load the sheet although it has the items and quantities of one that was loaded before, because it counts other goods
    #[arg(long, requires = "file", conflicts_with_all = ["item", "withdraw"])]
    not_a_copy: bool,
    /// Give the lines that were loaded before the time of --occurred-at too
    #[arg(long, requires_all = ["file", "occurred_at"], conflicts_with_all = ["item", "withdraw"])]
    redate: bool,
    /// CSV file for rejected lines, with line numbers and reasons [default: beside the file, ending in .rejects.csv]
    #[arg(long, requires = "file", conflicts_with_all = ["item", "withdraw"])]
    reject_file: Option<PathBuf>,
    #[command(flatten)]
    reading: CountArgs,
}

/// A usable line of the sheet.
struct SheetLine {
    number: u64,
    /// The line as it is written, for the reject file.
    text: String,
    /// Its item and its units, as far as the catalog tells.
    goods: CountedGoods,
    units: u64,
    tally: NewTally,
}

/// The result of loading a sheet, in the shape of `-o json`.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Report {
    sheet: String,
    /// The lines that were not yet in the stocktake, and that the cluster accepted.
    loaded: usize,
    already_loaded: usize,
    withdrawn: usize,
    redated: usize,
    rejected: u64,
    reject_file: String,
    skipped: u64,
    skipped_by_reason: BTreeMap<&'static str, u64>,
    occurred_at: String,
    stocktake: Option<Stocktake>,
    detected: Value,
    #[serde(flatten)]
    warnings: WarningList,
}

/// Derives the IDs of one sheet's tallies. Changing how would make a sheet that is loaded again count twice.
struct TallyIds {
    prefix: String,
    /// How many lines had each content. Equal lines are separate tallies, as in a scanner's log.
    seen: HashMap<String, u32>,
}

impl TallyIds {
    /// The parts of an ID that stand for its sheet and for its line, if it has a sheet.
    fn split(id: &TallyId) -> Option<(&str, &str)> {
        let (sheet, line) = id.as_str().strip_prefix("sheet-")?.split_once('-')?;
        Some((sheet, line))
    }

    fn new(sheet: &str) -> Self {
        Self { prefix: format!("sheet-{}-", short_hash(sheet)), seen: HashMap::new() }
    }

    fn assign(&mut self, goods: &CountedGoods, qty: u64, place: Option<&Place>) -> TallyId {
        let place = place.map_or("", Place::as_str);
        let content = short_hash(&match goods {
            CountedGoods::Item(item) => format!("item\n{item}\n{qty}\n{place}"),
            CountedGoods::Code(code) => format!("code\n{}\n{qty}\n{place}", code.key()),
        });
        let occurrence = self.seen.entry(content.clone()).or_default();
        *occurrence += 1;
        TallyId::new(format!("{}{content}-{occurrence}", self.prefix))
            .expect("letters, digits and hyphens are valid")
    }
}

/// Returns 64 bits of a hash. Two different lines of the largest sheet collide with a probability of about 2 in a billion.
fn short_hash(text: &str) -> String {
    format!("{:x}", base16ct::HexDisplay(&Sha256::digest(text)[..8]))
}

impl SheetArgs {
    /// Loads `file`. `place` applies to the lines that have none.
    pub async fn load(
        &self,
        client: &Client,
        out: &Output,
        id: StocktakeId,
        file: &Path,
        place: Option<&Place>,
        occurred_at: Option<Timestamp>,
    ) -> CliResult {
        let reject_path = self.reject_file.clone().unwrap_or_else(|| file.with_extension("rejects.csv"));
        check_outputs(file, &[reject_path.as_path()])?;
        let mut report = self.start_report(file, occurred_at)?;
        report.reject_file = reject_path.display().to_string();
        let mut ids = TallyIds::new(&report.sheet);
        let stocktake = client.stocktake(id).await?;
        let (store, bar) = (stocktake.store_id.clone(), out.byte_progress(0, "read"));
        let mut known = known_items::fetch(client, None).await?;
        if self.reading.selection.split_variants {
            known_items::add_stocked(client, Some(&store), &mut known).await?;
        }
        if known.has_units() {
            known.scale_labels = client.scale_labels().await?.rules;
        }
        time_zone::fill(client, &mut known.time_zone).await?;
        let assumed_time = parse(&report.occurred_at).filter(|_| occurred_at.is_none());
        let intent = Intent { assumed_time, ..Intent::default() };
        let mut reader = CountReader::open(file, &self.reading, store, known, intent, &bar)?;
        let mut rejects = Rejects::create(&reject_path, self.reading.raw)?;
        let lines = read(&mut reader, &mut ids, place, &mut rejects, &mut report);
        bar.finish_and_clear();
        rejects.flush()?;
        let mut lines = lines?;
        out.note(&reader.describe());
        report.detected = reader.detected();
        report.warnings.0.extend_from_slice(reader.warnings());
        report.warnings.0.iter().for_each(|warning| out.note(&format!("warning: {warning}")));
        if lines.is_empty() && rejects.count() == 0 {
            return Err(Failure::Check(format!("{}: the sheet has no line with a quantity", file.display())));
        }

        let (of_sheet, others): (Vec<_>, Vec<_>) = stored_tallies(client, id)
            .await?
            .partition(|(_, tally)| tally.tally_id.as_str().starts_with(&ids.prefix));
        let mut stale: BTreeMap<_, _> =
            of_sheet.into_iter().map(|(item, tally)| (tally.tally_id.clone(), (item, tally))).collect();
        let mut redated = Vec::new();
        lines.retain(|line| {
            let Some((_, stored)) = stale.remove(&line.tally.tally_id) else { return true };
            report.already_loaded += 1;
            if occurred_at.is_some() && stored.revision == 0 && stored.occurred_at != report.occurred_at {
                redated.push(line.tally.clone());
            }
            false
        });
        if report.already_loaded == 0 && !self.not_a_copy {
            self.check_no_copy(file, &report.sheet, &lines, &others)?;
        }
        if !self.redate && !redated.is_empty() {
            let lines = quantity(redated.len(), "line that was", "lines that were");
            out.warn(&mut report.warnings, codes::sheet_time_kept(redated.len(), lines));
            redated.clear();
        }
        if !stale.is_empty() && !self.replace {
            return Err(Failure::Check(format!(
                "a sheet named {:?} was loaded before, and this file lacks {} of its lines, so nothing was changed. If this \
                 is a corrected version, pass --replace to withdraw them. If it is another sheet, give it another --name",
                report.sheet,
                stale.len()
            )));
        }

        let incomplete_replacement = || {
            Failure::Check(format!(
                "nothing was changed, because a rejected line may be the replacement of a tally; repair the lines in {}",
                reject_path.display()
            ))
        };
        if !stale.is_empty() && rejects.count() > 0 {
            return Err(incomplete_replacement());
        }
        if occurred_at.is_none() {
            keep_times(&mut lines, &stale);
            check_modification_time(client, &stocktake, &report.occurred_at, &lines).await?;
            out.note(&format!("new tallies occur at the file's modification time, {}", report.occurred_at));
        }

        let withdrawals = Vec::from_iter(stale.into_values().map(|(item, tally)| {
            let revision = tally.revision;
            withdrawal(item, tally, revision)
        }));
        let sent = async {
            let mut accepted = Vec::new();
            let sent = send(client, out, id, &lines, &mut accepted, &mut rejects).await;
            if !withdrawals.is_empty() && rejects.count() > 0 {
                // The old lines stay, so the new ones would count their goods twice.
                accepted.iter_mut().for_each(|tally| tally.withdrawn = true);
                add_all(client, id, &accepted).await?;
                return Err(sent.err().unwrap_or_else(incomplete_replacement));
            }
            sent?;
            add_all(client, id, &withdrawals).await?;
            add_all(client, id, &redated).await?;
            Ok((accepted.len(), client.stocktake(id).await?))
        };
        let sent = sent.await;
        rejects.flush()?;
        let (loaded, stocktake) = sent.map_err(partly_loaded)?;
        (report.loaded, report.redated) = (loaded, redated.len());
        (report.withdrawn, report.rejected, report.stocktake) =
            (withdrawals.len(), rejects.count(), Some(stocktake));
        report.print(out)
    }

    /// Refuses a new sheet that repeats the `stored` tallies of another.
    fn check_no_copy(
        &self,
        file: &Path,
        name: &str,
        lines: &[SheetLine],
        stored: &[(ItemId, Tally)],
    ) -> CliResult {
        fn entry(line: &SheetLine) -> copies::Entry<'_> {
            (line.goods.clone(), line.units, line.tally.place.as_ref())
        }
        let by_content: HashMap<_, _> =
            lines.iter().filter_map(|line| Some((TallyIds::split(&line.tally.tally_id)?.1, line))).collect();
        let mut sheets = BTreeMap::<_, Vec<_>>::new();
        for (item, tally) in stored {
            let Some((sheet, content)) = TallyIds::split(&tally.tally_id) else { continue };
            // The ID still tells what the line said if its tally has been corrected.
            let as_stored = || (CountedGoods::Item(item.clone()), tally.qty, tally.place.as_ref());
            sheets
                .entry(sheet)
                .or_default()
                .push(by_content.get(content).copied().map_or_else(as_stored, entry));
        }
        // A scanner may give every sheet one file name, and `--name` then says that this is the next one.
        if let Some(own_name) = file.file_name().filter(|_| self.name.is_some()) {
            sheets.remove(short_hash(&own_name.to_string_lossy()).as_str());
        }
        let names = copies::kindred_names(name);
        let kindred = Vec::from_iter(names.iter().map(|name| short_hash(name)));
        let Some((sheet, shared)) =
            copies::original(&Vec::from_iter(lines.iter().map(entry)), &sheets, &kindred)
        else {
            return Ok(());
        };
        let original = kindred.iter().position(|it| it == sheet).map(|at| format!("{:?}", names[at]));
        Err(Failure::Check(format!(
            "{name:?} looks like a copy of {}, which is loaded already and has the same quantity of {}. Loading both would count \
             the goods twice, so nothing was changed. If it is a copy, leave it out. If it is a corrected version, pass --replace \
             with the --name of the original. If it counts other goods, pass --not-a-copy",
            original.as_deref().unwrap_or("another sheet"),
            quantity(shared, "item", "items")
        )))
    }

    /// Decides the sheet's name and time. A pipe has neither.
    fn start_report(&self, file: &Path, occurred_at: Option<Timestamp>) -> Result<Report, Failure> {
        let metadata = file.metadata().map_err(|error| Failure::file(file, &error))?;
        let is_regular =
            metadata.is_file() && !file.starts_with("/dev/stdin") && !file.starts_with("/dev/fd");
        let needs = |flag: &str| {
            Failure::file(file, &format!("{flag} is needed, because this is not a regular file"))
        };
        let own_name =
            file.file_name().filter(|_| is_regular).map(|name| name.to_string_lossy().into_owned());
        let mut report = Report {
            sheet: self.name.clone().or(own_name).ok_or_else(|| needs("--name"))?,
            ..Report::default()
        };
        if let Some(time) = occurred_at {
            report.occurred_at = time.to_string();
        } else {
            let modified =
                metadata.modified().ok().filter(|_| is_regular).ok_or_else(|| needs("--occurred-at"))?;
            clock::check_past("its modification time", clock::utc(modified))
                .map_err(|error| Failure::file(file, &format!("{error}; pass --occurred-at")))?;
            report.occurred_at = rfc3339(clock::utc(modified));
        }
        Ok(report)
    }
}

/// Reads the whole sheet before anything is sent, so that a file which cannot be read to its end changes nothing.
fn read(
    reader: &mut CountReader,
    ids: &mut TallyIds,
    default_place: Option<&Place>,
    rejects: &mut Rejects,
    report: &mut Report,
) -> Result<Vec<SheetLine>, Failure> {
    let (mut lines, mut incomplete) = (Vec::new(), HashSet::new());
    while let Some((number, outcome)) = reader.next()? {
        match outcome {
            CountOutcome::Counted(CountLine { goods, qty, place }) => {
                let (counted, units) = reader.in_units(goods.clone(), qty);
                let place = place.or_else(|| default_place.cloned());
                let mut tally = new_tally(ids.assign(&goods, qty, place.as_ref()), goods, qty);
                (tally.place, tally.occurred_at) = (place, Some(report.occurred_at.clone()));
                lines.push(SheetLine { number, text: reader.record_text(), goods: counted, units, tally });
            }
            CountOutcome::Skipped(label) => report.skip((label, 1)),
            CountOutcome::Rejected(reason) => {
                incomplete.extend(reader.named_goods());
                rejects.add(number, &reason.text, &reader.record_text())?;
            }
        }
        if lines.len() > MAX_STOCKTAKE_TALLIES {
            return Err(Failure::Usage(format!(
                "the sheet has more than {MAX_STOCKTAKE_TALLIES} lines, which is the limit of a stocktake; count the store in parts"
            )));
        }
    }
    report.skip(reader.not_selected());
    // The other shelves alone would be posted as the item's whole stock.
    report.skip((HELD_BACK, lines.extract_if(.., |line| incomplete.contains(&line.goods)).count() as u64));
    Ok(lines)
}

/// Refuses to take the time at which a file was `saved` for that of its count, if the goods have moved since the stocktake was opened.
/// The sheet may have been typed in afterwards, and posting would then undo those movements.
async fn check_modification_time(
    client: &Client,
    stocktake: &Stocktake,
    saved: &str,
    lines: &[SheetLine],
) -> CliResult {
    let Some((opened, until)) = parse(&stocktake.opened_at).zip(parse(saved)) else { return Ok(()) };
    let doubtful = opened.0..until.0 - COUNTING_TIME_MS;
    let dated =
        lines.iter().filter(|line| !doubtful.is_empty() && line.tally.occurred_at.as_deref() == Some(saved));
    let items = BTreeSet::from_iter(dated.filter_map(|line| match &line.goods {
        CountedGoods::Item(item) => Some(item.clone()),
        CountedGoods::Code(_) => None,
    }));
    let moved_at = |item: ItemId| {
        let mut history = client.history_in_pages(&stocktake.store_id, &item, HISTORY_PAGE_SIZE);
        let doubtful = doubtful.clone();
        async move {
            while let Some(record) = history.next().await {
                let movement = match record {
                    Ok(Record::Movement(movement)) if parse(&movement.at) >= Some(opened) => movement,
                    // The store has no row for the item, or the key may not read the ledger.
                    Ok(_) | Err(Error::Refused(_)) => break,
                    Err(error) => return Err(error),
                };
                let time = movement.occurred_at.as_ref().unwrap_or(&movement.at);
                if movement.goods_moved() != 0 && parse(time).is_some_and(|time| doubtful.contains(&time.0)) {
                    return Ok(Some((item, time.clone())));
                }
            }
            Ok(None)
        }
    };
    let mut reads = stream::iter(Vec::from_iter(items.into_iter().map(moved_at))).buffered(CONCURRENT_READS);
    while let Some(found) = reads.try_next().await? {
        if let Some((item, time)) = found {
            return Err(Failure::Usage(format!(
                "{item} was sold or received at {time}, between the opening of the stocktake and the saving of the file at {saved}. \
                 Its balance depends on when it was counted, so nothing was changed; pass the time of the count as --occurred-at"
            )));
        }
    }
    Ok(())
}

/// Gives each new line the time of the tally that it replaces. The file was edited later, and that time would lose the sales in between.
fn keep_times(lines: &mut [SheetLine], replaced: &BTreeMap<TallyId, (ItemId, Tally)>) {
    let of_item: HashMap<&ItemId, &String> =
        replaced.values().map(|(item, tally)| (item, &tally.occurred_at)).collect();
    let latest = of_item.values().copied().max();
    for SheetLine { tally, .. } in lines {
        // Only the cluster knows the item of a barcode.
        if let Some(time) = tally.item_id.as_ref().map_or(latest, |item| of_item.get(item).copied()) {
            tally.occurred_at = Some(time.clone());
        }
    }
}

async fn add_all(client: &Client, id: StocktakeId, tallies: &[NewTally]) -> Result<(), Error> {
    for batch in tallies.chunks(MAX_TALLIES_PER_COMMAND) {
        client.add_tallies(id, batch.to_vec()).await?;
    }
    Ok(())
}

/// Sends the tallies of `lines`, and adds each to `accepted` or to `rejects`.
async fn send(
    client: &Client,
    out: &Output,
    id: StocktakeId,
    lines: &[SheetLine],
    accepted: &mut Vec<NewTally>,
    rejects: &mut Rejects,
) -> CliResult {
    let bar = out.progress(lines.len() as u64, "load");
    let (mut pending, mut refused) = (Vec::from_iter(lines.chunks(MAX_TALLIES_PER_COMMAND).rev()), 0);
    while let Some(batch) = pending.pop() {
        let Err(error) = client.add_tallies(id, batch.iter().map(|line| line.tally.clone()).collect()).await
        else {
            accepted.extend(batch.iter().map(|line| line.tally.clone()));
            bar.inc(batch.len() as u64);
            continue;
        };
        let Some((position, reason)) = invalid_line(&error, batch) else { return Err(error.into()) };
        rejects.add(batch[position].number, &reason, &batch[position].text)?;
        bar.inc(1);
        refused += 1;
        if refused == MAX_REFUSED_LINES {
            return Err(Failure::Check(format!(
                "the cluster has refused {MAX_REFUSED_LINES} lines, so loading stopped; see the reject file. The last: {reason}"
            )));
        }
        // Halving the rest keeps a batch with many invalid lines from being sent in full for each of them.
        let rest = &batch[position + 1..];
        let (first, second) = rest.split_at(rest.len() / 2);
        pending.extend([second, first, &batch[..position]].into_iter().filter(|part| !part.is_empty()));
    }
    bar.finish_and_clear();
    Ok(())
}

/// Returns the position of the line for which the cluster refused `batch`, and the reason.
fn invalid_line(error: &Error, batch: &[SheetLine]) -> Option<(usize, String)> {
    let problem = error.problem().filter(|problem| problem.code == ErrorCode::InvalidTally)?;
    let id = problem.more.get("tallyId")?.as_str()?;
    let position = batch.iter().position(|line| line.tally.tally_id.as_str() == id)?;
    // The detail's remarks on the request would mislead here, because the other lines are sent again.
    let cause = problem.detail.trim_start_matches(&format!("tally {id}: "));
    let cause = cause.trim_end_matches("; no tally of the request was stored");
    Some((position, format!("{}: {cause}", problem.code.as_str())))
}

/// Earlier batches may be stored, so an unreachable cluster does not mean that nothing was changed.
fn partly_loaded(failure: Failure) -> Failure {
    match failure {
        Failure::Sdk(error) if error.may_pass() => Error::OutcomeUnknown(format!(
            "{error}; part of the sheet may be loaded, so run this command again"
        ))
        .into(),
        other => other,
    }
}

impl Report {
    fn skip(&mut self, (label, lines): (&'static str, u64)) {
        if lines > 0 {
            self.skipped += lines;
            *self.skipped_by_reason.entry(label).or_default() += lines;
        }
    }

    /// Prints the totals, and fails if a line was rejected.
    fn print(&self, out: &Output) -> CliResult {
        out.print(self, |_| {
            let sent = [self.loaded, self.already_loaded, self.withdrawn].map(|count| count.to_string());
            let unused = [self.rejected, self.skipped].map(|count| count.to_string());
            one_row(
                &["loaded", "already loaded", "withdrawn", "rejected", "skipped"],
                [&sent[..], &unused].concat(),
            )
        })?;
        if self.redated > 0 {
            out.line(&format!(
                "{} redated to {}",
                quantity(self.redated, "line was", "lines were"),
                self.occurred_at
            ))?;
        }
        for (reason, count) in &self.skipped_by_reason {
            out.line(&format!("skipped {count}: {reason}"))?;
        }
        if let Some(stocktake) = &self.stocktake {
            out.line(&format!("\n{}", review::summary_table(stocktake)))?;
        }
        match self.rejected {
            0 => Ok(()),
            count => Err(Failure::Check(format!(
                "{} rejected, see {}",
                quantity(count, "line was", "lines were"),
                self.reject_file
            ))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tally_ids_are_stable_and_tell_equal_lines_apart() {
        let mug = CountedGoods::Item("MUG".parse().unwrap());
        let mut ids = TallyIds::new("aisle-4.csv");
        assert_eq!(ids.assign(&mug, 4, None).as_str(), "sheet-53e3ab726c69f2f7-7c452df783cd8343-1");
        assert_eq!(ids.assign(&mug, 4, None).as_str(), "sheet-53e3ab726c69f2f7-7c452df783cd8343-2");
    }
}
