//! The audit log of administrative requests, of changes to the catalog and groups, and of decisions on money. The node that executes a
//! request logs it with the target `audit`. A line has the path and what `changes` describes, but never the query or body.

use std::collections::HashMap;
use std::time::Duration;

use axum::http::Method;
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::audit_log::{Change, MAX_IDS_PER_LINE};
use holdfast_api::{MAX_DETAIL_BYTES, shorten};
use holdfast_model::{Actor, Reply, Request};
use holdfast_replica::Replica;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{Principal, changes, needs_admin};

/// Repeated reads of the same secrets by one caller are logged once per interval, because the sync service polls them every few
/// seconds.
const SECRET_READ_LOG_INTERVAL: Duration = Duration::from_secs(3600);

/// The maximum number of secret reads that are remembered in order to suppress duplicate audit lines. At the limit all are
/// forgotten, so each read is logged again when it next occurs.
const MAX_SECRET_READS: usize = 10_000;

/// A response extension that marks the leader's response to a forwarded request. The leader has written the audit line.
#[derive(Clone)]
pub struct AuditedByLeader;

/// A guard that writes the audit log lines of an in-flight request. If the client disconnects before the response is ready, the
/// lines are written on drop, because the request may still take effect.
pub struct Audited {
    attempt: Option<Attempt>,
    /// Each with the position of its command.
    changes: Vec<(usize, Change)>,
}

#[derive(PartialEq, Eq, Hash)]
struct Attempt {
    actor: Option<Actor>,
    method: Method,
    path: String,
}

impl Audited {
    /// Starts auditing a request.
    pub fn new(parts: &Parts) -> Self {
        Self { attempt: Some(Attempt::new(parts)), changes: Vec::new() }
    }

    /// Starts auditing a request if any of its commands belongs in the audit log.
    pub fn of_commands(parts: &Parts, requests: &[Request], replica: &Replica) -> Option<Self> {
        let describe = |(position, request): (usize, &Request)| {
            Some((position, changes::describe(&request.command, replica)?))
        };
        let changes = Vec::from_iter(requests.iter().enumerate().filter_map(describe));
        let is_audited = !changes.is_empty() || requests.iter().any(|request| needs_admin(&request.command));
        is_audited.then(|| Self { attempt: Some(Attempt::new(parts)), changes })
    }

    /// Records the outcomes. `replies` has one for each command.
    pub fn note_replies(&mut self, replies: &[Reply]) {
        for (position, change) in &mut self.changes {
            change.note_reply(&replies[*position]);
        }
    }

    /// Logs the request with its response status, unless it was forwarded and the leader has logged it.
    pub fn write(mut self, response: &Response) {
        if response.extensions().get::<AuditedByLeader>().is_some() {
            self.attempt = None;
        }
        // A batch that is refused or redirected as a whole has changed nothing, so one line is enough.
        if response.status().is_client_error() || response.status().is_redirection() {
            self.changes.truncate(1);
        }
        self.write_once(Some(response.status().as_u16()));
    }

    fn write_once(&mut self, status: Option<u16>) {
        let Some(attempt) = self.attempt.take() else { return };
        if self.changes.is_empty() {
            attempt.write(status, &[]);
        }
        let runs = self.changes.chunk_by(|(_, one), (_, next)| one.details == next.details);
        for changes in runs.flat_map(|run| run.chunks(MAX_IDS_PER_LINE)) {
            attempt.write(status, changes);
        }
    }
}

impl Drop for Audited {
    fn drop(&mut self) {
        self.write_once(None);
    }
}

impl Attempt {
    fn new(parts: &Parts) -> Self {
        let actor = Principal::of(parts).map(|caller| caller.name.clone());
        let path = parts.uri.path().to_owned();
        // A path with two percent-encoded IDs is within the limit, and stays whole.
        let path = if path.len() > MAX_DETAIL_BYTES { shorten(path, MAX_DETAIL_BYTES) } else { path };
        Self { actor, method: parts.method.clone(), path }
    }

    /// Writes one line. The `changes` differ only in their subjects.
    fn write(&self, status: Option<u16>, changes: &[(usize, Change)]) {
        let Self { actor, method, path } = self;
        let actor = actor.as_ref().map(Actor::as_str);
        let details = changes.first().map(|(_, change)| &change.details);
        let subjects = Vec::from_iter(changes.iter().filter_map(|(_, change)| change.subject.as_deref()));
        tracing::info!(
            target: "audit",
            actor,
            %method,
            path,
            status,
            change = details.map(|it| it.kind),
            subject = (!subjects.is_empty()).then(|| subjects.join(", ")),
            roles = details.and_then(|it| it.roles.as_deref()),
            stores = details.and_then(|it| it.stores.as_deref()),
            overlap_seconds = details.and_then(|it| it.overlap_seconds),
            secret_number = details.and_then(|it| it.secret_number),
            into = details.and_then(|it| it.into.as_deref()),
            payment = details.and_then(|it| it.payment.as_deref()),
            refund = details.and_then(|it| it.refund.as_deref()),
            outcome = details.and_then(|it| it.outcome),
            "administered"
        );
    }
}

/// Audits reads of secrets, and remembers when each was last logged.
#[derive(Default)]
pub struct SecretReadLog(Mutex<HashMap<Attempt, Instant>>);

impl SecretReadLog {
    /// Logs a read of secrets, unless the same read was logged recently.
    pub fn write(&self, parts: &Parts) {
        let (look, now) = (Attempt::new(parts), Instant::now());
        let mut looks = self.0.lock();
        if looks.get(&look).is_some_and(|at| now.duration_since(*at) < SECRET_READ_LOG_INTERVAL) {
            return;
        }
        if looks.len() >= MAX_SECRET_READS {
            looks.clear();
        }
        look.write(Some(200), &[]);
        looks.insert(look, now);
    }
}
