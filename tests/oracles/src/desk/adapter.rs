//! Connects the desk to a committed log: it issues requests, and judges each entry with the state after it.

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use holdfast_model::{
    Applied, Inventory, OrderEvent, OrderEventKind, OrderView, Outcome, Record, Reply, Request, RowKey,
    UtcMillis, fingerprint,
};

use super::books::{Announced, ShownOrder, ShownRow};
use super::operation::{Action, Operation, Verdict};
use super::requests::{self, row};
use super::{Desk, ITEMS, SHELVES, Units};
use crate::floor::requests::order;

/// An order desk with the requests that it has issued. They may be committed in any order, several times or never.
pub struct Judge {
    rng: Rng,
    opening: Units,
    rows: [RowKey; SHELVES],
    desk: Desk,
    /// The number and the operation of each request, by its fingerprint and its idempotency key.
    sent: BTreeMap<(u64, Option<u128>), (u64, Operation)>,
    /// The operations that have taken effect.
    done: BTreeSet<u64>,
    /// The amount of each payment, by its number.
    payments: BTreeMap<u64, u64>,
    announced: BTreeMap<u64, Announced>,
}

fn identity(request: &Request) -> (u64, Option<u128>) {
    (fingerprint(&request.command), request.key.map(|key| key.id))
}

impl Judge {
    pub fn new(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let opening = std::array::from_fn(|_| rng.u64(0..10));
        let (sent, done, payments, announced) = Default::default();
        Self {
            rng,
            opening,
            rows: std::array::from_fn(row),
            desk: Desk::new(opening),
            sent,
            done,
            payments,
            announced,
        }
    }

    /// The next requests of a client that has read `inventory`.
    pub fn next(&mut self, inventory: &Inventory) -> Vec<Request> {
        if inventory.last_seq().0 == 0 {
            return requests::opening(self.opening);
        }
        let count = self.rng.usize(1..=4);
        let request = |_| {
            let (id, operation) = (self.sent.len() as u64 + 1, self.desk.draw(&mut self.rng));
            if let Operation::OnOrder(_, Action::Pay { amount, .. }) = operation {
                self.payments.insert(id, amount);
            }
            let request = requests::of(id, operation, self.desk.now_ms);
            self.sent.insert(identity(&request), (id, operation));
            request
        };
        (0..count).map(request).collect()
    }

    /// The coverage cases that have occurred since the last call.
    pub fn take_situations(&mut self) -> BTreeMap<&'static str, u64> {
        std::mem::take(&mut self.desk.situations)
    }

    /// Checks the next committed entry, and the state after it.
    pub fn check(
        &mut self,
        inventory: &Inventory,
        requests: &[Request],
        applied: &Applied,
    ) -> Result<(), String> {
        if inventory.last_seq().0 == 0 {
            return Ok(());
        }
        self.desk.now_ms = inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or(0)).0;
        // Overdue orders expire before the entry's first command, so the events come first.
        for record in &applied.records {
            if let Record::Order(event) = record {
                self.follow(event)?;
            }
        }
        for (request, reply) in requests.iter().zip(&applied.replies) {
            if let Some(&(id, operation)) = self.sent.get(&identity(request)) {
                self.settle(id, operation, reply)
                    .map_err(|why| format!("{why}: {id} {operation:?}, {reply:?}"))?;
            }
        }
        self.check_books(inventory).map_err(|why| format!("{why}, after {requests:?}"))
    }

    fn follow(&mut self, event: &OrderEvent) -> Result<(), String> {
        let id = event.order.uuid().as_u64_pair().1;
        let announced = self.announced.entry(id).or_default();
        match (event.kind, &event.payment, event.amount) {
            (OrderEventKind::Expired, ..) => self.desk.expire(id)?,
            (OrderEventKind::Ready, ..) => announced.times_ready += 1,
            (OrderEventKind::RefundDue | OrderEventKind::LinesCancelled, Some(payment), Some(amount)) => {
                let payment = payment.as_str().parse().expect("the desk numbers its payments");
                let refunded = announced.refunds.entry(payment).or_default();
                *refunded += amount.minor_units();
                if *refunded > self.payments[&payment] {
                    return Err(format!("{event:?} refunds more than was paid"));
                }
            }
            (OrderEventKind::LinesCancelled, Some(_), None) => {
                announced.unpriced +=
                    event.detail.iter().flat_map(|it| &it.lines).map(|it| it.qty.get()).sum::<u64>();
            }
            _ => {}
        }
        Ok(())
    }

    fn settle(&mut self, id: u64, operation: Operation, reply: &Reply) -> Result<(), String> {
        let is_done = self.done.contains(&id);
        if is_done && !reply.replayed {
            return Err("a retry was not replayed".to_owned());
        }
        if is_done || (reply.replayed && reply.result.is_err()) {
            return Ok(());
        }
        let verdict = match &reply.result {
            Err(_) => Verdict::Refused,
            Ok(Outcome::Order(view)) => Verdict::Accepted(self.shown(view).open),
            Ok(_) => Verdict::Accepted([0; SHELVES]),
        };
        self.done.extend(reply.result.is_ok().then_some(id));
        if reply.replayed && self.desk.has_no_effect(operation) {
            return Ok(());
        }
        self.desk.settle(id, operation, verdict)
    }

    fn check_books(&mut self, inventory: &Inventory) -> Result<(), String> {
        let due = UtcMillis(self.desk.now_ms)..=UtcMillis(i64::MAX);
        for (shelf, RowKey { store, item }) in self.rows.iter().enumerate() {
            let view = inventory.row(store, item).ok_or("a row is missing")?;
            let pairs = inventory.availability_accepting(
                std::slice::from_ref(item),
                std::slice::from_ref(store),
                Some(&due),
            );
            let shown = ShownRow {
                on_hand: view.on_hand(),
                unpromised: view.available,
                incoming: view.detail.incoming.cast_signed(),
                promisable: pairs[0].as_ref().ok_or("a row has no availability")?.sellable,
            };
            self.desk.check_row(shelf, &shown, view.short_by())?;
        }
        for (&id, announced) in &self.announced {
            let shown = inventory.order(order(id)).map(|view| self.shown(&view));
            self.desk.check_order(id, shown, announced)?;
        }
        Ok(())
    }

    fn shown(&self, view: &OrderView) -> ShownOrder {
        let shelf_of = |store, item| {
            self.rows
                .iter()
                .position(|row| (&row.store, &row.item) == (store, item))
                .expect("the desk has no other rows")
        };
        let mut shown = ShownOrder::default();
        for line in &view.hold.lines {
            shown.open[shelf_of(&line.row.store, &line.row.item)] += line.reserved;
        }
        let Some(detail) = &view.detail else { return shown };
        for waiting in &detail.backorders {
            shown.waiting[shelf_of(&waiting.row.store, &waiting.row.item)] =
                (waiting.qty, waiting.expected_at.map(|at| at.0));
        }
        let Some(progress) = &detail.progress else { return shown };
        for line in &progress.picks {
            shown.picked[shelf_of(&line.store, &line.item)] = line.qty.get();
        }
        for (store, _) in &progress.ready {
            shown.is_ready[shelf_of(store, &self.rows[0].item) / ITEMS] = true;
        }
        shown
    }
}
