//! Asks the other members whether a change of CA is safe, for `tls`.
//!
//! A directory from another CA is valid by itself. It cuts its member off if only that one gets it, and works if all do. To tell
//! these apart, the member *probes* the others with a TLS handshake and no data. It offers every possible response as an ALPN
//! protocol, and the other selects the one that is true. A release that does not know of probes selects none.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rustls::crypto::ring::cipher_suite::TLS13_AES_128_GCM_SHA256;
use rustls::pki_types::TrustAnchor;
use rustls::server::ClientHello;
use rustls::{ClientConfig, ServerConfig};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::identity::Identity;
use crate::tls::{Use, server_name};

/// The member has a candidate that trusts the CA whose fingerprint follows.
const WILL_TRUST: &[u8] = b"holdfast-will-trust/";
/// The member trusts the CA whose fingerprint follows.
const TRUSTS: &[u8] = b"holdfast-trusts/";
/// Neither is true of any CA that the probe names.
const DISTRUSTS: &[u8] = b"holdfast-distrusts";

/// The time limit for probing one member. It allows for one retransmitted SYN.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// Where another member listens with the same kind of certificate.
#[derive(Debug, Clone)]
pub struct MemberAddress {
    /// The `host:port` that its certificate must match.
    pub advertised: String,
    /// The `host:port` to connect to, which differs behind a proxy or NAT.
    pub dialled: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Compatible,
    /// The member would refuse the new certificate.
    Distrusts,
    /// The new CAs would refuse the member's certificate.
    Distrusted,
}

/// New files that are valid by themselves, and what the other members have said about them.
pub struct Candidate {
    pub identity: Arc<Identity>,
    /// Each member's latest verdict, by its address. A failed probe does not withdraw an objection.
    verdicts: Mutex<BTreeMap<String, Option<Verdict>>>,
}

impl Candidate {
    pub fn new(identity: Identity) -> Self {
        Self { identity: Arc::new(identity), verdicts: Mutex::default() }
    }

    /// Collects the verdicts of `members`, if they are needed to replace `current`.
    pub async fn probe(&self, current: &Identity, members: &[MemberAddress]) {
        if !self.needs_agreement(current) {
            return;
        }
        let mut verdicts = BTreeMap::new();
        for member in members {
            let probing = async {
                match self.handshake(current, member).await {
                    Ok(verdict) => verdict,
                    // The member may have changed its CA already.
                    Err(_) => self.handshake(&self.identity, member).await.ok()?,
                }
            };
            let verdict = timeout(PROBE_TIMEOUT, probing).await.ok().flatten();
            let earlier = self.verdicts.lock().get(&member.advertised).copied().flatten();
            verdicts.insert(member.advertised.clone(), verdict.or(earlier));
        }
        *self.verdicts.lock() = verdicts;
    }

    /// Checks that no member objects. A peer certificate from a CA that `current` does not trust also needs a majority's consent.
    pub fn check_agreement(&self, current: &Identity, purpose: Use) -> Result<(), String> {
        if !self.needs_agreement(current) {
            return Ok(());
        }
        let verdicts = self.verdicts.lock();
        let count = |verdict| verdicts.values().filter(|given| **given == Some(verdict)).count();
        // This member completes the majority.
        let has_majority = count(Verdict::Compatible) >= verdicts.len().div_ceil(2).max(1);
        let needs_majority = purpose == Use::Peers && !current.trusts(&self.identity.chain);
        if count(Verdict::Distrusts) > 0 || (needs_majority && !has_majority) {
            return Err("tls.crt is from a CA that other members do not trust; issue it from the cluster's CA, or first add \
                        the new CA to ca.crt on every member".to_owned());
        }
        if count(Verdict::Distrusted) > 0 {
            return Err("ca.crt drops a CA that another member's certificate is from; keep it until every member has a \
                        certificate from the new CA".to_owned());
        }
        Ok(())
    }

    /// Whether the issuer changes or a CA is dropped, while `current` still works.
    fn needs_agreement(&self, current: &Identity) -> bool {
        let issuers = current.issuers();
        let drops_a_root = current.roots.roots.iter().any(|root| !self.identity.roots.roots.contains(root));
        !issuers.is_empty() && (drops_a_root || issuers != self.identity.issuers())
    }

    async fn handshake(&self, identity: &Identity, member: &MemberAddress) -> io::Result<Option<Verdict>> {
        let mut config = ClientConfig::clone(&identity.client);
        // A resumed session would show the certificate that the member had then.
        config.resumption = rustls::client::Resumption::disabled();
        for issuer in self.identity.issuers() {
            config.alpn_protocols.extend([protocol(WILL_TRUST, issuer), protocol(TRUSTS, issuer)]);
        }
        config.alpn_protocols.push(DISTRUSTS.to_vec());
        let stream = TcpStream::connect(member.dialled.as_str()).await?;
        let stream =
            TlsConnector::from(Arc::new(config)).connect(server_name(&member.advertised)?, stream).await?;
        let (_, session) = stream.get_ref();
        Ok(match session.alpn_protocol() {
            Some(DISTRUSTS) => Some(Verdict::Distrusts),
            Some(response) if response.starts_with(WILL_TRUST) => Some(Verdict::Compatible),
            _ if !self.identity.trusts(session.peer_certificates().unwrap_or_default()) => {
                Some(Verdict::Distrusted)
            }
            Some(_) => Some(Verdict::Compatible),
            None => None,
        })
    }
}

/// The configuration with which to respond to `hello`. Only a probe negotiates a protocol.
pub fn server_config(
    hello: &ClientHello<'_>,
    current: &Identity,
    candidate: Option<&Candidate>,
) -> Arc<ServerConfig> {
    if !hello.alpn().is_some_and(|mut offered| offered.any(|protocol| protocol == DISTRUSTS)) {
        return current.server.clone();
    }
    // rustls selects the first of these that the client offers.
    let mut config = ServerConfig::clone(&current.server);
    if let Some(candidate) = candidate {
        config
            .alpn_protocols
            .extend(candidate.identity.roots.roots.iter().map(|root| protocol(WILL_TRUST, root)));
    }
    config.alpn_protocols.extend(current.roots.roots.iter().map(|root| protocol(TRUSTS, root)));
    config.alpn_protocols.push(DISTRUSTS.to_vec());
    Arc::new(config)
}

/// Appends the SHA-256 of a CA's public key to `prefix`.
fn protocol(prefix: &[u8], authority: &TrustAnchor<'_>) -> Vec<u8> {
    let sha256 = TLS13_AES_128_GCM_SHA256.tls13().expect("it is a suite of TLS 1.3").common.hash_provider;
    [prefix, sha256.hash(&authority.subject_public_key_info).as_ref()].concat()
}
