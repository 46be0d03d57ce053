//! `holdfast dev`: runs a cluster of real processes on loopback, with its data, logs and credentials in one directory.

// These macros panic on a closed pipe.
#![warn(clippy::print_stdout, clippy::print_stderr)]

mod agent;
mod component;
mod credentials;
mod directory;
mod layout;
mod logs;
mod office;
mod process;
mod programs;
mod readiness;
mod relay;
mod report;
mod sample;
mod start;
mod status;
mod stop;
mod welcome;

use std::path::PathBuf;

use holdfast_engines::Task;
use holdfast_engines::output::Output;
use holdfast_engines::output::closed_pipe::while_stdout_is_read;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::model::StoreId;

pub use self::component::{Component, MAX_NODES};
use self::directory::Lock;
use self::layout::Layout;
pub use self::layout::MAX_BASE_PORT;
pub use self::programs::current_exe;
pub use self::welcome::quote;

/// Where the cluster is, and which processes it has.
#[derive(Debug)]
pub struct DevOptions {
    /// Directory for the data, logs, process IDs and credentials.
    pub dir: PathBuf,
    /// Number of nodes, 1 to 9.
    pub nodes: Option<u8>,
    /// HTTP port of node 1.
    pub base_port: Option<u16>,
    /// Also start a store agent for this store.
    pub agent: Option<StoreId>,
    /// Also start the back office, and print a one-time link that signs in to it.
    pub office: bool,
    /// Load a made-up chain into an empty cluster, and keep it trading.
    pub sample: bool,
    /// Start only the nodes, and what the other options name.
    pub nodes_only: bool,
    /// Start without TLS or API keys, so anyone who can reach a port has full access.
    pub insecure: bool,
    /// The chain's time zone. Without it, a chain that has none gets this machine's.
    pub time_zone: Option<String>,
}

/// An operation on the local cluster.
#[derive(Debug, Clone, Copy)]
pub enum Action {
    /// Start every process that is not running, and wait until the cluster is ready.
    Up,
    /// Stop all processes and keep the data.
    Down,
    /// Show which processes are running.
    Status,
    /// Kill a process with SIGKILL.
    Kill(Component),
    /// Start a process again.
    Start(Component),
    /// Print the end of a process's log.
    Logs {
        /// The process.
        component: Component,
        /// Whether to wait for more lines.
        follow: bool,
    },
    /// Stop all processes and delete the data and credentials.
    Wipe,
    /// Run the agent's link in the foreground.
    Relay,
    /// Relay browsers to the nodes' pages, in the foreground.
    Pages,
    /// Keep the sample chain trading, in the foreground.
    Trade,
}

impl Component {
    fn within(self, layout: &Layout) -> Result<Self, Failure> {
        match self {
            Self::Node(id) if id > layout.nodes => Err(Failure::Usage(format!(
                "there is no node {id}: name a node from 1 to {}, order or sync",
                layout.nodes
            ))),
            Self::Link | Self::Agent => agent::require_store(layout).map(|_| self),
            Self::Trade if !layout.sample_file().is_file() => Err(Failure::Check(format!(
                "the cluster in {} has no sample chain; an empty cluster gets one with: {}",
                layout.dir.display(),
                welcome::dev_command(layout, "up --sample")
            ))),
            component => Ok(component),
        }
    }
}

impl Action {
    /// Performs the action, and prints its result.
    #[inline(never)]
    pub fn run(self, options: DevOptions, out: &Output) -> Task<'_> {
        Box::pin(self.execute(options, out))
    }

    async fn execute(self, options: DevOptions, out: &Output) -> CliResult {
        // The lock comes first, because a concurrent `up` may be about to write the files that the layout is read from.
        let _lock = match self {
            Self::Up => Some(Lock::creating(&options.dir, out)?),
            Self::Down | Self::Kill(_) | Self::Start(_) | Self::Wipe => Lock::existing(&options.dir, out)?,
            Self::Status | Self::Logs { .. } | Self::Relay | Self::Pages | Self::Trade => None,
        };
        let layout = Layout::resolve(&options)?;
        match self {
            Self::Up => start::up(&layout, options.insecure, options.time_zone, out).await,
            Self::Down => stop::down(&layout, out).await,
            Self::Status => status::status(&layout, out).await,
            Self::Kill(target) => stop::kill(&layout, target.within(&layout)?, out).await,
            Self::Start(target) => start::start(&layout, target.within(&layout)?, out).await,
            Self::Logs { component, follow } => {
                while_stdout_is_read(logs::print(&layout, component.within(&layout)?, follow, out)).await
            }
            Self::Wipe => stop::wipe(&layout, &options.dir, out).await,
            Self::Relay => relay::serve(&layout, Component::Link, out).await,
            Self::Pages => relay::serve(&layout, Component::Pages, out).await,
            Self::Trade => sample::trade::run(&layout, out).await,
        }
    }
}
