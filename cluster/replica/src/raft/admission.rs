//! Runs the model's [`Admission`] for each log entry that the proposer builds, and tracks the entries in flight for it.

use std::sync::{Arc, Weak};

use holdfast_model::{Admission, ArchiveLookup, ClusterTime, Footprint, MAX_ENTRY_WORK, Verdict};

use crate::raft::proposal_queue::{ProposalResult, Queue, QueuedCommands};
use crate::storage::applied_state::State;

/// An entry with more work is not pipelined with the next, so that members handle heartbeats between the two.
const MAX_PIPELINED_WORK: u64 = MAX_ENTRY_WORK / 2;

/// The time that may pass between the admission of an entry and its timestamp, which follows at once.
const STAMP_MARGIN_MS: u64 = 100;

#[derive(Default)]
pub struct EntryAdmission {
    /// Each entry with its work. A member may apply all of them without a pause.
    in_flight: Vec<(Weak<Footprint>, u64)>,
    must_drain: bool,
}

impl EntryAdmission {
    /// Whether the next entry should wait until those in flight have been applied.
    pub const fn must_drain(&self) -> bool {
        self.must_drain
    }

    /// Leaves in `callers` the commands that go into the entry. The others are refused, deferred or returned to `queue`. The entry
    /// counts as in flight until the result is dropped.
    pub fn run(
        &mut self,
        state: &State,
        queue: &Queue,
        callers: &mut Vec<QueuedCommands>,
        lookup: Option<&ArchiveLookup>,
        now: ClusterTime,
    ) -> Arc<Footprint> {
        // This precedes the read of the state, so that an entry that is applied meanwhile is counted twice rather than missed.
        let in_flight: Vec<_> = self.in_flight.iter().filter_map(|(entry, _)| entry.upgrade()).collect();
        let (cut, work, footprint) = state.look(|at| {
            let mut admission =
                Admission::new(&at.inventory, lookup, &in_flight).stamped_by(now.plus(STAMP_MARGIN_MS));
            let cut = callers.iter().enumerate().find_map(|(position, caller)| {
                let verdict = admission.admit(&caller.requests);
                (verdict != Verdict::Admit(caller.commands())).then_some((position, verdict))
            });
            (cut, admission.work(), Arc::new(admission.into_footprint()))
        });
        self.in_flight.retain(|(entry, _)| entry.strong_count() > 0);
        self.in_flight.push((Arc::downgrade(&footprint), work));
        let work_in_flight: u64 = self.in_flight.iter().map(|(_, work)| work).sum();
        self.must_drain = cut.is_some() || work > MAX_PIPELINED_WORK || work_in_flight > MAX_ENTRY_WORK;
        if let Some((position, verdict)) = cut {
            let mut waiting = callers.split_off(position);
            if let Verdict::Admit(commands @ 1..) = verdict {
                waiting[0].defer_after(commands);
                callers.push(waiting.remove(0));
            } else if let Verdict::Refuse(refusals) = verdict {
                let requests = std::mem::take(&mut waiting[0].requests);
                waiting.remove(0).settle(ProposalResult::Refused(refusals, requests));
            }
            queue.put_back(waiting);
        }
        footprint
    }
}
