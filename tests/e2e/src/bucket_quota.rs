//! A proxy that gives the S3 mock a quota, which it enforces as Ceph does.

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::Request;
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse, Response};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

/// Starts a proxy for the mock at `upstream` that lets the bucket grow no further. Returns its URL and its task.
pub async fn limit_to_current_size(upstream: String) -> (String, JoinHandle<()>) {
    let client = reqwest::Client::builder().no_proxy().build().expect("a client");
    let quota_bytes = used_bytes(&client, &upstream).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    let app = Router::new()
        .fallback(move |request| forward(client.clone(), upstream.clone(), quota_bytes, request));
    (url, tokio::spawn(async move { axum::serve(listener, app).await.expect("the proxy serves") }))
}

async fn forward(
    client: reqwest::Client,
    upstream: String,
    quota_bytes: usize,
    request: Request,
) -> Response {
    let (parts, body) = request.into_parts();
    let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
    if parts.method == Method::PUT && used_bytes(&client, &upstream).await + body.len() > quota_bytes {
        return (StatusCode::FORBIDDEN, "<Error><Code>QuotaExceeded</Code></Error>").into_response();
    }
    let request = client.request(parts.method, format!("{upstream}{}", parts.uri));
    let response = request.headers(parts.headers).body(body).send().await.expect("the mock responds");
    let (status, headers) = (response.status(), response.headers().clone());
    (status, headers, Body::from(response.bytes().await.expect("a body"))).into_response()
}

async fn used_bytes(client: &reqwest::Client, upstream: &str) -> usize {
    let listing =
        client.get(format!("{upstream}/backups?list-type=2")).send().await.expect("the mock responds");
    let listing = listing.text().await.expect("a listing");
    listing.split("<Size>").filter_map(|rest| rest.split_once("</Size>")?.0.parse::<usize>().ok()).sum()
}
