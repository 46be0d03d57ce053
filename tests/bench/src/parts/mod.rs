//! The parts of a run, one a file: what is started, what is measured against what, and what is checked.

mod archive;
mod backup;
mod baseline;
mod batch;
mod budget;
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
use crate::room::Room;
use crate::rounds::Series;
use crate::stats::Spread;

/// Rounds of a part at least, unless it is told.
pub const ROUNDS: u16 = 5;

/// A part by its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// Single reservations, spread over all rows
    Reserve,
    /// The same on one row
    Hot,
    /// The cost of TLS with an API key or a JWT, against plaintext
    Security,
    /// Real baskets
    Replay,
    /// Many reservations a request
    Batch,
    /// Rows that are looked at
    Read,
    /// Reservations through the order service
    Order,
    /// One connection, and half of what is possible at fixed times
    Latency,
    /// Reservations while the feed is read
    Feed,
    /// The leader is killed under load
    Failover,
    /// Members are asked to stop under load, one after another
    Handover,
    /// Many rows against few
    Growth,
    /// One node with --growth-rows rows: its restart against --baseline-node, and its memory during an audit
    #[serde(rename = "large-state")]
    LargeState,
    /// A great many holds that are due at once
    Expiry,
    /// Backups of many rows under load
    Backup,
    /// Bytes on disk in the long run
    Disk,
    /// A large ledger in sled and in segment files; runs only when named
    Ledger,
    /// Slow networks and slow disks
    Delay,
    /// What a reservation costs along its way
    Budget,
    /// The same stage by stage, by a profiler
    Profile,
    /// Bulk availability and sourcing from a group, and with --baseline-node their cost to plain reservations
    Fulfillment,
    /// Orders, till events and reads at default settings, for --commands commands
    Trading,
    /// New ids and old orders, with --commands records in the archive
    Archive,
    /// This build against the node given by --baseline-node
    Baseline,
}

/// How two series compare, round by round.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Ratio {
    /// What is compared.
    pub name: String,
    /// The ratio.
    pub spread: Spread,
    /// What it is to be: at least, or at most.
    pub goal: Option<Goal>,
}

/// What a figure is to be.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Goal {
    /// This or more.
    AtLeast(f64),
    /// This or less.
    AtMost(f64),
}

/// What a part came to.
#[derive(Debug, Clone, Serialize)]
pub struct Figures {
    /// Which part.
    pub part: Part,
    /// What was measured.
    pub series: Vec<Series>,
    /// How it compares.
    pub ratios: Vec<Ratio>,
    /// What was checked, in words.
    pub checks: Vec<String>,
    /// The samples of a long run, which are plotted in place of the series.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub timeline: Vec<Point>,
}

impl Figures {
    /// Figures without comparisons.
    pub fn new(part: Part, series: Vec<Series>, checks: Vec<String>) -> Self {
        Self { part, series, ratios: Vec::new(), checks, timeline: Vec::new() }
    }

    /// How often it was measured.
    pub fn rounds(&self) -> usize {
        self.series.iter().map(|series| series.samples.len()).max().unwrap_or_default()
    }

    /// Compares two series by name.
    ///
    /// # Panics
    /// When a name is none of a series.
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
        found.unwrap_or_else(|| panic!("{name} is measured"))
    }

    /// Holds a series itself against a goal.
    pub fn hold(&mut self, name: &str, goal: Goal) {
        let series = self.series.iter().find(|series| series.name == name);
        if let Some((series, spread)) = series.and_then(|series| Some((series, series.spread()?))) {
            let name =
                if series.unit.is_empty() { name.to_owned() } else { format!("{name}, {}", series.unit) };
            self.ratios.push(Ratio { name, spread, goal: Some(goal) });
        }
    }
}

impl Part {
    /// All of them, in the order in which they are measured.
    pub fn all() -> Vec<Self> {
        Self::value_variants().to_vec()
    }

    /// Its rounds unless it is told: more where what is compared hardly differs.
    pub fn rounds(self) -> u16 {
        if matches!(self, Self::Hot | Self::Security | Self::Fulfillment | Self::Baseline) {
            2 * ROUNDS
        } else {
            ROUNDS
        }
    }

    /// Measures it. `traded` passes the cluster of `trading` on to `archive`.
    ///
    /// # Errors
    /// When something does not start, a request fails, or a check does.
    pub async fn measure(self, room: &Room, traded: &mut Option<Chain>) -> Result<Figures> {
        match self {
            Self::Reserve => reserve::measure(room).await,
            Self::Hot => hot::measure(room).await,
            Self::Security => security::measure(room).await,
            Self::Replay => replay::measure(room).await,
            Self::Batch => batch::measure(room).await,
            Self::Read => read::measure(room).await,
            Self::Order => order::measure(room).await,
            Self::Latency => latency::measure(room).await,
            Self::Feed => feed::measure(room).await,
            Self::Failover => failover::measure(room).await,
            Self::Handover => handover::measure(room).await,
            Self::Growth => growth::measure(room).await,
            Self::LargeState => large_state::measure(room).await,
            Self::Expiry => expiry::measure(room).await,
            Self::Backup => backup::measure(room).await,
            Self::Disk => disk::measure(room).await,
            Self::Ledger => ledger::measure(room).await,
            Self::Delay => delay::measure(room).await,
            Self::Budget => budget::measure(room).await,
            Self::Profile => profile::measure(room).await,
            Self::Fulfillment => fulfillment::measure(room).await,
            Self::Trading => trading::measure(room, traded).await,
            Self::Archive => archive::measure(room, traded.take()).await,
            Self::Baseline => baseline::measure(room).await,
        }
    }
}

impl Goal {
    /// Whether a figure is what it is to be.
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
        figures.hold("b", Goal::AtMost(2.0));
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
