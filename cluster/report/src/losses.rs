//! Counts, and the units that left a store without being sold.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};

use holdfast_model::{Movement, MovementKind, Reason, StoreId, UtcMillis};

use crate::day::occurred;
use crate::totals::Totals;
use crate::{Day, Lookup};

/// Enough for a row that is counted daily and a store that reports two weeks late.
const KEPT_COUNTS: usize = 16;

/// A count. A sale that is reported later can still explain its difference.
#[derive(Clone, Copy)]
struct Count {
    at: UtcMillis,
    difference: i64,
}

impl Count {
    /// Adds the count to its day with a `sign` of 1, and takes it out with -1.
    fn book(self, totals: &mut Totals, store: &StoreId, sign: i64) {
        let day = totals.of(store, Day::of(self.at));
        day.figures.counts += sign;
        day.figures.exact_counts += sign * i64::from(self.difference == 0);
        day.figures.found_units = day.figures.found_units.saturating_add(sign * self.difference.max(0));
        day.lose("missing at a count", -sign * self.difference.min(0));
    }
}

#[derive(Default)]
pub struct Losses {
    /// The last counts of each row, oldest first. The key is a hash of the row's ids, which would take more memory than the rest.
    counts: HashMap<u64, Vec<Count>>,
    hasher: RandomState,
}

impl Losses {
    pub fn add(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        if movement.kind == MovementKind::Counted || movement.withdraws_count() {
            return self.count(movement, lookup, totals);
        }
        match movement.reversal() {
            None => book_loss(movement, totals, 1),
            Some(reversal) if matches!(reversal.kind, MovementKind::Adjusted | MovementKind::WrittenOff) => {
                if let Some(original) = lookup.movement(reversal.of) {
                    book_loss(&original, totals, -1);
                }
            }
            Some(_) => {}
        }
    }

    fn count(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        let store = &movement.store;
        let counts = self.counts.entry(self.hasher.hash_one((store, &movement.item))).or_default();
        if movement.withdraws_count() {
            if let Some(withdrawn) = counts.pop_if(|count| count.at == occurred(movement)) {
                withdrawn.book(totals, store, -1);
            }
        } else if movement.is_already_counted_correction() {
            // The late change explains the first count after it. If that may have been dropped, no other must take the blame.
            let first = lookup
                .movement(movement.prev_seq)
                .map(|change| counts.partition_point(|count| count.at < occurred(&change)));
            let first = first.filter(|&first| first > 0 || counts.len() < KEPT_COUNTS);
            if let Some(count) = first.and_then(|first| counts.get_mut(first)) {
                count.book(totals, store, -1);
                count.difference = count.difference.saturating_add(movement.qty);
                count.book(totals, store, 1);
            }
        } else if movement.qty != 0 || counts.last().is_none_or(|count| count.at <= occurred(movement)) {
            // A superseded count is booked with a difference of 0, which says nothing about the records.
            let count = Count { at: occurred(movement), difference: movement.qty };
            count.book(totals, store, 1);
            if counts.len() == KEPT_COUNTS {
                counts.remove(0);
            }
            counts.reserve_exact(1);
            counts.push(count);
        }
    }
}

fn book_loss(movement: &Movement, totals: &mut Totals, sign: i64) {
    let stated = movement.reason.as_ref().map_or("other", Reason::as_str);
    let (reason, units) = match movement.kind {
        MovementKind::Adjusted if movement.qty < 0 => (stated, -movement.qty),
        MovementKind::WrittenOff => (stated, movement.qty),
        MovementKind::Shortfall => ("lost in transit", movement.qty),
        _ => return,
    };
    totals.of(&movement.store, Day::of(occurred(movement))).lose(reason, sign * units);
}
