//! Runs many seeds in parallel and aggregates their results.

use std::fmt::Write as _;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::coverage::Coverage;
use crate::run::{Outcome, run};

/// One seed in this many is run twice, to check that the simulation is deterministic.
const RERUN_EVERY: u64 = 20;

/// The number of seeds between progress messages.
const PROGRESS_EVERY: u64 = 1000;

/// Which seeds to run, and how.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The first seed.
    pub from: u64,
    /// The number of seeds.
    pub seeds: u64,
    /// The number of seeds to run in parallel.
    pub jobs: usize,
    /// Whether the run fails if a required fault, command or refusal never occurred.
    pub must_cover: bool,
}

impl Default for Plan {
    fn default() -> Self {
        Self { from: 1, seeds: 200, jobs: 2, must_cover: true }
    }
}

/// The aggregated results of many seeds.
#[derive(Debug, Default)]
pub struct Summary {
    /// The seeds in which a check failed.
    pub failures: Vec<Outcome>,
    /// The coverage counters, summed over all seeds.
    pub coverage: Coverage,
    /// The total virtual time of all seeds.
    pub virtual_time: Duration,
    /// The real time that the run took.
    pub took: Duration,
    /// The number of seeds that were run.
    pub seeds: u64,
    /// The number of seeds that were run twice and gave the same trace.
    pub reruns: u64,
    /// The seeds whose second run gave a different trace.
    pub nondeterministic: Vec<u64>,
    /// The required coverage cases that never occurred.
    pub missing: Vec<String>,
}

/// Runs the seeds of a plan.
#[must_use]
pub fn run_many(plan: &Plan) -> Summary {
    let began = Instant::now();
    let (next, summary) = (AtomicU64::new(plan.from), Mutex::new(Summary::default()));
    let work = || loop {
        let seed = next.fetch_add(1, Ordering::Relaxed);
        if seed >= plan.from + plan.seeds {
            return;
        }
        let outcome = run(seed, false);
        let again = seed.is_multiple_of(RERUN_EVERY).then(|| run(seed, false));
        if outcome.finding.is_some() {
            println!("{}", outcome.summary());
        }
        let mut summary = summary.lock();
        summary.add(outcome, again);
        // Print progress, so that an interrupted run still shows how far it got.
        if summary.seeds.is_multiple_of(PROGRESS_EVERY) && summary.seeds < plan.seeds {
            println!("{} of {} seeds, {} failed", summary.seeds, plan.seeds, summary.failures.len());
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..plan.jobs.max(1) {
            scope.spawn(work);
        }
    });
    let mut summary = summary.into_inner();
    summary.took = began.elapsed();
    if plan.must_cover {
        summary.missing = summary.coverage.missing();
    }
    summary
}

impl Summary {
    fn add(&mut self, outcome: Outcome, again: Option<Outcome>) {
        self.seeds += 1;
        self.virtual_time += outcome.virtual_time;
        self.coverage.add(&outcome.coverage);
        match again {
            Some(again) if again.trace != outcome.trace => self.nondeterministic.push(outcome.seed),
            Some(_) => self.reruns += 1,
            None => {}
        }
        if outcome.finding.is_some() {
            self.failures.push(outcome);
        }
    }

    /// Whether every check passed, coverage was complete, and every rerun was deterministic.
    #[must_use]
    pub fn has_passed(&self) -> bool {
        self.failures.is_empty() && self.nondeterministic.is_empty() && self.missing.is_empty()
    }

    /// Formats the coverage, the totals and each failure.
    #[must_use]
    pub fn report(&self) -> String {
        let mut text = self.coverage.report();
        let seconds = self.took.as_secs_f64();
        let rate = f64::from(u32::try_from(self.seeds).unwrap_or(u32::MAX)) / seconds.max(0.001);
        let hours = self.virtual_time.as_secs_f64() / 3600.0;
        let failed = self.failures.len();
        let lines = [
            format!("{} seeds, {failed} failed", self.seeds),
            format!("{hours:.2} virtual hours in {seconds:.1} s: {rate:.2} seeds a second"),
            format!(
                "{} seeds were rerun with the same trace, {} with a different one: {:?}",
                self.reruns,
                self.nondeterministic.len(),
                self.nondeterministic
            ),
            format!("not covered: {:?}", self.missing),
        ];
        for line in lines {
            let _ = writeln!(text, "{line}");
        }
        for failure in &self.failures {
            let _ = writeln!(text, "{}", failure.summary());
        }
        text
    }
}
