//! Places an order, from lines or from a cart, and extends its time to pay.

use crate::commands::holds::allowance::LaunchPlan;
use crate::commands::holds::deadlines::NewDeadline;
use crate::commands::op::content::OrderedLines;
use crate::commands::op::requests::{Basket, Expiry, HoldRequest, OrderRequest, Terms};
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::orders::{OrderExtension, OrderTags};
use crate::tables::{HoldLine, HoldSlot, Order, OrderSlot, Undo};
use crate::{Inventory, OrderDetail, OrderEventKind, OrderStatus, Refusal};

impl Inventory {
    pub(crate) fn place_order(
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
        let (place, launches) = if request.is_cart {
            self.adopt_cart(step, by, request)?
        } else {
            self.check_expected_basket(*id, request.checks.expected, basket)?;
            self.check_new_hold(step, hold.hold)?;
            let (claims, launches) = self.claim_basket(step, hold, basket)?;
            let made = (
                self.content(&OrderedLines(*id, basket)),
                self.new_deadline(hold, self.config.retention.unpaid_order_ms),
            );
            self.make_hold(step, by, hold, made, &claims);
            (self.clock.last_seq.0, launches)
        };
        let success =
            self.add_order(step, Attribution { reference: request.reference, ..by }, request, place);
        if let Some(ix) = launches.as_ref().and_then(|_| self.holds.find(hold.hold)) {
            self.count_units(ix, launches);
        }
        Ok(success)
    }

    /// Makes an open hold the hold of a new order. Its units stay reserved throughout. Returns the sequence number of the
    /// cart's last change, which is the order's place in the queues for its goods.
    fn adopt_cart(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &OrderRequest<'_>,
    ) -> Result<(u64, Option<LaunchPlan>), Refusal> {
        let OrderRequest { id, hold: ask, basket: Basket { terms, .. }, checks, .. } = request;
        if !self.rules().checkout_keeps_cart {
            return Ok((self.adopt_cart_as_it_is(step, by, ask, terms)?, None));
        }
        let ix = self.find_cart_to_adopt(step, ask, terms)?;
        self.check_expected_hold(*id, checks.expected, ix)?;
        if checks.refuses_short {
            self.check_cart_is_supplied(ix, terms)?;
        }
        let launches = self.plan_checkout(step, ix, ask.owner)?;
        let place = self.holds.get(ix).last_seq;
        let old_deadline = self.holds.get(ix).deadline();
        self.change_hold(ix, |hold| {
            // On an order, released units mean cancelled ones.
            let kept = hold.lines.iter().filter(|line| line.released == 0 || line.reserved > 0);
            let without_released = |line: HoldLine| HoldLine {
                requested: line.requested - line.released,
                granted: line.granted - line.released,
                released: 0,
                ..line
            };
            hold.lines = kept.map(without_released).collect();
            hold.order = ask.order;
            hold.owner = ask.owner.or(hold.owner.as_ref()).cloned();
            hold.terms.has_default_deadline &= ask.expiry == Expiry::Default;
        });
        let deadline = self.checkout_deadline(ix, ask);
        let is_removed = ask.expiry == Expiry::Never && old_deadline.is_some();
        if is_removed || deadline.at > old_deadline {
            self.set_deadline(step, by, ix, deadline);
        }
        Ok((place, launches))
    }

    pub(crate) fn find_cart_to_adopt(
        &mut self,
        step: &mut Step,
        ask: &HoldRequest<'_>,
        terms: &Terms<'_>,
    ) -> Result<HoldSlot, Refusal> {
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
        let stopped = self.stopped_rows(self.holds.get(ix));
        self.check_rows_of(ix, |row| self.is_off_sale(row) || stopped.contains_key(&row))?;
        if matches!(terms.order, Some((_, true))) {
            self.check_arrived(ix, None)?;
        }
        Ok(ix)
    }

    /// The deadline that a checkout asks for. The default applies only to a cart that has none.
    pub(crate) fn checkout_deadline(&self, cart: HoldSlot, ask: &HoldRequest<'_>) -> NewDeadline {
        let has_deadline = self.holds.get(cart).deadline().is_some();
        self.new_deadline(ask, if has_deadline { 0 } else { self.config.retention.unpaid_order_ms })
    }

    pub(crate) fn extend_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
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
        debug_assert!(self.orders.find(request.id).is_none(), "an order id is used once");
        let (seq, hold, terms) = (self.clock.last_seq.next(), request.hold.hold, request.basket.terms);
        let detail = |fulfillment| Box::new(OrderDetail { fulfillment, ..OrderDetail::default() });
        let kits = if request.is_cart {
            self.take_cart_kits(hold)
        } else {
            self.ordered_kits(request.basket.items())
        };
        let loose_sets = match self.holds.find(hold).filter(|_| !kits.is_empty()) {
            Some(_) if request.is_cart => self.take_cart_loose_sets(hold),
            Some(ix) => self.count_loose_sets(self.holds.get(ix), &kits, request.basket.items()),
            None => Vec::new(),
        };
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
            tagged: OrderTags { kits, ..OrderTags::default() },
            extension: self.rules().orders_queue.then(|| {
                Box::new(OrderExtension {
                    created_at: Some(self.clock.utc().0),
                    place: Some(place),
                    row_places: self.waiting_places(hold, place),
                    ..OrderExtension::default()
                })
            }),
        };
        if !loose_sets.is_empty() {
            order.tagged.rare.loose_sets = loose_sets;
        }
        if !terms.metadata.is_empty() {
            order.progress_mut().metadata = terms.metadata.clone();
        }
        if terms.rerouting.is_some() {
            order.progress_mut().rerouting = terms.rerouting.cloned();
            order.tagged.records_all_kits = self.rules().reroutes_by_line;
        }
        let ix = self.orders.insert(order);
        self.undo.push(|| Undo::OrderAdded(ix));
        self.emit_order_event(step, by, ix, OrderEventKind::Placed, None);
        Success::applied(OutcomeRef::Order(ix))
    }
}
