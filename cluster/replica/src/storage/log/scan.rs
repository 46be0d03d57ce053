//! Scans the records of a segment file for `replay`, with memory bounded by the largest record. The scanner distinguishes a
//! torn tail from corruption, and leaves it to the caller to handle them.

use std::io;

use super::record::{HEADER, Header, Kind, RecordError};
use crate::host::disk::DiskFile;
use crate::storage::window::Window;

/// What the scanner found at its current offset.
#[derive(Debug, PartialEq, Eq)]
pub enum ScanResult<'a> {
    /// An intact record.
    Record {
        /// The type of the record.
        kind: Kind,
        /// The record's payload.
        payload: &'a [u8],
        /// The byte offset of the record in the file.
        offset: u64,
        /// The size of the whole record in bytes.
        length: u64,
    },
    /// The end of the file.
    End,
    /// A torn write: the record was being written during a crash, so the rest of it is missing or reads as zeros up to the end
    /// of the file.
    Torn,
    /// A completely written record that is corrupt or unknown to this release.
    Invalid(RecordError),
}

/// A cursor over the records of a file.
pub struct Records<F> {
    window: Window<F>,
    offset: u64,
}

impl<F: DiskFile> Records<F> {
    /// Starts scanning at the beginning of the file.
    pub fn new(window: Window<F>) -> Self {
        Self { window, offset: 0 }
    }

    /// Returns the byte offset of the next record.
    pub fn offset(&self) -> u64 {
        self.offset
    }

    /// Reads the next record. The cursor advances only past an intact record, so any other result repeats on the next call.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn next(&mut self) -> io::Result<ScanResult<'_>> {
        let offset = self.offset;
        let left = self.window.size() - offset;
        if left == 0 {
            return Ok(ScanResult::End);
        }
        if left < HEADER as u64 {
            return Ok(ScanResult::Torn);
        }
        let Some(header) = self.window.fetch(offset, HEADER)?.first_chunk().and_then(Header::read) else {
            return self.torn_or("a record's header", offset + HEADER as u64);
        };
        let bytes = header.record_bytes();
        if left < bytes {
            return Ok(ScanResult::Torn);
        }
        let length = usize::try_from(bytes).map_err(io::Error::other)?;
        if header.payload(self.window.fetch(offset, length)?).is_none() {
            // A completely written record ends in the non-zero end mark, so a zero there indicates a torn write.
            return self.torn_or("a record's content", offset + bytes - 1);
        }
        let kind = match header.kind() {
            Ok(kind) => kind,
            Err(flaw) => return Ok(ScanResult::Invalid(flaw)),
        };
        self.offset += bytes;
        let payload = &self.window.fetch(offset, length)?[HEADER..length - 1];
        Ok(ScanResult::Record { kind, payload, offset, length: bytes })
    }

    /// Classifies a record with a bad checksum: it is a torn write if the file is all zeros from byte offset `unwritten` on, and
    /// corrupt otherwise.
    fn torn_or(&mut self, what: &'static str, unwritten: u64) -> io::Result<ScanResult<'static>> {
        let is_torn = self.window.is_zero_from(unwritten)?;
        Ok(if is_torn { ScanResult::Torn } else { ScanResult::Invalid(RecordError::Corrupt(what)) })
    }
}
