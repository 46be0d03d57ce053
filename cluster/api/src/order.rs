//! Request and response bodies for orders, used by the node, the order service and the SDK.

use std::collections::BTreeMap;

use crate::fulfillment::{Fulfillment, Refund, Return, amount_of, fulfillment_name};
use holdfast_model::{
    Amount, Command, Currency, FulfillmentMode, HoldId, OrderAction, OrderEventKind, OrderId, OrderStatus,
    OrderView, Owed, Owner, Payment as PaymentView, PaymentId, PaymentOutcome, PaymentState, Reference,
};
use serde::{Deserialize, Serialize};

use crate::body::{Hold, HoldLine};
use crate::request::{LineBody, lines_of, ttl_ms};

macro_rules! requests {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            #[serde(rename_all = "camelCase", deny_unknown_fields)]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

requests! {
    /// Places an order and creates the hold for its goods.
    PlaceOrder {
        /// The lines to order. Lines for the same row are summed.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// How long the buyer has to pay, in seconds. If absent, the order never expires.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The order id. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        order_id: Option<OrderId>,
        /// The id of the order's hold. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// The order's owner, such as a cart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// An external reference, such as a customer.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
    }
    /// Replaces an order's lines.
    ReplaceOrderLines {
        /// The new lines. Lines for the same row are summed.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// The id of the order's new hold. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
    }
    /// Reports the outcome of a payment for an order.
    PayOrder {
        /// The payment provider's id for the payment.
        payment_id: PaymentId,
        /// `SUCCEEDED` or `FAILED`.
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["SUCCEEDED", "FAILED"])))]
        outcome: String,
        /// The amount in the currency's minor units. It must be given together with `currency`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        amount_minor: Option<u64>,
        /// The currency, such as `EUR` (ISO 4217).
        #[serde(default, skip_serializing_if = "Option::is_none")]
        currency: Option<Currency>,
        /// If the order has expired, try to reserve its stock again.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        reacquire: bool,
    }
    /// Reports that a payment was refunded.
    RefundOrder {
        /// The payment provider's id for the payment.
        payment_id: PaymentId,
    }
}

impl PlaceOrder {
    /// Builds the command. Absent ids become nil ids, which are replaced with generated ones later.
    #[must_use]
    pub fn into_command(self) -> Command {
        let nil = uuid::Uuid::nil();
        Command::Order {
            order: self.order_id.unwrap_or(OrderId::from_uuid(nil)),
            action: OrderAction::Place {
                hold: self.hold_id.unwrap_or(HoldId::from_uuid(nil)),
                lines: lines_of(self.lines),
                ttl_ms: ttl_ms(self.ttl_seconds),
                owner: self.owner,
                reference: self.reference,
            },
        }
    }
}

impl ReplaceOrderLines {
    /// Builds the command for the given order. An absent hold id becomes the nil id, which is replaced with a generated one
    /// later.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        let hold = self.hold_id.unwrap_or(HoldId::from_uuid(uuid::Uuid::nil()));
        Command::Order { order, action: OrderAction::ReplaceLines { hold, lines: lines_of(self.lines) } }
    }
}

impl PayOrder {
    /// Builds the command for the given order.
    ///
    /// # Errors
    /// Returns a message if the outcome or the amount is invalid.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let outcome = match self.outcome.as_str() {
            "SUCCEEDED" => PaymentOutcome::Succeeded,
            "FAILED" => PaymentOutcome::Failed,
            other => return Err(format!("outcome must be SUCCEEDED or FAILED, got {other:?}")),
        };
        let amount = amount_of(self.amount_minor, self.currency)?;
        let (payment, reacquire) = (self.payment_id, self.reacquire);
        Ok(Command::Order { order, action: OrderAction::Pay { payment, outcome, amount, reacquire } })
    }
}

impl RefundOrder {
    /// Builds the command that records this refund on `order`.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        Command::Order { order, action: OrderAction::Refund { payment: self.payment_id } }
    }
}

/// An order as the API returns it, with its lines and payments.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Order {
    /// The id that identifies this order in request paths.
    pub order_id: String,
    /// `PLACED`, `PAID`, `FULFILLED`, `CANCELLED` or `EXPIRED`. Only an order with deferred fulfillment becomes `FULFILLED`.
    pub status: String,
    /// The id of the hold that reserves the order's goods.
    pub hold_id: String,
    /// The payment deadline in RFC 3339, or null if there is none.
    pub expires_at: Option<String>,
    /// Milliseconds until the deadline. This is exact, whereas `expiresAt` is approximate.
    pub expires_in_ms: Option<u64>,
    /// The owner that the stock is reserved for.
    pub owner: Option<String>,
    /// An external reference, such as a document number.
    pub reference: Option<String>,
    /// Whether the buyer is owed a refund, that is, whether any payment or refund has the status `REFUND_DUE`.
    pub refund_due: bool,
    /// The ordered items and their quantities, one line per stock row.
    pub lines: Vec<HoldLine>,
    /// The order's payments, in the order in which they were first reported.
    pub payments: Vec<Payment>,
    /// `IMMEDIATE` or `DEFERRED`. Of a paid deferred order's lines, `reserved` is open, `confirmed` is fulfilled and `released` is
    /// cancelled.
    #[serde(default = "immediate")]
    pub fulfillment: String,
    /// The shipments and pick-ups, oldest first. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fulfillments: Vec<Fulfillment>,
    /// The refunds for units that were cancelled after payment, oldest first. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refunds: Vec<Refund>,
    /// The returns, oldest first. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub returns: Vec<Return>,
}

/// A payment of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Payment {
    /// The payment provider's id for the payment.
    pub payment_id: String,
    /// `FAILED`, `ACCEPTED`, `REFUND_DUE` or `REFUNDED`.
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
}

/// A page of orders.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct OrderPage {
    /// The orders, in creation order.
    pub orders: Vec<Order>,
    /// The `after` value for the next page, or null on the last page.
    pub next: Option<u64>,
}

fn immediate() -> String {
    fulfillment_name(FulfillmentMode::Immediate).to_owned()
}

impl From<&OrderView> for Order {
    fn from(order: &OrderView) -> Self {
        let mut hold = Hold::from(&order.hold);
        let detail = order.detail.iter();
        let mut returned = BTreeMap::new();
        for line in detail.clone().flat_map(|detail| &detail.returns).flat_map(|part| &part.lines) {
            *returned.entry((line.store.as_str(), line.item.as_str())).or_default() += line.qty.get();
        }
        for line in &mut hold.lines {
            line.returned = returned.get(&(line.store_id.as_str(), line.item_id.as_str())).copied();
        }
        let payment = |payment: &PaymentView| Payment {
            idempotency_key: order.refund_key(&Owed::Payment(payment.id.clone())),
            ..payment.into()
        };
        let refund = |refund: &holdfast_model::Refund| Refund {
            idempotency_key: order.refund_key(&Owed::Refund(refund.id.clone())),
            ..refund.into()
        };
        Self {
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
            returns: detail.flat_map(|detail| &detail.returns).map(Return::from).collect(),
        }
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
        }
    }
}

/// Selects which orders to list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrderFilter {
    /// All orders.
    All,
    /// Orders with this status.
    Status(OrderStatus),
    /// Orders with a refund due.
    RefundDue,
}

impl OrderFilter {
    /// Parses the `status` query parameter. `None` selects all orders.
    ///
    /// # Errors
    /// Returns a message if the name is neither an order status nor `REFUND_DUE`.
    pub fn of(name: Option<&str>) -> Result<Self, String> {
        let Some(name) = name else { return Ok(Self::All) };
        if name == payment_state_name(PaymentState::RefundDue) {
            return Ok(Self::RefundDue);
        }
        let known = OrderStatus::all().find(|&status| order_status_name(status) == name);
        known.map(Self::Status).ok_or_else(|| {
            format!("status must be PLACED, PAID, FULFILLED, CANCELLED, EXPIRED or REFUND_DUE, got {name:?}")
        })
    }
}

/// The API name of an order's status.
#[must_use]
pub const fn order_status_name(status: OrderStatus) -> &'static str {
    match status {
        OrderStatus::Placed => "PLACED",
        OrderStatus::Paid => "PAID",
        OrderStatus::Cancelled => "CANCELLED",
        OrderStatus::Expired => "EXPIRED",
        OrderStatus::Fulfilled => "FULFILLED",
    }
}

/// The API name of a payment's state.
#[must_use]
pub const fn payment_state_name(state: PaymentState) -> &'static str {
    match state {
        PaymentState::Failed => "FAILED",
        PaymentState::Accepted => "ACCEPTED",
        PaymentState::RefundDue => "REFUND_DUE",
        PaymentState::Refunded => "REFUNDED",
    }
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
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pay(outcome: &str, amount_minor: Option<u64>, currency: Option<&str>) -> Result<Command, String> {
        let body = PayOrder {
            payment_id: PaymentId::new("p1").unwrap(),
            outcome: outcome.to_owned(),
            amount_minor,
            currency: currency.map(|code| code.parse().unwrap()),
            reacquire: false,
        };
        body.into_command(OrderId::from_uuid(uuid::Uuid::nil()))
    }

    #[test]
    fn a_payment_that_is_not_whole_is_refused_in_words() {
        assert!(pay("SUCCEEDED", Some(5), Some("EUR")).is_ok());
        assert!(pay("FAILED", None, None).is_ok());
        for (outcome, amount, currency) in
            [("succeeded", None, None), ("FAILED", Some(5), None), ("FAILED", None, Some("EUR"))]
        {
            assert!(pay(outcome, amount, currency).is_err(), "{outcome} {amount:?} {currency:?}");
        }
        assert!(pay("SUCCEEDED", Some(1 << 53), Some("EUR")).unwrap_err().contains("9007199254740991"));
    }

    #[test]
    fn a_list_is_of_a_status_or_of_what_is_owed() {
        assert_eq!(OrderFilter::of(None), Ok(OrderFilter::All));
        assert_eq!(OrderFilter::of(Some("PAID")), Ok(OrderFilter::Status(OrderStatus::Paid)));
        assert_eq!(OrderFilter::of(Some("REFUND_DUE")), Ok(OrderFilter::RefundDue));
        assert!(OrderFilter::of(Some("paid")).is_err());
    }
}
