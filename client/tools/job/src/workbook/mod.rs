//! Writes a download as an xlsx workbook, row by row and in constant memory.
//!
//! CSV cannot say that a cell is text: a spreadsheet would run `=1+1`, drop a barcode's leading zero and read `MAR-1` as a date.

#[cfg_attr(not(feature = "xlsx"), path = "no_writer.rs")]
mod writer;

use std::fmt;
use std::marker::PhantomData;
use std::path::Path;

use holdfast_api::{ErrorCode, Problem};
use serde::Deserialize;
use serde::de::{Deserializer, IgnoredAny, SeqAccess, Visitor};
use serde_json::value::RawValue;

pub use self::writer::Workbook;

/// The most rows of a download or an exported workbook.
pub const MAX_ROWS: usize = 100_000;
/// The widest list has a third of these.
pub const MAX_COLUMNS: usize = 64;
/// The largest table as JSON. It fits [`MAX_ROWS`] rows of the widest list.
pub const MAX_TABLE_BYTES: usize = 32 << 20;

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

fn too_large() -> Problem {
    let detail = format!("a download has up to {MAX_ROWS} rows, and 1 to {MAX_COLUMNS} columns");
    Problem::new(ErrorCode::TooLarge, detail)
}

fn malformed(detail: String) -> Problem {
    Problem::new(ErrorCode::Malformed, detail)
}
