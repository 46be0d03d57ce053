//! Parses a JWK set (RFC 7517) into verification keys, and verifies signatures with them.
//!
//! Providers publish encryption keys, certificates and keys for other algorithms next to their signing keys. Each key is
//! therefore parsed on its own, and one that is not understood is skipped (RFC 7517, section 5).

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::signature::{self, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use ring::hmac;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::Deserialize;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::auth::caller::Fingerprint;

/// The supported algorithms, for error messages.
pub const ALGORITHMS: &str = "HS256, RS256, ES256 or EdDSA";

/// The minimum length of an HMAC secret, in bytes (RFC 7518, section 3.2).
const MIN_SECRET_BYTES: usize = 32;

/// The minimum length of an RSA modulus, in bytes (RFC 7518, section 3.3).
const MIN_MODULUS_BYTES: usize = 256;

/// The length of a P-256 coordinate, and of an Ed25519 public key, in bytes.
const COORDINATE_BYTES: usize = 32;

/// The first byte of an uncompressed elliptic curve point (SEC 1, section 2.3.3).
const UNCOMPRESSED_POINT: u8 = 4;

/// A key that verifies token signatures.
pub struct Key {
    /// The key's `kid`.
    pub id: Option<String>,
    /// The only algorithm that this key may be used with.
    pub algorithm: Algorithm,
    /// The public key or the secret.
    pub material: DecodingKey,
    /// Identifies the key material, even if the `kid` is absent or reused.
    pub fingerprint: Fingerprint,
}

/// Where a JWK set came from, which decides how strictly it is read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// The operator's file. A defective key is an error, because the operator can correct it.
    File,
    /// A provider's URL. A defective key is skipped, and so is an HMAC secret, with which any reader could sign tokens.
    Url,
}

#[derive(Deserialize)]
struct JwkSet {
    keys: Vec<Value>,
}

/// Parses the signature keys of a JWK set.
///
/// # Errors
/// Returns a message if the set is malformed or has no usable key. The message never contains key material.
pub fn parse(bytes: &[u8], origin: Origin) -> Result<Vec<Key>, String> {
    // Report only the position, because the parser's message can contain key material.
    let set: JwkSet = serde_json::from_slice(bytes).map_err(|error| {
        format!("not a valid JWK set: see line {}, column {}", error.line(), error.column())
    })?;
    let mut keys: Vec<Key> = Vec::new();
    let mut skipped = String::new();
    for jwk in &set.keys {
        let Some(algorithm) = algorithm(jwk) else { continue };
        let id = jwk["kid"].as_str().map(str::to_owned);
        let name = id.as_deref().unwrap_or("without kid");
        let material = if algorithm == Algorithm::HS256 && origin == Origin::Url {
            Err(format!("the key {name} is a secret, which is accepted only from a file"))
        } else if keys.iter().any(|other| other.id == id && other.algorithm == algorithm) {
            Err(format!("there are two keys {name}"))
        } else {
            material(jwk, algorithm).map_err(|defect| format!("the key {name} {defect}"))
        };
        match material {
            Ok(material) => keys.push(Key { id, algorithm, fingerprint: fingerprint(&material), material }),
            // Files with defective EC keys have always loaded, and must continue to.
            Err(reason) if origin == Origin::File && algorithm != Algorithm::ES256 => return Err(reason),
            Err(reason) => skipped = format!(": {reason}"),
        }
    }
    if keys.is_empty() { Err(format!("there is no key for {ALGORITHMS}{skipped}")) } else { Ok(keys) }
}

/// The one algorithm that a key may be used with, or `None` if it is not a signature key or its algorithm is unsupported.
fn algorithm(jwk: &Value) -> Option<Algorithm> {
    let (algorithm, name) = match (jwk["kty"].as_str()?, jwk["crv"].as_str()) {
        ("oct", _) => (Algorithm::HS256, "HS256"),
        ("RSA", _) => (Algorithm::RS256, "RS256"),
        ("EC", Some("P-256")) => (Algorithm::ES256, "ES256"),
        ("OKP", Some("Ed25519")) => (Algorithm::EdDSA, "EdDSA"),
        _ => return None,
    };
    let is_absent_or = |member: &str, wanted: &str| jwk[member].is_null() || jwk[member] == wanted;
    let is_for_signatures = jwk["key_ops"].as_array().is_none_or(|ops| {
        ops.is_empty() || ops.iter().any(|op| matches!(op.as_str(), Some("sign" | "verify")))
    });
    (is_absent_or("alg", name) && is_absent_or("use", "sig") && is_for_signatures).then_some(algorithm)
}

/// Decodes a key. The error is a phrase to follow the key's name.
fn material(jwk: &Value, algorithm: Algorithm) -> Result<DecodingKey, String> {
    let malformed = || "is malformed".to_owned();
    let bytes = |member: &str| -> Result<Vec<u8>, String> {
        let text = jwk[member].as_str().ok_or_else(malformed)?;
        URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).map_err(|_| malformed())
    };
    // Some providers encode integers with a sign byte, or coordinates without their leading zeros.
    let integer = |member: &str| -> Result<Vec<u8>, String> {
        Ok(bytes(member)?.into_iter().skip_while(|byte| *byte == 0).collect())
    };
    match algorithm {
        Algorithm::HS256 => {
            let secret = bytes("k")?;
            if secret.len() < MIN_SECRET_BYTES {
                return Err(format!("is too short: a secret needs {MIN_SECRET_BYTES} bytes"));
            }
            DecodingKey::from_secret(&secret).map_err(|_| malformed())
        }
        Algorithm::RS256 => {
            let (modulus, exponent) = (integer("n")?, integer("e")?);
            if modulus.len() < MIN_MODULUS_BYTES {
                return Err(format!("is too short: an RSA key needs {} bits", 8 * MIN_MODULUS_BYTES));
            }
            Ok(DecodingKey::from_rsa_raw_components(&modulus, &exponent))
        }
        Algorithm::ES256 => {
            let mut point = vec![UNCOMPRESSED_POINT];
            for coordinate in [integer("x")?, integer("y")?] {
                let padding = COORDINATE_BYTES.checked_sub(coordinate.len()).ok_or_else(malformed)?;
                point.resize(point.len() + padding, 0);
                point.extend(coordinate);
            }
            Ok(DecodingKey::from_ec_der(&point))
        }
        Algorithm::EdDSA => {
            let key = bytes("x")?;
            if key.len() < COORDINATE_BYTES {
                return Err(format!("is too short: an Ed25519 key needs {COORDINATE_BYTES} bytes"));
            }
            Ok(DecodingKey::from_ed_der(&key))
        }
        _ => Err(malformed()),
    }
}

fn fingerprint(key: &DecodingKey) -> Fingerprint {
    match key.kind() {
        DecodingKeyKind::SecretOrDer(bytes) | DecodingKeyKind::RsaModulusExponent { n: bytes, .. } => {
            Sha256::digest(bytes).into()
        }
    }
}

/// Makes `jsonwebtoken` verify signatures with `ring`, which TLS already links. This avoids a second implementation of each
/// algorithm.
pub static RING: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(jsonwebtoken::errors::new_error(ErrorKind::UnsupportedAlgorithm)),
    verifier_factory: |algorithm, key| Ok(Box::new(RingVerifier { algorithm: *algorithm, key: key.clone() })),
    key_utils: KeyUtils::new_unimplemented(),
};

struct RingVerifier {
    algorithm: Algorithm,
    key: DecodingKey,
}

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

impl Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> Result<(), signature::Error> {
        let checked = match (self.algorithm, self.key.kind()) {
            (Algorithm::HS256, DecodingKeyKind::SecretOrDer(secret)) => {
                hmac::verify(&hmac::Key::new(hmac::HMAC_SHA256, secret), message, signature)
            }
            (Algorithm::RS256, DecodingKeyKind::RsaModulusExponent { n, e }) => {
                RsaPublicKeyComponents { n, e }.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature)
            }
            (Algorithm::ES256, DecodingKeyKind::SecretOrDer(point)) => {
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(message, signature)
            }
            (Algorithm::EdDSA, DecodingKeyKind::SecretOrDer(key)) => {
                UnparsedPublicKey::new(&ED25519, key).verify(message, signature)
            }
            _ => Err(ring::error::Unspecified),
        };
        checked.map_err(|_| signature::Error::new())
    }
}
