//! Describes how an input file was read, so that no guess is silent.

use std::fmt;

use serde::{Serialize, Serializer};

/// The properties of an input file. A property that does not apply to its format is `None`.
#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Detected {
    /// `CSV`, `JSON Lines`, `JSON array`, `xlsx` or `Parquet`.
    pub format: &'static str,
    /// `gzip`, if the file is compressed.
    pub compression: Option<&'static str>,
    /// The name of the text encoding.
    pub encoding: Option<&'static str>,
    /// The field separator of a CSV file.
    #[serde(serialize_with = "serialize_separator")]
    pub separator: Option<u8>,
    /// The first line end: `LF`, `CRLF` or `CR`.
    pub line_ends: Option<&'static str>,
    /// The number of rows with content above the header.
    pub skipped_title_rows: usize,
    /// The start of the text in those rows.
    #[serde(skip)]
    pub title: String,
    /// The number of CSV records so far that have a line break in a cell.
    pub multiline_records: u64,
    /// The name of the workbook's sheet.
    pub sheet: Option<String>,
}

fn serialize_separator<S: Serializer>(separator: &Option<u8>, serializer: S) -> Result<S::Ok, S::Error> {
    separator.map(char::from).serialize(serializer)
}

impl fmt::Display for Detected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.format)?;
        for name in [self.compression, self.encoding].into_iter().flatten() {
            write!(f, ", {name}")?;
        }
        match self.separator {
            Some(b',') => f.write_str(", comma-separated")?,
            Some(b';') => f.write_str(", semicolon-separated")?,
            Some(b'\t') => f.write_str(", tab-separated")?,
            Some(b'|') => f.write_str(", pipe-separated")?,
            Some(other) => write!(f, ", separated by {:?}", char::from(other))?,
            None => {}
        }
        if let Some(line_ends) = self.line_ends {
            write!(f, ", {line_ends} line ends")?;
        }
        if let Some(sheet) = &self.sheet {
            write!(f, ", sheet {sheet:?}")?;
        }
        if self.multiline_records > 0 {
            write!(f, ", records that span lines: {}", self.multiline_records)?;
        }
        match self.skipped_title_rows {
            0 => Ok(()),
            1 => f.write_str(", 1 title row skipped"),
            rows => write!(f, ", {rows} title rows skipped"),
        }
    }
}
