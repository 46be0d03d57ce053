//! Tracks the records that a block log does not have: a gap that is being fetched from peers, and everything before its start,
//! which was trimmed or lost. Snapshot installation, gap repair, trimming and restore call these methods.

use std::io;
use std::ops::RangeInclusive;

use bytes::Bytes;
use holdfast_model::{Seq, codec};

use super::{BlockLog, Store, damaged, failed};
use crate::types::LedgerError;

/// The metadata key under which the log stores its gap: the range of records still to be fetched from peers, as `(after, upto)`.
const GAP: &str = "gap";

/// The key of the metadata value (note) that stores the log's first sequence number.
const START: &str = "start";

/// The names of all notes.
pub(super) const NOTES: [&str; 2] = [GAP, START];

/// The most blocks that one step deletes or skips. A concurrent trim waits for the step, which takes a few milliseconds.
const BLOCKS_PER_STEP: usize = 1000;

/// Blocks with their first sequence numbers, and the record that is missing after them, if one is.
type ContiguousBlocks = (Vec<(Seq, Bytes)>, Option<Seq>);

/// The ranges of records that a block log does not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct MissingRanges {
    /// The sequence number of the oldest record in this log, counting records that are still being fetched from peers.
    start: Seq,
    /// The sequence numbers of the records that are being fetched from peers, as `(after, upto)`: exclusive at the start and
    /// inclusive at the end.
    gap: Option<(Seq, Seq)>,
}

impl MissingRanges {
    /// Reads the log's start and gap from the store's metadata.
    pub(super) fn read(store: &dyn Store) -> io::Result<Self> {
        let broken = |error: codec::CodecError| {
            io::Error::new(io::ErrorKind::InvalidData, format!("invalid metadata: {error}"))
        };
        let gap = store.note(GAP)?.map(|bytes| codec::decode(&bytes).map_err(broken)).transpose()?.flatten();
        let start = store.note(START)?.map(|bytes| codec::decode(&bytes).map_err(broken)).transpose()?;
        Ok(Self { start: start.unwrap_or(Seq(1)), gap })
    }

    fn write(self, store: &dyn Store) -> io::Result<()> {
        store.put_notes(&[(GAP, codec::encode(&self.gap)), (START, codec::encode(&self.start))])
    }

    /// Advances the log's first sequence number to `start`, never backward, and removes any earlier records from the range to fetch.
    fn starting_at(self, start: Seq) -> Self {
        let start = self.start.max(start);
        let gap = self.gap.map(|(after, upto)| (after.max(before(start)), upto));
        Self { start, gap: gap.filter(|(after, upto)| after < upto) }
    }
}

/// Reads the start of a store that no `BlockLog` has opened.
pub(super) fn start_of(store: &dyn Store) -> io::Result<Seq> {
    Ok(MissingRanges::read(store)?.start)
}

/// Replaces the start and the gap of a store that no `BlockLog` has opened.
pub(super) fn overwrite(store: &dyn Store, start: Seq, gap: Option<RangeInclusive<Seq>>) -> io::Result<()> {
    let gap = gap.map(|gap| (before(*gap.start()), *gap.end()));
    MissingRanges { start, gap }.starting_at(start).write(store)
}

fn before(seq: Seq) -> Seq {
    Seq(seq.0.saturating_sub(1))
}

impl BlockLog {
    /// Returns the sequence number of the oldest record in this log, counting records that are still being fetched from
    /// peers. It is later than the start in the replicated state if this member has lost records.
    #[must_use]
    pub fn start(&self) -> Seq {
        self.missing.lock().start
    }

    /// Returns the records that are still to be fetched, as `(after, upto)`: exclusive at the start and inclusive at the end.
    #[must_use]
    pub fn gap(&self) -> Option<(Seq, Seq)> {
        self.missing.lock().gap
    }

    /// Records that the state jumped to `seq` through a snapshot. The records between the last stored one and `seq` become a
    /// gap to fetch from peers. `start` is the start according to the snapshot.
    ///
    /// # Errors
    /// Fails if the database cannot be read or written.
    pub fn note_snapshot(&self, seq: Seq, start: Seq) -> Result<(), LedgerError> {
        let _turn = self.changing.lock();
        let was = *self.missing.lock();
        let last = self.last_seq()?;
        let gap = match was.gap {
            // The records applied since the gap opened already reach `seq`, so the gap does not grow.
            Some(gap) if last >= seq => Some(gap),
            Some((after, _)) => Some((after, seq)),
            None => Some((last, seq)),
        };
        let gap = gap.filter(|(after, upto)| after < upto);
        let next = MissingRanges { gap, ..was }.starting_at(start);
        if next != was {
            self.save_missing(next)?;
            self.drop_before(next.start, usize::MAX)?;
            self.flush()?;
        }
        Ok(())
    }

    fn save_missing(&self, missing: MissingRanges) -> Result<(), LedgerError> {
        missing.write(&*self.store).map_err(failed)?;
        *self.missing.lock() = missing;
        Ok(())
    }

    /// Stores blocks from a peer at the start of the gap (the range of records that this log is missing). It stores blocks for
    /// as long as they are valid and contiguous, so on success the gap, if there was one, has shrunk.
    ///
    /// # Errors
    /// Fails if the first block does not continue at the start of the gap, or if the database cannot be written.
    pub fn fill(&self, blocks: &[(Seq, Bytes)]) -> Result<(), LedgerError> {
        let _turn = self.changing.lock();
        let was = *self.missing.lock();
        let Some((after, upto)) = was.gap else { return Ok(()) };
        let mut reached = after;
        for (first, bytes) in blocks {
            match (self.format.end_of)(*first, bytes) {
                Some(end) if *first <= reached.next() && end > reached => {
                    self.write(*first..=end, bytes)?;
                    reached = end;
                }
                _ => break,
            }
        }
        if reached == after {
            return Err(damaged(format!("the received blocks do not continue from record {after}")));
        }
        self.save_missing(MissingRanges { gap: (reached < upto).then_some((reached, upto)), ..was })?;
        self.flush()
    }

    /// Adds the records that the store found to be corrupt to the gap, so that they are fetched again, and returns them.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn reopen_damaged(&self) -> Result<Option<RangeInclusive<Seq>>, LedgerError> {
        let _turn = self.changing.lock();
        let Some(lost) = self.store.damaged() else { return Ok(None) };
        let was = *self.missing.lock();
        let (after, upto) = was.gap.unwrap_or((before(*lost.start()), *lost.end()));
        let gap = Some((after.min(before(*lost.start())), upto.max(*lost.end())));
        // The gap is durable first, so that a crash cannot leave a hole that nobody knows of.
        self.save_missing(MissingRanges { gap, ..was }.starting_at(was.start))?;
        self.flush()?;
        self.store.remove(lost.clone()).map_err(failed)?;
        self.flush()?;
        Ok(Some(lost))
    }

    /// Advances the gap over a limited number of blocks that are stored here after all. Returns whether it shrank.
    ///
    /// # Errors
    /// Fails if the database cannot be read or written.
    pub fn skip_stored(&self) -> Result<bool, LedgerError> {
        let _turn = self.changing.lock();
        let was = *self.missing.lock();
        let Some((after, upto)) = was.gap else { return Ok(false) };
        let mut reached = after;
        for entry in self.from(after.next())?.take(BLOCKS_PER_STEP) {
            let (first, bytes) = entry?;
            if first > reached.next() || reached >= upto {
                break;
            }
            reached = reached.max(self.last_of(&bytes)?);
        }
        if reached > after {
            self.save_missing(MissingRanges { gap: (reached < upto).then_some((reached, upto)), ..was })?;
        }
        Ok(reached > after)
    }

    /// Declares the first records of the gap (the range that this log is missing) lost, because no member has them. The lost
    /// range ends before `next`, the first record that some member does have. If `next` is `None`, it ends at the next block stored
    /// here. Earlier records are deleted too, so the log starts after the lost range. Returns the first and last sequence
    /// numbers lost, or `None` if the records were stored here after all.
    ///
    /// # Errors
    /// Fails if the database cannot be read or written.
    pub fn abandon_gap(&self, next: Option<Seq>) -> Result<Option<(Seq, Seq)>, LedgerError> {
        let _turn = self.changing.lock();
        let was = *self.missing.lock();
        let Some((after, upto)) = was.gap else { return Ok(None) };
        let here = self.store.from(after.next()).next().transpose().map_err(failed)?;
        let here = here.map(|(first, _)| first);
        let next = [here, next].into_iter().flatten().min().filter(|next| *next <= upto);
        let kept = next.unwrap_or(upto.next());
        let reached = self.end_of_run(kept)?;
        let gap = (reached < upto).then_some((reached, upto));
        let is_lost = kept > after.next();
        let start = if is_lost { kept } else { was.start };
        self.save_missing(MissingRanges { start, gap })?;
        self.drop_before(start, usize::MAX)?;
        self.flush()?;
        Ok(is_lost.then_some((after.next(), before(kept))))
    }

    /// Returns the last sequence number of the consecutive stored records that start at `first`, or `first - 1` if that record is
    /// not stored.
    fn end_of_run(&self, first: Seq) -> Result<Seq, LedgerError> {
        let mut end = before(first);
        for entry in self.store.from(first) {
            let (first, bytes) = entry.map_err(failed)?;
            if first > end.next() {
                break;
            }
            end = end.max(self.last_of(&bytes)?);
        }
        Ok(end)
    }

    /// Returns about `max_bytes` of contiguous encoded blocks with the records after `after` and up to `upto`. If the first
    /// requested record is not stored here, the result starts at the next one that is. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the database cannot be read, or lacks a block that no gap accounts for.
    pub fn blocks(&self, after: Seq, upto: Seq, max_bytes: usize) -> Result<Vec<(Seq, Bytes)>, LedgerError> {
        if let (blocks, None) = self.contiguous_blocks(after, upto, max_bytes)? {
            return Ok(blocks);
        }
        // A repair or a trim has dropped blocks since the missing ranges were read. Neither can do so during this second read.
        let _turn = self.changing.lock();
        match self.contiguous_blocks(after, upto, max_bytes)? {
            (blocks, None) => Ok(blocks),
            (_, Some(missing)) => Err(damaged(format!("record {missing} is missing"))),
        }
    }

    /// Like [`Self::blocks`], but stops at the first record that it would skip, and returns that too.
    fn contiguous_blocks(
        &self,
        after: Seq,
        upto: Seq,
        max_bytes: usize,
    ) -> Result<ContiguousBlocks, LedgerError> {
        let ranges = *self.missing.lock();
        let first_asked = after.next().max(ranges.start);
        let (begin, end) = match ranges.gap {
            Some((missing, _)) if first_asked <= missing => (first_asked, missing.min(upto)),
            Some((_, missing)) => (first_asked.max(missing.next()), upto),
            None => (first_asked, upto),
        };
        let (mut found, mut size, mut expected) = (Vec::new(), 0, begin);
        for entry in self.from(begin)? {
            let (first, bytes) = entry?;
            if expected > end || (size + bytes.len() > max_bytes && !found.is_empty()) {
                break;
            }
            // A log can begin after its start, if it was restored without its oldest records.
            let begins_later = || {
                let is_oldest =
                    found.is_empty() && self.store.first().is_ok_and(|oldest| oldest == Some(first));
                is_oldest && *self.missing.lock() == ranges
            };
            if first > expected && !begins_later() {
                return Ok((found, Some(expected)));
            }
            if first > end {
                break;
            }
            (size, expected) = (size + bytes.len(), self.last_of(&bytes)?.next());
            found.push((first, bytes));
        }
        Ok((found, None))
    }

    /// Moves the start of the log to `before`. Earlier records become unavailable and are no longer fetched, but their
    /// blocks stay on disk until [`Self::drop_trimmed`]. No flush is needed, because replaying the log repeats the trim.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn trim(&self, before: Seq) -> Result<(), LedgerError> {
        let _turn = self.changing.lock();
        let next = self.missing.lock().starting_at(before);
        self.save_missing(next)
    }

    /// Deletes a limited number of blocks that lie entirely before the start of the log. Returns whether more may remain.
    /// Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the database cannot be read or written.
    pub fn drop_trimmed(&self) -> Result<bool, LedgerError> {
        let turn = self.changing.lock();
        let has_more = self.drop_before(self.start(), BLOCKS_PER_STEP)?;
        // A trim on the apply path must not wait for an fsync.
        drop(turn);
        self.store.reclaim().map_err(failed)?;
        Ok(has_more)
    }

    /// Deletes up to `max_blocks` blocks that lie entirely before `start`. Returns whether more may remain.
    fn drop_before(&self, start: Seq, max_blocks: usize) -> Result<bool, LedgerError> {
        if let Some(removed) = self.store.remove_before(start) {
            return removed.map(|()| false).map_err(failed);
        }
        let (mut last, mut count) = (None, 0);
        for entry in self.store.from(Seq(0)).take(max_blocks) {
            let (first, bytes) = entry.map_err(failed)?;
            if first >= start || self.last_of(&bytes)? >= start {
                break;
            }
            (last, count) = (Some(first), count + 1);
        }
        if let Some(last) = last {
            self.store.remove(Seq(0)..=last).map_err(failed)?;
        }
        Ok(count == max_blocks)
    }

    /// Deletes the blocks after `last`, because the log entries that produced them are being discarded. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the database cannot be read or written.
    pub fn drop_after(&self, last: Seq) -> Result<(), LedgerError> {
        self.store.remove(last.next()..=Seq(u64::MAX)).map_err(failed)
    }
}
