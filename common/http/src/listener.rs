//! Accepts connections up to the connection limit and spawns a task for each. Every server's `run` function calls
//! [`listen`] and [`serve`].

use std::convert::Infallible;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::extract::Request;
use axum::response::Response;
use holdfast_api::IDLE_LIMIT;
use holdfast_tls::Tls;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::time::{sleep, timeout};
use tower::{Service, ServiceExt};

use crate::arrival::{CloseAware, PauseDetector};
use crate::connection::serve_connection;
use crate::limits::{ACCEPT_RETRY_DELAY, ANSWERS_BYTES, LISTEN_BACKLOG, Limits};
use crate::load_shedder::LoadShedder;
use crate::memory_budget::MemoryBudget;
use crate::response_budget::charge_response;
use crate::write_timeout::WriteTimeout;

/// Listens for clients.
///
/// # Errors
/// When the address cannot be listened on, in words.
///
/// # Panics
/// Outside a runtime of tokio.
pub fn listen(address: SocketAddr) -> Result<TcpListener, String> {
    listen_on(address).map_err(|error| format!("cannot listen for clients on {address}: {error}"))
}

fn listen_on(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    // A program that is started again need not wait for the connections of the last one to be forgotten.
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(LISTEN_BACKLOG)
}

/// Serves clients until `stop` resolves, and then until what is under way is answered; over TLS where `tls` is given.
pub async fn serve<S>(
    listener: TcpListener,
    tls: Option<Tls>,
    service: S,
    limits: Limits,
    stop: impl Future<Output = ()>,
) where
    S: Service<Request, Response = Response, Error = Infallible, Future: Send> + Clone + Send + 'static,
{
    let answers = MemoryBudget::new(ANSWERS_BYTES);
    let slots = Arc::new(Semaphore::new(limits.connections));
    let mut load_shedder = LoadShedder::new(limits.connections);
    let (stop_all, stops) = watch::channel(false);
    let pauses = PauseDetector::start();
    tokio::pin!(stop);
    loop {
        let stream = tokio::select! {
            () = &mut stop => break,
            stream = accept(&listener) => stream,
        };
        let Ok(permit) = slots.clone().try_acquire_owned() else {
            load_shedder.reject(stream, tls.is_some());
            continue;
        };
        // A delayed answer is slow, not wrong.
        let _ = stream.set_nodelay(true);
        let (stream, peer_closed) = match CloseAware::new(stream) {
            Ok(watched) => watched,
            Err(error) => {
                tracing::warn!(%error, "a client's connection could not be accepted");
                continue;
            }
        };
        let stream = WriteTimeout::new(stream, limits.stall);
        let (service, answers, stops) = (service.clone(), answers.clone(), stops.clone());
        let pauses = pauses.clone();
        let answer = move |mut request: Request| {
            let is_read_only = request.method().is_safe();
            if !is_read_only && let Some(delay) = pauses.delay(&peer_closed) {
                request.extensions_mut().insert(delay);
            }
            let (answers, service) = (answers.clone(), service.clone());
            async move {
                let Ok(response) = service.oneshot(request).await;
                charge_response(&answers, is_read_only, response)
            }
        };
        let Some(tls) = tls.clone() else {
            tokio::spawn(async move {
                serve_connection(stream, stops, answer).await;
                drop(permit);
            });
            continue;
        };
        tokio::spawn(async move {
            // Whoever does not agree on a secure connection in time has none.
            if let Ok(Ok(stream)) = timeout(IDLE_LIMIT, tls.accept(stream)).await {
                serve_connection(stream, stops, answer).await;
            }
            drop(permit);
        });
    }
    drop((listener, stops));
    // Nobody hears it where no connection is left.
    let _ = stop_all.send(true);
    stop_all.closed().await;
}

/// The next connection. Where none can be had, those that are open are given time to end.
async fn accept(listener: &TcpListener) -> TcpStream {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => return stream,
            // It was there, and is gone again.
            Err(error) if is_connection_error(&error) => {}
            Err(error) => {
                tracing::warn!(%error, "a client's connection could not be accepted");
                sleep(ACCEPT_RETRY_DELAY).await;
            }
        }
    }
}

fn is_connection_error(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}
