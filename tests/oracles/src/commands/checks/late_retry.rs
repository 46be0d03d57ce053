//! Checks that a refused request stays refused under its idempotency key, however the state has changed since.

use std::mem::discriminant;

use fastrand::Rng;
use holdfast_model::{Applied, ClusterTime, Entry, Inventory, Refusal, Request};

use super::retry::{changes_retention, is_stored};
use super::{Failure, ensure, variant_of};

struct RefusedRequest {
    request: Request,
    refusal: Refusal,
    at: ClusterTime,
}

/// The refused requests whose keys the state must still know.
#[derive(Default)]
pub struct RefusedRequests(Vec<RefusedRequest>);

impl RefusedRequests {
    pub fn choose(&self, rng: &mut Rng) -> Option<Request> {
        rng.choice(&self.0).map(|refused| refused.request.clone())
    }

    /// Checks the retries in an entry, and remembers its new refusals. `state` is the state after it.
    pub fn check(&mut self, state: &Inventory, entry: &Entry, applied: &Applied) -> Result<(), Failure> {
        if entry.requests.iter().any(changes_retention) {
            self.0.clear();
            return Ok(());
        }
        self.0.retain(|refused| state.now() < refused.at.plus(state.config().key_window_ms));
        // An aborted batch stores only its first refusal.
        let is_aborted = applied.replies.iter().any(|reply| reply.result == Err(Refusal::BatchAborted));
        for (request, reply) in entry.requests.iter().zip(&applied.replies) {
            if request.key.is_none()
                || matches!(reply.result, Err(Refusal::StaleLookup | Refusal::BatchAborted))
            {
                continue;
            }
            if let Some(RefusedRequest { refusal, .. }) =
                self.0.iter().find(|first| first.request.key == request.key)
            {
                let is_same =
                    reply.result.as_ref().is_err_and(|again| discriminant(again) == discriminant(refusal));
                let kind = format!("retry: {} is not replayed later", variant_of(refusal));
                ensure(is_same && reply.replayed, &kind, &(request, refusal, reply))?;
            } else if let Err(refusal) = &reply.result
                && !is_aborted
                && !reply.replayed
                && is_stored(reply)
            {
                self.0.push(RefusedRequest {
                    request: request.clone(),
                    refusal: refusal.clone(),
                    at: state.now(),
                });
            }
        }
        Ok(())
    }
}
