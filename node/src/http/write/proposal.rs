//! Proposes the commands of a request on the leader, by the way that they need: directly, after a look-up in the ledger, or after a
//! check against the up-to-date state.

use std::time::Duration;

use axum::http::HeaderMap;
use holdfast_model::{Description, Request, Role};
use holdfast_replica::{SubmitError, Submitted};
use holdfast_trace::SpanKind;
use parking_lot::Mutex;
use tokio::time::Instant;
use uuid::Uuid;

use super::attempt::{Attempt, catch_up_as_leader};
use super::guards::{self, Guards};
use super::idempotency::{Aliases, Submission};
use super::request::BufferedRequest;
use super::{admin, admission, count_lookup, dead_letter_share};
use crate::auth::{Caller, Principal, needs_admin};
use crate::errors::of_archive_error;
use crate::http::App;

/// Commands with their ids assigned, ready for any number of attempts.
pub struct Proposal<'a> {
    app: &'a App,
    headers: &'a HeaderMap,
    /// An attempt takes the requests out, and puts them back if another node is the leader.
    requests: Mutex<Vec<Request>>,
    aliases: Aliases,
    guards: Guards<'a>,
    needs_lookup: bool,
    needs_current_state: bool,
}

impl<'a> Proposal<'a> {
    pub fn new(
        app: &'a App,
        buffered: &'a BufferedRequest,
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
        let caller = Principal::of(&buffered.parts);
        let own_only = caller.is_some_and(Caller::is_limited);
        let stores = caller.and_then(|caller| caller.stores.as_ref());
        let within_launches = caller.is_some_and(|caller| !caller.roles.allow(Role::Stock));
        let guards = Guards { stores, only_row, own_only, within_launches, staff };
        Self {
            app,
            headers: &buffered.parts.headers,
            requests: Mutex::new(requests),
            aliases,
            guards,
            needs_lookup,
            needs_current_state,
        }
    }

    /// Proposes the commands once, if this node is the leader, and waits up to `left` for their replies.
    pub async fn attempt(&self, left: Duration) -> Attempt<Submitted> {
        let (app, deadline) = (self.app, Instant::now() + left);
        if let Err(ended) = admission::before_proposing(app, &self.requests, &self.guards, deadline).await {
            return ended;
        }
        let is_traced = app.tracer().is_on() && app.replica().leads();
        let _span = is_traced.then(|| app.tracer().within(self.headers, SpanKind::Internal, "commit"));
        if self.needs_current_state {
            let requests = self.requests.lock().clone();
            return Box::pin(check_and_submit(app, requests, &self.aliases, deadline)).await;
        }
        if self.needs_lookup {
            let requests = self.requests.lock().clone();
            return Box::pin(count_lookup::submit(app, requests, deadline)).await;
        }
        let mut requests = std::mem::take(&mut *self.requests.lock());
        let submitted =
            guards::propose(app, &mut requests, deadline.saturating_duration_since(Instant::now())).await;
        if matches!(submitted, Err(SubmitError::NotLeader { .. })) {
            *self.requests.lock() = requests;
        }
        Attempt::of_submit(submitted)
    }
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
    if requests.iter().any(dead_letter_share::stores_letter) {
        dead_letter_share::submit(app, requests, deadline).await
    } else {
        admin::submit(app, requests, deadline).await
    }
}
