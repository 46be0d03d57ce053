//! A background task that fills gaps in the ledger by fetching the missing movements from peers. Movements that no member has are
//! declared lost.
//!
//! Only reads of the missing range depend on the repair. Snapshots and log compaction continue meanwhile, because the missing
//! movements were never in this member's log or have already been purged from it.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::Seq;
use openraft::AsyncRuntime;

use crate::host::Host;
use crate::host::disk::Disk;
use crate::raft::RaftNode;

/// How often to check for a gap in the ledger, and to retry one that could not be filled.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The result of requesting the missing movements from all peers.
enum FetchOutcome {
    /// At least part of the gap was filled.
    Filled,
    /// Every peer responded, and none has the first missing ledger record. Contains the sequence number of the earliest later
    /// record that a peer has, if any.
    NoPeerHasIt(Option<Seq>),
    /// A peer that may have the movements could not supply them. Holds the errors.
    RetryLater(String),
}

/// Fills gaps in this member's ledger from peers, until the member stops.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    let mut said = String::new();
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        while let Some((after, upto)) = node.state.ledger.gap() {
            let why = match fetch_from_peers(&node, after, upto).await {
                FetchOutcome::Filled => None,
                FetchOutcome::NoPeerHasIt(next) => abandon_gap(&node, next).await,
                FetchOutcome::RetryLater(why) => Some(why),
            };
            if let Some(why) = why {
                if why != said {
                    tracing::warn!(after = after.0, upto = upto.0, reason = %why, "movements are missing from the ledger and cannot be fetched yet");
                    said = why;
                }
                break;
            }
            if node.state.ledger.gap().is_none() {
                node.state.ledger_filled();
                tracing::info!(upto = upto.0, "the gap in the ledger is closed");
            }
        }
    }
}

/// Fetches the first of the missing ledger records (those after `after`, up to `upto`) from the first peer that has them. An
/// unreachable peer may hold the only copy, so nothing is declared lost until every peer has responded.
async fn fetch_from_peers<H: Host>(node: &RaftNode<H>, after: Seq, upto: Seq) -> FetchOutcome {
    let (mut next, mut open) = (None::<Seq>, Vec::new());
    for peer in node.peers.others() {
        let failed = match node.peers.ledger_blocks(&peer, after, upto).await {
            Err(error) => error.to_string(),
            Ok(blocks) => match blocks.first() {
                Some(&(first, _)) if first <= after.next() => {
                    let ledger = node.state.ledger.clone();
                    match node.files.disk.run(move || ledger.fill(&blocks)).await {
                        Ok(()) => return FetchOutcome::Filled,
                        Err(error) => error.to_string(),
                    }
                }
                Some(&(first, _)) => {
                    next = Some(next.map_or(first, |next| next.min(first)));
                    continue;
                }
                None => continue,
            },
        };
        open.push(format!("member {}: {failed}", peer.member.id));
    }
    if open.is_empty() { FetchOutcome::NoPeerHasIt(next) } else { FetchOutcome::RetryLater(open.join("; ")) }
}

/// Declares the missing ledger records before sequence number `next` permanently lost, or all missing records if `next` is `None`.
/// Returns the error message on failure.
async fn abandon_gap<H: Host>(node: &RaftNode<H>, next: Option<Seq>) -> Option<String> {
    let ledger = node.state.ledger.clone();
    match node.files.disk.run(move || ledger.abandon_gap(next)).await {
        Ok(Some((first, last))) => {
            let start = last.next();
            tracing::error!(
                first = first.0,
                last = last.0,
                start = start.0,
                "movements are lost: no member has them; the ledger of this member now begins after them"
            );
            None
        }
        Ok(None) => None,
        Err(error) => Some(error.to_string()),
    }
}
