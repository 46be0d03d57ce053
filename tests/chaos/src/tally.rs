//! What came of the rounds of a run: together they may have shown too little, though each of them passed.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use crate::check::{Coverage, Kinds};
use crate::faults::{Fault, Made};
use crate::history::Probe;
use crate::round::Outcome;

/// Operations a second under which the load is called small.
const FAIR_RATE: f64 = 1000.0;

/// Searches for an order that may be given up: so many of a hundred, and this many in any case.
const MOST_UNDECIDED_PERCENT: usize = 2;
const FEW_UNDECIDED: usize = 5;

/// The rounds of a run.
#[derive(Debug, Default)]
pub struct Tally {
    /// The faults that were made.
    pub made: Made,
    kinds: Kinds,
    deferred: Coverage,
    operations: usize,
    worked: Duration,
    linearizable: usize,
    undecided: usize,
    archive_hits: u64,
    /// The outages of each probe, by the name of the isolated fault.
    outages: BTreeMap<String, BTreeMap<Probe, Vec<Duration>>>,
}

/// Operations in some time.
pub struct Load(pub usize, pub Duration);

impl fmt::Display for Load {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(operations, time) = self;
        let rate = *operations as f64 / time.as_secs_f64().max(1.0);
        let small = if rate < FAIR_RATE { format!(", less than {FAIR_RATE}") } else { String::new() };
        write!(f, "{operations} operations in {:.0} s ({rate:.0}/s{small})", time.as_secs_f64())
    }
}

impl Tally {
    /// Adds a round, but for its faults.
    pub fn add(&mut self, outcome: &Outcome) {
        self.kinds.add(&outcome.report.kinds);
        self.deferred.add(&outcome.report.deferred);
        self.operations += outcome.report.operations();
        self.worked += outcome.worked;
        self.linearizable += outcome.report.linearizable;
        self.archive_hits += outcome.archive_hits;
        self.undecided += outcome.report.undecided;
        for outage in &outcome.report.outages {
            let of_fault = self.outages.entry(outage.fault.clone()).or_default();
            of_fault.entry(outage.probe).or_default().push(outage.length);
        }
    }

    /// What the run has not shown: faults of these that never came up, and orders that were not found in time.
    #[must_use]
    pub fn gaps(&self, faults: &[Fault]) -> Vec<String> {
        let never = faults.iter().filter(|&&fault| self.made.times(fault) == 0);
        let mut gaps: Vec<String> = never.map(|fault| format!("never made: {fault}")).collect();
        let shelves = self.linearizable + self.undecided;
        if self.undecided > FEW_UNDECIDED && self.undecided * 100 > shelves * MOST_UNDECIDED_PERCENT {
            gaps.push(format!("too many searches were given up: {} of {shelves}", self.undecided));
        }
        gaps
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let load = Load(self.operations, self.worked);
        let (found, undecided) = (self.linearizable, self.undecided);
        writeln!(
            f,
            "in all, {load}; {found} shelves linearizable, {undecided} undecided; {} archive hits; faults: {}",
            self.archive_hits, self.made
        )?;
        writeln!(f, "in all, done+refused: {}", self.kinds)?;
        write!(f, "in all, deferred workload: {}", self.deferred)?;
        if !self.outages.is_empty() {
            write!(f, "\nclient-visible outage in ms, median/worst:")?;
        }
        for (fault, probes) in &self.outages {
            let times = probes.values().map(Vec::len).max().unwrap_or_default();
            let each: Vec<String> = probes
                .iter()
                .map(|(probe, lengths)| format!("{probe} {}", median_and_worst(lengths)))
                .collect();
            write!(f, "\n  {fault}, {times} times: {}", each.join(", "))?;
        }
        Ok(())
    }
}

/// Formats the median and the maximum of at least one duration, in milliseconds.
fn median_and_worst(lengths: &[Duration]) -> String {
    let mut sorted = lengths.to_vec();
    sorted.sort_unstable();
    let last = sorted.len() - 1;
    let median = (sorted[last / 2] + sorted[sorted.len() / 2]) / 2;
    format!("{}/{}", median.as_millis(), sorted[last].as_millis())
}
