//! Idempotency keys, hashed to a fixed size. The node attaches one to a request, and `apply` looks it up in the dedup table.
//!
//! The table of store events deduplicates by id too, and also holds *markers*: ids that are derived here and record one fact each.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::{Xxh3, xxh3_64, xxh3_128};

use crate::codec::{BorrowDecode, Encode};
use crate::{Command, codec};

/// The replicated form of an `Idempotency-Key`: a hash of its scope and text, and a fingerprint of the request body.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Key {
    /// The hash of the route, the caller and the key's text.
    pub id: u128,
    /// The hash of the command before any ids were generated for it, so that a retry has the same fingerprint.
    pub fingerprint: u64,
}

impl Key {
    /// Builds the key for `text`, scoped to `route` and `caller`. `fingerprint` identifies the request that carried it.
    #[must_use]
    pub fn new(route: &str, caller: Option<&str>, text: &str, fingerprint: u64) -> Self {
        let mut hash = Xxh3::new();
        for part in [route, caller.unwrap_or_default(), text] {
            hash.update(&(part.len() as u64).to_le_bytes());
            hash.update(part.as_bytes());
        }
        Self { id: hash.digest128(), fingerprint }
    }
}

/// The key under which a store's event id is remembered.
pub(crate) fn event_key(store: &crate::StoreId, event: &crate::Event, fingerprint: u64) -> Key {
    Key { id: event_id(store, &event.id), fingerprint }
}

/// The id in the table of store events of a store's event.
pub(crate) fn event_id(store: &crate::StoreId, event: &crate::EventId) -> u128 {
    Key::new("event", Some(store.as_str()), event.as_str(), 0).id
}

/// The id in the table of store events that marks `sender` as having sent the refused event with the id `event`.
pub(crate) fn refused_event_id(event: u128, sender: &crate::Actor) -> u128 {
    Key::new("refused", Some(sender.as_str()), &event.to_string(), 0).id
}

/// The id in the table of store events that marks a movement as reversed.
pub(crate) fn reversal_id(seq: crate::Seq) -> u128 {
    Key::new("reversal", None, &seq.to_string(), 0).id
}

/// The id in the table of store events of the marker that names the document with which an event is filed.
pub(crate) fn filed_event_id(event: u128) -> u128 {
    xxh3_128(&codec::encode(&("filed event", event)))
}

/// The same for a ledger record that does not name the document of its report.
pub(crate) fn filed_record_id(seq: crate::Seq) -> u128 {
    xxh3_128(&codec::encode(&("filed record", seq)))
}

/// The id in the table of store events that marks a payment's id as the key of a refund.
pub(crate) fn payment_refund_id(payment: &crate::PaymentId) -> u128 {
    Key::new("refund", None, payment.as_str(), 0).id
}

/// The fingerprint of a command. Ids that the leader will generate must still be nil, so that they do not affect it.
#[must_use]
pub fn fingerprint(command: &Command) -> u64 {
    xxh3_64(&codec::encode(command.without_labels().as_ref().unwrap_or(command)))
}

/// The id of the dead letter that tells of a store event's conflict. The event's sender stores it, and `apply` closes it.
#[must_use]
pub fn notice_id(store: &str, event: &str) -> crate::DeadLetterId {
    let text = [store, "conflict", event].join("\0");
    crate::DeadLetterId::from_uuid(Uuid::from_u128(xxh3_128(text.as_bytes())))
}

/// The id in the table of store events of an event whose own id a void had used up before that void was voided.
pub(crate) const fn reinstated_id(event: u128) -> u128 {
    !event
}
