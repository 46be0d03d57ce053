//! `holdfast ledger`: manages ledger retention.

use std::time::Duration;

use clap::Subcommand;
use holdfast_engines::output::Output;
use holdfast_engines::output::confirm::Loss;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::one_row;
use holdfast_sdk::Client;
use holdfast_sdk::api::MIN_LEDGER_RETENTION_MS;

use crate::cluster::ledger_extent::{LedgerExtent, is_unreadable};
use crate::confirmation::Confirmation;

/// Subcommands of `holdfast ledger`.
#[derive(Debug, Subcommand)]
pub enum LedgerCommand {
    /// Permanently delete the ledger records before a sequence number, on all nodes
    ///
    /// Says first which records will be lost, and asks if it runs at a terminal. A script needs --yes to delete records of the last
    /// 24 hours.
    Trim {
        /// Oldest sequence number to keep
        before: u64,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

impl LedgerCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Self::Trim { before, confirmation } = self;
        let loss = match loss_of_trim(client, before).await {
            Err(failure) if is_unreadable(&failure) => Loss {
                sentences: vec![format!(
                    "This permanently deletes all ledger records before {before}, whose age is unknown ({}).",
                    failure.text()
                )],
                needs_consent: true,
            },
            loss => loss?,
        };
        if !confirmation.ask(out, &loss)? {
            return Ok(());
        }
        let trimmed = client.trim_ledger(before).await?;
        out.print(&trimmed, |trimmed| one_row(&["oldest sequence"], vec![trimmed["oldestSeq"].to_string()]))
    }
}

async fn loss_of_trim(client: &Client, before: u64) -> Result<Loss, Failure> {
    let ledger = LedgerExtent::read(client).await?;
    if before > ledger.end {
        // The cluster refuses a sequence number that it has not reached. This read gets the same refusal, and deletes nothing if
        // the ledger grows meanwhile.
        ledger.is_older(before, Duration::ZERO).await?;
    }
    let Some(records) = ledger.describe_before(before).await? else { return Ok(Loss::default()) };
    let mut loss = Loss::default();
    loss.sentences.push(format!("This permanently deletes {records}."));
    if !ledger.is_older(before - 1, Duration::from_millis(MIN_LEDGER_RETENTION_MS)).await? {
        loss.sentences.push("That includes records of the last 24 hours.".to_owned());
        loss.needs_consent = true;
    }
    Ok(loss)
}
