//! Accepts connections up to the connection limit and spawns a task for each. Every server's `run` function calls
//! [`listen`] and [`serve`].

use std::convert::Infallible;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use holdfast_api::IDLE_LIMIT;
use holdfast_api::routes::AvailabilityRoute;
use holdfast_tls::Tls;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};
use tower::{Service, ServiceExt};

use crate::connection::arrival::{CloseAware, PauseDetector};
use crate::connection::fair_share::FairShare;
use crate::connection::handshake_queue::HandshakeQueue;
use crate::connection::serve_connection;
use crate::connection::tls_handshake::accept_tls;
use crate::connection::write_timeout::WriteTimeout;
use crate::limits::memory_budget::MemoryBudget;
use crate::limits::response_budget::charge_response;
use crate::limits::{ACCEPT_RETRY_DELAY, LISTEN_BACKLOG, Limits, RESPONSES_BYTES};
use crate::load_shedder::LoadShedder;
use crate::sites::{Authentication, Sites, for_sites};

tokio::task_local! {
    // A request extension would cost every request an allocation.
    static CLIENT_ADDRESS: SocketAddr;
}

/// The remote address of the connection that the current task serves.
#[must_use]
pub fn client_address() -> Option<SocketAddr> {
    CLIENT_ADDRESS.try_with(|address| *address).ok()
}

/// Binds a listener for client connections.
///
/// # Errors
/// A message for the operator if the address cannot be bound.
///
/// # Panics
/// If called outside a tokio runtime.
pub fn listen(address: SocketAddr) -> Result<TcpListener, String> {
    listen_on(address).map_err(|error| format!("cannot listen for clients on {address}: {error}"))
}

fn listen_on(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    // Lets a restarted process bind while its old connections are still in `TIME_WAIT`.
    socket.set_reuseaddr(true)?;
    // Accepted connections inherit it. A kernel without the option only notices a slow reader's progress later.
    #[cfg(target_os = "linux")]
    let _ = socket2::SockRef::from(&socket).set_tcp_notsent_lowat(crate::limits::MAX_UNSENT_BYTES);
    socket.bind(address)?;
    socket.listen(LISTEN_BACKLOG)
}

/// Serves clients, over TLS if `tls` is given. Once `stop` resolves, it stops accepting and waits for in-flight requests.
pub async fn serve<S>(
    listener: TcpListener,
    tls: Option<Tls>,
    service: S,
    limits: Limits,
    stop: impl Future<Output = ()>,
) where
    S: Service<Request, Response = Response, Error = Infallible, Future: Send> + Clone + Send + 'static,
{
    let answers = MemoryBudget::new(RESPONSES_BYTES);
    let slots = Arc::new(Semaphore::new(limits.connections));
    let mut load_shedder = LoadShedder::new(limits.connections);
    let (stop_all, stops) = watch::channel(false);
    let share = Arc::new(FairShare::default());
    let pauses = PauseDetector::start(&share);
    let handshakes = Arc::new(HandshakeQueue::new());
    tokio::pin!(stop);
    loop {
        let (stream, client) = tokio::select! {
            () = &mut stop => break,
            accepted = accept(&listener) => accepted,
        };
        let Ok(permit) = slots.clone().try_acquire_owned() else {
            load_shedder.reject(stream, tls.is_some());
            continue;
        };
        // A failure only costs latency, so it is ignored.
        let _ = stream.set_nodelay(true);
        let (stream, peer_closed) = match CloseAware::new(stream) {
            Ok(watched) => watched,
            Err(error) => {
                tracing::warn!(%error, "a client's connection could not be accepted");
                continue;
            }
        };
        let (service, answers, stops) = (service.clone(), answers.clone(), stops.clone());
        let pauses = pauses.clone();
        let answer = move |mut request: Request| {
            let is_read_only =
                request.method().is_safe() || request.uri().path() == AvailabilityRoute::Read.access().path;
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
            let stream = WriteTimeout::new(stream, limits.stall);
            share.spawn(CLIENT_ADDRESS.scope(client, async move {
                serve_connection(stream, stops, limits.http1_fast_path, answer).await;
                drop(permit);
            }));
            continue;
        };
        let (handshakes, accepted_at) = (handshakes.clone(), Instant::now());
        share.spawn(CLIENT_ADDRESS.scope(client, async move {
            let handshake = async {
                handshakes.admit(&stream, accepted_at).await.then_some(())?;
                accept_tls(&tls, WriteTimeout::new(stream, limits.stall)).await.ok()?
            };
            // The connection is dropped if the TLS handshake fails or times out.
            if let Ok(Some(stream)) = timeout(IDLE_LIMIT, handshake).await {
                serve_connection(stream, stops, limits.http1_fast_path, answer).await;
            }
            drop(permit);
        }));
    }
    drop((listener, stops));
    // Sending fails only if no connection is left.
    let _ = stop_all.send(true);
    stop_all.closed().await;
}

/// Runs [`serve`] for a router in a new task. The server is then compiled once, here, instead of in each program.
#[inline(never)]
pub fn spawn_server(
    listener: TcpListener,
    tls: Option<Tls>,
    router: Router,
    sites: Sites,
    authentication: Box<dyn Fn(&Request) -> Authentication + Send + Sync>,
    limits: Limits,
    stop: Pin<Box<dyn Future<Output = ()> + Send>>,
) -> JoinHandle<()> {
    holdfast_task::spawn(serve(listener, tls, for_sites(router, sites, authentication), limits, stop))
}

/// Accepts the next connection. After an error such as running out of descriptors, it pauses so that open connections can end.
async fn accept(listener: &TcpListener) -> (TcpStream, SocketAddr) {
    loop {
        match listener.accept().await {
            Ok(accepted) => return accepted,
            // The client disconnected before it was accepted.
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
