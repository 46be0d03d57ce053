//! The write path, in the order in which a request passes it:
//!
//! 1. [`serve`] reads the body and builds the command that the route declares.
//! 2. [`execute`] starts the audit record, and ends it once there is a response.
//! 3. [`commit`] runs the checks that need no leader. A follower then forwards the request.
//! 4. [`Proposal::attempt`] runs the leader's checks, attaches the guards, and proposes the commands.
//!
//! A new check is one more line in step 3 or 4. Steps that few requests need are boxed, because every request pays for the size of
//! its future.

use std::time::Duration;

use axum::extract::Request as HttpRequest;
use axum::response::Response;
use holdfast_api::writes::{Body, PathIds, Write};
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::response::{HandlerResult, json, problem};
use holdfast_model::{Command, Description, Effect, Inventory, Request, Role, RowKey};
use holdfast_replica::Submitted;
use holdfast_trace::SpanKind;
use parking_lot::Mutex;
use tokio::time::Instant;
use uuid::Uuid;

use super::idempotency::{Aliases, Submission};
use super::leader::{Attempt, catch_up_as_leader, on_leader, propose};
use super::request::BufferedRequest;
use super::withheld::Withheld;
use super::{
    admin, cost_dates, count_lookup, dead_letter_share, extreme_values, lots, period_bounds, reserved_store,
    retention_floor, version_gate,
};
use crate::auth::{Audited, Caller, Principal, check_commands, needs_admin, restrict_replies};
use crate::errors::of_archive_error;
use crate::http::App;
use crate::http::reply::{marked_if_replayed, outcome, unless_refused};

/// Handles a request to any declared write route. An invalid id is reported only once the body has been read.
pub async fn serve<I: PathIds, B: Body, R: Body>(
    app: &App,
    write: &'static Write<I, B, R>,
    ids: Result<I, Problem>,
    request: HttpRequest,
) -> HandlerResult {
    let known: &[&str] = if write.route.versioned.is_some() { &["ifVersion"] } else { &[] };
    let request = BufferedRequest::read_with_query(app, request, known).await?;
    let (submission, read) = {
        let (ids, body) = request.decode(write, ids)?;
        let read = write.read_response.map(|read| (read, ids.clone()));
        (request.submission(write, ids, body)?, read)
    };
    let respond = move |submitted: Submitted| match read {
        None => outcome(app, &submitted, write.route.creates),
        Some((read, ids)) => unless_refused(&submitted, |reply| {
            marked_if_replayed(json(200, &app.replica().read(|inventory| read(inventory, &ids))), reply)
        }),
    };
    Ok(execute(app, &request, submission, respond).await)
}

/// Executes commands in order, and builds the response with `respond` if this node has committed them.
pub fn execute(
    app: &App,
    request: &BufferedRequest,
    submission: Submission,
    respond: impl FnOnce(Submitted) -> Response,
) -> impl Future<Output = Response> {
    execute_async(app, request, submission, |submitted| std::future::ready(respond(submitted)))
}

/// Like [`execute`], for a response that may have to be built on another thread.
pub async fn execute_async<F: Future<Output = Response>>(
    app: &App,
    request: &BufferedRequest,
    submission: Submission,
    respond: impl FnOnce(Submitted) -> F,
) -> Response {
    let mut audited = Audited::of_commands(&request.parts, &submission.requests, app.replica());
    let response = match commit(app, request, submission).await {
        Ok(submitted) => {
            if let Some(audited) = &mut audited {
                audited.note_replies(&submitted.replies);
            }
            respond(submitted).await
        }
        Err(response) => response,
    };
    if let Some(audited) = audited {
        audited.write(&response);
    }
    response
}

/// Returns one reply for each command. An error is the complete response: a refusal of the whole request, a redirect, or the response
/// of the leader to which it was forwarded.
async fn commit(
    app: &App,
    request: &BufferedRequest,
    mut submission: Submission,
) -> Result<Submitted, Response> {
    let refuse = |refused: Problem| problem(&refused);
    let staff = request.staff().map_err(refuse)?;
    let caller = Principal::of(&request.parts);

    // A check refuses the whole request, or adds single commands to `refusals`, which lets the others go ahead.
    let mut refusals = Vec::new();
    if let Some(caller) = caller {
        let checked =
            check_commands(app.replica(), caller, &submission.requests, app.request_timeout()).await;
        refusals = checked.inspect_err(|it| app.auth().log_refusal(&request.parts, it)).map_err(refuse)?;
    }
    retention_floor::check(app, &request.parts.uri, &submission.requests).map_err(refuse)?;
    cost_dates::check(&submission.requests).map_err(refuse)?;
    if let [Request { command: Command::Action(action), .. }] = &mut submission.requests[..] {
        Box::pin(period_bounds::complete(app, action)).await.map_err(refuse)?;
    }
    reserved_store::check(app, &submission.requests).map_err(refuse)?;
    let needs_lot_review = lots::prepare(app, &mut submission.requests);
    if version_gate::may_be_refused(app, &submission) {
        let deadline = request.deadline(app).map_err(refuse)?;
        refusals
            .extend(Box::pin(version_gate::refusals(app, &mut submission, deadline)).await.map_err(refuse)?);
    }

    // This covers withheld commands too, because a follower forwards the whole request.
    let can_repeat =
        submission.requests.iter().all(|it| it.key.is_some() || it.command.properties().idempotent);
    let withheld = Withheld::take(&mut submission, refusals);
    let mut submitted = if withheld.is_some() && submission.requests.is_empty() {
        Submitted::new(Vec::new(), app.replica().applied_seq())
    } else {
        let proposal = Proposal::new(app, request, caller, submission, staff);
        on_leader(app, request, can_repeat, |left| proposal.attempt(left)).await?
    };

    if needs_lot_review {
        Box::pin(lots::await_review(app)).await;
    }
    if let Some(caller) = caller {
        restrict_replies(&mut submitted.replies, caller);
    }
    if let Some(withheld) = withheld {
        submitted = withheld.merge(submitted);
    }
    Ok(submitted)
}

/// Commands with their ids assigned, ready for any number of attempts.
struct Proposal<'a> {
    app: &'a App,
    request: &'a BufferedRequest,
    caller: Option<&'a Caller>,
    /// An attempt takes the requests out, and puts them back if another node is the leader.
    requests: Mutex<Vec<Request>>,
    aliases: Aliases,
    only_row: Option<RowKey>,
    /// The name in `Holdfast-Staff`.
    staff: Option<Description>,
    needs_lookup: bool,
    needs_current_state: bool,
}

impl<'a> Proposal<'a> {
    fn new(
        app: &'a App,
        request: &'a BufferedRequest,
        caller: Option<&'a Caller>,
        submission: Submission,
        staff: Option<Description>,
    ) -> Self {
        let Submission { mut requests, aliases, only_row } = submission;
        for request in &mut requests {
            request.command.assign_ids(Uuid::now_v7);
        }
        let needs_lookup = requests.iter().any(|request| request.command.needs_lookup());
        let needs_current_state =
            aliases.is_quoted() || requests.iter().any(|request| needs_admin(&request.command));
        if !needs_current_state && !aliases.is_empty() {
            app.replica().read(|inventory| aliases.resolve(inventory, &mut requests));
        }
        let requests = Mutex::new(requests);
        Self { app, request, caller, requests, aliases, only_row, staff, needs_lookup, needs_current_state }
    }

    /// Proposes the commands once, if this node is the leader, and waits up to `left` for their replies.
    async fn attempt(&self, left: Duration) -> Attempt<Submitted> {
        let (app, deadline) = (self.app, Instant::now() + left);
        if let Err(refused) = check_disk_space(app, &self.requests.lock()) {
            return Attempt::Refused(refused);
        }
        let extreme = extreme_values::find(&self.requests.lock());
        if !extreme.is_empty()
            && let Err(ended) = Box::pin(extreme_values::clamp(app, &self.requests, extreme, deadline)).await
        {
            return ended;
        }
        self.attach_guards();

        let is_traced = app.tracer().is_on() && app.replica().leads();
        let _span =
            is_traced.then(|| app.tracer().within(&self.request.parts.headers, SpanKind::Internal, "commit"));
        if self.needs_current_state {
            let requests = self.requests.lock().clone();
            return Box::pin(check_and_submit(app, requests, &self.aliases, deadline)).await;
        }
        if self.needs_lookup {
            let requests = self.requests.lock().clone();
            return Box::pin(count_lookup::submit(app, requests, deadline)).await;
        }
        let mut requests = std::mem::take(&mut *self.requests.lock());
        let attempt = propose(app, &mut requests, deadline).await;
        if matches!(attempt, Attempt::Elsewhere(_)) {
            *self.requests.lock() = requests;
        }
        attempt
    }

    /// Attaches the checks that `apply` must repeat, because the state can change before the commit, and the staff name, which a retry
    /// may change. Fingerprints have been taken by now, so they cover neither.
    fn attach_guards(&self) {
        let stores = self.caller.and_then(|caller| caller.stores.as_ref());
        let is_limited = self.caller.is_some_and(Caller::is_limited);
        // A sale needs the stock role to pass a launch.
        let within_launches = self.caller.is_some_and(|caller| !caller.roles.allow(Role::Stock));
        for Request { command, .. } in self.requests.lock().iter_mut() {
            // A limited role may undo only its own movements.
            let own_only = is_limited && command.undoes();
            if own_only || self.staff.is_some() {
                *command = std::mem::replace(command, Command::Tick)
                    .with_tagged(|tagged| (tagged.own_only, tagged.staff) = (own_only, self.staff.clone()));
            }
            if within_launches && command.may_pass_launch() {
                *command = std::mem::replace(command, Command::Tick)
                    .with_tagged(|tagged| tagged.within_launches = true);
            }
            if let Some(stores) = stores {
                command.restrict_to_stores(stores);
            }
            if let Some(row) = &self.only_row {
                command.restrict_to_row(row.clone());
            }
        }
    }
}

/// Refuses commands that add to the state while the leader is low on disk space.
fn check_disk_space(app: &App, requests: &[Request]) -> Result<(), Problem> {
    let may_add = || requests.iter().any(|request| request.command.properties().effect != Effect::Updates);
    let adds =
        |inventory: &Inventory| requests.iter().any(|request| admin::adds_state(inventory, &request.command));
    if app.storage().is_low() && app.replica().leads() && may_add() && app.replica().read(adds) {
        let detail = "the leader is low on disk space: holds can be confirmed and released, but nothing new is accepted";
        return Err(Problem::new(ErrorCode::StorageLow, detail));
    }
    Ok(())
}

/// Proposes requests that the leader must first check against its up-to-date state: administrative commands, and commands with a
/// quoted idempotency key.
async fn check_and_submit(
    app: &App,
    mut requests: Vec<Request>,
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
    let trim =
        |it: &Request| if let Command::TrimLedger { before } = it.command { Some(before) } else { None };
    if let Some(before) = requests.iter().filter_map(trim).max() {
        let unfinished =
            |_| Problem::new(ErrorCode::Overloaded, "the lots are still being saved for the trim; retry");
        let carried = tokio::time::timeout_at(deadline, lots::carry_lots(app, before)).await;
        if let Err(problem) = carried.map_err(unfinished).flatten() {
            return Attempt::Refused(problem);
        }
    }
    if requests.iter().any(dead_letter_share::stores_letter) {
        dead_letter_share::submit(app, requests, deadline).await
    } else {
        admin::submit(app, requests, deadline).await
    }
}
