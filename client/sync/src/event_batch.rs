//! Submits store events to a cluster that may not accept Unicode IDs yet. `events` calls it.
//!
//! Such a cluster can refuse a whole batch because of one ID. That must not hold up the store's other events.

use holdfast_api::{BatchCommand, ErrorCode, Problem};
use holdfast_sdk::model::{Command, Reply, StoreId};
use holdfast_sdk::{Client, Error};
use holdfast_service::{is_basic_id, of_cluster};

/// Executes the commands in order and returns one result for each. If the cluster refuses the batch because of Unicode IDs, the
/// commands that have one get that refusal, and the others are executed without them.
///
/// # Errors
/// Fails if the batch was not accepted for another reason, or its outcome is unknown.
pub async fn submit(
    client: &Client,
    mut requests: Vec<BatchCommand>,
) -> Result<Vec<Result<Reply, Problem>>, Problem> {
    let is_unicode: Vec<bool> = requests.iter().map(has_unicode_id).collect();
    if !is_unicode.contains(&true) {
        return Ok(send(client, requests).await.map_err(of_cluster)?.into_iter().map(Ok).collect());
    }
    let refusal = match send(client, requests.clone()).await {
        Ok(replies) => return Ok(replies.into_iter().map(Ok).collect()),
        Err(Error::Refused(problem)) if refuses_unicode_ids(&problem) => *problem,
        Err(error) => return Err(of_cluster(error)),
    };
    requests.retain(|request| !has_unicode_id(request));
    let mut replies = send(client, requests).await.map_err(of_cluster)?.into_iter();
    // The SDK returns exactly one reply per command.
    Ok(is_unicode
        .into_iter()
        .filter_map(|is_refused| if is_refused { Some(Err(refusal.clone())) } else { replies.next().map(Ok) })
        .collect())
}

/// Whether a store event's command has an ID that needs model version 4.
fn has_unicode_id(request: &BatchCommand) -> bool {
    let (Command::RecordSale { store, item, event, .. }
    | Command::Receive { store, item, event, .. }
    | Command::Count { store, item, event, .. }) = &request.command
    else {
        return false;
    };
    !is_basic_id(store.as_str())
        || !is_basic_id(item.as_str())
        || event.as_ref().is_some_and(|event| !is_basic_id(event.id.as_str()))
}

async fn send(client: &Client, requests: Vec<BatchCommand>) -> Result<Vec<Reply>, Error> {
    if requests.is_empty() { Ok(Vec::new()) } else { client.batch(requests).await }
}

/// Checks the results of storing a store's dead letters. A dead letter contains the store's ID, so a cluster that refuses that
/// ID can store nothing for the store, and telling it to retry would not help.
///
/// # Errors
/// Returns the cluster's refusal of the store's ID.
pub fn check_store_is_accepted<T>(store: &StoreId, stored: &[Result<T, Problem>]) -> Result<(), Problem> {
    let mut problems = stored.iter().filter_map(|result| result.as_ref().err());
    match problems.find(|problem| refuses_unicode_ids(problem)) {
        Some(problem) if !is_basic_id(store.as_str()) => Err(problem.clone()),
        _ => Ok(()),
    }
}

/// Whether this is how a cluster refuses a Unicode ID. A node of an older release cannot decode one, and calls it malformed.
fn refuses_unicode_ids(problem: &Problem) -> bool {
    matches!(problem.code, ErrorCode::ModelVersion | ErrorCode::Malformed)
}
