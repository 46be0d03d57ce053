//! The p99 of single reservations on a real disk while Holdfast takes snapshots, against PostgreSQL and Valkey: at equal rates in an
//! open loop, and with each system saturated.

use std::cell::Cell;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use serde_json::Value;

use crate::failure::{During, Result};
use crate::holdfast::Holdfast;
use crate::http::Http;
use crate::open_loop::OpenLoop;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::postgres::Postgres;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, merge, print_sample, round_order, single_value};
use crate::valkey::Valkey;

const CONNECTIONS: u64 = 64;
const SYSTEMS: [&str; 3] = ["PostgreSQL", "Holdfast", "Valkey"];
/// The time between one round of snapshots and the next. By default, this load would cause one every few minutes.
const SNAPSHOT_PAUSE: Duration = Duration::from_secs(3);

struct Servers {
    postgres: Postgres,
    holdfast: Holdfast,
    valkey: Valkey,
    snapshots: Cell<u32>,
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let config = RunConfig { dir: config.disk_dir.clone(), ..config.clone() };
    config.prepare()?;
    let mut servers = Servers {
        holdfast: Holdfast::start(&config, 0, config.growth_rows).await?,
        postgres: Postgres::start(&config, ROWS).await?,
        valkey: Valkey::start(&config, ROWS, Duration::ZERO).await?,
        snapshots: Cell::new(0),
    };
    let mut all = Vec::new();
    for round in 0..config.rounds {
        let saturated = servers.round(round, None).await?;
        let rate = saturated.iter().map(|sample| sample.beside["perSecond"]).fold(f64::MAX, f64::min) / 2.0;
        let mut measured = Vec::new();
        for (load, samples) in
            [("equal rate", servers.round(round, Some(rate)).await?), ("saturated", saturated)]
        {
            for (system, sample) in SYSTEMS.iter().zip(samples) {
                let series = Series::new(format!("{system}, {load}, p99"), "ms");
                print_sample(round, &series, &sample);
                measured.push(Series { samples: vec![sample], ..series });
            }
        }
        measured.push(single_value("snapshots of each node", "", servers.snapshots.take().into()));
        merge(&mut all, measured);
    }
    let checks =
        vec![servers.holdfast.check().await?, servers.postgres.check()?, servers.valkey.check().await?];
    let mut figures = Figures::new(Part::DiskTail, all, checks);
    for (load, goal) in [("equal rate", Some(Goal::AtMost(1.0))), ("saturated", None)] {
        for other in ["PostgreSQL", "Valkey"] {
            figures.compare(&format!("Holdfast, {load}, p99"), &format!("{other}, {load}, p99"), goal);
        }
    }
    Ok(figures)
}

impl Servers {
    /// Measures each system at `rate`, or saturated.
    async fn round(&mut self, round: usize, rate: Option<f64>) -> Result<Vec<Sample>> {
        let mut samples = vec![Sample::of(0.0); SYSTEMS.len()];
        for system in round_order(round, SYSTEMS.len()) {
            // The previous system's writeback must not delay this one's fsyncs.
            rustix::fs::sync();
            let load = match system {
                0 => Sample::rate(&self.postgres.load_with_latencies(CONNECTIONS, rate).await?),
                1 => self.holdfast(rate).await?,
                _ => Sample::rate(&self.valkey.load_at(CONNECTIONS, rate).await?),
            };
            samples[system] = Sample::of(*load.beside.get("p99Ms").during("a p99")?);
            samples[system].note("p50Ms", load.beside.get("p50Ms").copied().unwrap_or_default());
            samples[system].note("perSecond", load.value);
        }
        Ok(samples)
    }

    async fn holdfast(&mut self, rate: Option<f64>) -> Result<Sample> {
        let holdfast = &mut self.holdfast;
        holdfast.find_leader().await?;
        let urls = Vec::from_iter(holdfast.members().map(|node| holdfast.url(node, "/cluster/snapshot")));
        let snapshots = keep_taking_snapshots(holdfast.http(), urls, &self.snapshots);
        let load = async {
            let Some(rate) = rate else { return reserve(holdfast, ROWS, CONNECTIONS).await };
            let (load, from) = (OpenLoop::start(holdfast, ROWS, rate).await?, Instant::now());
            tokio::time::sleep(Duration::from_secs(holdfast.seconds)).await;
            let (to, timeline) = (Instant::now(), load.end(holdfast).await?);
            let mut sample = Sample::of(rate);
            sample.note("p50Ms", timeline.millis(from, to, 0.5)?);
            sample.note("p99Ms", timeline.millis(from, to, 0.99)?);
            Ok(sample)
        };
        let sample = tokio::select! { sample = load => sample?, failed = snapshots => failed? };
        self.holdfast.await_snapshots().await?;
        Ok(sample)
    }
}

/// All three nodes take their snapshots at once, as they do by themselves. Returns only on a failure.
async fn keep_taking_snapshots(http: Http, urls: Vec<String>, taken: &Cell<u32>) -> Result<Sample> {
    loop {
        tokio::time::sleep(SNAPSHOT_PAUSE).await;
        let results = join_all(urls.iter().map(|url| http.post(url, &Value::Null))).await;
        results.into_iter().try_for_each(|result| result.map(drop))?;
        taken.set(taken.get() + 1);
    }
}
