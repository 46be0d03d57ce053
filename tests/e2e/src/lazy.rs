//! A stalled consumer of a streaming response, for backpressure tests.

use holdfast_kit::WAIT_LIMIT;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};

/// A streaming client with a small receive buffer. It reads nothing after the status line until [`Self::rest`] is called.
pub struct LazyReader(TcpStream);

impl LazyReader {
    /// Requests a stream and reads only the status line.
    ///
    /// # Panics
    /// If the status is not 200.
    pub async fn open(address: &str, path: &str, accept: &str) -> Self {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_recv_buffer_size(4096).expect("a small buffer");
        let mut stream = socket
            .connect(address.parse().expect("an address"))
            .await
            .expect("the server accepts the connection");
        let request = format!("GET {path} HTTP/1.1\r\nhost: {address}\r\naccept: {accept}\r\n\r\n");
        stream.write_all(request.as_bytes()).await.expect("the request is sent");
        let mut first = [0; 15];
        stream.read_exact(&mut first).await.expect("a status line");
        assert_eq!(&first, b"HTTP/1.1 200 OK");
        Self(stream)
    }

    /// Reads the rest of the response. Also returns whether it ended with the terminating chunk, as opposed to being cut off.
    ///
    /// # Panics
    /// If the response does not end within [`WAIT_LIMIT`].
    pub async fn rest(mut self) -> (String, bool) {
        let mut bytes = Vec::new();
        let reading = async {
            while !bytes.ends_with(b"\r\n0\r\n\r\n") {
                if !matches!(self.0.read_buf(&mut bytes).await, Ok(count) if count > 0) {
                    return false;
                }
            }
            true
        };
        let is_complete = tokio::time::timeout(WAIT_LIMIT, reading).await.expect("the stream ends");
        (String::from_utf8_lossy(&bytes).into_owned(), is_complete)
    }
}
