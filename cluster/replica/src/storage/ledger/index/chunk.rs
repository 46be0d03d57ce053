//! Some of one key's records in one span: their positions, and for a store also compressed copies of them.
//!
//! Where stores are finely interleaved, positions alone would cost a frame's decompression per record, and so one store's history
//! would cost more as the chain grows.

use std::borrow::Cow;
use std::ops::Range;

use bytes::{Buf, BufMut};
use holdfast_model::{Record, codec};
use lz4_flex::block::{compress_prepend_size, decompress_size_prepended};

use super::ScanOrder;

/// The records of one store that are compressed together.
const CHUNK_RECORDS: usize = 128;

/// A chunk that has at least one in this many of the records around it is cheap to read from the ledger, and keeps no copies.
const DENSE_STRIDE: usize = 3;

#[derive(Clone)]
pub struct Chunk {
    /// Ascending and never empty. They count from the start of the span.
    pub offsets: Vec<u16>,
    pub copies: Copies,
}

/// For each offset, a length (u16) and the encoded record. A record that is not copied has length 0.
#[derive(Clone)]
pub enum Copies {
    Growing(Vec<u8>),
    Compressed(Vec<u8>),
    /// Compressed, in these bytes of the span's file.
    Stored(Range<u64>),
    Absent,
}

impl Chunk {
    pub const fn new() -> Self {
        Self { offsets: Vec::new(), copies: Copies::Growing(Vec::new()) }
    }

    pub const fn is_full(&self) -> bool {
        self.offsets.len() == CHUNK_RECORDS
    }

    pub fn push(&mut self, offset: u16, copy: &[u8]) {
        self.offsets.push(offset);
        if let Copies::Growing(plain) = &mut self.copies {
            plain.put_u16_le(copy.len() as u16);
            plain.put_slice(copy);
        }
        if self.is_full() {
            self.seal();
        }
    }

    /// Compresses or drops the copies of a chunk that takes no more records.
    pub fn seal(&mut self) {
        let Copies::Growing(plain) = &self.copies else { return };
        let is_dense = self.is_full() && self.extent().count() <= CHUNK_RECORDS * DENSE_STRIDE;
        let has_copies = plain.len() > self.offsets.len() * size_of::<u16>();
        self.copies = if has_copies && !is_dense {
            let mut compressed = compress_prepend_size(plain);
            compressed.shrink_to_fit();
            Copies::Compressed(compressed)
        } else {
            Copies::Absent
        };
    }

    pub fn extent(&self) -> Range<u64> {
        u64::from(self.offsets[0])..u64::from(self.offsets[self.offsets.len() - 1]) + 1
    }

    /// Fills in the records of `found`, which is sorted by offset, that this chunk has copies of in memory.
    pub fn copy_into(&self, found: &mut [Found]) -> Option<()> {
        let plain = match &self.copies {
            Copies::Growing(plain) => Cow::from(plain),
            Copies::Compressed(compressed) => decompress_size_prepended(compressed).ok()?.into(),
            Copies::Stored(_) | Copies::Absent => return None,
        };
        let mut rest = &plain[..];
        for &offset in &self.offsets {
            let length = rest.try_get_u16_le().ok()?;
            let copy = rest.split_off(..usize::from(length))?;
            if let Ok(at) = found.binary_search_by_key(&u64::from(offset), |found| found.offset) {
                found[at].copy = codec::decode_fast(copy).ok();
            }
        }
        Some(())
    }
}

/// A record that a look-up has selected.
pub struct Found {
    pub offset: u64,
    pub copy: Option<Record>,
}

/// The part of a span that a look-up reads.
pub struct Selection {
    pub offsets: Range<u64>,
    pub order: ScanOrder,
    pub limit: usize,
}

impl Selection {
    /// Selects the oldest or the newest records of `chunks`, and returns them in ascending order, with the chunks that have them.
    pub fn apply<'a>(&self, chunks: &[&'a Chunk]) -> (Vec<Found>, Vec<&'a Chunk>) {
        let overlaps = |chunk: &Chunk, offsets: &Range<u64>| {
            chunk.extent().start < offsets.end && offsets.start < chunk.extent().end
        };
        let all =
            chunks.iter().filter(|chunk| overlaps(chunk, &self.offsets)).flat_map(|chunk| &chunk.offsets);
        let mut offsets =
            Vec::from_iter(all.copied().filter(|&offset| self.offsets.contains(&offset.into())));
        // This sort merges the keys' ascending runs.
        offsets.sort();
        offsets.dedup();
        let selected = match self.order {
            ScanOrder::OldestFirst => &offsets[..self.limit.min(offsets.len())],
            ScanOrder::NewestFirst => &offsets[offsets.len().saturating_sub(self.limit)..],
        };
        let found =
            Vec::from_iter(selected.iter().map(|&offset| Found { offset: offset.into(), copy: None }));
        let extent =
            found.first().zip(found.last()).map_or(0..0, |(first, last)| first.offset..last.offset + 1);
        (found, chunks.iter().copied().filter(|chunk| overlaps(chunk, &extent)).collect())
    }
}
