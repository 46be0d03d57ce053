//! A CA whose key is kept, so that `holdfast setup` can issue certificates later. It is generated, or is a company's.
//!
//! Its directory has `ca.key`, the roots that hosts and clients trust in `ca.crt`, and the key's certificate with its chain in
//! `chain.crt`. Release 0.5 wrote no `chain.crt`, and the key's certificate is then the first root.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::Args;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_tls::AUTHORITY_FILE;
use rcgen::{CertificateParams, Issuer, KeyIdMethod, KeyPair};
use rustls::RootCertStore;
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::ParsedCertificate;
use uuid::Uuid;

use super::der::Fields;
use super::files::{read, replace};
use crate::cluster::cert::{authority_params, end_entity, generation_failure, new_key};

const KEY_FILE: &str = "ca.key";
const CHAIN_FILE: &str = "chain.crt";

/// Ten years, because replacing a CA involves every client.
pub const AUTHORITY_LIFETIME: Duration = Duration::from_secs(3653 * 86_400);
/// Certificates start a day early, so that a host whose clock is set to the wrong time zone accepts them.
pub const BACKDATING: Duration = Duration::from_secs(86_400);

/// The flags that name a company's CA.
#[derive(Debug, Args)]
pub struct CompanyCa {
    /// Issue the certificates that clients see from this CA. The PEM file has its certificate, followed by the chain up to the root
    #[arg(long, value_name = "FILE", requires = "ca_key")]
    ca_cert: Option<PathBuf>,
    /// Private key of --ca-cert, in unencrypted PKCS #8 form. It is copied into the directory
    #[arg(long, value_name = "FILE", requires = "ca_cert")]
    ca_key: Option<PathBuf>,
}

impl CompanyCa {
    /// Reads the CA, if there is one, and checks that it can issue a valid certificate for `host`.
    pub fn open(&self, host: &str) -> Result<Option<Authority>, Failure> {
        let (Some(file), Some(key_file)) = (&self.ca_cert, &self.ca_key) else { return Ok(None) };
        let key = KeyPair::from_pem(&read(key_file)?).map_err(|_| {
            Failure::file(
                key_file,
                &"it is not an unencrypted PKCS #8 key; convert it with openssl pkcs8 -topk8 -nocrypt",
            )
        })?;
        let chain = read_certificates(file)?;
        if !chain
            .iter()
            .all(|certificate| Fields::of(certificate).is_some_and(|fields| fields.is_authority()))
        {
            return Err(Failure::file(file, &"it has a certificate that is not a CA's"));
        }
        let authority = Authority::new(file, key, chain);
        let key = new_key()?;
        let sample = authority.sign("sample", &[host.to_owned()], &key, SystemTime::now() + BACKDATING)?;
        authority.verify(&sample).map_err(|error| {
            let fix = "start it with the certificate of --ca-key, followed by a valid chain up to the root";
            Failure::file(file, &format!("it cannot issue a valid certificate ({error}); {fix}"))
        })?;
        Ok(Some(authority))
    }
}

pub struct Authority {
    origin: PathBuf,
    key: KeyPair,
    /// The certificate of `key` and those above it, which end with the root. It is never empty.
    chain: Vec<CertificateDer<'static>>,
    /// The contents of `ca.crt`.
    pub roots: String,
}

impl Authority {
    fn new(origin: &Path, key: KeyPair, chain: Vec<CertificateDer<'static>>) -> Self {
        let roots = pem(&chain[chain.len() - 1]);
        Self { origin: origin.to_owned(), key, chain, roots }
    }

    /// Generates a root. Its name is unique, so that a client can tell it from the one that it replaces.
    pub fn generate(kind: &str) -> Result<Self, Failure> {
        let name = format!("Holdfast {:.8} {kind}", Uuid::new_v4().simple().to_string());
        let key = new_key()?;
        let params = valid_until(authority_params(&name), SystemTime::now() + AUTHORITY_LIFETIME);
        let root = params.self_signed(&key).map_err(generation_failure)?;
        Ok(Self::new(Path::new(kind), key, vec![root.der().clone()]))
    }

    pub fn open(dir: &Path) -> Result<Self, Failure> {
        let chain = if dir.join(CHAIN_FILE).exists() {
            read_certificates(&dir.join(CHAIN_FILE))?
        } else {
            read_certificates(&dir.join(AUTHORITY_FILE))?[..1].to_vec()
        };
        let key = read_key(&dir.join(KEY_FILE))?;
        Ok(Self { origin: dir.to_owned(), key, chain, roots: read(&dir.join(AUTHORITY_FILE))? })
    }

    pub fn save(&self, dir: &Path) -> CliResult {
        replace(&dir.join(KEY_FILE), &self.key.serialize_pem())?;
        replace(
            &dir.join(CHAIN_FILE),
            &String::from_iter(self.chain.iter().map(|certificate| pem(certificate))),
        )?;
        replace(&dir.join(AUTHORITY_FILE), &self.roots)
    }

    /// The root of this CA's own chain, in PEM form.
    pub fn root(&self) -> String {
        pem(&self.chain[self.chain.len() - 1])
    }

    /// Issues a certificate for `key` and `hosts`, and returns it with its intermediates in PEM form.
    pub fn issue(
        &self,
        subject: &str,
        hosts: &[String],
        key: &KeyPair,
        expiry: SystemTime,
    ) -> Result<String, Failure> {
        let certificate = self.sign(subject, hosts, key, expiry)?;
        self.verify(&certificate).map_err(|error| {
            let cause = "ca.crt and ca.key are not this cluster's pair, or the CA has expired or may not name this host";
            Failure::file(&self.origin, &format!("{cause} ({error}); restore them from your copy, or use rotate-ca"))
        })?;
        Ok([&certificate]
            .into_iter()
            .chain(self.intermediates())
            .map(|certificate| pem(certificate))
            .collect())
    }

    fn intermediates(&self) -> &[CertificateDer<'static>] {
        &self.chain[..self.chain.len() - 1]
    }

    fn sign(
        &self,
        subject: &str,
        hosts: &[String],
        key: &KeyPair,
        expiry: SystemTime,
    ) -> Result<CertificateDer<'static>, Failure> {
        let own = Fields::of(&self.chain[0])
            .ok_or_else(|| Failure::file(&self.origin, &"the CA's certificate is malformed"))?;
        let mut params = valid_until(end_entity(subject, hosts).map_err(generation_failure)?, expiry);
        params.use_authority_key_identifier_extension = own.key_id().is_some();
        let mut issuer = CertificateParams::default();
        issuer.key_identifier_method = KeyIdMethod::PreSpecified(own.key_id().unwrap_or_default().to_vec());
        let draft = params.signed_by(key, &Issuer::new(issuer, &self.key)).map_err(generation_failure)?;
        let draft = Fields::of(draft.der()).expect("a generated certificate is well-formed");
        Ok(draft.issued_by(&own, &self.key).map_err(generation_failure)?.into())
    }

    fn verify(&self, certificate: &CertificateDer<'_>) -> Result<(), rustls::Error> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(
            CertificateDer::pem_slice_iter(self.roots.as_bytes()).map_while(Result::ok),
        );
        let algorithms = holdfast_tls::provider().signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(
            &ParsedCertificate::try_from(certificate)?,
            &roots,
            self.intermediates(),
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

/// Reads one or more certificates.
fn read_certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Failure> {
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(read(path)?.as_bytes()).collect();
    found
        .ok()
        .filter(|found| !found.is_empty())
        .ok_or_else(|| Failure::file(path, &"it has no certificate in PEM form"))
}

fn pem(certificate: &[u8]) -> String {
    let lines = Vec::from_iter(certificate.chunks(48).map(|line| STANDARD.encode(line)));
    format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", lines.join("\n"))
}

fn valid_until(mut params: CertificateParams, expiry: SystemTime) -> CertificateParams {
    params.not_before = (SystemTime::now() - BACKDATING).into();
    params.not_after = expiry.into();
    // The default derives from the key, which a renewal keeps, and browsers refuse a repeated serial number.
    params.serial_number = Some(Uuid::new_v4().as_bytes().to_vec().into());
    params
}
