//! Authenticates callers by JWT (RFC 7519), for `Auth`. Signatures are verified with the keys in a JWK set file (RFC 7517),
//! which is reloaded when it changes.
//!
//! Each key is bound to one algorithm, and the token's `alg` header cannot select another. This prevents algorithm confusion, in
//! which a token is signed using a public key as the HMAC secret.

use std::path::PathBuf;
use std::sync::Arc;

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{Actor, Role, Roles, StoreId};
use holdfast_tls::watch_for_changes;
use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::{Error, ErrorKind};
use jsonwebtoken::jwk::{AlgorithmParameters, EllipticCurve, Jwk, JwkSet, KeyAlgorithm, PublicKeyUse};
use jsonwebtoken::signature::{self, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind, Validation, decode, decode_header};
use parking_lot::RwLock;
use ring::hmac;
use ring::signature::{ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey};
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::{Caller, unauthenticated};

/// The prefix of a JWT caller's actor name, which keeps it distinct from API keys and the administrator.
const ACTOR_PREFIX: &str = "jwt:";

/// The prefix of every JWT: the Base64 encoding of `{"`, with which its JSON header starts.
const JWT_PREFIX: &str = "eyJ";

/// The minimum length of an HMAC secret, in bytes (RFC 7518, section 3.2).
const MIN_SECRET_BYTES: usize = 32;

/// The minimum length of an RSA modulus, in bytes (RFC 7518, section 3.3).
const MIN_MODULUS_BYTES: usize = 256;

/// The settings with which a node validates JWTs.
#[derive(Debug, Clone)]
pub struct TokenSettings {
    /// The path of the JWK set file that contains the keys for verifying token signatures.
    pub keys: PathBuf,
    /// The value that a token's issuer claim (`iss`) must have.
    pub issuer: String,
    /// The value that a token's audience claim (`aud`) must equal or contain.
    pub audience: String,
    /// The tolerated clock skew between the issuer and this node, in seconds.
    pub leeway: u64,
}

/// Validates JWTs against the keys in the JWK set file. Cheap to clone.
#[derive(Clone)]
pub struct Tokens(Arc<Inner>);

struct Inner {
    settings: TokenSettings,
    current: RwLock<KeySet>,
}

/// The parsed keys, and the file's bytes for detecting changes.
struct KeySet {
    file: Vec<u8>,
    keys: Arc<[Key]>,
}

/// A key that verifies token signatures.
struct Key {
    id: Option<String>,
    key: DecodingKey,
    /// The validation rules for tokens signed with this key, including the algorithm.
    validation: Validation,
}

/// The claims that Holdfast reads itself, in addition to those that `jsonwebtoken` validates.
#[derive(Deserialize)]
struct Claims {
    sub: String,
    /// The expiry in Unix seconds, which may be fractional.
    exp: f64,
    /// The role names that the token grants. Unknown names are ignored, because they may be meant for other services.
    #[serde(default)]
    roles: Vec<String>,
    #[serde(default, deserialize_with = "reject_null")]
    stores: Option<Vec<StoreId>>,
}

/// Deserializes the `stores` claim, rejecting `null`. An absent claim grants all stores, so treating `null` as absent would grant
/// every store when the issuer failed to fill the claim in.
fn reject_null<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Vec<StoreId>>, D::Error> {
    Vec::deserialize(deserializer).map(Some)
}

impl Tokens {
    /// Loads the JWK set.
    ///
    /// # Errors
    /// Returns a message if the file is unreadable or its keys are unusable.
    pub fn open(settings: TokenSettings) -> Result<Self, String> {
        // This fails harmlessly if the process has already installed the provider.
        let _ = RING.install_default();
        let current = RwLock::new(KeySet::read(&settings)?);
        Ok(Self(Arc::new(Inner { settings, current })))
    }

    /// Reloads the keys whenever the file changes. Never returns.
    pub async fn watch_for_changes(self) {
        watch_for_changes("keys", &self.0.settings.keys, || self.reload()).await;
    }

    /// Reloads the keys. Returns whether the file has changed.
    fn reload(&self) -> Result<bool, String> {
        let current = KeySet::read(&self.0.settings)?;
        let is_new = current.file != self.0.current.read().file;
        if is_new {
            *self.0.current.write() = current;
        }
        Ok(is_new)
    }

    /// Whether a bearer credential has the shape of a JWT. It may still be invalid.
    pub fn is_jwt(shown: &str) -> bool {
        shown.starts_with(JWT_PREFIX) && shown.matches('.').count() == 2
    }

    /// Validates a token and returns its caller.
    ///
    /// # Errors
    /// Fails if the token is invalid or grants no role.
    pub fn caller(&self, token: &str) -> Result<Caller, Problem> {
        let refused = |error: Error| unauthenticated(rejection_reason(error.kind()));
        let id = decode_header(token).map_err(refused)?.kid;
        let keys = self.0.current.read().keys.clone();
        let key = keys.iter().find(|key| key.id == id);
        let key = key.ok_or_else(|| unauthenticated("the token's signing key (kid) is unknown"))?;
        let claims = decode::<Value>(token, &key.key, &key.validation).map_err(refused)?.claims;
        let senseless =
            |error: String| unauthenticated(&format!("the token's claims cannot be read: {error}"));
        let claims = Claims::deserialize(claims).map_err(|error| senseless(error.to_string()))?;
        let name = Actor::new(format!("{ACTOR_PREFIX}{}", claims.sub));
        let name = name.map_err(|error| senseless(format!("sub: {error}")))?;
        let roles: Vec<Role> = claims.roles.iter().filter_map(|role| role.parse().ok()).collect();
        let roles = Roles::of(&roles).ok_or_else(|| {
            Problem::new(
                ErrorCode::Forbidden,
                format!("{name} has none of the roles read, sell, stock and admin"),
            )
        })?;
        let until = (claims.exp as u64).saturating_add(self.0.settings.leeway);
        Ok(Caller { name, roles, stores: claims.stores.map(Into::into), until: Some(until) })
    }
}

/// The error detail for an invalid token. It never echoes any part of the token.
fn rejection_reason(error: &ErrorKind) -> &'static str {
    match error {
        ErrorKind::ExpiredSignature => "the token has expired",
        ErrorKind::ImmatureSignature => "the token is not valid yet",
        ErrorKind::InvalidSignature => "the token's signature is invalid",
        ErrorKind::InvalidAlgorithm => "the token's algorithm does not match its signing key",
        ErrorKind::InvalidIssuer => "the token is from another issuer",
        ErrorKind::InvalidAudience => "the token is for another audience",
        ErrorKind::MissingRequiredClaim(_) | ErrorKind::InvalidClaimFormat(_) => {
            "the token must have the claims iss, aud, sub and exp (in seconds)"
        }
        _ => "the token cannot be read, or its algorithm is not HS256, RS256 or EdDSA",
    }
}

impl KeySet {
    fn read(settings: &TokenSettings) -> Result<Self, String> {
        let named = |what: String| format!("{}: {what}", settings.keys.display());
        let file = std::fs::read(&settings.keys).map_err(|error| named(error.to_string()))?;
        let keys = keys(&file, settings).map_err(named)?;
        Ok(Self { file, keys: keys.into() })
    }
}

/// Parses the signature keys of a JWK set. Keys for other uses or algorithms are skipped, but at least one must remain.
fn keys(file: &[u8], settings: &TokenSettings) -> Result<Vec<Key>, String> {
    // Report only the position, because the parser's message can contain key material.
    let set: JwkSet = serde_json::from_slice(file).map_err(|error| {
        format!("not a valid JWK set: see line {}, column {}", error.line(), error.column())
    })?;
    let mut keys: Vec<Key> = Vec::new();
    for jwk in &set.keys {
        let Some(algorithm) = algorithm(jwk) else { continue };
        let id = jwk.common.key_id.clone();
        let name = id.as_deref().unwrap_or("without kid");
        let key = DecodingKey::from_jwk(jwk).map_err(|_| format!("the key {name} is malformed"))?;
        if !is_long_enough(&key) {
            return Err(format!(
                "the key {name} is too short: a secret needs {MIN_SECRET_BYTES} bytes, an RSA key {} bits",
                8 * MIN_MODULUS_BYTES
            ));
        }
        if keys.iter().any(|other| other.id == id) {
            return Err(format!("there are two keys {name}"));
        }
        keys.push(Key { id, key, validation: validation(algorithm, settings) });
    }
    if keys.is_empty() { Err("there is no key for HS256, RS256 or EdDSA".to_owned()) } else { Ok(keys) }
}

/// The one algorithm that a key may be used with, or `None` if it is not a signature key or its algorithm is unsupported.
fn algorithm(jwk: &Jwk) -> Option<Algorithm> {
    let algorithm = match &jwk.algorithm {
        AlgorithmParameters::OctetKey(_) => Algorithm::HS256,
        AlgorithmParameters::RSA(_) => Algorithm::RS256,
        AlgorithmParameters::OctetKeyPair(pair) if pair.curve == EllipticCurve::Ed25519 => Algorithm::EdDSA,
        _ => return None,
    };
    let is_for_it = jwk.common.key_algorithm.is_none_or(|said| said == KeyAlgorithm::from(algorithm));
    let purpose = jwk.common.public_key_use.as_ref();
    (is_for_it && purpose.is_none_or(|purpose| *purpose == PublicKeyUse::Signature)).then_some(algorithm)
}

fn is_long_enough(key: &DecodingKey) -> bool {
    match key.kind() {
        DecodingKeyKind::SecretOrDer(bytes) => bytes.len() >= MIN_SECRET_BYTES,
        DecodingKeyKind::RsaModulusExponent { n, .. } => n.len() >= MIN_MODULUS_BYTES,
    }
}

fn validation(algorithm: Algorithm, settings: &TokenSettings) -> Validation {
    let mut validation = Validation::new(algorithm);
    validation.set_required_spec_claims(&["exp", "iss", "aud", "sub"]);
    validation.set_issuer(&[&settings.issuer]);
    validation.set_audience(&[&settings.audience]);
    validation.leeway = settings.leeway;
    validation.validate_nbf = true;
    validation
}

/// Makes `jsonwebtoken` verify signatures with `ring`, which TLS already links. This avoids a second implementation of each
/// algorithm.
static RING: CryptoProvider = CryptoProvider {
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
            (Algorithm::EdDSA, DecodingKeyKind::SecretOrDer(key)) => {
                UnparsedPublicKey::new(&ED25519, key).verify(message, signature)
            }
            _ => Err(ring::error::Unspecified),
        };
        checked.map_err(|_| signature::Error::new())
    }
}

#[cfg(test)]
mod tests;
