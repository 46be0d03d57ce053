//! `holdfast catalog merge`: renames an item, or merges it into another.

use clap::{Args, ValueEnum};
use holdfast_sdk::api::{CatalogItem, ItemMerge};
use holdfast_sdk::model::{ItemId, MergeBalances};
use holdfast_sdk::{Client, Error};

/// Arguments of `holdfast catalog merge`.
#[derive(Debug, Args)]
pub struct MergeArgs {
    /// Item ID that becomes an alias
    item: ItemId,
    /// Item ID that takes its place. It need not exist
    #[arg(long, value_name = "ITEM")]
    into: ItemId,
    /// What a store that has rows of both items has on hand afterwards. Required if there is such a store
    #[arg(long, ignore_case = true)]
    balances: Option<Balances>,
    /// Change nothing unless the merged item's entry has this version, which catalog get shows
    #[arg(long, value_name = "VERSION")]
    if_version: Option<u64>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Balances {
    /// The sum, because the rows count different goods
    Add,
    /// The target's balance, because it includes the same goods, as after an import
    Keep,
}

impl MergeArgs {
    /// Returns the target's entry.
    pub async fn run(self, client: &Client) -> Result<CatalogItem, Error> {
        let mut body = ItemMerge::new(self.into);
        body.balances = self.balances.map(|balances| match balances {
            Balances::Add => MergeBalances::Add,
            Balances::Keep => MergeBalances::Keep,
        });
        body.if_version = self.if_version;
        client.merge_item(self.item, body).await
    }
}
