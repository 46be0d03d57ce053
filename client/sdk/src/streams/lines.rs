//! Reads a newline-delimited JSON stream from one node, for `feed`, `snapshot` and `audit`. It never reconnects.

use std::time::Duration;

use bytes::BytesMut;
use holdfast_api::{NDJSON, Problem, header};
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Method, Response};
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::transport::exchange::{cause, tls_advice};
use crate::transport::pool::Transport;

/// The maximum length of one JSON line, in bytes. The longest lines are order events with 10,000 lines, and snapshot rows with
/// their open transfers, of which this admits about 4 million.
const MAX_LINE_BYTES: usize = 512 << 20;

/// The result of opening a stream.
pub enum OpenResult {
    Open(LineStream),
    /// The node returned an error response, with this problem document.
    Refused(Box<Problem>),
    /// The client's TLS settings do not suit the node, for the given reason.
    TlsMismatch(String),
    /// The request failed for the given reason.
    Failed(String),
}

/// An open stream of JSON lines.
pub struct LineStream {
    node: String,
    response: Response,
    buffer: BytesMut,
    /// The length of the prefix of `buffer` that is known to contain no newline.
    searched: usize,
    /// A node that sends nothing for this long is considered dead.
    idle_timeout: Duration,
}

impl LineStream {
    /// Requests a stream from `node`. The response must start within `time_limit`, and may then pause for `idle_timeout`.
    pub async fn open(
        transport: &Transport,
        node: &str,
        path: &str,
        time_limit: Duration,
        idle_timeout: Duration,
    ) -> OpenResult {
        let request = transport.request(Method::GET, node, path).header(ACCEPT, NDJSON).send();
        let response = match timeout(time_limit, request).await {
            Ok(Ok(response)) => response,
            Ok(Err(error)) if tls_advice(&error).is_some() => {
                return OpenResult::TlsMismatch(format!("{node}: {}", cause(&error)));
            }
            Ok(Err(error)) => return OpenResult::Failed(format!("{node}: {}", cause(&error))),
            Err(_) => return OpenResult::Failed(format!("{node}: the request timed out")),
        };
        let status = response.status();
        if status.is_success() {
            let node = node.to_owned();
            return OpenResult::Open(Self {
                node,
                response,
                buffer: BytesMut::new(),
                searched: 0,
                idle_timeout,
            });
        }
        match timeout(time_limit, response.bytes()).await {
            Ok(Ok(body)) => match serde_json::from_slice(&body) {
                Ok(problem) => OpenResult::Refused(Box::new(problem)),
                Err(_) => OpenResult::Failed(format!("{node}: status {status} without problem details")),
            },
            Ok(Err(_)) | Err(_) => OpenResult::Failed(format!("{node}: the response was interrupted")),
        }
    }

    /// Parses the next line. Returns `None` at the end of the stream.
    ///
    /// # Errors
    /// Fails if the stream is interrupted or idle for too long, or a line is invalid.
    pub async fn next<T: DeserializeOwned>(&mut self) -> Result<Option<T>, String> {
        loop {
            if let Some(found) = self.buffer[self.searched..].iter().position(|&byte| byte == b'\n') {
                let line = self.buffer.split_to(self.searched + found + 1);
                self.searched = 0;
                return serde_json::from_slice(&line)
                    .map(Some)
                    .map_err(|error| self.failed(&format!("cannot parse a line of the stream: {error}")));
            }
            self.searched = self.buffer.len();
            if self.searched > MAX_LINE_BYTES {
                return Err(self.failed("a line of the stream is too long"));
            }
            match timeout(self.idle_timeout, self.response.chunk()).await {
                Ok(Ok(Some(bytes))) => self.buffer.extend_from_slice(&bytes),
                Ok(Ok(None)) if self.buffer.is_empty() => return Ok(None),
                Ok(Ok(None)) => return Err(self.failed("the stream ended within a line")),
                Ok(Err(error)) => return Err(self.failed(&cause(&error))),
                Err(_) => return Err(self.failed("the stream timed out waiting for data")),
            }
        }
    }

    /// Whether the node responded with a stream, and not with a single JSON document.
    pub fn is_ndjson(&self) -> bool {
        self.response
            .headers()
            .get(CONTENT_TYPE)
            .is_some_and(|kind| kind.as_bytes().starts_with(NDJSON.as_bytes()))
    }

    /// Parses the whole response as a single JSON document.
    ///
    /// # Errors
    /// Fails if the response is interrupted or invalid.
    pub async fn into_json<T: DeserializeOwned>(self) -> Result<T, String> {
        match timeout(self.idle_timeout, self.response.json()).await {
            Ok(parsed) => parsed.map_err(|error| format!("{}: {}", self.node, cause(&error))),
            Err(_) => Err(format!("{}: the response timed out", self.node)),
        }
    }

    /// Whether the response has a header that only a Holdfast node sends.
    pub fn is_from_node(&self) -> bool {
        self.response.headers().contains_key(header::APPLIED_SEQ)
    }

    /// Prefixes an error message with the node's address.
    pub fn failed(&self, what: &str) -> String {
        format!("{}: {what}", self.node)
    }
}
