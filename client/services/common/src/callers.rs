//! Authenticates and authorizes requests that a service handles itself. The cluster identifies each caller, and the result is
//! cached for a few seconds. The sync service installs this as middleware.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::extract::{Query, Request, State};
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue};
use axum::middleware::Next;
use axum::response::Response;
use holdfast_api::access::{self, Access, Judged, Need};
use holdfast_api::routes::TicketCheckRoute;
use holdfast_api::{ErrorCode, Identity, Problem, ticket};
use holdfast_http::response::problem;
use holdfast_http::{RateLimitStatus, RateLimiter};
use holdfast_sdk::{Client, Error, Relay};
use sha2::{Digest, Sha256};
use tokio::time::Instant;

use crate::{of_cluster, successful_body};

/// How long a caller's identity is cached. A revoked key can keep working here for this long.
const CACHE_TTL: Duration = Duration::from_secs(5);

/// How long a cached identity stays usable while the cluster is unavailable, so that the service can still serve its own data.
const STALE_CACHE_TTL: Duration = Duration::from_secs(300);

/// The maximum number of cached callers. Callers that do not fit are authenticated by the cluster on every request.
const MAX_CACHED_CALLERS: usize = 20_000;

/// The time limit for checking a feed ticket with the cluster. It outlasts an election.
const TICKET_CHECK_TIMEOUT: Duration = Duration::from_secs(5);

/// The SHA-256 of a credential, used as the cache key.
type CredentialHash = [u8; 32];

/// The credential that a request presents.
#[derive(Clone, Copy)]
enum Credential<'a> {
    /// The `Authorization` header.
    Header(&'a HeaderValue),
    /// A feed ticket from the query.
    Ticket(&'a str),
}

impl Credential<'_> {
    /// The cache key. It includes the kind, so that a cached ticket is not accepted as a header on another route.
    fn hash(self) -> CredentialHash {
        let (kind, bytes) = match self {
            Self::Header(value) => (b"header", value.as_bytes()),
            Self::Ticket(text) => (b"ticket", text.as_bytes()),
        };
        Sha256::new().chain_update(kind).chain_update(bytes).finalize().into()
    }
}

/// Authenticates, authorizes and rate-limits a service's callers. Clones share one cache.
#[derive(Clone)]
pub struct Callers(Arc<Inner>);

struct Inner {
    client: Client,
    table: &'static [Access],
    rate_limiter: Option<RateLimiter>,
    known: Mutex<HashMap<CredentialHash, CachedCaller>>,
}

/// A caller's identity and the time at which it was requested from the cluster.
#[derive(Clone)]
struct CachedCaller {
    at: Instant,
    caller: Identity,
}

impl CachedCaller {
    /// Whether the entry is younger than `limit` and the caller's token has not expired.
    fn is_valid(&self, limit: Duration) -> bool {
        let good = self.caller.expires_in_ms.map(Duration::from_millis);
        self.at.elapsed() < good.map_or(limit, |good| good.min(limit))
    }
}

impl Callers {
    /// Creates an authorizer that enforces the access rules in `table` and identifies callers through `client`. If `rate_limit`
    /// is set, each caller may send that many requests per second.
    #[must_use]
    pub fn new(client: Client, table: &'static [Access], rate_limit: Option<u32>) -> Self {
        let rate_limiter = rate_limit.map(RateLimiter::new);
        Self(Arc::new(Inner { client, table, rate_limiter, known: Mutex::default() }))
    }

    /// Decides whether to allow a request, and returns the caller's rate limit status. It adds the caller's [`Identity`] to the
    /// request's extensions, for handlers that find stores in the body.
    async fn authorize(&self, parts: &mut Parts) -> (Result<(), Problem>, Option<RateLimitStatus>) {
        let (access, store) = access::find(self.0.table, parts.method.as_str(), parts.uri.path());
        if access.need == Need::Nothing {
            return (Ok(()), None);
        }
        let authenticated = match ticket::find(access, parts.uri.query()) {
            Some(text) => self.authenticate(Credential::Ticket(text)).await,
            None => self.caller(&parts.headers).await,
        };
        let caller = match authenticated {
            Ok(caller) => caller,
            Err(refused) => return (Err(refused), None),
        };
        // If the cluster has authentication turned off, so does this service.
        let Some(name) = &caller.name else { return (Ok(()), None) };
        let left = self.0.rate_limiter.as_ref().map(|rate_limiter| rate_limiter.count(name.as_str()));
        if let Some(over) = left.filter(|left| left.is_over) {
            return (Err(over.problem(name.as_str())), left);
        }
        let Some(roles) = caller.all_roles() else {
            return (Err(Problem::new(ErrorCode::Unauthenticated, "the caller has no role")), left);
        };
        let pairs = Query::<Vec<(String, String)>>::try_from_uri(&parts.uri);
        let judged = Judged { name, roles, stores: caller.stores.as_deref() };
        let verdict = judged.may(access, store, &pairs.map_or(Vec::new(), |pairs| pairs.0));
        parts.extensions.insert(caller);
        (verdict, left)
    }

    /// Identifies the caller from the `Authorization` header.
    async fn caller(&self, headers: &HeaderMap) -> Result<Identity, Problem> {
        let mut values = headers.get_all(AUTHORIZATION).iter();
        match (values.next(), values.next()) {
            (Some(shown), None) => self.authenticate(Credential::Header(shown)).await,
            _ => {
                let detail = "send credentials in exactly one header, as Authorization: Bearer KEY";
                Err(Problem::new(ErrorCode::Unauthenticated, detail))
            }
        }
    }

    async fn authenticate(&self, credential: Credential<'_>) -> Result<Identity, Problem> {
        let mark = credential.hash();
        let known = self.known().get(&mark).cloned();
        if let Some(known) = known.as_ref().filter(|known| known.is_valid(CACHE_TTL)) {
            return Ok(known.caller.clone());
        }
        let at = Instant::now();
        match self.identify(credential).await {
            Ok(caller) => {
                self.remember(mark, CachedCaller { at, caller: caller.clone() });
                Ok(caller)
            }
            Err(Error::Unavailable { detail, problem }) => {
                let still = known.filter(|known| known.is_valid(STALE_CACHE_TTL));
                still
                    .map(|known| known.caller)
                    .ok_or_else(|| of_cluster(Error::Unavailable { detail, problem }))
            }
            Err(error) => {
                self.known().remove(&mark);
                Err(of_cluster(error))
            }
        }
    }

    /// Requests the identity behind a credential from the cluster.
    async fn identify(&self, credential: Credential<'_>) -> Result<Identity, Error> {
        let text = match credential {
            Credential::Header(value) => return self.0.client.on_behalf(Some(value)).identity().await,
            Credential::Ticket(text) => text,
        };
        let path = format!("{}?{}={text}", TicketCheckRoute::Get.access().path, ticket::PARAMETER);
        let answer = self.0.client.on_behalf(None).relay(&Relay::get(path, TICKET_CHECK_TIMEOUT)).await?;
        serde_json::from_slice(&successful_body(answer)?).map_err(|error| Error::Protocol(error.to_string()))
    }

    fn remember(&self, mark: CredentialHash, caller: CachedCaller) {
        let mut known = self.known();
        if known.len() >= MAX_CACHED_CALLERS {
            known.retain(|_, known| known.is_valid(CACHE_TTL));
        }
        if known.len() < MAX_CACHED_CALLERS {
            known.insert(mark, caller);
        }
    }

    fn known(&self) -> std::sync::MutexGuard<'_, HashMap<CredentialHash, CachedCaller>> {
        self.0.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Middleware that rejects unauthorized and rate-limited requests. Without `Callers`, it allows every request.
pub async fn require_access(
    State(callers): State<Option<Callers>>,
    request: Request,
    next: Next,
) -> Response {
    let Some(callers) = callers else { return next.run(request).await };
    let (mut parts, body) = request.into_parts();
    let (judged, left) = callers.authorize(&mut parts).await;
    let mut response = match judged {
        Ok(()) => next.run(Request::from_parts(parts, body)).await,
        Err(refused) => problem(&refused),
    };
    if let Some(left) = left {
        left.add_headers(&mut response);
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_cached_caller_expires_no_later_than_its_token() {
        let cached = |expires_in_ms| CachedCaller {
            at: Instant::now(),
            caller: Identity::new(None, holdfast_sdk::model::RoleName::Read.into(), None, expires_in_ms),
        };
        let (key, token, expired) = (cached(None), cached(Some(60_000)), cached(Some(0)));
        let validity = || [&key, &token, &expired].map(|cached| cached.is_valid(STALE_CACHE_TTL));
        assert_eq!(validity(), [true, true, false]);
        tokio::time::advance(Duration::from_secs(60)).await;
        assert_eq!(validity(), [true, false, false]);
        tokio::time::advance(STALE_CACHE_TTL).await;
        assert_eq!(validity(), [false; 3]);
    }
}
