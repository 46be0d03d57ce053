//! Generates random commands of every model version. It reads the state, so that most commands refer to a record that exists.

mod order_life;
mod shop_floor;

use std::str::FromStr;

use fastrand::Rng;
use holdfast_model::{
    Amount, Checkout, Command, Event, Fact, FactKind, Fetched, FulfillmentMode, Goods, HoldId, HoldLineView,
    Inventory, ItemId, Key, Line, MAX_TOTAL, Occurred, OrderAction, OrderId, Origin, PaymentOutcome,
    Quantity, ReceiptKind, Record, Request, ReturnRequest, SHOP_FLOOR_VERSION, Seq, Source, SourcedLine,
    StoreId, TransferId, UtcMillis, fingerprint,
};
use uuid::{Builder, Uuid};

use super::views::Views;

pub const STORES: [&str; 4] = ["S0", "S1", "S2", "S3"];
pub const ITEMS: [&str; 3] = ["A", "B", "C"];

pub fn parsed<T: FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    text.parse().expect("the text is valid")
}

pub struct Generator {
    pub rng: Rng,
    /// Whether quantities are sometimes close to `MAX_TOTAL`.
    is_extreme: bool,
    last_id: u128,
    /// Whether ids are of UUID versions 4 and 7, instead of small numbers.
    pub has_versioned_ids: bool,
}

impl Generator {
    pub fn new(seed: u64) -> Self {
        Self {
            rng: Rng::with_seed(seed),
            is_extreme: matches!(seed % 8, 0 | 4 | 5),
            last_id: 0,
            has_versioned_ids: false,
        }
    }

    /// A random request on a stock row, hold, order or transfer, including any ledger data that the leader would attach to it.
    pub fn request(&mut self, views: &Views, inventory: &Inventory, ledger: &[Record]) -> Request {
        let mut command = match self.rng.u8(..20) {
            0..5 => self.row_command(views, inventory),
            5..9 => self.hold_command(views),
            9..11 => self.transfer_command(views),
            11..13 => self.new_order(views),
            _ => self.order_command(views),
        };
        if inventory.model_version() >= SHOP_FLOOR_VERSION {
            command = self.on_shop_floor(command, views, inventory, ledger);
        }
        let has_key = if command.properties().idempotent { self.chance(4) } else { !self.chance(4) };
        let key = has_key.then(|| Key { id: self.rng.u128(..), fingerprint: fingerprint(&command) });
        let read = |seq: Seq| ledger.get(seq.0 as usize - 1).cloned().ok_or(seq);
        if let Some(query) = inventory.count_query(&command, inventory.now().to_utc(0)) {
            command.attach_lookup(query.run(read).expect("a look-up reads only committed records"));
        }
        if let Some(query) = inventory.history(&Fetched::default()).reversal_query(&command) {
            let originals = query.run(read, |movement| inventory.row_head(movement));
            command.attach_originals(originals.expect("a look-up reads only committed records"));
        }
        Request { command, key, actor: None }
    }

    pub fn group_command(&mut self) -> Command {
        let group = self.name("G", 3);
        if self.chance(8) {
            return Command::DeleteGroup { group };
        }
        Command::SetGroup { group, stores: (0..self.rng.u8(..6)).map(|_| self.store()).collect() }
    }

    /// Returns true with a probability of one in `times`.
    pub fn chance(&mut self, times: u32) -> bool {
        self.rng.u32(..times) == 0
    }

    fn name<T: FromStr<Err: std::fmt::Debug>>(&mut self, prefix: &str, count: u8) -> T {
        parsed(&format!("{prefix}{}", self.rng.u8(..count)))
    }

    fn store(&mut self) -> StoreId {
        parsed(STORES[self.rng.usize(..STORES.len())])
    }

    fn item(&mut self) -> ItemId {
        parsed(ITEMS[self.rng.usize(..ITEMS.len())])
    }

    fn new_id(&mut self) -> Uuid {
        self.last_id += 1;
        self.uuid(self.last_id)
    }

    fn uuid(&self, number: u128) -> Uuid {
        if !self.has_versioned_ids {
            return Uuid::from_u128(number);
        }
        let mut rng = Rng::with_seed(number as u64);
        let bytes = rng.u128(..).to_le_bytes();
        if rng.bool() {
            return Builder::from_random_bytes(bytes).into_uuid();
        }
        // The clocks of clients differ, so timestamps repeat and arrive out of order.
        let ms = number as u64 + rng.u64(..8);
        Builder::from_unix_timestamp_millis(ms, bytes.first_chunk().expect("a UUID has 16 bytes")).into_uuid()
    }

    /// An unused id, or sometimes a recent one.
    fn id(&mut self) -> Uuid {
        if self.chance(15) {
            let back = self.rng.u128(..6);
            self.uuid(self.last_id.saturating_sub(back))
        } else {
            self.new_id()
        }
    }

    fn hold(&mut self) -> HoldId {
        HoldId::from_uuid(self.id())
    }

    fn units(&mut self, most: u64) -> u64 {
        if self.is_extreme && self.chance(6) { MAX_TOTAL - self.rng.u64(..3) } else { self.rng.u64(..=most) }
    }

    fn qty(&mut self) -> Quantity {
        quantity(self.units(3))
    }

    fn ttl(&mut self) -> Option<u64> {
        (!self.chance(4)).then(|| self.rng.u64(1..30) * 1000)
    }

    fn amount(&mut self, most: u64) -> Option<Amount> {
        self.rng
            .bool()
            .then(|| Amount::new(most / self.rng.u64(1..3), parsed("EUR")).expect("the amount is small"))
    }

    fn lines(&mut self) -> Vec<Line> {
        (0..self.rng.u8(1..4))
            .map(|_| Line { store: self.store(), item: self.item(), qty: self.qty() })
            .collect()
    }

    /// Converts `lines` to sourced lines, some of which request stock from a store group instead of a specific store.
    fn sourced(&mut self, lines: Vec<Line>) -> Vec<SourcedLine> {
        let sourced = |line: Line| {
            let group = Source::Group { group: self.name("G", 3), allow_split: self.rng.bool() };
            SourcedLine {
                source: if self.chance(3) { Source::Store(line.store) } else { group },
                item: line.item,
                qty: line.qty,
            }
        };
        lines.into_iter().map(sourced).collect()
    }

    fn sourced_lines(&mut self) -> Vec<SourcedLine> {
        let lines = self.lines();
        self.sourced(lines)
    }

    /// Picks a random quantity from one line of a hold, for a partial operation. The quantity usually does not exceed `limit`.
    fn part(&mut self, lines: &[HoldLineView], limit: fn(&HoldLineView) -> u64) -> Vec<Line> {
        let usable: Vec<&HoldLineView> = lines.iter().filter(|line| limit(line) > 0).collect();
        let Some(line) = self.rng.choice(usable).filter(|_| !self.chance(10)) else { return self.lines() };
        vec![Line {
            store: line.row.store.clone(),
            item: line.row.item.clone(),
            qty: quantity(self.rng.u64(..=limit(line))),
        }]
    }

    fn row_command(&mut self, views: &Views, inventory: &Inventory) -> Command {
        let (store, item, qty) = (self.store(), self.item(), self.qty());
        let (reason, reference, expected_version) = (None, None, None);
        let occurred_at = UtcMillis(inventory.now().to_utc(0).0 - self.rng.i64(0..20_000));
        let event = self.chance(3).then(|| Event { id: self.name("e", 30), occurred_at });
        let [safety_stock, backorder_limit, low_stock_at] =
            [2, 2, 6].map(|most| self.rng.bool().then(|| self.units(most)));
        match self.rng.u8(..16) {
            0..3 => Command::CreateSku { store, item, opening: self.units(9) },
            3..6 => {
                let qty = quantity(self.units(12));
                Command::Receive { store, item, qty, kind: ReceiptKind::Delivery, reason, reference, event }
            }
            6 => Command::RecordSale { store, item, qty, reason, reference, event },
            7 => {
                Command::Count { store, item, counted: self.units(9), as_of: None, reason, reference, event }
            }
            8 => {
                let count = FactKind::Count { counted: self.units(9), as_of_seq: None };
                let kind = if self.rng.bool() { count } else { FactKind::Sale(qty) };
                Fact::new(store, item, kind, Occurred::At(occurred_at)).into_command()
            }
            9 => {
                let delta = -inventory.row(&store, &item).map_or(1, |row| row.available);
                Command::Adjust {
                    store,
                    item,
                    delta,
                    reason: parsed("shrinkage"),
                    reference,
                    expected_version,
                }
            }
            10 => Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version },
            11 | 12 => Command::SetLowStock {
                store,
                item,
                low_stock_at,
                safety_stock,
                backorder_limit,
                expected_version,
            },
            13 => match views.rows.iter().find(|row| row.on_hand() == 0 && row.reserved == 0) {
                Some(empty) => Command::RetireSku {
                    store: empty.row.store.clone(),
                    item: empty.row.item.clone(),
                    remove: true,
                },
                None => Command::RetireSku { store, item, remove: self.rng.bool() },
            },
            _ => Command::ReactivateSku { store, item },
        }
    }

    fn hold_command(&mut self, views: &Views) -> Command {
        let is_careless = self.chance(8);
        let known = views.holds.iter().filter(|hold| is_careless || hold.order.is_none());
        let known = self.rng.choice(known.collect::<Vec<_>>()).filter(|_| !self.chance(3));
        let (ttl_ms, flag, owner, reason, reference) = (self.ttl(), self.rng.bool(), None, None, None);
        let Some(known) = known else {
            let hold = self.hold();
            return match self.rng.u8(..4) {
                0 => Command::Reserve { hold, lines: self.lines(), ttl_ms, allow_partial: flag, owner },
                1 => Command::Block { hold, lines: self.lines(), reason: parsed("damaged"), reference },
                _ => Command::ReserveSourced {
                    hold,
                    lines: self.sourced_lines(),
                    ttl_ms,
                    allow_partial: flag,
                    owner,
                },
            };
        };
        let (hold, lines) =
            (known.hold, self.chance(3).then(|| self.part(&known.lines, |line| line.reserved)));
        match self.rng.u8(..6) {
            _ if known.detail.reason.is_some() != self.chance(8) => {
                Command::Unblock { hold, lines, write_off: flag, reason, reference }
            }
            0 => Command::Confirm { hold, lines, reacquire: flag },
            1 | 2 => Command::Release { hold, lines, reason },
            3 => Command::Extend { hold, ttl_ms: ttl_ms.unwrap_or_default() },
            _ => Command::ReplaceHoldLines { hold, lines: self.sourced_lines() },
        }
    }

    fn transfer_command(&mut self, views: &Views) -> Command {
        let (item, from, to, qty, reason, reference) =
            (self.item(), self.store(), self.store(), self.qty(), None, None);
        let expected_at = self.rng.bool().then(|| UtcMillis(self.rng.i64(0..3)));
        let open = views.transfers.iter().filter(|transfer| transfer.in_transit() > 0).collect::<Vec<_>>();
        let known = self.rng.choice(open).map(|known| known.transfer);
        let transfer = TransferId::from_uuid(self.id());
        match (self.rng.u8(..8), known) {
            (0 | 1, Some(transfer)) => {
                Command::ReceiveTransfer { transfer, qty: self.chance(3).then_some(qty) }
            }
            (2, Some(transfer)) => Command::CloseTransfer { transfer, reason: parsed("lost") },
            (3, Some(transfer)) => Command::CancelTransfer { transfer, reason },
            (4, _) => Command::Transfer {
                transfer,
                item,
                from,
                to,
                qty,
                at_once: self.rng.bool(),
                reason,
                reference,
            },
            _ => {
                let from =
                    Box::new(if self.rng.bool() { Origin::Store(from) } else { Origin::Supplier(None) });
                Command::Ship { transfer, item, from, to, qty, expected_at, reason, reference }
            }
        }
    }

    fn new_order(&mut self, views: &Views) -> Command {
        let (order, hold, ttl_ms) = (OrderId::from_uuid(self.id()), self.hold(), self.ttl());
        let reference = self.rng.bool().then(|| self.name("ref", 2));
        if self.chance(5) {
            return Command::Order {
                order,
                action: OrderAction::Place { hold, lines: self.lines(), ttl_ms, owner: None, reference },
            };
        }
        let open = views.holds.iter().filter(|hold| hold.lines.iter().any(|line| line.reserved > 0));
        let goods = match self.rng.choice(open.collect::<Vec<_>>()) {
            Some(cart) if self.chance(3) => Goods::Cart(cart.hold),
            _ => Goods::Lines { hold, lines: self.sourced_lines() },
        };
        let mut checkout = Checkout::new(
            goods,
            if self.chance(5) { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred },
        );
        (checkout.ttl_ms, checkout.reference) = (ttl_ms, reference);
        Command::Order { order, action: OrderAction::Checkout(Box::new(checkout)) }
    }

    fn order_command(&mut self, views: &Views) -> Command {
        let recent = &views.orders[views.orders.len().saturating_sub(3)..];
        let Some(known) = self.rng.choice(recent) else { return self.new_order(views) };
        let held = &known.hold.lines;
        let lines = (!self.chance(4)).then(|| self.part(held, |line| line.reserved));
        let (payment, reacquire) = (self.name("p", 3), self.rng.bool());
        let outcome = if self.chance(6) { PaymentOutcome::Failed } else { PaymentOutcome::Succeeded };
        let open = held.iter().filter(|line| line.reserved > 0);
        let moved: Vec<Line> = open
            .map(|line| Line {
                store: self.store(),
                item: line.row.item.clone(),
                qty: quantity(line.reserved),
            })
            .collect();
        let choice =
            if known.payments.is_empty() && self.rng.bool() { self.rng.u8(..2) } else { self.rng.u8(..18) };
        let action = match choice {
            0 => OrderAction::Pay { payment, outcome, amount: self.amount(100), reacquire },
            1 => {
                let hold = if self.chance(5) { self.hold() } else { known.hold.hold };
                OrderAction::PayForHold { hold, payment, outcome, amount: self.amount(100), reacquire }
            }
            2 => OrderAction::Cancel { reason: None },
            3 => OrderAction::Refund { payment },
            4 => OrderAction::Extend { ttl_ms: self.ttl().unwrap_or_default() },
            5 => OrderAction::ReplaceLines {
                hold: self.hold(),
                lines: if self.rng.bool() { self.lines() } else { moved },
            },
            6 | 7 => OrderAction::ReplaceSourced { hold: self.hold(), lines: self.sourced(moved) },
            8..11 => OrderAction::Fulfil { fulfillment: self.name("f", 4), lines },
            11..13 => {
                let refund = (!self.chance(4)).then(|| self.name("r", 2));
                OrderAction::CancelLines { refund, lines, amount: self.amount(80), reason: None }
            }
            13 | 14 => OrderAction::RefundLines { refund: self.name("r", 2) },
            _ => {
                let mut request =
                    ReturnRequest::new(self.name("b", 4), self.part(held, |line| line.confirmed));
                request.to = self.chance(3).then(|| self.store());
                request.block = self.chance(3).then(|| self.hold());
                OrderAction::Return(Box::new(request))
            }
        };
        Command::Order { order: known.order, action }
    }
}

fn quantity(units: u64) -> Quantity {
    Quantity::new(units.max(1)).expect("the units are at most `MAX_TOTAL`")
}
