//! Rebuilds the in-memory log by replaying the records of each segment in order. `recovery` calls it. It modifies no files.

use std::io;

use super::memory::{InMemoryLog, Limits, RecordLocation, Segment, Slot};
use super::record::{self, Head, Kind, RecordError};
use super::scan::{Records, ScanResult};
use crate::host::Host;
use crate::host::disk::DiskFile;
use crate::storage::window::Window;
use crate::types::LogIdRecord;

/// Where the replay of a segment stopped.
#[derive(Debug, PartialEq, Eq)]
pub enum ReplayEnd {
    /// The replay reached the end of the segment.
    End,
    /// The replay stopped at a record that a crash left partly written.
    Torn,
    /// The replay stopped at corruption, which the string describes.
    Corrupt(String),
}

/// The state of a replay in progress.
pub struct Replay<H: Host> {
    memory: InMemoryLog<H>,
    /// The ID of the log entry just before the first one found in the segments. It is tracked separately from the last purged entry
    /// because log compaction deletes old segments, and the purge record that explains their absence may come later in the log.
    before: Option<LogIdRecord>,
    read_bytes: u64,
}

/// Why a record cannot be replayed.
enum ReplayError {
    Corrupt(String),
    Unknown(RecordError),
}

impl From<RecordError> for ReplayError {
    fn from(flaw: RecordError) -> Self {
        match flaw {
            RecordError::Corrupt(_) => Self::Corrupt(flaw.to_string()),
            RecordError::Unknown(_) => Self::Unknown(flaw),
        }
    }
}

fn corrupt<T>(what: impl Into<String>) -> Result<T, ReplayError> {
    Err(ReplayError::Corrupt(what.into()))
}

impl<H: Host> Replay<H> {
    /// Starts a replay with an empty log.
    pub fn new(limits: Limits) -> Self {
        Self { memory: InMemoryLog::new(limits), before: None, read_bytes: 0 }
    }

    /// Returns the length in bytes of the valid prefix of the most recently read segment.
    pub fn read_bytes(&self) -> u64 {
        self.read_bytes
    }

    /// Returns the index after the last replayed entry.
    pub fn next_index(&self) -> u64 {
        self.last().map_or(0, |last| last.index + 1)
    }

    /// Replays the next segment.
    ///
    /// # Errors
    /// Fails on an I/O error, or if an incompatible release wrote the segment.
    pub fn read_segment<F: DiskFile>(
        &mut self,
        number: u64,
        segment: Window<F>,
        is_last: bool,
    ) -> io::Result<ReplayEnd> {
        let mut records = Records::new(segment);
        self.read_bytes = 0;
        loop {
            let taken = match records.next()? {
                ScanResult::End if self.read_bytes > 0 => return Ok(ReplayEnd::End),
                ScanResult::End | ScanResult::Torn if is_last => return Ok(ReplayEnd::Torn),
                ScanResult::End | ScanResult::Torn => corrupt("the file ends too early"),
                ScanResult::Invalid(flaw) => Err(flaw.into()),
                ScanResult::Record { kind, payload, offset, length } => {
                    self.apply_record(kind, payload, RecordLocation { segment: number, offset, length })
                }
            };
            match taken {
                Ok(()) => self.read_bytes = records.offset(),
                Err(ReplayError::Corrupt(what)) => return Ok(ReplayEnd::Corrupt(what)),
                Err(ReplayError::Unknown(flaw)) => {
                    let text =
                        format!("{} holds, at byte {}, {flaw}", super::segment_name(number), self.read_bytes);
                    return Err(io::Error::new(io::ErrorKind::InvalidData, text));
                }
            }
            if let Some(segment) = self.memory.segments.back_mut() {
                segment.size = self.read_bytes;
            }
        }
    }

    /// Ends the replay and returns the rebuilt log.
    pub fn finish(mut self, is_damaged: bool) -> InMemoryLog<H> {
        if self.before > self.memory.purged {
            // After corruption this is expected, because the purge record may be among the lost records.
            if !is_damaged {
                let first_index = self.before.map_or(0, |before| before.index + 1);
                tracing::warn!(first_index, "the log segments before first_index are missing");
            }
            self.memory.purged = self.before;
        }
        self.memory.committed = self.memory.committed.min(self.memory.last());
        self.memory.mark_all_durable();
        self.memory
    }

    fn last(&self) -> Option<LogIdRecord> {
        self.memory.slots.back().map_or(self.before, |slot| Some(slot.id))
    }

    fn apply_record(&mut self, kind: Kind, payload: &[u8], place: RecordLocation) -> Result<(), ReplayError> {
        if (place.offset == 0) != (kind == Kind::Head) {
            return corrupt("the segment header is missing or misplaced");
        }
        match kind {
            Kind::Head => self.apply_head(record::value(payload)?, place.segment),
            Kind::Entry => self.apply_entry(record::entry_id(payload)?, place),
            Kind::Committed => {
                self.memory.committed = record::value(payload)?;
                Ok(())
            }
            Kind::Truncated => self.truncate_after(record::value(payload)?),
            Kind::Purged => {
                if let Some(upto) = record::value(payload)? {
                    self.purge(upto);
                }
                Ok(())
            }
            Kind::Vote => corrupt("the segment contains a vote record"),
        }
    }

    fn apply_head(&mut self, head: Head, number: u64) -> Result<(), ReplayError> {
        if head.segment != number {
            return corrupt(format!("the file holds segment {}", head.segment));
        }
        match self.memory.segments.back() {
            None => self.before = head.last,
            Some(before) if before.number + 1 != number => {
                return corrupt(format!("segment {} is missing before it", number - 1));
            }
            Some(_) if self.last() != head.last => {
                return corrupt("the segment does not follow the one before it");
            }
            Some(_) => {}
        }
        self.memory.segments.push_back(Segment { number, size: 0, highest: None });
        if let Some(purged) = head.purged {
            self.purge(purged);
        }
        self.memory.committed = head.committed;
        Ok(())
    }

    fn apply_entry(&mut self, id: LogIdRecord, place: RecordLocation) -> Result<(), ReplayError> {
        match self.last() {
            Some(last) if last.index + 1 != id.index || last.term > id.term => corrupt(format!(
                "entry {} of term {} is out of order after entry {} of term {}",
                id.index, id.term, last.index, last.term
            )),
            _ => {
                self.memory.add_slot(Slot { id, place });
                Ok(())
            }
        }
    }

    fn truncate_after(&mut self, last: Option<LogIdRecord>) -> Result<(), ReplayError> {
        let index = |id: Option<LogIdRecord>| id.map(|id| id.index);
        self.memory.remove_after(index(last));
        if self.memory.slots.is_empty() && index(self.before) > index(last) {
            // The truncation point lies in a segment that has since been deleted.
            self.before = last;
        }
        if index(self.last()) == index(last) {
            return Ok(());
        }
        corrupt("a truncation record refers to an entry that is not in the log")
    }

    fn purge(&mut self, upto: LogIdRecord) {
        self.memory.remove_upto(upto);
        self.before = self.before.max(Some(upto));
    }
}
