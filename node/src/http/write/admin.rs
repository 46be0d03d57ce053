//! Keeps administrative commands, which are those that need the admin role, working when disk space is low or archived records are
//! lost, because they are the remedy for both. The write path calls it on the leader.
//!
//! An administrative command whose idempotency key cannot be looked up is proposed without it. That is safe because each one sets a
//! value, or creates or deletes a record with a fixed ID, so repeating it has no further effect.

use holdfast_model::{Command, Effect, Inventory, Request};
use holdfast_replica::Submitted;
use tokio::time::Instant;

use super::count_lookup;
use super::leader::{Attempt, propose};
use crate::auth::needs_admin;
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

/// Proposes `requests` and returns one reply for each.
pub async fn submit(app: &App, mut requests: Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    // Looking a key up would fail, and an operator must still be able to revoke an API key or change a setting.
    if app.replica().archive_status().lost.is_some() {
        requests
            .iter_mut()
            .filter(|request| needs_admin(&request.command))
            .for_each(|request| request.key = None);
    }
    if requests.iter().any(|request| request.command.needs_lookup()) {
        return count_lookup::submit(app, requests, deadline).await;
    }
    propose(app, &mut requests, deadline).await
}
