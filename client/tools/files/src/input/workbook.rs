//! Reads one sheet of an xlsx workbook cell by cell, so that memory does not depend on the sheet's dimensions.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{BufReader, Seek};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use calamine::{DataRef, ExcelDateTime, Reader, SheetType, SheetVisible, Xlsx, XlsxCellReader};

use super::Detected;
use super::formulas::Formulas;
use super::header::{self, Candidate};
use super::record::{CellKind, MAX_COLUMNS, MAX_RECORD_BYTES, Record, too_long, too_wide};
use super::workbook_limits::{self, corrupt};

/// The number of rows that the parsing thread hands over at once.
const BATCH_ROWS: usize = 256;

type Workbook = Xlsx<BufReader<File>>;
/// Consecutive rows of a sheet. An empty batch marks its end.
type Batch = Result<Vec<Record>, String>;

/// A sheet that is being read. calamine's cell reader borrows the workbook, so a thread owns both and sends the rows.
pub struct WorkbookReader {
    batches: Receiver<Batch>,
    batch: std::vec::IntoIter<Record>,
    is_done: bool,
    header_width: usize,
    has_started: bool,
}

impl WorkbookReader {
    /// Chooses the sheet, and returns its header.
    pub fn open(
        file: File,
        sheet: Option<&str>,
        is_header: &dyn Fn(&[String]) -> bool,
        detected: &mut Detected,
    ) -> Result<(Self, Vec<String>), String> {
        let mut file = BufReader::new(file);
        let formulas = workbook_limits::check(&mut file)?;
        file.rewind().map_err(|error| error.to_string())?;
        let mut workbook = Workbook::new(file).map_err(corrupt)?;
        let (name, Candidate { names, skipped_rows, title, .. }) =
            choose_sheet(&mut workbook, sheet, is_header)?;
        detected.title = title;
        detected.format = "xlsx";
        detected.sheet = Some(name.clone());
        detected.skipped_title_rows = skipped_rows;

        let (sender, batches) = sync_channel(1);
        let body = Body { sheet: name, skipped_rows: skipped_rows + 1, width: names.len(), formulas };
        let parse = move || {
            let end = send_rows(&mut workbook, &body, &sender).map(|()| Vec::new());
            // Sending fails only if the reader was dropped, and then nobody needs the result.
            let _ = sender.send(end);
        };
        std::thread::Builder::new()
            .name("xlsx".to_owned())
            .spawn(parse)
            .map_err(|error| error.to_string())?;
        let reader = Self {
            batches,
            batch: Vec::new().into_iter(),
            is_done: false,
            has_started: false,
            header_width: names.len(),
        };
        Ok((reader, names))
    }

    /// Reads the next row that is not empty.
    pub fn read(&mut self, record: &mut Record) -> Result<bool, String> {
        while !self.is_done {
            if let Some(row) = self.batch.next() {
                *record = row;
                let (width, expected) = (record.filled_width(), self.header_width);
                if width > expected {
                    record.reject(format!(
                        "more fields than the header ({width} instead of {expected}); give the column a name"
                    ));
                }
                return Ok(true);
            }
            let batch = self.batches.recv().map_err(|_| corrupt("the sheet cannot be parsed"))??;
            self.is_done = batch.is_empty();
            // Cells that all the first rows have are a column without a name, and no sign of a shifted row.
            if !std::mem::replace(&mut self.has_started, true) && batch.len() > 1 {
                self.header_width =
                    self.header_width.max(batch.iter().map(Record::filled_width).min().unwrap_or(0));
            }
            self.batch = batch.into_iter();
        }
        Ok(false)
    }
}

/// Returns the requested sheet, or the only one with the required columns, or else the most plausible one.
fn choose_sheet(
    workbook: &mut Workbook,
    requested: Option<&str>,
    is_header: &dyn Fn(&[String]) -> bool,
) -> Result<(String, Candidate), String> {
    let mut sheets = workbook.sheets_metadata().to_vec();
    sheets.retain(|sheet| sheet.typ == SheetType::WorkSheet);
    if let Some(requested) = requested {
        let names: Vec<&str> = sheets.iter().map(|sheet| sheet.name.as_str()).collect();
        let by_name = names.iter().position(|name| name.to_lowercase() == requested.to_lowercase());
        let by_position = requested.parse::<usize>().ok().and_then(|position| position.checked_sub(1));
        let index = by_name
            .or(by_position.filter(|index| *index < names.len()))
            .ok_or_else(|| format!("the workbook has no sheet {requested:?}; its sheets are {names:?}"))?;
        sheets = vec![sheets.swap_remove(index)];
    }
    // Sheets are ranked by whether they qualify, then by whether they are visible, then by the width of their header.
    let mut best: Option<((bool, bool, usize), String, Candidate)> = None;
    for sheet in sheets {
        let mut rows = Rows::new(workbook, &sheet.name)?;
        let Some(candidate) = header::find(|record| rows.read(record), is_header)? else { continue };
        let rank = (candidate.qualifies, sheet.visible == SheetVisible::Visible, candidate.named_columns());
        match &best {
            Some(((true, is_visible, _), other, _)) if candidate.qualifies && *is_visible == rank.1 => {
                return Err(format!(
                    "the sheets {other:?} and {:?} both have the required columns; choose one with --sheet",
                    sheet.name
                ));
            }
            Some((best_rank, ..)) if *best_rank >= rank => {}
            _ => best = Some((rank, sheet.name, candidate)),
        }
    }
    let (_, name, candidate) = best.ok_or("the file is empty: the sheet has no values")?;
    Ok((name, candidate))
}

/// The part of a sheet below its header.
struct Body {
    sheet: String,
    /// The number of rows with content above it, including the header.
    skipped_rows: usize,
    /// The number of columns in the header.
    width: usize,
    formulas: Formulas,
}

/// Sends the rows of `body`, until the sheet ends or the receiver is dropped.
fn send_rows(workbook: &mut Workbook, body: &Body, sender: &SyncSender<Batch>) -> Result<(), String> {
    let mut uncalculated = body.formulas.uncalculated(workbook, &body.sheet)?;
    let mut rows = Rows::new(workbook, &body.sheet)?;
    let mut record = Record::default();
    for _ in 0..body.skipped_rows {
        rows.read(&mut record)?;
    }
    uncalculated.retain(|&(row, column)| u64::from(row) >= record.line() && (column as usize) < body.width);
    rows.uncalculated = uncalculated;
    loop {
        let (mut batch, mut bytes) = (Vec::new(), 0);
        while batch.len() < BATCH_ROWS && bytes < MAX_RECORD_BYTES && rows.read(&mut record)? {
            bytes += record.size_bytes();
            batch.push(record.clone());
        }
        if batch.is_empty() || sender.send(Ok(batch)).is_err() {
            return Ok(());
        }
    }
}

/// Groups the cells of a sheet into rows.
struct Rows<'a> {
    cells: XlsxCellReader<'a, BufReader<File>>,
    /// The first cell of the next row, with its style.
    pending: Option<(calamine::Cell<DataRef<'a>>, usize)>,
    /// The positions of the formulas without a value that are still to come.
    uncalculated: VecDeque<(u32, u32)>,
    is_done: bool,
}

impl<'a> Rows<'a> {
    fn new(workbook: &'a mut Workbook, sheet: &str) -> Result<Self, String> {
        let cells = workbook.worksheet_cells_reader(sheet).map_err(corrupt)?;
        Ok(Self { cells, pending: None, uncalculated: VecDeque::new(), is_done: false })
    }

    /// Reads the next row that is not empty.
    fn read(&mut self, record: &mut Record) -> Result<bool, String> {
        record.start(0, "");
        while !self.is_done {
            if self.pending.is_none() {
                self.pending = self.cells.next_cell_with_style_id().map_err(corrupt)?;
            }
            let Some((cell, style)) = self.pending.take() else {
                self.is_done = true;
                break;
            };
            let (row, column) = cell.get_position();
            let (line, index) = (u64::from(row) + 1, column as usize);
            if line != record.line() {
                if record.filled_width() > 0 {
                    self.pending = Some((cell, style));
                    break;
                }
                record.start(line, "");
            }
            if index >= MAX_COLUMNS {
                return Err(too_wide(line));
            }
            if self.uncalculated.front() == Some(&(row, column)) {
                self.uncalculated.pop_front();
                record.set(index, "(formula)", CellKind::Uncalculated);
                continue;
            }
            let format = self.cells.styles().get(style).and_then(|style| style.number_format.as_ref());
            set_cell(
                record,
                index,
                cell.get_value(),
                format.map_or("", |format| format.format_code.as_str()),
            );
            if record.size_bytes() > MAX_RECORD_BYTES {
                return Err(too_long(line));
            }
        }
        Ok(record.filled_width() > 0)
    }
}

fn set_cell(record: &mut Record, index: usize, value: &DataRef<'_>, format: &str) {
    match value {
        DataRef::Empty => {}
        DataRef::String(text) => record.set(index, text.trim(), CellKind::Text),
        DataRef::SharedString(text) => record.set(index, text.trim(), CellKind::Text),
        DataRef::Int(number) => record.set_display(index, number, CellKind::Number),
        DataRef::Float(number) => set_number(record, index, *number, format),
        DataRef::Bool(flag) => record.set_display(index, flag, CellKind::Boolean),
        DataRef::DateTime(time) => record.set(index, &format_time(time), CellKind::Date),
        DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => record.set(index, text, CellKind::Date),
        DataRef::Error(error) => record.set_display(index, error, CellKind::Other),
    }
}

/// Stores a number as the spreadsheet shows it in full.
fn set_number(record: &mut Record, index: usize, number: f64, format: &str) {
    if number.fract() != 0.0 {
        // Spreadsheets show 15 significant digits, which hides the binary rounding error in a formula's result.
        record.set_float(index, format!("{number:.14e}").parse().unwrap_or(number));
        return;
    }
    record.set_float(index, number);
    // A format such as 00000 restores the leading zeros of a code, which are part of its id.
    let digits = record.text_at(index);
    if digits.len() < format.len() && format.bytes().all(|byte| byte == b'0') && number >= 0.0 {
        let padded = "0".repeat(format.len() - digits.len()) + digits;
        record.set(index, &padded, CellKind::Text);
    }
}

fn format_time(time: &ExcelDateTime) -> String {
    let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}")
}
