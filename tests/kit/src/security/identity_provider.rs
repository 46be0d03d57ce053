//! An identity provider that signs tokens with ES256 and publishes its keys over HTTP, in the shape of Keycloak's JWK set.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::SystemTime;

use axum::Router;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Html;
use axum::routing::get;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use crate::mock_server::MockServer;

const ISSUER: &str = "https://id.example/realms/shop";
const AUDIENCE: &str = "https://holdfast.example/api";
const JWKS_PATH: &str = "/realms/shop/protocol/openid-connect/certs";

/// An ES256 signing key.
pub struct SigningKey {
    id: String,
    pair: EcdsaKeyPair,
}

impl SigningKey {
    /// Generates a key with the `kid` `id`.
    #[must_use]
    pub fn generate(id: &str) -> Self {
        let (algorithm, random) = (&ECDSA_P256_SHA256_FIXED_SIGNING, SystemRandom::new());
        let pkcs8 = EcdsaKeyPair::generate_pkcs8(algorithm, &random).expect("a key is generated");
        let pair = EcdsaKeyPair::from_pkcs8(algorithm, pkcs8.as_ref(), &random).expect("the key is valid");
        Self { id: id.to_owned(), pair }
    }

    /// Signs a token that is valid for an hour. `claims` adds to and overrides `iss`, `aud` and `exp`.
    #[must_use]
    pub fn token(&self, claims: &Value) -> String {
        self.token_of_type("at+jwt", claims)
    }

    pub(super) fn token_of_type(&self, kind: &str, claims: &Value) -> String {
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("it is after 1970");
        let mut all = json!({"iss": ISSUER, "aud": AUDIENCE, "exp": now.as_secs() + 3600});
        for (name, value) in claims.as_object().expect("claims are an object") {
            all[name.as_str()] = value.clone();
        }
        let header = json!({"alg": "ES256", "typ": kind, "kid": self.id});
        let message = [header, all].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature = self.pair.sign(&SystemRandom::new(), message.as_bytes()).expect("it is signed");
        format!("{message}.{}", URL_SAFE_NO_PAD.encode(signature))
    }

    /// The public key.
    #[must_use]
    pub fn jwk(&self) -> Value {
        let (x, y) = self.pair.public_key().as_ref()[1..].split_at(32);
        let (x, y) = (URL_SAFE_NO_PAD.encode(x), URL_SAFE_NO_PAD.encode(y));
        json!({"kid": self.id, "kty": "EC", "alg": "ES256", "use": "sig", "crv": "P-256", "x": x, "y": y})
    }
}

#[derive(Default)]
struct Published {
    /// The JWK set, or `None` during an outage.
    document: Mutex<Option<String>>,
    downloads: AtomicU64,
}

/// A provider that listens until it is dropped.
pub struct IdentityProvider {
    server: MockServer,
    published: Arc<Published>,
    serving: JoinHandle<()>,
}

impl IdentityProvider {
    /// Starts a provider, which responds with 503 until it [publishes](Self::publish) keys.
    pub async fn start(with_tls: bool) -> Self {
        let (server, published) = (MockServer::new(8093, with_tls), Arc::new(Published::default()));
        let router = Router::new()
            .route(JWKS_PATH, get(download))
            .route("/", get(|| async { Html("<!doctype html><title>Shop</title>") }))
            .with_state(published.clone());
        let serving = server.serve(router).await;
        Self { server, published, serving }
    }

    /// The provider's origin. It serves an empty page, from which a browser can make cross-origin requests.
    #[must_use]
    pub fn origin(&self) -> String {
        self.server.url("")
    }

    /// The file with the CA of a provider that uses TLS.
    #[must_use]
    pub fn ca(&self) -> String {
        self.server.ca()
    }

    /// The flags of a node that trusts this provider's tokens.
    #[must_use]
    pub fn node_flags(&self) -> [String; 6] {
        let url = self.server.url(JWKS_PATH);
        ["--jwks-url", url.as_str(), "--jwt-issuer", ISSUER, "--jwt-audience", AUDIENCE].map(str::to_owned)
    }

    /// Publishes these signing keys, after an encryption key and keys for other algorithms.
    pub fn publish(&self, signing: &[&SigningKey]) {
        let modulus = URL_SAFE_NO_PAD.encode([0xc5_u8; 256]);
        let mut keys = vec![
            json!({
                "kid": "enc", "kty": "RSA", "alg": "RSA-OAEP", "use": "enc", "n": modulus, "e": "AQAB",
                "x5c": ["MIICnzCC"], "x5t": "AQAB", "x5t#S256": "AQAB",
            }),
            json!({"kid": "ecdh", "kty": "EC", "alg": "ECDH-ES+A128KW", "use": "enc", "crv": "P-521", "x": "AQ", "y": "AQ"}),
            json!({"kid": "ed448", "kty": "OKP", "alg": "EdDSA", "use": "sig", "crv": "Ed448", "x": "AQAB"}),
            json!({"kid": "ml-dsa", "kty": "AKP", "alg": "ML-DSA-44", "use": "sig", "pub": "AQAB"}),
        ];
        keys.extend(signing.iter().copied().map(SigningKey::jwk));
        *self.published.document.lock().expect("no handler panics") = Some(json!({"keys": keys}).to_string());
    }

    /// Responds with 503 until keys are published again.
    pub fn fail(&self) {
        *self.published.document.lock().expect("no handler panics") = None;
    }

    /// How often the JWK set has been requested.
    #[must_use]
    pub fn downloads(&self) -> u64 {
        self.published.downloads.load(Ordering::SeqCst)
    }
}

impl Drop for IdentityProvider {
    fn drop(&mut self) {
        self.serving.abort();
    }
}

async fn download(State(published): State<Arc<Published>>) -> Result<String, StatusCode> {
    published.downloads.fetch_add(1, Ordering::SeqCst);
    let document = published.document.lock().expect("no test panics with the lock").clone();
    document.ok_or(StatusCode::SERVICE_UNAVAILABLE)
}
