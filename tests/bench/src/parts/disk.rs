//! Bytes on the leader's disk for each single reservation in the long run: snapshots are taken and the log is cut several
//! times meanwhile.

use std::time::{Duration, Instant};

use super::peers::{ROWS, reserve};
use super::{Figures, Goal, Part};
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::process::resident_bytes;
use crate::room::{Room, bytes_under};
use crate::rounds::{Sample, Series, tell};

const CONNECTIONS: u64 = 256;
/// Snapshots until it is a long run: the log reaches back to the older of two.
const SNAPSHOTS: usize = 4;
const QUICK_SNAPSHOTS: usize = 1;
/// A snapshot is asked for after so many reservations. One comes by itself when the log has outgrown the last, which takes
/// minutes.
const EVERY: u64 = 200_000;
const QUICK_EVERY: u64 = 50_000;
/// A machine that has not come so far by then has no figures.
const AT_MOST: Duration = Duration::from_secs(300);

/// Measures it.
pub async fn measure(room: &Room) -> Result<Figures> {
    let mut holdfast = Holdfast::start(room, 0, ROWS).await?;
    let (wanted, every) = if room.is_quick { (QUICK_SNAPSHOTS, QUICK_EVERY) } else { (SNAPSHOTS, EVERY) };
    let mut next = every;
    let names = ["all files", "the ledger", "snapshots and the log", "memory"];
    let mut series = names.map(|name| Series::new(format!("{name}, for a reservation"), "bytes"));
    let (began, mut snapshots, mut step) = (Instant::now(), 0, 0);
    let mut last = Look::at(&holdfast).await?;
    while snapshots < wanted {
        if began.elapsed() > AT_MOST {
            return fail(format!("only {snapshots} snapshots were taken in {} s", AT_MOST.as_secs()));
        }
        reserve(&mut holdfast, ROWS, CONNECTIONS).await?;
        holdfast.find_leader().await?;
        if holdfast.acknowledged >= next {
            next += every;
            holdfast.snapshot(holdfast.leader).await?;
        }
        let look = Look::at(&holdfast).await?;
        snapshots += usize::from(look.snapshot != last.snapshot);
        last = look;
        let each = |bytes: u64| bytes as f64 / holdfast.acknowledged as f64;
        let seen = [last.files, last.ledger, last.files.saturating_sub(last.ledger), last.memory];
        for (series, bytes) in series.iter_mut().zip(seen) {
            let sample = Sample::of(each(bytes));
            tell(step, series, &sample);
            series.samples.push(sample);
        }
        step += 1;
    }
    // What counts is the second half: at the beginning the log was never cut.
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
    figures.hold("all files, for a reservation", Goal::AtMost(300.0));
    Ok(figures)
}

/// What the leader takes at a time.
struct Look {
    snapshot: u64,
    files: u64,
    ledger: u64,
    memory: u64,
}

impl Look {
    async fn at(holdfast: &Holdfast) -> Result<Self> {
        let snapshot = holdfast.status(holdfast.leader).await?["snapshotIndex"].as_u64().unwrap_or(0);
        let dir = holdfast.node_dir(holdfast.leader);
        let memory = holdfast.pid(holdfast.leader).map(resident_bytes).during("a leader")?;
        Ok(Self { snapshot, files: bytes_under(&dir)?, ledger: bytes_under(&dir.join("ledger"))?, memory })
    }
}
