//! Submits a store's events to the cluster as one batch. `events` calls it.
//!
//! A cluster at an older model version can refuse a whole batch because of one new type of event or one Unicode ID. That must not
//! hold up the store's other events.

use std::collections::HashMap;

use holdfast_api::{BatchCommand, ErrorCode, Problem};
use holdfast_sdk::Error;
use holdfast_sdk::model::{
    Command, EventId, FactKind, Reply, SHOP_FLOOR_VERSION, StoreEventKind, StoreId, UtcMillis, VERSION_9,
};

use super::Destination;
use crate::{is_basic_id, of_cluster};

/// Tests for the commands that an older cluster refuses, newest feature first.
const NEWER_FEATURES: [fn(&BatchCommand) -> bool; 4] =
    [needs_version_9, has_tagged_options, names_document_or_code, has_unicode_id];

/// Executes the commands and returns one result for each, in their order. If the cluster refuses the batch because of a newer
/// feature, the commands that use it get that refusal, and the others are executed without them.
///
/// # Errors
/// Fails if the batch was not accepted for another reason, or its outcome is unknown.
pub async fn submit(
    to: Destination<'_>,
    requests: Vec<BatchCommand>,
) -> Result<Vec<Result<Reply, Problem>>, Problem> {
    let mut pending: Vec<(usize, BatchCommand)> = requests.into_iter().enumerate().collect();
    if pending.iter().any(|(_, request)| names_document_or_code(request)) {
        sort_by_occurrence(&mut pending);
    }
    let mut results = Vec::with_capacity(pending.len());
    let replies = loop {
        let feature =
            NEWER_FEATURES.into_iter().find(|uses| pending.iter().any(|(_, request)| uses(request)));
        match (send(to, pending.iter().map(|(_, request)| request.clone()).collect()).await, feature) {
            (Ok(replies), _) => break replies,
            (Err(Error::Refused(problem)), Some(uses)) if is_too_new(&problem) => {
                let refused = pending.extract_if(.., |(_, request)| uses(request));
                results.extend(refused.map(|(position, _)| (position, Err((*problem).clone()))));
            }
            (Err(error), _) => return Err(of_cluster(error)),
        }
    };
    // The SDK returns exactly one reply per command.
    results.extend(pending.into_iter().zip(replies).map(|((position, _), reply)| (position, Ok(reply))));
    results.sort_unstable_by_key(|(position, _)| *position);
    Ok(results.into_iter().map(|(_, result)| result).collect())
}

/// Sorts events by time. Balances do not depend on their order, but documents do: a return finds nothing to take back before its
/// fulfillment.
///
/// A void occurs at the time of its event, so it comes before the correction that a store reports with that same time. It comes right
/// after its event, or first if the event is not in the batch. It also comes first for a count, which before model version 8 can be
/// voided only until it arrives.
fn sort_by_occurrence(pending: &mut [(usize, BatchCommand)]) {
    let mut places: HashMap<EventId, (UtcMillis, usize)> = HashMap::new();
    for (position, request) in pending.iter().filter(|(_, it)| !is_count(&it.command)) {
        if let Some((_, event)) = request.command.event() {
            places.entry(event.id.clone()).or_insert((event.occurred_at, *position));
        }
    }
    pending.sort_by_key(|(position, request)| match voided_by(&request.command) {
        Some(voided) => (places.get(voided).copied(), true),
        None => (request.command.occurred_at().map(|at| (at, *position)), false),
    });
}

fn is_count(command: &Command) -> bool {
    match command.plain() {
        Command::StoreEvent(event) => {
            matches!(event.kind, StoreEventKind::Scan { kind: FactKind::Count { .. }, .. })
        }
        other => matches!(other, Command::Count { .. }),
    }
}

fn voided_by(command: &Command) -> Option<&EventId> {
    let Command::StoreEvent(reported) = command.plain() else { return None };
    if let StoreEventKind::Void { event } = &reported.kind { Some(event) } else { None }
}

fn needs_version_9(request: &BatchCommand) -> bool {
    request.command.needed_model_version() >= VERSION_9
}

fn has_tagged_options(request: &BatchCommand) -> bool {
    request.command.options().tagged.if_any().is_some()
}

fn names_document_or_code(request: &BatchCommand) -> bool {
    request.command.plain().needed_model_version() >= SHOP_FLOOR_VERSION
}

/// Whether a store event's command has an ID that needs model version 4.
fn has_unicode_id(request: &BatchCommand) -> bool {
    let (Command::RecordSale { store, item, event, .. }
    | Command::Receive { store, item, event, .. }
    | Command::Count { store, item, event, .. }) = request.command.plain()
    else {
        return false;
    };
    !is_basic_id(store.as_str())
        || !is_basic_id(item.as_str())
        || event.as_ref().is_some_and(|event| !is_basic_id(event.id.as_str()))
}

async fn send(to: Destination<'_>, requests: Vec<BatchCommand>) -> Result<Vec<Reply>, Error> {
    if requests.is_empty() {
        Ok(Vec::new())
    } else if to.is_backlog {
        to.client.batch_in_background(requests).await
    } else {
        to.client.batch(requests).await
    }
}

/// Checks the results of storing a store's dead letters. A dead letter contains the store's ID, so a cluster that refuses that
/// ID can store nothing for the store, and telling it to retry would not help.
///
/// # Errors
/// Returns the cluster's refusal of the store's ID.
pub fn check_store_is_accepted<T>(store: &StoreId, stored: &[Result<T, Problem>]) -> Result<(), Problem> {
    let mut problems = stored.iter().filter_map(|result| result.as_ref().err());
    match problems.find(|problem| is_too_new(problem)) {
        Some(problem) if !is_basic_id(store.as_str()) => Err(problem.clone()),
        _ => Ok(()),
    }
}

/// Whether this is how a cluster refuses a newer feature. A node of an older release cannot decode it, and calls it malformed.
fn is_too_new(problem: &Problem) -> bool {
    matches!(problem.code, ErrorCode::ModelVersion | ErrorCode::Malformed)
}
