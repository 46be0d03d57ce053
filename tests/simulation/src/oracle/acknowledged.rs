//! Checks that each acknowledged write is in the committed log exactly once, with the replies that the client received. A
//! command that the leader does not admit is not in the log, and splits its batch over several entries. Nor is a sold-out refusal.

use std::collections::BTreeMap;

use holdfast_model::{Applied, Entry, Reply, Request, Seq};

use super::committed::Committed;
use crate::scheduler::process::sim_nanos;
use crate::workloads::every_command::is_not_admitted;

/// One attempt of a client to write.
struct Attempt {
    /// When the client started the attempt, in nanoseconds of virtual time.
    began: u64,
    /// The highest log index that any client had observed when the attempt began.
    floor: u64,
    /// The number of its requests.
    requests: usize,
    /// The index of the last log entry with a part of the write, and the replies that applying it produced.
    place: Option<(u64, Vec<Reply>)>,
    /// The same for the rest of the write, if the leader refused that without an entry. The index is that of the state that it read.
    unlogged: Option<(u64, Vec<Reply>)>,
    /// Whether the client was told that the write was not applied.
    is_refused: bool,
}

/// All attempts, keyed by the unique actor name that their requests carry.
#[derive(Default)]
pub struct Attempts {
    all: BTreeMap<String, Attempt>,
    /// The index of the last log entry whose effect any client has observed.
    pub floor: u64,
}

impl Attempts {
    /// Records the start of an attempt.
    pub fn invoked(&mut self, actor: &str, requests: usize) {
        let attempt = Attempt {
            requests,
            began: sim_nanos(),
            floor: self.floor,
            place: None,
            unlogged: None,
            is_refused: false,
        };
        self.all.insert(actor.to_owned(), attempt);
    }

    /// The latest invocation time of the attempts in an entry. `None` if the entry has no client request.
    pub fn invoked_at(&self, entry: &Entry) -> Option<u64> {
        let actors = entry.requests.iter().filter_map(|request| request.actor.as_ref());
        actors.filter_map(|actor| self.all.get(actor.as_str())).map(|attempt| attempt.began).max()
    }

    /// Checks a committed entry. Each write in it must have been sent by a client, must not have been reported as rejected, and must
    /// come after every entry that clients had observed before the write began.
    pub fn committed(&mut self, index: u64, entry: &Entry, applied: &Applied) -> Result<(), String> {
        let mut replies = applied.replies.iter();
        for request in &entry.requests {
            let reply = replies.next().ok_or("a request has no reply")?.clone();
            let Some(actor) = &request.actor else { continue };
            let Some(attempt) = self.all.get_mut(actor.as_str()) else {
                return Err(format!("{actor} was committed but never sent"));
            };
            if attempt.is_refused {
                return Err(format!("{actor} was committed at {index}, but reported as not applied"));
            }
            if index <= attempt.floor {
                let floor = attempt.floor;
                return Err(format!(
                    "{actor} was committed at {index}, but began after {floor} had completed"
                ));
            }
            let (at, committed_replies) = attempt.place.get_or_insert((index, Vec::new()));
            if committed_replies.len() == attempt.requests {
                return Err(format!("{actor} was sent once, but committed at both {at} and {index}"));
            }
            *at = index;
            committed_replies.push(reply);
        }
        Ok(())
    }

    /// Checks that a refusal without an entry was read from a state that has every entry which clients had observed before it began.
    pub fn refused(&mut self, index: u64, requests: &[Request], applied: &Applied) -> Result<(), String> {
        let actor = requests.first().and_then(|request| request.actor.as_ref());
        let attempt =
            actor.and_then(|actor| self.all.get_mut(actor.as_str())).ok_or("a request was never sent")?;
        if index < attempt.floor {
            return Err(format!(
                "{actor:?} was refused at {index}, but began after {} had completed",
                attempt.floor
            ));
        }
        attempt.unlogged = Some((index, applied.replies.clone()));
        Ok(())
    }

    /// Checks that a write which was reported as not applied is absent from the committed log.
    pub fn not_applied(&mut self, actor: &str) -> Result<(), String> {
        let attempt = self.all.get_mut(actor).ok_or_else(|| format!("{actor} was never sent"))?;
        attempt.is_refused = true;
        match &attempt.place {
            Some((index, _)) => Err(format!("{actor} was committed at {index}, but reported as not applied")),
            None => Ok(()),
        }
    }

    /// Checks the replies that a client received against those from the oracle's replay of the committed log.
    pub fn acknowledged(
        &mut self,
        committed: &Committed,
        actor: &str,
        replies: &[Reply],
        applied_seq: Seq,
    ) -> Result<(), String> {
        let parts = || self.all.get(actor).into_iter().flat_map(|it| it.place.iter().chain(&it.unlogged));
        let Some(&(index, _)) = parts().next_back() else {
            return Err(format!("{actor} was acknowledged, but no member applied it"));
        };
        let expected = Vec::from_iter(parts().flat_map(|(_, replies)| replies));
        let logged = replies.iter().filter(|reply| !is_not_admitted(reply));
        if replies.len() != self.all[actor].requests || !logged.eq(expected.iter().copied()) {
            return Err(format!("{actor} received {replies:?} instead of {expected:?}"));
        }
        let made = committed.steps.get(&index).and_then(|step| step.applied.records.last());
        if made.is_some_and(|last| last.seq() > applied_seq) {
            return Err(format!("{actor} was acknowledged at {applied_seq}, but wrote later records"));
        }
        self.floor = self.floor.max(index);
        Ok(())
    }
}
