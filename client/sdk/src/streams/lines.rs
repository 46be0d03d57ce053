//! Reads a newline-delimited JSON stream from one node, for `feed`, `snapshot` and `audit`. It never reconnects.

use std::io::{self, BufRead, Write};
use std::time::Duration;

use bytes::BytesMut;
use flate2::write::GzDecoder;
use holdfast_api::{NDJSON, Problem, header};
use reqwest::header::{ACCEPT, ACCEPT_ENCODING, CONTENT_ENCODING};
use reqwest::{Method, Response};
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::transport::exchange::{cause, tls_advice};
use crate::transport::pool::Transport;

/// The maximum length of one JSON line, in bytes. The longest lines are order events with 10,000 lines, and snapshot rows with
/// their open transfers, of which this admits about 4 million.
const MAX_LINE_BYTES: usize = 512 << 20;

/// The content encoding to request. Compression is worth its CPU time only on a store's link.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    Plain,
    Gzip,
}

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
    decoder: Option<Box<GzDecoder<Vec<u8>>>>,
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
        encoding: Encoding,
    ) -> OpenResult {
        let request = || {
            let request = transport.request(Method::GET, node, path).header(ACCEPT, NDJSON);
            if encoding == Encoding::Gzip { request.header(ACCEPT_ENCODING, "gzip") } else { request }
        };
        let response = match timeout(time_limit, transport.open(request)).await {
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
            let is_gzip = response.headers().get(CONTENT_ENCODING).is_some_and(|coding| coding == "gzip");
            return OpenResult::Open(Self {
                node,
                response,
                decoder: is_gzip.then(|| Box::new(GzDecoder::new(Vec::new()))),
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
        self.next_with(|line| serde_json::from_slice(line)).await
    }

    /// Like [`Self::next`], with the caller's parser.
    pub async fn next_with<T>(
        &mut self,
        parse: fn(&[u8]) -> serde_json::Result<T>,
    ) -> Result<Option<T>, String> {
        loop {
            // This searches a word at a time, and cannot fail on a slice.
            self.searched += (&self.buffer[self.searched..]).skip_until(b'\n').unwrap_or_default();
            if self.buffer[..self.searched].ends_with(b"\n") {
                let line = self.buffer.split_to(std::mem::take(&mut self.searched));
                return parse(&line)
                    .map(Some)
                    .map_err(|error| self.failed(&format!("cannot parse a line of the stream: {error}")));
            }
            if self.searched > MAX_LINE_BYTES {
                return Err(self.failed("a line of the stream is too long"));
            }
            match timeout(self.idle_timeout, self.response.chunk()).await {
                Ok(Ok(Some(bytes))) => self
                    .append(&bytes)
                    .map_err(|error| self.failed(&format!("cannot decompress the stream: {error}")))?,
                Ok(Ok(None)) if self.buffer.is_empty() => return Ok(None),
                Ok(Ok(None)) => return Err(self.failed("the stream ended within a line")),
                Ok(Err(error)) => return Err(self.failed(&cause(&error))),
                Err(_) => return Err(self.failed("the stream timed out waiting for data")),
            }
        }
    }

    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        if let Some(decoder) = &mut self.decoder {
            decoder.write_all(bytes)?;
            decoder.flush()?;
            self.buffer.extend_from_slice(&std::mem::take(decoder.get_mut()));
        } else {
            self.buffer.extend_from_slice(bytes);
        }
        Ok(())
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
