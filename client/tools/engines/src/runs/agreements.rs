//! Reads the book entries of a run that have agreed with the records, and so have no movement.

use futures_util::{Stream, stream};
use holdfast_sdk::api::{AgreedRow, Agreement};
use holdfast_sdk::model::{ItemId, RunId, StoreId};
use holdfast_sdk::{Client, Error};

const NOT_FOUND: u16 = 404;

/// A node of an earlier release lacks the route, and its cluster has no agreements.
fn unless_unknown(result: Result<Vec<Agreement>, Error>) -> Result<Vec<Agreement>, Error> {
    match result {
        Err(Error::Refused(problem)) if problem.status == NOT_FOUND => Ok(Vec::new()),
        result => result,
    }
}

/// A run's agreements in the caller's stores.
pub async fn of_run(client: &Client, run: RunId) -> Result<Vec<Agreement>, Error> {
    unless_unknown(client.agreements_of_run(run).await)
}

/// The agreements of a store, or those that have one of its items, oldest first.
pub async fn of_store(
    client: &Client,
    store: &StoreId,
    item: Option<&ItemId>,
) -> Result<Vec<Agreement>, Error> {
    unless_unknown(client.agreements_of_store(store, item).await)
}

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
