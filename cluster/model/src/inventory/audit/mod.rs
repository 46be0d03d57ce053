//! Checks the invariants of a frozen state, optionally against a replay of the ledger.
//!
//! A node runs the audit on a live cluster, and tests run it after every step.

mod orders;
mod replay;
mod report;

use std::collections::BTreeMap;

pub use replay::Replay;
pub use report::{Audit, Violation};

use self::replay::OpenQuantity;
use crate::inventory::snapshot::Frozen;
use crate::inventory::tables::rows::{self, Row, RowNames};
use crate::{HoldKind, RowKey, Seq};

/// Placeholder hashes of a store id and an item id, for comparing the digests of two rows that are known to have the same key.
const PLACEHOLDER_NAMES: RowNames = RowNames { store: 0, item: 0 };

impl Frozen {
    /// Checks every invariant that needs no ledger: row totals, reserved quantities, hold lines and status, dedup keys and orders
    /// (1 to 3, 5 and 6). Also recomputes the state's digest from the records and compares it with the stored one.
    #[must_use]
    pub fn audit(&self) -> Audit {
        let mut audit = Audit::default();
        let reserved = self.audit_holds(&mut audit);
        self.audit_rows(&mut audit, &reserved);
        self.audit_row_extras(&mut audit);
        self.audit_items(&mut audit);
        self.audit_keys(&mut audit);
        self.audit_orders(&mut audit);
        self.audit_registry(&mut audit);
        if self.recomputed() != self.sums {
            audit.fault(0, || "the digest does not match the records".to_owned());
        }
        audit
    }

    /// Like [`Self::audit`], and also checks that the state matches a replay of the ledger (invariant 4). `replay` must cover at
    /// least [`Self::ledger_start`] to [`Self::last_seq`]. For rows older than the start of a trimmed ledger, balances are checked
    /// but lifetime totals are not.
    #[must_use]
    pub fn audit_with(&self, replay: &Replay) -> Audit {
        self.audit_from(self.ledger_start(), replay)
    }

    /// Like [`Self::audit_with`], but `replay` only needs to begin at or before `start`. Use it if the available ledger begins
    /// later than [`Self::ledger_start`].
    #[must_use]
    pub fn audit_from(&self, start: Seq, replay: &Replay) -> Audit {
        let mut audit = self.audit();
        audit.movements = (replay.last_seq().0 + 1).saturating_sub(replay.first_seq().0);
        if !replay.covers(start) || replay.last_seq() != self.last_seq() {
            let [first, last] = [replay.first_seq(), replay.last_seq()];
            let end = self.last_seq();
            audit.fault(4, || format!("replayed records {first} to {last}, expected {start} to {end}"));
            return audit;
        }
        self.audit_replayed_rows(&mut audit, replay);
        self.audit_replayed_holds(&mut audit, replay);
        self.audit_replayed_shortfalls(&mut audit, replay);
        self.audit_replayed_orders(&mut audit, replay);
        audit
    }

    /// Compares each stock row in the state with the row that `replay` rebuilt from the ledger.
    fn audit_replayed_rows(&self, audit: &mut Audit, replay: &Replay) {
        let mut met = 0;
        for (ix, row) in (0_u32..).zip(self.rows.iter()).filter(|(_, row)| !row.removed) {
            let (store, item) = (self.stores.text(row.store), self.items.text(row.item));
            let same = match replay.slot_of(store, item).and_then(|place| replay.row(place)) {
                None => row.last_seq < replay.first_seq().0,
                Some(told) => {
                    met += usize::from(!told.maybe_gone);
                    let told_row = &told.row;
                    let balances = |row: &Row| (row.available, row.reserved, row.version, row.last_seq);
                    let same_sums = || {
                        told_row.digest(PLACEHOLDER_NAMES)
                            == Row { number: told_row.number, ..row.clone() }.digest(PLACEHOLDER_NAMES)
                    };
                    balances(told_row) == balances(row)
                        && told.extra == self.extras.get(ix)
                        && (!told.whole || same_sums())
                }
            };
            if !same {
                audit.fault(4, || format!("row {store}/{item} does not match the ledger"));
            }
        }
        let told = replay.rows().filter(|told| !told.maybe_gone).count();
        if told != met {
            audit.fault(4, || format!("{} rows of the ledger are missing from the state", told - met));
        }
        if replay.first_seq() == Seq(1) && replay.stock_digest() != self.sums.stock {
            audit.fault(4, || "the ledger does not match the stock part of the digest".to_owned());
        }
    }

    /// Compares the reserved quantity of each hold line with the replayed quantity.
    fn audit_replayed_holds(&self, audit: &mut Audit, replay: &Replay) {
        let mut met = 0;
        let place = |row: &Row| replay.slot_of(self.stores.text(row.store), self.items.text(row.item));
        let places: Vec<Option<u32>> = self.rows.iter().map(place).collect();
        for hold in self.holds() {
            // The ledger can also start among the movements that created a hold.
            let is_older = hold.made_seq < replay.first_seq().0 || replay.first_hold() == Some(hold.id);
            let is_older = is_older && replay.first_seq() > Seq(1);
            for line in hold.lines.iter().filter(|line| line.reserved > 0) {
                let told = places[line.row as usize].and_then(|place| replay.open().get(&(hold.id, place)));
                let same = match told {
                    Some(OpenQuantity::Exactly(open)) => {
                        met += 1;
                        *open == line.reserved
                    }
                    Some(OpenQuantity::Less(_)) | None => is_older,
                };
                if !same {
                    let (id, reserved) = (hold.id, line.reserved);
                    audit.fault(4, || format!("hold {id}: {reserved} reserved, but the ledger disagrees"));
                }
            }
        }
        let told = replay.open().values().filter(|told| matches!(told, OpenQuantity::Exactly(_))).count();
        if told != met {
            audit.fault(4, || {
                format!("{} open hold lines of the ledger are missing from the state", told - met)
            });
        }
    }

    /// Compares each item's total transfer shortfall with the replayed total.
    fn audit_replayed_shortfalls(&self, audit: &mut Audit, replay: &Replay) {
        for (number, item) in (0_u32..).zip(self.items.iter()) {
            let known = (number as usize) < self.item_sums.len();
            let shortfall = if known { self.item_sums.get(number).shortfall } else { 0 };
            let told = replay.shortfall(item);
            let same = if replay.first_seq() == Seq(1) { told == shortfall } else { told <= shortfall };
            if !same {
                audit.fault(4, || format!("item {item}: shortfall is {shortfall}, the ledger has {told}"));
            }
        }
    }

    /// Checks each hold, and returns the total that the holds reserve on each row.
    fn audit_holds(&self, audit: &mut Audit) -> BTreeMap<u32, u128> {
        let mut reserved = BTreeMap::new();
        for hold in self.holds() {
            audit.holds += 1;
            for line in hold.lines.iter() {
                *reserved.entry(line.row).or_default() += u128::from(line.reserved);
                if !line.is_consistent() {
                    audit.fault(3, || format!("hold {}: a line's quantities do not add up", hold.id));
                }
            }
            if hold.is_open() != hold.ended_by.is_none() {
                audit.fault(3, || format!("hold {}: {:?} does not match its lines", hold.id, hold.status()));
            }
        }
        reserved
    }

    fn audit_rows(&self, audit: &mut Audit, reserved: &BTreeMap<u32, u128>) {
        for (ix, row) in (0_u32..).zip(self.rows.iter()) {
            audit.rows += u64::from(!row.removed);
            let key = || {
                let key = rows::key(row, &self.stores, &self.items);
                format!("row {}/{}", key.store, key.item)
            };
            if i128::from(row.on_hand()) != row.accounted() {
                let (on_hand, accounted) = (row.on_hand(), row.accounted());
                audit.fault(1, || format!("{}: on hand is {on_hand}, its totals give {accounted}", key()));
            }
            let held = reserved.get(&ix).copied().unwrap_or_default();
            if u128::from(row.reserved) != held {
                audit.fault(2, || {
                    format!("{}: reserved is {}, its holds reserve {held}", key(), row.reserved)
                });
            }
            if row.removed && (row.available != 0 || row.reserved != 0) {
                audit.fault(1, || format!("{}: removed, but not empty", key()));
            }
        }
    }

    /// Checks that each row's committed and blocked quantities are what the holds of those kinds reserve.
    fn audit_row_extras(&self, audit: &mut Audit) {
        let mut parts: BTreeMap<u32, [i128; 2]> = self
            .extras
            .iter()
            .map(|(row, extra)| (row, [extra.committed, extra.blocked].map(i128::from)))
            .collect();
        for hold in self.holds() {
            let part = match hold.kind {
                HoldKind::Reservation => continue,
                HoldKind::Committed => 0,
                HoldKind::Block => 1,
            };
            if hold.deadline().is_some() {
                audit.fault(3, || format!("hold {}: it is {:?} and has a deadline", hold.id, hold.kind));
            }
            for (row, qty) in hold.reserved_lines() {
                parts.entry(row).or_default()[part] -= i128::from(qty);
            }
        }
        for (row, [committed, blocked]) in parts.into_iter().filter(|(_, excess)| *excess != [0, 0]) {
            let RowKey { store, item } = rows::key(self.rows.get(row), &self.stores, &self.items);
            audit.fault(2, || format!("row {store}/{item}: committed and blocked differ from its holds by {committed} and {blocked}"));
        }
    }

    /// Checks, for each item across all stores, that every unit sent has arrived, is in transit or was booked as a shortfall.
    fn audit_items(&self, audit: &mut Audit) {
        let mut open: BTreeMap<u32, i128> = BTreeMap::new();
        for row in self.rows.iter().filter(|row| !row.removed) {
            *open.entry(row.item).or_default() += row.net_out();
        }
        for transfer in self.transfers().filter(|transfer| !transfer.is_delivery()) {
            let item = self.rows.get(transfer.from).item;
            *open.entry(item).or_default() -= i128::from(transfer.in_transit());
        }
        for (item, sums) in self.item_sums() {
            *open.entry(item).or_default() += sums.net_out - i128::from(sums.shortfall);
        }
        for (item, balance) in open.into_iter().filter(|&(_, balance)| balance != 0) {
            audit.fault(1, || {
                format!("item {}: {balance} transferred units are unaccounted for", self.items.text(item))
            });
        }
    }

    fn audit_keys(&self, audit: &mut Audit) {
        for (name, table) in [("key", &self.keys), ("event", &self.events)] {
            let mut ids: Vec<u128> = table.iter().map(|record| record.id).collect();
            ids.sort_unstable();
            if ids.windows(2).any(|pair| pair[0] == pair[1]) {
                audit.fault(5, || format!("the {name} dedup table has a duplicate record"));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ClusterTime, Command, Entry, HoldId, Inventory, ItemId, Line, Movement, OrderAction, OrderEvent,
        OrderEventKind, OrderId, OrderStatus, PaymentId, PaymentOutcome, Quantity, Reason, Record, Request,
        StoreId, TransferId,
    };

    fn store(name: &str) -> StoreId {
        StoreId::new(name).unwrap()
    }

    fn item() -> ItemId {
        ItemId::new("A").unwrap()
    }

    fn hold(number: u128) -> HoldId {
        HoldId::from_uuid(uuid::Uuid::from_u128(number))
    }

    fn line(name: &str, qty: u64) -> Line {
        Line { store: store(name), item: item(), qty: Quantity::new(qty).unwrap() }
    }

    fn reserve(number: u128, lines: Vec<Line>) -> Command {
        let (ttl_ms, owner) = (Some(100), None);
        Command::Reserve { hold: hold(number), lines, ttl_ms, allow_partial: false, owner }
    }

    fn retire(name: &str, remove: bool) -> Command {
        Command::RetireSku { store: store(name), item: item(), remove }
    }

    fn create(name: &str, opening: u64) -> Command {
        Command::CreateSku { store: store(name), item: item(), opening }
    }

    fn ship(number: u128, at_once: bool) -> Command {
        Command::Transfer {
            transfer: TransferId::from_uuid(uuid::Uuid::from_u128(number)),
            item: item(),
            from: store("S1"),
            to: store("S2"),
            qty: Quantity::new(3).unwrap(),
            at_once,
            reason: None,
            reference: None,
        }
    }

    /// Commands by the time at which they come: rows that go and come again, holds that end in every way or stay open.
    fn story() -> Vec<(u64, Command)> {
        let confirm = |number, lines, reacquire| Command::Confirm { hold: hold(number), lines, reacquire };
        let lost = Reason::new("lost").unwrap();
        vec![
            (0, create("S1", 20)),
            (0, create("S2", 5)),
            (0, create("S3", 0)),
            (0, retire("S3", false)),
            (1, reserve(1, vec![line("S1", 2), line("S2", 3)])),
            (1, reserve(2, vec![line("S1", 4)])),
            (2, confirm(1, Some(vec![line("S2", 1)]), false)),
            (3, Command::Extend { hold: hold(2), ttl_ms: 5000 }),
            (4, Command::Release { hold: hold(1), lines: Some(vec![line("S1", 1)]), reason: None }),
            (5, retire("S3", true)),
            (6, create("S3", 2)),
            (7, ship(1, true)),
            (8, ship(2, false)),
            (101, confirm(1, None, true)),
            (
                102,
                Command::CloseTransfer {
                    transfer: TransferId::from_uuid(uuid::Uuid::from_u128(2)),
                    reason: lost,
                },
            ),
            (103, Command::Confirm { hold: hold(2), lines: Some(vec![line("S1", 1)]), reacquire: false }),
            (104, reserve(3, vec![line("S3", 2), line("S1", 1)])),
        ]
        .into_iter()
        .chain(order_story())
        .collect()
    }

    /// Orders that are paid, taken back, over, changed or still to be paid, and money that is owed or was given back.
    fn order_story() -> Vec<(u64, Command)> {
        let act = |number, action| Command::Order {
            order: OrderId::from_uuid(uuid::Uuid::from_u128(number)),
            action,
        };
        let place = |number: u128, qty| {
            let (lines, ttl_ms) = (vec![line("S1", qty)], Some(100));
            let (hold, owner, reference) = (hold(100 + number), None, None);
            act(number, OrderAction::Place { hold, lines, ttl_ms, owner, reference })
        };
        let payment = |text| PaymentId::new(text).unwrap();
        let pay = |number, text, outcome| {
            let (payment, amount, reacquire) = (payment(text), None, false);
            act(number, OrderAction::Pay { payment, outcome, amount, reacquire })
        };
        vec![
            (105, place(1, 1)),
            (105, place(2, 1)),
            (105, place(3, 1)),
            (106, act(1, OrderAction::ReplaceLines { hold: hold(111), lines: vec![line("S2", 1)] })),
            (107, pay(1, "a", PaymentOutcome::Failed)),
            (108, pay(1, "b", PaymentOutcome::Succeeded)),
            (109, act(2, OrderAction::Cancel { reason: None })),
            (110, pay(2, "c", PaymentOutcome::Succeeded)),
            (210, pay(3, "d", PaymentOutcome::Succeeded)),
            (211, act(3, OrderAction::Refund { payment: payment("d") })),
            (212, place(4, 1)),
            (213, pay(1, "e", PaymentOutcome::Succeeded)),
        ]
    }

    fn apply(inventory: &mut Inventory, at: u64, command: Command, key: u64) -> Vec<Record> {
        let key = Some(crate::Key { id: u128::from(key), fingerprint: 0 });
        let requests = vec![Request { command, key, actor: None }];
        let applied = inventory.apply(&Entry { stamp: ClusterTime(at), utc_offset_ms: None, requests });
        assert!(applied.replies[0].result.is_ok(), "{:?}", applied.replies[0]);
        applied.records
    }

    fn told() -> (Inventory, Vec<Record>) {
        let mut inventory = Inventory::new();
        let mut records = Vec::new();
        for (key, (at, command)) in (0..).zip(story()) {
            records.extend(apply(&mut inventory, at, command, key));
        }
        (inventory, records)
    }

    fn replay(first: Seq, records: &[Record]) -> Result<Replay, Violation> {
        let mut replay = Replay::starting_at(first);
        for record in records.iter().filter(|record| record.seq() >= first) {
            replay.apply(record)?;
        }
        Ok(replay)
    }

    #[test]
    fn a_ledger_is_audited_from_wherever_it_was_trimmed() {
        let (mut inventory, records) = told();
        for before in 1..=inventory.last_seq().0 + 1 {
            let before = Seq(before);
            apply(&mut inventory, 213, Command::TrimLedger { before }, 1000 + before.0);
            let replay = replay(before, &records).unwrap();
            let audit = inventory.freeze().audit_with(&replay);
            assert_eq!(audit.violations, [], "from {before}");
            assert_eq!(audit.movements, inventory.last_seq().0 + 1 - before.0);
        }
    }

    #[test]
    fn a_ledger_that_tells_otherwise_is_seen() {
        let (inventory, records) = told();
        let frozen = inventory.freeze();
        let is_seen = |records: &[Record]| match replay(Seq(1), records) {
            Ok(replay) => !frozen.audit_with(&replay).violations.is_empty(),
            Err(_) => true,
        };
        assert!(!is_seen(&records));
        let changes: [fn(&mut Movement); 5] = [
            |movement| movement.qty += 1,
            |movement| movement.available += 1,
            |movement| movement.version += 1,
            |movement| movement.prev_seq = movement.prev_seq.next(),
            |movement| movement.item = ItemId::new("B").unwrap(),
        ];
        let order_changes: [fn(&mut OrderEvent); 3] = [
            |event| event.kind = other_kind(event.kind),
            |event| event.status = other_status(event.status),
            |event| event.order = OrderId::from_uuid(uuid::Uuid::from_u128(77)),
        ];
        for place in 0..records.len() {
            let (of_movement, of_order) = match records[place] {
                Record::Movement(_) => (changes.len(), 0),
                Record::Order(_) => (0, order_changes.len()),
            };
            for change in 0..of_movement + of_order {
                let mut changed = records.clone();
                match &mut changed[place] {
                    Record::Movement(movement) => changes[change](movement),
                    Record::Order(event) => order_changes[change](event),
                }
                assert!(is_seen(&changed), "{:?}", changed[place]);
            }
            let mut fewer = records.clone();
            fewer.remove(place);
            assert!(is_seen(&fewer), "without {:?}", records[place]);
        }
    }

    fn other_kind(kind: OrderEventKind) -> OrderEventKind {
        match kind {
            OrderEventKind::Placed => OrderEventKind::LinesReplaced,
            OrderEventKind::LinesReplaced | OrderEventKind::PaymentFailed => OrderEventKind::Placed,
            OrderEventKind::Paid => OrderEventKind::Cancelled,
            OrderEventKind::Cancelled => OrderEventKind::Expired,
            OrderEventKind::Expired => OrderEventKind::Paid,
            OrderEventKind::RefundDue => OrderEventKind::Refunded,
            OrderEventKind::Refunded => OrderEventKind::RefundDue,
            other => unreachable!("the story has no {other:?} event"),
        }
    }

    fn other_status(status: OrderStatus) -> OrderStatus {
        if status == OrderStatus::Placed { OrderStatus::Cancelled } else { OrderStatus::Placed }
    }
}
