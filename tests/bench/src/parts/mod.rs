//! The individual benchmarks, called *parts*. Each module starts its servers, measures and compares its cases, and verifies the
//! outcome.

pub mod agent;
mod archive;
mod backup;
mod baseline;
mod batch;
mod budget;
mod catalog;
mod delay;
mod disk;
mod expiry;
mod failover;
mod feed;
mod fulfillment;
mod growth;
mod handover;
mod hot;
mod large_state;
mod latency;
pub mod ledger;
mod order;
mod peers;
mod planning;
mod profile;
mod read;
mod replay;
mod reserve;
mod security;
pub mod trading;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use self::trading::chain::Chain;
use self::trading::timeline::Point;
use crate::failure::Result;
use crate::room::RunConfig;
use crate::rounds::Series;
use crate::stats::Spread;

/// The default number of rounds.
pub const ROUNDS: u16 = 5;

/// A workload that can be selected on the command line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// Single reservations, spread over all rows
    Reserve,
    /// Single reservations, all on one row
    Hot,
    /// The cost of TLS with an API key or a JWT, against plaintext
    Security,
    /// Real baskets, each reserved and then confirmed or released
    Replay,
    /// Many reservations per request
    Batch,
    /// Linearizable, lease and local reads
    Read,
    /// Reservations through the order service
    Order,
    /// Latency on one connection, and in an open loop at half load
    Latency,
    /// Reservations with feed subscribers
    Feed,
    /// The leader is killed under load
    Failover,
    /// Members are restarted gracefully under load, one at a time
    Handover,
    /// Many rows against few
    Growth,
    /// One node with --growth-rows rows: its restart against --baseline-node, and its memory during an audit
    #[serde(rename = "large-state")]
    LargeState,
    /// Many holds that expire at the same moment
    Expiry,
    /// Backups of many rows under load
    Backup,
    /// Disk usage per reservation over a long run
    Disk,
    /// A large ledger in sled and in segment files; runs only when named
    Ledger,
    /// Slow networks and slow disks
    Delay,
    /// CPU time, bytes and system calls per reservation
    Budget,
    /// CPU time per reservation by stage, from a profiler
    Profile,
    /// Bulk availability and sourcing from a group, and with --baseline-node their cost to plain reservations
    Fulfillment,
    /// The memory of --growth-rows catalog items, and reservations during searches by name
    Catalog,
    /// Planning --growth-rows rows from --commands movements, against exporting them; runs only when named
    Planning,
    /// The store agent: latency, backlogs and memory, and checkouts while many stores reconnect
    Agent,
    /// Orders, till events and reads at default settings, for --commands commands
    Trading,
    /// New ids and old orders, with --commands records in the archive
    Archive,
    /// This build against the node given by --baseline-node
    Baseline,
}

/// A row of the comparison table: either the per-round ratio of two measurements, or one measurement that has a target.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Ratio {
    /// The row's label, such as `a / b`.
    pub name: String,
    /// The minimum, median and maximum over the rounds.
    pub spread: Spread,
    /// The target for the median, if there is one.
    pub goal: Option<Goal>,
}

/// The target of a measurement.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Goal {
    AtLeast(f64),
    AtMost(f64),
}

/// The results of one benchmark.
#[derive(Debug, Clone, Serialize)]
pub struct Figures {
    pub part: Part,
    /// The measurements.
    pub series: Vec<Series>,
    /// The comparisons between series, and their goals.
    pub ratios: Vec<Ratio>,
    /// A description of each verification that passed.
    pub checks: Vec<String>,
    /// The periodic samples of a long run. If there are any, they are plotted over time in place of the bar chart.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub timeline: Vec<Point>,
}

impl Figures {
    /// Creates results that have no comparisons yet.
    pub fn new(part: Part, series: Vec<Series>, checks: Vec<String>) -> Self {
        Self { part, series, ratios: Vec::new(), checks, timeline: Vec::new() }
    }

    /// The number of samples in the longest series.
    pub fn rounds(&self) -> usize {
        self.series.iter().map(|series| series.samples.len()).max().unwrap_or_default()
    }

    /// Adds the per-round ratio of the series `left` to the series `right`.
    ///
    /// # Panics
    /// If no series has one of the names.
    pub fn compare(&mut self, left: &str, right: &str, goal: Option<Goal>) {
        if let Some(spread) = Spread::of_ratios(&self.named(left).values(), &self.named(right).values()) {
            self.ratios.push(Ratio { name: format!("{left} / {right}"), spread, goal });
        }
    }

    /// Compares the leader's CPU time per request in two series.
    ///
    /// # Panics
    /// If no series has one of the names.
    pub fn compare_leader_cpu(&mut self, left: &str, right: &str, goal: Option<Goal>) {
        let micros = |name| -> Vec<f64> {
            let samples = self.named(name).samples.iter();
            samples.map(|sample| sample.beside.get("leaderMicros").copied().unwrap_or_default()).collect()
        };
        if let Some(spread) = Spread::of_ratios(&micros(left), &micros(right)) {
            self.ratios.push(Ratio { name: format!("leader CPU, {left} / {right}"), spread, goal });
        }
    }

    fn named(&self, name: &str) -> &Series {
        let found = self.series.iter().find(|series| series.name == name);
        found.unwrap_or_else(|| panic!("no series is named {name}"))
    }

    /// Sets a goal for the values of one series, rather than for a ratio.
    pub fn set_goal(&mut self, name: &str, goal: Goal) {
        let series = self.series.iter().find(|series| series.name == name);
        if let Some((series, spread)) = series.and_then(|series| Some((series, series.spread()?))) {
            let name =
                if series.unit.is_empty() { name.to_owned() } else { format!("{name}, {}", series.unit) };
            self.ratios.push(Ratio { name, spread, goal: Some(goal) });
        }
    }
}

impl Part {
    /// All benchmarks, in the order in which they run.
    pub fn all() -> Vec<Self> {
        Self::value_variants().to_vec()
    }

    /// The default number of rounds. Benchmarks that compare nearly equal rates need more.
    pub fn rounds(self) -> u16 {
        if matches!(self, Self::Hot | Self::Security | Self::Fulfillment | Self::Baseline) {
            2 * ROUNDS
        } else {
            ROUNDS
        }
    }

    /// Runs this benchmark. The `trading` benchmark leaves its cluster in `traded`, and `archive` reuses it.
    ///
    /// # Errors
    /// Fails if a server does not start, too many requests fail, or a verification fails.
    pub async fn measure(self, config: &RunConfig, traded: &mut Option<Chain>) -> Result<Figures> {
        match self {
            Self::Reserve => reserve::measure(config).await,
            Self::Hot => hot::measure(config).await,
            Self::Security => security::measure(config).await,
            Self::Replay => replay::measure(config).await,
            Self::Batch => batch::measure(config).await,
            Self::Read => read::measure(config).await,
            Self::Order => order::measure(config).await,
            Self::Latency => latency::measure(config).await,
            Self::Feed => feed::measure(config).await,
            Self::Failover => failover::measure(config).await,
            Self::Handover => handover::measure(config).await,
            Self::Growth => growth::measure(config).await,
            Self::LargeState => large_state::measure(config).await,
            Self::Expiry => expiry::measure(config).await,
            Self::Backup => backup::measure(config).await,
            Self::Disk => disk::measure(config).await,
            Self::Ledger => ledger::measure(config).await,
            Self::Delay => delay::measure(config).await,
            Self::Budget => budget::measure(config).await,
            Self::Profile => profile::measure(config).await,
            Self::Fulfillment => fulfillment::measure(config).await,
            Self::Catalog => catalog::measure(config).await,
            Self::Planning => planning::measure(config).await,
            Self::Agent => agent::measure(config).await,
            Self::Trading => trading::measure(config, traded).await,
            Self::Archive => archive::measure(config, traded.take()).await,
            Self::Baseline => baseline::measure(config).await,
        }
    }
}

impl Goal {
    pub fn is_met(self, figure: f64) -> bool {
        match self {
            Self::AtLeast(least) => figure >= least,
            Self::AtMost(most) => figure <= most,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rounds::Sample;

    #[test]
    fn series_are_compared_by_name() {
        let series = |name: &str, values: [f64; 2]| Series {
            samples: values.map(Sample::of).to_vec(),
            ..Series::new(name, "/s")
        };
        let all = vec![series("a", [10.0, 30.0]), series("b", [1.0, 2.0])];
        let mut figures = Figures::new(Part::Reserve, all, Vec::new());
        figures.compare("a", "b", Some(Goal::AtLeast(12.0)));
        figures.set_goal("b", Goal::AtMost(2.0));
        assert_eq!(figures.ratios[0].spread.median, 12.5);
        assert!(figures.ratios[0].goal.unwrap().is_met(12.5) && !Goal::AtLeast(12.6).is_met(12.5));
        assert_eq!(figures.ratios[1].name, "b, /s");
        assert!(Goal::AtMost(2.0).is_met(1.5));
    }

    #[test]
    fn cpu_ratios_ignore_the_rates() {
        let series = |name: &str, micros: [f64; 3]| {
            let sample = |micros| Sample { value: 1.0, beside: [("leaderMicros".to_owned(), micros)].into() };
            Series { samples: micros.map(sample).to_vec(), ..Series::new(name, "/s") }
        };
        let all = vec![series("bulk", [60.0, 140.0, 90.0]), series("single", [10.0, 20.0, 10.0])];
        let mut figures = Figures::new(Part::Fulfillment, all, Vec::new());
        figures.compare_leader_cpu("bulk", "single", None);
        assert_eq!(figures.ratios[0].name, "leader CPU, bulk / single");
        assert_eq!(figures.ratios[0].spread, Spread { min: 6.0, median: 7.0, max: 9.0 });
    }
}
