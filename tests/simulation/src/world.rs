//! The state that all parts of one simulation share: the seeded random source, the trace, the coverage counters and the first failed
//! check.

use std::hash::{DefaultHasher, Hasher};
use std::sync::Arc;
use std::time::Duration;

use fastrand::Rng;
use parking_lot::Mutex;

use crate::coverage::{Coverage, Fault};
use crate::scheduler::executor;
use crate::scheduler::process::sim_nanos;

/// A check that failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The name of the check, such as `agreement`.
    pub check: &'static str,
    /// A description of the violation.
    pub what: String,
}

/// A cheaply cloneable handle to the shared state of one simulation.
#[derive(Clone)]
pub struct World(Arc<Inner>);

struct Inner {
    rng: Mutex<Rng>,
    trace: Mutex<Trace>,
    coverage: Mutex<Coverage>,
    finding: Mutex<Option<Finding>>,
}

/// A running hash of all traced events, which are also printed if `is_shown`.
struct Trace {
    hasher: DefaultHasher,
    is_shown: bool,
}

impl World {
    /// Creates the shared state of one simulation. The trace is printed if `is_shown` is true.
    pub fn new(seed: u64, is_shown: bool) -> Self {
        let trace = Trace { hasher: DefaultHasher::new(), is_shown };
        Self(Arc::new(Inner {
            rng: Mutex::new(Rng::with_seed(seed)),
            trace: Mutex::new(trace),
            coverage: Mutex::default(),
            finding: Mutex::default(),
        }))
    }

    /// Draws a value from the seeded random source.
    pub fn draw<T>(&self, draw: impl FnOnce(&mut Rng) -> T) -> T {
        draw(&mut self.0.rng.lock())
    }

    /// Returns true with a probability of `percent`.
    pub fn chance(&self, percent: u8) -> bool {
        self.draw(|rng| rng.u8(0..100)) < percent
    }

    /// A random element, or `None` if the slice is empty.
    pub fn pick<T: Clone>(&self, of: &[T]) -> Option<T> {
        if of.is_empty() { None } else { Some(of[self.draw(|rng| rng.usize(0..of.len()))].clone()) }
    }

    /// A random duration between `from` and `to` microseconds.
    pub fn micros(&self, from: u64, to: u64) -> Duration {
        Duration::from_micros(self.draw(|rng| rng.u64(from..=to)))
    }

    /// Sleeps in virtual time, without any process's clock drift.
    pub fn sleep(duration: Duration) -> executor::Sleep {
        executor::sleep(duration)
    }

    /// Adds an event to the trace. `numbers` identify it and go into the hash. `what` describes it, and is evaluated only if the trace
    /// is printed.
    pub fn trace(&self, numbers: &[u64], what: impl FnOnce() -> String) {
        let mut trace = self.0.trace.lock();
        trace.hasher.write_u64(sim_nanos());
        for number in numbers {
            trace.hasher.write_u64(*number);
        }
        if trace.is_shown {
            let nanos = sim_nanos();
            println!("{:>6}.{:06} {}", nanos / 1_000_000_000, nanos / 1000 % 1_000_000, what());
        }
    }

    /// The hash of the trace so far.
    pub fn trace_hash(&self) -> u64 {
        self.0.trace.lock().hasher.finish()
    }

    /// Counts an injected fault.
    pub fn fault(&self, fault: Fault) {
        self.0.coverage.lock().fault(fault);
    }

    /// Updates the coverage counters.
    pub fn cover(&self, count: impl FnOnce(&mut Coverage)) {
        count(&mut self.0.coverage.lock());
    }

    /// A copy of the coverage counters.
    pub fn coverage(&self) -> Coverage {
        self.0.coverage.lock().clone()
    }

    /// Reports a failed check. Only the first failure is kept.
    pub fn report(&self, check: &'static str, what: impl Into<String>) {
        let mut finding = self.0.finding.lock();
        if finding.is_none() {
            let what = what.into();
            let shown = what.clone();
            *finding = Some(Finding { check, what });
            drop(finding);
            self.trace(&[u64::MAX], || format!("FOUND {check}: {shown}"));
        }
    }

    /// The first check that failed.
    pub fn finding(&self) -> Option<Finding> {
        self.0.finding.lock().clone()
    }
}

/// A deterministic hash, for identifying messages and file contents in the trace.
pub fn hash(bytes: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(bytes);
    hasher.finish()
}
