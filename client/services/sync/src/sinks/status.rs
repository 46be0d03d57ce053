//! The state that a sink's task shares with the routes.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;

use super::cursor_store::CursorStore;
use super::target::Target;
use crate::metrics::SinkMetrics;

/// A sink's cursor and counters.
#[derive(Debug)]
pub struct SinkStatus {
    /// Identifies the sink in routes and names its cursor file.
    pub id: String,
    /// The sink's URL, without credentials.
    pub name: String,
    /// The cursor up to which the broker has acknowledged every record.
    pub cursor: CursorStore,
    /// Records acknowledged since this process started.
    pub records: AtomicU64,
    /// How many of those records matched no binding.
    pub unroutable: AtomicU64,
    /// The number of failures to connect, publish or store the cursor since this process started.
    pub failures: AtomicU64,
    /// The number of responses in which the broker imposed a throttle time.
    pub throttled: AtomicU64,
    /// The latest failure, until a batch is published again.
    pub last_error: Mutex<Option<String>>,
}

impl SinkStatus {
    /// Loads a sink's cursor from the service's directory.
    ///
    /// # Errors
    /// Fails if the directory cannot be used.
    pub fn open(to: &Target, dir: &Path) -> Result<Self, String> {
        let id = to.id();
        let cursor = CursorStore::open(dir, &id)?;
        let (records, unroutable, failures, throttled, last_error) = Default::default();
        Ok(Self { id, name: to.to_string(), cursor, records, unroutable, failures, throttled, last_error })
    }

    /// Samples the sink's metrics. Its lag is measured against the sequence number `last`.
    pub fn numbers(&self, last: u64) -> SinkMetrics {
        SinkMetrics {
            name: self.name.clone(),
            records: self.records.load(Ordering::Relaxed),
            unroutable: self.unroutable.load(Ordering::Relaxed),
            failures: self.failures.load(Ordering::Relaxed),
            throttled: self.throttled.load(Ordering::Relaxed),
            lag: last.saturating_sub(self.cursor.get().map_or(0, |cursor| cursor.seq)),
        }
    }

    /// Counts and logs a failure after which publishing is retried.
    pub(super) fn fail_to_publish(&self, error: &str) {
        if self.fail(error) {
            tracing::warn!(sink = self.name, error, "cannot publish the feed to a sink; retrying");
        }
    }

    /// Counts a failure. Returns whether it differs from the previous one, so that an outage is not logged once per retry.
    pub(super) fn fail(&self, error: &str) -> bool {
        holdfast_metrics::one(&self.failures);
        let previous = self.last_error.lock().replace(error.to_owned());
        previous.as_deref() != Some(error)
    }
}
