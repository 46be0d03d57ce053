//! Inserts, removes and flushes blocks.

use std::fs::{self, File};
use std::io;
use std::ops::RangeInclusive;
use std::os::unix::fs::FileExt;

use super::frame::{self, Block};
use super::index::{Point, SparseIndex};
use super::layout::{Extent, Segment, SegmentId};
use super::{DAMAGED_EXTENSION, INDEX_EXTENSION, SEGMENT_EXTENSION, Shared, State};

/// Blocks are buffered up to this size and then compressed together. Reading one record decompresses its whole frame.
const FRAME_BYTES: usize = 12 << 10;

/// A segment ends at this fraction of the store, within the bounds below. Trimming frees whole segments, so it comes within
/// that fraction of any size limit, and a large store still has few files.
const SEGMENTS_PER_STORE: u64 = 16;
const MIN_SEGMENT_BYTES: u64 = 1 << 20;
const MAX_SEGMENT_BYTES: u64 = 256 << 20;

/// One for new records, one for the gap that is being filled, and one so that a finished fill does not displace either.
const MAX_WRITERS: usize = 3;

/// Appends consecutive blocks to one segment.
pub(super) struct Writer {
    pub id: SegmentId,
    file: File,
    /// The last record that was appended.
    last: u64,
    /// The blocks of the next frame.
    pub buffer: Vec<Block>,
    buffered_bytes: usize,
}

impl Writer {
    pub fn new(id: SegmentId, file: File, last: u64) -> Self {
        Self { id, file, last, buffer: Vec::new(), buffered_bytes: 0 }
    }
}

#[derive(Default)]
pub(super) struct OpenIndex {
    pub index: SparseIndex,
    pub flushed_bytes: u64,
}

impl State {
    fn segment(&self, id: SegmentId) -> Segment {
        self.manifest.layout.segments().get(&id).copied().unwrap_or_default()
    }

    /// Writes a writer's buffer as a frame. After a failure the buffer is intact, and the next attempt overwrites the torn frame.
    fn write_frame(&mut self, writer: usize) -> io::Result<()> {
        let offset = self.segment(self.writers[writer].id).bytes;
        let writer = &mut self.writers[writer];
        let Some(first) = writer.buffer.first().map(|block| block.first) else { return Ok(()) };
        let frame = frame::encode(&writer.buffer)?;
        writer.file.write_all_at(&frame, offset)?;
        self.manifest.layout.add_frame(writer.id, frame.len() as u64, writer.last);
        self.open_indexes.entry(writer.id).or_default().index.push(Point { first, offset });
        writer.buffer.clear();
        writer.buffered_bytes = 0;
        Ok(())
    }

    fn close_writer(&mut self, writer: usize) -> io::Result<()> {
        self.write_frame(writer)?;
        self.writers.remove(writer);
        Ok(())
    }

    pub(super) fn close_freed(&mut self) {
        let segments = self.manifest.layout.segments();
        self.writers.retain(|writer| segments.contains_key(&writer.id));
        self.open_indexes.retain(|id, _| segments.contains_key(id));
    }

    fn remove_extents(&mut self, is_removed: impl Fn(&Extent) -> bool) {
        self.manifest.layout.remove(is_removed);
        self.close_freed();
    }

    /// Returns the extent that `block` continues, if its segment takes more, and makes its writer the most recently used one.
    fn continued_by(&mut self, block: &Block) -> io::Result<Option<Extent>> {
        let before = self.manifest.layout.upto(block.first);
        let Some(extent) = before.filter(|extent| extent.last.checked_add(1) == Some(block.first)) else {
            return Ok(None);
        };
        let continues = |writer: &Writer| Some(writer.id) == extent.segment && writer.last == extent.last;
        let Some(writer) = self.writers.iter().position(continues) else { return Ok(None) };
        let segment = self.segment(self.writers[writer].id);
        let share = self.manifest.layout.bytes() / SEGMENTS_PER_STORE;
        if segment.is_damaged || segment.bytes >= share.clamp(MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES) {
            self.close_writer(writer)?;
            return Ok(None);
        }
        if block.bytes.len() >= FRAME_BYTES {
            // Reading the small blocks before it should not decompress a large one.
            self.write_frame(writer)?;
        }
        self.writers[writer..].rotate_left(1);
        Ok(Some(extent))
    }
}

impl Shared {
    pub(super) fn insert(&self, block: Block) -> io::Result<()> {
        let Block { first, last, .. } = block;
        let mut state = self.state.lock();
        if let Some(extent) = state.manifest.layout.containing(first) {
            if extent.segment.is_some() && last <= extent.last {
                return Ok(());
            }
            // The block replaces damaged records, or reaches beyond the stored blocks that it overlaps.
            drop(state);
            self.remove(first..=first)?;
            state = self.state.lock();
        }
        if state.manifest.layout.damaged().is_some() {
            state.manifest.layout.split(last.saturating_add(1), None);
            state.remove_extents(|extent| extent.segment.is_none() && (first..=last).contains(&extent.first));
        }
        if let Some(extent) = state.continued_by(&block)? {
            state.manifest.layout.extend(extent, last);
        } else {
            if state.writers.len() == MAX_WRITERS {
                state.close_writer(0)?;
            }
            let id = state.manifest.layout.next_id();
            let file = File::create(self.path(id, SEGMENT_EXTENSION))?;
            state.writers.push(Writer::new(id, file, last));
            state.manifest.layout.add_segment(first, last);
        }
        let newest = state.writers.len() - 1;
        let writer = &mut state.writers[newest];
        (writer.last, writer.buffered_bytes) = (last, writer.buffered_bytes + block.bytes.len());
        writer.buffer.push(block);
        if writer.buffered_bytes >= FRAME_BYTES { state.write_frame(newest) } else { Ok(()) }
    }

    /// Splits the extent that contains record `seq` at the block boundary that `boundary` picks around that record's block.
    fn split(&self, seq: u64, boundary: impl Fn(&Block) -> u64) -> io::Result<()> {
        let inside = |extent: &Extent| extent.first < seq;
        if let Some(found) = self.locate(|layout| Some((layout.containing(seq).filter(inside)?, seq)))? {
            let at = found.block().map_or(seq, boundary);
            self.state.lock().manifest.layout.split(at, found.extent.segment);
        }
        Ok(())
    }

    pub(super) fn remove(&self, firsts: RangeInclusive<u64>) -> io::Result<()> {
        for seq in [Some(*firsts.start()), firsts.end().checked_add(1)].into_iter().flatten() {
            self.split(seq, |block| if block.first == seq { seq } else { block.last.saturating_add(1) })?;
        }
        self.state.lock().remove_extents(|extent| firsts.contains(&extent.first));
        Ok(())
    }

    pub(super) fn remove_before(&self, start: u64) -> io::Result<()> {
        self.split(start, |block| block.first)?;
        let mut state = self.state.lock();
        if state.manifest.layout.starting_from(0).is_some_and(|oldest| oldest.last < start) {
            state.remove_extents(|extent| extent.last < start);
        }
        Ok(())
    }

    pub(super) fn flush(&self) -> io::Result<()> {
        let mut files = self.files.lock();
        files.check()?;
        let mut state = self.state.lock();
        (0..state.writers.len()).try_for_each(|writer| state.write_frame(writer))?;
        let manifest = state.manifest.clone();
        let grown: Vec<_> = (state.open_indexes.iter())
            .map(|(&id, open)| (id, state.segment(id), open))
            .filter(|(_, segment, open)| segment.bytes > open.flushed_bytes)
            .map(|(id, segment, open)| (id, segment, open.index.clone(), open.flushed_bytes == 0))
            .collect();
        drop(state);

        for (id, segment, index, _) in &grown {
            match File::open(self.path(*id, SEGMENT_EXTENSION)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    self.mark_damaged(*id, &(0..=u64::MAX));
                }
                file => files.sync(&file?)?,
            }
            index.save(&self.path(*id, INDEX_EXTENSION), *segment);
        }
        if grown.iter().any(|(.., is_new)| *is_new) {
            files.sync_dir()?;
        }
        // Before the commit, because recovery deletes the segment files that the manifest does not list.
        let freed = &manifest.layout.freed;
        for (id, _) in freed.iter().filter(|(_, segment)| segment.is_damaged) {
            let aside = self.path(*id, DAMAGED_EXTENSION);
            unless_absent(fs::rename(self.path(*id, SEGMENT_EXTENSION), aside))?;
            files.sync_dir()?;
        }
        files.commit(&manifest)?;
        for (id, _) in freed {
            unless_absent(crate::host::reclaim::remove_file(&self.path(*id, SEGMENT_EXTENSION)))?;
            unless_absent(fs::remove_file(self.path(*id, INDEX_EXTENSION)))?;
            self.indexes.lock().remove(*id);
        }

        let State { manifest: current, writers, open_indexes } = &mut *self.state.lock();
        current.layout.freed.drain(..freed.len());
        for (id, segment, ..) in grown {
            open_indexes.entry(id).and_modify(|open| open.flushed_bytes = segment.bytes);
        }
        open_indexes.retain(|id, open| {
            writers.iter().any(|writer| writer.id == *id)
                || current.layout.segments().get(id).is_some_and(|segment| segment.bytes > open.flushed_bytes)
        });
        Ok(())
    }
}

fn unless_absent(done: io::Result<()>) -> io::Result<()> {
    match done {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        done => done,
    }
}
