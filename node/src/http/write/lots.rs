//! The leader's work on lots: it blocks the expired and the recalled ones, and carries their figures over a trim of the ledger.
//!
//! `run` starts [`block_lots`] on every node. A write that takes a lot off sale also waits for the blocks, so that its caller never
//! reads the lot as sellable afterwards.

use std::time::{Duration, Instant};

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{Action, Command, Inventory, Refusal, Reply, Request, Seq, StoppedLot};
use holdfast_replica::Replica;
use holdfast_report::Zone;
use holdfast_report::lots::{ItemRules, LotBook};
use tokio::time::{sleep, timeout};

use crate::blocking::blocking;
use crate::errors::{of_read_error, of_submit_error};
use crate::http::App;
use crate::report::LedgerSource;

/// How often the leader looks for new movements, rules and days. A recalled lot that arrives in a transfer is on sale for this long.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The pause after a failure.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The rows that are reviewed or carried at once. They take a few milliseconds.
const ROWS_PER_TURN: usize = 256;

/// What the leader's last review has seen. Any change of it but `seq` can concern every row.
#[derive(PartialEq)]
pub struct Reviewed {
    seq: Seq,
    today: i64,
    catalog_digest: u128,
    stopped: Vec<StoppedLot>,
}

/// The chain's time zone, which is UTC until it is set.
pub fn chain_zone(inventory: &Inventory) -> Zone {
    inventory.books().time_zone.as_ref().and_then(|name| name.as_str().parse().ok()).unwrap_or(Zone::UTC)
}

/// The current day in the chain's time zone.
pub fn today(replica: &Replica) -> i64 {
    replica.read(chain_zone).day_of(replica.now()).0
}

/// Calls `work` with this node's lots and the last record that they include, which is at least the last that it has applied.
///
/// # Errors
/// If the node's books do not reach that record in time, or cannot be read.
pub async fn with_lots<T: Send + 'static>(
    app: &App,
    work: impl FnOnce(&Replica, &mut LotBook, Seq) -> T + Send + 'static,
) -> Result<T, Problem> {
    let summary =
        app.ledger_summary().ok_or_else(|| Problem::new(ErrorCode::Stopped, "this node keeps no books"))?;
    let (replica, deadline) = (app.replica().clone(), Instant::now() + app.request_timeout() / 2);
    blocking(move || {
        summary.books.with_lots(&replica, deadline, |lots, through| work(&replica, lots, through))
    })
    .await?
}

/// The admission step. It tells each command that names a lot on which of the chain's days it has occurred, and returns whether the
/// requests may take a lot off sale or put one back.
pub fn prepare(app: &App, requests: &mut [Request]) -> bool {
    let mut needs_review = false;
    for Request { command, .. } in requests {
        if command.may_name_lots() {
            needs_review |= add_day(app.replica(), command);
        } else if let Command::Action(action) = command {
            needs_review |= matches!(**action, Action::SetLotStopSale { .. });
        } else if let Command::PutCatalogItem(_) = command.plain() {
            needs_review |= command
                .options()
                .tagged
                .item_details
                .as_ref()
                .is_some_and(|it| it.min_shelf_life_days.is_some());
        }
    }
    needs_review
}

/// Returns whether one of the command's lots may be off sale. Another recall can have the same code, which only costs a review.
#[cold]
fn add_day(replica: &Replica, command: &mut Command) -> bool {
    let lots = command.named_lots();
    if lots.is_empty() {
        return false;
    }
    let (zone, now) = (replica.read(chain_zone), replica.now());
    let day = zone.day_of(command.occurred_at().map_or(now, |at| at.min(now))).0;
    *command = std::mem::replace(command, Command::Tick)
        .with_tagged(|tagged| tagged.lots.get_or_insert_default().day = Some(day));
    replica.read(|inventory| {
        let min_days = match command.properties().target {
            holdfast_model::Target::Row(_, item) => {
                inventory.item_tags(inventory.final_id(item)).min_shelf_life_days
            }
            _ => 0,
        };
        let is_stopped = |lot: &holdfast_model::Lot| {
            inventory
                .stopped_lots()
                .iter()
                .filter_map(|stop| stop.code.as_ref())
                .any(|code| lot.has_code(code))
        };
        lots.iter().any(|lot| lot.has_expired(zone.day_of(now).0, min_days) || is_stopped(lot))
    })
}

/// Waits for a review, for a part of the request's time. The write stands either way, and the review goes on.
pub async fn await_review(app: &App) {
    let (limit, app) = (app.request_timeout() / 4, app.clone());
    let _ = timeout(limit, holdfast_task::spawn(async move { _ = review(&app).await })).await;
}

/// Reviews the lots whenever this node is the leader.
pub async fn block_lots(app: App) {
    let mut reported = None;
    loop {
        let failure = review(&app).await.err();
        if let Some(problem) =
            failure.as_ref().filter(|it| app.replica().leads() && reported != Some(it.code))
        {
            tracing::warn!(cause = problem.detail, "cannot block expired and recalled lots; retrying");
        }
        reported = failure.map(|problem| problem.code);
        sleep(if reported.is_some() { RETRY_DELAY } else { POLL_INTERVAL }).await;
    }
}

/// Creates and releases blocks until no row needs one.
async fn review(app: &App) -> Result<(), Problem> {
    let (replica, mut reviewed) = (app.replica(), app.lot_review().lock().await);
    loop {
        // After a failure or another leader's term, every row is reviewed.
        let last = reviewed.take();
        if !replica.leads() || !replica.read(Inventory::has_lots) {
            return Ok(());
        }
        if last.is_none() {
            replica.read_barrier(app.request_timeout()).await.map_err(|error| of_read_error(&error))?;
        }
        let today = today(replica);
        let mut current = replica.read(|it| Reviewed {
            seq: it.last_seq(),
            today,
            catalog_digest: it.catalog_digest(),
            stopped: it.stopped_lots().to_vec(),
        });
        if last.as_ref() == Some(&current) {
            *reviewed = last;
            return Ok(());
        }
        let is_new = last.is_none();
        let has_new_rules = last.is_none_or(|last| Reviewed { seq: current.seq, ..last } != current);
        let (requests, is_done) = with_lots(app, move |replica, lots, _| {
            if has_new_rules {
                lots.review_again(is_new);
            }
            let rules_of = |item: &_| replica.read(|inventory| ItemRules::read(inventory, item, today));
            lots.review(rules_of, replica.now(), ROWS_PER_TURN)
        })
        .await?;
        let is_done = is_done && requests.is_empty();
        let is_block =
            Vec::from_iter(requests.iter().map(|it| matches!(it.command.plain(), Command::Block { .. })));
        // The other refusals come from a movement that the review has not seen, which brings the row up again.
        for (reply, is_block) in submit(app, requests).await?.iter().zip(is_block) {
            match &reply.result {
                Err(refusal)
                    if is_block
                        && !matches!(refusal, Refusal::HoldExists { .. } | Refusal::UnknownItem { .. }) =>
                {
                    return Err(refusal.into());
                }
                _ => {}
            }
        }
        current.seq = if is_done { current.seq } else { Seq(0) };
        *reviewed = Some(current);
        if is_done {
            return Ok(());
        }
    }
}

/// Writes the lots that depend on records before `before` into the ledger again, so that those can be trimmed.
///
/// # Errors
/// If the lots cannot be read or logged. The items that are done stay so.
pub async fn carry_lots(app: &App, before: Seq) -> Result<(), Problem> {
    // A trim beyond the ledger's end is refused, and nothing could be carried that far.
    while app.replica().read(|it| it.has_lots() && before <= it.last_seq().next()) {
        let items = with_lots(app, move |replica, lots, _| {
            lots.items_to_carry(before, |store, item| replica.read(|it| it.row(store, item).is_some()))
        });
        let mut items = items.await?;
        if items.is_empty() {
            break;
        }
        while !items.is_empty() {
            let actions;
            (actions, items) = with_lots(app, move |_, lots, through| {
                let mut actions = Vec::new();
                while actions.len() < ROWS_PER_TURN
                    && let Some(item) = items.pop()
                {
                    actions.extend(lots.carry(&item, through));
                }
                (actions, items)
            })
            .await?;
            for part in actions.chunks(ROWS_PER_TURN / 8) {
                let requests = part.iter().map(|action| Request {
                    command: action.clone().into(),
                    key: None,
                    actor: None,
                });
                let replies = submit(app, requests.collect()).await?;
                let mut refusals = replies.iter().filter_map(|reply| reply.result.as_ref().err());
                refusals
                    .find(|it| !matches!(it, Refusal::UnknownItem { .. }))
                    .map_or(Ok(()), |it| Err(Problem::from(it)))?;
            }
        }
    }
    Ok(())
}

async fn submit(app: &App, mut requests: Vec<Request>) -> Result<Vec<Reply>, Problem> {
    if requests.is_empty() {
        return Ok(Vec::new());
    }
    let submitted = app.replica().submit(&mut requests, app.request_timeout()).await;
    Ok(submitted.map_err(|error| of_submit_error(&error))?.replies)
}
