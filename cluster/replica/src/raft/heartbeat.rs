//! Acknowledges heartbeats without waiting for log fsyncs, for `peer_service`.
//!
//! The pinned openraft holds every `AppendEntries` response until all earlier appends are durable. A slow disk would therefore
//! delay linearizable reads and let the leader's lease expire. A response to a request without entries promises only that the
//! vote and the log up to `prev_log_id` are durable and that the lease is renewed, so it is sent as soon as that is true.

use openraft::alias::InstantOf;
use openraft::errors::RaftError;
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse};
use openraft::{Instant as _, Raft};

use crate::host::Host;
use crate::raft::state_machine::Machine;
use crate::types::{LogIdRecord, Types, VoteRecord};

/// Passes `request` to openraft. If it has no entries, the response does not wait for entries after `prev_log_id`.
///
/// # Errors
/// Fails if openraft has stopped.
pub async fn append_entries<H: Host>(
    raft: &Raft<Types<H>, Machine<H>>,
    request: AppendEntriesRequest<Types<H>>,
) -> Result<AppendEntriesResponse<Types<H>>, RaftError<Types<H>>> {
    if !request.entries.is_empty() {
        return raft.append_entries(request).await;
    }
    let arrived = InstantOf::<Types<H>>::now();
    let vote = VoteRecord::of::<H>(&request.vote);
    let prev = request.prev_log_id.as_ref().map(LogIdRecord::of::<H>);
    tokio::select! {
        // Polling in order queues the heartbeat before the check, so openraft has processed it when the check runs.
        biased;
        response = raft.append_entries(request) => response,
        true = can_acknowledge::<H>(raft, vote, prev, arrived) => Ok(AppendEntriesResponse::Success),
    }
}

/// Whether this member has renewed the lease of the leader with `vote` since `arrived`, and has made that vote and the leader's
/// log up to `prev` durable.
async fn can_acknowledge<H: Host>(
    raft: &Raft<Types<H>, Machine<H>>,
    vote: VoteRecord,
    prev: Option<LogIdRecord>,
    arrived: InstantOf<Types<H>>,
) -> bool {
    let is_lease_renewed = raft.with_raft_state(move |state| {
        VoteRecord::of::<H>(state.vote_ref()) == vote
            && state.vote_last_modified().is_some_and(|renewed| renewed >= arrived)
    });
    if !is_lease_renewed.await.unwrap_or(false) {
        return false;
    }
    // A flush point covers only entries that match the log of the leader in its vote, so reaching `prev` means containing it.
    let flushed = raft.watch_log_progress().get();
    flushed.is_some_and(|flushed| {
        VoteRecord::of::<H>(&flushed.vote) == vote
            && flushed.last_log_id.as_ref().map(LogIdRecord::of::<H>) >= prev
    })
}
