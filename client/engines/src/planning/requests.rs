//! Reads the requested transfers that a plan must count, and requests those that it suggests.

use std::collections::{BTreeMap, HashSet};

use holdfast_sdk::api::{BatchCommand, NewShipment, Problem, Transfer};
use holdfast_sdk::model::{Quantity, Refusal, StoreId, TransferId};
use holdfast_sdk::{Client, Error, TransferQuery};
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::documents::Line;
use crate::output::failure::{CliResult, Failure};
use crate::output::{Output, quantity};

const PAGE_SIZE: usize = 1000;
/// Small enough that a checkout does not wait long behind one batch.
const BATCH_LINES: usize = 500;
const REQUESTED: &str = "REQUESTED";

/// Returns the open requests from or to `store`, or those of all the caller's stores.
pub async fn list_open(client: &Client, store: Option<&StoreId>) -> Result<Vec<Transfer>, Error> {
    let (mut query, mut requests) = (TransferQuery::default(), Vec::new());
    (query.store_id, query.status, query.limit) =
        (store.cloned(), Some(REQUESTED.to_owned()), Some(PAGE_SIZE));
    loop {
        let page = client.find_transfers(&query).await?;
        requests.extend(page.transfers);
        query.after = page.next;
        if query.after.is_none() {
            return Ok(requests);
        }
    }
}

/// What became of a plan's transfers, in the shape of `-o json`.
#[derive(Default, Serialize)]
pub struct Requested {
    /// The number of lines that are requested under each reference.
    references: BTreeMap<String, u64>,
    /// The lines that were refused, each with the reason.
    refused: Vec<String>,
}

impl Requested {
    /// Prints the documents, and fails if any line was refused.
    pub fn report(&self, out: &Output) -> CliResult {
        for (reference, lines) in &self.references {
            out.line(&format!("requested {} as {reference}", quantity(lines, "transfer", "transfers")))?;
        }
        if self.refused.is_empty() {
            return Ok(());
        }
        Err(Failure::Check(format!("some transfers were not requested:\n  {}", self.refused.join("\n  "))))
    }
}

/// A transfer to request.
struct Attempt<'a> {
    line: Line<'a>,
    /// The number of the day's earlier requests of this item on this route that are known to be done with, or counted by the plan.
    generation: u32,
}

impl Attempt<'_> {
    /// Concurrent runs derive the same id, so only one of them requests the goods.
    fn id(&self) -> TransferId {
        let Line { suggestion, reference, .. } = &self.line;
        let hash = Sha256::digest(format!("{reference}\n{}\n{}", suggestion.item_id, self.generation));
        TransferId::from_uuid(
            uuid::Builder::from_random_bytes(std::array::from_fn(|at| hash[at])).into_uuid(),
        )
    }

    fn command(&self) -> Option<BatchCommand> {
        let line = &self.line.suggestion;
        let qty = Quantity::new(line.qty).ok()?;
        let mut body = NewShipment::new(line.item_id.parse().ok()?, line.store_id.parse().ok()?, qty);
        body.from_store_id = Some(line.from_store_id.as_ref()?.parse().ok()?);
        (body.transfer_id, body.reference) = (Some(self.id()), Some(self.line.reference.clone()));
        body.requested = true;
        Some(BatchCommand { command: body.into_command().ok()?, idempotency_key: None })
    }

    fn refusal(&self, reason: &str) -> String {
        format!("{} of {}: {reason}", self.line.suggestion.item_id, self.line.reference)
    }
}

/// Requests the transfers among `lines`. `counted` has the ids of the open requests that the plan was made with.
pub async fn send<'a>(
    client: &Client,
    lines: impl Iterator<Item = Result<Line<'a>, Failure>>,
    counted: &HashSet<String>,
) -> Result<Requested, Failure> {
    let mut transfers =
        lines.filter(|line| !line.as_ref().is_ok_and(|line| line.suggestion.from_store_id.is_none()));
    let (mut requested, mut batch) = (Requested::default(), Vec::new());
    loop {
        for line in transfers.by_ref().take(BATCH_LINES - batch.len()) {
            batch.push(Attempt { line: line?, generation: 0 });
        }
        if batch.is_empty() {
            return Ok(requested);
        }
        batch = match send_batch(client, batch, counted, &mut requested).await {
            Err(error) if error.may_pass() && !requested.references.is_empty() => {
                let advice = "some transfers are requested, so run this command again for the rest";
                return Err(Error::OutcomeUnknown(format!("{error}; {advice}")).into());
            }
            again => again?,
        };
    }
}

/// Returns the attempts whose id belongs to an earlier request, with their next one.
async fn send_batch<'a>(
    client: &Client,
    batch: Vec<Attempt<'a>>,
    counted: &HashSet<String>,
    requested: &mut Requested,
) -> Result<Vec<Attempt<'a>>, Error> {
    let (mut sent, mut commands, mut again) = (Vec::new(), Vec::new(), Vec::new());
    for attempt in batch {
        if let Some(command) = attempt.command() {
            commands.push(command);
            sent.push(attempt);
        } else {
            requested.refused.push(attempt.refusal("the quantity is too large for one transfer"));
        }
    }
    if commands.is_empty() {
        return Ok(again);
    }
    for (attempt, reply) in sent.into_iter().zip(client.batch_repeatable(&commands).await?) {
        let is_taken = match &reply.result {
            Ok(_) => reply.replayed,
            Err(Refusal::TransferExists { .. }) => true,
            Err(refusal) => {
                requested.refused.push(attempt.refusal(&Problem::from(refusal).detail));
                continue;
            }
        };
        // An open request that the plan has not counted is this very line, from a retry or a concurrent run.
        let id = attempt.id();
        if is_taken
            && (counted.contains(&id.to_string()) || client.get_transfer(id).await?.status != REQUESTED)
        {
            again.push(Attempt { generation: attempt.generation + 1, ..attempt });
        } else {
            *requested.references.entry(attempt.line.reference.to_string()).or_default() += 1;
        }
    }
    Ok(again)
}
