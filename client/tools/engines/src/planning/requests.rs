//! Reads the requested transfers that a plan must count, and requests those that it suggests.

use std::collections::{BTreeMap, HashSet};

use holdfast_sdk::api::{BatchCommand, NewShipment, Problem, Transfer};
use holdfast_sdk::model::{Quantity, Refusal, StoreId, TransferId};
use holdfast_sdk::{Client, Error, TransferQuery};
use serde::Serialize;

use super::documents::Line;
use super::ordered::Ordered;
use crate::output::failure::{CliResult, Failure};
use crate::output::{Output, quantity};

const PAGE_SIZE: usize = 1000;
/// Small enough that a checkout does not wait long behind one batch.
const BATCH_LINES: usize = 500;
/// This many lines are grouped by store at a time, because every batch reads its store's transfers first. They take about 30 MB.
const BUFFERED_LINES: usize = 100_000;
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
    /// The lines of which some or all units have been ordered since the plan was made.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    reduced: Vec<String>,
}

impl Requested {
    /// Prints the documents, and fails if any line was refused.
    pub fn report(&self, out: &Output) -> CliResult {
        for (reference, lines) in &self.references {
            out.line(&format!("requested {} as {reference}", quantity(lines, "transfer", "transfers")))?;
        }
        for line in &self.reduced {
            out.line(line)?;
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
    /// How many of the row's ids are known to be taken.
    generation: u32,
}

impl Attempt<'_> {
    fn command(&self, id: TransferId, qty: u64) -> Option<BatchCommand> {
        let line = &self.line.suggestion;
        let qty = Quantity::new(qty).ok()?;
        let mut body = NewShipment::new(line.item_id.parse().ok()?, line.store_id.parse().ok()?, qty);
        body.from_store_id = Some(line.from_store_id.as_ref()?.parse().ok()?);
        (body.transfer_id, body.reference) = (Some(id), Some(self.line.reference.clone()));
        body.requested = true;
        Some(BatchCommand { command: body.into_command().ok()?, idempotency_key: None })
    }

    fn remark(&self, reason: &str) -> String {
        format!("{} of {}: {reason}", self.line.suggestion.item_id, self.line.reference)
    }
}

/// Requests what is still missing of the transfers among `lines`. Their references start with `prefix`.
pub async fn send<'a>(
    client: &Client,
    lines: impl Iterator<Item = Result<Line<'a>, Failure>>,
    prefix: &str,
) -> Result<Requested, Failure> {
    let mut transfers =
        lines.filter(|line| !line.as_ref().is_ok_and(|line| line.suggestion.from_store_id.is_none()));
    let mut requested = Requested::default();
    loop {
        let mut by_store = BTreeMap::<String, Vec<Attempt<'a>>>::new();
        for line in transfers.by_ref().take(BUFFERED_LINES) {
            let line = line?;
            by_store
                .entry(line.suggestion.store_id.clone())
                .or_default()
                .push(Attempt { line, generation: 0 });
        }
        if by_store.is_empty() {
            return Ok(requested);
        }
        for (store, mut attempts) in by_store {
            let store: StoreId = store.parse().expect("the id comes from the cluster");
            while !attempts.is_empty() {
                attempts = match send_batch(client, &store, attempts, prefix, &mut requested).await {
                    Err(error) if error.may_pass() && !requested.references.is_empty() => {
                        let advice = "some transfers are requested, so run this command again for the rest";
                        return Err(Error::OutcomeUnknown(format!("{error}; {advice}")).into());
                    }
                    again => again?,
                };
            }
        }
    }
}

/// Sends one batch of the transfers to `store`. Returns the attempts that had to wait, and those whose id was taken.
async fn send_batch<'a>(
    client: &Client,
    store: &StoreId,
    attempts: Vec<Attempt<'a>>,
    prefix: &str,
    requested: &mut Requested,
) -> Result<Vec<Attempt<'a>>, Error> {
    let mut ordered = Ordered::new(prefix.to_owned());
    ordered.read(client, Some(store), &list_open(client, Some(store)).await?).await?;
    let (mut sent, mut commands, mut again) = (Vec::new(), Vec::new(), Vec::new());
    let mut items = HashSet::new();
    for mut attempt in attempts {
        let suggestion = &attempt.line.suggestion;
        // A row's next line depends on the outcome of its previous one.
        if commands.len() == BATCH_LINES || !items.insert(suggestion.item_id.clone()) {
            again.push(attempt);
            continue;
        }
        let qty = ordered.missing(suggestion, attempt.line.day_totals);
        let id = ordered.next_id(store.as_str(), &suggestion.item_id, &mut attempt.generation);
        if qty == 0 {
            requested.reduced.push(attempt.remark("already ordered"));
        } else if let Some(command) = attempt.command(id, qty) {
            commands.push(command);
            sent.push((attempt, qty));
        } else {
            requested.refused.push(attempt.remark("the quantity is too large for one transfer"));
        }
    }
    if commands.is_empty() {
        return Ok(again);
    }
    for ((attempt, qty), reply) in sent.into_iter().zip(client.batch_repeatable(&commands).await?) {
        match &reply.result {
            Ok(_) if !reply.replayed => {
                *requested.references.entry(attempt.line.reference.to_string()).or_default() += 1;
                if qty < attempt.line.suggestion.qty {
                    requested
                        .reduced
                        .push(attempt.remark(&format!("requested {qty}, and the rest was already ordered")));
                }
            }
            Ok(_) | Err(Refusal::TransferExists { .. }) => again.push(attempt),
            Err(refusal) => requested.refused.push(attempt.remark(&Problem::from(refusal).detail)),
        }
    }
    Ok(again)
}
