//! Reads the catalog for the commands that convert between a file's quantities and the cluster's.

use futures_util::TryStreamExt;
use holdfast_files::columns::KnownItems;
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{CatalogQuery, Client, Error};

/// The status with which a release without a catalog responds.
const NOT_FOUND: u16 = 404;

/// Reads the entries of the items that `store` has rows for, or all entries.
pub async fn fetch(client: &Client, store: Option<&StoreId>) -> Result<KnownItems, Error> {
    let (mut query, mut items) = (CatalogQuery::default(), KnownItems::default());
    query.store_id = store.cloned();
    let mut entries = client.catalog_items(&query);
    loop {
        match entries.try_next().await {
            Ok(Some(entry)) => items.add(entry),
            Ok(None) => return Ok(items),
            Err(Error::Refused(problem)) if problem.status == NOT_FOUND => return Ok(items),
            Err(error) => return Err(error),
        }
    }
}
