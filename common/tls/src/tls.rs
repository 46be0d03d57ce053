//! Accepts and opens TLS streams for the HTTP and peer transports, with certificates that can be rotated while in use.

use std::io;
use std::path::Path;
use std::sync::Arc;

use parking_lot::RwLock;
use rustls::client::Resumption;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::{IpAddr, ServerName};
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::{ClientConfig, ServerConfig, SupportedProtocolVersion, version};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::{TlsAcceptor, TlsConnector, client, server};

use crate::TlsError;
use crate::files::Files;
use crate::reload::keep_fresh;

/// What certificates are for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Use {
    /// Clients check who serves them, and say who they are in other ways.
    Clients,
    /// Members check each other: whoever connects must show a certificate of an authority that is trusted.
    Peers,
}

/// Certificates of a directory in use. Cheap to clone: a handle.
#[derive(Clone)]
pub struct Tls(Arc<Inner>);

struct Inner {
    purpose: Use,
    current: RwLock<Current>,
}

#[derive(Clone)]
struct Current {
    files: Files,
    server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
}

impl Tls {
    /// Reads the certificates of a directory: `tls.crt`, `tls.key` and `ca.crt`.
    ///
    /// # Errors
    /// When a file is missing, or they do not fit together.
    pub fn open(dir: &Path, purpose: Use) -> Result<Self, TlsError> {
        let current = Current::new(Files::read(dir)?, purpose)?;
        Ok(Self(Arc::new(Inner { purpose, current: RwLock::new(current) })))
    }

    /// Makes the stream of whoever connected secure.
    ///
    /// # Errors
    /// When the other end does not speak TLS, or shows no certificate where it must.
    pub async fn accept<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
    ) -> io::Result<server::TlsStream<S>> {
        let config = self.0.current.read().server.clone();
        TlsAcceptor::from(config).accept(stream).await
    }

    /// Makes a stream to `address`, a host and a port, secure.
    ///
    /// # Errors
    /// When the other end is not `address` by the word of an authority that is trusted, or does not want this one.
    pub async fn connect<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        address: &str,
        stream: S,
    ) -> io::Result<client::TlsStream<S>> {
        TlsConnector::from(self.client()).connect(server_name(address)?, stream).await
    }

    /// How this process reaches others; another one after a change of the files.
    #[must_use]
    pub fn client(&self) -> Arc<ClientConfig> {
        self.0.current.read().client.clone()
    }

    /// Reads the files again. False when they are as they were.
    ///
    /// # Errors
    /// When they cannot be used: those from before stay in use.
    pub fn reload(&self) -> Result<bool, TlsError> {
        let dir = self.0.current.read().files.dir().to_owned();
        let files = Files::read(&dir)?;
        if files == self.0.current.read().files {
            return Ok(false);
        }
        let current = Current::new(files, self.0.purpose)?;
        *self.0.current.write() = current;
        Ok(true)
    }

    /// Reads the files again whenever they have changed, at SIGHUP at once; never ends. Connections that are open go on
    /// as they began.
    pub async fn keep_fresh(self) {
        let dir = self.0.current.read().files.dir().to_owned();
        keep_fresh("certificates", &dir, || self.reload()).await;
    }
}

impl Current {
    fn new(files: Files, purpose: Use) -> Result<Self, TlsError> {
        let unusable = |reason: String| TlsError::Unusable { path: files.dir().to_owned(), reason };
        let fails = |error: rustls::Error| unusable(error.to_string());
        let roots = Arc::new(files.authorities()?);
        let server = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(versions(purpose))
            .map_err(fails)?;
        let server = match purpose {
            Use::Clients => server.with_no_client_auth(),
            Use::Peers => {
                let verifier = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider()).build();
                server.with_client_cert_verifier(verifier.map_err(|error| unusable(error.to_string()))?)
            }
        };
        let mut server = server.with_single_cert(files.chain()?, files.key()?).map_err(fails)?;
        let client = ClientConfig::builder_with_provider(provider())
            .with_protocol_versions(versions(purpose))
            .map_err(fails)?
            .with_root_certificates(roots);
        let mut client = match purpose {
            Use::Clients => client.with_no_client_auth(),
            Use::Peers => client.with_client_auth_cert(files.chain()?, files.key()?).map_err(fails)?,
        };
        if purpose == Use::Peers {
            // A session that is resumed was checked by the authorities of its time, not by those of now.
            server.session_storage = Arc::new(NoServerSessionStorage {});
            server.send_tls13_tickets = 0;
            client.resumption = Resumption::disabled();
        }
        Ok(Self { files, server: Arc::new(server), client: Arc::new(client) })
    }
}

pub(crate) fn provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// What is spoken with clients, which may be older than this.
static CLIENT_VERSIONS: [&SupportedProtocolVersion; 2] = [&version::TLS13, &version::TLS12];
/// What members speak with each other: they are of one release or the next.
static PEER_VERSIONS: [&SupportedProtocolVersion; 1] = [&version::TLS13];

pub(crate) fn versions(purpose: Use) -> &'static [&'static SupportedProtocolVersion] {
    match purpose {
        Use::Clients => &CLIENT_VERSIONS,
        Use::Peers => &PEER_VERSIONS,
    }
}

/// The name that the certificate of `address` must have: its host.
fn server_name(address: &str) -> io::Result<ServerName<'static>> {
    let wrong = || io::Error::new(io::ErrorKind::InvalidInput, format!("{address} is not a host and a port"));
    let (host, _) = address.rsplit_once(':').ok_or_else(wrong)?;
    let plain = host.trim_start_matches('[').trim_end_matches(']');
    match IpAddr::try_from(plain) {
        Ok(ip) => Ok(ServerName::IpAddress(ip)),
        Err(_) => ServerName::try_from(plain.to_owned()).map_err(|_| wrong()),
    }
}
