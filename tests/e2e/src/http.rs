//! A plain HTTP client, so that tests see what any client sees.

use std::path::Path;

use reqwest::Method;
use serde_json::Value;

/// An answer, read whole.
#[derive(Debug, Clone)]
pub struct HttpResponse {
    /// Status code; 0 when there was no answer.
    pub status: u16,
    /// Headers.
    pub headers: reqwest::header::HeaderMap,
    /// The body as JSON; null when it is none.
    pub body: Value,
    /// The body as it came; empty when it is no text.
    pub text: String,
}

impl HttpResponse {
    /// A header's text, empty when it is not there.
    #[must_use]
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    /// The problem's code, empty when there is none.
    #[must_use]
    pub fn code(&self) -> &str {
        self.body["code"].as_str().unwrap_or_default()
    }

    /// Checks the status.
    ///
    /// # Panics
    /// When it is another.
    #[track_caller]
    pub fn expect(self, status: u16) -> Self {
        assert_eq!(self.status, status, "{self:?}");
        self
    }

    /// Checks the response to a retried write that creates something: 201, or the replay of an attempt whose outcome was unknown.
    ///
    /// # Panics
    /// If the response is neither.
    #[track_caller]
    pub fn expect_created(self) -> Self {
        let is_replay = self.headers.contains_key("idempotency-replayed");
        self.expect(if is_replay { 200 } else { 201 })
    }

    /// Checks status and code of a problem.
    ///
    /// # Panics
    /// When they are others, or the answer is not problem+json.
    #[track_caller]
    pub fn expect_problem(self, status: u16, code: &str) -> Self {
        let answer = self.expect(status);
        assert_eq!(answer.code(), code, "{answer:?}");
        assert_eq!(answer.header("content-type"), "application/problem+json", "{answer:?}");
        answer
    }
}

/// Sends requests to one node; follows no redirect.
#[derive(Debug, Clone)]
pub struct Http {
    base: String,
    client: reqwest::Client,
    /// What it shows of who asks.
    authorization: Option<String>,
}

impl Http {
    /// A client of the node at `address`.
    ///
    /// # Panics
    /// When the client cannot be made.
    #[must_use]
    pub fn new(address: &str) -> Self {
        let client = plain().build().expect("a plain client");
        Self { base: format!("http://{address}"), client, authorization: None }
    }

    /// A client of the process at `address` over TLS, which trusts the authorities in the file `ca`.
    ///
    /// # Panics
    /// When the file has none, or the client cannot be made.
    #[must_use]
    pub fn secure(address: &str, ca: &Path) -> Self {
        let pem = std::fs::read(ca).expect("the authority can be read");
        let client = plain()
            .add_root_certificate(reqwest::Certificate::from_pem(&pem).expect("an authority"))
            .build()
            .expect("a client");
        Self { base: format!("https://{address}"), client, authorization: None }
    }

    /// The same, with a key.
    #[must_use]
    pub fn with_key(&self, key: Option<&str>) -> Self {
        Self { authorization: key.map(|key| format!("Bearer {key}")), ..self.clone() }
    }

    /// Sends one request. An answer with status 0 stands for none: the node could not be reached or hung up.
    pub async fn send(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Option<Value>,
    ) -> HttpResponse {
        let mut request = self.client.request(method, format!("{}{path}", self.base));
        if let Some(authorization) = &self.authorization {
            request = request.header("authorization", authorization);
        }
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        if let Some(body) = body {
            request = request.json(&body);
        }
        match request.send().await {
            Ok(response) => {
                let (status, headers) = (response.status().as_u16(), response.headers().clone());
                match response.bytes().await {
                    Ok(bytes) => {
                        let body = serde_json::from_slice(&bytes).unwrap_or(Value::Null);
                        let text = String::from_utf8(bytes.into()).unwrap_or_default();
                        HttpResponse { status, headers, body, text }
                    }
                    Err(_) => HttpResponse { status: 0, headers, body: Value::Null, text: String::new() },
                }
            }
            Err(error) => HttpResponse {
                status: 0,
                headers: reqwest::header::HeaderMap::new(),
                body: Value::String(error.to_string()),
                text: String::new(),
            },
        }
    }

    /// GET.
    pub async fn get(&self, path: &str) -> HttpResponse {
        self.send(Method::GET, path, &[], None).await
    }

    /// POST with a JSON body.
    pub async fn post(&self, path: &str, body: Value) -> HttpResponse {
        self.send(Method::POST, path, &[], Some(body)).await
    }

    /// POST with a JSON body and an idempotency key.
    pub async fn post_with_key(&self, path: &str, key: &str, body: Value) -> HttpResponse {
        self.send(Method::POST, path, &[("Idempotency-Key", key)], Some(body)).await
    }
}

fn plain() -> reqwest::ClientBuilder {
    reqwest::Client::builder()
        // Parsing the system's certificates would be most of the cost of a client, and tests bring their own CA.
        .tls_built_in_root_certs(false)
        .redirect(reqwest::redirect::Policy::none())
        .no_proxy()
        .timeout(std::time::Duration::from_secs(20))
}
