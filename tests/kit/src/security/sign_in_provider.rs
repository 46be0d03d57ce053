//! An OpenID Connect provider that signs everybody in as one person, without asking. It checks the PKCE verifier.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::{Query, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use tokio::task::JoinHandle;

use crate::SigningKey;
use crate::mock_server::MockServer;

type Parameters = HashMap<String, String>;

struct Realm {
    issuer: String,
    key: SigningKey,
    claims: Mutex<Value>,
    /// The request of each authorization code that has yet to be used.
    codes: Mutex<HashMap<String, Parameters>>,
}

/// A provider that listens with TLS until it is dropped.
pub struct SignInProvider {
    server: MockServer,
    realm: Arc<Realm>,
    serving: JoinHandle<()>,
}

impl SignInProvider {
    /// The client of the back office, and the audience of all tokens.
    pub const CLIENT: &str = "back-office";

    /// Starts a provider whose tokens have these claims, such as `sub`, `name` and `roles`.
    pub async fn start(claims: Value) -> Self {
        let server = MockServer::new(8093, true);
        let (issuer, key) = (server.url(""), SigningKey::generate("current"));
        let realm = Arc::new(Realm { issuer, key, claims: Mutex::new(claims), codes: Mutex::default() });
        let router = Router::new()
            .route("/.well-known/openid-configuration", get(metadata))
            .route(
                "/keys",
                get(async |State(realm): State<Arc<Realm>>| respond(&json!({"keys": [realm.key.jwk()]}))),
            )
            .route("/authorize", get(authorize))
            .route("/token", post(token))
            .with_state(realm.clone());
        let serving = server.serve(router).await;
        Self { server, realm, serving }
    }

    /// Changes a claim of later tokens. Null gives it its default.
    ///
    /// # Panics
    /// If a handler has panicked.
    pub fn set_claim(&self, name: &str, value: Value) {
        self.realm.claims.lock().expect("no handler panics")[name] = value;
    }

    /// The flags of a node that trusts this provider's tokens.
    #[must_use]
    pub fn node_flags(&self) -> [(&'static str, String); 4] {
        [
            ("--jwks-url", self.server.url("/keys")),
            ("--jwks-ca", self.server.ca()),
            ("--jwt-issuer", self.realm.issuer.clone()),
            ("--jwt-audience", Self::CLIENT.to_owned()),
        ]
    }

    /// The flags of a back office that signs in with this provider.
    #[must_use]
    pub fn office_flags(&self) -> [(&'static str, String); 3] {
        [
            ("--oidc-issuer", self.realm.issuer.clone()),
            ("--oidc-ca", self.server.ca()),
            ("--oidc-client-id", Self::CLIENT.to_owned()),
        ]
    }
}

impl Drop for SignInProvider {
    fn drop(&mut self) {
        self.serving.abort();
    }
}

fn respond(body: &Value) -> Response {
    ([(CONTENT_TYPE, "application/json")], body.to_string()).into_response()
}

async fn metadata(State(realm): State<Arc<Realm>>) -> Response {
    let issuer = &realm.issuer;
    respond(&json!({
        "issuer": issuer, "authorization_endpoint": format!("{issuer}/authorize"), "token_endpoint": format!("{issuer}/token"),
        "jwks_uri": format!("{issuer}/keys"), "response_types_supported": ["code"], "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": ["ES256"],
    }))
}

async fn authorize(State(realm): State<Arc<Realm>>, Query(request): Query<Parameters>) -> Redirect {
    let code = uuid::Uuid::now_v7().to_string();
    let target = format!("{}?code={code}&state={}", request["redirect_uri"], request["state"]);
    realm.codes.lock().expect("no handler panics").insert(code, request);
    Redirect::to(&target)
}

async fn token(State(realm): State<Arc<Realm>>, form: String) -> Response {
    let uri: Uri = format!("/?{form}").parse().expect("a form is a query");
    let Query(form) = Query::<Parameters>::try_from_uri(&uri).expect("a form");
    let mut claims = json!({"iss": realm.issuer, "aud": SignInProvider::CLIENT, "iat": 0});
    if form["grant_type"] == "authorization_code" {
        let request = realm.codes.lock().expect("no handler panics").remove(&form["code"]);
        let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(&form["code_verifier"]));
        let Some(request) = request.filter(|request| request["code_challenge"] == challenge) else {
            return (StatusCode::BAD_REQUEST, respond(&json!({"error": "invalid_grant"}))).into_response();
        };
        claims["nonce"] = json!(request["nonce"]);
    }
    let chosen = realm.claims.lock().expect("no handler panics").as_object().cloned();
    claims
        .as_object_mut()
        .expect("an object")
        .extend(chosen.into_iter().flatten().filter(|(_, value)| !value.is_null()));
    let sign = |kind| realm.key.token_of_type(kind, &claims);
    respond(&json!({
        "token_type": "Bearer", "access_token": sign("at+jwt"), "id_token": sign("JWT"), "refresh_token": "again", "expires_in": 3600,
    }))
}
