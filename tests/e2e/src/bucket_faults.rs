//! A proxy that makes the S3 mock behave like a bucket with Object Lock behind a bad network.

use std::io;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::Request;
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

/// A full backup is cut this often, which is more than `object_store` retries.
const CUTS: usize = 6;

/// Starts a proxy for the mock at `upstream`, and returns its URL and its task. It refuses uploads without a checksum, cuts the
/// downloads of the first backup, and refuses to read an object whose name ends with `archived`.
pub async fn start(upstream: String, archived: Option<String>) -> (String, JoinHandle<()>) {
    let client = reqwest::Client::builder().no_proxy().build().expect("a client");
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    let app = Router::new()
        .fallback(move |request| forward(client.clone(), upstream.clone(), archived.clone(), request));
    (url, tokio::spawn(async move { axum::serve(listener, app).await.expect("the proxy serves") }))
}

async fn forward(
    client: reqwest::Client,
    upstream: String,
    archived: Option<String>,
    request: Request,
) -> Response {
    let (parts, body) = request.into_parts();
    let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
    if parts.method == Method::PUT && !parts.headers.contains_key("x-amz-checksum-sha256") {
        return (StatusCode::BAD_REQUEST, "<Error><Code>InvalidRequest</Code></Error>").into_response();
    }
    let is_get = parts.method == Method::GET;
    if is_get && archived.is_some_and(|name| parts.uri.path().ends_with(&name)) {
        return (StatusCode::FORBIDDEN, "<Error><Code>InvalidObjectState</Code></Error>").into_response();
    }
    let request = client.request(parts.method, format!("{upstream}{}", parts.uri));
    let response = request.headers(parts.headers).body(body).send().await.expect("the mock responds");
    let (status, headers) = (response.status(), response.headers().clone());
    let body = response.bytes().await.expect("a body");
    let size =
        headers.get("content-range").and_then(|range| range.to_str().ok()?.rsplit_once('/')?.1.parse().ok());
    let limit = size.unwrap_or(body.len()) / CUTS;
    if !is_get || !status.is_success() || !parts.uri.path().contains("/000001_") || body.len() <= limit {
        return (status, headers, Body::from(body)).into_response();
    }
    let cut = stream::once(async {
        // The server sends what it has buffered while the body is pending.
        tokio::task::yield_now().await;
        Err(io::Error::from(io::ErrorKind::ConnectionReset))
    });
    (status, headers, Body::from_stream(stream::iter([Ok(body.slice(..limit))]).chain(cut))).into_response()
}
