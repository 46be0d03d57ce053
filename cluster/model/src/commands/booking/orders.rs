//! Changes an order and writes its events to the ledger.

use crate::OrderEvent;
use crate::commands::prelude::*;
use crate::tables::orders::OrderTags;

impl Inventory {
    /// The slot of an order's hold. It always exists, because it is evicted only together with the order.
    pub(crate) fn hold_of(&self, ix: OrderSlot) -> HoldSlot {
        self.holds.find(self.orders.get(ix).hold).expect("an order keeps its hold")
    }

    pub(crate) fn check_placed(&self, ix: OrderSlot) -> Result<(), Refusal> {
        let order = self.orders.get(ix);
        if order.status == OrderStatus::Placed { Ok(()) } else { Err(order.conflict()) }
    }

    /// Sets an order's status. The caller must emit the matching event next, because this records that event's sequence number.
    pub(crate) fn set_status(&mut self, ix: OrderSlot, status: OrderStatus) {
        let (now, seq) = (self.clock.now, self.clock.last_seq.next());
        self.change_order(ix, |order| order.set_status(status, now, seq));
    }

    /// Appends an order event that shows the order's current state. Every change of an order ends with one, so this also updates
    /// the order's version and its place in the queues for its rows' stock.
    pub(crate) fn emit_order_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        kind: OrderEventKind,
        payment: Option<&Payment>,
    ) {
        let seq = self.clock.last_seq.next();
        self.clock.last_seq = seq;
        self.index_claims(ix);
        if kind != OrderEventKind::Placed {
            self.raise_version(ix);
        }
        let stores =
            if self.rules().events_list_stores { self.stores_of(&[self.hold_of(ix)]) } else { Vec::new() };
        let (at, order) = (self.clock.now, self.orders.get(ix));
        debug_assert_eq!(self.holds.get(self.hold_of(ix)).order, Some(order.id), "an order's hold names it");
        debug_assert!(order.final_payments().count() <= 1, "one payment buys an order");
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
    pub(crate) fn stores_of(&self, holds: &[HoldSlot]) -> Vec<StoreId> {
        let lines = holds.iter().flat_map(|&hold| self.holds.get(hold).lines.iter());
        let mut stores: Vec<&StoreId> =
            lines.map(|line| self.stores.text(self.rows.get(line.row).store)).collect();
        stores.sort_unstable();
        stores.dedup();
        stores.into_iter().cloned().collect()
    }

    /// Appends an order event about a fulfillment, refund or return.
    pub(crate) fn emit_part_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        kind: OrderEventKind,
        detail: OrderEventDetail,
        refunded: Option<&Payment>,
    ) {
        self.emit_order_event(step, by, ix, kind, refunded);
        if let Some(Record::Order(event)) = step.records.last_mut() {
            event.detail = Some(Box::new(detail));
        }
    }

    /// Changes an order, whose digest is updated at the end of the entry. It also clears `kept_unpaid`, the mark that keeps an unpaid order
    /// out of the archive, so that the next eviction evaluates the changed order.
    pub(crate) fn change_order(&mut self, ix: OrderSlot, change: impl FnOnce(&mut Order)) {
        self.undo.push(|| Undo::Order(ix, self.orders.get(ix).clone()));
        self.orders.change(ix, |order| {
            if order.kept_unpaid().is_some() {
                order.tagged.rare.kept_unpaid = None;
            }
            change(order);
        });
    }

    pub(crate) fn change_order_tags(&mut self, ix: OrderSlot, change: impl FnOnce(&mut OrderTags)) {
        self.change_order(ix, |order| change(&mut order.tagged));
    }

    /// The ids, after any merges, of the items that an order has, that an edit has removed from it, or that were packed as substitutes.
    pub(crate) fn items_of_order(&self, ix: OrderSlot) -> BTreeSet<&ItemId> {
        let order = self.orders.get(ix);
        let lines = self.holds.get(self.hold_of(ix)).lines.iter();
        let current = lines.map(|line| self.items.text(self.rows.get(line.row).item));
        let removed = order.progress().edits.iter().flat_map(|edit| &edit.removed).map(|line| &line.item);
        let substitutes = order.tagged.rare.late_substitutes.iter().map(|(packed, _)| packed);
        set_of(current.chain(removed).chain(substitutes).map(|item| self.final_id(item)))
    }

    /// Increments the order's version, which conditional requests compare. Orders have none before model version 8.
    pub(crate) fn raise_version(&mut self, ix: OrderSlot) {
        if self.rules().order_versions {
            self.undo.push(|| Undo::Order(ix, self.orders.get(ix).clone()));
            self.orders.increment_version(ix);
        }
    }

    /// Updates the order's entries in the per-row queues that decide which order gets scarce stock first.
    pub(crate) fn index_claims(&mut self, ix: OrderSlot) {
        let order = self.orders.get(ix);
        let claims = self.claims_of(order, self.holds.get(self.hold_of(ix)));
        self.claims.set(ix, claims);
    }

    /// The order whose current hold is in slot `ix`.
    pub(crate) fn order_with_hold(&self, ix: HoldSlot) -> Option<OrderSlot> {
        let hold = self.holds.get(ix);
        self.orders.find(hold.order.filter(|_| hold.is_retained_by_order())?)
    }

    /// Recognises the retry of a command that adds `part` to an order, such as a fulfillment or a refund.
    pub(crate) fn retry_of_part(&self, ix: OrderSlot, part: OrderPart, request: &impl Content) -> Retry {
        let Some((content, seq)) = self.orders.get(ix).part(&part) else { return Ok(None) };
        retry_or(self.has_content(content, request), ix, seq.0, Refusal::PartExists { part })
    }
}
