//! Feed subscribers that parse only the cursors in the stream, to keep their own cost low.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::JoinSet;

use crate::endpoint::{Connection, Endpoint};
use crate::failure::{During, Result, fail};

/// The size of each subscriber's read buffer.
const BUFFER_BYTES: usize = 256 << 10;
/// An upper bound on the length of a cursor line.
const LINE_BYTES: usize = 128;
/// The expected start of the HTTP response. Without this check, a rejected subscriber would look like an idle one.
const ACCEPTED: &str = "HTTP/1.1 200";

/// Feed subscribers that keep reading until this is dropped.
pub struct Subscribers {
    last: Vec<Arc<AtomicU64>>,
    _tasks: JoinSet<()>,
}

impl Subscribers {
    /// Subscribes `count` clients to `path`. It returns once all are accepted, so that connection setup is not measured.
    ///
    /// # Errors
    /// Fails if one cannot connect or is refused.
    pub async fn start(endpoint: &Endpoint, path: &str, count: usize) -> Result<Self> {
        let (mut streams, mut last, mut tasks) = (Vec::new(), Vec::new(), JoinSet::new());
        let request =
            format!("GET {path} HTTP/1.1\r\n{}accept: text/event-stream\r\n\r\n", endpoint.headers());
        for _ in 0..count {
            let mut stream = endpoint.connect().await?;
            stream.write_all(request.as_bytes()).await.during(path)?;
            stream.flush().await.during(path)?;
            streams.push(stream);
        }
        for mut stream in streams {
            let mut status = [0; ACCEPTED.len()];
            stream.read_exact(&mut status).await.during(path)?;
            if status != ACCEPTED.as_bytes() {
                return fail(format!("{path}: {}", String::from_utf8_lossy(&status)));
            }
            let last_seq = Arc::new(AtomicU64::new(0));
            last.push(last_seq.clone());
            tasks.spawn(read(stream, last_seq));
        }
        Ok(Self { last, _tasks: tasks })
    }

    /// The sequence number that the slowest subscriber has reached.
    pub fn min_seq(&self) -> u64 {
        self.last.iter().map(|last_seq| last_seq.load(Ordering::Relaxed)).min().unwrap_or(0)
    }
}

async fn read(mut stream: Connection, last_seq: Arc<AtomicU64>) {
    let mut buffer = vec![0; BUFFER_BYTES];
    let mut kept = 0;
    while let Ok(read @ 1..) = stream.read(&mut buffer[kept..]).await {
        let end = kept + read;
        if let Some(seq) = last_cursor(&buffer[..end]) {
            last_seq.store(seq, Ordering::Relaxed);
        }
        // Keeps the end of the buffer, so that a line split across two reads is still found.
        kept = end.min(LINE_BYTES);
        buffer.copy_within(end - kept..end, 0);
    }
}

/// The sequence number in the last complete `id:` line.
fn last_cursor(bytes: &[u8]) -> Option<u64> {
    let end = bytes.iter().rposition(|&byte| byte == b'\n')?;
    let whole = &bytes[..end];
    let start = whole.windows(4).rposition(|window| window == b"\nid:")? + 4;
    let line = whole[start..].split(|&byte| byte == b'\n').next()?;
    std::str::from_utf8(line).ok()?.trim().rsplit_once('.')?.1.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn last_cursor_ignores_an_incomplete_line() {
        assert_eq!(last_cursor(b"\nid: ab.7\ndata: {}\n\nid: ab.8\ndata: {}\n\n"), Some(8));
        assert_eq!(last_cursor(b"\nid: ab.7\ndata: {}\n\nid: ab.81"), Some(7));
        assert_eq!(last_cursor(b"data: {}\n"), None);
        assert_eq!(last_cursor(b""), None);
    }
}
