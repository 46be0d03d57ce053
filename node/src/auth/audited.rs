//! The audit log of administrative requests, which route handlers write. Each attempt is one log line with the target `audit`,
//! on the node that executed it. A line has the path but never the query or body, and has no actor if authentication is off.

use std::collections::HashMap;
use std::time::Duration;

use axum::http::Method;
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_model::Actor;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Principal;

/// Repeated reads of the same secrets by one caller are logged once per interval, because the sync service polls them every few
/// seconds.
const SECRET_READ_LOG_INTERVAL: Duration = Duration::from_secs(3600);

/// The maximum number of secret reads that are remembered in order to suppress duplicate audit lines. At the limit all are
/// forgotten, so each read is logged again when it next occurs.
const MAX_SECRET_READS: usize = 10_000;

/// A response extension that marks the leader's response to a forwarded request. The leader has written the audit line.
#[derive(Clone)]
pub struct AuditedByLeader;

/// A guard that writes one audit log line for an in-flight request. If the client disconnects before the response is ready, the
/// line is written on drop, because the request may still take effect.
pub struct Audited(Option<Attempt>);

#[derive(PartialEq, Eq, Hash)]
struct Attempt {
    actor: Option<Actor>,
    method: Method,
    path: String,
}

impl Audited {
    /// Starts auditing a request.
    pub fn new(parts: &Parts) -> Self {
        Self(Some(Attempt::new(parts)))
    }

    /// Logs the request with its response status, unless it was forwarded and the leader has logged it.
    pub fn write(mut self, response: &Response) {
        if let Some(attempt) =
            self.0.take().filter(|_| response.extensions().get::<AuditedByLeader>().is_none())
        {
            attempt.write(Some(response.status().as_u16()));
        }
    }
}

impl Drop for Audited {
    fn drop(&mut self) {
        if let Some(attempt) = &self.0 {
            attempt.write(None);
        }
    }
}

impl Attempt {
    fn new(parts: &Parts) -> Self {
        let actor = Principal::of(parts).map(|caller| caller.name.clone());
        Self { actor, method: parts.method.clone(), path: parts.uri.path().to_owned() }
    }

    fn write(&self, status: Option<u16>) {
        let Self { actor, method, path } = self;
        let actor = actor.as_ref().map(Actor::as_str);
        tracing::info!(target: "audit", actor, %method, path, status, "administered");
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
        look.write(Some(200));
        looks.insert(look, now);
    }
}
