//! Tests of the connection limit, the listen backlog, pipelining and connection shutdown, over real sockets.

use axum::Router;
use axum::routing::get;
use holdfast_http::listen;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::oneshot;
use tokio::time::timeout;

use crate::common::{GET_REQUEST, TIME_LIMIT, read_to};

async fn start(
    connections: usize,
) -> (std::net::SocketAddr, oneshot::Sender<()>, tokio::task::JoinHandle<()>) {
    crate::common::start(Router::new().route("/", get(|| async { "served" })), connections).await
}

/// Sends a request on a new connection, and returns the connection and the response.
async fn send_request(address: std::net::SocketAddr) -> (TcpStream, String) {
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.write_all(GET_REQUEST).await.unwrap();
    let response = read_to(&mut stream, "served").await;
    (stream, response)
}

#[tokio::test]
async fn connections_beyond_the_limit_get_503_until_one_closes() {
    let (address, stop, serving) = start(2).await;
    let (first, response) = send_request(address).await;
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    let (_second, response) = send_request(address).await;
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    for _ in 0..3 {
        let (_, response) = send_request(address).await;
        assert!(
            response.starts_with("HTTP/1.1 503") && response.contains("\"code\":\"overloaded\""),
            "{response}"
        );
    }
    drop(first);
    let accepted = async { while !send_request(address).await.1.starts_with("HTTP/1.1 200") {} };
    timeout(TIME_LIMIT, accepted).await.expect("a new connection is accepted");
    drop(stop);
    timeout(TIME_LIMIT, serving).await.expect("the server stops despite open connections").unwrap();
}

#[tokio::test]
async fn the_listen_backlog_holds_a_burst_of_500_connections() {
    let listener = listen("127.0.0.1:0".parse().unwrap()).unwrap();
    let address = listener.local_addr().unwrap();
    let mut waiting = Vec::new();
    for number in 0..500 {
        // The listener never accepts a connection, so every connection stays in the listen backlog.
        let connecting = timeout(TIME_LIMIT, TcpStream::connect(address));
        let stream =
            connecting.await.unwrap_or_else(|_| panic!("the backlog holds only {number} connections"));
        waiting.push(stream.unwrap());
    }
}

#[tokio::test]
async fn a_response_is_delivered_even_if_the_handler_ignores_the_request_body() {
    let (address, _stop, _serving) = start(1).await;
    let mut stream = TcpStream::connect(address).await.unwrap();
    let body = vec![b' '; 4 << 20];
    let head = format!("POST / HTTP/1.1\r\nhost: h\r\ncontent-length: {}\r\n\r\n", body.len());
    stream.write_all(head.as_bytes()).await.unwrap();
    timeout(TIME_LIMIT, stream.write_all(&body)).await.expect("the server drains the body").unwrap();
    let response = read_to(&mut stream, "\r\n\r\n").await;
    assert!(response.starts_with("HTTP/1.1 405"), "{response}");
}

#[tokio::test]
async fn every_pipelined_request_gets_a_response() {
    let (address, _stop, _serving) = start(1).await;
    let mut stream = TcpStream::connect(address).await.unwrap();
    let (mut reader, mut writer) = stream.split();
    let writing = async {
        for _ in 0..5_000 {
            writer.write_all(GET_REQUEST).await.unwrap();
        }
        writer.write_all(b"GET / HTTP/1.1\r\nhost: h\r\nconnection: close\r\n\r\n").await.unwrap();
    };
    let mut responses = String::new();
    let (read, ()) =
        timeout(TIME_LIMIT, async { tokio::join!(reader.read_to_string(&mut responses), writing) })
            .await
            .expect("every request gets a response");
    read.unwrap();
    assert_eq!(responses.matches("HTTP/1.1 200").count(), 5_001);
}

#[tokio::test]
async fn an_oversized_or_non_http_request_head_is_refused() {
    let (address, _stop, _serving) = start(10).await;
    let long = format!("GET /{} HTTP/1.1\r\nhost: h\r\n\r\n", "x".repeat(8 * holdfast_http::MAX_HEAD_BYTES));
    let headers = format!("GET / HTTP/1.1\r\n{}\r\n", "a: b\r\n".repeat(2_000));
    let hello = "\u{16}\u{3}\u{1}\u{2}\0\u{1}\0\u{1}";
    for head in [long.as_str(), &headers, hello, "HOLDFAST\u{1}\0\u{4}\0\0\0"] {
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(head.as_bytes()).await.unwrap();
        let response = read_to(&mut stream, "\0").await;
        assert!(response.starts_with("HTTP/1.1 4"), "{response:?}");
    }
    assert!(send_request(address).await.1.ends_with("served"));
}
