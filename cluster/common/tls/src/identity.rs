//! The parsed contents of a certificate directory, and the rustls configurations that `tls` makes connections with.

use std::sync::Arc;

use rustls::client::{Resumption, verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::pki_types::{CertificateDer, ServerName, TrustAnchor, UnixTime};
use rustls::server::{NoServerSessionStorage, ParsedCertificate, WebPkiClientVerifier};
use rustls::{ClientConfig, RootCertStore, ServerConfig};

use crate::TlsError;
use crate::files::Files;
use crate::tls::{Use, provider, versions};

/// A certificate with its matching key, and the trusted CAs.
pub struct Identity {
    pub files: Files,
    /// The certificate, followed by its intermediates. Never empty.
    pub chain: Vec<CertificateDer<'static>>,
    pub roots: Arc<RootCertStore>,
    pub server: Arc<ServerConfig>,
    pub client: Arc<ClientConfig>,
}

impl Identity {
    pub fn new(files: Files, purpose: Use) -> Result<Self, TlsError> {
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
            .with_root_certificates(roots.clone());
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
        Ok(Self { chain: files.chain()?, files, roots, server: Arc::new(server), client: Arc::new(client) })
    }

    /// Whether the certificate names `host`, exactly or by a wildcard.
    pub fn covers(&self, host: &str) -> bool {
        let certificate = ParsedCertificate::try_from(&self.chain[0]).ok();
        certificate
            .zip(ServerName::try_from(host).ok())
            .is_some_and(|(certificate, name)| verify_server_name(&certificate, &name).is_ok())
    }

    /// Whether a server that presents `chain` passes verification against the trusted CAs, whatever its name.
    pub fn trusts(&self, chain: &[CertificateDer<'_>]) -> bool {
        verify_server(chain, &self.roots, UnixTime::now()).is_ok()
    }

    /// The trusted CAs that the certificate chains to. It has none once it has expired.
    pub fn issuers(&self) -> Vec<&TrustAnchor<'static>> {
        let is_issuer = |root: &&TrustAnchor<'static>| {
            verify_server(&self.chain, &RootCertStore { roots: vec![(*root).clone()] }, UnixTime::now())
                .is_ok()
        };
        self.roots.roots.iter().filter(is_issuer).collect()
    }
}

/// Verifies a server's `chain` as a client would at the time `at`, except for its name.
pub fn verify_server(
    chain: &[CertificateDer<'_>],
    roots: &RootCertStore,
    at: UnixTime,
) -> Result<(), rustls::Error> {
    let (certificate, intermediates) = chain.split_first().ok_or(rustls::Error::NoCertificatesPresented)?;
    let algorithms = provider().signature_verification_algorithms.all;
    verify_server_cert_signed_by_trust_anchor(
        &ParsedCertificate::try_from(certificate)?,
        roots,
        intermediates,
        at,
        algorithms,
    )
}
