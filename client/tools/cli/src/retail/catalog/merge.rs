//! `holdfast catalog merge`: renames an item, or merges it into another.

use clap::{Args, ValueEnum};
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::{Output, tables};
use holdfast_files::money;
use holdfast_sdk::api::{CatalogItem, ErrorCode, ItemMerge, MergePreview};
use holdfast_sdk::model::{ItemId, MergeBalances};
use holdfast_sdk::{Client, Error};
use serde_json::json;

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
    /// Print each store's balances before and after the merge, without changing anything. Exits with 1 if a store rules out --balances keep
    #[arg(long)]
    pub dry_run: bool,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Balances {
    /// The sum, because the rows count different goods
    Add,
    /// The target's balance, because it includes the same goods, as after an import
    Keep,
}

impl MergeArgs {
    pub async fn preview(self, client: &Client, out: &Output) -> CliResult {
        let preview = client.merge_preview(&self.item, &self.into).await?;
        out.print(&json!({"dryRun": true, "stores": preview.stores}), |_| {
            tables::merge_preview(&preview.stores)
        })?;
        self.warn_if_costs_differ(client, out).await;
        out.line("dry run: nothing was changed")?;
        self.stores_to_count(&preview).map_or(Ok(()), |advice| Err(Failure::Check(advice)))
    }

    /// Returns the target's entry.
    pub async fn run(self, client: &Client, out: &Output) -> Result<CatalogItem, Error> {
        self.warn_if_costs_differ(client, out).await;
        let mut body = ItemMerge::new(self.into.clone());
        body.balances = self.balances.map(|balances| match balances {
            Balances::Add => MergeBalances::Add,
            Balances::Keep => MergeBalances::Keep,
        });
        body.if_version = self.if_version;
        let mut merged = client.merge_item(self.item.clone(), body).await;
        // The refusal names only the first store. It stands as it is if the preview cannot be read.
        if let Err(Error::Refused(problem)) = &mut merged
            && problem.code == ErrorCode::MergeConflict
            && let Ok(preview) = client.merge_preview(&self.item, &self.into).await
        {
            out.note_table(&tables::merge_preview(&preview.stores));
            if let Some(advice) = self.stores_to_count(&preview) {
                problem.detail = format!("{}\n{advice}", problem.detail);
            }
        }
        merged
    }

    /// Either item may lack an entry, and the merge itself reports any other error.
    async fn warn_if_costs_differ(&self, client: &Client, out: &Output) {
        let Self { item, into, .. } = self;
        if let Ok(old) = client.catalog_item(item).await
            && let Ok(new) = client.catalog_item(into).await
            && let Some((old, new)) = old.exact().zip(new.exact())
            && !old.equals(new)
        {
            out.note(&format!(
                "warning: the items' costs differ. The past keeps its values, and today has the revaluation of {item} from {} to {}. A merge cannot be undone",
                money::format_cost(old),
                money::format_cost(new)
            ));
        }
    }

    /// Names the stores that rule out the requested `--balances keep`.
    fn stores_to_count(&self, preview: &MergePreview) -> Option<String> {
        let Self { item, into, balances: Some(Balances::Keep), .. } = self else { return None };
        let outdated = preview.stores.iter().filter(|store| store.after_keep.is_none());
        let stores = Vec::from_iter(outdated.map(|store| store.store_id.as_str())).join(", ");
        (!stores.is_empty()).then(|| format!("the balance of {into} may lack movements of {item} in {stores}; count {into} there, and then merge"))
    }
}
