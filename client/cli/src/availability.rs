//! `holdfast availability`: reads many items in many stores at one sequence number.

use clap::Args;
use comfy_table::Table;
use holdfast_sdk::api::{Availability, AvailabilityQuery, DatedQuantity};
use holdfast_sdk::model::{GroupId, ItemId, StoreId};
use holdfast_sdk::{Client, SyncService};

use crate::CliResult;
use crate::output::Output;
use crate::row_name::row_name;
use crate::tables::{numbers, sparse_table};

/// The maximum number of missing rows that are named in table format.
const MAX_LISTED_UNKNOWN: usize = 20;

/// Arguments of `holdfast availability`.
#[derive(Debug, Args)]
pub struct AvailabilityArgs {
    /// Item IDs
    #[arg(required = true)]
    items: Vec<ItemId>,
    /// Read this store. May be repeated
    #[arg(long, required_unless_present = "group", conflicts_with = "group")]
    store: Vec<StoreId>,
    /// Read the stores of this group
    #[arg(long)]
    group: Option<GroupId>,
    /// Read from the sync service at this address, whose view may lag behind the cluster
    #[arg(long, value_name = "HOST:PORT")]
    sync: Option<String>,
}

impl AvailabilityArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let query = match self.group {
            Some(group) => AvailabilityQuery::in_group(self.items, group),
            None => AvailabilityQuery::in_stores(self.items, self.store),
        };
        let found = match &self.sync {
            Some(address) => SyncService::new(address, client)?.availability(&query).await?,
            None => client.availability(&query).await?,
        };
        out.print(&found, table)?;
        for pair in found.unknown.iter().take(MAX_LISTED_UNKNOWN) {
            out.line(&format!("no row: {}", row_name(pair.store_id.as_str(), pair.item_id.as_str())))?;
        }
        if found.unknown.len() > MAX_LISTED_UNKNOWN {
            out.line(&format!("and {} more without a row", found.unknown.len() - MAX_LISTED_UNKNOWN))?;
        }
        let lag = found.lag_ms.map(|ms| format!(", at most {ms} ms behind the cluster")).unwrap_or_default();
        out.line(&format!("at sequence {}{lag}", found.seq))
    }
}

/// Each item's total is on its first line.
fn table(found: &Availability) -> Table {
    let mut lines = Vec::new();
    for item in &found.items {
        let mut total = item.total.to_string();
        if item.stores.is_empty() {
            lines.push(vec![
                item.item_id.to_string(),
                String::new(),
                String::new(),
                String::new(),
                total.clone(),
            ]);
        }
        for store in &item.stores {
            lines.push(vec![
                item.item_id.to_string(),
                store.store_id.to_string(),
                store.sellable.to_string(),
                store.on_hand.to_string(),
                std::mem::take(&mut total),
                store.incoming.iter().map(dated).collect::<Vec<_>>().join(", "),
            ]);
        }
    }
    numbers(sparse_table(&["item", "store", "sellable", "on hand", "item total"], &["incoming"], lines), 2)
}

fn dated(part: &DatedQuantity) -> String {
    match &part.expected_at {
        Some(time) => format!("{} at {time}", part.qty),
        None => format!("{} undated", part.qty),
    }
}
