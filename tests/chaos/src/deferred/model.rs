//! A sequential model of one group of rows, with its orders and blocks. It shares no code with the product.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::request::{lines_of, on_row, store_of};
use super::wire::{OCCURRED_AT, item_id};
use super::{Action, Caller, RefundTerms, Request, STORES, Units};
use crate::wire::{hold_id, order_id};

/// What a correct cluster does with a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision {
    /// The cluster appends these ledger records. Each has the fields that the model predicts, with `null` for one that must be absent.
    Applied(Vec<Value>),
    /// The request succeeds as an idempotent replay, and changes nothing.
    Replayed,
    /// The cluster refuses the request with this error code.
    Refused(&'static str),
}

/// The ledger records of a successful request (empty for an idempotent replay), or the error code of a refusal.
type Records = Result<Vec<Value>, &'static str>;

#[derive(Debug, Clone, Copy, Default)]
struct Row {
    on_hand: i64,
    /// The units reserved by unpaid orders.
    unpaid: i64,
    committed: i64,
    blocked: i64,
}

impl Row {
    const fn reserved(self) -> i64 {
        self.unpaid + self.committed + self.blocked
    }

    const fn available(self) -> i64 {
        self.on_hand - self.reserved()
    }
}

#[derive(Debug, Clone, Copy)]
struct Refund {
    amount: Option<u64>,
    units: Units,
    is_held: bool,
}

#[derive(Debug, Clone, Default)]
struct Order {
    id: u64,
    hold: u64,
    open: Units,
    /// The fulfilled and the cancelled units.
    settled: Units,
    fulfilled: Units,
    /// The amount of the accepted payment.
    paid: Option<u64>,
    /// The ID of the accepted payment.
    payment: u64,
    refunds: Vec<Refund>,
    /// The cancelled units that had already left.
    left: Units,
    is_ended_by_cancellation: bool,
}

impl Order {
    fn is_open(&self) -> bool {
        self.open != Units::default()
    }

    fn status(&self) -> &'static str {
        match (self.is_open(), self.paid, self.fulfilled != Units::default()) {
            (true, None, _) => "PLACED",
            (true, Some(_), _) => "PAID",
            (false, _, true) => "FULFILLED",
            (false, _, false) => "CANCELLED",
        }
    }

    fn event(&self, kind: &str) -> Value {
        json!({"kind": kind, "orderId": order_id(self.id), "holdId": hold_id(self.hold), "status": self.status()})
    }

    /// Authorizes `caller`. The order must have a line in the caller's store, and all affected units (`lines`, or else every open
    /// unit) must be in that store.
    fn check_scope(&self, caller: Caller, lines: Option<Units>) -> Result<(), &'static str> {
        let has_line = (0..4).any(|row| caller.has_row(row) && self.open[row] + self.settled[row] > 0);
        let has_units = lines_of(lines.unwrap_or(self.open)).all(|(row, _)| caller.has_row(row));
        require(has_line && has_units, "forbidden")
    }

    /// Takes `lines`, or all open units, out of a paid order.
    fn settle(&mut self, lines: Option<Units>) -> Result<Units, &'static str> {
        require(self.is_open() && self.paid.is_some(), "order_conflict")?;
        let units = lines.unwrap_or(self.open);
        for (row, qty) in lines_of(units) {
            self.open[row] = self.open[row].checked_sub(qty).ok_or("exceeds_order")?;
            self.settled[row] += qty;
        }
        Ok(units)
    }

    /// Returns the refund amount for units that were just cancelled. A refund without an amount may take all that is left of the
    /// payment, so no amount can be promised after it.
    fn refund_amount(&self, terms: RefundTerms) -> Result<Option<u64>, &'static str> {
        let refunded: u64 = self.refunds.iter().filter_map(|refund| refund.amount).sum();
        let remaining = self.paid.unwrap_or_default() - refunded;
        let has_unpriced = self.refunds.iter().any(|refund| refund.amount.is_none());
        match terms {
            RefundTerms::Priced(amount) if amount <= remaining && !has_unpriced => Ok(Some(amount)),
            RefundTerms::Priced(_) => Err("refund_exceeds_payment"),
            _ if has_unpriced => Ok(None),
            _ if remaining == 0 || self.status() == "CANCELLED" => Ok(Some(remaining)),
            _ => Ok(None),
        }
    }
}

#[derive(Debug, Clone, Copy)]
struct Block {
    row: usize,
    open: u64,
    /// Whether the stock block's most recent reduction was a write-off rather than a release.
    is_written_off: bool,
}

/// The model's state for one group of four stock rows, with their orders and stock blocks.
#[derive(Debug, Clone, Default)]
pub struct Group {
    rows: [Row; 4],
    orders: BTreeMap<u64, Order>,
    blocks: BTreeMap<u64, Block>,
    applied: BTreeSet<u64>,
}

fn require(condition: bool, code: &'static str) -> Result<(), &'static str> {
    if condition { Ok(()) } else { Err(code) }
}

const fn by_item(units: Units) -> [u64; 2] {
    [units[0] + units[2], units[1] + units[3]]
}

fn with(mut record: Value, field: &str, value: impl Into<Value>) -> Value {
    record[field] = value.into();
    record
}

impl Group {
    /// Returns the expected outcome of a request, and the state after it.
    #[must_use]
    pub fn apply(&self, request: &Request) -> (Decision, Self) {
        let mut next = self.clone();
        match next.execute(request) {
            Err(code) => (Decision::Refused(code), self.clone()),
            Ok(records) if records.is_empty() => (Decision::Replayed, next),
            Ok(records) => {
                next.applied.insert(request.id);
                let with_actor = |record: Value| {
                    let is_callers = record["kind"] != "ORDER_REFUND_WITHDRAWN";
                    with(record, "actor", is_callers.then(|| request.caller.actor()))
                };
                (Decision::Applied(records.into_iter().map(with_actor).collect()), next)
            }
        }
    }

    /// Returns the open units that a successful response to `request` must report in this state. A store sees only its own rows.
    #[must_use]
    pub fn visible_units(&self, request: &Request) -> Units {
        let of_order = |order: u64| self.orders.get(&order).map(|order| order.open);
        let of_block = |block: u64| self.blocks.get(&block).map(|block| on_row(block.row, block.open));
        let open = match request.action {
            Action::Create { .. } => None,
            Action::Place { .. } => of_order(request.id),
            Action::Pay { order, .. }
            | Action::Fulfil { order, .. }
            | Action::Cancel { order, .. }
            | Action::Move { order, .. } => of_order(order),
            Action::Block { .. } => of_block(request.id),
            Action::Unblock { block, .. } => of_block(block),
        };
        let open = open.unwrap_or_default();
        std::array::from_fn(|row| if request.caller.has_row(row) { open[row] } else { 0 })
    }

    /// Applies a request in place. A refusal may leave the state partly changed.
    fn execute(&mut self, request: &Request) -> Records {
        if self.applied.contains(&request.id) {
            return Ok(Vec::new());
        }
        match request.action {
            Action::Create { row, opening } => {
                let units = on_row(row, opening);
                Ok(self.book(request, "CREATED", units, |row, qty| row.on_hand += qty))
            }
            Action::Place { lines } => {
                self.check_stock(lines)?;
                let order = Order { id: request.id, hold: request.id, open: lines, ..Order::default() };
                let mut records = self.reserve(request, &order);
                records.push(order.event("ORDER_PLACED"));
                self.orders.insert(order.id, order);
                Ok(records)
            }
            Action::Pay { order, amount, accepts_short } => {
                self.on_order(order, |group, order| Ok(group.pay(request, order, amount, accepts_short)))
            }
            Action::Fulfil { order, lines, is_dated, if_open } => {
                self.on_order(order, |group, order| group.fulfil(request, order, lines, is_dated, if_open))
            }
            Action::Cancel { order, lines, refund } => {
                self.on_order(order, |group, order| group.cancel(request, order, lines, refund))
            }
            Action::Move { order, lines } => {
                self.on_order(order, |group, order| group.replace(request, order, lines))
            }
            Action::Block { row, qty } => {
                require(request.caller.has_row(row), "forbidden")?;
                self.blocks.insert(request.id, Block { row, open: qty, is_written_off: false });
                let records = self.book(request, "BLOCKED", on_row(row, qty), |row, qty| row.blocked += qty);
                Ok(records.into_iter().map(|record| with(record, "holdId", hold_id(request.id))).collect())
            }
            Action::Unblock { block, qty, is_write_off, .. } => {
                self.unblock(request, block, qty, is_write_off)
            }
        }
    }

    fn on_order(&mut self, id: u64, act: impl FnOnce(&mut Self, &mut Order) -> Records) -> Records {
        let mut order = self.orders.remove(&id).ok_or("unknown_order")?;
        let records = act(self, &mut order);
        self.orders.insert(id, order);
        records
    }

    /// Applies `change` to each row that has a quantity in `units`, and returns the expected ledger movements.
    fn book(
        &mut self,
        request: &Request,
        kind: &str,
        units: Units,
        change: impl Fn(&mut Row, i64),
    ) -> Vec<Value> {
        let movement = |(index, qty): (usize, u64)| {
            change(&mut self.rows[index], qty.cast_signed());
            let (row, positive) = (self.rows[index], |qty: i64| (qty > 0).then_some(qty));
            json!({
                "kind": kind, "storeId": STORES[store_of(index)], "itemId": item_id(request.group, index), "qty": qty,
                "available": row.available(), "reserved": row.reserved(),
                "committed": positive(row.committed), "blocked": positive(row.blocked),
            })
        };
        lines_of(units).map(movement).collect()
    }

    fn book_for_order(
        &mut self,
        (request, order): (&Request, &Order),
        kind: &str,
        units: Units,
        change: impl Fn(&mut Row, i64),
    ) -> Vec<Value> {
        let name = |record| with(with(record, "orderId", order_id(order.id)), "holdId", hold_id(order.hold));
        self.book(request, kind, units, change).into_iter().map(name).collect()
    }

    fn reserve(&mut self, request: &Request, order: &Order) -> Vec<Value> {
        self.book_for_order((request, order), "RESERVED", order.open, |row, qty| row.unpaid += qty)
    }

    fn commit(&mut self, request: &Request, order: &Order) -> Vec<Value> {
        self.book_for_order((request, order), "COMMITTED", order.open, |row, qty| {
            row.unpaid -= qty;
            row.committed += qty;
        })
    }

    fn release(&mut self, request: &Request, order: &Order, units: Units) -> Vec<Value> {
        self.book_for_order((request, order), "RELEASED", units, |row, qty| match order.paid {
            Some(_) => row.committed -= qty,
            None => row.unpaid -= qty,
        })
    }

    fn check_stock(&self, units: Units) -> Result<(), &'static str> {
        let is_available = |(row, qty): (usize, u64)| qty.cast_signed() <= self.rows[row].available();
        require(lines_of(units).all(is_available), "insufficient_stock")
    }

    fn pay(&mut self, request: &Request, order: &mut Order, amount: u64, accepts_short: bool) -> Vec<Value> {
        let has_goods = lines_of(order.open)
            .all(|(row, qty)| self.rows[row].available() + self.rows[row].unpaid >= qty.cast_signed());
        let (mut records, kind) = if order.status() == "PLACED" && (has_goods || accepts_short) {
            (order.paid, order.payment) = (Some(amount), request.id);
            (self.commit(request, order), "ORDER_PAID")
        } else {
            (Vec::new(), "ORDER_REFUND_DUE")
        };
        records.push(with(
            with(order.event(kind), "paymentId", request.id.to_string()),
            "amountMinor",
            amount,
        ));
        records
    }

    fn fulfil(
        &mut self,
        request: &Request,
        order: &mut Order,
        lines: Option<Units>,
        is_dated: bool,
        if_open: Option<u64>,
    ) -> Records {
        order.check_scope(request.caller, lines)?;
        let is_cancelled_for_caller =
            !order.is_open() && !lines_of(order.fulfilled).any(|(row, _)| request.caller.has_row(row));
        if is_dated && if_open.is_none() && order.paid.is_some() && is_cancelled_for_caller {
            return self.sell_cancelled(request, order);
        }
        require(order.status() == "PAID", "order_conflict")?;
        let open = lines_of(lines.unwrap_or(order.open)).map(|(row, _)| order.open[row]).sum::<u64>();
        require(if_open.is_none_or(|qty| qty == open), "record_changed")?;
        let units = order.settle(lines)?;
        for (row, qty) in lines_of(units) {
            order.fulfilled[row] += qty;
        }
        let takes_blocked = lines_of(units).any(|(row, qty)| {
            let Row { on_hand, blocked, .. } = self.rows[row];
            blocked > 0 && on_hand - blocked < qty.cast_signed()
        });
        require(is_dated || !takes_blocked, "stock_blocked")?;
        let movements = self.book_for_order((request, order), "CONFIRMED", units, |row, qty| {
            row.committed -= qty;
            row.on_hand -= qty;
        });
        let dated =
            movements.into_iter().map(|record| with(record, "occurredAt", is_dated.then_some(OCCURRED_AT)));
        Ok(dated
            .chain([with(order.event("ORDER_FULFILLED"), "fulfillmentId", request.id.to_string())])
            .collect())
    }

    /// Books a hand-over that occurred before its order's cancellation as a sale, and holds the refunds of its items.
    fn sell_cancelled(&mut self, request: &Request, order: &mut Order) -> Records {
        let mut units = Units::default();
        for row in (0..4).filter(|&row| request.caller.has_row(row)) {
            units[row] = order.settled[row] - order.left[row];
            order.left[row] = order.settled[row];
        }
        require(units != Units::default(), "order_conflict")?;
        let sales = self.book(request, "SOLD", units, |row, qty| row.on_hand -= qty);
        let mut records: Vec<Value> =
            sales.into_iter().map(|sale| with(sale, "occurredAt", OCCURRED_AT)).collect();
        let withdrawal = order.event("ORDER_REFUND_WITHDRAWN");
        for refund in &mut order.refunds {
            let has_left = lines_of(refund.units).any(|(row, _)| by_item(units)[row % 2] > 0);
            if has_left && !refund.is_held && refund.amount != Some(0) {
                refund.is_held = true;
                records.push(with(withdrawal.clone(), "amountMinor", refund.amount));
            }
        }
        records.push(with(order.event("ORDER_FULFILLED"), "fulfillmentId", request.id.to_string()));
        Ok(records)
    }

    fn cancel(
        &mut self,
        request: &Request,
        order: &mut Order,
        lines: Option<Units>,
        terms: RefundTerms,
    ) -> Records {
        order.check_scope(request.caller, lines)?;
        // A cancellation without lines or a refund ID has no identifier, so it counts as a retry of the cancellation that ended the
        // order.
        if order.is_ended_by_cancellation && lines.is_none() && terms == RefundTerms::Unstated {
            return Ok(Vec::new());
        }
        let is_unpaid = order.status() == "PLACED" && lines.is_none();
        let units = if is_unpaid {
            order.settled = std::mem::take(&mut order.open);
            order.settled
        } else {
            order.settle(lines)?
        };
        order.is_ended_by_cancellation = !order.is_open();
        let mut records = self.release(request, order, units);
        let event = |order: &Order, kind| with(order.event(kind), "reason", request.id.to_string());
        if order.status() == "CANCELLED" {
            records.push(event(order, "ORDER_CANCELLED"));
        }
        if !is_unpaid {
            let amount = order.refund_amount(terms)?;
            order.refunds.push(Refund { amount, units, is_held: false });
            let mut refund = with(event(order, "ORDER_LINES_CANCELLED"), "amountMinor", amount);
            refund["paymentId"] = order.payment.to_string().into();
            if terms != RefundTerms::Unstated {
                refund["refundId"] = request.id.to_string().into();
            }
            records.push(refund);
        }
        Ok(records)
    }

    fn replace(&mut self, request: &Request, order: &mut Order, lines: Units) -> Records {
        require(order.is_open(), "order_conflict")?;
        require(order.paid.is_none() || by_item(lines) == by_item(order.open), "totals_changed")?;
        if lines == order.open {
            return Ok(Vec::new());
        }
        // Only additional units need available stock. The order keeps the units that it already has, even on an oversold row.
        self.check_stock(std::array::from_fn(|row| lines[row].saturating_sub(order.open[row])))?;
        let mut records = self.release(request, order, order.open);
        (order.hold, order.open) = (request.id, lines);
        records.extend(self.reserve(request, order));
        if order.paid.is_some() {
            records.extend(self.commit(request, order));
        }
        records.push(order.event("ORDER_LINES_REPLACED"));
        Ok(records)
    }

    fn unblock(&mut self, request: &Request, id: u64, part: Option<u64>, is_write_off: bool) -> Records {
        let Block { row, open, is_written_off } = *self.blocks.get(&id).ok_or("unknown_hold")?;
        require(request.caller.has_row(row), "forbidden")?;
        let other_end = if is_written_off { "hold_confirmed" } else { "hold_released" };
        require(open > 0 || is_written_off == is_write_off, other_end)?;
        let qty = part.unwrap_or(open);
        require(qty <= open, "exceeds_hold")?;
        if qty == 0 {
            return Ok(Vec::new());
        }
        require(!is_write_off || qty.cast_signed() <= self.rows[row].on_hand, "below_zero")?;
        self.blocks.insert(id, Block { row, open: open - qty, is_written_off: is_write_off });
        let kind = if is_write_off { "WRITTEN_OFF" } else { "RELEASED" };
        let records = self.book(request, kind, on_row(row, qty), |row, qty| {
            row.blocked -= qty;
            row.on_hand -= if is_write_off { qty } else { 0 };
        });
        let name = |record| with(with(record, "holdId", hold_id(id)), "reference", request.id.to_string());
        Ok(records.into_iter().map(name).collect())
    }
}
