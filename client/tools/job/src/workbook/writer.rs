//! The xlsx encoding of a download.

use std::fmt;
use std::path::Path;

use holdfast_api::{ErrorCode, Problem};
use rust_xlsxwriter::{ExcelDateTime, Format, XlsxError};

use super::{Cell, MAX_COLUMNS, MAX_ROWS, malformed, too_large};

/// The widest column, in characters.
const MAX_WIDTH: usize = 60;
const NUMBER_WIDTH: usize = 10;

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

fn unwritable(error: impl fmt::Display) -> Problem {
    malformed(format!("the table cannot be written: {error}"))
}
