//! A node with many rows: what a row and an unchanged row of the nightly file cost, against `--baseline-node`; a start after a clean
//! stop; and a snapshot under load.

use std::path::Path;
use std::time::{Duration, SystemTime};

use holdfast_kit::{Process, resident_bytes};
use serde_json::Value;

use super::shop::{Shop, Trade};
use super::{mebibytes, record, timed};
use crate::failure::{During, Result};
use crate::http::Http;
use crate::parts::agent::until_idle;
use crate::parts::state::single_node::SingleNode;
use crate::parts::{Figures, Goal};
use crate::process::cpu_micros;
use crate::room::RunConfig;

const ITEMS: usize = 10_000;
/// The stores are added in two halves of this size. The first fills the caches, so that the second shows what a row costs.
const HALF_STORES: usize = 100;
const TRADE: Trade = Trade { sales: 3000, orders: 0, counts: 25, hours: 0 };
/// The `TimeoutStopSec` of the systemd unit.
const STOP_LIMIT_MS: f64 = 20_000.0;

const ROW: &str = "memory for a row";
const LEDGER: &str = "ledger for an unchanged row";
const LOG: &str = "log for an unchanged row";
const CPU: &str = "node CPU for an unchanged row";
const RECORDS: &str = "records to devices for an unchanged row";
const STOP: &str = "clean stop";
const START: &str = "start after a clean stop";
const LOAD: &str = "start from a snapshot";
const SNAPSHOT: &str = "snapshot under load";
const SNAPSHOT_CPU: &str = "CPU time of a snapshot";
const DURING: &str = "memory during a snapshot";
const BEFORE: &str = "memory before a snapshot";

pub async fn measure(config: &RunConfig, figures: &mut Figures) -> Result<()> {
    if let Some(baseline) = &config.baseline_node {
        let (_shop, mut process) = rows(config, baseline, ", baseline", figures).await?;
        process.blocking_kill().during("kill")?;
    }
    let (mut shop, process) = rows(config, &config.node, "", figures).await?;
    let mut process = restarts(&mut shop, process, figures).await?;
    for _ in 0..config.rounds.min(3) {
        snapshot(&mut shop, process.pid(), figures).await?;
    }
    process.blocking_kill().during("kill")?;
    for (name, most) in [(LEDGER, 0.05), (LOG, 0.2), (CPU, 0.3), (ROW, 0.7)]
        .into_iter()
        .filter(|_| config.baseline_node.is_some())
    {
        figures.compare(name, &format!("{name}, baseline"), Some(Goal::AtMost(most)));
    }
    figures.set_goal(RECORDS, Goal::AtMost(0.0));
    figures.compare(START, LOAD, Some(Goal::AtMost(1.5)));
    figures.set_goal(STOP, Goal::AlwaysAtMost(STOP_LIMIT_MS));
    figures.compare(SNAPSHOT, SNAPSHOT_CPU, Some(Goal::AtMost(5.0)));
    figures.compare(DURING, BEFORE, Some(Goal::AtMost(1.25)));
    Ok(())
}

async fn rows<'a>(
    config: &'a RunConfig,
    program: &'a Path,
    suffix: &str,
    figures: &mut Figures,
) -> Result<(Shop<'a>, Process)> {
    let mut node = SingleNode::new(config, 4, program, 0)?;
    // No snapshot purges the log while its growth is measured.
    node.settings = &["--snapshot-min-log-mib", "100000"];
    let (process, mut shop) = (node.start().await?, Shop::new(node, ITEMS));
    let mut resident = [0; 2];
    for bytes in &mut resident {
        let stores = shop.add_stores(if config.is_quick { HALF_STORES / 20 } else { HALF_STORES });
        shop.import(stores.clone(), 0).await?;
        shop.trade(stores.clone(), TRADE, SystemTime::now().into()).await?;
        shop.import(stores, 5).await?;
        until_idle(&[process.pid()]).await;
        *bytes = resident_bytes(process.pid());
    }
    let rows = shop.rows() as f64;
    record(
        figures,
        &format!("{ROW}{suffix}"),
        "bytes",
        (resident[1] as f64 - resident[0] as f64) / (rows / 2.0),
    );
    let before = costs(&shop, &process).await?;
    let ran = shop.import(shop.stores(), 0).await?;
    until_idle(&[process.pid()]).await;
    let grown = costs(&shop, &process).await?.into_iter().zip(before).map(|(after, before)| after - before);
    for ((name, unit), grown) in
        [(LEDGER, "bytes"), (LOG, "bytes"), (CPU, "µs"), (RECORDS, "")].into_iter().zip(grown)
    {
        record(figures, &format!("{name}{suffix}"), unit, grown / rows);
    }
    record(figures, &format!("import of an unchanged file{suffix}"), "/s", rows / ran.millis * 1000.0);
    figures.checks.push(shop.check().await? + suffix);
    Ok((shop, process))
}

/// The sizes of the ledger and the log, the node's CPU time in microseconds, and the last sequence number.
async fn costs(shop: &Shop<'_>, process: &Process) -> Result<[f64; 4]> {
    let (http, url) = (Http::new(None)?, shop.url("/metrics"));
    let metrics =
        http.request(reqwest::Method::GET, &url).send().await.during(&url)?.text().await.during(&url)?;
    let gauge = |name: &str| {
        metrics.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).during(name)
    };
    let seq = http.get(&shop.url("/cluster")).await?["appliedSeq"].as_f64().during("a sequence number")?;
    Ok([
        gauge("holdfast_ledger_size_bytes")?,
        gauge("holdfast_log_size_bytes")?,
        cpu_micros(process.pid()) as f64,
        seq,
    ])
}

async fn restarts(shop: &mut Shop<'_>, mut process: Process, figures: &mut Figures) -> Result<Process> {
    for _ in 0..3 {
        shop.trade(shop.stores(), Trade { sales: 1000, ..TRADE }, SystemTime::now().into()).await?;
        let stop = async { tokio::task::spawn_blocking(move || drop(process)).await.during("stop") };
        record(figures, STOP, "ms", timed(stop).await?.1);
        let (mut restarted, millis) = timed(shop.node.start()).await?;
        record(figures, START, "ms", millis);
        take_snapshot(shop).await?;
        restarted.blocking_kill().during("kill")?;
        let (loaded, millis) = timed(shop.node.start()).await?;
        record(figures, LOAD, "ms", millis);
        process = loaded;
    }
    Ok(process)
}

async fn take_snapshot(shop: &Shop<'_>) -> Result<()> {
    Http::new(None)?.post(&shop.url("/cluster/snapshot"), &Value::Null).await.map(drop)
}

/// The load is as many sales of random rows as the node takes.
async fn snapshot(shop: &mut Shop<'_>, pid: u32, figures: &mut Figures) -> Result<()> {
    let (stores, load) = (shop.stores(), Trade { sales: 2000, counts: 0, ..TRADE });
    shop.trade(stores.clone(), load, SystemTime::now().into()).await?;
    until_idle(&[pid]).await;
    let (before, cpu) = (resident_bytes(pid), cpu_micros(pid));
    take_snapshot(shop).await?;
    record(figures, SNAPSHOT_CPU, "ms", (cpu_micros(pid) - cpu) as f64 / 1000.0);
    let (http, url, mut peak) = (Http::new(None)?, shop.url("/cluster/snapshot"), before);
    let snapshot = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        timed(http.post(&url, &Value::Null)).await
    };
    let watch_memory = async {
        loop {
            peak = peak.max(resident_bytes(pid));
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let sell = async {
        loop {
            shop.trade(stores.clone(), load, SystemTime::now().into()).await?;
        }
    };
    let (_, millis) = tokio::select! {
        taken = snapshot => taken?,
        failed = sell => return failed,
        never = watch_memory => never,
    };
    record(figures, SNAPSHOT, "ms", millis);
    record(figures, BEFORE, "MiB", mebibytes(before));
    record(figures, DURING, "MiB", mebibytes(peak));
    Ok(())
}
