//! Books the counts of posted stocktakes. `run` starts it on every node, and it works only on the leader.
//!
//! What is booked is replicated state, so a new leader simply starts over and skips the items that have their result. It proposes
//! one small entry at a time, so other writes queue behind at most one.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_api::Problem;
use holdfast_model::{
    Action, Command, CommandOptions, CountLookup, Inventory, ItemId, LineCursor, LineQuery, Reason,
    Repetition, Request, Reverse, RunId, StocktakeAction, StocktakeId, StocktakeView, Uncounted,
};
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

use super::count_lookup::{read_in_turns, submit};
use super::leader::Attempt;
use crate::errors::of_submit_error;
use crate::http::App;

/// The most counts in one log entry. Applying them takes under a millisecond.
const COUNTS_PER_ENTRY: usize = 256;
/// How often an idle node checks for work.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The pause after a failure.
const RETRY_DELAY: Duration = Duration::from_millis(500);
/// The time limit of one entry's look-ups. No client waits for them, and it covers a batch of very busy rows.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(600);

/// Books counts whenever this node is the leader. Stocktakes take turns, so a small one does not wait for a large one to end.
pub async fn post_stocktakes(app: App) {
    let mut cursors = BTreeMap::new();
    loop {
        let replica = app.replica();
        let posting = if replica.leads() { replica.read(Inventory::posting_stocktakes) } else { Vec::new() };
        cursors.retain(|stocktake, _| posting.binary_search(stocktake).is_ok());
        if posting.is_empty() {
            sleep(POLL_INTERVAL).await;
        }
        for stocktake in posting {
            let cursor = cursors.entry(stocktake).or_insert(LineCursor::Counted(None));
            match advance(&app, stocktake, cursor).await {
                Ok(next) => *cursor = next,
                Err(_) if !replica.leads() => break,
                Err(problem) => {
                    tracing::warn!(%stocktake, cause = problem.detail, "posting a stocktake failed; retrying");
                    sleep(RETRY_DELAY).await;
                }
            }
            yield_now().await;
        }
    }
}

/// Books the counts that follow `cursor`, and returns where to go on. At the end it tries to finish. If a look-up was stale, that
/// has no effect, and another pass books what is left.
async fn advance(app: &App, stocktake: StocktakeId, cursor: &LineCursor) -> Result<LineCursor, Problem> {
    let (view, scan) = app.replica().read(|inventory| {
        (inventory.stocktake(stocktake), inventory.scan_stocktake(stocktake, cursor, COUNTS_PER_ENTRY))
    });
    let due: Vec<LineQuery> =
        scan.lines.into_iter().map(|(_, line)| line).filter(|line| !line.is_posted()).collect();
    if !due.is_empty() {
        let counts = read_in_turns(
            app,
            due,
            Instant::now() + LOOKUP_TIMEOUT,
            |line, read| Ok(((line.item().clone(), line.lookup(&mut *read)?), line.repetition(read)?)),
            |line, oldest| ((line.item().clone(), CountLookup::OutOfReach { oldest }), None),
        );
        let found = counts.await?;
        let repetitions = found.iter().filter_map(|((item, _), repetition)| Some((item, (*repetition)?)));
        if let Some(view) = &view
            && withdraw(app, withdrawals(view, repetitions)).await?
        {
            return Ok(cursor.clone());
        }
        let counts = found.into_iter().map(|(count, _)| count).collect();
        propose(app, stocktake, StocktakeAction::Book(counts)).await?;
    }
    let zeroes = view.is_some_and(|view| view.uncounted == Some(Uncounted::Zero));
    if let Some(next) = scan.resume.filter(|next| zeroes || matches!(next, LineCursor::Counted(_))) {
        return Ok(next);
    }
    propose(app, stocktake, StocktakeAction::Finish).await?;
    Ok(LineCursor::Counted(None))
}

/// The requests that take back book entries, in the name of whoever has posted the stocktake.
fn withdrawals<'a>(
    view: &StocktakeView,
    entries: impl Iterator<Item = (&'a ItemId, Repetition)>,
) -> Vec<Request> {
    let reason =
        Reason::new(format!("only repeats the books, and stocktake {} has counted the goods", view.id));
    let reason = reason.expect("the text is short and printable");
    let mut options = CommandOptions::default();
    options.withdraw_count = true;
    let (mut commands, mut agreed) = (Vec::new(), BTreeMap::<RunId, Vec<ItemId>>::new());
    for (item, entry) in entries {
        match entry {
            Repetition::Agreed(run) => agreed.entry(run).or_default().push(item.clone()),
            Repetition::Booked(seq) => {
                commands.push(Reverse::command(seq, reason.clone()).with_options(options.clone()));
            }
        }
    }
    for (run, items) in agreed {
        commands.push(Action::WithdrawAgreement { run, store: view.store.clone(), items }.into());
    }
    commands
        .into_iter()
        .map(|command| Request { command, key: None, actor: view.posted_by.clone() })
        .collect()
}

/// Returns whether any entry was withdrawn, so that its line needs another look-up. An entry that cannot be withdrawn stands.
async fn withdraw(app: &App, requests: Vec<Request>) -> Result<bool, Problem> {
    if requests.is_empty() {
        return Ok(false);
    }
    match submit(app, requests, Instant::now() + LOOKUP_TIMEOUT).await {
        Attempt::Done(submitted) => Ok(submitted.replies.iter().any(|reply| reply.result.is_ok())),
        Attempt::Refused(problem) => Err(problem),
        // Booking fails for the same reason.
        Attempt::Elsewhere(_) => Ok(false),
    }
}

async fn propose(app: &App, stocktake: StocktakeId, action: StocktakeAction) -> Result<(), Problem> {
    let mut requests =
        vec![Request { command: Command::Stocktake { stocktake, action }, key: None, actor: None }];
    let submitted = app.replica().submit(&mut requests, app.request_timeout()).await;
    let submitted = submitted.map_err(|error| of_submit_error(&error))?;
    submitted
        .replies
        .iter()
        .find_map(|reply| reply.result.as_ref().err())
        .map_or(Ok(()), |refusal| Err(refusal.into()))
}
