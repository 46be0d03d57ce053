//! Consecutive ledger records, regrouped by key. The comments speak of stores, which are the usual keys.
//!
//! Where stores are finely interleaved, positions alone would cost a frame's decompression per record. A span therefore also has
//! compressed copies of each store's records.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

use bytes::{Buf, BufMut};
use holdfast_model::{Record, codec};
use lz4_flex::block::{compress_prepend_size, decompress_size_prepended};

use super::ScanOrder;
use super::key::IndexKey;

/// Spans end at multiples of this sequence number. An offset within a span fits in 16 bits.
pub const SPAN_RECORDS: u64 = if cfg!(test) { 1 << 12 } else { 1 << 16 };

/// The records of one store that are compressed together.
const CHUNK_RECORDS: usize = 128;

/// A chunk that has at least one in this many of the records around it is cheap to read from the ledger, and keeps no copies.
const DENSE_STRIDE: usize = 3;

/// This many consecutive records of one store are cheap to read too, which is known before they are encoded.
const MIN_RUN_RECORDS: usize = 64;

/// A record is not copied if the copies for all its stores would be larger than this.
const MAX_RECORD_COPY_BYTES: usize = 1024;

/// An estimate of a chunk's memory besides its offsets and copies, with its store's entry in the map.
const CHUNK_BYTES: usize = 128;

pub struct Span<K> {
    pub last_read: u64,
    seqs: Range<u64>,
    keys: BTreeMap<K, Vec<Chunk>>,
    position_bytes: usize,
    copy_bytes: usize,
}

struct Chunk {
    /// Ascending and never empty. They count from the span's first record.
    offsets: Vec<u16>,
    copies: Copies,
}

/// For each offset, a length (u16) and the encoded record. A record that is not copied has length 0.
enum Copies {
    Growing(Vec<u8>),
    Compressed(Box<[u8]>),
    Dropped,
}

impl Chunk {
    fn extent(&self) -> Range<u64> {
        u64::from(self.offsets[0])..u64::from(self.offsets[self.offsets.len() - 1]) + 1
    }

    /// Compresses or drops the copies of a chunk that takes no more records, and updates the span's `copy_bytes`.
    fn seal(&mut self, copy_bytes: &mut usize) {
        let Copies::Growing(plain) = &self.copies else { return };
        *copy_bytes -= plain.len();
        self.offsets.shrink_to_fit();
        let is_dense =
            self.offsets.len() == CHUNK_RECORDS && self.extent().count() <= CHUNK_RECORDS * DENSE_STRIDE;
        self.copies = if is_dense {
            Copies::Dropped
        } else {
            let compressed = compress_prepend_size(plain);
            *copy_bytes += compressed.len();
            Copies::Compressed(compressed.as_slice().into())
        };
    }

    /// Fills in the records of `found`, which is sorted by offset, that this chunk has copies of.
    fn copy_into(&self, found: &mut [(u64, Option<Record>)]) -> Option<()> {
        let plain = match &self.copies {
            Copies::Growing(plain) => Cow::from(plain),
            Copies::Compressed(compressed) => decompress_size_prepended(compressed).ok()?.into(),
            Copies::Dropped => return None,
        };
        let mut rest = &plain[..];
        for &offset in &self.offsets {
            let length = rest.try_get_u16_le().ok()?;
            let copy = rest.split_off(..usize::from(length))?;
            if let Ok(at) = found.binary_search_by_key(&u64::from(offset), |(offset, _)| *offset) {
                found[at].1 = codec::decode_fast(copy).ok();
            }
        }
        Some(())
    }
}

impl<K: IndexKey> Span<K> {
    pub const fn starting_at(first: u64) -> Self {
        Self { last_read: 0, seqs: first..first, keys: BTreeMap::new(), position_bytes: 0, copy_bytes: 0 }
    }

    /// The records that have been indexed.
    pub fn seqs(&self) -> Range<u64> {
        self.seqs.clone()
    }

    pub const fn position_bytes(&self) -> usize {
        self.position_bytes
    }

    pub const fn copy_bytes(&self) -> usize {
        self.copy_bytes
    }

    /// Adds the records that follow [`Self::seqs`].
    pub fn extend(&mut self, records: &[Record]) {
        let mut keys = Vec::new();
        for run in records.chunk_by(K::are_alike) {
            for record in run {
                keys.extend(K::of(record));
                keys.sort_unstable();
                keys.dedup();
                let is_cheap = run.len() >= MIN_RUN_RECORDS && keys.len() == 1;
                let mut copy = if is_cheap { Vec::new() } else { codec::encode_fast(record) };
                if copy.len() * keys.len() > MAX_RECORD_COPY_BYTES {
                    copy.clear();
                }
                keys.drain(..).for_each(|key| self.push(key, &copy));
                self.seqs.end += 1;
            }
        }
        if self.seqs.end.is_multiple_of(SPAN_RECORDS) {
            self.keys.values_mut().flatten().for_each(|chunk| chunk.seal(&mut self.copy_bytes));
        }
    }

    fn push(&mut self, key: K, copy: &[u8]) {
        let chunks = self.keys.entry(key).or_insert_with(|| Vec::with_capacity(1));
        if chunks.last().is_none_or(|last| last.offsets.len() == CHUNK_RECORDS) {
            chunks.push(Chunk { offsets: Vec::new(), copies: Copies::Growing(Vec::new()) });
            self.position_bytes += CHUNK_BYTES;
        }
        let chunk = chunks.last_mut().expect("the key has a chunk");
        chunk
            .offsets
            .push(u16::try_from(self.seqs.end - self.seqs.start).expect("the record is in this span"));
        self.position_bytes += size_of::<u16>();
        if let Copies::Growing(plain) = &mut chunk.copies {
            plain.put_u16_le(copy.len() as u16);
            plain.put_slice(copy);
            self.copy_bytes += size_of::<u16>() + copy.len();
        }
        if chunk.offsets.len() == CHUNK_RECORDS {
            chunk.seal(&mut self.copy_bytes);
        }
    }

    pub fn drop_copies(&mut self) {
        self.keys.values_mut().flatten().for_each(|chunk| chunk.copies = Copies::Dropped);
        self.copy_bytes = 0;
    }

    /// Selects the oldest or newest `limit` records of `keys` among `seqs`. Returns their sequence numbers in ascending order, each
    /// with its record if there is a copy.
    pub fn find(
        &self,
        keys: &[K],
        seqs: &Range<u64>,
        order: ScanOrder,
        limit: usize,
    ) -> Vec<(u64, Option<Record>)> {
        let wanted = seqs.start - self.seqs.start..seqs.end - self.seqs.start;
        let mut offsets = Vec::new();
        for key in keys {
            let all = self.chunks(key, &wanted).iter().flat_map(|chunk| &chunk.offsets);
            let all = all.map(|&offset| u64::from(offset)).filter(|offset| wanted.contains(offset));
            match order {
                ScanOrder::OldestFirst => offsets.extend(all.take(limit)),
                ScanOrder::NewestFirst => offsets.extend(all.rev().take(limit)),
            }
        }
        offsets.sort_unstable();
        offsets.dedup();
        let selected = match order {
            ScanOrder::OldestFirst => &offsets[..limit.min(offsets.len())],
            ScanOrder::NewestFirst => &offsets[offsets.len().saturating_sub(limit)..],
        };
        let (Some(&first), Some(&last)) = (selected.first(), selected.last()) else { return Vec::new() };
        let mut found = Vec::from_iter(selected.iter().map(|&offset| (offset, None)));
        for chunk in keys.iter().flat_map(|key| self.chunks(key, &(first..last + 1))) {
            chunk.copy_into(&mut found);
        }
        found.into_iter().map(|(offset, copy)| (self.seqs.start + offset, copy)).collect()
    }

    /// The chunks of `key` that overlap `offsets`.
    fn chunks(&self, key: &K, offsets: &Range<u64>) -> &[Chunk] {
        let chunks = self.keys.get(key).map_or(&[][..], Vec::as_slice);
        let chunks = &chunks[chunks.partition_point(|chunk| chunk.extent().end <= offsets.start)..];
        &chunks[..chunks.partition_point(|chunk| chunk.extent().start < offsets.end)]
    }
}
