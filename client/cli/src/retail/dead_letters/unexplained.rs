//! `settle --book`: the adjustment that an `unexplained_stock` notice proposes, unless booking it would probably be wrong.

use futures_util::{StreamExt, TryStreamExt};
use holdfast_sdk::api::{DeadLetterDetails, Movement, Record, time};
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, Error};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::groups::Filter;

/// How long before a notice the same goods may have been received in Holdfast.
const RECEIVED_WITHIN_MS: i64 = 12 * 3_600_000;
/// How long before a notice a count may have found the same change. It covers an agent that was stopped for a weekend.
const COUNTED_WITHIN_MS: i64 = 72 * 3_600_000;
/// The most of a row's movements that are searched for either.
const MAX_MOVEMENTS: usize = 2000;
/// The start of the ids of the events that notices propose.
const EVENT_PREFIX: &str = "unexplained-";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Body {
    /// The row's last movement when it last equalled the till's.
    #[serde(default)]
    agreed_seq: u64,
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
        body.and_then(|body| Some((serde_json::from_str::<Proposal>(body.event.get()).ok()?, body)));
    let Some((Proposal { item_id, occurred_at, delta }, Body { agreed_seq, event })) = proposal else {
        return Ok(Err(letter.reason.clone()));
    };
    let noticed_ms = time::parse(&occurred_at).map_or(0, |at| at.0);
    let mut history = client.history(store, &item_id).take(MAX_MOVEMENTS);
    let mut total = 0;
    while let Some(record) = history.try_next().await? {
        let Record::Movement(movement) = record else { continue };
        let age_ms = time::parse(&movement.at).map_or(i64::MAX, |at| noticed_ms - at.0);
        if age_ms > COUNTED_WITHIN_MS {
            break;
        }
        let change = Some(goods_moved(&movement))
            .filter(|it| it.signum() == delta.signum() && age_ms <= RECEIVED_WITHIN_MS);
        total += change.unwrap_or(0);
        let may_include =
            movement.qty == delta || (movement.seq > agreed_seq && movement.qty.signum() == delta.signum());
        let found = if movement.kind == "COUNTED" && may_include {
            format!("a count found {:+}", movement.qty)
        } else if change == Some(delta) || total == delta {
            format!("it already changed by {delta}")
        } else {
            continue;
        };
        return Ok(Err(format!(
            "{item_id} in {store}: {found} at {} (ledger record {}). If that includes the till's change, discard the notice; \
             otherwise count or adjust the item first",
            movement.at, movement.seq
        )));
    }
    Ok(Ok(event))
}

/// The units of a delivery, a transfer, a loss or an adjustment, unless another notice has proposed it.
fn goods_moved(movement: &Movement) -> i64 {
    match movement.kind.as_str() {
        _ if movement.event_id.as_ref().is_some_and(|id| id.starts_with(EVENT_PREFIX)) => 0,
        "RECEIVED" if movement.receipt_kind.as_deref() == Some("RETURN") => 0,
        "RECEIVED" | "TRANSFER_IN" | "ADJUSTED" => movement.qty,
        "WRITTEN_OFF" | "TRANSFER_OUT" => -movement.qty,
        _ => 0,
    }
}
