//! Handles a combined request: one HTTP request that embeds many write requests, to pay the HTTP overhead once. The embedded
//! requests run concurrently, so that their commands share a log entry, and each gets the response that it would have got on its
//! own.

use axum::body;
use axum::extract::{Extension, Request, State};
use axum::http::header::{AUTHORIZATION, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderValue, Method, Uri};
use futures_util::future::join_all;
use holdfast_api::routes::AvailabilityRoute;
use holdfast_api::{CALLS_PATH, ErrorCode, OCTET_STREAM, Problem, WireAnswer, WireCall, WireCalls, header};
use holdfast_http::response::{HandlerResult, malformed, problem, with_body};
use holdfast_http::{Delayed, RateLimitStatus};
use holdfast_model::codec;

use super::dispatch::{CallRouter, dispatch};
use crate::http::App;
use crate::http::write::{BufferedRequest, is_octets};

/// The maximum size of a combined request's body, in bytes: 4 KiB per embedded request at the maximum number of them. The
/// responses to all embedded requests are held in memory at once.
const MAX_BYTES: usize = 4 << 20;

pub async fn calls(
    State(app): State<App>,
    Extension(each): Extension<CallRouter>,
    request: Request,
) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BYTES).await?;
    if !is_octets(&buffered.parts.headers) {
        let detail = format!("the content type must be {OCTET_STREAM}");
        return Err(Problem::new(ErrorCode::UnsupportedMediaType, detail).into());
    }
    let WireCalls(calls) = codec::decode(&buffered.body)
        .map_err(|error| malformed(format!("the body cannot be read: {error}")))?;
    let credentials = buffered.parts.headers.get(AUTHORIZATION);
    let delay = buffered.parts.extensions.get::<Delayed>().copied();
    let mut counted = buffered.parts.extensions.get::<RateLimitStatus>().copied();
    let execute = |call| execute(&app, &each, credentials, (delay, counted.take()), call);
    let answers = join_all(calls.into_iter().map(execute)).await;
    let mut response = with_body(200, OCTET_STREAM, codec::encode(&answers));
    // The embedded requests were rate limited individually, so the last one's headers show what is left.
    let limits = answers.last().map(|answer| answer.headers.iter()).into_iter().flatten();
    for (name, value) in limits.filter(|(name, _)| name.starts_with(header::RATE_LIMIT)) {
        if let (Ok(name), Ok(value)) = (name.parse::<axum::http::HeaderName>(), HeaderValue::from_str(value))
        {
            response.headers_mut().insert(name, value);
        }
    }
    Ok(response)
}

async fn execute(
    app: &App,
    CallRouter(router): &CallRouter,
    credentials: Option<&HeaderValue>,
    (delay, counted): (Option<Delayed>, Option<RateLimitStatus>),
    call: WireCall,
) -> WireAnswer {
    let response = match request(credentials, call) {
        Ok(mut request) => {
            if let Some(delay) = delay {
                request.extensions_mut().insert(delay);
            }
            if let Some(counted) = counted {
                request.extensions_mut().insert(counted);
            }
            let Ok(response) = dispatch(app.clone(), router.clone(), request).await;
            response
        }
        Err(refused) => problem(&refused),
    };
    let (parts, body) = response.into_parts();
    // The response is not a stream, so collecting it cannot stall.
    let body = body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    WireAnswer {
        status: parts.status.as_u16(),
        headers: texts(&parts.headers),
        // JSON is UTF-8.
        body: String::from_utf8(body.into()).unwrap_or_default(),
    }
}

fn texts(headers: &HeaderMap) -> Vec<(String, String)> {
    let text = |value: &HeaderValue| value.to_str().unwrap_or_default().to_owned();
    headers.iter().map(|(name, value)| (name.as_str().to_owned(), text(value))).collect()
}

/// Converts an embedded call into an HTTP request.
///
/// # Errors
/// If the call is malformed, is itself a combined request, or is a read. Reads are rejected because their response could be
/// large, or an endless stream.
fn request(credentials: Option<&HeaderValue>, call: WireCall) -> Result<Request, Problem> {
    let WireCall { method, path, headers, body } = call;
    let method: Method =
        method.parse().map_err(|_| malformed(format!("{method:?} is not an HTTP method")))?;
    let is_availability =
        path.parse::<Uri>().is_ok_and(|uri| uri.path() == AvailabilityRoute::Read.access().path);
    if method.is_safe() || is_availability || path == CALLS_PATH {
        return Err(malformed(format!(
            "{method} {path} cannot be combined with other requests; send it on its own"
        )));
    }
    let mut request = Request::builder().method(method).uri(path).header(CONTENT_TYPE, "application/json");
    for (name, value) in &headers {
        request = request.header(name, value);
    }
    if let Some(credentials) = credentials {
        request = request.header(AUTHORIZATION, credentials);
    }
    request.body(body.into()).map_err(|error| malformed(error.to_string()))
}
