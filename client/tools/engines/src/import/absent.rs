//! The rows that the file of `import --mode set` lacks, in the stores that it names. They are reported, and `--zero-absent` counts
//! them as 0.

use holdfast_files::columns::{HELD_BACK, KnownItems};
use holdfast_sdk::api::Problem;
use holdfast_sdk::model::{ItemId, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error};
use serde::Serialize;

use super::current::{CurrentRow, CurrentRows};
use super::modes::{history, set_mode};
use super::report::Tally;
use super::row::FileRow;
use super::run::RunLabel;
use super::table::StockTable;
use super::unlisted::Unlisted;
use crate::cluster::known_items::Units;
use crate::output::Output;
use crate::output::confirm::{Loss, Zeroing};
use crate::output::failure::CliResult;
use crate::output::row_name::row_name;
use crate::output::tables::{numbers, or_blank, sparse_table};
use crate::runs::stock_change::StockChange;

/// A row that the file lacks, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct AbsentRow {
    store_id: StoreId,
    item_id: ItemId,
    /// The units on hand before the import.
    on_hand: i64,
    /// What a count of 0 adds to on hand. `None` unless the row is counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    correction: Option<i64>,
    /// Why `--zero-absent` leaves the row as it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    kept: Option<&'static str>,
    /// Why the cluster refuses the count.
    #[serde(skip_serializing_if = "Option::is_none")]
    refusal: Option<String>,
    #[serde(skip)]
    current: CurrentRow,
    /// A count that changes nothing is booked too, because it absorbs earlier changes that are reported later.
    #[serde(skip)]
    is_counted: bool,
}

impl AbsentRow {
    fn as_zero(&self) -> FileRow {
        FileRow::implied_zero(self.store_id.clone(), self.item_id.clone())
    }
}

/// The rows that a file lacks.
pub struct AbsentRows {
    rows: Vec<AbsentRow>,
    /// Further rows that are only counted: those without stock, and those with.
    dropped: [usize; 2],
    /// A rejected line that may stand for any of the rows.
    doubtful_line: Option<u64>,
}

/// The part of an import's report about absent rows, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AbsentReport {
    total: usize,
    /// The number of rows whose on hand was not 0.
    with_stock: usize,
    zeroed: usize,
    pub refused: usize,
    /// Why no row can be counted as 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    not_zeroed: Option<String>,
    /// The first rows, starting with those that need attention.
    rows: Vec<AbsentRow>,
}

impl AbsentRows {
    /// Takes the absent rows out of `current`.
    pub fn take(current: &mut CurrentRows, table: &StockTable) -> Self {
        let Unlisted { rows: mut unlisted, dropped, .. } = current.take_unlisted();
        // A line whose cells have shifted names a row that does not exist, and may have been meant for any other.
        let doubtful = table.rejected.iter().find(|(_, named)| {
            named.as_ref().is_none_or(|row| {
                !unlisted.contains_key(row) && !table.held_back.contains(&row.1) && !table.has_item(&row.1)
            })
        });
        let doubtful_line = doubtful.map(|(line, _)| *line);
        for row in table.named_without_quantity() {
            unlisted.remove(row);
        }
        let rows = unlisted.into_iter().map(|((store_id, item_id), current)| AbsentRow {
            kept: table
                .continuation_cells
                .contains(item_id.as_str())
                .then_some("named inside a quoted cell that spans lines")
                .or_else(|| table.is_incomplete(&store_id, &item_id).then_some(HELD_BACK)),
            store_id,
            item_id,
            on_hand: current.state.on_hand,
            correction: None,
            is_counted: false,
            refusal: None,
            current,
        });
        Self { rows: rows.collect(), dropped, doubtful_line }
    }

    /// The rows that have stock.
    pub fn with_stock(&self) -> impl Iterator<Item = (&StoreId, &ItemId)> {
        self.rows.iter().filter(|row| row.on_hand != 0).map(|row| (&row.store_id, &row.item_id))
    }

    /// Decides which rows a count of 0 at `as_of` would change, and returns what would be lost.
    pub async fn plan_zeroing(
        &mut self,
        client: &Client,
        as_of: UtcMillis,
        known: &KnownItems,
    ) -> Result<Loss, Error> {
        if self.doubtful_line.is_some() {
            return Ok(Loss::default());
        }
        let (zeros, current) = as_file(self.rows.iter());
        let history = history::read_with_creations(client, &zeros, &current, as_of).await?;
        let mut zeroing = Zeroing::default();
        for (position, row) in self.rows.iter_mut().enumerate().filter(|(_, row)| row.kept.is_none()) {
            let since = history.get(&position).copied().unwrap_or_default();
            if since.is_created {
                row.kept = Some("created after the export");
            } else if since.is_superseded {
                row.kept = Some("counted after the export");
            } else if let Some(refusal) = since.refusal() {
                let problem = Problem::from(&refusal);
                let reason = format!("{}: {}", problem.code.as_str(), problem.detail);
                row.refusal = (row.on_hand != 0).then_some(reason);
            } else {
                let correction = since.on_hand_after_count(0).saturating_sub(row.on_hand);
                (row.correction, row.is_counted) = ((correction != 0).then_some(correction), true);
                let name = row_name(row.store_id.as_str(), row.item_id.as_str());
                zeroing.add_in_unit(name, correction, known.unit_of(&row.item_id), None);
            }
        }
        Ok(zeroing.loss("that the file lacks"))
    }

    /// Adds the planned counts to the change of `tally`.
    pub fn added_to(&self, tally: &Tally) -> StockChange {
        let mut change = tally.stock_change.clone();
        for row in self.rows.iter().filter(|row| row.is_counted) {
            let after = row.on_hand.saturating_add(row.correction.unwrap_or(0));
            change.add_imported(row.on_hand, after, tally.units.of(row.item_id.as_str()));
        }
        change
    }

    /// The row of the last planned count.
    pub fn last_counted(&self) -> Option<FileRow> {
        self.rows.iter().rfind(|row| row.is_counted).map(AbsentRow::as_zero)
    }

    /// Sends the counts that [`Self::plan_zeroing`] has decided on.
    pub async fn zero(
        &mut self,
        client: &Client,
        out: &Output,
        as_of: UtcMillis,
        label: RunLabel,
    ) -> CliResult {
        let mut planned: Vec<_> = self.rows.iter_mut().filter(|row| row.is_counted).collect();
        if planned.is_empty() {
            return Ok(());
        }
        let (zeros, current) = as_file(planned.iter().map(|row| &**row));
        let mut tally = Tally::new(false, 0, Units::default(), out.progress(zeros.len() as u64, "zero"));
        let applied = set_mode::apply(client, &zeros, &current, as_of, label, &mut tally).await;
        for refused in tally.finish() {
            let row = &mut planned[refused.position];
            (row.correction, row.refusal) = (None, Some(refused.reason.to_string()));
        }
        applied
    }

    pub fn into_report(self, max_listed: usize) -> AbsentReport {
        let Self { mut rows, dropped: [empty, stocked], doubtful_line } = self;
        let count = |selects: fn(&AbsentRow) -> bool| rows.iter().filter(|row| selects(row)).count();
        let (total, with_stock) = (rows.len() + empty + stocked, count(|row| row.on_hand != 0) + stocked);
        let (zeroed, refused) = (count(|row| row.correction.is_some()), count(|row| row.refusal.is_some()));
        let not_zeroed = doubtful_line.filter(|_| total > 0).map(|line| {
            format!("the rejected line {line} names no known row, so it may stand for any of them")
        });
        rows.sort_by_key(|row| (row.refusal.is_none(), row.correction.is_none(), row.on_hand == 0));
        rows.truncate(max_listed);
        AbsentReport { total, with_stock, zeroed, refused, not_zeroed, rows }
    }
}

/// Returns `rows` as the lines of a file that has 0 for each, and their state in the cluster.
fn as_file<'a>(rows: impl Iterator<Item = &'a AbsentRow>) -> (Vec<FileRow>, CurrentRows) {
    let (zeros, current) = rows.map(|row| (row.as_zero(), row.current)).unzip();
    (zeros, CurrentRows::of(current))
}

impl AbsentReport {
    /// Prints the totals and the list, in table format.
    pub fn print(&self, out: &Output, dry_run: bool, units: &Units) -> CliResult {
        if self.total == 0 {
            return Ok(());
        }
        let fate = match (&self.not_zeroed, self.zeroed) {
            (Some(reason), _) => format!("none is counted as 0, because {reason}"),
            (None, 0) => "they stay as they are".to_owned(),
            (None, zeroed) if dry_run => format!("{zeroed} would be counted as 0"),
            (None, zeroed) => format!("{zeroed} were counted as 0"),
        };
        out.line(&format!(
            "\n{} rows are absent from the file, {} with stock; {fate}",
            self.total, self.with_stock
        ))?;
        if !self.rows.is_empty() {
            let line = |row: &AbsentRow| {
                let amount = |qty: i64| units.amount(qty, row.item_id.as_str());
                let ids = [row.store_id.to_string(), row.item_id.to_string(), amount(row.on_hand)];
                let results = [
                    or_blank(row.correction.map(amount)),
                    or_blank(row.kept),
                    or_blank(row.refusal.as_ref()),
                ];
                [ids, results].concat()
            };
            let lines = self.rows.iter().map(line).collect();
            let list = sparse_table(&["store", "item", "on hand"], &["correction", "kept", "refusal"], lines);
            out.line(&numbers(list, 2).to_string())?;
        }
        match self.total - self.rows.len() {
            0 => Ok(()),
            unlisted => out.line(&format!("and {unlisted} more; raise --max-listed to see them")),
        }
    }
}
