//! A CA whose key is kept, so that `holdfast setup` can issue certificates later.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_tls::AUTHORITY_FILE;
use rcgen::{CertificateParams, Issuer, KeyPair};
use rustls::RootCertStore;
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::ParsedCertificate;
use uuid::Uuid;

use super::files::{create, read};
use crate::cluster::cert::{authority_params, end_entity, generation_failure};

const AUTHORITY_KEY_FILE: &str = "ca.key";

/// Ten years, because replacing a CA involves every client.
pub const AUTHORITY_LIFETIME: Duration = Duration::from_secs(3653 * 86_400);
/// Certificates start a day early, so that a host whose clock is set to the wrong time zone accepts them.
const BACKDATING: Duration = Duration::from_secs(86_400);

pub struct Authority {
    dir: PathBuf,
    issuer: Issuer<'static, KeyPair>,
    /// The contents of `ca.crt`.
    pub pem: String,
}

impl Authority {
    /// Writes a new CA to `dir`.
    pub fn generate(dir: &Path, name: &str) -> CliResult {
        let key = KeyPair::generate().map_err(generation_failure)?;
        let params = valid_until(authority_params(name), SystemTime::now() + AUTHORITY_LIFETIME);
        create(&dir.join(AUTHORITY_KEY_FILE), &key.serialize_pem())?;
        create(&dir.join(AUTHORITY_FILE), &params.self_signed(&key).map_err(generation_failure)?.pem())
    }

    /// Reads the CA that was generated with `name`.
    pub fn open(dir: &Path, name: &str) -> Result<Self, Failure> {
        let issuer = Issuer::new(authority_params(name), read_key(&dir.join(AUTHORITY_KEY_FILE))?);
        Ok(Self { dir: dir.to_owned(), issuer, pem: read(&dir.join(AUTHORITY_FILE))? })
    }

    /// Issues a certificate for `key` and `hosts`, in PEM form.
    pub fn issue(
        &self,
        subject: &str,
        hosts: &[String],
        key: &KeyPair,
        expiry: SystemTime,
    ) -> Result<String, Failure> {
        let params = valid_until(end_entity(subject, hosts).map_err(generation_failure)?, expiry);
        let certificate = params.signed_by(key, &self.issuer).map_err(generation_failure)?;
        self.verify(certificate.der()).map_err(|error| {
            Failure::file(
                &self.dir,
                &format!(
                    "ca.crt and ca.key are not this cluster's pair ({error}); restore them from your copy"
                ),
            )
        })?;
        Ok(certificate.pem())
    }

    fn verify(&self, certificate: &CertificateDer<'_>) -> Result<(), rustls::Error> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(
            CertificateDer::pem_slice_iter(self.pem.as_bytes()).map_while(Result::ok),
        );
        let algorithms = rustls::crypto::ring::default_provider().signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(
            &ParsedCertificate::try_from(certificate)?,
            &roots,
            &[],
            UnixTime::now(),
            algorithms,
        )
    }
}

pub fn read_key(path: &Path) -> Result<KeyPair, Failure> {
    KeyPair::from_pem(&read(path)?).map_err(|_| {
        Failure::file(path, &"it is not a PKCS #8 private key in PEM form; restore it from your copy")
    })
}

fn valid_until(mut params: CertificateParams, expiry: SystemTime) -> CertificateParams {
    params.not_before = (SystemTime::now() - BACKDATING).into();
    params.not_after = expiry.into();
    // The default derives from the key, which a renewal keeps, and browsers refuse a repeated serial number.
    params.serial_number = Some(Uuid::new_v4().as_bytes().to_vec().into());
    params
}
