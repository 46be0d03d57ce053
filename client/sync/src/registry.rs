//! Accesses the subscriptions, their secrets and the dead letters, for the routes and the webhook workers. They are stored in the
//! cluster so that all local data is disposable.

use futures_util::TryStreamExt;
use futures_util::stream::{Stream, StreamExt};
use holdfast_api::{
    BatchCommand, DeadLetter, DeadLetterPage, ErrorCode, MAX_BATCH_COMMANDS, NewFilteredSubscription,
    Problem, letter_status_name,
};
use holdfast_sdk::model::{
    self, Command, DeadLetterId, Direction, LetterAction, LetterBody, LetterStatus, Reason, Refusal, StoreId,
    SubscriptionId,
};
use holdfast_sdk::{Client, Error};
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use crate::signature::Secret;

/// The maximum length of the failure reason stored with a dead letter, in bytes.
const MAX_REASON_BYTES: usize = 256;
/// The approximate size limit for one batch of dead letters sent to the cluster, in bytes.
const MAX_BATCH_BYTES: usize = 2 << 20;

/// A webhook subscription to one store's movements.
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
}

/// A dead letter: a message or event that failed, stored verbatim for an operator to replay or delete.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Letter {
    /// The letter's ID, a hash of the event or of the message ID, so that storing the same letter twice is idempotent.
    pub id: DeadLetterId,
    /// The store that the message was for, or that sent the event.
    pub store: StoreId,
    /// Whether the letter holds a webhook message to the store or an event from the store.
    pub direction: Direction,
    /// Why the message could not be delivered or the event could not be applied.
    pub reason: Reason,
    /// The event as the store sent it, or an `Undelivered` webhook message as JSON.
    pub body: Vec<u8>,
    /// Whether a request to store the letter again is a retry for as long as idempotency keys are kept, even if an operator has
    /// removed the letter.
    pub is_stored_once: bool,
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

impl Letter {
    /// Creates the dead letter that marks a subscription as disabled.
    ///
    /// # Panics
    /// Never in practice: serializing an ID cannot fail.
    pub fn marker(subscription: &Subscription) -> Self {
        let marker = Marker { disabled_subscription_id: subscription.id };
        Self {
            id: marker_id(subscription),
            store: subscription.store.clone(),
            direction: Direction::ToStore,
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
    pub fn undelivered(
        subscription: &Subscription,
        id: &str,
        body: &str,
        attempts: u32,
        error: &str,
    ) -> Self {
        let kept = Undelivered {
            subscription_id: subscription.id,
            message_id: id.to_owned(),
            body: body.to_owned(),
        };
        Self {
            id: letter_id(&[id.as_bytes()]),
            store: subscription.store.clone(),
            direction: Direction::ToStore,
            reason: reason(&format!("not delivered in {attempts} attempts: {error}")),
            body: serde_json::to_vec(&kept).expect("a message is text"),
            is_stored_once: false,
        }
    }

    /// Creates the dead letter for an event that cannot be applied, or for a body that cannot be parsed.
    pub fn refused(store: &StoreId, body: Vec<u8>, why: &str) -> Self {
        let id = letter_id(&[store.as_str().as_bytes(), &body]);
        Self {
            id,
            store: store.clone(),
            direction: Direction::FromStore,
            reason: reason(why),
            body,
            is_stored_once: false,
        }
    }

    /// Creates the dead letter for an event that was applied, but contradicts its document.
    pub fn conflict(store: &StoreId, event_id: &str, body: Vec<u8>, why: &str) -> Self {
        let id = letter_id(&[store.as_str().as_bytes(), b"conflict", event_id.as_bytes()]);
        Self { id, is_stored_once: true, ..Self::refused(store, body, why) }
    }

    /// Copies a letter whose replay failed, so that it can be stored again with the new reason.
    ///
    /// # Errors
    /// Fails if the letter's ID, store ID or body is invalid.
    pub fn failed_again(letter: &DeadLetter, why: &str) -> Result<Self, Error> {
        let direction =
            if letter.direction == "FROM_STORE" { Direction::FromStore } else { Direction::ToStore };
        Ok(Self {
            id: letter.dead_letter_id.parse().map_err(invalid_id)?,
            store: StoreId::new(&letter.store_id).map_err(invalid_id)?,
            direction,
            reason: reason(why),
            body: letter.body().map_err(Error::Protocol)?,
            is_stored_once: false,
        })
    }

    fn request(&self) -> BatchCommand {
        let action = LetterAction::Keep {
            store: self.store.clone(),
            direction: self.direction,
            reason: self.reason.clone(),
            body: LetterBody::new(self.body.as_slice()),
        };
        let idempotency_key = self.is_stored_once.then(|| self.id.to_string());
        BatchCommand { command: Command::DeadLetter { letter: self.id, action }, idempotency_key }
    }
}

/// Returns how many of `letters` fit in one batch, which is at least one.
fn batch_len(letters: &[Letter]) -> usize {
    let mut size = 0;
    let fits = letters.iter().take(MAX_BATCH_COMMANDS).take_while(|letter| {
        size += letter.body.len() + MAX_REASON_BYTES;
        size <= MAX_BATCH_BYTES
    });
    fits.count().max(1)
}

fn letter_id(parts: &[&[u8]]) -> DeadLetterId {
    DeadLetterId::from_uuid(Uuid::from_u128(xxh3_128(&parts.join(&0))))
}

/// The ID of a subscription's marker. It is storage format. It covers the URL, so that a subscription that is created again with
/// the same ID for another receiver starts enabled.
fn marker_id(subscription: &Subscription) -> DeadLetterId {
    letter_id(&[format!("disabled {} {}", subscription.id, subscription.url).as_bytes()])
}

/// Turns any text into a valid failure reason for a dead letter, by replacing control characters and truncating it.
fn reason(text: &str) -> Reason {
    let mut plain: String = text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
    let end = (0..=plain.len().min(MAX_REASON_BYTES)).rev().find(|&end| plain.is_char_boundary(end));
    plain.truncate(end.unwrap_or(0));
    Reason::new(plain).unwrap_or_else(|_| Reason::new("no reason was given").expect("it is one"))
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

    /// Creates a subscription, or rotates its secret.
    pub async fn subscribe(&self, body: NewFilteredSubscription) -> Result<(), Error> {
        self.0.add_filtered_subscription(body).await.map(drop)
    }

    /// Removes a subscription.
    pub async fn unsubscribe(&self, id: SubscriptionId) -> Result<(), Error> {
        self.0.remove_subscription(id).await.map(drop)
    }

    /// Stores dead letters, and returns one result per letter, in order. A letter that already exists counts as stored. The
    /// cluster refuses a letter that is too large or that it has no capacity left for.
    pub async fn keep(&self, letters: &[Letter]) -> Result<Vec<Result<(), Problem>>, Error> {
        let mut kept = Vec::with_capacity(letters.len());
        let mut rest = letters;
        while !rest.is_empty() {
            let (some, after) = rest.split_at(batch_len(rest));
            // In a batch, a refusal for lack of space comes back as a reply. On the single route the SDK would retry it until the
            // call timed out.
            for reply in self.0.batch(some.iter().map(Letter::request).collect()).await? {
                kept.push(match reply.result {
                    Ok(_) | Err(Refusal::DeadLetterExists { .. } | Refusal::KeyReused) => Ok(()),
                    Err(refusal) => Err(Problem::from(&refusal)),
                });
            }
            rest = after;
        }
        Ok(kept)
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
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dead_letter_id_is_derived_from_its_store_and_body() {
        let (one, other) = (StoreId::new("S1").unwrap(), StoreId::new("S2").unwrap());
        let letter = |store: &StoreId, body: &[u8]| Letter::refused(store, body.to_vec(), "why").id;
        assert_eq!(letter(&one, b"{}"), letter(&one, b"{}"));
        assert_ne!(letter(&one, b"{}"), letter(&other, b"{}"));
        assert_ne!(letter(&one, b"{}"), letter(&one, b"{ }"));
    }

    #[test]
    fn any_text_is_sanitized_into_a_valid_reason() {
        assert_eq!(reason("a\nb").as_str(), "a b");
        assert_eq!(reason("").as_str(), "no reason was given");
        let long = reason(&"ä".repeat(200));
        assert_eq!(long.as_str().len(), 256);
        assert_eq!(reason(&format!("x{}", "ä".repeat(200))).as_str().len(), 255);
    }
}
