//! A buffered, positional file reader whose memory is bounded by the largest record in the file. The log and the snapshots are
//! read through it.

use std::io;

use crate::host::disk::DiskFile;

/// A file and the range of it that is currently buffered.
pub struct Window<F> {
    file: F,
    size: u64,
    ahead: usize,
    start: u64,
    bytes: Vec<u8>,
}

impl<F: DiskFile> Window<F> {
    /// Wraps `file` with a read-ahead of `ahead` bytes.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn new(file: F, ahead: usize) -> io::Result<Self> {
        let size = file.size()?;
        Ok(Self { file, size, ahead, start: 0, bytes: Vec::new() })
    }

    /// Returns the `length` bytes at `offset`, reading from the file if they are not buffered.
    ///
    /// # Errors
    /// Fails on an I/O error, or if the range extends beyond the end of the file.
    pub fn fetch(&mut self, offset: u64, length: usize) -> io::Result<&[u8]> {
        let too_short = || io::Error::new(io::ErrorKind::UnexpectedEof, "the file ends too early");
        let end = self.start + self.bytes.len() as u64;
        if offset < self.start || offset + length as u64 > end {
            let left = self.size.checked_sub(offset).ok_or_else(too_short)?;
            let wanted =
                usize::try_from(left.min(length.max(self.ahead) as u64)).map_err(io::Error::other)?;
            self.bytes.resize(wanted, 0);
            self.start = offset;
            let read = self.file.read_at(offset, &mut self.bytes)?;
            self.bytes.truncate(read);
        }
        let from = usize::try_from(offset - self.start).map_err(io::Error::other)?;
        self.bytes.get(from..from + length).ok_or_else(too_short)
    }

    /// Returns the size that the file had when the window was created.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Returns whether every byte from `offset` to the end of the file is zero.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn is_zero_from(&mut self, mut offset: u64) -> io::Result<bool> {
        while offset < self.size {
            let length =
                usize::try_from((self.size - offset).min(self.ahead as u64)).map_err(io::Error::other)?;
            if self.fetch(offset, length)?.iter().any(|&byte| byte != 0) {
                return Ok(false);
            }
            offset += length as u64;
        }
        Ok(true)
    }
}
