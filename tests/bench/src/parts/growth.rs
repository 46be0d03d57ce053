//! Compares a cluster with many rows against one with few: throughput, memory, disk usage, snapshots and restart time.

use std::time::{Duration, Instant};

use futures_util::FutureExt;
use holdfast_kit::resident_bytes;
use serde_json::Value;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::open_loop::OpenLoop;
use crate::parts::requests::reserve;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::pauses::PauseMeter;
use crate::process::memory_stall_ms;
use crate::room::{RunConfig, bytes_under};
use crate::rounds::{Case, Series, alternate, merge, print_sample, single_value};

/// The target for memory per row applies only to clusters with at least this many rows.
pub const MANY_ROWS: u64 = 10_000_000;
/// The load warms up for `WARM_UP`, and baseline latency is then measured for `BASELINE_PERIOD` before the snapshots start.
const WARM_UP: Duration = Duration::from_secs(1);
const BASELINE_PERIOD: Duration = Duration::from_secs(2);
/// The time after which a snapshot counts as hung.
const TIMEOUT: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A cluster with few rows and one with many.
struct Clusters {
    few: Holdfast,
    many: Holdfast,
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let few = Holdfast::start(config, 0, ROWS).await?;
    let mut many = Holdfast::start(config, 1, config.growth_rows / 2).await?;
    let mut single = vec![memory_per_row(&mut many, config.growth_rows / 2, config.growth_rows).await?];
    many.await_snapshots().await?;
    let mut clusters = Clusters { few, many };
    let before = Footprint::of(&clusters.few)?;
    let cases = [
        Case::rate("few rows", |clusters: &mut Clusters| reserve(&mut clusters.few, ROWS).boxed_local()),
        Case::rate("many rows", |clusters: &mut Clusters| {
            let rows = config.growth_rows;
            reserve(&mut clusters.many, rows).boxed_local()
        }),
    ];
    let rates = alternate(config.rounds, &mut clusters, &cases).await?;
    single.push(Footprint::of(&clusters.few)?.since(&before));
    let (mut during_snapshots, rate) = (Vec::new(), rates[1].spread().during("a rate")?.median / 2.0);
    for round in 0..config.rounds {
        let measured = snapshot(&mut clusters.many, config.growth_rows, rate).await?;
        measured.iter().for_each(|series| print_sample(round, series, &series.samples[0]));
        merge(&mut during_snapshots, measured);
    }
    single.extend(during_snapshots);
    single.push(single_value(
        "restart of a member with many rows",
        "ms",
        restart_one(&mut clusters.many).await?,
    ));
    let restart = clusters.many.restart().await?;
    single.push(single_value("restart of all three at once", "ms", restart.as_secs_f64() * 1000.0));
    let checks = vec![clusters.few.check().await?, clusters.many.check().await?];
    let mut figures = Figures::new(Part::Growth, rates.into_iter().chain(single).collect(), checks);
    figures.compare("many rows", "few rows", Some(Goal::AtLeast(0.8)));
    figures.compare("p99 during a snapshot", "p99 without", Some(Goal::AlwaysAtMost(5.0)));
    // With fewer rows, the ledger's cache is still filling, which inflates the measured memory per row.
    if config.growth_rows >= MANY_ROWS {
        figures.set_goal("memory for a row", Goal::AtMost(150.0));
    }
    figures.set_goal("disk for a reservation, leader", Goal::AtMost(300.0));
    figures.set_goal("restart of a member with many rows", Goal::AtMost(15_000.0));
    Ok(figures)
}

/// Kills and restarts a follower, and returns the milliseconds from its start until it is ready.
async fn restart_one(cluster: &mut Holdfast) -> Result<f64> {
    let node = cluster.follower();
    cluster.kill(node)?;
    let began = Instant::now();
    cluster.restart_node(node)?;
    cluster.until_ready(node).await?;
    Ok(began.elapsed().as_secs_f64() * 1000.0)
}

/// Measures open-loop latency before and while every node takes a snapshot.
async fn snapshot(cluster: &mut Holdfast, rows: u64, rate: f64) -> Result<Vec<Series>> {
    cluster.find_leader().await?;
    let load = OpenLoop::start(cluster, rows, rate).await?;
    let (waited, pauses) = (memory_stall_ms(), PauseMeter::start());
    let done = snapshot_under_load(cluster).await;
    let (waited, paused) = (memory_stall_ms() - waited, pauses.finish());
    let measured = load.end(cluster).await?;
    let [before, began, ended] = done?;
    Ok(vec![
        single_value("p99 without", "ms", measured.millis(before, began, 0.99)?),
        single_value("p99 during a snapshot", "ms", measured.millis(began, ended, 0.99)?),
        single_value("a snapshot takes", "ms", (ended - began).as_secs_f64() * 1000.0),
        // Three large nodes can exhaust the machine's memory, which stalls them and distorts the latencies.
        single_value("the machine was short of memory", "ms", waited),
        single_value("the machine was paused", "ms", paused.as_secs_f64() * 1000.0),
    ])
}

/// Returns the start of the baseline period, the start of the snapshots, and the time when the last one completed.
async fn snapshot_under_load(cluster: &Holdfast) -> Result<[Instant; 3]> {
    tokio::time::sleep(WARM_UP).await;
    let before = Instant::now();
    tokio::time::sleep(BASELINE_PERIOD).await;
    let indexes = snapshot_indexes(cluster).await?;
    let began = Instant::now();
    for node in cluster.members() {
        let (http, url) = (cluster.http(), cluster.url(node, "/cluster/snapshot"));
        // The request may time out, so completion is detected by polling below.
        tokio::spawn(async move {
            let _ = http.post(&url, &Value::Null).await;
        });
    }
    while snapshot_indexes(cluster).await?.iter().zip(&indexes).any(|(now, then)| now <= then) {
        if began.elapsed() > TIMEOUT {
            return fail("a snapshot did not complete in time");
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok([before, began, Instant::now()])
}

async fn snapshot_indexes(cluster: &Holdfast) -> Result<Vec<u64>> {
    let mut indexes = Vec::new();
    for node in cluster.members() {
        indexes.push(cluster.status(node).await?["snapshotIndex"].as_u64().unwrap_or(0));
    }
    Ok(indexes)
}

/// The growth of the leader's memory per row, while the cluster grows from `some` rows to `all`.
async fn memory_per_row(cluster: &mut Holdfast, some: u64, all: u64) -> Result<Series> {
    let resident = |cluster: &Holdfast| cluster.pid(cluster.leader).map(resident_bytes).during("a leader");
    // The log and ledger caches are full by now, so further growth is due to rows alone.
    let before = resident(cluster)?;
    cluster.grow(all).await?;
    let more = resident(cluster)?.saturating_sub(before);
    Ok(single_value("memory for a row", "bytes", more as f64 / (all - some) as f64))
}

/// The leader's disk usage and the number of acknowledged reservations at one point in time.
struct Footprint {
    reservations: u64,
    disk: u64,
}

impl Footprint {
    fn of(cluster: &Holdfast) -> Result<Self> {
        Ok(Self { reservations: cluster.acknowledged, disk: bytes_under(&cluster.node_dir(cluster.leader))? })
    }

    fn since(&self, before: &Self) -> Series {
        let reservations = (self.reservations - before.reservations).max(1) as f64;
        single_value(
            "disk for a reservation, leader",
            "bytes",
            self.disk.saturating_sub(before.disk) as f64 / reservations,
        )
    }
}
