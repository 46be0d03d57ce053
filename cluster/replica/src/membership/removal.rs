//! Tells a member that it was removed. Raft does not: the leader just stops replicating to it, which looks like a lost quorum.
//!
//! A member that does not hear from a leader asks the others for their membership. A removed one refuses requests but keeps running,
//! because a supervisor would restart it, and with `--seeds` it would then join again. `open` runs the watch.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use openraft::AsyncRuntime;

use crate::host::Host;
use crate::raft::RaftNode;
use crate::transport::PROBE_TIMEOUT;
use crate::types::{MembershipRecord, NodeId};

/// How long a member goes without a leader's message before it asks the others.
const WATCH_INTERVAL: Duration = Duration::from_millis(500);

/// What this member knows of its own removal.
#[derive(Default)]
pub struct Removal {
    has_heard_leader: AtomicBool,
    is_removed: AtomicBool,
}

impl Removal {
    /// Records that a leader has accepted this member as a follower or learner, as it does when a removed member is added again.
    pub fn note_leader(&self) {
        self.has_heard_leader.store(true, Ordering::Relaxed);
        self.is_removed.store(false, Ordering::Relaxed);
    }

    /// Why this member serves no requests, if it was removed.
    pub fn reason(&self) -> Option<&'static str> {
        self.is_removed
            .load(Ordering::Relaxed)
            .then_some("it was removed from the cluster: use the remaining members")
    }
}

pub async fn watch<H: Host>(node: Arc<RaftNode<H>>) {
    let removal = node.service.removal();
    while node.stop.reason().is_none() {
        let has_leader = removal.has_heard_leader.swap(false, Ordering::Relaxed) || node.raft.is_leader();
        if !has_leader
            && removal.reason().is_none()
            && ask_members(&node).await
            && !removal.has_heard_leader.load(Ordering::Relaxed)
        {
            removal.is_removed.store(true, Ordering::Relaxed);
            tracing::error!("this node was removed from the cluster, and serves no more requests: stop it");
        }
        H::Runtime::sleep(WATCH_INTERVAL).await;
    }
}

/// Whether the other members' responses show that this one was removed.
async fn ask_members<H: Host>(node: &RaftNode<H>) -> bool {
    let Some(cluster) = node.files.identity.cluster() else { return false };
    let others = node.peers.others();
    let mut calls = Vec::new();
    for peer in &others {
        calls.push(node.peers.probe(&peer.member.peer, Vec::new(), PROBE_TIMEOUT));
    }
    let probes = join_all(calls).await.into_iter().flatten().filter(|probe| probe.cluster == Some(cluster));
    let views = Vec::from_iter(probes.filter_map(|probe| Some((probe.me.member.id, probe.membership?))));
    node.state.look(|at| is_removed(node.peers.me().member.id, &at.membership, &views))
}

/// Judges by applied memberships, which are committed: this member's `own`, and the `views` of those that responded.
fn is_removed(me: NodeId, own: &MembershipRecord, views: &[(NodeId, MembershipRecord)]) -> bool {
    let all = views.iter().map(|(_, view)| view).chain([own]);
    let newest = all.max_by_key(|view| view.log_id).unwrap_or(own);
    if newest.peers.contains_key(&me) {
        return false;
    }
    // A new member also lacks itself until it has applied its admission. A majority would know of that admission.
    let is_majority = |voters: &std::collections::BTreeSet<NodeId>| {
        2 * views.iter().filter(|(id, _)| voters.contains(id)).count() > voters.len()
    };
    own.peers.contains_key(&me) || newest.voters.last().is_some_and(is_majority)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{LogIdRecord, Peer};

    fn view(index: u64, ids: &[NodeId]) -> MembershipRecord {
        MembershipRecord {
            log_id: Some(LogIdRecord { term: 1, index }),
            voters: vec![ids.iter().copied().collect()],
            peers: ids.iter().map(|id| (*id, Peer::default())).collect(),
        }
    }

    #[test]
    fn only_a_newer_membership_or_a_majority_shows_a_removal() {
        let (before, with, after) = (view(1, &[1, 2, 3]), view(2, &[1, 2, 3, 4]), view(3, &[1, 2, 3]));
        assert!(!is_removed(4, &with, &[]), "cut off");
        assert!(!is_removed(4, &with, &[(1, before.clone()), (2, before.clone())]), "the others lag");
        assert!(!is_removed(4, &before, &[(1, before.clone())]), "joining, and a minority lags");
        assert!(!is_removed(4, &before, &[(1, before.clone()), (2, with.clone())]), "joining");
        assert!(is_removed(4, &with, &[(1, with.clone()), (2, after.clone())]));
        assert!(is_removed(4, &after, &[(1, after.clone()), (2, after.clone())]));
    }
}
