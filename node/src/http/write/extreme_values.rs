//! Keeps values that clients cannot read back out of the log. The
//! write path calls it on the leader after fingerprints have been taken, so a retry by idempotency key is unaffected.
//!
//! A retry by transfer id is compared with what its first attempt stored, which release 0.3 did not clamp. Such a retry books
//! nothing, and is proposed as it was sent.

use holdfast_model::{Command, History, Refusal, Request};
use holdfast_replica::Submitted;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::leader::{Attempt, catch_up_as_leader};
use crate::errors::of_archive_error;
use crate::http::App;

/// What the state says about a command that has an extreme value.
enum Precedent {
    None,
    /// The command sets the date that its transfer already has.
    SameDate,
    /// The command creates a transfer whose id is in use.
    SameId,
}

/// The position and the clamped form of each command that has an extreme value.
pub fn find(requests: &[Request]) -> Vec<(usize, Command)> {
    let numbered = requests.iter().enumerate();
    numbered.filter_map(|(position, request)| Some((position, request.command.clamped()?))).collect()
}

/// Replaces commands with the clamped forms that [`find`] returned, except for retries of what was stored unclamped.
///
/// # Errors
/// Returns the outcome of the attempt if this node is not the leader, or cannot look up the transfers before the deadline.
pub async fn clamp(
    app: &App,
    requests: &Mutex<Vec<Request>>,
    found: Vec<(usize, Command)>,
    deadline: Instant,
) -> Result<(), Attempt<Submitted>> {
    if let Some(failed) = catch_up_as_leader(app, deadline).await {
        return Err(failed);
    }
    let left = || deadline.saturating_duration_since(Instant::now());
    let look_up = |history: &History<'_>| -> Vec<Precedent> {
        let requests = requests.lock();
        found.iter().map(|&(position, _)| precedent(history, &requests[position].command)).collect()
    };
    let precedents = app.replica().read_history(left(), look_up).await;
    let precedents = precedents.map_err(|error| Attempt::Refused(of_archive_error(&error)))?;
    let (mut undecided, mut probes) = (Vec::new(), Vec::new());
    for ((position, command), precedent) in found.into_iter().zip(precedents) {
        let request = &mut requests.lock()[position];
        match precedent {
            Precedent::None => request.command = command,
            Precedent::SameDate => {}
            Precedent::SameId => {
                probes.push(Request { command: command.clone(), key: None, actor: request.actor.clone() });
                undecided.push((position, command));
            }
        }
    }
    if probes.is_empty() {
        return Ok(());
    }
    // The transfer may have been rescheduled, so only its content hash tells in which form it was created. `apply` compares that
    // hash, and books nothing for an id that is in use. A probe has no key, so its refusal is not stored.
    let replies = match Attempt::of_submit(app.replica().submit(&mut probes, left()).await) {
        Attempt::Done(submitted) => submitted.replies,
        failed => return Err(failed),
    };
    for ((position, command), reply) in undecided.into_iter().zip(replies) {
        if !matches!(reply.result, Err(Refusal::TransferExists { .. })) {
            requests.lock()[position].command = command;
        }
    }
    Ok(())
}

fn precedent(history: &History<'_>, command: &Command) -> Precedent {
    match *command.plain() {
        Command::Ship { transfer, .. } if history.transfer(transfer).is_some() => Precedent::SameId,
        Command::Reschedule { transfer, expected_at }
            if history.transfer(transfer).is_some_and(|known| known.detail.expected_at == expected_at) =>
        {
            Precedent::SameDate
        }
        _ => Precedent::None,
    }
}
