//! Payments that have brought no money after all, as when a capture fails or an authorization lapses.
//!
//! An order of which nothing has left awaits payment again. Any other has a payment due, and its remaining units stay in their stores
//! until it is paid or committed. Holdfast has no prices, so the order is unpaid even if only a deposit was revoked.

use crate::USUAL_TTL_MS;
use crate::commands::holds::deadlines::NewDeadline;
use crate::commands::prelude::*;
use crate::commands::refunds::sharing::may_be_nonzero;
use crate::tables::orders::held::RefundHold;

/// The reason on the movements that turn committed units into reserved ones.
const PAYMENT_REVOKED: &str = "the order's payment was revoked";

impl Inventory {
    /// Records that payment `id` has brought no money. Withdraws its unpaid refunds, raises a notice if one was already paid, and makes the
    /// order unpaid if the payment was accepted. An unknown payment is recorded too, because reports arrive in any order.
    pub(super) fn revoke_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
    ) {
        let order = self.orders.get(ix);
        let whole = Owed::Payment(id.clone());
        let known = order.payment(id).map(|known| known.payment.clone());
        let state = known.as_ref().map(|known| known.state);
        let mut paid = order.refunds().iter().filter(|refund| refund.payment == *id && !refund.is_due());
        // An uncaptured payment that is `Refunded` was only voided, so no money has left the shop.
        let was_paid_back = state == Some(PaymentState::Refunded) && !order.is_uncaptured(id);
        if was_paid_back || paid.any(|refund| may_be_nonzero(refund.amount)) {
            self.notify_of_needless_refund(step, ix);
        }
        let refunds = order.unpaid_refunds(id);
        for owed in refunds.iter().chain([&whole]) {
            self.withdraw_if_payable(step, by, ix, owed);
        }
        // Remove the payment from every list that assumes it has brought money, and store it as failed.
        let failed = Payment { id: id.clone(), state: PaymentState::Failed, amount: None };
        let seq = self.clock.last_seq.next();
        self.change_and_renew_order(ix, |order| {
            refunds.iter().for_each(|owed| order.set_hold(owed, Some(RefundHold::Revoked)));
            order.set_hold(&whole, None);
            order.set_key(&whole, None);
            order.tagged.withdrawn.retain(|owed| *owed != whole && !refunds.contains(owed));
            order.tagged.rests_owed.retain(|known| known != id);
            if order.progress().charged_back.contains(id) {
                order.progress_mut().charged_back.retain(|known| known != id);
            }
            let rare = &mut *order.tagged.rare;
            rare.uncaptured.retain(|known| known != id);
            rare.authorized_amounts.retain(|known| known != id);
            rare.refund_causes.retain(|(known, _)| known != id);
            rare.revoked.push(id.clone());
            order.upsert_payment(failed.clone(), seq);
        });
        if state == Some(PaymentState::Accepted) {
            self.make_unpaid(step, by, ix);
        }
        let payment = known.unwrap_or(failed);
        self.emit_order_event(step, by, ix, OrderEventKind::PaymentRevoked, Some(&payment));
    }

    /// Reverts an order after an accepted payment was revoked. An order that awaits fulfillment returns to `Placed` with a new deadline if
    /// nothing has left, and otherwise to `Committed` with its open units withheld. The caller must emit the event next.
    fn make_unpaid(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::RevokedOrderStaysPaid) {
            return;
        }
        let (order, hold) = (self.orders.get(ix), self.hold_of(ix));
        let has_left = self.holds.get(hold).lines.iter().any(|line| line.confirmed > 0)
            || !order.tagged.rare.uncovered.is_empty()
            || order.returns().iter().any(|part| !part.lines.is_empty());
        let default_ms =
            Some(self.config.retention.unpaid_order_ms).filter(|&ms| ms > 0).unwrap_or(USUAL_TTL_MS);
        let at = Some(self.clock.now.plus(default_ms.min(self.config.max_ttl_ms)));
        let deadline = NewDeadline { at, is_default: true };
        let status = match order.status {
            OrderStatus::Placed => {
                // A deposit removes the default deadline, so revoking the last one restores it.
                if order.accepted().next().is_none() && self.holds.get(hold).terms.has_default_deadline {
                    self.set_deadline(step, by, hold, deadline);
                }
                return;
            }
            _ if !order.awaits_fulfillment() => order.status,
            _ if has_left => OrderStatus::Committed,
            _ => {
                self.uncommit(step, by, hold, deadline);
                OrderStatus::Placed
            }
        };
        let seq = self.clock.last_seq.next();
        self.change_order(ix, |order| {
            // The other final payments become deposits: they count towards the price, and are refunded if the order ends unpaid.
            let finals = order.final_payments().map(|payment| payment.id.clone());
            let finals = Vec::from_iter(finals.filter(|_| !order.is_cancelled_or_expired()));
            order.progress_mut().deposits.extend_from_slice(&finals);
            order.tagged.rare.former_finals.extend(finals);
            if order.is_deferred() && !order.is_paid() {
                order.extension.get_or_insert_default().paid_at = None;
            }
            if status == OrderStatus::Placed {
                let progress = order.progress_mut();
                (progress.committed_at, progress.picks, progress.ready) = Default::default();
            }
            order.tagged.rare.is_withheld = matches!(status, OrderStatus::Committed | OrderStatus::Fulfilled);
            if status != order.status {
                (order.status, order.status_seq) = (status, seq.0);
            }
        });
    }

    /// Turns the committed units of a hold into reserved ones that expire.
    fn uncommit(&mut self, step: &mut Step, by: Attribution<'_>, ix: HoldSlot, deadline: NewDeadline) {
        let reason = Reason::new(PAYMENT_REVOKED).ok();
        let by = Attribution { reason: reason.as_ref(), ..by };
        let hold = self.holds.get(ix);
        let committed = self.cause_of_hold(ix);
        let reserved = Cause::Hold { hold: hold.id, expires_at: deadline.at, order: hold.order };
        for (row, qty) in Vec::from_iter(hold.reserved_lines()) {
            // The release may lower the row's pre-ordered units, so the new reservation restores them.
            let preordered = self.extras.get(row).preordered;
            let release = (MovementKind::Released, committed.clone(), HoldKind::Committed);
            self.unreserve(step, by, row, qty, release);
            let row = self.revive_row_if_removed(step, by, row);
            let reservation = (MovementKind::Reserved, signed(qty), reserved.clone());
            self.book_with(step, by, row, reservation, |_, extra| extra.preordered = preordered);
        }
        let last_seq = self.clock.last_seq.0;
        self.change_hold(ix, |hold| {
            (hold.kind, hold.deadline, hold.last_seq) = (HoldKind::Reservation, deadline.at.into(), last_seq);
            hold.terms.has_default_deadline = deadline.is_default;
        });
    }
}
