//! Lets the proposer refuse requests for sold-out goods without a log entry, and so without an fsync.
//!
//! A read index alone would be wrong. Say that a client's first attempt is in the log behind a restock, and neither is committed. Its retry
//! would be refused from the committed state, and the first attempt would then reserve. So these requests pass through the proposer's
//! queue like any other, and are decided only once every entry before them has been applied and a quorum has confirmed the leader.
//!
//! They never delay a write. If one arrives while they wait, they join its entry, which keeps the queue's order.

use std::time::Duration;

use holdfast_model::{ArchiveLookup, ClusterTime};
use openraft::AsyncRuntime;
use openraft::async_runtime::watch::WatchReceiver as _;

use super::proposal_queue::{ProposalResult, QueuedCommands};
use super::proposer::Proposer;
use crate::host::Host;

/// How long the requests wait before they take the log after all. It bounds how late a tick can be.
const MAX_WAIT: Duration = Duration::from_millis(250);

impl<H: Host> Proposer<H> {
    /// If all of `callers` look sold out, waits until the applied state can decide them, and returns whether it can. Otherwise they
    /// need an entry, and `callers` gains those that have arrived meanwhile.
    pub(super) async fn prepare_refusals(&self, callers: &mut Vec<QueuedCommands>) -> bool {
        if callers.is_empty() || !callers.iter().all(QueuedCommands::looks_sold_out) {
            return false;
        }
        let is_current = tokio::select! {
            biased;
            () = self.queue.needs_entry() => false,
            caught_up = H::Runtime::timeout(MAX_WAIT, self.catch_up()) => caught_up.unwrap_or(false),
        };
        if !is_current {
            self.queue.put_back(std::mem::take(callers));
            *callers = self.queue.take(self.max_entry_commands);
        }
        is_current
    }

    /// Waits until every entry that this member has proposed, or that any leader has committed, is applied. Returns false if no quorum
    /// confirms the leader.
    async fn catch_up(&self) -> bool {
        let Some(committed) = self.reads.next_index().await else { return false };
        #[cfg(feature = "planted-bugs")]
        if holdfast_model::planted::is(holdfast_model::planted::Bug::RefusedAheadOfTheLog) {
            self.state.wait_until(|state| state.applied_index() >= committed).await;
            return true;
        }
        // An entry has an index only once openraft has taken it from its channel.
        self.inflight.wait_for_others().await;
        let proposed = self.raft.metrics().borrow_watched().last_log_index.unwrap_or(0);
        self.state.wait_until(|state| state.applied_index() >= committed.max(proposed)).await;
        true
    }

    /// Responds to the leading `callers` whose requests the state refuses, and removes them. The first that may succeed ends this,
    /// because it changes what the others would see.
    pub(super) fn refuse_unlogged(
        &self,
        callers: &mut Vec<QueuedCommands>,
        lookup: Option<&ArchiveLookup>,
        now: ClusterTime,
    ) {
        let refused = self.state.refuse_unlogged(callers.iter().map(|it| &it.requests[..]), lookup, now);
        for (caller, applied) in callers.drain(..refused.len()).zip(refused) {
            holdfast_metrics::add(&self.state.meters.unlogged, caller.commands() as u64);
            caller.settle(ProposalResult::Applied(applied.replies, applied.explanations, Vec::new()));
        }
    }
}
