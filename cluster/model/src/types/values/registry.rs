//! Types for the replicated data that the sync service keeps for stores: webhook subscriptions with their secrets, and dead letters
//! (messages that could not be delivered or processed).

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use serde::de::{Deserialize, Deserializer, Error, Visitor};
use serde::ser::{Serialize, Serializer};

use crate::{ClusterTime, DeadLetterId, Description, Reason, Signals, StoreId, SubscriptionId, UtcMillis};

/// The maximum length of a webhook URL, in bytes.
pub(crate) const MAX_URL_BYTES: usize = 2048;

/// The prefix of every secret, as the Standard Webhooks specification defines it.
pub(crate) const SECRET_PREFIX: &str = "whsec_";

/// The allowed lengths of a secret's base64 part. Standard Webhooks requires 24 to 64 bytes.
pub(crate) const SECRET_LENGTHS: std::ops::RangeInclusive<usize> = 32..=88;

/// The error for a string that is not a valid webhook URL.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("url must start with http:// or https:// and a host, and be at most 2048 bytes of printable ASCII")]
pub struct UrlError;

/// The error for a string that is not a valid secret. It omits the string, so that secrets do not leak into logs.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("secret must be whsec_ followed by the base64 encoding of 24 to 64 bytes")]
pub struct SecretError;

/// The destination of a webhook: an `http://` or `https://` URL with a host.
#[derive(Clone, PartialEq, Eq)]
pub struct WebhookUrl(Arc<str>);

/// A webhook signing secret. Its `Debug` output is redacted, and it does not implement `Display`.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Arc<str>);

impl FromStr for WebhookUrl {
    type Err = UrlError;
    fn from_str(text: &str) -> Result<Self, UrlError> {
        let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        let has_host = rest.is_some_and(|rest| !rest.starts_with(['/', '?', '#', ':']) && !rest.is_empty());
        let is_printable = text.bytes().all(|byte| byte.is_ascii_graphic());
        let is_valid = has_host && is_printable && text.len() <= MAX_URL_BYTES;
        if is_valid { Ok(Self(text.into())) } else { Err(UrlError) }
    }
}

impl FromStr for Secret {
    type Err = SecretError;
    fn from_str(text: &str) -> Result<Self, SecretError> {
        let base64 = text.strip_prefix(SECRET_PREFIX).ok_or(SecretError)?;
        let digits = base64.trim_end_matches('=');
        let is_base64 = base64.len().is_multiple_of(4)
            && base64.len() - digits.len() <= 2
            && digits.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'+' || byte == b'/');
        let is_valid = is_base64 && SECRET_LENGTHS.contains(&base64.len());
        if is_valid { Ok(Self(text.into())) } else { Err(SecretError) }
    }
}

impl WebhookUrl {
    /// The URL as a string slice.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Secret {
    /// The full secret, including its prefix, for signing.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for WebhookUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Debug for WebhookUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", &*self.0)
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{SECRET_PREFIX}…")
    }
}

impl Serialize for WebhookUrl {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl Serialize for Secret {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for WebhookUrl {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Secret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

/// The unmodified payload of a dead letter.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct LetterBody(Arc<[u8]>);

impl LetterBody {
    /// Creates a dead letter body from the message's raw bytes.
    #[must_use]
    pub fn new(bytes: impl Into<Arc<[u8]>>) -> Self {
        Self(bytes.into())
    }

    /// The message's raw bytes, exactly as they were stored.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }
}

impl fmt::Debug for LetterBody {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}

impl Serialize for LetterBody {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.0)
    }
}

impl<'de> Deserialize<'de> for LetterBody {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Bytes;
        impl Visitor<'_> for Bytes {
            type Value = LetterBody;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("the body of a dead letter")
            }

            fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<LetterBody, E> {
                Ok(LetterBody::new(bytes))
            }
        }
        deserializer.deserialize_bytes(Bytes)
    }
}

/// The direction in which a dead letter's message was sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub enum Direction {
    /// The message was sent to a store, which did not accept it.
    ToStore,
    /// The message came from a store and could not be processed.
    FromStore,
}

/// The status of a dead letter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub enum LetterStatus {
    /// The dead letter is waiting for an operator to requeue or delete it.
    Dead,
    /// An operator has requested a retry.
    Requeued,
}

/// An operation on a webhook subscription.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum SubscriptionAction {
    /// Creates the subscription. If it exists and only the secret differs, this rotates the secret: the new one becomes current and
    /// the previous one stays valid.
    Subscribe {
        /// The store whose movements are sent.
        store: StoreId,
        /// The URL that webhook messages are posted to.
        url: WebhookUrl,
        /// The secret with which webhook messages are signed.
        secret: Secret,
        /// A human-readable description of the subscription.
        description: Option<Description>,
    },
    /// Deletes the subscription and its secrets.
    Unsubscribe,
    /// Like `Subscribe`, but only movements with one of `signals` are sent.
    SubscribeToSignals {
        /// The store whose movements are sent.
        store: StoreId,
        /// The URL that webhook messages are posted to.
        url: WebhookUrl,
        /// The secret with which webhook messages are signed.
        secret: Secret,
        /// A human-readable description of the subscription.
        description: Option<Description>,
        /// The signals to send.
        signals: Signals,
    },
}

/// An operation on a dead letter.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum LetterAction {
    /// Stores a message that could not be delivered. If the letter exists and was requeued, its retry has failed and it becomes
    /// dead again.
    Keep {
        /// The store that the message was sent to or came from.
        store: StoreId,
        /// Whether the message was sent to the store or came from it.
        direction: Direction,
        /// The reason that delivery failed.
        reason: Reason,
        /// The message's payload.
        body: LetterBody,
    },
    /// Marks the letter for a retry.
    Requeue,
    /// Deletes the letter.
    Remove,
}

/// The current state of a webhook subscription.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct SubscriptionView {
    /// The id that identifies the subscription in commands and reads.
    pub subscription: SubscriptionId,
    /// The store whose movements are sent.
    pub store: StoreId,
    /// The URL that webhook messages are posted to.
    pub url: WebhookUrl,
    /// The signing secrets: the current one, then the previous one if any.
    pub secrets: Vec<Secret>,
    /// A human-readable description of the subscription.
    pub description: Option<Description>,
    /// If not empty, only movements with one of these signals are sent.
    #[serde(skip)]
    pub signals: Signals,
}

/// The current state of a dead letter.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct DeadLetterView {
    /// The id that identifies the dead letter in commands and reads.
    pub letter: DeadLetterId,
    /// The store that the message was sent to or came from.
    pub store: StoreId,
    /// Whether the message was sent to the store or came from it.
    pub direction: Direction,
    /// Whether the dead letter is waiting for an operator or has been requeued.
    pub status: LetterStatus,
    /// The reason for the most recent failure.
    pub reason: Reason,
    /// The message's payload.
    pub body: LetterBody,
    /// When the letter was first stored, in cluster time.
    pub at: ClusterTime,
    /// When the letter was first stored, in UTC, for display.
    pub at_utc: UtcMillis,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn a_url_has_a_scheme_and_a_host() {
        for good in ["http://127.0.0.1:9/hook", "https://shop.example/a?b=c"] {
            assert_eq!(good.parse::<WebhookUrl>().unwrap().as_str(), good);
        }
        let long = format!("http://{}", "x".repeat(MAX_URL_BYTES));
        for bad in ["", "http://", "http:///x", "ftp://x", "http://a b", "http://ä", "//x", &long] {
            assert!(bad.parse::<WebhookUrl>().is_err(), "{bad:?}");
        }
    }

    #[test]
    fn a_secret_is_checked_and_not_printed() {
        let text = format!("whsec_{}", "QUJD".repeat(8));
        let secret: Secret = text.parse().unwrap();
        assert_eq!(secret.reveal(), text);
        assert!(!format!("{secret:?}").contains("QUJD"));
        assert_eq!(codec::decode::<Secret>(&codec::encode(&secret)).unwrap(), secret);
        for bad in [
            "",
            "whsec_",
            &text[6..],
            &text[..36],
            &format!("{text}="),
            &format!("whsec_{}", "A-_=".repeat(8)),
        ] {
            let error = bad.parse::<Secret>().unwrap_err().to_string();
            assert!(!error.contains("QUJD"), "{error}");
        }
    }

    #[test]
    fn a_dead_letter_body_may_be_arbitrary_bytes() {
        let body = LetterBody::new(vec![0, 255, 10]);
        assert_eq!(codec::decode::<LetterBody>(&codec::encode(&body)).unwrap(), body);
        assert_eq!(codec::encode(&body).len(), 5);
    }
}
