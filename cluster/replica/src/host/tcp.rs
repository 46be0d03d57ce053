//! The production peer network: length-prefixed frames over TCP, with separate connections per peer and channel. `TcpNetwork` is
//! the client, and `serve` is the server that a replica runs. Log entries are pipelined; the other connections carry one request
//! at a time.
//!
//! A connection starts with a preamble, so that a client of any other protocol is rejected on its first bytes. Frames are read
//! in steps, so that a false length causes no large allocation. If certificates are configured, everything runs over mutual
//! TLS, and each end must first present a certificate from the cluster's certificate authority.

mod control_pool;
mod dialer;

use std::collections::BTreeMap;
use std::future::Future;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Buf, Bytes, BytesMut};
use futures_util::FutureExt;
use futures_util::stream::{StreamExt, unfold};
use holdfast_tls::{ClientConfig, Tls};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio::sync::oneshot::{self, error::TryRecvError};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::{JoinHandle, unconstrained};
use tokio::time::{Instant, timeout};

use self::control_pool::ControlPool;
use self::dialer::{Connection, Dialer};
use crate::host::network::{Channel, MAX_INFLIGHT_APPENDS, Network};

/// The first bytes of a connection: the protocol's name and version. The channel number follows.
const PREAMBLE: &[u8; 9] = b"HOLDFAST\x01";

/// The maximum size of a frame in bytes. It fits the largest encoded batch with a margin.
pub const MAX_FRAME_BYTES: usize = 256 << 20;

/// A frame is read and allocated in steps of this many bytes.
const READ_STEP_BYTES: usize = 1 << 20;

/// The size of a connection's read buffer in bytes, enough for an entry of a few hundred commands.
const SHORT_FRAME_BYTES: usize = 16 << 10;

/// How long a new inbound connection may take to send its protocol preamble. The wait for its first request has the same timeout,
/// because a peer connects only when it has a request to send.
const PREAMBLE_TIMEOUT: Duration = Duration::from_secs(5);

/// The timeout for reading each `READ_STEP_BYTES` of a frame, once the frame's length has arrived.
const STEP_TIMEOUT: Duration = Duration::from_secs(30);

/// The most concurrent inbound connections. Each peer needs up to eight, and sometimes another that is about to close.
pub const MAX_CONNECTIONS: usize = 128;

/// How long an inbound connection beyond `MAX_CONNECTIONS` waits for another one to close. The wait absorbs a burst at start-up:
/// peers keep reconnecting while a member starts, and all of the connections that they abandoned are then accepted at once.
const SLOT_TIMEOUT: Duration = Duration::from_millis(100);

/// The minimum interval between warnings about failed TLS handshakes, which peers retry continuously.
const TLS_WARNING_INTERVAL: Duration = Duration::from_secs(10);

/// The memory budget that all inbound connections share for large requests, in units of `READ_STEP_BYTES`. It fits two frames of
/// the maximum size. Small requests are exempt: each connection may buffer one unit outside the budget. A request holds its share
/// until its response is written, and fails if it waits too long for the budget.
const SHARED_STEPS: usize = 2 * MAX_FRAME_BYTES / READ_STEP_BYTES;

/// The one connection to a peer for log entries or bulk data.
#[derive(Default)]
struct ConnectionSlot {
    open: Option<PeerConnection>,
    /// A connection attempt, kept here so that the next call can take it over from one that timed out.
    dialing: Option<JoinHandle<io::Result<Connection>>>,
}

type SharedSlot = Arc<tokio::sync::Mutex<ConnectionSlot>>;

/// One value for each peer address and channel.
type ByChannel<T> = Arc<Mutex<BTreeMap<(String, Channel), T>>>;

type Reader = Box<dyn AsyncRead + Send + Unpin>;
type Writer = Box<dyn AsyncWrite + Send + Unpin>;

/// An outbound connection. Responses arrive in request order, so each call passes the read half on to the next call.
struct PeerConnection {
    writer: Writer,
    /// Yields the socket's read half once the most recent RPC has read its response. If that RPC was cancelled, the read half is
    /// dropped and the connection is unusable.
    reader: oneshot::Receiver<Reader>,
    /// The TLS configuration used to connect. When the certificates change, the connection is replaced.
    secure: Option<Arc<ClientConfig>>,
}

impl PeerConnection {
    fn new(Connection { reader, writer, secure }: Connection) -> Self {
        Self { writer, reader: ready_reader(reader), secure }
    }

    /// Returns whether the connection is still usable. A cancelled or failed call makes it unusable.
    fn is_intact(&mut self) -> bool {
        match self.reader.try_recv() {
            Ok(reader) => {
                self.reader = ready_reader(reader);
                true
            }
            Err(error) => error == TryRecvError::Empty,
        }
    }
}

/// Buffers a reader, so that a short frame takes one system call. Without a buffer it takes three: one for the length, one for
/// the body, and one to learn that nothing follows.
fn buffered<R: AsyncRead>(reader: R) -> BufReader<R> {
    BufReader::with_capacity(SHORT_FRAME_BYTES, reader)
}

fn ready_reader(reader: Reader) -> oneshot::Receiver<Reader> {
    let (sender, receiver) = oneshot::channel();
    let _ = sender.send(reader);
    receiver
}

/// Maps a member's advertised address to the address to dial instead, for when a proxy or NAT lies in between.
pub type AddressOverrides = BTreeMap<String, String>;

/// The `Network` that sends RPCs to peers over TCP.
#[derive(Clone)]
pub struct TcpNetwork {
    dialer: Arc<Dialer>,
    connections: ByChannel<SharedSlot>,
    control_pools: ByChannel<Arc<ControlPool>>,
}

/// Logs failed TLS handshakes, with a rate limit.
#[derive(Default)]
struct TlsFailureLog(Mutex<Option<Instant>>);

impl TlsFailureLog {
    fn warn(&self, from: &dyn std::fmt::Display, error: &io::Error) {
        let mut told = self.0.lock();
        if told.is_none_or(|told| told.elapsed() >= TLS_WARNING_INTERVAL) {
            tracing::warn!(with = %from, %error, "no secure connection with a peer");
            *told = Some(Instant::now());
        }
    }
}

impl TcpNetwork {
    /// Creates a network that connects on demand, using TLS if `tls` is given.
    pub fn new(address_overrides: AddressOverrides, tls: Option<Tls>) -> Self {
        let dialer = Arc::new(Dialer::new(address_overrides, tls));
        Self { dialer, connections: Arc::default(), control_pools: Arc::default() }
    }

    fn control_pool(&self, address: &str, channel: Channel) -> Arc<ControlPool> {
        let new = || Arc::new(ControlPool::new(self.dialer.clone(), address.to_owned()));
        self.control_pools.lock().entry((address.to_owned(), channel)).or_insert_with(new).clone()
    }

    /// Takes the slot's connection if it is intact and uses the current certificates, and otherwise waits for a new one.
    async fn take_connection(
        &self,
        slot: &mut ConnectionSlot,
        address: &str,
        channel: Channel,
    ) -> io::Result<PeerConnection> {
        if let Some(mut open) = slot.open.take()
            && self.dialer.is_current(open.secure.as_ref())
            && open.is_intact()
        {
            return Ok(open);
        }
        let dialing = slot.dialing.get_or_insert_with(|| {
            let (dialer, address) = (self.dialer.clone(), address.to_owned());
            tokio::spawn(async move { dialer.dial(&address, channel).await })
        });
        let dialled = dialing.await;
        slot.dialing = None;
        dialled?.map(PeerConnection::new)
    }

    /// Sends a request on a channel that has a single connection, and waits for the response.
    async fn exchange(&self, address: &str, channel: Channel, request: Bytes) -> io::Result<Bytes> {
        let slot = self.connections.lock().entry((address.to_owned(), channel)).or_default().clone();
        let mut slot = slot.lock().await;
        // The connection is out of its slot while writing, so that cancelling this call mid-frame closes it.
        let mut connection = self.take_connection(&mut slot, address, channel).await?;
        write_frame(&mut connection.writer, &request).await?;
        let (done, next) = oneshot::channel();
        let turn = std::mem::replace(&mut connection.reader, next);
        // Entries are pipelined, so release the connection now. For bulk data, hold it until the response arrives, so that
        // cancelling the call closes it: the peer may be sending a long response.
        let exclusive = if channel == Channel::Entries {
            slot.open = Some(connection);
            drop(slot);
            None
        } else {
            Some((slot, connection))
        };
        let mut reader = turn.await.map_err(|_| io::ErrorKind::ConnectionAborted)?;
        let (response, _) = read_frame(&mut reader, None).await?.ok_or(io::ErrorKind::UnexpectedEof)?;
        let _ = done.send(reader);
        if let Some((mut slot, connection)) = exclusive {
            slot.open = Some(connection);
        }
        Ok(response)
    }
}

impl Network for TcpNetwork {
    async fn call(
        &self,
        address: &str,
        channel: Channel,
        request: Bytes,
        time_limit: Duration,
    ) -> io::Result<Bytes> {
        match channel {
            Channel::Control | Channel::Report => {
                timeout(time_limit, self.control_pool(address, channel).call(request, time_limit)).await?
            }
            Channel::Entries | Channel::Bulk => {
                timeout(time_limit, self.exchange(address, channel, request)).await?
            }
        }
    }
}

/// Sends the preamble and the channel number.
async fn write_preamble(stream: &mut (impl AsyncWrite + Unpin), channel: Channel) -> io::Result<()> {
    stream.write_all(PREAMBLE).await?;
    stream.write_all(&[channel as u8]).await?;
    stream.flush().await
}

/// Serves peer requests on `listener` until `shutdown` resolves, using TLS if `tls` is given. Responses on a connection are
/// sent in request order.
pub async fn serve<F, Fut>(
    listener: TcpListener,
    tls: Option<Tls>,
    answer: F,
    shutdown: impl Future<Output = ()>,
) where
    F: Fn(Bytes) -> Fut + Clone + Send + 'static,
    Fut: Future<Output = Bytes> + Send + 'static,
{
    let mut connections = tokio::task::JoinSet::new();
    let budget = Arc::new(Semaphore::new(SHARED_STEPS));
    let tls_failures = Arc::new(TlsFailureLog::default());
    tokio::pin!(shutdown);
    loop {
        tokio::select! {
            () = &mut shutdown => return,
            accepted = listener.accept() => match accepted {
                Ok((stream, from)) => {
                    let is_full = connections.len() >= MAX_CONNECTIONS;
                    if is_full && timeout(SLOT_TIMEOUT, connections.join_next()).await.is_err() {
                        tracing::warn!(%from, limit = MAX_CONNECTIONS, "rejected a connection to the peer port: too many connections");
                        continue;
                    }
                    let (answer, budget, tls) = (answer.clone(), budget.clone(), tls.clone());
                    let tls_failures = tls_failures.clone();
                    connections.spawn(async move {
                        if stream.set_nodelay(true).is_err() {
                            return;
                        }
                        match tls {
                            None => serve_connection(stream, answer, budget).await,
                            Some(tls) => match timeout(PREAMBLE_TIMEOUT, tls.accept(stream)).await {
                                Ok(Ok(stream)) => serve_connection(stream, answer, budget).await,
                                Ok(Err(error)) => tls_failures.warn(&from, &error),
                                Err(_) => {}
                            },
                        }
                    });
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept a connection on the peer port");
                    // The likely cause is running out of file descriptors, so give open connections time to close.
                    tokio::time::sleep(Duration::from_millis(100)).await;
                }
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

async fn serve_connection<S, F, Fut>(mut stream: S, answer: F, budget: Arc<Semaphore>)
where
    S: AsyncRead + AsyncWrite + Unpin,
    F: Fn(Bytes) -> Fut,
    Fut: Future<Output = Bytes>,
{
    let mut preamble = [0; PREAMBLE.len() + 1];
    let greeted = timeout(PREAMBLE_TIMEOUT, stream.read_exact(&mut preamble)).await;
    if !matches!(greeted, Ok(Ok(_))) || !preamble.starts_with(PREAMBLE) {
        return;
    }
    let at_once =
        if preamble.ends_with(&[Channel::Entries as u8]) { MAX_INFLIGHT_APPENDS as usize } else { 1 };
    let (reader, mut writer) = tokio::io::split(stream);
    let mut reader = buffered(reader);
    let Ok(first) = timeout(PREAMBLE_TIMEOUT, read_prefix(&mut reader)).await else { return };
    let requests = unfold((reader, Some(first), budget), move |(mut reader, first, budget)| async move {
        let prefix = match first {
            Some(first) => first,
            None => read_prefix(&mut reader).await,
        };
        let length = prefix.ok()??;
        // Each connection has an allowance of one step, split among its in-flight requests. Larger requests use the shared
        // budget.
        let shared = (length > READ_STEP_BYTES / at_once).then_some(&budget);
        let request = read_rest(&mut reader, length, shared).await.ok()?;
        Some((request, (reader, None, budget)))
    });
    // Requests must start in order, so `unconstrained` stops tokio's cooperative scheduling from deferring one of them.
    let answers =
        requests.map(move |(request, held)| unconstrained(answer(request).map(|answer| (answer, held))));
    let mut answers = pin!(answers.buffered(at_once));
    while let Some((answer, _held)) = answers.next().await {
        if write_frame(&mut writer, &answer).await.is_err() {
            return;
        }
    }
}

async fn write_frame(stream: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    let length = u32::try_from(bytes.len()).ok().filter(|_| bytes.len() <= MAX_FRAME_BYTES);
    let length = length.ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "message too long"))?;
    let length = length.to_le_bytes();
    stream.write_all_buf(&mut Buf::chain(&length[..], bytes)).await?;
    stream.flush().await
}

/// Reads the next frame, with the permits that it took from `budget` if one is given. Returns `None` if the connection closed
/// between frames.
async fn read_frame(
    stream: &mut (impl AsyncRead + Unpin),
    budget: Option<&Arc<Semaphore>>,
) -> io::Result<Option<(Bytes, Vec<OwnedSemaphorePermit>)>> {
    match read_prefix(stream).await? {
        Some(length) => read_rest(stream, length, budget).await.map(Some),
        None => Ok(None),
    }
}

/// Reads the length of the next frame in bytes. Returns `None` if the connection closed before it.
async fn read_prefix(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Option<usize>> {
    let mut prefix = [0; 4];
    match stream.read_exact(&mut prefix).await {
        Ok(_) => {}
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(error) => return Err(error),
    }
    let length = u32::from_le_bytes(prefix) as usize;
    if length > MAX_FRAME_BYTES {
        return Err(io::Error::new(
            io::ErrorKind::InvalidData,
            format!("a frame of {length} bytes exceeds the maximum size"),
        ));
    }
    Ok(Some(length))
}

/// Reads the body of a frame. If `budget` is given, takes one permit from it for every `READ_STEP_BYTES` read.
async fn read_rest(
    stream: &mut (impl AsyncRead + Unpin),
    length: usize,
    budget: Option<&Arc<Semaphore>>,
) -> io::Result<(Bytes, Vec<OwnedSemaphorePermit>)> {
    let (mut frame, mut held) = (BytesMut::new(), Vec::new());
    while frame.len() < length {
        if let Some(budget) = budget {
            let step = timeout(STEP_TIMEOUT, budget.clone().acquire_owned()).await?;
            held.push(step.map_err(io::Error::other)?);
        }
        let end = length.min(frame.len() + READ_STEP_BYTES);
        timeout(STEP_TIMEOUT, read_up_to(stream, &mut frame, end)).await??;
    }
    Ok((frame.freeze(), held))
}

/// Reads until `frame` has `end` bytes.
async fn read_up_to(
    stream: &mut (impl AsyncRead + Unpin),
    frame: &mut BytesMut,
    end: usize,
) -> io::Result<()> {
    while frame.len() < end {
        let left = end - frame.len();
        frame.reserve(left);
        if (&mut *stream).take(left as u64).read_buf(frame).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(())
}
