//! Deletes the oldest ledger records on every member.

use crate::commands::prelude::*;

pub struct TrimLedger {
    /// The oldest record to keep.
    pub before: Seq,
}

impl<'a> Handler<'a> for TrimLedger {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, _: &Context<'_>) -> Decision {
        let before = self.before;
        let last = state.clock.last_seq;
        if before > last.next() {
            return Err(Refusal::SeqAhead { last });
        }
        if before > state.clock.ledger_start {
            state.clock.ledger_start = before;
            step.trim_before = Some(before);
            if state.rules().timed_facts {
                state.timeline.note_trim(&mut state.sums.keys, state.clock.utc().0);
            }
        }
        Ok(Success::applied(Outcome::Trimmed(state.clock.ledger_start)))
    }
}
