//! Runs the simulated stores against the state machine, acting as both the Raft leader and the order service. At the end of each day it
//! compares the recorded balances and refunds with the simulated goods and money.

use std::collections::{BTreeMap, VecDeque};

use holdfast_model::{
    Amount, Command, Line, OrderAction, OrderView, Outcome, Owed, PaymentState, Refund, Refusal, Reply,
    Request, notice_id,
};

use super::act::{Decision, Report, Step, Verdict};
use super::provider::PRICE;
use super::reports::Response;
use super::requests::{self, keyless, line};
use super::{Floor, Kind, STORES, Shelf};
use crate::leader::{Leader, MIDNIGHT_MS};

/// The number of random events in a day.
const EVENTS_PER_DAY: u32 = 300;

/// The store actions to cover. A run of many seeds must report each one twice, after a later stock count, and by mistake.
const ACTS: [&str; 14] = [
    "sale",
    "kit sale",
    "scan",
    "case scan",
    "delivery",
    "walk-in return",
    "waste",
    "adjustment",
    "pickup",
    "handover",
    "order return",
    "write-off",
    "shipment",
    "arrival",
];

/// The other coverage cases that a run of many seeds must reach.
const SITUATIONS: [&str; 17] = [
    "count after a later count",
    "undo twice",
    "void before its event",
    "conflict",
    "fulfillment overtaken by a move",
    "refund with an amount",
    "refund without an amount",
    "second payment",
    "payment after a cancellation",
    "document compared",
    "deposit",
    "cash after a handover",
    "cancellation before the cash",
    "chargeback",
    "pick",
    "pick compared",
    "pre-order",
];

/// The coverage counters and the failures of a run.
#[derive(Debug, Default)]
pub struct Findings {
    pub reports: u64,
    /// The first violation of each day.
    pub violations: Vec<String>,
    pub situations: BTreeMap<String, u64>,
}

impl Findings {
    /// The required coverage cases that never occurred.
    pub fn missing(&self) -> Vec<String> {
        let ways = ["twice", "after a later count", "undone after a later count"];
        let of_acts = ACTS.into_iter().flat_map(|act| ways.map(|way| format!("{act} {way}")));
        of_acts
            .chain(SITUATIONS.map(str::to_owned))
            .filter(|name| !self.situations.contains_key(name))
            .collect()
    }
}

/// Simulates one trading day per seed. Most days last about two hours; one in four is compressed into less than a second.
pub fn run(seeds: impl Iterator<Item = u64>) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        let floor = Floor::new(seed, MIDNIGHT_MS, if seed.is_multiple_of(4) { 1 } else { 50_000 });
        let mut day = Day { floor, leader: Leader::new(seed), in_flight: VecDeque::new() };
        if let Err(violation) = day.run() {
            findings.violations.push(format!("seed {seed}: {violation}"));
        }
        findings.reports += day.floor.reports.len() as u64;
        for (situation, times) in day.floor.situations {
            *findings.situations.entry(situation).or_default() += times;
        }
    }
    findings
}

struct Day {
    floor: Floor,
    leader: Leader,
    /// Report batches whose ledger look-up is done, but which are not applied yet.
    in_flight: VecDeque<(Vec<Report>, Vec<Request>)>,
}

impl Day {
    fn run(&mut self) -> Result<(), String> {
        let opening = self
            .floor
            .shelves
            .iter()
            .enumerate()
            .map(|(index, shelf)| (line(index, 1), shelf.units.cast_unsigned()));
        self.leader.open(opening);
        self.leader.commit_all(requests::catalog(), self.floor.now_ms);
        for _ in 0..EVENTS_PER_DAY {
            match self.floor.next_step() {
                Some(Step::Deliver(reports)) => self.send(reports),
                Some(Step::Decide(decision)) => self.decide(decision)?,
                Some(Step::PayRefunds) => self.pay_refunds(true),
                None => {}
            }
            if self.floor.one_in(3) {
                self.apply_next_batch()?;
            }
        }
        self.floor.close();
        self.empty_outboxes()?;
        self.pay_refunds(false);
        self.leader.audit();
        self.check_shelves()?;
        self.check_documents()?;
        self.check_picks()?;
        let cap_notice = |order| notice_id("refund_capped", &requests::order(order).to_string());
        self.floor.provider.check(|order| self.leader.inventory.dead_letter(cap_notice(order)).is_some())
    }

    fn send(&mut self, reports: Vec<Report>) {
        let request = |report: &Report| {
            let undone_seq = self.floor.undone(report).and_then(|mistake| mistake.booked);
            self.leader.look_up(requests::of_report(report, undone_seq), self.floor.now_ms)
        };
        let batch = reports.iter().map(request).collect();
        self.in_flight.push_back((reports, batch));
    }

    fn apply_next_batch(&mut self) -> Result<(), String> {
        let Some((reports, batch)) = self.in_flight.pop_front() else { return Ok(()) };
        let (replies, mut outdated) = (self.leader.commit(batch, self.floor.now_ms), Vec::new());
        for (report, reply) in reports.into_iter().zip(replies) {
            let response = match &reply.result {
                Err(Refusal::StaleLookup) => {
                    outdated.push(report);
                    continue;
                }
                Err(_) => Response::Refused,
                Ok(outcome) => {
                    let has_conflict =
                        matches!(outcome, Outcome::Booked(booked) if booked.conflict.is_some());
                    Response::Booked { seq: reply.seq.0, has_conflict }
                }
            };
            self.floor.handle_response(&report, response).map_err(|why| format!("{why}, {reply:?}"))?;
        }
        // Resend the reports whose ledger look-up was made stale by another entry, as the leader would.
        if !outdated.is_empty() {
            self.send(outdated);
        }
        Ok(())
    }

    /// Delivers reports until all are accepted. This takes several rounds, because a report can be refused until another has arrived.
    fn empty_outboxes(&mut self) -> Result<(), String> {
        let mut idle_rounds = 0;
        while idle_rounds < 3 {
            let before = self.leader.inventory.last_seq();
            for store in 0..STORES {
                let reports = self.floor.deliver(store, true);
                self.send(reports);
            }
            while !self.in_flight.is_empty() {
                self.apply_next_batch()?;
            }
            let is_idle = before == self.leader.inventory.last_seq() && !self.floor.fall_back_to_events();
            idle_rounds = if is_idle { idle_rounds + 1 } else { 0 };
        }
        self.floor.unbooked().next().map_or(Ok(()), |report| Err(format!("{report:?} is never accepted")))
    }

    fn order(&self, id: u64) -> Option<OrderView> {
        self.leader.inventory.order(requests::order(id))
    }

    /// Commits a request from a customer or head office. Sometimes it retries the request, as if the response was lost.
    fn decide(&mut self, decision: Decision) -> Result<(), String> {
        let open = match decision {
            Decision::Move { order, .. } | Decision::Cancel { order, .. } => {
                self.order(order).map(|it| open_lines(&it))
            }
            _ => None,
        };
        let open = open.unwrap_or_default();
        let batch = requests::of_decision(decision, &open);
        let replies = self.leader.commit(batch.clone(), self.floor.now_ms);
        if self.floor.one_in(4) {
            let before = self.leader.inventory.last_seq();
            self.leader.commit(batch, self.floor.now_ms);
            if replies.iter().all(|reply| reply.result.is_ok()) && self.leader.inventory.last_seq() != before
            {
                return Err(format!("the retry of {decision:?} had an effect"));
            }
        }
        if let Decision::Order { shelf, .. } = decision {
            let Line { store, item, .. } = line(shelf, 1);
            let is_preordered =
                self.leader.inventory.row(&store, &item).is_some_and(|row| row.detail.preordered > 0);
            if is_preordered && replies[0].result.is_ok() {
                self.floor.note("pre-order");
            }
        }
        self.floor
            .settle(decision, verdict(decision, &open, &replies))
            .map_err(|why| format!("{why}, {replies:?}"))
    }

    /// Sends each due refund to the payment provider and records it as paid. With `may_crash`, the second step is sometimes skipped.
    fn pay_refunds(&mut self, may_crash: bool) {
        for view in self.leader.inventory.orders_with_refund_due(None, usize::MAX - 1).items {
            let payments = view.payments.iter().filter(|it| it.state == PaymentState::RefundDue);
            let whole = payments.map(|it| (Owed::Payment(it.id.clone()), it.amount, 0));
            let refunds = view.detail.iter().flat_map(|detail| &detail.refunds).filter(|it| it.is_due());
            let partial = refunds.map(|it| (Owed::Refund(it.id.clone()), it.amount, capped_price(&view, it)));
            for (owed, amount, price) in whole.chain(partial) {
                let (id, action) = match owed.clone() {
                    Owed::Payment(payment) => (payment.to_string(), OrderAction::Refund { payment }),
                    Owed::Refund(refund) => (refund.to_string(), OrderAction::RefundLines { refund }),
                };
                let amount = amount.map_or(price, Amount::minor_units);
                let key = view.refund_key(&owed).unwrap_or(id);
                self.floor.provider.refund(key, view.order.uuid().as_u64_pair().1, amount);
                if !(may_crash && self.floor.one_in(3)) {
                    let settle = keyless(Command::Order { order: view.order, action });
                    self.leader.commit_all(vec![settle], self.floor.now_ms);
                }
            }
        }
    }

    fn check_shelves(&self) -> Result<(), String> {
        for (index, shelf) in self.floor.shelves.iter().enumerate() {
            let Line { store, item, .. } = line(index, 1);
            let row = self.leader.inventory.row(&store, &item).expect("the row was created");
            let has_disputed_bin = self.floor.documents.values().any(|it| {
                it.is_disputed && it.shelf == index && matches!(it.kind, Kind::Block | Kind::BlockedTransfer)
            });
            let booked = Shelf {
                units: row.on_hand(),
                sold: row.sold.cast_signed(),
                arrived: (row.received + row.transferred_in).cast_signed(),
                shipped: row.transferred_out.cast_signed(),
                quarantined: if has_disputed_bin {
                    shelf.quarantined
                } else {
                    row.detail.blocked.cast_signed()
                },
            };
            if booked != *shelf {
                return Err(format!("{store}/{item} is booked as {booked:?}, and is {shelf:?}"));
            }
        }
        Ok(())
    }

    /// Checks that, after all moves, cancellations and reversals, only open units are picked, and an order is ready if all of them are.
    fn check_picks(&mut self) -> Result<(), String> {
        let ids: Vec<u64> = self.floor.documents.keys().copied().collect();
        for id in ids {
            let Some(order) = self.order(id) else { continue };
            let Some(progress) = order.detail.as_ref().and_then(|it| it.progress.as_ref()) else { continue };
            let open = open_lines(&order);
            let is_open = |pick: &Line| open.iter().any(|it| it.store == pick.store && it.qty >= pick.qty);
            // An order has one item, so each of its stores has one line.
            let complete = progress.picks.iter().filter(|pick| open.contains(pick)).count();
            if !progress.picks.iter().all(is_open) || complete != progress.ready.len() {
                return Err(format!("order {id} has {progress:?} for the open units {open:?}"));
            }
            if complete > 0 {
                self.floor.note("pick compared");
            }
        }
        Ok(())
    }

    /// Checks that Holdfast and the store agree on the outstanding units of each undisputed order, stock block and transfer.
    fn check_documents(&mut self) -> Result<(), String> {
        let (inventory, mut compared) = (&self.leader.inventory, 0);
        for (&id, document) in self.floor.documents.iter().filter(|(_, it)| !it.is_disputed) {
            let open = match document.kind {
                Kind::Reservation | Kind::UnpaidOrder => continue,
                Kind::Order => self.order(id).map(|order| units(&open_lines(&order))),
                Kind::Block => inventory
                    .hold(requests::hold(id))
                    .map(|hold| hold.lines.iter().map(|line| line.reserved).sum()),
                Kind::Transfer | Kind::BlockedTransfer => {
                    inventory.transfer(requests::transfer(id)).map(|transfer| transfer.in_transit())
                }
            };
            if open != Some(document.open) {
                return Err(format!("document {id} has {open:?} open units, and is {document:?}"));
            }
            compared += 1;
        }
        (0..compared).for_each(|_| self.floor.note("document compared"));
        Ok(())
    }
}

fn units(lines: &[Line]) -> u64 {
    lines.iter().map(|line| line.qty.get()).sum()
}

/// What the provider pays for a refund without an amount. The older ones of its payment have the first call on their shared cap.
fn capped_price(order: &OrderView, refund: &Refund) -> u64 {
    let detail = order.detail.as_ref().expect("the order has a refund");
    let older = detail
        .refunds
        .iter()
        .filter(|it| it.payment == refund.payment && it.amount.is_none() && it.seq < refund.seq);
    let cap = detail.tagged.refund_caps.iter().find(|(payment, _)| *payment == refund.payment);
    let rest = cap
        .map_or(u64::MAX, |(_, cap)| cap.minor_units())
        .saturating_sub(older.map(|it| units(&it.lines) * PRICE).sum());
    if refund.lines.is_empty() { rest } else { rest.min(units(&refund.lines) * PRICE) }
}

fn open_lines(order: &OrderView) -> Vec<Line> {
    let open = |line: &holdfast_model::HoldLineView| {
        let qty = line.reserved.try_into().ok()?;
        Some(Line { store: line.row.store.clone(), item: line.row.item.clone(), qty })
    };
    order.hold.lines.iter().filter_map(open).collect()
}

/// Converts the replies for `decision` to a `Verdict`. `open` lists the order's unfulfilled units before the request.
fn verdict(decision: Decision, open: &[Line], replies: &[Reply]) -> Verdict {
    let is_applied = |reply: &Reply| reply.result.is_ok() && !reply.replayed;
    match (decision, replies) {
        (Decision::Move { .. }, [moved, fulfilled]) => {
            Verdict::Raced { has_moved: is_applied(moved), has_fulfilled: is_applied(fulfilled) }
        }
        _ if !replies.iter().all(is_applied) => Verdict::Refused,
        (Decision::Cancel { .. }, [Reply { result: Ok(Outcome::Order(order)), .. }]) => Verdict::Cancelled {
            qty: units(open) - units(&open_lines(order)),
            is_total: order.hold.lines.iter().all(|line| line.reserved + line.confirmed == 0),
        },
        _ => Verdict::Accepted,
    }
}
