//! The subcommands of `holdfast-node`, which `main` dispatches. An operator runs them on backups or on the data directory
//! of a stopped node.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use holdfast_process::Manual;

use super::backup::{Restore, VerifyBackup};

/// The subcommands, which run instead of a node.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Force a new single-node cluster from a surviving node after quorum is permanently lost. Acknowledged writes that were not
    /// replicated to this node are lost.
    Recover(Recover),
    /// Verify a full backup and its incremental backups: nothing is missing or corrupt, replaying the log yields the final
    /// state, the ledger agrees with it, and the invariants hold.
    VerifyBackup(VerifyBackup),
    /// Create the data directories of a new cluster from backups, as of their end or an earlier point. The new cluster has a new
    /// ID and a new epoch.
    Restore(Restore),
    /// Generates shell completions or manual pages.
    #[command(flatten)]
    Manual(Manual),
}

/// The arguments of `recover`.
#[derive(Debug, Args)]
pub struct Recover {
    /// ID of this node
    #[arg(long, env = "HOLDFAST_ID")]
    pub id: u64,
    /// Data directory of this node, which must be stopped
    #[arg(long, env = "HOLDFAST_DIR")]
    pub dir: PathBuf,
    /// Peer address of this node in the new cluster, host:port
    #[arg(long, env = "HOLDFAST_PEER", default_value = "127.0.0.1:8087")]
    pub peer: String,
    /// Client address of this node in the new cluster, host:port
    #[arg(long, env = "HOLDFAST_HTTP", default_value = "127.0.0.1:8082")]
    pub http: String,
    /// Perform the recovery; without this flag the command only explains the consequences
    #[arg(long)]
    pub accept_data_loss: bool,
}

impl Recover {
    /// The warning that is printed when `--accept-data-loss` is not given.
    #[must_use]
    pub fn explanation(&self) -> String {
        format!(
            "This makes node {} the only member of a new cluster, with the data in its log. Do this only if the old cluster \
             has permanently lost its quorum: acknowledged writes that were not replicated to this node are lost, and nodes of \
             the old cluster must never be started again. To proceed, run the command again with --accept-data-loss.",
            self.id
        )
    }
}
