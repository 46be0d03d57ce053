//! The sequential model of a shelf (an independent group of three stock rows), with which the checkers compare the cluster.
//!
//! It shares no code with the product. It has no clock: the expiry of a hold is an explicit operation.

mod orders;
mod transfers;

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use orders::Order;
use transfers::Transfer;

use crate::op::{HoldStatus, HoldView, Lines, Op, OpResponse, OrderStatus, Reply, RowView};

/// One row.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Row {
    /// The available units.
    pub available: i64,
    /// The reserved units.
    pub reserved: u64,
    /// The row's change counter.
    pub version: u64,
    received: u64,
    adjusted: i64,
    sold: u64,
    counted: i64,
    transferred_in: u64,
    transferred_out: u64,
    safety_stock: u64,
    backorder_limit: u64,
    retired: bool,
}

impl Row {
    /// The most units that a transfer may take.
    fn sendable(&self) -> i64 {
        self.available - signed(self.safety_stock)
    }

    /// The most units that a hold may reserve.
    fn sellable(&self) -> i64 {
        self.sendable() + signed(self.backorder_limit)
    }
}

/// The action that ended a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum EndedBy {
    Confirm,
    Release,
    Expiry,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Hold {
    lines: Lines,
    ttl_seconds: Option<u64>,
    confirmed: Lines,
    released: Lines,
    /// The units that were freed when the hold expired.
    expired: Lines,
    ended_by: Option<EndedBy>,
    order: bool,
}

impl Hold {
    fn reserved(&self) -> Lines {
        [0, 1].map(|item| self.lines[item] - self.confirmed[item] - self.released[item] - self.expired[item])
    }

    fn status(&self) -> HoldStatus {
        match self.ended_by {
            None => HoldStatus::Held,
            Some(_) if self.confirmed != [0, 0] => HoldStatus::Confirmed,
            Some(EndedBy::Confirm) => HoldStatus::Confirmed,
            Some(EndedBy::Release) => HoldStatus::Released,
            Some(EndedBy::Expiry) => HoldStatus::Expired,
        }
    }
}

/// The stored result of an idempotent operation. For a hold or a transfer only its number is stored, because a retry returns its
/// current state.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum StoredResult {
    Reply(Reply),
    Hold(u64),
    Transfer(u64),
}

/// The model's state for one shelf (an independent group of three stock rows).
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Shelf {
    rows: [Option<Row>; 3],
    holds: BTreeMap<u64, Hold>,
    orders: BTreeMap<u64, Order>,
    transfers: BTreeMap<u64, Transfer>,
    /// The stored results, by the number of the idempotency key or event.
    stored: BTreeMap<u64, StoredResult>,
}

/// Hashes only the balances. The search memoizes a state together with the set of applied calls, which nearly determines the rest.
impl Hash for Shelf {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for row in self.rows.iter().flatten() {
            (row.available, row.reserved).hash(state);
        }
    }
}

fn signed(qty: u64) -> i64 {
    i64::try_from(qty).expect("the workload uses small quantities")
}

fn refused(code: &str) -> OpResponse {
    OpResponse { reply: Reply::Refused(code.to_owned()), repeated: false }
}

const fn fresh(reply: Reply) -> OpResponse {
    OpResponse { reply, repeated: false }
}

const fn replayed(reply: Reply) -> OpResponse {
    OpResponse { reply, repeated: true }
}

impl Shelf {
    /// A row, if it has been created.
    #[must_use]
    pub fn row(&self, item: usize) -> Option<&Row> {
        self.rows[item].as_ref()
    }

    /// The units of a row that are reserved by holds with a TTL.
    #[must_use]
    pub fn expirable_units(&self, item: usize) -> i64 {
        let ending = self.holds.values().filter(|hold| hold.ttl_seconds.is_some());
        ending.filter_map(|hold| hold.reserved().get(item).copied()).map(signed).sum()
    }

    /// The units that a hold still reserves on each row, or `None` if the hold does not exist.
    #[must_use]
    pub fn reserved_by(&self, hold: u64) -> Option<Lines> {
        self.holds.get(&hold).map(Hold::reserved)
    }

    /// Applies an operation. A returned row has `last_seq` 0, because the model has no sequence numbers.
    pub fn apply(&mut self, op: &Op) -> OpResponse {
        match *op {
            Op::Create { item, opening } => self.create(item, opening),
            Op::Reserve { hold, lines, ttl_seconds } => self.reserve(hold, lines, ttl_seconds),
            Op::Confirm { hold } => self.confirm(hold, None, false),
            Op::Reacquire { hold } => self.confirm(hold, None, true),
            Op::Release { hold } => self.release(hold, None),
            Op::ConfirmPart { key, hold, lines } => self.once(
                key,
                |shelf| shelf.confirm(hold, Some(lines), false).reply,
                StoredResult::Hold(hold),
            ),
            Op::ReleasePart { key, hold, lines } => {
                self.once(key, |shelf| shelf.release(hold, Some(lines)).reply, StoredResult::Hold(hold))
            }
            Op::Extend { key, hold, .. } => {
                self.once(key, |shelf| shelf.extend(hold), StoredResult::Hold(hold))
            }
            Op::SetPolicy { key, item, safety_stock, backorder_limit } => self.once_row(key, |shelf| {
                shelf.change(item, |row| {
                    (row.safety_stock, row.backorder_limit) = (safety_stock, backorder_limit);
                })
            }),
            Op::Retire { key, item } => self.retire(key, item),
            Op::Count { event, item, counted } => self.event(event, |shelf| {
                shelf.change(item, |row| {
                    let correction = signed(counted) - row.available - signed(row.reserved);
                    row.available += correction;
                    row.counted += correction;
                })
            }),
            Op::Send { transfer, back, qty, at_once } => self.send(transfer, back, qty, at_once),
            Op::Arrive { transfer } => self.arrive(transfer, None),
            Op::ArrivePart { key, transfer, qty } => self.once(
                key,
                |shelf| shelf.arrive(transfer, Some(qty)).reply,
                StoredResult::Transfer(transfer),
            ),
            Op::Close { transfer } => self.close(transfer),
            Op::Recall { transfer } => self.recall(transfer),
            Op::Adjust { key, item, delta } => self.once_row(key, |shelf| shelf.adjust(item, delta)),
            Op::Sale { event, item, qty } => self.event(event, |shelf| {
                shelf.change(item, |row| {
                    row.available -= signed(qty);
                    row.sold += qty;
                })
            }),
            Op::Receive { event, item, qty } => self.event(event, |shelf| {
                shelf.change(item, |row| {
                    row.available += signed(qty);
                    row.received += qty;
                })
            }),
            Op::Place { order, lines, ttl_seconds } => self.place(order, lines, ttl_seconds),
            Op::Pay { order, payment } => self.pay(order, payment),
            Op::Cancel { order } => self.cancel(order),
            // The model keeps no history. The `reads` checker verifies historical reads against the ledger.
            Op::ReadRow { item, .. } | Op::ReadPast { item, .. } => fresh(self.show_row(item)),
            Op::ReadTransfer { transfer } => fresh(self.show_transfer(transfer)),
            Op::ReadHold { hold } => fresh(self.show_hold(hold)),
            Op::ReadOrder { order } => fresh(self.show_order(order)),
            Op::Expire { hold } => self.expire(hold),
        }
    }

    fn create(&mut self, item: usize, opening: u64) -> OpResponse {
        if self.rows[item].is_some() {
            return refused("sku_exists");
        }
        self.rows[item] = Some(Row { available: signed(opening), version: 1, ..Row::default() });
        fresh(self.show_row(item))
    }

    /// Runs `act` once per idempotency key, and replays the result for retries. It stores the refusal if `act` refuses, and otherwise
    /// `stored`.
    fn once(&mut self, key: u64, act: impl FnOnce(&mut Self) -> Reply, stored: StoredResult) -> OpResponse {
        match self.stored.get(&key) {
            Some(StoredResult::Reply(reply)) => replayed(reply.clone()),
            Some(StoredResult::Hold(hold)) => replayed(self.show_hold(*hold)),
            Some(StoredResult::Transfer(transfer)) => replayed(self.show_transfer(*transfer)),
            None => {
                let reply = act(self);
                let is_refusal = matches!(reply, Reply::Refused(_) | Reply::Short(_));
                self.stored.insert(key, if is_refusal { StoredResult::Reply(reply.clone()) } else { stored });
                fresh(reply)
            }
        }
    }

    /// Like [`Self::once`], for an operation whose replay returns the row as it was originally.
    fn once_row(&mut self, key: u64, act: impl FnOnce(&mut Self) -> Reply) -> OpResponse {
        if let Some(StoredResult::Reply(reply)) = self.stored.get(&key) {
            return replayed(reply.clone());
        }
        let reply = act(self);
        self.stored.insert(key, StoredResult::Reply(reply.clone()));
        fresh(reply)
    }

    /// Applies a store event once. A refused event is not stored, so the client may correct and resend it.
    fn event(&mut self, event: u64, act: impl FnOnce(&mut Self) -> Reply) -> OpResponse {
        let response = self.once_row(event, act);
        if matches!(response.reply, Reply::Refused(_)) {
            self.stored.remove(&event);
        }
        response
    }

    fn adjust(&mut self, item: usize, delta: i64) -> Reply {
        if self.rows[item].as_ref().is_some_and(|row| delta < 0 && row.available + delta < 0) {
            return Reply::Refused("below_zero".to_owned());
        }
        self.change(item, |row| {
            row.available += delta;
            row.adjusted += delta;
        })
    }

    fn change(&mut self, item: usize, change: impl FnOnce(&mut Row)) -> Reply {
        if let Some(row) = &mut self.rows[item] {
            change(row);
            row.version += 1;
        }
        self.show_row(item)
    }

    fn reserve(&mut self, hold: u64, lines: Lines, ttl_seconds: Option<u64>) -> OpResponse {
        if let Some(known) = self.holds.get(&hold) {
            return if (known.lines, known.ttl_seconds) == (lines, ttl_seconds) {
                replayed(self.show_hold(hold))
            } else {
                refused("hold_exists")
            };
        }
        match self.take(hold, lines, ttl_seconds, false) {
            Ok(()) => fresh(self.show_hold(hold)),
            Err(refusal) => fresh(refusal),
        }
    }

    /// Creates a hold on all lines, or returns the refusal.
    fn take(&mut self, hold: u64, lines: Lines, ttl_seconds: Option<u64>, order: bool) -> Result<(), Reply> {
        if (0..2).any(|item| lines[item] > 0 && self.rows[item].is_none()) {
            return Err(Reply::Refused("unknown_item".to_owned()));
        }
        self.claim(lines)?;
        let (confirmed, released, expired) = ([0; 2], [0; 2], [0; 2]);
        let held = Hold { lines, ttl_seconds, confirmed, released, expired, ended_by: None, order };
        self.holds.insert(hold, held);
        Ok(())
    }

    /// Moves units from available to reserved, or refuses because a row is retired or has too little stock.
    fn claim(&mut self, lines: Lines) -> Result<(), Reply> {
        if (0..2).any(|item| lines[item] > 0 && self.row(item).is_some_and(|row| row.retired)) {
            return Err(Reply::Refused("item_retired".to_owned()));
        }
        let mut short = [None; 3];
        for item in (0..2).filter(|&item| lines[item] > 0) {
            let sellable = self.row(item).map_or(0, Row::sellable);
            if sellable < signed(lines[item]) {
                short[item] = Some(sellable);
            }
        }
        if short != [None; 3] {
            return Err(Reply::Short(short));
        }
        for item in (0..2).filter(|&item| lines[item] > 0) {
            self.change(item, |row| {
                row.available -= signed(lines[item]);
                row.reserved += lines[item];
            });
        }
        Ok(())
    }

    /// Looks up a hold, and refuses if it is unknown or belongs to an order.
    fn standalone_hold(&self, hold: u64) -> Result<&Hold, OpResponse> {
        match self.holds.get(&hold) {
            None => Err(refused("unknown_hold")),
            Some(known) if known.order => Err(refused("hold_of_order")),
            Some(known) => Ok(known),
        }
    }

    fn confirm(&mut self, hold: u64, part: Option<Lines>, reacquire: bool) -> OpResponse {
        let known = match self.standalone_hold(hold) {
            Ok(known) => known,
            Err(refusal) => return refusal,
        };
        match known.ended_by {
            None => self.sell(hold, part),
            Some(EndedBy::Expiry) if reacquire => self.reacquire(hold),
            Some(EndedBy::Expiry) => refused("hold_expired"),
            Some(EndedBy::Release) => refused("hold_released"),
            Some(EndedBy::Confirm) if part.is_some() => refused("exceeds_hold"),
            Some(EndedBy::Confirm) => replayed(self.show_hold(hold)),
        }
    }

    /// Confirms part of an open hold or all of it, unless a till or a count has taken the goods. Other holds do not count, because the
    /// first buyer to pay gets the goods.
    fn sell(&mut self, hold: u64, part: Option<Lines>) -> OpResponse {
        let reserved = self.holds[&hold].reserved();
        let wanted = part.unwrap_or(reserved);
        let short = |item: usize| {
            let row = self.row(item)?;
            let there = (row.available + signed(row.reserved + row.backorder_limit)).max(0);
            (there < signed(wanted[item])).then_some(there)
        };
        let short = [short(0), short(1), None];
        if short != [None; 3] && (0..2).all(|item| wanted[item] <= reserved[item]) {
            return fresh(Reply::Short(short));
        }
        self.settle_part(hold, part, EndedBy::Confirm)
    }

    fn release(&mut self, hold: u64, part: Option<Lines>) -> OpResponse {
        let known = match self.standalone_hold(hold) {
            Ok(known) => known,
            Err(refusal) => return refusal,
        };
        match known.ended_by {
            None => self.settle_part(hold, part, EndedBy::Release),
            Some(EndedBy::Confirm) => refused("hold_confirmed"),
            Some(EndedBy::Release | EndedBy::Expiry) if part.is_some() => refused("exceeds_hold"),
            // The stock is already free, so the release succeeds as a replay.
            Some(EndedBy::Release | EndedBy::Expiry) => replayed(self.show_hold(hold)),
        }
    }

    /// Confirms or releases part of an open hold, or all of it if `part` is `None`.
    fn settle_part(&mut self, hold: u64, part: Option<Lines>, how: EndedBy) -> OpResponse {
        let reserved = self.holds[&hold].reserved();
        let part = part.unwrap_or(reserved);
        if (0..2).any(|item| part[item] > reserved[item]) {
            return refused("exceeds_hold");
        }
        self.settle(hold, part, how);
        fresh(self.show_hold(hold))
    }

    /// Takes units out of a hold, and ends the hold if none remain.
    fn settle(&mut self, hold: u64, part: Lines, how: EndedBy) {
        let known = self.holds.get_mut(&hold).expect("the caller checked that the hold exists");
        let sum = match how {
            EndedBy::Confirm => &mut known.confirmed,
            EndedBy::Release => &mut known.released,
            EndedBy::Expiry => &mut known.expired,
        };
        for item in 0..2 {
            sum[item] += part[item];
        }
        if known.reserved() == [0, 0] {
            known.ended_by = Some(how);
        }
        for item in (0..2).filter(|&item| part[item] > 0) {
            self.change(item, |row| {
                row.reserved -= part[item];
                if how == EndedBy::Confirm {
                    row.sold += part[item];
                } else {
                    row.available += signed(part[item]);
                }
            });
        }
    }

    /// Reserves a hold's expired units again, and confirms them.
    fn reacquire(&mut self, hold: u64) -> OpResponse {
        let expired = self.holds[&hold].expired;
        if let Err(refusal) = self.claim(expired) {
            return fresh(refusal);
        }
        let known = self.holds.get_mut(&hold).expect("the caller checked that the hold exists");
        known.expired = [0, 0];
        self.settle(hold, expired, EndedBy::Confirm);
        fresh(self.show_hold(hold))
    }

    fn extend(&mut self, hold: u64) -> Reply {
        let Some(known) = self.holds.get(&hold) else { return Reply::Refused("unknown_hold".to_owned()) };
        let refusal = match known.ended_by {
            None => None,
            Some(EndedBy::Expiry) => Some("hold_expired"),
            Some(EndedBy::Release) => Some("hold_released"),
            Some(EndedBy::Confirm) => Some("hold_confirmed"),
        };
        if let Some(refusal) = refusal {
            return Reply::Refused(refusal.to_owned());
        }
        // Extending a hold without a TTL changes nothing.
        if known.ttl_seconds.is_some() {
            let reserved = known.reserved();
            for item in (0..2).filter(|&item| reserved[item] > 0) {
                self.change(item, |_| {});
            }
        }
        self.show_hold(hold)
    }

    fn expire(&mut self, hold: u64) -> OpResponse {
        let Some(reserved) = self.reserved_by(hold).filter(|reserved| *reserved != [0, 0]) else {
            return replayed(self.show_hold(hold));
        };
        self.settle(hold, reserved, EndedBy::Expiry);
        if let Some(order) = self.orders.get_mut(&hold) {
            order.status = OrderStatus::Expired;
        }
        fresh(self.show_hold(hold))
    }

    fn retire(&mut self, key: u64, item: usize) -> OpResponse {
        let is_retired = self.row(item).is_some_and(|row| row.retired);
        let response = self.once_row(key, |shelf| {
            if is_retired { shelf.show_row(item) } else { shelf.change(item, |row| row.retired = true) }
        });
        // Retiring a retired row is a replay, even under a different key.
        OpResponse { repeated: response.repeated || is_retired, ..response }
    }

    fn show_row(&self, item: usize) -> Reply {
        match self.row(item) {
            None => Reply::Refused("unknown_item".to_owned()),
            Some(row) => Reply::Row(RowView {
                available: row.available,
                reserved: row.reserved,
                version: row.version,
                last_seq: 0,
                received: row.received,
                adjusted: row.adjusted,
                sold: row.sold,
                counted: row.counted,
                transferred_in: row.transferred_in,
                transferred_out: row.transferred_out,
                safety_stock: row.safety_stock,
                backorder_limit: row.backorder_limit,
                retired: row.retired,
            }),
        }
    }

    fn lines(&self, hold: u64) -> Option<(HoldStatus, [[u64; 4]; 2])> {
        let known = self.holds.get(&hold)?;
        let reserved = known.reserved();
        let parts = |item| [reserved[item], known.confirmed[item], known.released[item], known.expired[item]];
        Some((known.status(), [parts(0), parts(1)]))
    }

    fn show_hold(&self, hold: u64) -> Reply {
        match self.lines(hold) {
            None => Reply::Refused("unknown_hold".to_owned()),
            Some((status, lines)) => Reply::Hold(HoldView { status, lines }),
        }
    }
}

impl OpResponse {
    /// Whether this response from the cluster matches the model's `expected` one. `shelf` is the state before the operation.
    #[must_use]
    pub fn agrees(&self, expected: &Self, shelf: &Shelf) -> bool {
        match (&self.reply, &expected.reply) {
            // A replayed response has the row's original balances but its current totals, so only the balances and version are
            // compared.
            (Reply::Row(seen), Reply::Row(row)) if expected.repeated => {
                let balances = |row: &RowView| (row.available, row.reserved, row.version);
                self.repeated && balances(seen) == balances(row)
            }
            (Reply::Row(seen), Reply::Row(row)) => {
                !self.repeated && RowView { last_seq: 0, ..seen.clone() } == *row
            }
            // The cluster counts the units of holds past their TTL as available, even before it has recorded their expiry.
            (Reply::Short(seen), Reply::Short(short)) => (0..3).all(|item| match (seen[item], short[item]) {
                (None, None) => true,
                (Some(seen), Some(there)) => {
                    seen >= there.max(0) && seen <= (there + shelf.expirable_units(item)).max(0)
                }
                // The model has too little stock in this row, but holds past their TTL may have freed enough in the cluster.
                (None, Some(_)) => shelf.expirable_units(item) > 0,
                (Some(_), None) => false,
            }),
            (seen, reply) => self.repeated == expected.repeated && seen == reply,
        }
    }
}
