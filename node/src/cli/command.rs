//! The subcommands of `holdfast-node`, which `main` dispatches. An operator runs them on backups or on the data directory
//! of a stopped node.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use holdfast_process::Manual;

use super::backup::{Restore, VerifyBackup};

/// What else the program does.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Make the only survivor of a lost majority a cluster of its own. What the others had acknowledged and this node
    /// never heard of is lost.
    Recover(Recover),
    /// Check a backup, and those that go on from it: that nothing is missing or damaged, that the log leads to the state at
    /// its end, that the ledger says the same, and that the invariants hold.
    VerifyBackup(VerifyBackup),
    /// Make data directories of a new cluster of backups: as it was at their end, or before. The cluster has a new id and
    /// a new epoch.
    Restore(Restore),
    /// What the program says of itself.
    #[command(flatten)]
    Manual(Manual),
}

/// How to recover.
#[derive(Debug, Args)]
pub struct Recover {
    /// Number of this node
    #[arg(long, env = "HOLDFAST_ID")]
    pub id: u64,
    /// Data directory of this node, which must not run
    #[arg(long, env = "HOLDFAST_DIR")]
    pub dir: PathBuf,
    /// Address for peers from now on, host:port
    #[arg(long, env = "HOLDFAST_PEER", default_value = "127.0.0.1:8087")]
    pub peer: String,
    /// Address for clients from now on, host:port
    #[arg(long, env = "HOLDFAST_HTTP", default_value = "127.0.0.1:8082")]
    pub http: String,
    /// Do it
    #[arg(long)]
    pub accept_data_loss: bool,
}

impl Recover {
    /// What recovering means, for somebody who has not agreed yet.
    #[must_use]
    pub fn explanation(&self) -> String {
        format!(
            "This makes node {} the only member of a new cluster, with what its log holds. Do it only when a majority of the \
             old cluster is lost for good: what the others acknowledged and this node never heard of is gone, and nodes of \
             the old cluster must not be started again. Run it again with --accept-data-loss to do it.",
            self.id
        )
    }
}
