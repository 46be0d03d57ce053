//! A background task that transfers leadership away from a member whose archive is incomplete.
//!
//! Raft elects a leader by its log alone. A new or repaired member can need hours to fetch and index a large archive, and as leader
//! it would have to refuse every id that it cannot look up.

use std::sync::Arc;
use std::time::Duration;

use openraft::AsyncRuntime;

use super::change;
use crate::host::Host;
use crate::raft::RaftNode;
use crate::transport::PROBE_TIMEOUT;

/// How often the leader checks its archive.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How many checks in a row must fail. A small gap or a short backlog of the index ends sooner.
const FAILED_CHECKS: u32 = 4;

/// The timeout for one leadership transfer.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

/// Hands over whenever this member leads with an incomplete archive and another voter has a complete one.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    let mut failed_checks = 0;
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        failed_checks =
            if node.raft.is_leader() && !node.state.is_archive_ready() { failed_checks + 1 } else { 0 };
        if failed_checks == FAILED_CHECKS {
            failed_checks = 0;
            hand_over(&node).await;
        }
    }
}

async fn hand_over<H: Host>(node: &RaftNode<H>) {
    for peer in node.peers.others().into_iter().filter(|peer| change::is_voter(node, peer.member.id)) {
        if node.peers.archive_health(&peer, PROBE_TIMEOUT).await.is_ok_and(|health| health.is_ready) {
            let to = peer.member.id;
            tracing::info!(to, "transferring leadership, because this member's archive is incomplete");
            if matches!(
                H::Runtime::timeout(TRANSFER_TIMEOUT, change::transfer(node, Some(to))).await,
                Ok(Ok(()))
            ) {
                return;
            }
        }
    }
}
