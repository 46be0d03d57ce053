//! Keeps administrative commands, which are those that need the admin role, working when the key table is full or disk space is
//! low, because they are the remedy for both. The write path calls it on the leader.
//!
//! An administrative command whose idempotency key does not fit in the table, or cannot be looked up because archived records are
//! lost, is proposed without it. That is safe because each one sets a value, or creates or deletes a record with a fixed ID, so
//! repeating it has no further effect.

use holdfast_model::{Command, Effect, Inventory, Refusal, Request};
use holdfast_replica::{SubmitError, Submitted};
use tokio::time::Instant;

use super::attempt::Attempt;
use super::{count_lookup, guards};
use crate::auth::needs_admin;
use crate::errors::of_submit_error;
use crate::http::App;

/// Whether a command adds to the state, and so is rejected while disk space is low. Rotating a subscription's secret, recording
/// that a dead letter failed again, or replacing a group without enlarging it does not.
pub fn adds_state(inventory: &Inventory, command: &Command) -> bool {
    command.properties().effect != Effect::Updates
        && match command.plain() {
            Command::Subscription { subscription, .. } => inventory.subscription(*subscription).is_none(),
            Command::DeadLetter { letter, .. } => inventory.dead_letter(*letter).is_none(),
            Command::SetGroup { group, stores } => {
                inventory.group(group).is_none_or(|known| known.len() < stores.len())
            }
            _ => true,
        }
}

/// Proposes `requests` and returns one reply for each. Administrative commands succeed even if the key table is full.
pub async fn submit(app: &App, mut requests: Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    // Looking a key up would fail, and an operator must still be able to revoke an API key or change a setting.
    if app.replica().archive_status().lost.is_some() {
        requests
            .iter_mut()
            .filter(|request| needs_admin(&request.command))
            .for_each(|request| request.key = None);
    }
    // Proposing a command again would move it to the end of its batch, so a batch sheds its excess keys beforehand.
    if requests.len() > 1 {
        app.replica().read(|inventory| drop_excess_keys(inventory, &mut requests));
    }
    let administrative: Vec<(usize, Request)> = requests
        .iter()
        .enumerate()
        .filter(|(_, request)| needs_admin(&request.command))
        .map(|(position, request)| (position, Request { key: None, ..request.clone() }))
        .collect();
    let mut submitted = match propose(app, requests, deadline).await {
        Attempt::Done(submitted) => submitted,
        failed => return failed,
    };
    // A refused command may overtake stock commands, which it does not affect, but not another administrative command.
    let is_refused =
        |position: usize| matches!(submitted.replies[position].result, Err(Refusal::KeyTableFull { .. }));
    let first =
        administrative.iter().rposition(|(position, _)| !is_refused(*position)).map_or(0, |last| last + 1);
    let (positions, refused): (Vec<usize>, Vec<Request>) = administrative.into_iter().skip(first).unzip();
    if refused.is_empty() {
        return Attempt::Done(submitted);
    }
    match propose(app, refused, deadline).await {
        Attempt::Done(retried) => {
            submitted.applied_seq = retried.applied_seq;
            for (position, reply) in positions.into_iter().zip(retried.replies) {
                submitted.replies[position] = reply;
            }
            Attempt::Done(submitted)
        }
        failed if positions.len() == submitted.replies.len() => failed,
        // Part of the batch was applied, so the client must not be told that nothing was.
        _ => Attempt::Refused(of_submit_error(&SubmitError::OutcomeUnknown)),
    }
}

/// Removes the new idempotency keys of the administrative commands that would find the key table full.
fn drop_excess_keys(inventory: &Inventory, requests: &mut [Request]) {
    let mut free = inventory.free_key_slots();
    for request in requests {
        if request.key.is_none_or(|key| inventory.has_idempotency_key(key)) {
            continue;
        }
        if free == 0 && needs_admin(&request.command) {
            request.key = None;
        }
        free = free.saturating_sub(1);
    }
}

async fn propose(app: &App, mut requests: Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    if requests.iter().any(|request| request.command.needs_lookup()) {
        return count_lookup::submit(app, requests, deadline).await;
    }
    let left = deadline.saturating_duration_since(Instant::now());
    Attempt::of_submit(guards::propose(app, &mut requests, left).await)
}
