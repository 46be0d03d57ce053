//! `GET /feed` streams the change feed, and `GET /snapshot` streams a state to start from.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri};
use axum::response::Response;
use holdfast_api::routes::FeedRoute;
use holdfast_api::{Cursor, CursorError, EVENT_STREAM, ErrorCode, NDJSON, Problem, header};
use holdfast_http::response::{HandlerResult, malformed};
use holdfast_http::{Routes, endpoint, gzip};
use holdfast_model::{Inventory, StoreId};

use super::store_copy;
use crate::auth::Principal;
use crate::feed::{FeedQuery, Filter, Format, Reader, SnapshotKind, SnapshotStream, SubscribeOptions};
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};

/// Tells reverse proxies not to buffer the stream.
const UNBUFFERED: HeaderName = HeaderName::from_static("x-accel-buffering");

/// How often a busy feed checks its caller's key. A check for every chunk would contend for the state's lock.
const KEY_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The routes that stream the change feed and state snapshots.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        FeedRoute::Stream => endpoint(feed),
        FeedRoute::Snapshot => endpoint(snapshot),
    })
}

async fn feed(State(app): State<App>, principal: Principal, uri: Uri, headers: HeaderMap) -> HandlerResult {
    let format = Format::of(&headers).ok_or_else(|| {
        Problem::new(
            ErrorCode::NotAcceptable,
            format!("the Accept header must allow {EVENT_STREAM} or {NDJSON}"),
        )
    })?;
    let asked = FeedQuery::of(&uri)?;
    if asked.is_copy {
        if format != Format::Lines {
            return Err(Problem::new(ErrorCode::NotAcceptable, format!("copy needs Accept: {NDJSON}")).into());
        }
        return Ok(stream(NDJSON, store_copy::open(app, principal, &uri, headers).await?));
    }
    let cursor = cursor(&headers, asked.after.as_deref())?;
    let room = app.feed().admit()?;
    let epoch = app.feed().epoch()?;
    let after = app.feed().start(cursor, &epoch, app.request_timeout()).await?;
    let check_access = access_check(app.clone(), principal.clone());
    let scope = match asked.is_restricted {
        true => Some(asked.filter.stores.as_slice().into()),
        false => principal.0.and_then(|caller| caller.stores),
    };
    let filter = Arc::new(Filter { scope, ..asked.filter });
    let seat = app.feed().join(filter.clone(), after);
    let reader = Reader::new(SubscribeOptions { filter, format, epoch }, seat, after, room);
    Ok(stream(format.content_type(), reader.into_body(check_access)))
}

/// Returns the check that ends a feed whose key has been revoked or whose secret has expired.
fn access_check(app: App, Principal(caller): Principal) -> impl FnMut() -> Result<(), Problem> {
    let mut checked_at = Instant::now();
    move || match &caller {
        Some(caller) if checked_at.elapsed() >= KEY_CHECK_INTERVAL => {
            checked_at = Instant::now();
            app.auth().check_stream(app.replica(), caller)
        }
        _ => Ok(()),
    }
}

/// The cursor to resume from. `Last-Event-ID` overrides the `after` parameter, because a client reconnects with its original URL.
fn cursor(headers: &HeaderMap, after: Option<&str>) -> Result<Option<Cursor>, Problem> {
    let seen = match headers.get(header::LAST_EVENT_ID) {
        None => None,
        Some(value) => Some(value.to_str().map_err(|_| malformed(CursorError.to_string()))?),
    };
    let text = seen.filter(|text| !text.is_empty()).or(after);
    text.map(str::parse).transpose().map_err(|error: CursorError| malformed(error.to_string()))
}

async fn snapshot(
    State(app): State<App>,
    principal: Principal,
    uri: Uri,
    headers: HeaderMap,
) -> HandlerResult {
    let params = parse_query(&uri, &["storeId", "of"])?;
    let store = params.id::<StoreId>("storeId")?;
    let what = match params.text("of") {
        None | Some("rows") => SnapshotKind::Rows,
        Some("holds") => SnapshotKind::Holds,
        Some(other) => return Err(malformed(format!("of must be rows or holds, got {other:?}")).into()),
    };
    await_consistency(&app, &params).await?;
    let epoch = app.feed().epoch()?;
    if let Some(store) = &store {
        let is_device = principal.stores().is_some() || gzip::is_accepted(&headers);
        match app
            .feed()
            .store_snapshots()
            .take(app.replica(), (what, store), &epoch, app.request_timeout())
            .await
        {
            Ok(Some(body)) => return Ok(stream(NDJSON, body)),
            // However many browsers and agents are loading, the slots below remain for operators.
            Err(overloaded) if is_device => return Err(overloaded.into()),
            Ok(None) | Err(_) => {}
        }
    }
    let room = app.feed().admit_snapshot(store.is_some())?;
    let frozen = app.replica().read(Inventory::freeze);
    let stock = SnapshotStream::new(app.feed().clone(), frozen, (what, store), epoch, room);
    Ok(stream(NDJSON, stock.into_body()))
}

/// Builds a response that neither caches nor proxies may hold back.
pub(super) fn stream(content_type: &'static str, body: Body) -> Response {
    let mut response = Response::new(body);
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(UNBUFFERED, HeaderValue::from_static("no"));
    response
}
