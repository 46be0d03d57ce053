//! Accesses the subscriptions, their secrets and the dead letters, for the routes and the webhook workers. They are stored in the
//! cluster so that all local data is disposable.

use futures_util::TryStreamExt;
use futures_util::stream::{Stream, StreamExt};
use holdfast_api::{
    DeadLetter, DeadLetterPage, ErrorCode, NewFilteredSubscription, Problem, letter_status_name,
};
use holdfast_sdk::model::{
    self, CauseCode, DeadLetterId, Direction, LetterCause, LetterKind, LetterStatus, StoreId, SubscriptionId,
    letter_id,
};
use holdfast_sdk::{Client, Error};
use holdfast_service::letters::{self, Letter, reason};
use serde::{Deserialize, Serialize};

use crate::signature::Secret;

/// A webhook subscription to one store's movements, or to order events.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Subscription {
    /// The ID under which the cluster stores this subscription.
    pub id: SubscriptionId,
    /// The store whose movements are delivered.
    pub store: StoreId,
    /// The URL that messages are posted to.
    pub url: String,
    /// The active signing secrets, newest first.
    pub secrets: Vec<Secret>,
    /// The free-text description that was given when the subscription was created.
    pub description: Option<String>,
    /// If not empty, only movements with one of these signals are delivered. They stay names, so that a signal of a later
    /// release passes through.
    pub signals: Vec<String>,
    /// Whether order events are delivered instead of movements.
    pub order_events: bool,
}

/// The payload of the dead letter for an undelivered webhook message.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Undelivered {
    /// The subscription that the message was for.
    pub subscription_id: SubscriptionId,
    /// The message's original `webhook-id`, which a replay reuses.
    pub message_id: String,
    /// The message's original JSON body, which a replay sends unchanged.
    pub body: String,
}

/// The payload of the dead letter that marks a subscription as disabled.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Marker {
    /// The subscription that is disabled while the letter exists.
    pub disabled_subscription_id: SubscriptionId,
}

/// Creates the dead letter that marks a subscription as disabled.
///
/// # Panics
/// Never in practice: serializing an ID cannot fail.
pub fn marker_letter(subscription: &Subscription) -> Letter {
    let marker = Marker { disabled_subscription_id: subscription.id };
    Letter {
        id: marker_id(subscription),
        store: subscription.store.clone(),
        direction: Direction::ToStore,
        cause: LetterCause::new(LetterKind::Failure, CauseCode::DELIVERY_FAILED),
        reason: reason(&format!(
            "subscription {} is disabled because its receiver answered 410 Gone; replay or delete this letter \
                 to enable it",
            subscription.id
        )),
        body: serde_json::to_vec(&marker).expect("an ID is text"),
        is_stored_once: false,
    }
}

/// Creates the dead letter for the webhook message `id`, whose delivery attempts are exhausted.
///
/// # Panics
/// Never in practice: serializing strings and an ID cannot fail.
pub fn undelivered_letter(
    subscription: &Subscription,
    id: &str,
    body: &str,
    attempts: u32,
    error: &str,
) -> Letter {
    let kept =
        Undelivered { subscription_id: subscription.id, message_id: id.to_owned(), body: body.to_owned() };
    Letter {
        id: letter_id(&[id.as_bytes()]),
        store: subscription.store.clone(),
        direction: Direction::ToStore,
        cause: LetterCause::new(LetterKind::Failure, CauseCode::DELIVERY_FAILED),
        reason: reason(&format!("not delivered in {attempts} attempts: {error}")),
        body: serde_json::to_vec(&kept).expect("a message is text"),
        is_stored_once: false,
    }
}

/// The ID of a subscription's marker. It is storage format. It covers the URL, so that a subscription that is created again with
/// the same ID for another receiver starts enabled.
fn marker_id(subscription: &Subscription) -> DeadLetterId {
    letter_id(&[format!("disabled {} {}", subscription.id, subscription.url).as_bytes()])
}

/// A handle to the cluster's subscriptions and dead letters. It is cheap to clone.
#[derive(Clone)]
pub struct Registry(Client);

/// Access to the cluster's subscriptions and dead letters. Every method is safe to retry, because each subscription and dead
/// letter carries its own ID.
///
/// # Errors
/// Every request returns an [`Error`] on failure.
impl Registry {
    /// Creates a registry that uses `client`.
    pub const fn new(client: Client) -> Self {
        Self(client)
    }

    /// Lists the subscriptions with their secrets, optionally of one store.
    pub async fn subscriptions(&self, store: Option<&StoreId>) -> Result<Vec<Subscription>, Error> {
        let found = self.0.subscriptions(store, true);
        found.map(|one| subscription(one?)).try_collect().await
    }

    /// Creates a subscription, or rotates its secret. Returns the cluster's warning, if it has one.
    pub async fn subscribe(&self, body: NewFilteredSubscription) -> Result<Option<String>, Error> {
        Ok(self.0.create_subscription(body).await?.warning)
    }

    /// Removes a subscription.
    pub async fn unsubscribe(&self, id: SubscriptionId) -> Result<(), Error> {
        self.0.remove_subscription(id).await.map(drop)
    }

    /// Stores dead letters, and returns one result per letter, in order.
    pub async fn keep(&self, letters: &[Letter]) -> Result<Vec<Result<(), Problem>>, Error> {
        letters::keep(&self.0, letters).await
    }

    /// Returns up to `limit` dead letters after the position `after`, and the position of the next page.
    pub async fn letters(
        &self,
        store: Option<&StoreId>,
        after: Option<u64>,
        limit: usize,
    ) -> Result<DeadLetterPage, Error> {
        self.0.dead_letter_page(store, after, limit).await
    }

    /// Streams the dead letters that are marked to be retried.
    pub fn requeued(&self) -> impl Stream<Item = Result<DeadLetter, Error>> + Unpin + use<> {
        self.0.dead_letters(Some(letter_status_name(LetterStatus::Requeued)))
    }

    /// Fetches the dead letter with this ID from the cluster.
    pub async fn letter(&self, id: DeadLetterId) -> Result<DeadLetter, Error> {
        self.0.get_dead_letter(id).await
    }

    /// Whether the cluster has the dead letter that marks the subscription as disabled.
    pub async fn has_marker(&self, subscription: &Subscription) -> Result<bool, Error> {
        match self.letter(marker_id(subscription)).await {
            // Another store could choose the same ID for a letter of its own.
            Ok(letter) => Ok(letter.store_id == subscription.store.as_str()),
            Err(error) if is_unknown_letter(&error) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Removes the subscription's marker, if it has one.
    pub async fn remove_marker(&self, subscription: &Subscription) -> Result<(), Error> {
        // Read first, so that the usual case writes no log entry and uses no idempotency key.
        if !self.has_marker(subscription).await? {
            return Ok(());
        }
        match self.remove_letter(marker_id(subscription)).await {
            Err(error) if is_unknown_letter(&error) => Ok(()),
            removed => removed,
        }
    }

    /// Removes a dead letter.
    pub async fn remove_letter(&self, id: DeadLetterId) -> Result<(), Error> {
        self.0.remove_dead_letter(id).await.map(drop)
    }
}

fn is_unknown_letter(error: &Error) -> bool {
    error.problem().is_some_and(|problem| problem.code == ErrorCode::UnknownDeadLetter)
}

fn invalid_id(error: model::IdError) -> Error {
    Error::Protocol(error.to_string())
}

fn subscription(body: holdfast_api::Subscription) -> Result<Subscription, Error> {
    let secrets = body.secrets.unwrap_or_default();
    let secrets = secrets.iter().map(|secret| Secret::from_stored(secret.reveal()).map_err(Error::Protocol));
    Ok(Subscription {
        id: body.subscription_id.parse().map_err(invalid_id)?,
        store: StoreId::new(body.store_id).map_err(invalid_id)?,
        url: body.url,
        secrets: secrets.collect::<Result<_, _>>()?,
        description: body.description,
        signals: body.signals,
        order_events: body.order_events,
    })
}
