//! Runs the simulated retail chain against the state machine, doing the work that the Raft leader does in production.

use std::collections::{BTreeMap, VecDeque};

use holdfast_model::{
    Command, Event, Fact, FactKind, HoldId, Key, Line, Occurred, OrderAction, OrderId, PaymentOutcome,
    Quantity, ReceiptKind, Request, Seq, TransferId, UtcMillis, fingerprint,
};
use uuid::Uuid;

use crate::chain::operation::Operation;
use crate::chain::{Central, Chain, Day, Habits, Observed, Report, SITUATIONS, Shelf, Step};
use crate::chain_adapter::{self as adapter, line};
use crate::leader::{Leader, MIDNIGHT_MS};

/// A trading day of about twelve hours.
const DAY: Day = Day { happenings: 300, max_gap_ms: 300_000, undated_counts: true, online: None };

/// A day compressed into less than a second, so that many events share a millisecond.
const RUSH: Day = Day { max_gap_ms: 1, ..DAY };

/// An hour in which most of the trade is online.
const ONLINE: Day =
    Day { max_gap_ms: 20_000, online: Some(Habits { ttl_seconds: Some(120), damages_shelves: true }), ..DAY };

/// The coverage counters and the failures of a run.
#[derive(Debug, Default)]
pub struct Findings {
    pub rows: u64,
    pub reports: u64,
    /// The number of report batches for which other entries committed between the leader's ledger look-up and the batch itself.
    pub overtaken_batches: u64,
    /// One line for each row whose on hand, sold or received total differs from its shelf.
    pub wrong_rows: Vec<String>,
    /// The first violation of each day with online trade.
    pub violations: Vec<String>,
    pub situations: BTreeMap<&'static str, u64>,
}

impl Findings {
    /// The required coverage cases of online trade that never occurred.
    pub fn missing(&self) -> Vec<&'static str> {
        let all = SITUATIONS.into_iter().chain(["short pick", "aborted batch", "retry"]);
        all.filter(|name| self.situations.get(name).is_none_or(|times| *times == 0)).collect()
    }

    fn count(&mut self, situation: &'static str, times: u64) {
        *self.situations.entry(situation).or_default() += times;
    }
}

/// Simulates one day for each seed.
pub fn run(seeds: impl Iterator<Item = u64>) -> Findings {
    run_days(seeds, DAY, RUSH)
}

/// Simulates one day with online trade for each seed.
pub fn run_online(seeds: impl Iterator<Item = u64>) -> Findings {
    run_days(seeds, ONLINE, Day { online: ONLINE.online, ..RUSH })
}

fn run_days(seeds: impl Iterator<Item = u64>, usual: Day, rush: Day) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        if let Err(violation) =
            run_day(seed, if seed.is_multiple_of(4) { rush } else { usual }, &mut findings)
        {
            findings.violations.push(format!("seed {seed}: {violation}"));
        }
    }
    findings
}

fn run_day(seed: u64, day: Day, findings: &mut Findings) -> Result<(), String> {
    let mut chain = Chain::new(seed, day);
    chain.wait_until(MIDNIGHT_MS);
    let (mut leader, mut followed) = (Leader::new(seed), 0);
    leader.open(chain.shelves().iter().map(|shelf| (line(shelf, 1), shelf.units)));

    // Report batches whose ledger look-up is done but which are not applied yet, each with the last sequence number at look-up time.
    let mut in_flight = VecDeque::new();
    while let Some(step) = chain.next_step() {
        match step {
            Step::Deliver(reports) => {
                findings.reports += reports.len() as u64;
                let batch =
                    reports.iter().map(|report| leader.look_up(request_of(report, &chain), chain.now_ms()));
                in_flight.push_back((leader.inventory.last_seq(), batch.collect()));
            }
            Step::Commit(operation) => {
                let requests = commands_of(operation, chain.shelves()).into_iter().map(request).collect();
                let reply =
                    leader.commit(requests, chain.now_ms()).pop().expect("one reply for each command");
                if reply.result.is_ok() {
                    chain.committed(operation, reply.seq.0, chain.now_ms());
                }
            }
            Step::Trade(operations) => {
                in_flight.drain(..).for_each(|(_, batch)| leader.commit_all(batch, chain.now_ms()));
                trade(&mut leader, &mut followed, &operations, &mut chain, findings)?;
            }
        }
        while leader.rng.bool()
            && let Some((read_at, batch)) = in_flight.pop_front()
        {
            findings.overtaken_batches += u64::from(read_at < leader.inventory.last_seq());
            leader.commit_all(batch, chain.now_ms());
        }
    }
    in_flight.into_iter().for_each(|(_, batch)| leader.commit_all(batch, chain.now_ms()));

    if day.online.is_some() {
        follow(&leader, &mut followed, &mut chain)?;
        findings.count("short pick", chain.short_picks());
        let (front, shelves) = chain.storefront();
        adapter::check(front, shelves, &leader.inventory)?;
        front.situations.iter().for_each(|(situation, times)| findings.count(situation, *times));
    }
    leader.audit();
    for shelf in chain.shelves() {
        let Line { store, item, .. } = line(shelf, 1);
        let row = leader.inventory.row(&store, &item).expect("the row was created");
        let (booked, physical) = (
            (row.on_hand(), row.sold, row.received),
            (shelf.units.cast_signed(), shelf.sold, shelf.received),
        );
        findings.rows += 1;
        if booked != physical {
            findings
                .wrong_rows
                .push(format!("seed {seed}, {store}/{item}: booked {booked:?}, shelf {physical:?}"));
        }
    }
    Ok(())
}

/// Commits online operations and checks the replies against the simulated goods. Sometimes it retries them, as if a response was lost.
fn trade(
    leader: &mut Leader,
    followed: &mut usize,
    operations: &[Operation],
    chain: &mut Chain,
    findings: &mut Findings,
) -> Result<(), String> {
    let requests = adapter::requests(operations, chain.shelves(), leader.rng.bool());
    let is_retried = leader.rng.u8(0..5) == 0;
    findings.count("retry", is_retried.into());
    for _ in 0..=u8::from(is_retried) {
        let replies = leader.commit(requests.clone(), chain.now_ms());
        follow(leader, followed, chain)?;
        let is_aborted = adapter::is_aborted(&replies[0]);
        findings.count("aborted batch", is_aborted.into());
        for (operation, reply) in operations.iter().zip(&replies[replies.len() - operations.len()..]) {
            let verdict = adapter::verdict(reply, is_aborted, chain.shelves());
            let settled = chain.settle(operation, &verdict, reply.seq.0, chain.now_ms());
            settled.map_err(|why| format!("{why}, {reply:?}"))?;
        }
        let (front, shelves) = chain.storefront();
        adapter::check(front, shelves, &leader.inventory)
            .map_err(|why| format!("{why}, after {operations:?}"))?;
    }
    Ok(())
}

/// Passes the new ledger records to the storefront. `followed` is the number of records that it has already seen.
fn follow(leader: &Leader, followed: &mut usize, chain: &mut Chain) -> Result<(), String> {
    let (front, shelves) = chain.storefront();
    let first = std::mem::replace(followed, leader.ledger.len());
    adapter::follow(front, shelves, &leader.ledger[first..])
}

fn request(command: Command) -> Request {
    Request { command, key: None, actor: None }
}

fn quantity(units: u64) -> Quantity {
    Quantity::new(units).expect("a quantity")
}

/// Most reports are store events. Some sales and receipts have an idempotency key instead of an event id, and some counts have
/// neither, because repeating a count must change nothing.
fn request_of(report: &Report, chain: &Chain) -> Request {
    let kind = match report.observed {
        Observed::Sale(qty) => FactKind::Sale(quantity(qty)),
        Observed::Delivery(qty) => FactKind::Receipt(quantity(qty), ReceiptKind::Delivery),
        Observed::Return(qty) => FactKind::Receipt(quantity(qty), ReceiptKind::Return),
        Observed::Count { units, as_of_seq } => {
            FactKind::Count { counted: units, as_of_seq: as_of_seq.map(Seq) }
        }
    };
    let id = report.id.to_string();
    let occurred = match report.at_ms.map(UtcMillis) {
        None => Occurred::Unstated,
        Some(at) if report.id.is_multiple_of(3) => Occurred::At(at),
        Some(occurred_at) => Occurred::Event(Event { id: id.parse().unwrap(), occurred_at }),
    };
    let needs_key = matches!(occurred, Occurred::At(_)) && !matches!(kind, FactKind::Count { .. });
    let Line { store, item, .. } = line(&chain.shelves()[report.shelf], 1);
    let command = Fact::new(store, item, kind, occurred).into_command();
    let key = needs_key.then(|| Key::new("chain", None, &id, fingerprint(&command)));
    Request { command, key, actor: None }
}

fn commands_of(operation: Central, shelves: &[Shelf]) -> Vec<Command> {
    let uuid = |id: u64| Uuid::from_u128(id.into());
    match operation {
        Central::Order { id, shelf, qty } => {
            let (hold, lines) = (HoldId::from_uuid(uuid(id)), vec![line(&shelves[shelf], qty)]);
            let place = OrderAction::Place { hold, lines, ttl_ms: None, owner: None, reference: None };
            let (payment, outcome) = ("card".parse().unwrap(), PaymentOutcome::Succeeded);
            let pay = OrderAction::Pay { payment, outcome, amount: None, reacquire: false };
            [place, pay].map(|action| Command::Order { order: OrderId::from_uuid(uuid(id)), action }).to_vec()
        }
        Central::Ship { id, from, to, qty } => {
            let (Line { store: from, item, qty }, to) =
                (line(&shelves[from], qty), line(&shelves[to], 1).store);
            let transfer = TransferId::from_uuid(uuid(id));
            vec![Command::Transfer {
                transfer,
                item,
                from,
                to,
                qty,
                at_once: false,
                reason: None,
                reference: None,
            }]
        }
        Central::Arrive { id, .. } => {
            vec![Command::ReceiveTransfer { transfer: TransferId::from_uuid(uuid(id)), qty: None }]
        }
        Central::Adjust { id, shelf, delta } => {
            let (Line { store, item, .. }, reason) =
                (line(&shelves[shelf], 1), format!("report {id}").parse().unwrap());
            vec![Command::Adjust { store, item, delta, reason, reference: None, expected_version: None }]
        }
    }
}
