//! The value format of `sled_store`: several consecutive blocks under one key, because sled takes about as long to write a
//! small value as a large one. The blocks are compressed together, because their contents are repetitive.

use std::io;

use bytes::Bytes;
use holdfast_model::{Seq, codec};
use lz4_flex::block::{compress_prepend_size, decompress_size_prepended};

use crate::types::Blob;

/// Consecutive blocks, each with the sequence number of its first record.
pub type Group = Vec<(Seq, Blob)>;

/// The format byte of a value that holds a single block, whose first sequence number is the key. The uncompressed length and
/// the LZ4 data follow.
const BLOCK: u8 = 1;
/// The format byte of a value that holds a group of consecutive ledger blocks. The uncompressed length and the LZ4 data follow.
const GROUP: u8 = 2;

/// The largest uncompressed size of a group of ledger blocks, in bytes. A group must be able to hold the largest record, an order
/// event with 10,000 lines of the longest IDs (2.7 MB). A greater stored length is treated as corruption before any
/// memory is allocated.
const MAX_BYTES: u32 = 4 << 20;

/// Encodes a group of consecutive ledger blocks as one LZ4-compressed database value.
pub fn pack(group: &[(Seq, Blob)]) -> Vec<u8> {
    let mut packed = compress_prepend_size(&codec::encode(group));
    packed.insert(0, GROUP);
    packed
}

/// Decompresses and decodes the value stored under `key`.
///
/// # Errors
/// Fails if the value is corrupt.
pub fn unpack(key: Seq, packed: &[u8]) -> io::Result<Group> {
    let Some((&format, rest)) = packed.split_first() else { return Err(damaged("it is empty")) };
    let length = rest.first_chunk().map(|length| u32::from_le_bytes(*length));
    if length.is_none_or(|length| length > MAX_BYTES) {
        return Err(damaged("its length is invalid"));
    }
    let bytes = decompress_size_prepended(rest).map_err(damaged)?;
    match format {
        BLOCK => Ok(vec![(key, Blob(Bytes::from(bytes)))]),
        GROUP => codec::decode(&bytes).map_err(damaged),
        _ => Err(damaged("its format is unknown")),
    }
}

fn damaged(why: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("compressed blocks: {why}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn group() -> Group {
        let record = |number: u64| [&number.to_le_bytes()[..], b"the same store and the same item"].concat();
        let block = |first: u64| (first..first + 10).flat_map(record).collect::<Vec<u8>>();
        (0..10).map(|place| (Seq(10 * place), Blob(block(10 * place).into()))).collect()
    }

    #[test]
    fn a_packed_group_round_trips_and_is_compressed() {
        let (group, packed) = (group(), pack(&group()));
        let unpacked_bytes: usize = group.iter().map(|(_, block)| block.0.len()).sum();
        assert!(packed.len() < unpacked_bytes / 3, "{} of {unpacked_bytes}", packed.len());
        assert_eq!(unpack(Seq(0), &packed).unwrap(), group);
    }

    #[test]
    fn a_single_ungrouped_block_is_unpacked() {
        let mut packed = compress_prepend_size(b"a block");
        packed.insert(0, BLOCK);
        assert_eq!(unpack(Seq(7), &packed).unwrap(), [(Seq(7), Blob(Bytes::from_static(b"a block")))]);
    }

    #[test]
    fn a_corrupt_group_is_rejected_as_invalid_data() {
        let packed = pack(&group());
        let with = |place: usize, byte: u8| {
            let mut corrupt = packed.clone();
            corrupt[place] = byte;
            corrupt
        };
        for corrupt in [&[][..], &packed[..3], &packed[..packed.len() - 1], &with(0, 3), &with(4, 255)] {
            assert_eq!(unpack(Seq(0), corrupt).unwrap_err().kind(), io::ErrorKind::InvalidData);
        }
    }
}
