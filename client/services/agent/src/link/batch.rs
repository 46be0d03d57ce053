//! Sends some entries of the outbox to the cluster, and tells what became of each.

use holdfast_api::{Epoch, ErrorCode, Problem};
use holdfast_metrics::one;
use holdfast_sdk::model::CauseCode;
use holdfast_service::events::{self, Destination, EventStatus};
use holdfast_service::letters::{self, Letter};
use holdfast_service::of_cluster;
use serde_json::value::RawValue;

use super::{paired, restored_counts, reused_ids};
use crate::app::App;
use crate::intake::{Members, event_to_send};
use crate::storage::{Entry, Report};

/// A store has at most this many events at a time while it is in step with the cluster: a few baskets.
pub const MAX_LIVE_EVENTS: usize = 50;
/// How much of an event is kept if the cluster refuses its whole dead letter as too large, in bytes.
const TRUNCATED_LETTER_BYTES: usize = 256;

/// Whether a store with this many undelivered events gives way to the cluster's other writes.
#[must_use]
pub const fn is_backlog(events: usize) -> bool {
    events > MAX_LIVE_EVENTS
}

#[derive(Default)]
pub struct Sent {
    /// The last ledger record that has booked the goods of any of the events.
    pub seq: u64,
    /// The numbers of the entries that the cluster wants later, with the times at which they were accepted.
    pub deferred: Vec<(u64, i64)>,
    /// The entries whose dead letters the cluster cannot store.
    pub waiting: Vec<u64>,
    /// The entries that the cluster has booked, now or before.
    pub booked: Vec<u64>,
}

/// Sends `entries` to a cluster whose history is `epoch`. `later` is the number of events that wait behind them.
///
/// # Errors
/// If the outcome is unknown or the whole request was refused. All of the entries must then be sent again.
pub async fn send(app: &App, entries: &[Entry], later: usize, epoch: &Epoch) -> Result<Sent, Problem> {
    let (store, client) = (&app.config.store, &app.client.in_epoch(epoch));
    let to = Destination {
        store,
        client,
        letters: client,
        is_backlog: is_backlog(entries.len().saturating_add(later)),
    };
    let (mut valid, mut bodies, mut faults) = (Vec::new(), Vec::new(), Vec::new());
    let mut redirected = reused_ids::redirect_voids(app, to, entries).await?;
    for entry in entries {
        match (entry.letter(store), event_to_send(entry)) {
            (Some(letter), _) => faults.push((entry, letter)),
            (None, Some(body)) => {
                // A void in the same batch uses up the count's id, so the count must not go ahead of it.
                let voids =
                    |other: &Entry| Report::of(&other.body).is_some_and(|other| other.voids(&entry.event_id));
                bodies.push(match entry.count_basis() {
                    Some(basis) if basis.epoch != *epoch && !entries.iter().any(voids) => {
                        restored_counts::rebase(to, body, &basis).await?
                    }
                    Some(basis) => Members::of(&body).with_position(Some(basis.seq)),
                    None => redirected.remove(&entry.number).unwrap_or(body),
                });
                valid.push(entry);
            }
            // The placeholder that a repair leaves for a delivered event.
            (None, None) => {}
        }
    }
    let (mut sent, bodies): (_, Vec<&RawValue>) = (Sent::default(), bodies.iter().map(Box::as_ref).collect());
    let mut has_letters = false;
    let mut has_new_record = false;
    let mut paired = Vec::new();
    for (entry, result) in valid.into_iter().zip(events::apply(to, &bodies).await?) {
        sent.seq = sent.seq.max(result.seq.unwrap_or(0));
        has_new_record |= result.status == EventStatus::Applied && result.seq > Some(0);
        if result.seq == Some(0) && Report::of(&entry.body).is_some_and(|report| report.can_pair()) {
            paired.push(entry.number);
        }
        has_letters |= result.dead_letter_id.is_some();
        match (result.status, result.problem) {
            (EventStatus::Applied | EventStatus::Repeated, _) => {
                one(&app.counters.delivered);
                sent.booked.push(entry.number);
            }
            (EventStatus::DeadLettered, _) => one(&app.counters.dead_lettered),
            (EventStatus::Retry, Some(problem)) if problem.code == ErrorCode::DeadLetterTooLarge => {
                let reason = "the event was refused or is in conflict, and is too large to keep";
                faults.push((
                    entry,
                    Letter::refused(store, entry.body.clone().into_bytes(), CauseCode::default(), reason),
                ));
            }
            (EventStatus::Retry, problem) => sent.defer(app, entry, problem),
        }
    }
    // A record of this batch follows those of the other reports anyway.
    if !paired.is_empty() && !has_new_record {
        sent.seq = sent.seq.max(paired::last_movement(app, to, paired).await?);
    }
    let (faults, letters): (Vec<_>, Vec<_>) = faults.into_iter().unzip();
    for (entry, kept) in faults.into_iter().zip(keep_or_truncate(to, &letters).await?) {
        has_letters |= kept.is_ok();
        match kept {
            Ok(()) => one(&app.counters.dead_lettered),
            Err(problem) => sent.defer(app, entry, Some(problem)),
        }
    }
    app.link.lock().letter_batches += u64::from(has_letters);
    Ok(sent)
}

impl Sent {
    fn defer(&mut self, app: &App, entry: &Entry, problem: Option<Problem>) {
        if let Some(ErrorCode::DeadLettersFull | ErrorCode::StorageLow) = problem.as_ref().map(|it| it.code) {
            self.waiting.push(entry.number);
        } else {
            self.deferred.push((entry.number, entry.accepted_ms));
            app.link.lock().deferral = problem.map(|problem| problem.detail);
        }
    }
}

async fn keep_or_truncate(
    to: Destination<'_>,
    letters: &[Letter],
) -> Result<Vec<Result<(), Problem>>, Problem> {
    let mut results = keep(to, letters).await?;
    for (letter, kept) in letters.iter().zip(&mut results) {
        if kept.as_ref().is_err_and(|problem| problem.code == ErrorCode::DeadLetterTooLarge) {
            let start = letter.body.iter().copied().take(TRUNCATED_LETTER_BYTES).collect();
            let truncated =
                Letter::refused(to.store, start, letter.cause.code.clone(), letter.reason.as_str());
            *kept = keep(to, &[truncated]).await?.remove(0);
        }
    }
    Ok(results)
}

async fn keep(to: Destination<'_>, letters: &[Letter]) -> Result<Vec<Result<(), Problem>>, Problem> {
    match letters::keep(to.letters, letters).await.map_err(of_cluster) {
        // The cluster takes events even while it has no space for letters.
        Err(problem) if problem.code == ErrorCode::StorageLow => Ok(vec![Err(problem); letters.len()]),
        result => result,
    }
}
