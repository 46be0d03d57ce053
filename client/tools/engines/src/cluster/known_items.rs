//! Reads the catalog for the commands that need to know items' units, or which items are tracked.

use std::collections::{HashMap, HashSet};

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_files::columns::KnownItems;
use holdfast_sdk::api::{CatalogItem, ErrorCode, Row, UnitTotals};
use holdfast_sdk::model::{ItemId, StoreId, Unit};
use holdfast_sdk::{CatalogQuery, Client, Error};

use super::snapshot_retry;
use crate::output::{Output, amounts};

/// Enough to read the items of a page of orders in a few round trips.
const CONCURRENT_READS: usize = 16;

/// The units of the items that are weighed or measured, by which their quantities are written and added up.
#[derive(Default)]
pub struct Units(HashMap<String, Unit>);

impl Units {
    /// Reads the units of the items that `store` has rows for, or of all items.
    pub async fn fetch(client: &Client, store: Option<&StoreId>) -> Result<Self, Error> {
        let mut units = Self::default();
        for_each(client, store, |entry| units.add(&entry)).await?;
        Ok(units)
    }

    /// Reads the units of the items of a table. JSON has the API's whole numbers, and needs none.
    pub async fn for_table(client: &Client, out: &Output, items: HashSet<&str>) -> Result<Self, Error> {
        let items = items.into_iter().filter(|_| !out.is_json()).filter_map(|item| item.parse().ok());
        let reads = Vec::from_iter(items.map(|item: ItemId| async move { client.catalog_item(&item).await }));
        let (mut units, mut entries) =
            (Self::default(), stream::iter(reads).buffer_unordered(CONCURRENT_READS));
        while let Some(entry) = entries.next().await {
            match entry {
                Ok(entry) => units.add(&entry),
                // The item has no entry, or the key may not read the catalog.
                Err(Error::Refused(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(units)
    }

    pub(crate) fn add(&mut self, entry: &CatalogItem) {
        self.0.extend(entry.unit.clone().map(|unit| (entry.item_id.to_string(), unit)));
    }

    pub(crate) fn of(&self, item: &str) -> Option<&Unit> {
        self.0.get(item)
    }

    /// Writes a quantity of `item`, as in `1.500 kg`.
    pub fn amount(&self, qty: impl TryInto<i64>, item: &str) -> String {
        amounts::in_unit(qty.try_into().unwrap_or(i64::MAX), self.of(item))
    }

    /// Adds up quantities of items, each unit on its own.
    pub fn total<'a>(&self, lines: impl Iterator<Item = (&'a String, impl TryInto<i64>)>) -> UnitTotals {
        let mut totals = UnitTotals::default();
        for (item, qty) in lines {
            totals.add(qty.try_into().unwrap_or(i64::MAX), self.of(item));
        }
        totals
    }
}

impl From<&KnownItems> for Units {
    fn from(known: &KnownItems) -> Self {
        Self(known.ids().filter_map(|item| Some((item.to_string(), known.unit_of(item)?.clone()))).collect())
    }
}

/// Reads the entries of the items that `store` has rows for, or all entries.
pub async fn fetch(client: &Client, store: Option<&StoreId>) -> Result<KnownItems, Error> {
    let mut items = KnownItems::default();
    for_each(client, store, |entry| items.add(entry)).await?;
    Ok(items)
}

/// Tells `known` of the items that have rows in `store`, or in any store, as far as the key may read them.
pub async fn add_stocked(
    client: &Client,
    store: Option<&StoreId>,
    known: &mut KnownItems,
) -> Result<(), Error> {
    let add = |(): &mut (), row: Row| {
        known.stocked.extend(ItemId::new(row.item_id).ok());
        Ok(())
    };
    match snapshot_retry::fold(client, store, || (), add).await {
        Err(error) if error.code() == Some(ErrorCode::Forbidden) => Ok(()),
        result => result.map(drop),
    }
}

/// Tells `known` how the items that have an entry or a row are spelt, as far as the key may read them.
pub async fn add_spellings(client: &Client, known: &mut KnownItems) -> Result<(), Error> {
    let mut query = CatalogQuery::default();
    query.uncataloged = true;
    let mut entries = client.catalog_items(&query);
    while let Some(entry) = entries.next().await {
        match entry {
            Err(error) if error.code() == Some(ErrorCode::Forbidden) => break,
            entry => known.add_spelling(entry?.item_id),
        }
    }
    Ok(())
}

/// Visits the entries that [`fetch`] reads.
pub async fn for_each(
    client: &Client,
    store: Option<&StoreId>,
    mut visit: impl FnMut(CatalogItem),
) -> Result<(), Error> {
    let mut query = CatalogQuery::default();
    query.store_id = store.cloned();
    let mut entries = client.catalog_items(&query);
    while let Some(entry) = entries.try_next().await? {
        visit(entry);
    }
    Ok(())
}
