//! Reads the catalog for the commands that need to know items' units, or which items are tracked.

use futures_util::TryStreamExt;
use holdfast_files::columns::KnownItems;
use holdfast_sdk::api::CatalogItem;
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{CatalogQuery, Client, Error};

/// The status with which a release without a catalog responds.
const NOT_FOUND: u16 = 404;

/// Reads the entries of the items that `store` has rows for, or all entries.
pub async fn fetch(client: &Client, store: Option<&StoreId>) -> Result<KnownItems, Error> {
    let mut items = KnownItems::default();
    for_each(client, store, |entry| items.add(entry)).await?;
    Ok(items)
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
    loop {
        match entries.try_next().await {
            Ok(Some(entry)) => visit(entry),
            Ok(None) => return Ok(()),
            Err(Error::Refused(problem)) if problem.status == NOT_FOUND => return Ok(()),
            Err(error) => return Err(error),
        }
    }
}
