//! Reservations at fixed times, whatever becomes of those before them: what clients see while something goes on in the
//! cluster, told by when each was to start. Requests go straight onto connections, so that they cost little.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::JoinSet;
use tokio::time::sleep_until;

use crate::endpoint::{Connection, Endpoint};
use crate::failure::{During, Result, fail};
use crate::holdfast::{Holdfast, path_of};

/// Connections: more than are ever busy, so that none waits for another.
const CONNECTIONS: usize = 256;
/// So many of a thousand reservations may fail: a failed one costs less than one that is carried out.
const FAILED_PERMILLE: u64 = 1;
/// An answer is far shorter.
const MAX_ANSWER_BYTES: usize = 64 << 10;

/// A load that goes on until it is told to end.
pub struct OpenLoop {
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
    /// Nothing is copied while it grows. Lists of the connections would all double at one moment, and stop the load for 20 ms and more.
    answered: mpsc::Receiver<Answered>,
}

struct Shared {
    endpoint: Endpoint,
    rows: u64,
    started: Instant,
    gap: Duration,
    next: AtomicU64,
    failed: AtomicU64,
    has_ended: AtomicBool,
}

/// When a reservation was to start, and how long after that it was acknowledged.
#[derive(Debug, Clone, Copy)]
struct Answered {
    due: Instant,
    latency: Duration,
}

/// All that was acknowledged.
#[derive(Debug)]
pub struct Timeline(Vec<Answered>);

impl OpenLoop {
    /// Sends so many reservations a second to the leader.
    ///
    /// # Errors
    /// Fails if a connection cannot be opened.
    pub async fn start(holdfast: &Holdfast, rows: u64, per_second: f64) -> Result<Self> {
        let endpoint = holdfast.leader_endpoint()?;
        // Connect before the schedule starts, so that TLS handshakes do not count as latency.
        let streams = try_join_all((0..CONNECTIONS).map(|_| endpoint.connect())).await?;
        let shared = Arc::new(Shared {
            endpoint,
            rows,
            started: Instant::now(),
            gap: Duration::from_secs_f64(1.0 / per_second.max(1.0)),
            next: AtomicU64::new(0),
            failed: AtomicU64::new(0),
            has_ended: AtomicBool::new(false),
        });
        let (mut tasks, (seen, answered)) = (JoinSet::new(), mpsc::channel());
        for stream in streams {
            tasks.spawn(shared.clone().connection(stream, seen.clone()));
        }
        Ok(Self { shared, tasks, answered })
    }

    /// Ends it, and counts what it did.
    ///
    /// # Errors
    /// When too many failed.
    pub async fn end(mut self, holdfast: &mut Holdfast) -> Result<Timeline> {
        self.shared.has_ended.store(true, Ordering::Relaxed);
        while let Some(ended) = self.tasks.join_next().await {
            ended.during("a connection")?;
        }
        let all: Vec<Answered> = self.answered.try_iter().collect();
        let failed = self.shared.failed.load(Ordering::Relaxed);
        holdfast.acknowledged += all.len() as u64;
        holdfast.unanswered += failed;
        if failed * 1000 > all.len() as u64 * FAILED_PERMILLE {
            return fail(format!("{failed} reservations failed, and {} did not", all.len()));
        }
        Ok(Timeline(all))
    }
}

impl Shared {
    async fn connection(self: Arc<Self>, stream: Connection, seen: mpsc::Sender<Answered>) {
        let mut stream = Some(stream);
        loop {
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            let due = self.started + self.gap.mul_f64(number as f64);
            sleep_until(due.into()).await;
            if self.has_ended.load(Ordering::Relaxed) {
                return;
            }
            if self.reserve(&mut stream).await.is_ok() {
                // Nobody wants it when the run was broken off.
                let _ = seen.send(Answered { due, latency: due.elapsed() });
            } else {
                stream = None;
                self.failed.fetch_add(1, Ordering::Relaxed);
            }
        }
    }

    async fn reserve(&self, stream: &mut Option<Connection>) -> Result<()> {
        let stream = match stream {
            Some(stream) => stream,
            none => none.insert(self.endpoint.connect().await?),
        };
        let (headers, row, body) =
            (self.endpoint.headers(), path_of(fastrand::u64(0..self.rows)), r#"{"qty":1,"ttlSeconds":3600}"#);
        let request = format!(
            "POST {row}/reserve HTTP/1.1\r\n{headers}\
             content-type: application/json\r\ncontent-length: {}\r\n\r\n{body}",
            body.len()
        );
        stream.write_all(request.as_bytes()).await.during("a request")?;
        stream.flush().await.during("a request")?;
        let mut answer = Vec::with_capacity(1024);
        while !is_whole(&answer)? {
            if stream.read_buf(&mut answer).await.during("an answer")? == 0 || answer.len() > MAX_ANSWER_BYTES
            {
                return fail("an answer without an end");
            }
        }
        if answer.starts_with(b"HTTP/1.1 201 ") { Ok(()) } else { fail("refused") }
    }
}

/// Whether an answer has come whole.
fn is_whole(answer: &[u8]) -> Result<bool> {
    let Some(end) = answer.windows(4).position(|window| window == b"\r\n\r\n") else { return Ok(false) };
    let head = String::from_utf8_lossy(&answer[..end]).to_lowercase();
    let length =
        head.lines().find_map(|line| line.strip_prefix("content-length:")?.trim().parse::<usize>().ok());
    Ok(answer.len() >= end + 4 + length.during("the length of an answer")?)
}

impl Timeline {
    /// A quantile of the latencies of what was to start in a span of time, in milliseconds.
    ///
    /// # Errors
    /// When nothing was.
    pub fn millis(&self, from: Instant, to: Instant, quantile: f64) -> Result<f64> {
        let within = self.0.iter().filter(|answered| answered.due >= from && answered.due < to);
        let mut latencies: Vec<Duration> = within.map(|answered| answered.latency).collect();
        latencies.sort_unstable();
        let place = (latencies.len() as f64 * quantile).ceil() as usize;
        let latency = latencies.get(place.saturating_sub(1)).during("a reservation in that time")?;
        Ok(latency.as_secs_f64() * 1000.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quantile_is_of_what_was_to_start_in_that_time() {
        let start = Instant::now();
        let at = |millis| start + Duration::from_millis(millis);
        let answered = |due, latency| Answered { due: at(due), latency: Duration::from_millis(latency) };
        let mut all: Vec<Answered> = (0..100).map(|number| answered(number, number + 1)).collect();
        all.push(answered(1000, 5000));
        let timeline = Timeline(all);
        assert_eq!(timeline.millis(at(0), at(100), 0.99).unwrap(), 99.0);
        assert_eq!(timeline.millis(at(0), at(100), 0.5).unwrap(), 50.0);
        assert_eq!(timeline.millis(at(100), at(2000), 0.99).unwrap(), 5000.0);
        assert!(timeline.millis(at(100), at(200), 0.99).is_err());
    }

    #[test]
    fn an_answer_is_whole_with_its_body() {
        let text = b"HTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\n{}";
        assert!(is_whole(text).unwrap() && !is_whole(&text[..text.len() - 1]).unwrap());
        assert!(!is_whole(b"HTTP/1.1 201").unwrap());
        assert!(is_whole(b"HTTP/1.1 201 Created\r\n\r\n").is_err());
    }
}
