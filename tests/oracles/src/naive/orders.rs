//! The life cycle of orders: place, replace lines, cancel, refund and expire.

use std::collections::BTreeSet;

use holdfast_model::{
    ClusterTime, HoldId, ItemId, Line, MovementKind, OrderAction, OrderDetail, OrderEvent, OrderEventKind,
    OrderId, OrderStatus, OrderView, Outcome, Owner, Payment, PaymentId, PaymentState, Reason, ReasonCode,
    Record, Reference, RefundCause, Refusal, RowKey, Seq, ShortLine, StoreId, TaggedOptions, UtcMillis,
    VERSION_10,
};

use super::backorders::Claim;
use super::checkout::PaymentReport;
use super::holds::{EndedBy, HoldRequest, are_same_lines, is_same_request, merge};
use super::rows::signed;
use super::{Attribution, Decision, Naive};

#[derive(Clone)]
pub struct Order {
    pub id: OrderId,
    hold_request: HoldRequest,
    reference: Option<Reference>,
    pub hold: HoldId,
    pub status: OrderStatus,
    pub(super) payments: Vec<(Payment, Seq)>,
    pub(super) refund_causes: Vec<(PaymentId, RefundCause)>,
    replacements: Vec<Replacement>,
    pub(super) created_seq: Seq,
    status_seq: Seq,
    version: u64,
    created_at: UtcMillis,
    pub(super) paid_at: Option<UtcMillis>,
    pub(super) claims: Vec<Claim>,
    /// Whether an item's total has risen under model version 11.
    pub(super) has_grown: bool,
}

/// A request to replace an order's lines. It is recorded even if it changed nothing.
#[derive(Clone)]
struct Replacement {
    hold: HoldId,
    lines: Vec<(RowKey, u64)>,
    seq: Seq,
}

impl Order {
    pub fn is_refund_due(&self) -> bool {
        self.payments.iter().any(|(payment, _)| payment.state == PaymentState::RefundDue)
    }

    fn conflict(&self) -> Refusal {
        Refusal::OrderConflict { order: self.id, state: self.status }
    }
}

impl Naive {
    pub(super) fn act_on_order(
        &mut self,
        id: OrderId,
        action: &OrderAction,
        options: &TaggedOptions,
        attribution: &Attribution,
    ) -> Decision {
        match action {
            OrderAction::Place { hold, lines, ttl_ms, owner, reference } => {
                let terms = (*ttl_ms, owner.clone(), reference.clone());
                self.place(id, *hold, lines, terms, options, attribution)
            }
            OrderAction::ReplaceLines { hold, lines } => self.replace_lines(id, *hold, lines, attribution),
            OrderAction::Pay { payment, outcome, amount, reacquire } => {
                let report = PaymentReport {
                    id: payment,
                    outcome: *outcome,
                    amount: *amount,
                    reacquire: *reacquire,
                    options,
                };
                self.pay(id, &report, attribution)
            }
            OrderAction::Cancel { .. } => self.cancel_order(id, attribution),
            OrderAction::Refund { payment } => self.refund(id, payment, attribution),
            other => unreachable!("the generator does not draw {other:?}"),
        }
    }

    pub(super) fn find_order(&self, id: OrderId) -> Result<&Order, Refusal> {
        self.orders.iter().find(|order| order.id == id).ok_or(Refusal::UnknownOrder { order: id })
    }

    pub(super) fn change_order(&mut self, id: OrderId, change: impl FnOnce(&mut Order)) {
        change(self.orders.iter_mut().find(|order| order.id == id).expect("the order was looked up"));
    }

    /// Fetches an order for a command, first expiring it if its hold is overdue.
    pub(super) fn touch_order(&mut self, id: OrderId) -> Result<Order, Refusal> {
        let hold = self.find_order(id)?.hold;
        self.touch_hold(hold).expect("an order keeps its hold");
        self.find_order(id).cloned()
    }

    pub fn order_view(&self, id: OrderId) -> Option<OrderView> {
        let order = self.find_order(id).ok()?;
        let mut detail = OrderDetail::default();
        (detail.created_at, detail.paid_at, detail.backorders) =
            (Some(order.created_at), order.paid_at, self.backorders(order));
        detail.tagged.version = Some(order.version);
        detail.tagged.refund_causes.clone_from(&order.refund_causes);
        Some(OrderView {
            order: id,
            status: order.status,
            reference: order.reference.clone(),
            hold: self.hold_view(order.hold).expect("an order keeps its hold"),
            payments: order.payments.iter().map(|(payment, _)| payment.clone()).collect(),
            detail: Some(Box::new(detail)),
        })
    }

    /// The orders that match `wanted`, in creation order.
    pub fn order_views(&self, wanted: impl Fn(&Order) -> bool) -> Vec<OrderView> {
        let mut wanted: Vec<&Order> = self.orders.iter().filter(|order| wanted(order)).collect();
        wanted.sort_by_key(|order| order.created_seq);
        wanted.iter().filter_map(|order| self.order_view(order.id)).collect()
    }

    pub(super) fn order_done(&self, id: OrderId) -> Decision {
        Ok((Outcome::Order(self.order_view(id).expect("the order was looked up")), None))
    }

    pub(super) fn replay_order(&self, id: OrderId, seq: Seq) -> Decision {
        Ok((Outcome::Order(self.order_view(id).expect("the order was looked up")), Some(seq)))
    }

    /// Appends an order event to the ledger. The caller must already have updated the order.
    pub(super) fn record_event(
        &mut self,
        id: OrderId,
        kind: OrderEventKind,
        payment: Option<&Payment>,
        attribution: &Attribution,
    ) -> Seq {
        let (seq, order) = (self.last_seq().next(), self.find_order(id).expect("the order was looked up"));
        let event = OrderEvent {
            seq,
            at: self.now,
            at_utc: self.now.to_utc(self.utc_offset_ms.unwrap_or(0)),
            kind,
            order: id,
            status: order.status,
            hold: order.hold,
            payment: payment.map(|payment| payment.id.clone()),
            amount: payment.and_then(|payment| payment.amount),
            actor: attribution.actor.clone(),
            reason: attribution.reason.clone(),
            reference: order.reference.clone().filter(|_| kind == OrderEventKind::Placed),
            detail: None,
            stores: self.stores_of(&[order.hold]),
        };
        self.ledger.push(Record::Order(event));
        if kind != OrderEventKind::Placed {
            self.raise_version(id);
        }
        seq
    }

    pub(super) fn raise_version(&mut self, id: OrderId) {
        self.change_order(id, |order| order.version += 1);
    }

    /// The stores that an order event names: those of the lines of `holds`.
    fn stores_of(&self, holds: &[HoldId]) -> Vec<StoreId> {
        let holds = self.holds.iter().filter(|hold| holds.contains(&hold.id));
        let stores: BTreeSet<&StoreId> =
            holds.flat_map(|hold| &hold.lines).map(|line| &line.row.store).collect();
        stores.into_iter().cloned().collect()
    }

    pub(super) fn end_with_status(
        &mut self,
        id: OrderId,
        status: OrderStatus,
        kind: OrderEventKind,
        payment: Option<&Payment>,
        attribution: &Attribution,
    ) {
        self.change_order(id, |order| order.status = status);
        let seq = self.record_event(id, kind, payment, attribution);
        self.change_order(id, |order| order.status_seq = seq);
    }

    pub(super) fn expire_order(&mut self, id: OrderId) {
        self.end_with_status(
            id,
            OrderStatus::Expired,
            OrderEventKind::Expired,
            None,
            &Attribution::default(),
        );
    }

    fn place(
        &mut self,
        id: OrderId,
        hold: HoldId,
        lines: &[Line],
        (ttl_ms, owner, reference): (Option<u64>, Option<Owner>, Option<Reference>),
        options: &TaggedOptions,
        attribution: &Attribution,
    ) -> Decision {
        let merged = merge(lines);
        let hold_request =
            HoldRequest { lines: merged.clone().unwrap_or_default(), ttl_ms, allow_partial: false, owner };
        if let Ok(order) = self.touch_order(id) {
            let is_same = is_same_request(&order.hold_request, &hold_request) && order.reference == reference;
            return if is_same {
                self.replay_order(id, order.created_seq)
            } else {
                Err(Refusal::OrderExists { order: id, state: order.status })
            };
        }
        self.check_new_hold(hold)?;
        merged?;
        self.check_shape(&hold_request)?;
        self.check_goods(&hold_request.lines, &[])?;
        let deadline = self.deadline(ttl_ms, self.config.retention.unpaid_order_ms, options);
        self.claim(&hold_request.lines, |naive| {
            naive.take_goods(hold, hold_request.clone(), id, deadline, attribution);
        })?;
        let (status, seq) = (OrderStatus::Placed, Seq(0));
        let order = Order {
            id,
            hold_request,
            reference,
            hold,
            status,
            payments: Vec::new(),
            refund_causes: Vec::new(),
            replacements: Vec::new(),
            created_seq: seq,
            status_seq: seq,
            version: 1,
            created_at: self.utc_now(),
            paid_at: None,
            claims: Vec::new(),
            has_grown: false,
        };
        self.orders.push(order);
        self.queue(id, &[]);
        let seq = self.record_event(id, OrderEventKind::Placed, None, attribution);
        self.change_order(id, |order| (order.created_seq, order.status_seq) = (seq, seq));
        self.order_done(id)
    }

    fn check_new_hold(&mut self, hold: HoldId) -> Result<(), Refusal> {
        match self.touch_hold(hold) {
            Ok(known) => Err(Refusal::HoldExists { hold, state: known.status() }),
            Err(_) => Ok(()),
        }
    }

    /// The units of a row that an order can get, including those in `own` that it already reserves.
    fn obtainable_by(&self, own: &[(RowKey, u64)], row: &RowKey) -> i128 {
        i128::from(of_row(own, row)) + self.obtainable(row).max(0)
    }

    /// Checks that every line's row exists and can supply its quantity.
    fn check_goods(&self, lines: &[(RowKey, u64)], own: &[(RowKey, u64)]) -> Result<(), Refusal> {
        let unknown: Vec<RowKey> =
            lines.iter().map(|(row, _)| row).filter(|row| self.row(row).is_none()).cloned().collect();
        if !unknown.is_empty() {
            return Err(Refusal::UnknownItem { rows: unknown, omitted: 0 });
        }
        let retired = lines
            .iter()
            .filter(|(row, qty)| self.row(row).is_some_and(|found| found.retired) && *qty > of_row(own, row));
        let retired: Vec<RowKey> = retired.map(|(row, _)| row.clone()).collect();
        if !retired.is_empty() {
            return Err(Refusal::ItemRetired { rows: retired, omitted: 0 });
        }
        match self.short_of(lines, own) {
            short if short.is_empty() => Ok(()),
            short => Err(Refusal::InsufficientStock { lines: short, omitted: 0 }),
        }
    }

    fn short_of(&self, lines: &[(RowKey, u64)], own: &[(RowKey, u64)]) -> Vec<ShortLine> {
        let short = lines.iter().filter(|(row, qty)| self.obtainable_by(own, row) < i128::from(*qty));
        let named = short.map(|(row, qty)| ShortLine {
            row: row.clone(),
            requested: *qty,
            available: signed(self.obtainable_by(own, row)),
        });
        named.collect()
    }

    fn take_goods(
        &mut self,
        hold: HoldId,
        hold_request: HoldRequest,
        order: OrderId,
        deadline: Option<ClusterTime>,
        attribution: &Attribution,
    ) {
        let lines = hold_request.lines.iter().map(|(row, qty)| holdfast_model::HoldLineView {
            row: row.clone(),
            requested: *qty,
            granted: *qty,
            reserved: *qty,
            confirmed: 0,
            released: 0,
            expired: 0,
        });
        let lines = lines.collect();
        self.make(hold, hold_request, (Some(order), deadline), lines, attribution);
    }

    fn replace_lines(
        &mut self,
        id: OrderId,
        hold: HoldId,
        lines: &[Line],
        attribution: &Attribution,
    ) -> Decision {
        let order = self.touch_order(id);
        let merged = merge(lines);
        let (order, merged) = (order?, merged?);
        let is_request = |known: &&Replacement| known.hold == hold && are_same_lines(&known.lines, &merged);
        if let Some(known) = order.replacements.iter().find(is_request) {
            return self.replay_order(id, known.seq);
        }
        let known = self.find(hold).ok().filter(|known| known.order == Some(id));
        if let Some(known) = known.filter(|known| are_same_lines(&known.hold_request.lines, &merged)) {
            return self.replay_order(id, known.created_seq.next());
        }
        if order.status != OrderStatus::Placed {
            return Err(order.conflict());
        }
        let (outcome, repeats) = self.swap_hold(&order, hold, merged.clone(), attribution)?;
        let seq = repeats.unwrap_or(self.last_seq());
        self.change_order(id, |order| order.replacements.push(Replacement { hold, lines: merged, seq }));
        Ok((outcome, repeats))
    }

    fn swap_hold(
        &mut self,
        order: &Order,
        hold: HoldId,
        merged: Vec<(RowKey, u64)>,
        attribution: &Attribution,
    ) -> Decision {
        let (id, old) = (order.id, self.find(order.hold).expect("an order keeps its hold").clone());
        if are_same_lines(&old.hold_request.lines, &merged) {
            return self.replay_order(id, old.created_seq.next());
        }
        self.check_new_hold(hold)?;
        let hold_request = HoldRequest {
            lines: merged,
            ttl_ms: None,
            allow_partial: false,
            owner: old.hold_request.owner.clone(),
        };
        self.check_shape(&hold_request)?;
        let own = self.open_lines(order.hold);
        self.check_goods(&hold_request.lines, &own)?;
        let more =
            hold_request.lines.iter().map(|(row, qty)| (row.clone(), qty.saturating_sub(of_row(&own, row))));
        let more: Vec<(RowKey, u64)> = more.collect();
        let unchanged = Vec::from_iter(
            own.iter().filter(|line| hold_request.lines.contains(line)).map(|(row, _)| row.clone()),
        );
        let has_grown = self.model_version > VERSION_10
            && hold_request
                .lines
                .iter()
                .any(|(row, _)| of_item(&hold_request.lines, &row.item) > of_item(&own, &row.item));
        let first = self.ledger.len();
        let reason = Reason::new("the order's lines were replaced").expect("a reason");
        let giving_back = Attribution {
            reason: Some(reason),
            code: Some(ReasonCode::LinesReplaced),
            ..attribution.clone()
        };
        self.claim(&more, |naive| {
            naive.give_back(order.hold, &own, &giving_back);
            naive.take_goods(hold, hold_request, id, old.deadline, attribution);
        })?;
        for record in &mut self.ledger[first..] {
            if let Record::Movement(it) = record
                && unchanged.iter().any(|row| (&row.store, &row.item) == (&it.store, &it.item))
            {
                it.reason = Reason::new("another line of the order changed").ok();
            }
        }
        self.change_order(id, |order| (order.hold, order.has_grown) = (hold, order.has_grown || has_grown));
        self.queue(id, &own);
        self.record_event(id, OrderEventKind::LinesReplaced, None, attribution);
        let stores = self.stores_of(&[old.id, hold]);
        if let Some(Record::Order(event)) = self.ledger.last_mut() {
            event.stores = stores;
        }
        self.order_done(id)
    }

    /// Stores a payment together with the latest sequence number, which belongs to the payment's order event.
    pub(super) fn keep_payment(&mut self, id: OrderId, payment: Payment) {
        let seq = self.last_seq();
        self.change_order(id, |order| {
            match order.payments.iter_mut().find(|(known, _)| known.id == payment.id) {
                Some(known) => *known = (payment, seq),
                None => order.payments.push((payment, seq)),
            }
        });
    }

    fn cancel_order(&mut self, id: OrderId, attribution: &Attribution) -> Decision {
        let order = self.touch_order(id)?;
        match order.status {
            OrderStatus::Expired => {
                let hold = self.find_mut(order.hold);
                hold.ended = Some(EndedBy::Release);
                hold.lines.iter_mut().for_each(|line| line.released += std::mem::take(&mut line.expired));
                self.end_with_status(
                    id,
                    OrderStatus::Cancelled,
                    OrderEventKind::CancelledAfterExpiry,
                    None,
                    attribution,
                );
                self.order_done(id)
            }
            OrderStatus::Cancelled => self.replay_order(id, order.status_seq),
            OrderStatus::Committed | OrderStatus::Paid | OrderStatus::Fulfilled => Err(order.conflict()),
            OrderStatus::Placed => {
                let open = self.open_lines(order.hold);
                self.give_back(order.hold, &open, attribution);
                self.end_with_status(
                    id,
                    OrderStatus::Cancelled,
                    OrderEventKind::Cancelled,
                    None,
                    attribution,
                );
                self.order_done(id)
            }
        }
    }

    fn give_back(&mut self, hold: HoldId, parts: &[(RowKey, u64)], attribution: &Attribution) {
        self.change(hold, parts, Some(EndedBy::Release), MovementKind::Released, attribution, |line, qty| {
            line.reserved -= qty;
            line.released += qty;
        });
    }

    fn refund(&mut self, id: OrderId, payment: &PaymentId, attribution: &Attribution) -> Decision {
        let order = self.touch_order(id)?;
        let known = order.payments.iter().find(|(known, _)| known.id == *payment);
        let unknown = || Refusal::UnknownPayment { order: id, payment: payment.clone() };
        let (known, seq) = known.ok_or_else(unknown)?;
        match known.state {
            PaymentState::Refunded => return self.replay_order(id, *seq),
            PaymentState::RefundDue => {}
            PaymentState::Failed | PaymentState::Accepted => {
                return Err(Refusal::RefundNotDue { payment: payment.clone(), state: known.state });
            }
        }
        let refunded = Payment { state: PaymentState::Refunded, ..known.clone() };
        self.record_event(id, OrderEventKind::Refunded, Some(&refunded), attribution);
        self.keep_payment(id, refunded);
        self.order_done(id)
    }
}

fn of_item(lines: &[(RowKey, u64)], item: &ItemId) -> u128 {
    lines.iter().filter(|(row, _)| row.item == *item).map(|(_, qty)| u128::from(*qty)).sum()
}

pub(super) fn of_row(lines: &[(RowKey, u64)], row: &RowKey) -> u64 {
    lines.iter().find(|(other, _)| other == row).map_or(0, |(_, qty)| *qty)
}
