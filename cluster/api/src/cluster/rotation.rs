//! The routes and bodies that rotate an API key and end its old secrets.

use holdfast_model::{Action, Actor, Command, KeySecret, MAX_OVERLAP_MS, SecretHash, UtcMillis};
use serde::{Deserialize, Serialize};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::route::{ADMIN, families};
use crate::wire::time::rfc3339;

/// The overlap if a request sets none. In a day, every store's computer has been switched on once.
const DEFAULT_OVERLAP_SECONDS: u64 = 86_400;

const MAX_OVERLAP_SECONDS: u64 = MAX_OVERLAP_MS / 1000;

families! {
    /// Routes for the secrets of an API key.
    SecretRoute {
        Rotate: ("POST", "/keys/{name}/rotate", ADMIN, AllStores),
        Expire: ("POST", "/keys/{name}/expire", ADMIN, AllStores),
    }
}

open_requests! {
    /// Gives an API key a new secret.
    KeyRotation {
        ;
        /// The hex-encoded SHA-256 of a secret that the client generated. If absent, the node generates a secret and returns it
        /// once. A request with an idempotency key needs it.
        #[cfg_attr(feature = "openapi", schemars(extend("pattern" = "^[0-9a-fA-F]{64}$")))]
        secret_hash?: Option<String>,
        /// How long the old secrets stay valid, unless they expire sooner. Defaults to a day, and 0 ends them at once.
        #[cfg_attr(feature = "openapi", schemars(extend("maximum" = MAX_OVERLAP_SECONDS)))]
        overlap_seconds?: Option<u64>,
    }

    /// Ends old secrets of an API key now.
    SecretExpiry {
        ;
        /// The number of the secret to end. Defaults to all but the newest.
        number?: Option<u64>,
    }
}

open_responses! {
    /// The lifetime of one of an API key's secrets.
    ListedSecret {
        /// 1 for the key's first secret, and one more for each rotation.
        number: u64,
        /// When the key got the secret, in RFC 3339.
        created_at: String,
        /// When the secret stops authenticating, in RFC 3339. Null for the newest.
        expires_at: Option<String>,
        /// Whether the secret no longer authenticates.
        expired: bool,
        /// When the responding node last accepted the secret, in RFC 3339. Only the list of keys has it.
        last_used_at?: Option<String>,
    }
}

/// An API key's secrets after a change.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct KeySecrets {
    /// The key's name.
    pub name: Actor,
    /// The new secret, if the node generated it. It is never returned again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The key's secrets, oldest first. It is empty if the key has never been rotated.
    pub secrets: Vec<ListedSecret>,
}

impl KeyRotation {
    /// Builds the command that gives the key `name` the secret with this hash.
    ///
    /// # Errors
    /// Returns a message if the overlap is too long.
    pub fn into_command(self, name: Actor, secret: SecretHash) -> Result<Command, String> {
        let seconds = self.overlap_seconds.unwrap_or(DEFAULT_OVERLAP_SECONDS);
        if seconds > MAX_OVERLAP_SECONDS {
            return Err(format!(
                "overlapSeconds must be 0 to {MAX_OVERLAP_SECONDS} (365 days), got {seconds}"
            ));
        }
        Ok(Action::RotateKey { name, secret, overlap_ms: seconds * 1000 }.into())
    }
}

impl SecretExpiry {
    /// Builds the command for the key `name`.
    #[must_use]
    pub fn into_command(self, name: Actor) -> Command {
        Action::ExpireSecrets { name, number: self.number }.into()
    }
}

impl ListedSecret {
    pub(super) fn all(secrets: &[KeySecret], now: UtcMillis) -> Vec<Self> {
        let listed = |secret: &KeySecret| Self {
            number: secret.number,
            created_at: rfc3339(secret.created_at),
            expires_at: secret.expires_at.map(rfc3339),
            expired: secret.is_expired(now),
            last_used_at: None,
        };
        secrets.iter().map(listed).collect()
    }
}

impl KeySecrets {
    /// Creates the body, with the state of the secrets at `now`.
    #[must_use]
    pub fn new(name: Actor, secret: Option<String>, secrets: &[KeySecret], now: UtcMillis) -> Self {
        Self { name, secret, secrets: ListedSecret::all(secrets, now) }
    }
}

#[cfg(feature = "openapi")]
pub fn describe(document: &mut crate::openapi::Document) {
    use crate::ErrorCode as Code;
    use crate::wire::route::Route;

    for &route in SecretRoute::ALL {
        match route {
            SecretRoute::Rotate => document
                .operation(route, "rotateKey", "Give an API key a new secret")
                .may_take::<KeyRotation>()
                .refuses(&[Code::ApiKeyExists, Code::ApiKeysFull, Code::SecurityOff]),
            SecretRoute::Expire => document
                .operation(route, "expireSecrets", "End old secrets of an API key now")
                .may_take::<SecretExpiry>(),
        }
        .changes()
        .answers::<KeySecrets>(200, "The key's secrets.")
        .refuses(&[Code::UnknownApiKey, Code::ModelVersion]);
    }
}
