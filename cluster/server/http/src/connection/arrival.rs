//! Detects requests that may have waited in a socket buffer before this process read them.
//!
//! A timeout is relative to the moment a request is read. If the process was paused, that can be long after the client gave up
//! and retried elsewhere, and applying the old copy would contradict the response to the retry. The listener marks such a request
//! with [`Delayed`], and the write paths deduct the delay from its deadline.

use std::io;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use axum::http::Extensions;
use holdfast_api::{ErrorCode, Problem};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep};

use crate::connection::fair_share::FairShare;
use crate::limits::{PAUSE_HEARTBEAT, PAUSE_THRESHOLD};

/// A request extension: the request may have arrived up to this long before it was read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Delayed(Duration);

impl Delayed {
    /// The delay assigned to a request whose client closed the connection before the request was read. It exceeds every timeout,
    /// because that client has certainly stopped waiting.
    const ABANDONED: Self = Self(Duration::MAX);

    /// Returns `timeout` minus the time that the request may have waited unread, as recorded in its `extensions`.
    ///
    /// # Errors
    /// Returns a retryable error if no time is left. The request must then not be applied.
    pub fn remaining(extensions: &Extensions, timeout: Duration) -> Result<Duration, Problem> {
        match extensions.get::<Self>() {
            Some(&Self(delay)) if delay >= timeout => Err(Problem::new(
                ErrorCode::Overloaded,
                "the request was not applied: its deadline may have passed before this process could read it; retry it",
            )),
            Some(&Self(delay)) => Ok(timeout - delay),
            None => Ok(timeout),
        }
    }
}

/// Notices when the runtime has not run for a while: after `SIGSTOP`, a suspended virtual machine, or swapping.
#[derive(Clone)]
pub(crate) struct PauseDetector(Arc<Mutex<Heartbeats>>);

struct Heartbeats {
    last: Instant,
    /// The lengths of the process pauses detected at the last two heartbeat ticks, or zero where there was none. Two are enough: by
    /// two ticks after a pause, every socket that became readable during it has been polled.
    pauses: [Duration; 2],
}

fn pause_since(heartbeat: Instant) -> Duration {
    Some(heartbeat.elapsed()).filter(|gap| *gap >= PAUSE_THRESHOLD).unwrap_or_default()
}

impl PauseDetector {
    /// Creates a detector and spawns its periodic heartbeat task, which ends when the last clone of the detector is dropped.
    /// The task queues with the connections in `share`, so that their wait counts as a pause too.
    pub(crate) fn start(share: &Arc<FairShare>) -> Self {
        let heartbeats =
            Arc::new(Mutex::new(Heartbeats { last: Instant::now(), pauses: Default::default() }));
        share.spawn(beat(Arc::downgrade(&heartbeats)));
        Self(heartbeats)
    }

    /// Returns how long a request that is read now may have been waiting. `peer_closed` says whether its client has disconnected.
    pub(crate) fn delay(&self, peer_closed: &AtomicBool) -> Option<Delayed> {
        if peer_closed.load(Ordering::Relaxed) {
            return Some(Delayed::ABANDONED);
        }
        let heartbeats = self.0.lock();
        // After a pause a request can be read before the heartbeat task runs.
        let delay = pause_since(heartbeats.last) + heartbeats.pauses[0] + heartbeats.pauses[1];
        (!delay.is_zero()).then_some(Delayed(delay))
    }
}

async fn beat(heartbeats: Weak<Mutex<Heartbeats>>) {
    loop {
        sleep(PAUSE_HEARTBEAT).await;
        let Some(heartbeats) = heartbeats.upgrade() else { return };
        let mut heartbeats = heartbeats.lock();
        heartbeats.pauses = [pause_since(heartbeats.last), heartbeats.pauses[0]];
        heartbeats.last = Instant::now();
    }
}

/// A connection that notices when the peer's FIN or RST is already queued behind the data being read. It uses the readiness that
/// the runtime has cached, so a read costs no extra system call.
pub(crate) struct CloseAware {
    stream: TcpStream,
    peer_closed: Arc<AtomicBool>,
}

impl CloseAware {
    /// Wraps `stream`, and returns the flag that is set once the peer has closed it.
    ///
    /// # Errors
    /// When the socket cannot be registered with the runtime.
    pub(crate) fn new(stream: TcpStream) -> io::Result<(Self, Arc<AtomicBool>)> {
        // tokio assumes that an accepted socket is readable without asking the kernel, which would hide a close. Registering it
        // again makes the first read wait for real readiness.
        let stream = TcpStream::from_std(stream.into_std()?)?;
        let peer_closed = Arc::new(AtomicBool::new(false));
        Ok((Self { stream, peer_closed: peer_closed.clone() }, peer_closed))
    }

    /// Waits until there is something to read, and returns whether the peer is still connected.
    pub(crate) async fn is_open_when_readable(&self) -> bool {
        self.stream.ready(Interest::READABLE).await.is_ok_and(|readiness| !readiness.is_read_closed())
    }
}

impl AsyncRead for CloseAware {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        ready!(self.stream.poll_read_ready(cx))?;
        if let Poll::Ready(Ok(readiness)) = pin!(self.stream.ready(Interest::READABLE)).poll(cx)
            && readiness.is_read_closed()
        {
            self.peer_closed.store(true, Ordering::Relaxed);
        }
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl AsyncWrite for CloseAware {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;
    use tokio::time::advance;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_process_pause_counts_as_request_delay_until_the_sockets_have_been_polled() {
        let (detector, open) = (PauseDetector::start(&Arc::default()), AtomicBool::new(false));
        sleep(Duration::from_secs(10)).await;
        assert_eq!(detector.delay(&open), None, "an idle process is not paused");

        let pause = Duration::from_secs(3);
        advance(pause).await;
        assert!(detector.delay(&open).is_some_and(|delay| delay.0 >= pause));
        sleep(PAUSE_HEARTBEAT * 3 / 2).await;
        assert!(detector.delay(&open).is_some_and(|delay| delay.0 >= pause));
        sleep(PAUSE_HEARTBEAT * 2).await;
        assert_eq!(detector.delay(&open), None);
    }

    #[test]
    fn a_delay_is_deducted_from_the_timeout() {
        let (mut extensions, second) = (Extensions::new(), Duration::from_secs(1));
        assert_eq!(Delayed::remaining(&extensions, second), Ok(second));
        extensions.insert(Delayed(second));
        assert_eq!(Delayed::remaining(&extensions, 5 * second), Ok(4 * second));
        assert!(Delayed::remaining(&extensions, second).unwrap_err().retryable);
    }

    #[tokio::test]
    async fn a_peer_close_is_detected_when_the_data_before_it_is_read() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        for closes in [false, true] {
            let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
            client.write_all(b"request").await.unwrap();
            if closes {
                client.shutdown().await.unwrap();
            }
            let (mut stream, peer_closed) = CloseAware::new(listener.accept().await.unwrap().0).unwrap();
            stream.read_exact(&mut [0; 7]).await.unwrap();
            assert_eq!(peer_closed.load(Ordering::Relaxed), closes);
        }
    }
}
