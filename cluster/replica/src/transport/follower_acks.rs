//! Who follows this member while it leads, by when it sent what they answered.
//!
//! The consensus library keeps such a clock too, but takes the answer to a request for one to all that end at the same entry,
//! later ones included. A leader whose process stood still has answers waiting that are from before another was elected; a
//! read must not be confirmed by them.

use std::collections::{BTreeMap, BTreeSet};

use openraft::alias::InstantOf;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::host::Host;
use crate::types::{NodeId, Types};

/// The newest request to each member that it has answered.
pub struct FollowerAcks<H: Host> {
    acks: Mutex<BTreeMap<NodeId, Ack<H>>>,
    changed: Notify,
}

/// An answer to a request of a leader.
#[derive(Clone, Copy)]
struct Ack<H: Host> {
    /// When the request was about to be sent.
    sent: InstantOf<Types<H>>,
    /// Whether the member follows who sent it, and not a later leader.
    follows: bool,
}

impl<H: Host> Default for FollowerAcks<H> {
    fn default() -> Self {
        Self { acks: Mutex::default(), changed: Notify::new() }
    }
}

impl<H: Host> FollowerAcks<H> {
    /// Notes that `member` has answered what was about to be sent at `sent`, and whether it follows.
    pub fn note(&self, member: NodeId, sent: InstantOf<Types<H>>, follows: bool) {
        let mut acks = self.acks.lock();
        if acks.get(&member).is_none_or(|last| last.sent <= sent) {
            acks.insert(member, Ack { sent, follows });
            drop(acks);
            self.changed.notify_waiters();
        }
    }

    /// Waits until a majority of each set of voters, `me` among them, has followed this member at `since` or later. False when
    /// one of the voters follows another by then.
    pub async fn confirm(&self, me: NodeId, voters: &[BTreeSet<NodeId>], since: InstantOf<Types<H>>) -> bool {
        loop {
            // Made before the look, so that no change after it is missed.
            let changed = self.changed.notified();
            if let Some(follow) = self.look(me, voters, since) {
                return follow;
            }
            changed.await;
        }
    }

    /// Whether a majority follows; none when too few have answered.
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
    fn a_majority_of_each_set_must_have_answered_what_was_sent_since() {
        let since = InstantOf::<Types<ProductionHost>>::now();
        let (before, after) = (since - Duration::from_millis(1), since + Duration::from_millis(1));
        let (followers, both) =
            (FollowerAcks::<ProductionHost>::default(), [[1, 2, 3], [1, 4, 5]].map(BTreeSet::from));
        let look = || (followers.look(1, &both[..1], since), followers.look(1, &both, since));
        assert_eq!(followers.look(1, &[BTreeSet::from([1])], since), Some(true), "one who is alone");
        followers.note(2, before, true);
        assert_eq!(look(), (None, None));
        followers.note(2, after, true);
        assert_eq!(look(), (Some(true), None));
        followers.note(5, since, true);
        assert_eq!(look(), (Some(true), Some(true)));
        // The answer to an earlier request may come later.
        followers.note(2, before, true);
        assert_eq!(look(), (Some(true), Some(true)));
        followers.note(3, after, false);
        assert_eq!(look(), (Some(false), Some(false)), "one follows another leader");
    }
}
