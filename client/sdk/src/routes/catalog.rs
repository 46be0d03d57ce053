//! The catalog: the names, barcodes and components of items.

use holdfast_api::routes::CatalogRoute;
use holdfast_api::{
    CatalogDeletion, CatalogEntry, CatalogItem, CatalogPage, CatalogPatch, CategoryList, ItemMerge,
    ItemOrderPage, LaunchStatus, MergePreview, NewLaunch, NewScaleLabels, NewStopSale, OffSale, Retire,
    ScaleLabels, writes,
};
use holdfast_model::{Code, ItemId, ItemName, Owner, Quantity, Reference, ScaleLabel, StoreId};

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
    /// Selects only the items that this store has a row for. It combines only with `contains` and `uncataloged`.
    pub store_id: Option<StoreId>,
    /// Selects only the items of this category.
    pub category: Option<Reference>,
    /// Selects only the items of this supplier.
    pub supplier: Option<Reference>,
    /// Selects only the items that have each of these attributes.
    pub attributes: Vec<(String, String)>,
    /// Selects only the items under a stop-sale.
    pub stopped: bool,
    /// Words that must all occur somewhere in the item's id, name and barcodes, whatever their case and accents. A page can then be
    /// short or empty and still have a `next`.
    pub contains: Option<String>,
    /// Also selects the items that have rows in the caller's stores but no entry.
    pub uncataloged: bool,
    /// Whether each entry has its units on hand.
    pub with_on_hand: bool,
    /// The `next` of the previous page.
    pub after: Option<u64>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

/// Selects the orders of [`Client::item_orders`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum OrderStage {
    /// Those with units that have not left.
    Open,
    /// Those with units that have left.
    Shipped,
    /// Those with units that have left since this time, in RFC 3339.
    ShippedSince(String),
}

impl CatalogQuery {
    /// The request for the query's conditions, with `limit` as its page size and no position.
    pub(crate) fn url(&self, limit: Option<usize>) -> Url {
        let with_attribute =
            |url: Url, (key, value): &(String, String)| url.with("attribute", Some(format!("{key}={value}")));
        (self.attributes.iter().fold(Url(path(CatalogRoute::List, &[])), with_attribute))
            .with("category", self.category.as_ref())
            .with("supplier", self.supplier.as_ref())
            .with("stopped", self.stopped.then_some(true))
            .with("q", self.words.as_ref())
            .with("contains", self.contains.as_ref())
            .with("uncataloged", self.uncataloged.then_some(true))
            .with("withOnHand", self.with_on_hand.then_some(true))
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
        self.write(&writes::PUT_CATALOG_ITEM, item, &entry).await
    }

    /// Changes the fields of an item's catalog entry that `patch` names, and creates the entry if there is none.
    pub async fn patch_catalog_item(&self, item: ItemId, patch: CatalogPatch) -> Result<CatalogItem, Error> {
        self.write(&writes::PATCH_CATALOG_ITEM, item, &patch).await
    }

    /// Deletes an item's catalog entry, which frees its codes. Its rows stay.
    pub async fn delete_catalog_item(&self, item: &ItemId) -> Result<(), Error> {
        self.delete_catalog_item_with(item, &CatalogDeletion::new()).await
    }

    /// Like [`Self::delete_catalog_item`]. After a `correction`, late events do not use the entry either.
    pub async fn delete_catalog_item_with(&self, item: &ItemId, body: &CatalogDeletion) -> Result<(), Error> {
        self.write(&writes::DELETE_CATALOG_ITEM, item.clone(), body).await?;
        Ok(())
    }

    /// Renames an item or merges it into another, and returns the target's entry. Calling it again resumes an interrupted merge.
    pub async fn merge_item(&self, item: ItemId, body: ItemMerge) -> Result<CatalogItem, Error> {
        self.write(&writes::MERGE_ITEM, item, &body).await
    }

    /// Returns the balances that merging `item` into `into` would leave in each store.
    pub async fn merge_preview(&self, item: &ItemId, into: &ItemId) -> Result<MergePreview, Error> {
        self.get(&Url(path(CatalogRoute::MergePreview, &[item])).with("into", Some(into)).0).await
    }

    /// Returns a page of catalog entries, in the order in which they were first put. [`Client::catalog_items`] streams all pages.
    pub async fn catalog(&self, query: &CatalogQuery) -> Result<CatalogPage, Error> {
        self.get(&query.url(query.limit).with("after", query.after).0).await
    }

    /// Returns the catalog's categories.
    pub async fn categories(&self) -> Result<CategoryList, Error> {
        self.get(&path(CatalogRoute::Categories, &[])).await
    }

    /// Stops the sale of an item and its kits in every store, and returns its entry.
    pub async fn stop_sale(&self, item: &ItemId, body: &NewStopSale) -> Result<CatalogItem, Error> {
        self.write(&writes::STOP_SALE, item.clone(), body).await
    }

    /// Ends an item's stop-sale, and returns its entry.
    pub async fn resume_sale(&self, item: &ItemId) -> Result<CatalogItem, Error> {
        self.write(&writes::RESUME_SALE, item.clone(), &Retire {}).await
    }

    /// Gives an item a timed start and a limit per owner, and returns its entry. Calling it again replaces both, and keeps the counters.
    pub async fn set_launch(&self, item: &ItemId, body: &NewLaunch) -> Result<CatalogItem, Error> {
        self.write(&writes::SET_LAUNCH, item.clone(), body).await
    }

    /// Ends an item's launch and its counters, and returns its entry.
    pub async fn end_launch(&self, item: &ItemId) -> Result<CatalogItem, Error> {
        self.write(&writes::END_LAUNCH, item.clone(), &Retire {}).await
    }

    /// Returns an item's launch, and what `owner` has of it.
    pub async fn launch(&self, item: &ItemId, owner: Option<&Owner>) -> Result<LaunchStatus, Error> {
        self.get(&Url(path(CatalogRoute::Launch, &[item])).with("owner", owner).0).await
    }

    /// Returns the stopped items, and the caller's stores that are paused or closed.
    pub async fn off_sale(&self) -> Result<OffSale, Error> {
        self.get(&path(CatalogRoute::OffSale, &[])).await
    }

    /// Returns all open or shipped orders of an item, as one page. A recall needs them to reach its buyers.
    pub async fn item_orders(&self, item: &ItemId, stage: &OrderStage) -> Result<ItemOrderPage, Error> {
        self.orders_with(item, None, stage).await
    }

    /// Like [`Self::item_orders`], for the orders that may have units of one lot.
    pub async fn lot_orders(
        &self,
        item: &ItemId,
        lot: &holdfast_model::LotCode,
        stage: &OrderStage,
    ) -> Result<ItemOrderPage, Error> {
        self.orders_with(item, Some(lot), stage).await
    }

    async fn orders_with(
        &self,
        item: &ItemId,
        lot: Option<&holdfast_model::LotCode>,
        stage: &OrderStage,
    ) -> Result<ItemOrderPage, Error> {
        let since = if let OrderStage::ShippedSince(time) = stage { Some(time) } else { None };
        let stage = if *stage == OrderStage::Open { "OPEN" } else { "SHIPPED" };
        let url = |after: Option<u64>| {
            let url =
                Url(path(CatalogRoute::Orders, &[item])).with("stage", Some(stage)).with("since", since);
            // The node traces the lot again for each page.
            url.with("lot", lot).with("after", after).with("limit", Some(1000)).0
        };
        let mut all: ItemOrderPage = self.get(&url(None)).await?;
        while all.next.is_some() {
            let page: ItemOrderPage = self.get(&url(all.next)).await?;
            all.orders.extend(page.orders);
            all.next = page.next;
        }
        // An order that left in several parts can be on two pages, each time with all of its units.
        let mut listed = std::collections::BTreeSet::new();
        all.orders
            .retain(|it| it.status.is_none() || listed.insert((it.order_id.clone(), it.store_id.clone())));
        Ok(all)
    }

    /// Returns the rules by which the cluster reads scale labels.
    pub async fn scale_labels(&self) -> Result<ScaleLabels, Error> {
        self.get(&path(CatalogRoute::ScaleLabels, &[])).await
    }

    /// Replaces the rules by which the cluster reads scale labels.
    pub async fn set_scale_labels(&self, rules: Vec<ScaleLabel>) -> Result<ScaleLabels, Error> {
        let body = NewScaleLabels::new(rules);
        self.write(&writes::SET_SCALE_LABELS, (), &body).await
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
