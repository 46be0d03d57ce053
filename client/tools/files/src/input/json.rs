//! Reads JSON objects as records: one per line, pretty-printed one after another, or in an array.
//!
//! A lenient scan finds where each object ends and serde_json then parses it, so a malformed object does not end the file.

use std::borrow::Cow;
use std::collections::{HashMap, VecDeque};
use std::fmt;

use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use super::Detected;
use super::record::{CellKind, MAX_COLUMNS, MAX_RECORD_BYTES, Record, too_long};
use super::window::{Window, blank_prefix, line_length};

/// The number of objects whose keys make up the initial header.
const SAMPLED_OBJECTS: usize = 1000;
/// The number of keys that may join the header later. It bounds how often a caller matches the columns again.
const MAX_LATE_KEYS: usize = 256;
/// A longer key is data, not a column name, and is ignored.
const MAX_KEY_BYTES: usize = 256;

/// A JSON file that is being read.
pub struct JsonReader {
    window: Window,
    /// Whether the file starts with an array. Otherwise an array is a line that is not an object.
    has_arrays: bool,
    is_in_array: bool,
    columns: HashMap<String, usize>,
    max_columns: usize,
    /// The records that were read to build the header and have not been returned yet.
    sampled: VecDeque<Record>,
}

/// Returns whether a text file is JSON, as opposed to CSV whose first column name starts with a bracket.
pub fn is_json(bytes: &[u8]) -> bool {
    match skip_filler(bytes) {
        [b'{', ..] => true,
        [b'[', rest @ ..] => {
            matches!(skip_filler(rest), [] | [b'{' | b'[' | b']' | b'"', ..] | [b'n', b'u', b'l', b'l', ..])
        }
        _ => false,
    }
}

impl JsonReader {
    /// Reads the first objects, and returns their keys as the header.
    pub fn open(
        window: Window,
        is_header: &dyn Fn(&[String]) -> bool,
        detected: &mut Detected,
    ) -> Result<(Self, Vec<String>), String> {
        let has_arrays = skip_filler(window.bytes()).starts_with(b"[");
        detected.format = if has_arrays { "JSON array" } else { "JSON Lines" };
        let mut reader = Self {
            window,
            has_arrays,
            is_in_array: false,
            columns: HashMap::new(),
            max_columns: MAX_COLUMNS,
            sampled: VecDeque::new(),
        };
        let (mut header, mut sampled_bytes) = (Vec::new(), 0);
        while reader.sampled.len() < SAMPLED_OBJECTS && sampled_bytes < MAX_RECORD_BYTES {
            let mut record = Record::default();
            let Some(length) = reader.read_object(&mut record, &mut header)? else { break };
            sampled_bytes += length;
            reader.sampled.push_back(record);
        }
        reader.max_columns = header.len() + MAX_LATE_KEYS;
        let first = reader.sampled.front().ok_or("the file is empty: its JSON array has no objects")?;
        if !is_header(&header)
            && let Some(problem) = first.problem()
        {
            return Err(format!("line {}: {problem}", first.line()));
        }
        Ok((reader, header))
    }

    /// Reads the next object, and appends its new keys to `header`.
    pub fn read(
        &mut self,
        record: &mut Record,
        header: &mut Vec<String>,
        detected: &mut Detected,
    ) -> Result<bool, String> {
        if let Some(sampled) = self.sampled.pop_front() {
            *record = sampled;
            return Ok(true);
        }
        let length = self.read_object(record, header)?;
        detected.encoding = Some(self.window.encoding());
        Ok(length.is_some())
    }

    /// Reads a value from the file. Returns its length, or `None` at the end of the file.
    fn read_object(
        &mut self,
        record: &mut Record,
        header: &mut Vec<String>,
    ) -> Result<Option<usize>, String> {
        if !self.seek_value()? {
            return Ok(None);
        }
        let (bytes, line) = (self.window.bytes(), self.window.line());
        let length = value_length(&bytes[..bytes.len().min(MAX_RECORD_BYTES + 1)], self.is_in_array);
        if length > MAX_RECORD_BYTES {
            return Err(too_long(line));
        }
        let source = bytes[..length].trim_ascii_end();
        let text = String::from_utf8_lossy(source);
        record.start(line, &text);
        let visitor = ObjectVisitor {
            record: &mut *record,
            header,
            columns: &mut self.columns,
            max_columns: self.max_columns,
        };
        let parsed = parse_object(&text, visitor);
        self.window.check_encoding(source, record);
        if let Err(error) = parsed {
            record.reject(format!("the line is not a JSON object: {error}"));
        }
        self.window.consume(length)?;
        Ok(Some(length))
    }

    /// Advances to the next value. Returns false at the end of the file.
    fn seek_value(&mut self) -> Result<bool, String> {
        loop {
            let bytes = self.window.bytes();
            let length = match bytes.first() {
                None if self.is_in_array => {
                    let line = self.window.line();
                    return Err(format!(
                        "line {line}: the JSON array is not closed; the file may be truncated"
                    ));
                }
                None => return Ok(false),
                Some(b'{') => return Ok(true),
                Some(b',') => 1,
                Some(b'[') if self.has_arrays && !self.is_in_array => {
                    self.is_in_array = true;
                    1
                }
                Some(b']') if self.is_in_array => {
                    self.is_in_array = false;
                    1
                }
                Some(_) => match filler_length(bytes) {
                    Some(length) => length,
                    None => return Ok(true),
                },
            };
            self.window.consume(length)?;
        }
    }
}

/// Returns the length of the white space, comment line or code fence at the start of `bytes`.
fn filler_length(bytes: &[u8]) -> Option<usize> {
    if bytes.starts_with(b"//") {
        return Some(line_length(bytes));
    }
    match bytes.len() - bytes.trim_ascii_start().len() {
        0 => blank_prefix(bytes),
        spaces => Some(spaces),
    }
}

fn skip_filler(mut bytes: &[u8]) -> &[u8] {
    while let Some(length) = filler_length(bytes) {
        bytes = &bytes[length..];
    }
    bytes
}

/// Returns the length of the first value. A malformed object ends where a line starts the next object.
fn value_length(bytes: &[u8], is_in_array: bool) -> usize {
    if !is_in_array && !bytes.starts_with(b"{") {
        return line_length(bytes);
    }
    let (mut depth, mut previous) = (0_usize, b' ');
    let (mut is_in_string, mut is_escaped) = (false, false);
    // The start of the current line, as long as it has only blanks.
    let mut line_start: Option<usize> = None;
    for (index, &byte) in bytes.iter().enumerate() {
        match byte {
            b'\r' | b'\n' if depth == 0 => return index,
            b'\r' | b'\n' => {
                (is_in_string, is_escaped, line_start) = (false, false, Some(index + 1));
                continue;
            }
            _ if is_escaped => is_escaped = false,
            b'\\' if is_in_string => is_escaped = true,
            b'"' => is_in_string = !is_in_string,
            _ if is_in_string => {}
            b' ' | b'\t' => continue,
            b'{' if line_start == Some(index) && !is_in_array => return index,
            b'{' if line_start.is_some() && depth == 1 && previous != b':' => return index,
            b'{' | b'[' => depth += 1,
            b',' | b']' if depth == 0 => return index,
            b'}' | b']' if depth <= 1 => return index + 1,
            b'}' | b']' => depth -= 1,
            _ => {}
        }
        (previous, line_start) = (byte, None);
    }
    bytes.len()
}

fn parse_object(text: &str, visitor: ObjectVisitor<'_>) -> serde_json::Result<()> {
    let mut parser = serde_json::Deserializer::from_str(text);
    parser.deserialize_map(visitor)?;
    parser.end()
}

/// A JSON string that is borrowed unless it has escapes.
#[derive(Deserialize)]
struct JsonString<'a>(#[serde(borrow)] Cow<'a, str>);

/// Stores the members of an object in a record.
struct ObjectVisitor<'a> {
    record: &'a mut Record,
    header: &'a mut Vec<String>,
    columns: &'a mut HashMap<String, usize>,
    max_columns: usize,
}

impl ObjectVisitor<'_> {
    /// Returns the column of a key, adding it if it is new. Most objects have their keys in the `expected` order.
    fn column(&mut self, key: &str, expected: usize) -> Option<usize> {
        if self.header.get(expected).is_some_and(|name| name == key) {
            return Some(expected);
        }
        if let Some(index) = self.columns.get(key) {
            return Some(*index);
        }
        let index = self.header.len();
        if index >= self.max_columns || key.len() > MAX_KEY_BYTES {
            return None;
        }
        self.columns.insert(key.to_owned(), index);
        self.header.push(key.to_owned());
        Some(index)
    }
}

impl<'de> Visitor<'de> for ObjectVisitor<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<(), A::Error> {
        let mut expected = 0;
        while let Some(JsonString(key)) = map.next_key::<JsonString<'de>>()? {
            let column = self.column(&key, expected);
            let value: &'de RawValue = map.next_value()?;
            if let Some(index) = column {
                set_cell(self.record, index, value.get());
                expected = index + 1;
            }
        }
        Ok(())
    }
}

/// Stores a JSON value as a cell.
fn set_cell(record: &mut Record, index: usize, json: &str) {
    if record.cell(index).is_some_and(|earlier| earlier.text != json.trim_matches('"')) {
        let text = format!("{json} (a duplicate key with different values)");
        record.set(index, &text, CellKind::Other);
        return;
    }
    match json.as_bytes() {
        [b'n', ..] => {}
        [b't' | b'f', ..] => record.set(index, json, CellKind::Boolean),
        [b'"', ..] => match serde_json::from_str::<JsonString<'_>>(json) {
            Ok(JsonString(text)) => record.set(index, &text, CellKind::Text),
            Err(_) => record.set(index, json, CellKind::Other),
        },
        [b'{' | b'[', ..] => record.set(index, json, CellKind::Other),
        _ if json.contains(['e', 'E']) => record.set_float(index, json.parse().unwrap_or(f64::NAN)),
        _ => record.set(index, json, CellKind::Number),
    }
}
