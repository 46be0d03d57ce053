//! Measures how long an fsync in the data directory takes. A second in which the log has completed none gets a probe instead, so an
//! idle node and a stalled disk are measured too.

use std::collections::VecDeque;
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_metrics::Histogram;
use parking_lot::Mutex;

use super::CHECK_INTERVAL;
use crate::blocking::blocking;

const PROBE_FILE: &str = "fsync-probe";

/// The latency is the median of this many seconds, so one burst of other writes does not change it.
const KEPT_SAMPLES: usize = 5;

#[derive(Default)]
pub struct FsyncLatency {
    samples: Mutex<VecDeque<Duration>>,
    probing_since: Mutex<Option<Instant>>,
}

impl FsyncLatency {
    /// The latency that most of the last seconds have reached.
    pub fn median(&self) -> Option<Duration> {
        let mut samples = Vec::from(self.samples.lock().clone());
        samples.sort_unstable();
        samples.into_iter().nth_back(KEPT_SAMPLES / 2)
    }

    /// For how long a probe has been in flight.
    pub fn pending(&self) -> Option<Duration> {
        self.probing_since.lock().map(|since| since.elapsed())
    }

    /// Samples the latency forever. `syncs` has the log's fsyncs.
    pub async fn measure(&self, syncs: &Histogram, dir: &Path) {
        loop {
            let count_before = syncs.count();
            let nanos_before = syncs.sum();
            tokio::time::sleep(CHECK_INTERVAL).await;
            match (syncs.sum() - nanos_before).checked_div(syncs.count() - count_before) {
                Some(mean_nanos) => self.record(Duration::from_nanos(mean_nanos)),
                None => self.probe(dir).await,
            }
        }
    }

    async fn probe(&self, dir: &Path) {
        let path = dir.join(PROBE_FILE);
        *self.probing_since.lock() = Some(Instant::now());
        // A disk error stops the node at the log's next write.
        if let Ok(Ok(took)) = blocking(move || timed_fsync(&path)).await {
            self.record(took);
        }
        *self.probing_since.lock() = None;
    }

    fn record(&self, sample: Duration) {
        let mut samples = self.samples.lock();
        samples.push_front(sample);
        samples.truncate(KEPT_SAMPLES);
    }
}

fn timed_fsync(path: &Path) -> io::Result<Duration> {
    let mut file = OpenOptions::new().write(true).create(true).truncate(false).open(path)?;
    file.write_all(b"\n")?;
    let began = Instant::now();
    file.sync_data()?;
    Ok(began.elapsed())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_slow_seconds_of_five_raise_the_latency_and_two_do_not() {
        let latency = FsyncLatency::default();
        let medians = [900, 900, 1, 1, 50, 1].map(|ms| {
            latency.record(Duration::from_millis(ms));
            latency.median().map(|median| median.as_millis())
        });
        assert_eq!(medians, [None, None, Some(1), Some(1), Some(50), Some(1)]);
    }
}
