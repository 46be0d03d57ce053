//! Helpers that start a server on a real socket and read its responses.

use std::net::SocketAddr;
use std::time::Duration;

use axum::Router;
use holdfast_http::{Limits, serve};
use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// A generous timeout that only catches hangs. The tests do not measure speed.
pub const TIME_LIMIT: Duration = Duration::from_secs(60);

pub const GET_REQUEST: &[u8] = b"GET / HTTP/1.1\r\nhost: h\r\n\r\n";

/// Serves `router` with the given connection limit until the returned sender is dropped.
pub async fn start(router: Router, connections: usize) -> (SocketAddr, oneshot::Sender<()>, JoinHandle<()>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = oneshot::channel();
    let limits = Limits { connections, ..Limits::default() };
    let serving = tokio::spawn(serve(listener, None, router, limits, async {
        let _ = stopped.await;
    }));
    (address, stop, serving)
}

/// Reads from a connection until the text contains `end` or the connection closes.
pub async fn read_to(stream: &mut TcpStream, end: &str) -> String {
    let (mut text, mut piece) = (String::new(), [0; 4096]);
    let reading = async {
        while !text.contains(end) {
            match stream.read(&mut piece).await {
                // The read fails if the server closed the connection with unread input.
                Ok(0) | Err(_) => break,
                Ok(read) => text.push_str(std::str::from_utf8(&piece[..read]).unwrap()),
            }
        }
    };
    timeout(TIME_LIMIT, reading).await.expect("the server responds");
    text
}
