//! Reads the book entries of a run that have agreed with the records, and so have no movement.

use futures_util::{Stream, stream};
use holdfast_sdk::api::AgreedRow;
use holdfast_sdk::model::{RunId, StoreId};
use holdfast_sdk::{Client, Error};

/// The rows of a store that have agreed with a run, a page at a time.
pub fn rows<'a>(
    client: &'a Client,
    run: RunId,
    store: &'a StoreId,
) -> impl Stream<Item = Result<Vec<AgreedRow>, Error>> + 'a {
    stream::try_unfold(Some(None), move |cursor| async move {
        let Some(after) = cursor else { return Ok(None) };
        let page = client.agreed_rows(run, store, after).await?;
        Ok(Some((page.rows, page.next.map(Some))))
    })
}
