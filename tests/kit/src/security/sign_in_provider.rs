//! An OpenID Connect provider that signs everybody in as one person, without asking. It checks the PKCE verifier, and rotates
//! refresh tokens.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::UNIX_EPOCH;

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

use crate::mock_server::MockServer;
use crate::{ProviderProfile, SigningKey};

type Parameters = HashMap<String, String>;

/// Entra ID sends a link in place of more groups than this.
const MAX_ENTRA_GROUPS: usize = 200;
/// The mock refuses a longer query at sign-out, as Entra ID does with AADSTS90015.
const MAX_QUERY_BYTES: usize = 2048;

struct Realm {
    profile: ProviderProfile,
    issuer: String,
    key: SigningKey,
    records: Mutex<Records>,
}

#[derive(Default)]
struct Records {
    claims: Value,
    lifetime_seconds: u64,
    outage: Option<StatusCode>,
    /// The request of each authorization code that has yet to be used.
    codes: HashMap<String, Parameters>,
    /// The open sessions, by the code that began each.
    sessions: HashMap<String, Session>,
    spent_tokens: Vec<String>,
    replays: usize,
    sign_outs: usize,
}

struct Session {
    request: Parameters,
    refresh_token: String,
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
        Self::start_as(ProviderProfile::Keycloak, claims).await
    }

    /// Like [`Self::start`], with the behaviour of another provider.
    pub async fn start_as(profile: ProviderProfile, claims: Value) -> Self {
        let server = MockServer::new(8093, true);
        let paths = profile.paths();
        let url = |path| server.url(path);
        let mut metadata = json!({
            "issuer": url(paths.issuer), "authorization_endpoint": url(paths.authorize), "token_endpoint": url(paths.token),
            "jwks_uri": url("/keys"), "response_types_supported": ["code"], "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": ["ES256"],
        });
        let mut router = Router::new()
            .route(
                "/keys",
                get(async |State(realm): State<Arc<Realm>>| respond(&json!({"keys": [realm.key.jwk()]}))),
            )
            .route(paths.authorize, get(authorize))
            .route(paths.token, post(token));
        for (member, path, handler) in [
            ("revocation_endpoint", paths.revoke, post(revoke)),
            ("end_session_endpoint", paths.logout, get(logout).post(logout)),
        ] {
            let Some(path) = path else { continue };
            metadata[member] = json!(url(path));
            router = router.route(path, handler);
        }
        let discovery = format!("{}/.well-known/openid-configuration", paths.issuer.trim_end_matches('/'));
        let router = router.route(&discovery, get(move || std::future::ready(respond(&metadata))));
        let records = Mutex::new(Records { claims, lifetime_seconds: 3600, ..Records::default() });
        let realm = Arc::new(Realm {
            profile,
            issuer: url(paths.issuer),
            key: SigningKey::generate("current"),
            records,
        });
        let serving = server.serve(router.with_state(realm.clone())).await;
        Self { server, realm, serving }
    }

    /// Changes a claim of later tokens. Null gives it its default.
    pub fn set_claim(&self, name: &str, value: Value) {
        self.realm.records().claims[name] = value;
    }

    /// Changes the lifetime of later access tokens.
    pub fn set_lifetime_seconds(&self, seconds: u64) {
        self.realm.records().lifetime_seconds = seconds;
    }

    /// Makes the token and revocation endpoints respond with this status, or work again.
    pub fn fail_with(&self, status: Option<u16>) {
        self.realm.records().outage = status.and_then(|status| status.try_into().ok());
    }

    /// Returns the code that a browser would get from the sign-in page at `url`.
    #[must_use]
    pub fn approve(&self, url: &str) -> String {
        self.realm.issue_code(parameters(url.split_once('?').unwrap_or_default().1))
    }

    /// Invalidates every refresh token, as an idle timeout does.
    pub fn end_sessions(&self) {
        self.realm.records().sessions.clear();
    }

    /// The number of sessions that have not been revoked.
    #[must_use]
    pub fn open_sessions(&self) -> usize {
        self.realm.records().sessions.len()
    }

    /// The number of successful renewals.
    #[must_use]
    pub fn renewals(&self) -> usize {
        self.realm.records().spent_tokens.len()
    }

    /// How often a spent refresh token was presented.
    #[must_use]
    pub fn replays(&self) -> usize {
        self.realm.records().replays
    }

    /// How often a browser has signed out.
    #[must_use]
    pub fn sign_outs(&self) -> usize {
        self.realm.records().sign_outs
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

fn failure(status: StatusCode, error: &str) -> Response {
    (status, respond(&json!({"error": error}))).into_response()
}

fn parameters(form: &str) -> Parameters {
    let uri: Uri = format!("/?{form}").parse().expect("a form is a query");
    Query::try_from_uri(&uri).expect("a form").0
}

fn merge(claims: &mut Value, more: &Value) {
    for (name, value) in more.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null()) {
        claims[name] = value.clone();
    }
}

impl Records {
    /// Returns the ID of the new session.
    fn redeem(&mut self, form: &Parameters) -> Option<String> {
        let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(&form["code_verifier"]));
        let code = &form["code"];
        let request = self.codes.remove(code).filter(|request| request["code_challenge"] == challenge)?;
        self.sessions.insert(code.clone(), Session { request, refresh_token: format!("{code}.0") });
        Some(code.clone())
    }

    /// Returns the ID of the token's session.
    fn rotate(&mut self, profile: ProviderProfile, token: &str) -> Option<String> {
        let (id, _) = token.split_once('.')?;
        if self.spent_tokens.iter().any(|spent| spent == token) {
            self.replays += 1;
            if profile.detects_reuse() {
                self.sessions.remove(id);
            }
        }
        let session = self.sessions.get_mut(id)?;
        self.spent_tokens.push(token.to_owned());
        session.refresh_token = format!("{id}.{}", self.spent_tokens.len());
        Some(id.to_owned())
    }
}

impl Realm {
    fn records(&self) -> MutexGuard<'_, Records> {
        self.records.lock().expect("no handler panics")
    }

    fn issue_code(&self, request: Parameters) -> String {
        let code = uuid::Uuid::now_v7().to_string();
        self.records().codes.insert(code.clone(), request);
        code
    }

    fn tokens(&self, records: &Records, Session { request, refresh_token }: &Session) -> Value {
        let now = UNIX_EPOCH.elapsed().expect("it is after 1970").as_secs();
        let mut claims = json!({"iss": self.issuer, "aud": SignInProvider::CLIENT, "iat": now});
        merge(&mut claims, &records.claims);
        let groups = claims["groups"].as_array().map_or(0, Vec::len);
        if self.profile == ProviderProfile::EntraId && groups > MAX_ENTRA_GROUPS {
            claims.as_object_mut().expect("an object").remove("groups");
            claims["_claim_names"] = json!({"groups": "src1"});
            claims["_claim_sources"] =
                json!({"src1": {"endpoint": format!("{}/getMemberObjects", self.issuer)}});
        }
        let mut identity = self.profile.profile_claims();
        identity["nonce"] = json!(request["nonce"]);
        merge(&mut identity, &claims);
        claims["exp"] = json!(now + records.lifetime_seconds);
        let signed = self.key.token_of_type("JWT", &claims);
        let mut tokens = json!({
            "token_type": "Bearer", "expires_in": records.lifetime_seconds, "id_token": self.key.token_of_type("JWT", &identity),
            "access_token": self.profile.opaque_token(request.contains_key("audience")).unwrap_or(&signed),
        });
        if self.profile.issues_refresh_token(&request["scope"]) {
            tokens["refresh_token"] = json!(refresh_token);
        }
        tokens
    }
}

async fn authorize(State(realm): State<Arc<Realm>>, Query(request): Query<Parameters>) -> Redirect {
    let code = realm.issue_code(request.clone());
    Redirect::to(&format!("{}?code={code}&state={}", request["redirect_uri"], request["state"]))
}

async fn token(State(realm): State<Arc<Realm>>, form: String) -> Response {
    let form = parameters(&form);
    let mut records = realm.records();
    if let Some(status) = records.outage {
        return failure(status, "service_unavailable");
    }
    let names_api = form.get("scope").is_some_and(|scope| scope.contains("api://"));
    let session = match form.get("refresh_token") {
        // AADSTS90009: the application is requesting a token for itself.
        Some(_) if realm.profile == ProviderProfile::EntraId && !names_api => {
            return failure(StatusCode::BAD_REQUEST, "invalid_request");
        }
        Some(token) => records.rotate(realm.profile, token),
        None => records.redeem(&form),
    };
    match session {
        Some(id) => respond(&realm.tokens(&records, &records.sessions[&id])),
        None => failure(realm.profile.invalid_grant_status(), "invalid_grant"),
    }
}

/// Only the newest token ends a session. Any other gets 200 too (RFC 7009, section 2.2).
async fn revoke(State(realm): State<Arc<Realm>>, form: String) -> StatusCode {
    let form = parameters(&form);
    let mut records = realm.records();
    if let Some(status) = records.outage {
        return status;
    }
    records.sessions.retain(|_, session| session.refresh_token != form["token"]);
    StatusCode::OK
}

async fn logout(State(realm): State<Arc<Realm>>, uri: Uri, form: String) -> Response {
    let query = uri.query().unwrap_or_default();
    let request = parameters(&format!("{query}&{form}"));
    let has_token = request.get("id_token_hint").is_some_and(|token| token.split('.').count() == 3);
    if query.len() > MAX_QUERY_BYTES || (!has_token && realm.profile != ProviderProfile::EntraId) {
        return failure(StatusCode::BAD_REQUEST, "invalid_request");
    }
    realm.records().sign_outs += 1;
    Redirect::to(&request["post_logout_redirect_uri"]).into_response()
}
