//! Generates client requests from the committed state, with the command generator of the model's property tests. Seeds that run the
//! simulated shop use the `storefront` module instead, and others use `every_command`.
//!
//! The shop trades online in seeds 3, 11, 19 and so on, and takes pre-orders in 6, 14, 22 and so on. The naive model lacks those
//! commands, so `shelf` replaces `replies` there. These seeds have no shrinkage and no late reports, which the model's shelf tests cover.

use std::collections::VecDeque;

use holdfast_model::{
    Actor, Command, HoldId, Inventory, Line, Movement, OrderAction, Quantity, Request, RowKey, VERSION_10,
};
use holdfast_oracles::commands::{Generator, keyless};
use holdfast_oracles::leader::receipt_notices_off;
use holdfast_oracles::sequence::{Scale, Step, Writer, rows, steps};
use parking_lot::Mutex;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use uuid::Uuid;

use crate::oracle::Oracle;
use crate::workloads::every_command;
use crate::workloads::storefront::Trade;

/// The longest TTL that [`shorten_ttl`] shortens, in milliseconds.
const LONGEST_HOLD_MS: u64 = 30_000;
/// The factor by which [`shorten_ttl`] divides a TTL.
const TTL_DIVISOR: u64 = 8;

/// The maximum number of steps that are generated at a time.
const STEPS: usize = 100;

/// One seed in this many has flash sales. Random commands alone rarely leave overdue holds on a row that is short of stock.
const FLASH_SALE_SEEDS: u64 = 16;
/// In a seed with flash sales, the number of calls to the workload between two sales.
const FLASH_SALE_CALLS: u128 = 10;
/// The number of holds in one flash sale. They share a deadline, so expiring them takes several log entries.
const FLASH_SALE_HOLDS: u128 = 6;

/// The source of requests that all clients share.
pub struct Workload(Mutex<Inner>);

struct Inner {
    runner: TestRunner,
    writer: Writer,
    steps: VecDeque<Step>,
    flash_sales: Option<FlashSales>,
    trade: Trade,
    generator: Option<Generator>,
}

/// Generates flash sales: several abandoned holds on one row, then a reservation that needs their stock before they have all expired.
#[derive(Default)]
struct FlashSales {
    calls: u128,
    row: Option<RowKey>,
}

impl FlashSales {
    fn next(&mut self, inventory: &Inventory) -> Option<Vec<Request>> {
        self.calls += 1;
        // Start far above the ids that the random command generator assigns, to avoid collisions.
        let first_id = self.calls << 64;
        let reserve = |number: u128, row: &RowKey, qty: u64| {
            let qty = Quantity::new(qty).expect("a valid quantity");
            let lines = vec![Line { store: row.store.clone(), item: row.item.clone(), qty }];
            let hold = HoldId::from_uuid(Uuid::from_u128(first_id + number));
            let command =
                Command::Reserve { hold, lines, ttl_ms: Some(1), allow_partial: false, owner: None };
            Request { command, key: None, actor: None }
        };
        if let Some(row) = self.row.take() {
            return Some(vec![reserve(0, &row, 1000)]);
        }
        if !self.calls.is_multiple_of(FLASH_SALE_CALLS) {
            return None;
        }
        let sellable = |row: &RowKey| inventory.row(&row.store, &row.item).map(|view| view.sellable());
        let row = self.row.insert(rows().into_iter().max_by_key(sellable)?);
        Some((0..FLASH_SALE_HOLDS).map(|number| reserve(number, row, 1)).collect())
    }
}

impl Workload {
    /// The workload of a seed.
    pub fn new(seed: u64) -> Self {
        let mut bytes = [0; 32];
        bytes[..8].copy_from_slice(&seed.to_le_bytes());
        let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &bytes);
        let runner = TestRunner::new_with_rng(Config::default(), rng);
        let flash_sales = (seed % FLASH_SALE_SEEDS == 9).then(FlashSales::default);
        let inner = Inner {
            runner,
            writer: Writer::default(),
            steps: VecDeque::new(),
            flash_sales,
            trade: Trade::new(seed),
            generator: every_command::generator(seed),
        };
        Self(Mutex::new(inner))
    }

    /// Generates a client's next requests from the committed state.
    pub fn next(&self, oracle: &Oracle) -> Vec<Request> {
        oracle
            .shop_requests(|judge, inventory, ledger| self.0.lock().trade.next(judge, inventory, ledger))
            .or_else(|| {
                oracle.with_history(|state, ledger| {
                    Some(every_command::next(self.0.lock().generator.as_mut()?, state, ledger))
                })
            })
            .unwrap_or_else(|| oracle.look(|inventory, ledger| self.next_step(inventory, ledger)))
    }

    fn next_step(&self, inventory: &Inventory, ledger: &[Movement]) -> Vec<Request> {
        // The reference model raises no receipt notices, so nothing else is sent until they are off.
        if inventory.model_version() <= VERSION_10 && inventory.config().retention.receipt_notices {
            return vec![keyless(receipt_notices_off())];
        }
        let mut inner = self.0.lock();
        if let Some(requests) = inner.flash_sales.as_mut().and_then(|sales| sales.next(inventory)) {
            return requests;
        }
        loop {
            if let Some(step) = inner.steps.pop_front() {
                let mut requests = inner.writer.entry(&step, inventory, ledger).requests;
                requests.iter_mut().for_each(shorten_ttl);
                // Only the leader raises the version.
                requests.retain(|it| !matches!(it.command, Command::RaiseModelVersion { to } if to > inventory.model_version()));
                if !requests.is_empty() {
                    return requests;
                }
                continue;
            }
            let mut drawn = steps(Scale::Small, STEPS)
                .new_tree(&mut inner.runner)
                .expect("the strategy has no filter")
                .current();
            if inventory.last_seq().0 > 0 {
                // The first step sets limits and creates the rows, which is needed only once.
                drawn.remove(0);
            }
            inner.steps.extend(drawn);
        }
    }
}

/// Shortens generated TTLs of up to half a minute, so that many holds expire during a run, some while there is no leader.
fn shorten_ttl(request: &mut Request) {
    let (Command::Reserve { ttl_ms: Some(ttl_ms), .. }
    | Command::Extend { ttl_ms, .. }
    | Command::Order { action: OrderAction::Place { ttl_ms: Some(ttl_ms), .. }, .. }) = &mut request.command
    else {
        return;
    };
    if *ttl_ms <= LONGEST_HOLD_MS {
        *ttl_ms /= TTL_DIVISOR;
    }
}

/// Copies the requests with `actor` set, which lets the oracle find them in the log.
pub fn with_actor(requests: &[Request], actor: &str) -> Vec<Request> {
    let actor = Actor::new(actor).expect("a short name");
    requests.iter().cloned().map(|request| Request { actor: Some(actor.clone()), ..request }).collect()
}

/// Whether a request is safe to retry, because it has an idempotency key or an id of its own.
pub fn is_idempotent(request: &Request) -> bool {
    request.key.is_some()
        || match request.command.plain() {
            Command::Reserve { .. }
            | Command::Transfer { .. }
            | Command::ReserveSourced { .. }
            | Command::Block { .. }
            | Command::Ship { .. }
            | Command::Atomic { .. } => true,
            Command::Order { action, .. } => matches!(
                action,
                OrderAction::Place { .. }
                    | OrderAction::Pay { .. }
                    | OrderAction::Checkout(_)
                    | OrderAction::ReplaceSourced { .. }
                    | OrderAction::PayForHold { .. }
                    | OrderAction::Fulfil { .. }
                    | OrderAction::CancelLines { refund: Some(_), .. }
                    | OrderAction::RefundLines { .. }
                    | OrderAction::Return(_)
                    | OrderAction::Edit(_)
            ),
            Command::Action(_) => request.command.properties().idempotent,
            command => command.event().is_some(),
        }
}
