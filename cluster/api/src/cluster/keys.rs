//! Request and response bodies for API keys and the caller's identity.

use holdfast_model::{Actor, ApiKeyAction, ApiKeyView, Command, Role, Roles, SecretHash, StoreId};
use serde::{Deserialize, Serialize};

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
        let roles =
            Roles::of(&self.roles).ok_or("roles must name at least one of read, sell, stock, admin")?;
        let stores = self.stores.map(|mut stores| {
            stores.sort();
            stores.dedup();
            stores
        });
        if stores.as_ref().is_some_and(Vec::is_empty) {
            return Err("stores must name at least one, or be left out for all".to_owned());
        }
        Ok(Command::ApiKey { name: self.name, action: ApiKeyAction::Create { secret, roles, stores } })
    }
}

impl From<&ApiKeyView> for ApiKey {
    fn from(view: &ApiKeyView) -> Self {
        let (name, roles, stores) = (view.name.clone(), view.roles.list(), view.stores.clone());
        Self { name, roles, stores, at: rfc3339(view.at_utc) }
    }
}
