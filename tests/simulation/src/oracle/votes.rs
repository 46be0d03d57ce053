//! Checks Raft's election safety: one vote per member and term, across crashes, and none from a member that has lost acknowledged
//! data.

use std::collections::BTreeMap;

use holdfast_replica::NodeId;
use holdfast_replica::transport::message::{AppendResponse, Envelope, PeerRequest, PeerResponse};

/// The votes and terms observed in peer messages.
#[derive(Default)]
pub struct Votes {
    /// The candidate that each member voted for in each term.
    given: BTreeMap<(NodeId, u64), NodeId>,
    /// For each member, the highest Raft term in which it has voted or accepted a leader.
    promised: BTreeMap<NodeId, u64>,
    /// The members that have lost data, each with the index that it must apply before it may vote.
    damaged: BTreeMap<NodeId, u64>,
    /// The leader of each term, according to the appends that followers accepted.
    leaders: BTreeMap<u64, NodeId>,
}

impl Votes {
    /// Records that a member has lost log entries, and must not vote until it has applied `floor`.
    pub fn damaged(&mut self, member: NodeId, floor: u64) {
        let known = self.damaged.entry(member).or_default();
        *known = (*known).max(floor);
    }

    /// Lets a member that lost data vote again, once its applied `index` has reached the one recorded by [`Self::damaged`].
    pub fn caught_up(&mut self, member: NodeId, index: u64) {
        if self.damaged.get(&member).is_some_and(|floor| index >= *floor) {
            self.damaged.remove(&member);
        }
    }

    /// Whether any member has lost data and not caught up yet.
    pub fn is_anybody_damaged(&self) -> bool {
        !self.damaged.is_empty()
    }

    /// Checks that a member which requests a vote is allowed to take part in elections.
    pub fn request_sent(&self, from: NodeId, envelope: &Envelope) -> Result<(), String> {
        match &envelope.ask {
            PeerRequest::Vote(_) => self.may_vote(from),
            _ => Ok(()),
        }
    }

    /// The highest Raft term in which a member has voted or accepted a leader.
    pub fn promised(&self, member: NodeId) -> u64 {
        self.promised.get(&member).copied().unwrap_or_default()
    }

    /// Checks a member's response. `before` is the highest term that it had promised when the request arrived. Its current term would
    /// be too strict, because responses can be reordered: a heartbeat response can overtake an append response that waits for the disk.
    pub fn response_sent(
        &mut self,
        to: NodeId,
        before: u64,
        envelope: &Envelope,
        response: &PeerResponse,
    ) -> Result<(), String> {
        match (&envelope.ask, response) {
            (PeerRequest::Vote(ask), PeerResponse::Vote { granted: true, .. }) => {
                self.voted(to, ask.vote.term, ask.vote.node)?;
                self.promise(to, before, ask.vote.term)
            }
            (
                PeerRequest::Append(append),
                PeerResponse::Append(AppendResponse::Success | AppendResponse::Partial(_)),
            ) => {
                let leader = *self.leaders.entry(append.vote.term).or_insert(append.vote.node);
                if leader != append.vote.node {
                    let (other, term) = (append.vote.node, append.vote.term);
                    return Err(format!("members {leader} and {other} both lead in term {term}"));
                }
                self.promise(to, before, append.vote.term)
            }
            _ => Ok(()),
        }
    }

    fn voted(&mut self, voter: NodeId, term: u64, candidate: NodeId) -> Result<(), String> {
        self.may_vote(voter)?;
        let given = *self.given.entry((voter, term)).or_insert(candidate);
        if given != candidate {
            return Err(format!("member {voter} voted for {given} and for {candidate} in term {term}"));
        }
        Ok(())
    }

    fn may_vote(&self, member: NodeId) -> Result<(), String> {
        match self.damaged.get(&member) {
            None => Ok(()),
            Some(floor) => Err(format!(
                "member {member} takes part in an election before recovering its log up to {floor}"
            )),
        }
    }

    fn promise(&mut self, member: NodeId, before: u64, term: u64) -> Result<(), String> {
        if term < before {
            return Err(format!("member {member} follows term {term} after it had promised {before}"));
        }
        let promised = self.promised.entry(member).or_default();
        *promised = term.max(*promised);
        Ok(())
    }
}
