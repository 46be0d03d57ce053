//! Hashing of individual records, used by every table. Each part of the state's digest is the wrapping sum of its records' hashes,
//! so a change updates it without reading other records.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128_with_seed;

use crate::codec;

/// The parts of the digest that every change updates incrementally.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sums {
    pub stock: u128,
    pub holds: u128,
    pub transfers: u128,
    pub orders: u128,
    pub registry: u128,
    pub keys: u128,
}

/// The type of a hashed record. It seeds the hash, so that records of different types with the same bytes hash differently.
#[derive(Debug, Clone, Copy)]
pub enum DigestKind {
    Row = 1,
    Hold,
    HoldLine,
    Transfer,
    ItemSums,
    Key,
    Event,
    Order,
    Payment,
    Subscription,
    DeadLetter,
    ApiKey,
    RowTimes,
    StatedChange,
    Horizon,
    RowExtra,
    HoldDetail,
    OrderDetail,
    TransferDetail,
    SubscriptionSignals,
    Group,
    ArchivedRecord,
    Retention,
    OrderExtension,
    TransferExtension,
    RowPromises,
    CatalogItem,
    Monitor,
    Stocktake,
    TaggedOrder,
    TaggedTransfer,
    Recent,
    CatalogRevision,
    ScaleLabels,
    RankingBuffer,
    Agreement,
    AgreedRows,
    StoreRecord,
    StoppedRow,
    Raise,
    ForcedHold,
    OrderSubscription,
    Notices,
    HoldTerms,
    DefaultHoldTtl,
}

/// The maximum size in bytes of one record's hash input. A stock row is the largest.
const MAX_RECORD_BYTES: usize = 152;

/// A buffer for the bytes of one record. Integers are little-endian. Store and item ids are added as hashes, because their interned
/// numbers are not part of the replicated state.
pub struct DigestInput {
    bytes: [u8; MAX_RECORD_BYTES],
    len: usize,
}

impl DigestInput {
    pub fn new() -> Self {
        Self { bytes: [0; MAX_RECORD_BYTES], len: 0 }
    }

    fn put(&mut self, bytes: &[u8]) -> &mut Self {
        self.bytes[self.len..self.len + bytes.len()].copy_from_slice(bytes);
        self.len += bytes.len();
        self
    }

    /// Appends a 128-bit value: a UUID or the hash of a string.
    pub fn wide(&mut self, number: u128) -> &mut Self {
        self.put(&number.to_le_bytes())
    }

    pub fn numbers(&mut self, numbers: &[u64]) -> &mut Self {
        for number in numbers {
            self.put(&number.to_le_bytes());
        }
        self
    }

    /// Appends a presence flag and the number.
    pub fn optional(&mut self, number: Option<u64>) -> &mut Self {
        self.numbers(&[u64::from(number.is_some()), number.unwrap_or_default()])
    }

    #[inline]
    pub fn hash(&self, kind: DigestKind) -> u128 {
        hash(kind, &self.bytes[..self.len])
    }
}

#[inline]
pub fn hash(kind: DigestKind, bytes: &[u8]) -> u128 {
    xxh3_128_with_seed(bytes, kind as u64)
}

/// The digest of the tagged fields of the record `id`. It is 0 without any, so that a record that uses none keeps its digest.
pub fn of_tagged(kind: DigestKind, id: Uuid, tagged: Option<&impl Serialize>) -> u128 {
    of_optional(kind, id.as_u128(), tagged)
}

/// Like [`of_tagged`], for another optional part of a record. `id` is hashed in its own encoding, and not as a number.
pub fn of_optional(kind: DigestKind, id: impl Serialize, part: Option<&impl Serialize>) -> u128 {
    part.map_or(0, |part| hash(kind, &codec::encode(&(id, part))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hash_depends_on_kind_and_on_every_field() {
        let hash = |fields: &[u64]| DigestInput::new().wide(7).numbers(fields).hash(DigestKind::Row);
        assert_eq!(hash(&[1, 2]), hash(&[1, 2]));
        assert_ne!(hash(&[1, 2]), hash(&[2, 1]));
        assert_ne!(
            DigestInput::new().wide(7).hash(DigestKind::Key),
            DigestInput::new().wide(7).hash(DigestKind::Event)
        );
        assert_ne!(
            DigestInput::new().optional(None).hash(DigestKind::Hold),
            DigestInput::new().optional(Some(0)).hash(DigestKind::Hold)
        );
    }
}
