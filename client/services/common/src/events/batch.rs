//! Submits a store's events to the cluster as one batch. `events` calls it.

use std::collections::HashMap;

use holdfast_api::{BatchCommand, Problem};
use holdfast_sdk::model::{Command, EventId, FactKind, Reply, StoreEventKind, UtcMillis};

use super::Destination;
use crate::of_cluster;

/// Executes the commands and returns one reply for each, in their order.
///
/// # Errors
/// Fails if the batch was not accepted, or its outcome is unknown.
pub async fn submit(to: Destination<'_>, requests: Vec<BatchCommand>) -> Result<Vec<Reply>, Problem> {
    if requests.is_empty() {
        return Ok(Vec::new());
    }
    let mut pending: Vec<(usize, BatchCommand)> = requests.into_iter().enumerate().collect();
    if pending.iter().any(|(_, request)| names_document_or_code(request)) {
        sort_by_occurrence(&mut pending);
    }
    let (positions, requests): (Vec<_>, Vec<_>) = pending.into_iter().unzip();
    let replies = if to.is_backlog {
        to.client.batch_in_background(requests).await
    } else {
        to.client.batch(requests).await
    };
    // The SDK returns exactly one reply per command.
    let mut replies = Vec::from_iter(positions.into_iter().zip(replies.map_err(of_cluster)?));
    replies.sort_unstable_by_key(|(position, _)| *position);
    Ok(replies.into_iter().map(|(_, reply)| reply).collect())
}

/// Sorts events by time. Balances do not depend on their order, but documents do: a return finds nothing to take back before its
/// fulfillment.
///
/// A void occurs at the time of its event, so it comes before the correction that a store reports with that same time. It comes right
/// after its event, or first if the event is not in the batch. It also comes first for a count, which then never changes the row.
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

fn names_document_or_code(request: &BatchCommand) -> bool {
    matches!(request.command.plain(), Command::StoreEvent(_))
}
