//! Reads blocks, and turns the corruption that a read finds into damaged extents. A segment file is opened for each frame that
//! is not cached, so the number of open files does not grow with the store, and a deleted file frees its space at once.

use std::fs::File;
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use super::frame::{Block, Header};
use super::index::{Point, SparseIndex};
use super::layout::{Extent, Layout, Segment, SegmentId};
use super::{INDEX_EXTENSION, SEGMENT_EXTENSION, Shared};

/// A record and the frame that holds it.
pub(super) struct Located {
    pub extent: Extent,
    seq: u64,
    /// Empty if the extent is damaged. May include blocks outside of the extent.
    blocks: Arc<[Block]>,
}

impl Located {
    /// Returns the block with the record, or `None` if it is damaged.
    pub fn block(&self) -> Option<&Block> {
        self.blocks.iter().rfind(|block| block.first <= self.seq)
    }

    fn intact_block(&self) -> io::Result<&Block> {
        let Extent { first, last, .. } = self.extent;
        self.block().ok_or_else(|| {
            io::Error::new(
                io::ErrorKind::InvalidData,
                format!("records {first} to {last} are corrupt on disk"),
            )
        })
    }
}

/// The blocks of a frame, or the records that cannot be read.
type Frame = Result<Arc<[Block]>, RangeInclusive<u64>>;

impl Shared {
    pub(super) fn block_upto(&self, seq: u64) -> io::Result<Option<Block>> {
        let found = self.locate(|layout| layout.upto(seq).map(|extent| (extent, seq.min(extent.last))))?;
        found.map(|found| found.intact_block().cloned()).transpose()
    }

    /// Returns the blocks of one frame that start at or after `seq`, which may be none, and where to continue.
    pub(super) fn blocks_from(&self, seq: u64) -> io::Result<(Vec<Block>, Option<u64>)> {
        let found = self.locate(|layout| match layout.containing(seq) {
            Some(extent) => Some((extent, seq)),
            None => layout.starting_from(seq).map(|extent| (extent, extent.first)),
        })?;
        let Some(found) = found else { return Ok((Vec::new(), None)) };
        found.intact_block()?;
        let wanted = found.seq..=found.extent.last;
        let blocks = found.blocks.iter().filter(|block| wanted.contains(&block.first)).cloned().collect();
        let end = found.blocks.last().map_or(found.extent.last, |block| block.last.min(found.extent.last));
        // The next extent may start within the last block of this one.
        let next =
            found.seq.checked_add(1).and_then(|seq| self.state.lock().manifest.layout.starting_from(seq));
        Ok((blocks, next.map(|next| next.first).filter(|next| *next <= end).or(end.checked_add(1))))
    }

    /// Reads the frame of the record that `choose` picks in an extent.
    pub(super) fn locate(
        &self,
        choose: impl Fn(&Layout) -> Option<(Extent, u64)>,
    ) -> io::Result<Option<Located>> {
        loop {
            let state = self.state.lock();
            let layout = &state.manifest.layout;
            let Some((extent, seq)) = choose(layout) else { return Ok(None) };
            let Some(id) = extent.segment else {
                return Ok(Some(Located { extent, seq, blocks: [].into() }));
            };
            let buffered =
                state.writers.iter().find(|writer| writer.id == id).map(|writer| &writer.buffer[..]);
            if let Some(blocks @ [oldest, ..]) = buffered
                && oldest.first <= seq
            {
                return Ok(Some(Located { extent, seq, blocks: blocks.into() }));
            }
            let segment = layout.segments().get(&id).copied().unwrap_or_default();
            let around = state.open_indexes.get(&id).map(|open| open.index.around(seq));
            drop(state);
            match self.frame(id, segment, seq, around)? {
                Ok(blocks) => return Ok(Some(Located { extent, seq, blocks })),
                // The next round finds the extent damaged, or gone if the segment was deleted during the read.
                Err(records) => self.mark_damaged(id, &records),
            }
        }
    }

    pub(super) fn mark_damaged(&self, id: SegmentId, records: &RangeInclusive<u64>) {
        let mut state = self.state.lock();
        if state.manifest.layout.mark_damaged(id, records) {
            state.close_freed();
            drop(state);
            let path = self.path(id, SEGMENT_EXTENSION);
            tracing::warn!(path = %path.display(), "a segment file is corrupt, truncated or missing");
        }
    }

    fn frame(
        &self,
        id: SegmentId,
        segment: Segment,
        seq: u64,
        around: Option<(Point, u64)>,
    ) -> io::Result<Frame> {
        let has_record =
            |(of, _), blocks: &Arc<[Block]>| of == id && blocks.iter().any(|block| seq <= block.last);
        if let Some(blocks) = self.frames.lock().floor((id, seq), has_record) {
            return Ok(Ok(blocks));
        }
        let file = match File::open(self.path(id, SEGMENT_EXTENSION)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Err(0..=u64::MAX)),
            file => file?,
        };
        let (mut at, last) = match around {
            Some(around) => around,
            None => self.index(id, segment, &file)?.around(seq),
        };
        loop {
            let is_expected = |header: &Header| header.first == at.first && header.end() <= segment.bytes;
            let Some(header) = Header::read(&file, at.offset)?.filter(is_expected) else {
                // Without its length, the frames up to the next indexed one cannot be found either.
                return Ok(Err(at.first..=last.min(segment.last).max(seq)));
            };
            if seq <= header.last {
                let Some(blocks) = header.read_blocks(&file)? else {
                    return Ok(Err(header.first..=header.last));
                };
                let bytes = blocks.iter().map(|block| size_of::<Block>() + block.bytes.len()).sum();
                let blocks: Arc<[Block]> = blocks.into();
                self.frames.lock().insert((id, header.first), blocks.clone(), bytes);
                return Ok(Ok(blocks));
            }
            at = Point { first: header.last + 1, offset: header.end() };
        }
    }

    fn index(&self, id: SegmentId, segment: Segment, file: &File) -> io::Result<Arc<SparseIndex>> {
        if let Some(index) = self.indexes.lock().floor(id, |of, _| of == id) {
            return Ok(index);
        }
        let index = Arc::new(SparseIndex::load(&self.path(id, INDEX_EXTENSION), file, segment)?);
        self.indexes.lock().insert(id, index.clone(), index.memory_bytes());
        Ok(index)
    }
}
