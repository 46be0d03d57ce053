//! The keys and tokens that the sign-in tests share.

mod flow;
mod id_token;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

const ISSUER: &str = "https://id.example";
const CLIENT: &str = "back:office";
const NONCE: &str = "once";

fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

/// Overrides members of an object. A null removes the member.
fn with(mut object: Value, changes: &Value) -> Value {
    let members = object.as_object_mut().unwrap();
    members.extend(changes.as_object().unwrap().clone());
    members.retain(|_, value| !value.is_null());
    object
}

fn key_pair(id: u8) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[id; 32]).unwrap()
}

fn jwk(id: u8) -> Value {
    json!({"kty": "OKP", "crv": "Ed25519", "kid": id.to_string(), "x": encode(key_pair(id).public_key())})
}

/// The signed part of a token, with changes to a valid header and valid claims.
fn message(header: &Value, claims: &Value) -> String {
    let header = with(json!({"alg": "EdDSA"}), header);
    let valid = json!({"iss": ISSUER, "aud": CLIENT, "sub": "7", "iat": 0, "exp": u32::MAX, "nonce": NONCE});
    format!("{}.{}", encode(header.to_string()), encode(with(valid, claims).to_string()))
}

fn token(key_id: u8, header: &Value, claims: &Value) -> String {
    let message = message(header, claims);
    format!("{message}.{}", encode(key_pair(key_id).sign(message.as_bytes())))
}
