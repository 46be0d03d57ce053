//! `holdfast sink`: shows and sets the cursors of the sync service's sinks.

use clap::{Args, Subcommand};
use comfy_table::Table;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::table;
use holdfast_sdk::api::Cursor;
use holdfast_sdk::{Client, SinkState, SyncService};
use serde_json::json;

/// Subcommands of `holdfast sink`.
#[derive(Debug, Subcommand)]
pub enum SinkCommand {
    /// List the sinks with their cursors, lag and last errors
    List(SyncAddress),
    /// Set where a sink continues
    ///
    /// Takes effect at once. An earlier cursor publishes records again, and a later one skips records for good.
    Set {
        /// ID of the sink, as shown by `holdfast sink list`
        sink: String,
        /// Publishing continues after this cursor: EPOCH.SEQ, SEQ, oldest or latest
        #[arg(value_parser = position)]
        cursor: String,
        #[command(flatten)]
        address: SyncAddress,
    },
}

/// Selects an instance of the sync service.
#[derive(Debug, Args)]
pub struct SyncAddress {
    /// Address of the sync service
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:8083")]
    sync: String,
}

impl SinkCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        match self {
            Self::List(address) => {
                let sinks = SyncService::new(&address.sync, client)?.sinks().await?;
                out.print(&json!({"sinks": sinks}), |_| sink_table(&sinks))
            }
            Self::Set { sink, cursor, address } => {
                let sink = SyncService::new(&address.sync, client)?.set_sink_cursor(&sink, &cursor).await?;
                out.print(&sink, |sink| sink_table(std::slice::from_ref(sink)))
            }
        }
    }
}

fn position(text: &str) -> Result<String, String> {
    match text.parse::<Cursor>() {
        Err(error) if !matches!(text, "oldest" | "latest") => {
            Err(format!("{error}; or use oldest or latest"))
        }
        _ => Ok(text.to_owned()),
    }
}

fn sink_table(sinks: &[SinkState]) -> Table {
    let mut rows = table(&["sink", "url", "cursor", "lag", "last error"]);
    for sink in sinks {
        rows.add_row(vec![
            sink.sink_id.clone(),
            sink.url.clone(),
            sink.cursor.as_ref().map_or_else(|| "-".to_owned(), Cursor::to_string),
            sink.lag.to_string(),
            sink.last_error.clone().unwrap_or_default(),
        ]);
    }
    rows
}
