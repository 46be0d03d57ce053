//! The authenticated caller of a request, and the extractor through which handlers obtain it.

use std::convert::Infallible;
use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use holdfast_api::access::Judged;
use holdfast_model::{Actor, ApiKeyView, Role, Roles, StoreId};

/// The actor name of requests that use the key in `--admin-key-file`.
const ADMINISTRATOR: &str = "administrator";

/// An authenticated caller and its permissions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caller {
    /// The caller's name, which is recorded as the actor of the changes that it makes.
    pub name: Actor,
    /// The roles granted to the caller, which determine the operations that it may perform.
    pub roles: Roles,
    /// The stores that the caller may access, or `None` for all.
    pub stores: Option<Arc<[StoreId]>>,
    /// When the caller's JWT expires, including the leeway, in Unix seconds. API keys do not expire.
    pub until: Option<u64>,
}

impl Caller {
    /// Returns the built-in administrator: the caller identity of requests that present the key in `--admin-key-file`.
    ///
    /// # Panics
    /// Never: the name and the role are valid constants.
    #[must_use]
    pub fn administrator() -> Self {
        let name = Actor::new(ADMINISTRATOR).expect("a name");
        Self { name, roles: Roles::of(&[Role::Admin]).expect("a role"), stores: None, until: None }
    }

    /// Borrows the caller's permissions for an authorization check.
    #[must_use]
    pub fn judged(&self) -> Judged<'_> {
        Judged { name: &self.name, roles: self.roles, stores: self.stores.as_deref() }
    }
}

impl From<ApiKeyView> for Caller {
    fn from(key: ApiKeyView) -> Self {
        Self { name: key.name, roles: key.roles, stores: key.stores.map(Into::into), until: None }
    }
}

/// Extracts the authenticated caller for a handler. It holds `None` if authentication is off or the route is public.
#[derive(Debug, Clone)]
pub struct Principal(pub Option<Caller>);

impl Principal {
    /// The authenticated caller of a request, if any.
    #[must_use]
    pub fn of(parts: &Parts) -> Option<&Caller> {
        parts.extensions.get::<Caller>()
    }
}

impl<S: Sync> FromRequestParts<S> for Principal {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self(Self::of(parts).cloned()))
    }
}
