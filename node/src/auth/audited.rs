//! The trail of what administrators do: log lines of the target `audit`, one for each attempt, by the node that has carried it out.
//! They have paths, never queries or bodies; nobody's name where credentials are not asked for.

use std::collections::HashMap;
use std::time::Duration;

use axum::http::Method;
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_model::Actor;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Asker;

/// The same look at secrets by the same caller is written down once in as long: the sync service looks every few seconds.
const SECRET_READ_LOG_INTERVAL: Duration = Duration::from_secs(3600);

/// So many looks are remembered; all are forgotten, and written down again, when there are more.
const MAX_SECRET_READS: usize = 10_000;

/// A response extension that marks the leader's response to a forwarded request. The leader has written the audit line.
#[derive(Clone)]
pub struct AuditedByLeader;

/// An attempt that is under way. It is written down when it is answered, or when its caller has gone: it may be done all the same.
pub struct Audited(Option<Attempt>);

#[derive(PartialEq, Eq, Hash)]
struct Attempt {
    actor: Option<Actor>,
    method: Method,
    path: String,
}

impl Audited {
    /// What a request attempts.
    pub fn new(parts: &Parts) -> Self {
        Self(Some(Attempt::new(parts)))
    }

    /// Writes down what came of it; the leader has done so where it was passed on.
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
        let actor = Asker::of(parts).map(|caller| caller.name.clone());
        Self { actor, method: parts.method.clone(), path: parts.uri.path().to_owned() }
    }

    fn write(&self, status: Option<u16>) {
        let Self { actor, method, path } = self;
        let actor = actor.as_ref().map(Actor::as_str);
        tracing::info!(target: "audit", actor, %method, path, status, "administered");
    }
}

/// Looks at secrets that were written down, and when.
#[derive(Default)]
pub struct SecretReadLog(Mutex<HashMap<Attempt, Instant>>);

impl SecretReadLog {
    /// Writes down that secrets are shown, unless the same was written down a while ago.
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
