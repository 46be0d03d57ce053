//! The web shop's requests and books, as a history records them, and the HTTP form of the requests.

use reqwest::Method;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::deferred::Response;
use crate::deferred::wire::{CURRENCY, SHOP_STORE};
use crate::wire;

/// What a payment provider reports about a payment, in the order in which it happens.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Outcome {
    /// Nothing is decided yet.
    Pending,
    /// An attempt was declined.
    Failed,
    /// The money is reserved.
    Authorized,
    /// The money has arrived.
    Succeeded,
    /// The payment brings no money after all.
    Revoked,
}

/// A refund that an order shows as due.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DueRefund {
    /// The payment that it draws on.
    pub payment: String,
    /// Its `refundId`, or `None` if the whole payment is due.
    pub refund: Option<String>,
    /// The key by which the provider deduplicates it.
    pub key: String,
    /// The amount in minor units.
    pub amount: u64,
}

/// One request of a purchase. A retry sends the same value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Step {
    /// Creates the purchase's stock row with this many units.
    Stock(u64),
    /// Reserves this many units. A retry makes another cart, which only its deadline ends.
    FillCart(u64),
    /// Makes an order of the cart with this ID.
    CheckOut(String),
    /// A till sells units from the shelf, whether or not they are reserved.
    TillSale {
        /// The number of the event.
        id: u64,
        /// The number of units.
        qty: u64,
    },
    /// Passes on the provider's report of a payment.
    Report {
        /// The payment.
        payment: String,
        /// What has happened to it.
        outcome: Outcome,
        /// The authorized or captured amount.
        amount: Option<u64>,
    },
    /// Asks whether units may leave, and records that they do.
    HandOver {
        /// The number of the fulfillment.
        id: u64,
        /// The number of units.
        qty: u64,
    },
    /// Cancels the order or some of it.
    Cancel {
        /// The number of the idempotency key.
        id: u64,
        /// The number of units and the amount to refund for them, or `None` for the whole order.
        part: Option<(u64, u64)>,
    },
    /// Reports that the provider has paid a refund.
    RefundPaid(DueRefund),
    /// Reports that the provider has accepted the void of an authorization that could buy nothing.
    Voided(DueRefund),
    /// Reports that a refund has not reached the buyer, although the provider had accepted it.
    RefundFailed(DueRefund),
    /// Reports a refund that staff have paid in the provider's dashboard.
    StaffRefund {
        /// The number of the refund.
        id: u64,
        /// The payment that it draws on.
        payment: String,
        /// The amount in minor units.
        amount: u64,
    },
}

/// A request with all of its attempts. Times are nanoseconds since the history began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShopRequest {
    /// The number of the purchase, which is also the ID of its item.
    pub purchase: u64,
    /// The order in the response, or else that of the purchase.
    pub order: Option<String>,
    /// Whether the order had expired when the shop last read it.
    pub was_expired: bool,
    /// The request.
    pub step: Step,
    /// When the first attempt was about to be sent.
    pub started: u64,
    /// When the last attempt had ended.
    pub ended: u64,
    /// The response to the last attempt. It is unknown only if the round has ended.
    pub response: Response,
    /// The `cause` of a refusal, or that of the refund for a reported payment.
    pub cause: Option<String>,
}

/// The books of a purchase for which the shop has nothing left to do. Amounts are in minor units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settlement {
    /// The order.
    pub order: String,
    /// The units that the buyer has received.
    pub handed_over: u64,
    /// What the provider has captured and not paid back.
    pub kept: u64,
    /// The most that the shop has done without: discounts, refunds by staff and revoked payments.
    pub waived: u64,
    /// The provider's reports that the cluster has refused every time.
    pub unreported: Vec<Step>,
}

/// What the web shop adds to a history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ShopEvent {
    /// A request has ended.
    Request(ShopRequest),
    /// The provider has refused a refund, because the payment does not have that much.
    RefundRefused {
        /// The order.
        order: String,
        /// The refund.
        refund: DueRefund,
        /// Whether the cluster had acknowledged all of the provider's reports when it showed the refund as due.
        is_all_reported: bool,
    },
    /// A purchase has ended.
    Settled(Settlement),
}

impl Step {
    /// The HTTP request. Its body states facts, and has no option.
    pub(super) fn encode(&self, purchase: u64, order: &str) -> wire::Request {
        let item = purchase.to_string();
        let lines = |qty: u64| json!([{"storeId": SHOP_STORE, "itemId": item, "qty": qty}]);
        let route = |name: &str| format!("/orders/{order}/{name}");
        let outcome_of = |due: &DueRefund| match &due.refund {
            Some(refund) => json!({"refundId": refund, "refundKey": due.key}),
            None => json!({"paymentId": due.payment, "refundKey": due.key}),
        };
        let (path, mut body) = match self {
            Self::Stock(qty) => {
                ("/admin/newSKU".to_owned(), json!({"storeId": SHOP_STORE, "itemId": item, "available": qty}))
            }
            Self::FillCart(qty) => ("/holds".to_owned(), json!({"lines": lines(*qty)})),
            Self::CheckOut(cart) => ("/orders".to_owned(), json!({"fromHoldId": cart})),
            Self::TillSale { id, qty } => {
                (format!("/inventory/{SHOP_STORE}/items/{item}/sale"), wire::event_of(*id, *qty))
            }
            Self::Report { payment, outcome, .. } => {
                (route("payment"), json!({"paymentId": payment, "outcome": outcome}))
            }
            Self::HandOver { id, qty } => {
                (route("fulfillments"), json!({"fulfillmentId": id.to_string(), "lines": lines(*qty)}))
            }
            Self::Cancel { part: None, .. } => (route("cancel"), json!({})),
            Self::Cancel { part: Some((qty, _)), .. } => (route("cancel"), json!({"lines": lines(*qty)})),
            Self::RefundPaid(due) | Self::Voided(due) | Self::RefundFailed(due) => {
                (route("refund"), outcome_of(due))
            }
            Self::StaffRefund { id, payment, .. } => {
                (route("refunds"), json!({"refundId": id.to_string(), "paymentId": payment, "paid": true}))
            }
        };
        match self {
            Self::Report { amount: Some(amount), .. }
            | Self::Cancel { part: Some((_, amount)), .. }
            | Self::StaffRefund { amount, .. } => {
                (body["amountMinor"], body["currency"]) = ((*amount).into(), CURRENCY.into());
            }
            Self::RefundFailed(_) => body["failed"] = true.into(),
            _ => {}
        }
        // A key also stores a refusal, so an abandoned attempt cannot take effect after its retry was refused.
        let key = match self {
            Self::HandOver { id, .. } | Self::Cancel { id, .. } => Some(format!("key-{id}")),
            _ => None,
        };
        wire::Request { method: Method::POST, path, key, body: Some(body) }
    }
}
