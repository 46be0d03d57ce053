//! Background work on real files: the ledger's follower, and the pacing of the ledger's and the archive's writes. The simulator runs
//! without it.
//!
//! The follower decodes each record once, for both the node's summaries and the ledger's index. It yields to requests by sleeping
//! between short slices of work. A low scheduling priority would not do: it takes locks that `apply` and readers need, and they
//! would wait while it is starved.

use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use holdfast_model::Record;
use tokio::time::sleep;

use crate::Replica;
use crate::host::disk::{Disk, PACED_WRITE_BYTES};
use crate::storage::LEDGER_INDEX_DIR;
use crate::storage::ledger::index::{SLICE_RECORDS, SPAN_RECORDS};

/// The pause of a follower that has caught up, and the longest between two slices.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(500);

/// The pause after a failure, which most likely lacked disk space.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// The follower's least share of a core. It is several times what the peak trade of 1,000 stores needs.
const MIN_CPU_SHARE: f64 = 0.05;

/// The follower's share of a core grows with its backlog, and is the whole core at this many records. A short burst therefore keeps
/// the CPU, a long one leaves a bounded backlog, and the work never starts all at once.
const MAX_BACKLOG_RECORDS: u64 = 1 << 21;

/// How often to check how much the ledger and the archive have written.
const WRITE_BACK_INTERVAL: Duration = Duration::from_millis(100);

/// The pause after a slice of work that took `worked`.
fn pause_after(worked: Duration, backlog: u64) -> Duration {
    let share = (backlog as f64 / MAX_BACKLOG_RECORDS as f64).clamp(MIN_CPU_SHARE, 1.0);
    worked.mul_f64(1.0 / share - 1.0).min(FOLLOW_INTERVAL)
}

/// The time and the cause of a job's last failure.
#[derive(Default)]
struct Backoff(Option<(Instant, String)>);

impl Backoff {
    /// Runs `job` unless it has failed lately.
    fn run<T, E: ToString>(&mut self, subject: &str, job: impl FnOnce() -> Result<T, E>) -> Option<T> {
        if self.0.as_ref().is_some_and(|(failed_at, _)| failed_at.elapsed() < RETRY_INTERVAL) {
            return None;
        }
        let report = |error: E| {
            let error = error.to_string();
            if self.0.replace((Instant::now(), error.clone())).is_none_or(|(_, last)| last != error) {
                tracing::warn!(%error, "cannot update {subject}; retrying");
            }
        };
        job().map_err(report).ok()
    }
}

struct Follower<S> {
    replica: Replica,
    index_dir: PathBuf,
    summarise: S,
    summary_backoff: Backoff,
    index_backoff: Backoff,
}

impl<S: FnMut(&Replica) -> io::Result<Vec<Record>>> Follower<S> {
    /// Follows for up to one span, and then gives the index a turn. Returns whether more work is waiting.
    fn round(&mut self) -> bool {
        let (replica, state) = (&self.replica, &self.replica.0.state);
        let mut seqs = replica.served_seqs();
        let mut slice_began = Instant::now();
        let mut pause = |backlog| {
            if replica.is_following() {
                std::thread::sleep(pause_after(slice_began.elapsed(), backlog));
            }
            slice_began = Instant::now();
        };
        let index_backlog = state.index.backlog(&seqs);
        let mut backlog = 0;
        for _ in 0..SPAN_RECORDS / SLICE_RECORDS {
            let read = self.summary_backoff.run("the summaries of the ledger", || (self.summarise)(replica));
            let records = read.unwrap_or_default();
            state.index.add(&records);
            backlog = records.last().map_or(0, |last| seqs.end.saturating_sub(last.seq().next().0));
            drop(records);
            pause(backlog.max(index_backlog));
            if backlog == 0 || !replica.is_following() {
                break;
            }
        }
        seqs.start = replica.ledger_start().0;
        // The index waits for the summaries, unless they are being rebuilt: most searches need the newest records.
        if backlog < 2 * MAX_BACKLOG_RECORDS {
            seqs.end -= backlog;
        }
        let mut build = || replica.build_index(&self.index_dir, &seqs, || pause(backlog.max(index_backlog)));
        // The newest span usually takes the first turn.
        let has_more = self.index_backoff.run("the ledger's index", || io::Result::Ok(build()? && build()?));
        backlog > 0 || has_more == Some(true)
    }
}

impl Replica {
    /// Starts the ledger's follower, with the index below `data_dir`. `summarise` adds its next applied records, at most
    /// [`SLICE_RECORDS`], to the node's summaries and returns them. It may block.
    pub fn follow_ledger(
        &self,
        data_dir: &Path,
        summarise: impl FnMut(&Self) -> io::Result<Vec<Record>> + Send + 'static,
    ) {
        let (replica, index_dir) = (self.clone(), data_dir.join(LEDGER_INDEX_DIR));
        // Most searches read the newest span, which has no file yet. It takes some tens of milliseconds to build. If that fails, the
        // follower reports it.
        let _ = self.build_index(&index_dir, &self.served_seqs(), || {});
        let (summary_backoff, index_backoff) = Default::default();
        let mut follower = Follower { replica, index_dir, summarise, summary_backoff, index_backoff };
        holdfast_task::spawn(async move {
            let disk = follower.replica.0.files.disk.clone();
            while follower.replica.is_following() {
                let has_more;
                (has_more, follower) = disk.run(move || (follower.round(), follower)).await;
                if !has_more {
                    sleep(FOLLOW_INTERVAL).await;
                }
            }
        });
    }

    /// Makes the retention call `prepare` before it trims the records before a `Seq`, and put the trim off unless that returns true.
    pub fn before_trim<F: Future<Output = bool> + Send + 'static>(
        &self,
        prepare: impl Fn(holdfast_model::Seq) -> F + Send + Sync + 'static,
    ) {
        self.0.before_trim.get_or_init(|| Box::new(move |before| Box::pin(prepare(before))));
    }

    fn is_following(&self) -> bool {
        self.0.stop.reason().is_none() && !self.0.state.is_shutting_down.load(Ordering::Relaxed)
    }

    fn served_seqs(&self) -> Range<u64> {
        self.ledger_start().0..self.applied_seq().next().0
    }

    fn build_index(&self, dir: &Path, seqs: &Range<u64>, pause: impl FnMut()) -> io::Result<bool> {
        let state = &self.0.state;
        let attached = self.epoch().map_or(Ok(()), |epoch| state.index.attach(dir, &epoch));
        let built = attached.and_then(|()| state.index.build_next(&state.ledger, seqs, pause));
        built.map_err(|error| io::Error::other(format!("{}: {error}", dir.display())))
    }

    /// Flushes the ledger and the archive every few megabytes. The log's fsync would wait for all of it if a snapshot did that at once.
    pub(crate) async fn write_back(self) {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_followers_pauses_shrink_to_nothing_as_its_backlog_grows() {
        let backlogs = [0, MAX_BACKLOG_RECORDS / 4, MAX_BACKLOG_RECORDS, u64::MAX];
        let pauses = backlogs.map(|backlog| pause_after(Duration::from_millis(1), backlog).as_millis());
        assert_eq!(pauses, [19, 3, 0, 0]);
        assert_eq!(pause_after(Duration::from_secs(5), 0), FOLLOW_INTERVAL);
    }
}
