//! Read-only views of the state. The read accessors return them, and replies to commands contain them.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode, without_detail};
use crate::types::orders::progress::keep_lines_in;
use crate::{
    Amount, ClusterTime, FulfillmentMode, HoldDetail, HoldId, ItemId, Line, OrderDetail, OrderId,
    OrderStatus, Owed, Owner, Payment, PaymentId, PaymentState, Policy, Reference, Refund, RowDetail, Seq,
    StoreId, TaggedOrder, TransferDetail, TransferId, UtcMillis,
};

/// Stands in for the payment of a refund, where the caller may not see it. Released clients require some id there.
const HIDDEN_PAYMENT: &str = "hidden";

/// The key of a stock row: an item in a store.
#[derive(
    Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, BorrowDecode, Serialize, Deserialize,
)]
pub struct RowKey {
    /// The store that keeps the stock.
    pub store: StoreId,
    /// The item whose stock the row tracks.
    pub item: ItemId,
}

/// The current state of a stock row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowView {
    /// The store and item that identify the row.
    pub row: RowKey,
    /// The on-hand quantity minus the reserved quantity.
    pub available: i64,
    /// The quantity that holds reserve.
    pub reserved: u64,
    /// The row's version, which every movement increments.
    pub version: u64,
    /// The sequence number of the row's last movement.
    pub last_seq: Seq,
    /// The row's safety stock and backorder limit.
    pub policy: Policy,
    /// Whether the row is retired and accepts no new holds.
    pub retired: bool,
    /// The on-hand quantity when the row was created.
    pub opening: u64,
    /// The total received through supplier deliveries and customer returns.
    pub received: u64,
    /// The sum of all adjustments.
    pub adjusted: i64,
    /// The sum of all corrections from counts.
    pub counted: i64,
    /// The total received from other stores.
    pub transferred_in: u64,
    /// The total sent to other stores.
    pub transferred_out: u64,
    /// The total sold, through confirmed holds and recorded sales.
    pub sold: u64,
    /// The committed, blocked and incoming quantities, and the low-stock level.
    #[serde(skip)]
    pub detail: RowDetail,
}

without_detail!(RowView {
    row,
    available,
    reserved,
    version,
    last_seq,
    policy,
    retired,
    opening,
    received,
    adjusted,
    counted,
    transferred_in,
    transferred_out,
    sold,
});

impl RowView {
    /// The quantity that is physically present according to the books. It is negative if more was sold than was in stock.
    #[must_use]
    pub const fn on_hand(&self) -> i64 {
        self.available.saturating_add_unsigned(self.reserved)
    }

    /// The quantity that a new hold could reserve. It is negative if the row is overcommitted, and 0 if it is retired or its sale is stopped.
    #[must_use]
    pub const fn sellable(&self) -> i64 {
        if self.retired || self.detail.sale_stopped {
            return 0;
        }
        self.available
            .saturating_sub_unsigned(self.policy.safety_stock)
            .saturating_add_unsigned(self.policy.backorder_limit)
    }

    /// Whether more is reserved or sold than the stock and the backorder limit cover.
    #[must_use]
    pub const fn oversold(&self) -> bool {
        self.short_by() > 0
    }

    /// The promised units that neither stock, the backorder limit nor pre-ordered deliveries cover.
    #[must_use]
    pub const fn short_by(&self) -> u64 {
        let allowed = self.policy.backorder_limit.saturating_add(self.detail.preordered);
        let covered = self.available.saturating_add_unsigned(allowed);
        if covered < 0 { covered.unsigned_abs() } else { 0 }
    }
}

/// The status of a hold.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, BorrowDecode, Serialize, Deserialize,
)]
pub enum HoldStatus {
    /// The hold still reserves stock.
    Held,
    /// The hold has ended, and at least one unit was sold.
    Confirmed,
    /// The hold was released.
    Released,
    /// The hold expired.
    Expired,
}

/// One line of a hold. Its reserved, confirmed, released and expired quantities add up to `granted`.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct HoldLineView {
    /// The stock row on which the line reserves units.
    pub row: RowKey,
    /// The requested quantity.
    pub requested: u64,
    /// The granted quantity. It is less than `requested` only if the reservation allowed a partial grant.
    pub granted: u64,
    /// The quantity that is still reserved.
    pub reserved: u64,
    /// The quantity that was sold.
    pub confirmed: u64,
    /// The quantity that was released.
    pub released: u64,
    /// The quantity that expired.
    pub expired: u64,
}

/// The current state of a hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldView {
    /// The id that identifies the hold in commands and reads.
    pub hold: HoldId,
    /// Whether the hold still reserves stock, or how it ended.
    pub status: HoldStatus,
    /// The deadline in cluster time, or `None` if the hold never expires.
    pub expires_at: Option<ClusterTime>,
    /// The deadline in UTC, for display.
    pub expires_at_utc: Option<UtcMillis>,
    /// The milliseconds until the deadline, or 0 if the hold is overdue or has ended.
    pub expires_in_ms: Option<u64>,
    /// The caller's label for the hold's owner.
    pub owner: Option<Owner>,
    /// The order that the hold belongs to, if any.
    pub order: Option<OrderId>,
    /// The hold's lines, in request order.
    pub lines: Vec<HoldLineView>,
    /// The hold's kind, and the reason of a block.
    #[serde(skip)]
    pub detail: HoldDetail,
}

without_detail!(HoldView { hold, status, expires_at, expires_at_utc, expires_in_ms, owner, order, lines });

impl HoldView {
    /// Removes the lines of other stores than `stores`, for a caller that may see only those.
    pub fn restrict_to(&mut self, stores: &[StoreId]) {
        self.lines.retain(|line| stores.contains(&line.row.store));
    }
}

/// The current state of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderView {
    /// The id that identifies the order in commands and reads.
    pub order: OrderId,
    /// Whether the order awaits payment, or how it ended.
    pub status: OrderStatus,
    /// An external reference, such as a customer number.
    pub reference: Option<Reference>,
    /// The order's hold, which has the owner, the lines and the payment deadline.
    pub hold: HoldView,
    /// The order's payments, in the order in which they were first reported.
    pub payments: Vec<Payment>,
    /// The fulfillment mode and the history after payment. `None` stands for an immediate order without returns.
    #[serde(skip)]
    pub detail: Option<Box<OrderDetail>>,
}

impl OrderView {
    /// Whether a payment, or the price of cancelled units, must be refunded to the buyer.
    #[must_use]
    pub fn is_refund_due(&self) -> bool {
        self.payments.iter().any(|payment| payment.state == PaymentState::RefundDue)
            || self.detail.iter().flat_map(|detail| &detail.refunds).any(Refund::is_due)
    }

    /// Whether the buyer has some of the order's goods, and no money has arrived for it.
    #[must_use]
    pub fn is_payment_due(&self) -> bool {
        let Some(detail) = &self.detail else { return false };
        let returned =
            detail.returns.iter().flat_map(|part| &part.lines).map(|line| u128::from(line.qty.get()));
        let handed_over = self.hold.lines.iter().map(|line| u128::from(line.confirmed));
        // Goods can be out without a payment only if the order was committed, or if its payment was revoked.
        let is_committed = detail.progress.as_ref().is_some_and(|progress| progress.committed_at.is_some());
        matches!(self.status, OrderStatus::Committed | OrderStatus::Paid | OrderStatus::Fulfilled)
            && detail.paid_at.is_none()
            && (is_committed || detail.tagged.lacks_payment)
            && handed_over.sum::<u128>() > returned.sum()
    }

    /// The idempotency key of a refund at the payment provider, or `None` if that is the refund's or payment's id.
    #[must_use]
    pub fn refund_key(&self, of: &Owed) -> Option<String> {
        let key = self.detail.as_ref()?.refund_keys.iter().find(|key| key.of == *of)?;
        Some(key.text(self.order))
    }

    /// The order's version, from model version 8 on.
    #[must_use]
    pub fn version(&self) -> Option<u64> {
        self.detail.as_ref()?.tagged.version
    }

    /// When the order's goods leave the store's on-hand quantity.
    #[must_use]
    pub fn fulfillment(&self) -> FulfillmentMode {
        self.detail.as_ref().map_or_default(|detail| detail.fulfillment)
    }

    /// Reduces the order to what a caller that is limited to `stores` may see. For an order that is shared with another store, that is
    /// their own lines, without payments or amounts. A store that only took back returned units does not see the buyer either.
    pub fn restrict_to(&mut self, stores: &[StoreId]) {
        let is_shared = self.is_shared_beyond(stores);
        self.hold.restrict_to(stores);
        if is_shared {
            self.hide_money(stores);
        }
        if self.hold.lines.is_empty() {
            (self.hold.owner, self.reference) = (None, None);
        }
        let Some(detail) = &mut self.detail else { return };
        detail.tagged.has_other_stores |= is_shared;
        detail.backorders.retain(|waiting| stores.contains(&waiting.row.store));
        detail.progress.take_if(|_| self.hold.lines.is_empty());
        detail.progress.iter_mut().for_each(|progress| progress.restrict_to(stores));
        // A fulfillment whose units another reporter has booked has no lines, and belongs to the whole order. A reversed one has no
        // content hash.
        let parts = &mut detail.fulfillments;
        parts.retain_mut(|part| keep_lines_in(stores, &mut part.lines) || (!is_shared && part.content != 0));
        detail.tagged.weights.retain(|(_, line)| stores.contains(&line.store));
        detail.tagged.stopped.retain(|units| stores.contains(&units.row.store));
        detail.tagged.reported.retain(|total| stores.contains(&total.row.store));
        detail.returns.retain_mut(|back| {
            back.to.as_ref().is_some_and(|to| stores.contains(to)) || keep_lines_in(stores, &mut back.lines)
        });
    }

    /// Whether the order involves a store outside `stores`: it has a line there, or a refund of a line that it had there.
    fn is_shared_beyond(&self, stores: &[StoreId]) -> bool {
        let mut refunded = self.detail.iter().flat_map(|detail| {
            let refunds = detail.refunds.iter().chain(&detail.tagged.withdrawn_refunds);
            let held = detail.tagged.held_refunds.iter().flat_map(|refund| &refund.lines);
            let edits = detail.progress.iter().flat_map(|progress| &progress.edits);
            let removed = edits.filter(|edit| edit.refund.is_some()).flat_map(|edit| &edit.removed);
            refunds.flat_map(|refund| &refund.lines).chain(held).chain(removed)
        });
        self.hold.store_outside(stores).is_some() || refunded.any(|line| !stores.contains(&line.store))
    }

    /// Removes the payments and all amounts. What staff need stays: whether the order is paid, authorized or withheld, and whether
    /// units that `stores` have cancelled are refunded.
    fn hide_money(&mut self, stores: &[StoreId]) {
        let payments = std::mem::take(&mut self.payments);
        let detail = self.detail.get_or_insert_default();
        let mut deposits = Vec::new();
        if let Some(progress) = &mut detail.progress {
            deposits = std::mem::take(&mut progress.deposits);
            progress.charged_back.clear();
            // An amount could be guessed from the hash of its request.
            progress.edits.iter_mut().for_each(|edit| (edit.refund, edit.content) = (None, 0));
        }
        // Hides the payment and the amount of a refund, and returns whether it has lines of `stores` and so stays visible.
        let redact = |lines: &mut Vec<Line>, payment: &mut PaymentId, amount: &mut Option<Amount>| {
            *payment = PaymentId::new(HIDDEN_PAYMENT).expect("it is a valid id");
            *amount = None;
            keep_lines_in(stores, lines)
        };
        let mut tagged = std::mem::take(&mut detail.tagged);
        detail.refund_keys.clear();
        for refunds in [&mut detail.refunds, &mut tagged.withdrawn_refunds] {
            refunds.retain_mut(|refund| redact(&mut refund.lines, &mut refund.payment, &mut refund.amount));
            refunds.iter_mut().for_each(|refund| refund.content = 0);
        }
        tagged.held_refunds.retain_mut(|refund| {
            matches!(refund.of, Owed::Refund(_))
                && redact(&mut refund.lines, &mut refund.payment, &mut refund.amount)
        });
        let is_authorized_final_payment = |payment: &Payment| {
            payment.state == PaymentState::Accepted
                && tagged.uncaptured.contains(&payment.id)
                && !deposits.contains(&payment.id)
        };
        let awaits_payment = matches!(self.status, OrderStatus::Placed | OrderStatus::Expired);
        let is_listed = |id: &crate::RefundId| tagged.withdrawn_refunds.iter().any(|refund| refund.id == *id);
        // The id of a replacement is a hash of its amount.
        let replaced =
            tagged.replaced_refunds.iter().filter(|(id, _)| is_listed(id)).map(|(id, _)| (id.clone(), None));
        // The fields that stay are listed, so that a new one is hidden unless it is added here.
        detail.tagged = TaggedOrder {
            hides_authorization: tagged.hides_authorization
                || payments.iter().any(is_authorized_final_payment),
            is_withheld: tagged.is_withheld || (awaits_payment && !tagged.revoked.is_empty()),
            version: tagged.version,
            replaced_refunds: replaced.collect(),
            withdrawn_refunds: tagged.withdrawn_refunds,
            held_refunds: tagged.held_refunds,
            reported: tagged.reported,
            weights: tagged.weights,
            stopped: tagged.stopped,
            lacks_payment: tagged.lacks_payment,
            ..TaggedOrder::default()
        };
    }
}

/// The status of a transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum TransferStatus {
    /// Goods are still in transit.
    Shipped,
    /// Nothing is in transit any more: every unit arrived or was booked as a shortfall.
    Received,
    /// The transfer was cancelled.
    Cancelled,
}

/// The current state of a transfer. Its received, shortfall, returned and in-transit quantities add up to `qty`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransferView {
    /// The id that identifies the transfer in commands and reads.
    pub transfer: TransferId,
    /// Whether goods are still in transit, or how the transfer ended.
    pub status: TransferStatus,
    /// The item that is being transferred.
    pub item: ItemId,
    /// The source store.
    pub from: StoreId,
    /// The destination store.
    pub to: StoreId,
    /// The quantity that was sent.
    pub qty: u64,
    /// The quantity that has arrived.
    pub received: u64,
    /// The quantity that will never arrive.
    pub shortfall: u64,
    /// The quantity that returned to the source store on cancellation.
    pub returned: u64,
    /// The expected arrival, and the supplier of an expected delivery.
    #[serde(skip)]
    pub detail: TransferDetail,
}

impl TransferView {
    /// Whether it was requested and has not been shipped. Its status is then `Shipped` while it is open.
    #[must_use]
    pub const fn is_request(&self) -> bool {
        self.qty == 0 && self.detail.tagged.requested.is_some()
    }

    /// What the transfer adds to its destination's incoming units. Blocked goods and requests add nothing.
    #[must_use]
    pub fn incoming(&self) -> Option<crate::Incoming> {
        (self.detail.blocked.is_none() && !self.is_request()).then(|| crate::Incoming {
            transfer: self.transfer,
            to: self.to.clone(),
            qty: self.in_transit(),
            expected_at: self.detail.expected_at,
        })
    }

    /// The quantity that is still in transit.
    #[must_use]
    pub const fn in_transit(&self) -> u64 {
        self.qty - self.received - self.shortfall - self.returned
    }
}

/// A checksum of the state in 128-bit parts, each the sum of its records' hashes.
///
/// Members that have applied the same log index have the same digest.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digest {
    /// The checksum of all stock rows.
    pub stock: u128,
    /// The checksum of all open and retained holds.
    pub holds: u128,
    /// The checksum of all open and retained transfers.
    pub transfers: u128,
    /// The checksum of all open and retained orders.
    pub orders: u128,
    /// The checksum of the subscriptions, dead letters and API keys.
    pub registry: u128,
    /// The checksum of the idempotency keys, the store events, and the recorded times of counts, sales and receipts.
    pub keys: u128,
    /// The checksum of the clock, the ledger's bounds, the settings and the model version.
    pub config: u128,
}

impl Digest {
    /// A single hash of all parts.
    #[must_use]
    pub fn total(&self) -> u128 {
        let parts =
            [self.stock, self.holds, self.transfers, self.orders, self.registry, self.keys, self.config];
        xxhash_rust::xxh3::xxh3_128(&parts.map(u128::to_le_bytes).concat())
    }
}

/// The bits in which the id of a request's hold differs from that of the request. They leave the UUID's version and variant alone.
const REQUEST_HOLD_MASK: u128 = 0x0000_0000_0000_0000_1b5e_7a93_c4d2_86f1;

impl TransferId {
    /// The hold that reserves the transfer's units while it is a request.
    #[must_use]
    pub fn request_hold(self) -> HoldId {
        HoldId::from_uuid(uuid::Uuid::from_u128(self.uuid().as_u128() ^ REQUEST_HOLD_MASK))
    }
}

/// The same for the id of a cart's order.
const CART_ORDER_MASK: u128 = 0x0000_0000_0000_0000_2c71_d40b_95ea_3f68;

impl HoldId {
    /// The order id that a checkout of this cart uses if it names none. It derives from the cart's id, so a second checkout is a retry.
    #[must_use]
    pub fn checkout_order(self) -> OrderId {
        OrderId::from_uuid(uuid::Uuid::from_u128(self.uuid().as_u128() ^ CART_ORDER_MASK))
    }

    /// The inverse of [`TransferId::request_hold`]. The resulting transfer exists only if this hold was created for a request.
    #[must_use]
    pub fn as_request(self) -> TransferId {
        TransferId::from_uuid(uuid::Uuid::from_u128(self.uuid().as_u128() ^ REQUEST_HOLD_MASK))
    }
}
