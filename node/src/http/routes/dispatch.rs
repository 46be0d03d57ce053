//! The steps around every request: tracing, authorization, routing, compression, error metrics and the cluster headers. `calls`
//! dispatches each of its embedded requests here as well.

use std::convert::Infallible;

use axum::Router;
use axum::extract::Request;
use axum::http::header::Entry;
use axum::http::{HeaderName, HeaderValue, Method};
use axum::response::{IntoResponse, Response};
use holdfast_api::{CALLS_PATH, ErrorCode, Problem, access, header, writes};
use holdfast_http::response::problem;
use holdfast_http::{as_problem, gzip};
use holdfast_model::{ItemId, StoreId};
use holdfast_trace::{Span, SpanKind};
use tower::ServiceExt;

use crate::http::App;
use crate::http::write::serve;

/// A request extension that carries the router with which the write requests embedded in a combined request are dispatched.
#[derive(Clone)]
pub struct CallRouter(pub Router);

/// Traces, authorizes and routes one request, then adds the cluster and rate limit headers to its response.
pub async fn dispatch(app: App, router: Router, mut request: Request) -> Result<Response, Infallible> {
    if request.uri().path() == CALLS_PATH {
        request.extensions_mut().insert(CallRouter(router.clone()));
    }
    let mut span = span(&app, &mut request);
    let (authorized, counted) = match app.auth().is_on() {
        true => app.auth().authorize(app.replica(), &mut request).await,
        false => (Ok(()), None),
    };
    if let Some(counted) = counted.filter(|_| request.uri().path() == CALLS_PATH) {
        request.extensions_mut().insert(counted);
    }
    let response = match authorized
        .and_then(|()| check_history(&app, &request))
        .and_then(|()| check_epoch(&app, &request))
    {
        Ok(()) => match reserved_row(&request) {
            Some(row) => serve(&app, &writes::RESERVE, Ok(row), request).await.into_response(),
            None => {
                let wants_gzip = request.method() == Method::GET && gzip::is_accepted(request.headers());
                let Ok(response) = router.oneshot(request).await;
                let response = as_problem(response);
                // Boxed, because every reservation pays for the size of this future.
                if wants_gzip { Box::pin(gzip::compress(response)).await } else { response }
            }
        },
        Err(refused) => problem(&refused),
    };
    if let Some(code) = response.extensions().get::<ErrorCode>() {
        app.problems().count(*code);
    }
    let mut response = add_cluster_headers(&app, response);
    // The response to a forwarded request reports the caller's quota at the leader.
    if let Some(counted) = counted.filter(|_| !response.headers().contains_key(header::RATE_LIMIT)) {
        counted.add_headers(&mut response);
    }
    span.answered(response.status().as_u16());
    Ok(response)
}

/// A node whose history is, or may be, the one that the cluster has lost only reports its own condition. Even a local read would be wrong.
fn check_history(app: &App, request: &Request) -> Result<(), Problem> {
    const DIAGNOSTICS: [&str; 6] =
        ["/livez", "/readyz", "/metrics", "/whoami", "/cluster", "/cluster/health"];
    let detail = if app.replica().lost_after().is_some() {
        "this node has writes that the cluster has lost: use the other members, and run `holdfast doctor`"
    } else if app.feed().is_isolated() && app.replica().has_fork() {
        "this node has no quorum, and another member has a different history: run `holdfast doctor`"
    } else {
        return Ok(());
    };
    if DIAGNOSTICS.contains(&request.uri().path()) {
        Ok(())
    } else {
        Err(Problem::new(ErrorCode::Stopped, detail))
    }
}

/// Refuses a request that is meant for another history of the cluster.
fn check_epoch(app: &App, request: &Request) -> Result<(), Problem> {
    const EPOCH: HeaderName = HeaderName::from_static(header::EPOCH);
    let Some(expected) = request.headers().get(EPOCH) else { return Ok(()) };
    let epoch = app.feed().epoch()?;
    if expected == epoch.as_str() {
        return Ok(());
    }
    let detail = format!(
        "this cluster's epoch is {epoch}, not the one in Holdfast-Epoch: it has been restored or replaced"
    );
    Err(Problem::new(ErrorCode::CursorOtherEpoch, detail).with("epoch", epoch.as_str()))
}

/// Returns the store and item in the path if the request is an ordinary single-row reservation. These are most of the traffic, so
/// they bypass the router, which would account for a fifteenth of the leader's work per reservation. Any other request returns
/// `None` and goes through the router, as does a path that needs percent-decoding.
fn reserved_row(request: &Request) -> Option<(StoreId, ItemId)> {
    let (store, rest) = literal_segment(request.uri().path().strip_prefix("/inventory/")?)?;
    let (item, "/reserve") = literal_segment(rest.strip_prefix("/items/")?)? else { return None };
    (request.method() == Method::POST).then_some((store.parse().ok()?, item.parse().ok()?))
}

/// Splits `text` before its first slash, unless a percent sign comes first. IDs are too short for an optimized search to repay its
/// set-up cost.
fn literal_segment(text: &str) -> Option<(&str, &str)> {
    let end = text.bytes().position(|byte| byte == b'/' || byte == b'%')?;
    text.split_at_checked(end).filter(|(_, rest)| rest.starts_with('/'))
}

/// Starts the request's trace span and makes it the parent of further work, both here and on the leader.
fn span(app: &App, request: &mut Request) -> Span {
    if !app.tracer().is_on() {
        return Span::default();
    }
    let (route, _) = access::find(&access::NODE, request.method().as_str(), request.uri().path());
    let name = format!("{} {}", request.method(), route.path);
    let mut span = app.tracer().within(request.headers(), SpanKind::Server, name);
    if let Some(own) = span.traceparent() {
        span.note("holdfast.node", app.replica().me().id.cast_signed());
        request.headers_mut().insert(header::TRACEPARENT, own);
    }
    span
}

/// Adds this node's applied sequence and the leader's address. A forwarded response keeps the values that the leader set.
fn add_cluster_headers(app: &App, mut response: Response) -> Response {
    const APPLIED_SEQ: HeaderName = HeaderName::from_static(header::APPLIED_SEQ);
    const LEADER: HeaderName = HeaderName::from_static(header::LEADER);
    let headers = response.headers_mut();
    headers.entry(APPLIED_SEQ).or_insert_with(|| HeaderValue::from(app.replica().applied_seq().0));
    if let Entry::Vacant(unsaid) = headers.entry(LEADER)
        && let Some(address) = app.leader_address()
    {
        unsaid.insert(address);
    }
    response
}
