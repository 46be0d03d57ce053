//! The only path by which the membership changes. It refuses a change unless a majority of the voters responds, both before and after
//! the change, like etcd's strict reconfiguration check.
//!
//! Raft itself accepts any change. A configuration takes effect when it is appended, so one without a quorum can be neither committed
//! nor undone, and the cluster stops.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use openraft::errors::{ChangeMembershipError, ClientWriteError, RaftError};
use openraft::{ChangeMembers, Raft};

use crate::host::Host;
use crate::raft::state_machine::Machine;
use crate::transport::PROBE_TIMEOUT;
use crate::transport::peer_client::Peers;
use crate::types::{AdminError, Impediment, MembershipRecord, NodeId, Peer, Types};

/// A change of the membership.
pub enum Change {
    AddLearner(Peer),
    Promote(NodeId),
    Remove(NodeId),
}

impl Change {
    fn voters_after(&self, membership: &MembershipRecord) -> BTreeSet<NodeId> {
        let mut voters = membership.voters.last().cloned().unwrap_or_default();
        match self {
            Self::AddLearner(_) => {}
            Self::Promote(id) => _ = voters.insert(*id),
            Self::Remove(id) => _ = voters.remove(id),
        }
        voters
    }

    fn refusal(&self, reason: &str) -> AdminError {
        let (id, verb) = match self {
            Self::AddLearner(peer) => (peer.member.id, "added"),
            Self::Promote(id) => (*id, "promoted"),
            Self::Remove(id) => (*id, "removed"),
        };
        AdminError::NoMajority(format!("member {id} was not {verb}, because {reason}"))
    }
}

/// Checks and makes membership changes on the leader.
pub struct Guard<H: Host> {
    raft: Raft<Types<H>, Machine<H>>,
    peers: Peers<H>,
    /// Held while a change is made. Two changes that are each safe can cost the quorum together.
    changing: tokio::sync::Mutex<()>,
}

impl<H: Host> Guard<H> {
    pub fn new(raft: Raft<Types<H>, Machine<H>>, peers: Peers<H>) -> Self {
        Self { raft, peers, changing: tokio::sync::Mutex::default() }
    }

    /// Makes `change` if it passes [`Self::check`]. Fails with [`AdminError::NoLeader`] if this member does not lead.
    pub async fn apply(&self, change: Change) -> Result<(), AdminError> {
        // The lock is taken after the check, so that a change that is refused again and again cannot hold up the one that helps.
        let checked = self.check(&change).await?;
        let _changing = self.changing.try_lock().map_err(|_| AdminError::InProgress)?;
        if self.membership().await? != checked {
            return Err(AdminError::InProgress);
        }
        let edit = match change {
            Change::AddLearner(peer) => {
                return self.raft.add_learner(peer.member.id, peer, false).await.map(drop).map_err(failure);
            }
            Change::Promote(id) => ChangeMembers::AddVoterIds(BTreeSet::from([id])),
            Change::Remove(id) if checked.voters.iter().any(|voters| voters.contains(&id)) => {
                ChangeMembers::RemoveVoters(BTreeSet::from([id]))
            }
            Change::Remove(id) => ChangeMembers::RemoveNodes(BTreeSet::from([id])),
        };
        self.raft.change_membership(edit, false).await.map(drop).map_err(failure)
    }

    /// Calls the current and the resulting voters, and returns the current membership as soon as a majority of each has responded.
    pub async fn check(&self, change: &Change) -> Result<MembershipRecord, AdminError> {
        let membership = self.membership().await?;
        let resulting = change.voters_after(&membership);
        if resulting.is_empty() {
            return Err(AdminError::Invalid("the last voter cannot be removed".to_owned()));
        }
        let me = self.peers.me().member.id;
        let voter_sets = || membership.voters.iter().chain([&resulting]);
        let mut calls = FuturesUnordered::new();
        for (id, peer) in &membership.peers {
            if *id != me && voter_sets().any(|voters| voters.contains(id)) {
                calls.push(self.call(peer));
            }
        }
        let mut responding = BTreeSet::from([me]);
        let mut silent = BTreeMap::new();
        while let Some(voters) = voter_sets().find(|it| 2 * it.intersection(&responding).count() <= it.len())
        {
            match calls.next().await {
                Some((id, Ok(()))) => _ = responding.insert(id),
                Some((id, Err(cause))) => _ = silent.insert(id, cause),
                None => {
                    let is_current = membership.voters.contains(voters);
                    return Err(change.refusal(&shortfall(voters, is_current, &silent)));
                }
            }
        }
        drop(calls);
        Ok(membership)
    }

    async fn call(&self, peer: &Peer) -> (NodeId, Result<(), String>) {
        let response = match self.peers.impediment(peer, PROBE_TIMEOUT).await {
            Ok(Some(Impediment::ShuttingDown)) => Err("it is shutting down".to_owned()),
            Ok(_) => Ok(()),
            Err(error) => Err(error.to_string()),
        };
        (peer.member.id, response.map_err(|cause| format!("at {} ({cause})", peer.member.peer)))
    }

    /// The membership in the log, to which Raft applies a change. The applied one can be older.
    async fn membership(&self) -> Result<MembershipRecord, AdminError> {
        let read = self.raft.with_raft_state(|state| {
            MembershipRecord::of_plain(state.membership_state.effective().membership())
        });
        read.await.map_err(|error| AdminError::Stopped(error.to_string()))
    }
}

/// Says which of `voters` do not respond, and what to do about it.
fn shortfall(voters: &BTreeSet<NodeId>, is_current: bool, silent: &BTreeMap<NodeId, String>) -> String {
    let silent = silent.iter().filter(|(id, _)| voters.contains(id));
    let silent = Vec::from_iter(silent.map(|(id, cause)| format!("member {id} does not respond {cause}")));
    let ids = Vec::from_iter(voters.iter().map(ToString::to_string)).join(", ");
    let (which, remedy) = if is_current {
        ("current", "Start or reconnect them first")
    } else {
        (
            "resulting",
            "Check the id with `holdfast cluster members`. Start or reconnect them first, or remove those that are gone for good",
        )
    };
    format!(
        "a quorum needs {} of the {which} voters ({ids}), and {}. Nothing was changed. {remedy}",
        voters.len() / 2 + 1,
        silent.join(", and ")
    )
}

fn failure<H: Host>(error: RaftError<Types<H>, ClientWriteError<Types<H>>>) -> AdminError {
    match error {
        RaftError::Fatal(error) => AdminError::Stopped(error.to_string()),
        RaftError::APIError(ClientWriteError::ForwardToLeader(_)) => AdminError::NoLeader,
        RaftError::APIError(ClientWriteError::LogEntryDiscarded(_)) => AdminError::OutcomeUnknown,
        RaftError::APIError(ClientWriteError::ChangeMembershipError(ChangeMembershipError::InProgress(
            _,
        ))) => AdminError::InProgress,
        RaftError::APIError(error) => AdminError::Invalid(error.to_string()),
    }
}
