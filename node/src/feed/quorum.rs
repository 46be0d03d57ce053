//! Ends a node's feeds when it loses contact with a quorum. Such a node applies nothing new, so its subscribers would receive
//! only bookmarks and take stale stock for current. `run` spawns the check.

use std::time::Duration;

use holdfast_api::{ErrorCode, Problem};
use holdfast_replica::{Host, ReadError};

use super::hub::Feed;
use crate::errors::of_read_error;

/// The pause between two successful checks.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// The shortest time limit for a check. With the interval, it leaves subscribers half of five seconds to move.
const MIN_CHECK_TIMEOUT: Duration = Duration::from_secs(2);

/// The time limit for a check in leader leases, if that is longer. An ordinary election must not end the feeds.
const CHECK_LEASES: u32 = 3;

/// How long a node that has lost contact tries to regain it before refusing a new subscriber, who has other nodes to try.
const RECHECK_TIMEOUT: Duration = Duration::from_millis(500);

impl<H: Host> Feed<H> {
    /// Checks until the feed ends that this node can serve a linearizable read. `lease` is the cluster's leader lease.
    pub async fn watch_quorum(self, lease: Duration) {
        let time_limit = MIN_CHECK_TIMEOUT.max(lease * CHECK_LEASES);
        while self.ended().is_none() {
            let is_isolated = self.replica().read_barrier(time_limit).await.is_err();
            let (subscribers, _) = self.subscribers();
            if is_isolated && subscribers > 0 {
                tracing::warn!(subscribers, "ending feeds: this node is not current with a quorum");
            }
            self.set_isolated(is_isolated);
            self.replica().pause(CHECK_INTERVAL).await;
        }
    }

    /// Refuses a new subscriber while this node has no contact with a quorum.
    pub(super) async fn check_quorum(&self) -> Result<(), Problem> {
        self.replica().check_member().map_err(|reason| of_read_error(&ReadError::Stopped(reason)))?;
        if self.is_isolated() {
            self.replica().read_barrier(RECHECK_TIMEOUT).await.map_err(|_| isolated())?;
            self.set_isolated(false);
        }
        Ok(())
    }
}

/// The error that ends or refuses a feed on a node without a quorum.
pub fn isolated() -> Problem {
    let detail = "this node has lost contact with a quorum or fallen behind it: reconnect to another node";
    Problem::new(ErrorCode::NoLeader, detail)
}
