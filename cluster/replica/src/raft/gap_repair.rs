//! A background task that fills the gap in the ledger or the archive by fetching the missing records from peers.
//!
//! Only reads of the missing range depend on the repair. Snapshots and log compaction continue meanwhile, because the missing
//! records were never in this member's log or have already been purged from it.
//!
//! Movements that no member has are declared lost. Archived records are not: forgetting them would let their ids take effect
//! again, so that decision is left to an operator.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::Seq;
use openraft::AsyncRuntime;

use crate::host::Host;
use crate::host::disk::Disk;
use crate::raft::RaftNode;
use crate::transport::message::BlockLogKind;

/// How often to check for a gap, and to retry one that could not be filled.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// How many rounds in a row must fail before archived records are reported lost. For a moment, a peer may have applied a trim that
/// this member has not, or may be working through a gap of its own.
const ROUNDS_UNTIL_LOST: u32 = 5;

/// The result of requesting the missing records from all peers.
enum FetchOutcome {
    /// At least part of the gap was filled.
    Filled,
    /// Every peer responded, and none has the first missing record. Contains the number of the earliest later record that a peer
    /// has, if any.
    NoPeerHasIt(Option<Seq>),
    /// A peer that may have the records could not supply them. Holds the errors.
    RetryLater(String),
}

/// Fills gaps in one of this member's block logs from peers, until the member stops.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>, kind: BlockLogKind) {
    let log = kind.of(&node.state);
    let mut said = String::new();
    let mut fruitless_rounds = 0;
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        reopen_damaged(&node, kind).await;
        while let Some((after, upto)) = log.gap() {
            let outcome = fetch(&node, kind, after, upto).await;
            fruitless_rounds = if matches!(outcome, FetchOutcome::NoPeerHasIt(_)) {
                ROUNDS_UNTIL_LOST.min(fruitless_rounds + 1)
            } else {
                0
            };
            let why = match (outcome, kind) {
                (FetchOutcome::Filled, _) => None,
                (FetchOutcome::NoPeerHasIt(next), BlockLogKind::Ledger) => abandon_gap(&node, next).await,
                (FetchOutcome::NoPeerHasIt(_), BlockLogKind::Archive)
                    if fruitless_rounds < ROUNDS_UNTIL_LOST =>
                {
                    break;
                }
                (FetchOutcome::NoPeerHasIt(next), BlockLogKind::Archive) => {
                    Some(mark_lost(&node, next).await)
                }
                (FetchOutcome::RetryLater(why), BlockLogKind::Ledger) => Some(why),
                (FetchOutcome::RetryLater(why), BlockLogKind::Archive) => {
                    node.state.archive.unmark_lost();
                    Some(why)
                }
            };
            if let Some(why) = why {
                if why != said {
                    let (after, upto) = (after.0, upto.0);
                    match kind {
                        BlockLogKind::Ledger => {
                            tracing::warn!(after, upto, reason = %why, "movements are missing from the ledger and cannot be fetched yet");
                        }
                        BlockLogKind::Archive => {
                            tracing::warn!(after, upto, reason = %why, "records are missing from the archive and cannot be fetched yet");
                        }
                    }
                    said = why;
                }
                break;
            }
            if log.gap().is_none() {
                node.state.ledger_filled();
                match kind {
                    BlockLogKind::Ledger => tracing::info!(upto = upto.0, "the gap in the ledger is closed"),
                    BlockLogKind::Archive => {
                        tracing::info!(upto = upto.0, "the gap in the archive is closed");
                    }
                }
            }
        }
    }
}

/// Turns records that a read has found to be corrupt into a gap.
async fn reopen_damaged<H: Host>(node: &RaftNode<H>, kind: BlockLogKind) {
    let log = kind.of(&node.state).clone();
    // A ledger gap that nobody can fill costs all earlier records, so an only member keeps serving its intact ones instead.
    if !log.has_damage() || (kind == BlockLogKind::Ledger && node.peers.others().is_empty()) {
        return;
    }
    match node.files.disk.run(move || log.reopen_damaged()).await {
        Ok(Some(lost)) => {
            tracing::warn!(log = ?kind, first = lost.start().0, last = lost.end().0, "stored records are corrupt and will be fetched from the other members");
        }
        Ok(None) => {}
        // A failed fsync is never retried.
        Err(error) => node.stop.halt(error.to_string()),
    }
}

/// Fetches the first of the missing records (those after `after`, up to `upto`) from the first peer that has them. An unreachable
/// peer may hold the only copy, so nothing is declared lost until every peer has responded.
async fn fetch<H: Host>(node: &RaftNode<H>, kind: BlockLogKind, after: Seq, upto: Seq) -> FetchOutcome {
    // One gap spans all damaged ranges, so it can contain intact records.
    let log = kind.of(&node.state).clone();
    if matches!(node.files.disk.run(move || log.skip_stored()).await, Ok(true)) {
        return FetchOutcome::Filled;
    }
    let (mut next, mut open) = (None::<Seq>, Vec::new());
    for peer in node.peers.others() {
        let failed = match node.peers.blocks(&peer, kind, after, upto).await {
            Err(error) => error.to_string(),
            Ok(blocks) => match blocks.first() {
                Some(&(first, _)) if first <= after.next() => {
                    let log = kind.of(&node.state).clone();
                    match node.files.disk.run(move || log.fill(&blocks)).await {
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

/// Marks the missing archived records before position `next` as lost, and returns the reason to log.
async fn mark_lost<H: Host>(node: &RaftNode<H>, next: Option<Seq>) -> String {
    let archive = node.state.archive.clone();
    match node.files.disk.run(move || archive.mark_lost(next)).await {
        Ok(()) => "no member has them".to_owned(),
        Err(error) => error.to_string(),
    }
}
