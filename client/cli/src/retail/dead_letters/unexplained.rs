//! `settle --book`: the adjustment that an `unexplained_stock` notice proposes, unless booking it would probably be wrong.

use futures_util::{StreamExt, TryStreamExt};
use holdfast_sdk::api::{DeadLetterDetails, Record, time};
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, Error};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::groups::Filter;

/// How long before a notice the same goods may have been received in Holdfast.
const RECEIVED_WITHIN_MS: i64 = 12 * 3_600_000;
/// The most of a row's movements that are searched for that receipt.
const MAX_MOVEMENTS: usize = 2000;
/// The start of the ids of the events that notices propose.
const EVENT_PREFIX: &str = "unexplained-";

#[derive(Deserialize)]
struct Body {
    event: Box<RawValue>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Proposal {
    item_id: ItemId,
    occurred_at: String,
    delta: i64,
}

/// Why no notice of a store may be booked, if none may.
pub async fn obstacle(client: &Client, store: &StoreId) -> Result<Option<String>, Error> {
    let mut filter =
        Filter { store: Some(store.clone()), cause: Some("till_restored".to_owned()), ..Filter::default() };
    Ok((!filter.read(client, 1, |_| true).await?.is_empty()).then(|| {
        format!(
            "{store} has a till_restored notice. If its till was restored, discard these notices instead; if its receipts were \
             cancelled, delete that notice first"
        )
    }))
}

/// The event to book, or why the notice must stay.
pub async fn event(
    client: &Client,
    store: &StoreId,
    letter: &DeadLetterDetails,
) -> Result<Result<Box<RawValue>, String>, Error> {
    let body = serde_json::from_slice::<Body>(&letter.body().unwrap_or_default()).ok();
    let proposal =
        body.and_then(|Body { event }| Some((serde_json::from_str::<Proposal>(event.get()).ok()?, event)));
    let Some((Proposal { item_id, occurred_at, delta }, event)) = proposal else {
        return Ok(Err(letter.reason.clone()));
    };
    let from_ms = time::parse(&occurred_at).map_or(i64::MAX, |at| at.0 - RECEIVED_WITHIN_MS);
    let mut history = client.history(store, &item_id).take(MAX_MOVEMENTS);
    while let Some(record) = history.try_next().await? {
        let Record::Movement(movement) = record else { continue };
        if time::parse(&movement.at).is_none_or(|at| at.0 < from_ms) {
            break;
        }
        let change = match movement.kind.as_str() {
            "RECEIVED" if movement.receipt_kind.as_deref() == Some("RETURN") => 0,
            "RECEIVED" | "TRANSFER_IN" | "ADJUSTED" => movement.qty,
            "WRITTEN_OFF" | "TRANSFER_OUT" => -movement.qty,
            _ => 0,
        };
        if change == delta && !movement.event_id.as_ref().is_some_and(|id| id.starts_with(EVENT_PREFIX)) {
            return Ok(Err(format!(
                "{item_id} in {store} already changed by {delta} at {} (ledger record {}). If those are the same goods, discard \
                 the notice; otherwise adjust the row first",
                movement.at, movement.seq
            )));
        }
    }
    Ok(Ok(event))
}
