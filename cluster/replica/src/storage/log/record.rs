//! The on-disk record format of log segments and vote files. The log's writer encodes with it, and recovery and the reader
//! decode. This module does no I/O.
//!
//! ```text
//! format u8 | kind u8 | payload length u32 | payload CRC-32 | header CRC-32 | payload | end mark u8
//! ```
//! The header has its own checksum, so that a bit flip in the length is not mistaken for a truncated file. The end mark is
//! non-zero, so a completely written record never ends in a zero byte, which distinguishes it from a torn write.

use bytes::Bytes;
use holdfast_model::codec;
use openraft::EntryPayload;
use openraft::alias::EntryOf;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::host::Host;
use crate::types::{LogIdRecord, MembershipRecord, PayloadRecord, Proposal, Types};

/// The record format version that this release writes.
const FORMAT: u8 = 1;
/// The size of a record header in bytes.
pub const HEADER: usize = 14;
/// The last byte of every record.
const END_MARK: u8 = 0xA5;

/// The type of a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Kind {
    /// The first record of a segment, which summarises the segments before it.
    Head = 1,
    /// A Raft log entry.
    Entry = 2,
    /// A record of the ID of the last entry known to be committed.
    Committed = 3,
    /// A record that the entries after the ID in its payload were truncated.
    Truncated = 4,
    /// A record that log compaction removed the entries up to and including the ID in its payload.
    Purged = 5,
    /// A vote. It appears only in the vote files, never in a segment.
    Vote = 6,
}

impl Kind {
    const ALL: [Self; 6] =
        [Self::Head, Self::Entry, Self::Committed, Self::Truncated, Self::Purged, Self::Vote];
}

/// The payload of a segment's first record: the state of the log when the segment was started.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// The number of the segment that this record starts.
    pub segment: u64,
    /// The last entry removed by log compaction.
    pub purged: Option<LogIdRecord>,
    /// The last entry known to be committed.
    pub committed: Option<LogIdRecord>,
    /// The ID of the last log entry written before this segment was started.
    pub last: Option<LogIdRecord>,
}

/// An entry's log ID and payload type, which start its on-disk record. If the entry is a proposal, its encoded bytes follow verbatim.
#[derive(Serialize, Deserialize)]
struct EntryMeta {
    log_id: LogIdRecord,
    payload: PayloadRecord,
}

/// Why a record cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    /// The named part of the record is corrupt.
    #[error("{0} is damaged")]
    Corrupt(&'static str),
    /// The checksums are valid, but this release does not understand the record.
    #[error("{0}, which this release does not know: start the release that wrote it, or a later one")]
    Unknown(String),
}

/// A decoded record header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Header {
    format: u8,
    kind: u8,
    length: u32,
    crc: u32,
}

impl Header {
    /// Decodes a header. Returns `None` if its checksum is wrong.
    pub fn read(bytes: &[u8; HEADER]) -> Option<Self> {
        let field = |at: usize| u32::from_le_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]]);
        let is_whole = crc32fast::hash(&bytes[..HEADER - 4]) == field(HEADER - 4);
        is_whole.then(|| Self { format: bytes[0], kind: bytes[1], length: field(2), crc: field(6) })
    }

    fn bytes(self) -> [u8; HEADER] {
        let mut bytes = [0; HEADER];
        bytes[..2].copy_from_slice(&[self.format, self.kind]);
        bytes[2..6].copy_from_slice(&self.length.to_le_bytes());
        bytes[6..10].copy_from_slice(&self.crc.to_le_bytes());
        let crc = crc32fast::hash(&bytes[..HEADER - 4]);
        bytes[HEADER - 4..].copy_from_slice(&crc.to_le_bytes());
        bytes
    }

    /// Returns the size of the whole record, including header and end mark.
    pub fn record_bytes(self) -> u64 {
        HEADER as u64 + u64::from(self.length) + 1
    }

    /// Returns the payload of `record`, which is the whole record that starts with this header. Returns `None` if the length,
    /// the end mark or the checksum is wrong.
    pub fn payload(self, record: &[u8]) -> Option<&[u8]> {
        let (&mark, payload) = record.get(HEADER..)?.split_last()?;
        let is_whole =
            payload.len() == self.length as usize && mark == END_MARK && crc32fast::hash(payload) == self.crc;
        is_whole.then_some(payload)
    }

    /// Returns the type of the record.
    ///
    /// # Errors
    /// Fails if this release does not know the format version or the type.
    pub fn kind(self) -> Result<Kind, RecordError> {
        if self.format != FORMAT {
            return Err(RecordError::Unknown(format!("a record of format {}", self.format)));
        }
        let kind = Kind::ALL.into_iter().find(|kind| *kind as u8 == self.kind);
        kind.ok_or_else(|| RecordError::Unknown(format!("a record of kind {}", self.kind)))
    }
}

/// Appends a record to `out`. The `payload` closure appends the record's payload.
///
/// # Panics
/// Panics if the payload is 4 GiB or longer. No message that carries an entry is that large.
pub fn write(kind: Kind, out: &mut Vec<u8>, payload: impl FnOnce(&mut Vec<u8>)) {
    let start = out.len();
    out.extend_from_slice(&[0; HEADER]);
    payload(out);
    let payload = &out[start + HEADER..];
    let length = u32::try_from(payload.len()).expect("an entry is far smaller than 4 GiB");
    let header = Header { format: FORMAT, kind: kind as u8, length, crc: crc32fast::hash(payload) };
    out[start..start + HEADER].copy_from_slice(&header.bytes());
    out.push(END_MARK);
}

/// Appends a record whose payload is the encoded `value` to `out`.
pub fn write_value<T: Serialize>(kind: Kind, value: &T, out: &mut Vec<u8>) {
    write(kind, out, |out| codec::encode_into(value, out));
}

/// Appends an entry's record to `out`. A proposal's bytes are copied, not encoded again.
pub fn write_entry<H: Host>(entry: &EntryOf<Types<H>>, out: &mut Vec<u8>) {
    let log_id = LogIdRecord::of::<H>(&entry.log_id);
    let (payload, bytes) = match &entry.payload {
        EntryPayload::Blank => (PayloadRecord::Blank, &[][..]),
        EntryPayload::Normal(proposal) => (PayloadRecord::Normal, &proposal.bytes[..]),
        EntryPayload::Membership(membership) => {
            (PayloadRecord::Membership(MembershipRecord::of_plain(membership)), &[][..])
        }
    };
    write(Kind::Entry, out, |out| {
        let start = out.len();
        out.extend_from_slice(&[0; 4]);
        codec::encode_into(&EntryMeta { log_id, payload }, out);
        let length = u32::try_from(out.len() - start - 4).expect("a membership is far smaller than 4 GiB");
        out[start..start + 4].copy_from_slice(&length.to_le_bytes());
        out.extend_from_slice(bytes);
    });
}

/// Decodes `bytes` as exactly one record and returns its type and payload.
///
/// # Errors
/// Fails if the record is corrupt, truncated, followed by extra bytes, or unknown to this release.
pub fn read(bytes: &[u8]) -> Result<(Kind, &[u8]), RecordError> {
    let header =
        bytes.first_chunk().and_then(Header::read).ok_or(RecordError::Corrupt("a record's header"))?;
    let payload = header.payload(bytes).ok_or(RecordError::Corrupt("a record's content"))?;
    Ok((header.kind()?, payload))
}

/// Decodes a payload as a `T`.
///
/// # Errors
/// Fails if the payload does not decode. Its checksum has been verified, so this means that another release wrote it.
pub fn value<T: DeserializeOwned>(payload: &[u8]) -> Result<T, RecordError> {
    codec::decode(payload).map_err(|error| RecordError::Unknown(format!("a record's content ({error})")))
}

fn entry_parts(payload: &[u8]) -> Result<(EntryMeta, &[u8]), RecordError> {
    let too_short = || RecordError::Unknown("an entry that is too short".to_owned());
    let (length, rest) = payload.split_first_chunk().ok_or_else(too_short)?;
    let length = u32::from_le_bytes(*length) as usize;
    let (meta, bytes) = rest.split_at_checked(length).ok_or_else(too_short)?;
    Ok((value(meta)?, bytes))
}

/// Decodes only the log ID from the payload of an entry record.
///
/// # Errors
/// Fails if the payload is not an entry.
pub fn entry_id(payload: &[u8]) -> Result<LogIdRecord, RecordError> {
    entry_parts(payload).map(|(meta, _)| meta.log_id)
}

/// Decodes the payload of an entry record.
///
/// # Errors
/// Fails if the payload is not an entry.
pub fn entry<H: Host>(payload: &[u8]) -> Result<EntryOf<Types<H>>, RecordError> {
    let (meta, bytes) = entry_parts(payload)?;
    let payload = match meta.payload {
        PayloadRecord::Blank => EntryPayload::Blank,
        PayloadRecord::Normal => {
            EntryPayload::Normal(Proposal { bytes: Bytes::copy_from_slice(bytes), entry: None })
        }
        PayloadRecord::Membership(membership) => {
            let membership = membership.membership();
            EntryPayload::Membership(membership.map_err(|error| RecordError::Unknown(error.to_string()))?)
        }
    };
    Ok(openraft::entry::RaftEntry::new(meta.log_id.log_id::<H>(), payload))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record() -> Vec<u8> {
        let mut bytes = Vec::new();
        write(Kind::Purged, &mut bytes, |out| out.extend_from_slice(b"payload\0\0"));
        bytes
    }

    #[test]
    fn a_record_round_trips() {
        assert_eq!(read(&record()), Ok((Kind::Purged, &b"payload\0\0"[..])));
    }

    #[test]
    fn a_truncated_or_overlong_record_is_corrupt() {
        let bytes = record();
        for kept in 0..bytes.len() {
            assert!(
                matches!(read(&bytes[..kept]), Err(RecordError::Corrupt(_))),
                "truncated to {kept} bytes"
            );
        }
        assert!(matches!(read(&[&bytes[..], &[0]].concat()), Err(RecordError::Corrupt(_))));
    }

    #[test]
    fn any_bit_flip_is_detected_as_corruption() {
        let bytes = record();
        for bit in 0..bytes.len() * 8 {
            let mut flipped = bytes.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(matches!(read(&flipped), Err(RecordError::Corrupt(_))), "bit {bit}");
        }
    }

    #[test]
    fn an_unknown_format_or_kind_is_not_reported_as_corruption() {
        for (format, kind) in [(FORMAT + 1, Kind::Head as u8), (FORMAT, 200)] {
            let header = Header { format, kind, length: 0, crc: crc32fast::hash(b"") };
            let bytes = [&header.bytes()[..], &[END_MARK]].concat();
            assert!(matches!(read(&bytes), Err(RecordError::Unknown(_))), "format {format}, kind {kind}");
        }
    }
}
