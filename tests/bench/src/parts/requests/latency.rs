//! Reservation latency on one connection, and in an open loop at half the maximum rate.

use std::time::{Duration, Instant};

use futures_util::FutureExt;

use crate::failure::Result;
use crate::open_loop::OpenLoop;
use crate::parts::peers::{Peers, ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, alternate};

/// The start of the open loop is excluded, because the nodes are still accepting hundreds of connections.
const WARM_UP: Duration = Duration::from_secs(1);
/// How long the open loop is measured.
const MEASURED: Duration = Duration::from_secs(3);

/// Turns a rate sample into one whose value is the given latency quantile.
fn latency(quantile: &str, sample: Sample) -> Sample {
    let value = sample.beside.get(quantile).copied().unwrap_or_default();
    let mut latency = Sample { value, ..sample.clone() };
    latency.note("perSecond", sample.value);
    latency
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut peers = Peers::start(config).await?;
    let cases = [
        Case::millis("Holdfast, one connection, p50", |peers: &mut Peers| {
            async move { Ok(latency("p50Ms", reserve(&mut peers.holdfast, ROWS, 1).await?)) }.boxed_local()
        }),
        Case::millis("etcd put, one connection, p50", |peers: &mut Peers| {
            async move { Ok(latency("p50Ms", Sample::rate(&peers.etcd.load("put", 1).await?))) }.boxed_local()
        }),
        Case::millis("etcd swap, one connection, p50", |peers: &mut Peers| {
            async move { Ok(latency("p50Ms", Sample::rate(&peers.etcd.load("swap", 1).await?))) }
                .boxed_local()
        }),
        Case::millis("PostgreSQL, one client, mean", |peers: &mut Peers| {
            async move { Ok(latency("p50Ms", Sample::rate(&peers.postgres.load("spread", 1).await?))) }
                .boxed_local()
        }),
        Case::millis("Holdfast, half load, p99", |peers: &mut Peers| half_load(peers).boxed_local()),
    ];
    let mut series = alternate(config.rounds, &mut peers, &cases).await?;
    series.push(median_of(&series[4]));
    let mut figures = Figures::new(Part::Latency, series, peers.check().await?);
    let one = "Holdfast, one connection, p50";
    figures.compare(one, "etcd put, one connection, p50", Some(Goal::AtMost(1.0)));
    figures.compare(one, "etcd swap, one connection, p50", None);
    figures.compare(one, "PostgreSQL, one client, mean", None);
    figures.set_goal("Holdfast, half load, p99", Goal::AtMost(5.0));
    Ok(figures)
}

/// Measures open-loop latency at half the rate that a closed loop reaches immediately before.
async fn half_load(peers: &mut Peers) -> Result<Sample> {
    let holdfast = &mut peers.holdfast;
    let rate = reserve(holdfast, ROWS, 64).await?.value / 2.0;
    let load = OpenLoop::start(holdfast, ROWS, rate).await?;
    tokio::time::sleep(WARM_UP).await;
    let from = Instant::now();
    tokio::time::sleep(MEASURED).await;
    let to = Instant::now();
    let timeline = load.end(holdfast).await?;
    let mut sample = Sample::of(timeline.millis(from, to, 0.99)?);
    sample.note("p50Ms", timeline.millis(from, to, 0.5)?);
    sample.note("perSecond", rate);
    Ok(sample)
}

/// Extracts the p50 values that are attached to a series of p99 samples.
fn median_of(tail: &Series) -> Series {
    let median = |sample: &Sample| Sample::of(sample.beside.get("p50Ms").copied().unwrap_or_default());
    Series {
        samples: tail.samples.iter().map(median).collect(),
        ..Series::new("Holdfast, half load, p50", "ms")
    }
}
