//! The fast path of what is done to holds: commands that are asked for at the same time travel as one batch in the compact
//! encoding, and no JSON is made or read of them. It is tried once; whatever does not come of it is asked for as any other change
//! is, which repeats and waits as the caller was promised.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{BatchCommand, Hold, Problem, WireReplies};
use holdfast_model::{Command, Outcome, Refusal, Reply, codec};
use reqwest::Method;
use tokio::time::Instant;

use crate::attempt::{Attempt, Call, Payload, attempt};
use crate::coalescing_queue::{CoalescingQueue, Lane, decoded_responses, distribute};
use crate::{Client, Error};

/// A hold of more lines goes by itself: it would hold up the others.
pub const MAX_LINES: usize = 100;

/// Commands that wait until those before them are answered.
#[derive(Debug, Default)]
pub struct FastPath(CoalescingQueue<(Command, Instant), FastPathResult>);

/// What came of it.
#[derive(Debug, Clone)]
pub enum FastPathResult {
    /// The cluster decided.
    Done(Reply),
    /// Nothing was changed.
    NotDone,
    /// Nothing was changed, and the node wants to be left alone for so long.
    Overloaded(Duration),
    /// It was sent, and no telling.
    Unknown(String),
}

impl FastPath {
    /// Sends a command that names its hold along with others, and waits for what comes of it.
    pub async fn send(
        self: &Arc<Self>,
        client: &Client,
        command: Command,
        timeout: Duration,
    ) -> FastPathResult {
        let lane = (client.nodes().target(), client.transport().credential().cloned());
        let (answered, is_first) = self.0.queue(&lane, (command, Instant::now() + timeout));
        if is_first {
            let (path, client) = (self.clone(), client.within(None));
            tokio::spawn(async move { path.drain(&client, &lane).await });
        }
        match tokio::time::timeout(timeout, answered).await {
            Ok(tried) => tried.unwrap_or(FastPathResult::NotDone),
            Err(_) => FastPathResult::Unknown("the request timed out".to_owned()),
        }
    }

    /// Carries what waits in a lane, until nothing does.
    async fn drain(&self, client: &Client, lane: &Lane) {
        while let Some((commands, callers)) = self.0.next(lane).await {
            // The batch gets the earliest deadline, so that no command is applied after its caller has retried.
            let deadline = commands.iter().map(|(_, deadline)| *deadline).min();
            let timeout = deadline.map_or(Duration::ZERO, |at| at.saturating_duration_since(Instant::now()));
            if timeout.is_zero() {
                distribute(callers, [], || FastPathResult::NotDone);
                continue;
            }
            let request = |(command, _)| BatchCommand { command, idempotency_key: None };
            let commands: Vec<_> = commands.into_iter().map(request).collect();
            let payload = Payload::Octets(codec::encode_fast(&commands).into());
            let call = Call { method: Method::POST, path: "/batch", key: None, payload, is_repeatable: true };
            match attempt(client.transport(), &lane.0, &call, timeout).await {
                Attempt::Done { answer, leader } => {
                    client.record_leader(leader.as_deref());
                    let read = codec::decode_fast(&answer.body).map(|read: WireReplies| read.0);
                    let (replies, missing) = decoded_responses(read);
                    distribute(callers, replies.into_iter().map(FastPathResult::Done), || {
                        FastPathResult::Unknown(missing.clone())
                    });
                }
                Attempt::Unknown(detail) | Attempt::InvalidResponse(detail) => {
                    client.nodes().failed(&lane.0);
                    distribute(callers, [], || FastPathResult::Unknown(detail.clone()));
                }
                Attempt::NotAccepted { wait: Some(wait), .. } => {
                    distribute(callers, [], || FastPathResult::Overloaded(wait));
                }
                // What is refused of all may be the fault of one.
                Attempt::Redirect(_) | Attempt::NotAccepted { .. } | Attempt::Refused { .. } => {
                    distribute(callers, [], || FastPathResult::NotDone);
                }
            }
        }
    }
}

/// What a reply says to who asked, as the hold's own route would; none if the caller must use that route: the refusal is
/// retryable, or only the node can fill in its details.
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
