//! How a ledger that lacks movements is made whole: it asks the other members for them, and gives up what none of them
//! has.
//!
//! Nothing waits for this but those who ask for what is missing. Snapshots go on meanwhile, and the log is cut: what is
//! missing was never in this member's log, or was cut from it before.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::Seq;
use openraft::AsyncRuntime;

use crate::host::Host;
use crate::host::disk::Disk;
use crate::raft::RaftNode;

/// Between two looks at whether something is missing that can be had.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// What came of asking all other members for what is missing.
enum FetchOutcome {
    /// Less is missing than before.
    Filled,
    /// All have answered, and none has the next movement; the first after it that one of them has.
    NoPeerHasIt(Option<Seq>),
    /// Who does not have it and who may, in words.
    RetryLater(String),
}

/// Fills what is missing for as long as the member runs.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    let mut said = String::new();
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        while let Some((after, upto)) = node.state.ledger.gap() {
            let why = match fetch_from_peers(&node, after, upto).await {
                FetchOutcome::Filled => None,
                FetchOutcome::NoPeerHasIt(next) => give_up(&node, next).await,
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

/// A member that cannot be reached may have what no other has, so nothing is given up before all have answered.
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

/// Gives up what no member has; says why, when that cannot be done.
async fn give_up<H: Host>(node: &RaftNode<H>, next: Option<Seq>) -> Option<String> {
    let ledger = node.state.ledger.clone();
    match node.files.disk.run(move || ledger.give_up(next)).await {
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
