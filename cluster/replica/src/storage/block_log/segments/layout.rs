//! Maps records to segments, without any I/O. Segment files never change in place, so blocks are removed by narrowing or
//! splitting the extents that refer to them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

pub(super) type SegmentId = u64;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Segment {
    /// The length of its frames. Anything beyond it in the file is an unflushed write.
    pub bytes: u64,
    /// The last record in its frames, which may have been removed since.
    pub last: u64,
    pub is_damaged: bool,
}

/// Consecutive whole blocks of one segment.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Extent {
    pub first: u64,
    pub last: u64,
    /// `None` if the records were stored, but have been found corrupt or absent.
    pub segment: Option<SegmentId>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Layout {
    next_id: SegmentId,
    segments: BTreeMap<SegmentId, Segment>,
    /// Keyed by first record. Every block of an extent starts before the next extent.
    extents: BTreeMap<u64, Extent>,
    /// The sum of the segments' lengths.
    bytes: u64,
    /// The key of the oldest damaged extent.
    damaged: Option<u64>,
    /// Segments without extents, whose files can go once a manifest without them is durable.
    #[serde(skip)]
    pub freed: Vec<(SegmentId, Segment)>,
}

impl Layout {
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    pub fn next_id(&self) -> SegmentId {
        self.next_id
    }

    pub fn segments(&self) -> &BTreeMap<SegmentId, Segment> {
        &self.segments
    }

    pub fn damaged(&self) -> Option<Extent> {
        self.extents.get(&self.damaged?).copied()
    }

    /// Returns the last extent that starts at or before `seq`.
    pub fn upto(&self, seq: u64) -> Option<Extent> {
        self.extents.range(..=seq).next_back().map(|(_, extent)| *extent)
    }

    /// Returns the first extent that starts at or after `seq`.
    pub fn starting_from(&self, seq: u64) -> Option<Extent> {
        self.extents.range(seq..).next().map(|(_, extent)| *extent)
    }

    pub fn containing(&self, seq: u64) -> Option<Extent> {
        self.upto(seq).filter(|extent| seq <= extent.last)
    }

    /// Adds the segment `next_id` with one block.
    pub fn add_segment(&mut self, first: u64, last: u64) {
        self.segments.insert(self.next_id, Segment::default());
        self.extents.insert(first, Extent { first, last, segment: Some(self.next_id) });
        self.next_id += 1;
    }

    pub fn extend(&mut self, extent: Extent, last: u64) {
        self.extents.insert(extent.first, Extent { last, ..extent });
    }

    pub fn add_frame(&mut self, id: SegmentId, bytes: u64, last: u64) {
        if let Some(segment) = self.segments.get_mut(&id) {
            (segment.bytes, segment.last) = (segment.bytes + bytes, last);
            self.bytes += bytes;
        }
    }

    /// Starts a new extent at `at`, where a block of `segment` starts, unless the records are no longer in that segment.
    pub fn split(&mut self, at: u64, segment: Option<SegmentId>) {
        if let Some(extent) =
            self.containing(at).filter(|extent| extent.first < at && extent.segment == segment)
        {
            self.extents.insert(extent.first, Extent { last: at - 1, ..extent });
            self.extents.insert(at, Extent { first: at, ..extent });
        }
    }

    /// Removes the extents for which `is_removed` holds.
    pub fn remove(&mut self, is_removed: impl Fn(&Extent) -> bool) {
        let before = self.extents.len();
        self.extents.retain(|_, extent| !is_removed(extent));
        if self.extents.len() < before {
            self.settle();
        }
    }

    /// Marks those of `records` as damaged that are in the segment `id`, and returns whether there were any.
    pub fn mark_damaged(&mut self, id: SegmentId, records: &RangeInclusive<u64>) -> bool {
        self.split(*records.start(), Some(id));
        self.split(records.end().saturating_add(1), Some(id));
        let mut is_new = false;
        for extent in self.extents.values_mut() {
            if extent.segment == Some(id) && records.contains(&extent.first) {
                (extent.segment, is_new) = (None, true);
            }
        }
        if is_new {
            self.segments.entry(id).and_modify(|segment| segment.is_damaged = true);
            self.settle();
        }
        is_new
    }

    fn settle(&mut self) {
        self.damaged =
            self.extents.values().find(|extent| extent.segment.is_none()).map(|extent| extent.first);
        let used: BTreeSet<_> = self.extents.values().filter_map(|extent| extent.segment).collect();
        self.segments.retain(|id, segment| {
            if !used.contains(id) {
                self.bytes -= segment.bytes;
                self.freed.push((*id, *segment));
            }
            used.contains(id)
        });
    }

    /// Returns the ranges of records that cannot be read. The last one is unbounded.
    pub fn holes(&self) -> Vec<RangeInclusive<u64>> {
        let (mut holes, mut next) = (Vec::new(), 0);
        for extent in self.extents.values().filter(|extent| extent.segment.is_some()) {
            if next < extent.first {
                holes.push(next..=extent.first - 1);
            }
            next = next.max(extent.last.saturating_add(1));
        }
        holes.push(next..=u64::MAX);
        holes
    }

    /// Returns the oldest record to keep so that the remaining segments fit in `max_bytes`. The newest segment always stays.
    pub fn start_within(&self, max_bytes: u64) -> Option<u64> {
        if self.bytes <= max_bytes {
            return None;
        }
        let (mut kept, mut bytes, mut start) = (BTreeSet::new(), 0, None);
        for extent in self.extents.values().rev() {
            if let Some(id) = extent.segment.filter(|id| kept.insert(*id)) {
                bytes += self.segments.get(&id).map_or(0, |segment| segment.bytes);
                if bytes > max_bytes && kept.len() > 1 {
                    return start;
                }
            }
            start = Some(extent.first);
        }
        None
    }
}
