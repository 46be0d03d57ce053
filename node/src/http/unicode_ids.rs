//! Keeps commands with Unicode ids out of the log until an operator has raised the model version. A member that runs an older
//! release would stop at such an entry, and older clients cannot read such rows, so no request raises the version for them. The
//! write path calls it before proposing or forwarding.

use std::time::Duration;

use holdfast_api::Problem;
use holdfast_model::{Inventory, Refusal, Reply, Seq, UNICODE_IDS_VERSION};
use holdfast_replica::Submitted;
use tokio::time::{Instant, sleep};

use super::App;
use super::idempotency::Submission;
use crate::errors::of_read_error;

/// How often to check whether a new cluster has applied its first entry.
const BOOTSTRAP_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The commands of a request that were refused without being proposed.
pub struct Withheld {
    /// For each command of the request, whether it may be proposed.
    is_admitted: Vec<bool>,
    model_version: u32,
}

impl Withheld {
    /// Inserts a refusal for each withheld command among the replies to the other commands.
    pub fn merge(self, submitted: Submitted) -> Submitted {
        let refusal = Refusal::ModelVersion { current: self.model_version, supported: UNICODE_IDS_VERSION };
        let refused = Reply { result: Err(refusal), seq: Seq(0), replayed: false };
        let mut applied = submitted.replies.into_iter();
        let reply = |is_admitted: bool| if is_admitted { applied.next() } else { Some(refused.clone()) };
        let replies = self.is_admitted.into_iter().filter_map(reply).collect();
        Submitted { replies, applied_seq: submitted.applied_seq }
    }
}

/// Whether `submission` has a Unicode id that this node's state does not accept yet. The model version never decreases, so `false`
/// is final even on a node that lags.
pub fn may_be_refused(app: &App, submission: &Submission) -> bool {
    submission.requests.iter().any(|request| request.command.has_unicode_id())
        && app.replica().read(Inventory::model_version) < UNICODE_IDS_VERSION
}

/// Removes the commands with Unicode ids from `submission`, unless the cluster turns out to accept them. Their idempotency keys are
/// not stored, so they can be retried once the version has been raised.
///
/// # Errors
/// If the cluster's model version cannot be read before the deadline.
pub async fn withhold(
    app: &App,
    submission: &mut Submission,
    deadline: Instant,
) -> Result<Option<Withheld>, Problem> {
    let replica = app.replica();
    let barrier = replica.read_barrier(deadline.saturating_duration_since(Instant::now())).await;
    barrier.map_err(|error| of_read_error(&error))?;
    // A new cluster's first entry sets both its clock and its model version.
    while replica.read(Inventory::utc_offset_ms).is_none() && Instant::now() < deadline {
        sleep(BOOTSTRAP_POLL_INTERVAL).await;
    }
    let model_version = replica.read(Inventory::model_version);
    if model_version >= UNICODE_IDS_VERSION {
        return Ok(None);
    }
    let is_admitted: Vec<bool> =
        submission.requests.iter().map(|request| !request.command.has_unicode_id()).collect();
    submission.retain(&is_admitted);
    Ok(Some(Withheld { is_admitted, model_version }))
}
