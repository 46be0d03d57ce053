//! The TCP proxy: it accepts connections, pairs each with a server, and closes them all when it is dropped.

use std::io;
use std::net::SocketAddr;

use socket2::{Domain, Socket, Type};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{JoinHandle, JoinSet};

/// The TCP maximum segment size with small buffers. The kernel sizes the sender's buffer in proportion to it.
const SMALL_SEGMENT_BYTES: u32 = 536;
/// The size of a small receive buffer, which limits the TCP window.
const SMALL_WINDOW_BYTES: usize = 16 << 10;

/// Forwards connections until it is dropped.
pub struct Proxy {
    /// The address at which the proxy listens.
    pub address: String,
    task: JoinHandle<()>,
}

impl Proxy {
    /// Runs `relay` for each connection, with `servers` in turn. An error closes both ends, which tells the client and the server.
    pub(super) fn start<F: Future<Output = io::Result<()>> + Send + 'static>(
        listener: TcpListener,
        servers: Vec<String>,
        relay: impl Fn(TcpStream, String) -> F + Send + 'static,
    ) -> Self {
        let address = listener.local_addr().expect("a bound address").to_string();
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            for server in servers.into_iter().cycle() {
                if let Ok((near, _)) = listener.accept().await {
                    connections.spawn(relay(near, server));
                }
                while connections.try_join_next().is_some() {}
            }
        });
        Self { address, task }
    }

    /// Listens at `address` with small buffers, and forwards to `server`, which need not be running yet. Other loopback connections
    /// buffer megabytes, which hides the backpressure of a real network from a sender.
    pub fn with_small_buffers(address: &str, server: String) -> io::Result<Self> {
        let address: SocketAddr = address.parse().map_err(io::Error::other)?;
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None)?;
        // Accepted connections inherit these options from the listener.
        socket.set_tcp_mss(SMALL_SEGMENT_BYTES)?;
        socket.set_recv_buffer_size(SMALL_WINDOW_BYTES)?;
        socket.set_nonblocking(true)?;
        socket.bind(&address.into())?;
        socket.listen(16)?;
        Ok(Self::start(TcpListener::from_std(socket.into())?, vec![server], |mut near, server| async move {
            let mut far = connect(&near, server).await?;
            copy_bidirectional(&mut near, &mut far).await.map(drop)
        }))
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Opens the server's side of the accepted connection `near`, and disables Nagle's algorithm on both.
pub(super) async fn connect(near: &TcpStream, server: String) -> io::Result<TcpStream> {
    let far = TcpStream::connect(server).await?;
    near.set_nodelay(true)?;
    far.set_nodelay(true)?;
    Ok(far)
}
