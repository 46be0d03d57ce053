//! Up-to-date reads: a read index from the leader, one round for all who wait, and then the wait until this member has
//! applied that far.

use std::sync::Arc;
use std::time::Duration;

use openraft::alias::InstantOf;
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::{AsyncRuntime, Instant as _, LinearizerOption, Raft};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

use crate::host::Host;
use crate::raft::state_machine::Machine;
use crate::transport::peer_client::Peers;
use crate::types::Types;

/// How long one round may take before its waiters try another: a leader that died answers nothing.
const ROUND_TIMEOUT: Duration = Duration::from_millis(500);

/// Callers that wait for a read index.
pub struct ReadRounds<H: Host> {
    /// See [`Options::read_lease`](crate::Options::read_lease).
    lease: Duration,
    peers: Peers<H>,
    waiting: Mutex<Vec<oneshot::Sender<Option<u64>>>>,
    arrived: Notify,
}

impl<H: Host> ReadRounds<H> {
    /// Nobody waits yet.
    pub fn new(lease: Duration, peers: Peers<H>) -> Self {
        Self { lease, peers, waiting: Mutex::default(), arrived: Notify::new() }
    }

    /// An index that was committed when a round began that began after this call. None when the round failed: nobody
    /// leads, as far as is known.
    pub async fn next_index(&self) -> Option<u64> {
        let (sender, receiver) = oneshot::channel();
        self.waiting.lock().push(sender);
        self.arrived.notify_one();
        receiver.await.ok().flatten()
    }

    /// Runs rounds, one after another, for as long as anybody holds the handle.
    pub async fn run(self: Arc<Self>, raft: Raft<Types<H>, Machine<H>>) {
        loop {
            self.arrived.notified().await;
            // Only those who came before the round began share it.
            let waiting = std::mem::take(&mut *self.waiting.lock());
            let index = H::Runtime::timeout(ROUND_TIMEOUT, self.read_index(&raft)).await.ok().flatten();
            for waiter in waiting {
                // A caller that has stopped waiting needs no answer.
                let _ = waiter.send(index);
            }
        }
    }

    /// The read index: as the leader finds it, asked of the leader elsewhere.
    async fn read_index(&self, raft: &Raft<Types<H>, Machine<H>>) -> Option<u64> {
        #[cfg(feature = "planted-bugs")]
        if holdfast_model::planted::is(holdfast_model::planted::Bug::ReadWithoutIndex) {
            let applied = raft.metrics().borrow_watched().last_applied;
            return Some(applied.map_or(0, |applied| applied.index()));
        }
        if raft.is_leader() {
            return self.leader_index(raft).await;
        }
        let leader = raft.current_leader().await?;
        self.peers.read_index(leader, ROUND_TIMEOUT).await
    }

    /// The read index as the leader finds it, which a majority has confirmed now, or within the lease; none when it is not,
    /// or not safely, the leader.
    pub async fn leader_index(&self, raft: &Raft<Types<H>, Machine<H>>) -> Option<u64> {
        let since = InstantOf::<Types<H>>::now() - self.lease;
        let linearizer =
            raft.get_read_linearizer(LinearizerOption::new(Some(self.lease), true)).await.ok()?;
        let voters =
            raft.metrics().borrow_watched().membership_config.membership().get_joint_config().clone();
        let confirmed = self.peers.followers().confirm(self.peers.me().member.id, &voters, since);
        let is_confirmed = H::Runtime::timeout(ROUND_TIMEOUT, confirmed).await.unwrap_or(false);
        is_confirmed.then(|| linearizer.read_log_id().index())
    }
}
