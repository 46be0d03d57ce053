//! Reads one JSON Web Key (RFC 7517).

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};
use serde_json::{Value, json};

/// The minimum length of an HMAC secret, in bytes (RFC 7518, section 3.2).
const MIN_SECRET_BYTES: usize = 32;

/// The minimum length of an RSA modulus, in bytes (RFC 7518, section 3.3).
const MIN_MODULUS_BYTES: usize = 256;

/// The length of a P-256 coordinate, and of an Ed25519 public key, in bytes.
const COORDINATE_BYTES: usize = 32;

/// The length of a P-384 coordinate, in bytes.
const P384_COORDINATE_BYTES: usize = 48;

/// The first byte of an uncompressed elliptic curve point (SEC 1, section 2.3.3).
const UNCOMPRESSED_POINT: u8 = 4;

/// Whether a key's type, curve and declared purpose allow it to verify signatures of this algorithm.
#[must_use]
pub fn is_for(jwk: &Value, algorithm: Algorithm) -> bool {
    let has_type = match algorithm.family() {
        AlgorithmFamily::Hmac => jwk["kty"] == "oct",
        AlgorithmFamily::Rsa => jwk["kty"] == "RSA",
        AlgorithmFamily::Ec if algorithm == Algorithm::ES384 => jwk["kty"] == "EC" && jwk["crv"] == "P-384",
        AlgorithmFamily::Ec => jwk["kty"] == "EC" && jwk["crv"] == "P-256",
        AlgorithmFamily::Ed => jwk["kty"] == "OKP" && jwk["crv"] == "Ed25519",
    };
    let is_absent_or = |member: &str, wanted: Value| jwk[member].is_null() || jwk[member] == wanted;
    let is_for_signatures = jwk["key_ops"].as_array().is_none_or(|ops| {
        ops.is_empty() || ops.iter().any(|op| matches!(op.as_str(), Some("sign" | "verify")))
    });
    has_type
        && is_absent_or("alg", json!(algorithm))
        && is_absent_or("use", json!("sig"))
        && is_for_signatures
}

/// Decodes a key that [`is_for`] this algorithm.
///
/// # Errors
/// If the key is malformed or too short, returns a phrase to follow the key's name.
pub fn material(jwk: &Value, algorithm: Algorithm) -> Result<DecodingKey, String> {
    let malformed = || "is malformed".to_owned();
    let bytes = |member: &str| -> Result<Vec<u8>, String> {
        let text = jwk[member].as_str().ok_or_else(malformed)?;
        URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).map_err(|_| malformed())
    };
    // Some providers encode integers with a sign byte, or coordinates without their leading zeros.
    let integer = |member: &str| -> Result<Vec<u8>, String> {
        Ok(bytes(member)?.into_iter().skip_while(|byte| *byte == 0).collect())
    };
    match algorithm.family() {
        AlgorithmFamily::Hmac => {
            let secret = bytes("k")?;
            if secret.len() < MIN_SECRET_BYTES {
                return Err(format!("is too short: a secret needs {MIN_SECRET_BYTES} bytes"));
            }
            DecodingKey::from_secret(&secret).map_err(|_| malformed())
        }
        AlgorithmFamily::Rsa => {
            let (modulus, exponent) = (integer("n")?, integer("e")?);
            if modulus.len() < MIN_MODULUS_BYTES {
                return Err(format!("is too short: an RSA key needs {} bits", 8 * MIN_MODULUS_BYTES));
            }
            Ok(DecodingKey::from_rsa_raw_components(&modulus, &exponent))
        }
        AlgorithmFamily::Ec => {
            let length = if algorithm == Algorithm::ES384 { P384_COORDINATE_BYTES } else { COORDINATE_BYTES };
            let mut point = vec![UNCOMPRESSED_POINT];
            for coordinate in [integer("x")?, integer("y")?] {
                let padding = length.checked_sub(coordinate.len()).ok_or_else(malformed)?;
                point.resize(point.len() + padding, 0);
                point.extend(coordinate);
            }
            Ok(DecodingKey::from_ec_der(&point))
        }
        AlgorithmFamily::Ed => {
            let key = bytes("x")?;
            if key.len() < COORDINATE_BYTES {
                return Err(format!("is too short: an Ed25519 key needs {COORDINATE_BYTES} bytes"));
            }
            Ok(DecodingKey::from_ed_der(&key))
        }
    }
}
