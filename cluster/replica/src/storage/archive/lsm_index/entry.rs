//! The keys and values of the index. The first byte of a key is its kind:
//!
//! | Kind | Rest of the key | Value |
//! |---|---|---|
//! | 0 | the name of a marker | a position |
//! | 1 to 5 | an id, as in [`holdfast_model::ArchiveId::to_bytes`] | the record's position |
//! | 6 | the hash of a reference, then an order's cursor | the order's position, then its id |

use std::io;
use std::ops::Bound;

use holdfast_model::{ArchivedRecord, OrderId, ReferenceKey, Seq};
use lsm_tree::Slice;
use uuid::Uuid;

use crate::storage::lsm_engine::corrupt;

pub type Key = [u8; 17];

pub type KeyRange = (Bound<Key>, Bound<Key>);

/// The marker of the position up to which the tables have every record.
pub const FLUSHED: &[u8] = b"\0flushed";

/// The marker of the position before which the tables have no entries.
pub const PURGED: &[u8] = b"\0purged";

const REFERENCE_KIND: u8 = 6;

/// One key with its value.
pub struct Entry {
    pub key: Key,
    pub position: Seq,
    /// Set if the key is a reference.
    pub order: Option<OrderId>,
}

impl Entry {
    pub fn all_of(record: &ArchivedRecord) -> impl Iterator<Item = Self> + use<> {
        let position = record.position();
        let by_reference = record.reference().map(|(ReferenceKey { hash, cursor, .. }, order)| Self {
            key: reference_key(hash, cursor),
            position,
            order: Some(order),
        });
        record.ids().map(move |id| Self { key: id.to_bytes(), position, order: None }).chain(by_reference)
    }

    pub fn value(&self) -> Slice {
        let position = self.position.0.to_be_bytes();
        self.order
            .map_or_else(|| position.into(), |order| [&position[..], order.uuid().as_bytes()].concat().into())
    }
}

fn reference_key(hash: u64, cursor: u64) -> Key {
    let mut key = [REFERENCE_KIND; 17];
    key[1..9].copy_from_slice(&hash.to_be_bytes());
    key[9..].copy_from_slice(&cursor.to_be_bytes());
    key
}

/// The keys with the reference hash of `after` and a higher cursor.
pub fn keys_after(after: ReferenceKey) -> KeyRange {
    (
        Bound::Excluded(reference_key(after.hash, after.cursor)),
        Bound::Included(reference_key(after.hash, u64::MAX)),
    )
}

pub fn is_marker(key: &[u8]) -> bool {
    key.first() == Some(&0)
}

pub fn cursor_in(key: &[u8]) -> u64 {
    key.last_chunk().copied().map_or(0, u64::from_be_bytes)
}

pub fn position_in(value: &[u8]) -> io::Result<Seq> {
    let bytes = value.first_chunk().ok_or_else(|| corrupt("an entry has no position"))?;
    Ok(Seq(u64::from_be_bytes(*bytes)))
}

pub fn order_in(value: &[u8]) -> io::Result<OrderId> {
    let uuid = value.get(8..).and_then(|bytes| Uuid::from_slice(bytes).ok());
    uuid.map(OrderId::from_uuid).ok_or_else(|| corrupt("an entry has no order id"))
}
