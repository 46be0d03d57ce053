//! The simulator's own parser for Raft log files. It is independent of the replica's recovery code, so that the checks do not rely on
//! a member's own reading of its files.

use holdfast_model::codec;
use holdfast_replica::types::{LogIdRecord, PayloadRecord};
use serde::de::DeserializeOwned;

/// The prefix of the names of log segment files.
pub const LOG: &str = "log-";

/// The size of a record's header: format, kind, payload length (4), payload checksum (4) and header checksum (4).
const HEADER: usize = 14;

/// The offsets in the header of the payload length, the payload checksum and the header checksum.
const LENGTH_AT: usize = 2;
const CRC_AT: usize = 6;
const HEADER_CRC_AT: usize = 10;

/// The last byte of every record.
const END_MARK: u8 = 0xA5;

/// The first record of a segment: its number, the last purged entry, the last committed entry and the last entry before it.
type Head = (u64, Option<LogIdRecord>, Option<LogIdRecord>, Option<LogIdRecord>);

/// A log record, reduced to the fields that the simulator needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LogRecord {
    /// The start of a segment, with the last purged entry and the last entry before the segment.
    Head { purged: Option<LogIdRecord>, last: Option<LogIdRecord> },
    /// A Raft log entry.
    Entry(LogIdRecord),
    /// The entries after this one were truncated.
    Truncated(Option<LogIdRecord>),
    /// The entries up to this one were removed by log compaction.
    Purged(Option<LogIdRecord>),
    /// A kind of record that the simulator ignores.
    Other,
}

/// The records of a segment with their end offsets, up to the first torn or corrupt one.
pub fn records(bytes: &[u8]) -> Vec<(LogRecord, usize)> {
    let (mut found, mut at) = (Vec::new(), 0);
    while let Some((parsed, length)) = bytes.get(at..).and_then(record) {
        at += length;
        found.push((parsed, at));
    }
    found
}

/// The length of the prefix of a segment that consists of intact records.
pub fn intact_bytes(bytes: &[u8]) -> usize {
    records(bytes).last().map_or(0, |(_, end)| *end)
}

fn record(bytes: &[u8]) -> Option<(LogRecord, usize)> {
    let header = bytes.get(..HEADER)?;
    let number = |at: usize| u32::from_le_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]]);
    let end = HEADER.checked_add(usize::try_from(number(LENGTH_AT)).ok()?)?;
    let payload = bytes.get(HEADER..end)?;
    let is_whole = crc32fast::hash(&header[..HEADER_CRC_AT]) == number(HEADER_CRC_AT)
        && crc32fast::hash(payload) == number(CRC_AT)
        && bytes.get(end) == Some(&END_MARK);
    if !is_whole {
        return None;
    }
    let parsed = match bytes[1] {
        1 => value::<Head>(payload).map(|(_, purged, _, last)| LogRecord::Head { purged, last })?,
        2 => LogRecord::Entry(entry_id(payload)?),
        4 => LogRecord::Truncated(value(payload)?),
        5 => LogRecord::Purged(value(payload)?),
        _ => LogRecord::Other,
    };
    Some((parsed, end + 1))
}

/// Decodes an entry's log id. The payload starts with a length-prefixed header that contains it.
fn entry_id(payload: &[u8]) -> Option<LogIdRecord> {
    let (length, rest) = payload.split_first_chunk()?;
    let place = rest.get(..usize::try_from(u32::from_le_bytes(*length)).ok()?)?;
    value::<(LogIdRecord, PayloadRecord)>(place).map(|(id, _)| id)
}

fn value<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    codec::decode(bytes).ok()
}

/// The log that results from replaying a member's segment files.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogOnDisk {
    /// The last entry that log compaction removed.
    pub purged: Option<LogIdRecord>,
    /// The ids of the remaining entries, in order.
    pub entries: Vec<LogIdRecord>,
}

impl LogOnDisk {
    /// Replays segments, oldest first, up to the first torn or corrupt record.
    pub fn read(files: &[Vec<u8>]) -> Self {
        let mut log = Self::default();
        for (place, bytes) in files.iter().enumerate() {
            let found = records(bytes);
            for (parsed, _) in &found {
                if !log.take(*parsed, place == 0) {
                    return log;
                }
            }
            if intact_bytes(bytes) < bytes.len() {
                break;
            }
        }
        log
    }

    /// The last entry, or the last purged one if the log is empty.
    pub fn last(&self) -> Option<LogIdRecord> {
        self.entries.last().copied().or(self.purged)
    }

    /// Replays one record. Returns false if it starts a segment that does not continue the previous one.
    fn take(&mut self, parsed: LogRecord, is_first: bool) -> bool {
        match parsed {
            LogRecord::Head { purged, last } => {
                if is_first {
                    self.purged = last;
                } else if self.last() != last {
                    return false;
                }
                self.purge(purged);
            }
            LogRecord::Entry(id) => self.entries.push(id),
            LogRecord::Truncated(last) => {
                let upto = last.map(|last| last.index);
                self.entries.retain(|entry| Some(entry.index) <= upto);
                if self.entries.is_empty() && self.purged.map(|purged| purged.index) > upto {
                    self.purged = last;
                }
            }
            LogRecord::Purged(upto) => self.purge(upto),
            LogRecord::Other => {}
        }
        true
    }

    fn purge(&mut self, upto: Option<LogIdRecord>) {
        let Some(upto) = upto else { return };
        self.entries.retain(|entry| entry.index > upto.index);
        self.purged = self.purged.max(Some(upto));
    }
}
