//! `holdfast ledger`: manages ledger retention.

use clap::Subcommand;
use holdfast_sdk::Client;

use crate::output::Output;
use crate::output::failure::CliResult;
use crate::output::tables::one_row;

/// Subcommands of `holdfast ledger`.
#[derive(Debug, Subcommand)]
pub enum LedgerCommand {
    /// Permanently delete the ledger records before a sequence number, on all nodes
    Trim {
        /// Oldest sequence number to keep
        before: u64,
    },
}

impl LedgerCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Self::Trim { before } = self;
        let trimmed = client.trim_ledger(before).await?;
        out.print(&trimmed, |trimmed| one_row(&["oldest sequence"], vec![trimmed["oldestSeq"].to_string()]))
    }
}
