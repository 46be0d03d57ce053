//! A simulated order desk, which promises goods that are on the shelf or on their way, and takes money for them. It covers pre-orders,
//! kits, deposits, cash on delivery, chargebacks, edits and picks.
//!
//! Goods and money move when Holdfast commits an operation, so every entry can be judged, even if its operations were drawn from an
//! outdated state. Only [`adapter`], `requests` and [`driver`] import from Holdfast. The cluster simulation uses the desk through [`adapter::Judge`].
//!
//! The checks are:
//!
//! - Promises: No unit on a shelf or in a delivery is promised twice, and none of a late delivery is promised. Goods on a shelf go
//!   first. A kit comes whole from one store.
//! - Refusals: An operation is accepted exactly if the goods, the money and the order's stage allow it. A retry is replayed.
//! - Risk: Promises that have lost their goods are flagged as oversold. A row is flagged only after a till sale, a forced edit or a
//!   failed delivery.
//! - Waiting: `backordered` and `expectedAt` match handing out the shelf, and then the deliveries, to the orders in turn.
//! - Picks: Picked units and ready stores match, and `ORDER_READY` is sent once each time that a store becomes ready.
//! - Money: The refunds in the feed add up to what the customer is owed, and none exceeds its payment. An unpaid or charged-back
//!   order owes nothing but its deposits, unless those are waived too.
//!
//! [`money`] follows single orders further, with real prices and a payment provider.
//!
//! The desk has no backorder limits, safety stock or carts. The naive model checks which orders wait behind carts and backorders.

pub mod adapter;
mod books;
pub mod driver;
mod goods;
pub mod money;
mod operation;
mod orders;
mod requests;
mod traffic;

use std::collections::BTreeMap;

use operation::{Action, DeliveryNews, Operation, Verdict};

const STORES: usize = 3;
const ITEMS: usize = 2;
const SHELVES: usize = STORES * ITEMS;

/// The units of each item in one kit.
const KIT: [u64; ITEMS] = [1, 2];
/// The units that one scan of a case code stands for.
const CASE: u64 = 2;

/// A number of units for each shelf. Shelf `n` has item `n % ITEMS` in store `n / ITEMS`.
type Units = [u64; SHELVES];

/// The coverage cases that a run of many seeds must reach. Each is an operation that Holdfast accepted.
pub const SITUATIONS: [&str; 19] = [
    "desk: pre-order",
    "desk: kit from a group",
    "desk: delivery re-dated",
    "desk: delivery cancelled",
    "desk: delivery short",
    "desk: delivery with excess",
    "desk: receipt that a count includes",
    "desk: case scanned",
    "desk: kit scanned",
    "desk: deposit",
    "desk: handover before payment",
    "desk: payment after a commit",
    "desk: cancellation without a refund",
    "desk: refund",
    "desk: substitution",
    "desk: forced edit",
    "desk: order ready",
    "desk: order waits for a delivery",
    "desk: catalog changed",
];

/// Further cases that need more operations than the cluster simulation has.
const RARE_SITUATIONS: [&str; 11] = [
    "desk: pre-sold delivery refused",
    "desk: pre-orders at risk",
    "desk: pre-order on a late delivery",
    "desk: kit pre-ordered",
    "desk: deposit refunded",
    "desk: deposit of an expired order",
    "desk: payment after the last handover",
    "desk: refund from several payments",
    "desk: excessive refund refused",
    "desk: edit with a refund",
    "desk: pick put back",
];

#[derive(Debug, Default)]
struct Shelf {
    /// It is negative if operations that were drawn from an outdated state took more than there was.
    units: i64,
    /// Whether promises have lost their goods since the shelf last had all of them: to a till, a forced edit or a failed delivery.
    has_setback: bool,
}

#[derive(Debug)]
struct Delivery {
    shelf: usize,
    in_transit: u64,
    due_ms: Option<i64>,
    has_arrived: bool,
    is_called_off: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Placed,
    /// Paid or committed, with units to hand over.
    Open,
    Fulfilled,
    /// Cancelled or expired before any handover.
    Abandoned,
}

#[derive(Debug, Default)]
struct Order {
    stage: Stage,
    open: Units,
    picked: Units,
    /// The turn at which the order joined the queue of each shelf, and at which it was placed.
    queued: [u64; SHELVES],
    placed: u64,
    has_handover: bool,
    /// How often a store has come to have all of its open units picked.
    times_ready: u64,
    is_paid: bool,
    /// Whether paid units were cancelled without a refund.
    has_chargeback: bool,
    /// The total of the accepted payments, and the part of it that the customer must get back.
    taken: u64,
    owed: u64,
    /// The total of the payments that bought nothing.
    surplus: u64,
    /// The cancelled units that the recipient of their refund must price.
    unpriced: u64,
}

struct Desk {
    now_ms: i64,
    turn: u64,
    shelves: [Shelf; SHELVES],
    deliveries: BTreeMap<u64, Delivery>,
    orders: BTreeMap<u64, Order>,
    has_spare_entry: bool,
    /// How often each coverage case occurred.
    situations: BTreeMap<&'static str, u64>,
}

impl Desk {
    fn new(opening: Units) -> Self {
        Self {
            now_ms: 0,
            turn: 0,
            shelves: opening.map(|units| Shelf { units: units.cast_signed(), has_setback: false }),
            deliveries: BTreeMap::new(),
            orders: BTreeMap::new(),
            has_spare_entry: false,
            situations: BTreeMap::new(),
        }
    }

    /// Judges Holdfast's verdict on operation `id`, and carries the operation out if it was accepted.
    fn settle(&mut self, id: u64, operation: Operation, verdict: Verdict) -> Result<(), String> {
        self.turn += 1;
        let is_accepted = matches!(verdict, Verdict::Accepted(_));
        match operation {
            Operation::Place(purchase) => self.place(id, purchase, verdict),
            Operation::OnOrder(order, action) => self.act_on_order(order, action, is_accepted),
            Operation::OnDelivery(delivery, news) => self.act_on_delivery(delivery, news, is_accepted),
            Operation::InStore(activity) => self.act_in_store(id, activity, is_accepted),
        }?;
        for shelf in 0..SHELVES {
            self.shelves[shelf].has_setback &= self.unpromised(shelf) < 0;
        }
        Ok(())
    }

    /// Whether the operation asks for what is so already, in which case Holdfast may treat it as a retry.
    fn has_no_effect(&self, operation: Operation) -> bool {
        match operation {
            Operation::OnOrder(id, Action::Commit) => {
                matches!(self.orders[&id].stage, Stage::Open | Stage::Fulfilled)
            }
            Operation::OnOrder(id, Action::Cancel { part: None, .. }) => {
                self.orders[&id].open == [0; SHELVES]
            }
            Operation::OnDelivery(id, DeliveryNews::Redated(due_ms)) => self.deliveries[&id].due_ms == due_ms,
            Operation::OnDelivery(id, DeliveryNews::Short | DeliveryNews::Cancelled) => {
                self.deliveries[&id].in_transit == 0
            }
            _ => false,
        }
    }

    fn note(&mut self, situation: &'static str, has_occurred: bool) {
        if has_occurred {
            *self.situations.entry(situation).or_default() += 1;
        }
    }
}

/// Fails unless Holdfast accepted an operation exactly if it is possible. Returns whether it did.
fn agree(is_possible: bool, is_accepted: bool) -> Result<bool, String> {
    match (is_possible, is_accepted) {
        (true, false) => Err("a possible operation was refused".to_owned()),
        (false, true) => Err("an impossible operation was accepted".to_owned()),
        _ => Ok(is_accepted),
    }
}
