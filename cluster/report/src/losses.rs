//! Counts, and the units that left a store without being sold.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};

use holdfast_model::{Movement, MovementKind, Reason, Seq, StoreId, UtcMillis};

use crate::day::occurred;
use crate::totals::Totals;
use crate::{Day, Lookup};

/// A row's latest count. A sale that is reported later can still explain its difference.
#[derive(Clone, Copy)]
struct Count {
    seq: Seq,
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
    /// The last two counts of each row, the latest first. The key is a hash of the row's ids, which would take more memory than the rest.
    counts: HashMap<u64, [Option<Count>; 2]>,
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
        let [latest, previous] =
            self.counts.entry(self.hasher.hash_one((store, &movement.item))).or_default();
        if let Some(reversal) = movement.reversal() {
            if let Some(withdrawn) = latest.take_if(|count| count.seq == reversal.of) {
                withdrawn.book(totals, store, -1);
                *latest = previous.take();
            }
        } else if movement.is_already_counted_correction() {
            // The late change explains the first count after it.
            let is_after_change = |count: &&mut Count| {
                lookup.movement(movement.prev_seq).is_some_and(|change| occurred(&change) <= count.at)
            };
            if let Some(count) = previous.as_mut().filter(is_after_change).or(latest.as_mut()) {
                count.book(totals, store, -1);
                count.difference = count.difference.saturating_add(movement.qty);
                count.book(totals, store, 1);
            }
        } else if movement.qty != 0 || latest.is_none_or(|count| count.at <= occurred(movement)) {
            // A superseded count is booked with a difference of 0, which says nothing about the records.
            let count = Count { seq: movement.seq, at: occurred(movement), difference: movement.qty };
            count.book(totals, store, 1);
            *previous = latest.replace(count);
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
