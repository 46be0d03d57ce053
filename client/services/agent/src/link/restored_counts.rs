//! Sends a count whose feed position belongs to an earlier history of the cluster. After a restore that number means other movements.

use holdfast_api::{BatchCommand, Problem, Record, time};
use holdfast_sdk::MovementQuery;
use holdfast_sdk::model::Refusal;
use holdfast_service::events::{self, Destination};
use holdfast_service::of_cluster;
use serde_json::value::RawValue;

use crate::intake::Members;
use crate::storage::CountBasis;

const PAGE_MOVEMENTS: usize = 1000;

/// Applies the count with a position in the present history, and returns that form of it. If the cluster has the count in its
/// original form already, that is returned.
pub async fn rebase(
    to: Destination<'_>,
    count: Box<RawValue>,
    basis: &CountBasis,
) -> Result<Box<RawValue>, Problem> {
    let rebased = Members::of(&count).with_position(last_seen_movement(to, basis).await?);
    let Ok(command) = events::command(to.store, &rebased) else { return Ok(count) };
    let replies =
        to.client.batch(vec![BatchCommand { command, idempotency_key: None }]).await.map_err(of_cluster)?;
    Ok(if replies.iter().any(|reply| reply.result == Err(Refusal::EventExists)) { count } else { rebased })
}

/// The row's last movement that the store had received. Whatever was committed after the restore is later than its last contact.
async fn last_seen_movement(to: Destination<'_>, basis: &CountBasis) -> Result<Option<u64>, Problem> {
    let mut query = MovementQuery::default();
    (query.store_id, query.item_id) = (Some(to.store.clone()), Some(basis.item.clone()));
    query.limit = Some(PAGE_MOVEMENTS);
    let mut seen = None;
    loop {
        let page = match to.client.find_movements(&query).await {
            Ok(page) => page,
            // The row does not exist in this history.
            Err(holdfast_sdk::Error::Refused(problem)) if problem.status == 404 => return Ok(None),
            Err(error) => return Err(of_cluster(error)),
        };
        for record in &page.movements {
            let Record::Movement(movement) = record else { continue };
            let is_earlier = time::parse(&movement.at).is_some_and(|at| at.0 <= basis.current_at_ms);
            if movement.seq > basis.seq || !is_earlier {
                return Ok(seen);
            }
            seen = Some(movement.seq);
        }
        query.after = page.next;
        if query.after.is_none() {
            return Ok(seen);
        }
    }
}
