//! The part of a ledger replay that does not concern stock rows: the sequence, open holds, orders, refunds and shortfalls. Its size
//! depends on the work that is open, not on the length of the ledger.

use std::collections::{BTreeMap, BTreeSet};

use xxhash_rust::xxh3::xxh3_128_with_seed;

use crate::types::orders::held::{REFUND_AWAITS_CAPTURE, REFUND_DISMISSED, REFUND_HELD};
use crate::{
    Cause, HoldId, ItemId, Movement, MovementKind, OrderEvent, OrderEventKind, OrderId, OrderPart,
    OrderStatus, PaymentId, Record, RefundId, Seq, Violation,
};

/// Whether `event` has a detail, but no goods in it.
fn has_no_lines(event: &OrderEvent) -> bool {
    event.detail.as_ref().is_some_and(|detail| detail.lines.is_empty())
}

/// The work that is open according to the records replayed so far.
#[derive(Default)]
pub(super) struct OpenWork {
    pub first: Seq,
    pub last_seq: Seq,
    /// The hold that the first record concerns.
    pub first_hold: Option<HoldId>,
    /// The quantity that each hold line still reserves. A line that predates the ledger is missing until a movement states it.
    pub open: BTreeMap<LineKey, u64>,
    /// The total shortfall of each item's transfers since the start of the ledger.
    pub shortfalls: BTreeMap<ItemId, u64>,
    /// Orders that await payment.
    pub placed: BTreeSet<OrderId>,
    /// Payments for which a refund is due.
    pub due: BTreeSet<(OrderId, PaymentId)>,
    /// Paid orders that have committed units.
    committed: BTreeSet<OrderId>,
    /// Refunds that are due for cancelled units.
    pub due_for_lines: BTreeSet<(OrderId, RefundId)>,
    /// The refunds that were paid without having been due. The state must have recorded each as paid from the start.
    pub never_due: BTreeSet<(OrderId, RefundId)>,
    /// The refunds that were withdrawn, and may yet turn out to be paid.
    withdrawn: BTreeSet<(OrderId, PaymentId, Option<RefundId>)>,
}

/// Identifies a hold line by a 96-bit hash of its hold id and row slot, which takes 12 bytes instead of 20.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LineKey([u32; 3]);

impl LineKey {
    #[expect(clippy::cast_possible_truncation, reason = "splits a hash into words")]
    pub fn of(hold: HoldId, slot: u32) -> Self {
        let hash = xxh3_128_with_seed(hold.uuid().as_bytes(), slot.into());
        Self([0, 32, 64].map(|shift| (hash >> shift) as u32))
    }
}

impl OpenWork {
    pub fn starting_at(first: Seq) -> Self {
        Self { first, last_seq: Seq(first.0.saturating_sub(1)), ..Self::default() }
    }

    pub fn is_trimmed(&self) -> bool {
        self.first != Seq(1)
    }

    /// Applies the next record. `replay_row` applies a movement to its row, and returns the row's slot.
    pub fn apply(
        &mut self,
        record: &Record,
        replay_row: impl FnOnce(&Movement) -> Result<u32, String>,
    ) -> Result<(), Violation> {
        let seq = record.seq();
        let fault = |detail: String| Violation { invariant: 4, detail: format!("record {seq}: {detail}") };
        if seq != self.last_seq.next() {
            return Err(fault(format!("out of sequence after record {}", self.last_seq)));
        }
        match record {
            Record::Movement(movement) => {
                replay_row(movement).and_then(|slot| self.replay_movement(movement, slot))
            }
            Record::Order(event) => self.replay_order(event),
        }
        .map_err(fault)?;
        self.last_seq = seq;
        Ok(())
    }

    /// Updates the open hold lines, the orders with committed units and the transfer shortfalls for a movement on the row in `slot`.
    fn replay_movement(&mut self, movement: &Movement, slot: u32) -> Result<(), String> {
        self.replay_hold(movement, slot)?;
        if let (MovementKind::Committed | MovementKind::Reversed, Cause::Hold { order: Some(order), .. }) =
            (movement.kind, &movement.cause)
        {
            self.committed.insert(*order);
        }
        if movement.kind == MovementKind::Shortfall {
            let sum = self.shortfalls.entry(movement.item.clone()).or_default();
            // Goods can turn up whose loss was trimmed, or was booked under an item that has been merged since.
            *sum = sum.saturating_add_signed(movement.qty);
        }
        Ok(())
    }

    /// Validates an order event, and tracks whether the order awaits payment and which refunds are due.
    fn replay_order(&mut self, event: &OrderEvent) -> Result<(), String> {
        if !self.is_valid_transition(event) {
            return Err(format!(
                "event {:?} with status {:?} is not a valid transition",
                event.kind, event.status
            ));
        }
        let is_placed = event.status == OrderStatus::Placed;
        if is_placed {
            self.placed.insert(event.order);
        } else {
            self.placed.remove(&event.order);
        }
        let is_open = matches!(event.status, OrderStatus::Paid | OrderStatus::Committed);
        let is_unpaid_again = is_placed && event.kind == OrderEventKind::PaymentRevoked;
        if !is_open && (event.detail.is_some() || is_unpaid_again) {
            self.committed.remove(&event.order);
        }
        self.replay_refund(event)
    }

    /// Whether `event`, with the status that it leaves, can follow the order's earlier events. In a trimmed ledger those may be missing, so
    /// any order may have been placed or committed.
    fn is_valid_transition(&self, event: &OrderEvent) -> bool {
        let is_placed = event.status == OrderStatus::Placed;
        let may_be_placed = self.placed.contains(&event.order) || self.first > Seq(1);
        let may_be_committed = self.committed.contains(&event.order) || self.first > Seq(1);
        let is_open = matches!(event.status, OrderStatus::Paid | OrderStatus::Committed);
        match event.kind {
            // An expired order can be committed, and so can one that is withheld.
            OrderEventKind::Committed => event.status == OrderStatus::Committed && may_be_committed,
            OrderEventKind::PaymentRevoked if is_placed => may_be_placed || may_be_committed,
            OrderEventKind::Picked | OrderEventKind::Ready => is_open && may_be_committed,
            OrderEventKind::Edited if is_placed => may_be_placed,
            OrderEventKind::Edited => is_open && may_be_committed,
            // A refund without lines can become due in any state.
            OrderEventKind::LinesCancelled if has_no_lines(event) => !is_placed || may_be_placed,
            // A withdrawn refund becomes due again with its lines.
            OrderEventKind::LinesCancelled if self.was_withdrawn(event) => true,
            OrderEventKind::LinesCancelled if is_placed => event.payment.is_some() && self.is_trimmed(),
            // Another reporter has booked the units.
            OrderEventKind::Fulfilled if has_no_lines(event) => !is_placed,
            OrderEventKind::Placed => is_placed && !self.placed.contains(&event.order),
            OrderEventKind::LinesReplaced if is_open => may_be_committed,
            // A late payment has reserved the goods in other stores.
            OrderEventKind::LinesReplaced if event.status == OrderStatus::Expired => {
                !self.placed.contains(&event.order)
            }
            OrderEventKind::LinesReplaced => is_placed && may_be_placed,
            OrderEventKind::Fulfilled | OrderEventKind::LinesCancelled => !is_placed && may_be_committed,
            OrderEventKind::Returned => !is_placed,
            OrderEventKind::Reversed => match event.detail.as_ref().map(|detail| &detail.part) {
                Some(OrderPart::Fulfillment(_)) => is_open && may_be_committed,
                Some(OrderPart::Return(_)) => !is_placed,
                Some(OrderPart::Refund(_) | OrderPart::Edit(_) | OrderPart::Picks) | None => false,
            },
            OrderEventKind::CancelledAfterExpiry => {
                let was_open = self.placed.contains(&event.order) || self.committed.contains(&event.order);
                event.status == OrderStatus::Cancelled && !was_open
            }
            // An expired order can still be paid, and a committed one after its fulfillment.
            OrderEventKind::Paid => matches!(event.status, OrderStatus::Paid | OrderStatus::Fulfilled),
            OrderEventKind::Cancelled => {
                event.status == OrderStatus::Cancelled && (may_be_placed || may_be_committed)
            }
            OrderEventKind::Expired => event.status == OrderStatus::Expired && may_be_placed,
            OrderEventKind::PaymentFailed
            | OrderEventKind::PaymentAuthorized
            | OrderEventKind::PaymentRevoked
            | OrderEventKind::RefundFailed
            | OrderEventKind::PartlyPaid
            | OrderEventKind::RefundDue
            | OrderEventKind::LinesRefunded
            | OrderEventKind::ChargedBack
            | OrderEventKind::RefundWithdrawn
            | OrderEventKind::Refunded => {
                self.first > Seq(1) || self.placed.contains(&event.order) == is_placed
            }
        }
    }

    /// Whether the refund that `event` names was withdrawn earlier in the ledger.
    fn was_withdrawn(&self, event: &OrderEvent) -> bool {
        let part = event.detail.as_ref().map(|detail| &detail.part);
        let (Some(payment), Some(OrderPart::Refund(refund))) = (&event.payment, part) else { return false };
        self.withdrawn.contains(&(event.order, payment.clone(), Some(refund.clone())))
    }

    /// Updates the sets of due and withdrawn refunds. Fails if `event` contradicts them, as when a refund becomes due twice.
    fn replay_refund(&mut self, event: &OrderEvent) -> Result<(), String> {
        // A refund is either of a whole payment, which `due` identifies, or has an id of its own, which `for_lines` has.
        let due = event.payment.clone().map(|payment| (event.order, payment));
        let for_lines = match event.detail.as_ref().map(|detail| &detail.part) {
            Some(OrderPart::Refund(refund)) => Some((event.order, refund.clone())),
            Some(
                OrderPart::Fulfillment(_) | OrderPart::Return(_) | OrderPart::Edit(_) | OrderPart::Picks,
            )
            | None => None,
        };
        let refund_key = |(order, payment): &(OrderId, PaymentId)| {
            (*order, payment.clone(), for_lines.clone().map(|(_, id)| id))
        };
        let is_possible = match (event.kind, due) {
            (OrderEventKind::RefundFailed, Some(due)) => {
                self.withdrawn.insert(refund_key(&due));
                match &for_lines {
                    Some(due) => _ = self.due_for_lines.remove(due) | self.never_due.remove(due),
                    None => _ = self.due.remove(&due),
                }
                true
            }
            (OrderEventKind::RefundWithdrawn, Some(due)) => {
                let was_held = !self.withdrawn.insert(refund_key(&due));
                let has_reason = |reason| event.reason.as_ref().is_some_and(|given| given.as_str() == reason);
                let was_due = match &for_lines {
                    Some(due) => self.due_for_lines.remove(due),
                    None => self.due.remove(&due),
                };
                // A refund that is held or awaits a capture can be withdrawn without having been due, and a held one again when dismissed.
                was_due
                    || has_reason(REFUND_HELD)
                    || has_reason(REFUND_AWAITS_CAPTURE)
                    || (was_held && has_reason(REFUND_DISMISSED))
                    || self.first > Seq(1)
            }
            (OrderEventKind::LinesRefunded | OrderEventKind::Refunded, Some(due))
                if self.withdrawn.remove(&refund_key(&due)) =>
            {
                true
            }
            (OrderEventKind::LinesCancelled, Some(due)) => {
                self.withdrawn.remove(&refund_key(&due));
                for_lines.is_some_and(|due| self.due_for_lines.insert(due))
            }
            (OrderEventKind::LinesRefunded, Some(_)) => {
                // A refund without lines may be recorded as paid without ever having been due.
                for_lines.is_some_and(|due| {
                    self.due_for_lines.remove(&due)
                        || self.first > Seq(1)
                        || (has_no_lines(event) && self.never_due.insert(due))
                })
            }
            (OrderEventKind::RefundDue, Some(due)) => {
                self.withdrawn.remove(&refund_key(&due));
                self.due.insert(due)
            }
            (OrderEventKind::Refunded, Some(due)) => self.due.remove(&due) || self.first > Seq(1),
            (
                OrderEventKind::Paid
                | OrderEventKind::PartlyPaid
                | OrderEventKind::PaymentFailed
                | OrderEventKind::PaymentAuthorized
                | OrderEventKind::PaymentRevoked
                | OrderEventKind::Committed
                | OrderEventKind::ChargedBack,
                Some(_),
            ) => true,
            (
                OrderEventKind::Placed
                | OrderEventKind::Committed
                | OrderEventKind::Edited
                | OrderEventKind::Picked
                | OrderEventKind::Ready
                | OrderEventKind::LinesCancelled
                | OrderEventKind::LinesReplaced
                | OrderEventKind::Cancelled
                | OrderEventKind::Expired
                | OrderEventKind::Fulfilled
                | OrderEventKind::Returned
                | OrderEventKind::Reversed
                | OrderEventKind::CancelledAfterExpiry,
                None,
            ) => true,
            _ => false,
        };
        if is_possible {
            Ok(())
        } else {
            Err("the event is inconsistent with the payment's refund state".to_owned())
        }
    }

    /// Updates the quantity that the movement's hold still reserves on the row in `slot`.
    fn replay_hold(&mut self, movement: &Movement, slot: u32) -> Result<(), String> {
        let Cause::Hold { hold, .. } = movement.cause else { return Ok(()) };
        if movement.seq == self.first {
            self.first_hold = Some(hold);
        }
        let (key, qty) = (LineKey::of(hold, slot), movement.qty.unsigned_abs());
        let reserved = match (movement.kind, self.open.get(&key).copied()) {
            // A line is reserved on creation or on reacquisition. In both cases nothing of it is open beforehand.
            (MovementKind::Reserved | MovementKind::Blocked, None) => qty,
            (MovementKind::Extended | MovementKind::Committed, Some(open)) if open != qty => {
                return Err(format!(
                    "it extends a different quantity than the {open} that the hold reserves"
                ));
            }
            (MovementKind::Extended | MovementKind::Committed, None) if !self.is_trimmed() => {
                return Err("it extends a hold that reserves nothing".to_owned());
            }
            (MovementKind::Extended | MovementKind::Committed, _) => qty,
            (
                MovementKind::Confirmed
                | MovementKind::Released
                | MovementKind::Expired
                | MovementKind::WrittenOff,
                open,
            ) => {
                // The line was reserved before the ledger begins, so what remains of it is unknown.
                if open.is_none() && self.is_trimmed() {
                    return Ok(());
                }
                open.and_then(|open| open.checked_sub(qty))
                    .ok_or("it ends more units than the hold reserves")?
            }
            (MovementKind::Reversed, open) => {
                let Some(reopened) = movement.reversal().and_then(|reversal| reversal.reopened) else {
                    return Ok(());
                };
                if (open.is_some() || !self.is_trimmed())
                    && open.unwrap_or(0).checked_add(qty) != Some(reopened)
                {
                    return Err("it reopens a different quantity than it reverses".to_owned());
                }
                reopened
            }
            _ => return Err("the hold reserves more than it was granted".to_owned()),
        };
        if reserved == 0 {
            self.open.remove(&key);
        } else {
            self.open.insert(key, reserved);
        }
        Ok(())
    }
}
