//! The server handles simple HTTP/1 requests with its own parser (the fast path) and passes all others to hyper. These tests check
//! that a client cannot tell which of the two served it.

use std::convert::Infallible;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::{any, get};
use futures_util::stream;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::sync::Notify;
use tokio::time::timeout;

use crate::common::{GET_REQUEST, TIME_LIMIT, read_to, start};

const CONNECTIONS: usize = 1_000;

/// A request that makes the server close the connection. Tests send several copies, because a corrupt request before them may consume
/// the first copy as its body.
const LAST: &str = "GET /last HTTP/1.1\r\nhost: h\r\nconnection: close\r\n\r\n";

/// Requests that cover every case in which the server's own HTTP/1 parser (the fast path) could behave differently from hyper.
const REQUESTS: &[&str] = &[
    "GET /echo?a=b%20c HTTP/1.1\r\nhost: h\r\nx-one: 1\r\nx-one: 2\r\n\r\n",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 5\r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 0\r\n\r\n",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length:  5 \r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 5\r\ncontent-length: 5\r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 5\r\ncontent-length: 6\r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: +5\r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 9999999999999999999999999\r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length:\r\n\r\nhello",
    "POST /echo HTTP/1.1\r\nhost: h\r\ntransfer-encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n",
    "POST /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 5\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n",
    "POST /echo HTTP/1.1\r\nhost: h\r\nexpect: 100-continue\r\ncontent-length: 5\r\n\r\nhello",
    "PUT /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 2\r\n\r\n\r\n",
    "DELETE /echo HTTP/1.1\r\n\r\n",
    "PATCH /echo HTTP/1.1\r\nhost: h\r\ncontent-length: 1\r\n\r\nx",
    "HEAD /echo HTTP/1.1\r\nhost: h\r\n\r\n",
    "OPTIONS * HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET http://h/echo HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /echo HTTP/1.0\r\nhost: h\r\n\r\n",
    "GET /echo HTTP/1.0\r\nhost: h\r\nconnection: keep-alive\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: h\r\nconnection: close\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: h\r\nConnection: Keep-Alive\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: h\r\nconnection: keep-alive, close\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: h\r\nconnection: keep-alive\r\nconnection: close\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: h\r\nupgrade: keep-alive\r\n\r\n",
    "GET /echo HTTP/1.1\nhost: h\n\n",
    "\r\n\r\nGET /echo HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: h\r\nfolded: a\r\n b\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost : h\r\n\r\n",
    "GET /echo HTTP/1.1\r\nhost: \u{1}\r\n\r\n",
    "GET /\u{e9} HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /ec ho HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /echo HTTP/2.0\r\nhost: h\r\n\r\n",
    "GET /none HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /unchanged HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /empty HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /dated HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /long HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /pieces HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /ending HTTP/1.1\r\nhost: h\r\n\r\n",
    "GET /nowhere HTTP/1.1\r\nhost: h\r\n\r\n",
];

fn router() -> Router {
    async fn echo(method: Method, uri: Uri, headers: HeaderMap, body: String) -> String {
        format!("{method} {uri} {headers:?} {body:?}\n")
    }
    let pieces =
        || async { Body::from_stream(stream::iter(["a", "b"].map(Ok::<_, Infallible>))).into_response() };
    Router::new()
        .route("/", get(|| async { "served" }))
        .route("/echo", any(echo))
        .route("/last", get(|| async { "last" }))
        .route("/none", get(|| async { StatusCode::NO_CONTENT }))
        .route("/unchanged", get(|| async { StatusCode::NOT_MODIFIED }))
        .route("/empty", get(|| async {}))
        .route("/dated", get(|| async { [("date", "some day"), ("content-length", "0")] }))
        .route("/long", get(|| async { "x".repeat(20_000) }))
        .route("/pieces", get(pieces))
        .route("/ending", get(|| async { ([("connection", "close")], "ending") }))
}

/// Sends a warm-up GET followed by `request`, and returns everything that the server sends after the warm-up response. The first `cut`
/// bytes of `request` are sent together with the GET, so that the server sees an incomplete request and passes it to hyper.
async fn responses(address: std::net::SocketAddr, request: &[u8], cut: usize) -> String {
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.set_nodelay(true).unwrap();
    let (begins, ends) = request.split_at(cut);
    stream.write_all(&[GET_REQUEST, begins].concat()).await.unwrap();
    let mut responses = read_to(&mut stream, "served").await;
    // The server may respond and close before it has read everything.
    let _ = stream.write_all(&[ends, LAST.repeat(4).as_bytes()].concat()).await;
    responses += &read_to(&mut stream, "\0").await;
    let (_, responses) = responses.split_once("served").unwrap();
    let is_timed = |line: &&str| line.starts_with("date: ") && line.ends_with("GMT");
    responses.split("\r\n").filter(|line| !is_timed(line)).collect::<Vec<_>>().join("\n")
}

#[tokio::test]
async fn the_fast_path_and_hyper_give_identical_responses() {
    let (address, _stop, _serving) = start(router(), CONNECTIONS).await;
    for request in REQUESTS {
        let request = request.as_bytes();
        let by_hyper = responses(address, request, 1).await;
        assert!(by_hyper.starts_with("HTTP/1."), "{by_hyper}");
        assert_eq!(responses(address, request, 0).await, by_hyper, "{}", request.escape_ascii());
    }
}

#[tokio::test]
async fn the_fast_path_and_hyper_give_identical_responses_to_corrupt_requests() {
    let (address, _stop, _serving) = start(router(), CONNECTIONS).await;
    for seed in 0..2_000 {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut request = REQUESTS[random.usize(..REQUESTS.len())].as_bytes().to_vec();
        let at = random.usize(..request.len());
        match random.u8(..3) {
            0 => request[at] = random.u8(..128),
            1 => request.insert(at, *random.choice(b" \r\n:,;0aA\t\0").unwrap()),
            _ => drop(request.remove(at)),
        }
        let by_hyper = responses(address, &request, 1).await;
        assert_eq!(
            responses(address, &request, 0).await,
            by_hyper,
            "seed {seed}: {}",
            request.escape_ascii()
        );
    }
}

#[tokio::test]
async fn a_handler_is_cancelled_when_its_client_disconnects() {
    struct NotifyOnDrop(Arc<Notify>);
    impl Drop for NotifyOnDrop {
        fn drop(&mut self) {
            self.0.notify_one();
        }
    }
    let (entered, left) = (Arc::new(Notify::new()), Arc::new(Notify::new()));
    let signals = (entered.clone(), left.clone());
    let never_responds = move |_: Request| async move {
        let _left = NotifyOnDrop(signals.1);
        signals.0.notify_one();
        std::future::pending::<Response>().await
    };
    let (address, _stop, _serving) = start(Router::new().route("/", get(never_responds)), CONNECTIONS).await;
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.write_all(GET_REQUEST).await.unwrap();
    timeout(TIME_LIMIT, entered.notified()).await.expect("the handler starts");
    drop(stream);
    timeout(TIME_LIMIT, left.notified()).await.expect("the handler is dropped");
}

#[tokio::test]
async fn shutdown_completes_the_in_flight_request_and_closes_the_connection() {
    let (entered, resume) = (Arc::new(Notify::new()), Arc::new(Notify::new()));
    let signals = (entered.clone(), resume.clone());
    let slowly = move |uri: Uri| async move {
        signals.0.notify_one();
        signals.1.notified().await;
        // The second response is a stream of unknown length, so hyper sends it.
        match uri.path() {
            "/" => "served".into_response(),
            _ => Body::from_stream(stream::iter(["served"].map(Ok::<_, Infallible>))).into_response(),
        }
    };
    for send_request in [GET_REQUEST, b"GET /pieces HTTP/1.1\r\nhost: h\r\n\r\n"] {
        let (address, stop, serving) = start(Router::new().fallback(slowly.clone()), CONNECTIONS).await;
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(&send_request.repeat(2)).await.unwrap();
        timeout(TIME_LIMIT, entered.notified()).await.expect("the handler starts");
        drop(stop);
        let refuses = async { while TcpStream::connect(address).await.is_ok() {} };
        timeout(TIME_LIMIT, refuses).await.expect("new connections are refused");
        resume.notify_one();
        let response = read_to(&mut stream, "\0").await;
        assert!(response.contains("connection: close\r\n"), "{response}");
        assert_eq!(response.matches("served").count(), 1, "{response}");
        drop(stream);
        timeout(TIME_LIMIT, serving).await.expect("the server stops").unwrap();
    }
}
