//! Executes the commands of a write request, or an administrative change, and builds the response.

use std::time::Duration;

use axum::response::Response;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::response::problem;
use holdfast_model::{Effect, Inventory, Request as ModelRequest};
use holdfast_replica::{AdminError, SubmitError, Submitted};
use holdfast_trace::SpanKind;
use parking_lot::Mutex;
use tokio::time::Instant;
use uuid::Uuid;

use super::attempt::{Attempt, catch_up_as_leader};
use super::guards::Guards;
use super::idempotency::{Aliases, Submission};
use super::leader::on_leader;
use super::request::BufferedRequest;
use super::withheld::Withheld;
use super::{admin, count_lookup, dead_letter_share, guards, unicode_ids};
use crate::auth::{Audited, Principal, check_commands, needs_admin, restrict_replies};
use crate::errors::of_archive_error;
use crate::http::App;
use crate::http::reply::{EndedHolds, of_reply};

/// The oldest model version (version of the state machine's rules), which every release supports.
const FIRST_MODEL_VERSION: u32 = 1;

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
