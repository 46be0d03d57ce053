//! Makes a view durable. A flush appends the state's changes to the journal, and opening a view replays it. Compaction keeps the
//! journal proportional to the state, at a constant cost per change.

use std::ops::Range;

use parking_lot::{RwLock, RwLockWriteGuard};
use serde::{Deserialize, Serialize};

use super::database::{Database, Table};
use super::sweep::{STEP, Sweep};
use crate::view::error::ViewError;
use crate::view::outbox::{BLOCK_ENTRIES, BlockWrite};
use crate::view::record::Mark;
use crate::view::state::{Change, State, Unsaved};

/// The key of the only manifest.
const MANIFEST: u64 = 0;
/// The most changes in one record of the journal, which bounds the memory for encoding and decoding it.
const RECORD_CHANGES: usize = 2048;
/// A flush counts as this many more changes, because a short record compresses badly and is slow to replay.
const FLUSH_WEIGHT: usize = 32;
/// The growth below which the journal of a small view is not worth compacting.
const MIN_GROWTH: usize = 8 * STEP;
/// A sweep takes a step for this many new changes, so it ends before they amount to half of the state.
const CHANGES_PER_STEP: usize = STEP / 2;

/// Describes the rest of the database, and is written in the same transaction.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Manifest {
    mark: Mark,
    rows: u64,
    extent: Extent,
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Extent {
    /// The keys of the journal's records.
    records: Range<u64>,
    /// The number of changes, other than copies, since the last sweep began.
    growth: usize,
    /// The sweep in progress, and the record at which it began.
    sweep: Option<(Sweep, u64)>,
}

/// The writing side of a view's database.
pub struct Journal {
    database: Database,
    extent: Extent,
    /// The stored manifest. A view that is being built has none.
    stored: Option<Manifest>,
    /// A failed flush leaves a gap, so no other may follow it. Its blocks stay here, where readers still find them.
    failure: Option<(ViewError, Unsaved)>,
}

impl Journal {
    /// Starts the journal of an empty database.
    pub fn new(database: Database) -> Self {
        Self { database, extent: Extent::default(), stored: None, failure: None }
    }

    /// Restores the state of the last flush, or returns `None` if the view's build was interrupted.
    pub fn replay(mut database: Database) -> Result<Option<(Self, State)>, ViewError> {
        let Some(manifest) = database.get::<Manifest>(Table::Manifest, MANIFEST)? else { return Ok(None) };
        let mut state = State::new(manifest.mark.clone());
        for key in manifest.extent.records.clone() {
            let changes = database.get::<Vec<Change>>(Table::Journal, key)?;
            for change in
                changes.ok_or_else(|| ViewError::damaged(format!("journal record {key} is missing")))?
            {
                state.replay(change);
            }
        }
        if state.rows.count() != manifest.rows {
            return Err(ViewError::damaged("its journal has the wrong number of rows"));
        }
        Ok(Some((
            Self { extent: manifest.extent.clone(), stored: Some(manifest), ..Self::new(database) },
            state,
        )))
    }

    /// Completes a build, after which the view can be reopened.
    pub fn finish(&mut self, state: &RwLock<State>) -> Result<(), ViewError> {
        self.commit(state, 0, true)
    }

    /// Writes and fsyncs the unsaved changes, with their share of compaction.
    pub fn flush(&mut self, state: &RwLock<State>) -> Result<(), ViewError> {
        let is_finished = self.stored.is_some();
        let copies = if is_finished && self.failure.is_none() { self.compact(state) } else { 0 };
        self.commit(state, copies, is_finished)
    }

    /// Starts a sweep once the journal has grown by the size of the state, and advances it. Returns the number of copies made.
    fn compact(&mut self, state: &RwLock<State>) -> usize {
        let (size, changes) = {
            let state = state.read();
            (state.rows.count() as usize + state.outboxes.len() * BLOCK_ENTRIES, state.unsaved.changes.len())
        };
        let extent = &mut self.extent;
        if extent.sweep.is_none() && extent.growth >= size.max(MIN_GROWTH) {
            (extent.sweep, extent.growth) = (Some((Sweep::START, extent.records.end)), 0);
        }
        let (mut copies, mut count) = (Vec::new(), 0);
        for _ in 0..=changes / CHANGES_PER_STEP {
            let Some((sweep, start)) = extent.sweep.take() else { break };
            // A copy must enter the journal before any later change of what it copies.
            let mut state = state.write();
            match sweep.step(&state, &mut copies) {
                Some(next) => extent.sweep = Some((next, start)),
                None => extent.records.start = start,
            }
            count += copies.len();
            state.unsaved.changes.append(&mut copies);
            RwLockWriteGuard::unlock_fair(state);
        }
        count
    }

    fn commit(&mut self, state: &RwLock<State>, copies: usize, is_finished: bool) -> Result<(), ViewError> {
        if let Some((error, _)) = &self.failure {
            return Err(error.clone());
        }
        let (unsaved, mark, rows) = {
            let mut state = state.write();
            (std::mem::take(&mut state.unsaved), state.mark.clone(), state.rows.count())
        };
        let (first, changes) = (self.extent.records.end, unsaved.changes.len());
        self.extent.records.end += changes.div_ceil(RECORD_CHANGES) as u64;
        if self.stored.is_some() && changes > copies {
            self.extent.growth += changes - copies + FLUSH_WEIGHT;
        }
        let manifest = is_finished.then(|| Manifest { mark, rows, extent: self.extent.clone() });
        if changes == 0 && manifest == self.stored {
            return Ok(());
        }
        let written =
            self.database.transaction(|database| write(database, first, &unsaved, manifest.as_ref()));
        match &written {
            Ok(()) => self.stored = manifest,
            Err(error) => self.failure = Some((error.clone(), unsaved)),
        }
        written
    }
}

fn write(
    database: &mut Database,
    first: u64,
    unsaved: &Unsaved,
    manifest: Option<&Manifest>,
) -> Result<(), ViewError> {
    if let Some(manifest) = manifest {
        database.delete(Table::Journal, 0..manifest.extent.records.start)?;
        database.put(Table::Manifest, MANIFEST, manifest)?;
    }
    for (key, changes) in (first..).zip(unsaved.changes.chunks(RECORD_CHANGES)) {
        database.put(Table::Journal, key, changes)?;
    }
    unsaved.blocks.iter().try_for_each(|block| match block {
        BlockWrite::Insert(key, entries) => database.put(Table::Blocks, *key, entries.as_slice()),
        BlockWrite::Delete(key) => database.delete(Table::Blocks, *key..key + 1),
    })
}
