//! Turns the input file of `import` and `replay` into a header and a stream of records. This layer knows formats, encodings and
//! limits; it knows nothing about the meaning of a column.

#![cfg_attr(not(all(feature = "parquet", feature = "xlsx")), allow(dead_code))]

mod container;
mod delimited;
mod detected;
mod encoding;
#[cfg(feature = "xlsx")]
mod formulas;
mod header;
mod json;
mod options;
#[cfg(feature = "parquet")]
mod parquet_file;
mod record;
mod splitter;
#[cfg(test)]
mod tests;
mod window;
#[cfg(feature = "xlsx")]
mod workbook;
#[cfg(feature = "xlsx")]
mod workbook_limits;

use std::path::{Path, PathBuf};

use indicatif::ProgressBar;

use self::container::Content;
use self::delimited::DelimitedReader;
pub use self::detected::Detected;
use self::encoding::Text;
use self::json::JsonReader;
pub use self::options::{FormatArgs, is_separator};
#[cfg(feature = "parquet")]
use self::parquet_file::ParquetReader;
pub use self::record::{Cell, CellKind, Record, UNCALCULATED};
use self::window::Window;
#[cfg(feature = "xlsx")]
use self::workbook::WorkbookReader;
use crate::FileError;

const BINARY_DATA: &str = "the file is binary data, or UTF-16 without a byte order mark; use CSV, JSON, xlsx or Parquet, \
    or name the encoding with --encoding, such as utf-16le";

/// An open input file, positioned after its header.
pub struct Table {
    path: PathBuf,
    header: Vec<String>,
    detected: Detected,
    reader: FormatReader,
}

enum FormatReader {
    Delimited(Box<DelimitedReader>),
    Json(Box<JsonReader>),
    #[cfg(feature = "xlsx")]
    Workbook(Box<WorkbookReader>),
    #[cfg(feature = "parquet")]
    Parquet(Box<ParquetReader>),
}

impl Table {
    /// Opens a file or a pipe and finds its header. The progress bar `bar` tracks the bytes read.
    ///
    /// `is_header` says whether a row has the caller's required columns. It is used to skip title rows and to choose the separator
    /// and the sheet. If no row qualifies, the most plausible one is the header, so that the caller can name what is missing.
    ///
    /// # Errors
    /// Fails if the file is unreadable, empty, in an unsupported format or beyond a limit.
    pub fn open(
        path: &Path,
        options: &FormatArgs,
        is_header: &dyn Fn(&[String]) -> bool,
        bar: &ProgressBar,
    ) -> Result<Self, FileError> {
        let mut detected = Detected::default();
        let (reader, header) = FormatReader::open(path, options, is_header, bar, &mut detected)
            .map_err(|reason| FileError::new(path, &reason))?;
        Ok(Self { path: path.to_owned(), header, detected, reader })
    }

    /// Returns the column names, without unnamed columns at the end.
    ///
    /// The header of a JSON file starts as the keys of its first thousand objects, and **grows** when `next` meets a new key.
    /// Existing columns keep their positions, so a caller only has to match the columns again when the length changes.
    pub fn header(&self) -> &[String] {
        &self.header
    }

    /// Returns what was detected. The encoding is final only at the end of the file, because ASCII text fits several encodings.
    pub fn detected(&self) -> &Detected {
        &self.detected
    }

    /// Reads the next record that is not empty into `record`, reusing its buffers. Returns false at the end of the file.
    ///
    /// # Errors
    /// Fails if the rest of the file cannot be read. A fault in a single record is reported by [`Record::problem`] instead.
    pub fn next(&mut self, record: &mut Record) -> Result<bool, FileError> {
        let result = match &mut self.reader {
            FormatReader::Delimited(reader) => reader.read(record, &mut self.detected),
            FormatReader::Json(reader) => reader.read(record, &mut self.header, &mut self.detected),
            #[cfg(feature = "xlsx")]
            FormatReader::Workbook(reader) => reader.read(record),
            #[cfg(feature = "parquet")]
            FormatReader::Parquet(reader) => reader.read(record),
        };
        result.map_err(|reason| FileError::new(&self.path, &reason))
    }
}

impl FormatReader {
    fn open(
        path: &Path,
        options: &FormatArgs,
        is_header: &dyn Fn(&[String]) -> bool,
        bar: &ProgressBar,
        detected: &mut Detected,
    ) -> Result<(Self, Vec<String>), String> {
        let content = container::open(path, bar, detected)?;
        if options.sheet.is_some() && !matches!(content, Content::Zip(_)) {
            return Err("--sheet was given, but the file is not an xlsx workbook".to_owned());
        }
        match content {
            #[cfg(not(feature = "xlsx"))]
            Content::Zip(_) => Err(missing_feature("a workbook", "xlsx")),
            #[cfg(feature = "xlsx")]
            Content::Zip(file) => {
                let (reader, header) =
                    WorkbookReader::open(file, options.sheet.as_deref(), is_header, detected)?;
                Ok((Self::Workbook(Box::new(reader)), header))
            }
            #[cfg(not(feature = "parquet"))]
            Content::Parquet(_) => Err(missing_feature("a Parquet file", "parquet")),
            #[cfg(feature = "parquet")]
            Content::Parquet(file) => {
                let (reader, header) = ParquetReader::open(file, detected)?;
                Ok((Self::Parquet(Box::new(reader)), header))
            }
            Content::Text(bytes) => {
                let text = Text::open(bytes, options.encoding).map_err(|error| error.to_string())?;
                let window = Window::new(text)?;
                if window.starts_with_binary_data() {
                    return Err(BINARY_DATA.to_owned());
                }
                detected.encoding = Some(window.encoding());
                detected.line_ends = window.line_ends();
                if json::is_json(window.bytes()) {
                    let (reader, header) = JsonReader::open(window, is_header, detected)?;
                    return Ok((Self::Json(Box::new(reader)), header));
                }
                let (reader, header) = DelimitedReader::open(window, options.separator, is_header, detected)?;
                Ok((Self::Delimited(Box::new(reader)), header))
            }
        }
    }
}

#[cfg(not(all(feature = "parquet", feature = "xlsx")))]
fn missing_feature(what: &str, feature: &str) -> String {
    format!(
        "{what} needs the Cargo feature `{feature}`, which this build lacks; install Holdfast with its default features"
    )
}
