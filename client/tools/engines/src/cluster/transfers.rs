//! Reads whole lists of transfers.

use holdfast_sdk::api::TransferDetails;
use holdfast_sdk::{Client, Error, TransferQuery};

use crate::runs::BATCH;

/// Returns every transfer that `query` selects, oldest first.
pub async fn all(client: &Client, mut query: TransferQuery) -> Result<Vec<TransferDetails>, Error> {
    let mut found = Vec::new();
    query.limit = Some(BATCH);
    loop {
        let page = client.find_transfer_details(&query).await?;
        found.extend(page.transfers);
        query.after = page.next;
        if query.after.is_none() {
            return Ok(found);
        }
    }
}

/// Returns the open requests that `query` selects.
pub async fn requests(client: &Client, mut query: TransferQuery) -> Result<Vec<TransferDetails>, Error> {
    query.status = Some("REQUESTED".to_owned());
    all(client, query).await
}
