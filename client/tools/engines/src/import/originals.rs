//! Reads the IDs and texts that an export may have had before a spreadsheet changed them.

use std::sync::Arc;

use holdfast_files::columns::{KnownItems, Originals, StockReader};
use holdfast_sdk::api::{ErrorCode, Row};
use holdfast_sdk::{Client, Error};

use crate::cluster::{known_items, known_stores, snapshot_retry};
use crate::output::failure::Failure;

/// Gives `reader` the cluster's originals, and returns the catalog, which is read for them.
pub async fn provide(client: &Client, reader: &mut StockReader) -> Result<KnownItems, Failure> {
    let (mut known, mut originals) = (KnownItems::default(), Originals::default());
    known_items::for_each(client, None, |entry| {
        originals.add_entry(&entry);
        known.add(entry);
    })
    .await?;
    let directory = known_stores::directory(client).await?.unwrap_or_default();
    for store in &directory {
        originals.add_store(store);
    }
    reader.baselines().originals = Arc::new(originals);

    // An item without an entry is known only from its rows.
    let stores = reader.stores_with_changed_items()?;
    for store in stores.unwrap_or_else(|| directory.into_iter().map(|it| it.store_id).collect()) {
        let originals = Arc::make_mut(&mut reader.baselines().originals);
        let add = |(): &mut (), row: Row| {
            originals.add_id(&row.item_id);
            Ok(())
        };
        match snapshot_retry::fold(client, Some(&store), || (), add).await {
            // The import itself reports a store that the key may not read.
            Err(Error::Refused(problem)) if problem.code == ErrorCode::Forbidden => {}
            result => _ = result?,
        }
    }
    Ok(known)
}
