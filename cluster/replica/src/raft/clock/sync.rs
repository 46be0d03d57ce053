//! Recovers cluster time after a restart, from peers that kept running.
//!
//! A restarted member resumes its clock from the last timestamp in its log, so the clock is behind by the time since that entry was
//! written. If the member became leader with that clock, every open hold (reservation) would expire late by that amount.

use std::sync::Arc;
use std::time::Duration;

use openraft::AsyncRuntime;
use openraft::async_runtime::watch::WatchReceiver as _;

use crate::host::Host;
use crate::raft::RaftNode;

/// How long one peer may take to respond, and the longest wait between rounds.
const ROUND_TIMEOUT: Duration = Duration::from_millis(250);

/// The most rounds in which a restarted member asks its peers for their cluster time. A reading is usable only if both members have
/// applied the same latest entry timestamp, which is rare on a busy cluster, so every round may fail. That is harmless, because
/// each new entry sets the clock.
const MAX_ROUNDS: usize = 20;

/// Catches this member's cluster clock up with its peers' clocks, once at start-up. Ends when a peer that has applied the same
/// latest timestamp responds, or after `MAX_ROUNDS` rounds.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    // Applying an older entry later would set the clock back again, so wait for one from the current leader's term.
    let has_caught_up = || {
        let term = node.raft.metrics().borrow_watched().current_term;
        node.state.look(|at| at.last.is_some_and(|last| last.term == term)) && node.leading().is_some()
    };
    while !has_caught_up() {
        if node.stop.reason().is_some() {
            return;
        }
        let _ = H::Runtime::timeout(ROUND_TIMEOUT, node.state.wait_until(|_| has_caught_up())).await;
    }
    for _ in 0..MAX_ROUNDS {
        let applied = node.state.applied_index();
        let peers = node.peers.others();
        let readings = peers.iter().map(|peer| async {
            let reading = node.peers.clock_reading(peer, ROUND_TIMEOUT).await;
            reading.is_some_and(|reading| node.clock.catch_up(reading))
        });
        if futures_util::future::join_all(readings).await.contains(&true) {
            return;
        }
        let progress = node.state.wait_until(|state| state.applied_index() > applied);
        let _ = H::Runtime::timeout(ROUND_TIMEOUT, progress).await;
    }
}
