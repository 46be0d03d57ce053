//! Background work on real files: it follows the ledger to keep what is derived from it current, and paces the writes of the ledger
//! and the archive. `open` starts it, and the simulator runs without it.

use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::time::sleep;

use crate::Replica;
use crate::host::disk::{Disk, PACED_WRITE_BYTES};

/// The pause of a follower that has caught up, and the least time over which the ledger's growth is measured.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(500);

/// The pause after a failure, which most likely lacked disk space.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// A ledger that gains more records a second has a burst, such as a launch. It is several times the peak trade of 1,000 stores.
const BURST_RECORDS_PER_SECOND: f64 = 20_000.0;

/// During a burst, a follower leaves the CPU to the requests until it is this many records behind. A reader that cannot wait
/// catches up over them in about a second.
const MAX_DEFERRED_RECORDS: u64 = 1 << 20;

/// How often to check how much the ledger and the archive have written.
const WRITE_BACK_INTERVAL: Duration = Duration::from_millis(100);

/// Something that is derived from the ledger in the background.
pub trait LedgerFollower: Send + Sync + 'static {
    /// The name of the derived data, for the log.
    const SUBJECT: &'static str;

    /// The number of records that it has yet to read. It may block.
    fn backlog(&self, replica: &Replica) -> u64;

    /// Does some milliseconds of work, and returns whether more is waiting. It may block.
    ///
    /// # Errors
    /// Returns the cause of a failure, after which it is called again.
    fn step(&self, replica: &Replica) -> Result<bool, String>;
}

impl Replica {
    /// Runs `follower` until this member stops. It takes at most half of one core.
    pub async fn follow_ledger<F: LedgerFollower>(self, follower: Arc<F>) {
        let (mut measured, mut is_burst) = ((Instant::now(), self.applied_seq()), false);
        let mut reported = None;
        while self.0.stop.reason().is_none() {
            if measured.0.elapsed() >= FOLLOW_INTERVAL {
                let (since, before) = std::mem::replace(&mut measured, (Instant::now(), self.applied_seq()));
                let records = measured.1.0.saturating_sub(before.0) as f64;
                is_burst = records > BURST_RECORDS_PER_SECOND * since.elapsed().as_secs_f64();
            }
            let (replica, follower, began) = (self.clone(), follower.clone(), Instant::now());
            let step = move || {
                let is_deferred = is_burst && follower.backlog(&replica) < MAX_DEFERRED_RECORDS;
                if is_deferred { Ok(false) } else { follower.step(&replica) }
            };
            let pause = match self.0.files.disk.run(step).await {
                Ok(true) => began.elapsed(),
                Ok(false) => FOLLOW_INTERVAL,
                Err(error) => {
                    if reported.as_ref() != Some(&error) {
                        tracing::warn!(%error, "cannot update {}; retrying", F::SUBJECT);
                    }
                    reported = Some(error);
                    RETRY_INTERVAL
                }
            };
            sleep(pause).await;
        }
    }

    fn served_seqs(&self) -> Range<u64> {
        self.ledger_start().0..self.applied_seq().next().0
    }

    /// Starts the ledger's indexer, with its files below `index_dir`, and the pacing of writes.
    pub(crate) fn start_upkeep(&self, index_dir: PathBuf) {
        let indexer = Indexer(index_dir);
        // Most searches read the newest span, which has no file yet. It takes some tens of milliseconds to build. If that fails, the
        // background task reports it.
        let _ = indexer.step(self);
        holdfast_task::spawn(self.clone().follow_ledger(Arc::new(indexer)));
        holdfast_task::spawn(self.clone().write_back());
    }

    /// Flushes the ledger and the archive every few megabytes. The log's fsync would wait for all of it if a snapshot did that at once.
    async fn write_back(self) {
        let node = &self.0;
        let sizes = || [node.state.ledger.size_bytes(), node.state.archive.size_bytes()];
        let mut flushed = sizes();
        while node.stop.reason().is_none() {
            sleep(WRITE_BACK_INTERVAL).await;
            let now = sizes();
            let written: u64 =
                now.iter().zip(flushed).map(|(now, flushed)| now.saturating_sub(flushed)).sum();
            if written < PACED_WRITE_BYTES as u64 || node.stop.reason().is_some() {
                // A trim makes them smaller.
                flushed = [0, 1].map(|log| flushed[log].min(now[log]));
                continue;
            }
            flushed = now;
            let state = node.state.clone();
            if let Err(error) = node.files.disk.run(move || state.flush()).await {
                node.stop.halt(error.to_string());
            }
        }
    }
}

struct Indexer(PathBuf);

impl Indexer {
    fn attach(&self, replica: &Replica) -> std::io::Result<()> {
        replica.epoch().map_or(Ok(()), |epoch| replica.0.state.index.attach(&self.0, &epoch))
    }
}

impl LedgerFollower for Indexer {
    const SUBJECT: &'static str = "the ledger's index";

    fn backlog(&self, replica: &Replica) -> u64 {
        replica.0.state.index.backlog(&replica.served_seqs())
    }

    fn step(&self, replica: &Replica) -> Result<bool, String> {
        let state = &replica.0.state;
        let built =
            self.attach(replica).and_then(|()| state.index.build_next(&state.ledger, &replica.served_seqs()));
        built.map_err(|error| format!("{}: {error}", self.0.display()))
    }
}
