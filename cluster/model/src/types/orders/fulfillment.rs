//! The types that take an order from checkout to the doorstep and back: fulfillments, cancellations after payment, and returns.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{
    Amount, Backorder, EditId, FulfillmentId, HeldRefund, HoldId, ItemId, Line, OrderId, OrderProgress,
    Owner, PaymentId, Reason, Reference, RefundCause, RefundId, Reported, ReturnId, Seq, SourcedLine,
    StoreId, UtcMillis,
};

/// The maximum number of lines that an order records in its fulfillments. Its refunds and its returns each have the same limit.
/// Every change rehashes these records, and every response repeats them. Fulfilling or cancelling all open units is accepted
/// beyond the limit, so that an order can always be completed.
pub const MAX_RECORDED_LINES: u64 = 10_000;

/// When an order's goods leave the store's on-hand quantity.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum FulfillmentMode {
    /// At payment, as at a till.
    #[default]
    Immediate,
    /// At fulfillment. Payment commits the units, which stay on hand and reserved until then.
    Deferred,
}

/// Places an order in any of the ways that [`crate::OrderAction::Place`] cannot express.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Checkout {
    /// The order's goods.
    pub goods: Goods,
    /// When the goods leave the store's on-hand quantity.
    pub fulfillment: FulfillmentMode,
    /// How long the buyer has to pay, in milliseconds of cluster time. With `None`, a cart keeps its deadline, and any other
    /// order gets the cluster's default.
    pub ttl_ms: Option<u64>,
    /// The caller's label for the order's owner. With `None`, a cart keeps its owner.
    pub owner: Option<Owner>,
    /// An external reference, such as a customer number.
    pub reference: Option<Reference>,
}

impl Checkout {
    /// A checkout without a time to live, an owner or a reference.
    #[must_use]
    pub const fn new(goods: Goods, fulfillment: FulfillmentMode) -> Self {
        Self { goods, fulfillment, ttl_ms: None, owner: None, reference: None }
    }
}

/// The goods of a new order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Goods {
    /// Lines to reserve in a new hold.
    Lines {
        /// The id of the new hold.
        hold: HoldId,
        /// The ordered lines.
        lines: Vec<SourcedLine>,
    },
    /// An open hold, which becomes the order's hold without releasing its stock.
    Cart(HoldId),
}

/// Takes back units that have left with an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReturnRequest {
    /// The caller's id for the return, which makes retries idempotent.
    pub id: ReturnId,
    /// The returned units, each under the store that it left from.
    pub lines: Vec<Line>,
    /// The store that receives the units. With `None`, each goes back to the store that it left from.
    pub to: Option<StoreId>,
    /// If set, the units are not sellable, and a new block with this id holds them. A nil id is replaced by a generated one.
    pub block: Option<HoldId>,
    /// A free-text reason for the return, which is also the reason of the block.
    pub reason: Option<Reason>,
}

impl ReturnRequest {
    /// A return of sellable units to the stores that they left from.
    #[must_use]
    pub const fn new(id: ReturnId, lines: Vec<Line>) -> Self {
        Self { id, lines, to: None, block: None, reason: None }
    }
}

/// An order's fulfillment mode, and its history after payment.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OrderDetail {
    /// When the goods leave the store's on-hand quantity.
    pub fulfillment: FulfillmentMode,
    /// The shipments and pick-ups, oldest first.
    pub fulfillments: Vec<Fulfillment>,
    /// The refunds for units that were cancelled after payment, oldest first.
    pub refunds: Vec<Refund>,
    /// The returns, oldest first.
    pub returns: Vec<Return>,
    /// In a view, the refunds whose idempotency key is not their id. See [`crate::OrderView::refund_key`].
    #[serde(skip)]
    pub(crate) refund_keys: Vec<RefundKey>,
    /// When the order was placed. An order from before model version 7 has no times.
    #[serde(skip)]
    pub created_at: Option<UtcMillis>,
    /// When the payment that is not a deposit was accepted.
    #[serde(skip)]
    pub paid_at: Option<UtcMillis>,
    /// The order's metadata, deposits, edits and picks, if it has any.
    #[serde(skip)]
    pub progress: Option<Box<OrderProgress>>,
    /// The open units that wait for goods.
    #[serde(skip)]
    pub backorders: Vec<Backorder>,
    /// The fields from model version 8 on. Only a view has them here.
    #[serde(skip)]
    pub tagged: TaggedOrder,
}

/// Money that an order owes or has refunded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Owed {
    /// A whole payment.
    Payment(PaymentId),
    /// The refund for cancelled units.
    Refund(RefundId),
}

impl Owed {
    /// The id of the payment or the refund.
    pub(crate) fn as_str(&self) -> &str {
        match self {
            Self::Payment(id) => id.as_str(),
            Self::Refund(id) => id.as_str(),
        }
    }
}

/// The part of a refund's idempotency key that is unique within its order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundKey {
    pub(crate) of: Owed,
    pub(crate) hash: u128,
}

impl RefundKey {
    /// The longest key that every payment provider accepts. It is Adyen's limit.
    pub(crate) const MAX_CHARS: usize = 64;
    /// The bits of a hash that fit into such a key beside the order's id.
    pub(crate) const SHORT_BITS: u32 = 96;

    /// The idempotency key for the payment provider: the order's id and the hash in hex, 24 digits or, before model version 11, 32.
    pub(crate) fn text(&self, order: OrderId) -> String {
        let digits = if self.hash >> Self::SHORT_BITS == 0 { 24 } else { 32 };
        format!("{order}-{:0digits$x}", self.hash)
    }
}

/// Units of a paid order that left their stores together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fulfillment {
    /// The caller's id for the fulfillment.
    pub id: FulfillmentId,
    /// The units that left. A reversal removes its lines.
    pub lines: Vec<Line>,
    /// The sequence number of the order event that recorded it.
    pub seq: Seq,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub(crate) content: u64,
}

/// The money that is owed for units that were cancelled after payment. The payment itself stays accepted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Refund {
    /// The refund's id, which is unique within its order.
    pub id: RefundId,
    /// The payment from which the money is refunded.
    pub payment: PaymentId,
    /// The cancelled units.
    pub lines: Vec<Line>,
    /// The amount to refund. With `None`, the recipient of the refund prices the lines. If there are no lines either, it
    /// refunds whatever is left of the payment.
    pub amount: Option<Amount>,
    /// The sequence number of the order event that recorded the cancellation.
    pub seq: Seq,
    /// The sequence number of the order event that recorded the refund as paid, or `None` while it is due.
    pub refunded_seq: Option<Seq>,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub(crate) content: u64,
}

impl Refund {
    /// Whether the buyer has yet to be refunded.
    #[must_use]
    pub const fn is_due(&self) -> bool {
        self.refunded_seq.is_none()
    }
}

/// Units of an order that came back together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Return {
    /// The caller's id for the return.
    pub id: ReturnId,
    /// The returned units, each under the store that it left from.
    pub lines: Vec<Line>,
    /// The store that received the units, if the request named one.
    pub to: Option<StoreId>,
    /// The block that was created for the units, if they were not sellable.
    pub block: Option<HoldId>,
    /// The sequence number of the order event that recorded it.
    pub seq: Seq,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub(crate) content: u64,
}

/// The fulfillment, refund or return that an order event concerns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OrderEventDetail {
    /// The id of the fulfillment, refund or return.
    pub part: OrderPart,
    /// Its units.
    pub lines: Vec<Line>,
}

/// The id of a fulfillment, refund or return within an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderPart {
    /// A shipment or a pick-up.
    Fulfillment(FulfillmentId),
    /// The refund for cancelled units.
    Refund(RefundId),
    /// A return.
    Return(ReturnId),
    /// An edit.
    Edit(EditId),
    /// The units that are set aside.
    Picks,
}

/// An item whose total would change if a paid order's open units were moved as requested.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ChangedTotal {
    /// The item whose total differs.
    pub item: ItemId,
    /// The item's total in the request.
    pub requested: u64,
    /// The item's open units in the order.
    pub open: u64,
}

tagged! {
    /// What the view of an order shows from model version 8 on.
    pub struct TaggedOrder {
        /// It rises with every change of the order.
        1 => pub version: Option<u64>,
        /// The refunds that a chargeback or a person has withdrawn. They are not among the order's refunds, unless they were paid all the same.
        2 => pub withdrawn_refunds: Vec<Refund>,
        /// The same for whole payments, which are shown as accepted and charged back.
        3 => pub withdrawn_payments: Vec<PaymentId>,
        /// For each payment with refunds that have no amount, the most that those may add up to.
        4 => pub refund_caps: Vec<(PaymentId, Amount)>,
        /// The refunds that wait for a person. They are not among the order's refunds, and a held payment is shown as accepted.
        5 => pub held_refunds: Vec<HeldRefund>,
        /// The totals of hand-overs with which a report that names its reporter is paired.
        6 => pub reported: Vec<Reported>,
        /// Why each payment became due for a refund as a whole, from model version 10 on.
        7 => pub refund_causes: Vec<(PaymentId, RefundCause)>,
        /// The lines that edits have weighed, each with its weight, from model version 10 on.
        8 => pub weights: Vec<(EditId, Line)>,
        /// The payments that are authorized and not captured. One that has bought nothing yet is shown as failed.
        9 => pub uncaptured: Vec<PaymentId>,
        /// The payments that have brought no money after all. They are shown as failed.
        10 => pub revoked: Vec<PaymentId>,
        /// Whether a payment was revoked, and no other has paid for the order.
        11 => pub lacks_payment: bool,
        /// Whether its remaining units must stay in their stores until it is paid or committed, because a payment was revoked.
        12 => pub is_withheld: bool,
        /// Whether [`crate::OrderView::restrict_to`] has removed other stores' lines, and with them the order's money.
        13 => pub has_other_stores: bool,
        /// Whether one of the payments that it has removed is an authorization that has bought the order.
        14 => pub hides_authorization: bool,
        /// The withdrawn refunds whose place others have taken, each with the first of those if a person stated their amount.
        15 => pub replaced_refunds: Vec<(RefundId, Option<RefundId>)>,
        /// The units whose sale is stopped, from model version 11 on.
        16 => pub stopped: Vec<ItemUnits>,
    }
}

/// The units on one row of an order that belong to an item or a kit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemUnits {
    /// The row's own item, or a kit of which that is a component.
    pub item: ItemId,
    /// The row.
    pub row: crate::RowKey,
    /// The units that are reserved, or have expired.
    pub open: u64,
    /// The units that the buyer has got, even if the order could not take them.
    pub left: u64,
    /// The part of `left` that has come back.
    pub returned: u64,
}
