//! Background tasks that transfer leadership away from a member that cannot accept every write, or whose clock is wrong.
//!
//! Raft elects a leader by its log alone, so it can elect a member that is low on disk space, or one that needs hours to fetch and
//! index a large archive. Leadership moves only to a member with a lesser [`Impediment`], so it never circulates.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use openraft::AsyncRuntime;

use super::change;
use crate::host::Host;
use crate::raft::RaftNode;
use crate::raft::clock::majority::TOLERANCE_MS;
use crate::types::{ClockVerdict, Impediment, NodeId};

/// How often the leader checks itself.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How many checks in a row must find the archive incomplete. A small gap or a short backlog of the index ends sooner. This many
/// checks also pass between two attempts.
const FAILED_CHECKS: u32 = 4;

/// The timeout for one leadership transfer.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

/// How often the leader checks its clock, and the pause after a transfer for that reason. It already uses the majority's time, so a
/// transfer that keeps failing must not keep interrupting writes.
const CLOCK_POLL_INTERVAL: Duration = Duration::from_secs(1);
const CLOCK_RETRY_INTERVAL: Duration = Duration::from_secs(30);

/// Hands over whenever this member leads and another voter can accept more writes.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    let mut failed_checks = 0_u32;
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        let Some(impediment) = node.state.impediment().filter(|_| node.raft.is_leader()) else {
            failed_checks = 0;
            continue;
        };
        failed_checks = failed_checks % FAILED_CHECKS + 1;
        let is_due = match impediment {
            Impediment::LowDiskSpace => failed_checks == 1,
            Impediment::IncompleteArchive => failed_checks == FAILED_CHECKS,
            // The shutdown transfers leadership itself.
            Impediment::ShuttingDown => false,
        };
        if is_due {
            hand_over(&node, better_voters(&node, impediment).await, impediment).await;
        }
    }
}

/// Hands over whenever this member leads with a wrong clock, and a voter with the majority's time can accept every write.
pub async fn watch_clock<H: Host>(node: Arc<RaftNode<H>>) {
    while node.stop.reason().is_none() {
        H::Runtime::sleep(CLOCK_POLL_INTERVAL).await;
        if !node.raft.is_leader() {
            continue;
        }
        let ClockVerdict::Outvoted { ahead_ms } = node.monitor.clock_verdict() else { continue };
        let agrees = |theirs: i64| theirs.saturating_add(ahead_ms).unsigned_abs() <= TOLERANCE_MS;
        let peers = node.monitor.peers();
        // Low disk space is the least impediment, so these voters have none.
        let mut voters = better_voters(&node, Impediment::LowDiskSpace).await;
        voters
            .retain(|id| peers.iter().any(|it| it.member.id == *id && it.clock_ahead_ms.is_some_and(agrees)));
        if !voters.is_empty() {
            hand_over(&node, voters, "has a wrong clock").await;
            H::Runtime::sleep(CLOCK_RETRY_INTERVAL).await;
        }
    }
}

/// Transfers leadership to the first of `voters` that takes it.
pub(super) async fn hand_over<H: Host>(node: &RaftNode<H>, voters: Vec<NodeId>, reason: impl Display) {
    for to in voters {
        tracing::info!(to, "transferring leadership, because this member {reason}");
        match H::Runtime::timeout(TRANSFER_TIMEOUT, change::transfer(node, Some(to))).await {
            _ if !node.raft.is_leader() => return,
            Ok(Ok(())) => return,
            Ok(Err(error)) => tracing::warn!(%error, "leadership transfer failed"),
            Err(_) => tracing::warn!(error = "it timed out", "leadership transfer failed"),
        }
    }
}

/// The voters that respond and have a lesser impediment than `mine`, the best first.
async fn better_voters<H: Host>(node: &RaftNode<H>, mine: Impediment) -> Vec<NodeId> {
    let mut voters = node.peers.others();
    voters.retain(|peer| change::is_voter(node, peer.member.id));
    let timeout = change::successor_timeout(node);
    let mut calls = Vec::new();
    for peer in &voters {
        calls.push(node.peers.impediment(peer, timeout));
    }
    let responses = join_all(calls).await.into_iter().zip(&voters);
    let mut better: Vec<_> = responses
        .filter_map(|(theirs, peer)| Some((theirs.ok()?, peer.member.id)))
        .filter(|(theirs, _)| *theirs < Some(mine))
        .collect();
    better.sort_unstable();
    better.into_iter().map(|(_, id)| id).collect()
}
