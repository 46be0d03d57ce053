//! The connections to one peer for [`Channel::Control`]. Votes and heartbeats have time limits close to a distant peer's round
//! trip. If a timeout closed the connection, the next request would spend its time on a handshake and time out too. So an
//! exchange finishes in the background and returns its connection to the pool, while the next request uses another one.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use parking_lot::Mutex;
use tokio::io::AsyncReadExt;
use tokio::sync::{Semaphore, oneshot};
use tokio::time::timeout;

use super::dialer::{Connection, Dialer};
use super::{read_frame, write_frame};
use crate::host::network::Channel;

/// The most connections to one peer: enough for the heartbeats of a long round trip, a vote and a read index request.
const MAX_CONNECTIONS: usize = 4;

/// How long a response may take before its connection is closed, unless the caller's time limit is longer.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// A pool of connections to one peer, each carrying one request at a time.
pub struct ControlPool {
    dialer: Arc<Dialer>,
    address: String,
    idle: Mutex<Vec<Connection>>,
    permits: Arc<Semaphore>,
}

impl ControlPool {
    pub fn new(dialer: Arc<Dialer>, address: String) -> Self {
        Self { dialer, address, idle: Mutex::default(), permits: Arc::new(Semaphore::new(MAX_CONNECTIONS)) }
    }

    /// Sends a request and waits for the response. The caller enforces `time_limit` by dropping this future.
    pub async fn call(self: Arc<Self>, request: Bytes, time_limit: Duration) -> io::Result<Bytes> {
        let permit = self.permits.clone().acquire_owned().await.map_err(io::Error::other)?;
        let (respond, response) = oneshot::channel();
        tokio::spawn(async move {
            let result = self.exchange(&request, time_limit.max(RESPONSE_TIMEOUT), &respond).await;
            drop(permit);
            // The send fails only if the caller has timed out.
            let _ = respond.send(result);
        });
        response.await.map_err(io::Error::other)?
    }

    async fn exchange(
        &self,
        request: &[u8],
        time_limit: Duration,
        caller: &oneshot::Sender<io::Result<Bytes>>,
    ) -> io::Result<Bytes> {
        let mut connection = match self.take_idle() {
            Some(connection) => connection,
            None => self.dialer.dial(&self.address, Channel::Control).await?,
        };
        if caller.is_closed() {
            self.idle.lock().push(connection);
            return Err(io::ErrorKind::TimedOut.into());
        }
        let result = timeout(time_limit, round_trip(&mut connection, request)).await;
        let result = result.unwrap_or_else(|elapsed| Err(elapsed.into()));
        match result {
            Ok(_) => self.idle.lock().push(connection),
            // Whatever broke this connection has probably broken the idle ones too.
            Err(_) => self.idle.lock().clear(),
        }
        result
    }

    /// Takes the most recently used connection that the peer has not closed.
    fn take_idle(&self) -> Option<Connection> {
        loop {
            let mut connection = self.idle.lock().pop()?;
            let is_open = connection.reader.read_u8().now_or_never().is_none();
            if is_open && self.dialer.is_current(connection.secure.as_ref()) {
                return Some(connection);
            }
        }
    }
}

async fn round_trip(connection: &mut Connection, request: &[u8]) -> io::Result<Bytes> {
    write_frame(&mut connection.writer, request).await?;
    let (response, _) =
        read_frame(&mut connection.reader, None).await?.ok_or(io::ErrorKind::UnexpectedEof)?;
    Ok(response)
}
