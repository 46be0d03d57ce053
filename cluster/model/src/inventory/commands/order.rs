//! Places, extends and cancels an order. Each command keeps an order and its hold consistent in one step. `payments`, `order_lines`,
//! `edits`, `picks`, `fulfillment` and `returns` have the other commands, and use the helpers here.
//!
//! Called by [`Inventory::perform`], and by `expiry` when the hold of an order expires.

use std::collections::BTreeMap;

use xxhash_rust::xxh3::Xxh3;

use super::fulfillment::CancelRequest;
use super::lines::{MergedLine, merge};
use super::payments::PaymentReport;
use super::reserve::{HoldRequest, content_hash, hash_of};
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::{EndedBy, HoldLine};
use crate::inventory::tables::orders::{Order, OrderExtension, RowPlace};
use crate::inventory::tables::undo::Undo;
use crate::{
    Checkout, ClusterTime, Goods, HoldId, OrderAction, OrderDetail, OrderEvent, OrderEventDetail,
    OrderEventKind, OrderId, OrderStatus, Payment, Record, Reference, Refusal, Seq, SourcedLine, StoreId,
};

/// The fields of [`OrderAction::Place`].
struct PlaceOrderArgs<'a> {
    ask: HoldRequest<'a>,
    reference: Option<&'a Reference>,
}

impl Inventory {
    pub(super) fn act_on_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        action: &OrderAction,
        key: Option<u128>,
    ) -> Decision {
        match action {
            OrderAction::Place { hold, lines, ttl_ms, owner, reference } => {
                let (hold, ttl_ms, owner) = (*hold, *ttl_ms, owner.as_ref());
                let ask = HoldRequest { hold, lines, ttl_ms, allow_partial: false, owner, order: Some(id) };
                self.place_order(step, by, id, &PlaceOrderArgs { ask, reference: reference.as_ref() })
            }
            OrderAction::ReplaceLines { hold, lines } => self.replace_lines(step, by, id, *hold, lines),
            OrderAction::Pay { payment, outcome, amount, reacquire } => {
                let (outcome, amount, reacquire) = (*outcome, *amount, *reacquire);
                self.pay_order(
                    step,
                    by,
                    id,
                    &PaymentReport { payment, outcome, amount, reacquire, hold: None },
                )
            }
            OrderAction::PayForHold { hold, payment, outcome, amount, reacquire } => {
                let (outcome, amount, reacquire) = (*outcome, *amount, *reacquire);
                self.pay_order(
                    step,
                    by,
                    id,
                    &PaymentReport { payment, outcome, amount, reacquire, hold: Some(*hold) },
                )
            }
            OrderAction::Checkout(checkout) => self.check_out(step, by, id, checkout),
            OrderAction::ReplaceSourced { hold, lines } => self.replace_sourced(step, by, id, *hold, lines),
            OrderAction::Extend { ttl_ms } => self.extend_order(step, by, id, *ttl_ms),
            OrderAction::Fulfil { fulfillment, lines } => {
                self.fulfil(step, by, id, fulfillment, lines.as_deref())
            }
            OrderAction::CancelLines { refund: None, lines: Some(_), .. } if key.is_none() => {
                Err(Refusal::KeyRequired)
            }
            OrderAction::CancelLines { refund, lines, amount, reason } => {
                let request =
                    CancelRequest { refund: refund.as_ref(), lines: lines.as_deref(), amount: *amount, key };
                let by = Attribution { reason: reason.as_ref(), ..by };
                self.with_chargebacks(step, id, |this, step| this.cancel_lines(step, by, id, request))
            }
            OrderAction::Reroute { hold } => self.reroute(step, by, id, *hold),
            OrderAction::Commit => self.commit_order(step, by, id),
            OrderAction::Edit(request) => {
                self.edit_order(step, Attribution { reason: request.reason.as_ref(), ..by }, id, request)
            }
            OrderAction::Pick { lines, cleared } => self.pick(step, by, id, (lines.as_deref(), cleared)),
            OrderAction::RefundLines { refund } => self.refund_lines(step, by, id, refund),
            OrderAction::Return(request) => {
                self.take_back(step, Attribution { reason: request.reason.as_ref(), ..by }, id, request)
            }
            OrderAction::Cancel { reason } => {
                let by = Attribution { reason: reason.as_ref(), ..by };
                self.with_chargebacks(step, id, |this, step| this.cancel_order(step, by, id))
            }
            OrderAction::Refund { payment } => self.refund(step, by, id, payment),
        }
    }

    fn place_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        placing: &PlaceOrderArgs<'_>,
    ) -> Decision {
        let PlaceOrderArgs { ask, reference } = placing;
        #[expect(clippy::needless_late_init, reason = "`merged` borrows it, and must be dropped first")]
        let bound;
        let (merged, terms) = (merge(ask.lines), step.terms());
        let hash =
            |merged: &[MergedLine<'_>]| terms.mix(order_content(content_hash(ask, merged), *reference));
        if let Some(ix) = self.find_and_expire_order(step, id) {
            let known = self.orders.get(ix).content;
            return self.replay_order(ix, merged.is_ok_and(|merged| self.has_content(known, &merged, hash)));
        }
        self.check_new_hold(step, ask.hold)?;
        let merged = merged?;
        self.check_hold_limits(merged.len(), ask.ttl_ms)?;
        let (content, goods) =
            (self.content(&merged, hash), self.content(&merged, |merged| goods_content(ask, merged)));
        bound = self.bind_kits(&step.options, ask.lines, None, false)?;
        let merged = bound.as_deref().map_or(Ok(merged), |bound| self.merge_within_limit(bound))?;
        let mut claims = self.claims(merged, None)?;
        self.grant(step, &mut claims, false)?;
        self.make_hold(step, by, ask, (goods, self.order_deadline(ask.ttl_ms)), &claims);
        let by = Attribution { reference: *reference, ..by };
        Ok(self.add_order(step, by, (id, content), (ask.hold, self.clock.last_seq.0), None))
    }

    /// The default is no part of the request's content, so a retry is recognised after the setting has changed.
    fn order_deadline(&self, ttl_ms: Option<u64>) -> Option<ClusterTime> {
        let default_ms = self.config.retention.unpaid_order_ms.min(self.config.max_ttl_ms);
        self.deadline_of(ttl_ms.or((default_ms > 0).then_some(default_ms)))
    }

    /// Handles a reused order id: the same content is a retry, and different content is refused.
    fn replay_order(&self, ix: u32, same_content: bool) -> Decision {
        let known = self.orders.get(ix);
        if same_content {
            Ok(Success::replayed(OutcomeRef::Order(ix), Seq(known.made_seq)))
        } else {
            Err(Refusal::OrderExists { order: known.id, state: known.status })
        }
    }

    fn check_out(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        checkout: &Checkout,
    ) -> Decision {
        let Checkout { goods, fulfillment, ttl_ms, owner, reference } = checkout;
        // The id of a new hold may be generated, so it differs between retries.
        let (lines, cart) = match goods {
            Goods::Lines { lines, .. } => (&lines[..], None),
            Goods::Cart(cart) => (&[][..], Some(cart)),
        };
        let terms = step.terms();
        let hash = |lines: &[SourcedLine]| {
            terms.mix(hash_of(&(cart.map_or(Ok(lines), Err), fulfillment, ttl_ms, owner, reference)))
        };
        if let Some(ix) = self.find_and_expire_order(step, id) {
            return self.replay_order(ix, self.has_content(self.orders.get(ix).content, lines, hash));
        }
        let content = self.content(lines, hash);
        self.check_hold_limits(0, *ttl_ms)?;
        if let Some(rerouting) =
            step.options.rerouting.as_ref().filter(|it| self.groups.get(&it.group).is_none())
        {
            return Err(Refusal::UnknownGroup { group: rerouting.group.clone() });
        }
        let (Goods::Lines { hold, .. } | Goods::Cart(hold)) = *goods;
        let ask = HoldRequest {
            hold,
            lines: &[],
            ttl_ms: *ttl_ms,
            allow_partial: false,
            owner: owner.as_ref(),
            order: Some(id),
        };
        let place = match goods {
            Goods::Lines { lines, .. } => {
                self.check_new_hold(step, hold)?;
                let bound = self.source(&step.options, lines, None, false)?;
                let mut claims = self.claims(self.merge_within_limit(&bound)?, None)?;
                self.grant(step, &mut claims, false)?;
                let goods = self.content(lines, |lines| hash_of(&(id, lines)));
                self.make_hold(step, by, &ask, (goods, self.order_deadline(*ttl_ms)), &claims);
                self.clock.last_seq.0
            }
            Goods::Cart(_) => self.adopt_cart(step, by, &ask)?,
        };
        let detail = OrderDetail { fulfillment: *fulfillment, ..OrderDetail::default() };
        Ok(self.add_order(
            step,
            Attribution { reference: reference.as_ref(), ..by },
            (id, content),
            (hold, place),
            Some(Box::new(detail)),
        ))
    }

    /// Makes an open hold the hold of a new order. Its units stay reserved throughout. Returns the sequence number of the
    /// cart's last change, which is the order's place in the queues for its goods.
    fn adopt_cart(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ask: &HoldRequest<'_>,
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
        self.check_live(&step.options, rows.map(|(row, _)| self.stores.text(self.rows.get(row).store)))?;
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

    fn extend_order(&mut self, step: &mut Step, by: Attribution<'_>, id: OrderId, ttl_ms: u64) -> Decision {
        let ix = self.known_order(step, id)?;
        self.check_ttl(ttl_ms)?;
        self.check_placed(ix)?;
        self.postpone(step, by, self.hold_of(ix), ttl_ms);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Creates an order for `hold`, with the reference of `by`. `content` is the request's hash, by which retries are recognised.
    fn add_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (id, content): (OrderId, u64),
        (hold, place): (HoldId, u64),
        detail: Option<Box<OrderDetail>>,
    ) -> Success {
        let seq = self.clock.last_seq.next();
        let mut order = Order {
            id,
            content,
            reference: by.reference.cloned(),
            hold,
            detail,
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
        if !step.options.metadata.is_empty() {
            order.progress_mut().metadata = step.options.metadata.clone();
        }
        if step.options.rerouting.is_some() {
            order.progress_mut().rerouting = step.options.rerouting.clone();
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

    pub(super) fn cancel_order(&mut self, step: &mut Step, by: Attribution<'_>, id: OrderId) -> Decision {
        let ix = self.known_order(step, id)?;
        let order = self.orders.get(ix);
        let ended_with_refund = order.refunds().iter().any(|refund| refund.seq.0 == order.status_seq);
        match order.status {
            // A success would tell the caller that nothing is owed.
            state if step.options.no_refund && ended_with_refund => {
                return Err(Refusal::OrderConflict { order: id, state });
            }
            OrderStatus::Committed => return self.cancel_committed(step, by, ix, CancelRequest::default()),
            OrderStatus::Expired if self.rules().expired_orders_cancel => {
                return self.cancel_expired(step, by, ix);
            }
            OrderStatus::Cancelled | OrderStatus::Expired => {
                return Ok(Success::replayed(OutcomeRef::Order(ix), Seq(order.status_seq)));
            }
            OrderStatus::Paid if order.is_deferred() => {
                return self.cancel_committed(step, by, ix, CancelRequest::default());
            }
            // Cancelling the last open units of a partly fulfilled order made it fulfilled, so this is a retry.
            OrderStatus::Fulfilled
                if ended_with_refund
                    || order
                        .progress()
                        .cancellations
                        .last()
                        .is_some_and(|last| last.seq.0 == order.status_seq) =>
            {
                return Ok(Success::replayed(OutcomeRef::Order(ix), Seq(order.status_seq)));
            }
            OrderStatus::Paid | OrderStatus::Placed | OrderStatus::Fulfilled => self.check_placed(ix)?,
        }
        self.check_conditions(step, self.hold_of(ix), None)?;
        self.release_parts(step, by, self.hold_of(ix), None, EndedBy::Release)?;
        self.set_status(ix, OrderStatus::Cancelled);
        self.emit_order_event(step, by, ix, OrderEventKind::Cancelled, None);
        if !step.options.no_refund {
            self.refund_deposits(step, by, ix);
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Cancels an expired order, so that a late payment can no longer buy it. Its stock is free already.
    fn cancel_expired(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32) -> Decision {
        self.check_conditions(step, self.hold_of(ix), None)?;
        self.change_hold(self.hold_of(ix), |hold| {
            hold.lines.change(|lines| lines.iter_mut().for_each(|line| line.released += line.expired()));
            hold.ended_by = Some(EndedBy::Release);
        });
        self.set_status(ix, OrderStatus::Cancelled);
        self.emit_order_event(step, by, ix, OrderEventKind::CancelledAfterExpiry, None);
        Ok(Success::applied(OutcomeRef::Order(ix)))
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
    fn find_and_expire_order(&mut self, step: &mut Step, id: OrderId) -> Option<u32> {
        let ix = self.orders.find(id)?;
        self.expire_if_due(step, self.hold_of(ix));
        Some(ix)
    }

    pub(super) fn known_order(&mut self, step: &mut Step, id: OrderId) -> Result<u32, Refusal> {
        self.find_and_expire_order(step, id).ok_or(Refusal::UnknownOrder { order: id })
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
        match order.status {
            OrderStatus::Placed => Ok(()),
            state @ (OrderStatus::Paid
            | OrderStatus::Committed
            | OrderStatus::Cancelled
            | OrderStatus::Expired
            | OrderStatus::Fulfilled) => Err(Refusal::OrderConflict { order: order.id, state }),
        }
    }

    /// Sets an order's status. The caller must emit the matching event next, because this records that event's sequence number.
    fn set_status(&mut self, ix: u32, status: OrderStatus) {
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

/// Hashes the goods that an order's hold requests. The hash excludes the owner and the time to live, so that a request to replace
/// the order's lines can be compared with the current hold.
pub(super) fn goods_content(ask: &HoldRequest<'_>, merged: &[MergedLine<'_>]) -> u64 {
    content_hash(&HoldRequest { ttl_ms: None, owner: None, ..*ask }, merged)
}

/// The hash that distinguishes a retried `Place` request from a reuse of the order id. `hold` is the hash of its hold request.
fn order_content(hold: u64, reference: Option<&Reference>) -> u64 {
    let mut hash = Xxh3::new();
    hash.update(&hold.to_le_bytes());
    hash.update(reference.map_or(&[], |reference| reference.as_str().as_bytes()));
    hash.digest()
}
