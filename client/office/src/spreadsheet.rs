//! Turns a table that the page has read into an xlsx workbook.
//!
//! CSV cannot say that a cell is text: a spreadsheet would run `=1+1`, drop a barcode's leading zero and read `MAR-1` as a date.

use axum::extract::{Request, State};
use holdfast_http::body::json_object;
use holdfast_http::response::{HandlerResult, malformed, with_body};
use holdfast_sdk::api::{ErrorCode, Problem};
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook, XlsxError};
use serde::Deserialize;

use crate::app::App;

/// The most rows of a download. The page reads them in about a minute. `holdfast export` has no limit.
pub const MAX_ROWS: usize = 100_000;
/// The page's widest list has a quarter of these.
const MAX_COLUMNS: usize = 64;
/// It fits [`MAX_ROWS`] rows of the widest list.
const MAX_BODY_BYTES: usize = 32 << 20;

const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Table {
    columns: Vec<String>,
    rows: Vec<Vec<Option<Cell>>>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Cell {
    Text(String),
    Number(f64),
    /// In the viewer's zone, such as `2026-11-24T09:30:00`. A workbook has no zones.
    Time {
        local: String,
    },
}

pub async fn create(State(app): State<App>, request: Request) -> HandlerResult {
    let slot = app.jobs.admit(&app.viewer(request.headers())?).await?;
    let (headers, body, permit) = app.read(request, MAX_BODY_BYTES).await?;
    let write = move || {
        let _held = (slot, permit);
        let table: Table = json_object(&headers, &body)?;
        let width = table.columns.len();
        if table.rows.len() > MAX_ROWS || !(1..=MAX_COLUMNS).contains(&width) {
            let detail = format!("a download has up to {MAX_ROWS} rows, and 1 to {MAX_COLUMNS} columns");
            return Err(Problem::new(ErrorCode::TooLarge, detail));
        }
        if table.rows.iter().any(|row| row.len() != width) {
            return Err(malformed("every row needs one cell for each column"));
        }
        workbook(&table).map_err(|error| malformed(format!("the table cannot be written: {error}")))
    };
    let written = tokio::task::spawn_blocking(write).await;
    let bytes = written.map_err(|error| Problem::new(ErrorCode::Stopped, error.to_string()))??;
    Ok(with_body(200, XLSX, bytes))
}

fn workbook(table: &Table) -> Result<Vec<u8>, XlsxError> {
    // The text format keeps a cell text when somebody edits it, too.
    let text = Format::new().set_num_format("@");
    let (heading, time) = (text.clone().set_bold(), Format::new().set_num_format("yyyy-mm-dd hh:mm:ss"));
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    for (column, title) in (0..).zip(&table.columns) {
        sheet.write_string_with_format(0, column, title, &heading)?;
    }
    for (row, cells) in (1..).zip(&table.rows) {
        for (column, cell) in (0..).zip(cells) {
            match cell {
                None => continue,
                Some(Cell::Text(value)) => sheet.write_string_with_format(row, column, value, &text)?,
                Some(Cell::Number(value)) => sheet.write_number(row, column, *value)?,
                Some(Cell::Time { local }) => sheet.write_datetime_with_format(
                    row,
                    column,
                    ExcelDateTime::parse_from_str(local)?,
                    &time,
                )?,
            };
        }
    }
    sheet.set_freeze_panes(1, 0)?.autofit();
    // The automatic width of a time is that of a date.
    for (column, cell) in (0..).zip(table.rows.first().into_iter().flatten()) {
        if matches!(cell, Some(Cell::Time { .. })) {
            sheet.set_column_width(column, 19)?;
        }
    }
    workbook.save_to_buffer()
}
