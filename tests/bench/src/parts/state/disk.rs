//! The leader's disk usage per reservation, over a run that spans several snapshots and log compactions.

use std::time::{Duration, Instant};

use holdfast_kit::resident_bytes;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::room::{RunConfig, bytes_under};
use crate::rounds::{Sample, Series, print_sample};

const CONNECTIONS: u64 = 256;
/// The snapshots needed to reach a steady state, given that the log is retained back to the older of the last two.
const SNAPSHOTS: usize = 4;
const QUICK_SNAPSHOTS: usize = 1;
/// Reservations between two requested snapshots. An automatic snapshot waits for the log to outgrow the previous one, which takes
/// minutes.
const SNAPSHOT_INTERVAL: u64 = 200_000;
const QUICK_SNAPSHOT_INTERVAL: u64 = 50_000;
/// The benchmark fails if the snapshots are not complete within this time.
const TIMEOUT: Duration = Duration::from_secs(300);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let (wanted, every) = if config.is_quick {
        (QUICK_SNAPSHOTS, QUICK_SNAPSHOT_INTERVAL)
    } else {
        (SNAPSHOTS, SNAPSHOT_INTERVAL)
    };
    let mut next = every;
    let names = ["all files", "the ledger", "snapshots and the log", "memory"];
    let mut series = names.map(|name| Series::new(format!("{name}, for a reservation"), "bytes"));
    let (began, mut snapshots, mut step) = (Instant::now(), 0, 0);
    let mut last = Usage::at(&holdfast).await?;
    while snapshots < wanted {
        if began.elapsed() > TIMEOUT {
            return fail(format!("only {snapshots} snapshots were taken in {} s", TIMEOUT.as_secs()));
        }
        reserve(&mut holdfast, ROWS, CONNECTIONS).await?;
        holdfast.find_leader().await?;
        if holdfast.acknowledged >= next {
            next += every;
            holdfast.snapshot(holdfast.leader).await?;
        }
        let usage = Usage::at(&holdfast).await?;
        snapshots += usize::from(usage.snapshot != last.snapshot);
        last = usage;
        let each = |bytes: u64| bytes as f64 / holdfast.acknowledged as f64;
        let sizes = [last.files, last.ledger, last.files.saturating_sub(last.ledger), last.memory];
        for (series, bytes) in series.iter_mut().zip(sizes) {
            let sample = Sample::of(each(bytes));
            print_sample(step, series, &sample);
            series.samples.push(sample);
        }
        step += 1;
    }
    // Only the second half of the samples is used, because the log is not compacted early in the run.
    for series in &mut series {
        let half = series.samples.len() / 2;
        series.samples.drain(..half);
    }
    let run = format!(
        "{} reservations in {:.0} s, {snapshots} snapshots, {} bytes at the end",
        holdfast.acknowledged,
        began.elapsed().as_secs_f64(),
        last.files
    );
    let mut figures = Figures::new(Part::Disk, series.into(), vec![run, holdfast.check().await?]);
    figures.set_goal("all files, for a reservation", Goal::AtMost(300.0));
    Ok(figures)
}

/// The leader's snapshot index, disk usage and memory at one point in time.
struct Usage {
    snapshot: u64,
    files: u64,
    ledger: u64,
    memory: u64,
}

impl Usage {
    async fn at(holdfast: &Holdfast) -> Result<Self> {
        let snapshot = holdfast.status(holdfast.leader).await?["snapshotIndex"].as_u64().unwrap_or(0);
        let dir = holdfast.node_dir(holdfast.leader);
        let memory = holdfast.pid(holdfast.leader).map(resident_bytes).during("a leader")?;
        Ok(Self { snapshot, files: bytes_under(&dir)?, ledger: bytes_under(&dir.join("ledger"))?, memory })
    }
}
