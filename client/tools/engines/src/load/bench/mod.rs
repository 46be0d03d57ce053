//! `holdfast bench`: a load generator that measures the throughput and latency of one workload. `holdfast lag` reuses this module's
//! functions for creating stock rows and building reservation commands.

mod raw_http;
mod schedule;

use std::mem;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use comfy_table::Table;
use futures_util::stream::{self, TryStreamExt};
use holdfast_sdk::api::{BatchCommand, Problem, Reserve};
use holdfast_sdk::model::{Command, HoldId, ItemId, Line, Quantity, Refusal, StoreId};
use holdfast_sdk::{Client, Error};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use uuid::Uuid;

use self::raw_http::RawConnection;
use self::schedule::{LoadSchedule, Measurements, Requests};
use crate::Task;
use crate::cluster::members::status_with_leader;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::{latency, millis, one_row};
use crate::runs::BATCH;

/// The opening stock of each row, which is more than any run can reserve.
const OPENING_STOCK: u64 = 1 << 50;
/// The TTL of benchmark holds. It is longer than a normal run, so that expiry is not measured.
const TTL_SECONDS: u64 = 3600;
/// The store in which the benchmark creates its rows. They are not removed afterwards.
pub(crate) const STORE: &str = "BENCH";
/// The number of items per benchmark store. Further rows go into additional stores with the same items, as in a retail chain.
const ITEMS: u64 = 10_000;
/// The number of concurrent batches that create rows.
const CREATE_CONCURRENCY: usize = 4;
/// How many times a batch that creates rows is retried when its outcome is unknown.
const CREATE_RETRIES: u32 = 3;

/// The workload to measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work {
    /// One reservation per request.
    Reserve,
    /// A batch of reservations per request.
    Batch,
    /// One linearizable read of a row per request.
    Read,
}

/// The load to generate.
#[derive(Debug)]
pub struct BenchOptions {
    /// Workload to measure.
    pub work: Work,
    /// Maximum number of concurrent requests.
    pub connections: u32,
    /// Duration of the measurement.
    pub seconds: u64,
    /// Number of rows to spread the load over uniformly.
    pub rows: u64,
    /// Send all requests to a single row.
    pub hot: bool,
    /// Number of commands per batch.
    pub size: u32,
    /// Make every second command of a batch confirm the preceding reservation, so that no holds stay open.
    pub sell: bool,
    /// Run an open loop at this many requests per second, measuring latency from each request's scheduled start.
    pub rate: Option<f64>,
    /// Send requests through the SDK, with its retries, as an application would.
    pub sdk: bool,
}

/// The state that all connections of a run share.
struct Run {
    client: Client,
    /// The node addresses for requests that bypass the SDK, with the leader first.
    nodes: Arc<[String]>,
    bench: BenchOptions,
    rows: u64,
    body: String,
}

impl Work {
    /// Returns whether the benchmark should run on a single-threaded runtime, which saves CPU by avoiding cross-thread handoffs.
    /// The batch workload is the exception: encoding concurrent batches needs more than one thread.
    pub fn runs_on_one_thread(self) -> bool {
        self != Self::Batch
    }
}

impl BenchOptions {
    /// Generates the load, and prints the measurements.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let rows = if self.hot { 1 } else { self.rows };
        create_rows(client, rows).await?;
        let (seconds, connections) = (self.seconds, self.connections);
        let bar = out.progress(seconds, "seconds");
        let body = serde_json::to_string(&reservation()).expect("a reservation has string keys");
        let (client, nodes) = (client.clone(), leader_first(client).await?);
        let rate = self.rate;
        let run = Arc::new(Run { client, nodes, bench: self, rows, body });
        let mut senders = Vec::new();
        for _ in 0..connections {
            senders.push(run.clone().sender().await);
        }
        // The clock starts only after connecting. Otherwise the first scheduled requests would wait for hundreds of connections.
        let pace = Arc::new(LoadSchedule::new(rate, Duration::from_secs(seconds)));
        let mut tasks = JoinSet::new();
        for sender in senders {
            tasks.spawn(pace.clone().connection(sender));
        }
        let mut seen = Measurements::default();
        let mut each_second = tokio::time::interval(Duration::from_secs(1));
        loop {
            tokio::select! {
                done = tasks.join_next() => match done {
                    Some(done) => seen.add(done.map_err(|error| Failure::Check(format!("a connection task failed: {error}")))?),
                    None => break,
                },
                _ = each_second.tick() => bar.set_position(pace.elapsed().as_secs().min(seconds)),
            }
        }
        let elapsed = pace.elapsed();
        bar.finish_and_clear();
        out.print(&run.value(&seen, elapsed), |_| run.table(&seen, elapsed))?;
        check(&seen)
    }
}

fn check(seen: &Measurements) -> CliResult {
    if seen.failed.is_empty() {
        return Ok(());
    }
    let told: Vec<String> =
        seen.failed.iter().map(|(why, count)| format!("\n  {count} times: {why}")).collect();
    Err(Failure::Check(format!("requests failed:{}", told.concat())))
}

/// Returns all node addresses, with the leader first.
async fn leader_first(client: &Client) -> Result<Arc<[String]>, Failure> {
    let status = status_with_leader(client).await?;
    let leader = status.leader.map(|leader| leader.http);
    // A raw connection would fail over to the endpoints of a replaced site.
    let mut others = if client.replaced_epochs().await.is_empty() {
        client.endpoints().to_vec()
    } else {
        status.members.into_iter().map(|member| member.http).collect()
    };
    others.retain(|node| Some(node) != leader.as_ref());
    Ok(leader.clone().into_iter().chain(others).collect())
}

/// Sends the requests of one connection, through the SDK or over a raw connection of its own.
struct Sender {
    run: Arc<Run>,
    wire: Option<RawConnection>,
    /// The next batch to send, for the batch workload.
    batch: Vec<BatchCommand>,
}

impl Requests for Sender {
    async fn send(&mut self) -> Result<(), String> {
        match &mut self.wire {
            Some(wire) => self.run.send_raw(wire).await,
            None => self.run.send_with_sdk(&mut self.batch).await,
        }
    }
}

impl Run {
    async fn sender(self: Arc<Self>) -> Sender {
        let is_plain = !self.bench.sdk && self.bench.work != Work::Batch && self.client.is_open();
        let mut wire = is_plain.then(|| RawConnection::new(self.nodes.clone()));
        if let Some(wire) = &mut wire {
            wire.prepare().await;
        }
        let batch = if self.bench.work == Work::Batch { self.batch() } else { Vec::new() };
        Sender { run: self, wire, batch }
    }

    fn any_row(&self) -> (StoreId, ItemId) {
        row(fastrand::u64(0..self.rows))
    }

    /// Sends one request over a raw HTTP connection, bypassing the SDK. The error string depends only on the kind of failure, so
    /// that failures can be counted by kind.
    async fn send_raw(&self, wire: &mut RawConnection) -> Result<(), String> {
        let (store, item) = self.any_row();
        let path = format!("/inventory/{store}/items/{item}");
        match self.bench.work {
            Work::Read => wire.get(&path).await,
            Work::Reserve | Work::Batch => wire.post(&format!("{path}/reserve"), &self.body).await,
        }
    }

    /// Sends one request through the SDK. The next batch is built while the current one is in flight, as a busy application
    /// would.
    async fn send_with_sdk(&self, batch: &mut Vec<BatchCommand>) -> Result<(), String> {
        let (store, item) = self.any_row();
        match self.bench.work {
            Work::Read => self.client.row(&store, &item).await.map(drop).map_err(failure_reason),
            Work::Reserve => {
                self.client.reserve(&store, &item, reservation()).await.map(drop).map_err(failure_reason)
            }
            Work::Batch => {
                let next = async {
                    tokio::task::yield_now().await;
                    self.batch()
                };
                let (replies, next) = tokio::join!(self.client.batch(mem::take(batch)), next);
                *batch = next;
                let replies = replies.map_err(failure_reason)?;
                let refusal = replies.iter().find_map(|reply| reply.result.as_ref().err());
                refusal.map_or(Ok(()), |refusal| Err(Problem::from(refusal).code.as_str().to_owned()))
            }
        }
    }

    fn batch(&self) -> Vec<BatchCommand> {
        let mut commands: Vec<BatchCommand> = Vec::new();
        for _ in 0..self.bench.size {
            let reserved = commands.last().and_then(|last| match last.command {
                Command::Reserve { hold, .. } if self.bench.sell => Some(hold),
                _ => None,
            });
            commands.push(match reserved {
                Some(hold) => without_key(Command::Confirm { hold, lines: None, reacquire: false }),
                None => reserve_command(self.any_row()),
            });
        }
        commands
    }

    fn commands_each(&self) -> f64 {
        if self.bench.work == Work::Batch { f64::from(self.bench.size) } else { 1.0 }
    }

    fn value(&self, seen: &Measurements, elapsed: Duration) -> Value {
        let rate = seen.micros.len() as f64 / elapsed.as_secs_f64();
        json!({
            "work": format!("{:?}", self.bench.work).to_lowercase(), "connections": self.bench.connections,
            "rows": self.rows, "targetPerSecond": self.bench.rate, "requests": seen.micros.len(),
            "seconds": elapsed.as_secs_f64(), "requestsPerSecond": rate,
            "commandsPerSecond": rate * self.commands_each(), "latencyMs": latency(&seen.micros), "failed": seen.failed,
        })
    }

    fn table(&self, seen: &Measurements, elapsed: Duration) -> Table {
        let rate = seen.micros.len() as f64 / elapsed.as_secs_f64();
        let mut cells = vec![
            seen.micros.len().to_string(),
            seen.failed.values().sum::<u64>().to_string(),
            format!("{rate:.0}"),
            format!("{:.0}", rate * self.commands_each()),
        ];
        cells
            .extend([0.5, 0.99, 0.999, 1.0].map(|quantile| format!("{:.2}", millis(&seen.micros, quantile))));
        let header =
            ["requests", "failed", "requests/s", "commands/s", "p50 ms", "p99 ms", "p99.9 ms", "max ms"];
        one_row(&header, cells)
    }
}

pub(crate) fn failure_reason(error: Error) -> String {
    match error {
        Error::Refused(problem) => problem.code.as_str().to_owned(),
        Error::Unavailable { problem: Some(problem), .. } => {
            format!("unavailable: {}", problem.code.as_str())
        }
        Error::Unavailable { .. } => "unavailable".to_owned(),
        Error::OutcomeUnknown(_) => "outcome unknown".to_owned(),
        error @ (Error::Invalid(_) | Error::Protocol(_)) => error.to_string(),
    }
}

/// Creates the rows that do not exist yet. The commands carry no idempotency keys, which would use as much memory on the nodes as
/// the rows themselves.
pub(crate) async fn create_rows(client: &Client, rows: u64) -> CliResult {
    let parts = (0..rows).step_by(BATCH).map(|first| first..rows.min(first + BATCH as u64));
    stream::iter(parts.map(Ok))
        .try_for_each_concurrent(CREATE_CONCURRENCY, |part| create_batch(client, part))
        .await
}

async fn create_batch(client: &Client, numbers: Range<u64>) -> CliResult {
    let create = |number| {
        let (store, item) = row(number);
        without_key(Command::CreateSku { store, item, opening: OPENING_STOCK })
    };
    let commands: Vec<BatchCommand> = numbers.map(create).collect();
    let mut again = 0..CREATE_RETRIES;
    let replies = loop {
        match client.batch_as_is(&commands).await {
            // The retry is safe: rows that were already created are refused with `SkuExists`, which is ignored below.
            Err(Error::OutcomeUnknown(_)) if again.next().is_some() => {}
            done => break done?,
        }
    };
    let refused = replies.into_iter().filter_map(|reply| reply.result.err());
    match refused.into_iter().find(|refusal| !matches!(refusal, Refusal::SkuExists { .. })) {
        Some(refusal) => {
            Err(Failure::Check(format!("cannot create a benchmark row: {}", Problem::from(&refusal).detail)))
        }
        None => Ok(()),
    }
}

/// Returns the store and item of benchmark row `number`.
pub(crate) fn row(number: u64) -> (StoreId, ItemId) {
    let store = match number / ITEMS {
        0 => STORE.to_owned(),
        further => format!("{STORE}-{further}"),
    };
    let item = format!("ITEM-{}", number % ITEMS);
    (
        store.parse().expect("letters, digits and a hyphen"),
        item.parse().expect("letters, digits and a hyphen"),
    )
}

fn one_unit() -> Quantity {
    Quantity::new(1).expect("1 is a quantity")
}

fn reservation() -> Reserve {
    let ttl_seconds = Some(TTL_SECONDS);
    let mut body = Reserve::new(one_unit());
    body.ttl_seconds = ttl_seconds;
    body
}

fn without_key(command: Command) -> BatchCommand {
    BatchCommand { command, idempotency_key: None }
}

pub(crate) fn reserve_command((store, item): (StoreId, ItemId)) -> BatchCommand {
    without_key(Command::Reserve {
        hold: HoldId::from_uuid(Uuid::now_v7()),
        lines: vec![Line { store, item, qty: one_unit() }],
        ttl_ms: Some(TTL_SECONDS * 1000),
        allow_partial: false,
        owner: None,
    })
}
