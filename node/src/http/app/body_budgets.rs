//! The memory budgets for request bodies. Administrative requests have reserves of their own, so that an operator can still act
//! while other traffic has exhausted the shared budget.

use axum::body::{Body, HttpBody};
use axum::http::request::Parts;
use holdfast_http::{BODIES_BYTES, MemoryBudget, MemoryPermit};
use holdfast_model::{Effect, Request, Role};

use crate::auth::{Principal, needs_admin};

/// The path prefixes of the administrative write routes. `POST /dead-letters` is not among them: stores cause that traffic.
const ADMIN_PATHS: [&str; 6] =
    ["/config", "/ledger/", "/keys", "/cluster/", "/subscriptions", "/dead-letters/"];

/// The largest body that uses the administrative reserve, in bytes. An API key with the longest list of stores fits.
const MAX_ADMIN_BODY_BYTES: usize = 128 << 10;

/// The size of the administrative reserve, in bytes: 64 of the largest bodies, or thousands of typical ones.
const ADMIN_BYTES: usize = 8 << 20;

/// The largest declared body that may use the overflow reserve, in bytes. A full batch of deletions fits.
const MAX_OVERFLOW_BODY_BYTES: usize = 2 << 20;

/// The size of the overflow reserve, in bytes: two full batches of deletions, including their decoded commands.
const OVERFLOW_BYTES: usize = 24 << 20;

/// The budgets to which a node charges request bodies and their decoded commands.
pub struct BodyBudgets {
    shared: MemoryBudget,
    /// The reserve for small bodies on administrative routes.
    admin: MemoryBudget,
    /// The reserve for an administrator's batches, and for bodies of unknown length, while the shared budget is exhausted. It is
    /// separate from `admin` because a batch may turn out to be ordinary traffic once it has been read.
    overflow: MemoryBudget,
}

impl Default for BodyBudgets {
    fn default() -> Self {
        let [shared, admin, overflow] = [BODIES_BYTES, ADMIN_BYTES, OVERFLOW_BYTES].map(MemoryBudget::new);
        Self { shared, admin, overflow }
    }
}

impl BodyBudgets {
    /// Chooses the budget for reading a request's body.
    pub fn for_body(&self, parts: &Parts, body: &Body) -> &MemoryBudget {
        let path = parts.uri.path();
        let is_admin_route = ADMIN_PATHS.iter().any(|prefix| path.starts_with(*prefix));
        let is_admin_batch =
            path == "/batch" && Principal::of(parts).is_none_or(|caller| caller.roles.allow(Role::Admin));
        if !is_admin_route && !is_admin_batch {
            return &self.shared;
        }
        let size = body.size_hint();
        let bytes = usize::try_from(size.lower()).unwrap_or(usize::MAX);
        if is_admin_route && size.exact().is_some() && bytes <= MAX_ADMIN_BODY_BYTES {
            &self.admin
        } else if bytes <= MAX_OVERFLOW_BODY_BYTES && self.shared.take(bytes + MAX_ADMIN_BODY_BYTES).is_none()
        {
            &self.overflow
        } else {
            &self.shared
        }
    }

    /// Takes the `bytes` that a decoded batch needs, or returns `None` if too little is left. Only a batch of administrative
    /// commands that create nothing may use a reserve.
    pub fn take_for_batch(&self, requests: &[Request], bytes: usize) -> Option<MemoryPermit> {
        let is_remedy = |request: &Request| {
            needs_admin(&request.command) && request.command.properties().effect == Effect::Updates
        };
        match self.shared.take(bytes) {
            None if requests.iter().all(is_remedy) => self.overflow.take(bytes),
            permit => permit,
        }
    }
}
