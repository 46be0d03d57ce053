//! Released types that a newer type has superseded. They stay so that existing programs compile, and are hidden from the docs.
//!
//! A released struct cannot gain a field, so each has a successor with more. For the same input the successor yields the same command,
//! and so the same fingerprint, and it has the released type's name in the OpenAPI documents.

use holdfast_model::{
    Actor, ApiKeyView, Command, Currency, Description, HoldId, ItemId, OrderAction, OrderId, Owner,
    PaymentId, PaymentOutcome, Quantity, Reason, Reference, Role, Roles, Secret, SecretHash, StoreId,
    SubscriptionAction, SubscriptionId, TransferId, WebhookUrl,
};
use serde::{Deserialize, Serialize};

use crate::cluster::key_command;
use crate::orders::amount_of;
use crate::registry::read_post_url;
use crate::wire::lines::{LineBody, lines_of};
use crate::wire::macros::closed_requests;
use crate::wire::parameters::ttl_ms;
use crate::wire::time::rfc3339;

/// Creates an API key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewApiKey {
    /// The key's name, which is recorded as the actor of every command sent with it.
    pub name: Actor,
    /// At least one of the roles `read`, `sell`, `stock` and `admin`. Every role includes read access.
    pub roles: Vec<Role>,
    /// The stores that the key is restricted to. If absent, it has access to all stores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stores: Option<Vec<StoreId>>,
    /// The hex-encoded SHA-256 of a secret that the client generated, so that the secret itself stays with the client. If absent,
    /// the node generates a secret and returns it once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schemars(extend("pattern" = "^[0-9a-fA-F]{64}$")))]
    pub secret_hash: Option<String>,
}

/// An API key's name and permissions, without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ApiKey {
    /// The key's name, which is recorded as the actor of every command sent with it.
    pub name: Actor,
    /// The roles that the key grants.
    pub roles: Vec<Role>,
    /// The stores that the key is restricted to, or null for all stores.
    pub stores: Option<Vec<StoreId>>,
    /// The creation time in RFC 3339.
    pub at: String,
}

/// All API keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ApiKeyList {
    /// The keys, sorted by name.
    pub keys: Vec<ApiKey>,
}

/// The caller's authenticated identity.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct WhoAmI {
    /// The caller's name, or null if authentication is disabled.
    pub name: Option<Actor>,
    /// The caller's roles.
    pub roles: Vec<Role>,
    /// The stores that the caller is restricted to, or null for all stores.
    pub stores: Option<Vec<StoreId>>,
    /// Milliseconds until the caller's token expires. Absent for an API key, which does not expire.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_in_ms: Option<u64>,
}

impl NewApiKey {
    /// Builds the command that creates the key with this secret hash.
    ///
    /// # Errors
    /// Returns a message if `roles` or `stores` is an empty list.
    pub fn into_command(self, secret: SecretHash) -> Result<Command, String> {
        key_command(self.name, secret, Roles::of(&self.roles), self.stores)
    }
}

impl From<&ApiKeyView> for ApiKey {
    fn from(view: &ApiKeyView) -> Self {
        let (name, roles, stores) = (view.name.clone(), view.roles.list(), view.stores.clone());
        Self { name, roles, stores, at: rfc3339(view.at_utc) }
    }
}

closed_requests! {
    /// Creates a hold with one or more lines.
    NewHold {
        /// The lines to reserve. Lines for the same row are summed.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// The time to live in seconds. If absent, the hold never expires.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The hold id. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// The owner that the stock is reserved for.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// If stock is insufficient, reserve what is available for each line instead of refusing.
        #[serde(default)]
        allow_partial: bool,
    }

    /// Confirms a hold's line as sold. The store and item are in the path.
    Confirm {
        /// The hold to confirm.
        hold_id: HoldId,
        /// The quantity to confirm. If absent, the whole hold is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
    }

    /// Confirms all or part of a hold as sold.
    ConfirmHold {
        /// The lines to confirm. If absent, everything still reserved is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
    }

    /// Adjusts a row's available stock.
    Adjust {
        /// The number of units to add, or to remove if negative. It must not be 0.
        #[cfg_attr(feature = "openapi", schemars(range(min = -crate::openapi::MAX_DELTA, max = crate::openapi::MAX_DELTA), extend("not" = {"const": 0})))]
        delta: i64,
        /// A free-text reason.
        reason: Reason,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// If given, the request is refused unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }

    /// Sets a row's safety stock and backorder limit.
    Policy {
        /// The units that holds can never reserve. Unchanged if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        safety_stock: Option<u64>,
        /// The units that may be sold beyond the stock on hand. Unchanged if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        backorder_limit: Option<u64>,
        /// If given, the request is refused unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }

    /// Creates a transfer of goods between two stores.
    NewTransfer {
        /// The item to transfer.
        item_id: ItemId,
        /// The source store.
        from_store_id: StoreId,
        /// The destination store.
        to_store_id: StoreId,
        /// The number of units to ship.
        qty: Quantity,
        /// Also record the receipt at the destination, in the same command.
        #[serde(default)]
        at_once: bool,
        /// The transfer id. Generated if absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transfer_id: Option<TransferId>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
    }

    /// Records the receipt of a transfer at its destination.
    ReceiveTransfer {
        /// The quantity received. Defaults to everything still in transit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
    }

    /// Closes a transfer whose remaining units will not arrive.
    Close {
        /// The reason for the shortfall.
        reason: Reason,
    }

    /// Cancels a transfer.
    Cancel {
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
    }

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

impl NewHold {
    /// Builds the command. An absent id becomes the nil id, which is replaced with a generated one later.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::Reserve {
            hold: self.hold_id.unwrap_or(HoldId::from_uuid(uuid::Uuid::nil())),
            lines: lines_of(self.lines),
            ttl_ms: ttl_ms(self.ttl_seconds),
            allow_partial: self.allow_partial,
            owner: self.owner,
        }
    }
}

impl ConfirmHold {
    /// Builds the command that confirms `hold`.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Confirm { hold, lines: self.lines.map(lines_of), reacquire: self.reacquire }
    }
}

impl Adjust {
    /// Builds the model command that applies this request to the row of `item` in `store`.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { delta, reason, reference, expected_version } = self;
        Command::Adjust { store, item, delta, reason, reference, expected_version }
    }
}

impl Policy {
    /// Builds the model command that applies this request to the row of `item` in `store`.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { safety_stock, backorder_limit, expected_version } = self;
        Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version }
    }
}

impl NewTransfer {
    /// Builds the command. An absent id becomes the nil id, which is replaced with a generated one later.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::Transfer {
            transfer: self.transfer_id.unwrap_or(TransferId::from_uuid(uuid::Uuid::nil())),
            item: self.item_id,
            from: self.from_store_id,
            to: self.to_store_id,
            qty: self.qty,
            at_once: self.at_once,
            reason: self.reason,
            reference: self.reference,
        }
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

/// Creates a webhook subscription. If the id exists and all other fields match, the request rotates its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewSubscription {
    /// The subscription id. Generated if absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscription_id: Option<SubscriptionId>,
    /// The store whose movements are sent.
    pub store_id: StoreId,
    /// The URL that webhooks are posted to.
    #[serde(deserialize_with = "read_post_url")]
    pub url: WebhookUrl,
    /// The webhook signing secret: `whsec_` followed by the base64 of 24 to 64 bytes.
    pub secret: Secret,
    /// A human-readable description.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<Description>,
}

impl NewSubscription {
    /// Builds the command. An absent id becomes the nil id, which is replaced with a generated one later.
    #[must_use]
    pub fn into_command(self) -> Command {
        let Self { subscription_id, store_id: store, url, secret, description } = self;
        Command::Subscription {
            subscription: subscription_id.unwrap_or(SubscriptionId::from_uuid(uuid::Uuid::nil())),
            action: SubscriptionAction::Subscribe { store, url, secret, description },
        }
    }
}
