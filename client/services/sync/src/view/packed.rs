//! The form in which the view holds a row, in memory and in its journal.

use std::fmt;

use holdfast_sdk::model::codec::CodecError;
use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::record::Row;

/// The most bytes that fit beside a length and a tag in three words. A row with everyday quantities has 10 to 22.
const INLINE_BYTES: usize = 22;

/// An encoded [`Row`], which takes a fifth of the memory.
#[derive(Clone)]
pub enum PackedRow {
    Inline { len: u8, bytes: [u8; INLINE_BYTES] },
    Boxed(Box<[u8]>),
}

impl PackedRow {
    pub fn of(row: &Row) -> Self {
        Self::from_encoded(&row.encode())
    }

    pub fn from_encoded(encoded: &[u8]) -> Self {
        let mut bytes = [0; INLINE_BYTES];
        let Some(used) = bytes.get_mut(..encoded.len()) else { return Self::Boxed(encoded.into()) };
        used.copy_from_slice(encoded);
        Self::Inline { len: encoded.len() as u8, bytes }
    }

    pub fn unpack(&self) -> Result<Row, CodecError> {
        Row::decode(self.encoded())
    }

    fn encoded(&self) -> &[u8] {
        match self {
            Self::Inline { len, bytes } => &bytes[..usize::from(*len)],
            Self::Boxed(bytes) => bytes,
        }
    }
}

impl Serialize for PackedRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(self.encoded())
    }
}

impl<'de> Deserialize<'de> for PackedRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_bytes(BytesVisitor)
    }
}

struct BytesVisitor;

impl Visitor<'_> for BytesVisitor {
    type Value = PackedRow;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an encoded row")
    }

    fn visit_bytes<E: Error>(self, encoded: &[u8]) -> Result<PackedRow, E> {
        Ok(PackedRow::from_encoded(encoded))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_everyday_row_takes_24_bytes_and_a_large_one_stays_exact() {
        let mut row = Row { available: 900, version: 5000, last_seq: 4_000_000_000, ..Row::default() };
        row.detail.low_stock_at = Some(12);
        assert!(matches!(PackedRow::of(&row), PackedRow::Inline { .. }) && size_of::<PackedRow>() <= 24);
        assert_eq!(PackedRow::of(&row).unpack().unwrap(), row);
        (row.available, row.detail.incoming) = (i64::MIN, u128::MAX);
        assert_eq!(PackedRow::of(&row).unpack().unwrap(), row);
    }
}
