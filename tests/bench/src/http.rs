//! Single requests in JSON, for what is asked beside the measurements.

use std::time::Duration;

use reqwest::Certificate;
use reqwest::header::AUTHORIZATION;
use serde_json::Value;

use crate::credentials::Credentials;
use crate::failure::{During, Result, fail};

/// How long an answer may take.
const PATIENCE: Duration = Duration::from_secs(60);

/// Asks.
#[derive(Debug, Clone)]
pub struct Http(reqwest::Client);

impl Http {
    /// A client for servers on loopback. With `credentials`, it trusts their CA and authenticates as the administrator.
    ///
    /// # Errors
    /// When there can be none.
    pub fn new(credentials: Option<&Credentials>) -> Result<Self> {
        let mut client = reqwest::Client::builder().timeout(PATIENCE).no_proxy();
        if let Some(credentials) = credentials {
            let pem = std::fs::read(credentials.ca()).during("the CA certificate")?;
            let bearer = format!("Bearer {}", credentials.admin_key).parse().during("the admin key")?;
            client = client
                .add_root_certificate(Certificate::from_pem(&pem).during("the CA certificate")?)
                .default_headers([(AUTHORIZATION, bearer)].into_iter().collect());
        }
        client.build().during("a client").map(Self)
    }

    /// What a GET answers.
    ///
    /// # Errors
    /// When the answer is no success, or there is none.
    pub async fn get(&self, url: &str) -> Result<Value> {
        Self::answer(url, self.0.get(url)).await
    }

    /// What a POST answers.
    ///
    /// # Errors
    /// As [`Self::get`].
    pub async fn post(&self, url: &str, body: &Value) -> Result<Value> {
        Self::answer(url, self.0.post(url).json(body)).await
    }

    async fn answer(url: &str, request: reqwest::RequestBuilder) -> Result<Value> {
        let response = request.send().await.during(url)?;
        let status = response.status();
        let text = response.text().await.during(url)?;
        if !status.is_success() {
            return fail(format!("{url}: {status} {text}"));
        }
        if text.is_empty() { Ok(Value::Null) } else { serde_json::from_str(&text).during(url) }
    }
}

/// Waits until `look` gives a value, at most a minute.
///
/// # Errors
/// When it has given none: what it said last.
pub async fn eventually<T>(what: &str, mut look: impl AsyncFnMut() -> Result<T>) -> Result<T> {
    let deadline = tokio::time::Instant::now() + PATIENCE;
    loop {
        match look().await {
            Ok(value) => return Ok(value),
            Err(failure) if tokio::time::Instant::now() > deadline => {
                return fail(format!("{what}: waited in vain: {failure}"));
            }
            Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
        }
    }
}
