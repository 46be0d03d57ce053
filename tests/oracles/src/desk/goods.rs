//! The goods on the shelves and on their way, and the promises that they can bear.

use super::operation::{Activity, DeliveryNews, Product, Purchase, Verdict};
use super::{CASE, Delivery, Desk, Order, SHELVES, STORES, Units, agree};

impl Desk {
    /// The units on a shelf less those that open orders need. It is negative while orders wait.
    pub(super) fn unpromised(&self, shelf: usize) -> i64 {
        self.shelves[shelf].units - self.orders.values().map(|it| it.open[shelf]).sum::<u64>().cast_signed()
    }

    /// The units on their way to a shelf whose due time `fits`.
    pub(super) fn incoming(&self, shelf: usize, fits: impl Fn(Option<i64>) -> bool) -> i64 {
        let deliveries = self.deliveries.values().filter(|it| it.shelf == shelf && fits(it.due_ms));
        deliveries.map(|it| it.in_transit.cast_signed()).sum()
    }

    /// The units that can still be promised to a customer who waits until `until_ms`. Nobody can rely on a late delivery.
    pub(super) fn promisable(&self, shelf: usize, until_ms: Option<i64>) -> i64 {
        let is_in_time = |due: Option<i64>| due >= Some(self.now_ms) && due <= until_ms;
        self.unpromised(shelf) + self.incoming(shelf, is_in_time)
    }

    pub(super) fn can_promise(&self, units: Units, until_ms: Option<i64>) -> bool {
        (0..SHELVES).all(|shelf| units[shelf].cast_signed() <= self.promisable(shelf, until_ms).max(0))
    }

    pub(super) fn place(&mut self, id: u64, purchase: Purchase, verdict: Verdict) -> Result<(), String> {
        let Purchase { store, product, qty, accept_until_ms, .. } = purchase;
        let stores = (0..STORES).filter(|other| store.is_none_or(|store| store == *other));
        let choices: Vec<Units> = stores.map(|store| product.units(store, qty)).collect();
        let has_choice = |until_ms| choices.iter().any(|units| self.can_promise(*units, until_ms));
        let Verdict::Accepted(open) = verdict else {
            agree(has_choice(accept_until_ms), false)?;
            if let (Some(units), Product::Item(_)) = (choices.first().filter(|_| store.is_some()), product) {
                let is_presold = |shelf: usize| {
                    let due = self.promisable(shelf, accept_until_ms) - self.unpromised(shelf);
                    units[shelf] > 0 && due >= qty.cast_signed()
                };
                self.note("desk: pre-sold delivery refused", (0..SHELVES).any(is_presold));
            }
            return Ok(());
        };
        if !choices.contains(&open) {
            return Err(format!("{open:?} is not the whole product from one of its stores"));
        }
        if !self.can_promise(open, accept_until_ms) {
            return Err(format!("{open:?} has units that are promised twice"));
        }
        let is_preorder = !self.can_promise(open, None);
        if is_preorder && has_choice(None) {
            return Err(format!("{open:?} waits for a delivery, although a store has the goods"));
        }
        self.note("desk: pre-order", is_preorder);
        self.note("desk: kit pre-ordered", is_preorder && product == Product::Kit);
        self.note("desk: kit from a group", store.is_none() && product == Product::Kit);
        self.orders
            .insert(id, Order { open, queued: [self.turn; SHELVES], placed: self.turn, ..Order::default() });
        Ok(())
    }

    pub(super) fn act_on_delivery(
        &mut self,
        id: u64,
        news: DeliveryNews,
        is_accepted: bool,
    ) -> Result<(), String> {
        let delivery = self.deliveries.get_mut(&id).expect("the delivery was chosen from the map");
        let (shelf, is_open) = (&mut self.shelves[delivery.shelf], delivery.in_transit > 0);
        let is_possible = match news {
            DeliveryNews::Redated(_) | DeliveryNews::Short => is_open,
            DeliveryNews::Arrived { qty, allows_excess } => {
                !delivery.is_called_off && (allows_excess || qty <= delivery.in_transit)
            }
            DeliveryNews::Cancelled => is_open && !delivery.has_arrived,
        };
        if !agree(is_possible, is_accepted)? {
            return Ok(());
        }
        let (situation, has_occurred) = match news {
            DeliveryNews::Redated(due_ms) => {
                delivery.due_ms = due_ms;
                shelf.has_setback |= due_ms.is_none();
                ("desk: delivery re-dated", true)
            }
            DeliveryNews::Arrived { qty, .. } => {
                let has_excess = qty > delivery.in_transit;
                (delivery.in_transit, delivery.has_arrived) = (delivery.in_transit.saturating_sub(qty), true);
                shelf.units += qty.cast_signed();
                ("desk: delivery with excess", has_excess)
            }
            DeliveryNews::Short => {
                (delivery.in_transit, shelf.has_setback) = (0, true);
                ("desk: delivery short", true)
            }
            DeliveryNews::Cancelled => {
                (delivery.in_transit, delivery.is_called_off, shelf.has_setback) = (0, true, true);
                ("desk: delivery cancelled", true)
            }
        };
        self.note(situation, has_occurred);
        Ok(())
    }

    pub(super) fn act_in_store(
        &mut self,
        id: u64,
        activity: Activity,
        is_accepted: bool,
    ) -> Result<(), String> {
        let is_possible = match activity {
            Activity::PutSpare { takes_used_code } => !takes_used_code,
            Activity::DeleteSpare => self.has_spare_entry,
            Activity::Expect { .. } | Activity::Scan { .. } | Activity::CountedReceipt { .. } => true,
        };
        if !agree(is_possible, is_accepted)? {
            return Ok(());
        }
        match activity {
            Activity::Expect { shelf, qty, due_ms } => {
                let delivery =
                    Delivery { shelf, in_transit: qty, due_ms, has_arrived: false, is_called_off: false };
                self.deliveries.insert(id, delivery);
            }
            Activity::Scan { store, product, scans } => {
                let (qty, situation) = match product {
                    Product::Item(_) => (scans * CASE, "desk: case scanned"),
                    Product::Kit => (scans, "desk: kit scanned"),
                };
                for (shelf, sold) in self.shelves.iter_mut().zip(product.units(store, qty)) {
                    shelf.units -= sold.cast_signed();
                    shelf.has_setback |= sold > 0;
                }
                self.note(situation, true);
            }
            Activity::CountedReceipt { .. } => self.note("desk: receipt that a count includes", true),
            Activity::PutSpare { .. } | Activity::DeleteSpare => {
                self.has_spare_entry = !matches!(activity, Activity::DeleteSpare);
                self.note("desk: catalog changed", true);
            }
        }
        Ok(())
    }
}
