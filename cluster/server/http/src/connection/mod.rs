//! Serves one connection for the listener.
//!
//! Nearly all requests are simple and arrive in one read. They are served through `http1_fast_path`, which costs less than
//! hyper. At the first request or response that the fast path does not support, hyper takes over for the rest of the
//! connection. A client cannot tell which of the two responded. With the fast path turned off, hyper serves the whole connection.

pub mod arrival;
pub mod fair_share;
pub mod handshake_queue;
pub mod http1_fast_path;
pub mod tls_handshake;
pub mod write_timeout;

use std::cell::Cell;
use std::convert::Infallible;
use std::future::poll_fn;
use std::io::{self, Cursor};
use std::mem::MaybeUninit;
use std::pin::{Pin, pin};
use std::task::ready;

use axum::body::{Body, Bytes};
use axum::extract::Request;
use axum::response::Response;
use holdfast_api::IDLE_LIMIT;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadBuf, join, split};
use tokio::select;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::limits::{MAX_HEAD_BYTES, PIECE_BYTES};

/// Serves requests until the connection ends. Once `stop` is true, the request in flight is the last.
pub async fn serve_connection<S, F>(
    mut stream: S,
    stop: watch::Receiver<bool>,
    use_fast_path: bool,
    answer: impl Fn(Request) -> F + Clone + Send,
) where
    S: AsyncRead + AsyncWrite + Send + Unpin,
    F: Future<Output = Response> + Send,
{
    let handover = if use_fast_path {
        serve_fast_path(&mut stream, &stop, answer.clone()).await
    } else {
        Ok(Some(Handover { came: Bytes::new(), made: None }))
    };
    // Connection errors come from the client's side and are not logged.
    if let Ok(Some(handover)) = handover {
        // The future is boxed because it is large and most connections never need it.
        let _ = Box::pin(serve_with_hyper(stream, stop, answer, handover)).await;
    }
}

/// The connection state that the HTTP/1 fast path passes to hyper when hyper takes over the connection.
struct Handover {
    /// The bytes received, starting at the first request whose response has not been sent.
    came: Bytes,
    /// The response to the first request in `came`, if the fast path already ran its handler but could not send the response.
    made: Option<Response>,
}

/// Serves requests until a request or response needs hyper. Returns `None` if the connection ended without a handover.
async fn serve_fast_path<S, F>(
    stream: &mut S,
    stop: &watch::Receiver<bool>,
    answer: impl Fn(Request) -> F,
) -> io::Result<Option<Handover>>
where
    S: AsyncRead + AsyncWrite + Unpin,
    F: Future<Output = Response>,
{
    let mut stops = pin!(stops(stop.clone()));
    let mut idle = pin!(sleep(IDLE_LIMIT));
    let mut came = Bytes::new();
    loop {
        if came.is_empty() {
            idle.as_mut().reset(Instant::now() + IDLE_LIMIT);
            came = select! {
                biased;
                came = receive(stream) => came?,
                () = &mut stops => Bytes::new(),
                () = &mut idle => Bytes::new(),
            };
        }
        if came.is_empty() {
            return stream.shutdown().await.map(|()| None);
        }
        let Some((request, length)) = http1_fast_path::request(&came) else {
            return Ok(Some(Handover { came, made: None }));
        };
        let mut next = came.slice(length..);
        let answering = pin!(answer(request));
        let Some(response) = unless_disconnected(stream, &mut next, answering).await? else {
            return Ok(None);
        };
        if !http1_fast_path::is_plain(&response) {
            let came = [&came[..length], &next].concat().into();
            return Ok(Some(Handover { came, made: Some(response) }));
        }
        let is_last = *stop.borrow();
        let bytes = http1_fast_path::serialize(response, is_last).await.map_err(io::Error::other)?;
        stream.write_all(&bytes).await?;
        stream.flush().await?;
        if is_last {
            return stream.shutdown().await.map(|()| None);
        }
        came = next;
    }
}

/// Resolves when the server starts to shut down.
async fn stops(mut stop: watch::Receiver<bool>) {
    let _ = stop.wait_for(|stops| *stops).await;
}

/// Reads the available bytes. An empty result means end of stream. It is cancel safe.
async fn receive(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Bytes> {
    poll_fn(|cx| {
        // The buffer is on the stack, so that an idle connection holds no read buffer.
        let mut piece = [MaybeUninit::uninit(); PIECE_BYTES];
        let mut piece = ReadBuf::uninit(&mut piece);
        ready!(Pin::new(&mut *stream).poll_read(cx, &mut piece))?;
        Ok(Bytes::copy_from_slice(piece.filled())).into()
    })
    .await
}

/// Waits for the handler's response, or returns `None` if the client disconnects first. Bytes of pipelined requests that arrive
/// meanwhile are stored in `next`.
async fn unless_disconnected<T>(
    stream: &mut (impl AsyncRead + Unpin),
    next: &mut Bytes,
    mut answering: Pin<&mut impl Future<Output = T>>,
) -> io::Result<Option<T>> {
    loop {
        select! {
            biased;
            answer = &mut answering => return Ok(Some(answer)),
            more = receive(stream), if next.is_empty() => *next = more?,
        }
        if next.is_empty() {
            return Ok(None);
        }
    }
}

/// Serves the rest of the connection with hyper, starting from `handover`.
async fn serve_with_hyper<S, F>(
    stream: S,
    stop: watch::Receiver<bool>,
    answer: impl Fn(Request) -> F,
    handover: Handover,
) -> hyper::Result<()>
where
    S: AsyncRead + AsyncWrite,
    F: Future<Output = Response>,
{
    let made = Cell::new(handover.made);
    let service = service_fn(move |request: hyper::Request<Incoming>| {
        // Futures are lazy, so the handler does not run again if the response already exists.
        let (made, answering) = (made.take(), answer(request.map(Body::new)));
        async move {
            Ok::<_, Infallible>(match made {
                Some(response) => response,
                None => answering.await,
            })
        }
    });
    let (reader, writer) = split(stream);
    let stream = join(Cursor::new(handover.came).chain(reader), writer);
    let mut protocol = http1::Builder::new();
    protocol.timer(TokioTimer::new()).header_read_timeout(IDLE_LIMIT).max_buf_size(MAX_HEAD_BYTES);
    protocol.keep_alive(!*stop.borrow());
    let mut connection = pin!(protocol.serve_connection(TokioIo::new(stream), service));
    select! {
        // hyper must read the handed-over bytes before it is told to shut down.
        biased;
        ended = &mut connection => return ended,
        () = stops(stop) => {}
    }
    connection.as_mut().graceful_shutdown();
    connection.await
}

#[cfg(test)]
mod tests {
    use tokio::io::duplex;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_idle_timeout_counts_from_the_last_response() {
        let (mut client, stream) = duplex(1024);
        let (_stop, stops) = watch::channel(false);
        let response = |_| async { Response::new(Body::from("served")) };
        let serving = tokio::spawn(serve_connection(stream, stops, true, response));
        let started = Instant::now();
        sleep(IDLE_LIMIT / 2).await;
        client.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
        let mut responses = String::new();
        client.read_to_string(&mut responses).await.unwrap();
        assert!(responses.ends_with("served"), "{responses}");
        let closed = started.elapsed();
        assert!((IDLE_LIMIT * 3 / 2..IDLE_LIMIT * 2).contains(&closed), "{closed:?}");
        serving.await.unwrap();
    }
}
