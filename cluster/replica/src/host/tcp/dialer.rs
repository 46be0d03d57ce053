//! Opens connections to peers, for `TcpNetwork`. Resolving, connecting and the TLS handshake can take far longer than a vote or
//! a heartbeat may, so they have time limits of their own and run in tasks that outlive the RPC that needed the connection.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use holdfast_tls::{ClientConfig, Tls};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::{AddressOverrides, Reader, TlsFailureLog, Writer, buffered, write_preamble};
use crate::host::network::Channel;

/// The time limit for a TCP connection to one address. It allows for one retransmitted SYN.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The time limit for opening a connection, from the look-up to the end of the TLS handshake.
const DIAL_TIMEOUT: Duration = Duration::from_secs(5);

/// An open connection with no request in flight.
pub struct Connection {
    pub reader: Reader,
    pub writer: Writer,
    /// The TLS configuration used to connect. When the certificates change, the connection is replaced.
    pub secure: Option<Arc<ClientConfig>>,
}

/// Opens peer connections with this member's TLS settings and address overrides.
pub struct Dialer {
    tls: Option<Tls>,
    address_overrides: AddressOverrides,
    tls_failures: TlsFailureLog,
}

impl Dialer {
    pub fn new(address_overrides: AddressOverrides, tls: Option<Tls>) -> Self {
        Self { tls, address_overrides, tls_failures: TlsFailureLog::default() }
    }

    /// Whether a connection made with the TLS configuration `secure` uses the current certificates.
    pub fn is_current(&self, secure: Option<&Arc<ClientConfig>>) -> bool {
        secure.zip(self.tls.as_ref()).is_none_or(|(config, tls)| Arc::ptr_eq(config, &tls.client()))
    }

    /// Connects to the member that advertises `address`. Its certificate must match that address even if an override is dialled.
    pub async fn dial(&self, address: &str, channel: Channel) -> io::Result<Connection> {
        timeout(DIAL_TIMEOUT, self.open(address, channel)).await?
    }

    async fn open(&self, address: &str, channel: Channel) -> io::Result<Connection> {
        let dialled = self.address_overrides.get(address).map_or(address, String::as_str);
        let mut stream = connect(dialled).await?;
        stream.set_nodelay(true)?;
        let Some(tls) = &self.tls else {
            write_preamble(&mut stream, channel).await?;
            let (reader, writer) = stream.into_split();
            return Ok(Connection {
                reader: Box::new(buffered(reader)),
                writer: Box::new(writer),
                secure: None,
            });
        };
        let secure = Some(tls.client());
        let stream = tls.connect(address, stream).await;
        let mut stream = stream.inspect_err(|error| self.tls_failures.warn(&address, error))?;
        write_preamble(&mut stream, channel).await?;
        let (reader, writer) = tokio::io::split(stream);
        Ok(Connection { reader: Box::new(buffered(reader)), writer: Box::new(writer), secure })
    }
}

/// Connects to the first of a host's addresses that accepts.
async fn connect(address: &str) -> io::Result<TcpStream> {
    let mut last_error = io::Error::from(io::ErrorKind::AddrNotAvailable);
    for resolved in holdfast_dns::resolve_with_port(address).await? {
        match timeout(CONNECT_TIMEOUT, TcpStream::connect(resolved)).await {
            Ok(Ok(stream)) => return Ok(stream),
            Ok(Err(error)) => last_error = error,
            Err(elapsed) => last_error = elapsed.into(),
        }
    }
    Err(last_error)
}
