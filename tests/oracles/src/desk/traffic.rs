//! Draws the desk's next operation. Most are possible when they are drawn, and some ask for too much.

use fastrand::Rng;

use super::operation::{Action, Activity, DeliveryNews, Operation, Product, Purchase};
use super::{CASE, Desk, ITEMS, Order, SHELVES, STORES, Stage};

/// The latest due time of a delivery, from now. A simulated cluster runs for about as long, so some deliveries become late.
const HORIZON_MS: i64 = 30_000;
/// The time to pay for an order that can expire.
const TTL_MS: u64 = 2_000;
/// All amounts are small multiples of this, in minor units.
const COIN: u64 = 500;

impl Desk {
    pub(super) fn draw(&self, rng: &mut Rng) -> Operation {
        loop {
            let operation = match rng.u8(0..100) {
                0..18 => Some(Operation::Place(self.draw_purchase(rng))),
                18..36 => self.draw_activity(rng).map(Operation::InStore),
                36..46 => self.draw_news(rng),
                _ => self
                    .draw_order(rng)
                    .and_then(|id| Some(Operation::OnOrder(id, self.draw_action(&self.orders[&id], rng)?))),
            };
            if let Some(operation) = operation {
                return operation;
            }
        }
    }

    fn draw_time(&self, rng: &mut Rng) -> Option<i64> {
        (rng.u8(0..8) > 0).then(|| self.now_ms + rng.i64(0..HORIZON_MS))
    }

    fn draw_patience(&self, rng: &mut Rng) -> Option<i64> {
        self.draw_time(rng).map(|time| time + HORIZON_MS / 2)
    }

    fn draw_purchase(&self, rng: &mut Rng) -> Purchase {
        Purchase {
            store: rng.bool().then(|| rng.usize(0..STORES)),
            product: draw_product(rng),
            qty: rng.u64(1..=4),
            accept_until_ms: self.draw_patience(rng),
            ttl_ms: (rng.u8(0..4) == 0).then_some(TTL_MS),
        }
    }

    fn draw_activity(&self, rng: &mut Rng) -> Option<Activity> {
        let (shelf, qty) = (rng.usize(0..SHELVES), rng.u64(2..=8));
        Some(match rng.u8(0..18) {
            0..9 => Activity::Expect { shelf, qty, due_ms: self.draw_time(rng) },
            9..13 => {
                let (store, product) = (shelf / ITEMS, draw_product(rng));
                let units = product.units(store, if product == Product::Kit { 1 } else { CASE });
                self.has_goods(units).then_some(Activity::Scan { store, product, scans: 1 })?
            }
            13..15 => Activity::CountedReceipt { shelf, qty },
            15..17 => Activity::PutSpare { takes_used_code: rng.bool() },
            _ => Activity::DeleteSpare,
        })
    }

    fn has_goods(&self, units: super::Units) -> bool {
        self.shelves.iter().zip(units).all(|(shelf, qty)| qty == 0 || qty.cast_signed() <= shelf.units)
    }

    fn draw_news(&self, rng: &mut Rng) -> Option<Operation> {
        let takes_any = rng.u8(0..4) == 0;
        let deliveries: Vec<_> =
            self.deliveries.iter().filter(|(_, it)| takes_any || it.in_transit > 0).collect();
        let (&id, delivery) = rng.choice(deliveries)?;
        let news = match rng.u8(0..10) {
            0..4 => DeliveryNews::Redated(self.draw_time(rng)),
            4..6 => DeliveryNews::Arrived { qty: rng.u64(1..=delivery.in_transit + 1), allows_excess: false },
            6..8 => DeliveryNews::Arrived { qty: delivery.in_transit + rng.u64(1..=2), allows_excess: true },
            8 => DeliveryNews::Short,
            _ => DeliveryNews::Cancelled,
        };
        Some(Operation::OnDelivery(id, news))
    }

    /// One of the newest orders that are open or unpaid, so that an order sees several operations. Sometimes it is any order.
    fn draw_order(&self, rng: &mut Rng) -> Option<u64> {
        let takes_any = rng.u8(0..6) == 0;
        let is_unfinished =
            |it: &Order| it.stage != Stage::Abandoned && !(it.stage == Stage::Fulfilled && it.is_paid);
        let ids =
            self.orders.iter().rev().filter(|(_, it)| takes_any || is_unfinished(it)).map(|(id, _)| *id);
        rng.choice(ids.take(if takes_any { usize::MAX } else { 4 }).collect::<Vec<_>>())
    }

    fn draw_action(&self, order: &Order, rng: &mut Rng) -> Option<Action> {
        let shelves: Vec<usize> = (0..SHELVES).filter(|&shelf| order.open[shelf] > 0).collect();
        let shelf = rng.choice(shelves).unwrap_or_default();
        let part = rng.bool().then(|| (shelf, rng.u64(1..=order.open[shelf].max(1))));
        let amount = rng.u64(1..=4) * COIN;
        let choice = if order.stage == Stage::Placed && rng.bool() { rng.u8(0..7) } else { rng.u8(0..24) };
        Some(match choice {
            0..2 => Action::Commit,
            2..4 => Action::Pay { amount, is_deposit: true },
            4..7 => Action::Pay { amount, is_deposit: false },
            7..9 => Action::Cancel { part, amount: None, is_waived: true },
            9..12 => Action::Cancel { part, amount: part.map(|_| amount), is_waived: false },
            12..17 => {
                let (mut open, mut forced) = (order.open, None);
                let other = match rng.u8(0..5) {
                    // Weighed goods come to a little more than was ordered.
                    0..2 => *forced.insert(shelf),
                    2 => rng.usize(0..SHELVES),
                    _ => {
                        open[shelf] = 0;
                        shelf / ITEMS * ITEMS + (shelf + 1) % ITEMS
                    }
                };
                open[other] += rng.u64(1..=2);
                let refund = (rng.u8(0..4) == 0).then_some(amount);
                Action::Edit { open, forced, accept_until_ms: self.draw_patience(rng), refund }
            }
            17 => Action::Pick(Some((shelf, 0))),
            _ => {
                let units = part.map_or(order.open, |(shelf, qty)| {
                    Product::Item(shelf % ITEMS).units(shelf / ITEMS, qty)
                });
                self.has_goods(units).then_some(if choice < 21 {
                    Action::Pick(part)
                } else {
                    Action::HandOver(part)
                })?
            }
        })
    }
}

fn draw_product(rng: &mut Rng) -> Product {
    if rng.u8(0..3) == 0 { Product::Kit } else { Product::Item(rng.usize(0..ITEMS)) }
}
