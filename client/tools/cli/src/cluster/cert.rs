//! `holdfast cert`: generates CAs and certificates for trying out TLS on a development cluster. `setup` shares the
//! certificates' profiles.

use std::fs::{DirBuilder, OpenOptions};
use std::io::Write;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Subcommand};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair,
    KeyUsagePurpose,
};
use serde_json::json;

/// The file names that nodes and services expect in a certificate directory.
const CERTIFICATE: &str = "tls.crt";
const KEY: &str = "tls.key";
const AUTHORITY: &str = "ca.crt";

/// The mode of generated files, which gives access only to their owner.
const SECRET_MODE: u32 = 0o600;
/// The mode of generated directories, which gives access only to their owner.
const SECRET_DIR_MODE: u32 = 0o700;

/// Apple's devices refuse a server certificate that is valid for longer, even from a CA that the user trusts.
const APPLE_MAX_LIFETIME: Duration = Duration::from_secs(825 * 86_400);

/// Subcommands of `holdfast cert`.
#[derive(Debug, Subcommand)]
pub enum CertCommand {
    /// Generate CAs and certificates for a development cluster
    ///
    /// DIR/server holds the certificate that nodes and services present to clients (--tls); clients trust it with
    /// DIR/server/ca.crt (--ca). DIR/peer holds the certificate for traffic between nodes (--peer-tls). It has a separate CA,
    /// because anyone with a certificate from that CA is accepted as a node. The CAs' private keys are discarded, so use
    /// holdfast setup in production.
    Dev(Dev),
}

/// Arguments of `holdfast cert dev`.
#[derive(Debug, Args)]
pub struct Dev {
    /// Output directory. It must not contain certificates yet
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Additional host names or IP addresses for the certificates. localhost, 127.0.0.1 and ::1 are always included
    #[arg(long, value_name = "HOST", value_delimiter = ',')]
    host: Vec<String>,
}

impl CertCommand {
    pub fn run(self, out: &Output) -> CliResult {
        match self {
            Self::Dev(dev) => dev.run(out),
        }
    }
}

impl Dev {
    fn run(self, out: &Output) -> CliResult {
        let mut hosts = vec!["localhost".to_owned(), "127.0.0.1".to_owned(), "::1".to_owned()];
        hosts.extend(self.host.iter().filter(|host| !hosts.contains(host)).cloned().collect::<Vec<_>>());
        for (name, what) in [("server", "Holdfast development"), ("peer", "Holdfast development, peers")] {
            make(&self.out.join(name), what, &hosts)?;
        }
        warn_of_lifetime(Duration::MAX, "use holdfast setup for them", out);
        let (server, peer) = (self.out.join("server"), self.out.join("peer"));
        if out.is_json() {
            return out.json(
                &json!({"server": server, "peer": peer, "ca": server.join(AUTHORITY), "hosts": hosts}),
            );
        }
        out.line(&format!("nodes:    --tls {} --peer-tls {}", server.display(), peer.display()))?;
        out.line(&format!("services: --tls {} --ca {}", server.display(), server.join(AUTHORITY).display()))?;
        out.line(&format!("clients:  --ca {}", server.join(AUTHORITY).display()))
    }
}

/// Generates a CA and one certificate signed by it, and writes them to `dir`.
fn make(dir: &Path, name: &str, hosts: &[String]) -> CliResult {
    let authority =
        CertifiedIssuer::self_signed(authority_params(name), new_key()?).map_err(generation_failure)?;
    let key = new_key()?;
    let certificate = end_entity(name, hosts).and_then(|params| params.signed_by(&key, &authority));
    let certificate = certificate.map_err(generation_failure)?;
    let made = DirBuilder::new().recursive(true).mode(SECRET_DIR_MODE).create(dir);
    made.map_err(|error| Failure::file(dir, &error))?;
    write(&dir.join(AUTHORITY), &authority.pem())?;
    write(&dir.join(CERTIFICATE), &certificate.pem())?;
    write(&dir.join(KEY), &key.serialize_pem())
}

/// Warns if a server certificate is valid for too long, from its start to its end.
pub fn warn_of_lifetime(lifetime: Duration, remedy: &str, out: &Output) {
    if lifetime > APPLE_MAX_LIFETIME {
        out.note(&format!(
            "warning: iPhones, iPads and Macs refuse a server certificate that is valid for more than 825 days; {remedy}"
        ));
    }
}

/// Generates a P-256 key. The library's default is P-384, which makes a handshake several times as costly, and so lets a burst of
/// new connections overload a server.
pub fn new_key() -> Result<KeyPair, Failure> {
    KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).map_err(generation_failure)
}

pub fn generation_failure(error: rcgen::Error) -> Failure {
    Failure::Usage(format!("cannot generate a certificate: {error}"))
}

/// The profile of a CA.
pub fn authority_params(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, format!("{name} authority"));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

/// The profile of a certificate for both ends of a connection.
pub fn end_entity(name: &str, hosts: &[String]) -> Result<CertificateParams, rcgen::Error> {
    let mut params = CertificateParams::new(hosts)?;
    params.distinguished_name.push(DnType::CommonName, name);
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages =
        vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

/// Creates a file that only its owner can read. Fails if the file exists.
fn write(path: &Path, text: &str) -> CliResult {
    let file = OpenOptions::new().write(true).create_new(true).mode(SECRET_MODE).open(path);
    let written = file.and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|error| Failure::file(path, &error))
}

#[cfg(test)]
mod tests {
    #[test]
    fn keys_are_p256_whatever_the_librarys_default() {
        assert_eq!(super::new_key().ok().unwrap().algorithm(), &rcgen::PKCS_ECDSA_P256_SHA256);
    }
}
