//! Places, extends and cancels an order. Each command keeps an order and its hold consistent in one step. `payments`, `order_lines`,
//! `edits`, `picks`, `fulfillment` and `returns` have the other commands, and use the helpers here.
//!
//! Called by [`Inventory::perform`], and by `expiry` when the hold of an order expires.

use std::collections::BTreeMap;

use super::op::content::OrderedLines;
use super::op::requests::{HoldRequest, OrderRequest, Terms};
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::HoldLine;
use crate::inventory::tables::orders::{Order, OrderExtension, RowPlace};
use crate::inventory::tables::undo::Undo;
use crate::{
    ClusterTime, HoldId, OrderDetail, OrderEvent, OrderEventDetail, OrderEventKind, OrderId, OrderStatus,
    Payment, Record, Refusal, StoreId,
};

impl Inventory {
    pub(super) fn place_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &OrderRequest<'_>,
    ) -> Decision {
        let OrderRequest { id, hold, basket, .. } = request;
        if request.fulfillment.is_some() {
            self.check_hold_limits(0, hold.ttl_ms)?;
            if let Some(rerouting) = basket.terms.rerouting.filter(|it| self.group(&it.group).is_none()) {
                return Err(Refusal::UnknownGroup { group: rerouting.group.clone() });
            }
        }
        let place = if request.is_cart {
            self.adopt_cart(step, by, hold, &basket.terms)?
        } else {
            self.check_new_hold(step, hold.hold)?;
            let claims = self.claim_basket(step, hold, basket)?;
            let made = (self.content(&OrderedLines(*id, basket)), self.order_deadline(hold.ttl_ms));
            self.make_hold(step, by, hold, made, &claims);
            self.clock.last_seq.0
        };
        Ok(self.add_order(step, Attribution { reference: request.reference, ..by }, request, place))
    }

    /// The default is no part of the request's content, so a retry is recognised after the setting has changed.
    fn order_deadline(&self, ttl_ms: Option<u64>) -> Option<ClusterTime> {
        let default_ms = self.config.retention.unpaid_order_ms.min(self.config.max_ttl_ms);
        self.deadline_of(ttl_ms.or((default_ms > 0).then_some(default_ms)))
    }

    /// Makes an open hold the hold of a new order. Its units stay reserved throughout. Returns the sequence number of the
    /// cart's last change, which is the order's place in the queues for its goods.
    fn adopt_cart(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ask: &HoldRequest<'_>,
        terms: &Terms<'_>,
    ) -> Result<u64, Refusal> {
        let ix = self.find_and_expire_hold(step, ask.hold).ok_or(Refusal::UnknownHold { hold: ask.hold })?;
        self.check_is_cart(ix)?;
        self.check_open(ix)?;
        // Units that the cart has already sold would count as having left with the order.
        if self.holds.get(ix).lines.iter().any(|line| line.confirmed > 0) {
            return Err(Refusal::HoldConfirmed { hold: ask.hold });
        }
        if self.holds.get(ix).is_emptied() {
            return Err(Refusal::NoLines);
        }
        let rows = self.holds.get(ix).reserved_lines();
        self.check_live(terms, rows.map(|(row, _)| self.stores.text(self.rows.get(row).store)))?;
        let place = self.holds.get(ix).last_seq;
        let (keeps_cart, old_deadline) = (self.rules().checkout_keeps_cart, self.holds.get(ix).deadline());
        self.change_hold(ix, |hold| {
            // On an order, released units mean cancelled ones.
            if keeps_cart {
                let kept = hold.lines.iter().filter(|line| line.released == 0 || line.reserved > 0);
                let without_released = |line: HoldLine| HoldLine {
                    requested: line.requested - line.released,
                    granted: line.granted - line.released,
                    released: 0,
                    ..line
                };
                hold.lines = kept.map(without_released).collect();
            }
            hold.order = ask.order;
            hold.owner = ask.owner.or(hold.owner.as_ref()).cloned();
        });
        let may_set = |new: &ClusterTime| !keeps_cart || old_deadline.is_none_or(|old| old < *new);
        let wanted = if old_deadline.is_some() {
            self.deadline_of(ask.ttl_ms)
        } else {
            self.order_deadline(ask.ttl_ms)
        };
        if let Some(deadline) = wanted.filter(may_set) {
            self.set_deadline(step, by, ix, deadline);
        }
        Ok(place)
    }

    pub(super) fn extend_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        ttl_ms: u64,
    ) -> Decision {
        self.check_ttl(ttl_ms)?;
        self.check_placed(ix)?;
        self.postpone(step, by, self.hold_of(ix), ttl_ms);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Creates an order, with this `place` in the queues for its goods.
    fn add_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &OrderRequest<'_>,
        place: u64,
    ) -> Success {
        let (seq, hold, terms) = (self.clock.last_seq.next(), request.hold.hold, request.basket.terms);
        let detail = |fulfillment| Box::new(OrderDetail { fulfillment, ..OrderDetail::default() });
        let mut order = Order {
            id: request.id,
            content: self.content(request),
            reference: by.reference.cloned(),
            hold,
            detail: request.fulfillment.map(detail),
            status: OrderStatus::Placed,
            payments: Vec::new(),
            made_seq: seq.0,
            status_seq: seq.0,
            ended_at: None,
            extension: self.rules().orders_queue.then(|| {
                Box::new(OrderExtension {
                    created_at: Some(self.clock.utc().0),
                    place: Some(place),
                    row_places: self.waiting_places(hold, place),
                    ..OrderExtension::default()
                })
            }),
        };
        if !terms.metadata.is_empty() {
            order.progress_mut().metadata = terms.metadata.clone();
        }
        if terms.rerouting.is_some() {
            order.progress_mut().rerouting = terms.rerouting.cloned();
        }
        self.sums.orders = self.sums.orders.wrapping_add(order.digest());
        let ix = self.orders.insert(order);
        self.undo.push(|| Undo::OrderAdded(ix));
        self.emit_order_event(step, by, ix, OrderEventKind::Placed, None);
        Success::applied(OutcomeRef::Order(ix))
    }

    /// Moves an order to the end of the queues of the rows that `is_claimed` selects. It keeps its place on its other rows.
    pub(super) fn queue_order(&mut self, ix: u32, is_claimed: impl Fn(u32) -> bool) {
        if !self.rules().orders_queue {
            return;
        }
        self.claims.remove(ix);
        let (order, last) = (self.orders.get(ix), self.clock.last_seq.0);
        let known = order.extension.iter().flat_map(|extension| &extension.row_places);
        let open: BTreeMap<u32, u64> = self.holds.get(self.hold_of(ix)).reserved_lines().collect();
        let kept = known.filter(|known| open.contains_key(&known.row) && !is_claimed(known.row)).copied();
        let claimed = open.iter().filter(|(row, _)| is_claimed(**row));
        let mut places: Vec<RowPlace> =
            kept.chain(claimed.map(|(&row, &own)| self.new_place(row, own, last))).collect();
        places.sort_unstable_by_key(|known| known.row);
        if order.extension.is_some() || !places.is_empty() {
            self.change_order(ix, |order| order.extension.get_or_insert_default().row_places = places);
        }
    }

    /// The places of a new order on those rows of its `hold` on which holds without an order are ahead of it.
    fn waiting_places(&self, hold: HoldId, place: u64) -> Vec<RowPlace> {
        let lines = self.holds.find(hold).into_iter().flat_map(|ix| self.holds.get(ix).reserved_lines());
        let places = lines.map(|(row, own)| self.new_place(row, own, place));
        let mut places: Vec<RowPlace> = places.filter(|known| known.holds_ahead > 0).collect();
        places.sort_unstable_by_key(|known| known.row);
        places
    }

    /// The place of a claim of `own` units that is reserved and not indexed yet.
    fn new_place(&self, row: u32, own: u64, place: u64) -> RowPlace {
        let waits = self.rows.get(row).available < 0;
        RowPlace {
            row,
            place,
            holds_ahead: if waits { self.held_without_order(row).saturating_sub(own) } else { 0 },
        }
    }

    /// Brings the queues up to date with an order and its hold.
    pub(crate) fn index_claims(&mut self, ix: u32) {
        let order = self.orders.get(ix);
        let claims = self.claims_of(order, self.holds.get(self.hold_of(ix)));
        self.claims.set(ix, claims);
    }

    /// Refuses a hold id that is already in use.
    pub(super) fn check_new_hold(&mut self, step: &mut Step, id: HoldId) -> Result<(), Refusal> {
        match self.find_and_expire_hold(step, id) {
            Some(ix) => Err(Refusal::HoldExists { hold: id, state: self.holds.get(ix).status() }),
            None => Ok(()),
        }
    }

    /// Marks an order as expired after its hold has expired.
    pub(super) fn expire_order(&mut self, step: &mut Step, id: OrderId) {
        if let Some(ix) = self.orders.find(id) {
            self.set_status(ix, OrderStatus::Expired);
            self.emit_order_event(step, Attribution::default(), ix, OrderEventKind::Expired, None);
            self.refund_deposits(step, Attribution::default(), ix);
        }
    }

    /// Finds an order, and expires it first if its hold is overdue. A command therefore never sees an overdue order that is still
    /// open.
    pub(super) fn find_and_expire_order(&mut self, step: &mut Step, id: OrderId) -> Option<u32> {
        let ix = self.orders.find(id)?;
        self.expire_if_due(step, self.hold_of(ix));
        Some(ix)
    }

    /// The slot of an order's hold.
    ///
    /// # Panics
    /// If the hold is missing. That cannot happen, because it is evicted only together with the order.
    pub(super) fn hold_of(&self, ix: u32) -> u32 {
        self.holds.find(self.orders.get(ix).hold).expect("an order keeps its hold")
    }

    pub(super) fn check_placed(&self, ix: u32) -> Result<(), Refusal> {
        let order = self.orders.get(ix);
        if order.status == OrderStatus::Placed { Ok(()) } else { Err(order.conflict()) }
    }

    /// Sets an order's status. The caller must emit the matching event next, because this records that event's sequence number.
    pub(super) fn set_status(&mut self, ix: u32, status: OrderStatus) {
        let (now, seq) = (self.clock.now, self.clock.last_seq.next());
        self.change_order(ix, |order| order.set_status(status, now, seq));
    }

    /// Appends an order event that shows the order's current state. Every change of an order ends with one, so this also updates
    /// the queues for its goods.
    pub(super) fn emit_order_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        kind: OrderEventKind,
        payment: Option<&Payment>,
    ) {
        let seq = self.clock.last_seq.next();
        self.clock.last_seq = seq;
        self.index_claims(ix);
        let stores =
            if self.rules().events_list_stores { self.stores_of(&[self.hold_of(ix)]) } else { Vec::new() };
        let (at, order) = (self.clock.now, self.orders.get(ix));
        step.records.push(Record::Order(OrderEvent {
            seq,
            at,
            at_utc: at.to_utc(self.clock.utc_offset_ms.unwrap_or_default()),
            kind,
            order: order.id,
            status: order.status,
            hold: order.hold,
            payment: payment.map(|payment| payment.id.clone()),
            amount: payment.and_then(|payment| payment.amount),
            actor: by.actor.cloned(),
            reason: by.reason.cloned(),
            reference: by.reference.cloned(),
            detail: None,
            stores,
        }));
    }

    /// The stores in which any of `holds` has a line, sorted.
    pub(super) fn stores_of(&self, holds: &[u32]) -> Vec<StoreId> {
        let lines = holds.iter().flat_map(|&hold| self.holds.get(hold).lines.iter());
        let mut stores: Vec<&StoreId> =
            lines.map(|line| self.stores.text(self.rows.get(line.row).store)).collect();
        stores.sort_unstable();
        stores.dedup();
        stores.into_iter().cloned().collect()
    }

    /// Appends an order event about a fulfillment, refund or return.
    pub(super) fn emit_part_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        kind: OrderEventKind,
        detail: OrderEventDetail,
        refunded: Option<&Payment>,
    ) {
        self.emit_order_event(step, by, ix, kind, refunded);
        if let Some(Record::Order(event)) = step.records.last_mut() {
            event.detail = Some(Box::new(detail));
        }
    }

    /// Changes an order and updates the digest.
    pub(super) fn change_order(&mut self, ix: u32, change: impl FnOnce(&mut Order)) {
        let before = self.orders.get(ix).digest();
        self.undo.push(|| Undo::Order(ix, self.orders.get(ix).clone()));
        self.orders.change(ix, change);
        let after = self.orders.get(ix).digest();
        self.sums.orders = self.sums.orders.wrapping_sub(before).wrapping_add(after);
    }
}
