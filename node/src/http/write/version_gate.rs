//! Keeps commands out of the log that need a model version to which only an operator raises a cluster: those with Unicode ids, and
//! those of version 8 or later. A member that runs an older release would stop at such an entry, and the step cannot be undone. The
//! write path calls it before proposing or forwarding.

use std::time::Duration;

use holdfast_api::Problem;
use holdfast_model::{Action, Command, Inventory, Refusal, UNICODE_IDS_VERSION, VERSION_8, VERSION_9};
use tokio::time::{Instant, sleep};

use super::idempotency::Submission;
use crate::errors::of_read_error;
use crate::http::App;

/// How often to check whether a new cluster has applied its first entry.
const BOOTSTRAP_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The model version that an operator must have enabled for `command`, if any.
fn gate(command: &Command) -> Option<u32> {
    match command.needed_model_version() {
        needed if has_ignored_condition(command) => Some(needed.max(VERSION_9)),
        needed @ VERSION_8.. => Some(needed),
        _ => command.has_unicode_id().then_some(UNICODE_IDS_VERSION),
    }
}

/// Whether version 8 would apply the command without checking its `ifVersion`.
fn has_ignored_condition(command: &Command) -> bool {
    command.options().tagged.if_version.is_some()
        && match command.plain() {
            Command::Stocktake { .. }
            | Command::ReceiveTransfer { .. }
            | Command::CloseTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::Reschedule { .. } => true,
            Command::Action(action) => matches!(**action, Action::AmendDelivery { .. }),
            _ => false,
        }
}

/// Whether `submission` has a command that this node's state does not accept yet. The model version never decreases, so `false`
/// is final even on a node that lags.
pub fn may_be_refused(app: &App, submission: &Submission) -> bool {
    let needed = submission.requests.iter().filter_map(|request| gate(&request.command)).max();
    needed.is_some_and(|needed| app.replica().read(Inventory::model_version) < needed)
}

/// Returns the position and the refusal of each command that the cluster does not accept yet.
///
/// # Errors
/// If the cluster's model version cannot be read before the deadline.
pub async fn refusals(
    app: &App,
    submission: &Submission,
    deadline: Instant,
) -> Result<Vec<(usize, Refusal)>, Problem> {
    let replica = app.replica();
    let barrier = replica.read_barrier(deadline.saturating_duration_since(Instant::now())).await;
    barrier.map_err(|error| of_read_error(&error))?;
    // A new cluster's first entry sets both its clock and its model version.
    while replica.read(Inventory::utc_offset_ms).is_none() && Instant::now() < deadline {
        sleep(BOOTSTRAP_POLL_INTERVAL).await;
    }
    let current = replica.read(Inventory::model_version);
    let refused = submission.requests.iter().enumerate().filter_map(|(position, request)| {
        let supported = gate(&request.command).filter(|&needed| current < needed)?;
        Some((position, Refusal::ModelVersion { current, supported }))
    });
    Ok(refused.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unicode_ids_and_tagged_options_wait_for_an_operator() {
        let create = |item: &str| Command::CreateSku {
            store: "S1".parse().unwrap(),
            item: item.parse().unwrap(),
            opening: 1,
        };
        assert_eq!(gate(&create("A")), None);
        assert_eq!(gate(&create("Käse")), Some(UNICODE_IDS_VERSION));
        assert_eq!(gate(&create("Käse").with_tagged(|tagged| tagged.book_entry = true)), Some(VERSION_8));
    }

    #[test]
    fn a_condition_on_a_transfer_needs_version_9() {
        let transfer = holdfast_model::TransferId::from_uuid(uuid::Uuid::nil());
        let receipt = Command::ReceiveTransfer { transfer, qty: None };
        assert_eq!(gate(&receipt), None);
        assert_eq!(gate(&receipt.with_tagged(|tagged| tagged.if_version = Some(1))), Some(VERSION_9));
    }
}
