//! `holdfast plan safety-stock`.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::time::Duration;

use holdfast_planner::{Buffer, DEFAULT_MAX_WITHHELD, DEFAULT_RISK, Planner, RiskPolicy, Withheld};
use holdfast_sdk::api::{BatchCommand, Problem, RowPolicy, UnitTotal, UnitTotals};
use holdfast_sdk::model::{Refusal, Unit};
use holdfast_sdk::{Client, Error};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::input::{Input, Purpose};
use super::listing::Listing;
use super::spool::Spool;
use crate::export::Column;
use crate::export::Kind::{Number, Text};
use crate::output::amounts::in_unit;
use crate::output::failure::{CliResult, Failure};
use crate::output::progress::Progress;
use crate::output::{Output, quantity};
use crate::{Task, clock};

const COLUMNS: &[Column] = &[
    ("storeId", Text),
    ("itemId", Text),
    ("current", Number),
    ("safetyStock", Number),
    ("reason", Text),
    ("rankingBuffer", Number),
];
const TITLES: &[&str] = &["store", "item", "current", "new", "reason", "ranking buffer"];
/// A plan gets a warning if it withholds more than this share of the units, or empties more than this share of the rows. The default
/// cap cannot exceed it.
const LARGE_SHARE: f64 = 0.1;
/// Small enough that a checkout does not wait long behind one batch.
const BATCH_ROWS: usize = 500;

/// The policy of a plan of buffers.
#[derive(Debug)]
pub struct SafetyStockOptions {
    /// Accepted chance that a row's last sellable unit is missing at the pick.
    pub risk: Option<f64>,
    /// Largest share of a row's stock to withhold from sale.
    pub max_withheld: Option<f64>,
    /// Withhold nothing, and use the buffers only to rank the stores of a group.
    pub rank_only: bool,
    /// Usual time from an order to its pick, up to 30d.
    pub time_to_pick: Duration,
    /// Set the safety stocks and the ranking buffers.
    pub apply: bool,
    /// Plan no buffers of either kind, which leaves only the safety stocks that people set.
    pub clear: bool,
    /// The source data of the plan.
    pub input: Input,
    /// How to show and save the plan.
    pub listing: Listing,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Line {
    store_id: String,
    item_id: String,
    current: u64,
    planned: u64,
    withheld: u64,
    ranking_buffer: u64,
    safety_stock: u64,
    sold_before_pick: f64,
    lost_unseen: f64,
    reason: String,
}

/// A line with what orders and applies it.
#[derive(Clone, Serialize, Deserialize)]
struct Planned {
    line: Line,
    rank: (u64, u64, u64),
    /// The ranking buffer to set, if the request must name one.
    ranking_buffer: Option<u64>,
}

impl Planned {
    fn of(buffer: &Buffer<'_>) -> Self {
        let line = Line {
            store_id: buffer.store_id.to_owned(),
            item_id: buffer.item_id.to_owned(),
            current: buffer.current,
            planned: buffer.planned,
            withheld: buffer.withheld,
            ranking_buffer: buffer.ranking_buffer,
            safety_stock: buffer.safety_stock,
            sold_before_pick: buffer.sold_before_pick,
            lost_unseen: buffer.lost_unseen,
            reason: buffer.reason(),
        };
        Self { line, rank: buffer.rank(), ranking_buffer: buffer.policy().ranking_buffer }
    }

    fn command(&self) -> Option<BatchCommand> {
        let mut policy = RowPolicy::new();
        (policy.planned_safety_stock, policy.ranking_buffer) =
            (Some(self.line.withheld), self.ranking_buffer);
        let command = policy.into_command(self.line.store_id.parse().ok()?, self.line.item_id.parse().ok()?);
        Some(BatchCommand { command, idempotency_key: None })
    }
}

/// The sums of a plan.
#[derive(Default)]
struct Totals {
    raised: usize,
    lowered: usize,
    /// The rows of which only the ranking buffer changes.
    reranked: usize,
    withheld: Withheld,
    withheld_by_unit: UnitTotals,
    available_by_unit: UnitTotals,
}

impl Totals {
    fn add(&mut self, row: &Buffer<'_>, unit: Option<&Unit>) {
        self.raised += usize::from(row.safety_stock > row.current);
        self.lowered += usize::from(row.safety_stock < row.current);
        self.reranked += usize::from(row.safety_stock == row.current && row.is_changed());
        self.withheld.add(row);
        let mut own = Withheld::default();
        own.add(row);
        self.withheld_by_unit.add(own.units.try_into().unwrap_or(i64::MAX), unit);
        self.available_by_unit.add(own.of_units.try_into().unwrap_or(i64::MAX), unit);
    }
}

impl SafetyStockOptions {
    /// Combines the options with the defaults.
    pub fn policy(&self) -> RiskPolicy {
        let max_withheld = match self.max_withheld {
            Some(share) => share,
            None if self.rank_only => 0.0,
            // A cap would silently break the risk that the caller chose.
            None if self.risk.is_some() => 1.0,
            None => DEFAULT_MAX_WITHHELD,
        };
        let risk = if self.clear { 1.0 } else { self.risk.unwrap_or(DEFAULT_RISK) };
        RiskPolicy { risk, time_to_pick: self.time_to_pick, max_withheld }
    }

    /// Prints the plan, and sets its buffers if `apply` is set.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let purpose = match (self.clear, self.apply) {
            (true, _) => Purpose::ClearBuffers,
            (false, true) => Purpose::ApplyBuffers,
            (false, false) => Purpose::Suggest,
        };
        let mut reader = self.input.open(client, out, &self.listing, purpose).await?;
        let policy = self.policy();
        let mut totals = Totals::default();
        let mut plan = Spool::new(|row: &Planned| {
            (Reverse(row.rank), row.line.store_id.clone(), row.line.item_id.clone())
        });
        while let Some(mut history) = reader.next(out).await? {
            let planner = Planner::new(&mut history, clock::now());
            // The ranks of the best rows so far. Without a file, no row below them is listed.
            let mut best = BinaryHeap::new();
            for buffer in planner.safety_stock(policy).filter(|buffer| self.input.selects(buffer.store_id)) {
                totals.add(&buffer, reader.units.of(buffer.item_id));
                let place = (Reverse(buffer.rank()), buffer.store_id, buffer.item_id);
                best.push(place);
                let is_listed = best.len() <= self.listing.limit || best.pop() != Some(place);
                if is_listed || self.listing.to.is_some() || (self.apply && buffer.is_changed()) {
                    plan.push(Planned::of(&buffer))?;
                }
            }
        }
        let Totals { raised, lowered, reranked, withheld, withheld_by_unit, available_by_unit } = totals;
        let (shares, rows) = (Shares::of(&withheld, &withheld_by_unit, &available_by_unit), withheld.of_rows);
        out.line(&shares.describe())?;
        let warnings = Vec::from_iter(shares.warning());
        warnings.iter().for_each(|warning| out.note(&format!("warning: {warning}")));

        let line = |row: Result<Planned, Failure>| row.map(|row| row.line);
        self.listing.save(COLUMNS, plan.sorted().map(line))?;
        if self.apply {
            apply(client, out, plan.sorted(), raised + lowered + reranked).await?;
        }
        let summary = json!({
            "withheld": shares, "warnings": warnings, "rows": rows, "raised": raised, "lowered": lowered,
            "reranked": reranked, "applied": self.apply,
        });
        self.listing.print(
            out,
            (COLUMNS, TITLES, &[]),
            (plan.sorted().map(line), rows),
            &reader.units,
            summary,
            reader.findings(),
        )?;
        let rows = quantity(rows, "row", "rows");
        out.line(&if self.apply {
            format!("{rows}: {raised} raised, {lowered} lowered, {reranked} only reranked")
        } else {
            format!("{rows}: --apply would raise {raised} and lower {lowered}, and only rerank {reranked}")
        })
    }
}

/// What a plan takes off sale, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Shares<'a> {
    unit_share: f64,
    row_share: f64,
    emptied_row_share: f64,
    by_unit: Vec<UnitTotal>,
    available_by_unit: Vec<UnitTotal>,
    #[serde(flatten)]
    totals: &'a Withheld,
}

impl<'a> Shares<'a> {
    fn of(totals: &'a Withheld, withheld: &UnitTotals, available: &UnitTotals) -> Self {
        let of_rows = totals.of_rows.max(1) as f64;
        Self {
            unit_share: totals.units as f64 / totals.of_units.max(1) as f64,
            row_share: totals.rows as f64 / of_rows,
            emptied_row_share: totals.emptied_rows as f64 / of_rows,
            by_unit: withheld.to_vec(),
            available_by_unit: available.to_vec(),
            totals,
        }
    }

    fn describe(&self) -> String {
        let Withheld { rows, emptied_rows, of_rows, .. } = self.totals;
        let share = |UnitTotal { unit, qty: available, .. }: &UnitTotal| {
            let key = |unit: &Option<Unit>| unit.as_ref().map(|it| (it.name().to_lowercase(), it.decimals()));
            let qty = self.by_unit.iter().find(|it| key(&it.unit) == key(unit)).map_or(0, |it| it.qty);
            let (percent, unit) = (100.0 * qty as f64 / *available as f64, unit.as_ref());
            let name = unit.map_or("units", Unit::name);
            format!("{percent:.1}% of {name} ({} of {})", in_unit(qty, unit), in_unit(*available, unit))
        };
        let shares = self.available_by_unit.iter().map(share).reduce(|all, next| format!("{all} and {next}"));
        format!(
            "this plan withholds {} in {:.1}% of rows ({rows} of {of_rows}), and leaves {} with nothing to sell",
            shares.as_deref().unwrap_or("0.0% of units (0 of 0)"),
            100.0 * self.row_share,
            quantity(emptied_rows, "row", "rows")
        )
    }

    fn warning(&self) -> Option<String> {
        (self.unit_share.max(self.emptied_row_share) > LARGE_SHARE).then(|| {
            "this plan takes much of the stock off sale, and orders for it are refused; limit that with --max-withheld or --rank-only, or count first with holdfast plan counts".to_owned()
        })
    }
}

/// Applies the first `changed` rows. The cluster keeps each row's minimum, so a safety stock that a person sets meanwhile is not
/// lowered either.
async fn apply(
    client: &Client,
    out: &Output,
    rows: impl Iterator<Item = Result<Planned, Failure>>,
    changed: usize,
) -> CliResult {
    let (mut rows, mut progress) = (rows.take(changed), Progress::new(out, changed as u64, "apply"));
    for number in 0..changed.div_ceil(BATCH_ROWS) {
        progress.set((number * BATCH_ROWS) as u64);
        let batch = rows.by_ref().take(BATCH_ROWS).filter_map(|row| row.map(|row| row.command()).transpose());
        let batch: Vec<BatchCommand> = batch.collect::<Result<_, _>>()?;
        let replies = match client.batch_repeatable(&batch).await {
            Err(error) if number > 0 && error.may_pass() => {
                return Err(Error::OutcomeUnknown(format!(
                    "{error}; part of the plan is applied, so run this command again"
                ))
                .into());
            }
            replies => replies?,
        };
        // A row that was removed meanwhile needs no buffer.
        let mut refusals = replies.iter().filter_map(|reply| reply.result.as_ref().err());
        if let Some(refusal) = refusals.find(|refusal| !matches!(refusal, Refusal::UnknownItem { .. })) {
            return Err(Error::Refused(Box::new(Problem::from(refusal))).into());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn many_withheld_units_or_emptied_rows_get_a_warning() {
        let none = UnitTotals::default();
        for (units, emptied_rows, warns) in [(100, 0, false), (101, 0, true), (5, 5, true)] {
            let totals = Withheld { units, of_units: 1000, rows: 5, emptied_rows, of_rows: 20 };
            assert_eq!(Shares::of(&totals, &none, &none).warning().is_some(), warns, "{units}");
        }
        let empty = Withheld { units: 0, of_units: 0, rows: 0, emptied_rows: 0, of_rows: 0 };
        assert!(
            Shares::of(&empty, &none, &none).describe().contains("0.0% of units (0 of 0) in 0.0% of rows")
        );
    }
}
