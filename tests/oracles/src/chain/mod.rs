//! A simulated retail chain that knows what is physically on every shelf: the oracle for late, duplicated and shuffled facts.
//!
//! It imports nothing from Holdfast and has no rule about time or counts. Goods move on its shelves, and a count reports what is
//! there. A driver passes each [`Step`] to the system under test, and compares balances with [`Chain::shelves`] at the end.
//! "The centre" is the system under test. On a day with online trade, a [`Storefront`] also checks every response. The model's
//! property test and the end-to-end test use the chain, and the cluster simulation uses the storefront alone.
//!
//! Once every report has arrived and each shelf has been counted since its last shrinkage, on hand, `sold` and `received` must
//! equal the shelf's. The storefront checks after each operation:
//!
//! - Promises: No unit on a shelf is promised twice, no quarantined unit is promised, and a line comes only from its store or
//!   group.
//! - Returns: No more comes back than the customer has at home.
//! - Refusals: An operation that the goods allow is not refused, and none takes effect twice.
//! - Books: Each row and its availability match the shelf in on hand, sellable, committed, blocked and incoming.
//! - Signals: Each signal reverses the previous one of its kind, and the latest ones describe the shelf.
//!
//! The days that run through a real cluster have no expiring holds and do not check signals.

mod checks;
pub mod operation;
mod storefront;
mod traffic;

use fastrand::Rng;

use operation::{Operation, Verdict};
pub use storefront::{SITUATIONS, Storefront};
pub use traffic::{Habits, Traffic};

pub const STORES: usize = 3;
pub const ITEMS: usize = 2;

/// One item in one store.
#[derive(Debug, Clone, Default)]
pub struct Shelf {
    pub store: String,
    pub item: String,
    /// The units that are physically present.
    pub units: u64,
    pub sold: u64,
    pub received: u64,
    /// The part of `units` that is in a quarantine bin.
    quarantined: u64,
    /// The units on lorries that are bound for the shelf.
    incoming: u64,
    /// Whether the shelf has changes that the store may not have reported to Holdfast yet.
    has_unreported_changes: bool,
    /// Whether units have gone missing since the last stock count, so that the recorded balance cannot be expected to match.
    shrunk: bool,
    /// The ledger sequence number of the last operation that Holdfast committed on this shelf.
    last_central_seq: u64,
}

impl Shelf {
    pub fn new(store: String, item: String, units: u64) -> Self {
        Self { store, item, units, ..Self::default() }
    }

    /// The units that a customer or a picker can take.
    fn intact(&self) -> u64 {
        self.units - self.quarantined
    }

    /// Whether Holdfast may see only quarantined units on this shelf, because the store has not reported the others yet.
    fn may_seem_blocked(&self) -> bool {
        self.has_unreported_changes && self.quarantined > 0
    }

    fn pick(&mut self, qty: u64) -> Result<(), String> {
        if qty > self.intact() {
            return Err(format!("a unit was promised twice: {qty} cannot leave {self:?}"));
        }
        self.units -= qty;
        Ok(())
    }
}

/// A physical event that a store reports.
#[derive(Debug, Clone, Copy)]
pub enum Observed {
    Sale(u64),
    Delivery(u64),
    Return(u64),
    Count { units: u64, as_of_seq: Option<u64> },
}

/// A store's report of a sale, receipt or stock count. It reaches Holdfast late, and possibly several times.
#[derive(Debug, Clone, Copy)]
pub struct Report {
    pub id: u64,
    /// An index into [`Chain::shelves`].
    pub shelf: usize,
    pub observed: Observed,
    /// When the reported event happened. `None` for a stock count that is ordered only by a ledger sequence number.
    pub at_ms: Option<i64>,
}

/// An operation that Holdfast decides on, unlike a store's report. Its goods move when it commits, and not at all if it is refused.
#[derive(Debug, Clone, Copy)]
pub enum Central {
    Order { id: u64, shelf: usize, qty: u64 },
    Ship { id: u64, from: usize, to: usize, qty: u64 },
    Arrive { id: u64, to: usize, qty: u64 },
    Adjust { id: u64, shelf: usize, delta: i64 },
}

/// The next action that the test driver must perform against the system under test.
#[derive(Debug)]
pub enum Step {
    /// Send these reports, all from one store, as one batch.
    Deliver(Vec<Report>),
    /// Commit this operation no earlier than [`Chain::now_ms`], and call [`Chain::committed`] if it is accepted.
    Commit(Central),
    /// Once every delivered report is applied, commit these no earlier than [`Chain::now_ms`], atomically if there are several, and
    /// call [`Chain::settle`] for each.
    Trade(Vec<Operation>),
}

/// The parameters of a simulated trading day.
#[derive(Clone, Copy)]
pub struct Day {
    /// The number of random events in the day.
    pub happenings: u32,
    /// The longest time between two events.
    pub max_gap_ms: i64,
    /// Whether some stock counts carry a ledger sequence number instead of a timestamp. The sync service does not accept such counts.
    pub undated_counts: bool,
    /// How online customers behave, or `None` for a day without online trade.
    pub online: Option<Habits>,
}

pub struct Chain {
    rng: Rng,
    day: Day,
    now_ms: i64,
    last_id: u64,
    shelves: Vec<Shelf>,
    /// The reports that each store has not delivered yet, or will deliver again.
    outboxes: [Vec<Report>; STORES],
    in_transit: Vec<Central>,
    storefront: Storefront,
    traffic: Option<Traffic>,
    /// Whether the stores are delivering all their pending reports, as they must before the next online operation.
    is_catching_up: bool,
}

impl Chain {
    pub fn new(seed: u64, day: Day) -> Self {
        let mut rng = Rng::with_seed(seed);
        let shelf = |index: usize| {
            Shelf::new(format!("S{}", index / ITEMS), format!("I{}", index % ITEMS), rng.u64(0..30))
        };
        let shelves: Vec<Shelf> = (0..STORES * ITEMS).map(shelf).collect();
        Self {
            rng,
            day,
            now_ms: 0,
            last_id: 0,
            storefront: Storefront::new(&shelves),
            traffic: day.online.map(|habits| Traffic::new(seed, habits)),
            is_catching_up: false,
            shelves,
            outboxes: Default::default(),
            in_transit: Vec::new(),
        }
    }

    pub fn shelves(&self) -> &[Shelf] {
        &self.shelves
    }

    pub fn storefront(&mut self) -> (&mut Storefront, &[Shelf]) {
        (&mut self.storefront, &self.shelves)
    }

    pub fn short_picks(&self) -> u64 {
        self.traffic.as_ref().map_or(0, |traffic| traffic.short_picks)
    }

    pub fn now_ms(&self) -> i64 {
        self.now_ms
    }

    /// Lets time pass without anything happening.
    pub fn wait_until(&mut self, at_ms: i64) {
        self.now_ms = self.now_ms.max(at_ms);
    }

    /// Returns the next step, or `None` once the day is over, every shelf that lost units has been recounted, and every report is
    /// delivered.
    pub fn next_step(&mut self) -> Option<Step> {
        if self.is_catching_up {
            return self.trade();
        }
        while self.day.happenings > 0 {
            self.day.happenings -= 1;
            self.now_ms += self.rng.i64(0..=self.day.max_gap_ms);
            if self.traffic.is_some() && self.rng.u8(0..100) < 60 {
                self.is_catching_up = self.rng.u8(0..3) == 0;
                return self.trade();
            }
            if let Some(step) = self.happen() {
                return Some(step);
            }
        }
        while let Some(shelf) = self.shelves.iter().position(|shelf| shelf.shrunk) {
            self.count(shelf);
        }
        self.mark_news();
        (0..STORES).find_map(|store| self.deliver(store))
    }

    fn trade(&mut self) -> Option<Step> {
        if self.is_catching_up
            && let Some(step) = (0..STORES).find_map(|store| self.deliver(store))
        {
            return Some(step);
        }
        self.is_catching_up = false;
        self.mark_news();
        Some(Step::Trade(self.traffic.as_mut()?.next(&self.storefront, &self.shelves)))
    }

    fn mark_news(&mut self) {
        for (index, shelf) in self.shelves.iter_mut().enumerate() {
            shelf.has_unreported_changes =
                shelf.shrunk || self.outboxes[index / ITEMS].iter().any(|report| report.shelf == index);
        }
    }

    /// Checks Holdfast's response to an online operation and moves its goods. `seq` and `at_ms` are as for [`Chain::committed`].
    pub fn settle(
        &mut self,
        operation: &Operation,
        verdict: &Verdict,
        seq: u64,
        at_ms: i64,
    ) -> Result<(), String> {
        self.wait_until(at_ms);
        let before: Vec<u64> = self.shelves.iter().map(|shelf| shelf.units).collect();
        self.storefront.settle(&mut self.shelves, operation, verdict)?;
        for (shelf, _) in self.shelves.iter_mut().zip(before).filter(|(shelf, units)| shelf.units != *units) {
            shelf.last_central_seq = seq;
        }
        Ok(())
    }

    /// Moves the goods of an operation that Holdfast committed at `at_ms`. `seq` is the operation's last ledger sequence number.
    pub fn committed(&mut self, operation: Central, seq: u64, at_ms: i64) {
        self.wait_until(at_ms);
        let index = match operation {
            Central::Order { shelf, qty, .. } => {
                self.shelves[shelf].units -= qty;
                self.shelves[shelf].sold += qty;
                shelf
            }
            Central::Ship { id, from, to, qty } => {
                self.shelves[from].units -= qty;
                self.shelves[to].incoming += qty;
                self.in_transit.push(Central::Arrive { id, to, qty });
                from
            }
            Central::Arrive { to, qty, .. } => {
                self.shelves[to].units += qty;
                self.shelves[to].incoming -= qty;
                to
            }
            Central::Adjust { shelf, delta, .. } => {
                self.shelves[shelf].units =
                    self.shelves[shelf].units.checked_add_signed(delta).expect("the units are there");
                shelf
            }
        };
        self.shelves[index].last_central_seq = seq;
        if self.day.undated_counts && self.rng.u8(0..5) == 0 {
            self.report_count(index, Some(seq), None);
        }
    }

    fn happen(&mut self) -> Option<Step> {
        let (index, qty) = (self.rng.usize(0..self.shelves.len()), self.rng.u64(1..=4));
        self.last_id += 1;
        let (id, shelf) = (self.last_id, &mut self.shelves[index]);
        let has_enough = shelf.intact() >= qty;
        let observed = match self.rng.u8(0..100) {
            0..30 if has_enough => {
                shelf.units -= qty;
                shelf.sold += qty;
                Observed::Sale(qty)
            }
            0..42 => {
                let (units, observed) = if self.rng.bool() {
                    (3 * qty, Observed::Delivery(3 * qty))
                } else {
                    (qty, Observed::Return(qty))
                };
                shelf.units += units;
                shelf.received += units;
                observed
            }
            42..48 if has_enough => {
                shelf.units -= qty;
                shelf.shrunk = true;
                return None;
            }
            42..62 => {
                self.count(index);
                return None;
            }
            62..72 if has_enough => return Some(Step::Commit(Central::Order { id, shelf: index, qty })),
            72..77 if has_enough => {
                let to = (index + ITEMS * self.rng.usize(1..STORES)) % self.shelves.len();
                return Some(Step::Commit(Central::Ship { id, from: index, to, qty }));
            }
            77..82 => return self.in_transit.pop().map(Step::Commit),
            82..86 => {
                let delta =
                    if has_enough && self.rng.bool() { -qty.cast_signed() } else { qty.cast_signed() };
                return Some(Step::Commit(Central::Adjust { id, shelf: index, delta }));
            }
            // The last store is offline all day.
            _ => return self.deliver(index % (STORES - 1)),
        };
        self.report(index, observed, Some(self.now_ms));
        None
    }

    fn count(&mut self, index: usize) {
        let as_of_seq = self.rng.bool().then_some(self.shelves[index].last_central_seq);
        self.report_count(index, as_of_seq, Some(self.now_ms));
    }

    fn report_count(&mut self, index: usize, as_of_seq: Option<u64>, at_ms: Option<i64>) {
        self.shelves[index].shrunk = false;
        self.report(index, Observed::Count { units: self.shelves[index].units, as_of_seq }, at_ms);
        // Advance the clock, because a stock change with the same timestamp as the count would be treated as included in the count.
        self.now_ms += 1;
    }

    fn report(&mut self, shelf: usize, observed: Observed, at_ms: Option<i64>) {
        self.last_id += 1;
        self.outboxes[shelf / ITEMS].push(Report { id: self.last_id, shelf, observed, at_ms });
    }

    /// A random subset of a store's outbox in random order. Some reports stay there, to be delivered again.
    fn deliver(&mut self, store: usize) -> Option<Step> {
        let outbox = &mut self.outboxes[store];
        if outbox.is_empty() {
            return None;
        }
        self.rng.shuffle(outbox);
        let batch = outbox.split_off(self.rng.usize(0..outbox.len()));
        outbox.extend(batch.iter().filter(|_| self.rng.u8(0..5) == 0));
        Some(Step::Deliver(batch))
    }
}
