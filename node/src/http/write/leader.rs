//! Gets a request to the leader: runs it here, or forwards or redirects it, and retries while that is safe.

use std::time::Duration;

use axum::body::Body;
use axum::http::StatusCode;
use axum::http::header::LOCATION;
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::Problem;
use holdfast_http::response::problem;
use holdfast_model::{Request, share_scopes};
use holdfast_replica::{AdminError, Member, SubmitError, Submitted};
use tokio::time::{Instant, sleep, timeout_at};

use super::request::BufferedRequest;
use crate::auth::Audited;
use crate::errors::{of_admin_error, of_read_error, of_submit_error};
use crate::http::App;
use crate::http::forward::{Forwarded, leader_replaced, not_taken, was_forwarded};

/// The delay between two attempts to reach a leader.
const LEADER_RETRY_DELAY: Duration = Duration::from_millis(10);

/// The result of one attempt to execute a request on this node.
pub enum Attempt<T> {
    Done(T),
    /// Nothing was applied, because this other member is the leader.
    Elsewhere(Member),
    Refused(Problem),
}

impl Attempt<Submitted> {
    pub fn of_submit(result: Result<Submitted, SubmitError>) -> Self {
        match result {
            Ok(submitted) => Self::Done(submitted),
            Err(SubmitError::NotLeader { leader }) => Self::Elsewhere(leader),
            Err(error) => Self::Refused(of_submit_error(&error)),
        }
    }
}

/// Proposes `requests`, and waits until `deadline` for their replies. If another member is the leader, they stay in `requests`.
pub async fn propose(app: &App, requests: &mut Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    // A log entry lists its caller's stores only once.
    share_scopes(requests);
    Attempt::of_submit(
        app.replica().submit(requests, deadline.saturating_duration_since(Instant::now())).await,
    )
}

/// Waits until this node has applied every acknowledged write. Returns the failed attempt if that times out, or if another member
/// is the leader.
pub async fn catch_up_as_leader(app: &App, deadline: Instant) -> Option<Attempt<Submitted>> {
    let replica = app.replica();
    if let Err(reason) = replica.check_member() {
        return Some(Attempt::Refused(of_submit_error(&SubmitError::Stopped(reason))));
    }
    let other_leader = || replica.leading().filter(|leader| leader.id != replica.me().id);
    if let Some(leader) = other_leader() {
        return Some(Attempt::Elsewhere(leader));
    }
    if let Err(error) = replica.read_barrier(deadline.saturating_duration_since(Instant::now())).await {
        return Some(Attempt::Refused(of_read_error(&error)));
    }
    other_leader().map(Attempt::Elsewhere)
}

/// Runs `attempt` if this node is the leader, and otherwise forwards or redirects the request. Retries until the deadline, as
/// long as nothing has been applied or the request is idempotent (`can_repeat`).
pub async fn on_leader<T, F: Future<Output = Attempt<T>>>(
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
                Err(AdminError::NotLeader { leader }) => Attempt::Elsewhere(leader),
                Err(error) => Attempt::Refused(of_admin_error(&error)),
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
    use holdfast_api::ErrorCode;

    use super::*;

    async fn status_and_code(may_be_done: bool, response: Response) -> (u16, String) {
        let response = final_response(may_be_done, response);
        let status = response.status().as_u16();
        let bytes = axum::body::to_bytes(response.into_body(), 1 << 16).await.expect("a problem is short");
        let body: serde_json::Value = serde_json::from_slice(&bytes).expect("a problem is JSON");
        (status, body["code"].as_str().unwrap_or_default().to_owned())
    }

    #[tokio::test]
    async fn a_failure_after_an_attempt_that_may_have_committed_is_reported_as_outcome_unknown() {
        let no_leader = || problem(&of_submit_error(&SubmitError::NoLeader));
        let full = || problem(&of_submit_error(&SubmitError::Overloaded { queued: 1 }));
        let late = || problem(&Problem::new(ErrorCode::RequestTimeout, "late"));
        let expired = || problem(&Problem::new(ErrorCode::Unauthenticated, "the token has expired"));
        for response in [no_leader(), full(), late(), expired()] {
            assert_eq!(status_and_code(true, response).await, (503, "outcome_unknown".to_owned()));
        }
        assert_eq!(status_and_code(false, no_leader()).await, (503, "no_leader".to_owned()));
        // A decision of the leader is final, whichever attempt it came from.
        let decided = Problem::new(ErrorCode::InsufficientStock, "short");
        assert_eq!(status_and_code(true, problem(&decided)).await, (409, "insufficient_stock".to_owned()));
    }
}
