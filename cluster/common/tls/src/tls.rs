//! Accepts and opens TLS streams for the HTTP and peer transports, with certificates that can be rotated while in use.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::RwLock;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::{IpAddr, ServerName};
use rustls::server::Acceptor;
use rustls::{ClientConfig, SupportedProtocolVersion, version};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::{LazyConfigAcceptor, TlsConnector, client, server};

use crate::agreement::{self, Candidate, MemberAddress};
use crate::expiry::Usage;
use crate::faults::Requirements;
use crate::files::Files;
use crate::identity::Identity;
use crate::reload::watch;
use crate::{TlsError, problems};

/// The kind of connection that a set of certificates secures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Use {
    /// Server-only TLS. Clients verify the server and authenticate themselves by other means.
    Clients,
    /// Mutual TLS between members. Both ends must present a certificate from a trusted CA.
    Peers,
}

impl Use {
    const fn usage(self) -> Usage {
        match self {
            Self::Clients => Usage::Server,
            Self::Peers => Usage::Peer,
        }
    }
}

/// The TLS configuration loaded from one certificate directory. Cheap to clone.
#[derive(Clone)]
pub struct Tls(Arc<Inner>);

struct Inner {
    dir: PathBuf,
    requirements: Requirements,
    current: RwLock<Arc<Identity>>,
    /// The files on disk, if they are valid by themselves but not in use.
    candidate: RwLock<Option<Arc<Candidate>>>,
}

impl Tls {
    /// Loads `tls.crt`, `tls.key` and `ca.crt` from `dir`.
    ///
    /// A certificate that the other end would refuse, such as an expired one, is loaded with a warning: there is no other to use,
    /// this machine's clock may be what is wrong, and a running process picks up the repair.
    ///
    /// # Errors
    /// Fails if a file is missing or invalid, or the key does not match the certificate.
    pub fn open(dir: &Path, purpose: Use) -> Result<Self, TlsError> {
        Self::open_with(dir, Requirements { purpose, host: None })
    }

    /// Like [`Self::open`], for a member that advertises `address` (`host:port`). Its certificate must name that host.
    ///
    /// # Errors
    /// As for [`Self::open`].
    pub fn open_for_member(dir: &Path, purpose: Use, address: &str) -> Result<Self, TlsError> {
        let host = server_name(address).ok().map(|name| name.to_str().into_owned());
        Self::open_with(dir, Requirements { purpose, host })
    }

    fn open_with(dir: &Path, requirements: Requirements) -> Result<Self, TlsError> {
        let identity = Identity::new(Files::read(dir)?, requirements.purpose)?;
        let usage = requirements.purpose.usage();
        identity.files.record_expiry(usage);
        let fault = requirements.fault_in_use(&identity);
        if let Some(reason) = &fault {
            tracing::warn!(path = %dir.display(), reason, "started with a certificate that others will refuse");
        }
        problems::update(usage, dir, |problems| problems.in_use = fault);
        let current = RwLock::new(Arc::new(identity));
        Ok(Self(Arc::new(Inner { dir: dir.to_owned(), requirements, current, candidate: RwLock::default() })))
    }

    /// Performs the server side of the TLS handshake.
    ///
    /// # Errors
    /// Fails if the client does not speak TLS, or does not present a trusted certificate where one is required.
    pub async fn accept<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
    ) -> io::Result<server::TlsStream<S>> {
        // Boxed, so that the handshake's state does not enlarge the connection's task for as long as that lives.
        Box::pin(async {
            let start = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
            let config =
                agreement::server_config(&start.client_hello(), &self.current(), self.candidate().as_deref());
            start.into_stream(config).await
        })
        .await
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
        self.finish_reload(self.read_candidate())
    }

    /// Reloads the files whenever they change, and immediately on SIGHUP. Never returns. Open connections are not affected.
    pub async fn watch_for_changes(self) {
        self.watch_among(Vec::new).await;
    }

    /// Like [`Self::reload`], but first asks the other `members` about a change of CA.
    ///
    /// # Errors
    /// Also fails if the change would cut this member off from one of them.
    pub async fn reload_among(&self, members: &[MemberAddress]) -> Result<bool, TlsError> {
        let candidate = self.read_candidate();
        if let Ok(Some(candidate)) = &candidate {
            candidate.probe(&self.current(), members).await;
        }
        self.finish_reload(candidate)
    }

    /// Like [`Self::watch_for_changes`], with [`Self::reload_among`] the current `members`.
    pub async fn watch_among(self, members: impl Fn() -> Vec<MemberAddress>) {
        watch("certificates", &self.0.dir, || async { self.reload_among(&members()).await }).await;
    }

    fn current(&self) -> Arc<Identity> {
        self.0.current.read().clone()
    }

    fn candidate(&self) -> Option<Arc<Candidate>> {
        self.0.candidate.read().clone()
    }

    /// Reads and checks the files, and makes them known to members that probe. Returns `None` if they are in use already.
    fn read_candidate(&self) -> Result<Option<Arc<Candidate>>, TlsError> {
        let checked = Files::read(&self.0.dir).and_then(|files| self.check(files));
        *self.0.candidate.write() = checked.as_ref().ok().cloned().flatten();
        checked
    }

    fn check(&self, files: Files) -> Result<Option<Arc<Candidate>>, TlsError> {
        let current = self.current();
        if files == current.files {
            return Ok(None);
        }
        let candidate = match self.candidate().filter(|known| known.identity.files == files) {
            Some(known) => known,
            None => Arc::new(Candidate::new(Identity::new(files, self.0.requirements.purpose)?)),
        };
        self.0
            .requirements
            .check_renewal(&current, &candidate.identity)
            .map_err(|reason| self.unusable(reason))?;
        Ok(Some(candidate))
    }

    fn finish_reload(&self, candidate: Result<Option<Arc<Candidate>>, TlsError>) -> Result<bool, TlsError> {
        let purpose = self.0.requirements.purpose;
        let outcome = candidate.and_then(|candidate| {
            let Some(candidate) = candidate else { return Ok(false) };
            candidate.check_agreement(&self.current(), purpose).map_err(|reason| self.unusable(reason))?;
            candidate.identity.files.record_expiry(purpose.usage());
            *self.0.current.write() = candidate.identity.clone();
            *self.0.candidate.write() = None;
            Ok(true)
        });
        problems::update(purpose.usage(), &self.0.dir, |problems| {
            problems.rejected = outcome.as_ref().err().map(|error| match error {
                TlsError::Unusable { reason, .. } => reason.clone(),
                other => other.to_string(),
            });
            if problems.in_use.is_some() {
                problems.in_use = self.0.requirements.fault_in_use(&self.current());
            }
        });
        outcome
    }

    fn unusable(&self, reason: String) -> TlsError {
        TlsError::Unusable { path: self.0.dir.clone(), reason }
    }
}

/// The cryptography of every TLS connection.
#[expect(deprecated, reason = "ring has no post-quantum key exchange, but aws-lc takes minutes to compile")]
#[must_use]
pub fn provider() -> Arc<CryptoProvider> {
    // The library prefers P-384, whose key exchange takes milliseconds, so that a burst of new connections would overload a server.
    let kx_groups = vec![ring::kx_group::X25519, ring::kx_group::SECP256R1, ring::kx_group::SECP384R1];
    Arc::new(CryptoProvider { kx_groups, ..ring::default_provider() })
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
pub(crate) fn server_name(address: &str) -> io::Result<ServerName<'static>> {
    let wrong = || io::Error::new(io::ErrorKind::InvalidInput, format!("{address} is not a host and a port"));
    let (host, _) = address.rsplit_once(':').ok_or_else(wrong)?;
    let plain = host.trim_start_matches('[').trim_end_matches(']');
    match IpAddr::try_from(plain) {
        Ok(ip) => Ok(ServerName::IpAddress(ip)),
        Err(_) => ServerName::try_from(plain.to_owned()).map_err(|_| wrong()),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn clients_offer_x25519_first() {
        assert_eq!(super::provider().kx_groups[0].name(), rustls::NamedGroup::X25519);
    }
}
