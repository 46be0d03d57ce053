//! Reads whole lists of transfers.

use holdfast_sdk::api::Transfer;
use holdfast_sdk::{Client, Error, TransferQuery};

use crate::runs::BATCH;

/// Returns every transfer that `query` selects, oldest first.
pub async fn all(client: &Client, mut query: TransferQuery) -> Result<Vec<Transfer>, Error> {
    let mut found = Vec::new();
    query.limit = Some(BATCH);
    loop {
        let page = client.find_transfers(&query).await?;
        found.extend(page.transfers);
        query.after = page.next;
        if query.after.is_none() {
            return Ok(found);
        }
    }
}

/// Returns the open requests that `query` selects.
pub async fn requests(client: &Client, mut query: TransferQuery) -> Result<Vec<Transfer>, Error> {
    query.status = Some("REQUESTED".to_owned());
    all(client, query).await
}
