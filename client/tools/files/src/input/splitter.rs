//! Splits one CSV record into fields.
//!
//! csv-core parses each field. It accepts any input, so this module adds what RFC 4180 leaves undefined: blanks before an opening
//! quote are skipped, and a quote that is not closed properly is reported instead of swallowing the rows after it.

use std::ops::Range;

use csv_core::{ReadFieldResult, Reader, ReaderBuilder};

use super::record::{MAX_COLUMNS, MAX_RECORD_BYTES};
use super::window::line_length;

/// The outcome of splitting. Lengths are in bytes and exclude the line end.
pub enum Split {
    /// A record of this length.
    Record(usize),
    /// A quoted field is malformed.
    OpenQuote {
        /// The length up to the end of the line on which the field starts.
        length: usize,
        /// The length up to where the field seemed to end. It exceeds the record limit if there was no end.
        reach: usize,
    },
    /// The record exceeds the size limit.
    TooLong,
    /// The record exceeds the column limit.
    TooWide,
}

/// A CSV parser with the fields of the last record.
pub struct Splitter {
    parser: Reader,
    separator: u8,
    output: Vec<u8>,
    fields: Vec<Range<usize>>,
}

impl Splitter {
    /// Creates a parser for fields that are separated by `separator`.
    pub fn new(separator: u8) -> Self {
        let parser = ReaderBuilder::new().delimiter(separator).build();
        Self { parser, separator, output: Vec::new(), fields: Vec::new() }
    }

    /// Returns the separator.
    pub fn separator(&self) -> u8 {
        self.separator
    }

    /// Returns the unquoted fields of the last record.
    pub fn fields(&self) -> impl Iterator<Item = &[u8]> {
        self.fields.iter().map(|range| &self.output[range.clone()])
    }

    /// Splits the first record of `bytes`, which start with a line that is not blank and reach to the end of the file or beyond
    /// the record limit.
    pub fn split(&mut self, bytes: &[u8]) -> Split {
        let input = &bytes[..bytes.len().min(MAX_RECORD_BYTES + 1)];
        if self.output.len() <= input.len() {
            self.output = vec![0; input.len() + 1];
        }
        self.parser.reset();
        self.fields.clear();
        let (mut start, mut used) = (0, 0);
        while self.fields.len() < MAX_COLUMNS {
            while start < input.len()
                && matches!(input[start], b' ' | b'\t')
                && input[start] != self.separator
            {
                start += 1;
            }
            let (result, read, written) = self.parser.read_field(&input[start..], &mut self.output[used..]);
            let (end, is_record_end) = match result {
                ReadFieldResult::Field { record_end } if read > 0 => (start + read - 1, record_end),
                _ => (input.len(), true),
            };
            let field = &input[start..end];
            if matches!(field, [b'"', ..]) && is_malformed(field) {
                let length = start + line_length(&input[start..]);
                return if length > MAX_RECORD_BYTES {
                    Split::TooLong
                } else {
                    Split::OpenQuote { length, reach: end }
                };
            }
            if end > MAX_RECORD_BYTES {
                return Split::TooLong;
            }
            self.fields.push(used..used + written);
            if is_record_end {
                return Split::Record(end);
            }
            (start, used) = (end + 1, used + written);
        }
        Split::TooWide
    }
}

/// Checks a field that starts with a quote. On one line, its quotes only have to pair up. Over several lines it must follow
/// RFC 4180, because its last quote may otherwise belong to a later row.
fn is_malformed(field: &[u8]) -> bool {
    let (mut is_open, mut is_multiline) = (false, false);
    for byte in field {
        match byte {
            b'"' => is_open = !is_open,
            b'\r' | b'\n' => is_multiline = true,
            _ => {}
        }
    }
    if is_open || !is_multiline {
        return is_open;
    }
    match field.trim_ascii_end() {
        [b'"', inner @ .., b'"'] => inner.split(|byte| *byte != b'"').any(|quotes| quotes.len() % 2 == 1),
        _ => true,
    }
}
