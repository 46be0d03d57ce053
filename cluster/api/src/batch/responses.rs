//! The response to a JSON batch.

use holdfast_model::{Outcome, Refusal, Reply};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::catalog::CatalogItem;
use crate::cluster::settings;
use crate::holds::Hold;
use crate::orders::Order;
use crate::problem::Problem;
use crate::stock::{Group, Row};
use crate::transfers::Transfer;

/// The problem for an atomic batch that was not applied. `failures` has the position and the problem of each refused command.
pub fn aborted_batch(failures: impl IntoIterator<Item = (usize, Problem)>) -> Problem {
    let failures: Vec<(usize, Problem)> = failures.into_iter().collect();
    let mut problem = Problem::from(&Refusal::BatchAborted);
    if let Some((index, first)) = failures.first() {
        problem.detail =
            format!("nothing was applied, because command {index} was refused: {}", first.detail);
        problem.retryable = failures.iter().all(|(_, failure)| failure.retryable);
    }
    let listed = failures.into_iter().map(|(index, failure)| json!(failure.with("index", index)));
    problem.with("failures", listed.collect::<Vec<_>>())
}

/// The response to a batch. Clients decode each body as arbitrary JSON, and the server encodes it from a [`ResponseBody`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema), schemars(rename = "BatchResult"))]
#[serde(rename_all = "camelCase")]
pub struct BatchResult<B = Value> {
    /// One outcome for each command, in order.
    pub outcomes: Vec<BatchOutcome<B>>,
}

/// The outcome of one command in a batch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema), schemars(rename = "BatchOutcome"))]
#[serde(rename_all = "camelCase")]
pub struct BatchOutcome<B = Value> {
    /// The HTTP status that the command would have returned on its own.
    pub status: u16,
    /// Whether the command was a retry whose earlier outcome was replayed.
    pub replayed: bool,
    /// The sequence number of the command's last movement, or 0 if it caused none.
    pub seq: u64,
    /// The body that the command would have returned on its own: a row, hold, transfer, order or problem.
    pub body: B,
}

impl BatchOutcome<ResponseBody> {
    /// Converts a reply. If `created` is set, a success that is not a replay has status 201 instead of 200.
    #[must_use]
    pub fn of(reply: &Reply, created: bool) -> Self {
        Self::explained(reply, created, |refusal| refusal.into())
    }

    /// Like [`Self::of`], with `explain` as the source of a refusal's problem.
    pub fn explained(reply: &Reply, created: bool, explain: impl FnOnce(&Refusal) -> Problem) -> Self {
        let ok = if created && !reply.replayed { 201 } else { 200 };
        let (status, body) = match &reply.result {
            Ok(outcome) => (ok, outcome.into()),
            Err(refusal) => {
                let problem = explain(refusal);
                (problem.status, ResponseBody::Problem(problem))
            }
        };
        Self { status, replayed: reply.replayed, seq: reply.seq.0, body }
    }
}

/// The response body of a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
#[allow(clippy::large_enum_variant, reason = "a body is serialized as soon as it is built")]
pub enum ResponseBody {
    /// The row after the command.
    Row(Row),
    /// The hold after the command.
    Hold(Hold),
    /// The transfer after the command.
    Transfer(Transfer),
    /// The order after the command.
    Order(Order),
    /// Why the command was refused.
    Problem(Problem),
    /// The result of any other command.
    Other(Value),
}

impl From<&Outcome> for ResponseBody {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Row(row) | Outcome::Removed(row) => Self::Row(row.into()),
            Outcome::Hold(hold) => Self::Hold(hold.into()),
            Outcome::Transfer(transfer) => Self::Transfer(transfer.into()),
            Outcome::Order(order) => Self::Order(order.into()),
            Outcome::Ticked => Self::Other(json!({})),
            Outcome::Booked(booked) => Self::Other(json!({"conflict": booked.conflict.map(Problem::from)})),
            Outcome::Group(group) => Self::Other(json!(Group::from(group))),
            Outcome::CatalogItem(entry) => Self::Other(json!(CatalogItem::from(&**entry))),
            Outcome::CatalogItemDeleted(item) => Self::Other(json!({"itemId": item})),
            Outcome::Store(store) => Self::Other(json!(crate::StoreStatus::from(&**store))),
            Outcome::Stocktake(stocktake) => Self::Other(json!(crate::Stocktake::from(&**stocktake))),
            Outcome::GroupDeleted(group) => Self::Other(json!({"groupId": group})),
            Outcome::Subscribed(id) | Outcome::Unsubscribed(id) => Self::Other(json!({"subscriptionId": id})),
            Outcome::DeadLetter(id) | Outcome::DeadLetterRemoved(id) => {
                Self::Other(json!({"deadLetterId": id}))
            }
            Outcome::Configured(config) => Self::Other(json!(settings(config))),
            Outcome::Trimmed(start) => Self::Other(json!({"oldestSeq": start.0})),
            Outcome::ModelVersion(version) => Self::Other(json!({"modelVersion": version})),
            Outcome::ApiKeyCreated(name) | Outcome::ApiKeyRevoked(name) => Self::Other(json!({"name": name})),
        }
    }
}
