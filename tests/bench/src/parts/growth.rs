//! Many rows against few: throughput, memory, bytes on disk, and how long a restart takes.

use std::time::{Duration, Instant};

use futures_util::FutureExt;
use futures_util::future::try_join_all;
use serde_json::Value;

use super::peers::{ROWS, reserve};
use super::{Figures, Goal, Part};
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::open_loop::OpenLoop;
use crate::process::{resident_bytes, waited_for_memory};
use crate::room::{Room, bytes_under};
use crate::rounds::{Case, Sample, Series, alternate, merge, tell};

/// Rows for which what one takes is held against its goal.
const MANY_ROWS: u64 = 10_000_000;
/// How long a load goes on before it counts as normal, and as normal before a snapshot.
const WARM_UP: Duration = Duration::from_secs(1);
const BEFORE: Duration = Duration::from_secs(2);
/// How long a snapshot may take.
const PATIENCE: Duration = Duration::from_secs(120);
/// Between two looks at whether it is there.
const LOOK_AGAIN: Duration = Duration::from_millis(20);

/// A cluster with few rows and one with many.
struct Two {
    few: Holdfast,
    many: Holdfast,
}

/// Measures it.
pub async fn measure(room: &Room) -> Result<Figures> {
    let few = Holdfast::start(room, 0, ROWS).await?;
    let mut many = Holdfast::start(room, 1, room.growth_rows / 2).await?;
    let mut single = vec![memory_per_row(&mut many, room.growth_rows / 2, room.growth_rows).await?];
    until_snapshots_are_there(&many).await?;
    let mut two = Two { few, many };
    let before = Footprint::of(&two.few)?;
    let cases = [
        Case::rate("few rows", |two: &mut Two| reserve(&mut two.few, ROWS, 64).boxed_local()),
        Case::rate("many rows", |two: &mut Two| {
            let rows = room.growth_rows;
            reserve(&mut two.many, rows, 64).boxed_local()
        }),
    ];
    let rates = alternate(room.rounds, &mut two, &cases).await?;
    single.push(Footprint::of(&two.few)?.since(&before));
    let (mut during_snapshots, rate) = (Vec::new(), rates[1].spread().during("a rate")?.median / 2.0);
    for round in 0..room.rounds {
        let seen = snapshot(&mut two.many, room.growth_rows, rate).await?;
        seen.iter().for_each(|series| tell(round, series, &series.samples[0]));
        merge(&mut during_snapshots, seen);
    }
    single.extend(during_snapshots);
    single.push(one("restart of a member with many rows", "ms", restart_one(&mut two.many).await?));
    let restart = two.many.restart().await?;
    single.push(one("restart of all three at once", "ms", restart.as_secs_f64() * 1000.0));
    let checks = vec![two.few.check().await?, two.many.check().await?];
    let mut figures = Figures::new(Part::Growth, rates.into_iter().chain(single).collect(), checks);
    figures.compare("many rows", "few rows", Some(Goal::AtLeast(0.8)));
    figures.compare("p99 during a snapshot", "p99 without", Some(Goal::AtMost(3.0)));
    // With fewer rows the ledger's cache fills meanwhile.
    if room.growth_rows >= MANY_ROWS {
        figures.hold("memory for a row", Goal::AtMost(150.0));
    }
    figures.hold("disk for a reservation, leader", Goal::AtMost(300.0));
    figures.hold("restart of a member with many rows", Goal::AtMost(15_000.0));
    Ok(figures)
}

/// Kills a follower, and counts the milliseconds from its start until it is ready.
async fn restart_one(cluster: &mut Holdfast) -> Result<f64> {
    let node = cluster.follower();
    cluster.kill(node)?;
    let began = Instant::now();
    cluster.revive(node)?;
    cluster.until_ready(node).await?;
    Ok(began.elapsed().as_secs_f64() * 1000.0)
}

/// A series of one figure.
pub fn one(name: &str, unit: &'static str, value: f64) -> Series {
    Series { samples: vec![Sample::of(value)], ..Series::new(name, unit) }
}

/// Waits until every node of an idle cluster has a snapshot of all that it holds. To make many rows sets snapshots off, and they
/// would go on beside the first rates. What one does to latency is measured by itself.
async fn until_snapshots_are_there(cluster: &Holdfast) -> Result<()> {
    let began = Instant::now();
    let all = cluster.members().map(async |node| {
        // One may take longer than a request.
        while let Err(failure) = cluster.snapshot(node).await {
            if began.elapsed() > PATIENCE {
                return Err(failure);
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
        Ok(())
    });
    try_join_all(all).await.map(drop)
}

/// Reservations at a fixed rate while every node takes a snapshot, and before that.
async fn snapshot(cluster: &mut Holdfast, rows: u64, rate: f64) -> Result<Vec<Series>> {
    cluster.find_leader().await?;
    let load = OpenLoop::start(cluster, rows, rate).await?;
    let waited = waited_for_memory();
    let done = snapshot_under_load(cluster).await;
    let waited = waited_for_memory() - waited;
    let seen = load.end(cluster).await?;
    let [before, began, ended] = done?;
    Ok(vec![
        one("p99 without", "ms", seen.millis(before, began, 0.99)?),
        one("p99 during a snapshot", "ms", seen.millis(began, ended, 0.99)?),
        one("a snapshot takes", "ms", (ended - began).as_secs_f64() * 1000.0),
        // Three nodes with all they hold can be more than a machine has, which then stalls them.
        one("the machine was short of memory", "ms", waited),
    ])
}

/// When the load was normal, when snapshots began, and when the last was there.
async fn snapshot_under_load(cluster: &Holdfast) -> Result<[Instant; 3]> {
    tokio::time::sleep(WARM_UP).await;
    let before = Instant::now();
    tokio::time::sleep(BEFORE).await;
    let indexes = snapshot_indexes(cluster).await?;
    let began = Instant::now();
    for node in cluster.members() {
        let (http, url) = (cluster.http(), cluster.url(node, "/cluster/snapshot"));
        // One that takes longer than a request may is waited for below.
        tokio::spawn(async move {
            let _ = http.post(&url, &Value::Null).await;
        });
    }
    while snapshot_indexes(cluster).await?.iter().zip(&indexes).any(|(now, then)| now <= then) {
        if began.elapsed() > PATIENCE {
            return fail("a snapshot is not there");
        }
        tokio::time::sleep(LOOK_AGAIN).await;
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

/// What the leader's memory grows by, for each row, from `some` rows to `all`.
async fn memory_per_row(cluster: &mut Holdfast, some: u64, all: u64) -> Result<Series> {
    let resident = |cluster: &Holdfast| cluster.pid(cluster.leader).map(resident_bytes).during("a leader");
    // The caches of the log and the ledger are full by now, and what a row takes is seen by itself.
    let before = resident(cluster)?;
    cluster.grow(all).await?;
    let more = resident(cluster)?.saturating_sub(before);
    Ok(one("memory for a row", "bytes", more as f64 / (all - some) as f64))
}

/// What a leader's files take at a time.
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
        one(
            "disk for a reservation, leader",
            "bytes",
            self.disk.saturating_sub(before.disk) as f64 / reservations,
        )
    }
}
