//! `holdfast movements`: queries the ledger.

use clap::Args;
use comfy_table::Table;
use futures_util::{StreamExt, TryStreamExt};
use holdfast_sdk::Client;
use holdfast_sdk::api::Record;
use holdfast_sdk::model::{ItemId, StoreId};

use crate::CliResult;
use crate::output::Output;
use crate::tables::{self, numbers, table};

/// Arguments of `holdfast movements`.
#[derive(Debug, Args)]
pub struct Movements {
    /// Show only records of this store
    #[arg(long)]
    store: Option<StoreId>,
    /// Show only records of this item
    #[arg(long)]
    item: Option<ItemId>,
    /// Show only records after this sequence number, oldest first
    #[arg(long)]
    after: Option<u64>,
    /// Maximum number of records to show
    #[arg(long, default_value_t = 100)]
    limit: usize,
    /// Show the row's state right after this sequence number instead of records. Requires --store and --item
    #[arg(long, requires = "store", requires = "item", conflicts_with = "after")]
    at_seq: Option<u64>,
}

impl Movements {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let found: Vec<Record> = match (&self.store, &self.item, self.at_seq, self.after) {
            (Some(store), Some(item), Some(seq), _) => {
                let then = client.row_at(store, item, seq).await?;
                return out.print(&then, past_row_table);
            }
            (Some(store), Some(item), None, None) => {
                client.history(store, item).take(self.limit).try_collect().await?
            }
            (store, item, _, after) => {
                let after = after.unwrap_or_default();
                client.movements(after, store.as_ref(), item.as_ref()).take(self.limit).try_collect().await?
            }
        };
        out.print(&found, |found: &Vec<Record>| tables::records(found))
    }
}

fn past_row_table(then: &serde_json::Value) -> Table {
    let names = ["storeId", "itemId", "atSeq", "lastSeq", "available", "reserved", "onHand", "version"];
    let mut table =
        table(&["store", "item", "at seq", "last seq", "available", "reserved", "on hand", "version"]);
    let text = |name: &&str| then[*name].as_str().map_or_else(|| then[*name].to_string(), str::to_owned);
    table.add_row(names.iter().map(text).collect::<Vec<_>>());
    numbers(table, 2)
}
