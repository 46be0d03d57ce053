//! A simulated client. It sends writes to the leader, retries idempotent ones whose outcome is unknown, and reads from any member.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_model::{Command, Request, RowKey};
use holdfast_oracles::sequence::rows;
use holdfast_replica::SubmitError;

use crate::cluster::Cluster;
use crate::coverage::Fault;
use crate::oracle::{Oracle, RowRead};
use crate::workloads::workload::{Workload, is_idempotent, with_actor};
use crate::world::World;

/// The timeout of one request.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(2500);

/// The maximum number of attempts for one write.
const ATTEMPTS: u32 = 6;

/// The state that all clients share.
#[derive(Clone)]
pub struct ClientContext {
    /// The simulation's random source, trace and coverage counters.
    pub world: World,
    /// The cluster under test.
    pub cluster: Cluster,
    /// Checks the responses.
    pub oracle: Oracle,
    /// Generates the requests.
    pub workload: Arc<Workload>,
    /// The percentage of responses that are dropped before they reach the client.
    pub response_loss_percent: u8,
    /// Once this is set, clients stop before their next operation.
    pub is_closing: Arc<AtomicBool>,
}

/// The outcome of one attempt to write.
enum AttemptOutcome {
    Acknowledged,
    /// The write was not applied, so it is safe to retry.
    NotApplied,
    /// The write may or may not have been applied.
    Unknown,
}

/// Runs one client until `is_closing` is set.
pub async fn run(context: ClientContext, number: u64, think_micros: u64) {
    let mut place = usize::try_from(number).unwrap_or(0) % context.cluster.len();
    for operation in 0_u64.. {
        World::sleep(context.world.micros(500, think_micros)).await;
        if context.is_closing.load(Ordering::Relaxed) {
            return;
        }
        if context.world.chance(25) {
            read(&context).await;
            continue;
        }
        let requests = context.workload.next(&context.oracle);
        place = write(&context, &format!("c{number}-{operation}"), &requests, place).await;
    }
}

/// Retries a write until it is acknowledged, a retry would be unsafe, or the attempts run out. Returns the machine to try next.
pub async fn write(context: &ClientContext, name: &str, requests: &[Request], mut place: usize) -> usize {
    for attempt in 0..ATTEMPTS {
        let actor = format!("{name}-{attempt}");
        context.oracle.invoked(&actor, requests.len());
        let submitted = context.cluster.submit(place, with_actor(requests, &actor), REQUEST_TIMEOUT).await;
        let outcome = match submitted {
            Ok(_) if context.world.chance(context.response_loss_percent) => {
                context.world.fault(Fault::ClientResponseLost);
                AttemptOutcome::Unknown
            }
            Ok(submitted) => {
                context.world.trace(&[submitted.applied_seq.0], || {
                    format!("{actor} is acknowledged at {}", submitted.applied_seq)
                });
                context.oracle.acknowledged(&actor, &submitted.replies, submitted.applied_seq);
                context.world.cover(|coverage| coverage.count("writes acknowledged", 1));
                AttemptOutcome::Acknowledged
            }
            Err(SubmitError::OutcomeUnknown) => AttemptOutcome::Unknown,
            Err(SubmitError::Archive(error)) => {
                context.oracle.not_applied(&actor);
                context.oracle.archive_unavailable(&error);
                AttemptOutcome::NotApplied
            }
            Err(error) => {
                if let SubmitError::Overloaded { .. } = error {
                    context.world.cover(|coverage| coverage.count("overloaded", 1));
                }
                AttemptOutcome::NotApplied
            }
        };
        match outcome {
            AttemptOutcome::Acknowledged => return place,
            AttemptOutcome::Unknown => {
                context.world.cover(|coverage| coverage.count("writes with unknown outcome", 1));
                if !requests.iter().all(is_idempotent) {
                    return place;
                }
            }
            AttemptOutcome::NotApplied => {}
        }
        place = context
            .cluster
            .leader()
            .unwrap_or_else(|| context.world.draw(|rng| rng.usize(0..context.cluster.len())));
        World::sleep(context.world.micros(5_000, 300_000)).await;
    }
    place
}

/// Submits a no-op write to a member, and returns whether it was acknowledged.
pub async fn tick(cluster: &Cluster, oracle: &Oracle, place: usize, actor: &str) -> bool {
    let tick = Request { command: Command::Tick, key: None, actor: None };
    oracle.invoked(actor, 1);
    let submitted = cluster.submit(place, with_actor(&[tick], actor), Duration::from_secs(2)).await;
    if let Ok(submitted) = &submitted {
        oracle.acknowledged(actor, &submitted.replies, submitted.applied_seq);
    }
    submitted.is_ok()
}

/// Reads a random row from a random member. Most reads are linearizable.
async fn read(context: &ClientContext) {
    let place = context.world.draw(|rng| rng.usize(0..context.cluster.len()));
    let is_linearizable = context.world.chance(85);
    read_at(&context.world, &context.cluster, &context.oracle, place, is_linearizable, REQUEST_TIMEOUT).await;
}

/// Reads a random row from one member and has the oracle check the result.
pub async fn read_at(
    world: &World,
    cluster: &Cluster,
    oracle: &Oracle,
    place: usize,
    is_linearizable: bool,
    time_limit: Duration,
) {
    let Some(row) = world.pick(&rows()) else { return };
    let floor = is_linearizable.then(|| oracle.read_began());
    let row_read = cluster.with(place, time_limit, |replica| async move {
        if is_linearizable && replica.read_barrier(time_limit).await.is_err() {
            return None;
        }
        Some(replica.read(|inventory| {
            let RowKey { store, item } = &row;
            let view = inventory.row(store, item);
            RowRead { digest: inventory.digest(), seq: inventory.last_seq(), row: (row.clone(), view) }
        }))
    });
    if let Some(Some(row_read)) = row_read.await {
        oracle.read(floor, &row_read);
    }
}
