//! `holdfast plan safety-stock`.

use std::time::Duration;

use holdfast_planner::{Buffer, DEFAULT_MAX_WITHHELD, DEFAULT_RISK, Planner, RiskPolicy, Withheld};
use holdfast_sdk::api::{BatchCommand, Problem};
use holdfast_sdk::model::{Refusal, VERSION_8};
use holdfast_sdk::{Client, Error};
use serde::Serialize;
use serde_json::json;

use super::input::{Input, Purpose};
use super::listing::Listing;
use crate::cluster::model_version;
use crate::export::Column;
use crate::export::Kind::{Number, Text};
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

#[derive(Serialize)]
struct Line<'a> {
    #[serde(flatten)]
    buffer: Buffer<'a>,
    reason: String,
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
        let (mut history, sales) = self.input.read(client, out, &self.listing, purpose).await?;
        let (policy, mut warnings) = (self.policy(), Vec::new());
        let can_rank = model_version::is_reached(client, VERSION_8).await?;
        if !can_rank && self.rank_only {
            return Err(Failure::Check(model_version::needed_by("--rank-only", VERSION_8)));
        }
        if !can_rank && !self.clear && policy.max_withheld < 1.0 {
            warnings.push(model_version::needed_by("ranking stores by their buffers", VERSION_8));
        }
        let planner = Planner::new(&mut history, clock::now());
        let planner = if can_rank { planner } else { planner.without_ranking() };
        let plan = planner.ranked_safety_stock(policy, |store| self.input.selects(store));

        let shares = Shares::of(&plan.withheld);
        out.line(&shares.describe())?;
        warnings.extend(shares.warning());
        warnings.iter().for_each(|warning| out.note(&format!("warning: {warning}")));

        let lines = || plan.all().map(|buffer| Line { reason: buffer.reason(), buffer });
        self.listing.save(COLUMNS, lines())?;
        if self.apply {
            apply(client, out, plan.changed()).await?;
        }
        let (rows, raised, lowered) = (plan.all().len(), plan.raised, plan.lowered);
        let reranked = plan.reranked;
        let summary = json!({
            "withheld": shares, "warnings": warnings, "rows": rows, "raised": raised, "lowered": lowered,
            "reranked": reranked, "applied": self.apply,
        });
        self.listing.print(out, (COLUMNS, TITLES), lines(), summary, sales)?;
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
    #[serde(flatten)]
    totals: &'a Withheld,
}

impl<'a> Shares<'a> {
    fn of(totals: &'a Withheld) -> Self {
        let of_rows = totals.of_rows.max(1) as f64;
        Self {
            unit_share: totals.units as f64 / totals.of_units.max(1) as f64,
            row_share: totals.rows as f64 / of_rows,
            emptied_row_share: totals.emptied_rows as f64 / of_rows,
            totals,
        }
    }

    fn describe(&self) -> String {
        let Withheld { units, of_units, rows, emptied_rows, of_rows } = self.totals;
        format!(
            "this plan withholds {:.1}% of units ({units} of {of_units}) in {:.1}% of rows ({rows} of {of_rows}), and leaves {} with nothing to sell",
            100.0 * self.unit_share,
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

/// The cluster keeps each row's minimum, so a safety stock that a person sets meanwhile is not lowered either.
async fn apply(
    client: &Client,
    out: &Output,
    mut buffers: impl ExactSizeIterator<Item = Buffer<'_>>,
) -> Result<(), Error> {
    let mut progress = Progress::new(out, buffers.len() as u64, "apply");
    for number in 0..buffers.len().div_ceil(BATCH_ROWS) {
        progress.set((number * BATCH_ROWS) as u64);
        let command = |buffer: Buffer<'_>| {
            let command =
                buffer.policy().into_command(buffer.store_id.parse().ok()?, buffer.item_id.parse().ok()?);
            Some(BatchCommand { command, idempotency_key: None })
        };
        let batch = Vec::from_iter(buffers.by_ref().take(BATCH_ROWS).filter_map(command));
        let replies = match client.batch_repeatable(&batch).await {
            Err(error) if number > 0 && error.may_pass() => {
                return Err(Error::OutcomeUnknown(format!(
                    "{error}; part of the plan is applied, so run this command again"
                )));
            }
            replies => replies?,
        };
        // A row that was removed meanwhile needs no buffer.
        let mut refusals = replies.iter().filter_map(|reply| reply.result.as_ref().err());
        if let Some(refusal) = refusals.find(|refusal| !matches!(refusal, Refusal::UnknownItem { .. })) {
            return Err(Error::Refused(Box::new(Problem::from(refusal))));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn many_withheld_units_or_emptied_rows_get_a_warning() {
        for (units, emptied_rows, warns) in [(100, 0, false), (101, 0, true), (5, 5, true)] {
            let totals = Withheld { units, of_units: 1000, rows: 5, emptied_rows, of_rows: 20 };
            assert_eq!(Shares::of(&totals).warning().is_some(), warns, "{units}");
        }
        let empty = Withheld { units: 0, of_units: 0, rows: 0, emptied_rows: 0, of_rows: 0 };
        assert!(Shares::of(&empty).describe().contains("0.0% of units (0 of 0) in 0.0% of rows"));
    }
}
