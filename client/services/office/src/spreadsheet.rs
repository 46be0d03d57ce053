//! Turns a posted table into an xlsx workbook, for programs written against release 0.4. The pages use the job `download`.

use axum::extract::{Request, State};
use holdfast_http::body::json_object;
use holdfast_http::response::{HandlerResult, with_body};
pub use holdfast_job::workbook::MAX_ROWS;
use holdfast_job::workbook::{MAX_TABLE_BYTES, Table};
use holdfast_sdk::api::{ErrorCode, Problem};

use crate::app::App;

const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

pub async fn create(State(app): State<App>, request: Request) -> HandlerResult {
    let slot = app.jobs.admit(&app.viewer(request.headers())?).await?;
    let (headers, body, permit) = app.read(request, MAX_TABLE_BYTES).await?;
    let write = move || {
        let _held = (slot, permit);
        json_object::<Table>(&headers, &body)?.to_workbook(&std::env::temp_dir())
    };
    let written = tokio::task::spawn_blocking(write).await;
    let bytes = written.map_err(|error| Problem::new(ErrorCode::Stopped, error.to_string()))??;
    Ok(with_body(200, XLSX, bytes))
}
