//! Sums up, by store and day, the promises that were kept and broken, the accuracy of counts, and losses. The node feeds it the ledger
//! for `GET /report`, and the simulation of promises checks it against simulated shelves. It does no I/O.

mod count_log;
mod day;
mod losses;
mod promises;
mod row_chain;
mod shortages;
mod store_day;
#[cfg(test)]
mod tests;
mod totals;
mod zone;

use std::ops::RangeInclusive;

use holdfast_api::Report;
use holdfast_model::{Movement, Record, Seq, StoreId};

pub use crate::count_log::{Count, CountLog};
pub use crate::day::Day;
use crate::losses::Losses;
use crate::promises::Promises;
use crate::totals::Totals;
pub use crate::zone::Zone;

/// The facts that a record does not carry. Only corrections, reversals and shortages need them.
pub trait Lookup {
    /// An earlier movement, unless it is trimmed.
    fn movement(&self, seq: Seq) -> Option<Movement>;
    /// The current backorder limit of a movement's row. It stands in where the record that set the limit is out of reach.
    fn backorder_limit(&self, movement: &Movement) -> u64;
}

/// The figures of the records that have been added so far.
#[derive(Default)]
pub struct Summary {
    totals: Totals,
    promises: Promises,
    losses: Losses,
}

impl Summary {
    /// Adds the next record of the ledger.
    pub fn add(&mut self, record: &Record, lookup: &impl Lookup) {
        match record {
            Record::Movement(movement) => {
                self.promises.note(movement, lookup);
                self.losses.add(movement, lookup, &mut self.totals);
            }
            Record::Order(event) => self.promises.settle(event, &mut self.totals),
        }
    }

    /// Reports on `stores`, or on all stores, by the days of UTC.
    #[must_use]
    pub fn report(&self, days: RangeInclusive<Day>, stores: Option<&[StoreId]>) -> Report {
        self.report_in(&Zone::UTC, days, stores)
    }

    /// Like [`Self::report`], by the days of `zone`.
    #[must_use]
    pub fn report_in(&self, zone: &Zone, days: RangeInclusive<Day>, stores: Option<&[StoreId]>) -> Report {
        self.totals.report(zone, days, stores)
    }
}
