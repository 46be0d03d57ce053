//! `holdfast cluster`: manages membership, leadership, snapshots, the archive and replicated settings.

use std::time::Duration;

use clap::Subcommand;
use holdfast_engines::cluster::audit::{Agreement, agree};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::one_row;
use holdfast_sdk::api::AddMember;
use holdfast_sdk::{Client, Options};
use serde_json::json;

use crate::cluster::settings::ConfigCommand;
use crate::cluster::{archive, members, raise_plan, snapshot};
use crate::duration;

/// Subcommands of `holdfast cluster`.
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// List the cluster's members, and whether each is reachable
    Members,
    /// Add a node that was started with an empty data directory
    Add {
        /// Node ID, which must never have been used in this cluster
        id: u64,
        /// The node's address for peers, as host:port
        #[arg(long)]
        peer: String,
        /// The node's address for clients, as host:port
        #[arg(long)]
        http: String,
        /// Add the node as a non-voting learner
        #[arg(long)]
        learner: bool,
    },
    /// Promote a learner to a voter
    Promote {
        /// Node ID of the learner
        id: u64,
    },
    /// Remove a member permanently
    ///
    /// Refused unless a majority of the remaining voters responds.
    Remove {
        /// Node ID of the member
        id: u64,
    },
    /// Transfer leadership to another member
    TransferLeader {
        /// Node ID of the new leader. Defaults to the most up-to-date member that can accept writes
        to: Option<u64>,
    },
    /// Finish an upgrade now, instead of a minute after every node runs the new release
    RaiseModelVersion {
        /// Target model version. Defaults to the highest that the leader supports
        to: Option<u32>,
        /// Change nothing: show which members support the version and what it changes. Exits with 1 if the raise would be refused
        #[arg(long)]
        dry_run: bool,
    },
    /// Take a snapshot now, on all nodes or the given ones
    ///
    /// Waits up to an hour for each node, as long as the node responds within --timeout.
    Snapshot {
        /// Node addresses, as host:port. Defaults to all reachable members
        nodes: Vec<String>,
    },
    /// Wait until the nodes have applied the same log entries and have equal digests
    Wait {
        /// Minimum number of nodes that must respond
        #[arg(long, default_value_t = 3)]
        nodes: usize,
        /// Maximum time to wait, such as 2m. A bare number is in seconds
        #[arg(long, default_value = "60s", value_name = "DURATION", value_parser = duration::wait)]
        within: Duration,
    },
    /// Show each member's copy of the archive of ended holds, orders and transfers, event ids and idempotency keys
    Archive,
    /// Give up the archived records that every member has lost, so that the cluster accepts requests again
    AcceptArchiveLoss {
        /// Give them up, so that a retry of their requests takes effect again. Without it, only prints what would happen
        #[arg(long)]
        accept_data_loss: bool,
    },
    /// Show or change replicated settings
    #[command(subcommand)]
    Config(ConfigCommand),
}

impl ClusterCommand {
    pub async fn run(self, client: &Client, out: &Output, options: Options) -> CliResult {
        let status = match self {
            Self::Members => return members::list(client, out).await,
            Self::Add { id, peer, http, learner } => {
                client.add_member(&AddMember { id, peer, http, voter: !learner }).await?
            }
            Self::Promote { id } => client.promote(id).await?,
            Self::Remove { id } => client.remove_member(id).await?,
            Self::TransferLeader { to } => client.transfer_leadership(to).await?,
            Self::RaiseModelVersion { to, dry_run: true } => return raise_plan::run(client, out, to).await,
            Self::RaiseModelVersion { to, dry_run: false } => {
                let status = client.raise_model_version(to).await?;
                return out.print(&status, |status| {
                    one_row(&["model version"], vec![status.model_version.to_string()])
                });
            }
            Self::Snapshot { nodes } => return snapshot::run(client, out, nodes, options).await,
            Self::Wait { nodes, within } => return wait(client, out, nodes, within).await,
            Self::Archive => return archive::show(client, out).await,
            Self::AcceptArchiveLoss { accept_data_loss } => {
                return archive::accept_loss(client, out, accept_data_loss).await;
            }
            Self::Config(command) => return command.run(client, out).await,
        };
        out.print(&status, |status| members::members_table(status, None))
    }
}

async fn wait(client: &Client, out: &Output, nodes: usize, within: Duration) -> CliResult {
    let Agreement { nodes, applied_index, digest } = agree(client, nodes, within).await?;
    let value = json!({"nodes": nodes, "appliedIndex": applied_index, "digest": digest});
    out.print(&value, |_| {
        one_row(
            &["nodes", "applied", "digest"],
            vec![nodes.to_string(), applied_index.to_string(), digest.clone()],
        )
    })
}
