//! The catalog: the names, barcodes and components of items.

use holdfast_api::routes::{CatalogRoute, MergePreviewRoute};
use holdfast_api::{
    CatalogDeletion, CatalogEntry, CatalogItem, CatalogItemRef, CatalogPage, ItemMerge, MergePreview,
    NewScaleLabels, ScaleLabels,
};
use holdfast_model::{Code, ItemId, ItemName, Quantity, ScaleLabel, StoreId};

use crate::routes::write::at;
use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// Selects catalog entries. An entry must meet every condition that is set. To find a barcode, use [`Client::item_with_code`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CatalogQuery {
    /// Words, each of which starts a word of the item's name.
    pub words: Option<ItemName>,
    /// Selects only kits.
    pub kits: bool,
    /// Selects only the items that this store has a row for. It excludes the other conditions.
    pub store_id: Option<StoreId>,
    /// The `next` of the previous page.
    pub after: Option<u64>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

impl CatalogQuery {
    /// The request for the query's conditions, with `limit` as its page size and no position.
    pub(crate) fn url(&self, limit: Option<usize>) -> Url {
        Url(path(CatalogRoute::List, &[]))
            .with("q", self.words.as_ref())
            .with("kits", self.kits.then_some(true))
            .with("storeId", self.store_id.as_ref())
            .with("limit", limit)
    }
}

/// The catalog.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns an item's catalog entry. An item without one is refused with `unknown_item`, even if it has rows.
    pub async fn catalog_item(&self, item: &ItemId) -> Result<CatalogItem, Error> {
        self.get(&path(CatalogRoute::Get, &[item])).await
    }

    /// Creates or replaces an item's catalog entry. A name, codes and components that `entry` leaves out are removed.
    pub async fn put_catalog_item(&self, item: ItemId, entry: CatalogEntry) -> Result<CatalogItem, Error> {
        let address = at(CatalogRoute::Put, &[&item]);
        self.execute(address, &entry, entry.clone().into_command(item)).await
    }

    /// Deletes an item's catalog entry, which frees its codes. Its rows stay.
    pub async fn delete_catalog_item(&self, item: &ItemId) -> Result<(), Error> {
        self.delete_catalog_item_with(item, &CatalogDeletion::new()).await
    }

    /// Like [`Self::delete_catalog_item`]. After a `correction`, late events do not use the entry either.
    pub async fn delete_catalog_item_with(&self, item: &ItemId, body: &CatalogDeletion) -> Result<(), Error> {
        let command = body.clone().into_command(item.clone());
        let _: CatalogItemRef = self.execute(at(CatalogRoute::Delete, &[item]), body, command).await?;
        Ok(())
    }

    /// Renames an item or merges it into another, and returns the target's entry. Calling it again resumes an interrupted merge.
    pub async fn merge_item(&self, item: ItemId, body: ItemMerge) -> Result<CatalogItem, Error> {
        let address = at(CatalogRoute::Merge, &[&item]);
        self.execute(address, &body, body.clone().into_command(item)).await
    }

    /// Returns the balances that merging `item` into `into` would leave in each store.
    pub async fn merge_preview(&self, item: &ItemId, into: &ItemId) -> Result<MergePreview, Error> {
        self.get(&Url(path(MergePreviewRoute::Get, &[item])).with("into", Some(into)).0).await
    }

    /// Returns a page of catalog entries, in the order in which they were first put. [`Client::catalog_items`] streams all pages.
    pub async fn catalog(&self, query: &CatalogQuery) -> Result<CatalogPage, Error> {
        self.get(&query.url(query.limit).with("after", query.after).0).await
    }

    /// Returns the rules by which the cluster reads scale labels.
    pub async fn scale_labels(&self) -> Result<ScaleLabels, Error> {
        self.get(&path(CatalogRoute::ScaleLabels, &[])).await
    }

    /// Replaces the rules by which the cluster reads scale labels.
    pub async fn set_scale_labels(&self, rules: Vec<ScaleLabel>) -> Result<ScaleLabels, Error> {
        let body = NewScaleLabels::new(rules);
        self.execute(at(CatalogRoute::SetScaleLabels, &[]), &body, body.clone().into_command()).await
    }

    /// Returns a page with the item that a scan names, if any, and with its `code_qty` or `weight_required`.
    pub async fn scan(&self, code: &Code) -> Result<CatalogPage, Error> {
        self.get(&Url(path(CatalogRoute::List, &[])).with("code", Some(code)).0).await
    }

    /// Returns the item that has the barcode `code`, and the number of its units that one scan stands for.
    /// Only [`Self::scan`] finds a weighed item by a label without a weight.
    pub async fn item_with_code(&self, code: &Code) -> Result<Option<(CatalogItem, Quantity)>, Error> {
        let page = self.scan(code).await?;
        let item = page.items.into_iter().next().filter(|_| !page.weight_required);
        Ok(item.map(|item| (item, page.code_qty.unwrap_or(Quantity::ONE))))
    }
}
