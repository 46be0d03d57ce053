//! A stream wrapper that the listener puts around every connection.
//!
//! A write that makes no progress for too long fails and frees its buffers, so a client that stops reading cannot hold the
//! connection. On shutdown the wrapper drains unread input (a lingering close), so that a response sent before the whole
//! request was read is not lost.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep};

use crate::limits::{LINGER, LINGER_BYTES, LINGER_SILENCE};

/// A stream with a write timeout and a lingering close.
pub struct WriteTimeout<S> {
    stream: S,
    limit: Duration,
    /// The timer that runs while a write is blocked, or while the lingering close waits for input.
    waits: Option<Pin<Box<Sleep>>>,
    /// The deadline for discarding unread input after shutdown (the lingering close). `None` until the stream is shut down.
    ends: Option<Instant>,
    /// How many more bytes of unread input may be discarded after shutdown (during the lingering close).
    unwanted: usize,
}

impl<S> WriteTimeout<S> {
    /// Wraps `stream` so that a write fails after `limit` without progress.
    pub const fn new(stream: S, limit: Duration) -> Self {
        Self { stream, limit, waits: None, ends: None, unwanted: LINGER_BYTES }
    }
}

impl<S: AsyncWrite + Unpin> WriteTimeout<S> {
    fn watch<T>(
        &mut self,
        cx: &mut Context<'_>,
        write: impl FnOnce(Pin<&mut S>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        let written = write(Pin::new(&mut self.stream), cx);
        if written.is_ready() {
            self.waits = None;
            return written;
        }
        let limit = self.limit;
        let waits = self.waits.get_or_insert_with(|| Box::pin(sleep(limit)));
        waits.as_mut().poll(cx).map(|()| Err(io::ErrorKind::TimedOut.into()))
    }
}

impl<S: AsyncRead + Unpin> WriteTimeout<S> {
    /// Discards input until the peer closes or goes silent, or the time or byte limit is reached.
    fn drain(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut piece = [0; 8192];
        while self.unwanted > 0 && self.ends.is_some_and(|ends| Instant::now() < ends) {
            let mut buffer = ReadBuf::new(&mut piece);
            match Pin::new(&mut self.stream).poll_read(cx, &mut buffer) {
                Poll::Ready(Ok(())) if !buffer.filled().is_empty() => {
                    self.unwanted = self.unwanted.saturating_sub(buffer.filled().len());
                    self.waits = None;
                }
                Poll::Ready(_) => return Poll::Ready(Ok(())),
                Poll::Pending => {
                    let waits = self.waits.get_or_insert_with(|| Box::pin(sleep(LINGER_SILENCE)));
                    return waits.as_mut().poll(cx).map(Ok);
                }
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for WriteTimeout<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for WriteTimeout<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.watch(cx, |stream, cx| stream.poll_write(cx, bytes))
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffers: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.watch(cx, |stream, cx| stream.poll_write_vectored(cx, buffers))
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if self.ends.is_none() {
            ready!(Pin::new(&mut self.stream).poll_shutdown(cx))?;
            (self.ends, self.waits) = (Some(Instant::now() + LINGER), None);
        }
        self.drain(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_write_times_out_only_when_the_peer_stops_reading() {
        let (mut reader, stream) = duplex(4);
        let mut writer = WriteTimeout::new(stream, Duration::from_secs(10));
        let slowly = tokio::spawn(async move {
            let mut byte = [0; 4];
            for _ in 0..3 {
                sleep(Duration::from_secs(9)).await;
                reader.read_exact(&mut byte).await.unwrap();
            }
            reader
        });
        writer.write_all(b"0123456789abcdef").await.expect("a slow reader does not cause a timeout");
        let _reader = slowly.await.unwrap();
        let given_up = writer.write_all(b"0").await.unwrap_err();
        assert_eq!(given_up.kind(), io::ErrorKind::TimedOut);
    }

    #[tokio::test(start_paused = true)]
    async fn shutdown_drains_in_flight_input_until_the_peer_is_silent() {
        let (mut other, stream) = duplex(4);
        let mut ending = WriteTimeout::new(stream, Duration::from_secs(10));
        let sending = tokio::spawn(async move {
            other.write_all(&[7; 1000]).await.expect("the input is drained");
            other
        });
        ending.shutdown().await.unwrap();
        let mut other = sending.await.unwrap();
        assert_eq!(other.read(&mut [0]).await.unwrap(), 0, "nothing more is written");
        let (other, stream) = duplex(4);
        let started = Instant::now();
        WriteTimeout::new(stream, Duration::from_secs(10)).shutdown().await.unwrap();
        assert!(
            (LINGER_SILENCE..LINGER).contains(&started.elapsed()),
            "shutdown stops waiting for a silent peer"
        );
        drop(other);
    }

    #[tokio::test(start_paused = true)]
    async fn shutdown_stops_draining_at_the_byte_limit() {
        const BUFFER_BYTES: usize = 1 << 16;
        let (mut other, stream) = duplex(BUFFER_BYTES);
        let sending = tokio::spawn(async move {
            let mut sent = 0;
            while let Ok(some) = other.write(&[7; BUFFER_BYTES]).await {
                sent += some;
            }
            sent
        });
        WriteTimeout::new(stream, Duration::from_secs(10)).shutdown().await.unwrap();
        let sent = sending.await.unwrap();
        assert!((LINGER_BYTES..LINGER_BYTES + 2 * BUFFER_BYTES).contains(&sent), "{sent} bytes");
    }
}
