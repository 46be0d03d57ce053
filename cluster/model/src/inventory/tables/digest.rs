//! Hashing of individual records, used by every table. Each part of the state's digest is the wrapping sum of its records' hashes,
//! so a change updates it without reading other records.

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_128_with_seed;

/// The parts of the digest that are kept up to date by every change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sums {
    pub stock: u128,
    pub holds: u128,
    pub transfers: u128,
    pub orders: u128,
    pub registry: u128,
    pub keys: u128,
}

/// What a record is: records of different kinds never hash alike, even when their bytes do.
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
}

/// The longest record, in bytes: a stock row.
const MAX_RECORD_BYTES: usize = 152;

/// The bytes of one record: numbers in little endian, names as their hashes, since the number that stands for a name is
/// no part of the state that members agree on.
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

    /// Adds an id, or the hash of a name.
    pub fn wide(&mut self, number: u128) -> &mut Self {
        self.put(&number.to_le_bytes())
    }

    /// Adds numbers.
    pub fn numbers(&mut self, numbers: &[u64]) -> &mut Self {
        for number in numbers {
            self.put(&number.to_le_bytes());
        }
        self
    }

    /// Adds a number that may be absent.
    pub fn optional(&mut self, number: Option<u64>) -> &mut Self {
        self.numbers(&[u64::from(number.is_some()), number.unwrap_or_default()])
    }

    /// The hash of the record.
    #[inline]
    pub fn hash(&self, kind: DigestKind) -> u128 {
        hash(kind, &self.bytes[..self.len])
    }
}

/// The hash of a record's bytes.
#[inline]
pub fn hash(kind: DigestKind, bytes: &[u8]) -> u128 {
    xxh3_128_with_seed(bytes, kind as u64)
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
