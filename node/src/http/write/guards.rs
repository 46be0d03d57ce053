//! Attaches to commands the checks that `apply` must repeat, because the state can change between the node's check and the commit.
//! It also attaches the staff name, which a retry may change. The write path calls it on the leader, after fingerprints have been taken.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{Command, Description, Request, RowKey, StoreId, share_scopes};
use holdfast_replica::{SubmitError, Submitted};

use crate::http::App;

/// The guards of one submission.
pub struct Guards<'a> {
    /// The stores that the caller is restricted to.
    pub stores: Option<&'a Arc<[StoreId]>>,
    /// The row in the URL of a confirm or release of a whole hold.
    pub only_row: Option<RowKey>,
    /// Whether the caller may undo only its own movements.
    pub own_only: bool,
    /// Whether the caller lacks the stock role, which a sale needs to pass a launch.
    pub within_launches: bool,
    /// The name in `Holdfast-Staff`.
    pub staff: Option<Description>,
}

impl Guards<'_> {
    /// Adds the guards to `requests`.
    pub fn attach(&self, requests: &mut [Request]) {
        for Request { command, .. } in requests {
            let own_only = self.own_only && command.undoes();
            if own_only || self.staff.is_some() {
                *command = std::mem::replace(command, Command::Tick)
                    .with_tagged(|tagged| (tagged.own_only, tagged.staff) = (own_only, self.staff.clone()));
            }
            if self.within_launches && command.may_pass_launch() {
                *command = std::mem::replace(command, Command::Tick)
                    .with_tagged(|tagged| tagged.within_launches = true);
            }
            if let Some(stores) = self.stores {
                command.restrict_to_stores(stores);
            }
            if let Some(row) = &self.only_row {
                command.restrict_to_row(row.clone());
            }
        }
    }
}

/// Proposes `requests` so that a log entry lists their caller's stores only once.
///
/// # Errors
/// As [`holdfast_replica::Replica::submit`].
pub async fn propose(
    app: &App,
    requests: &mut Vec<Request>,
    timeout: Duration,
) -> Result<Submitted, SubmitError> {
    share_scopes(requests);
    app.replica().submit(requests, timeout).await
}
