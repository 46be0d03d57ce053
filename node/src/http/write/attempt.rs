//! The result of one attempt to execute a request on this node.

use holdfast_api::Problem;
use holdfast_replica::{AdminError, Member, SubmitError, Submitted};
use tokio::time::Instant;

use crate::errors::{of_admin_error, of_read_error, of_submit_error};
use crate::http::App;

/// The result of one attempt to execute a request on this node.
pub enum Attempt<T> {
    Done(T),
    /// Nothing was applied, because this other member is the leader.
    Elsewhere(Member),
    Refused(Problem),
}

impl Attempt<Submitted> {
    /// Converts the result of submitting to the replica.
    pub fn of_submit(result: Result<Submitted, SubmitError>) -> Self {
        match result {
            Ok(submitted) => Self::Done(submitted),
            Err(SubmitError::NotLeader { leader }) => Self::Elsewhere(leader),
            Err(error) => Self::Refused(of_submit_error(&error)),
        }
    }
}

impl<T> Attempt<T> {
    pub fn of_admin_error(error: AdminError) -> Self {
        match error {
            AdminError::NotLeader { leader } => Self::Elsewhere(leader),
            error => Self::Refused(of_admin_error(&error)),
        }
    }
}

/// Waits until this node has applied every acknowledged write. Returns the failed attempt if that times out, or if another member
/// is the leader.
pub async fn catch_up_as_leader(app: &App, deadline: Instant) -> Option<Attempt<Submitted>> {
    let replica = app.replica();
    if let Err(reason) = replica.check_member() {
        return Some(Attempt::Refused(of_submit_error(&SubmitError::Stopped(reason))));
    }
    let other_leader = || replica.leading().filter(|leader| leader.id != replica.me().id);
    if let Some(leader) = other_leader() {
        return Some(Attempt::Elsewhere(leader));
    }
    if let Err(error) = replica.read_barrier(deadline.saturating_duration_since(Instant::now())).await {
        return Some(Attempt::Refused(of_read_error(&error)));
    }
    other_leader().map(Attempt::Elsewhere)
}
