//! The table of orders: those that await payment or fulfillment, and ended ones until their retention window is over.
//!
//! The order and expiry commands change it. This file has the stored order. [`accounts`] defines the terms for its money.

pub mod accounts;
pub mod attempts;
pub mod claims;
pub mod held;
pub mod rare;
mod table;
mod unpaid;

use std::sync::LazyLock;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use self::rare::Rare;
pub use self::table::Orders;
use super::catalog::Components;
use super::digest::DigestInput;
use super::{DigestKind, Hold, RowSlot, digest};
use crate::codec::tagged::tagged;
use crate::collections::slab::Identified;
use crate::types::stores::reporter::PackedReports;
use crate::version::Rules;
use crate::{
    Amount, ClusterTime, Fulfillment, FulfillmentMode, HoldId, ItemId, Line, OrderDetail, OrderId, OrderPart,
    OrderProgress, OrderStatus, Owed, Payment, PaymentId, PaymentState, Reference, Refund, RefundId,
    RefundKey, Refusal, Return, Seq, StoreId, UtcMillis,
};

/// A payment and the sequence number of its most recent event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderPayment {
    pub payment: Payment,
    pub seq: u64,
}

/// A stored order. Its owner, lines and deadline are stored in its hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    pub id: OrderId,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub content: u64,
    pub reference: Option<Reference>,
    /// The order's current hold, which is retained as long as the order.
    pub hold: HoldId,
    pub status: OrderStatus,
    /// Payments in the order in which they were first reported.
    pub payments: Vec<OrderPayment>,
    /// The sequence number of the `Placed` event. It is unique, so it gives the creation order.
    pub made_seq: u64,
    /// The sequence number of the event that set the current status.
    pub status_seq: u64,
    /// The start of the order's retention window, or `None` while it awaits payment or fulfillment.
    pub ended_at: Option<ClusterTime>,
    /// `None` for an immediate order without returns. A snapshot stores this apart from the order, whose encoding predates it.
    #[serde(skip)]
    pub detail: Option<Box<OrderDetail>>,
    /// Stored apart in the same way.
    #[serde(skip)]
    pub extension: Option<Box<OrderExtension>>,
    #[serde(skip)]
    pub tagged: OrderTags,
}

/// The fields that an order gains in model version 7.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderExtension {
    /// Every request that replaced the order's lines. A replaced hold cannot identify a retry: retention may drop it while the order
    /// is open, and a request that changes nothing creates none.
    pub replacements: Vec<Replacement>,
    pub refund_keys: Vec<RefundKey>,
    /// The hash of a request that cancelled the order before payment, if it had a refund id or an amount. No refund records it.
    pub cancellation: Option<u64>,
    pub created_at: Option<UtcMillis>,
    pub paid_at: Option<UtcMillis>,
    /// The order's place in the queues for its rows' goods: the sequence number at which it claimed them.
    pub place: Option<u64>,
    /// The rows that the order claimed later, or on which holds without an order are ahead of it. Sorted by row.
    pub row_places: Vec<RowPlace>,
    pub progress: Option<Box<OrderProgress>>,
}

tagged! {
    /// The fields of a stored order from model version 8 on.
    pub struct OrderTags {
        /// One less than the order's version.
        1 => pub changes: u64,
        /// The refunds that were due when their payment was charged back, and have not been paid.
        2 => pub withdrawn: Vec<Owed>,
        /// The payments whose rest goes back once their refunds without an amount are paid.
        3 => pub rests_owed: Vec<PaymentId>,
        /// The kits as they were ordered.
        4 => pub kits: Vec<(ItemId, Components)>,
        /// Whether a hand-over was taken back after its units had been returned.
        5 => pub has_early_returns: bool,
        /// Whether paid units were cancelled without an amount. Their refund does not show that once it has been given one.
        6 => pub was_unpriced: bool,
        /// Whether the order may be rerouted and has recorded `kits` since it was placed, so that its other lines are loose items.
        7 => pub records_all_kits: bool,
        /// What stores have packed in place of ordered units, if the order may be rerouted. Those goods stay even without a pick.
        8 => pub substitutes: Vec<Line>,
        /// The reports of its hand-overs and returns.
        9 => pub reports: PackedReports,
        10 => pub rare: Rare,
    }
}

/// Where an order stands in the queue for one row's goods.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowPlace {
    pub row: RowSlot,
    /// The sequence number at which the order claimed the goods. No two orders have the same on one row.
    pub place: u64,
    /// If the order had to wait then, the units that holds without an order reserved.
    pub holds_ahead: u64,
}

/// A request that replaced an order's lines, with the sequence number of its reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replacement {
    pub hold: HoldId,
    pub content: u64,
    pub seq: Seq,
}

impl Identified for Order {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl Order {
    pub fn payment(&self, id: &PaymentId) -> Option<&OrderPayment> {
        self.payments.iter().find(|known| known.payment.id == *id)
    }

    /// Ends the order with `status` at time `now`. `seq` is the event that records the change.
    pub fn set_status(&mut self, status: OrderStatus, now: ClusterTime, seq: Seq) {
        self.status = status;
        self.status_seq = seq.0;
        self.ended_at = Some(now);
    }

    /// Adds a payment, or replaces the one with the same id.
    pub fn upsert_payment(&mut self, payment: Payment, seq: Seq) {
        let kept = OrderPayment { payment, seq: seq.0 };
        match self.payments.iter_mut().find(|known| known.payment.id == kept.payment.id) {
            Some(known) => *known = kept,
            None => self.payments.push(kept),
        }
    }

    /// Builds the public view of the order from that of its hold.
    pub fn view(&self, hold: crate::HoldView, rules: Rules) -> crate::OrderView {
        let mut payments: Vec<Payment> = self.payments.iter().map(|known| known.payment.clone()).collect();
        let mut detail = self.detail.clone();
        if let Some(extension) = &self.extension {
            let shown = detail.get_or_insert_default();
            shown.refund_keys.clone_from(&extension.refund_keys);
            shown.progress.clone_from(&extension.progress);
            (shown.created_at, shown.paid_at) = (extension.created_at, extension.paid_at);
        }
        if rules.order_versions {
            let shown = detail.get_or_insert_default();
            shown.tagged.version = Some(self.version());
            self.add_rare_fields_to_view(shown);
            self.add_accounts_to_view(&mut payments, shown);
            if rules.refunds_follow_provider {
                shown.tagged.replaced_refunds = self.replaced_refunds();
            }
        }
        let reference = self.reference.clone();
        crate::OrderView { order: self.id, status: self.status, reference, hold, payments, detail }
    }

    fn add_rare_fields_to_view(&self, shown: &mut OrderDetail) {
        let rare = &self.tagged.rare;
        shown.tagged.reported.clone_from(&rare.reported);
        shown.tagged.refund_causes.clone_from(&rare.refund_causes);
        shown.tagged.weights.clone_from(&rare.weights);
        shown.tagged.uncaptured.clone_from(&rare.uncaptured);
        shown.tagged.revoked.clone_from(&rare.revoked);
        shown.tagged.is_withheld = rare.is_withheld && self.awaits_fulfillment();
        shown.tagged.lacks_payment = !rare.revoked.is_empty() && !self.is_captured();
        // Only the view hides the time. A stored immediate order keeps it, because that is when its goods were sold.
        shown.paid_at.take_if(|_| shown.tagged.lacks_payment);
    }

    /// The number of payments in `state`.
    pub fn count(&self, state: PaymentState) -> usize {
        self.payments.iter().filter(|known| known.payment.state == state).count()
    }

    pub const fn version(&self) -> u64 {
        self.tagged.changes + 1
    }

    /// Whether any refund or whole payment has yet to be paid back, not counting those that are withdrawn or suspended.
    pub fn is_refund_due(&self) -> bool {
        let due = self.refunds().iter().filter(|refund| refund.is_due()).count();
        self.count(PaymentState::RefundDue) + due > self.tagged.withdrawn.len() + self.suspended_count()
    }

    /// Whether the shop must pay a refund now. While the order stands, a refund of an uncaptured payment waits for the capture.
    pub fn has_refund_to_pay(&self) -> bool {
        if !self.is_refund_due() {
            return false;
        }
        let may_await_capture = !self.is_cancelled_or_expired() && !self.tagged.rare.uncaptured.is_empty();
        if !may_await_capture {
            return true;
        }
        let due = self.refunds().iter().filter(|refund| refund.is_due());
        let captured = due.filter(|refund| !self.is_uncaptured(&refund.payment));
        let refunds = captured.map(|refund| Owed::Refund(refund.id.clone()));
        let payments = self.payments.iter().map(|known| Owed::Payment(known.payment.id.clone()));
        payments.chain(refunds).any(|owed| self.is_payable(&owed))
    }

    pub const fn is_cancelled_or_expired(&self) -> bool {
        matches!(self.status, OrderStatus::Cancelled | OrderStatus::Expired)
    }

    /// Whether the order's goods stay on hand until they are fulfilled, instead of being sold at payment.
    pub fn is_deferred(&self) -> bool {
        self.detail.as_ref().is_some_and(|detail| detail.fulfillment == FulfillmentMode::Deferred)
    }

    /// Whether the order is committed, or paid and deferred, so that its goods are reserved and wait to be handed over.
    pub fn awaits_fulfillment(&self) -> bool {
        self.status == OrderStatus::Committed || (self.status == OrderStatus::Paid && self.is_deferred())
    }

    /// Whether a store may hand the goods over: the order awaits fulfillment, and is not withheld because of a revoked payment.
    pub fn is_cleared_to_leave(&self) -> bool {
        self.awaits_fulfillment() && !self.tagged.rare.is_withheld
    }

    /// Lets the goods leave again after a new payment or a commit. The check avoids allocating the rare fields just to store `false`.
    pub fn clear_to_leave(&mut self) {
        if self.tagged.rare.is_withheld {
            self.tagged.rare.is_withheld = false;
        }
    }

    /// The accepted payments that have not been charged back.
    pub fn refundable(&self) -> impl Iterator<Item = &Payment> {
        self.accepted().filter(|payment| !self.progress().charged_back.contains(&payment.id))
    }

    /// The accepted payments that are not deposits. There is at most one.
    pub fn final_payments(&self) -> impl Iterator<Item = &Payment> {
        self.accepted().filter(|payment| !self.progress().deposits.contains(&payment.id))
    }

    /// The accepted payments, oldest first.
    pub fn accepted(&self) -> impl DoubleEndedIterator<Item = &Payment> {
        let payments = self.payments.iter().map(|known| &known.payment);
        payments.filter(|payment| payment.state == PaymentState::Accepted)
    }

    /// Whether the order has an accepted final payment, which may be only authorized.
    pub fn is_paid(&self) -> bool {
        self.final_payments().next().is_some()
    }

    /// Whether the order has a final payment whose money has arrived.
    pub fn is_captured(&self) -> bool {
        self.final_payments().any(|payment| !self.is_uncaptured(&payment.id))
    }

    pub fn is_uncaptured(&self, payment: &PaymentId) -> bool {
        self.tagged.rare.if_allocated().is_some_and(|rare| rare.uncaptured.contains(payment))
    }

    pub fn is_revoked(&self, payment: &PaymentId) -> bool {
        self.tagged.rare.revoked.contains(payment)
    }

    /// Whether the buyer has goods of this order, whose hold is `hold`, and has not paid for them.
    pub fn is_payment_due(&self, hold: &Hold) -> bool {
        let returned =
            self.returns().iter().flat_map(|part| &part.lines).map(|line| u128::from(line.qty.get()));
        let handed_over = hold.lines.iter().map(|line| u128::from(line.confirmed));
        matches!(self.status, OrderStatus::Committed | OrderStatus::Paid | OrderStatus::Fulfilled)
            && !self.is_captured()
            && handed_over.sum::<u128>() > returned.sum()
    }

    /// If the order stays in memory only because its payment is due: the store that it counts against, and the bytes of its hold.
    pub fn kept_unpaid(&self) -> Option<&(StoreId, u64)> {
        self.tagged.rare.if_allocated()?.kept_unpaid.as_ref()
    }

    pub fn progress(&self) -> &OrderProgress {
        static NONE: LazyLock<OrderProgress> = LazyLock::new(OrderProgress::default);
        self.extension.as_ref().and_then(|extension| extension.progress.as_deref()).unwrap_or_else(|| &NONE)
    }

    pub fn progress_mut(&mut self) -> &mut OrderProgress {
        self.extension.get_or_insert_default().progress.get_or_insert_default()
    }

    pub fn created_at(&self) -> Option<UtcMillis> {
        self.extension.as_ref()?.created_at
    }

    /// The order's place in the queue for the goods of `row`: the entry for that row if there is one, or else the order's general place.
    pub fn place_on(&self, row: RowSlot) -> RowPlace {
        let extension = self.extension.as_deref();
        let rows = extension.map_or(&[][..], |extension| &extension.row_places[..]);
        let place = extension.and_then(|extension| extension.place).unwrap_or(self.made_seq);
        let usual = RowPlace { row, place, holds_ahead: 0 };
        rows.binary_search_by_key(&row, |known| known.row).map_or(usual, |position| rows[position])
    }

    pub fn fulfillments(&self) -> &[Fulfillment] {
        self.detail.as_ref().map_or(&[], |detail| &detail.fulfillments)
    }

    pub fn refunds(&self) -> &[Refund] {
        self.detail.as_ref().map_or(&[], |detail| &detail.refunds)
    }

    pub fn refund(&self, id: &RefundId) -> Option<&Refund> {
        self.refunds().iter().find(|known| known.id == *id)
    }

    pub fn refund_mut(&mut self, id: &RefundId) -> Option<&mut Refund> {
        self.detail.as_mut()?.refunds.iter_mut().find(|known| known.id == *id)
    }

    pub fn payment_mut(&mut self, id: &PaymentId) -> Option<&mut Payment> {
        self.payments.iter_mut().map(|known| &mut known.payment).find(|payment| payment.id == *id)
    }

    /// Restarts the retention window of an ended order at `now`, so that a late change keeps it in memory. An open order is unchanged.
    pub fn renew_retention(&mut self, now: ClusterTime) {
        self.ended_at = self.ended_at.map(|_| now);
    }

    /// The request hash and sequence number of a recorded fulfillment, return, edit or refund, by which a retry is recognised. A refund id
    /// can also name a cancellation that owed nothing.
    pub fn part(&self, part: &OrderPart) -> Option<(u64, Seq)> {
        macro_rules! find {
            ($parts:expr, $id:expr) => {
                $parts.iter().find(|known| known.id == *$id).map(|known| (known.content, known.seq))
            };
        }
        match part {
            OrderPart::Fulfillment(id) => find!(self.fulfillments(), id),
            OrderPart::Return(id) => find!(self.returns(), id),
            OrderPart::Edit(id) => find!(self.progress().edits, id),
            OrderPart::Refund(id) => find!(self.refunds(), id).or(find!(self.progress().cancellations, id)),
            OrderPart::Picks => None,
        }
    }

    /// The refusal of an operation that the order's status does not allow.
    pub const fn conflict(&self) -> Refusal {
        Refusal::OrderConflict { order: self.id, state: self.status }
    }

    pub fn returns(&self) -> &[Return] {
        self.detail.as_ref().map_or(&[], |detail| &detail.returns)
    }

    pub fn replacements(&self) -> &[Replacement] {
        self.extension.as_ref().map_or(&[], |extension| &extension.replacements)
    }

    /// The number of lines in the order's fulfillments, refunds, returns, edits, cancellations and picks.
    pub fn recorded_lines(&self) -> usize {
        let fulfilled = self.fulfillments().iter().map(|part| part.lines.len());
        let refunded = self.refunds().iter().map(|part| part.lines.len());
        let returned = self.returns().iter().map(|part| part.lines.len());
        fulfilled.chain(refunded).chain(returned).sum::<usize>() + self.progress().recorded_lines()
    }

    /// The start of the retention window, or `None` while the order is open, has a refund that is due or held, or is kept unpaid.
    fn retention_start(&self) -> Option<ClusterTime> {
        self.ended_at
            .filter(|_| !self.is_refund_due() && !self.has_held_refund() && self.kept_unpaid().is_none())
    }

    /// The order's approximate memory with its index entries. It decides eviction, so changing it needs a new model version.
    fn accounted_bytes(&self) -> u64 {
        let parts =
            self.payments.len() + self.fulfillments().len() + self.refunds().len() + self.returns().len();
        let parts = parts + self.tagged.rare.attempts.len();
        let extension = self.extension.as_ref().map_or(0, |extension| {
            let progress = extension.progress.as_ref().map_or(0, |progress| {
                192 + progress.metadata.bytes() + 128 * (progress.edits.len() + progress.cancellations.len())
            });
            let OrderExtension { replacements, refund_keys, row_places, .. } = &**extension;
            144 + 32 * replacements.len() + 96 * refund_keys.len() + 24 * row_places.len() + progress
        });
        let kits: usize = self.tagged.kits.iter().map(|(_, parts)| 48 + 32 * parts.len()).sum();
        let lines = self.recorded_lines() + self.tagged.substitutes.len() + self.tagged.rare.reported.len();
        (384 + kits + 256 * parts + 48 * lines + extension + self.tagged.reports.bytes()) as u64
    }

    /// The order's contribution to the digest: one hash for the order and one for each payment.
    pub fn digest(&self) -> u128 {
        let id = self.id.uuid().as_u128();
        let text = |text: &str| xxh3_128(text.as_bytes());
        let head = DigestInput::new()
            .wide(id)
            .wide(self.reference.as_ref().map_or(0, |reference| text(reference.as_str())))
            .wide(self.hold.uuid().as_u128())
            .optional(self.ended_at.map(|at| at.0))
            .numbers(&[self.content, self.status as u64, self.made_seq, self.status_seq])
            .hash(DigestKind::Order)
            .wrapping_add(digest::of_tagged(DigestKind::TaggedOrder, self.id.uuid(), self.tagged.if_any()))
            .wrapping_add(digest::of_optional(DigestKind::OrderDetail, self.id, self.detail.as_ref()))
            .wrapping_add(digest::of_optional(DigestKind::OrderExtension, self.id, self.extension.as_ref()));
        (0_u64..).zip(&self.payments).fold(head, |sum, (position, OrderPayment { payment, seq })| {
            let amount = payment.amount.map(Amount::minor_units);
            let currency = payment.amount.map_or(0, |amount| text(amount.currency().as_str()));
            let mut bytes = DigestInput::new();
            bytes.wide(id).wide(text(payment.id.as_str())).wide(currency).optional(amount);
            sum.wrapping_add(bytes.numbers(&[position, payment.state as u64, *seq]).hash(DigestKind::Payment))
        })
    }
}
