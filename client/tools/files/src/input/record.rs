//! One record of an input file, in buffers that are reused so that reading allocates nothing per cell.

use std::fmt::{Display, Write};

/// The error and the remedy for a formula that a workbook holds no value for. It completes a sentence that starts with the column.
pub const UNCALCULATED: &str =
    "is a formula without a calculated value; recalculate the workbook in a spreadsheet program and save it";

/// The maximum size of a record. No stock row is this long, and the limit keeps a malformed file from exhausting memory.
pub const MAX_RECORD_BYTES: usize = 1 << 20;
/// The maximum number of columns, which is also Excel's.
pub const MAX_COLUMNS: usize = 16_384;
/// Spreadsheets keep 15 significant digits, so a floating-point number from here on may have been rounded.
const MIN_ROUNDED_NUMBER: f64 = 1e15;

/// The type that the file gives to a cell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CellKind {
    /// Text. CSV has no other type.
    Text,
    /// A number in plain notation, such as `-12` or `1200.5`: no exponent and no digit grouping.
    Number,
    /// `true` or `false`.
    Boolean,
    /// A date or a time in ISO 8601 notation.
    Date,
    /// A formula in a workbook that has no calculated value.
    Uncalculated,
    /// A value that must not be used as an id or a number: a nested JSON value, a spreadsheet error or a repeated JSON key.
    /// The text describes it for an error message.
    Other,
}

/// The value of one column in a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cell<'a> {
    /// The value. Cells of CSV files and workbooks are trimmed.
    pub text: &'a str,
    /// The type of the value.
    pub kind: CellKind,
}

/// The position of a cell's text in `Record::values`.
#[derive(Debug, Clone, Copy)]
struct Span {
    start: usize,
    end: usize,
    kind: CellKind,
}

/// A row of a table or an object of a JSON file. Create one with `Record::default()` and pass it to every `Table::next`.
#[derive(Debug, Clone, Default)]
pub struct Record {
    line: u64,
    /// The record as it is written in a text file. Empty for binary formats.
    source: String,
    values: String,
    /// The cells that have a value with their columns, in column order. A sparse row takes no space for its gaps.
    cells: Vec<(usize, Span)>,
    problem: Option<String>,
}

impl Record {
    /// Returns the number of the record's first line, or of its row in a workbook or a Parquet file. Numbers start at 1.
    pub fn line(&self) -> u64 {
        self.line
    }

    /// Returns the cell in column `index` of the header, or `None` if it is missing or null. An empty CSV field is empty text.
    pub fn cell(&self, index: usize) -> Option<Cell<'_>> {
        let (_, span) = self.cells[self.position(index).ok()?];
        Some(Cell { text: &self.values[span.start..span.end], kind: span.kind })
    }

    /// Returns the reason why the record must be rejected, if there is one. Its cells are then unreliable.
    pub fn problem(&self) -> Option<&str> {
        self.problem.as_deref()
    }

    /// Returns the record as it is written in the file, or as a line of CSV if the file is binary.
    pub fn text(&self) -> String {
        if !self.source.is_empty() {
            return self.source.clone();
        }
        let mut line = String::new();
        for index in 0..self.width() {
            if index > 0 {
                line.push(',');
            }
            let text = self.text_at(index);
            if text.contains([',', '"', '\r', '\n']) {
                line.extend(["\"", text.replace('"', "\"\"").as_str(), "\""]);
            } else {
                line.push_str(text);
            }
        }
        line
    }

    /// Empties the record for reuse.
    pub(super) fn start(&mut self, line: u64, source: &str) {
        self.line = line;
        self.source.clear();
        self.source.push_str(source);
        self.values.clear();
        self.cells.clear();
        self.problem = None;
    }

    /// Sets the cell in column `index`, replacing any earlier value.
    pub(crate) fn set(&mut self, index: usize, text: &str, kind: CellKind) {
        let start = self.values.len();
        self.values.push_str(text);
        self.finish_cell(index, start, kind);
    }

    /// Sets a cell to a formatted value.
    pub(super) fn set_display(&mut self, index: usize, value: impl Display, kind: CellKind) {
        let start = self.values.len();
        write!(self.values, "{value}").expect("writing to a string cannot fail");
        self.finish_cell(index, start, kind);
    }

    /// Sets a cell to a floating-point number, unless its digits cannot be trusted.
    pub(super) fn set_float(&mut self, index: usize, value: f64) {
        if !value.is_finite() {
            self.set_display(index, value, CellKind::Other);
        } else if value.abs() >= MIN_ROUNDED_NUMBER {
            let text = format!("{value:e} (a floating-point number that may be rounded; store it as text)");
            self.set(index, &text, CellKind::Other);
        } else {
            self.set_display(index, value, CellKind::Number);
        }
    }

    /// Marks the record as rejected. The first reason is kept.
    pub(crate) fn reject(&mut self, reason: String) {
        self.problem.get_or_insert(reason);
    }

    /// Returns the text in column `index`, which is empty if the cell is missing.
    pub(super) fn text_at(&self, index: usize) -> &str {
        self.cell(index).map_or("", |cell| cell.text)
    }

    /// Returns the number of columns up to the last cell that is present.
    pub(crate) fn width(&self) -> usize {
        self.cells.last().map_or(0, |(index, _)| index + 1)
    }

    /// Returns the number of columns up to the last cell that is not empty.
    pub(super) fn filled_width(&self) -> usize {
        self.cells.iter().rev().find(|(_, span)| span.end > span.start).map_or(0, |(index, _)| index + 1)
    }

    /// Returns the total size of the cells.
    pub(super) fn size_bytes(&self) -> usize {
        self.values.len()
    }

    /// Returns the cells as column names.
    pub(super) fn names(&self) -> Vec<String> {
        (0..self.filled_width()).map(|index| self.text_at(index).to_owned()).collect()
    }

    fn position(&self, index: usize) -> Result<usize, usize> {
        match self.cells.get(index) {
            Some((column, _)) if *column == index => Ok(index),
            _ if index >= self.width() => Err(self.cells.len()),
            _ => self.cells.binary_search_by_key(&index, |(column, _)| *column),
        }
    }

    fn finish_cell(&mut self, index: usize, start: usize, kind: CellKind) {
        let cell = (index, Span { start, end: self.values.len(), kind });
        match self.position(index) {
            Ok(position) => self.cells[position] = cell,
            Err(position) => self.cells.insert(position, cell),
        }
    }
}

/// Returns the message for a record that exceeds [`MAX_RECORD_BYTES`].
pub fn too_long(line: u64) -> String {
    format!(
        "line {line}: longer than {MAX_RECORD_BYTES} bytes, which is the limit for a record and its cells"
    )
}

/// Returns the message for a record that exceeds [`MAX_COLUMNS`].
pub fn too_wide(line: u64) -> String {
    format!("line {line}: more than {MAX_COLUMNS} columns, which is the limit")
}
