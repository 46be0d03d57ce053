//! Keeps commands out of the log that need a newer model version than the cluster has, because a member that runs the previous release
//! would stop at such an entry. The write path calls it before proposing or forwarding.

use std::collections::BTreeMap;

use holdfast_api::Problem;
use holdfast_model::{Command, Inventory, LOWEST_SERVED_VERSION, Refusal, Request};
use tokio::time::Instant;

use super::idempotency::Submission;
use crate::errors::of_read_error;
use crate::http::App;

/// The model version that `command` needs, unless every leader serves it.
fn gate(command: &Command) -> Option<u32> {
    Some(command.needed_model_version()).filter(|&needed| needed > LOWEST_SERVED_VERSION)
}

/// Whether `submission` has a command that this node's state does not accept yet. The model version never decreases, so `false`
/// is final even on a node that lags.
pub fn may_be_refused(app: &App, submission: &Submission) -> bool {
    let needed = submission.requests.iter().filter_map(|request| gate(&request.command)).max();
    needed.is_some_and(|needed| app.replica().read(Inventory::model_version) < needed)
}

/// Returns the position and the refusal of each command that the cluster does not accept yet. It first rewrites those that have an
/// older form.
///
/// # Errors
/// If the cluster's model version cannot be read before the deadline.
pub async fn refusals(
    app: &App,
    submission: &mut Submission,
    deadline: Instant,
) -> Result<Vec<(usize, Refusal)>, Problem> {
    let replica = app.replica();
    let barrier = replica.read_barrier(deadline.saturating_duration_since(Instant::now())).await;
    barrier.map_err(|error| of_read_error(&error))?;
    let current = replica.read(Inventory::model_version);
    replica.read(|inventory| {
        patches_as_puts(inventory, &mut submission.requests);
        drop_met_conditions(inventory, &mut submission.requests);
        drop_lots(inventory, &mut submission.requests);
    });
    let refused = submission.requests.iter().enumerate().filter_map(|(position, request)| {
        let supported = gate(&request.command).filter(|&needed| current < needed)?;
        if let Err(conflict) = replica.read(|inventory| inventory.check_record_version(&request.command)) {
            return Some((position, conflict));
        }
        Some(match replica.read(|inventory| inventory.patch_as_put(&request.command)) {
            Some(Err(invalid)) => (position, invalid.into()),
            _ => (position, Refusal::ModelVersion { current, supported }),
        })
    });
    Ok(refused.collect())
}

/// Drops the lots while `apply` cannot record them, so that the goods are still booked.
fn drop_lots(inventory: &Inventory, requests: &mut [Request]) {
    for Request { command, .. } in requests {
        if command.options().tagged.lots.is_some()
            && command.needed_model_version() > inventory.model_version()
        {
            *command = command.clone().with_tagged(|tagged| tagged.lots = None);
        }
    }
}

/// Checks the records' versions here while `apply` cannot, and drops the conditions that hold.
fn drop_met_conditions(inventory: &Inventory, requests: &mut [Request]) {
    for Request { command, .. } in requests {
        if command.options().tagged.if_record_version.is_some()
            && command.needed_model_version() > inventory.model_version()
            && inventory.check_record_version(command).is_ok()
        {
            *command = command.clone().if_record_version(None);
        }
    }
}

/// Turns catalog patches that the cluster does not accept yet into puts that are conditional on the entry as it is now. Several changes
/// of one item stay patches, because only the first put would find that entry.
fn patches_as_puts(inventory: &Inventory, requests: &mut [Request]) {
    let mut positions = BTreeMap::<_, Vec<usize>>::new();
    for (position, request) in requests.iter().enumerate() {
        if let Command::PutCatalogItem(entry) = request.command.plain() {
            positions.entry(entry.item.clone()).or_default().push(position);
        }
    }
    for positions in positions.values() {
        if let [only] = positions[..]
            && requests[only].command.needed_model_version() > inventory.model_version()
            && let Some(Ok(put)) = inventory.patch_as_put(&requests[only].command)
        {
            requests[only].command = put;
        }
    }
}
