//! Drives a simulated chain against the model, in the role of the leader.

use std::collections::VecDeque;

use fastrand::Rng;
use holdfast_model::{
    ClusterTime, Command, Entry, Event, Fact, FactKind, HoldId, Inventory, Key, Line, Occurred, OrderAction,
    OrderId, PaymentOutcome, Quantity, ReceiptKind, Record, Replay, Reply, Request, Seq, TransferId,
    UtcMillis, codec, fingerprint,
};
use uuid::Uuid;

use crate::chain::{Central, Chain, Day, Observed, Report, Shelf, Step};

/// A trading day of about twelve hours.
const DAY: Day = Day { happenings: 300, max_gap_ms: 300_000, undated_counts: true };

/// The same within a second, where many things happen in the same millisecond.
const RUSH: Day = Day { max_gap_ms: 1, ..DAY };

/// The offset from cluster time to UTC.
const MIDNIGHT_MS: i64 = 1_798_243_200_000;

/// What a run covered and found.
#[derive(Debug, Default)]
pub struct Findings {
    pub rows: u64,
    pub reports: u64,
    /// Batches that were applied after other entries had followed their look-up.
    pub overtaken_batches: u64,
    /// One line for each row whose on hand, sold or received total differs from its shelf.
    pub wrong_rows: Vec<String>,
}

/// Simulates one day for each seed.
pub fn run(seeds: impl Iterator<Item = u64>) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        run_day(seed, &mut findings);
    }
    findings
}

fn run_day(seed: u64, findings: &mut Findings) {
    let mut chain = Chain::new(seed, if seed.is_multiple_of(4) { RUSH } else { DAY });
    chain.wait_until(MIDNIGHT_MS);
    let mut leader = Leader { inventory: Inventory::new(), ledger: Vec::new(), rng: Rng::with_seed(!seed) };
    let creates = chain.shelves().iter().map(|shelf| {
        let Line { store, item, .. } = line(shelf, 1);
        Command::CreateSku { store, item, opening: shelf.units }
    });
    let first = [Command::RaiseModelVersion { to: holdfast_model::MODEL_VERSION }].into_iter().chain(creates);
    leader.commit_all(first.map(request).collect(), &chain);

    // Batches that were looked up and are not applied yet, each with the last sequence at its look-up.
    let mut in_flight = VecDeque::new();
    while let Some(step) = chain.next_step() {
        match step {
            Step::Deliver(reports) => {
                findings.reports += reports.len() as u64;
                let batch = reports.iter().map(|report| leader.look_up(request_of(report, &chain), &chain));
                in_flight.push_back((leader.inventory.last_seq(), batch.collect()));
            }
            Step::Commit(operation) => {
                let requests = commands_of(operation, chain.shelves()).into_iter().map(request).collect();
                let reply = leader.commit(requests, &chain).pop().expect("one reply for each command");
                if reply.result.is_ok() {
                    chain.committed(operation, reply.seq.0, chain.now_ms());
                }
            }
        }
        while leader.rng.bool()
            && let Some((read_at, batch)) = in_flight.pop_front()
        {
            findings.overtaken_batches += u64::from(read_at < leader.inventory.last_seq());
            leader.commit_all(batch, &chain);
        }
    }
    in_flight.into_iter().for_each(|(_, batch)| leader.commit_all(batch, &chain));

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
}

struct Leader {
    inventory: Inventory,
    ledger: Vec<Record>,
    rng: Rng,
}

impl Leader {
    fn look_up(&self, mut request: Request, chain: &Chain) -> Request {
        if let Some(query) = self.inventory.count_query(&request.command, UtcMillis(chain.now_ms())) {
            let read = |seq: Seq| self.ledger.get(usize::try_from(seq.0).unwrap() - 1).cloned().ok_or(seq);
            request.command.attach_lookup(query.run(read).expect("only committed records are read"));
        }
        request
    }

    /// Applies one entry as a follower would: from its encoding, and sometimes after restarting from a snapshot.
    fn commit(&mut self, requests: Vec<Request>, chain: &Chain) -> Vec<Reply> {
        if self.rng.u8(0..40) == 0 {
            self.inventory =
                Inventory::restore(self.inventory.freeze().chunks()).expect("the snapshot is whole");
        }
        let stamp = ClusterTime((chain.now_ms() - MIDNIGHT_MS).cast_unsigned());
        let bytes = codec::encode_fast(&Entry { stamp, utc_offset_ms: Some(MIDNIGHT_MS), requests });
        let applied = self.inventory.apply(&codec::decode_fast(&bytes).expect("the entry decodes"));
        self.ledger.extend(applied.records);
        applied.replies
    }

    /// The same for commands that must not be refused.
    fn commit_all(&mut self, requests: Vec<Request>, chain: &Chain) {
        for reply in self.commit(requests, chain) {
            assert!(reply.result.is_ok(), "{reply:?}");
        }
    }

    fn audit(&self) {
        let mut replay = Replay::default();
        self.ledger.iter().for_each(|record| replay.apply(record).expect("the ledger replays"));
        assert_eq!(self.inventory.freeze().audit_with(&replay).violations, []);
    }
}

fn request(command: Command) -> Request {
    Request { command, key: None, actor: None }
}

fn quantity(units: u64) -> Quantity {
    Quantity::new(units).expect("a quantity")
}

fn line(shelf: &Shelf, qty: u64) -> Line {
    Line { store: shelf.store.parse().unwrap(), item: shelf.item.parse().unwrap(), qty: quantity(qty) }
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
