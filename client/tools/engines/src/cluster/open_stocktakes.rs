//! Finds the stocktakes that an import or the removal of a store would disturb.

use holdfast_sdk::api::{Stocktake, StocktakeStatus};
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{Client, Error};

/// The stocktakes that are open or being posted. A node of an older release has no such route, and none.
pub async fn unfinished(client: &Client, store: Option<&StoreId>) -> Result<Vec<Stocktake>, Error> {
    let mut found = match client.stocktakes(store, None).await {
        Err(Error::Refused(problem)) if problem.status == 404 => Vec::new(),
        found => found?,
    };
    found.retain(|stocktake| matches!(stocktake.status, StocktakeStatus::Open | StocktakeStatus::Posting));
    Ok(found)
}
