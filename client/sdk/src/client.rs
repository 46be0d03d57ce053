//! The client, and the retry loop behind the typed methods: it follows redirects and backs off until a call
//! succeeds, is refused or times out.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use holdfast_api::{Epoch, ErrorCode, Problem};
use holdfast_model::{Command, Description};
use reqwest::Method;
use reqwest::header::HeaderValue;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::transport::attempt::{Answer, Attempt, Call, Payload, attempt};
use crate::transport::backoff::Backoff;
use crate::transport::cluster::Cluster;
use crate::transport::coalescing_queue::Turn;
use crate::transport::endpoint::Endpoints;
use crate::transport::fast_path::{self, FastPathResult, FromOutcome};
use crate::transport::nodes::{Nodes, Target};
use crate::transport::pool::Transport;
use crate::{Error, Options};

/// The maximum length of an idempotency key, which must be printable ASCII.
const MAX_KEY_BYTES: usize = 255;

/// A client for one cluster. It is cheap to clone, and clones share their connections and the known leader.
#[derive(Debug, Clone)]
pub struct Client {
    cluster: Cluster,
    options: Arc<Options>,
    key: Option<Arc<str>>,
}

impl Client {
    /// Creates a client for the nodes at `endpoints`, each `host:port`. It does not connect until the first request. The
    /// endpoints are seeds: the client discovers the other members from them.
    ///
    /// An endpoint may also be a URL such as `https://stock.example`, whose port defaults to 443. If any endpoint is `https://`, or
    /// [`Options::ca`] is set, every connection uses TLS.
    ///
    /// # Errors
    /// Fails if `endpoints` is empty, an endpoint is not a valid address, or the CA file or API key cannot be used.
    pub fn new(
        endpoints: impl IntoIterator<Item = impl AsRef<str>>,
        options: Options,
    ) -> Result<Self, Error> {
        let Endpoints { addresses, has_https } = Endpoints::parse(endpoints)?;
        let cluster = Cluster::new(addresses, Transport::new(&options)?.requiring_tls(has_https));
        Ok(Self { cluster, options: Arc::new(options), key: None })
    }

    /// Returns a client that sends `key` as the idempotency key of every write. Use it for one write only: a second write to the
    /// same route is treated as a retry of the first, or refused if its content differs. Binary batches ignore this key, because
    /// each of their commands carries its own.
    ///
    /// # Errors
    /// Fails unless the key has 1 to 255 printable ASCII characters. As in the header, `"k1"` is the same key as `k1`.
    pub fn with_key(&self, key: &str) -> Result<Self, Error> {
        let length = holdfast_api::unquote_idempotency_key(key).map_or(key.len(), |content| content.len());
        let is_key =
            (1..=MAX_KEY_BYTES).contains(&length) && key.bytes().all(|byte| (0x20..0x7f).contains(&byte));
        if is_key {
            Ok(Self { key: Some(key.into()), ..self.clone() })
        } else {
            Err(Error::Invalid("an idempotency key must have 1 to 255 printable ASCII characters".to_owned()))
        }
    }

    /// The idempotency key that the caller supplied.
    pub(crate) fn key(&self) -> Option<&str> {
        self.key.as_deref()
    }

    /// Returns a client that acts on behalf of another caller. It forwards that caller's `Authorization` header, or none, and
    /// never sends its own API key.
    #[must_use]
    pub fn on_behalf(&self, authorization: Option<&HeaderValue>) -> Self {
        self.with_transport(self.transport().on_behalf(authorization))
    }

    /// Returns a client that sends `traceparent` (W3C Trace Context) with its requests.
    #[must_use]
    pub fn within(&self, traceparent: Option<HeaderValue>) -> Self {
        self.with_transport(self.transport().within(traceparent))
    }

    /// Returns a client whose requests are refused with `cursor_other_epoch` once the cluster has been restored or replaced. Its
    /// writes are never coalesced.
    #[must_use]
    pub fn in_epoch(&self, epoch: &Epoch) -> Self {
        let mut client = self.with_transport(self.transport().in_epoch(epoch));
        client.cluster.coalescer = None;
        client
    }

    /// Returns a client whose movements record `name` as their `staff`. Its writes are never coalesced.
    #[must_use]
    pub fn with_staff(&self, name: &Description) -> Self {
        let mut client = self.with_transport(self.transport().with_staff(name));
        client.cluster.coalescer = None;
        client
    }

    /// Sets how often this client and its clones probe a node that responds. The default and minimum is one second. A fleet of
    /// clients should probe less often, which delays the discovery of new members. A stalled request then waits for a tenth of the
    /// interval, up to three seconds, before it looks for another leader.
    pub fn set_probe_interval(&self, interval: Duration) {
        self.nodes().set_probe_interval(interval);
    }

    fn with_transport(&self, transport: Transport) -> Self {
        let mut client = self.clone();
        client.cluster.transport = transport;
        client
    }

    /// Returns a client that sends every call as a request of its own.
    #[must_use]
    pub fn without_coalescing(&self) -> Self {
        let mut client = self.clone();
        client.cluster.coalescer = None;
        client
    }

    /// Returns a client whose small concurrent writes share a request, as they do by default. That greatly reduces the cost per write
    /// for both client and leader, most of all for holds, orders and payments. Each write gets the response that it would get alone.
    #[must_use]
    pub fn with_coalescing(&self) -> Self {
        let mut client = self.clone();
        if !self.transport().has_own_headers() {
            client.cluster.coalescer.get_or_insert_default();
        }
        client
    }

    /// Returns a client for other nodes, or for a service, with this client's options, connection pool and credentials. It uses TLS
    /// if this client does, or if any of `endpoints` is `https://`.
    ///
    /// # Errors
    /// Fails if `endpoints` is empty or an endpoint is not a valid address.
    pub fn of(&self, endpoints: impl IntoIterator<Item = impl AsRef<str>>) -> Result<Self, Error> {
        let Endpoints { addresses, has_https } = Endpoints::parse(endpoints)?;
        let mut cluster = Cluster::new(addresses, self.transport().clone().requiring_tls(has_https));
        cluster.coalescer = self.cluster.coalescer.is_some().then(Arc::default);
        Ok(Self { cluster, options: self.options.clone(), key: None })
    }

    /// Starts following the cluster's membership in the background, until the last clone of this client is dropped. The first
    /// response from a node does this too, so call it only if the client may stay idle while all its endpoints are replaced.
    ///
    /// # Panics
    /// Panics outside a Tokio runtime.
    pub fn track_membership(&self) {
        self.cluster.track_membership();
    }

    /// The endpoints that this client was created with, each as `host:port`. They have no scheme, so derive a client for one of
    /// them with [`Self::of`], which keeps TLS.
    #[must_use]
    pub fn endpoints(&self) -> &[String] {
        self.cluster.nodes.seeds()
    }

    /// Whether every connection uses TLS, because of an `https://` endpoint or a CA file.
    #[must_use]
    pub const fn uses_tls(&self) -> bool {
        self.cluster.transport.uses_tls()
    }

    /// The epochs of the clusters that a standby has replaced. A new client with several endpoints first asks them, for up to a
    /// second. The client avoids those clusters by itself, except in methods that name a node, such as [`Self::status_of`].
    pub async fn replaced_epochs(&self) -> Vec<String> {
        self.cluster.await_survey(false, self.options.call_timeout).await;
        self.nodes().replaced_epochs()
    }

    /// The nodes that may serve a stream. The list is never empty.
    pub(crate) async fn stream_candidates(&self) -> Vec<String> {
        self.cluster.await_survey(false, self.options.call_timeout).await;
        self.nodes().candidates()
    }

    /// Whether the client is configured with neither TLS nor an API key.
    #[must_use]
    pub fn is_open(&self) -> bool {
        !self.uses_tls() && self.options.api_key.is_none()
    }

    /// Returns the error if every endpoint has failed, none has ever responded, and the TLS settings are a cause. Retrying is then
    /// pointless.
    #[must_use]
    pub fn tls_error(&self) -> Option<Error> {
        self.cluster.nodes.tls_error()
    }

    pub(crate) fn nodes(&self) -> &Arc<Nodes> {
        &self.cluster.nodes
    }

    pub(crate) fn transport(&self) -> &Transport {
        &self.cluster.transport
    }

    pub(crate) fn options(&self) -> &Options {
        &self.options
    }

    /// Sends a `GET` with retries, to the leader if one is known and otherwise to each node in turn.
    pub(crate) async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, Error> {
        parse(&self.call(&Call::get(path)).await?)
    }

    /// Makes a single attempt against one node. The attempt may use the whole call timeout.
    pub(crate) async fn call_once<T: DeserializeOwned>(
        &self,
        node: &str,
        call: &Call<'_>,
    ) -> Result<T, Error> {
        let target = Target { address: node.to_owned(), forwards: false };
        match attempt(self.transport(), None, &target, call, self.options.call_timeout).await {
            Attempt::Done { answer, .. } => parse(&answer.body),
            Attempt::Refused { problem, .. } => Err(Error::Refused(problem)),
            Attempt::NotAccepted { detail, problem, .. } => Err(Error::Unavailable { detail, problem }),
            Attempt::TlsMismatch(detail) => {
                self.nodes().tls_mismatch(node, detail.clone());
                Err(Error::Unavailable { detail, problem: None })
            }
            Attempt::Unknown(detail) if call.is_read() => Err(Error::Unavailable { detail, problem: None }),
            Attempt::Unknown(detail) => Err(Error::OutcomeUnknown(detail)),
            Attempt::Redirect(leader) => {
                Err(Error::Protocol(format!("{node} unexpectedly redirected to {leader}")))
            }
            Attempt::InvalidResponse(detail) => Err(Error::Protocol(detail)),
        }
    }

    /// Retries until the call succeeds, is refused or times out. A request that is not idempotent is not retried once it may have
    /// been applied.
    pub(crate) async fn call(&self, call: &Call<'_>) -> Result<Bytes, Error> {
        match self.call_within(call, self.options.call_timeout).await? {
            FinalResponse::Done(answer) => Ok(answer.body),
            FinalResponse::Refused(problem, _) => Err(Error::Refused(problem)),
        }
    }

    /// Sends a call of a checkout, whose id makes it idempotent. If other such calls are in flight, it tries `command` on the fast path
    /// first. Otherwise, or if that gives no final result, it sends `body` to `path`.
    pub(crate) async fn change_quickly<B: Serialize, T: FromOutcome + DeserializeOwned>(
        &self,
        path: &str,
        body: &B,
        command: Command,
    ) -> Result<T, Error> {
        let Options { call_timeout, attempt_timeout, .. } = *self.options;
        let deadline = Instant::now() + call_timeout;
        let (mut seen, mut _busy) = (AttemptHistory::default(), None);
        if let Some(coalescer) = &self.cluster.coalescer
            && !coalescer.is_rate_limited.load(Ordering::Relaxed)
            && self.key.is_none()
            && self.transport().traceparent().is_none()
        {
            let target = self.cluster.target(true, deadline).await;
            let limit = deadline.min(Instant::now() + attempt_timeout);
            match fast_path::enter(&coalescer.commands, &self.cluster, &target, (command, limit)) {
                Turn::Single(busy) => (_busy, seen.next_target) = (busy, Some(target)),
                Turn::Queued(result) => match tokio::time::timeout_at(limit, result).await {
                    Ok(Ok(FastPathResult::Applied(outcome))) => {
                        let unexpected = || Error::Protocol(format!("unexpected reply: {outcome:?}"));
                        return T::from_outcome(&outcome).ok_or_else(unexpected);
                    }
                    Ok(Ok(FastPathResult::Refused(problem))) if !problem.code.retryable() => {
                        return Err(Error::Refused(problem));
                    }
                    Ok(Ok(FastPathResult::Refused(_)) | Err(_)) => {}
                    Ok(Ok(FastPathResult::Overloaded(wait))) => seen.asked_wait = Some(wait),
                    Ok(Ok(FastPathResult::Unknown(detail))) => seen.unknown = Some(detail),
                    Err(_) => seen.unknown = Some("the request timed out".to_owned()),
                },
            }
        }
        let call = Call {
            method: Method::POST,
            path,
            key: self.key(),
            payload: payload(body)?,
            is_repeatable: true,
        };
        match self.call_until(&call, deadline, seen).await? {
            FinalResponse::Done(answer) => parse(&answer.body),
            FinalResponse::Refused(problem, _) => Err(Error::Refused(problem)),
        }
    }

    /// Runs the retry loop with the given time limit in place of the call timeout.
    pub(crate) async fn call_within(&self, call: &Call<'_>, time: Duration) -> Result<FinalResponse, Error> {
        self.call_until(call, Instant::now() + time, AttemptHistory::default()).await
    }

    /// Runs the retry loop until `deadline`. `seen` holds the results of earlier attempts at the same call.
    async fn call_until(
        &self,
        call: &Call<'_>,
        deadline: Instant,
        mut seen: AttemptHistory,
    ) -> Result<FinalResponse, Error> {
        let (nodes, options) = (self.nodes(), self.options());
        let mut backoff = Backoff::new(deadline);
        if let Some(wait) = seen.asked_wait.take()
            && !backoff.wait(Some(wait)).await
        {
            "the node is overloaded".clone_into(&mut seen.detail);
            return Err(seen.into_error(false));
        }
        // Set once redirects go in a circle, as they do when a port mapping hides the leader's address behind another node.
        let mut must_forward = false;
        loop {
            let mut target = match seen.next_target.take() {
                Some(target) => target,
                None => self.cluster.target(!call.is_read(), deadline).await,
            };
            target.forwards |= must_forward;
            let node = &target.address;
            let left = deadline.saturating_duration_since(Instant::now());
            match self.cluster.attempt(&target, call, left.min(options.attempt_timeout)).await {
                Attempt::Done { answer, .. } => return Ok(FinalResponse::Done(answer)),
                Attempt::Refused { problem, answer } => {
                    return match seen.unknown {
                        Some(detail) if !call.is_read() && !is_verdict(problem.code) => {
                            Err(Error::OutcomeUnknown(format!("{detail}; then {}", problem.detail)))
                        }
                        _ => Ok(FinalResponse::Refused(problem, answer)),
                    };
                }
                Attempt::InvalidResponse(detail) => {
                    return Err(match seen.unknown {
                        Some(earlier) if !call.is_read() => {
                            Error::OutcomeUnknown(format!("{earlier}; then {detail}"))
                        }
                        _ => Error::Protocol(detail),
                    });
                }
                Attempt::Redirect(leader) => {
                    seen.detail = format!("{node}: redirected to the leader {leader}");
                    must_forward |= leader == *node;
                    nodes.redirected(node, leader);
                    if backoff.follow() {
                        continue;
                    }
                    must_forward = true;
                }
                Attempt::NotAccepted { detail, problem, wait } => {
                    nodes.failed(node);
                    seen.detail = detail;
                    seen.problem = problem.or(seen.problem);
                    seen.asked_wait = wait;
                }
                Attempt::TlsMismatch(detail) => seen.detail = detail,
                Attempt::Unknown(detail) => {
                    if !call.is_repeatable {
                        return Err(Error::OutcomeUnknown(detail));
                    }
                    seen.unknown = Some(detail.clone());
                    seen.detail = detail;
                }
            }
            if let Some(error) = nodes.tls_error().filter(|_| seen.unknown.is_none()) {
                return Err(error);
            }
            if !backoff.wait(seen.asked_wait.take()).await {
                return Err(seen.into_error(call.is_read()));
            }
        }
    }
}

/// Whether a refusal shows that no earlier attempt at the same write was applied either. A node returns the other refusals without
/// looking up the id or the idempotency key.
fn is_verdict(code: ErrorCode) -> bool {
    use ErrorCode::{
        InvalidMembership, ModelVersion, NoSync, SecurityOff, SettingOutOfRange, UnknownMember, UnknownRoute,
    };
    matches!(code.status(), 404 | 409 | 422)
        && !matches!(
            code,
            InvalidMembership
                | ModelVersion
                | NoSync
                | SecurityOff
                | SettingOutOfRange
                | UnknownMember
                | UnknownRoute
        )
}

/// The response that ends a call.
pub(crate) enum FinalResponse {
    /// The request succeeded.
    Done(Answer),
    /// The request was refused, and a retry would not help.
    Refused(Box<Problem>, Answer),
}

/// The errors that the earlier attempts of a call returned.
#[derive(Default)]
struct AttemptHistory {
    /// A description of the latest failure.
    detail: String,
    problem: Option<Box<Problem>>,
    /// The error of an attempt that may have been applied, if there was one. Later failures never clear it.
    unknown: Option<String>,
    /// The delay that the node requested with `Retry-After`.
    asked_wait: Option<Duration>,
    /// The node that has been chosen and not tried yet. Choosing again would skip it.
    next_target: Option<Target>,
}

impl AttemptHistory {
    fn into_error(self, is_read: bool) -> Error {
        match self.unknown {
            Some(detail) if !is_read => Error::OutcomeUnknown(detail),
            _ => Error::Unavailable { detail: self.detail, problem: self.problem },
        }
    }
}

/// Serializes a request body as JSON.
pub(crate) fn payload<B: Serialize>(body: &B) -> Result<Payload, Error> {
    let bytes = serde_json::to_vec(body)
        .map_err(|error| Error::Invalid(format!("cannot serialize the request body: {error}")))?;
    Ok(Payload::Json(bytes.into()))
}

/// Parses a JSON response body.
pub(crate) fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(body).map_err(|error| Error::Protocol(error.to_string()))
}
