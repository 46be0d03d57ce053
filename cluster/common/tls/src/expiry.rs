//! Tracks when the certificates that this process uses expire, for the `/metrics` routes and the health checks.
//!
//! Certificates are loaded in many places, including the SDK, so the table is process-wide. A file is recorded when its contents
//! are put to use: a replacement that was rejected does not hide the expiry of the certificate that is still being served.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use holdfast_metrics::Text;
use parking_lot::Mutex;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use crate::x509::{Summary, summarize};

/// What a file of certificates is used for. One file can have several uses, which are reloaded independently.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Usage {
    /// Serving clients.
    Server,
    /// Mutual TLS between members.
    Peer,
    /// Verifying the cluster's nodes, as their client.
    Cluster,
    /// Connecting to third-party servers.
    External,
}

impl Usage {
    const fn label(self) -> &'static str {
        match self {
            Self::Server => "server",
            Self::Peer => "peer",
            Self::Cluster => "cluster",
            Self::External => "external",
        }
    }
}

static IN_USE: Mutex<BTreeMap<(Usage, PathBuf), Vec<Summary>>> = Mutex::new(BTreeMap::new());

/// Records that the certificates in `pem`, read from `path`, are now in use, in place of the file's earlier contents.
pub fn record(usage: Usage, path: &Path, pem: &[u8]) {
    let certificates = CertificateDer::pem_slice_iter(pem).map_while(Result::ok);
    let summaries = certificates.filter_map(|der| summarize(&der)).collect();
    IN_USE.lock().insert((usage, path.to_owned()), summaries);
}

/// When a certificate or CA that this process uses expires.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CertificateExpiry {
    /// The file that it was loaded from.
    pub path: PathBuf,
    /// The subject's common name, or an empty string if it has none.
    pub subject: String,
    /// The end of the validity period, in seconds since the Unix epoch.
    pub not_after_seconds: i64,
}

/// Lists the certificates and CAs that this process uses. A file with several uses is listed once.
#[must_use]
pub fn certificate_expiries() -> Vec<CertificateExpiry> {
    let mut expiries = BTreeSet::new();
    for ((_, path), summaries) in &*IN_USE.lock() {
        expiries.extend(summaries.iter().map(|summary| CertificateExpiry {
            path: path.clone(),
            subject: summary.common_name.clone(),
            not_after_seconds: i64::try_from(summary.not_after_seconds).unwrap_or(i64::MAX),
        }));
    }
    expiries.into_iter().collect()
}

/// Writes the expiry time of every certificate that this process has loaded from a configured file.
pub fn certificate_metrics(out: &mut Text) {
    let mut family = out.gauges(
        "holdfast_certificate_expiry_timestamp_seconds",
        "Unix time at which a loaded certificate or CA expires, by usage, file, index in the file and subject.",
    );
    let in_use = IN_USE.lock();
    for ((usage, path), summaries) in &*in_use {
        let file = path.display().to_string();
        for (index, summary) in summaries.iter().enumerate() {
            let index = index.to_string();
            let labels = [
                ("usage", usage.label()),
                ("file", file.as_str()),
                ("index", index.as_str()),
                ("subject", summary.common_name.as_str()),
            ];
            family.value(&labels, summary.not_after_seconds);
        }
    }
}
