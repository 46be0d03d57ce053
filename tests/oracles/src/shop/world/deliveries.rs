//! The goods on their way to a shelf, from a supplier or from another store.

use super::Shop;
use super::act::{DeliveryAct, Shipment};

#[derive(Debug)]
pub struct Delivery {
    pub shipment: Shipment,
    pub in_transit: u64,
    pub arrived: u64,
    /// The units from another store that were given up at the close, and can still turn up.
    pub lost: u64,
    pub is_cancelled: bool,
    pub shares_reference: bool,
    /// The arrived units that each reporter has kept quiet about.
    pub untold: [u64; 3],
    /// The units in transit that Holdfast showed last.
    pub shown: u64,
}

impl Delivery {
    /// Whether no reporter has told everything.
    pub fn has_gap(&self) -> bool {
        !self.untold.contains(&0)
    }
}

impl Shop {
    /// The intact units on their way to a shelf whose due time `fits`.
    pub(super) fn incoming(&self, shelf: usize, fits: &dyn Fn(Option<i64>) -> bool) -> i64 {
        let counts = |it: &Shipment| it.to == shelf && it.block.is_none() && fits(it.due_ms);
        self.deliveries.values().filter(|it| counts(&it.shipment)).map(|it| it.in_transit.cast_signed()).sum()
    }

    pub(super) fn ship(&mut self, id: u64, shipment: Shipment) {
        let Shipment { from, block, qty, reference, .. } = shipment;
        if let Some(block) = block {
            self.take_from_bin(block, qty);
        }
        if let Some(from) = from {
            self.shelves[from].units -= qty.cast_signed();
            self.shelves[from].totals.transferred_out += qty;
        }
        if let Some(first) = self.deliveries.get_mut(&reference) {
            first.shares_reference = true;
            self.situations.note("shared reference", first.in_transit > 0);
        }
        let shares_reference = reference != id;
        self.deliveries.insert(
            id,
            Delivery {
                shipment,
                in_transit: qty,
                arrived: 0,
                lost: 0,
                is_cancelled: false,
                shares_reference,
                untold: [0; 3],
                shown: qty,
            },
        );
    }

    pub(super) fn act_on_delivery(&mut self, id: u64, act: DeliveryAct) {
        let delivery = self.deliveries.get_mut(&id).expect("the delivery exists");
        let Shipment { from, block, to, .. } = delivery.shipment;
        let shelf = &mut self.shelves[to];
        match act {
            DeliveryAct::Arrive { qty, .. } => {
                let qty = qty.unwrap_or(delivery.in_transit);
                self.situations.note("shipment arrived", true);
                self.situations.note("delivery with excess", qty > delivery.in_transit);
                delivery.lost = delivery.lost.saturating_sub(qty);
                delivery.in_transit = delivery.in_transit.saturating_sub(qty);
                delivery.arrived += qty;
                if from.is_some() {
                    shelf.units += qty.cast_signed();
                    shelf.totals.transferred_in += qty;
                } else {
                    shelf.receive(qty);
                }
                if block.is_some() {
                    shelf.quarantined += qty;
                    shelf.has_mixed_queue = true;
                }
            }
            DeliveryAct::Redate(due_ms) => {
                delivery.shipment.due_ms = due_ms;
                shelf.has_setback |= due_ms.is_none();
                self.situations.note("delivery re-dated", true);
            }
            DeliveryAct::Close => {
                delivery.lost +=
                    if self.is_at_version_10 || from.is_none() { 0 } else { delivery.in_transit };
                delivery.in_transit = 0;
                shelf.has_setback = true;
                self.situations.note("delivery short", true);
            }
            DeliveryAct::Cancel => {
                let qty = std::mem::take(&mut delivery.in_transit);
                delivery.is_cancelled = true;
                shelf.has_setback = true;
                if let Some(from) = from {
                    self.shelves[from].units += qty.cast_signed();
                    self.shelves[from].totals.transferred_in += qty;
                }
                self.situations.note("delivery cancelled", true);
            }
        }
    }
}
