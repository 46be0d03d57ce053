//! `holdfast plan safety-stock`.

use std::time::Duration;

use clap::Args;
use holdfast_planner::{Buffer, DEFAULT_MAX_WITHHELD, DEFAULT_RISK, Planner, RiskPolicy, Withheld};
use holdfast_sdk::api::{BatchCommand, Problem};
use holdfast_sdk::model::{Refusal, VERSION_8};
use holdfast_sdk::{Client, Error};
use serde::Serialize;
use serde_json::json;

use super::input::{Input, Purpose, period_up_to};
use super::listing::Listing;
use crate::files::export::Column;
use crate::files::export::Kind::{Number, Text};
use crate::ledger_scan::Progress;
use crate::output::failure::{CliResult, Failure};
use crate::output::{Output, quantity};
use crate::{clock, model_version};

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

/// Arguments of `holdfast plan safety-stock`.
#[derive(Debug, Args)]
pub struct SafetyStockArgs {
    /// Accepted chance that a row's last sellable unit is missing at the pick, such as 0.05 or 5%. Lower values break fewer promises
    /// and refuse more orders. If it is given without --max-withheld, the whole buffer is withheld [default: 3.5%]
    #[arg(long, value_parser = risk)]
    risk: Option<f64>,
    /// Largest share of a row's stock to withhold from sale, such as 0.25 or 25%. The rest of its buffer only ranks stores
    /// [default: 10%, or no limit with --risk]
    #[arg(long, value_name = "PERCENT", value_parser = max_withheld)]
    max_withheld: Option<f64>,
    /// Withhold nothing, and use the buffers only to rank the stores of a group. Needs model version 8
    #[arg(long, conflicts_with = "max_withheld")]
    rank_only: bool,
    /// Usual time from an order to its pick, up to 30d
    #[arg(long, default_value = "1h", value_name = "DURATION", value_parser = period_up_to::<30>)]
    time_to_pick: Duration,
    /// Set the safety stocks and the ranking buffers
    #[arg(long)]
    apply: bool,
    /// Plan no buffers of either kind, which leaves only the safety stocks that people set
    #[arg(long, conflicts_with_all = ["risk", "time_to_pick", "max_withheld", "rank_only", "sales"])]
    clear: bool,
    #[command(flatten)]
    input: Input,
    #[command(flatten)]
    listing: Listing,
}

#[derive(Serialize)]
struct Line<'a> {
    #[serde(flatten)]
    buffer: Buffer<'a>,
    reason: String,
}

fn fraction(text: &str) -> Option<f64> {
    let (number, scale) = text.strip_suffix('%').map_or((text, 1.0), |percent| (percent, 100.0));
    number.trim().parse::<f64>().ok().map(|number| number / scale)
}

fn risk(text: &str) -> Result<f64, &'static str> {
    fraction(text)
        .filter(|risk| (0.001..=0.5).contains(risk))
        .ok_or("expected a chance from 0.001 to 0.5, or from 0.1% to 50%")
}

fn max_withheld(text: &str) -> Result<f64, &'static str> {
    fraction(text)
        .filter(|share| (0.0..=1.0).contains(share))
        .ok_or("expected a share from 0 to 1, or from 0% to 100%")
}

impl SafetyStockArgs {
    fn policy(&self) -> RiskPolicy {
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

    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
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
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        args: SafetyStockArgs,
    }

    #[test]
    fn a_plan_is_capped_unless_only_a_risk_is_given() {
        for (flags, cap) in [
            ("", Some(0.1)),
            ("--risk 5%", Some(1.0)),
            ("--risk 5% --max-withheld 25%", Some(0.25)),
            ("--risk 5% --rank-only", Some(0.0)),
            ("--max-withheld 25", None),
            ("--max-withheld NaN", None),
            ("--max-withheld 5% --rank-only", None),
            ("--clear --rank-only", None),
            ("--as-of 2011-04-26", None),
        ] {
            let parsed = Flags::try_parse_from(format!("plan {flags}").split_whitespace());
            assert_eq!(parsed.ok().map(|flags| flags.args.policy().max_withheld), cap, "{flags}");
        }
    }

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
