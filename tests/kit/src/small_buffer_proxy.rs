//! A TCP proxy with small buffers. Loopback connections buffer megabytes, which hides the backpressure of a real network from a
//! sender.

use std::net::SocketAddr;

use socket2::{Domain, Socket, Type};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

/// The TCP maximum segment size. The kernel sizes the sender's buffer in proportion to it.
const SEGMENT_BYTES: u32 = 536;
/// The size of the receive buffer, which limits the TCP window.
const WINDOW_BYTES: usize = 16 << 10;

/// Forwards connections to a server until it is dropped.
pub struct SmallBufferProxy {
    /// The address at which the proxy listens.
    pub address: String,
    task: JoinHandle<()>,
}

impl SmallBufferProxy {
    /// Listens at `address` and forwards to `server`, which need not be running yet.
    ///
    /// # Panics
    /// If `address` cannot be bound.
    #[must_use]
    pub fn new(address: String, server: String) -> Self {
        let listener = listen(&address).expect("a free address");
        let task = tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                // The result is ignored: on any error both connections are dropped, which tells the client and the server.
                tokio::spawn(forward(client, server.clone()));
            }
        });
        Self { address, task }
    }
}

impl Drop for SmallBufferProxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn forward(mut client: TcpStream, server: String) -> std::io::Result<()> {
    let mut upstream = TcpStream::connect(server).await?;
    client.set_nodelay(true)?;
    upstream.set_nodelay(true)?;
    copy_bidirectional(&mut client, &mut upstream).await.map(drop)
}

fn listen(address: &str) -> std::io::Result<TcpListener> {
    let address: SocketAddr = address.parse().map_err(std::io::Error::other)?;
    let socket = Socket::new(Domain::IPV4, Type::STREAM, None)?;
    // Accepted connections inherit these options from the listener.
    socket.set_tcp_mss(SEGMENT_BYTES)?;
    socket.set_recv_buffer_size(WINDOW_BYTES)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    socket.listen(16)?;
    TcpListener::from_std(socket.into())
}
