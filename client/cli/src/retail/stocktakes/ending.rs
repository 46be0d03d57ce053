//! `holdfast stocktake post` and `cancel`, which say first what they will erase.

use clap::{Args, ValueEnum};
use holdfast_sdk::api::{LineFilter, Stocktake, StocktakeStatus, Uncounted};
use holdfast_sdk::model::StocktakeId;
use holdfast_sdk::{Client, Error};

use super::review;
use crate::output::Output;
use crate::output::confirm::{Confirmation, Loss, Zeroing};
use crate::output::failure::{CliResult, Failure};
use crate::output::row_name::row_name;

/// The most failed items that `post` lists. `show --filter failed` has all of them.
const MAX_LISTED_FAILURES: usize = 100;

/// Arguments of `holdfast stocktake post`.
#[derive(Debug, Args)]
pub struct PostArgs {
    /// Stocktake ID
    stocktake: StocktakeId,
    /// What happens to the rows in scope that have no tally
    #[arg(long, value_enum, ignore_case = true, value_name = "RULE")]
    uncounted: UncountedRule,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum UncountedRule {
    /// Their balances stay.
    Keep,
    /// They are counted as empty when the stocktake was opened. Goods received since then stay.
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

impl PostArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let id = self.stocktake;
        let stocktake = client.stocktake(id).await?;
        let (uncounted, loss) = match self.uncounted {
            UncountedRule::Keep => (Uncounted::Keep, Loss::default()),
            UncountedRule::Zero => (Uncounted::Zero, loss_by_zeroing(client, &stocktake).await?),
        };
        if !self.confirmation.ask(out, &loss)? {
            return Ok(());
        }
        let posted = client.post_stocktake(id, uncounted).await;
        let mut stocktake = posted.map_err(|error| error.about("run this command again"))?;
        if stocktake.status == StocktakeStatus::Posting {
            out.note(
                "waiting until every count is booked; the cluster continues if this command is interrupted",
            );
            stocktake = client.await_stocktake(id).await.map_err(unfinished)?;
        }
        if stocktake.failed_items == 0 {
            return review::print_lines(out, &stocktake, &[], 0);
        }
        let failed = client.stocktake_lines(id, Some(LineFilter::Failed)).await.map_err(unfinished)?;
        review::print_lines(out, &stocktake, &failed, MAX_LISTED_FAILURES)?;
        Err(Failure::Check(format!(
            "{} items could not be booked, so count them again; holdfast stocktake show {id} --filter failed lists them",
            stocktake.failed_items
        )))
    }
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
            zeroing.add(
                row_name(stocktake.store_id.as_str(), line.item_id.as_str()),
                line.variance.unwrap_or(0),
            );
        }
    }
    Ok(zeroing.loss("without a tally"))
}

impl CancelArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let stocktake = client.stocktake(self.stocktake).await?;
        let mut loss = Loss::default();
        if stocktake.status == StocktakeStatus::Open && stocktake.tallies > 0 {
            let Stocktake { tallies, counted_items, store_id, .. } = &stocktake;
            loss.sentences.push(format!(
                "{tallies} tallies of {counted_items} items in {store_id} will never be posted."
            ));
            loss.needs_consent = true;
        }
        if !self.confirmation.ask(out, &loss)? {
            return Ok(());
        }
        review::print_summary(out, &client.cancel_stocktake(self.stocktake).await?)
    }
}
