//! Writes a download as an xlsx workbook, row by row and in constant memory.
//!
//! CSV cannot say that a cell is text: a spreadsheet would run `=1+1`, drop a barcode's leading zero and read `MAR-1` as a date.

use std::fmt;
use std::marker::PhantomData;
use std::path::Path;

use holdfast_api::{ErrorCode, Problem};
use rust_xlsxwriter::{ExcelDateTime, Format, XlsxError};
use serde::Deserialize;
use serde::de::{Deserializer, IgnoredAny, SeqAccess, Visitor};
use serde_json::value::RawValue;

/// The most rows of a download. `holdfast export` has no limit.
pub const MAX_ROWS: usize = 100_000;
/// The widest list has a third of these.
pub const MAX_COLUMNS: usize = 64;
/// The largest table as JSON. It fits [`MAX_ROWS`] rows of the widest list.
pub const MAX_TABLE_BYTES: usize = 32 << 20;

/// The widest column, in characters.
const MAX_WIDTH: usize = 60;
const NUMBER_WIDTH: usize = 10;

/// A cell that is not empty.
#[derive(Debug, PartialEq)]
pub enum Cell {
    /// It stays text, whatever it looks like.
    Text(String),
    /// A number that a spreadsheet can add.
    Number(f64),
    /// In the viewer's zone, such as `2026-11-24T09:30:00`. A workbook has no zones.
    Time(String),
}

impl Cell {
    /// The first character selects the type, so that a nested value is refused without being built in memory.
    fn parse(json: &str) -> serde_json::Result<Option<Self>> {
        #[derive(Deserialize)]
        struct Time {
            local: String,
        }
        Ok(match json.as_bytes().first() {
            Some(b'n') => None,
            Some(b'"') => Some(Self::Text(serde_json::from_str(json)?)),
            Some(b'{') => Some(Self::Time(serde_json::from_str::<Time>(json)?.local)),
            _ => Some(Self::Number(serde_json::from_str(json)?)),
        })
    }
}

/// The start of an array: one element more than `LIMIT`, which is enough to tell that it is too long.
struct Prefix<T, const LIMIT: usize>(Vec<T>);

impl<'de, T: Deserialize<'de>, const LIMIT: usize> Deserialize<'de> for Prefix<T, LIMIT> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(PrefixVisitor(PhantomData))
    }
}

struct PrefixVisitor<T, const LIMIT: usize>(PhantomData<T>);

impl<'de, T: Deserialize<'de>, const LIMIT: usize> Visitor<'de> for PrefixVisitor<T, LIMIT> {
    type Value = Prefix<T, LIMIT>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an array")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<Self::Value, A::Error> {
        let mut kept = Vec::new();
        while kept.len() <= LIMIT {
            let Some(element) = elements.next_element()? else { return Ok(Prefix(kept)) };
            kept.push(element);
        }
        while elements.next_element::<IgnoredAny>()?.is_some() {}
        Ok(Prefix(kept))
    }
}

/// A table that a page has computed. Its rows stay unparsed until they are written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Table {
    columns: Prefix<String, MAX_COLUMNS>,
    rows: Prefix<Box<RawValue>, MAX_ROWS>,
}

impl Table {
    /// Returns the workbook's bytes. `dir` takes a temporary file.
    ///
    /// # Errors
    /// If the table is too large, or a row or a cell is malformed.
    pub fn to_workbook(&self, dir: &Path) -> Result<Vec<u8>, Problem> {
        if self.rows.0.len() > MAX_ROWS {
            return Err(too_large());
        }
        let mut workbook = Workbook::new(&self.columns.0, dir)?;
        for (number, row) in (1..).zip(&self.rows.0) {
            let invalid =
                |_| malformed(format!("row {number} must be an array of texts, numbers, times and nulls"));
            let cells: Prefix<&RawValue, MAX_COLUMNS> = serde_json::from_str(row.get()).map_err(invalid)?;
            let cells: Result<Vec<_>, _> = cells.0.iter().map(|cell| Cell::parse(cell.get())).collect();
            workbook.push(&cells.map_err(invalid)?)?;
        }
        workbook.finish()
    }
}

/// A workbook of one sheet with a header row.
pub struct Workbook {
    file: rust_xlsxwriter::Workbook,
    rows: u32,
    /// The characters of each column's longest cell.
    widths: Vec<usize>,
    text: Format,
    time: Format,
}

impl Workbook {
    /// `dir` takes a temporary file.
    ///
    /// # Errors
    /// If there are no columns or too many, or `dir` is not writable.
    pub fn new(titles: &[String], dir: &Path) -> Result<Self, Problem> {
        if !(1..=MAX_COLUMNS).contains(&titles.len()) {
            return Err(too_large());
        }
        let mut file = rust_xlsxwriter::Workbook::new();
        file.set_tempdir(dir).map_err(|error| {
            Problem::new(ErrorCode::StorageLow, format!("the temporary directory is not writable: {error}"))
        })?;
        // The text format keeps a cell text when somebody edits it, too.
        let text = Format::new().set_num_format("@");
        let heading = text.clone().set_bold();
        let sheet = file.add_worksheet_with_constant_memory().map_err(unwritable)?;
        sheet.write_row_with_format(0, 0, titles, &heading).map_err(unwritable)?;
        let widths = titles.iter().map(|title| title.chars().count()).collect();
        Ok(Self { file, rows: 0, widths, text, time: Format::new().set_num_format("yyyy-mm-dd hh:mm:ss") })
    }

    /// Appends a row.
    ///
    /// # Errors
    /// If the workbook is full, or the row does not fit its columns.
    pub fn push(&mut self, cells: &[Option<Cell>]) -> Result<(), Problem> {
        if self.rows as usize == MAX_ROWS {
            return Err(too_large());
        }
        if cells.len() != self.widths.len() {
            return Err(malformed("every row needs one cell for each column".to_owned()));
        }
        self.rows += 1;
        self.write(cells).map_err(unwritable)
    }

    fn write(&mut self, cells: &[Option<Cell>]) -> Result<(), XlsxError> {
        let sheet = self.file.worksheet_from_index(0)?;
        for ((column, cell), widest) in (0..).zip(cells).zip(&mut self.widths) {
            let width = match cell {
                None => 0,
                Some(Cell::Text(text)) => {
                    sheet.write_string_with_format(self.rows, column, text, &self.text)?;
                    text.chars().count()
                }
                Some(Cell::Number(number)) => {
                    sheet.write_number(self.rows, column, *number)?;
                    NUMBER_WIDTH
                }
                Some(Cell::Time(local)) => {
                    let time = ExcelDateTime::parse_from_str(local)?;
                    sheet.write_datetime_with_format(self.rows, column, time, &self.time)?;
                    local.len()
                }
            };
            *widest = width.max(*widest);
        }
        Ok(())
    }

    /// Returns the file's bytes.
    ///
    /// # Errors
    /// If the temporary file cannot be read.
    pub fn finish(mut self) -> Result<Vec<u8>, Problem> {
        let sheet = self.file.worksheet_from_index(0).map_err(unwritable)?;
        sheet.set_freeze_panes(1, 0).map_err(unwritable)?;
        for (column, width) in (0..).zip(self.widths) {
            let width = u8::try_from(width.min(MAX_WIDTH) + 2).expect("MAX_WIDTH is small");
            sheet.set_column_width(column, width).map_err(unwritable)?;
        }
        self.file.save_to_buffer().map_err(unwritable)
    }
}

fn too_large() -> Problem {
    let detail = format!("a download has up to {MAX_ROWS} rows, and 1 to {MAX_COLUMNS} columns");
    Problem::new(ErrorCode::TooLarge, detail)
}

fn malformed(detail: String) -> Problem {
    Problem::new(ErrorCode::Malformed, detail)
}

fn unwritable(error: impl fmt::Display) -> Problem {
    malformed(format!("the table cannot be written: {error}"))
}
