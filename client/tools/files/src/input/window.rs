//! A sliding window over a text stream. It always holds a whole record, so parsers work on a slice and can look ahead in a pipe.

use std::io::{self, Read};

use super::record::{MAX_RECORD_BYTES, too_long};

/// The window holds at least this much unless the file ends: the longest record and its line end.
const MIN_BYTES: usize = MAX_RECORD_BYTES + 4;
const UTF8_BOM: &[u8] = b"\xef\xbb\xbf";
/// The end-of-file mark that DOS programs append.
const CONTROL_Z: u8 = 0x1a;

/// The unread part of a text file.
pub struct Window {
    reader: Box<dyn Read>,
    buffer: Vec<u8>,
    start: usize,
    is_last: bool,
    line: u64,
}

impl Window {
    /// Reads the start of a stream.
    pub fn new(reader: Box<dyn Read>) -> Result<Self, String> {
        // The spare capacity keeps `read_to_end` from growing a full buffer.
        let buffer = Vec::with_capacity(2 * MIN_BYTES + 64);
        let mut window = Self { reader, buffer, start: 0, is_last: false, line: 1 };
        window.fill()?;
        Ok(window)
    }

    /// Returns a copy that ends where the buffered bytes end, for trial parses.
    pub fn preview(&self) -> Self {
        let buffer = self.bytes().to_vec();
        Self { reader: Box::new(io::empty()), buffer, start: 0, is_last: true, line: self.line }
    }

    /// Returns the buffered bytes, which are empty only at the end of the file.
    pub fn bytes(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    /// Returns whether the file ends with the buffered bytes.
    pub fn is_last(&self) -> bool {
        self.is_last
    }

    /// Returns the number of the line on which the buffered bytes start.
    pub fn line(&self) -> u64 {
        self.line
    }

    /// Names the first line end in the buffered bytes.
    pub fn line_ends(&self) -> Option<&'static str> {
        let bytes = self.bytes();
        match &bytes[line_length(bytes)..] {
            [] => None,
            [b'\r', b'\n', ..] | [b'\r', b'\r', b'\n', ..] => Some("CRLF"),
            [b'\r', ..] => Some("CR"),
            _ => Some("LF"),
        }
    }

    /// Advances by `length` bytes.
    pub fn consume(&mut self, length: usize) -> Result<(), String> {
        self.line += count_lines(self.bytes(), length);
        self.start += length;
        self.fill()
    }

    /// Advances to the next line with content.
    pub fn skip_blank_lines(&mut self) -> Result<(), String> {
        while let Some(length) = blank_prefix(self.bytes()) {
            if length >= MIN_BYTES {
                return Err(too_long(self.line));
            }
            self.consume(length)?;
        }
        Ok(())
    }

    fn fill(&mut self) -> Result<(), String> {
        if self.is_last || self.buffer.len() - self.start >= MIN_BYTES {
            return Ok(());
        }
        self.buffer.drain(..self.start);
        self.start = 0;
        let wanted = 2 * MIN_BYTES - self.buffer.len();
        let read = self.reader.by_ref().take(wanted as u64).read_to_end(&mut self.buffer);
        let read = read.map_err(|error| format!("cannot read from line {} on: {error}", self.line))?;
        self.is_last = read < wanted;
        Ok(())
    }
}

/// Returns the length of the first line, without its line end.
pub fn line_length(bytes: &[u8]) -> usize {
    bytes.iter().position(|byte| matches!(byte, b'\r' | b'\n')).unwrap_or(bytes.len())
}

/// Counts the line ends in the first `length` bytes. CRLF counts at its LF, as does the CRCRLF of a file that was converted twice.
pub fn count_lines(bytes: &[u8], length: usize) -> u64 {
    let mut lines = 0;
    for (index, byte) in bytes[..length].iter().enumerate() {
        match byte {
            b'\n' => lines += 1,
            b'\r' if !matches!(bytes[index + 1..], [b'\n', ..] | [b'\r', b'\n', ..]) => lines += 1,
            _ => {}
        }
    }
    lines
}

/// Returns the length of what precedes a record without being one: a byte order mark, a blank line or a Markdown code fence.
pub fn blank_prefix(bytes: &[u8]) -> Option<usize> {
    let length = match bytes {
        [] => return None,
        [b'\n', ..] => return Some(1),
        [0xef, ..] if bytes.starts_with(UTF8_BOM) => return Some(UTF8_BOM.len()),
        [b'`', b'`', b'`', rest @ ..] => {
            3 + rest.iter().take_while(|byte| byte.is_ascii_alphabetic()).count()
        }
        [b' ' | b'\t' | b'\r' | 0 | CONTROL_Z, ..] => {
            bytes.iter().take_while(|byte| matches!(**byte, b' ' | b'\t' | 0 | CONTROL_Z)).count()
        }
        _ => return None,
    };
    match bytes.get(length) {
        None => Some(length),
        Some(b'\r' | b'\n') => Some(length + 1),
        Some(_) => None,
    }
}
