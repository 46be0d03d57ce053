//! The individual benchmarks, called *parts*. Each module starts its servers, measures and compares its cases, and verifies the
//! outcome.

mod age;
pub mod agent;
mod archive;
pub mod chain;
mod failover;
mod figures;
mod handover;
mod peers;
pub mod requests;
pub mod state;
pub mod trading;

use clap::ValueEnum;
use serde::Serialize;

pub use self::figures::{Figures, Goal, Ratio};
use self::trading::chain::Chain;
use crate::failure::Result;
use crate::room::RunConfig;

/// The default number of rounds.
pub const ROUNDS: u16 = 5;

/// A workload that can be selected on the command line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    /// Single reservations with a full archive, against PostgreSQL and Valkey
    Reserve,
    /// The same with 1 ms between the servers
    Network,
    /// The same with the data in --disk-dir
    RealDisk,
    /// The p99 of reservations in --disk-dir during snapshots, against PostgreSQL and Valkey at equal rates
    DiskTail,
    /// 64 concurrent callers through each SDK, with and without coalescing
    Sdks,
    /// The share of the leader's CPU time that is on its Raft thread
    Threads,
    /// Single reservations on up to 1,024 connections, against etcd
    Connections,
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
    /// A restart with 30 million rows against one with 3 million
    Restart,
    /// One node with --growth-rows rows: its restart against --baseline-node, and its memory during an audit
    LargeState,
    /// Many holds that expire at the same moment
    Expiry,
    /// Backups of many rows under load
    Backup,
    /// Disk usage per reservation over a long run
    Disk,
    /// A large ledger in sled and in segment files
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
    /// What a page of the back office costs a node, with 300 stores against 30
    Office,
    /// Planning --growth-rows rows from --commands movements, against exporting them
    Planning,
    /// The store agent: latency, backlogs and memory, and checkouts while many stores reconnect
    Agent,
    /// What an idle store agent costs a till's database
    Tills,
    /// A day of a whole chain, with both services, the web shop and the stores' devices
    Chain,
    /// Day 90 of a chain against day 7, and a nightly file against --baseline-node
    Age,
    /// Orders, till events and reads at default settings, for --commands commands
    Trading,
    /// New ids and old orders, with --commands records in the archive
    Archive,
    /// This build against the node given by --baseline-node
    Baseline,
}

impl Part {
    /// The parts that share the cluster with a full archive, in the order in which they use it. `real-disk` moves its data away.
    const ON_FULL_ARCHIVE: [Self; 8] = [
        Self::Trading,
        Self::Archive,
        Self::Reserve,
        Self::Order,
        Self::Sdks,
        Self::Threads,
        Self::Network,
        Self::RealDisk,
    ];

    /// The other parts of a full run, which measures what the performance and sizing pages show.
    const ON_OWN_CLUSTERS: [Self; 9] = [
        Self::Baseline,
        Self::Batch,
        Self::Read,
        Self::Budget,
        Self::Profile,
        Self::Disk,
        Self::Expiry,
        Self::Growth,
        Self::Restart,
    ];

    /// All benchmarks.
    pub fn all() -> Vec<Self> {
        Self::value_variants().to_vec()
    }

    /// The benchmarks that run if none is named.
    pub fn full_run() -> Vec<Self> {
        [&Self::ON_OWN_CLUSTERS[..], &Self::ON_FULL_ARCHIVE].concat()
    }

    /// A sort key for the parts of a run. The shared cluster starts last, so that it runs during no other benchmark.
    pub fn turn(self) -> Option<usize> {
        Self::ON_FULL_ARCHIVE.iter().position(|&part| part == self)
    }

    /// The default number of rounds. The headline ratios need more, and so do comparisons of nearly equal rates.
    pub fn rounds(self) -> u16 {
        match self {
            Self::Reserve | Self::Order | Self::Growth => 2 * ROUNDS,
            Self::Hot | Self::Security | Self::Fulfillment | Self::Baseline | Self::Chain => 2 * ROUNDS,
            // Each round takes a minute.
            Self::Expiry => 2,
            Self::Tills | Self::DiskTail => 3,
            _ => ROUNDS,
        }
    }

    /// The default duration of one measurement.
    pub fn seconds(self) -> u64 {
        match self {
            Self::DiskTail => 15,
            Self::Reserve => 3,
            Self::Order | Self::Sdks | Self::Threads | Self::Network | Self::RealDisk => 2,
            _ => 1,
        }
    }

    /// Runs this benchmark. `shared` is the cluster with a full archive, once a benchmark has started it.
    ///
    /// # Errors
    /// Fails if a server does not start, too many requests fail, or a verification fails.
    pub async fn measure(self, config: &RunConfig, shared: &mut Option<Chain>) -> Result<Figures> {
        match self {
            Self::Trading => trading::measure(config, shared).await,
            Self::Archive => archive::measure(config, archive::full(config, shared).await?).await,
            Self::Reserve => {
                requests::reserve::measure(config, &mut archive::full(config, shared).await?.cluster).await
            }
            Self::Order => {
                requests::order::measure(config, &mut archive::full(config, shared).await?.cluster).await
            }
            Self::Sdks => {
                requests::sdks::measure(config, &mut archive::full(config, shared).await?.cluster).await
            }
            Self::Threads => {
                requests::threads::measure(config, &mut archive::full(config, shared).await?.cluster).await
            }
            Self::Network => {
                requests::reserve::over_network(config, &mut archive::full(config, shared).await?.cluster)
                    .await
            }
            Self::RealDisk => {
                requests::reserve::on_disk(config, &mut archive::full(config, shared).await?.cluster).await
            }
            Self::Connections => requests::connections::measure(config).await,
            Self::Hot => requests::hot::measure(config).await,
            Self::Security => requests::security::measure(config).await,
            Self::Replay => requests::replay::measure(config).await,
            Self::Batch => requests::batch::measure(config).await,
            Self::Read => requests::read::measure(config).await,
            Self::Latency => requests::latency::measure(config).await,
            Self::Feed => requests::feed::measure(config).await,
            Self::Delay => requests::delay::measure(config).await,
            Self::Budget => requests::budget::measure(config).await,
            Self::Profile => requests::profile::measure(config).await,
            Self::Fulfillment => requests::fulfillment::measure(config).await,
            Self::Baseline => requests::baseline::measure(config).await,
            Self::Growth => state::growth::measure(config).await,
            Self::Restart => state::restart::measure(config).await,
            Self::LargeState => state::large_state::measure(config).await,
            Self::Expiry => state::expiry::measure(config).await,
            Self::Backup => state::backup::measure(config).await,
            Self::Disk => state::disk::measure(config).await,
            Self::Ledger => state::ledger::measure(config).await,
            Self::Catalog => state::catalog::measure(config).await,
            Self::Office => state::office::measure(config).await,
            Self::Planning => state::planning::measure(config).await,
            Self::Failover => failover::measure(config).await,
            Self::Handover => handover::measure(config).await,
            Self::Chain => chain::measure(config).await,
            Self::Age => age::measure(config).await,
            Self::DiskTail => requests::disk_tail::measure(config).await,
            Self::Tills => agent::tills::measure(config).await,
            Self::Agent => agent::measure(config).await,
        }
    }
}
