//! The format of an archive block: a header of four little-endian 64-bit numbers, then the encoded records.
//!
//! A block without records stands for a range that every member has lost, and whose loss an operator has accepted.

use holdfast_model::{ArchivedRecord, ClusterTime, Seq, codec};

use crate::storage::block_log::damaged;
use crate::types::LedgerError;

const HEADER_BYTES: usize = 32;

/// The extent of a block, and when it was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BlockHeader {
    /// The position of the first record.
    pub first: Seq,
    /// The position of the last record.
    pub last: Seq,
    /// The ledger's last sequence number when the records were archived.
    pub ledger_seq: Seq,
    /// The cluster time at which the records were archived.
    pub at: ClusterTime,
}

impl BlockHeader {
    /// Reads the header of a block.
    ///
    /// # Errors
    /// Fails if the block is too short.
    pub fn of(block: &[u8]) -> Result<Self, LedgerError> {
        let (words, _) = block.as_chunks::<8>();
        let words: &[[u8; 8]; 4] =
            words.first_chunk().ok_or_else(|| damaged("an archive block has no header"))?;
        let [first, last, ledger_seq, at] = words.map(u64::from_le_bytes);
        Ok(Self { first: Seq(first), last: Seq(last), ledger_seq: Seq(ledger_seq), at: ClusterTime(at) })
    }

    pub(super) fn encode(self, records: &[&ArchivedRecord]) -> Vec<u8> {
        let words = [self.first.0, self.last.0, self.ledger_seq.0, self.at.0].map(u64::to_le_bytes);
        [words.as_flattened(), &codec::encode_fast(records)].concat()
    }
}

/// Decodes a block, and checks that its records are those that its header announces.
///
/// # Errors
/// Fails if the block is corrupt.
pub fn decode(block: &[u8]) -> Result<(BlockHeader, Vec<ArchivedRecord>), LedgerError> {
    let header = BlockHeader::of(block)?;
    let codec::AtMost::<{ usize::MAX }, ArchivedRecord>(records) = codec::decode_fast(&block[HEADER_BYTES..])
        .map_err(|error| damaged(format!("an archive block: {error}")))?;
    let is_dense = records.iter().map(|record| record.position().0).eq(header.first.0..=header.last.0);
    if header.first <= header.last && (is_dense || records.is_empty()) {
        Ok((header, records))
    } else {
        Err(damaged(format!("the archive block at {} does not match its header", header.first)))
    }
}

/// Re-encodes a block without the records after `upto`.
///
/// # Errors
/// Fails if the block is corrupt.
pub fn cut(block: &[u8], upto: Seq) -> Result<Vec<u8>, LedgerError> {
    let (header, records) = decode(block)?;
    let kept: Vec<&ArchivedRecord> = records.iter().filter(|record| record.position() <= upto).collect();
    Ok(BlockHeader { last: header.last.min(upto), ..header }.encode(&kept))
}

pub(super) fn last_of(block: &[u8]) -> Result<Seq, LedgerError> {
    Ok(BlockHeader::of(block)?.last)
}

pub(super) fn end_of(first: Seq, block: &[u8]) -> Option<Seq> {
    let (header, _) = decode(block).ok()?;
    (header.first == first).then_some(header.last)
}
