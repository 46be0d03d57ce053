//! A circuit breaker with exponential backoff for webhook delivery. Each subscription's worker has its own, so that one
//! unreachable receiver does not delay the others.

use std::time::Duration;

use crate::config::Webhooks;

/// The circuit breaker of one receiver.
#[derive(Debug, Default)]
pub struct Circuit {
    failures: u32,
}

impl Circuit {
    /// The number of consecutive failures. The circuit is closed at 0. While it is open, the worker waits out the backoff and
    /// then probes the receiver with one message.
    pub const fn failures(&self) -> u32 {
        self.failures
    }

    /// Closes the circuit after a successful delivery.
    pub const fn succeeded(&mut self) {
        self.failures = 0;
    }

    /// Counts a failure and returns the delay before the next attempt, which never exceeds the maximum backoff. The delay doubles
    /// with each failure. Half of it is jitter, so that receivers that failed together are not retried together. `asked` is the
    /// receiver's `Retry-After`, which may lengthen the delay.
    pub fn failed(&mut self, settings: &Webhooks, asked: Option<Duration>) -> Duration {
        let doublings = self.failures.min(31);
        self.failures = self.failures.saturating_add(1);
        let full = settings.first_backoff.saturating_mul(1 << doublings).min(settings.max_backoff);
        let wait = full.mul_f64(0.5 + fastrand::f64() / 2.0);
        wait.max(asked.unwrap_or_default()).min(settings.max_backoff)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settings() -> Webhooks {
        Webhooks {
            timeout: Duration::from_secs(1),
            attempts: 3,
            first_backoff: Duration::from_millis(100),
            max_backoff: Duration::from_secs(1),
            batch: 1,
            ca: None,
            egress: holdfast_service::webhook::Egress::default(),
        }
    }

    #[test]
    fn the_backoff_doubles_with_jitter_up_to_the_maximum() {
        let mut circuit = Circuit::default();
        for full_ms in [100, 200, 400, 800, 1000, 1000] {
            let wait = circuit.failed(&settings(), None);
            let full = Duration::from_millis(full_ms);
            assert!(wait >= full / 2 && wait <= full, "{wait:?} of {full:?}");
        }
        assert_eq!(circuit.failures(), 6);
        circuit.succeeded();
        assert_eq!(circuit.failures(), 0);
        assert!(circuit.failed(&settings(), None) <= Duration::from_millis(100));
    }

    #[test]
    fn retry_after_lengthens_the_delay_up_to_the_maximum_backoff() {
        let mut circuit = Circuit::default();
        let requested = Duration::from_millis(700);
        assert!(circuit.failed(&settings(), Some(requested)) >= requested);
        assert_eq!(circuit.failed(&settings(), Some(Duration::from_secs(3600))), Duration::from_secs(1));
        for _ in 0..100 {
            circuit.failed(&settings(), None);
        }
    }
}
