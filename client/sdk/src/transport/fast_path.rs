//! The fast path for creating, confirming and releasing whole holds, used by a client made by `with_coalescing`. Concurrent
//! commands are sent as one binary `/batch` request, which avoids JSON entirely. The fast path is tried once. Without a final
//! result, the client falls back to the ordinary route, with its usual retries and backoff.
//!
//! It exists beside `coalescer` because it doubles the rate of 64 concurrent callers that create and confirm holds.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{BatchCommand, Hold, Problem};
use holdfast_model::{Command, Outcome, Refusal, Reply};
use tokio::time::Instant;

use crate::Error;
use crate::transport::attempt::Attempt;
use crate::transport::binary_batch::{batch_call, decode_replies};
use crate::transport::cluster::Cluster;
use crate::transport::coalescing_queue::{CoalescingQueue, Lane, decoded_responses, distribute};
use crate::transport::nodes::Target;

/// The maximum number of lines in a hold that is sent on the fast path (coalesced binary batches). A larger hold would delay the
/// batch, so it is sent as an ordinary JSON request.
const MAX_LINES: usize = 100;

/// Whether `command` may be sent on the fast path.
pub const fn takes(command: &Command) -> bool {
    match command.plain() {
        Command::Reserve { lines, .. } => lines.len() <= MAX_LINES,
        Command::Confirm { lines, .. } | Command::Release { lines, .. } => lines.is_none(),
        _ => false,
    }
}

/// Queues commands, each with its deadline, while the previous batch is in flight.
#[derive(Debug, Default)]
pub struct FastPath(CoalescingQueue<(Command, Instant), FastPathResult>);

/// The result of sending one command on the fast path.
#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant, reason = "nearly every result is a reply, which a box would allocate")]
pub enum FastPathResult {
    /// The cluster applied or refused the command.
    Done(Reply),
    /// The command was not applied.
    NotDone,
    /// The command was not applied, and the node asked the client to back off for this long.
    Overloaded(Duration),
    /// The command was sent and may or may not have been applied.
    Unknown(String),
}

impl FastPath {
    /// Queues a command and waits for its result. The command must already have its hold ID.
    pub async fn send(
        self: &Arc<Self>,
        cluster: &Cluster,
        target: Target,
        command: Command,
        timeout: Duration,
    ) -> FastPathResult {
        let lane = (target.address, cluster.transport.credential());
        let (answered, is_first) = self.0.queue(&lane, (command, Instant::now() + timeout));
        if is_first {
            let path = self.clone();
            let cluster =
                Cluster { transport: cluster.transport.for_queue(lane.1.clone()), ..cluster.clone() };
            tokio::spawn(async move { path.drain(&cluster, &lane, target.forwards).await });
        }
        match tokio::time::timeout(timeout, answered).await {
            Ok(tried) => tried.unwrap_or(FastPathResult::NotDone),
            Err(_) => FastPathResult::Unknown("the request timed out".to_owned()),
        }
    }

    /// Sends the commands queued for `lane` (one node and credential) in batches, until that queue is empty.
    async fn drain(&self, cluster: &Cluster, lane: &Lane, forwards: bool) {
        let target = Target { address: lane.0.clone(), forwards };
        while let Some((commands, callers)) = self.0.next(lane).await {
            // The batch gets the earliest deadline, so that no command is applied after its caller has retried.
            let deadline = commands.iter().map(|(_, deadline)| *deadline).min();
            let timeout = deadline.map_or(Duration::ZERO, |at| at.saturating_duration_since(Instant::now()));
            if timeout.is_zero() || cluster.nodes.is_unreachable(&lane.0) {
                distribute(callers, [], || FastPathResult::NotDone);
                continue;
            }
            let request = |(command, _)| BatchCommand { command, idempotency_key: None };
            let commands: Vec<_> = commands.into_iter().map(request).collect();
            match cluster.attempt(&target, &batch_call(&commands, true), timeout).await {
                Attempt::Done { answer, .. } => {
                    let (replies, missing) = decoded_responses(decode_replies(&answer.body));
                    distribute(callers, replies.into_iter().map(FastPathResult::Done), || {
                        FastPathResult::Unknown(missing.clone())
                    });
                }
                Attempt::Unknown(detail) | Attempt::InvalidResponse(detail) => {
                    cluster.nodes.failed(&lane.0);
                    distribute(callers, [], || FastPathResult::Unknown(detail.clone()));
                }
                Attempt::NotAccepted { wait: Some(wait), .. } => {
                    distribute(callers, [], || FastPathResult::Overloaded(wait));
                }
                // One command may have caused the refusal of the whole batch, so each caller retries on the ordinary route.
                Attempt::Redirect(_)
                | Attempt::TlsMismatch(_)
                | Attempt::NotAccepted { .. }
                | Attempt::Refused { .. } => {
                    distribute(callers, [], || FastPathResult::NotDone);
                }
            }
        }
    }
}

/// Converts the reply to a batched hold command into the result that the equivalent JSON request would give. Returns `None` if
/// the caller must send that JSON request, because the refusal is retryable or only the node can fill in its details.
pub fn hold_result(reply: Reply) -> Option<Result<Hold, Error>> {
    match reply.result {
        Ok(Outcome::Hold(hold)) => Some(Ok(Hold::from(&hold))),
        Ok(other) => Some(Err(Error::Protocol(format!("expected a hold in the reply, got {other:?}")))),
        // The hold's `state` is not part of these refusals. They changed nothing, so repeating the command is safe.
        Err(Refusal::HoldReleased { .. } | Refusal::HoldExpired { .. }) => None,
        Err(refusal) => {
            let problem = Problem::from(&refusal);
            (!problem.code.retryable()).then(|| Err(Error::Refused(Box::new(problem))))
        }
    }
}
