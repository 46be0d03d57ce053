//! Finds the time up to which a row's book entries are its opening stock, because nothing that stands precedes them.

use std::collections::BTreeSet;

use holdfast_model::{Movement, MovementKind, Seq, UtcMillis};

use crate::day::occurred;
use crate::{Count, Lookup};

/// An import or an undo restates a row's opening stock with a count at this time, which precedes all other changes.
pub const OPENING_TIME: UtcMillis = UtcMillis(0);

/// The most movements from before a period that are read for one row. The first count or change among them ends the search.
const MAX_EARLIER_MOVEMENTS: usize = 100;

/// The start of a row's history. It takes the row's movements newest first.
#[derive(Default)]
pub struct Opening {
    /// The latest time at which a count precedes all that was read.
    until: Option<UtcMillis>,
    reversed: BTreeSet<Seq>,
    /// The units with which the row was created, after any restatements.
    created_units: i64,
    creation: Option<Seq>,
}

impl Opening {
    pub fn add(&mut self, movement: &Movement) {
        self.reversed.extend(movement.reversal().map(|reversal| reversal.of));
        let stands = movement.reversal().is_none() && !self.reversed.remove(&movement.seq);
        if self.creation.is_some() || !stands || movement.is_already_counted_correction() {
            return;
        }
        let at = occurred(movement);
        // At equal times a count follows a change, and restates another count.
        let before = UtcMillis(at.0.saturating_sub(1));
        let until = match movement.kind {
            MovementKind::Created => {
                self.creation = Some(movement.seq);
                (self.created_units.saturating_add(movement.qty) != 0).then_some(before)
            }
            MovementKind::Counted if at == OPENING_TIME => {
                self.created_units = self.created_units.saturating_add(movement.qty);
                None
            }
            MovementKind::Counted => Some(at),
            _ => (movement.goods_moved() != 0).then_some(before),
        };
        self.until = self.until.into_iter().chain(until).min();
    }

    /// Reads on from `unread` until the row's creation, or until something precedes the period that begins at `start`.
    pub fn complete(&mut self, mut unread: Seq, start: UtcMillis, lookup: &impl Lookup) {
        for _ in 0..MAX_EARLIER_MOVEMENTS {
            if self.creation.is_some() || self.until.is_some_and(|until| until < start) {
                return;
            }
            let Some(earlier) = lookup.movement(unread) else { return };
            self.add(&earlier);
            unread = earlier.prev_seq;
        }
    }

    pub fn includes(&self, count: &Count) -> bool {
        self.creation.is_some_and(|creation| creation.0 < count.seq)
            && self.until.is_none_or(|until| count.at <= until)
    }
}
