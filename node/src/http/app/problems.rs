//! Counts error responses for the metrics.

use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_api::ErrorCode;

/// Counts error responses by error code.
pub struct Problems(Vec<AtomicU64>);

impl Problems {
    /// Creates the counters, all at zero.
    pub fn new() -> Self {
        Self(ErrorCode::ALL.iter().map(|_| AtomicU64::new(0)).collect())
    }

    /// Counts one error response.
    pub fn count(&self, code: ErrorCode) {
        holdfast_metrics::one(&self.0[code as usize]);
    }

    /// Each error code that has occurred at least once, with its count.
    pub fn by_code(&self) -> impl Iterator<Item = (ErrorCode, u64)> {
        let counts = self.0.iter().map(|count| count.load(Ordering::Relaxed));
        ErrorCode::ALL.iter().copied().zip(counts).filter(|(_, count)| *count > 0)
    }
}
