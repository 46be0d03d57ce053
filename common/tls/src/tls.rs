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
use crate::expiry::Usage;
use crate::files::Files;
use crate::reload::watch_for_changes;

/// The kind of connection that a set of certificates secures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Use {
    /// Server-only TLS. Clients verify the server and authenticate themselves by other means.
    Clients,
    /// Mutual TLS between members. Both ends must present a certificate from a trusted CA.
    Peers,
}

/// The TLS configuration loaded from one certificate directory. Cheap to clone.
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
    /// Loads `tls.crt`, `tls.key` and `ca.crt` from `dir`.
    ///
    /// # Errors
    /// Fails if a file is missing or invalid, or the key does not match the certificate.
    pub fn open(dir: &Path, purpose: Use) -> Result<Self, TlsError> {
        let current = Current::new(Files::read(dir)?, purpose)?;
        Ok(Self(Arc::new(Inner { purpose, current: RwLock::new(current) })))
    }

    /// Performs the server side of the TLS handshake.
    ///
    /// # Errors
    /// Fails if the client does not speak TLS, or does not present a trusted certificate where one is required.
    pub async fn accept<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
    ) -> io::Result<server::TlsStream<S>> {
        let config = self.0.current.read().server.clone();
        TlsAcceptor::from(config).accept(stream).await
    }

    /// Performs the client side of the TLS handshake with the server at `address` (`host:port`).
    ///
    /// # Errors
    /// Fails if the server has no trusted certificate for that host, or rejects the handshake.
    pub async fn connect<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        address: &str,
        stream: S,
    ) -> io::Result<client::TlsStream<S>> {
        TlsConnector::from(self.client()).connect(server_name(address)?, stream).await
    }

    /// The current client configuration. A reload replaces it with a new `Arc`.
    #[must_use]
    pub fn client(&self) -> Arc<ClientConfig> {
        self.0.current.read().client.clone()
    }

    /// Reloads the files and returns whether they changed.
    ///
    /// # Errors
    /// Fails if the new files cannot be used. The previous certificates then stay in use.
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

    /// Reloads the files whenever they change, and immediately on SIGHUP. Never returns. Open connections are not affected.
    pub async fn watch_for_changes(self) {
        let dir = self.0.current.read().files.dir().to_owned();
        watch_for_changes("certificates", &dir, || self.reload()).await;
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
            // Disable resumption: a resumed session would skip verification against the current CAs.
            server.session_storage = Arc::new(NoServerSessionStorage {});
            server.send_tls13_tickets = 0;
            client.resumption = Resumption::disabled();
        }
        files.record_expiry(match purpose {
            Use::Clients => Usage::Server,
            Use::Peers => Usage::Peer,
        });
        Ok(Self { files, server: Arc::new(server), client: Arc::new(client) })
    }
}

pub(crate) fn provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// The TLS versions for client connections. Clients may be older software, so TLS 1.2 is allowed as well.
static CLIENT_VERSIONS: [&SupportedProtocolVersion; 2] = [&version::TLS13, &version::TLS12];
/// The TLS versions between members. They are at most one release apart, so TLS 1.3 is enough.
static PEER_VERSIONS: [&SupportedProtocolVersion; 1] = [&version::TLS13];

pub(crate) fn versions(purpose: Use) -> &'static [&'static SupportedProtocolVersion] {
    match purpose {
        Use::Clients => &CLIENT_VERSIONS,
        Use::Peers => &PEER_VERSIONS,
    }
}

/// The name that the server's certificate must match: the host part of `address`.
fn server_name(address: &str) -> io::Result<ServerName<'static>> {
    let wrong = || io::Error::new(io::ErrorKind::InvalidInput, format!("{address} is not a host and a port"));
    let (host, _) = address.rsplit_once(':').ok_or_else(wrong)?;
    let plain = host.trim_start_matches('[').trim_end_matches(']');
    match IpAddr::try_from(plain) {
        Ok(ip) => Ok(ServerName::IpAddress(ip)),
        Err(_) => ServerName::try_from(plain.to_owned()).map_err(|_| wrong()),
    }
}
