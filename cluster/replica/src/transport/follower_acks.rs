//! Tracks each follower's latest acknowledgement by the time at which the request was sent. `read_index` uses this to confirm
//! leadership with a quorum before a linearizable read.
//!
//! openraft tracks the same thing, but `heartbeat` may give it a late response in place of a newer one. That response can be from
//! before another leader was elected, and must not confirm a read.

use std::collections::{BTreeMap, BTreeSet};

use openraft::alias::InstantOf;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::host::Host;
use crate::types::{NodeId, Types};

/// Tracks, for each follower, the latest request from this leader that it has responded to.
pub struct FollowerAcks<H: Host> {
    acks: Mutex<BTreeMap<NodeId, Ack<H>>>,
    changed: Notify,
}

/// A member's response to an append request or heartbeat.
#[derive(Clone, Copy)]
struct Ack<H: Host> {
    /// The time just before the request was sent.
    sent: InstantOf<Types<H>>,
    /// Whether the member accepted the sender as leader, rather than reporting a higher vote.
    follows: bool,
}

impl<H: Host> Default for FollowerAcks<H> {
    fn default() -> Self {
        Self { acks: Mutex::default(), changed: Notify::new() }
    }
}

impl<H: Host> FollowerAcks<H> {
    /// Records that `member` responded to a request sent at `sent`, and whether it accepted this member as leader.
    pub fn note(&self, member: NodeId, sent: InstantOf<Types<H>>, follows: bool) {
        let mut acks = self.acks.lock();
        if acks.get(&member).is_none_or(|last| last.sent <= sent) {
            acks.insert(member, Ack { sent, follows });
            drop(acks);
            self.changed.notify_waiters();
        }
    }

    /// Confirms that `me` is still the leader: waits until a majority of each voter set, counting `me`, has acknowledged a request
    /// sent at or after `since`. Returns false if a voter responds to such a request with a higher vote.
    pub async fn confirm(&self, me: NodeId, voters: &[BTreeSet<NodeId>], since: InstantOf<Types<H>>) -> bool {
        loop {
            // Register before checking, so that no notification is missed.
            let changed = self.changed.notified();
            if let Some(follow) = self.look(me, voters, since) {
                return follow;
            }
            changed.await;
        }
    }

    /// Whether a quorum has confirmed leadership, or `None` if too few voters have responded.
    fn look(&self, me: NodeId, voters: &[BTreeSet<NodeId>], since: InstantOf<Types<H>>) -> Option<bool> {
        let acks = self.acks.lock();
        let answer = |id: &NodeId| acks.get(id).filter(|answer| answer.sent >= since);
        if voters.iter().flatten().filter_map(answer).any(|answer| !answer.follows) {
            return Some(false);
        }
        let follows = |id: &&NodeId| **id == me || answer(id).is_some();
        voters.iter().all(|set| set.iter().filter(follows).count() * 2 > set.len()).then_some(true)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use openraft::Instant as _;

    use super::*;
    use crate::host::ProductionHost;

    #[test]
    fn leadership_is_confirmed_by_recent_acks_from_a_majority_of_each_voter_set() {
        let since = InstantOf::<Types<ProductionHost>>::now();
        let (before, after) = (since - Duration::from_millis(1), since + Duration::from_millis(1));
        let (followers, both) =
            (FollowerAcks::<ProductionHost>::default(), [[1, 2, 3], [1, 4, 5]].map(BTreeSet::from));
        let look = || (followers.look(1, &both[..1], since), followers.look(1, &both, since));
        assert_eq!(
            followers.look(1, &[BTreeSet::from([1])], since),
            Some(true),
            "a single voter is its own quorum"
        );
        followers.note(2, before, true);
        assert_eq!(look(), (None, None));
        followers.note(2, after, true);
        assert_eq!(look(), (Some(true), None));
        followers.note(5, since, true);
        assert_eq!(look(), (Some(true), Some(true)));
        // The response to an earlier request may arrive later.
        followers.note(2, before, true);
        assert_eq!(look(), (Some(true), Some(true)));
        followers.note(3, after, false);
        assert_eq!(look(), (Some(false), Some(false)), "a voter has reported a higher vote");
    }
}
