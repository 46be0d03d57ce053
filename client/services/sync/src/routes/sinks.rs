//! The routes with which an operator reads and sets the cursors of sinks.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::SinkRoute;
use holdfast_api::{Cursor, ErrorCode, Problem};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::query::Params;
use holdfast_http::response::{self, HandlerResult, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::FeedError;
use holdfast_service::of_cluster;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::app::App;
use crate::sinks::{Position, SinkStatus};

/// The maximum size of a request body, in bytes. A cursor has fewer than 100.
const MAX_BODY_BYTES: usize = 4 << 10;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        SinkRoute::List => endpoint(list),
        SinkRoute::SetCursor => endpoint(set_cursor),
    })
}

/// The sinks of one instance of the sync service.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SinkList {
    /// The sinks, in the order in which they are configured.
    sinks: Vec<SinkBody>,
}

/// A message broker that the feed is published to.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SinkBody {
    /// Identifies the sink.
    sink_id: String,
    /// The sink's URL, without credentials, virtual host and options.
    url: String,
    /// Every record up to this cursor has been published. Null until the sink has found where to start.
    cursor: Option<Cursor>,
    /// The number of records that the view has applied but the broker has not acknowledged.
    lag: u64,
    /// The latest failure. Null once a batch has been published again.
    last_error: Option<String>,
}

/// A request to set where a sink continues.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewCursor {
    /// Publishing continues after this cursor: `EPOCH.SEQ`, `SEQ` in the current epoch, `oldest` or `latest`.
    cursor: String,
}

async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    Params::of(&uri, &[])?;
    let sinks = app.sinks.iter().map(|sink| describe(&app, sink)).collect();
    Ok(response::json(200, &SinkList { sinks }))
}

async fn set_cursor(State(app): State<App>, Path(id): Path<String>, request: Request) -> HandlerResult {
    let (parts, body) = request.into_parts();
    Params::of(&parts.uri, &[])?;
    let (body, _permit) = read_body(&app.bodies, body, MAX_BODY_BYTES, app.config.request_timeout).await?;
    let NewCursor { cursor } = json_object(&parts.headers, &body)?;
    let position =
        cursor.parse::<Position>().map_err(|error| malformed(format!("{error}; or use oldest or latest")))?;
    let sink = app.sinks.iter().find(|sink| sink.id == id).ok_or_else(|| {
        let detail = format!("there is no sink {id}; list the IDs with GET /sinks or `holdfast sink list`");
        Problem::new(ErrorCode::UnknownRoute, detail)
    })?;
    let cursor = position.resolve(&app.client).await.map_err(refusal)?;
    let previous = sink.cursor.get().as_ref().map(Cursor::to_string);
    sink.cursor.set(cursor.clone()).await.map_err(|error| Problem::new(ErrorCode::OutcomeUnknown, error))?;
    tracing::info!(sink = sink.name, previous, %cursor, "an operator has set a sink's cursor");
    Ok(response::json(200, &SinkBody { cursor: Some(cursor), ..describe(&app, sink) }))
}

fn describe(app: &App, sink: &SinkStatus) -> SinkBody {
    let last = app.views.current().map_or(0, |view| view.seq());
    SinkBody {
        sink_id: sink.id.clone(),
        url: sink.name.clone(),
        cursor: sink.cursor.get(),
        lag: sink.numbers(last).lag,
        last_error: sink.last_error.lock().clone(),
    }
}

/// Explains why the feed cannot continue from a cursor, and what to use instead.
fn refusal(error: FeedError) -> Problem {
    match error {
        FeedError::Compacted { oldest } => {
            let lowest = oldest.saturating_sub(1);
            let detail =
                format!("the ledger starts at {oldest}; use a cursor of at least {lowest}, or oldest");
            Problem::new(ErrorCode::CursorCompacted, detail).with("oldestSeq", oldest)
        }
        FeedError::Ahead { last } => {
            let detail = format!("the ledger ends at {last}; use a cursor of at most {last}, or latest");
            Problem::new(ErrorCode::CursorAhead, detail).with("lastSeq", last)
        }
        FeedError::OtherEpoch { epoch } => {
            let detail =
                format!("the cluster's epoch is {epoch}; use a cursor of that epoch, oldest or latest");
            Problem::new(ErrorCode::CursorOtherEpoch, detail).with("epoch", epoch)
        }
        FeedError::Client(error) => of_cluster(error),
    }
}
