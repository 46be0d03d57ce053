//! An open-loop load generator, which sends reservations on a fixed schedule regardless of earlier responses. Latency counts from each
//! request's scheduled start, which avoids coordinated omission.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use tokio::task::JoinSet;
use tokio::time::sleep_until;

use crate::endpoint::Endpoint;
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::peers::Session;
use crate::requester::Requester;
use crate::stats::quantile_millis;

/// More connections than are ever busy, so that no request waits for a free one.
const CONNECTIONS: usize = 256;
/// The failures tolerated per thousand reservations. Failed requests are cheaper than successful ones and would distort the result.
const FAILED_PERMILLE: u64 = 1;

/// A load that runs until [`Self::end`] is called.
pub struct OpenLoop {
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
    /// A channel grows without copying. Per-connection vectors would all reallocate at the same moment and stall the load for 20 ms or
    /// more.
    completed: mpsc::Receiver<Completion>,
}

struct Shared {
    endpoint: Endpoint,
    rows: u64,
    started: Instant,
    gap: Duration,
    next: AtomicU64,
    failed: AtomicU64,
    has_ended: AtomicBool,
}

/// An acknowledged reservation's scheduled start, and its latency from that time.
#[derive(Debug, Clone, Copy)]
struct Completion {
    due: Instant,
    latency: Duration,
}

/// All acknowledged reservations of one load.
#[derive(Debug)]
pub struct Timeline(Vec<Completion>);

impl OpenLoop {
    /// Starts sending `per_second` reservations per second to the leader.
    ///
    /// # Errors
    /// Fails if a connection cannot be opened.
    pub async fn start(holdfast: &Holdfast, rows: u64, per_second: f64) -> Result<Self> {
        let endpoint = holdfast.leader_endpoint()?;
        // Connect before the schedule starts, so that TLS handshakes do not count as latency.
        let streams = try_join_all((0..CONNECTIONS).map(|_| Requester::connect(&endpoint))).await?;
        let shared = Arc::new(Shared {
            endpoint,
            rows,
            started: Instant::now(),
            gap: Duration::from_secs_f64(1.0 / per_second.max(1.0)),
            next: AtomicU64::new(0),
            failed: AtomicU64::new(0),
            has_ended: AtomicBool::new(false),
        });
        let (mut tasks, (completions, completed)) = (JoinSet::new(), mpsc::channel());
        for stream in streams {
            tasks.spawn(shared.clone().connection(stream, completions.clone()));
        }
        Ok(Self { shared, tasks, completed })
    }

    /// Stops the load, and adds its reservations to the cluster's expected totals.
    ///
    /// # Errors
    /// Fails if too many reservations failed.
    pub async fn end(mut self, holdfast: &mut Holdfast) -> Result<Timeline> {
        self.shared.has_ended.store(true, Ordering::Relaxed);
        while let Some(ended) = self.tasks.join_next().await {
            ended.during("a connection")?;
        }
        let all: Vec<Completion> = self.completed.try_iter().collect();
        let failed = self.shared.failed.load(Ordering::Relaxed);
        holdfast.acknowledged += all.len() as u64;
        holdfast.unanswered += failed;
        if failed * 1000 > all.len() as u64 * FAILED_PERMILLE {
            return fail(format!("{failed} reservations failed and {} succeeded", all.len()));
        }
        Ok(Timeline(all))
    }
}

impl Shared {
    async fn connection(self: Arc<Self>, stream: Requester, completions: mpsc::Sender<Completion>) {
        let mut stream = Some(stream);
        loop {
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            let due = self.started + self.gap.mul_f64(number as f64);
            sleep_until(due.into()).await;
            if self.has_ended.load(Ordering::Relaxed) {
                return;
            }
            if self.reserve(&mut stream).await.is_ok() {
                // The receiver is gone if the run was cancelled.
                let _ = completions.send(Completion { due, latency: due.elapsed() });
            } else {
                stream = None;
                self.failed.fetch_add(1, Ordering::Relaxed);
            }
        }
    }

    async fn reserve(&self, stream: &mut Option<Requester>) -> Result<()> {
        let stream = match stream {
            Some(stream) => stream,
            none => none.insert(Requester::connect(&self.endpoint).await?),
        };
        stream.reserve(fastrand::u64(0..self.rows)).await
    }
}

impl Timeline {
    /// A latency quantile in milliseconds, over the reservations that were scheduled in `from..to`.
    ///
    /// # Errors
    /// Fails if there are none.
    pub fn millis(&self, from: Instant, to: Instant, quantile: f64) -> Result<f64> {
        let within = self.0.iter().filter(|completed| completed.due >= from && completed.due < to);
        let mut latencies: Vec<Duration> = within.map(|completed| completed.latency).collect();
        quantile_millis(&mut latencies, quantile).during("a reservation scheduled in the period")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_cover_only_requests_scheduled_in_the_period() {
        let start = Instant::now();
        let at = |millis| start + Duration::from_millis(millis);
        let completed = |due, latency| Completion { due: at(due), latency: Duration::from_millis(latency) };
        let mut all: Vec<Completion> = (0..100).map(|number| completed(number, number + 1)).collect();
        all.push(completed(1000, 5000));
        let timeline = Timeline(all);
        assert_eq!(timeline.millis(at(0), at(100), 0.99).unwrap(), 99.0);
        assert_eq!(timeline.millis(at(0), at(100), 0.5).unwrap(), 50.0);
        assert_eq!(timeline.millis(at(100), at(2000), 0.99).unwrap(), 5000.0);
        assert!(timeline.millis(at(100), at(200), 0.99).is_err());
    }
}
