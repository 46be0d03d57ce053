//! The fast path for the calls of a checkout: creating, confirming and releasing whole holds, and placing and paying orders. Concurrent
//! commands are sent as one binary `/batch` request, which avoids JSON entirely. The fast path is tried once. Without a final
//! result, the client falls back to the ordinary route, with its usual retries and backoff.
//!
//! It exists beside `coalescer` because it doubles the rate of 64 concurrent callers that create and confirm holds.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{BatchCommand, Hold, Order, Problem, decode_explained};
use holdfast_model::{Command, OrderAction, Outcome};
use tokio::time::Instant;

use crate::transport::attempt::Attempt;
use crate::transport::binary_batch::explained_call;
use crate::transport::cluster::Cluster;
use crate::transport::coalescing_queue::{CoalescingQueue, Lane, Turn, one_each};
use crate::transport::nodes::Target;

/// The most lines of a command on the fast path. A larger one would delay its batch.
const MAX_LINES: usize = 100;

/// A command, which has its ids, with its deadline.
type Queued = (Command, Instant);

pub type CommandQueue = CoalescingQueue<Queued, FastPathResult>;

/// Whether `command` may be sent on the fast path.
pub fn takes(command: &Command) -> bool {
    let is_of_checkout = match command.plain() {
        Command::Reserve { .. } | Command::ReserveSourced { .. } => true,
        Command::Confirm { lines, .. } | Command::Release { lines, .. } => lines.is_none(),
        Command::Order { action, .. } => matches!(
            action,
            OrderAction::Place { .. }
                | OrderAction::Checkout(_)
                | OrderAction::Pay { .. }
                | OrderAction::PayForHold { .. }
        ),
        _ => false,
    };
    let properties = command.properties();
    let lines = properties.lines.unwrap_or_default().len() + command.sourced_lines().len();
    is_of_checkout && properties.idempotent && lines <= MAX_LINES
}

/// The result of sending one command on the fast path.
#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant, reason = "nearly every result is an outcome, which a box would allocate")]
pub enum FastPathResult {
    Applied(Outcome),
    /// The problem is the one that the command's own route gives.
    Refused(Box<Problem>),
    /// The command was not applied, and the node asked the client to back off for this long.
    Overloaded(Duration),
    /// The command was sent and may or may not have been applied.
    Unknown(String),
}

/// A response that the fast path can give.
pub trait FromOutcome: Sized {
    fn from_outcome(outcome: &Outcome) -> Option<Self>;
}

impl FromOutcome for Hold {
    fn from_outcome(outcome: &Outcome) -> Option<Self> {
        if let Outcome::Hold(hold) = outcome { Some(hold.into()) } else { None }
    }
}

impl FromOutcome for Order {
    fn from_outcome(outcome: &Outcome) -> Option<Self> {
        if let Outcome::Order(order) = outcome { Some(order.into()) } else { None }
    }
}

/// Lets a command for `target` go at once, on its own route, or queues it.
pub fn enter<'a>(
    queue: &'a Arc<CommandQueue>,
    cluster: &Cluster,
    target: &Target,
    command: Queued,
) -> Turn<'a, Queued, FastPathResult> {
    let forwards = target.forwards;
    let sender = |(address, credential): &Lane| {
        let cluster =
            Cluster { transport: cluster.transport.for_queue(credential.clone()), ..cluster.clone() };
        let (queue, address) = (queue.clone(), address.clone());
        move |commands| {
            send_batch(
                queue.clone(),
                cluster.clone(),
                Target { address: address.clone(), forwards },
                commands,
            )
        }
    };
    queue.enter((target.address.clone(), cluster.transport.credential()), || command, sender)
}

async fn send_batch(
    queue: Arc<CommandQueue>,
    cluster: Cluster,
    target: Target,
    commands: Vec<Queued>,
) -> Vec<FastPathResult> {
    // The batch gets the earliest deadline, so that no command is applied after its caller has retried. Clones of a client share their
    // timeouts, so the deadlines differ only by the time in the queue.
    let deadline = commands.iter().map(|(_, deadline)| *deadline).min();
    let timeout = deadline.map_or(Duration::ZERO, |at| at.saturating_duration_since(Instant::now()));
    if timeout.is_zero() || cluster.nodes.is_unreachable(&target.address) {
        return Vec::new();
    }
    let commands = Vec::from_iter(
        commands.into_iter().map(|(command, _)| BatchCommand { command, idempotency_key: None }),
    );
    let for_all = |result| vec![result; commands.len()];
    match cluster.attempt(&target, &explained_call(&commands), timeout).await {
        Attempt::Done { answer, .. } => match one_each(decode_explained(&answer.body), commands.len()) {
            Ok(results) => Vec::from_iter(
                results
                    .into_iter()
                    .map(|it| it.map_or_else(FastPathResult::Refused, FastPathResult::Applied)),
            ),
            Err(detail) => for_all(FastPathResult::Unknown(detail)),
        },
        Attempt::Unknown(detail) => {
            cluster.nodes.failed(&target.address);
            for_all(FastPathResult::Unknown(detail))
        }
        Attempt::NotAccepted { wait: Some(wait), .. } => for_all(FastPathResult::Overloaded(wait)),
        // One command may have caused a node's refusal of the whole batch, so each caller retries on the ordinary route.
        Attempt::Refused { answer, .. } if answer.applied_seq.is_some() => Vec::new(),
        // A service or a proxy lacks the route.
        Attempt::Refused { .. } | Attempt::InvalidResponse(_) => {
            queue.mark_unsupported(&target.address);
            Vec::new()
        }
        Attempt::Redirect(_) | Attempt::TlsMismatch(_) | Attempt::NotAccepted { .. } => Vec::new(),
    }
}
