//! What a store really has of an item, and how far its own records are from that.

use crate::scenario::{DAY, Event, STORES, Scenario, Supply, TimedEvent};
use crate::setup::Mistake;

#[derive(Clone, Copy, Default)]
pub struct Shelf {
    pub units: i64,
    /// The units by which the store's own records are too high, through losses or miscounts, and through wrong deliveries.
    pub lost: i64,
    pub undelivered: i64,
    /// Under a set-up, the units on their way, and those that have arrived and await their paperwork.
    pub on_order: i64,
    pub unbooked: i64,
    /// The units that the ERP has beyond the centre's books.
    pub erp_surplus: i64,
    /// By [`Mistake`], the units that went wrong since the last count.
    pub blame: [i64; Mistake::ALL.len()],
}

impl Shelf {
    pub const fn on_record(self) -> i64 {
        self.units + self.lost + self.undelivered
    }

    /// Takes up to `wanted` units, even if they are reserved.
    pub fn take(&mut self, wanted: u64) -> i64 {
        let taken = self.units.min(wanted.cast_signed());
        self.units -= taken;
        taken
    }

    pub fn lose(&mut self, qty: u64) {
        let taken = self.take(qty);
        self.lost += taken;
        self.blame[Mistake::Loss as usize] += taken;
    }

    /// Returns the units that were ordered, and are booked.
    pub fn replenish(&mut self, &Supply { level, case, error }: &Supply) -> i64 {
        let ordered = ((level - self.on_record().max(0)).max(0) + case - 1) / case * case;
        if ordered > 0 {
            self.units += ordered + error * case;
            self.undelivered -= error * case;
            self.blame[Mistake::UnseenShortage as usize] += (error * case).abs();
        }
        ordered
    }

    pub const fn set_record(&mut self, counted: i64) {
        (self.lost, self.undelivered) = (counted - self.units, 0);
        // The ERP takes over the stores' counts.
        (self.erp_surplus, self.blame) = (0, [0; Mistake::ALL.len()]);
    }
}

/// Each store's shelves after the `events` that precede the ledger. Until then a store picks its own customers' orders, and counts in
/// rotation and after a short pick.
pub fn opening_shelves(scenario: Scenario, events: &[TimedEvent]) -> [Vec<Shelf>; STORES] {
    let mut stores = std::array::from_fn(|_| vec![Shelf::default(); scenario.items]);
    for (time, store, event) in events {
        let shelves = &mut stores[*store];
        match event {
            Event::WalkIn(basket) => {
                for &(item, qty) in basket {
                    shelves[item].take(qty);
                }
            }
            Event::Order { basket, .. } => {
                for &(item, qty) in basket {
                    let shelf = &mut shelves[item];
                    if shelf.on_record() >= qty.cast_signed() && shelf.take(qty) < qty.cast_signed() {
                        shelf.set_record(0);
                    }
                }
            }
            &Event::Loss { item, qty } => shelves[item].lose(qty),
            Event::Delivery(supplies) => {
                for (shelf, supply) in shelves.iter_mut().zip(supplies) {
                    shelf.replenish(supply);
                }
            }
            Event::Count => {
                for item in scenario.rotation(time.div_euclid(DAY), scenario.counts_per_day()) {
                    let shelf = &mut shelves[item];
                    shelf.set_record(shelf.units);
                }
            }
            Event::Pick { .. } | Event::Restock(_) | Event::Outage { .. } => {}
        }
    }
    // An opening stock cannot be negative.
    for shelf in stores.iter_mut().flatten().filter(|shelf| shelf.on_record() < 0) {
        shelf.set_record(0);
    }
    stores
}
