//! Shows the progress of a long read, also in the log of a scheduled job.

use std::io::{IsTerminal, stderr};
use std::time::{Duration, Instant};

use indicatif::ProgressBar;

use crate::output::Output;

/// How often a job without a terminal logs its progress.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// A progress bar at a terminal, and an occasional line elsewhere.
pub struct Progress {
    bar: ProgressBar,
    out: Output,
    total: u64,
    what: &'static str,
    logged: Instant,
}

impl Progress {
    /// Starts the step `what` at 0 of `total`.
    pub fn new(out: &Output, total: u64, what: &'static str) -> Self {
        Self { bar: out.progress(total, what), out: *out, total, what, logged: Instant::now() }
    }

    /// Records how much of the total is done.
    pub fn set(&mut self, done: u64) {
        self.bar.set_position(done);
        if self.logged.elapsed() >= LOG_INTERVAL && !stderr().is_terminal() {
            self.logged = Instant::now();
            self.out.note(&format!("{}: {done} of {}", self.what, self.total));
        }
    }
}
