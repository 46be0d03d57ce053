//! HTTP to the nodes, with what the checks need to know of a failure: whether the request can have been taken.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_sdk::api::{BatchBody, BatchOutcome};
use holdfast_sdk::{Client, Options};
use reqwest::Method;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::auth;
use crate::history::End;
use crate::op::Op;
use crate::wire;

/// How long a node may work on a request, in milliseconds.
const WORK_MS: u64 = 2000;

/// How long a client waits for an answer.
const PATIENCE: Duration = Duration::from_millis(4000);

/// The nodes' addresses for clients, and how often each was started.
pub struct Web {
    client: reqwest::Client,
    sdk: Client,
    addresses: Vec<String>,
    lives: Vec<AtomicU64>,
}

/// An answer.
pub struct Got {
    /// Its status.
    pub status: u16,
    /// It repeats what was done before.
    pub repeated: bool,
    /// The last movement that the node had applied.
    pub applied_seq: u64,
    /// Its body; null when it is no JSON.
    pub body: Value,
}

/// Why there is no answer.
pub enum Lost {
    /// No connection came to be, so nothing was sent.
    NotSent,
    /// It may have been taken.
    Sent,
}

impl Web {
    /// A client of these nodes.
    ///
    /// # Panics
    /// When no client can be made.
    #[must_use]
    pub fn new(addresses: Vec<String>) -> Self {
        let client = auth::http_client().build().expect("a plain client");
        let lives = addresses.iter().map(|_| AtomicU64::new(0)).collect();
        let options =
            Options { call_timeout: PATIENCE, attempt_timeout: PATIENCE / 2, ..auth::sdk_options() };
        let sdk = Client::new(&addresses, options).expect("the addresses are some");
        Self { client, sdk, addresses, lives }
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

    /// How often a node was started.
    #[must_use]
    pub fn life(&self, node: usize) -> u64 {
        self.lives[node].load(Ordering::SeqCst)
    }

    /// A node is about to be started.
    pub fn begin_life(&self, node: usize) {
        self.lives[node].fetch_add(1, Ordering::SeqCst);
    }

    /// The sdk's client of all nodes.
    #[must_use]
    pub fn sdk(&self) -> &Client {
        &self.sdk
    }

    /// Opens a stream.
    ///
    /// # Errors
    /// When the node does not answer.
    pub async fn open(
        &self,
        node: usize,
        path: &str,
        headers: &[(&str, &str)],
    ) -> reqwest::Result<reqwest::Response> {
        let mut asked = self.client.get(format!("http://{}{path}", self.addresses[node]));
        for (name, value) in headers {
            asked = asked.header(*name, *value);
        }
        asked.send().await
    }

    /// Asks a node and reads its answer.
    ///
    /// # Errors
    /// When there is none within `patience`.
    pub async fn ask(&self, node: usize, request: wire::Request, patience: Duration) -> Result<Got, Lost> {
        self.ask_as(None, node, request, patience).await
    }

    /// Like [`Self::ask`], but authenticates with the API key `secret`, if given, instead of the admin key.
    ///
    /// # Errors
    /// Fails if there is no response within `patience`.
    pub async fn ask_as(
        &self,
        secret: Option<&str>,
        node: usize,
        request: wire::Request,
        patience: Duration,
    ) -> Result<Got, Lost> {
        let url = format!("http://{}{}", self.addresses[node], request.path);
        let mut asked = self.client.request(request.method, url).timeout(patience);
        asked = asked.header("holdfast-timeout-ms", WORK_MS);
        if let Some(secret) = secret {
            asked = asked.bearer_auth(secret);
        }
        if let Some(key) = request.key {
            asked = asked.header("idempotency-key", key);
        }
        if let Some(body) = request.body {
            asked = asked.json(&body);
        }
        let lost = |error: reqwest::Error| if error.is_connect() { Lost::NotSent } else { Lost::Sent };
        let response = asked.send().await.map_err(lost)?;
        let status = response.status().as_u16();
        let header = |name: &str| response.headers().get(name).and_then(|value| value.to_str().ok());
        let repeated = header("idempotency-replayed") == Some("true");
        let applied_seq =
            header("holdfast-applied-seq").and_then(|text| text.parse().ok()).unwrap_or_default();
        let bytes = response.bytes().await.map_err(|_| Lost::Sent)?;
        let body = serde_json::from_slice(&bytes).unwrap_or(Value::Null);
        Ok(Got { status, repeated, applied_seq, body })
    }

    /// Asks for an operation.
    pub async fn perform(&self, node: usize, shelf: u64, op: &Op) -> End {
        match self.ask(node, wire::request(shelf, op), PATIENCE).await {
            Ok(got) => wire::end(op, got.status, got.repeated, got.applied_seq, &got.body),
            Err(Lost::NotSent) => End::NotDone("not sent".to_owned()),
            Err(Lost::Sent) if op.is_read() => End::NotDone("no answer".to_owned()),
            Err(Lost::Sent) => End::Unknown,
        }
    }

    /// Asks for several changes at once, each on a shelf, as JSON.
    pub async fn perform_batch(&self, node: usize, ops: &[(u64, Op)]) -> Vec<End> {
        let commands: Vec<Value> = ops.iter().map(|(shelf, op)| wire::command(*shelf, op)).collect();
        let body = Some(json!({"commands": commands}));
        let request = wire::Request { method: Method::POST, path: "/batch".to_owned(), key: None, body };
        let same = |end: &End| vec![end.clone(); ops.len()];
        let got = match self.ask(node, request, PATIENCE).await {
            Ok(got) => got,
            Err(Lost::NotSent) => return same(&End::NotDone("not sent".to_owned())),
            Err(Lost::Sent) => return same(&End::Unknown),
        };
        if got.status != 200 {
            let end =
                |(_, op): &(u64, Op)| wire::end(op, got.status, got.repeated, got.applied_seq, &got.body);
            return ops.iter().map(end).collect();
        }
        let outcomes = got.body["outcomes"].as_array().map_or(&[][..], Vec::as_slice);
        let none = Value::Null;
        let outcome = |place: usize| outcomes.get(place).unwrap_or(&none);
        let end = |(place, (_, op)): (usize, &(u64, Op))| outcome_end(op, outcome(place), got.applied_seq);
        ops.iter().enumerate().map(end).collect()
    }

    /// Asks for several changes at once by the sdk, which finds the leader and repeats what is safe to repeat.
    pub async fn perform_packed(&self, ops: &[(u64, Op)]) -> Vec<End> {
        let commands: Vec<Value> = ops.iter().map(|(shelf, op)| wire::command(*shelf, op)).collect();
        let body = BatchBody::deserialize(json!({"commands": commands})).expect("the contract has them");
        let Ok(replies) = self.sdk.batch(body.commands).await else {
            return vec![End::Unknown; ops.len()];
        };
        let end = |((_, op), reply): (&(u64, Op), &_)| {
            let outcome = serde_json::to_value(BatchOutcome::of(reply, false)).expect("an outcome is JSON");
            outcome_end(op, &outcome, 0)
        };
        ops.iter().zip(&replies).map(end).collect()
    }

    /// The body of a page, when it is answered with 200.
    pub async fn get(&self, node: usize, path: &str, patience: Duration) -> Option<Value> {
        let got = self.look(node, path, patience).await?;
        (got.status == 200).then_some(got.body)
    }

    /// A page, or why there is none now, as the node tells it; nothing when it does not answer.
    pub async fn look(&self, node: usize, path: &str, patience: Duration) -> Option<Got> {
        let request = wire::Request { method: Method::GET, path: path.to_owned(), key: None, body: None };
        self.ask(node, request, patience).await.ok()
    }
}

/// What one command of a batch came to.
fn outcome_end(op: &Op, outcome: &Value, applied_seq: u64) -> End {
    let status = outcome["status"].as_u64().and_then(|status| u16::try_from(status).ok()).unwrap_or_default();
    wire::end(op, status, outcome["replayed"] == true, applied_seq, &outcome["body"])
}
