//! Parses a JWK set (RFC 7517) into the keys that verify access tokens. Each key is bound to one algorithm.
//!
//! Providers publish encryption keys, certificates and keys for other algorithms next to their signing keys. Each key is
//! therefore parsed on its own, and one that is not understood is skipped (RFC 7517, section 5).

use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use serde::Deserialize;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::jwk::{is_for, material};

/// The supported algorithms, for error messages.
pub const ALGORITHMS: &str = "HS256, RS256, ES256 or EdDSA";

/// The SHA-256 of the key that signed a JWT.
pub type Fingerprint = [u8; 32];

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
    [Algorithm::HS256, Algorithm::RS256, Algorithm::ES256, Algorithm::EdDSA]
        .into_iter()
        .find(|algorithm| is_for(jwk, *algorithm))
}

fn fingerprint(key: &DecodingKey) -> Fingerprint {
    match key.kind() {
        DecodingKeyKind::SecretOrDer(bytes) | DecodingKeyKind::RsaModulusExponent { n: bytes, .. } => {
            Sha256::digest(bytes).into()
        }
    }
}
