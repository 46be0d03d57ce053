//! A raw TCP client, for tests that send malformed requests or leave responses unread.

use std::io;
use std::net::SocketAddr;

use holdfast_kit::WAIT_LIMIT;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;

/// The size of the socket's receive buffer. It is small, so that the server soon meets backpressure from a client that does not read.
const RECEIVE_BYTES: u32 = 4 << 10;

/// A raw TCP connection to a server.
pub struct Caller(TcpStream);

impl Caller {
    /// Connects to `host:port`.
    ///
    /// # Panics
    /// If the connection fails or times out.
    pub async fn connect(address: &str) -> Self {
        let address: SocketAddr = address.parse().expect("an address");
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_recv_buffer_size(RECEIVE_BYTES).expect("a small buffer");
        let connecting =
            timeout(WAIT_LIMIT, socket.connect(address)).await.expect("connecting does not time out");
        Self(connecting.expect("a connection"))
    }

    /// Connects and sends `text`.
    pub async fn sending(address: &str, text: impl AsRef<[u8]>) -> Self {
        let mut caller = Self::connect(address).await;
        // The write fails if the server closes the connection at once. The test can still read the server's response.
        let _ = caller.send(text).await;
        caller
    }

    /// Sends bytes.
    ///
    /// # Errors
    /// If the server has closed the connection, or the write blocks for [`WAIT_LIMIT`].
    pub async fn send(&mut self, text: impl AsRef<[u8]>) -> io::Result<()> {
        timeout(WAIT_LIMIT, self.0.write_all(text.as_ref())).await?
    }

    /// Shuts down the sending half of the connection.
    pub async fn end(&mut self) {
        // The connection may be closed already.
        let _ = self.0.shutdown().await;
    }

    /// Reads until the data contains `end`, the connection closes or [`WAIT_LIMIT`] passes. An empty `end` never matches.
    pub async fn receive(&mut self, end: &str) -> String {
        let (mut received, mut chunk) = (Vec::new(), [0; 4096]);
        let reading = async {
            while let Ok(read @ 1..) = self.0.read(&mut chunk).await {
                received.extend_from_slice(&chunk[..read]);
                if !end.is_empty() && String::from_utf8_lossy(&received).contains(end) {
                    break;
                }
            }
        };
        // After a timeout, the test asserts on the data received so far.
        let _ = timeout(WAIT_LIMIT, reading).await;
        String::from_utf8_lossy(&received).into_owned()
    }

    /// Waits until the server closes the connection, and returns the data that it sent.
    ///
    /// # Panics
    /// If the connection is still open after [`WAIT_LIMIT`].
    pub async fn closed(mut self) -> String {
        let mut received = Vec::new();
        let reading = timeout(WAIT_LIMIT, self.0.read_to_end(&mut received)).await;
        // A TCP reset also counts as closed.
        let _ = reading.expect("the connection is closed");
        String::from_utf8_lossy(&received).into_owned()
    }
}
