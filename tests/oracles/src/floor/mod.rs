//! A simulated shop floor on which every act that moves goods is reported late, twice and out of order, and some reports are mistakes
//! that are undone later. It also tracks money.
//!
//! Like `chain`, it imports nothing from Holdfast and has no rule about time or counts. `chain` checks each promise when it is made,
//! so there the goods of orders and transfers must move when the centre (the system under test) commits. Here they move first, and
//! [`driver`] compares the recorded balances with the goods at the end of the day.
//!
//! A report is a store event, which names its goods by id, barcode or case code, or a command with `occurredAt`. The checks are:
//!
//! - Shelves: At the end of the day, on hand, sold, arrived, shipped and blocked units match the shelf.
//! - Documents: Each order, block and transfer has the store's open units, unless a conflict was reported or the store missed a
//!   change.
//! - Conflicts: No event is refused. A report is refused or has a conflict only if its document can contradict it.
//! - Scope: A store's fulfillment that a move has overtaken books nothing.
//! - Picks: Only open units are picked, and a store is ready exactly if all of its open units are.
//! - Money: No refund is lost, doubled or larger than the payments, although all orders use the same refund and payment ids.

pub mod act;
mod decisions;
pub mod driver;
mod happenings;
mod provider;
mod reports;
pub(crate) mod requests;

use std::collections::BTreeMap;

use fastrand::Rng;

use act::{Report, Step};
use provider::Provider;

const STORES: usize = 3;
const ITEMS: usize = 2;
/// The units of each item in one kit.
const KIT: [u64; ITEMS] = [1, 2];
/// The units that one scan of a case code stands for.
const CASE: u64 = 2;

/// One item in one store. The totals count units that really moved.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Shelf {
    units: i64,
    sold: i64,
    /// Deliveries, returns and transfers from other stores.
    arrived: i64,
    shipped: i64,
    /// The part of `units` that is in a quarantine bin.
    quarantined: i64,
}

impl Shelf {
    const fn has_intact(&self, qty: u64) -> bool {
        self.units - self.quarantined >= qty.cast_signed()
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Kind {
    #[default]
    Reservation,
    UnpaidOrder,
    Order,
    Block,
    Transfer,
    BlockedTransfer,
}

/// A hold, order or transfer, as recorded by the store.
#[derive(Debug, Default)]
struct Document {
    kind: Kind,
    shelf: usize,
    /// The units that have yet to leave or arrive.
    open: u64,
    /// The units that the customer has, by the shelf that they came from.
    at_home: BTreeMap<usize, u64>,
    has_return: bool,
    /// Whether returns are disallowed, because a return would block the reversal of a mistakenly reported handover.
    refuses_returns: bool,
    cancellations: u64,
    has_surplus_payment: bool,
    /// Whether the order is cash on delivery, and not paid yet.
    awaits_cash: bool,
    /// Whether a report may contradict the state of this hold, order or transfer at the time that it reaches Holdfast.
    may_conflict: bool,
    /// Whether Holdfast's record and the store's may differ permanently, until a person reconciles them.
    is_disputed: bool,
}

struct Floor {
    rng: Rng,
    max_gap_ms: i64,
    now_ms: i64,
    last_id: u64,
    shelves: Vec<Shelf>,
    documents: BTreeMap<u64, Document>,
    reports: BTreeMap<u64, Report>,
    /// The reports that each store has yet to deliver, or will deliver again.
    outboxes: [Vec<u64>; STORES],
    /// The ids of the mistaken reports that staff have not noticed yet.
    unnoticed: Vec<u64>,
    /// The shelves that have lost units since their last count.
    shrunk: Vec<usize>,
    provider: Provider,
    /// How often each coverage case occurred.
    situations: BTreeMap<String, u64>,
}

impl Floor {
    fn new(seed: u64, now_ms: i64, max_gap_ms: i64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let shelves =
            (0..STORES * ITEMS).map(|_| Shelf { units: rng.i64(0..40), ..Shelf::default() }).collect();
        Self {
            rng,
            max_gap_ms,
            now_ms,
            last_id: 0,
            shelves,
            documents: BTreeMap::new(),
            reports: BTreeMap::new(),
            outboxes: Default::default(),
            unnoticed: Vec::new(),
            shrunk: Vec::new(),
            provider: Provider::default(),
            situations: BTreeMap::new(),
        }
    }

    /// Simulates one random event. Most events are local to a store, and return no step for the driver.
    fn next_step(&mut self) -> Option<Step> {
        self.now_ms += self.rng.i64(0..=self.max_gap_ms);
        match self.rng.u8(0..100) {
            0..52 => self.happen(),
            52..57 => self.notice_mistake(),
            57..82 => return self.decide().map(Step::Decide),
            82..84 => return Some(Step::PayRefunds),
            // The last store is offline all day.
            _ => {
                let store = self.rng.usize(0..STORES - 1);
                return Some(Step::Deliver(self.deliver(store, false)));
            }
        }
        None
    }

    /// Ends the day: retracts every remaining mistaken report, and takes a stock count of each shelf that has lost units.
    fn close(&mut self) {
        while !self.unnoticed.is_empty() {
            self.notice_mistake();
        }
        while let Some(&shelf) = self.shrunk.last() {
            self.count(shelf);
        }
    }

    const fn new_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn document(&mut self, id: u64) -> &mut Document {
        self.documents.get_mut(&id).expect("the document was chosen from the map")
    }

    /// The id of a random hold, order or transfer that matches `fits`.
    fn choose(&mut self, fits: impl Fn(&Document) -> bool) -> Option<u64> {
        let ids: Vec<u64> = self.documents.iter().filter(|(_, it)| fits(it)).map(|(id, _)| *id).collect();
        self.rng.choice(ids)
    }

    /// The same item's shelf in another store.
    fn elsewhere(&mut self, shelf: usize) -> usize {
        (shelf + ITEMS * self.rng.usize(1..STORES)) % self.shelves.len()
    }

    fn one_in(&mut self, cases: u8) -> bool {
        self.rng.u8(0..cases) == 0
    }

    fn note(&mut self, situation: impl Into<String>) {
        *self.situations.entry(situation.into()).or_default() += 1;
    }
}
