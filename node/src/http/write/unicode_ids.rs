//! Keeps commands with Unicode ids out of the log until an operator has raised the model version. A member that runs an older
//! release would stop at such an entry, and older clients cannot read such rows, so no request raises the version for them. The
//! write path calls it before proposing or forwarding.

use std::time::Duration;

use holdfast_api::Problem;
use holdfast_model::{Inventory, Refusal, UNICODE_IDS_VERSION};
use tokio::time::{Instant, sleep};

use super::idempotency::Submission;
use crate::errors::of_read_error;
use crate::http::App;

/// How often to check whether a new cluster has applied its first entry.
const BOOTSTRAP_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Whether `submission` has a Unicode id that this node's state does not accept yet. The model version never decreases, so `false`
/// is final even on a node that lags.
pub fn may_be_refused(app: &App, submission: &Submission) -> bool {
    submission.requests.iter().any(|request| request.command.has_unicode_id())
        && app.replica().read(Inventory::model_version) < UNICODE_IDS_VERSION
}

/// Returns the position and the refusal of each command with a Unicode id, unless the cluster turns out to accept them.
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
    let model_version = replica.read(Inventory::model_version);
    if model_version >= UNICODE_IDS_VERSION {
        return Ok(Vec::new());
    }
    let refusal = Refusal::ModelVersion { current: model_version, supported: UNICODE_IDS_VERSION };
    let refused =
        submission.requests.iter().enumerate().filter(|(_, request)| request.command.has_unicode_id());
    Ok(refused.map(|(position, _)| (position, refusal.clone())).collect())
}
