//! A sliding window over a text stream. It always holds a whole record, so parsers work on a slice and can look ahead in a pipe.

use std::io::Read;

use encoding_rs::Encoding;

use super::encoding::Text;
use super::record::{MAX_RECORD_BYTES, Record, too_long};

/// The window holds at least this much unless the file ends: the longest record and its line end.
const MIN_BYTES: usize = MAX_RECORD_BYTES + 4;
const UTF8_BOM: &[u8] = b"\xef\xbb\xbf";
/// The end-of-file mark that DOS programs append.
const CONTROL_Z: u8 = 0x1a;

/// The unread part of a text file.
pub struct Window {
    /// What follows the buffered bytes, unless the file ends with them.
    rest: Option<Text>,
    encoding: &'static Encoding,
    buffer: Vec<u8>,
    start: usize,
    line: u64,
}

impl Window {
    /// Reads the start of a stream.
    pub fn new(text: Text) -> Result<Self, String> {
        // The spare capacity keeps `read_to_end` from growing a full buffer.
        let buffer = Vec::with_capacity(2 * MIN_BYTES + 64);
        let mut window = Self { encoding: text.encoding(), rest: Some(text), buffer, start: 0, line: 1 };
        window.fill()?;
        Ok(window)
    }

    /// Returns a copy that ends where the buffered bytes end, for trial parses.
    pub fn preview(&self) -> Self {
        let buffer = self.bytes().to_vec();
        Self { rest: None, encoding: self.encoding, buffer, start: 0, line: self.line }
    }

    /// Returns the buffered bytes, which are empty only at the end of the file.
    pub fn bytes(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    /// Names the encoding of the file, as far as it has been buffered.
    pub fn encoding(&self) -> &'static str {
        self.encoding.name()
    }

    /// Rejects a record that was parsed from `source` if that has bytes that are invalid in the file's encoding.
    pub fn check_encoding(&self, source: &[u8], record: &mut Record) {
        if std::str::from_utf8(source).is_err() {
            let name = self.encoding();
            record
                .reject(format!("the line is not {name}; correct it, or name the encoding with --encoding"));
        }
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

    /// Returns whether the first line has text among zero bytes, as binary data and undecoded UTF-16 have.
    pub fn starts_with_binary_data(&self) -> bool {
        let line = &self.bytes()[..line_length(self.bytes())];
        line.contains(&0) && line.iter().any(u8::is_ascii_alphanumeric)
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
        let is_low = self.buffer.len() - self.start < MIN_BYTES;
        let Some(rest) = self.rest.as_mut().filter(|_| is_low) else { return Ok(()) };
        self.buffer.drain(..self.start);
        self.start = 0;
        let wanted = 2 * MIN_BYTES - self.buffer.len();
        let read = rest.by_ref().take(wanted as u64).read_to_end(&mut self.buffer);
        let read = read.map_err(|error| format!("cannot read from line {} on: {error}", self.line))?;
        self.encoding = rest.encoding();
        if read < wanted {
            self.rest = None;
        }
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
