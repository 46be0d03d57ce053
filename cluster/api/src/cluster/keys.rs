//! Request and response bodies for API keys and the caller's identity. Responses list limited roles in a field of their own, because
//! released clients cannot parse them in `roles`.

use holdfast_model::{
    Actor, ApiKeyAction, ApiKeyView, Command, KeySecret, Role, RoleName, Roles, SecretHash, StoreId,
    UtcMillis,
};
use serde::{Deserialize, Serialize};

use super::rotation::ListedSecret;
use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time::rfc3339;

open_requests! {
    /// Creates an API key with at least one role.
    #[cfg_attr(feature = "openapi", schemars(rename = "NewApiKey"))]
    NewKey {
        /// The key's name, which is recorded as the actor of every command sent with it.
        name: Actor,
        /// The key's roles. Limited roles are accepted here too.
        #[cfg_attr(feature = "openapi", schemars(with = "Vec<Role>"))]
        roles: Vec<RoleName>,
        ;
        /// Further roles, such as `browse`, `till` or `floor`.
        limited_roles?: Vec<RoleName>,
        /// The stores that the key is restricted to. If absent, it has access to all stores.
        stores?: Option<Vec<StoreId>>,
        /// The hex-encoded SHA-256 of a secret that the client generated, so that the secret itself stays with the client. If absent,
        /// the node generates a secret and returns it once.
        #[cfg_attr(feature = "openapi", schemars(extend("pattern" = "^[0-9a-fA-F]{64}$")))]
        secret_hash?: Option<String>,
    }
}

open_responses! {
    /// An API key's name and permissions, without its secret.
    #[cfg_attr(feature = "openapi", schemars(rename = "ApiKey"))]
    ListedKey {
        /// The key's name, which is recorded as the actor of every command sent with it.
        name: Actor,
        /// The roles among `read`, `sell`, `stock` and `admin`.
        roles: Vec<Role>,
        /// The roles among `browse`, `till` and `floor`. Absent if there are none.
        limited_roles?: Vec<RoleName>,
        /// The stores that the key is restricted to, or null for all stores.
        stores: Option<Vec<StoreId>>,
        /// The creation time in RFC 3339.
        at: String,
        /// The key's secrets, oldest first. Absent if it has never been rotated, and so has one that does not expire.
        secrets?: Vec<ListedSecret>,
        /// When the responding node last accepted any of the key's secrets, in RFC 3339. Absent if it has not since `usesSince`.
        last_used_at?: Option<String>,
    }

    /// All API keys.
    #[cfg_attr(feature = "openapi", schemars(rename = "ApiKeyList"))]
    KeyList {
        /// The keys, sorted by name.
        keys: Vec<ListedKey>,
        /// When the responding node started to record the use of keys, in RFC 3339.
        uses_since?: Option<String>,
    }

    /// The caller's authenticated identity.
    #[cfg_attr(feature = "openapi", schemars(rename = "WhoAmI"))]
    Identity {
        /// The caller's name, or null if authentication is disabled.
        name: Option<Actor>,
        /// The roles among `read`, `sell`, `stock` and `admin`.
        roles: Vec<Role>,
        /// The roles among `browse`, `till` and `floor`. Absent if there are none.
        limited_roles?: Vec<RoleName>,
        /// The stores that the caller is restricted to, or null for all stores.
        stores: Option<Vec<StoreId>>,
        /// Milliseconds until the caller's token or secret expires. Absent for an API key's newest secret, which does not.
        expires_in_ms?: Option<u64>,
    }
}

/// The response to creating an API key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct MadeApiKey {
    /// The name of the key that the request concerned.
    pub name: Actor,
    /// The secret, if the node generated it. It is never returned again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
}

impl NewKey {
    /// Builds the command that creates the key with this secret hash.
    ///
    /// # Errors
    /// Returns a message if the key has no role, or if `stores` is an empty list.
    pub fn into_command(self, secret: SecretHash) -> Result<Command, String> {
        let roles = Roles::of_both(&[], &[self.roles, self.limited_roles].concat());
        key_command(self.name, secret, roles, self.stores)
    }
}

pub(crate) fn key_command(
    name: Actor,
    secret: SecretHash,
    roles: Option<Roles>,
    stores: Option<Vec<StoreId>>,
) -> Result<Command, String> {
    let roles =
        roles.ok_or("roles must name at least one of read, sell, stock, admin, browse, till, floor")?;
    let stores = stores.map(|mut stores| {
        stores.sort();
        stores.dedup();
        stores
    });
    if stores.as_ref().is_some_and(Vec::is_empty) {
        return Err("stores must name at least one, or be left out for all".to_owned());
    }
    Ok(Command::ApiKey { name, action: ApiKeyAction::Create { secret, roles, stores } })
}

impl ListedKey {
    fn new(view: ApiKeyView, secrets: Vec<ListedSecret>) -> Self {
        Self {
            name: view.name,
            roles: view.roles.list(),
            limited_roles: view.roles.limited(),
            stores: view.stores,
            at: rfc3339(view.at_utc),
            secrets,
            last_used_at: None,
        }
    }
}

impl From<Vec<ApiKeyView>> for KeyList {
    fn from(views: Vec<ApiKeyView>) -> Self {
        let keys = views.into_iter().map(|view| ListedKey::new(view, Vec::new()));
        Self { keys: keys.collect(), uses_since: None }
    }
}

impl KeyList {
    /// Lists keys with the state of their secrets at `now`.
    #[must_use]
    pub fn with_secrets(keys: Vec<(ApiKeyView, Vec<KeySecret>)>, now: UtcMillis) -> Self {
        let keys =
            keys.into_iter().map(|(view, secrets)| ListedKey::new(view, ListedSecret::all(&secrets, now)));
        Self { keys: keys.collect(), uses_since: None }
    }
}

impl Identity {
    /// Creates the body.
    #[must_use]
    pub fn new(
        name: Option<Actor>,
        roles: Roles,
        stores: Option<Vec<StoreId>>,
        expires_in_ms: Option<u64>,
    ) -> Self {
        Self { name, roles: roles.list(), limited_roles: roles.limited(), stores, expires_in_ms }
    }

    /// All of the caller's roles, or `None` if it has none.
    #[must_use]
    pub fn all_roles(&self) -> Option<Roles> {
        Roles::of_both(&self.roles, &self.limited_roles)
    }
}
