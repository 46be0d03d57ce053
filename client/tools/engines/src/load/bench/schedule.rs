//! Schedules the benchmark's requests and records their latencies. An open loop starts requests at a fixed rate; in a closed loop,
//! each connection sends its next request when the previous response arrives.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use hdrhistogram::Histogram;
use tokio::time::{Instant, sleep, sleep_until};

use crate::output::tables::{histogram, record};

/// How long a connection pauses after a failure. Without a leader, requests fail immediately, and a tight loop would take CPU
/// away from the nodes that are holding the election.
const FAILURE_BACKOFF: Duration = Duration::from_millis(1);

/// Generates and sends the requests of one benchmark connection.
pub trait Requests: Send {
    /// Sends one request and waits for the response. The error is the reason for the failure.
    fn send(&mut self) -> impl Future<Output = Result<(), String>> + Send;
}

/// The timing of a run, shared by all its connections.
pub struct LoadSchedule {
    started: Instant,
    end: Instant,
    /// Requests per second for an open loop, or `None` for a closed loop.
    rate: Option<f64>,
    next: AtomicU64,
}

/// The latencies and failures that one or more connections recorded.
pub struct Measurements {
    /// The latencies of successful requests, in microseconds.
    pub micros: Histogram<u64>,
    /// The number of failed requests, by reason.
    pub failed: BTreeMap<String, u64>,
}

impl LoadSchedule {
    /// Starts the clock of a run.
    pub fn new(rate: Option<f64>, lasts: Duration) -> Self {
        let started = Instant::now();
        Self { started, end: started + lasts, rate, next: AtomicU64::new(0) }
    }

    /// Returns the time since the run started.
    pub fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    /// Returns the start time of the next request, or `None` if the run is over. In an open loop the start times are fixed,
    /// regardless of how long earlier requests took.
    fn next(&self) -> Option<Instant> {
        let due = match self.rate {
            None => Instant::now(),
            Some(rate) => {
                let number = self.next.fetch_add(1, Ordering::Relaxed);
                self.started + Duration::from_secs_f64(number as f64 / rate)
            }
        };
        (due < self.end && Instant::now() < self.end).then_some(due)
    }

    /// Sends requests sequentially until the run is over. Latency is measured from the scheduled start, so it includes the time
    /// spent waiting behind slow requests. This avoids coordinated omission.
    pub async fn connection(self: Arc<Self>, mut requests: impl Requests) -> Measurements {
        let mut seen = Measurements::default();
        while let Some(due) = self.next() {
            // A sleep can take up to a millisecond even if its deadline has passed.
            if due > Instant::now() {
                sleep_until(due).await;
            }
            match requests.send().await {
                Ok(()) => record(&mut seen.micros, due.elapsed()),
                Err(why) => {
                    *seen.failed.entry(why).or_default() += 1;
                    sleep(FAILURE_BACKOFF).await;
                }
            }
        }
        seen
    }
}

impl Default for Measurements {
    fn default() -> Self {
        Self { micros: histogram(), failed: BTreeMap::new() }
    }
}

impl Measurements {
    /// Merges in the measurements of another connection.
    pub fn add(&mut self, other: Self) {
        self.micros.add(other.micros).expect("histograms of one kind add up");
        for (why, count) in other.failed {
            *self.failed.entry(why).or_default() += count;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::tables::millis;

    /// A server that responds in a millisecond, except that it stalls on its tenth request. If `stall` is zero, every request
    /// fails.
    struct Server {
        served: u32,
        stall: Duration,
    }

    impl Requests for Server {
        async fn send(&mut self) -> Result<(), String> {
            self.served += 1;
            sleep(if self.served == 10 { self.stall } else { Duration::from_millis(1) }).await;
            if self.stall.is_zero() { Err("refused".to_owned()) } else { Ok(()) }
        }
    }

    async fn run(rate: Option<f64>, stall: Duration) -> Measurements {
        let schedule = Arc::new(LoadSchedule::new(rate, Duration::from_secs(1)));
        schedule.connection(Server { served: 0, stall }).await
    }

    #[tokio::test(start_paused = true)]
    async fn open_loop_latency_includes_queueing_behind_a_stall() {
        let measured = run(Some(100.0), Duration::from_millis(500)).await;
        assert_eq!(measured.micros.len(), 100);
        // Half of the requests were scheduled during the stall. Their latency is measured from the scheduled start.
        assert!(millis(&measured.micros, 0.8) > 200.0, "{}", millis(&measured.micros, 0.8));
        assert!((millis(&measured.micros, 1.0) - 500.0).abs() < 5.0, "{}", millis(&measured.micros, 1.0));
    }

    #[tokio::test(start_paused = true)]
    async fn a_closed_loop_records_a_stall_as_one_slow_request() {
        let measured = run(None, Duration::from_millis(500)).await;
        assert!(millis(&measured.micros, 0.99) < 5.0 && millis(&measured.micros, 1.0) >= 499.0);
    }

    /// A server that always returns the same result, in less time than the timer's resolution of one millisecond.
    struct Quick(Result<(), String>);

    impl Requests for Quick {
        async fn send(&mut self) -> Result<(), String> {
            tokio::time::advance(Duration::from_micros(250)).await;
            self.0.clone()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_closed_loop_does_not_wait_between_requests() {
        let schedule = Arc::new(LoadSchedule::new(None, Duration::from_secs(1)));
        assert_eq!(schedule.connection(Quick(Ok(()))).await.micros.len(), 4000);
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_pauses_after_a_failure() {
        let schedule = Arc::new(LoadSchedule::new(None, Duration::from_secs(1)));
        let failed = schedule.connection(Quick(Err("nobody leads".to_owned()))).await.failed["nobody leads"];
        assert!((1..=1000).contains(&failed), "{failed}");
    }

    #[tokio::test(start_paused = true)]
    async fn connections_share_the_rate() {
        let schedule = Arc::new(LoadSchedule::new(Some(50.0), Duration::from_secs(1)));
        let server = || Server { served: 0, stall: Duration::from_millis(1) };
        let (mut one, other) =
            tokio::join!(schedule.clone().connection(server()), schedule.clone().connection(server()));
        one.add(other);
        assert_eq!(one.micros.len(), 50);
    }

    #[tokio::test(start_paused = true)]
    async fn failures_are_counted_by_reason_and_have_no_latency() {
        let measured = run(Some(10.0), Duration::ZERO).await;
        assert_eq!((measured.failed["refused"], measured.micros.len()), (10, 0));
    }
}
