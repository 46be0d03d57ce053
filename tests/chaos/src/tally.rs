//! Totals over all rounds of a run. A run can fail for insufficient coverage even if every round passed.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use crate::check::{AgentCounts, CountsByKind, Coverage};
use crate::faults::{Fault, FaultCounts};
use crate::history::Probe;
use crate::round::Outcome;

/// The report flags a load below this many operations per second.
const LOW_RATE: f64 = 1000.0;

/// A run fails if the abandoned linearizability searches exceed both this percentage and [`FEW_UNDECIDED`].
const MAX_UNDECIDED_PERCENT: usize = 2;
const FEW_UNDECIDED: usize = 5;

/// The totals of a run.
#[derive(Debug, Default)]
pub struct Tally {
    /// The counts of injected faults.
    pub injected: FaultCounts,
    kinds: CountsByKind,
    deferred: Coverage,
    agents: AgentCounts,
    operations: usize,
    load_duration: Duration,
    linearizable: usize,
    undecided: usize,
    archive_hits: u64,
    /// The outages that each availability probe saw, keyed by the name of the fault.
    outages: BTreeMap<String, BTreeMap<Probe, Vec<Duration>>>,
}

/// A number of operations and the time that they took, displayed as a throughput.
pub struct Load(pub usize, pub Duration);

impl fmt::Display for Load {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(operations, time) = self;
        let rate = *operations as f64 / time.as_secs_f64().max(1.0);
        let small = if rate < LOW_RATE { format!(", less than {LOW_RATE}") } else { String::new() };
        write!(f, "{operations} operations in {:.0} s ({rate:.0}/s{small})", time.as_secs_f64())
    }
}

impl Tally {
    /// Adds a round's results, except for its fault counts, which the nemesis adds itself.
    pub fn add(&mut self, outcome: &Outcome) {
        self.kinds.add(&outcome.report.kinds);
        self.deferred.add(&outcome.report.deferred);
        self.agents.add(&outcome.report.agents);
        self.operations += outcome.report.operations();
        self.load_duration += outcome.load_duration;
        self.linearizable += outcome.report.linearizable;
        self.archive_hits += outcome.archive_hits;
        self.undecided += outcome.report.undecided;
        for outage in &outcome.report.outages {
            let of_fault = self.outages.entry(outage.fault.clone()).or_default();
            of_fault.entry(outage.probe).or_default().push(outage.length);
        }
    }

    /// Returns the run's coverage gaps: each of `faults` that was never injected, and whether too many linearizability searches were
    /// abandoned.
    #[must_use]
    pub fn gaps(&self, faults: &[Fault]) -> Vec<String> {
        let never = faults.iter().filter(|&&fault| self.injected.times(fault) == 0);
        let mut gaps: Vec<String> = never.map(|fault| format!("never injected: {fault}")).collect();
        let shelves = self.linearizable + self.undecided;
        if self.undecided > FEW_UNDECIDED && self.undecided * 100 > shelves * MAX_UNDECIDED_PERCENT {
            gaps.push(format!(
                "too many linearizability searches were abandoned: {} of {shelves}",
                self.undecided
            ));
        }
        gaps
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let load = Load(self.operations, self.load_duration);
        let (found, undecided) = (self.linearizable, self.undecided);
        writeln!(
            f,
            "total: {load}; {found} shelves linearizable, {undecided} undecided; {} archive hits; faults: {}",
            self.archive_hits, self.injected
        )?;
        writeln!(f, "total done+refused: {}", self.kinds)?;
        writeln!(f, "total deferred workload: {}", self.deferred)?;
        write!(f, "total agents: {}", self.agents)?;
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
