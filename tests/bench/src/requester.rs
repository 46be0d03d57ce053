//! Single HTTP/1.1 requests on one connection, at less cost than a full client.

use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::endpoint::{Connection, Endpoint};
use crate::failure::{During, Result, fail};

/// An upper bound on the number of headers in a node's response.
const MAX_HEADERS: usize = 32;

/// A connection with the load generators' credentials.
pub struct Requester {
    connection: Connection,
    headers: String,
    response: Vec<u8>,
}

impl Requester {
    pub async fn connect(endpoint: &Endpoint) -> Result<Self> {
        let (connection, headers) = (endpoint.connect().await?, endpoint.headers().to_owned());
        Ok(Self { connection, headers, response: Vec::with_capacity(4096) })
    }

    /// Returns the body of a successful response.
    pub async fn get(&mut self, path: &str) -> Result<&[u8]> {
        let request = format!("GET {path} HTTP/1.1\r\n{}\r\n", self.headers);
        successful(self.exchange(&request).await.during(path)?).during(path)
    }

    /// Posts JSON, and returns the body of a successful response.
    pub async fn post(&mut self, path: &str, body: &str) -> Result<&[u8]> {
        successful(self.post_for_status(path, body).await?).during(path)
    }

    /// Posts JSON, and returns the status and the body of any response.
    pub async fn post_for_status(&mut self, path: &str, body: &str) -> Result<(u16, &[u8])> {
        let request = format!(
            "POST {path} HTTP/1.1\r\n{}content-type: application/json\r\ncontent-length: {}\r\n\r\n{body}",
            self.headers,
            body.len()
        );
        self.exchange(&request).await.during(path)
    }

    async fn exchange(&mut self, request: &str) -> Result<(u16, &[u8])> {
        self.connection.write_all(request.as_bytes()).await.during("the request")?;
        self.connection.flush().await.during("the request")?;
        self.response.clear();
        let (status, body_start) = loop {
            if self.connection.read_buf(&mut self.response).await.during("the response")? == 0 {
                return fail("the node closed the connection");
            }
            if let Some(complete) = parse(&self.response)? {
                break complete;
            }
        };
        Ok((status, &self.response[body_start..]))
    }
}

fn successful((status, body): (u16, &[u8])) -> Result<&[u8]> {
    if (200..300).contains(&status) {
        Ok(body)
    } else {
        fail(format!("{status} {}", String::from_utf8_lossy(body)))
    }
}

/// The status and the offset of the body, once the response is complete.
fn parse(bytes: &[u8]) -> Result<Option<(u16, usize)>> {
    let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
    let mut response = httparse::Response::new(&mut headers);
    let httparse::Status::Complete(body_start) = response.parse(bytes).during("the response")? else {
        return Ok(None);
    };
    let length = response.headers.iter().find(|header| header.name.eq_ignore_ascii_case("content-length"));
    let length = length.and_then(|header| str::from_utf8(header.value).ok()?.parse::<usize>().ok());
    let is_complete = bytes.len() >= body_start + length.during("the response's Content-Length")?;
    Ok(response.code.filter(|_| is_complete).map(|status| (status, body_start)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_response_is_complete_with_its_last_byte() {
        let text = b"HTTP/1.1 409 Conflict\r\nContent-Length: 2\r\n\r\n{}";
        assert_eq!(parse(text).unwrap(), Some((409, text.len() - 2)));
        assert!((1..text.len()).all(|end| parse(&text[..end]).unwrap().is_none()));
        assert!(parse(b"HTTP/1.1 200 OK\r\n\r\n").is_err());
    }
}
