//! Connections to one server for the load generators that write HTTP/1.1 themselves, over TLS if the cluster uses it.

use std::sync::Arc;

use holdfast_tls::{ClientConfig, Trust};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use crate::credentials::Credentials;
use crate::failure::{During, Result};

/// A TCP or TLS stream. A TLS stream buffers, so flush it after writing a request.
pub type Connection = Box<dyn Stream>;

/// The traits of a [`Connection`].
pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Stream for S {}

/// A server's address, with the load generators' credentials for it.
#[derive(Clone)]
pub struct Endpoint {
    address: String,
    tls: Option<Arc<ClientConfig>>,
    headers: String,
}

impl Endpoint {
    /// The server at `address` (`host:port`).
    ///
    /// # Errors
    /// Fails if the CA certificate cannot be read.
    pub fn new(address: String, credentials: Option<&Credentials>) -> Result<Self> {
        let mut headers = format!("host: {address}\r\n");
        let mut tls = None;
        if let Some(credentials) = credentials {
            headers = format!("{headers}authorization: Bearer {}\r\n", credentials.load_bearer);
            tls = Some(Trust::open(Some(&credentials.ca())).during("the CA certificate")?.client());
        }
        Ok(Self { address, tls, headers })
    }

    /// The header lines that every request needs, each ending in CRLF.
    pub fn headers(&self) -> &str {
        &self.headers
    }

    /// Opens a connection.
    ///
    /// # Errors
    /// Fails if the server is unreachable or the TLS handshake fails.
    pub async fn connect(&self) -> Result<Connection> {
        let stream = TcpStream::connect(&self.address).await.during(&self.address)?;
        stream.set_nodelay(true).during(&self.address)?;
        let Some(config) = &self.tls else { return Ok(Box::new(stream)) };
        let name = ServerName::from(stream.peer_addr().during(&self.address)?.ip());
        let stream = TlsConnector::from(config.clone()).connect(name, stream).await;
        Ok(Box::new(stream.during(&self.address)?))
    }
}
