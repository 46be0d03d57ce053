//! Response bodies for orders, with their payments, fulfillments, refunds and returns.

use std::collections::BTreeMap;

use holdfast_model as model;
use holdfast_model::{
    Amount, FulfillmentMode, Line, OrderEventKind, OrderProgress, OrderView, Owed, Payment as PaymentView,
    PaymentState, StoreId, UtcMillis,
};
use serde::{Deserialize, Serialize};

use super::progress::{OrderCancellation, OrderEdit, ReadyStore};
use crate::holds::{Hold, HoldLine, StoppedUnits};
use crate::problem::{order_status_name, payment_state_name};
use crate::wire::macros::open_responses;
use crate::wire::reported::{ReportedTotals, add_report};
use crate::wire::time::rfc3339;

open_responses! {
    /// A quantity of an item in a store, in a fulfillment, refund or return.
    OrderUnits {
        /// The store that had the units.
        store_id: String,
        /// The item.
        item_id: String,
        /// The number of units.
        qty: u64,
    }

    /// Units of an order that left their stores together.
    Fulfillment {
        /// The caller's id for the fulfillment.
        fulfillment_id: String,
        /// The units that left. The list is empty after a reversal, or if another report has booked them.
        lines: Vec<OrderUnits>,
        /// The sequence number of the order event that recorded it.
        seq: u64,
    }

    /// The money that is owed for cancelled units, for an edit or on request. The payment itself stays `ACCEPTED`.
    Refund {
        /// The refund's id, which is unique within its order.
        refund_id: String,
        /// The payment from which the money is refunded.
        payment_id: String,
        /// `REFUND_DUE` or `REFUNDED`, and in `withdrawnRefunds`, `WITHDRAWN`.
        status: String,
        /// The cancelled units.
        lines: Vec<OrderUnits>,
        /// The amount in minor units. Without it, the recipient of the refund prices the lines. If there are no lines
        /// either, it refunds the rest of the payment.
        amount_minor?: Option<u64>,
        /// The currency of `amountMinor` or `maxAmountMinor`.
        currency?: Option<String>,
        /// The sequence number of the order event that recorded the cancellation.
        seq: u64,
        /// The key by which the payment provider must deduplicate the refund. Absent if that is the `refundId`.
        idempotency_key?: Option<String>,
        /// For a refund without an amount, the most that all such refunds of its payment may add up to, in minor units.
        max_amount_minor?: Option<u64>,
        /// False while its payment is only authorized. Do not send it then: capture that much less, or void the authorization.
        /// Otherwise absent.
        captured?: Option<bool>,
        /// True if it is withdrawn because another refund has taken its place. Otherwise absent.
        replaced?: bool,
        /// The `refundId` of that refund, if this one was released with another amount. Absent if `hasOtherStores` is true.
        replaced_by?: Option<String>,
    }

    /// A refund that is not due until a person releases it.
    HeldRefund {
        /// The refund's id. Absent if a deposit is held as a whole.
        refund_id?: Option<String>,
        /// The payment from which the money would be refunded.
        payment_id: String,
        /// The cancelled units.
        lines: Vec<OrderUnits>,
        /// The amount in minor units, if it is known.
        amount_minor?: Option<u64>,
        /// The currency of the amount.
        currency?: Option<String>,
        /// `GOODS_LEFT` if the buyer has the goods, or `AMOUNT_NEEDED` if the cancellation stated no amount and needs one.
        cause: String,
    }

    /// Units of an order that came back together.
    Return {
        /// The caller's id for the return.
        return_id: String,
        /// The returned units, each under the store that it left from. A reversal removes its lines.
        lines: Vec<OrderUnits>,
        /// The store that received the units, if the request named one.
        to_store_id?: Option<String>,
        /// The `holdId` of the block that has the units, if they came back blocked.
        block_id?: Option<String>,
        /// The sequence number of the order event that recorded it.
        seq: u64,
    }

    /// The open orders that compete for the stock of an oversold row.
    OrdersAtRisk {
        /// By how many units the row is oversold. If it is 0, no order is at risk.
        short_by: u64,
        /// The orders that reserve units on the row, oldest first.
        orders: Vec<Order>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }
}

open_responses! {
    /// An order as the API returns it, with its lines and payments.
    Order {
        /// The id that identifies this order in request paths.
        order_id: String,
        /// `PLACED`, `COMMITTED`, `PAID`, `FULFILLED`, `CANCELLED` or `EXPIRED`. Only an order with deferred fulfillment becomes
        /// `COMMITTED` or `FULFILLED`.
        status: String,
        /// The id of the hold that reserves the order's goods.
        hold_id: String,
        /// The payment deadline in RFC 3339, or null if there is none.
        expires_at: Option<String>,
        /// Milliseconds until the deadline. This is exact, whereas `expiresAt` is approximate.
        expires_in_ms: Option<u64>,
        /// The owner that the stock is reserved for.
        owner: Option<String>,
        /// An external reference, such as a document number.
        reference: Option<String>,
        /// Whether the buyer is owed a refund, that is, whether any payment or refund has the status `REFUND_DUE`.
        refund_due: bool,
        /// The ordered items and their quantities, one line per stock row.
        lines: Vec<HoldLine>,
        /// The order's payments, in the order in which they were first reported. Empty if `hasOtherStores` is true.
        payments: Vec<Payment>,
        /// `IMMEDIATE` or `DEFERRED`. Of a paid deferred order's lines, `reserved` is open, `confirmed` is fulfilled and `released` is
        /// cancelled.
        #[serde(default = "immediate")]
        fulfillment: String,
        /// The shipments and pick-ups, oldest first. Absent if there are none.
        fulfillments?: Vec<Fulfillment>,
        /// The refunds that are due or paid, oldest first. Absent if there are none.
        refunds?: Vec<Refund>,
        /// The returns, oldest first. Absent if there are none.
        returns?: Vec<Return>,
        /// When the order was placed, in RFC 3339. Absent on orders from before release 0.3.
        created_at?: Option<String>,
        /// When the order was committed without a payment, in RFC 3339.
        committed_at?: Option<String>,
        /// When the payment that is not `partial` was accepted, in RFC 3339.
        paid_at?: Option<String>,
        /// The caller's labels. Absent if there are none.
        metadata?: BTreeMap<String, String>,
        /// The edits, oldest first. Absent if there are none.
        edits?: Vec<OrderEdit>,
        /// The cancellations of committed units for which nothing is owed, oldest first. Absent if there are none.
        cancellations?: Vec<OrderCancellation>,
        /// The stores that have picked all of their open units. Absent if there are none.
        ready?: Vec<ReadyStore>,
        /// The group within which its lines move if their rows become oversold. Absent if they never do.
        reroute_group_id?: Option<String>,
        /// A number that rises with every change of the order, for `ifVersion`. Absent on records from before release 0.4.
        version?: Option<u64>,
        /// The refunds that must not be paid: dismissed, replaced, or of a payment that was charged back or revoked. Absent if there
        /// are none.
        withdrawn_refunds?: Vec<Refund>,
        /// The `paymentId`s that were `REFUND_DUE` as a whole until they were charged back. Absent if there are none.
        withdrawn_payments?: Vec<String>,
        /// The refunds that must not be paid until a person releases them. Absent if there are none.
        held_refunds?: Vec<HeldRefund>,
        /// True if the order is shared with stores that the caller has no access to, and otherwise absent. Their lines and refunds
        /// are left out, and so are all payments and amounts. A refund's `paymentId` is then `hidden`.
        has_other_stores?: bool,
        /// True if the payments are left out, and an authorization among them has bought the order. Otherwise absent.
        authorized?: bool,
        /// True if the buyer has some of the order's goods, and no money has arrived for it. Otherwise absent.
        payment_due?: bool,
        /// True if its remaining units must not leave until it is paid or committed, because a payment was revoked. Otherwise absent.
        withheld?: bool,
    }
}

impl<'a> From<&'a OrderView> for Order {
    fn from(order: &'a OrderView) -> Self {
        let mut hold = Hold::from(&order.hold);
        let detail = order.detail.iter();
        let mut returned = BTreeMap::new();
        for line in detail.clone().flat_map(|detail| &detail.returns).flat_map(|part| &part.lines) {
            *returned.entry((line.store.as_str(), line.item.as_str())).or_default() += line.qty.get();
        }
        let no_progress = OrderProgress::default();
        let progress = detail.clone().find_map(|detail| detail.progress.as_deref()).unwrap_or(&no_progress);
        let picked: BTreeMap<_, _> = progress
            .picks
            .iter()
            .map(|line| ((line.store.as_str(), line.item.as_str()), line.qty.get()))
            .collect();
        let backorders = detail.clone().flat_map(|detail| &detail.backorders);
        let waiting: BTreeMap<_, _> =
            backorders.map(|units| ((units.row.store.as_str(), units.row.item.as_str()), units)).collect();
        let tagged = detail.clone().map(|detail| &detail.tagged);
        let mut totals = BTreeMap::<_, ReportedTotals>::new();
        for report in tagged.clone().flat_map(|tagged| &tagged.reported) {
            add_report(totals.entry(&report.row).or_default(), report);
        }
        let stopped = tagged.clone().flat_map(|tagged| &tagged.stopped);
        let stopped: BTreeMap<_, _> = stopped.map(|units| (&units.row, units)).collect();
        for (line, view) in hold.lines.iter_mut().zip(&order.hold.lines) {
            line.stopped = stopped.get(&view.row).map(|units| StoppedUnits {
                item_id: units.item.to_string(),
                reserved: units.open.min(view.reserved),
                with_buyer: units.left.min(view.confirmed).saturating_sub(units.returned),
            });
            line.reported = totals.remove(&view.row).unwrap_or_default();
            let row = (line.store_id.as_str(), line.item_id.as_str());
            (line.returned, line.picked) = (returned.get(&row).copied(), picked.get(&row).copied());
            if let Some(units) = waiting.get(&row) {
                (line.backordered, line.expected_at) = (Some(units.qty), units.expected_at.map(rfc3339));
            }
        }
        let ready = |(store, at): &(StoreId, UtcMillis)| ReadyStore {
            store_id: store.to_string(),
            ready_at: rfc3339(*at),
        };
        let causes = tagged.clone().flat_map(|tagged| &tagged.refund_causes);
        let causes: BTreeMap<_, _> = causes.map(|(payment, cause)| (payment, cause)).collect();
        let uncaptured = |id| tagged.clone().any(|tagged| tagged.uncaptured.contains(id)).then_some(false);
        let payment = |payment: &'a PaymentView| Payment {
            status: payment_status(order, payment).to_owned(),
            captured: uncaptured(&payment.id),
            idempotency_key: order.refund_key(&Owed::Payment(payment.id.clone())),
            partial: progress.deposits.contains(&payment.id),
            charged_back: progress.charged_back.contains(&payment.id),
            cause: causes.get(&payment.id).map(|cause| cause.name().to_owned()),
            ..payment.into()
        };
        let mut weights = BTreeMap::<_, Vec<_>>::new();
        for (edit, line) in tagged.clone().flat_map(|tagged| &tagged.weights) {
            weights.entry(edit.as_str()).or_default().push(line.clone());
        }
        let edits = progress.edits.iter().map(OrderEdit::from).map(|edit| OrderEdit {
            weighed: units_of(&weights.remove(edit.edit_id.as_str()).unwrap_or_default()),
            ..edit
        });
        let refund = |refund: &'a model::Refund| {
            let mut caps = tagged.clone().flat_map(|tagged| &tagged.refund_caps);
            let cap = caps
                .find(|(payment, _)| refund.amount.is_none() && *payment == refund.payment)
                .map(|&(_, cap)| cap);
            Refund {
                idempotency_key: order.refund_key(&Owed::Refund(refund.id.clone())),
                max_amount_minor: cap.map(Amount::minor_units),
                captured: uncaptured(&refund.payment).filter(|_| refund.is_due()),
                currency: refund.amount.or(cap).map(|amount| amount.currency().to_string()),
                ..refund.into()
            }
        };
        let withdrawn = |part: &'a model::Refund| {
            let replaced =
                tagged.clone().flat_map(|tagged| &tagged.replaced_refunds).find(|(id, _)| *id == part.id);
            Refund {
                status: "WITHDRAWN".to_owned(),
                replaced: replaced.is_some(),
                replaced_by: replaced.and_then(|(_, by)| by.as_ref()).map(ToString::to_string),
                ..refund(part)
            }
        };
        Self {
            version: order.version(),
            withdrawn_refunds: tagged
                .clone()
                .flat_map(|tagged| &tagged.withdrawn_refunds)
                .map(withdrawn)
                .collect(),
            withdrawn_payments: tagged
                .clone()
                .flat_map(|tagged| &tagged.withdrawn_payments)
                .map(ToString::to_string)
                .collect(),
            order_id: order.order.to_string(),
            status: order_status_name(order.status).to_owned(),
            hold_id: hold.hold_id,
            expires_at: hold.expires_at,
            expires_in_ms: hold.expires_in_ms,
            owner: hold.owner,
            reference: order.reference.as_ref().map(ToString::to_string),
            refund_due: order.is_refund_due(),
            lines: hold.lines,
            payments: order.payments.iter().map(payment).collect(),
            fulfillment: fulfillment_name(order.fulfillment()).to_owned(),
            fulfillments: detail
                .clone()
                .flat_map(|detail| &detail.fulfillments)
                .map(Fulfillment::from)
                .collect(),
            refunds: detail.clone().flat_map(|detail| &detail.refunds).map(refund).collect(),
            created_at: detail.clone().find_map(|detail| detail.created_at).map(rfc3339),
            committed_at: progress.committed_at.map(rfc3339),
            paid_at: detail.clone().find_map(|detail| detail.paid_at).map(rfc3339),
            metadata: progress.metadata.as_map().clone(),
            edits: edits.collect(),
            held_refunds: tagged
                .clone()
                .flat_map(|tagged| &tagged.held_refunds)
                .map(HeldRefund::from)
                .collect(),
            has_other_stores: tagged.clone().any(|tagged| tagged.has_other_stores),
            authorized: tagged.clone().any(|tagged| tagged.hides_authorization),
            payment_due: order.detail.is_some() && order.is_payment_due(),
            withheld: order.detail.as_ref().is_some_and(|detail| detail.tagged.is_withheld),
            cancellations: progress.cancellations.iter().map(OrderCancellation::from).collect(),
            ready: progress.ready.iter().map(ready).collect(),
            reroute_group_id: progress.rerouting.as_ref().map(|rerouting| rerouting.group.to_string()),
            returns: detail.flat_map(|detail| &detail.returns).map(Return::from).collect(),
        }
    }
}

impl From<&model::HeldRefund> for HeldRefund {
    fn from(held: &model::HeldRefund) -> Self {
        Self {
            refund_id: if let Owed::Refund(id) = &held.of { Some(id.to_string()) } else { None },
            payment_id: held.payment.to_string(),
            lines: units_of(&held.lines),
            amount_minor: held.amount.map(Amount::minor_units),
            currency: held.amount.map(|amount| amount.currency().to_string()),
            cause: held.cause.name().to_owned(),
        }
    }
}

/// A payment of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[serde(rename_all = "camelCase")]
pub struct Payment {
    /// The payment provider's id for the payment.
    pub payment_id: String,
    /// `FAILED`, `AUTHORIZED`, `ACCEPTED`, `REFUND_DUE`, `REFUNDED` or `REVOKED`.
    pub status: String,
    /// The amount in the currency's minor units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount_minor: Option<u64>,
    /// The ISO 4217 code of the payment's currency, such as `EUR`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// The key by which the payment provider must deduplicate the refund of this payment. Absent if that is the `paymentId`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idempotency_key: Option<String>,
    /// Whether it is a deposit or a gift card that covers only part of the price. Absent if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub partial: bool,
    /// Whether the buyer's bank has taken it back. Absent if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub charged_back: bool,
    /// Why the payment became `REFUND_DUE`: `INSUFFICIENT_STOCK`, `SALE_STOPPED`, `LINES_CHANGED`, `ORDER_EXPIRED`, `ORDER_CANCELLED`,
    /// `ALREADY_PAID`, or that of a launch, such as `NOT_STARTED` or `OWNER_LIMIT`. Later releases can add causes. Absent on records
    /// from before release 0.6.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// False while it is only authorized. If it is `REFUND_DUE`, void it instead of refunding it. Otherwise absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub captured: Option<bool>,
}

/// The status of a payment of `order` in JSON.
pub(crate) fn payment_status(order: &OrderView, payment: &PaymentView) -> &'static str {
    match (order.detail.as_ref().map(|detail| &detail.tagged), payment.state) {
        (Some(tagged), _) if tagged.revoked.contains(&payment.id) => "REVOKED",
        (Some(tagged), PaymentState::Accepted | PaymentState::Failed)
            if tagged.uncaptured.contains(&payment.id) =>
        {
            "AUTHORIZED"
        }
        (_, state) => payment_state_name(state),
    }
}

impl From<&PaymentView> for Payment {
    fn from(payment: &PaymentView) -> Self {
        Self {
            payment_id: payment.id.to_string(),
            status: payment_state_name(payment.state).to_owned(),
            amount_minor: payment.amount.map(Amount::minor_units),
            currency: payment.amount.map(|amount| amount.currency().to_string()),
            idempotency_key: None,
            partial: false,
            charged_back: false,
            cause: None,
            captured: None,
        }
    }
}

impl From<&model::Fulfillment> for Fulfillment {
    fn from(part: &model::Fulfillment) -> Self {
        Self { fulfillment_id: part.id.to_string(), lines: units_of(&part.lines), seq: part.seq.0 }
    }
}

impl From<&model::Refund> for Refund {
    fn from(part: &model::Refund) -> Self {
        Self {
            refund_id: part.id.to_string(),
            payment_id: part.payment.to_string(),
            status: if part.is_due() { "REFUND_DUE" } else { "REFUNDED" }.to_owned(),
            lines: units_of(&part.lines),
            amount_minor: part.amount.map(Amount::minor_units),
            currency: part.amount.map(|amount| amount.currency().to_string()),
            seq: part.seq.0,
            idempotency_key: None,
            max_amount_minor: None,
            captured: None,
            replaced: false,
            replaced_by: None,
        }
    }
}

impl From<&model::Return> for Return {
    fn from(part: &model::Return) -> Self {
        Self {
            return_id: part.id.to_string(),
            lines: units_of(&part.lines),
            to_store_id: part.to.as_ref().map(ToString::to_string),
            block_id: part.block.as_ref().map(ToString::to_string),
            seq: part.seq.0,
        }
    }
}

impl OrdersAtRisk {
    /// Creates a page.
    #[must_use]
    pub const fn new(short_by: u64, orders: Vec<Order>, next: Option<u64>) -> Self {
        Self { short_by, orders, next }
    }
}

fn immediate() -> String {
    fulfillment_name(FulfillmentMode::Immediate).to_owned()
}

pub(crate) fn units_of(lines: &[Line]) -> Vec<OrderUnits> {
    let units = |line: &Line| OrderUnits {
        store_id: line.store.to_string(),
        item_id: line.item.to_string(),
        qty: line.qty.get(),
    };
    lines.iter().map(units).collect()
}

/// The name of a fulfillment mode in JSON.
#[must_use]
pub const fn fulfillment_name(mode: FulfillmentMode) -> &'static str {
    if matches!(mode, FulfillmentMode::Deferred) { "DEFERRED" } else { "IMMEDIATE" }
}

/// The API name of an order event's kind.
#[must_use]
pub const fn order_event_name(kind: OrderEventKind) -> &'static str {
    match kind {
        OrderEventKind::Placed => "ORDER_PLACED",
        OrderEventKind::LinesReplaced => "ORDER_LINES_REPLACED",
        OrderEventKind::Paid => "ORDER_PAID",
        OrderEventKind::PaymentFailed => "ORDER_PAYMENT_FAILED",
        OrderEventKind::Cancelled | OrderEventKind::CancelledAfterExpiry => "ORDER_CANCELLED",
        OrderEventKind::Expired => "ORDER_EXPIRED",
        OrderEventKind::RefundDue => "ORDER_REFUND_DUE",
        OrderEventKind::Refunded => "ORDER_REFUNDED",
        OrderEventKind::Fulfilled => "ORDER_FULFILLED",
        OrderEventKind::LinesCancelled => "ORDER_LINES_CANCELLED",
        OrderEventKind::LinesRefunded => "ORDER_LINES_REFUNDED",
        OrderEventKind::Returned => "ORDER_RETURNED",
        OrderEventKind::Reversed => "ORDER_REVERSED",
        OrderEventKind::Committed => "ORDER_COMMITTED",
        OrderEventKind::PartlyPaid => "ORDER_PARTLY_PAID",
        OrderEventKind::Edited => "ORDER_EDITED",
        OrderEventKind::Picked => "ORDER_PICKED",
        OrderEventKind::Ready => "ORDER_READY",
        OrderEventKind::ChargedBack => "ORDER_CHARGED_BACK",
        OrderEventKind::RefundWithdrawn => "ORDER_REFUND_WITHDRAWN",
        OrderEventKind::PaymentAuthorized => "ORDER_PAYMENT_AUTHORIZED",
        OrderEventKind::PaymentRevoked => "ORDER_PAYMENT_REVOKED",
        OrderEventKind::RefundFailed => "ORDER_REFUND_FAILED",
    }
}

open_responses! {
    /// A page of orders.
    OrderPage {
        /// The orders, in creation order.
        orders: Vec<Order>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }
}

impl OrderPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(orders: Vec<Order>, next: Option<u64>) -> Self {
        Self { orders, next }
    }
}
