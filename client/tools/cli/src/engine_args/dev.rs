//! The arguments of `holdfast dev`.

use std::path::PathBuf;

use clap::{Args, Subcommand, value_parser};
use holdfast_dev::{Action, Component, MAX_BASE_PORT, MAX_NODES};
use holdfast_engines::Task;
use holdfast_engines::cluster::time_zone;
use holdfast_engines::output::Output;
use holdfast_sdk::model::StoreId;

/// Arguments of `holdfast dev`.
#[derive(Debug, Args)]
pub struct Dev {
    #[command(subcommand)]
    command: DevCommand,
    #[command(flatten)]
    options: DevOptions,
}

impl Dev {
    pub fn run(self, out: &Output) -> Task<'_> {
        let action = match self.command {
            DevCommand::Up => Action::Up,
            DevCommand::Down => Action::Down,
            DevCommand::Status => Action::Status,
            DevCommand::Kill(target) => Action::Kill(target.component),
            DevCommand::Start(target) => Action::Start(target.component),
            DevCommand::Logs { target, no_follow } => {
                Action::Logs { component: target.component, follow: !no_follow }
            }
            DevCommand::Wipe => Action::Wipe,
            DevCommand::Relay => Action::Relay,
            DevCommand::Pages => Action::Pages,
            DevCommand::Trade => Action::Trade,
        };
        action.run(self.options.into_options(), out)
    }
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
    /// the back office on P + 4. Its links lead to P + 6, where a process named pages relays plain HTTP to the nodes
    #[arg(long, global = true, value_name = "P", overrides_with = "base_port")]
    #[arg(value_parser = value_parser!(u16).range(1024..=i64::from(MAX_BASE_PORT)))]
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
    /// Set the chain's time zone, such as Europe/Madrid. Without it, a chain that has none gets this machine's
    #[arg(long, global = true, value_name = "ZONE", overrides_with = "time_zone", value_parser = time_zone::parse_name)]
    time_zone: Option<String>,
}

impl DevOptions {
    fn into_options(self) -> holdfast_dev::DevOptions {
        holdfast_dev::DevOptions {
            dir: self.dir,
            nodes: self.nodes,
            base_port: self.base_port,
            agent: self.agent,
            office: self.office,
            sample: self.sample,
            nodes_only: self.nodes_only,
            insecure: self.insecure,
            time_zone: self.time_zone,
        }
    }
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
    /// Relay browsers to the nodes' pages, in the foreground
    #[command(hide = true)]
    Pages,
    /// Keep the sample chain trading, in the foreground
    #[command(hide = true)]
    Trade,
}

#[derive(Debug, Args)]
struct Target {
    /// A node's number, order, sync, agent, link, office, pages or trade
    #[arg(value_name = "PROCESS")]
    component: Component,
}
