//! The HTTP/1 fast path: parses requests and serialises responses for `connection` without hyper. It covers the common case,
//! called *plain* here: a complete request with no unusual headers, and a short response of known length.
//!
//! httparse does the parsing. Anything ambiguous is not plain and is left to hyper.
//!
//! It saves 8 % of a leader's CPU time per reservation, as measured in `docs/internals/dependencies.md`. To rule it out as the
//! cause of a problem, start the node with `--http1-fast-path false` ([`crate::Limits::http1_fast_path`]).

use std::io::Write;
use std::time::SystemTime;

use axum::body::{Body, Bytes, HttpBody};
use axum::extract::Request;
use axum::http::header::{
    CONNECTION, CONTENT_LENGTH, DATE, EXPECT, HeaderName, HeaderValue, TRANSFER_ENCODING, UPGRADE,
};
use axum::http::{Method, StatusCode, Uri};
use axum::response::Response;
use http_body_util::BodyExt;
use httparse::{EMPTY_HEADER, Status};
use httpdate::HttpDate;

use crate::limits::SMALL_RESPONSE_BYTES;

/// The most headers that the fast path accepts in a request. Holdfast's services and the proxies in front of them send about a dozen.
const MAX_HEADERS: usize = 32;

/// The buffer capacity reserved for a response's status line and headers, in bytes.
const USUAL_HEAD_BYTES: usize = 384;

/// Parses the HTTP request at the start of the received bytes, `came`, and returns it with its length in bytes. Returns `None` if
/// the request is incomplete or the fast path does not support it.
pub fn request(came: &Bytes) -> Option<(Request, usize)> {
    let mut headers = [EMPTY_HEADER; MAX_HEADERS];
    let mut head = httparse::Request::new(&mut headers);
    let Ok(Status::Complete(head_bytes)) = head.parse(came) else { return None };
    let path = head.path.filter(|path| path.starts_with('/') && head.version == Some(1))?;
    let mut request = Request::new(Body::empty());
    *request.method_mut() = match head.method? {
        "GET" => Method::GET,
        "POST" => Method::POST,
        "PUT" => Method::PUT,
        "DELETE" => Method::DELETE,
        _ => return None,
    };
    *request.uri_mut() = Uri::from_maybe_shared(came.slice_ref(path.as_bytes())).ok()?;
    let mut body_bytes = None;
    for part in head.headers.iter() {
        let name = HeaderName::from_bytes(part.name.as_bytes()).ok()?;
        if name == CONTENT_LENGTH {
            let length = length(part.value).filter(|_| body_bytes.is_none())?;
            body_bytes = Some(usize::try_from(length).ok()?);
        } else if [CONNECTION, EXPECT, TRANSFER_ENCODING, UPGRADE].contains(&name) && !is_keep_alive(part) {
            return None;
        }
        let value = HeaderValue::from_maybe_shared(came.slice_ref(part.value)).ok()?;
        request.headers_mut().append(name, value);
    }
    let bytes = head_bytes.checked_add(body_bytes.unwrap_or(0)).filter(|bytes| *bytes <= came.len())?;
    if bytes > head_bytes {
        *request.body_mut() = Body::from(came.slice(head_bytes..bytes));
    }
    Some((request, bytes))
}

/// Whether the header is `Connection: keep-alive`, which only restates the HTTP/1.1 default.
fn is_keep_alive(header: &httparse::Header<'_>) -> bool {
    header.name.eq_ignore_ascii_case("connection") && header.value.eq_ignore_ascii_case(b"keep-alive")
}

/// Parses a `Content-Length` value strictly: only digits are accepted.
fn length(text: &[u8]) -> Option<u64> {
    let text = std::str::from_utf8(text).ok()?;
    text.bytes().all(|byte| byte.is_ascii_digit()).then(|| text.parse().ok())?
}

/// Whether the fast path can send a response: it has a short body of known length and no connection-level headers.
pub fn is_plain(answer: &Response) -> bool {
    let Some(bytes) = answer.body().size_hint().exact().filter(|bytes| *bytes <= SMALL_RESPONSE_BYTES) else {
        return false;
    };
    let told = answer.headers().get(CONTENT_LENGTH).map(|told| length(told.as_bytes()));
    let has_body = answer.status() >= StatusCode::OK
        && ![StatusCode::NO_CONTENT, StatusCode::NOT_MODIFIED].contains(&answer.status());
    let is_about_connection =
        [CONNECTION, TRANSFER_ENCODING, UPGRADE].iter().any(|name| answer.headers().contains_key(name));
    told.is_none_or(|told| told == Some(bytes)) && has_body && !is_about_connection
}

/// Serializes a response that `is_plain` accepted. `is_last` adds `Connection: close`.
///
/// # Errors
/// If reading the body fails.
pub async fn serialize(answer: Response, is_last: bool) -> Result<Vec<u8>, axum::Error> {
    let (parts, mut body) = answer.into_parts();
    let body_bytes = body.size_hint().lower();
    let mut bytes = Vec::with_capacity(USUAL_HEAD_BYTES + body_bytes as usize);
    let mut write = |parts: &[&[u8]]| parts.iter().for_each(|part| bytes.extend_from_slice(part));
    let reason = parts.status.canonical_reason().unwrap_or("Unknown");
    write(&[b"HTTP/1.1 ", parts.status.as_str().as_bytes(), b" ", reason.as_bytes(), b"\r\n"]);
    for (name, value) in &parts.headers {
        write(&[name.as_str().as_bytes(), b": ", value.as_bytes(), b"\r\n"]);
    }
    if is_last {
        write(&[b"connection: close\r\n"]);
    }
    // A response forwarded from another node already has these headers. Writing to a `Vec` cannot fail.
    if !parts.headers.contains_key(CONTENT_LENGTH) {
        let _ = write!(bytes, "content-length: {body_bytes}\r\n");
    }
    if !parts.headers.contains_key(DATE) {
        let _ = write!(bytes, "date: {}\r\n", HttpDate::from(SystemTime::now()));
    }
    bytes.extend_from_slice(b"\r\n");
    while let Some(frame) = body.frame().await {
        if let Ok(data) = frame?.into_data() {
            bytes.extend_from_slice(&data);
        }
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<(Request, usize)> {
        request(&Bytes::copy_from_slice(text.as_bytes()))
    }

    /// Both paths give the same responses, so only this test shows that the usual request takes the fast path.
    #[tokio::test]
    async fn a_typical_request_takes_the_fast_path() {
        let head = "POST /inventory/S1/items/A/reserve HTTP/1.1\r\nHost: h\r\nConnection: keep-alive\r\n";
        let text =
            format!("{head}Content-Type: application/json\r\nContent-Length: 9\r\n\r\n{{\"qty\":1}}GET /");
        let (request, bytes) = read(&text).expect("the request takes the fast path");
        assert_eq!(&text[bytes..], "GET /", "the next request is not consumed");
        assert_eq!(
            (request.method(), request.uri().path()),
            (&Method::POST, "/inventory/S1/items/A/reserve")
        );
        assert_eq!(request.headers()["content-type"], "application/json");
        assert_eq!(request.into_body().collect().await.unwrap().to_bytes(), "{\"qty\":1}");
        assert!(
            (1..bytes).all(|cut| read(&text[..cut]).is_none()),
            "an incomplete request does not take the fast path"
        );
        assert!(read("GET /livez HTTP/1.1\r\nhost: h\r\n\r\n").is_some());
    }

    #[test]
    fn ambiguous_or_unusual_requests_fall_back_to_hyper() {
        let headers = [
            "content-length: 0\r\ncontent-length: 0",
            "content-length: +0",
            "content-length:",
            "transfer-encoding: chunked",
            "expect: 100-continue",
            "connection: close",
            "upgrade: websocket",
        ];
        for header in headers {
            assert!(read(&format!("POST / HTTP/1.1\r\n{header}\r\n\r\n")).is_none(), "{header}");
        }
        for line in ["HEAD / HTTP/1.1", "GET / HTTP/1.0", "GET http://h/ HTTP/1.1", "OPTIONS * HTTP/1.1"] {
            assert!(read(&format!("{line}\r\n\r\n")).is_none(), "{line}");
        }
    }

    #[test]
    fn only_small_responses_with_simple_framing_take_the_fast_path() {
        let response = |status: u16, body: Body| {
            let mut response = Response::new(body);
            *response.status_mut() = StatusCode::from_u16(status).unwrap();
            response
        };
        assert!(is_plain(&response(201, Body::from("{}"))) && is_plain(&response(409, Body::from("{}"))));
        assert!(!is_plain(&response(204, Body::empty())) && !is_plain(&response(304, Body::empty())));
        let long = usize::try_from(SMALL_RESPONSE_BYTES).unwrap() + 1;
        assert!(!is_plain(&response(200, Body::from(vec![0; long]))));
        let mut last = response(200, Body::from("{}"));
        last.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
        assert!(!is_plain(&last));
    }
}
