//! A deferred order after payment: its units are committed, and each is then either fulfilled or cancelled with a refund.
//!
//! The order's hold has the quantities: `reserved` is open, `confirmed` is fulfilled and `released` is cancelled.

use crate::commands::prelude::*;
use crate::{Fulfillment, FulfillmentId, HoldStatus, MAX_RECORDED_LINES};

impl Inventory {
    /// Commits the units of an open hold: it loses its deadline, and they stay on hand and reserved.
    pub(crate) fn commit(&mut self, step: &mut Step, by: Attribution<'_>, ix: HoldSlot) {
        let hold = self.holds.get(ix);
        debug_assert!(
            hold.order.is_some() && hold.ended_by.is_none(),
            "only the open hold of an order is committed"
        );
        debug_assert_eq!(hold.kind, HoldKind::Reservation, "units are committed once");
        let cause = Cause::Hold { hold: hold.id, expires_at: None, order: hold.order };
        let open: Vec<(RowSlot, u64)> = hold.reserved_lines().collect();
        for (row, qty) in open {
            let row = self.revive_row_if_removed(step, by, row);
            self.book(step, by, row, (MovementKind::Committed, signed(qty), cause.clone()));
        }
        let last_seq = self.clock.last_seq.0;
        self.change_hold(ix, |hold| {
            (hold.kind, hold.deadline, hold.last_seq) = (HoldKind::Committed, None.into(), last_seq);
        });
    }

    /// Hands over open units of a deferred order: books them as sold, records the fulfillment, and ends the order if none stay open.
    pub(crate) fn fulfil(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request @ FulfilRequest { id, lines, taking, .. }: FulfilRequest<'_>,
        conditions: Conditions,
    ) -> Decision {
        let earlier = self.orders.get(ix).fulfillments();
        let part = OrderPart::Fulfillment(id.clone());
        self.check_awaits_fulfillment(ix)?;
        self.check_conditions(conditions, self.hold_of(ix), lines)?;
        let merged = lines.map(merge_lines).transpose()?;
        let content = self.content(&request);
        // A reversed fulfillment keeps its place in the list.
        let recorded = earlier.iter().map(|known| known.lines.len().max(1)).sum();
        let lines = self.open_units(ix, merged.as_deref(), recorded)?;
        self.sell_parts(step, by, self.hold_of(ix), merged.as_deref(), taking)?;
        let seq = self.clock.last_seq.next();
        let fulfillment = Fulfillment { id: id.clone(), lines: lines.clone(), seq, content };
        self.change_order(ix, |order| order.detail.get_or_insert_default().fulfillments.push(fulfillment));
        self.end_if_settled(ix, seq);
        let detail = OrderEventDetail { part, lines: lines.clone() };
        self.emit_part_event(step, by, ix, OrderEventKind::Fulfilled, detail, None);
        self.update_picks(step, by, ix, &lines);
        Ok(Success::applied(ix))
    }

    pub(crate) fn check_awaits_fulfillment(&self, ix: OrderSlot) -> Result<(), Refusal> {
        let order = self.orders.get(ix);
        if order.awaits_fulfillment() { Ok(()) } else { Err(order.conflict()) }
    }

    /// Returns the `requested` open units of order `ix` as lines, or all of them for `None`. Refuses a request that exceeds them, or that
    /// would overflow the history list which already has `recorded` lines.
    pub(super) fn open_units(
        &self,
        ix: OrderSlot,
        requested: Option<&[MergedLine<'_>]>,
        recorded: usize,
    ) -> Result<Vec<Line>, Refusal> {
        let parts = self.parts(self.hold_of(ix), requested, |line| line.reserved);
        let parts = parts.map_err(|refusal| match refusal {
            Refusal::ExceedsHold { lines, omitted, .. } => Refusal::ExceedsOrder { lines, omitted },
            other => other,
        })?;
        // A request for all open units is exempt, so that an order with a full history can still end.
        if requested.is_some() && (recorded + parts.len()) as u64 > MAX_RECORDED_LINES {
            return Err(Refusal::OrderHistoryFull);
        }
        let lines = parts.iter().map(|part| {
            let RowKey { store, item } = self.row_key(part.row);
            Line { store, item, qty: Quantity::new(part.qty).expect("a part of a line is a quantity") }
        });
        Ok(lines.collect())
    }

    /// Ends the order if it has no open units. `seq` is the event that will record the change.
    pub(super) fn end_if_settled(&mut self, ix: OrderSlot, seq: Seq) {
        debug_assert!(self.orders.get(ix).awaits_fulfillment(), "an order ends once");
        let status = match self.holds.get(self.hold_of(ix)).status() {
            HoldStatus::Held => return,
            HoldStatus::Confirmed => OrderStatus::Fulfilled,
            HoldStatus::Released | HoldStatus::Expired => OrderStatus::Cancelled,
        };
        let now = self.clock.now;
        self.change_order(ix, |order| order.set_status(status, now, seq));
    }
}

#[derive(Clone, Copy)]
pub struct FulfilRequest<'a> {
    pub id: &'a FulfillmentId,
    pub lines: Option<&'a [Line]>,
    pub taking: Taking,
    pub sent_hash: SentHash,
}

impl Content for FulfilRequest<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&self.lines.map(|lines| order.of(lines)))
    }
}
