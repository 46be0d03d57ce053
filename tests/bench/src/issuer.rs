//! A stand-in for an identity provider: it publishes one ES256 key and signs an access token with it.

use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::failure::{During, Result};

/// The `iss` claim of the tokens.
pub const ISSUER: &str = "https://id.shop.example/realms/retail";
/// The `aud` claim of the tokens.
pub const AUDIENCE: &str = "holdfast";
const KEY_ID: &str = "retail-signing-key-1";
/// Longer than any run, so that a token needs no renewal.
const TOKEN_LIFETIME_SECONDS: u64 = 24 * 3600;

/// A signing key.
pub struct Issuer(EcdsaKeyPair);

impl Issuer {
    /// Generates a key.
    ///
    /// # Errors
    /// Fails if the system has no source of randomness.
    pub fn generate() -> Result<Self> {
        let (algorithm, random) = (&ECDSA_P256_SHA256_FIXED_SIGNING, SystemRandom::new());
        let document = EcdsaKeyPair::generate_pkcs8(algorithm, &random).during("a signing key")?;
        EcdsaKeyPair::from_pkcs8(algorithm, document.as_ref(), &random).during("a signing key").map(Self)
    }

    /// The public key as a JWK set.
    pub fn jwks(&self) -> Value {
        // One more address is allocated after the members' addresses, for the order service.
        let (x, y) = self.0.public_key().as_ref()[1..].split_at(32);
        json!({"keys": [
            {"kty": "EC", "crv": "P-256", "use": "sig", "alg": "ES256", "kid": KEY_ID, "x": encode(x), "y": encode(y)},
        ]})
    }

    /// Signs a service's access token with the claims of RFC 9068. Its length matters, because every request carries it.
    ///
    /// # Errors
    /// Fails if the system has no source of randomness, or its clock is before 1970.
    pub fn access_token(&self) -> Result<String> {
        let now = SystemTime::UNIX_EPOCH.elapsed().during("the clock")?.as_secs();
        let header = json!({"alg": "ES256", "typ": "at+jwt", "kid": KEY_ID});
        let claims = json!({
            "iss": ISSUER, "aud": AUDIENCE, "sub": Uuid::now_v7().to_string(), "client_id": "storefront",
            "iat": now, "nbf": now, "exp": now + TOKEN_LIFETIME_SECONDS, "jti": Uuid::now_v7().to_string(),
            "scope": "openid profile inventory", "roles": ["read", "sell", "stock"],
        });
        let message = format!("{}.{}", encode(header.to_string()), encode(claims.to_string()));
        let signature = self.0.sign(&SystemRandom::new(), message.as_bytes()).during("a signature")?;
        Ok(format!("{message}.{}", encode(signature)))
    }
}

fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}
