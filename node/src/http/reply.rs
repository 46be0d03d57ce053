//! Converts the state machine's reply to a command into an HTTP response, for the write path and the routes that build
//! their own responses.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{Hold, Problem, ResponseBody, Stocktake, header};
use holdfast_http::response::{json, problem};
use holdfast_model::{
    History, HoldId, HoldKind, HoldStatus, Inventory, Outcome, Refusal, Reply, StocktakeView,
};

use crate::http::App;

/// Builds the HTTP response for a command's reply. If `created` is true, a success has status 201 unless it is an idempotent
/// replay.
pub fn of_reply(app: &App, reply: &Reply, ended: &RefusalContext, created: bool) -> Response {
    of_reply_with(app, reply, created, |refusal| ended.problem(refusal))
}

/// Like [`of_reply`], for a caller that knows more about a refusal.
pub fn of_reply_with(
    app: &App,
    reply: &Reply,
    created: bool,
    explain: impl FnOnce(&Refusal) -> Problem,
) -> Response {
    let status = if created && !reply.replayed { 201 } else { 200 };
    let response = match &reply.result {
        Ok(Outcome::Stocktake(written)) => json(status, &app.replica().read(|it| with_version(it, written))),
        Ok(outcome) => json(status, &ResponseBody::from(outcome)),
        Err(refusal) => problem(&explain(refusal)),
    };
    marked_if_replayed(response, reply)
}

/// A stocktake after a write. The reply lacks the version, and another write may have followed, so both are read from one state.
fn with_version(inventory: &Inventory, written: &StocktakeView) -> Stocktake {
    let mut body = Stocktake::from(inventory.stocktake(written.id).as_ref().unwrap_or(written));
    body.version = inventory.stocktake_version(written.id);
    body.blind = inventory.is_stocktake_blind(written.id);
    body
}

/// Adds the header that tells a client that its request was a retry.
pub fn marked_if_replayed(mut response: Response, reply: &Reply) -> Response {
    if reply.replayed {
        let name = HeaderName::from_static(header::IDEMPOTENCY_REPLAYED);
        response.headers_mut().insert(name, HeaderValue::from_static("true"));
    }
    response
}

/// What explains a request's refusals: the states of the ended holds that they name, and the replica for their other causes.
///
/// A partly sold hold is `CONFIRMED` even if the rest was released or expired, and a block is `WRITTEN_OFF` instead. The refusal's
/// encoding, fixed by earlier releases, has no field to say so, so the state is read from the hold itself.
#[derive(Default)]
pub struct RefusalContext {
    holds: BTreeMap<HoldId, (HoldKind, String)>,
    replica: Option<holdfast_replica::Replica>,
}

impl RefusalContext {
    /// Whether any of `replies` is a refusal.
    pub fn is_needed(replies: &[Reply]) -> bool {
        replies.iter().any(|reply| reply.result.is_err())
    }

    /// Reads the holds that `replies` name, from memory or the archive.
    pub async fn read(app: &App, replies: &[Reply]) -> Self {
        let look = |history: &History<'_>| {
            let holds = named_holds(replies).filter_map(|hold| history.hold(hold));
            holds.map(|hold| (hold.hold, (hold.detail.kind, Hold::from(&hold).status))).collect()
        };
        // The commands have been applied, so their response must neither fail nor wait. Each refusal has a coarser state of its own.
        let holds = match named_holds(replies).next() {
            Some(_) => app.replica().read_history(Duration::ZERO, look).await.unwrap_or_default(),
            None => BTreeMap::new(),
        };
        Self { holds, replica: Some(app.replica().clone()) }
    }

    /// Builds the error response for a command that the state machine refused.
    pub fn problem(&self, refusal: &Refusal) -> Problem {
        let mut problem = Problem::from(refusal);
        if let Some(replica) = &self.replica {
            problem = replica.read(|inventory| problem.explained(refusal, inventory));
        }
        let is_confirmed = matches!(refusal, Refusal::HoldConfirmed { .. } | Refusal::HoldExists { .. });
        match ended_hold(refusal).and_then(|hold| self.holds.get(&hold)) {
            Some((kind, state)) if !is_confirmed || *kind == HoldKind::Block => {
                problem.with("state", state.as_str())
            }
            _ => problem,
        }
    }
}

fn named_holds(replies: &[Reply]) -> impl Iterator<Item = HoldId> {
    replies.iter().filter_map(|reply| ended_hold(reply.result.as_ref().err()?))
}

fn ended_hold(refusal: &Refusal) -> Option<HoldId> {
    match refusal {
        Refusal::HoldReleased { hold }
        | Refusal::HoldExpired { hold }
        | Refusal::HoldConfirmed { hold }
        | Refusal::HoldExists { hold, state: HoldStatus::Confirmed } => Some(*hold),
        _ => None,
    }
}
