//! Tracks the availability probes' progress, which decides when a fault is injected and healed. The checkers use only the history.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::history::{Event, History, IsolatedFault, Probe};

/// The longest that a fault stays active while waiting for the probes to recover. It exceeds the outage bounds, so a probe that
/// recovers only when the fault is healed is reported.
pub const MAX_WAIT: Duration = Duration::from_secs(12);

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The latest progress of each probe.
pub struct Progress {
    history: Arc<History>,
    /// For each probe, when its latest successful operation started.
    started: [AtomicU64; Probe::ALL.len()],
    /// The highest sequence number that a node reported when it acknowledged a write.
    cluster_seq: AtomicU64,
    /// The highest sequence number that the sync service reported.
    view_seq: AtomicU64,
}

impl Progress {
    pub(super) fn new(history: Arc<History>) -> Self {
        let started = Probe::ALL.map(|_| AtomicU64::new(0));
        Self { history, started, cluster_seq: AtomicU64::new(0), view_seq: AtomicU64::new(0) }
    }

    pub(super) fn note_success(&self, probe: Probe, started: u64) {
        self.started[probe as usize].fetch_max(started, Ordering::SeqCst);
    }

    pub(super) fn note_cluster_seq(&self, seq: u64) {
        self.cluster_seq.fetch_max(seq, Ordering::SeqCst);
    }

    pub(super) fn note_view_seq(&self, seq: u64, requested: u64) {
        if self.view_seq.fetch_max(seq, Ordering::SeqCst) < seq {
            self.note_success(Probe::SyncState, requested);
        }
    }

    /// Waits until every probe has completed an operation that started after this call. Returns those that have not within
    /// `time_limit`.
    pub async fn await_all(&self, time_limit: Duration) -> Vec<Probe> {
        let (since, deadline) = (self.history.now(), Instant::now() + time_limit);
        loop {
            let is_stuck = |probe: &Probe| self.started[*probe as usize].load(Ordering::SeqCst) <= since;
            let stuck: Vec<Probe> = Probe::ALL.into_iter().filter(is_stuck).collect();
            if stuck.is_empty() || Instant::now() >= deadline {
                return stuck;
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until every probe has recovered from the fault injected at `from`, or for [`MAX_WAIT`], and records that period for
    /// the outage checker. The caller heals the fault only afterwards, so clients cannot recover by waiting for the node.
    pub async fn observe(&self, fault: String, from: u64) {
        let deadline = Instant::now() + MAX_WAIT;
        self.await_all(MAX_WAIT).await;
        // This sequence number was committed after the fault began, so the sync service can reach it only through a healthy node.
        let committed = self.cluster_seq.load(Ordering::SeqCst);
        while self.view_seq.load(Ordering::SeqCst) < committed && Instant::now() < deadline {
            sleep(POLL_INTERVAL).await;
        }
        self.history.write(&Event::IsolatedFault(IsolatedFault { fault, from, until: self.history.now() }));
    }
}
