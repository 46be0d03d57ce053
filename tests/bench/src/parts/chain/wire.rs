//! HTTP for the light clients. It parses as little as it can, and its errors name only a cause, so that they can be counted.

use std::io::{BufRead, Read, Write};
use std::time::Duration;

use reqwest::header::{ACCEPT, ACCEPT_ENCODING, CONTENT_ENCODING};
use reqwest::{Method, RequestBuilder, Response};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::time::timeout;

use crate::failure::{During, Failure, Result, fail};
use crate::http::Http;

/// The store view's limits for a request and for a silent stream.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(6);
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);
/// Longer than any run.
const STREAM_TIMEOUT: Duration = Duration::from_secs(86_400);

#[derive(Clone)]
pub struct Caller {
    pub http: Http,
    pub accepts_gzip: bool,
}

impl Caller {
    fn reading(&self, url: &str) -> RequestBuilder {
        let request = self.http.request(Method::GET, url);
        if self.accepts_gzip { request.header(ACCEPT_ENCODING, "gzip") } else { request }
    }

    pub async fn get(&self, url: &str) -> Result<Vec<u8>> {
        body(self.reading(url)).await
    }

    pub async fn post(&self, url: &str, json: &Value) -> Result<Vec<u8>> {
        body(self.http.request(Method::POST, url).json(json)).await
    }

    pub async fn post_with_key(&self, url: &str, key: &str, json: &Value) -> Result<Vec<u8>> {
        body(self.http.request(Method::POST, url).header("idempotency-key", key).json(json)).await
    }

    /// Reads every page of a list. `url` has a query.
    pub async fn pages(&self, url: &str) -> Result<Vec<Vec<u8>>> {
        let (mut pages, mut request) = (Vec::new(), self.reading(url));
        loop {
            let page = body(request).await?;
            let next = next_cursor(&page)?;
            pages.push(page);
            let Some(next) = next else { return Ok(pages) };
            request = self.reading(url).query(&[("after", next)]);
        }
    }

    /// Opens a stream of JSON lines.
    pub async fn lines(&self, url: &str) -> Result<Lines> {
        let request = self.reading(url).header(ACCEPT, "application/x-ndjson").timeout(STREAM_TIMEOUT);
        let response = timeout(SILENCE_TIMEOUT, send(request)).await.or_else(|_| fail("timeout"))??;
        let gzip = is_gzip(&response).then(|| flate2::write::GzDecoder::new(Vec::new()));
        Ok(Lines { response, gzip, unread: std::io::Cursor::default() })
    }
}

fn next_cursor(page: &[u8]) -> Result<Option<Value>> {
    #[derive(Deserialize)]
    struct Page {
        next: Option<Value>,
    }
    if page.ends_with(br#","next":null}"#) {
        return Ok(None);
    }
    serde_json::from_slice(page).map(|page: Page| page.next).during("a page")
}

pub struct Lines {
    response: Response,
    gzip: Option<flate2::write::GzDecoder<Vec<u8>>>,
    unread: std::io::Cursor<Vec<u8>>,
}

impl Lines {
    /// Returns the next line. An error line and the end of the stream are failures.
    pub async fn next<T: DeserializeOwned>(&mut self) -> Result<T> {
        let mut line = Vec::new();
        loop {
            self.unread.read_until(b'\n', &mut line).during("a line")?;
            if line.ends_with(b"\n") {
                break;
            }
            self.unread = std::io::Cursor::new(self.chunk().await?);
        }
        if line.starts_with(br#"{"error""#) {
            return fail(code(&line, "/error/code"));
        }
        serde_json::from_slice(&line).during("a line")
    }

    /// Reads lines until `found` returns a value.
    pub async fn until<T: DeserializeOwned, U>(
        &mut self,
        mut found: impl FnMut(T) -> Option<U>,
    ) -> Result<U> {
        let search = async {
            loop {
                if let Some(value) = found(self.next().await?) {
                    return Ok(value);
                }
            }
        };
        timeout(SILENCE_TIMEOUT, search).await.or_else(|_| fail("timeout"))?
    }

    async fn chunk(&mut self) -> Result<Vec<u8>> {
        let chunk = timeout(SILENCE_TIMEOUT, self.response.chunk()).await.or_else(|_| fail("silence"))?;
        let Some(chunk) = chunk.map_err(cause)? else { return fail("end of the stream") };
        let Some(gzip) = &mut self.gzip else { return Ok(chunk.into()) };
        gzip.write_all(&chunk).and_then(|()| gzip.flush()).during("gzip")?;
        Ok(std::mem::take(gzip.get_mut()))
    }
}

/// What a light device needs from a line of its copy.
#[derive(Deserialize)]
pub struct Progress {
    pub resume: String,
    #[serde(default)]
    loading: bool,
    #[serde(default)]
    current: bool,
}

impl Progress {
    pub fn is_current(&self) -> bool {
        self.current && !self.loading
    }
}

/// Reads a copy until it is current, and returns the token with which it resumes.
pub async fn catch_up(caller: &Caller, url: &str) -> Result<String> {
    caller.lines(url).await?.until(|line: Progress| line.is_current().then_some(line.resume)).await
}

async fn send(request: RequestBuilder) -> Result<Response> {
    let response = request.send().await.map_err(cause)?;
    if response.status().is_success() {
        return Ok(response);
    }
    fail(code(&response.bytes().await.map_err(cause)?, "/code"))
}

async fn body(request: RequestBuilder) -> Result<Vec<u8>> {
    let response = send(request.timeout(REQUEST_TIMEOUT)).await?;
    let (is_gzip, bytes) = (is_gzip(&response), response.bytes().await.map_err(cause)?);
    if is_gzip { gunzip(&bytes) } else { Ok(bytes.into()) }
}

fn gunzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut plain = Vec::new();
    flate2::bufread::GzDecoder::new(bytes).read_to_end(&mut plain).during("gzip")?;
    Ok(plain)
}

fn is_gzip(response: &Response) -> bool {
    response.headers().contains_key(CONTENT_ENCODING)
}

fn code(json: &[u8], pointer: &str) -> String {
    let json: Value = serde_json::from_slice(json).unwrap_or_default();
    json.pointer(pointer).and_then(Value::as_str).unwrap_or("without a code").to_owned()
}

fn cause(error: reqwest::Error) -> Failure {
    let cause = match (error.is_timeout(), error.is_connect()) {
        (true, _) => "timeout",
        (false, true) => "no connection",
        (false, false) => "broken connection",
    };
    Failure(cause.to_owned())
}

/// Reduces an error of the SDK to its cause.
pub fn sdk_cause(error: holdfast_sdk::Error) -> Failure {
    Failure(holdfast_service::of_cluster(error).code.as_str().to_owned())
}
