//! `holdfast dev`: runs a cluster of real processes on loopback, with its data, logs and credentials in one directory.

mod agent;
mod component;
mod credentials;
mod directory;
mod layout;
mod link;
mod logs;
mod office;
mod process;
mod programs;
mod readiness;
mod report;
mod sample;
mod start;
mod status;
mod stop;
mod welcome;

use std::path::PathBuf;

use clap::{Args, Subcommand, value_parser};
use holdfast_sdk::model::StoreId;

use self::component::{Component, MAX_NODES};
use self::directory::Lock;
use self::layout::Layout;
pub use self::programs::current_exe;
pub use self::welcome::quote;
use crate::output::Output;
use crate::output::closed_pipe::while_stdout_is_read;
use crate::output::failure::{CliResult, Failure};

/// Arguments of `holdfast dev`.
#[derive(Debug, Args)]
pub struct Dev {
    #[command(subcommand)]
    command: DevCommand,
    #[command(flatten)]
    options: DevOptions,
}

/// The options of all `dev` subcommands. A repeated option overrides the earlier one, so that a script can supply defaults.
#[derive(Debug, Args)]
struct DevOptions {
    /// Directory for the data, logs, process IDs and credentials
    #[arg(long, global = true, default_value = ".holdfast", overrides_with = "dir")]
    dir: PathBuf,
    /// Number of nodes, 1 to 9. Defaults to that of the cluster in DIR, or 3
    #[arg(long, global = true, value_name = "N", overrides_with = "nodes")]
    #[arg(value_parser = value_parser!(u8).range(1..=i64::from(MAX_NODES)))]
    nodes: Option<u8>,
    /// HTTP port of node 1. Defaults to that of the cluster in DIR, or 8082. Node N listens on P + 100 * (N - 1), and 5 above that
    /// for its peers. The order service listens on P - 1, the sync service on P + 1, the agent on P + 2, its link on P + 3 and
    /// the back office on P + 4
    #[arg(long, global = true, value_name = "P", overrides_with = "base_port")]
    #[arg(value_parser = value_parser!(u16).range(1024..=i64::from(layout::MAX_BASE_PORT)))]
    base_port: Option<u16>,
    /// Also start a store agent for this store. Later runs of up start it again. It reaches the nodes through a process named link,
    /// so "kill link" takes the store offline and "start link" reconnects it
    #[arg(long, global = true, value_name = "STORE", overrides_with = "agent")]
    agent: Option<StoreId>,
    /// Also start the back office, and print a one-time link that signs in to it. Later runs of up start it again
    #[arg(long, global = true, overrides_with = "office")]
    office: bool,
    /// Load a made-up chain into an empty cluster, start the back office, and keep the chain's tills and web shop trading in a process
    /// named trade. A cluster that has other data is refused
    #[arg(long, global = true, overrides_with = "sample")]
    sample: bool,
    /// Do not start the order and sync services, or anything else that this command's options do not name
    #[arg(long, global = true, overrides_with = "nodes_only")]
    nodes_only: bool,
    /// Start without TLS or API keys, so anyone who can reach a port has full access. Pass it to every up
    #[arg(long, global = true, overrides_with = "insecure")]
    insecure: bool,
}

#[derive(Debug, Subcommand)]
enum DevCommand {
    /// Start every node and service that is not running, and wait until the cluster is ready
    ///
    /// The first run generates certificates and API keys. It also writes DIR/env, which configures a shell for holdfast
    /// (. DIR/env), and DIR/curl, which configures curl (curl -K DIR/curl).
    Up,
    /// Stop all processes and keep the data
    ///
    /// Sends SIGTERM, and SIGKILL after 15 seconds.
    Down,
    /// Show which processes are running, and each node's status
    ///
    /// Exits with 1 if a node is down, and with 3 if all are.
    Status,
    /// Kill a node or service with SIGKILL, to simulate a crash
    Kill(Target),
    /// Start a node or service again
    Start(Target),
    /// Print the last 100 lines of a node's or service's log, and follow it
    Logs {
        #[command(flatten)]
        target: Target,
        /// Exit instead of waiting for more lines
        #[arg(long, overrides_with = "no_follow")]
        no_follow: bool,
    },
    /// Stop all processes and delete the data and credentials
    ///
    /// Other files in DIR are kept.
    Wipe,
    /// Run the agent's link in the foreground
    #[command(hide = true)]
    Relay,
    /// Keep the sample chain trading, in the foreground
    #[command(hide = true)]
    Trade,
}

#[derive(Debug, Args)]
struct Target {
    /// A node's number, order, sync, agent, link, office or trade
    #[arg(value_name = "PROCESS")]
    component: Component,
}

impl Target {
    fn within(&self, layout: &Layout) -> Result<Component, Failure> {
        match self.component {
            Component::Node(id) if id > layout.nodes => Err(Failure::Usage(format!(
                "there is no node {id}: name a node from 1 to {}, order or sync",
                layout.nodes
            ))),
            Component::Link | Component::Agent => agent::require_store(layout).map(|_| self.component),
            Component::Trade if !layout.sample_file().is_file() => Err(Failure::Check(format!(
                "the cluster in {} has no sample chain; an empty cluster gets one with: {}",
                layout.dir.display(),
                welcome::dev_command(layout, "up --sample")
            ))),
            component => Ok(component),
        }
    }
}

impl Dev {
    pub async fn run(self, out: &Output) -> CliResult {
        let Self { command, options } = self;
        // The lock comes first, because a concurrent `up` may be about to write the files that the layout is read from.
        let _lock = match command {
            DevCommand::Up => Some(Lock::creating(&options.dir, out)?),
            DevCommand::Down | DevCommand::Kill(_) | DevCommand::Start(_) | DevCommand::Wipe => {
                Lock::existing(&options.dir, out)?
            }
            DevCommand::Status | DevCommand::Logs { .. } | DevCommand::Relay | DevCommand::Trade => None,
        };
        let layout = Layout::resolve(&options)?;
        match command {
            DevCommand::Up => start::up(&layout, options.insecure, out).await,
            DevCommand::Down => stop::down(&layout, out).await,
            DevCommand::Status => status::status(&layout, out).await,
            DevCommand::Kill(target) => stop::kill(&layout, target.within(&layout)?, out).await,
            DevCommand::Start(target) => start::start(&layout, target.within(&layout)?, out).await,
            DevCommand::Logs { target, no_follow } => {
                while_stdout_is_read(logs::print(&layout, target.within(&layout)?, !no_follow, out)).await
            }
            DevCommand::Wipe => stop::wipe(&layout, &options.dir, out).await,
            DevCommand::Relay => link::serve(&layout, out).await,
            DevCommand::Trade => sample::trade::run(&layout, out).await,
        }
    }
}
