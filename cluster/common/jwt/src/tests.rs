//! Tests every algorithm against `vectors.json`, which has signatures of the text `message` made with Node.js's `crypto` module.

use std::collections::HashMap;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::hmac;
use serde::Deserialize;
use serde_json::Value;

use crate::signature::is_valid;
use crate::{Algorithm, DecodingKey, jwk};

#[derive(Deserialize)]
struct Vector {
    jwk: Value,
    signatures: HashMap<Algorithm, String>,
}

#[test]
fn a_signature_is_valid_only_for_its_message_and_algorithm() {
    let vectors: Vec<Vector> = serde_json::from_str(include_str!("vectors.json")).unwrap();
    let algorithms = Vec::from_iter(vectors.iter().flat_map(|vector| vector.signatures.keys().copied()));
    assert_eq!(algorithms.len(), 12);
    for Vector { jwk, signatures } in &vectors {
        for (&algorithm, signature) in signatures {
            let key = jwk::material(jwk, algorithm).unwrap();
            let signature = URL_SAFE_NO_PAD.decode(signature).unwrap();
            assert!(!is_valid(algorithm, &key, b"another message", &signature), "{algorithm:?}");
            for &other in &algorithms {
                assert_eq!(jwk::is_for(jwk, other), signatures.contains_key(&other), "{other:?}");
                assert_eq!(is_valid(other, &key, b"message", &signature), other == algorithm, "{other:?}");
            }
        }
    }
}

#[test]
fn a_public_key_is_not_an_hmac_secret() {
    let public_key = [7; 32];
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &public_key), b"message");
    assert!(!is_valid(Algorithm::HS256, &DecodingKey::from_ed_der(&public_key), b"message", tag.as_ref()));
}
