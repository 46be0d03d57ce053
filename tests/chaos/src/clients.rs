//! The load: clients that ask for operations on a few shelves at a time, at any node, and repeat what may not have been
//! done. They also retry and read what was done long ago, which is archived by then.

use std::iter;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::task::JoinSet;

use crate::history::{End, History};
use crate::op::{Lines, Op, Reply};
use crate::web::Web;

/// Clients for each shelf in use: more than one, so that they meet, but few, or a search for an order takes long.
const SHELF_CLIENTS: usize = 2;

/// Changes in one batch, at most.
const BATCH_OPERATIONS: usize = 8;

/// Operations after which a shelf is left alone: a search through more would take long.
const SHELF_OPERATIONS: u64 = 36;

/// Of these, policies and a stop to new holds are asked for only in the last part, since much is refused afterwards.
const LATE_OPERATIONS: u64 = 24;

/// Holds, orders and transfers of a shelf that clients still act on: the newest.
const REMEMBERED: usize = 6;

/// How long a hold lasts once it was extended, in seconds: longer than any that was not.
const EXTENDED_SECONDS: u64 = 8;

/// How far back reads of the past go, in movements: about as many as are made while a shelf is in use.
const PAST_RECORDS: u64 = 500;

/// Times that one operation is asked for, at most.
const ATTEMPTS: u32 = 3;

/// One step in this many goes back to an earlier operation.
const STEPS_PER_LATE_RETRY: u32 = 12;

/// A hold that clients act on, and what may be done to it only once: then the ledger tells what was done.
#[derive(Clone)]
struct Held {
    hold: u64,
    lines: Lines,
    ends: bool,
    is_extended: bool,
    is_sold_in_part: bool,
    is_given_back_in_part: bool,
}

/// A transfer that clients act on.
#[derive(Clone)]
struct Sent {
    transfer: u64,
    qty: u64,
    has_come_in_part: bool,
}

/// A shelf in use.
struct Shelf {
    number: u64,
    used: AtomicU64,
    is_replaced: AtomicBool,
    policies: AtomicU64,
    holds: Mutex<Vec<Held>>,
    orders: Mutex<Vec<u64>>,
    transfers: Mutex<Vec<Sent>>,
}

/// What all clients share.
struct Shared {
    web: Arc<Web>,
    history: Arc<History>,
    shelves: Vec<Mutex<Arc<Shelf>>>,
    /// The acknowledged operations that have an id or a key, each with its shelf, oldest first.
    done: Mutex<Vec<(u64, Op)>>,
    numbers: AtomicU64,
    /// The last movement that any answer told of.
    reached: AtomicU64,
    stop: AtomicBool,
}

/// Clients at work.
pub struct Clients {
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
}

impl Clients {
    /// Starts `count` clients that ask for `rate` operations a second altogether, as long as they are answered.
    #[must_use]
    pub fn start(web: &Arc<Web>, history: &Arc<History>, count: u32, rate: u32) -> Self {
        let shelves = (count as usize).div_ceil(SHELF_CLIENTS);
        let shelves = (0..shelves).map(|_| Mutex::new(Arc::new(Shelf::used_up()))).collect();
        let (numbers, reached, stop) = (AtomicU64::new(1), AtomicU64::new(0), AtomicBool::new(false));
        let (web, history) = (web.clone(), history.clone());
        let shared =
            Arc::new(Shared { web, history, shelves, done: Mutex::default(), numbers, reached, stop });
        let pause = Duration::from_secs(1) * count / rate;
        let mut tasks = JoinSet::new();
        for _ in 0..count {
            tasks.spawn(work(shared.clone(), pause));
        }
        Self { shared, tasks }
    }

    /// Stops them, each after what it is at; returns how many panicked.
    pub async fn stop(mut self) -> usize {
        self.shared.stop.store(true, Ordering::Relaxed);
        let mut panicked = 0;
        while let Some(ended) = self.tasks.join_next().await {
            panicked += usize::from(ended.is_err());
        }
        panicked
    }
}

async fn work(shared: Arc<Shared>, pause: Duration) {
    // What could not be asked for while nobody led is asked for afterwards.
    let mut pace = tokio::time::interval(pause);
    while !shared.stop.load(Ordering::Relaxed) {
        for _ in 0..shared.step().await {
            pace.tick().await;
        }
    }
}

impl Shelf {
    fn new(number: u64) -> Self {
        Self {
            number,
            used: AtomicU64::new(0),
            is_replaced: AtomicBool::new(false),
            policies: AtomicU64::new(0),
            holds: Mutex::default(),
            orders: Mutex::default(),
            transfers: Mutex::default(),
        }
    }

    /// In place of a shelf before there is one.
    fn used_up() -> Self {
        let shelf = Self::new(0);
        shelf.used.store(SHELF_OPERATIONS, Ordering::Relaxed);
        shelf
    }
}

/// Some element, as it was before it was changed.
fn any<T: Clone>(known: &Mutex<Vec<T>>, change: impl FnOnce(&mut T)) -> Option<T> {
    let mut known = known.lock().expect("no client panics");
    let place = (!known.is_empty()).then(|| fastrand::usize(..known.len()))?;
    let before = known[place].clone();
    change(&mut known[place]);
    Some(before)
}

fn remember<T>(known: &Mutex<Vec<T>>, new: T) {
    let mut known = known.lock().expect("no client panics");
    known.push(new);
    if known.len() > REMEMBERED {
        known.remove(0);
    }
}

/// One line or two.
fn lines() -> [u64; 2] {
    let qty = || fastrand::u64(1..=5);
    match fastrand::u32(..10) {
        0..=3 => [qty(), 0],
        4..=7 => [0, qty()],
        _ => [qty(), qty()],
    }
}

/// A part of one line, which leaves something of a hold of both, so that the ledger tells parts from wholes.
fn part(lines: Lines, item: usize) -> Option<u64> {
    let most = if lines[1 - item] > 0 { lines[item].saturating_sub(1) } else { lines[item] };
    (most > 0).then(|| fastrand::u64(1..=most))
}

/// Whether an operation would take effect again if the cluster forgot its id or key.
const fn has_id_or_key(op: &Op) -> bool {
    matches!(
        op,
        Op::Reserve { .. }
            | Op::Place { .. }
            | Op::Pay { .. }
            | Op::Send { .. }
            | Op::Sale { .. }
            | Op::Receive { .. }
            | Op::Count { .. }
            | Op::Adjust { .. }
            | Op::ConfirmPart { .. }
            | Op::ReleasePart { .. }
            | Op::ArrivePart { .. }
    )
}

fn ttl_seconds() -> Option<u64> {
    (fastrand::u32(..4) == 0).then(|| fastrand::u64(1..=3))
}

impl Shared {
    /// One request, a new shelf, or nothing while another client makes one; returns how many turns that took.
    async fn step(&self) -> usize {
        if fastrand::u32(..STEPS_PER_LATE_RETRY) == 0
            && let Some((shelf, op)) = self.late_retry()
        {
            self.ask(shelf, &op).await;
            return 1;
        }
        let place = fastrand::usize(..self.shelves.len());
        if let Some(shelf) = self.use_shelf(place) {
            return match fastrand::u32(..16) {
                0..=1 => self.perform_many(shelf, false).await,
                2..=3 => self.perform_many(shelf, true).await,
                _ => {
                    let op = self.choose(&shelf);
                    self.perform(shelf.number, &op).await;
                    1
                }
            };
        }
        let old = self.shelf(place);
        if old.is_replaced.swap(true, Ordering::Relaxed) {
            return 1;
        }
        let new = Shelf::new(self.number());
        for item in 0..3 {
            let create = Op::Create { item, opening: fastrand::u64(10..60) };
            // What was not made is unknown to all who ask for it, and that is checked, too.
            self.perform(new.number, &create).await;
        }
        *self.shelves[place].lock().expect("no client panics") = Arc::new(new);
        3
    }

    /// Takes an operation from the older half of those that were done, or sometimes a read of its record. Each is taken only once,
    /// which bounds the length of a shelf's history.
    fn late_retry(&self) -> Option<(u64, Op)> {
        let mut done = self.done.lock().expect("no client panics");
        let place = fastrand::choice(0..done.len() / 2)?;
        let ((shelf, op), is_read) = (done.remove(place), fastrand::u32(..4) == 0);
        let op = match op {
            Op::Reserve { hold, .. } if is_read => Op::ReadHold { hold },
            Op::Place { order, .. } | Op::Pay { order, .. } if is_read => Op::ReadOrder { order },
            Op::Send { transfer, .. } if is_read => Op::ReadTransfer { transfer },
            op => op,
        };
        Some((shelf, op))
    }

    fn shelf(&self, place: usize) -> Arc<Shelf> {
        self.shelves[place].lock().expect("no client panics").clone()
    }

    /// The shelf there for one more operation, unless it is used up.
    fn use_shelf(&self, place: usize) -> Option<Arc<Shelf>> {
        let shelf = self.shelf(place);
        (shelf.used.fetch_add(1, Ordering::Relaxed) < SHELF_OPERATIONS).then_some(shelf)
    }

    fn number(&self) -> u64 {
        self.numbers.fetch_add(1, Ordering::Relaxed)
    }

    fn choose(&self, shelf: &Shelf) -> Op {
        let item = fastrand::usize(..3);
        let chosen = match fastrand::u32(..120) {
            0..=24 => Some(self.reserve(shelf)),
            25..=55 => self.on_hold(shelf),
            56..=61 => Some(Op::Adjust { key: self.number(), item, delta: fastrand::i64(-8..=8) | 1 }),
            62..=65 => Some(Op::Sale { event: self.number(), item, qty: fastrand::u64(1..=3) }),
            66..=70 => Some(Op::Receive { event: self.number(), item, qty: fastrand::u64(1..=9) }),
            71..=72 => Some(Op::Count { event: self.number(), item, counted: fastrand::u64(..30) }),
            73..=77 => Some(self.place(shelf)),
            78..=83 => self.on_order(shelf),
            84..=88 => Some(self.send(shelf)),
            89..=96 => self.on_transfer(shelf),
            97..=99 => self.late(shelf, item),
            100..=104 => Some(Op::ReadRow { item, local: true }),
            105..=108 => Some(Op::ReadPast { item, seq: self.past() }),
            _ => None,
        };
        chosen.unwrap_or(Op::ReadRow { item, local: false })
    }

    fn reserve(&self, shelf: &Shelf) -> Op {
        let (hold, lines, ttl_seconds) = (self.number(), lines(), ttl_seconds());
        let (is_extended, is_sold_in_part, is_given_back_in_part) = (false, false, false);
        let ends = ttl_seconds.is_some();
        let new = Held { hold, lines, ends, is_extended, is_sold_in_part, is_given_back_in_part };
        remember(&shelf.holds, new);
        Op::Reserve { hold, lines, ttl_seconds }
    }

    fn on_hold(&self, shelf: &Shelf) -> Option<Op> {
        let choice = fastrand::u32(..31);
        let known = any(&shelf.holds, |known| match choice {
            18..=21 => known.is_sold_in_part = true,
            22..=25 => known.is_given_back_in_part = true,
            26..=27 => known.is_extended |= known.ends,
            _ => {}
        })?;
        let Held { hold, lines, .. } = known;
        Some(match choice {
            0..=10 => Op::Confirm { hold },
            11..=16 => Op::Release { hold },
            17 => Op::Reacquire { hold },
            18..=21 if !known.is_sold_in_part => {
                Op::ConfirmPart { key: self.number(), hold, lines: [part(lines, 0)?, 0] }
            }
            22..=25 if !known.is_given_back_in_part => {
                Op::ReleasePart { key: self.number(), hold, lines: [0, part(lines, 1)?] }
            }
            26..=27 if known.ends && !known.is_extended => {
                Op::Extend { key: self.number(), hold, ttl_seconds: EXTENDED_SECONDS }
            }
            _ => Op::ReadHold { hold },
        })
    }

    fn place(&self, shelf: &Shelf) -> Op {
        let order = self.number();
        remember(&shelf.orders, order);
        Op::Place { order, lines: lines(), ttl_seconds: ttl_seconds() }
    }

    fn on_order(&self, shelf: &Shelf) -> Option<Op> {
        let order = any(&shelf.orders, |_| {})?;
        Some(match fastrand::u32(..12) {
            0..=4 => Op::Pay { order, payment: self.number() },
            5..=7 => Op::Cancel { order },
            _ => Op::ReadOrder { order },
        })
    }

    fn send(&self, shelf: &Shelf) -> Op {
        let (transfer, qty) = (self.number(), fastrand::u64(1..=6));
        remember(&shelf.transfers, Sent { transfer, qty, has_come_in_part: false });
        Op::Send { transfer, back: fastrand::bool(), qty, at_once: fastrand::u32(..4) == 0 }
    }

    fn on_transfer(&self, shelf: &Shelf) -> Option<Op> {
        let choice = fastrand::u32(..10);
        let known = any(&shelf.transfers, |known| known.has_come_in_part |= choice < 3)?;
        let transfer = known.transfer;
        Some(match choice {
            0..=2 if !known.has_come_in_part => {
                Op::ArrivePart { key: self.number(), transfer, qty: fastrand::u64(1..=known.qty) }
            }
            3..=5 => Op::Arrive { transfer },
            6 => Op::Close { transfer },
            7 => Op::Recall { transfer },
            _ => Op::ReadTransfer { transfer },
        })
    }

    /// What changes what is refused from then on.
    fn late(&self, shelf: &Shelf, item: usize) -> Option<Op> {
        if shelf.used.load(Ordering::Relaxed) < LATE_OPERATIONS {
            return None;
        }
        if fastrand::u32(..4) == 0 {
            return Some(Op::Retire { key: self.number(), item });
        }
        // No two are the same.
        let number = shelf.policies.fetch_add(1, Ordering::Relaxed) + 1;
        Some(Op::SetPolicy {
            key: self.number(),
            item,
            safety_stock: number % 4,
            backorder_limit: number / 4 + number % 4,
        })
    }

    fn past(&self) -> u64 {
        let last = self.reached.load(Ordering::Relaxed);
        fastrand::u64(last.saturating_sub(PAST_RECORDS)..=last)
    }

    /// Asks for several changes at once, on this shelf and others, which are not asked for again: under another route their
    /// keys are others. Returns how many.
    async fn perform_many(&self, first: Arc<Shelf>, by_sdk: bool) -> usize {
        let others = (1..fastrand::usize(2..=BATCH_OPERATIONS))
            .filter_map(|_| self.use_shelf(fastrand::usize(..self.shelves.len())));
        let chosen = iter::once(first).chain(others).map(|shelf| (shelf.number, self.choose(&shelf)));
        let ops: Vec<(u64, Op)> = chosen.filter(|(_, op)| !op.is_read()).collect();
        if ops.is_empty() {
            return 1;
        }
        let node = fastrand::usize(..self.web.count());
        let call = |(shelf, op): &(u64, Op)| self.history.call(*shelf, node, self.web.life(node), op.clone());
        let calls: Vec<u64> = ops.iter().map(call).collect();
        let ends = if by_sdk {
            self.web.perform_packed(&ops).await
        } else {
            self.web.perform_batch(node, &ops).await
        };
        for (call, end) in calls.into_iter().zip(ends) {
            self.history.end(call, self.web.life(node), end);
        }
        ops.len()
    }

    /// Asks for an operation, again when it may not have been done, and now and then once more when it was.
    async fn perform(&self, shelf: u64, op: &Op) {
        for _ in 0..ATTEMPTS {
            let end = self.ask(shelf, op).await;
            if let End::Answered { answer, .. } = &end
                && !answer.repeated
                && !matches!(answer.reply, Reply::Refused(_) | Reply::Short(_))
                && has_id_or_key(op)
            {
                self.done.lock().expect("no client panics").push((shelf, op.clone()));
            }
            let is_repeated = match end {
                End::Answered { .. } => fastrand::u32(..20) == 0,
                End::NotDone(_) => fastrand::u32(..2) == 0,
                End::Unknown => fastrand::u32(..3) > 0,
                End::Senseless(_) => false,
            };
            if !is_repeated {
                return;
            }
        }
    }

    async fn ask(&self, shelf: u64, op: &Op) -> End {
        let node = fastrand::usize(..self.web.count());
        let call = self.history.call(shelf, node, self.web.life(node), op.clone());
        let end = self.web.perform(node, shelf, op).await;
        if let End::Answered { applied_seq, .. } = &end {
            self.reached.fetch_max(*applied_seq, Ordering::Relaxed);
        }
        self.history.end(call, self.web.life(node), end.clone());
        end
    }
}
