//! The clients of the deferred-order workload. Each processes a few orders on its own group of stock rows. It sends requests
//! concurrently as the administrator (head office) and as both stores, so that they race.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::join_all;
use serde_json::Value;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::request::{lines_of, on_row, store_of};
use super::{Action, Attempt, Caller, FIRST_ID, RefundTerms, Request, Response, Units, shop, wire};
use crate::auth::StoreKeys;
use crate::history::{Event, History};
use crate::round::Plan;
use crate::web::{ApiClient, NoResponse};
use crate::wire::order_id;

/// Enough clients that some make progress while others wait for a node that hangs.
const CLIENTS: usize = 16;

/// Enough concurrent buyers in the web shop that a round reaches its rarest steps.
const BUYERS: usize = 8;

/// A round with slow disks has this many times fewer of both, because it need not reach every coverage case.
const SLOW_DISK_DIVISOR: usize = 8;

/// The pause before each step of a client. It keeps this workload at a few hundred requests a second.
pub(super) const STEP_INTERVAL: Duration = Duration::from_millis(100);

/// The timeout of an attempt. It is longer than a node may work on a request.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(2500);

/// One attempt in this many is abandoned after a few milliseconds, so that responses are also lost between faults.
const ATTEMPTS_PER_ABANDONED: u32 = 8;

/// The most attempts of one request in a row.
const MAX_ATTEMPTS: u32 = 4;

/// The number of orders placed on one group of stock rows, which has about enough stock for them.
const ORDERS_PER_GROUP: usize = 4;

/// The most steps performed on one order. The administrator then cancels its remaining units.
const MAX_STEPS: usize = 3;

/// The price of every unit, in minor units.
pub const UNIT_PRICE: u64 = 1000;

/// The clients to run.
#[derive(Debug, Clone, Copy)]
pub struct Workload {
    /// The number of clients whose requests the sequential model predicts.
    pub clients: usize,
    /// The number of concurrent buyers in the web shop.
    pub buyers: usize,
    /// Whether the nodes are of this build. Those of a release have other defaults, and may refuse the hand-over of a cancelled order
    /// or sell goods that are gone.
    pub has_newest_rules: bool,
}

impl Workload {
    pub(crate) const fn of(plan: &Plan) -> Self {
        let divisor = if plan.conditions.is_some() { SLOW_DISK_DIVISOR } else { 1 };
        let has_newest_rules = plan.nodes_from.is_none();
        let buyers = if has_newest_rules { BUYERS / divisor } else { 0 };
        Self { clients: CLIENTS / divisor, buyers, has_newest_rules }
    }
}

/// The running clients.
pub struct DeferredClients {
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
}

pub(super) struct Shared {
    pub api: Arc<ApiClient>,
    pub history: Arc<History>,
    keys: StoreKeys,
    has_newest_rules: bool,
    /// What this workload has added to the history.
    events: Mutex<Vec<Event>>,
    next_id: AtomicU64,
    stop: AtomicBool,
}

impl DeferredClients {
    /// Starts the clients, which run until they are stopped.
    #[must_use]
    pub fn start(api: &Arc<ApiClient>, history: &Arc<History>, keys: StoreKeys, workload: Workload) -> Self {
        let (next_id, stop) = (AtomicU64::new(FIRST_ID), AtomicBool::new(false));
        let shared = Arc::new(Shared {
            api: api.clone(),
            history: history.clone(),
            keys,
            has_newest_rules: workload.has_newest_rules,
            events: Mutex::default(),
            next_id,
            stop,
        });
        let mut tasks = JoinSet::new();
        for _ in 0..workload.clients {
            tasks.spawn(Client { shared: shared.clone(), group: 0, sent: Vec::new() }.run());
        }
        for _ in 0..workload.buyers {
            tasks.spawn(shop::run(shared.clone()));
        }
        Self { shared, tasks }
    }

    /// Waits until the workload's events so far satisfy `is_enough`, or until `time_limit` has passed.
    pub async fn run_until(&self, time_limit: Duration, is_enough: impl Fn(&[Event]) -> bool) {
        let deadline = Instant::now() + time_limit;
        while !is_enough(&self.shared.events.lock().expect("no client panicked")) && Instant::now() < deadline
        {
            sleep(STEP_INTERVAL * 5).await;
        }
    }

    /// Lets every attempt in flight end, so that the history has it. Returns how many clients panicked.
    pub async fn stop(mut self) -> usize {
        self.shared.stop.store(true, Ordering::Relaxed);
        let mut panicked = 0;
        while let Some(ended) = self.tasks.join_next().await {
            panicked += usize::from(ended.is_err());
        }
        panicked
    }
}

impl Shared {
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    pub fn new_id(&self) -> u64 {
        self.next_id.fetch_add(1, Ordering::Relaxed)
    }

    pub fn record(&self, event: Event) {
        self.history.write(&event);
        self.events.lock().expect("no client panicked").push(event);
    }

    /// Retries a request until its outcome is known, and sometimes once more after that. Returns whether it was acknowledged.
    async fn send(&self, request: Request) -> bool {
        let mut is_acknowledged = false;
        for _ in 0..MAX_ATTEMPTS {
            if self.is_stopped() {
                break;
            }
            let response = self.attempt(request).await;
            is_acknowledged |= matches!(response, Response::Acknowledged { .. });
            match response {
                Response::Rejected(_) => sleep(STEP_INTERVAL).await,
                Response::Unknown if !one_in(10) => {}
                Response::Acknowledged { .. } | Response::Refused { .. } if one_in(15) => {}
                _ => break,
            }
        }
        is_acknowledged
    }

    async fn attempt(&self, request: Request) -> Response {
        let node = fastrand::usize(..self.api.count());
        let secret = match request.caller {
            Caller::HeadOffice => None,
            Caller::Store(store) => Some(self.keys[store].as_str()),
        };
        let started = self.history.now();
        let (response, _) = self.exchange(secret, node, wire::encode(&request, self.has_newest_rules)).await;
        let ended = self.history.now();
        self.record(Event::Deferred(Attempt { request, node, started, ended, response: response.clone() }));
        response
    }

    /// Sends one HTTP request, and returns the response with its body.
    pub async fn exchange(
        &self,
        secret: Option<&str>,
        node: usize,
        request: crate::wire::Request,
    ) -> (Response, Value) {
        let timeout = if one_in(ATTEMPTS_PER_ABANDONED) {
            Duration::from_millis(fastrand::u64(1..=10))
        } else {
            REQUEST_TIMEOUT
        };
        match self.api.send_as(secret, node, request, timeout).await {
            Ok(response) => (wire::decode(response.status, response.repeated, &response.body), response.body),
            Err(NoResponse::NotSent) => (Response::Rejected("not sent".to_owned()), Value::Null),
            Err(NoResponse::Sent) => (Response::Unknown, Value::Null),
        }
    }

    /// Reads an order from any node. The result only guides the next step, and is not checked.
    pub async fn read_order(&self, order: &str) -> Option<Value> {
        let node = fastrand::usize(..self.api.count());
        self.api.get(node, &format!("/orders/{order}"), STEP_INTERVAL * 5).await
    }
}

struct Client {
    shared: Arc<Shared>,
    group: u64,
    /// The sent requests, oldest first. Each is removed when it is picked for one more retry, long after it completed.
    sent: Vec<Request>,
}

impl Client {
    async fn run(mut self) {
        while !self.shared.is_stopped() {
            let openings = self.create_group().await;
            if self.shared.has_newest_rules && one_in(2) {
                let row = fastrand::usize(..4);
                self.race_payments(row, openings[row]).await;
            }
            for _ in 0..ORDERS_PER_GROUP {
                self.run_order().await;
                // Retries an old request, whose order or stock block has usually been archived by now.
                if let Some(index) = fastrand::choice(0..self.sent.len() / 2) {
                    let request = self.sent.remove(index);
                    self.shared.send(request).await;
                }
            }
        }
    }

    /// Creates a new group of stock rows. Returns their opening stock once all of them exist, or the clients are stopped.
    async fn create_group(&mut self) -> Units {
        let openings: Units = std::array::from_fn(|_| fastrand::u64(10..20));
        self.group = self.shared.next_id.fetch_add(4, Ordering::Relaxed);
        let (shared, group) = (&self.shared, self.group);
        let create = |row: usize| async move {
            let action = Action::Create { row, opening: openings[row] };
            let request = Request { id: group + row as u64, group, caller: Caller::HeadOffice, action };
            while !shared.is_stopped() && !shared.send(request).await {
                sleep(STEP_INTERVAL).await;
            }
        };
        join_all((0..4).map(create)).await;
        openings
    }

    fn request(&mut self, caller: Caller, action: Action) -> Request {
        let request = Request { id: self.shared.new_id(), group: self.group, caller, action };
        self.sent.push(request);
        request
    }

    /// Sends requests concurrently, each after a small random delay so that any may win. Returns whether all were acknowledged.
    async fn step(&self, requests: &[Request]) -> bool {
        if self.shared.is_stopped() {
            return false;
        }
        sleep(STEP_INTERVAL).await;
        let send = |request: Request| async move {
            sleep(Duration::from_millis(fastrand::u64(..4))).await;
            self.shared.send(request).await
        };
        !join_all(requests.iter().copied().map(send)).await.contains(&false)
    }

    async fn run_order(&mut self) {
        let store = fastrand::usize(..2);
        let mut open = on_row(2 * store, fastrand::u64(2..=4));
        // The second item, if any, sometimes comes from the other store.
        open[2 * (store ^ usize::from(one_in(4))) + 1] = fastrand::u64(..=3);
        let place = self.request(Caller::HeadOffice, Action::Place { lines: open });
        if !self.step(&[place]).await {
            return;
        }
        let order = place.id;
        let pay = Action::Pay { order, amount: price(open), accepts_short: false };
        let mut requests = vec![self.request(Caller::HeadOffice, pay)];
        match fastrand::u32(..16) {
            0 => requests.push(self.request(Caller::HeadOffice, pay)),
            1 => requests.push(self.request(Caller::Store(store), cancel_all(order))),
            2 => requests.push(self.request(Caller::HeadOffice, Action::Move { order, lines: moved(open) })),
            _ => {}
        }
        self.step(&requests).await;
        for _ in 0..MAX_STEPS {
            let body = self.shared.read_order(&order_id(order)).await;
            open = body.as_ref().and_then(wire::open_units).unwrap_or(open);
            let Some((row, _)) = fastrand::choice(lines_of(open).collect::<Vec<_>>()) else { return };
            match fastrand::u32(..11) {
                0..=2 => self.race_move(order, open, store_of(row)).await,
                3..=5 => self.settle_lines(order, open, row).await,
                6..=8 => self.block_and_fulfil(order, open, row).await,
                9 => self.race_cancellation(order, open, row).await,
                _ => self.retry_empty_move(order, open).await,
            }
        }
        let cancel = self.request(Caller::HeadOffice, cancel_all(order));
        self.step(&[cancel]).await;
    }

    /// Blocks so much of a new row that it can supply only one of two orders, and races their payments. Then pays both again with
    /// `ifShort: ACCEPT`, and gives everything back.
    async fn race_payments(&mut self, row: usize, opening: u64) {
        let lines = on_row(row, 2);
        let orders = [(); 2].map(|()| self.request(Caller::HeadOffice, Action::Place { lines }));
        if !self.step(&orders).await {
            return;
        }
        let block = self.request(caller_for(row), Action::Block { row, qty: opening - fastrand::u64(2..=3) });
        let mut is_acknowledged = self.step(&[block]).await;
        for accepts_short in [false, true] {
            if is_acknowledged {
                let pay =
                    |order: Request| Action::Pay { order: order.id, amount: price(lines), accepts_short };
                let payments = orders.map(|order| self.request(Caller::HeadOffice, pay(order)));
                is_acknowledged = self.step(&payments).await;
            }
        }
        let release = Action::Unblock { block: block.id, row, qty: None, is_write_off: false };
        let ends = [cancel_all(orders[0].id), cancel_all(orders[1].id), release]
            .map(|action| self.request(Caller::HeadOffice, action));
        self.step(&ends).await;
    }

    /// A fulfillment by a client that has seen the `open` units.
    fn fulfillment(&self, order: u64, open: Units, lines: Option<Units>, is_dated: bool) -> Action {
        let is_conditional = is_dated && (lines.is_some() || !self.shared.has_newest_rules);
        let seen = lines_of(lines.unwrap_or(open)).map(|(row, _)| open[row]).sum();
        Action::Fulfil { order, lines, is_dated, if_open: is_conditional.then_some(seen) }
    }

    /// Races the cancellation of an order with the report of its earlier hand-over, which the administrator then reports too.
    async fn race_cancellation(&mut self, order: u64, open: Units, row: usize) {
        let hand_over = self.fulfillment(order, open, None, true);
        let cancel = self.request(Caller::HeadOffice, cancel_all(order));
        let first = self.request(caller_for(row), hand_over);
        self.step(&[cancel, first]).await;
        let second = self.request(Caller::HeadOffice, hand_over);
        self.step(&[second]).await;
    }

    /// Races a store's request to fulfil or cancel the whole order with the administrator's request to move it to the other store.
    async fn race_move(&mut self, order: u64, open: Units, store: usize) {
        let action =
            if fastrand::bool() { self.fulfillment(order, open, None, one_in(5)) } else { cancel_all(order) };
        let by_store = self.request(Caller::Store(store), action);
        let by_head_office = self.request(Caller::HeadOffice, Action::Move { order, lines: moved(open) });
        self.step(&[by_store, by_head_office]).await;
    }

    /// Races a fulfillment and two cancellations for some of an order's open units. One cancellation requests a refund that exceeds
    /// the price of all the units.
    async fn settle_lines(&mut self, order: u64, open: Units, row: usize) {
        let part = |caller: Caller| -> Units {
            std::array::from_fn(|other| {
                let most = if caller.has_row(other) { open[other].div_ceil(2) } else { 0 };
                fastrand::u64(u64::from(other == row)..=most)
            })
        };
        let caller = caller_for(row);
        let fulfil = self.request(caller, self.fulfillment(order, open, Some(part(caller)), false));
        let caller = caller_for(row);
        let lines = part(caller);
        let refund = match caller {
            Caller::HeadOffice => RefundTerms::Priced(price(lines)),
            Caller::Store(_) if fastrand::bool() => RefundTerms::Named,
            Caller::Store(_) => RefundTerms::Unstated,
        };
        let cancel = self.request(caller, Action::Cancel { order, lines: Some(lines), refund });
        let refund = RefundTerms::Priced(price(open) + UNIT_PRICE);
        let excessive =
            self.request(Caller::HeadOffice, Action::Cancel { order, lines: Some(on_row(row, 1)), refund });
        self.step(&[fulfil, cancel, excessive]).await;
    }

    /// Blocks stock that the order may need, often more than is on hand. Then races the order's fulfillment with requests that reduce
    /// or end the stock block.
    async fn block_and_fulfil(&mut self, order: u64, open: Units, row: usize) {
        let qty = if one_in(4) { fastrand::u64(1..=4) } else { fastrand::u64(14..=26) };
        let block = self.request(caller_for(row), Action::Block { row, qty });
        self.step(&[block]).await;
        let unblock = |qty, is_write_off| Action::Unblock { block: block.id, row, qty, is_write_off };
        let lines = (!one_in(3)).then(|| on_row(row, fastrand::u64(1..=open[row])));
        let fulfil = self.request(caller_for(row), self.fulfillment(order, open, lines, one_in(4)));
        let caller = if one_in(8) { Caller::Store(1 - store_of(row)) } else { caller_for(row) };
        let shrink = self.request(caller, unblock(Some(fastrand::u64(1..=qty.min(3))), fastrand::bool()));
        self.step(&[fulfil, shrink]).await;
        let ends =
            [true, false].map(|is_write_off| self.request(caller_for(row), unblock(None, is_write_off)));
        self.step(&ends).await;
    }

    /// Sends a no-op move of an order, then a real move, and then retries the no-op. The retry must not undo the real move.
    async fn retry_empty_move(&mut self, order: u64, open: Units) {
        let [empty, real] =
            [open, moved(open)].map(|lines| self.request(Caller::HeadOffice, Action::Move { order, lines }));
        for request in [empty, real, empty] {
            self.step(&[request]).await;
        }
    }
}

pub(super) fn one_in(times: u32) -> bool {
    fastrand::u32(..times) == 0
}

fn price(units: Units) -> u64 {
    UNIT_PRICE * units.iter().sum::<u64>()
}

/// Picks a caller that may act on `row`: the administrator or the row's store.
fn caller_for(row: usize) -> Caller {
    if fastrand::bool() { Caller::HeadOffice } else { Caller::Store(store_of(row)) }
}

fn cancel_all(order: u64) -> Action {
    let refund = if fastrand::bool() { RefundTerms::Named } else { RefundTerms::Unstated };
    Action::Cancel { order, lines: None, refund }
}

/// Swaps the quantities of the two stores.
const fn moved([east_0, east_1, west_0, west_1]: Units) -> Units {
    [west_0, west_1, east_0, east_1]
}
