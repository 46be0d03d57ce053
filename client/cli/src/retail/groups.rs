//! `holdfast group`: manages the ordered lists of stores from which lines are sourced.

use clap::Subcommand;
use comfy_table::Table;
use holdfast_sdk::Client;
use holdfast_sdk::api::Group;
use holdfast_sdk::model::{GroupId, StoreId};
use serde_json::json;

use crate::output::Output;
use crate::output::failure::CliResult;
use crate::output::tables::{numbers, one_row, table};

/// Subcommands of `holdfast group`.
#[derive(Debug, Subcommand)]
pub enum GroupCommand {
    /// Create or replace a group
    ///
    /// Example: holdfast group set north S1 S2 S3
    Set {
        /// Group ID
        group: GroupId,
        /// Store IDs, in order of preference
        #[arg(required = true)]
        stores: Vec<StoreId>,
    },
    /// Show a group's stores, in order of preference
    Get {
        /// Group ID
        group: GroupId,
    },
    /// List all groups
    List,
    /// Delete a group. Holds and orders that were sourced from it keep their stores
    Delete {
        /// Group ID
        group: GroupId,
    },
}

impl GroupCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        match self {
            Self::Set { group, stores } => out.print(&client.set_group(&group, &stores).await?, stores_table),
            Self::Get { group } => out.print(&client.group(&group).await?, stores_table),
            Self::List => out.print(&client.groups().await?[..], groups_table),
            Self::Delete { group } => {
                client.delete_group(&group).await?;
                out.print(&json!({"groupId": group}), |_| one_row(&["deleted"], vec![group.to_string()]))
            }
        }
    }
}

fn stores_table(group: &Group) -> Table {
    let mut table = table(&["group", "store", "preference"]);
    for (preference, store) in (1_u32..).zip(&group.store_ids) {
        table.add_row(vec![group.group_id.to_string(), store.to_string(), preference.to_string()]);
    }
    numbers(table, 2)
}

fn groups_table(groups: &[Group]) -> Table {
    let mut table = table(&["group", "first store", "stores"]);
    for group in groups {
        let first = group.store_ids.first().map(ToString::to_string).unwrap_or_default();
        table.add_row(vec![group.group_id.to_string(), first, group.store_ids.len().to_string()]);
    }
    numbers(table, 2)
}
