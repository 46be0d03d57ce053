//! Rejects the connections that the listener accepts beyond its limit. Each gets a 503 response where that is cheap, and is
//! then closed.

use std::sync::Arc;
use std::sync::LazyLock;

use holdfast_api::{ErrorCode, PROBLEM_JSON, Problem};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};

use crate::limits::{MAX_CONCURRENT_REJECTIONS, REJECTION_LOG_INTERVAL, REJECTION_TIMEOUT};

/// The 503 response, which is sent without parsing the request.
static REJECTION: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let problem = Problem::new(ErrorCode::Overloaded, "there are too many connections");
    let body = serde_json::to_string(&problem).unwrap_or_default();
    let head = format!(
        "HTTP/1.1 {} Service Unavailable\r\ncontent-type: {PROBLEM_JSON}\r\ncontent-length: {}\r\nretry-after: 1\r\n\
         connection: close\r\n\r\n",
        problem.status,
        body.len()
    );
    (head + &body).into_bytes()
});

/// Rejects connections beyond the limit and logs how many.
pub struct LoadShedder {
    at_once: Arc<Semaphore>,
    limit: usize,
    count: u64,
    told: Option<Instant>,
}

impl LoadShedder {
    /// Creates a load shedder. `limit` is the connection limit, which is only used in the log.
    pub fn new(limit: usize) -> Self {
        Self { at_once: Arc::new(Semaphore::new(MAX_CONCURRENT_REJECTIONS)), limit, count: 0, told: None }
    }

    /// Rejects a connection. A client that expects TLS could not read the plain-text response, so it is just disconnected.
    pub fn reject(&mut self, stream: TcpStream, expects_tls: bool) {
        self.log_rejection();
        if expects_tls {
            return;
        }
        let Ok(permit) = self.at_once.clone().try_acquire_owned() else { return };
        tokio::spawn(async move {
            // A client that does not read in time misses the response.
            let _ = timeout(REJECTION_TIMEOUT, send_rejection(stream)).await;
            drop(permit);
        });
    }

    fn log_rejection(&mut self) {
        self.count += 1;
        if self.told.is_some_and(|told| told.elapsed() < REJECTION_LOG_INTERVAL) {
            return;
        }
        let (count, limit) = (self.count, self.limit);
        tracing::warn!(count, limit, "connections are turned away: there are as many as are allowed");
        (self.told, self.count) = (Some(Instant::now()), 0);
    }
}

async fn send_rejection(mut stream: TcpStream) -> std::io::Result<()> {
    stream.write_all(&REJECTION).await?;
    stream.shutdown().await?;
    // Drain the request first. Closing with unread input resets the connection, which could discard the response.
    let mut asked = [0; 1024];
    while stream.read(&mut asked).await? > 0 {}
    Ok(())
}
