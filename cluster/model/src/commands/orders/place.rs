//! Places an order, from lines or from a cart.
//!
//! A *cart* is a hold that has no order yet, and a *checkout* makes it an order's hold. A *launch* limits an item's sale.

use super::basket::OrderedLines;
use crate::commands::booking::terms::GoodsChecks;
use crate::commands::holds::allowance::LaunchPlan;
use crate::commands::holds::basket::{Basket, Expiry, HoldRequest};
use crate::commands::holds::deadlines::NewDeadline;
use crate::commands::prelude::*;
use crate::tables::orders::{OrderExtension, OrderTags};
use crate::{FulfillmentMode, OrderDetail};

pub struct PlaceOrder<'a> {
    pub id: OrderId,
    pub hold: HoldRequest<'a>,
    pub basket: Basket<'a>,
    /// Whether the hold exists already. The basket is then empty.
    pub is_cart: bool,
    /// `None` if the request does not choose, which makes the order immediate.
    pub fulfillment: Option<FulfillmentMode>,
    pub checks: GoodsChecks<'a>,
    pub reference: Option<&'a Reference>,
}

impl<'a> Handler<'a> for PlaceOrder<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: self.basket.fixed.lines,
            effect: Effect::Creates,
            idempotent: !self.id.uuid().is_nil(),
            ..Properties::new(Role::Sell, Target::Order(self.id))
        }
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.lines(self.basket.lines().0)?;
        if self.is_cart {
            check.hold(self.hold.hold)?;
        }
        check.whole_order(self.id)
    }

    fn new_basket(&self) -> Option<(&HoldRequest<'a>, &Basket<'a>)> {
        (!self.is_cart).then_some((&self.hold, &self.basket))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let supplying = if self.is_cart {
            scale.supplying(ArchiveId::Hold(self.hold.hold), self.basket.terms.rerouting)
        } else {
            0
        };
        let checking = scale.checking(self.checks.expected) + self.basket.terms.metadata.bytes() as u64;
        Work { sets_lines: true, unrefusable: supplying, ..scale.once().plus(checking) }
    }

    fn is_recorded_in(&self, _: &Order) -> bool {
        true
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        if let Some(ix) = self.order_of_cart(state, cx.subject) {
            let order = state.orders.get(ix);
            // A second checkout of a cart returns its order even if the requests differ, unless it was priced for other goods.
            if !state.has_content(order.content, self) {
                state.check_expected_hold(order.id, self.checks.expected, state.hold_of(ix))?;
            }
            return retry_if(true, ix, order.made_seq);
        }
        let Subject::Order(ix) = cx.subject else { return Ok(None) };
        let known = state.orders.get(ix);
        let exists = Refusal::OrderExists { order: known.id, state: known.status };
        retry_or(state.has_content(known.content, self), ix, known.made_seq, exists)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { id, hold, basket, .. } = self;
        // Check the time to live and the rerouting group now. The number of lines is checked when they are claimed, so it is 0 here.
        if self.fulfillment.is_some() {
            state.check_hold_limits(0, hold.ttl_ms)?;
            if let Some(rerouting) = basket.terms.rerouting
                && state.group(&rerouting.group).is_none()
            {
                return Err(Refusal::UnknownGroup { group: rerouting.group.clone() });
            }
        }
        let (place, launches) = if self.is_cart {
            state.adopt_cart(step, cx.by, self)?
        } else {
            state.check_expected_basket(*id, self.checks.expected, basket)?;
            state.check_new_hold(step, hold.hold)?;
            let (claims, launches) = state.claim_basket(step, hold, basket)?;
            let content = state.content(&OrderedLines(*id, basket));
            let deadline = state.new_deadline(hold, state.config.retention.unpaid_order_ms);
            state.make_hold(step, cx.by, hold, (content, deadline), &claims);
            (state.clock.last_seq.0, launches)
        };
        let success = state.add_order(step, Attribution { reference: self.reference, ..cx.by }, self, place);
        if launches.is_some()
            && let Some(ix) = state.holds.find(hold.hold)
        {
            state.update_launch_allowance(ix, launches);
        }
        Ok(success)
    }
}

impl PlaceOrder<'_> {
    /// Finds the order that the cart has already become, if the checkout uses the id derived from the cart instead of choosing one.
    fn order_of_cart(&self, state: &Inventory, subject: Subject) -> Option<OrderSlot> {
        let cart = self.hold.hold;
        if !self.is_cart || self.id != cart.checkout_order() || !state.rules().checkouts_repeat {
            return None;
        }
        match subject {
            Subject::Order(ix) => Some(ix),
            // A hold that its order has replaced is archived without that order, so the result would depend on what is in memory.
            _ => {
                let ix = state.orders.find(state.holds.get(state.holds.find(cart)?).order?)?;
                (state.orders.get(ix).hold == cart).then_some(ix)
            }
        }
    }
}

impl Content for PlaceOrder<'_> {
    fn sent_hash(&self) -> SentHash {
        self.basket.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        let Self { hold, basket, reference, .. } = self;
        let content = basket.terms.mix(if let Some(goods) = basket.fixed_hash(hold, order) {
            let mut hash = xxhash_rust::xxh3::Xxh3::new();
            hash.update(&goods.to_le_bytes());
            hash.update(reference.map_or("", Reference::as_str).as_bytes());
            hash.digest()
        } else {
            // The `Result` only tells a cart from lines in the encoding. It is no error.
            let goods = if self.is_cart { Err(hold.hold) } else { Ok(order.of(basket.sourced)) };
            content_hash(&(goods, self.fulfillment.unwrap_or_default(), hold.ttl_ms, hold.owner, reference))
        });
        // A checkout that was priced for another basket is no retry.
        if self.checks.expected.is_empty() { content } else { content_hash(&(content, self.checks.expected)) }
    }
}

impl Inventory {
    /// Turns a cart into the hold of a new order, without releasing its units. Returns the order's position in the queues for its goods,
    /// which is the sequence number of the cart's last change, and the launch allowance to record.
    fn adopt_cart(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &PlaceOrder<'_>,
    ) -> Result<(u64, Option<LaunchPlan>), Refusal> {
        let PlaceOrder { id, hold: wanted, basket: Basket { terms, .. }, checks, .. } = request;
        if !self.rules().checkout_keeps_cart {
            return Ok((self.adopt_cart_as_it_is(step, by, wanted, terms)?, None));
        }
        let ix = self.find_cart_to_adopt(step, wanted, terms)?;
        self.check_expected_hold(*id, checks.expected, ix)?;
        if checks.refuses_short {
            self.check_cart_is_supplied(ix, terms)?;
        }
        let launches = self.plan_checkout(step, ix, wanted.owner)?;
        let place = self.holds.get(ix).last_seq;
        let old_deadline = self.holds.get(ix).deadline();
        self.change_hold(ix, |hold| {
            // Drop the units that the cart has released, because an order would show them as cancelled.
            let kept = hold.lines.iter().filter(|line| line.released == 0 || line.reserved > 0);
            let without_released = |line: HoldLine| HoldLine {
                requested: line.requested - line.released,
                granted: line.granted - line.released,
                released: 0,
                ..line
            };
            hold.lines = kept.map(without_released).collect();
            hold.order = wanted.order;
            hold.owner = wanted.owner.or(hold.owner.as_ref()).cloned();
            hold.terms.has_default_deadline &= wanted.expiry == Expiry::Default;
        });
        let deadline = self.checkout_deadline(ix, wanted);
        // A checkout may add, postpone or remove a deadline, but never shortens one.
        let is_removed = wanted.expiry == Expiry::Never && old_deadline.is_some();
        if is_removed || deadline.at > old_deadline {
            self.set_deadline(step, by, ix, deadline);
        }
        Ok((place, launches))
    }

    /// Finds the cart for a checkout. Refuses one that has ended, is empty, has sold units, or has goods that cannot be sold any more.
    pub(crate) fn find_cart_to_adopt(
        &mut self,
        step: &mut Step,
        request: &HoldRequest<'_>,
        terms: &Terms<'_>,
    ) -> Result<HoldSlot, Refusal> {
        let found = self.find_and_expire_hold(step, request.hold);
        let ix = found.ok_or(Refusal::UnknownHold { hold: request.hold })?;
        self.check_is_cart(ix)?;
        self.check_open(ix)?;
        // Units that the cart has already sold would count as having left with the order.
        if self.holds.get(ix).lines.iter().any(|line| line.confirmed > 0) {
            return Err(Refusal::HoldConfirmed { hold: request.hold });
        }
        if self.holds.get(ix).is_emptied() {
            return Err(Refusal::NoLines);
        }
        let rows = self.holds.get(ix).reserved_lines();
        self.check_live(terms, rows.map(|(row, _)| self.stores.text(self.rows.get(row).store)))?;
        let stopped = self.stopped_rows(self.holds.get(ix));
        self.check_rows_available(ix, |row| self.is_off_sale(row) || stopped.contains_key(&row))?;
        // An immediate order sells its goods at payment, so they must have arrived.
        if terms.order.is_some_and(|(_, is_immediate)| is_immediate) {
            self.check_arrived(ix, None)?;
        }
        Ok(ix)
    }

    /// Returns the deadline that a checkout requests. The default for unpaid orders applies only if the cart has no deadline.
    pub(crate) fn checkout_deadline(&self, cart: HoldSlot, request: &HoldRequest<'_>) -> NewDeadline {
        let has_deadline = self.holds.get(cart).deadline().is_some();
        self.new_deadline(request, if has_deadline { 0 } else { self.config.retention.unpaid_order_ms })
    }

    /// Inserts the order for a hold that already exists, and emits `Placed`. `place` is its position in the queues for its goods.
    fn add_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &PlaceOrder<'_>,
        place: u64,
    ) -> Success {
        debug_assert!(self.orders.find(request.id).is_none(), "an order id is used once");
        let seq = self.clock.last_seq.next();
        let hold = request.hold.hold;
        let terms = request.basket.terms;
        let detail = |fulfillment| Box::new(OrderDetail { fulfillment, ..OrderDetail::default() });
        // Record the kits' components as they are now, and the *loose sets*: complete sets of them that were ordered separately.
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
        Success::applied(ix)
    }
}
