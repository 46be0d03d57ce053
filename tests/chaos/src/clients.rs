//! The main workload: clients that send operations to random nodes, and retry those with unknown outcomes. They work on a few shelves
//! (independent groups of stock rows) at a time. They also retry and read old operations, whose records have been archived by then.

use std::iter;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::task::JoinSet;

use crate::history::{End, History};
use crate::op::{Lines, Op, Reply};
use crate::round::Plan;
use crate::web::ApiClient;

/// The number of clients per active shelf (group of stock rows): more than one so that requests race, but few enough to keep the
/// linearizability search fast.
const SHELF_CLIENTS: usize = 2;

/// The most writes in one batch.
const BATCH_OPERATIONS: usize = 8;

/// The number of operations after which clients move on to a new shelf (group of stock rows). Short histories keep the linearizability
/// search fast.
const SHELF_OPERATIONS: u64 = 36;

/// Clients change a row's policy or retire it only after this many operations on its shelf, because both cause many later refusals.
const LATE_OPERATIONS: u64 = 24;

/// How many of a shelf's newest holds, orders and transfers the clients keep acting on.
const REMEMBERED: usize = 6;

/// The TTL of an extended hold, in seconds. It exceeds the initial TTL of every hold that is extended.
const EXTENDED_SECONDS: u64 = 8;

/// The TTL that stands for no deadline on the nodes of a release.
const DAY_SECONDS: u64 = 86_400;

/// How many movements back a historical read may go: about as many as the cluster writes while one shelf is active.
const PAST_RECORDS: u64 = 500;

/// The most attempts of one operation.
const ATTEMPTS: u32 = 3;

/// On average, one in this many client steps retries or reads an old operation.
const STEPS_PER_LATE_RETRY: u32 = 12;

/// A hold that clients act on. The flags ensure that certain operations are sent only once per hold, so that each ledger record can be
/// attributed to one operation.
#[derive(Clone)]
struct TrackedHold {
    hold: u64,
    lines: Lines,
    has_ttl: bool,
    is_extended: bool,
    is_partly_confirmed: bool,
    is_partly_released: bool,
}

/// A transfer that clients act on.
#[derive(Clone)]
struct TrackedTransfer {
    transfer: u64,
    qty: u64,
    is_partly_received: bool,
}

/// A shelf (an independent group of stock rows) that clients are currently using.
struct Shelf {
    number: u64,
    used: AtomicU64,
    is_replaced: AtomicBool,
    policies: AtomicU64,
    holds: Mutex<Vec<TrackedHold>>,
    orders: Mutex<Vec<u64>>,
    transfers: Mutex<Vec<TrackedTransfer>>,
}

/// The state that all clients share.
struct Shared {
    api: Arc<ApiClient>,
    history: Arc<History>,
    shelves: Vec<Mutex<Arc<Shelf>>>,
    /// The acknowledged operations that have an id or a key, each with its shelf, oldest first.
    done: Mutex<Vec<(u64, Op)>>,
    numbers: AtomicU64,
    /// The highest applied sequence number in any response.
    reached: AtomicU64,
    /// Whether the nodes are of this build. Those of a release have other defaults for confirms and payments, and lack `expires`.
    has_newest_rules: bool,
    stop: AtomicBool,
}

/// The running clients.
pub struct Clients {
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
}

impl Clients {
    /// Starts the plan's clients, which together send its rate of operations per second, as long as the cluster keeps up.
    #[must_use]
    pub fn start(api: &Arc<ApiClient>, history: &Arc<History>, plan: &Plan) -> Self {
        let (count, rate, has_newest_rules) = (plan.clients, plan.rate, plan.nodes_from.is_none());
        let shelves = (count as usize).div_ceil(SHELF_CLIENTS);
        let shelves = (0..shelves).map(|_| Mutex::new(Arc::new(Shelf::used_up()))).collect();
        let (numbers, reached, stop) = (AtomicU64::new(1), AtomicU64::new(0), AtomicBool::new(false));
        let (api, history) = (api.clone(), history.clone());
        let shared = Arc::new(Shared {
            api,
            history,
            shelves,
            done: Mutex::default(),
            numbers,
            reached,
            has_newest_rules,
            stop,
        });
        let pause = Duration::from_secs(1) * count / rate;
        let mut tasks = JoinSet::new();
        for _ in 0..count {
            tasks.spawn(work(shared.clone(), pause));
        }
        Self { shared, tasks }
    }

    /// Stops each client after its current step. Returns how many panicked.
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
    // The interval makes up for missed ticks, so the load catches up after an outage.
    let mut ticker = tokio::time::interval(pause);
    while !shared.stop.load(Ordering::Relaxed) {
        for _ in 0..shared.step().await {
            ticker.tick().await;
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

    /// Returns a placeholder shelf that has reached its operation limit, so that the first client to pick it creates a real one.
    fn used_up() -> Self {
        let shelf = Self::new(0);
        shelf.used.store(SHELF_OPERATIONS, Ordering::Relaxed);
        shelf
    }
}

/// Applies `change` to a random element, and returns that element's previous value.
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

/// Random quantities for a hold with one or two lines.
fn lines() -> [u64; 2] {
    let qty = || fastrand::u64(1..=5);
    match fastrand::u32(..10) {
        0..=3 => [qty(), 0],
        4..=7 => [0, qty()],
        _ => [qty(), qty()],
    }
}

/// Picks a random quantity of one line of a hold. It is never the whole line if the hold has two, so that a partial operation's ledger
/// records differ from a full one's.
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

impl Shared {
    /// Sends one request or batch. If the chosen shelf has reached its operation limit, replaces it instead, unless another client is
    /// doing so. Returns the number of rate-limiter ticks consumed.
    async fn step(&self) -> usize {
        if fastrand::u32(..STEPS_PER_LATE_RETRY) == 0
            && let Some((shelf, op)) = self.late_retry()
        {
            self.send_request(shelf, &op).await;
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
            // If the creation fails, later operations on the row must be refused, which the checkers also verify.
            self.perform(new.number, &create).await;
        }
        *self.shelves[place].lock().expect("no client panics") = Arc::new(new);
        3
    }

    /// Picks an operation from the older half of the acknowledged ones, and returns either a retry of it or a read of its record. Each
    /// is picked only once, which bounds the length of the history per shelf.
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

    /// Returns the shelf in slot `place` and counts one more operation on it, or returns `None` if it has reached its operation limit.
    fn use_shelf(&self, place: usize) -> Option<Arc<Shelf>> {
        let shelf = self.shelf(place);
        (shelf.used.fetch_add(1, Ordering::Relaxed) < SHELF_OPERATIONS).then_some(shelf)
    }

    fn number(&self) -> u64 {
        self.numbers.fetch_add(1, Ordering::Relaxed)
    }

    fn ttl_seconds(&self) -> Option<u64> {
        match fastrand::u32(..4) {
            0 => Some(fastrand::u64(1..=3)),
            _ => (!self.has_newest_rules).then_some(DAY_SECONDS),
        }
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
        let (hold, lines, ttl_seconds) = (self.number(), lines(), self.ttl_seconds());
        let (is_extended, is_partly_confirmed, is_partly_released) = (false, false, false);
        let has_ttl = ttl_seconds.is_some_and(|seconds| seconds < EXTENDED_SECONDS);
        let new = TrackedHold { hold, lines, has_ttl, is_extended, is_partly_confirmed, is_partly_released };
        remember(&shelf.holds, new);
        Op::Reserve { hold, lines, ttl_seconds }
    }

    fn on_hold(&self, shelf: &Shelf) -> Option<Op> {
        let choice = fastrand::u32(..31);
        let known = any(&shelf.holds, |known| match choice {
            18..=21 => known.is_partly_confirmed = true,
            22..=25 => known.is_partly_released = true,
            26..=27 => known.is_extended |= known.has_ttl,
            _ => {}
        })?;
        let TrackedHold { hold, lines, .. } = known;
        Some(match choice {
            0..=10 | 17..=21 if !self.has_newest_rules => Op::Release { hold },
            0..=10 => Op::Confirm { hold },
            11..=16 => Op::Release { hold },
            17 => Op::Reacquire { hold },
            18..=21 if !known.is_partly_confirmed => {
                Op::ConfirmPart { key: self.number(), hold, lines: [part(lines, 0)?, 0] }
            }
            22..=25 if !known.is_partly_released => {
                Op::ReleasePart { key: self.number(), hold, lines: [0, part(lines, 1)?] }
            }
            26..=27 if known.has_ttl && !known.is_extended => {
                Op::Extend { key: self.number(), hold, ttl_seconds: EXTENDED_SECONDS }
            }
            _ => Op::ReadHold { hold },
        })
    }

    fn place(&self, shelf: &Shelf) -> Op {
        let order = self.number();
        remember(&shelf.orders, order);
        Op::Place { order, lines: lines(), ttl_seconds: self.ttl_seconds() }
    }

    fn on_order(&self, shelf: &Shelf) -> Option<Op> {
        let order = any(&shelf.orders, |_| {})?;
        Some(match fastrand::u32(..12) {
            0..=4 if self.has_newest_rules => Op::Pay { order, payment: self.number() },
            5..=7 => Op::Cancel { order },
            _ => Op::ReadOrder { order },
        })
    }

    fn send(&self, shelf: &Shelf) -> Op {
        let (transfer, qty) = (self.number(), fastrand::u64(1..=6));
        remember(&shelf.transfers, TrackedTransfer { transfer, qty, is_partly_received: false });
        Op::Send { transfer, back: fastrand::bool(), qty, at_once: fastrand::u32(..4) == 0 }
    }

    fn on_transfer(&self, shelf: &Shelf) -> Option<Op> {
        let choice = fastrand::u32(..10);
        let known = any(&shelf.transfers, |known| known.is_partly_received |= choice < 3)?;
        let transfer = known.transfer;
        Some(match choice {
            0..=2 if !known.is_partly_received => {
                Op::ArrivePart { key: self.number(), transfer, qty: fastrand::u64(1..=known.qty) }
            }
            3..=5 => Op::Arrive { transfer },
            6 => Op::Close { transfer },
            7 => Op::Recall { transfer },
            _ => Op::ReadTransfer { transfer },
        })
    }

    /// A policy change or a retirement, once the shelf has had [`LATE_OPERATIONS`] operations.
    fn late(&self, shelf: &Shelf, item: usize) -> Option<Op> {
        if shelf.used.load(Ordering::Relaxed) < LATE_OPERATIONS {
            return None;
        }
        if fastrand::u32(..4) == 0 {
            return Some(Op::Retire { key: self.number(), item });
        }
        // Each policy of a shelf has distinct values, so that its ledger record identifies it.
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

    /// Sends a batch of writes on `first` and other shelves, and returns its size. The writes are not retried individually, because an
    /// idempotency key is valid only for the HTTP route on which it was first used.
    async fn perform_many(&self, first: Arc<Shelf>, by_sdk: bool) -> usize {
        let others = (1..fastrand::usize(2..=BATCH_OPERATIONS))
            .filter_map(|_| self.use_shelf(fastrand::usize(..self.shelves.len())));
        let chosen = iter::once(first).chain(others).map(|shelf| (shelf.number, self.choose(&shelf)));
        let ops: Vec<(u64, Op)> = chosen.filter(|(_, op)| !op.is_read()).collect();
        if ops.is_empty() {
            return 1;
        }
        let node = fastrand::usize(..self.api.count());
        let call =
            |(shelf, op): &(u64, Op)| self.history.call(*shelf, node, self.api.incarnation(node), op.clone());
        let calls: Vec<u64> = ops.iter().map(call).collect();
        let ends = if by_sdk {
            self.api.perform_sdk_batch(&ops).await
        } else {
            self.api.perform_batch(node, &ops).await
        };
        for (call, end) in calls.into_iter().zip(ends) {
            self.history.end(call, self.api.incarnation(node), end);
        }
        ops.len()
    }

    /// Sends an operation. Often retries it after a failure or an unknown outcome, and occasionally after a response.
    async fn perform(&self, shelf: u64, op: &Op) {
        for _ in 0..ATTEMPTS {
            let end = self.send_request(shelf, op).await;
            if let End::Responded { response, .. } = &end
                && !response.repeated
                && !matches!(response.reply, Reply::Refused(_) | Reply::Short(_))
                && has_id_or_key(op)
            {
                self.done.lock().expect("no client panics").push((shelf, op.clone()));
            }
            let is_repeated = match end {
                End::Responded { .. } => fastrand::u32(..20) == 0,
                End::Rejected(_) => fastrand::u32(..2) == 0,
                End::Unknown => fastrand::u32(..3) > 0,
                End::Invalid(_) => false,
            };
            if !is_repeated {
                return;
            }
        }
    }

    async fn send_request(&self, shelf: u64, op: &Op) -> End {
        let node = fastrand::usize(..self.api.count());
        let call = self.history.call(shelf, node, self.api.incarnation(node), op.clone());
        let end = self.api.perform(node, shelf, op).await;
        if let End::Responded { applied_seq, .. } = &end {
            self.reached.fetch_max(*applied_seq, Ordering::Relaxed);
        }
        self.history.end(call, self.api.incarnation(node), end.clone());
        end
    }
}
