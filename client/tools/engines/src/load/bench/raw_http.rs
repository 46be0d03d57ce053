//! A minimal HTTP/1.1 client for the benchmark, so that the load generator takes little CPU from the nodes that it measures. With
//! `--sdk`, the benchmark uses the SDK and its retries instead, to measure the performance that applications see.

use std::sync::Arc;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// The maximum response size. A row or a hold is far smaller.
const MAX_RESPONSE_BYTES: usize = 1 << 20;
/// The initial size of the read buffer. A response usually fits and arrives in one read.
const READ_BUFFER_BYTES: usize = 4096;

/// A keep-alive HTTP connection. It connects to the first address in `nodes` and fails over to the next after each connection
/// error.
pub struct RawConnection {
    nodes: Arc<[String]>,
    at: usize,
    stream: Option<TcpStream>,
    request: Vec<u8>,
    answer: Vec<u8>,
}

impl RawConnection {
    /// Creates an unconnected client. `nodes` holds at least one `host:port` address.
    pub fn new(nodes: Arc<[String]>) -> Self {
        Self { nodes, at: 0, stream: None, request: Vec::new(), answer: Vec::new() }
    }

    /// Connects and sends a warm-up request, so that the node has accepted the connection before the measurement starts.
    pub async fn prepare(&mut self) {
        // An error is ignored here: either a measured request reports it again, or reconnecting fixes it.
        let _ = self.get("/readyz").await;
    }

    /// Sends a GET request.
    pub async fn get(&mut self, path: &str) -> Result<(), String> {
        self.request.clear();
        let host = &self.nodes[self.at];
        self.request.extend_from_slice(format!("GET {path} HTTP/1.1\r\nhost: {host}\r\n\r\n").as_bytes());
        self.exchange().await
    }

    /// Sends a POST request with a JSON body.
    pub async fn post(&mut self, path: &str, body: &str) -> Result<(), String> {
        self.request.clear();
        let (host, length) = (&self.nodes[self.at], body.len());
        let head = format!(
            "POST {path} HTTP/1.1\r\nhost: {host}\r\ncontent-type: application/json\r\ncontent-length: {length}\r\n\r\n"
        );
        self.request.extend_from_slice(head.as_bytes());
        self.request.extend_from_slice(body.as_bytes());
        self.exchange().await
    }

    /// Sends the buffered request. If the node responds with an error, returns its error code and keeps the connection open.
    async fn exchange(&mut self) -> Result<(), String> {
        let response = self.round_trip().await;
        if response.is_err() {
            self.stream = None;
            self.at = (self.at + 1) % self.nodes.len();
        }
        let (status, body) = response.map_err(|error| format!("connection: {error}"))?;
        if (200..300).contains(&status) { Ok(()) } else { Err(code(status, &self.answer[body..])) }
    }

    /// Writes the request and reads the response, connecting first if necessary. Returns the status and the offset of the body.
    async fn round_trip(&mut self) -> std::io::Result<(u16, usize)> {
        let stream = match &mut self.stream {
            Some(stream) => stream,
            none => {
                let stream = TcpStream::connect(&self.nodes[self.at]).await?;
                stream.set_nodelay(true)?;
                none.insert(stream)
            }
        };
        stream.write_all(&self.request).await?;
        self.answer.clear();
        self.answer.reserve(READ_BUFFER_BYTES);
        loop {
            if let Some(head) = head(&self.answer).map_err(invalid_data)?
                && self.answer.len() >= head.body + head.length
            {
                return Ok((head.status, head.body));
            }
            if self.answer.len() > MAX_RESPONSE_BYTES {
                return Err(invalid_data("an answer without an end"));
            }
            if stream.read_buf(&mut self.answer).await? == 0 {
                return Err(std::io::ErrorKind::UnexpectedEof.into());
            }
        }
    }
}

/// The status of a response, and the offset and length of its body.
#[derive(Debug, PartialEq, Eq)]
struct ResponseHead {
    status: u16,
    body: usize,
    length: usize,
}

/// Parses the status line and headers. Returns `None` until they have arrived completely.
fn head(answer: &[u8]) -> Result<Option<ResponseHead>, &'static str> {
    let Some(end) = answer.windows(4).position(|window| window == b"\r\n\r\n") else { return Ok(None) };
    let text = std::str::from_utf8(&answer[..end]).map_err(|_| "a head that is no text")?;
    let mut lines = text.split("\r\n");
    let status = lines.next().and_then(|line| line.split(' ').nth(1)?.parse().ok()).ok_or("no status")?;
    let length = lines.find_map(|line| {
        let (name, value) = line.split_once(':')?;
        name.eq_ignore_ascii_case("content-length").then(|| value.trim().parse().ok())?
    });
    Ok(Some(ResponseHead { status, body: end + 4, length: length.ok_or("no length")? }))
}

fn invalid_data(what: &'static str) -> std::io::Error {
    std::io::Error::new(std::io::ErrorKind::InvalidData, what)
}

/// Returns the error code in a problem response, or the HTTP status if the body has none.
fn code(status: u16, body: &[u8]) -> String {
    let problem = serde_json::from_slice::<serde_json::Value>(body).unwrap_or_default();
    problem["code"].as_str().map_or_else(|| format!("status {status}"), str::to_owned)
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[test]
    fn a_response_head_is_parsed_only_when_complete() {
        let text = b"HTTP/1.1 201 Created\r\nContent-Length: 5\r\nx: y\r\n\r\nhello";
        assert_eq!(head(text), Ok(Some(ResponseHead { status: 201, body: text.len() - 5, length: 5 })));
        assert_eq!(head(&text[..30]), Ok(None));
        assert!(head(b"HTTP/1.1 201 Created\r\n\r\n").is_err());
        assert!(head(b"nonsense\r\n\r\n").is_err());
    }

    #[test]
    fn an_error_response_is_identified_by_its_code_or_status() {
        assert_eq!(code(409, br#"{"code":"insufficient_stock"}"#), "insufficient_stock");
        assert_eq!(code(502, b"<html>"), "status 502");
    }

    /// Accepts one connection, sends the next of `responses` for each request, and then closes the connection.
    async fn serve(listener: TcpListener, responses: Vec<&'static str>) {
        let (mut stream, _) = listener.accept().await.unwrap();
        let mut buffer = [0; 1024];
        for response in responses {
            assert!(stream.read(&mut buffer).await.unwrap() > 0);
            for piece in response.as_bytes().chunks(20) {
                stream.write_all(piece).await.unwrap();
                stream.flush().await.unwrap();
            }
        }
    }

    #[tokio::test]
    async fn a_connection_is_reused_and_fails_over_to_the_next_node() {
        let (first, second) = (
            TcpListener::bind("127.0.0.1:0").await.unwrap(),
            TcpListener::bind("127.0.0.1:0").await.unwrap(),
        );
        let nodes = [&first, &second].map(|listener| listener.local_addr().unwrap().to_string());
        let done = "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}";
        let refused = "HTTP/1.1 409 Conflict\r\ncontent-length: 21\r\n\r\n{\"code\":\"below_zero\"}";
        let both = [tokio::spawn(serve(first, vec![done, refused])), tokio::spawn(serve(second, vec![done]))];
        let mut wire = RawConnection::new(nodes.to_vec().into());
        assert_eq!(wire.get("/x").await, Ok(()));
        assert_eq!(wire.post("/x", "{}").await, Err("below_zero".to_owned()));
        assert!(wire.get("/x").await.unwrap_err().starts_with("connection: "));
        assert_eq!(wire.post("/x", "{}").await, Ok(()));
        for server in both {
            server.await.unwrap();
        }
    }
}
