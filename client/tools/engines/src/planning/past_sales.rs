//! `holdfast plan --sales`: adds the sales in a file to a plan's history, and accounts for every line. Nothing is booked.

use std::collections::{BTreeMap, HashMap};
use std::path::PathBuf;

use holdfast_files::columns::{PastSale, PastSaleOutcome, PastSaleReader, PastSalesArgs, SaleTime};
use holdfast_files::message::{WarningList, codes};
use holdfast_planner::{History, PastSale as Admission};
use holdfast_sdk::Client;
use holdfast_sdk::api::Record;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::{ItemId, StoreId, UtcMillis};
use serde::Serialize;
use serde_json::Value;

use super::input::DAY_SECONDS;
use super::listing::Listing;
use crate::clock;
use crate::cluster::{known_items, time_zone};
use crate::output::failure::Failure;
use crate::output::{Output, quantity};

const DAY_MS: i64 = DAY_SECONDS as i64 * 1000;
const HOUR_MS: i64 = 3_600_000;
/// A day begins at least this long before its noon, even if the clocks go forward.
const MORNING_MS: i64 = 11 * HOUR_MS - 1;
/// A file that ends longer ago than this is old, rather than followed by a few closed days.
const MAX_GAP_MS: i64 = 7 * DAY_MS;

const INVALID: &str = "invalid";
const NO_ROW: &str = "no such row";
const NO_PEER: &str = "of a store that is not among --peers";
const TOO_OLD: &str = "before --history";
const AFTER_AS_OF: &str = "after --as-of";
const FUTURE: &str = "in the future";
const IN_LEDGER: &str = "covered by the ledger";

/// A file of past sales, and how to read it.
#[derive(Debug)]
pub struct SalesOptions {
    /// Also learn from the sales in this file, without booking them.
    pub sales: Option<PathBuf>,
    /// Plan today's stock from the file's sales before this date or time.
    pub as_of: Option<String>,
    /// How to interpret the file's columns and values.
    pub reading: PastSalesArgs,
}

/// What became of the file's lines, in the shape of `-o json`. A kit counts once for each component.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SalesReport {
    used: u64,
    unused: BTreeMap<&'static str, UnusedLines>,
    as_of: Option<String>,
    detected: Value,
    #[serde(flatten)]
    warnings: WarningList,
}

#[derive(Serialize)]
struct UnusedLines {
    lines: u64,
    example: String,
}

impl SalesReport {
    fn leave_out(&mut self, cause: &'static str, example: impl FnOnce() -> String) {
        self.unused.entry(cause).or_insert_with(|| UnusedLines { lines: 0, example: example() }).lines += 1;
    }

    fn causes(&self) -> impl Iterator<Item = String> {
        self.unused.iter().map(|(cause, UnusedLines { lines, example })| {
            format!("left out {}: {cause} ({example})", quantity(lines, "line", "lines"))
        })
    }
}

struct FileRow {
    store: StoreId,
    item: ItemId,
    exists: bool,
}

struct FileSale {
    time: SaleTime,
    row: usize,
    qty: i64,
    line: u64,
}

/// The sales of a file. They are kept until the rows and the ledger have shown which of them to use.
#[derive(Default)]
pub struct SalesFile {
    path: PathBuf,
    as_of: Option<UtcMillis>,
    /// The only store that is planned.
    store: Option<StoreId>,
    /// The stores that were read, unless all were.
    pub cohort: Option<Vec<StoreId>>,
    rows: Vec<FileRow>,
    /// The position in `rows`, by store and item.
    positions: HashMap<String, HashMap<String, usize>>,
    sales: Vec<FileSale>,
    /// Whether the ledger has a reported sale in a store that is planned and in the file.
    has_booked_sales: bool,
    report: SalesReport,
}

impl SalesOptions {
    pub(super) async fn read(
        &self,
        client: &Client,
        out: &Output,
        store: Option<&StoreId>,
        listing: &Listing,
    ) -> Result<Option<SalesFile>, Failure> {
        let Some(path) = &self.sales else { return Ok(None) };
        listing.check_input(path)?;
        let mut reading = self.reading.clone();
        time_zone::fill(client, &mut reading.time_zone).await?;
        let as_of = self.as_of(&reading).map_err(Failure::Usage)?;
        let mut known = known_items::fetch(client, None).await?;
        if self.reading.selection.split_variants {
            known_items::add_stocked(client, None, &mut known).await?;
        }
        if known.has_units() {
            known.scale_labels = client.scale_labels().await?.rules;
        }
        let bar = out.byte_progress(0, "read");
        let mut reader = PastSaleReader::open(path, &reading, store, known, &bar)?;
        let mut file = SalesFile { path: path.clone(), as_of, store: store.cloned(), ..SalesFile::default() };
        while let Some((line, outcome)) = reader.next()? {
            match outcome {
                PastSaleOutcome::Sale(sale) => file.push(line, sale),
                PastSaleOutcome::Skipped(label) => file.report.leave_out(label, || format!("line {line}")),
                PastSaleOutcome::Rejected(reason) => {
                    file.report.leave_out(INVALID, || format!("line {line}: {reason}"));
                }
            }
        }
        bar.finish_and_clear();
        out.note(&reader.describe());
        (file.report.detected, file.report.warnings) =
            (reader.detected(), WarningList(reader.warnings().to_vec()));
        if let (label, lines @ 1..) = reader.not_selected() {
            file.report.unused.insert(label, UnusedLines { lines, example: "by --only".to_owned() });
        }
        Ok(Some(file))
    }

    fn as_of(&self, reading: &PastSalesArgs) -> Result<Option<UtcMillis>, String> {
        let time = match self.as_of.as_deref() {
            None => return Ok(None),
            Some("now") => clock::now(),
            Some(text) => reading.instant(text).ok_or_else(|| {
                format!(
                    "--as-of must be a date or a time, such as 2026-04-07 or 2026-04-07T18:00, got {text:?}"
                )
            })?,
        };
        clock::check_past("--as-of", time).map(|()| Some(time))
    }
}

impl SalesFile {
    fn push(&mut self, line: u64, PastSale { time, store, goods }: PastSale) {
        let positions = self.positions.entry(store.to_string()).or_default();
        for (item, qty) in goods {
            let row = *positions.entry(item.to_string()).or_insert_with(|| {
                self.rows.push(FileRow { store: store.clone(), item, exists: false });
                self.rows.len() - 1
            });
            self.sales.push(FileSale { time, row, qty, line });
        }
    }

    /// Notes a row that the cluster has.
    pub fn note_row(&mut self, store: &str, item: &str) {
        if let Some(&row) = self.positions.get(store).and_then(|items| items.get(item)) {
            self.rows[row].exists = true;
        }
    }

    /// Notes a record of the ledger, and returns whether the plan should learn from it.
    pub fn admits(&mut self, record: &Record) -> bool {
        let Record::Movement(movement) = record else { return true };
        if !self.positions.contains_key(&movement.store_id) {
            return true;
        }
        let is_sale = movement.reversed_kind.as_ref().unwrap_or(&movement.kind) == "SOLD";
        self.has_booked_sales |=
            is_sale && self.store.as_ref().is_none_or(|only| only.as_str() == movement.store_id);
        self.as_of.is_none() || !(is_sale || movement.receipt_kind.as_deref() == Some("RETURN"))
    }

    /// Adds the usable sales to a history that ends `now`, and says what became of the others.
    pub fn add_to(self, history: &mut History, now: UtcMillis, out: &Output) -> Result<SalesReport, Failure> {
        let report = self.select(now, |row, at, qty| {
            history.add_past_sale(row.store.as_str(), row.item.as_str(), at, qty)
        });
        let report = report.map_err(Failure::Check)?;
        out.note(&format!(
            "learned from {} of sales, and booked none",
            quantity(report.used, "line", "lines")
        ));
        report.causes().for_each(|cause| out.note(&cause));
        report.warnings.0.iter().for_each(|warning| out.note(&format!("warning: {warning}")));
        Ok(report)
    }

    /// Decides which of the file's times stands for `now`. `last` is that of its last sale.
    fn choose_end(&mut self, now: UtcMillis, last: Option<UtcMillis>) -> UtcMillis {
        let end = self.as_of.unwrap_or(now);
        let Some(last) = last.filter(|last| end.0 - last.0 > MAX_GAP_MS) else { return end };
        if self.as_of.is_some() || self.has_booked_sales {
            return end;
        }
        self.report.warnings.0.push(codes::old_sales(rfc3339(last)));
        *self.as_of.insert(last)
    }

    /// Passes the usable sales to `add` in the order of their times, which are moved so that `--as-of` is `now`.
    fn select(
        mut self,
        now: UtcMillis,
        mut add: impl FnMut(&FileRow, UtcMillis, i64) -> Admission,
    ) -> Result<SalesReport, String> {
        self.sales.sort_unstable_by_key(|sale| (sale.time.at, sale.line));
        let last =
            self.sales.iter().rfind(|sale| sale.time.at <= now && sale.qty > 0 && self.rows[sale.row].exists);
        let end = self.choose_end(now, last.map(|sale| sale.time.at));
        self.report.as_of = self.as_of.map(rfc3339);
        for &FileSale { time, row, qty, line } in &self.sales {
            let row = &self.rows[row];
            let cause = if self.cohort.as_ref().is_some_and(|stores| !stores.contains(&row.store)) {
                NO_PEER
            } else if !row.exists {
                NO_ROW
            } else if time.at.0 - time.date.map_or(0, |_| MORNING_MS) > end.0 {
                if time.at > now { FUTURE } else { AFTER_AS_OF }
            } else {
                match add(row, moved(time, end, now), qty) {
                    Admission::Added => {
                        self.report.used += 1;
                        continue;
                    }
                    Admission::AlreadyBooked => IN_LEDGER,
                    Admission::TooOld => TOO_OLD,
                    Admission::UnknownRow => NO_ROW,
                }
            };
            self.report.leave_out(cause, || {
                format!("line {line}: {}/{} at {}", row.store, row.item, rfc3339(time.at))
            });
        }
        if self.report.used == 0 && !self.report.unused.contains_key(IN_LEDGER) {
            return Err(self.explain_no_sales());
        }
        Ok(self.report)
    }

    fn explain_no_sales(&self) -> String {
        let mut parts =
            vec![format!("{}: the file has no usable sale, so nothing was planned", self.path.display())];
        parts.extend(self.report.causes());
        if let Some((first, last)) = self.sales.first().zip(self.sales.last()) {
            parts.push(if self.rows.iter().any(|row| row.exists) {
                let [first, last] = [first, last].map(|sale| rfc3339(sale.time.at));
                format!("its sales run from {first} to {last}, so pass an --as-of in that time")
            } else {
                "load the stock first with holdfast import, or rename the file's only store with --store STORE --column store=".to_owned()
            });
        }
        parts.join("; ")
    }
}

/// Moves a time by the whole hours from `end` to `now`, or a date by whole days. The planner takes midnight in UTC for a date.
fn moved(time: SaleTime, end: UtcMillis, now: UtcMillis) -> UtcMillis {
    let floor = |ms: i64, step: i64| ms - ms.rem_euclid(step);
    UtcMillis(match time.date {
        Some(date) if end == now => date.0.min(floor(now.0, DAY_MS)),
        // The last day that has begun by `end` becomes yesterday, whatever the time now.
        Some(_) => floor(now.0, DAY_MS) - DAY_MS - floor(end.0 - time.at.0 + MORNING_MS, DAY_MS),
        None => {
            let at = time.at.0 + floor(now.0 - end.0, HOUR_MS);
            at + i64::from(at % DAY_MS == 0)
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: i64) -> UtcMillis {
        UtcMillis(number * DAY_MS)
    }

    /// A file with a sale of a known row on each of `days`.
    fn file(days: &[i64]) -> SalesFile {
        let mut file = SalesFile::default();
        for (line, &number) in (2..).zip(days) {
            let time = SaleTime { at: day(number), date: None };
            file.push(
                line,
                PastSale { time, store: "S".parse().unwrap(), goods: vec![("A".parse().unwrap(), 1)] },
            );
        }
        file.note_row("S", "A");
        file
    }

    /// Returns the days of the sales that a plan on day 1000 uses, and the causes of the others.
    fn selected(file: SalesFile) -> Result<(Vec<i64>, Vec<&'static str>), String> {
        let mut days = Vec::new();
        let report = file.select(day(1000), |_, at, _| {
            if at < day(910) {
                return Admission::TooOld;
            }
            days.push(at.0 / DAY_MS);
            Admission::Added
        })?;
        Ok((days, report.unused.into_keys().collect()))
    }

    #[test]
    fn a_recent_file_keeps_its_times() {
        assert_eq!(selected(file(&[999, 900, 980, 1001])), Ok((vec![980, 999], vec![TOO_OLD, FUTURE])));
    }

    #[test]
    fn only_a_date_is_moved_to_midnight() {
        let noon = UtcMillis(day(9).0 + 12 * HOUR_MS);
        let now = UtcMillis(day(1000).0 + 12 * HOUR_MS);
        assert_eq!(moved(SaleTime { at: noon, date: Some(day(9)) }, noon, day(1000)), day(999));
        assert_eq!(moved(SaleTime { at: noon, date: Some(day(9)) }, day(10), now), day(999));
        assert_eq!(moved(SaleTime { at: noon, date: None }, day(10), now).0, day(1000).0 + 1);
    }

    #[test]
    fn an_old_file_is_planned_as_of_its_end_or_of_the_given_date() {
        assert_eq!(selected(file(&[10, 190, 200, 5000])), Ok((vec![990, 1000], vec![TOO_OLD, FUTURE])));
        let dated = SalesFile { as_of: Some(day(14)), ..file(&[10, 200]) };
        assert_eq!(selected(dated), Ok((vec![996], vec![AFTER_AS_OF])));
    }

    #[test]
    fn a_file_without_a_usable_sale_is_an_error_with_a_remedy() {
        let (mut outdated, mut unknown) = (file(&[10]), file(&[999]));
        outdated.has_booked_sales = true;
        unknown.rows[0].exists = false;
        assert!(selected(outdated).unwrap_err().contains("pass an --as-of"));
        assert!(selected(unknown).unwrap_err().contains("no such row (line 2: S/A"));
    }
}
