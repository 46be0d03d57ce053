//! Sums up, by store and day, the promises that were kept and broken, the accuracy of counts, and losses. It also explains a store's
//! stock by its movements. The node feeds it the ledger for `GET /report`, and the simulation of promises checks it against
//! simulated shelves. It does no I/O.

pub mod books;
pub mod count_list;
mod count_log;
mod day;
mod losses;
pub mod lots;
mod promises;
mod row_chain;
mod row_counts;
mod shortages;
mod store_day;
#[cfg(test)]
mod tests;
mod totals;
mod valuation;
mod zone;

use std::ops::RangeInclusive;

use holdfast_api::Report;
use holdfast_model::{Movement, MovementKind, Record, Seq, StoreId};

pub use crate::count_log::{Count, CountLog};
pub use crate::day::Day;
use crate::losses::Losses;
pub use crate::promises::PromisedLines;
use crate::promises::Promises;
pub use crate::store_day::StoreDay;
pub use crate::totals::ReportBuilder;
use crate::totals::Totals;
pub use crate::zone::Zone;

/// The facts that a record does not carry. Only corrections, reversals and shortages need them.
pub trait Lookup {
    /// An earlier movement, unless it is trimmed.
    fn movement(&self, seq: Seq) -> Option<Movement>;
    /// The current backorder limit of a movement's row. It stands in where the record that set the limit is out of reach.
    fn backorder_limit(&self, movement: &Movement) -> u64;

    /// Whether an item is weighed or measured.
    fn is_measured(&self, _item: &holdfast_model::ItemId) -> bool {
        false
    }

    /// An item's conversion from whole numbers to a unit, if it has had one.
    fn conversion(&self, _item: &holdfast_model::ItemId) -> Option<holdfast_model::UnitConversion> {
        None
    }

    /// The time of the oldest record, if earlier ones are trimmed.
    fn trimmed_until(&self) -> Option<holdfast_model::UtcMillis> {
        None
    }

    /// An order as [`Summary::take_changes`] has last returned it.
    fn saved_order(&self, _order: holdfast_model::OrderId) -> Option<PromisedLines> {
        None
    }
}

/// A summary's changes since it was last saved.
pub struct Changes {
    /// The figures to add to those of each store and day.
    pub days: Vec<(StoreId, Day, StoreDay)>,
    /// The orders to replace, with `None` for those to delete.
    pub orders: Vec<(holdfast_model::OrderId, Option<PromisedLines>)>,
}

/// The figures of the records that have been added since the last [`Self::take_changes`].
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
                self.add_sale(movement, lookup);
            }
            Record::Order(event) => self.promises.settle(event, lookup, &mut self.totals),
        }
    }

    fn add_sale(&mut self, movement: &Movement, lookup: &impl Lookup) {
        let kind = movement.reversal().map_or(movement.kind, |reversal| reversal.kind);
        if matches!(kind, MovementKind::Sold | MovementKind::Confirmed) && !movement.is_of_negative_balance()
        {
            let units = -movement.goods_moved();
            let items =
                if units.abs() > 1 && lookup.is_measured(&movement.item) { units.signum() } else { units };
            self.totals.add(&movement.store, day::occurred(movement), store_day::Figure::SOLD_ITEMS, items);
        }
    }

    /// Takes the figures and the orders out of the summary, for the caller to save.
    pub fn take_changes(&mut self) -> Changes {
        Changes {
            days: std::mem::take(&mut self.totals).into_days().collect(),
            orders: self.promises.take_orders(),
        }
    }

    /// The state that must be saved besides the changes, because the last record may be in the middle of a command.
    #[must_use]
    pub fn pending(&self) -> Vec<u8> {
        self.promises.pending()
    }

    /// Continues a summary that was saved. Returns `None` unless `pending` comes from [`Self::pending`].
    #[must_use]
    pub fn resume(pending: &[u8]) -> Option<Self> {
        Some(Self { promises: Promises::resume(pending)?, ..Self::default() })
    }

    /// Adds the figures of `stores`, or of all stores, to a report.
    pub fn add_to(&self, builder: &mut ReportBuilder<'_>, stores: Option<&[StoreId]>) {
        self.totals.add_to(builder, stores);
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
