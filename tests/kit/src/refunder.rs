//! A mock payment provider: an HTTP server that records refund requests by idempotency key, and can fail or stall them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::post;
use serde_json::Value;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::mock_server::MockServer;

/// The state shared with the request handler.
struct Inner {
    /// The status code to respond with; `None` while responses are stalled.
    status: watch::Sender<Option<u16>>,
    /// The body of every request, including retries, by idempotency key.
    requests: Mutex<BTreeMap<String, Vec<Value>>>,
}

/// A refund endpoint that listens until it is dropped.
pub struct Refunder {
    /// The URL to which refunds are posted.
    pub url: String,
    server: MockServer,
    inner: Arc<Inner>,
    serving: JoinHandle<()>,
}

impl Refunder {
    /// Starts a server that responds with `status`.
    pub async fn start(status: u16) -> Self {
        Self::start_at(MockServer::new(8091, false), status).await
    }

    /// Like [`Self::start`], but with TLS.
    pub async fn start_secure(status: u16) -> Self {
        Self::start_at(MockServer::new(8091, true), status).await
    }

    async fn start_at(server: MockServer, status: u16) -> Self {
        let inner = Arc::new(Inner { status: watch::Sender::new(Some(status)), requests: Mutex::default() });
        let app = Router::new().route("/refunds", post(handle_refund)).with_state(inner.clone());
        let serving = server.serve(app).await;
        Self { url: server.url("/refunds"), server, inner, serving }
    }

    /// The path of the CA certificate of a server that uses TLS.
    #[must_use]
    pub fn ca(&self) -> String {
        self.server.ca()
    }

    /// Sets the status code for later requests, and for those that are stalled.
    pub fn answer(&self, status: u16) {
        self.inner.status.send_replace(Some(status));
    }

    /// Stalls responses until [`Self::answer`] is called. Requests are still recorded.
    pub fn delay(&self) {
        self.inner.status.send_replace(None);
    }

    /// Returns the body of every request so far, by idempotency key.
    ///
    /// # Panics
    /// When the server has panicked.
    #[must_use]
    pub fn asked(&self) -> BTreeMap<String, Vec<Value>> {
        self.inner.requests.lock().unwrap().clone()
    }
}

impl Drop for Refunder {
    fn drop(&mut self) {
        self.serving.abort();
    }
}

async fn handle_refund(State(inner): State<Arc<Inner>>, headers: HeaderMap, body: Bytes) -> StatusCode {
    let key = headers.get("idempotency-key").and_then(|value| value.to_str().ok()).unwrap_or_default();
    let body = serde_json::from_slice(&body).unwrap_or_default();
    inner.requests.lock().unwrap().entry(key.to_owned()).or_default().push(body);
    let mut status = inner.status.subscribe();
    let status = *status.wait_for(Option::is_some).await.expect("the sender outlives the handler");
    StatusCode::from_u16(status.expect("the status is set")).expect("a status")
}
