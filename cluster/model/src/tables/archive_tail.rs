//! The archive tail: the newest archived records. The leader reads the on-disk archive before it proposes an entry, so its look-up can miss
//! records that are archived in between. Those stay in memory until a later look-up *covers* them.
//!
//! `apply::archive` appends and drops records. The leader keeps the tail short by advancing its look-ups with every entry.

use std::collections::VecDeque;

use hashbrown::HashTable;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use super::DigestKind;
use super::digest::DigestInput;
use crate::{ArchiveBounds, ArchiveId, ArchivedRecord, Seq};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchiveMarks {
    pub bounds: ArchiveBounds,
    /// The latest timestamp of any archived UUIDv7. An id with a later one is new, without a look-up.
    newest_uuid_ms: u64,
}

/// The records after [`ArchiveBounds::covered`], with an index by id.
#[derive(Default)]
pub struct ArchiveTail {
    marks: ArchiveMarks,
    records: VecDeque<ArchivedRecord>,
    /// The position of each id's newest version.
    newest: HashTable<(ArchiveId, Seq)>,
}

fn index_hash(id: ArchiveId) -> u64 {
    xxh3_64(&id.to_bytes())
}

/// A record's contribution to the digest, for as long as it is in the tail.
pub fn digest(record: &ArchivedRecord) -> u128 {
    let mut input = DigestInput::new();
    input
        .wide(xxh3_128(&record.body))
        .numbers(&[record.position.0, index_hash(record.id)])
        .optional(record.hold.map(|hold| index_hash(ArchiveId::Hold(hold))))
        .optional(record.reference.map(|key| key.hash))
        .optional(record.reference.map(|key| key.cursor))
        .hash(DigestKind::ArchivedRecord)
}

impl ArchiveTail {
    /// An empty tail for a snapshot restore. It rewinds `last`, which advances again as the snapshot's records are pushed.
    pub fn restoring(mut marks: ArchiveMarks) -> Self {
        marks.bounds.last = marks.bounds.covered;
        Self { marks, ..Self::default() }
    }

    pub fn marks(&self) -> ArchiveMarks {
        self.marks
    }

    pub fn bounds(&self) -> ArchiveBounds {
        self.marks.bounds
    }

    /// Whether `id` is a UUIDv7 that is newer than every archived one, which proves without a look-up that it is not archived.
    #[inline]
    pub fn is_newer_than_all(&self, id: ArchiveId) -> bool {
        id.uuid_time_ms().is_some_and(|time| time > self.marks.newest_uuid_ms)
    }

    /// The newest version of a record, if the tail has one.
    #[inline]
    pub fn find(&self, id: ArchiveId) -> Option<&ArchivedRecord> {
        if self.records.is_empty() {
            return None;
        }
        let &(_, position) = self.newest.find(index_hash(id), |(known, _)| *known == id)?;
        self.after(Seq(position.0 - 1)).next()
    }

    /// The records of the tail that follow `position`, oldest first.
    pub fn after(&self, position: Seq) -> impl Iterator<Item = &ArchivedRecord> {
        let skipped =
            usize::try_from(position.0.saturating_sub(self.marks.bounds.covered.0)).unwrap_or(usize::MAX);
        self.records.range(skipped.min(self.records.len())..)
    }

    /// Appends a record, whose position must follow the last one.
    pub fn push(&mut self, record: ArchivedRecord) {
        for id in record.ids() {
            self.newest
                .entry(index_hash(id), |(known, _)| *known == id, |(known, _)| index_hash(*known))
                .insert((id, record.position));
            self.marks.newest_uuid_ms = self.marks.newest_uuid_ms.max(id.uuid_time_ms().unwrap_or_default());
        }
        self.marks.bounds.last = record.position;
        self.records.push_back(record);
    }

    /// Removes the oldest record if it is at or before `covered`.
    pub fn pop_covered(&mut self, covered: Seq) -> Option<ArchivedRecord> {
        let record = self.records.pop_front_if(|oldest| oldest.position <= covered)?;
        for id in record.ids() {
            // The index keeps an id that has a newer version in the tail.
            if let Ok(entry) = self.newest.find_entry(index_hash(id), |known| *known == (id, record.position))
            {
                entry.remove();
            }
        }
        self.marks.bounds.covered = record.position;
        Some(record)
    }

    /// Marks the archived records before position `before` as deleted. Records that are still in the tail are never deleted.
    pub fn trim(&mut self, before: Seq) {
        let bounds = &mut self.marks.bounds;
        bounds.start = bounds.start.max(before.min(bounds.covered.next()));
    }
}
