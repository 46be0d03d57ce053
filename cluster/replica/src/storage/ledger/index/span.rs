//! The index of one span of the ledger while it is being built in memory.

use std::collections::HashMap;
use std::ops::Range;

use holdfast_model::{Record, codec};

use super::chunk::{Chunk, Copies, Found, Selection};
use super::key::{self, KeyHash};

/// Spans end at multiples of this sequence number. An offset within a span fits in 16 bits.
pub const SPAN_RECORDS: u64 = if cfg!(test) { 1 << 12 } else { 1 << 16 };

/// This many consecutive records of one store are cheap to read from the ledger, which is known before they are encoded.
const MIN_RUN_RECORDS: usize = 64;

/// A record is not copied if the copies for all its stores would be larger than this.
const MAX_RECORD_COPY_BYTES: usize = 1024;

pub struct Span {
    pub last_read: u64,
    seqs: Range<u64>,
    stores: HashMap<KeyHash, Vec<Chunk>>,
    /// The other keys, with their offsets. Most occur once or twice, so a list for each would cost more than searching them all.
    labels: Vec<(KeyHash, u16)>,
}

impl Span {
    pub fn starting_at(first: u64) -> Self {
        Self { last_read: 0, seqs: first..first, stores: HashMap::new(), labels: Vec::new() }
    }

    /// The records that have been indexed.
    pub fn seqs(&self) -> Range<u64> {
        self.seqs.clone()
    }

    /// Adds the records that follow [`Self::seqs`].
    pub fn extend(&mut self, records: &[Record]) {
        let mut keys = Vec::new();
        for run in records.chunk_by(|one, next| one.store().is_some() && one.store() == next.store()) {
            for record in run {
                let offset = (self.seqs.end % SPAN_RECORDS) as u16;
                keys.extend(key::store_hashes(record));
                keys.sort_unstable();
                keys.dedup();
                let is_cheap = run.len() >= MIN_RUN_RECORDS && keys.len() == 1;
                let mut copy = if is_cheap { Vec::new() } else { codec::encode_fast(record) };
                if copy.len() * keys.len() > MAX_RECORD_COPY_BYTES {
                    copy.clear();
                }
                for key in keys.drain(..) {
                    let chunks = self.stores.entry(key).or_insert_with(|| Vec::with_capacity(1));
                    if chunks.last().is_none_or(Chunk::is_full) {
                        chunks.push(Chunk::new());
                    }
                    chunks.last_mut().expect("the key has a chunk").push(offset, &copy);
                }
                self.labels.extend(key::label_hashes(record).map(|key| (key, offset)));
                self.seqs.end += 1;
            }
        }
    }

    pub fn find(&self, keys: &[KeyHash], may_be_label: bool, selection: &Selection) -> Vec<Found> {
        let labels = if may_be_label { &self.labels[..] } else { &[] };
        let offsets =
            Vec::from_iter(labels.iter().filter(|(key, _)| keys.contains(key)).map(|&(_, offset)| offset));
        let labelled = (!offsets.is_empty()).then_some(Chunk { offsets, copies: Copies::Absent });
        let of_stores = keys.iter().filter_map(|key| self.stores.get(key)).flatten();
        let (mut found, chunks) = selection.apply(&Vec::from_iter(of_stores.chain(&labelled)));
        for chunk in chunks {
            chunk.copy_into(&mut found);
        }
        found
    }

    /// The chunks of a span that takes no more records, ordered by key.
    pub fn sealed_chunks(&mut self) -> Vec<(KeyHash, Chunk)> {
        let mut chunks = Vec::new();
        for (&key, of_store) in &mut self.stores {
            of_store.iter_mut().for_each(Chunk::seal);
            chunks.extend(of_store.iter().map(|chunk| (key, chunk.clone())));
        }
        let mut labels = self.labels.clone();
        labels.sort_unstable();
        labels.dedup();
        for of_key in labels.chunk_by(|one, next| one.0 == next.0) {
            let offsets = of_key.iter().map(|&(_, offset)| offset).collect();
            chunks.push((of_key[0].0, Chunk { offsets, copies: Copies::Absent }));
        }
        chunks.sort_by_key(|&(key, _)| key);
        chunks
    }
}
