//! The steps that the handlers of write requests share: buffer the request, attach its idempotency key, authorize its
//! commands, and propose them here or forward the request to the leader.

use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::Request;
use axum::http::header::LOCATION;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use axum::response::Response;
use holdfast_api::{ErrorCode, OCTET_STREAM, Problem, header, json_error_code};
use holdfast_http::body::{Classifier, has_content_type, json_object_with, read_body};
use holdfast_http::response::{malformed, problem};
use holdfast_http::{Delayed, MemoryPermit};
use holdfast_model::{Effect, Inventory, Request as ModelRequest};
use holdfast_replica::{AdminError, Member, SubmitError, Submitted};
use holdfast_trace::SpanKind;
use parking_lot::Mutex;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, sleep, timeout_at};
use uuid::Uuid;

use super::forward::{Forwarded, leader_replaced, not_taken, was_forwarded};
use super::guards::{self, Guards};
pub use super::idempotency::keyed;
use super::idempotency::{Aliases, Submission};
use super::reply::{EndedHolds, of_reply};
use super::withheld::Withheld;
use super::{App, admin, count_lookup, dead_letter_share, unicode_ids};
use crate::auth::{Audited, Principal, check_commands, needs_admin, restrict_replies};
use crate::errors::{of_admin_error, of_archive_error, of_read_error, of_submit_error};

/// Header names, built at compile time so that they are not parsed for each request.
const REDIRECT: HeaderName = HeaderName::from_static(header::REDIRECT);
const TIMEOUT_MS: HeaderName = HeaderName::from_static(header::TIMEOUT_MS);

/// The maximum body size of a request that carries a single command, in bytes.
pub const MAX_BODY_BYTES: usize = 8 << 20;

/// The oldest model version (version of the state machine's rules), which every release supports.
const FIRST_MODEL_VERSION: u32 = 1;

/// The delay between two attempts to reach a leader.
const LEADER_RETRY_DELAY: Duration = Duration::from_millis(10);

/// A request whose body has been read into memory.
pub struct BufferedRequest {
    /// The method, URI, headers and extensions.
    pub parts: Parts,
    /// The complete request body.
    pub body: Bytes,
    /// The times at which the headers and the body, respectively, finished arriving.
    read_at: (Instant, Instant),
    /// The permit that counts the body against the memory budget until this request is dropped.
    _held: MemoryPermit,
}

impl BufferedRequest {
    /// Reads the body of `request` into memory.
    ///
    /// # Errors
    /// If the body exceeds `max_bytes` or the memory budget, is truncated, or does not arrive within the request timeout.
    pub async fn read(app: &App, request: Request, max_bytes: usize) -> Result<Self, Problem> {
        let (parts, body) = request.into_parts();
        let head_read_at = Instant::now();
        let budget = app.bodies().for_body(&parts, &body);
        let (body, held) = read_body(budget, body, max_bytes, app.request_timeout()).await?;
        Ok(Self { parts, body, read_at: (head_read_at, Instant::now()), _held: held })
    }

    /// Decodes the body as JSON. An empty body is treated as `{}`.
    ///
    /// # Errors
    /// If the content type is not JSON, or the body is not a valid `T`.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, Problem> {
        self.json_with(json_error_code::<T>)
    }

    /// Decodes the body as JSON like [`Self::json`], but uses `classify` to choose the error code if decoding fails.
    pub fn json_with<T: DeserializeOwned>(&self, classify: Classifier) -> Result<T, Problem> {
        if self.body.is_empty() {
            return serde_json::from_slice(b"{}")
                .map_err(|error| malformed(format!("the body is missing: {error}")));
        }
        json_object_with(&self.parts.headers, &self.body, classify)
    }

    /// Computes the deadline for proposing or forwarding the request, from the node's request timeout or the client's, whichever
    /// ends first. Time that the request may have waited unread in a socket counts against both.
    ///
    /// # Errors
    /// When `Holdfast-Timeout-Ms` is malformed, or the deadline may have passed before the request was read.
    fn deadline(&self, app: &App) -> Result<Instant, Problem> {
        let (head_read_at, body_read_at) = self.read_at;
        let mut timeout = body_read_at - head_read_at + app.request_timeout();
        if let Some(value) = self.parts.headers.get(TIMEOUT_MS) {
            let millis =
                value.to_str().ok().and_then(|text| text.parse().ok()).filter(|&millis: &u64| millis > 0);
            let millis =
                millis.ok_or_else(|| malformed("Holdfast-Timeout-Ms must be whole milliseconds from 1"))?;
            timeout = timeout.min(Duration::from_millis(millis));
        }
        Ok(head_read_at + Delayed::remaining(&self.parts.extensions, timeout)?)
    }

    /// Whether the client prefers a redirect to the leader over having the request forwarded.
    ///
    /// # Errors
    /// If `Holdfast-Redirect` is neither 0 nor 1.
    fn wants_redirect(&self) -> Result<bool, Problem> {
        match self.parts.headers.get(REDIRECT).map(HeaderValue::as_bytes) {
            None | Some(b"0") => Ok(false),
            Some(b"1") => Ok(true),
            Some(_) => Err(malformed("Holdfast-Redirect must be 0 or 1")),
        }
    }

    /// Validates the timeout and redirect headers. Only a handler that does not execute the request needs to call this.
    ///
    /// # Errors
    /// If either header is malformed, or the deadline may already have passed.
    pub fn validate_routing_headers(&self, app: &App) -> Result<(), Problem> {
        self.deadline(app).and_then(|_| self.wants_redirect()).map(drop)
    }
}

/// Whether the `Content-Type` header says that the body is in the compact binary encoding instead of JSON.
pub fn is_octets(headers: &HeaderMap) -> bool {
    has_content_type(headers, OCTET_STREAM)
}

/// Executes one command and converts its reply into a response.
pub async fn execute(
    app: &App,
    buffered: &BufferedRequest,
    submission: Submission,
    created: bool,
) -> Response {
    execute_all(app, buffered, submission, |submitted, ended| {
        of_reply(app, &submitted.replies[0], ended, created)
    })
    .await
}

/// Executes commands in one log entry and builds the response with `answer`. Requests with admin-only commands are written to the
/// audit log.
pub async fn execute_all(
    app: &App,
    buffered: &BufferedRequest,
    submission: Submission,
    answer: impl FnOnce(Submitted, &EndedHolds) -> Response,
) -> Response {
    let is_audited = submission.requests.iter().any(|request| needs_admin(&request.command));
    let audited = is_audited.then(|| Audited::new(&buffered.parts));
    let response = authorize_and_execute(app, buffered, submission, answer).await;
    if let Some(audited) = audited {
        audited.write(&response);
    }
    response
}

async fn authorize_and_execute(
    app: &App,
    buffered: &BufferedRequest,
    mut submission: Submission,
    answer: impl FnOnce(Submitted, &EndedHolds) -> Response,
) -> Response {
    let caller = Principal::of(&buffered.parts);
    let mut refusals = Vec::new();
    if let Some(caller) = caller {
        match check_commands(app.replica(), caller, &submission.requests, app.request_timeout()).await {
            Ok(withheld) => refusals = withheld,
            Err(refused) => return problem(&refused),
        }
    }
    // This covers withheld commands too, because a follower forwards the whole request.
    let can_repeat = submission
        .requests
        .iter()
        .all(|request| request.key.is_some() || request.command.properties().idempotent);
    if unicode_ids::may_be_refused(app, &submission) {
        let deadline = match buffered.deadline(app) {
            Ok(deadline) => deadline,
            Err(refused) => return problem(&refused),
        };
        match Box::pin(unicode_ids::refusals(app, &submission, deadline)).await {
            Ok(withheld) => refusals.extend(withheld),
            Err(refused) => return problem(&refused),
        }
    }
    let withheld = match Withheld::take(&mut submission, refusals) {
        Some(all) if submission.requests.is_empty() => {
            let nothing = Submitted { replies: Vec::new(), applied_seq: app.replica().applied_seq() };
            return answer(all.merge(nothing), &EndedHolds::default());
        }
        some => some,
    };
    let Submission { mut requests, aliases, only_row } = submission;
    let guards = &Guards { stores: caller.and_then(|caller| caller.stores.as_ref()), only_row };
    for request in &mut requests {
        request.command.assign_ids(Uuid::now_v7);
    }
    let needs_lookup = requests.iter().any(|request| request.command.needs_lookup());
    let is_new = requests.iter().any(|request| request.command.properties().effect != Effect::Updates);
    let rules = requests.iter().map(|request| request.command.model_version()).max().unwrap_or_default();
    let needs_admission = aliases.is_quoted() || requests.iter().any(|request| needs_admin(&request.command));
    if !needs_admission && !aliases.is_empty() {
        app.replica().read(|inventory| aliases.resolve(inventory, &mut requests));
    }
    let aliases = &aliases;
    // An attempt takes the requests out, and puts them back if another node is the leader.
    let requests = &Mutex::new(requests);
    let traced = app.tracer().is_on().then_some(&buffered.parts.headers);
    let submit = |left: Duration| async move {
        let start = Instant::now();
        if is_new && app.storage().is_low() && app.replica().leads() && adds_state(app, requests) {
            let detail = "the leader is low on disk space: holds can be confirmed and released, but nothing new is accepted";
            return Attempt::Refused(Problem::new(ErrorCode::StorageLow, detail));
        }
        if let Err(error) = ensure_model_version(app, rules, left).await {
            return Attempt::of_admin_error(error);
        }
        guards.attach(app, &mut requests.lock());
        let committing = traced.filter(|_| app.replica().leads());
        let _span = committing.map(|headers| app.tracer().within(headers, SpanKind::Internal, "commit"));
        if needs_admission {
            let requests = requests.lock().clone();
            return Box::pin(admit_and_submit(app, requests, aliases, start + left)).await;
        }
        if needs_lookup {
            let requests = requests.lock().clone();
            return Box::pin(count_lookup::submit(app, requests, start + left)).await;
        }
        let mut mine = std::mem::take(&mut *requests.lock());
        let submitted = guards::propose(app, &mut mine, left.saturating_sub(start.elapsed())).await;
        if matches!(submitted, Err(SubmitError::NotLeader { .. })) {
            *requests.lock() = mine;
        }
        Attempt::of_submit(submitted)
    };
    match on_leader(app, buffered, can_repeat, submit).await {
        Ok(mut submitted) => {
            if let Some(stores) = caller.and_then(|caller| caller.stores.as_deref()) {
                restrict_replies(&mut submitted.replies, stores);
            }
            let mut ended = EndedHolds::default();
            if EndedHolds::are_needed(&submitted.replies) {
                ended = Box::pin(EndedHolds::read(app, &submitted.replies)).await;
            }
            let submitted = match withheld {
                Some(withheld) => withheld.merge(submitted),
                None => submitted,
            };
            answer(submitted, &ended)
        }
        Err(response) => response,
    }
}

fn adds_state(app: &App, requests: &Mutex<Vec<ModelRequest>>) -> bool {
    let requests = requests.lock();
    app.replica()
        .read(|inventory| requests.iter().any(|request| admin::adds_state(inventory, &request.command)))
}

/// Proposes requests that the leader must first check against its up-to-date state: administrative commands, and commands with a
/// quoted idempotency key.
async fn admit_and_submit(
    app: &App,
    mut requests: Vec<ModelRequest>,
    aliases: &Aliases,
    deadline: Instant,
) -> Attempt<Submitted> {
    if let Some(failed) = catch_up_as_leader(app, deadline).await {
        return failed;
    }
    if aliases.is_quoted() {
        let left = deadline.saturating_duration_since(Instant::now());
        if let Err(error) = aliases.resolve_in_history(app.replica(), &mut requests, left).await {
            return Attempt::Refused(of_archive_error(&error));
        }
    } else {
        app.replica().read(|inventory| aliases.resolve(inventory, &mut requests));
    }
    if requests.iter().any(dead_letter_share::stores_letter) {
        dead_letter_share::submit(app, requests, deadline).await
    } else {
        admin::submit(app, requests, deadline).await
    }
}

/// Waits until this node has applied every acknowledged write. Returns the failed attempt if that times out, or if another member
/// is the leader.
pub async fn catch_up_as_leader(app: &App, deadline: Instant) -> Option<Attempt<Submitted>> {
    let replica = app.replica();
    let other_leader = || replica.leading().filter(|leader| leader.id != replica.me().id);
    if let Some(leader) = other_leader() {
        return Some(Attempt::Elsewhere(leader));
    }
    if let Err(error) = replica.read_barrier(deadline.saturating_duration_since(Instant::now())).await {
        return Some(Attempt::Refused(of_read_error(&error)));
    }
    other_leader().map(Attempt::Elsewhere)
}

/// Raises the cluster's model version (the version of the state machine's rules) to `needed`. Commands that need that version
/// cannot be proposed before then, because a member on an older release could not decode them.
///
/// # Errors
/// If a member does not support that version or does not respond.
async fn ensure_model_version(app: &App, needed: u32, left: Duration) -> Result<(), AdminError> {
    let replica = app.replica();
    if needed <= FIRST_MODEL_VERSION || !replica.leads() || needed <= replica.read(Inventory::model_version) {
        return Ok(());
    }
    let raised = Box::pin(replica.raise_model_version(Some(needed), left)).await;
    // A new cluster's first entry, or another request, may have raised the version beyond `needed` meanwhile.
    if needed <= replica.read(Inventory::model_version) { Ok(()) } else { raised }
}

/// Runs an administrative change on the leader, builds the response with `answer`, and writes it to the audit log.
pub async fn administer<T, F>(
    app: &App,
    buffered: &BufferedRequest,
    change: impl Fn(Duration) -> F,
    answer: impl FnOnce(T) -> Response,
) -> Response
where
    F: Future<Output = Result<T, AdminError>>,
{
    let attempt = |left: Duration| {
        let change = change(left);
        async move {
            match change.await {
                Ok(done) => Attempt::Done(done),
                Err(error) => Attempt::of_admin_error(error),
            }
        }
    };
    let audited = Audited::new(&buffered.parts);
    let response = match on_leader(app, buffered, false, attempt).await {
        Ok(done) => answer(done),
        Err(response) => response,
    };
    audited.write(&response);
    response
}

/// The result of one attempt to execute a request on this node.
pub enum Attempt<T> {
    Done(T),
    /// Nothing was applied, because this other member is the leader.
    Elsewhere(Member),
    Refused(Problem),
}

impl Attempt<Submitted> {
    /// Converts the result of submitting to the replica.
    pub fn of_submit(result: Result<Submitted, SubmitError>) -> Self {
        match result {
            Ok(submitted) => Self::Done(submitted),
            Err(SubmitError::NotLeader { leader }) => Self::Elsewhere(leader),
            Err(error) => Self::Refused(of_submit_error(&error)),
        }
    }
}

impl<T> Attempt<T> {
    fn of_admin_error(error: AdminError) -> Self {
        match error {
            AdminError::NotLeader { leader } => Self::Elsewhere(leader),
            error => Self::Refused(of_admin_error(&error)),
        }
    }
}

/// Runs `attempt` if this node is the leader, and otherwise forwards or redirects the request. Retries until the deadline, as
/// long as nothing has been applied or the request is idempotent (`can_repeat`).
async fn on_leader<T, F: Future<Output = Attempt<T>>>(
    app: &App,
    buffered: &BufferedRequest,
    can_repeat: bool,
    attempt: impl Fn(Duration) -> F,
) -> Result<T, Response> {
    let wishes = buffered.deadline(app).and_then(|deadline| Ok((deadline, buffered.wants_redirect()?)));
    let (deadline, wants_redirect) = wishes.map_err(|refused| problem(&refused))?;
    let mut may_be_done = false;
    loop {
        let leader = match attempt(deadline.saturating_duration_since(Instant::now())).await {
            Attempt::Done(done) => return Ok(done),
            Attempt::Refused(refused) => return Err(final_response(may_be_done, problem(&refused))),
            Attempt::Elsewhere(leader) => leader,
        };
        if was_forwarded(&buffered.parts) {
            return Err(not_taken());
        }
        if wants_redirect {
            return Err(redirect(app, &leader, &buffered.parts));
        }
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(final_response(may_be_done, problem(&of_submit_error(&SubmitError::NoLeader))));
        }
        // Forwarding is rare, so its future is boxed. Inline, it would enlarge every request's future, which is moved several
        // times.
        let forward = Box::pin(async {
            tokio::select! {
                biased;
                forwarded = app.forwarder().forward(&leader, &buffered.parts, buffered.body.clone(), left) => forwarded,
                () = leader_replaced(app.replica(), &leader), if can_repeat => Forwarded::Unknown,
            }
        });
        match timeout_at(deadline, forward).await {
            Ok(Forwarded::Response(response)) => return Err(final_response(may_be_done, response)),
            Ok(Forwarded::Unknown) if can_repeat && Instant::now() < deadline => {
                may_be_done = true;
                sleep(LEADER_RETRY_DELAY).await;
            }
            Ok(Forwarded::Unknown) | Err(_) => return Err(unknown()),
            Ok(Forwarded::NotTaken) if Instant::now() < deadline => sleep(LEADER_RETRY_DELAY).await,
            Ok(Forwarded::NotTaken) => {
                let nobody = problem(&of_submit_error(&SubmitError::NoLeader));
                return Err(final_response(may_be_done, nobody));
            }
        }
    }
}

fn unknown() -> Response {
    problem(&of_submit_error(&SubmitError::OutcomeUnknown))
}

/// Chooses the response to a write after its last attempt, whose response is `answer`. If an earlier attempt may have been
/// applied (`may_be_done`), a rejection of the last attempt does not prove that the write had no effect, so the outcome is
/// reported as unknown.
fn final_response(may_be_done: bool, answer: Response) -> Response {
    let is_not_taken = matches!(
        answer.status(),
        StatusCode::UNAUTHORIZED
            | StatusCode::FORBIDDEN
            | StatusCode::REQUEST_TIMEOUT
            | StatusCode::TOO_MANY_REQUESTS
            | StatusCode::SERVICE_UNAVAILABLE
    );
    if may_be_done && is_not_taken { unknown() } else { answer }
}

fn redirect(app: &App, leader: &Member, parts: &Parts) -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::TEMPORARY_REDIRECT;
    if let Some(location) = app.forwarder().location(leader, &parts.uri) {
        response.headers_mut().insert(LOCATION, location);
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn told(may_be_done: bool, answer: Response) -> (u16, String) {
        let answer = final_response(may_be_done, answer);
        let status = answer.status().as_u16();
        let bytes = axum::body::to_bytes(answer.into_body(), 1 << 16).await.expect("a problem is short");
        let body: serde_json::Value = serde_json::from_slice(&bytes).expect("a problem is JSON");
        (status, body["code"].as_str().unwrap_or_default().to_owned())
    }

    #[tokio::test]
    async fn after_an_attempt_that_may_have_been_taken_nobody_is_told_that_nothing_was_done() {
        let nobody = || problem(&of_submit_error(&SubmitError::NoLeader));
        let full = || problem(&of_submit_error(&SubmitError::Overloaded { queued: 1 }));
        let late = || problem(&Problem::new(ErrorCode::RequestTimeout, "late"));
        let expired = || problem(&Problem::new(ErrorCode::Unauthenticated, "the token has expired"));
        for answer in [nobody(), full(), late(), expired()] {
            assert_eq!(told(true, answer).await, (503, "outcome_unknown".to_owned()));
        }
        assert_eq!(told(false, nobody()).await, (503, "no_leader".to_owned()));
        // A decision of the leader is final, whichever attempt it came from.
        let decided = Problem::new(ErrorCode::InsufficientStock, "short");
        assert_eq!(told(true, problem(&decided)).await, (409, "insufficient_stock".to_owned()));
    }
}
