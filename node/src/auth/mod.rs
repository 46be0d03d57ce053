//! Who asks, and whether it may: judged before a request is worked on, by the table of routes in `api::access`, and once more
//! by what a change would touch (`commands`).
//!
//! Where a request is passed on to the leader, its credentials go with it and are judged there again, counted, and written down.
//! Nothing here prints a secret: an API key is hashed before anything else is done with it.

mod audited;
mod caller;
mod commands;
mod jwt;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::extract::{Query, Request};
use axum::http::HeaderMap;
use axum::http::StatusCode;
use axum::http::header::AUTHORIZATION;
use axum::response::Response;
use holdfast_api::access::{self, Need, Scope};
use holdfast_api::{ErrorCode, Problem, header};
use holdfast_http::{RateLimitStatus, RateLimiter};
use holdfast_model::{Actor, SecretHash};
use holdfast_replica::Replica;
use sha2::{Digest, Sha256};

pub use self::audited::{Audited, AuditedByLeader, SecretReadLog};
pub use self::caller::{Asker, Caller};
pub use self::commands::{check_commands, may_see, needs_admin};
pub use self::jwt::{TokenSettings, Tokens};

use crate::errors::of_read_error;

/// How the value of `Authorization` begins (RFC 6750).
const BEARER: &str = "Bearer ";

/// The shortest API key of the file of the administrator, in bytes: 128 bits as hexadecimal digits.
const MIN_ADMIN_KEY_BYTES: usize = 32;

/// How long a node may take to see whether the others know a key that it does not.
const KEY_LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// So many keys a second that this node does not know are worth a look whether the others do.
const UNKNOWN_KEYS_PER_SECOND: u32 = 100;

/// How a node knows callers.
pub struct Auth {
    /// The key of the administrator that is not the cluster's, but of the file that this node was started with.
    admin: Option<SecretHash>,
    tokens: Option<Tokens>,
    rate_limiter: Option<RateLimiter>,
    unknown: RateLimiter,
    looks: SecretReadLog,
    is_on: AtomicBool,
}

/// What a node was told of how to know callers.
#[derive(Debug, Clone, Default)]
pub struct AuthSettings {
    /// The hash of the key of an administrator.
    pub admin_key: Option<SecretHash>,
    /// Whose tokens are good.
    pub tokens: Option<TokenSettings>,
    /// How often each caller may ask, in requests a second.
    pub rate_limit: Option<u32>,
}

/// A request that was counted, and what is left to its caller.
pub struct RateLimitCharge {
    caller: Actor,
    left: RateLimitStatus,
}

impl Auth {
    /// Asks for credentials where there is a key of an administrator, or somebody whose tokens are good.
    ///
    /// # Errors
    /// When the keys of tokens cannot be used, in words.
    pub fn open(settings: AuthSettings) -> Result<Self, String> {
        let AuthSettings { admin_key: admin, tokens, rate_limit } = settings;
        let tokens = tokens.map(Tokens::open).transpose()?;
        let is_on = AtomicBool::new(admin.is_some() || tokens.is_some());
        let (rate_limiter, unknown) =
            (rate_limit.map(RateLimiter::new), RateLimiter::new(UNKNOWN_KEYS_PER_SECOND));
        Ok(Self { admin, tokens, rate_limiter, unknown, looks: SecretReadLog::default(), is_on })
    }

    /// The tokens that are good, if any are.
    #[must_use]
    pub fn tokens(&self) -> Option<&Tokens> {
        self.tokens.as_ref()
    }

    /// Looks at secrets that were written down.
    #[must_use]
    pub fn looks(&self) -> &SecretReadLog {
        &self.looks
    }

    /// Whether credentials are asked for.
    #[must_use]
    pub fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    /// Asks for them from now on: the cluster has keys.
    pub fn turn_on(&self) {
        self.is_on.store(true, Ordering::Relaxed);
    }

    /// Lets a request in, with who asks; or says why not: nobody known asks, or somebody who may not. Whoever may ask only so
    /// often is counted.
    pub async fn authorize(
        &self,
        replica: &Replica,
        request: &mut Request,
    ) -> (Result<(), Problem>, Option<RateLimitCharge>) {
        let (access, store) = access::find(access::NODE, request.method().as_str(), request.uri().path());
        if access.need == Need::Nothing {
            return (Ok(()), None);
        }
        let caller = match self.caller(replica, request.headers()).await {
            Ok(caller) => caller,
            Err(refused) => return (Err(refused), None),
        };
        let counted = self.rate_limiter.as_ref().map(|rate_limiter| {
            let left = rate_limiter.count(caller.name.as_str());
            RateLimitCharge { caller: caller.name.clone(), left }
        });
        if let Some(over) = counted.as_ref().map(|counted| counted.left).filter(|left| left.is_over) {
            return (Err(over.problem(caller.name.as_str())), counted);
        }
        let pairs = match (&caller.stores, access.scope) {
            (Some(_), Scope::Parameter) => Query::<Vec<(String, String)>>::try_from_uri(request.uri()),
            _ => Ok(Query(Vec::new())),
        };
        let judged = caller.judged().may(access, store, &pairs.map_or(Vec::new(), |pairs| pairs.0));
        if judged.is_ok() {
            request.extensions_mut().insert(caller);
        }
        (judged, counted)
    }

    /// Tells a caller what is left to it. The leader has told it, and counted the request, where that was passed on: it counts
    /// here only when the leader refused it, so that this node does not pass on whatever comes.
    pub fn tell(&self, counted: &RateLimitCharge, response: &mut Response) {
        if !response.headers().contains_key(header::RATE_LIMIT) {
            counted.left.tell(response);
        } else if response.status() != StatusCode::TOO_MANY_REQUESTS
            && let Some(rate_limiter) = &self.rate_limiter
        {
            rate_limiter.uncount(counted.caller.as_str());
        }
    }

    /// Who asks.
    ///
    /// # Errors
    /// When there are no credentials, or they are not known.
    async fn caller(&self, replica: &Replica, headers: &HeaderMap) -> Result<Caller, Problem> {
        let shown = bearer(headers)?;
        if let Some(tokens) = self.tokens.as_ref().filter(|_| Tokens::is_jwt(shown)) {
            return tokens.caller(shown);
        }
        let secret = hash(shown);
        if self.admin == Some(secret) {
            return Ok(Caller::administrator());
        }
        let look = || replica.read(|inventory| inventory.api_key(&secret)).map(Caller::from);
        if let Some(caller) = look() {
            return Ok(caller);
        }
        // This node may be behind the one that told of the key. Whoever guesses is not to keep the cluster busy with that.
        if self.unknown.count("").is_over {
            let detail = "this node is receiving too many unknown API keys: retry later";
            return Err(Problem::new(ErrorCode::RateLimited, detail));
        }
        replica.read_barrier(KEY_LOOKUP_TIMEOUT).await.map_err(|error| of_read_error(&error))?;
        look().ok_or_else(|| unauthenticated("the credentials are unknown or no longer valid"))
    }
}

/// The hash under which the text of a key is known.
#[must_use]
pub fn hash(key: &str) -> SecretHash {
    SecretHash::new(Sha256::digest(key.as_bytes()).into())
}

/// The hash of the administrator's key in the text of a file.
///
/// # Errors
/// When there is none, or it could be guessed; in words.
pub fn admin_key(text: &str) -> Result<SecretHash, String> {
    let key = text.trim();
    if key.len() < MIN_ADMIN_KEY_BYTES || !key.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(format!("a key must have at least {MIN_ADMIN_KEY_BYTES} printable ASCII characters"));
    }
    Ok(hash(key))
}

fn bearer(headers: &HeaderMap) -> Result<&str, Problem> {
    let mut values = headers.get_all(AUTHORIZATION).iter();
    let (Some(value), None) = (values.next(), values.next()) else {
        return Err(unauthenticated("send credentials in exactly one header, as Authorization: Bearer KEY"));
    };
    let text = value
        .to_str()
        .ok()
        .filter(|text| text.get(..BEARER.len()).is_some_and(|scheme| scheme.eq_ignore_ascii_case(BEARER)));
    text.map(|text| text[BEARER.len()..].trim())
        .ok_or_else(|| unauthenticated("the Authorization header must have the form Bearer KEY"))
}

fn unauthenticated(detail: &str) -> Problem {
    Problem::new(ErrorCode::Unauthenticated, detail)
}

#[cfg(test)]
mod tests {
    use axum::http::{HeaderName, HeaderValue};

    use super::*;

    const RATE_LIMIT: HeaderName = HeaderName::from_static(header::RATE_LIMIT);

    #[tokio::test(start_paused = true)]
    async fn what_the_leader_has_counted_counts_here_only_when_it_refused() {
        let auth = Auth::open(AuthSettings { rate_limit: Some(1), ..AuthSettings::default() }).unwrap();
        let (rate_limiter, caller) = (auth.rate_limiter.as_ref().unwrap(), Caller::administrator().name);
        let ask = |status, left: Option<&'static str>| {
            let counted =
                RateLimitCharge { caller: caller.clone(), left: rate_limiter.count(caller.as_str()) };
            let mut response = Response::default();
            *response.status_mut() = status;
            response.headers_mut().extend(left.map(|left| (RATE_LIMIT, HeaderValue::from_static(left))));
            auth.tell(&counted, &mut response);
            let told: Vec<_> = response.headers().get_all(RATE_LIMIT).iter().cloned().collect();
            (counted.left.is_over, told)
        };
        let of_leader = "\"caller\";r=7;t=1";
        assert_eq!(ask(StatusCode::OK, Some(of_leader)), (false, vec![HeaderValue::from_static(of_leader)]));
        assert!(!ask(StatusCode::TOO_MANY_REQUESTS, Some(of_leader)).0);
        let own = HeaderValue::from_static("\"caller\";r=0;t=1");
        assert_eq!(ask(StatusCode::OK, None), (true, vec![own]));
    }
}
