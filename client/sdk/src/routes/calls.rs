//! One typed method for each route of the HTTP API. Each method declares what makes its request safe to retry.

use holdfast_api::{
    AddMember, Adjust, ApiKeyList, Audit, BatchCommand, BatchRequest, BatchResult, Cancel, Close, Confirm,
    ConfirmHold, Count, DeadLetter, Extend, Hold, MadeApiKey, NewApiKey, NewDeadLetter,
    NewFilteredSubscription, NewHold, NewSku, NewSubscription, NewTransfer, Order, PayOrder, PlaceOrder,
    Policy, RaiseModelVersion, Receive, ReceiveTransfer, RefundOrder, Release, ReleaseHold,
    ReplaceOrderLines, Reserve, Retire, Row, Sale, Settings, Status, Subscription, Transfer,
    TransferLeadership, TrimLedger, WhoAmI, path_segment,
};
use holdfast_model::{
    Actor, Command, DeadLetterId, HoldId, ItemId, OrderId, StoreId, SubscriptionId, TransferId,
};
use reqwest::Method;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::client::{parse, payload};
use crate::transport::attempt::Call;
use crate::transport::fast_path;
use crate::{Client, Error};

/// The source of a write's idempotency, which decides whether the client may retry it.
pub(crate) enum Idempotency {
    /// The write is idempotent by itself: it identifies a hold, a transfer, an order or a store event, or it sets an absolute
    /// value.
    Inherent,
    /// The write needs an idempotency key, which is generated unless the caller supplied one.
    Keyed,
    /// The write is not idempotent, so it is not retried once it may have been applied.
    Never,
}

impl Idempotency {
    /// Returns `Inherent` for a write to a whole hold or transfer, because the hold or transfer ID is enough to deduplicate it.
    /// Returns `Keyed` for a write to only part of one, which needs an idempotency key.
    pub(crate) const fn keyed_unless(is_whole: bool) -> Self {
        if is_whole { Self::Inherent } else { Self::Keyed }
    }
}

/// The path of a row, followed by `action`.
pub(crate) fn row_path(store: &StoreId, item: &ItemId, action: &str) -> String {
    format!("/inventory/{}/items/{}{action}", path_segment(store.as_str()), path_segment(item.as_str()))
}

/// Reading and changing stock.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Creates a stock row.
    pub async fn create_sku(&self, body: &NewSku) -> Result<Row, Error> {
        self.change(Method::POST, "/admin/newSKU", Idempotency::Keyed, body).await
    }

    /// Returns a stock row.
    pub async fn row(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.get(&row_path(store, item, "")).await
    }

    /// Returns a stock row's quantities, version and sequence number as they were right after the ledger record with sequence
    /// number `seq`.
    pub async fn row_at(&self, store: &StoreId, item: &ItemId, seq: u64) -> Result<Value, Error> {
        self.get(&row_path(store, item, &format!("?atSeq={seq}"))).await
    }

    /// Adjusts a row's available quantity.
    pub async fn adjust(&self, store: &StoreId, item: &ItemId, body: &Adjust) -> Result<Row, Error> {
        self.change(Method::POST, &row_path(store, item, "/adjust"), Idempotency::Keyed, body).await
    }

    /// Records a physical stock count.
    pub async fn count(&self, store: &StoreId, item: &ItemId, body: &Count) -> Result<Row, Error> {
        let repeat = Idempotency::keyed_unless(body.event_id.is_some());
        self.change(Method::POST, &row_path(store, item, "/count"), repeat, body).await
    }

    /// Records a sale that has already happened.
    pub async fn sale(&self, store: &StoreId, item: &ItemId, body: &Sale) -> Result<Row, Error> {
        let repeat = Idempotency::keyed_unless(body.event_id.is_some());
        self.change(Method::POST, &row_path(store, item, "/sale"), repeat, body).await
    }

    /// Records goods that have arrived.
    pub async fn receive(&self, store: &StoreId, item: &ItemId, body: &Receive) -> Result<Row, Error> {
        let repeat = Idempotency::keyed_unless(body.event_id.is_some());
        self.change(Method::POST, &row_path(store, item, "/receive"), repeat, body).await
    }

    /// Sets a stock row's policy, such as its safety stock and backorder limit, which determines how many units are sellable.
    pub async fn set_policy(&self, store: &StoreId, item: &ItemId, body: &Policy) -> Result<Row, Error> {
        self.change(Method::PUT, &row_path(store, item, "/policy"), Idempotency::Keyed, body).await
    }

    /// Retires a stock row, so that it accepts no new holds (reservations).
    pub async fn retire(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.change(Method::POST, &row_path(store, item, "/retire"), Idempotency::Keyed, &Retire {}).await
    }

    /// Reactivates a retired row, so that it accepts holds again.
    pub async fn reactivate(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.change(Method::POST, &row_path(store, item, "/reactivate"), Idempotency::Keyed, &Retire {}).await
    }

    /// Removes an empty stock row, which is the record of one item in one store.
    pub async fn remove_sku(&self, store: &StoreId, item: &ItemId) -> Result<Row, Error> {
        self.change(Method::DELETE, &row_path(store, item, ""), Idempotency::Keyed, &Retire {}).await
    }
}

/// Reserving stock.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Reserves units of one item in one store by creating a hold. Generates a hold ID if the body has none.
    pub async fn reserve(&self, store: &StoreId, item: &ItemId, mut body: Reserve) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        let command = || body.clone().into_command(store.clone(), item.clone());
        self.change_hold(&row_path(store, item, "/reserve"), &body, command).await
    }

    /// Confirms all or part of a hold (a reservation) on one item in one store. The confirmed units are sold.
    pub async fn confirm_line(&self, store: &StoreId, item: &ItemId, body: &Confirm) -> Result<Hold, Error> {
        let repeat = Idempotency::keyed_unless(body.qty.is_none());
        self.change(Method::POST, &row_path(store, item, "/confirm"), repeat, body).await
    }

    /// Releases all or part of a hold (a reservation) on one item in one store, without selling the units.
    pub async fn release_line(&self, store: &StoreId, item: &ItemId, body: &Release) -> Result<Hold, Error> {
        let repeat = Idempotency::keyed_unless(body.qty.is_none());
        self.change(Method::POST, &row_path(store, item, "/release"), repeat, body).await
    }

    /// Creates a hold: a reservation with one or more lines, each for one item in one store. Generates a hold ID if the body has
    /// none.
    pub async fn hold(&self, mut body: NewHold) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        if body.lines.len() > fast_path::MAX_LINES {
            return self.change(Method::POST, "/holds", Idempotency::Inherent, &body).await;
        }
        self.change_hold("/holds", &body, || body.clone().into_command()).await
    }

    /// Fetches the hold (stock reservation) with this ID.
    pub async fn get_hold(&self, hold: HoldId) -> Result<Hold, Error> {
        self.get(&format!("/holds/{hold}")).await
    }

    /// Confirms a whole hold (a reservation), or only the lines given in `body`. The confirmed units are sold.
    pub async fn confirm(&self, hold: HoldId, body: &ConfirmHold) -> Result<Hold, Error> {
        let path = format!("/holds/{hold}/confirm");
        if body.lines.is_some() {
            return self.change(Method::POST, &path, Idempotency::Keyed, body).await;
        }
        let command = || Command::Confirm { hold, lines: None, reacquire: body.reacquire };
        self.change_hold(&path, body, command).await
    }

    /// Releases a whole hold (a reservation), or only the lines given in `body`, without selling the units.
    pub async fn release(&self, hold: HoldId, body: &ReleaseHold) -> Result<Hold, Error> {
        let path = format!("/holds/{hold}/release");
        if body.lines.is_some() {
            return self.change(Method::POST, &path, Idempotency::Keyed, body).await;
        }
        let command = || Command::Release { hold, lines: None, reason: body.reason.clone() };
        self.change_hold(&path, body, command).await
    }

    /// Sets a hold to expire `ttl_seconds` from now.
    pub async fn extend(&self, hold: HoldId, ttl_seconds: u64) -> Result<Hold, Error> {
        let path = format!("/holds/{hold}/extend");
        self.change(Method::POST, &path, Idempotency::Keyed, &Extend { ttl_seconds }).await
    }
}

/// Transfers between stores.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Starts a transfer to another store. Generates a transfer ID if the body has none.
    pub async fn transfer(&self, mut body: NewTransfer) -> Result<Transfer, Error> {
        body.transfer_id.get_or_insert_with(new_transfer_id);
        self.change(Method::POST, "/transfers", Idempotency::Inherent, &body).await
    }

    /// Fetches the stock transfer between stores that has this ID.
    pub async fn get_transfer(&self, transfer: TransferId) -> Result<Transfer, Error> {
        self.get(&format!("/transfers/{transfer}")).await
    }

    /// Records the arrival of all or part of the units in transit.
    pub async fn receive_transfer(
        &self,
        transfer: TransferId,
        body: &ReceiveTransfer,
    ) -> Result<Transfer, Error> {
        let repeat = Idempotency::keyed_unless(body.qty.is_none());
        self.change(Method::POST, &format!("/transfers/{transfer}/receive"), repeat, body).await
    }

    /// Closes a transfer whose remaining units will not arrive.
    pub async fn close_transfer(&self, transfer: TransferId, body: &Close) -> Result<Transfer, Error> {
        self.change(Method::POST, &format!("/transfers/{transfer}/close"), Idempotency::Inherent, body).await
    }

    /// Cancels a stock transfer between stores.
    pub async fn cancel_transfer(&self, transfer: TransferId, body: &Cancel) -> Result<Transfer, Error> {
        self.change(Method::POST, &format!("/transfers/{transfer}/cancel"), Idempotency::Inherent, body).await
    }
}

/// Orders and payments.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Places an order. Generates the order ID and the hold ID if the body lacks them.
    pub async fn place_order(&self, mut body: PlaceOrder) -> Result<Order, Error> {
        body.order_id.get_or_insert_with(new_order_id);
        body.hold_id.get_or_insert_with(new_hold_id);
        self.change(Method::POST, "/orders", Idempotency::Inherent, &body).await
    }

    /// Returns an order.
    pub async fn get_order(&self, order: OrderId) -> Result<Order, Error> {
        self.get(&format!("/orders/{order}")).await
    }

    /// Replaces an order's lines. A new hold reserves the stock for them, and its ID is generated if the body has none.
    pub async fn replace_order_lines(
        &self,
        order: OrderId,
        mut body: ReplaceOrderLines,
    ) -> Result<Order, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.change(Method::PUT, &format!("/orders/{order}/lines"), Idempotency::Inherent, &body).await
    }

    /// Records the result of a payment for an order.
    pub async fn pay_order(&self, order: OrderId, body: &PayOrder) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/payment"), Idempotency::Inherent, body).await
    }

    /// Cancels an unpaid order, or all open units of a paid order with deferred fulfillment.
    pub async fn cancel_order(&self, order: OrderId, body: &Cancel) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/cancel"), Idempotency::Inherent, body).await
    }

    /// Records that a refund that was due has been paid.
    pub async fn refund_order(&self, order: OrderId, body: &RefundOrder) -> Result<Order, Error> {
        self.change(Method::POST, &format!("/orders/{order}/refund"), Idempotency::Inherent, body).await
    }
}

/// Webhook subscriptions and dead letters. Removals carry an idempotency key, because a retry would otherwise fail with "not
/// found".
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Creates a webhook subscription, or rotates the secret of an existing one, and returns its ID. Generates the ID if the body
    /// has none.
    pub async fn add_subscription(&self, mut body: NewSubscription) -> Result<SubscriptionId, Error> {
        let id = *body.subscription_id.get_or_insert_with(new_subscription_id);
        let _: Value = self.change(Method::POST, "/subscriptions", Idempotency::Inherent, &body).await?;
        Ok(id)
    }

    /// Like [`Client::add_subscription`], but the subscription may be limited to movements with certain signals.
    pub async fn add_filtered_subscription(
        &self,
        mut body: NewFilteredSubscription,
    ) -> Result<SubscriptionId, Error> {
        let id = *body.subscription_id.get_or_insert_with(new_subscription_id);
        let _: Value = self.change(Method::POST, "/subscriptions", Idempotency::Inherent, &body).await?;
        Ok(id)
    }

    /// Returns a subscription. `with_secrets` includes its signing secrets, for the service that signs the webhooks.
    pub async fn get_subscription(
        &self,
        subscription: SubscriptionId,
        with_secrets: bool,
    ) -> Result<Subscription, Error> {
        let secrets = if with_secrets { "?secrets=1" } else { "" };
        self.get(&format!("/subscriptions/{subscription}{secrets}")).await
    }

    /// Removes a subscription and its secrets.
    pub async fn remove_subscription(&self, subscription: SubscriptionId) -> Result<Value, Error> {
        let path = format!("/subscriptions/{subscription}");
        self.change(Method::DELETE, &path, Idempotency::Keyed, &Retire {}).await
    }

    /// Stores a dead letter (an undeliverable webhook message or a store event that could not be applied) and returns its ID.
    /// Generates the ID if the body has none.
    pub async fn keep_dead_letter(&self, mut body: NewDeadLetter) -> Result<DeadLetterId, Error> {
        let id = *body.dead_letter_id.get_or_insert_with(new_dead_letter_id);
        let _: Value = self.change(Method::POST, "/dead-letters", Idempotency::Inherent, &body).await?;
        Ok(id)
    }

    /// Returns a dead letter.
    pub async fn get_dead_letter(&self, letter: DeadLetterId) -> Result<DeadLetter, Error> {
        self.get(&format!("/dead-letters/{letter}")).await
    }

    /// Marks a dead letter for replay by the sync service.
    pub async fn requeue_dead_letter(&self, letter: DeadLetterId) -> Result<Value, Error> {
        let path = format!("/dead-letters/{letter}/requeue");
        self.change(Method::POST, &path, Idempotency::Inherent, &Retire {}).await
    }

    /// Removes a dead letter.
    pub async fn remove_dead_letter(&self, letter: DeadLetterId) -> Result<Value, Error> {
        self.change(Method::DELETE, &format!("/dead-letters/{letter}"), Idempotency::Keyed, &Retire {}).await
    }
}

/// Cluster administration and settings.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns the replicated settings.
    pub async fn settings(&self) -> Result<Settings, Error> {
        self.get("/config").await
    }

    /// Atomically changes the replicated settings that are present in `settings`, and returns all settings.
    pub async fn configure(&self, settings: &Settings) -> Result<Settings, Error> {
        self.change(Method::PUT, "/config", Idempotency::Keyed, settings).await
    }

    /// Deletes ledger records older than `before`, and returns the oldest sequence number that remains.
    pub async fn trim_ledger(&self, before: u64) -> Result<Value, Error> {
        self.change(Method::POST, "/ledger/trim", Idempotency::Keyed, &TrimLedger { before }).await
    }

    /// Creates an API key. The caller should generate and keep the secret and send only its hash, which makes the request
    /// idempotent. Without a hash, the request is not retried once it may have been applied.
    pub async fn create_api_key(&self, key: &NewApiKey) -> Result<MadeApiKey, Error> {
        let repeat = if key.secret_hash.is_some() { Idempotency::Inherent } else { Idempotency::Never };
        self.change(Method::POST, "/keys", repeat, key).await
    }

    /// Lists all API keys.
    pub async fn api_keys(&self) -> Result<ApiKeyList, Error> {
        self.get("/keys").await
    }

    /// Revokes an API key.
    pub async fn revoke_api_key(&self, name: &Actor) -> Result<MadeApiKey, Error> {
        self.change(Method::DELETE, &format!("/keys/{name}"), Idempotency::Keyed, &json!({})).await
    }

    /// Returns the principal that the cluster authenticates this client as.
    pub async fn who_am_i(&self) -> Result<WhoAmI, Error> {
        self.get("/whoami").await
    }

    /// Returns one node's status, without retries.
    pub async fn status_of(&self, endpoint: &str) -> Result<Status, Error> {
        self.call_once(endpoint, &Call::get("/cluster")).await
    }

    /// Makes the node at `endpoint` check its state against the inventory invariants, and returns its report. The request is not
    /// retried.
    pub async fn audit_of(&self, endpoint: &str) -> Result<Audit, Error> {
        self.call_once(endpoint, &Call::get("/audit")).await
    }

    /// Takes a snapshot on one node and returns its log index.
    pub async fn snapshot_of(&self, endpoint: &str) -> Result<Value, Error> {
        let payload = payload(&json!({}))?;
        let call =
            Call { method: Method::POST, path: "/cluster/snapshot", key: None, payload, is_repeatable: true };
        self.call_once(endpoint, &call).await
    }

    /// Adds a node that is waiting to join the cluster.
    pub async fn add_member(&self, body: &AddMember) -> Result<Status, Error> {
        self.change(Method::POST, "/cluster/members", Idempotency::Inherent, body).await
    }

    /// Promotes a learner to a voter.
    pub async fn promote(&self, id: u64) -> Result<Status, Error> {
        self.change(
            Method::POST,
            &format!("/cluster/members/{id}/promote"),
            Idempotency::Inherent,
            &json!({}),
        )
        .await
    }

    /// Removes a member permanently. The request is not retried once it may have been applied, because the retry would report an
    /// unknown member.
    pub async fn remove_member(&self, id: u64) -> Result<Status, Error> {
        self.change(Method::DELETE, &format!("/cluster/members/{id}"), Idempotency::Never, &json!({})).await
    }

    /// Transfers leadership. The request is not retried once it may have been applied, because the retry could transfer
    /// leadership again.
    pub async fn transfer_leadership(&self, to: Option<u64>) -> Result<Status, Error> {
        self.change(Method::POST, "/cluster/leader", Idempotency::Never, &TransferLeadership { to }).await
    }

    /// Raises the cluster's model version (the version of the state machine's rules) to `to`. If `to` is `None`, raises it to the
    /// highest version that the leader supports.
    pub async fn raise_model_version(&self, to: Option<u32>) -> Result<Status, Error> {
        self.change(Method::POST, "/cluster/model-version", Idempotency::Inherent, &RaiseModelVersion { to })
            .await
    }
}

impl Client {
    /// Executes a JSON batch in the format of [`BatchRequest`]. Each command succeeds or fails independently, unless the batch
    /// is `atomic`. A request that may have been applied is retried only if the client has an idempotency key, or every
    /// command is idempotent or has its own. [`Client::batch`] adds the missing IDs and keys, and is faster.
    ///
    /// # Errors
    /// See [`Error`]. Returns [`Error::Invalid`] if the JSON is not a valid batch.
    pub async fn batch_json(&self, batch: &Value) -> Result<BatchResult, Error> {
        let body = BatchRequest::deserialize(batch)
            .map_err(|error| Error::Invalid(format!("invalid batch: {error}")))?;
        let is_safe =
            |one: &BatchCommand| one.idempotency_key.is_some() || one.command.properties().idempotent;
        let is_repeatable = self.key().is_some() || body.commands.iter().all(is_safe);
        let repeat = if is_repeatable { Idempotency::Inherent } else { Idempotency::Never };
        self.change(Method::POST, "/batch", repeat, batch).await
    }

    pub(crate) async fn change<B: Serialize, T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        repeat: Idempotency,
        body: &B,
    ) -> Result<T, Error> {
        let made = (matches!(repeat, Idempotency::Keyed) && self.key().is_none()).then(new_key);
        let key = self.key().or(made.as_deref());
        let is_repeatable = !matches!(repeat, Idempotency::Never);
        let call = Call { method, path, key, payload: payload(body)?, is_repeatable };
        let done = self.call(&call).await.and_then(|answer| parse(&answer));
        done.map_err(|error| match &made {
            // The key was generated here, so the caller needs to be told it in order to retry.
            Some(key) => error.about(&format!("repeat it with the idempotency key {key}")),
            None => error,
        })
    }
}

/// Generates an idempotency key.
pub(crate) fn new_key() -> String {
    Uuid::new_v4().to_string()
}

pub(crate) fn new_hold_id() -> HoldId {
    HoldId::from_uuid(Uuid::now_v7())
}

pub(crate) fn new_transfer_id() -> TransferId {
    TransferId::from_uuid(Uuid::now_v7())
}

pub(crate) fn new_order_id() -> OrderId {
    OrderId::from_uuid(Uuid::now_v7())
}

pub(crate) fn new_subscription_id() -> SubscriptionId {
    SubscriptionId::from_uuid(Uuid::now_v7())
}

pub(crate) fn new_dead_letter_id() -> DeadLetterId {
    DeadLetterId::from_uuid(Uuid::now_v7())
}
