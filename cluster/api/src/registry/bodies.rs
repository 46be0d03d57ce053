//! Request and response bodies for the registry, which holds the stores' webhook subscriptions and dead letters.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_model::{
    CauseCode, Code, Command, DeadLetterId, DeadLetterView, Description, Direction, EventId, ItemId,
    LetterAction, LetterBody, LetterCause, LetterKind, LetterStatus, LetterSummary, Reason, Secret, Signal,
    Signals, StoreId, SubscriptionAction, SubscriptionId, SubscriptionView, WebhookUrl,
};
use serde::{Deserialize, Serialize};

use super::hidden_costs::{WITHHELD_REASON, without_cost};
use super::post_url::read_post_url;
use crate::ledger::signal_names;
use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time::rfc3339;

open_requests! {
    /// Creates a webhook subscription. If the id exists and all other fields match, the request rotates its secret.
    #[cfg_attr(feature = "openapi", schemars(rename = "NewSubscription"))]
    NewFilteredSubscription {
        /// The store whose movements or order events are sent. With `orderEvents`, `*` means all stores.
        store_id: StoreId,
        /// The URL that webhook messages are posted to.
        #[serde(deserialize_with = "read_post_url")]
        url: WebhookUrl,
        /// The secret with which webhook messages are signed.
        secret: Secret,
        ;
        /// The caller's id for the subscription, which makes retries idempotent. Without it, one is generated.
        subscription_id?: Option<SubscriptionId>,
        /// A human-readable description.
        description?: Option<Description>,
        /// If not empty, only movements with one of these signals are sent.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::signals"))]
        signals?: Vec<String>,
        /// Whether order events are sent instead of movements. It excludes `signals`.
        order_events?: bool,
    }
}

/// The store id with which a subscription to order events covers the whole chain.
pub const ALL_STORES: &str = "*";

/// Whether a command subscribes to the order events of the whole chain, which only a caller with all stores may do.
#[must_use]
pub fn subscribes_to_all_orders(command: &Command) -> bool {
    matches!(
        command.plain(),
        Command::Subscription { action: SubscriptionAction::Subscribe { store, .. }, .. }
            if store.as_str() == ALL_STORES && command.options().tagged.order_events
    )
}

/// Stores an undeliverable message as a dead letter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewDeadLetter {
    /// The dead letter id. Generated if absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dead_letter_id: Option<DeadLetterId>,
    /// The store that the message was addressed to or came from.
    pub store_id: StoreId,
    /// `TO_STORE` or `FROM_STORE`.
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["TO_STORE", "FROM_STORE"])))]
    pub direction: String,
    /// Why the message could not be delivered.
    pub reason: Reason,
    /// The message as base64. It may contain arbitrary bytes.
    #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::base64"))]
    pub body_base64: String,
}

open_responses! {
    /// The dead letter that was stored, requeued or deleted.
    #[cfg_attr(feature = "openapi", schemars(deny_unknown_fields))]
    DeadLetterRef {
        /// The dead letter's id.
        dead_letter_id: DeadLetterId,
    }

    /// A webhook subscription, which has movements or order events posted to a URL.
    Subscription {
        /// The id that identifies this subscription in request paths.
        subscription_id: String,
        /// The store whose movements or order events are sent. With `orderEvents`, `*` means all stores.
        store_id: String,
        /// The URL that webhooks are posted to.
        url: String,
        /// A human-readable description.
        description: Option<String>,
        /// The webhook signing secrets, current one first. Present only if the request asked for them.
        secrets?: Option<Vec<Secret>>,
        /// If present, only movements with one of these signals are sent.
        signals?: Vec<String>,
        /// True if order events are sent instead of movements. Absent otherwise.
        order_events?: bool,
    }
}

open_responses! {
    /// The subscription that was created or deleted.
    #[cfg_attr(feature = "openapi", schemars(rename = "SubscriptionRef"))]
    SubscriptionResult {
        /// The subscription's id.
        subscription_id: SubscriptionId,
        /// Why a new subscription will stay silent for now: the cluster does not know its store. Absent otherwise.
        warning?: Option<String>,
    }

    /// A page of subscriptions.
    SubscriptionPage {
        /// The subscriptions, in creation order.
        subscriptions: Vec<Subscription>,
        /// The `after` value for the next page, or null on the last page.
        next: Option<u64>,
    }
}

impl SubscriptionResult {
    /// Creates the response to a subscription request.
    #[must_use]
    pub const fn new(subscription_id: SubscriptionId, warning: Option<String>) -> Self {
        Self { subscription_id, warning }
    }
}

impl SubscriptionPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(subscriptions: Vec<Subscription>, next: Option<u64>) -> Self {
        Self { subscriptions, next }
    }
}

open_responses! {
    /// A message that could not be delivered.
    DeadLetter {
        /// The id that identifies this dead letter when it is read, requeued or deleted.
        dead_letter_id: String,
        /// The store that the message was addressed to or came from.
        store_id: String,
        /// `TO_STORE` or `FROM_STORE`.
        direction: String,
        /// `DEAD` or `REQUEUED`.
        status: String,
        /// The most recent reason why delivery failed.
        reason: String,
        /// When the dead letter was first stored, in RFC 3339.
        at: String,
        /// The message as base64.
        body_base64: String,
        /// `FAILURE` if nothing was booked or delivered, or `NOTICE` if a person must make a decision.
        #[cfg_attr(feature = "openapi", schemars(with = "Option<String>"))]
        kind?: Option<LetterKind>,
        /// A code such as `unknown_item`.
        cause?: Option<String>,
        /// The event that the letter is about.
        event_id?: Option<EventId>,
        /// The item that it is about.
        item_id?: Option<ItemId>,
        /// The barcode that it is about.
        code?: Option<Code>,
    }
}

/// Parses the names of signals.
///
/// # Errors
/// If a name is unknown.
pub fn parse_signals<'a>(names: impl IntoIterator<Item = &'a str>) -> Result<Signals, String> {
    names.into_iter().map(|name| name.parse::<Signal>().map_err(|error| error.to_string())).collect()
}

impl NewFilteredSubscription {
    /// Converts the body into its command, which is the released one if there is no filter.
    ///
    /// # Errors
    /// If a signal is unknown, or signals are combined with order events.
    pub fn into_command(self) -> Result<Command, String> {
        let signals = parse_signals(self.signals.iter().map(String::as_str))?;
        let Self { subscription_id, store_id: store, url, secret, description, order_events, .. } = self;
        if order_events && !signals.is_empty() {
            return Err(
                "orderEvents excludes signals, which only movements have; create a subscription for each"
                    .to_owned(),
            );
        }
        let action = if signals.is_empty() {
            SubscriptionAction::Subscribe { store, url, secret, description }
        } else {
            SubscriptionAction::SubscribeToSignals { store, url, secret, description, signals }
        };
        let subscription = subscription_id.unwrap_or(SubscriptionId::from_uuid(uuid::Uuid::nil()));
        Ok(Command::Subscription { subscription, action }
            .with_tagged(|tagged| tagged.order_events = order_events))
    }
}

impl NewDeadLetter {
    /// Creates the request for a store's dead letter, encoding `body` as base64.
    #[must_use]
    pub fn new(
        id: Option<DeadLetterId>,
        store: StoreId,
        direction: Direction,
        reason: Reason,
        body: &[u8],
    ) -> Self {
        Self {
            dead_letter_id: id,
            store_id: store,
            direction: direction_name(direction).to_owned(),
            reason,
            body_base64: STANDARD.encode(body),
        }
    }

    /// Builds the command. An absent id becomes the nil id, which is replaced with a generated one later.
    ///
    /// # Errors
    /// Returns a message if the direction is unknown or the body is not valid base64.
    pub fn into_command(self) -> Result<Command, String> {
        let direction = match self.direction.as_str() {
            "TO_STORE" => Direction::ToStore,
            "FROM_STORE" => Direction::FromStore,
            other => return Err(format!("direction must be TO_STORE or FROM_STORE, got {other:?}")),
        };
        let body = LetterBody::new(decode_body(&self.body_base64)?);
        let (store, reason) = (self.store_id, self.reason);
        Ok(Command::DeadLetter {
            letter: self.dead_letter_id.unwrap_or(DeadLetterId::from_uuid(uuid::Uuid::nil())),
            action: LetterAction::Keep { store, direction, reason, body },
        })
    }
}

impl Subscription {
    /// The subscription that `body` creates, without its secret.
    #[must_use]
    pub fn requested(id: SubscriptionId, body: &NewFilteredSubscription) -> Self {
        Self {
            subscription_id: id.to_string(),
            store_id: body.store_id.to_string(),
            url: body.url.to_string(),
            description: body.description.as_ref().map(ToString::to_string),
            secrets: None,
            signals: body.signals.clone(),
            order_events: body.order_events,
        }
    }

    /// Converts the model's view, including the secrets only if `with_secrets` is set.
    #[must_use]
    pub fn of(view: &SubscriptionView, with_secrets: bool) -> Self {
        Self {
            subscription_id: view.subscription.to_string(),
            store_id: view.store.to_string(),
            url: view.url.to_string(),
            description: view.description.as_ref().map(ToString::to_string),
            secrets: with_secrets.then(|| view.secrets.clone()),
            signals: signal_names(view.signals),
            order_events: false,
        }
    }
}

impl DeadLetter {
    /// Converts the model's view and summary of a letter.
    #[must_use]
    pub fn new(view: &DeadLetterView, summary: LetterSummary) -> Self {
        let LetterSummary { kind, cause, event_id, item_id, code, .. } = summary;
        Self { kind: Some(kind), cause: Some(cause), event_id, item_id, code, ..view.into() }
    }

    /// Whether the letter came from its store, rather than being a webhook message to it.
    #[must_use]
    pub fn is_from_store(&self) -> bool {
        self.direction == direction_name(Direction::FromStore)
    }

    /// The letter's kind and cause, and what it is about. If they are not stated, they are read from the text.
    #[must_use]
    pub fn summary(&self) -> LetterSummary {
        let (Some(kind), Some(cause)) = (self.kind, &self.cause) else {
            let id = self.dead_letter_id.parse().unwrap_or(DeadLetterId::from_uuid(uuid::Uuid::nil()));
            let direction = if self.is_from_store() { Direction::FromStore } else { Direction::ToStore };
            return LetterSummary::of(
                id,
                &self.store_id,
                direction,
                &self.reason,
                &self.body().unwrap_or_default(),
            );
        };
        let mut summary = LetterSummary::from(LetterCause::new(kind, CauseCode::default()));
        summary.cause.clone_from(cause);
        summary.event_id.clone_from(&self.event_id);
        summary.item_id.clone_from(&self.item_id);
        summary.code.clone_from(&self.code);
        summary
    }

    /// Decodes the message.
    ///
    /// # Errors
    /// Returns a message if `body_base64` is not valid base64.
    pub fn body(&self) -> Result<Vec<u8>, String> {
        decode_body(&self.body_base64)
    }
}

fn decode_body(base64: &str) -> Result<Vec<u8>, String> {
    STANDARD.decode(base64).map_err(|error| format!("bodyBase64 is not valid base64: {error}"))
}

impl DeadLetter {
    /// Removes the invoice cost from the event in the body, for a caller that may not see costs.
    pub fn hide_cost(&mut self) {
        let body = without_cost(&self.body().unwrap_or_default());
        if body.is_none() {
            WITHHELD_REASON.clone_into(&mut self.reason);
        }
        self.body_base64 = STANDARD.encode(body.unwrap_or_default());
    }
}

impl From<&DeadLetterView> for DeadLetter {
    fn from(view: &DeadLetterView) -> Self {
        Self {
            dead_letter_id: view.letter.to_string(),
            store_id: view.store.to_string(),
            direction: direction_name(view.direction).to_owned(),
            status: letter_status_name(view.status).to_owned(),
            reason: view.reason.to_string(),
            at: rfc3339(view.at_utc),
            body_base64: STANDARD.encode(view.body.as_bytes()),
            kind: None,
            cause: None,
            event_id: None,
            item_id: None,
            code: None,
        }
    }
}

/// The API name of a dead letter's direction.
#[must_use]
pub const fn direction_name(direction: Direction) -> &'static str {
    match direction {
        Direction::ToStore => "TO_STORE",
        Direction::FromStore => "FROM_STORE",
    }
}

/// The API name of a dead letter's status.
#[must_use]
pub const fn letter_status_name(status: LetterStatus) -> &'static str {
    match status {
        LetterStatus::Dead => "DEAD",
        LetterStatus::Requeued => "REQUEUED",
    }
}

/// Parses a dead letter status from its API name.
///
/// # Errors
/// Returns a message if the name is unknown.
pub fn letter_status(name: &str) -> Result<LetterStatus, String> {
    let all = [LetterStatus::Dead, LetterStatus::Requeued];
    let known = all.into_iter().find(|&status| letter_status_name(status) == name);
    known.ok_or_else(|| format!("status must be DEAD or REQUEUED, got {name:?}"))
}

open_responses! {
    /// A page of dead letters.
    DeadLetterPage {
        /// The dead letters, in creation order.
        dead_letters: Vec<DeadLetter>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }
}

impl DeadLetterPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(dead_letters: Vec<DeadLetter>, next: Option<u64>) -> Self {
        Self { dead_letters, next }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret() -> Secret {
        format!("whsec_{}", "QUJD".repeat(8)).parse().unwrap()
    }

    #[test]
    fn secrets_are_serialized_only_on_request_and_never_appear_in_debug_output_or_errors() {
        let view = SubscriptionView {
            subscription: SubscriptionId::from_uuid(uuid::Uuid::nil()),
            store: StoreId::new("S1").unwrap(),
            url: "http://store/hook".parse().unwrap(),
            secrets: vec![secret()],
            description: None,
            signals: Signals::default(),
        };
        let shown = |with| serde_json::to_string(&Subscription::of(&view, with)).unwrap();
        assert!(!shown(false).contains("secrets") && shown(true).contains(secret().reveal()));
        assert!(!format!("{:?}", Subscription::of(&view, true)).contains("QUJD"));
        let wrong = r#"{"storeId": "S1", "url": "http://a", "secret": "whsec_QUJD"}"#;
        let error = serde_json::from_str::<NewFilteredSubscription>(wrong).unwrap_err().to_string();
        assert!(error.contains("secret must be") && !error.contains("QUJD"), "{error}");
    }

    #[test]
    fn a_subscription_requires_a_valid_webhook_url() {
        let body =
            |url: &str| format!(r#"{{"storeId": "S1", "url": "{url}", "secret": "{}"}}"#, secret().reveal());
        serde_json::from_str::<NewFilteredSubscription>(&body("http://[::1]:9/hook")).unwrap();
        for bad in ["http://[", "http://a:0/", "ftp://a"] {
            let error = serde_json::from_str::<NewFilteredSubscription>(&body(bad)).unwrap_err().to_string();
            assert!(error.contains("url"), "{error}");
        }
    }

    #[test]
    fn a_dead_letter_body_may_be_arbitrary_bytes() {
        let (store, reason) = (StoreId::new("S1").unwrap(), Reason::new("r").unwrap());
        let letter = NewDeadLetter::new(None, store, Direction::FromStore, reason, &[0, 255]);
        let Ok(Command::DeadLetter { action: LetterAction::Keep { body, .. }, .. }) =
            letter.clone().into_command()
        else {
            panic!("expected a dead letter command")
        };
        assert_eq!(body.as_bytes(), [0, 255]);
        let broken = NewDeadLetter { body_base64: "=".to_owned(), ..letter.clone() };
        assert!(broken.into_command().unwrap_err().contains("base64"));
        assert!(NewDeadLetter { direction: "UP".to_owned(), ..letter }.into_command().is_err());
    }
}
