//! Builds the webhook messages that the delivery workers send. A message holds a store's next stock movements, the next order
//! events, or one part of a reset, which is a full copy of the store's rows.

use axum::http::HeaderValue;
use holdfast_api::{Cursor, Epoch};
use holdfast_sdk::model::{StoreId, SubscriptionId};
use serde::Serialize;
use serde_json::value::RawValue;

use crate::body::{ResetBody, cursor};
use crate::caches::off_sale::OffSaleLists;
use crate::clock;
use crate::registry::Subscription;
use crate::view::{Entry, Page, ResetReason};

/// A webhook message. Its ID and body are identical in every attempt.
#[derive(Debug)]
pub struct Message {
    /// The value of the `webhook-id` header. It is derived from the range of the feed that the message covers, so a redelivery of
    /// that range after a crash has the same ID.
    pub id: String,
    /// The JSON text that is signed and posted to the receiver.
    pub body: String,
    /// The feed sequence number that becomes the subscription's delivery position once the receiver accepts this message.
    pub upto: u64,
    /// The number of movements in the message.
    pub movements: u64,
    /// The trace context to send with the message.
    pub traceparent: Option<HeaderValue>,
}

/// The payload envelope of the Standard Webhooks specification.
#[derive(Serialize)]
struct Envelope<T> {
    #[serde(rename = "type")]
    kind: &'static str,
    timestamp: String,
    data: T,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Movements<'a> {
    store_id: &'a StoreId,
    after: String,
    cursor: String,
    movements: Vec<&'a RawValue>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct OrderEvents<'a> {
    store_id: &'a StoreId,
    after: &'a Cursor,
    cursor: &'a Cursor,
    events: &'a [Box<RawValue>],
}

/// The subscription that a message is for.
pub struct Recipient<'a> {
    /// The ID of the subscription that receives the message.
    pub subscription: SubscriptionId,
    /// The store whose movements or balances the message carries.
    pub store: &'a StoreId,
    /// The feed epoch, which identifies the history of the ledger that the message's sequence numbers belong to.
    pub epoch: &'a Epoch,
}

impl Recipient<'_> {
    fn id(&self, what: &str) -> String {
        format!("{}-{}-{what}", self.subscription, self.epoch)
    }
}

/// Builds a webhook message from `entries`, the store's movements after the sequence number `after`. `entries` must not be empty.
///
/// # Errors
/// Fails if an entry is not valid JSON.
pub fn movements(to: &Recipient<'_>, after: u64, entries: &[Entry]) -> serde_json::Result<Message> {
    let upto = entries.last().map_or(after, |entry| entry.seq);
    let data = Movements {
        store_id: to.store,
        after: cursor(to.epoch, after),
        cursor: cursor(to.epoch, upto),
        movements: entries.iter().map(|entry| serde_json::from_str(&entry.json)).collect::<Result<_, _>>()?,
    };
    let body = envelope("stock.movements", data)?;
    let (id, movements) = (to.id(&format!("{after}-{upto}")), entries.len() as u64);
    Ok(Message { id, body, upto, movements, traceparent: None })
}

/// Builds a webhook message from `events`, which follow the cursor `after` and end at `cursor`.
///
/// # Errors
/// Fails if the body cannot be serialized.
pub fn order_events(
    subscription: &Subscription,
    after: &Cursor,
    cursor: &Cursor,
    events: &[Box<RawValue>],
) -> serde_json::Result<Message> {
    let body =
        envelope("order.events", OrderEvents { store_id: &subscription.store, after, cursor, events })?;
    // Standard Webhooks forbids a full stop in an ID.
    let id = format!("{}-{after}-{}", subscription.id, cursor.seq).replace('.', "-");
    Ok(Message { id, body, upto: cursor.seq, movements: 0, traceparent: None })
}

/// Builds the webhook message for one part of a reset (a full copy of a store's rows), from a page of rows that was read at or
/// after the feed sequence number `seq`.
///
/// # Errors
/// Fails if the body cannot be serialized.
pub fn reset(
    to: &Recipient<'_>,
    seq: u64,
    reason: ResetReason,
    part: u32,
    page: &Page,
    off_sale: &OffSaleLists,
) -> serde_json::Result<Message> {
    let data = ResetBody::new(to.store, to.epoch, seq, reason, part, page, off_sale);
    let body = envelope("stock.reset", data)?;
    let id = to.id(&format!("reset-{seq}-{part}"));
    Ok(Message { id, body, upto: seq, movements: 0, traceparent: None })
}

fn envelope<T: Serialize>(kind: &'static str, data: T) -> serde_json::Result<String> {
    serde_json::to_string(&Envelope { kind, timestamp: clock::now_text(), data })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn a_message_includes_the_preceding_cursor_so_that_gaps_are_detectable() {
        let store = StoreId::new("S1").unwrap();
        let epoch: Epoch = "e".parse().unwrap();
        let id = SubscriptionId::from_uuid(uuid::Uuid::from_u128(1));
        let to = Recipient { subscription: id, store: &store, epoch: &epoch };
        let entry = |seq: u64, prev| Entry { seq, prev, json: format!("{{\"seq\":{seq}}}") };
        let message = movements(&to, 3, &[entry(5, 2), entry(9, 5)]).unwrap();
        assert_eq!(
            (message.id.as_str(), message.upto, message.movements),
            (format!("{id}-e-3-9").as_str(), 9, 2)
        );
        let body: Value = serde_json::from_str(&message.body).unwrap();
        assert_eq!(body["type"], "stock.movements");
        let data =
            json!({"storeId": "S1", "after": "e.3", "cursor": "e.9", "movements": [{"seq": 5}, {"seq": 9}]});
        assert_eq!(body["data"], data);
    }
}
