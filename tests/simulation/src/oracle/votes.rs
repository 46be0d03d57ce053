//! One vote a term, kept over every crash; and none from a member that has lost what it may have acknowledged.

use std::collections::BTreeMap;

use holdfast_replica::NodeId;
use holdfast_replica::transport::message::{AppendResponse, Envelope, PeerRequest, PeerResponse};

/// What members have promised.
#[derive(Default)]
pub struct Votes {
    /// Whom a member voted for in a term.
    given: BTreeMap<(NodeId, u64), NodeId>,
    /// The highest term in which a member voted or followed.
    promised: BTreeMap<NodeId, u64>,
    /// Who has lost something, and the entry that must be applied before it may vote.
    damaged: BTreeMap<NodeId, u64>,
    /// Who led in a term, as followers were told.
    leaders: BTreeMap<u64, NodeId>,
}

impl Votes {
    /// A member has lost a part of its log.
    pub fn damaged(&mut self, member: NodeId, floor: u64) {
        let known = self.damaged.entry(member).or_default();
        *known = (*known).max(floor);
    }

    /// A member has applied an entry.
    pub fn caught_up(&mut self, member: NodeId, index: u64) {
        if self.damaged.get(&member).is_some_and(|floor| index >= *floor) {
            self.damaged.remove(&member);
        }
    }

    /// Whether anybody has lost something that is not made good.
    pub fn is_anybody_damaged(&self) -> bool {
        !self.damaged.is_empty()
    }

    /// A member sends a message.
    pub fn asks(&self, from: NodeId, envelope: &Envelope) -> Result<(), String> {
        match &envelope.ask {
            PeerRequest::Vote(_) => self.may_vote(from),
            _ => Ok(()),
        }
    }

    /// The highest term in which a member has voted or followed.
    pub fn promised(&self, member: NodeId) -> u64 {
        self.promised.get(&member).copied().unwrap_or_default()
    }

    /// A member has responded to a request, which it began to handle after it had promised the term `before`. Responses to
    /// concurrent requests may leave in any order, as a heartbeat's does before that of an append that waits for the disk.
    pub fn heard(
        &mut self,
        to: NodeId,
        before: u64,
        envelope: &Envelope,
        answer: &PeerResponse,
    ) -> Result<(), String> {
        match (&envelope.ask, answer) {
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
                "member {member} takes part in a vote, and has not made good its loss up to {floor}"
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
