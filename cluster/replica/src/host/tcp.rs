//! Peers over TCP: length-prefixed frames, one connection for each peer and channel. Entries follow each other on theirs without
//! waiting for answers; on the others there is one call at a time.
//!
//! A connection starts with a preamble, so that whatever else finds the port is turned away with the first bytes
//! that it sends. Frames are read in steps, so that a false length allocates nothing. Where there are certificates, all of
//! that goes over TLS, and each end must show one of the members' authority before anything is said.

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
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot::{self, error::TryRecvError};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::unconstrained;
use tokio::time::{Instant, timeout};

use crate::host::network::{Channel, ENTRIES_AT_ONCE, Network};

/// What a connection starts with: the name of the protocol and its version. The channel's number follows.
const PREAMBLE: &[u8; 9] = b"HOLDFAST\x01";

/// No message is longer than this, in bytes: the largest batch, encoded, with room to spare.
pub const MAX_FRAME_BYTES: usize = 256 << 20;

/// How much is read, and allocated, in one step, in bytes.
const READ_STEP_BYTES: usize = 1 << 20;

/// What is read ahead on a connection, in bytes: an entry of some hundred commands.
const SHORT_FRAME_BYTES: usize = 16 << 10;

/// How long a new connection may take to send its preamble, and then to begin its first message: a peer connects when it
/// has something to say.
const PREAMBLE_TIMEOUT: Duration = Duration::from_secs(5);

/// How long one step of a message that has begun may take.
const STEP_TIMEOUT: Duration = Duration::from_secs(30);

/// Connections of peers at the same time: each peer has one for each channel, and now and then one that is about to end.
pub const MAX_CONNECTIONS: usize = 128;

/// How long one that finds no room waits until another ends. Peers try again and again while a member starts, and all that they
/// gave up is accepted at once.
const SLOT_TIMEOUT: Duration = Duration::from_millis(100);

/// It is told once in as long that members and this one do not trust each other: they try again all the time.
const TLS_WARNING_INTERVAL: Duration = Duration::from_secs(10);

/// Messages that are too long for what a connection has to itself share room for so many steps, while they are read and
/// answered: two of the longest. One that finds no room for long is given up.
const SHARED_STEPS: usize = 2 * MAX_FRAME_BYTES / READ_STEP_BYTES;

type ConnectionSlot = Arc<tokio::sync::Mutex<Option<PeerConnection>>>;

type Reader = Box<dyn AsyncRead + Send + Unpin>;
type Writer = Box<dyn AsyncWrite + Send + Unpin>;

/// A connection to a peer. Answers come in the order of the calls, each of which passes the reading half on to the next.
struct PeerConnection {
    writer: Writer,
    /// Gives the reading half once the last call has its answer; nothing when that was given up, and the connection with it.
    reader: oneshot::Receiver<Reader>,
    /// What it was made secure with: after a change of certificates another connection is made.
    secure: Option<Arc<ClientConfig>>,
}

impl PeerConnection {
    fn new(
        reader: impl AsyncRead + Send + Unpin + 'static,
        writer: impl AsyncWrite + Send + Unpin + 'static,
        secure: Option<Arc<ClientConfig>>,
    ) -> Self {
        Self { writer: Box::new(writer), reader: ready_reader(Box::new(buffered(reader))), secure }
    }

    /// Whether no call was given up.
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

/// Reads a short frame with one call of the kernel. Without a buffer it takes three: for its length, for the rest, and to learn that
/// nothing follows.
fn buffered<R: AsyncRead>(reader: R) -> BufReader<R> {
    BufReader::with_capacity(SHORT_FRAME_BYTES, reader)
}

fn ready_reader(reader: Reader) -> oneshot::Receiver<Reader> {
    let (sender, receiver) = oneshot::channel();
    let _ = sender.send(reader);
    receiver
}

/// Where another address is dialled than the one under which a member is known: there is a proxy or a translation of
/// addresses in between.
pub type AddressOverrides = BTreeMap<String, String>;

/// Calls to peers over TCP.
#[derive(Clone)]
pub struct TcpNetwork {
    tls: Option<Tls>,
    address_overrides: Arc<AddressOverrides>,
    connections: Arc<Mutex<BTreeMap<(String, Channel), ConnectionSlot>>>,
    tls_failures: Arc<TlsFailureLog>,
}

/// Tells now and then that a connection is not secure, and why.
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
    /// A network without a connection yet; over TLS where `tls` is given.
    pub fn new(address_overrides: AddressOverrides, tls: Option<Tls>) -> Self {
        Self {
            tls,
            address_overrides: Arc::new(address_overrides),
            connections: Arc::default(),
            tls_failures: Arc::default(),
        }
    }

    /// A new connection to the member known as `address`, whose certificate must say so whichever way it is reached.
    async fn connect(&self, address: &str, channel: Channel) -> io::Result<PeerConnection> {
        let dialled = self.address_overrides.get(address).map_or(address, String::as_str);
        let mut stream = TcpStream::connect(dialled).await?;
        stream.set_nodelay(true)?;
        let Some(tls) = &self.tls else {
            write_preamble(&mut stream, channel).await?;
            let (reader, writer) = stream.into_split();
            return Ok(PeerConnection::new(reader, writer, None));
        };
        let config = tls.client();
        let secure = tls.connect(address, stream).await;
        let mut stream = secure.inspect_err(|error| self.tls_failures.warn(&address, error))?;
        write_preamble(&mut stream, channel).await?;
        let (reader, writer) = tokio::io::split(stream);
        Ok(PeerConnection::new(reader, writer, Some(config)))
    }

    /// Whether a connection is whole, and made as one would be made now.
    fn is_reusable(&self, line: &mut PeerConnection) -> bool {
        let made = line.secure.as_ref().zip(self.tls.as_ref());
        made.is_none_or(|(config, tls)| Arc::ptr_eq(config, &tls.client())) && line.is_intact()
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
        let connection = self.connections.lock().entry((address.to_owned(), channel)).or_default().clone();
        let exchange = async {
            let mut slot = connection.lock().await;
            // Taken out while it is written to: when this call is given up half-way, the connection goes with it.
            let mut line = match slot.take_if(|line| self.is_reusable(line)) {
                Some(line) => line,
                None => self.connect(address, channel).await?,
            };
            write_frame(&mut line.writer, &request).await?;
            let (done, next) = oneshot::channel();
            let turn = std::mem::replace(&mut line.reader, next);
            // The next entries may follow. Other calls wait for this one, and when it is given up its connection is closed: the
            // peer may be sending a long answer.
            let alone = if channel == Channel::Entries {
                *slot = Some(line);
                drop(slot);
                None
            } else {
                Some((slot, line))
            };
            let mut reader = turn.await.map_err(|_| io::ErrorKind::ConnectionAborted)?;
            let (answer, _) = read_frame(&mut reader, None).await?.ok_or(io::ErrorKind::UnexpectedEof)?;
            let _ = done.send(reader);
            if let Some((mut slot, line)) = alone {
                *slot = Some(line);
            }
            Ok(answer)
        };
        timeout(time_limit, exchange).await.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
    }
}

/// Says what a connection is for.
async fn write_preamble(stream: &mut (impl AsyncWrite + Unpin), channel: Channel) -> io::Result<()> {
    stream.write_all(PREAMBLE).await?;
    stream.write_all(&[channel as u8]).await?;
    stream.flush().await
}

/// Answers calls that come to `listener` until `shutdown` resolves; over TLS where `tls` is given. Calls of one connection
/// are answered in order.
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
                    // Out of descriptors, most likely: give those in use the time to end.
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
    let at_once = if preamble.ends_with(&[Channel::Entries as u8]) { ENTRIES_AT_ONCE as usize } else { 1 };
    let (reader, mut writer) = tokio::io::split(stream);
    let mut reader = buffered(reader);
    let Ok(first) = timeout(PREAMBLE_TIMEOUT, read_prefix(&mut reader)).await else { return };
    let requests = unfold((reader, Some(first), budget), move |(mut reader, first, budget)| async move {
        let prefix = match first {
            Some(first) => first,
            None => read_prefix(&mut reader).await,
        };
        let length = prefix.ok()??;
        // A connection has a step to itself, for all that is under way on it.
        let shared = (length > READ_STEP_BYTES / at_once).then_some(&budget);
        let request = read_rest(&mut reader, length, shared).await.ok()?;
        Some((request, (reader, None, budget)))
    });
    // They are taken up in order: none may be held up for having had its share of the processor.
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

/// The next frame, and the room that it takes where `room` is shared; none when the connection was closed between two.
async fn read_frame(
    stream: &mut (impl AsyncRead + Unpin),
    budget: Option<&Arc<Semaphore>>,
) -> io::Result<Option<(Bytes, Vec<OwnedSemaphorePermit>)>> {
    match read_prefix(stream).await? {
        Some(length) => read_rest(stream, length, budget).await.map(Some),
        None => Ok(None),
    }
}

/// How long the next frame is, in bytes; none when the connection was closed before it.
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

/// What follows the length of a frame.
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
