//! The individual benchmarks, called *parts*. Each module starts its servers, measures and compares its cases, and verifies the
//! outcome.

pub mod chain;
pub mod expiry;
mod failover;
mod figures;
pub mod growth;
pub mod peers;
pub mod requests;
pub mod sweep;
pub mod trading;

use clap::ValueEnum;
use serde::Serialize;

pub use self::figures::{Figures, Goal, Ratio};
use crate::failure::Result;
use crate::peers::Workload::{Checkout, Launch, Reserve, SoldOut};
use crate::room::RunConfig;

/// The default number of rounds.
pub const ROUNDS: u16 = 5;
/// The number of rows that requests are spread over.
pub const ROWS: u64 = 10_000;

/// A workload that can be selected on the command line. `scripts/bench` reads the names from here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    /// Single reservations, against PostgreSQL and Valkey
    Reserve,
    /// An order of three lines and its payment, against PostgreSQL and Valkey
    Checkout,
    /// A launch on one row, before and after it sells out, against PostgreSQL and Valkey
    Launch,
    /// The same three with the data in --disk-dir
    RealDisk,
    /// The same through the Rust SDK with its default settings, against peers whose clients pipeline
    Pipelined,
    /// Single reservations against the same server's reads, in --disk-dir
    Read,
    /// Reservations through the order service
    Order,
    /// 64 concurrent callers through each SDK, with and without coalescing
    Sdks,
    /// The CPU time of refusing an order from a sold-out group of 800 stores, against one of ten
    Refusal,
    /// The CPU time of one store's count list, at ten times the stores and on day 90 against day 7
    CountList,
    /// The CPU time of one store's lots and date list, at ten times the stores and ten times the age
    Lots,
    /// The CPU time of an old month's report, and a close of 300 and 3,000 stores during checkouts
    Books,
    /// Many holds that expire at the same moment
    Expiry,
    /// A day of a whole chain, with both services, the web shop and the stores' devices
    Chain,
    /// Every route, command and page, at ten times the stores and the age
    Sweep,
    /// Orders, till events and reads at default settings, for --commands commands
    Trading,
    /// The share of the leader's CPU time that is on its Raft thread
    Threads,
    /// Many reservations per request
    Batch,
    /// The bytes of a reservation on disk and on the network
    Budget,
    /// Many rows against few
    Growth,
    /// The leader is killed under load
    Failover,
    /// This build against the node given by --baseline-node
    Baseline,
}

impl Part {
    /// The benchmarks that run if none is named: those that the performance and sizing pages show.
    pub fn full_run() -> Vec<Self> {
        let all = Self::value_variants().iter().copied();
        all.filter(|part| !matches!(part, Self::Failover | Self::Baseline)).collect()
    }

    /// The name on the command line.
    pub fn name(self) -> String {
        self.to_possible_value().expect("no part is hidden").get_name().to_owned()
    }

    /// Whether its data is in `--disk-dir`.
    pub fn is_on_disk(self) -> bool {
        matches!(self, Self::RealDisk | Self::Pipelined | Self::Read)
    }

    /// The default number of rounds. Comparisons of nearly equal rates need more, and so does a rare stall.
    pub fn rounds(self) -> u16 {
        match self {
            Self::Read | Self::Order | Self::Expiry | Self::Baseline => 2 * ROUNDS,
            Self::Sdks
            | Self::CountList
            | Self::Lots
            | Self::Books
            | Self::Sweep
            | Self::Threads
            | Self::Batch
            | Self::Budget
            | Self::Growth => 3,
            _ => ROUNDS,
        }
    }

    /// The default duration of one measurement.
    pub fn seconds(self) -> u64 {
        match self {
            Self::Reserve
            | Self::Checkout
            | Self::Launch
            | Self::RealDisk
            | Self::Pipelined
            | Self::Sdks
            | Self::Threads => 2,
            _ => 1,
        }
    }

    /// Runs this benchmark.
    ///
    /// # Errors
    /// Fails if a server does not start, too many requests fail, or a verification fails.
    pub async fn measure(self, config: &RunConfig) -> Result<Figures> {
        match self {
            Self::Reserve => peers::measure(self, config, &[Reserve]).await,
            Self::Checkout => peers::measure(self, config, &[Checkout]).await,
            Self::Launch => peers::measure(self, config, &[Launch, SoldOut]).await,
            Self::RealDisk | Self::Pipelined => {
                peers::measure(self, config, &[Reserve, Checkout, Launch, SoldOut]).await
            }
            Self::Read => requests::read::measure(config).await,
            Self::Order => requests::order::measure(config).await,
            Self::Sdks => requests::sdks::measure(config).await,
            Self::Refusal => requests::refusal::measure(config).await,
            Self::Lots => requests::lots::measure(config).await,
            Self::CountList => requests::count_list::measure(config).await,
            Self::Books => requests::books::measure(config).await,
            Self::Expiry => expiry::measure(config).await,
            Self::Chain => chain::measure(config).await,
            Self::Sweep => sweep::measure(config).await,
            Self::Trading => trading::measure(config).await,
            Self::Threads => requests::threads::measure(config).await,
            Self::Batch => requests::batch::measure(config).await,
            Self::Budget => requests::budget::measure(config).await,
            Self::Growth => growth::measure(config).await,
            Self::Failover => failover::measure(config).await,
            Self::Baseline => requests::baseline::measure(config).await,
        }
    }
}
