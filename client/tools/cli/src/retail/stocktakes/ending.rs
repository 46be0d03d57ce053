//! `holdfast stocktake submit`, `post`, `post-late` and `cancel`. Each says first what it will erase.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use clap::{Args, ValueEnum};
use holdfast_engines::output::confirm::{Loss, Zeroing};
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::row_name::row_name;
use holdfast_engines::output::{Output, amounts, quantity};
use holdfast_sdk::api::{
    CounterReport, LatePosting, LineFilter, NewPosting, Stocktake, StocktakeStatus, Uncounted,
};
use holdfast_sdk::model::{CounterId, CounterStatus, StocktakeId};
use holdfast_sdk::{Client, Error};
use serde_json::json;

use super::review;
use crate::confirmation::Confirmation;

/// The most lines that `post` lists. `show` has all of them.
const MAX_LISTED_LINES: usize = 100;

/// Arguments of `holdfast stocktake post`.
#[derive(Debug, Args)]
pub struct PostArgs {
    /// Stocktake ID
    stocktake: StocktakeId,
    /// What happens to the rows in scope that have no tally
    #[arg(long, value_enum, ignore_case = true, value_name = "RULE")]
    uncounted: UncountedRule,
    /// Post only if the stocktake still has this version, which stocktake show prints. A new tally changes it
    #[arg(long, value_name = "VERSION")]
    if_version: Option<u64>,
    /// Post although a device is still counting, as a lost one is, or another open stocktake has tallies of the same items
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum UncountedRule {
    /// Their balances stay.
    Keep,
    /// They are counted as empty at the opening, or at the first tally if that is earlier. Goods received since then stay.
    Zero,
}

/// Arguments of `holdfast stocktake cancel`.
#[derive(Debug, Args)]
pub struct CancelArgs {
    /// Stocktake ID
    stocktake: StocktakeId,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Arguments of `holdfast stocktake submit`.
#[derive(Debug, Args)]
pub struct SubmitArgs {
    /// Stocktake ID
    stocktake: StocktakeId,
    /// The ID under which you are listed among its counters
    #[arg(long, default_value = "cli")]
    counter: CounterId,
}

/// Arguments of `holdfast stocktake post-late`.
#[derive(Debug, Args)]
pub struct PostLateArgs {
    /// Stocktake ID
    stocktake: StocktakeId,
    /// Post only if the stocktake still has this version, which stocktake show prints. A new tally changes it
    #[arg(long, value_name = "VERSION")]
    if_version: Option<u64>,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl SubmitArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let report = CounterReport::new(self.counter, CounterStatus::Submitted);
        let status = client.report_counter(self.stocktake, report).await?.status;
        if status != StocktakeStatus::Open {
            return Err(Failure::Check(format!(
                "the stocktake is {}, and only an open one can be submitted",
                status.name()
            )));
        }
        review::print_summary(out, &client.stocktake(self.stocktake).await?)
    }
}

impl PostLateArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let lines = client.stocktake_lines(self.stocktake, Some(LineFilter::Counted)).await?;
        let sentences: Vec<String> = lines
            .iter()
            .filter(|line| line.held)
            .map(|line| {
                let variance = line.variance.unwrap_or(0);
                let sign = if variance < 0 { "" } else { "+" };
                format!(
                    "{} will change by {sign}{}.",
                    line.item_id,
                    amounts::in_unit(variance, line.unit.as_ref())
                )
            })
            .collect();
        if !self.confirmation.ask(out, &Loss { needs_consent: !sentences.is_empty(), sentences })? {
            return Ok(());
        }
        let mut body = LatePosting::new();
        body.if_version = self.if_version;
        await_results(client, out, client.post_late_tallies_with(self.stocktake, &body).await?).await
    }
}

impl PostArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let id = self.stocktake;
        let stocktake = client.stocktake(id).await?;
        let gaps = overlaps(client, &stocktake).await?;
        if !gaps.is_empty() && !self.force && !self.confirmation.is_dry_run() {
            return Err(Failure::Check(format!(
                "nothing was posted, because the totals may be incomplete. {} To post them as they are, pass --force",
                gaps.join(" ")
            )));
        }
        let (uncounted, mut loss) = match self.uncounted {
            UncountedRule::Keep => (Uncounted::Keep, Loss::default()),
            UncountedRule::Zero => (Uncounted::Zero, loss_by_zeroing(client, &stocktake).await?),
        };
        let mut body = NewPosting::new(uncounted);
        (body.if_version, body.force) = (self.if_version, self.force);
        loss.sentences.extend(gaps);
        // Otherwise the node refuses, and names them.
        let unfinished =
            unfinished_counters(&stocktake).filter(|_| self.force || self.confirmation.is_dry_run());
        loss.sentences.extend(unfinished);
        if self.confirmation.is_dry_run() {
            return preview(client, out, &stocktake, &loss).await;
        }
        if !self.confirmation.ask(out, &loss)? {
            return Ok(());
        }
        let posted = client.post_stocktake_with(id, &body).await;
        await_results(client, out, posted.map_err(|error| error.about("run this command again"))?).await
    }
}

/// Describes the other open stocktakes that have tallies of the same items, each with its remedy.
async fn overlaps(client: &Client, stocktake: &Stocktake) -> Result<Vec<String>, Error> {
    if stocktake.status != StocktakeStatus::Open {
        return Ok(Vec::new());
    }
    let mut gaps = Vec::new();
    let counted = async |id| {
        let lines = client.stocktake_lines(id, Some(LineFilter::Counted)).await?;
        Ok::<_, Error>(BTreeSet::from_iter(lines.into_iter().map(|line| line.item_id)))
    };
    let others = review::others_open(client, stocktake).await?;
    let own = if others.is_empty() { BTreeSet::new() } else { counted(stocktake.stocktake_id).await? };
    for other in others {
        let theirs = counted(other).await?;
        let shared = Vec::from_iter(own.intersection(&theirs));
        gaps.extend(shared.first().map(|item| {
            format!(
                "{other} also has tallies of {}, such as {item}. They are not added up, and the later count stands. Compare them with \
                 holdfast stocktake show {other} --item {}, and keep all places of an item in one stocktake.",
                quantity(shared.len(), "item", "items"),
                holdfast_files::message::argument(item.as_str())
            )
        }));
    }
    Ok(gaps)
}

fn unfinished_counters(stocktake: &Stocktake) -> Option<String> {
    let names = review::counter_names(stocktake, CounterStatus::Counting);
    (!names.is_empty())
        .then(|| format!("Still counting, perhaps with tallies that are not sent yet: {names}."))
}

/// Waits until posting has ended, and lists the items that it did not book.
async fn await_results(client: &Client, out: &Output, mut stocktake: Stocktake) -> CliResult {
    let id = stocktake.stocktake_id;
    if stocktake.status == StocktakeStatus::Posting {
        out.note("waiting until every count is booked; the cluster continues if this command is interrupted");
        stocktake = client.await_stocktake(id).await.map_err(unfinished)?;
    }
    let mut unbooked = client.stocktake_lines(id, Some(LineFilter::Superseded)).await.map_err(unfinished)?;
    if !unbooked.is_empty() {
        out.note(&format!(
            "{} not booked, because a later count stands",
            quantity(unbooked.len(), "item was", "items were")
        ));
    }
    if stocktake.failed_items > 0 {
        unbooked.splice(..0, client.stocktake_lines(id, Some(LineFilter::Failed)).await.map_err(unfinished)?);
    }
    review::print_lines(out, &stocktake, &unbooked, MAX_LISTED_LINES)?;
    match stocktake.failed_items {
        0 => Ok(()),
        failed => Err(Failure::Check(format!(
            "{} could not be booked and must be counted again; see holdfast stocktake show {id} --filter failed",
            quantity(failed, "item", "items")
        ))),
    }
}

/// A dry run sends no request that the cluster could refuse, so it checks the status itself.
fn check_open(stocktake: &Stocktake) -> CliResult {
    if stocktake.status == StocktakeStatus::Open {
        return Ok(());
    }
    Err(Failure::Check(format!(
        "the stocktake is {}, and a dry run needs an open one",
        stocktake.status.name()
    )))
}

/// Shows the counted items that posting would change or leave out, most valuable variance first, and what zeroing would erase.
async fn preview(client: &Client, out: &Output, stocktake: &Stocktake, loss: &Loss) -> CliResult {
    check_open(stocktake)?;
    let mut lines = client.stocktake_lines(stocktake.stocktake_id, Some(LineFilter::Counted)).await?;
    lines.retain(|line| line.variance != Some(0));
    lines.sort_by_key(|line| Reverse((line.variance.is_none(), line.significance())));
    if out.is_json() {
        return out.json(&json!({"dryRun": true, "losses": loss.sentences, "lines": lines}));
    }
    let changed = lines.iter().filter(|line| line.variance.is_some()).count();
    out.line(&format!("{} would change.", quantity(changed, "counted item", "counted items")))?;
    if !lines.is_empty() {
        out.line(&review::lines_table(&lines[..lines.len().min(MAX_LISTED_LINES)]).to_string())?;
    }
    if lines.len() > MAX_LISTED_LINES {
        out.note(&format!("showing the first {MAX_LISTED_LINES} lines; -o json has all of them"));
    }
    loss.sentences.iter().try_for_each(|sentence| out.line(sentence))
}

/// Once posting has begun, an unreachable cluster no longer means that nothing was changed.
fn unfinished(error: Error) -> Error {
    if error.may_pass() {
        Error::OutcomeUnknown(format!(
            "posting has begun, but {error}; run this command again to see its result"
        ))
    } else {
        error
    }
}

/// Describes what counting the uncounted rows as 0 erases. Once posting has begun, that is already decided.
async fn loss_by_zeroing(client: &Client, stocktake: &Stocktake) -> Result<Loss, Error> {
    let mut zeroing = Zeroing::default();
    if stocktake.status == StocktakeStatus::Open {
        for line in client.stocktake_lines(stocktake.stocktake_id, Some(LineFilter::Uncounted)).await? {
            zeroing.add_in_unit(
                row_name(stocktake.store_id.as_str(), line.item_id.as_str()),
                line.variance.unwrap_or(0),
                line.unit.as_ref(),
                line.variance_value.as_ref(),
            );
        }
    }
    Ok(zeroing.loss("without a tally"))
}

impl CancelArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let stocktake = client.stocktake(self.stocktake).await?;
        if self.confirmation.is_dry_run() {
            check_open(&stocktake)?;
        }
        let mut loss =
            Loss { sentences: Vec::from_iter(unfinished_counters(&stocktake)), needs_consent: false };
        if stocktake.status == StocktakeStatus::Open && stocktake.tallies > 0 {
            let Stocktake { tallies, counted_items, store_id, .. } = &stocktake;
            loss.sentences.push(format!(
                "{} of {} in {store_id} will never be posted.",
                quantity(tallies, "tally", "tallies"),
                quantity(counted_items, "item", "items")
            ));
            loss.needs_consent = true;
        }
        if !self.confirmation.ask(out, &loss)? {
            return Ok(());
        }
        review::print_summary(out, &client.cancel_stocktake(self.stocktake).await?)
    }
}
