//! The production `Store`: append-only segment files of compressed frames (`frame`), each with a sparse `index`, and a `manifest`
//! that says which records are in which segment (`layout`).
//!
//! A flush fsyncs the new frames and then commits the manifest. Recovery returns to exactly that state and discards whatever
//! was written later, so torn and reordered writes are never read, nothing is scanned, and a bad checksum always means
//! corruption.

mod cache;
mod frame;
mod index;
mod layout;
mod manifest;
mod open;
mod read;
mod write;

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::Seq;
use parking_lot::Mutex;

use self::cache::Cache;
use self::frame::Block;
use self::index::SparseIndex;
use self::layout::SegmentId;
use self::manifest::{Manifest, ManifestFiles};
use self::write::{OpenIndex, Writer};
use super::store::{Blocks, Store};
use crate::types::Blob;

const SEGMENT_EXTENSION: &str = "seg";
const INDEX_EXTENSION: &str = "idx";
/// A segment in which corruption was found gets this extension instead of being deleted, since it may be the last copy.
const DAMAGED_EXTENSION: &str = "damaged";

/// Decoded frames by segment and first record.
type FrameCache = Cache<(SegmentId, u64), Arc<[Block]>>;

pub(super) struct SegmentStore(Arc<Shared>);

struct Shared {
    dir: PathBuf,
    /// Never held during a read from disk or an fsync.
    state: Mutex<State>,
    /// Serializes flushes. It is taken before `state`.
    files: Mutex<ManifestFiles>,
    indexes: Mutex<Cache<SegmentId, Arc<SparseIndex>>>,
    frames: Mutex<FrameCache>,
    _lock: File,
}

#[derive(Default)]
struct State {
    manifest: Manifest,
    /// The least recently used comes first.
    writers: Vec<Writer>,
    /// The indexes of the segments that have a writer or unflushed frames.
    open_indexes: BTreeMap<SegmentId, OpenIndex>,
}

impl Shared {
    fn path(&self, id: SegmentId, extension: &str) -> PathBuf {
        self.dir.join(format!("{id:012}.{extension}"))
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        // A failure loses only unflushed writes. Callers that need durability have already called `flush`.
        if let Err(error) = self.flush() {
            tracing::debug!(kind = %error.kind(), dir = %self.dir.display(), "cannot flush on closing");
        }
    }
}

impl SegmentStore {
    /// Returns the ranges of records that are not stored or are damaged, in order. The last one is unbounded.
    pub fn holes(&self) -> Vec<RangeInclusive<Seq>> {
        let holes = self.0.state.lock().manifest.layout.holes();
        holes.into_iter().map(|hole| Seq(*hole.start())..=Seq(*hole.end())).collect()
    }
}

impl Store for SegmentStore {
    fn first(&self) -> io::Result<Option<Seq>> {
        Ok(self.0.state.lock().manifest.layout.starting_from(0).map(|extent| Seq(extent.first)))
    }

    fn upto(&self, seq: Seq) -> io::Result<Option<(Seq, Bytes)>> {
        Ok(self.0.block_upto(seq.0)?.map(|block| (Seq(block.first), block.bytes)))
    }

    fn from(&self, seq: Seq) -> Blocks {
        let (shared, mut next, mut batch) = (self.0.clone(), Some(seq.0), Vec::<Block>::new().into_iter());
        Box::new(std::iter::from_fn(move || {
            loop {
                if let Some(block) = batch.next() {
                    return Some(Ok((Seq(block.first), block.bytes)));
                }
                match shared.blocks_from(next.take()?) {
                    Ok((blocks, after)) => (batch, next) = (blocks.into_iter(), after),
                    Err(error) => return Some(Err(error)),
                }
            }
        }))
    }

    fn insert(&self, seqs: RangeInclusive<Seq>, block: &[u8]) -> io::Result<()> {
        let (first, last) = (seqs.start().0, seqs.end().max(seqs.start()).0);
        self.0.insert(Block { first, last, bytes: Bytes::copy_from_slice(block) })
    }

    fn remove(&self, firsts: RangeInclusive<Seq>) -> io::Result<()> {
        self.0.remove(firsts.start().0..=firsts.end().0)
    }

    fn remove_before(&self, start: Seq) -> Option<io::Result<()>> {
        Some(self.0.remove_before(start.0))
    }

    fn reclaim(&self) -> io::Result<()> {
        let has_freed = !self.0.state.lock().manifest.layout.freed.is_empty();
        if has_freed { self.0.flush() } else { Ok(()) }
    }

    fn note(&self, name: &str) -> io::Result<Option<Bytes>> {
        Ok(self.0.state.lock().manifest.notes.get(name).map(|note| note.0.clone()))
    }

    fn put_notes(&self, notes: &[(&str, Vec<u8>)]) -> io::Result<()> {
        let notes = notes.iter().map(|(name, bytes)| ((*name).to_owned(), Blob(bytes.clone().into())));
        self.0.state.lock().manifest.notes.extend(notes);
        Ok(())
    }

    fn flush(&self) -> io::Result<()> {
        self.0.flush()
    }

    fn size_bytes(&self) -> u64 {
        self.0.state.lock().manifest.layout.bytes()
    }

    fn damaged(&self) -> Option<RangeInclusive<Seq>> {
        self.0.state.lock().manifest.layout.damaged().map(|extent| Seq(extent.first)..=Seq(extent.last))
    }

    fn start_within(&self, max_bytes: u64) -> Option<Seq> {
        self.0.state.lock().manifest.layout.start_within(max_bytes).map(Seq)
    }
}
