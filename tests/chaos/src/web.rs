//! The HTTP client for the nodes. It classifies each failure by whether the node may have received the request.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_sdk::api::{BatchBody, BatchOutcome};
use holdfast_sdk::{Client, Options};
use reqwest::Method;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::auth;
use crate::history::End;
use crate::op::Op;
use crate::wire;

/// The pause between two attempts to change the settings.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// A client for all nodes, which also tracks each node's incarnation.
pub struct ApiClient {
    client: reqwest::Client,
    sdk: Client,
    addresses: Vec<String>,
    incarnations: Vec<AtomicU64>,
    /// How long a node may work on a request.
    pub node_timeout_ms: u64,
    /// How long a client waits for a response.
    time_limit: Duration,
}

/// An HTTP response.
pub struct HttpResponse {
    /// The HTTP status code.
    pub status: u16,
    /// Whether the response has `Idempotency-Replayed: true`.
    pub repeated: bool,
    /// The sequence number of the last movement that the node had applied.
    pub applied_seq: u64,
    /// The body, or null if it is not JSON.
    pub body: Value,
}

/// Why a request got no response.
pub enum NoResponse {
    /// The connection failed, so the request was never sent.
    NotSent,
    /// The node may have received the request.
    Sent,
}

impl ApiClient {
    /// Creates a client for the nodes at these addresses.
    ///
    /// # Panics
    /// Panics if the HTTP client or the SDK client cannot be built.
    #[must_use]
    pub fn new(addresses: Vec<String>, node_timeout_ms: u64) -> Self {
        let time_limit = Duration::from_millis(2 * node_timeout_ms);
        let client = auth::http_client().build().expect("the client's settings are valid");
        let incarnations = addresses.iter().map(|_| AtomicU64::new(0)).collect();
        let options =
            Options { call_timeout: time_limit, attempt_timeout: time_limit / 2, ..auth::sdk_options() };
        let sdk = Client::new(&addresses, options).expect("the addresses are valid");
        Self { client, sdk, addresses, incarnations, node_timeout_ms, time_limit }
    }

    /// How many nodes there are.
    #[must_use]
    pub fn count(&self) -> usize {
        self.addresses.len()
    }

    /// The nodes' HTTP addresses.
    #[must_use]
    pub fn addresses(&self) -> &[String] {
        &self.addresses
    }

    /// A node's incarnation: how many times it has been started.
    #[must_use]
    pub fn incarnation(&self, node: usize) -> u64 {
        self.incarnations[node].load(Ordering::SeqCst)
    }

    /// Increments the incarnation of a node that is about to start.
    pub fn next_incarnation(&self, node: usize) {
        self.incarnations[node].fetch_add(1, Ordering::SeqCst);
    }

    /// The SDK client for the whole cluster.
    #[must_use]
    pub fn sdk(&self) -> &Client {
        &self.sdk
    }

    /// Sends a GET request, and returns the response for streaming.
    ///
    /// # Errors
    /// Fails if the node does not respond.
    pub async fn open(
        &self,
        node: usize,
        path: &str,
        headers: &[(&str, &str)],
    ) -> reqwest::Result<reqwest::Response> {
        let mut builder = self.client.get(format!("http://{}{path}", self.addresses[node]));
        for (name, value) in headers {
            builder = builder.header(*name, *value);
        }
        builder.send().await
    }

    /// Sends a request to a node and reads the response.
    ///
    /// # Errors
    /// Fails if there is no response within `time_limit`.
    pub async fn send_request(
        &self,
        node: usize,
        request: wire::Request,
        time_limit: Duration,
    ) -> Result<HttpResponse, NoResponse> {
        self.send_as(None, node, request, time_limit).await
    }

    /// Like [`Self::send_request`], but authenticates with the API key `secret`, if given, instead of the admin key.
    ///
    /// # Errors
    /// Fails if there is no response within `time_limit`.
    pub async fn send_as(
        &self,
        secret: Option<&str>,
        node: usize,
        request: wire::Request,
        time_limit: Duration,
    ) -> Result<HttpResponse, NoResponse> {
        let url = format!("http://{}{}", self.addresses[node], request.path);
        let mut builder = self.client.request(request.method, url).timeout(time_limit);
        builder = builder.header("holdfast-timeout-ms", self.node_timeout_ms);
        if let Some(secret) = secret {
            builder = builder.bearer_auth(secret);
        }
        if let Some(key) = request.key {
            builder = builder.header("idempotency-key", key);
        }
        if let Some(body) = request.body {
            builder = builder.json(&body);
        }
        let lost =
            |error: reqwest::Error| if error.is_connect() { NoResponse::NotSent } else { NoResponse::Sent };
        let response = builder.send().await.map_err(lost)?;
        let status = response.status().as_u16();
        let header = |name: &str| response.headers().get(name).and_then(|value| value.to_str().ok());
        let repeated = header("idempotency-replayed") == Some("true");
        let applied_seq =
            header("holdfast-applied-seq").and_then(|text| text.parse().ok()).unwrap_or_default();
        let bytes = response.bytes().await.map_err(|_| NoResponse::Sent)?;
        let body = serde_json::from_slice(&bytes).unwrap_or(Value::Null);
        Ok(HttpResponse { status, repeated, applied_seq, body })
    }

    /// Sends an operation to a node and classifies the outcome.
    pub async fn perform(&self, node: usize, shelf: u64, op: &Op) -> End {
        match self.send_request(node, wire::request(shelf, op), self.time_limit).await {
            Ok(response) => {
                wire::end(op, response.status, response.repeated, response.applied_seq, &response.body)
            }
            Err(NoResponse::NotSent) => End::Rejected("not sent".to_owned()),
            Err(NoResponse::Sent) if op.is_read() => End::Rejected("no answer".to_owned()),
            Err(NoResponse::Sent) => End::Unknown,
        }
    }

    /// Sends writes, each with its shelf, as one JSON batch.
    pub async fn perform_batch(&self, node: usize, ops: &[(u64, Op)]) -> Vec<End> {
        let commands: Vec<Value> = ops.iter().map(|(shelf, op)| wire::command(*shelf, op)).collect();
        let body = Some(json!({"commands": commands}));
        let request = wire::Request { method: Method::POST, path: "/batch".to_owned(), key: None, body };
        let same = |end: &End| vec![end.clone(); ops.len()];
        let response = match self.send_request(node, request, self.time_limit).await {
            Ok(response) => response,
            Err(NoResponse::NotSent) => return same(&End::Rejected("not sent".to_owned())),
            Err(NoResponse::Sent) => return same(&End::Unknown),
        };
        if response.status != 200 {
            let end = |(_, op): &(u64, Op)| {
                wire::end(op, response.status, response.repeated, response.applied_seq, &response.body)
            };
            return ops.iter().map(end).collect();
        }
        let outcomes = response.body["outcomes"].as_array().map_or(&[][..], Vec::as_slice);
        let none = Value::Null;
        let outcome = |place: usize| outcomes.get(place).unwrap_or(&none);
        let end =
            |(place, (_, op)): (usize, &(u64, Op))| outcome_end(op, outcome(place), response.applied_seq);
        ops.iter().enumerate().map(end).collect()
    }

    /// Sends writes as one batch through the SDK, which finds the leader and retries where that is safe.
    pub async fn perform_sdk_batch(&self, ops: &[(u64, Op)]) -> Vec<End> {
        let commands: Vec<Value> = ops.iter().map(|(shelf, op)| wire::command(*shelf, op)).collect();
        let body =
            BatchBody::deserialize(json!({"commands": commands})).expect("the commands match the API schema");
        let Ok(replies) = self.sdk.batch(body.commands).await else {
            return vec![End::Unknown; ops.len()];
        };
        let end = |((_, op), reply): (&(u64, Op), &_)| {
            let outcome = serde_json::to_value(BatchOutcome::of(reply, false)).expect("an outcome is JSON");
            outcome_end(op, &outcome, 0)
        };
        ops.iter().zip(&replies).map(end).collect()
    }

    /// Changes the cluster's settings.
    ///
    /// # Errors
    /// Fails if the cluster does not accept them within `time_limit`.
    pub async fn configure(&self, settings: Value, time_limit: Duration) -> Result<(), String> {
        let request = wire::Request {
            method: Method::PUT,
            path: "/config".to_owned(),
            key: None,
            body: Some(settings),
        };
        let deadline = Instant::now() + time_limit;
        loop {
            let refusal = match self.send_request(0, request.clone(), self.time_limit).await {
                Ok(response) if response.status == 200 => return Ok(()),
                Ok(response) => format!("{} {}", response.status, response.body),
                Err(_) => "no response".to_owned(),
            };
            if Instant::now() > deadline {
                return Err(format!("cannot change the settings within {time_limit:?}: {refusal}"));
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Sends a GET request, and returns the body if the status is 200.
    pub async fn get(&self, node: usize, path: &str, time_limit: Duration) -> Option<Value> {
        let response = self.get_response(node, path, time_limit).await?;
        (response.status == 200).then_some(response.body)
    }

    /// Sends a GET request, and returns the response whatever its status, or `None` if there is none.
    pub async fn get_response(&self, node: usize, path: &str, time_limit: Duration) -> Option<HttpResponse> {
        let request = wire::Request { method: Method::GET, path: path.to_owned(), key: None, body: None };
        self.send_request(node, request, time_limit).await.ok()
    }
}

/// Classifies the outcome of one command in a batch.
fn outcome_end(op: &Op, outcome: &Value, applied_seq: u64) -> End {
    let status = outcome["status"].as_u64().and_then(|status| u16::try_from(status).ok()).unwrap_or_default();
    wire::end(op, status, outcome["replayed"] == true, applied_seq, &outcome["body"])
}
