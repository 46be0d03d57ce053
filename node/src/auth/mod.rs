//! Authentication, authorization and per-caller rate limits. `http` authorizes each request before its handler runs, using the
//! route table in `holdfast_api::access`. Writes are authorized a second time by the stores that they touch (`commands`),
//! and responses show a caller only its own stores (`visibility`).
//!
//! A request that is forwarded to the leader carries its credentials, and the leader authorizes, rate-limits and audits it
//! itself. This module never logs a secret: an API key is hashed before it is compared or looked up.

mod admin_keys;
mod audited;
mod caller;
mod changes;
mod commands;
mod jwt;
mod key_uses;
mod refusals;
mod services;
mod stores;
mod ticket;
mod visibility;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::extract::{Query, Request};
use axum::http::HeaderMap;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use holdfast_api::access::{self, Access, Need, Scope};
use holdfast_api::ticket::{FeedTicket, NewFeedTicket, find as find_ticket};
use holdfast_api::{CALLS_PATH, ErrorCode, Problem};
use holdfast_http::{RateLimitStatus, RateLimiter};
use holdfast_model::{Inventory, Role, SecretHash};
use holdfast_replica::Replica;
use sha2::{Digest, Sha256};

pub use self::admin_keys::AdminKeys;
pub use self::audited::{Audited, AuditedByLeader, SecretReadLog};
pub use self::caller::{ADMINISTRATOR, Caller, Credential, Principal};
pub use self::commands::{check_commands, needs_admin};
pub use self::jwt::{ClaimSettings, GroupMap, KeySource, TokenSettings, Tokens, jwks_url};
use self::key_uses::KeyUses;
use self::refusals::RefusalLog;
pub use self::services::Service;
use self::ticket::{Ticket, TicketKey, revoked};
pub use self::visibility::restrict_replies;

use crate::errors::of_read_error;

/// The scheme prefix of the `Authorization` header (RFC 6750).
const BEARER: &str = "Bearer ";

/// The timeout of the linearizable read that checks whether an unknown API key was created recently.
const KEY_LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// The rate limit on linearizable reads for unknown API keys, so that a client that guesses keys cannot overload the cluster.
const UNKNOWN_KEYS_PER_SECOND: u32 = 100;

/// Authenticates, authorizes and rate-limits the callers of one node.
pub struct Auth {
    admin: Option<AdminKeys>,
    tokens: Option<Tokens>,
    rate_limiter: Option<RateLimiter>,
    /// Takes the place of `rate_limiter` for writes that go to the leader, so that they leave the caller's quota here alone. The
    /// leader would refuse any more than this lets through.
    forwarding_limiter: Option<RateLimiter>,
    unknown: RateLimiter,
    looks: SecretReadLog,
    refusals: RefusalLog,
    key_uses: KeyUses,
    is_on: AtomicBool,
}

/// A node's authentication settings.
#[derive(Debug, Clone, Default)]
pub struct AuthSettings {
    /// The keys in `--admin-key-file`, if it is set.
    pub admin_keys: Option<AdminKeys>,
    /// How JWTs are validated, or `None` to accept no JWTs.
    pub tokens: Option<TokenSettings>,
    /// The rate limit for each caller, in requests per second, or `None` for no limit.
    pub rate_limit: Option<u32>,
}

impl Auth {
    /// Loads the JWT keys and starts to watch the admin key file. Authentication is on if an admin key or JWT settings are given.
    ///
    /// # Errors
    /// Returns a message if the JWK set file or its CA file is unusable.
    pub fn open(settings: AuthSettings) -> Result<Self, String> {
        let AuthSettings { admin_keys: admin, tokens, rate_limit } = settings;
        let tokens = tokens.map(Tokens::open).transpose()?;
        if let Some(keys) = admin.clone() {
            tokio::spawn(keys.watch_for_changes());
        }
        let is_on = AtomicBool::new(admin.is_some() || tokens.is_some());
        Ok(Self {
            admin,
            tokens,
            rate_limiter: rate_limit.map(RateLimiter::new),
            forwarding_limiter: rate_limit.map(RateLimiter::new),
            unknown: RateLimiter::new(UNKNOWN_KEYS_PER_SECOND),
            looks: SecretReadLog::default(),
            refusals: RefusalLog::default(),
            key_uses: KeyUses::new(),
            is_on,
        })
    }

    /// The JWT validator, if JWTs are accepted.
    #[must_use]
    pub fn tokens(&self) -> Option<&Tokens> {
        self.tokens.as_ref()
    }

    /// The audit log of requests that read secrets.
    #[must_use]
    pub fn secret_reads(&self) -> &SecretReadLog {
        &self.looks
    }

    /// When this node last accepted each secret.
    #[must_use]
    pub fn key_uses(&self) -> &KeyUses {
        &self.key_uses
    }

    /// Writes `problem` to the audit log if it refuses the request's credentials or a permission.
    pub fn log_refusal(&self, parts: &Parts, problem: &Problem) {
        self.refusals.write(&parts.method, &parts.uri, Principal::of(parts), problem);
    }

    /// Whether authentication is required.
    #[must_use]
    pub fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    /// Requires authentication from now on. A node started without authentication calls this when it finds API keys in the
    /// cluster.
    pub fn turn_on(&self) {
        self.is_on.store(true, Ordering::Relaxed);
    }

    /// Authenticates, rate-limits and authorizes a request. On success, stores the `Caller` in the request's extensions, unless
    /// the route is public. The second result is set if the request was counted against a rate limit.
    pub async fn authorize(
        &self,
        replica: &Replica,
        request: &mut Request,
    ) -> (Result<(), Problem>, Option<RateLimitStatus>) {
        let (access, store) = access::find(&access::NODE, request.method().as_str(), request.uri().path());
        if access.need == Need::Nothing {
            return (Ok(()), None);
        }
        let authenticated = match find_ticket(access, request.uri().query()) {
            // Boxed, because tickets are rare and every request pays for the size of this future.
            Some(ticket) => Box::pin(self.ticket_holder(replica, ticket)).await,
            None => self.caller(replica, request.headers()).await,
        };
        let caller = match authenticated {
            Ok(caller) => caller,
            Err(refused) => {
                self.refusals.write(request.method(), request.uri(), None, &refused);
                return (Err(refused), None);
            }
        };
        let is_forwarded = self.rate_limiter.is_some() && is_write(access) && !replica.leads();
        let rate_limiter = if is_forwarded { &self.forwarding_limiter } else { &self.rate_limiter };
        let counted = rate_limiter.as_ref().map(|rate_limiter| {
            // `POST /calls` passes its own count to its first call, so that the request costs as much as its calls.
            let passed_on = request.extensions().get::<RateLimitStatus>().copied();
            passed_on.unwrap_or_else(|| rate_limiter.count(caller.name.as_str()))
        });
        if let Some(over) = counted.filter(|left| left.is_over) {
            return (Err(over.problem(caller.name.as_str())), counted);
        }
        let pairs = match (&caller.stores, access.scope) {
            (Some(_), Scope::Parameter) => Query::<Vec<(String, String)>>::try_from_uri(request.uri()),
            _ => Ok(Query(Vec::new())),
        };
        let judged = if caller.service().is_some_and(|service| service.may_use(access)) {
            Ok(())
        } else {
            caller.judged().may(access, store, &pairs.map_or(Vec::new(), |pairs| pairs.0))
        };
        if let Err(refused) = &judged {
            self.refusals.write(request.method(), request.uri(), Some(&caller), refused);
        } else {
            request.extensions_mut().insert(caller);
        }
        (judged, counted)
    }

    /// Authenticates the caller.
    ///
    /// # Errors
    /// Fails if the credentials are missing or invalid, or if an unknown key cannot be checked with the cluster.
    pub(crate) async fn caller(&self, replica: &Replica, headers: &HeaderMap) -> Result<Caller, Problem> {
        let shown = bearer(headers)?;
        if let Some(tokens) = self.tokens.as_ref().filter(|_| Tokens::is_jwt(shown)) {
            return tokens.caller(shown).await;
        }
        let secret = hash(shown);
        if self.is_admin_key(&secret) {
            return Ok(Caller::administrator(secret));
        }
        let caller = self.api_key(replica, secret).await?;
        caller
            .ok_or_else(|| if self.tokens.is_some() { neither_key_nor_jwt() } else { unknown_credentials() })
    }

    fn is_admin_key(&self, secret: &SecretHash) -> bool {
        self.admin.as_ref().is_some_and(|keys| keys.contains(secret))
    }

    /// Checks the key with which `caller` opened a stream, or requested the stream's ticket. A stream outlives a JWT or a ticket,
    /// because those last only minutes.
    ///
    /// # Errors
    /// Fails if the key has been revoked or the secret has expired.
    pub fn check_stream(&self, replica: &Replica, caller: &Caller) -> Result<(), Problem> {
        match caller.credential {
            Credential::Token(_) => Ok(()),
            Credential::AdminKey(Some(secret)) if self.is_admin_key(&secret) => Ok(()),
            Credential::AdminKey(_) => Err(unknown_credentials()),
            Credential::ApiKey(secret) => {
                let found = replica.read(|inventory| inventory.api_key_of_any_secret(&secret));
                let (key, lifetime) =
                    found.filter(|(key, _)| key.name == caller.name).ok_or_else(unknown_credentials)?;
                Caller::of_api_key(key, secret, lifetime, replica.utc_now()).map(drop)
            }
        }
    }

    /// Looks up an API key by the hash of its secret.
    ///
    /// # Errors
    /// Fails if the secret has expired, or if an unknown key cannot be checked with the cluster.
    async fn api_key(&self, replica: &Replica, secret: SecretHash) -> Result<Option<Caller>, Problem> {
        let key = self.find_key(replica, |inventory| inventory.api_key_of_any_secret(&secret)).await?;
        let Some((key, lifetime)) = key else { return Ok(None) };
        let now = replica.utc_now();
        let number = lifetime.as_ref().map_or(1, |lifetime| lifetime.number);
        let caller = Caller::of_api_key(key, secret, lifetime, now)?;
        self.key_uses.record(replica, secret, &caller.name, number, now);
        Ok(Some(caller))
    }

    /// Looks up an API key or an enrolment with `look`, for a client that is not authenticated yet.
    ///
    /// # Errors
    /// Fails if an unknown key cannot be checked with the cluster.
    pub async fn find_key<T>(
        &self,
        replica: &Replica,
        look: impl Fn(&Inventory) -> Option<T>,
    ) -> Result<Option<T>, Problem> {
        if let Some(key) = replica.read(&look) {
            return Ok(Some(key));
        }
        // This node may lag behind the one that created the key, so look again after a read barrier. The rate limit keeps a
        // client that guesses keys from loading the cluster with barriers.
        if self.unknown.count("").is_over {
            let detail = "this node is receiving too many unknown API keys: retry later";
            return Err(Problem::new(ErrorCode::RateLimited, detail));
        }
        replica.read_barrier(KEY_LOOKUP_TIMEOUT).await.map_err(|error| of_read_error(&error))?;
        Ok(replica.read(&look))
    }

    /// Issues a feed ticket to `caller`, which is `None` if authentication is off.
    ///
    /// # Errors
    /// Fails if this node has no admin key, or if the request exceeds a limit or the caller's scope.
    pub fn issue_ticket(
        &self,
        caller: Option<&Caller>,
        wanted: NewFeedTicket,
    ) -> Result<FeedTicket, Problem> {
        let detail = match (caller, &self.admin) {
            (Some(caller), Some(keys)) => {
                let key =
                    if let Credential::AdminKey(Some(own)) = caller.credential { own } else { keys.first() };
                return TicketKey::new(key).issue(caller, wanted);
            }
            (None, _) => "authentication is off, so the feeds need no ticket",
            (Some(_), None) => {
                "tickets are sealed with the admin key: start every node with the same --admin-key-file"
            }
        };
        Err(Problem::new(ErrorCode::SecurityOff, detail))
    }

    /// Authenticates the holder of a feed ticket.
    ///
    /// # Errors
    /// Fails if the ticket is invalid or has expired, or if the credential that requested it is no longer valid or cannot be
    /// checked.
    pub async fn ticket_holder(&self, replica: &Replica, text: &str) -> Result<Caller, Problem> {
        self.holder_of(replica, self.open_ticket(text)?.unexpired()?).await
    }

    /// Checks the ticket of a stream that the sync service has open. The ticket itself may have expired.
    ///
    /// # Errors
    /// Otherwise as for [`Self::ticket_holder`].
    pub async fn check_stream_ticket(&self, replica: &Replica, text: &str) -> Result<(), Problem> {
        self.holder_of(replica, self.open_ticket(text)?).await.map(drop)
    }

    fn open_ticket(&self, text: &str) -> Result<Ticket, Problem> {
        let Some(keys) = &self.admin else {
            return Err(unauthenticated(
                "this node was started without --admin-key-file, so it accepts no tickets",
            ));
        };
        Ticket::open(text, &keys.all())
    }

    async fn holder_of(&self, replica: &Replica, ticket: Ticket) -> Result<Caller, Problem> {
        let credential = ticket.credential;
        let api_key = match credential {
            // The ticket would not have opened under another admin key.
            Credential::AdminKey(_) => None,
            Credential::ApiKey(secret) => Some(self.api_key(replica, secret).await?.ok_or_else(revoked)?),
            Credential::Token(signing_key) => {
                let tokens = self.tokens.as_ref().ok_or_else(revoked)?;
                if !tokens.has_key(signing_key).await? {
                    return Err(revoked());
                }
                None
            }
        };
        ticket.into_caller(api_key)
    }
}

/// The SHA-256 hash under which an API key is stored.
#[must_use]
pub fn hash(key: &str) -> SecretHash {
    SecretHash::new(Sha256::digest(key.as_bytes()).into())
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

fn unknown_credentials() -> Problem {
    unauthenticated("the credentials are unknown or no longer valid")
}

/// Whether a route is a write for the leader. The requests in `POST /calls` are authorized and counted one by one.
fn is_write(access: Access) -> bool {
    access.method != "GET" && access.need != Need::Role(Role::Read) && access.path != CALLS_PATH
}

fn neither_key_nor_jwt() -> Problem {
    let unknown = unknown_credentials().detail;
    unauthenticated(&format!(
        "{unknown}; an identity provider's token must be a signed JWT, not an opaque access token"
    ))
}

fn unauthenticated(detail: &str) -> Problem {
    Problem::new(ErrorCode::Unauthenticated, detail)
}
