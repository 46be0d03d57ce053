//! Attributes every correction of a row's records to the count that it belongs to. The report, the planner and the store agent use it.
//!
//! A count's difference is not final when it is booked: a late change explains part of it, and the withdrawal of another count adds to it.

use holdfast_api::{Movement, time};
use holdfast_model::UtcMillis;
use serde::{Deserialize, Serialize};

/// A count that has not been withdrawn.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Count {
    /// Its movement.
    pub seq: u64,
    /// When it was taken.
    pub at: UtcMillis,
    /// The units that it found beyond the records. It is negative if some were missing.
    pub difference: i64,
    is_book_entry: bool,
    /// It arrived after a later count that still stands, and so was never compared with the records.
    is_superseded: bool,
}

impl Count {
    /// Whether it compared the shelf with the records.
    #[must_use]
    pub const fn is_observation(&self) -> bool {
        !self.is_book_entry && !self.is_superseded
    }
}

/// The counts of one row, oldest first.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct CountLog(Vec<Count>);

impl CountLog {
    /// The counts, oldest first.
    #[must_use]
    pub fn counts(&self) -> &[Count] {
        &self.0
    }

    /// Drops the count at `position` to save memory.
    pub fn forget(&mut self, position: usize) -> Count {
        self.0.remove(position)
    }

    /// Adds a count, a withdrawal, or the correction for a late change that occurred at `changed_at`.
    ///
    /// `book` gets the old state of each affected count with -1, and its new state with 1. The result is the units that belong to a
    /// count which the log does not have.
    pub fn add(
        &mut self,
        movement: &Movement,
        changed_at: Option<UtcMillis>,
        mut book: impl FnMut(&Count, i64),
    ) -> i64 {
        if let Some(seq) = movement.reverses_seq {
            return self.withdraw(seq, movement.qty, book);
        }
        if movement.already_counted {
            let first = self.0.iter().position(|count| changed_at.is_some_and(|at| at <= count.at));
            return self.pass_on(first.unwrap_or(self.0.len()), movement.qty, book);
        }
        let at = time::parse(movement.occurred_at.as_ref().unwrap_or(&movement.at)).unwrap_or(UtcMillis(0));
        // Before model version 8, a count does not say whether it is superseded.
        let is_superseded = movement.superseded
            || (movement.counted.is_none()
                && !movement.has_agreed()
                && movement.qty == 0
                && self.0.last().is_some_and(|last| at < last.at));
        let count = Count {
            seq: movement.seq,
            at,
            difference: movement.qty,
            is_book_entry: movement.book_entry,
            is_superseded,
        };
        // Nor does such a count ever take effect.
        if is_superseded && !movement.superseded {
            return 0;
        }
        let position = if is_superseded {
            self.0.partition_point(|other| other.at <= at).min(self.0.len().saturating_sub(1))
        } else if movement.has_agreed() {
            self.0.partition_point(|other| other.at <= at)
        } else {
            self.0.len()
        };
        book(&count, 1);
        self.0.reserve_exact(1);
        self.0.insert(position, count);
        0
    }

    /// Like [`Self::add`], for a withdrawal of the count `seq` that changed the balance by `qty`.
    pub fn withdraw(&mut self, seq: u64, qty: i64, mut book: impl FnMut(&Count, i64)) -> i64 {
        let Some(position) = self.0.iter().position(|count| count.seq == seq) else { return qty };
        let withdrawn = self.0.remove(position);
        book(&withdrawn, -1);
        if withdrawn.is_superseded {
            return qty;
        }
        self.pass_on(position, withdrawn.difference.saturating_add(qty), book)
    }

    /// Makes the late count `seq` take effect at its own time, and takes its difference from the next count. `surplus` is the
    /// counted units, plus the goods that have moved since, less the current balance.
    pub(crate) fn place(&mut self, seq: u64, surplus: i64, mut book: impl FnMut(&Count, i64)) {
        let Some(position) = self.0.iter().position(|count| count.seq == seq) else { return };
        let Some((late, later)) = self.0[position..].split_first_mut() else { return };
        if later.iter().any(|count| !count.is_superseded) {
            let difference = later.iter().fold(surplus, |sum, count| sum.saturating_add(count.difference));
            book(late, -1);
            (late.difference, late.is_superseded) = (difference, false);
            book(late, 1);
            self.pass_on(position + 1, difference.saturating_neg(), book);
        }
    }

    /// Adds `units` to the first count in effect from `position` on, or else to the latest, on which the balance then rests.
    fn pass_on(&mut self, position: usize, units: i64, mut book: impl FnMut(&Count, i64)) -> i64 {
        let next = (position..self.0.len()).find(|&next| !self.0[next].is_superseded);
        let Some(heir) = next.or(self.0.len().checked_sub(1)) else { return units };
        let heir = &mut self.0[heir];
        book(heir, -1);
        (heir.difference, heir.is_superseded) = (heir.difference.saturating_add(units), false);
        book(heir, 1);
        0
    }
}
