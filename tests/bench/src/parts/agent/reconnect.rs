//! The latency of checkouts while many stores reconnect at the same instant and deliver their backlogs.

use std::time::{Duration, Instant};

use holdfast_agent::{BatchSize, is_backlog};
use holdfast_sdk::Client;
use holdfast_sdk::model::StoreId;
use holdfast_service::events::{self, Destination, EventStatus};
use serde_json::value::RawValue;
use tokio::sync::oneshot;
use tokio::task::JoinSet;

use super::fleet::{Fleet, report};
use super::{Sizes, record};
use crate::failure::{During, Result, fail};
use crate::open_loop::{OpenLoop, Timeline};
use crate::parts::peers::ROWS;
use crate::parts::{Figures, Goal};
use crate::rounds::{Sample, round_order};

const ALONE: &str = "checkout p99, no backlogs";
const DRAINING: &str = "checkout p99, stores reconnect";
/// The part of [`DRAINING`] that follows the TLS handshakes.
const CONNECTED: &str = "the same once all are connected";
const CONTROL: &str = "checkout p99, foreground batches";

const WARM_UP: Duration = Duration::from_millis(500);
/// How long checkouts are measured without backlogs.
const PERIOD: Duration = Duration::from_secs(2);
/// The agent's mean pause after a failure.
const RETRY_DELAY: Duration = Duration::from_millis(1100);
/// How often the requests of one store may fail in one drain.
const MAX_FAILURES: u32 = 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Priority {
    /// Backlogs give way to other writes, as the agent's do.
    Background,
    /// The control: backlogs are sent as ordinary batches.
    Foreground,
}

pub async fn measure(fleet: &mut Fleet, sizes: &Sizes, rounds: usize, figures: &mut Figures) -> Result<()> {
    let mut has_control = true;
    for round in 0..rounds {
        for index in round_order(round, 3) {
            let Some(priority) = [None, Some(Priority::Background), Some(Priority::Foreground)][index] else {
                record(figures, ALONE, "ms", alone(fleet, sizes).await?);
                continue;
            };
            let (drain, checkouts) = during_drain(fleet, sizes, priority).await?;
            let mut rate = Sample::of(
                (sizes.stores as u64 * sizes.store_backlog) as f64
                    / (drain.ended - drain.began).as_secs_f64(),
            );
            rate.note("failed", drain.failures.into());
            match (priority, checkouts) {
                (Priority::Background, checkouts) => {
                    let checkouts = checkouts?;
                    record(figures, DRAINING, "ms", latency(&checkouts, drain.began, drain.ended)?);
                    // A small backlog can end before the next checkout is due.
                    if let Ok(sample) = latency(&checkouts, drain.connected, drain.ended) {
                        record(figures, CONNECTED, "ms", sample);
                    }
                    record(figures, "all stores drain", "/s", rate);
                }
                (Priority::Foreground, Ok(checkouts)) => {
                    record(figures, CONTROL, "ms", latency(&checkouts, drain.began, drain.ended)?);
                    record(figures, "all stores drain, foreground", "/s", rate);
                }
                // The control may overload the cluster, which is a result and not a fault.
                (Priority::Foreground, Err(failure)) => {
                    has_control = false;
                    figures
                        .checks
                        .push(format!("foreground batches have no sample in round {}: {failure}", round + 1));
                }
            }
        }
    }
    figures.compare(DRAINING, ALONE, Some(Goal::AtMost(3.0)));
    if has_control {
        figures.compare(CONTROL, ALONE, None);
    }
    let Sizes { stores, store_backlog, batch, rate, .. } = sizes;
    let batches = batch.map(|batch| format!(", in batches of {batch}")).unwrap_or_default();
    figures.checks.push(format!(
        "{stores} stores reconnected at once with {store_backlog} events each{batches}, during {rate} checkouts a second"
    ));
    Ok(())
}

fn latency(checkouts: &Timeline, from: Instant, to: Instant) -> Result<Sample> {
    let mut sample = Sample::of(checkouts.millis(from, to, 0.99)?);
    sample.note("p50Ms", checkouts.millis(from, to, 0.5)?);
    Ok(sample)
}

async fn start_checkouts(fleet: &mut Fleet, sizes: &Sizes) -> Result<OpenLoop> {
    fleet.until_idle().await?;
    let load = OpenLoop::start(&fleet.cluster, ROWS, sizes.rate.into()).await?;
    tokio::time::sleep(WARM_UP).await;
    Ok(load)
}

async fn alone(fleet: &mut Fleet, sizes: &Sizes) -> Result<Sample> {
    let load = start_checkouts(fleet, sizes).await?;
    let from = Instant::now();
    tokio::time::sleep(PERIOD).await;
    latency(&load.end(&mut fleet.cluster).await?, from, from + PERIOD)
}

/// Drains a new backlog of every store. The inner result is an error if too many checkouts failed.
async fn during_drain(
    fleet: &mut Fleet,
    sizes: &Sizes,
    priority: Priority,
) -> Result<(Drain, Result<Timeline>)> {
    let mut agents = Vec::new();
    for store in &mut fleet.stores {
        let events = store.sell(sizes.store_backlog).into_iter().map(RawValue::from_string);
        agents.push(SimulatedAgent {
            client: fleet.cluster.load_client()?,
            store: store.id.clone(),
            backlog: events.collect::<serde_json::Result<_>>().during("an event")?,
            batch: sizes.batch,
            priority,
            failures: 0,
        });
    }
    let load = start_checkouts(fleet, sizes).await?;
    // On the runtime of the checkouts, the agents' own work would count as checkout latency.
    let (sender, drained) = oneshot::channel();
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().during("a runtime");
        // The receiver is gone if the run was cancelled.
        let _ = sender.send(runtime.and_then(|runtime| runtime.block_on(drain_all(agents))));
    });
    let drain = drained.await.during("the agents' thread")??;
    Ok((drain, load.end(&mut fleet.cluster).await))
}

/// The course of one drain of all stores.
struct Drain {
    began: Instant,
    /// When the last store had its first response.
    connected: Instant,
    /// When the last store had sent its heartbeat.
    ended: Instant,
    /// The requests that failed in spite of the SDK's retries, and were sent again.
    failures: u32,
}

async fn drain_all(agents: Vec<SimulatedAgent>) -> Result<Drain> {
    let began = Instant::now();
    let mut tasks: JoinSet<_> = agents.into_iter().map(SimulatedAgent::reconnect).collect();
    let mut drain = Drain { began, connected: began, ended: began, failures: 0 };
    while let Some(done) = tasks.join_next().await {
        let (connected, failures) = done.during("an agent")??;
        drain.connected = drain.connected.max(connected);
        drain.failures += failures;
    }
    Ok(Drain { ended: Instant::now(), ..drain })
}

/// Sends what an agent sends when its link returns. It has no outbox, and does not follow the feed.
struct SimulatedAgent {
    /// A client that has no connection yet.
    client: Client,
    store: StoreId,
    backlog: Vec<Box<RawValue>>,
    /// A fixed size of its batches, in place of the agent's choice.
    batch: Option<usize>,
    priority: Priority,
    failures: u32,
}

impl SimulatedAgent {
    /// Returns the time of the first response, and the number of failed requests.
    async fn reconnect(mut self) -> Result<(Instant, u32)> {
        let (started, mut size) = (Instant::now(), BatchSize::default());
        while let Err(error) = self.client.store_status(&self.store).await {
            self.pause_after(error.to_string()).await?;
        }
        let connected = Instant::now();
        size.note_reconnect(connected - started);
        let backlog = std::mem::take(&mut self.backlog);
        let mut rest = &backlog[..];
        while !rest.is_empty() {
            let (events, later) = rest.split_at(self.batch.unwrap_or(size.events()).min(rest.len()));
            let sent = Instant::now();
            if let Err(failure) = self.send(events, rest.len()).await {
                size.note_failure();
                self.pause_after(failure.to_string()).await?;
            } else {
                size.note_success(events.len(), sent.elapsed());
                rest = later;
            }
        }
        while let Err(failure) = report(&self.client, &self.store).await {
            self.pause_after(failure.to_string()).await?;
        }
        Ok((connected, self.failures))
    }

    /// Sends the first `events` of a `backlog`.
    async fn send(&self, events: &[Box<RawValue>], backlog: usize) -> Result<()> {
        let is_backlog = self.priority == Priority::Background && is_backlog(backlog);
        let to = Destination { store: &self.store, client: &self.client, letters: &self.client, is_backlog };
        let events: Vec<&RawValue> = events.iter().map(Box::as_ref).collect();
        let results = events::apply(to, &events).await.map_err(|problem| problem.detail).during("a batch")?;
        match results
            .iter()
            .find(|result| !matches!(result.status, EventStatus::Applied | EventStatus::Repeated))
        {
            Some(result) => fail(format!("an event was not applied: {result:?}")),
            None => Ok(()),
        }
    }

    async fn pause_after(&mut self, failure: String) -> Result<()> {
        self.failures += 1;
        if self.failures > MAX_FAILURES {
            return fail(format!("{}: {failure}", self.store));
        }
        tokio::time::sleep(RETRY_DELAY).await;
        Ok(())
    }
}
