//! Builds one client's command batches from the recorded week of sales, and tracks the stock counters that they should produce.

use std::collections::VecDeque;
use std::ops::AddAssign;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_sdk::api::{AvailabilityQuery, BatchCommand};
use holdfast_sdk::model::{
    Checkout, Command, Event, EventId, FulfillmentId, FulfillmentMode, Goods, HoldId, Line, OrderAction,
    OrderId, PaymentId, PaymentOutcome, ReceiptKind, Reference, UtcMillis,
};
use uuid::{Builder, Uuid};

use super::week::{Sale, Week};

/// An order is paid this many batches after it is placed, and fulfilled this many after it is paid.
const PAY_AFTER_BATCHES: usize = 5;
const FULFIL_AFTER_BATCHES: usize = 50;
/// Longer than any run, so that nothing expires.
pub const TTL_SECONDS: u64 = 24 * 3600;
/// The simulated delay between a sale at a checkout and the arrival of its event.
const TILL_DELAY_MS: i64 = 2000;
const VALID: &str = "generated ids are short ASCII";

/// The number of operations of each kind in one batch.
#[derive(Debug, Clone, Copy)]
pub struct Mix {
    /// Point-of-sale lines, each sent as a sale with an event ID.
    pub sales: usize,
    /// Stock receipts, each with an idempotency key.
    pub deliveries: usize,
    /// Newly placed orders. The batch also pays this many earlier orders, and fulfils this many.
    pub orders: usize,
    /// Retries of commands that belong to fulfilled orders.
    pub retries: usize,
    /// Availability reads that are sent concurrently with the batch.
    pub reads: usize,
}

impl Mix {
    const NONE: Self = Self { sales: 0, deliveries: 0, orders: 0, retries: 0, reads: 0 };
    /// A batch of 1,000 commands for a retail chain whose in-store sales far outnumber its web orders.
    pub const TRADING: Self = Self { sales: 940, deliveries: 10, orders: 16, retries: 2, reads: 4 };
    pub const SALES: Self = Self { sales: 1000, ..Self::NONE };
    pub const ORDERS: Self = Self { orders: 50, ..Self::NONE };
}

/// The expected counters of a stock row.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RowTotals {
    pub sold: u64,
    pub received: u64,
    pub reserved: u64,
}

/// The number of operations of each kind that have been sent.
#[derive(Debug, Clone, Copy, Default)]
pub struct Sent {
    pub commands: u64,
    pub sales: u64,
    pub deliveries: u64,
    pub orders: u64,
    pub order_lines: u64,
    pub retries: u64,
    pub reads: u64,
}

impl AddAssign for Sent {
    fn add_assign(&mut self, other: Self) {
        self.commands += other.commands;
        self.sales += other.sales;
        self.deliveries += other.deliveries;
        self.orders += other.orders;
        self.order_lines += other.order_lines;
        self.retries += other.retries;
        self.reads += other.reads;
    }
}

/// An order that is placed, paid and fulfilled in separate steps. Its commands are derived from these fields, so they can be rebuilt
/// for a retry at any time.
#[derive(Debug, Clone, Copy)]
pub struct WebOrder {
    pub id: OrderId,
    hold: HoldId,
    basket: usize,
}

impl WebOrder {
    /// Returns the low 64 bits of the order's UUID, which are random.
    fn serial(self) -> u64 {
        self.id.uuid().as_u64_pair().1
    }

    pub fn reference(self) -> Reference {
        Reference::new(format!("web-{:x}", self.serial())).expect(VALID)
    }

    pub fn payment(self) -> PaymentId {
        PaymentId::new(format!("pi_{:x}", self.serial().swap_bytes())).expect(VALID)
    }

    pub fn place(self, week: &Week) -> BatchCommand {
        let lines = week.baskets[self.basket].iter().map(|&sale| week.line(sale).into()).collect();
        let mut checkout = Checkout::new(Goods::Lines { hold: self.hold, lines }, FulfillmentMode::Deferred);
        (checkout.ttl_ms, checkout.reference) = (Some(TTL_SECONDS * 1000), Some(self.reference()));
        self.act(OrderAction::Checkout(Box::new(checkout)))
    }

    pub fn pay(self) -> BatchCommand {
        let (payment, outcome) = (self.payment(), PaymentOutcome::Succeeded);
        self.act(OrderAction::Pay { payment, outcome, amount: None, reacquire: false })
    }

    pub fn fulfil(self) -> BatchCommand {
        self.act(OrderAction::Fulfil {
            fulfillment: FulfillmentId::new("parcel-1").expect(VALID),
            lines: None,
        })
    }

    fn act(self, action: OrderAction) -> BatchCommand {
        unkeyed(Command::Order { order: self.id, action })
    }
}

/// The commands of one request, and the reads that accompany it.
#[derive(Default)]
pub struct Batch {
    pub commands: Vec<BatchCommand>,
    /// The number of commands at the end of the batch that are retries.
    pub retries: usize,
    pub reads: Vec<AvailabilityQuery>,
}

/// Generates the batches of one client, which must send each batch before it requests the next.
pub struct Generator {
    week: Arc<Week>,
    mix: Mix,
    /// A number unique to this client, which keeps its string IDs distinct from those of other clients.
    till: u64,
    /// The indexes of the basket and of its line for the next point-of-sale event.
    next_sale: (usize, usize),
    placed: VecDeque<WebOrder>,
    paid: VecDeque<WebOrder>,
    /// The fulfilled orders, oldest first.
    pub fulfilled: Vec<WebOrder>,
    pub totals: Vec<RowTotals>,
    pub sent: Sent,
}

impl Generator {
    pub fn new(week: Arc<Week>, mix: Mix, till: u64) -> Self {
        Self {
            mix,
            till,
            next_sale: (fastrand::usize(..week.baskets.len()), 0),
            placed: VecDeque::new(),
            paid: VecDeque::new(),
            fulfilled: Vec::new(),
            totals: vec![RowTotals::default(); week.rows.len()],
            sent: Sent::default(),
            week,
        }
    }

    /// Returns the next batch. After `quota` commands, batches only pay and fulfil the open orders. Returns `None` once none is left.
    pub fn next_batch(&mut self, quota: u64) -> Option<Batch> {
        let mix = if self.sent.commands < quota { self.mix } else { Mix::NONE };
        let mut batch = Batch::default();
        let retryable = self.fulfilled.len();
        self.add_facts(mix, &mut batch.commands);
        self.add_orders(mix, &mut batch.commands);
        batch.retries = mix.retries.min(retryable);
        for _ in 0..batch.retries {
            let order = self.fulfilled[fastrand::usize(..retryable)];
            batch.commands.push(match fastrand::u8(..3) {
                0 => order.place(&self.week),
                1 => order.pay(),
                _ => order.fulfil(),
            });
        }
        batch.reads = (0..mix.reads).map(|_| self.availability()).collect();
        self.sent.commands += batch.commands.len() as u64;
        self.sent.retries += batch.retries as u64;
        self.sent.reads += batch.reads.len() as u64;
        (!batch.commands.is_empty()).then_some(batch)
    }

    fn next_line(&mut self) -> (usize, Line) {
        let (basket, line) = self.next_sale;
        let sale = self.week.baskets[basket][line];
        let is_last = line + 1 == self.week.baskets[basket].len();
        self.next_sale =
            if is_last { ((basket + 1) % self.week.baskets.len(), 0) } else { (basket, line + 1) };
        (sale.row, self.week.line(sale))
    }

    fn add_facts(&mut self, mix: Mix, commands: &mut Vec<BatchCommand>) {
        let occurred_at = till_time();
        for _ in 0..mix.sales {
            let (row, Line { store, item, qty }) = self.next_line();
            self.totals[row].sold += qty.get();
            self.sent.sales += 1;
            let id = match self.sent.sales % 10 {
                0 => random_uuid().to_string(),
                5 => Uuid::now_v7().to_string(),
                _ => format!("{store}-T{}-{}", self.till, self.sent.sales),
            };
            let event = Some(Event { id: EventId::new(id).expect(VALID), occurred_at });
            commands.push(unkeyed(Command::RecordSale {
                store,
                item,
                qty,
                reason: None,
                reference: None,
                event,
            }));
        }
        for _ in 0..mix.deliveries {
            let (row, Line { store, item, qty }) = self.next_line();
            self.totals[row].received += qty.get();
            self.sent.deliveries += 1;
            let kind = ReceiptKind::Delivery;
            let command =
                Command::Receive { store, item, qty, kind, reason: None, reference: None, event: None };
            commands.push(BatchCommand { command, idempotency_key: Some(random_uuid().to_string()) });
        }
    }

    fn add_orders(&mut self, mix: Mix, commands: &mut Vec<BatchCommand>) {
        let due = |queue: &VecDeque<WebOrder>, batches: usize| {
            queue.len().saturating_sub(batches * mix.orders).min(self.mix.orders)
        };
        let (to_pay, to_fulfil) =
            (due(&self.placed, PAY_AFTER_BATCHES), due(&self.paid, FULFIL_AFTER_BATCHES));
        for order in self.paid.drain(..to_fulfil) {
            commands.push(order.fulfil());
            for &Sale { row, qty } in &self.week.baskets[order.basket] {
                self.totals[row].sold += qty.get();
            }
            self.fulfilled.push(order);
        }
        for order in self.placed.drain(..to_pay) {
            commands.push(order.pay());
            self.paid.push_back(order);
        }
        for _ in 0..mix.orders {
            let new_id: fn() -> Uuid =
                if self.sent.orders.is_multiple_of(2) { Uuid::now_v7 } else { random_uuid };
            let basket = fastrand::usize(..self.week.baskets.len());
            let order =
                WebOrder { id: OrderId::from_uuid(new_id()), hold: HoldId::from_uuid(new_id()), basket };
            commands.push(order.place(&self.week));
            self.sent.orders += 1;
            self.sent.order_lines += self.week.baskets[basket].len() as u64;
            self.placed.push_back(order);
        }
    }

    /// Builds an availability query for the items of a random basket, in that basket's store.
    fn availability(&self) -> AvailabilityQuery {
        let basket = &self.week.baskets[fastrand::usize(..self.week.baskets.len())];
        let items = basket.iter().map(|sale| self.week.rows[sale.row].item.clone()).collect();
        AvailabilityQuery::in_stores(items, vec![self.week.rows[basket[0].row].store.clone()])
    }
}

fn unkeyed(command: Command) -> BatchCommand {
    BatchCommand { command, idempotency_key: None }
}

/// A UUIDv4.
pub fn random_uuid() -> Uuid {
    Builder::from_random_bytes(fastrand::u128(..).to_le_bytes()).into_uuid()
}

/// Returns the timestamp for a sale that is reported now, allowing for the reporting delay.
pub fn till_time() -> UtcMillis {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UtcMillis(now.as_millis() as i64 - TILL_DELAY_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_trading_mix_finishes_its_orders_and_retries_only_earlier_commands() {
        let csv = "sold_at,basket,store,item,qty\nt,1,S1,A,2\nt,1,S1,B,0\nt,2,S2,A,3\nt,1,S1,C,1\n";
        let week = Week::parse(csv.as_bytes()).unwrap();
        assert_eq!(week.baskets.iter().map(Vec::len).collect::<Vec<_>>(), [2, 1]);
        let mut generator = Generator::new(Arc::new(week), Mix::TRADING, 0);
        let (mut on_orders, mut largest) = (Vec::new(), 0);
        while let Some(mut batch) = generator.next_batch(70_000) {
            largest = largest.max(batch.commands.len());
            let retries = batch.commands.split_off(batch.commands.len() - batch.retries);
            assert!(retries.iter().all(|retry| on_orders.contains(retry)));
            on_orders.extend(
                batch.commands.into_iter().filter(|one| matches!(one.command, Command::Order { .. })),
            );
        }
        let sent = generator.sent;
        assert_eq!(largest, 1000);
        assert!(sent.commands >= 70_000 && sent.retries > 0);
        assert_eq!(
            (generator.fulfilled.len() as u64, on_orders.len() as u64),
            (sent.orders, 3 * sent.orders)
        );
        assert_eq!(sent.commands, sent.sales + sent.deliveries + 3 * sent.orders + sent.retries);
    }
}
