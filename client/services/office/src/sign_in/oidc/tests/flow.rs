//! Tests the requests to a provider, and the handling of its responses, against a mock on loopback.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use base64::engine::general_purpose::STANDARD;
use holdfast_sdk::api::ErrorCode::{self, Overloaded, Unauthenticated};
use parking_lot::Mutex;
use sha2::{Digest, Sha256};
use tempfile::NamedTempFile;
use tokio::net::TcpListener;

use super::*;
use crate::config::OidcSettings;
use crate::sign_in::oidc::Provider;
use crate::sign_in::oidc::transport::JSON;

const DISCOVERY: &str = "/.well-known/openid-configuration";
const ENCODED_ORIGIN: &str = "https%3A%2F%2Foffice.example%2F";

#[derive(Default)]
struct Mock {
    /// Ends in a slash, as Auth0's issuers do.
    issuer: String,
    /// The status, content type and body for each path.
    responses: Mutex<HashMap<&'static str, (StatusCode, &'static str, String)>>,
    requests: Mutex<Vec<(HeaderMap, String)>>,
}

impl Mock {
    async fn start() -> Arc<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}/", listener.local_addr().unwrap());
        let mock = Arc::new(Self { issuer, ..Self::default() });
        mock.set_metadata(&json!({}));
        mock.set_key(1);
        let router: Router = Router::new().fallback(respond).with_state(mock.clone());
        tokio::spawn(axum::serve(listener, router).into_future());
        mock
    }

    fn set(&self, path: &'static str, status: u16, content_type: &'static str, body: impl ToString) {
        self.responses.lock().insert(path, (status.try_into().unwrap(), content_type, body.to_string()));
    }

    fn set_metadata(&self, changes: &Value) {
        let url = |path: &str| format!("{}{path}", self.issuer);
        let metadata = json!({
            "issuer": self.issuer, "authorization_endpoint": url("authorize?p=1"), "token_endpoint": url("token"),
            "end_session_endpoint": url("logout"), "jwks_uri": url("keys"), "response_types_supported": ["code"],
            "subject_types_supported": ["public"], "id_token_signing_alg_values_supported": ["future", "EdDSA"],
        });
        self.set(DISCOVERY, 200, "Application/JSON; charset=utf-8", with(metadata, changes));
    }

    /// Publishes a key, and returns the ID token that is issued from now on.
    fn set_key(&self, id: u8) -> String {
        let id_token = token(id, &json!({}), &json!({"iss": self.issuer}));
        let tokens =
            json!({"access_token": "a", "token_type": "Bearer", "expires_in": 9, "id_token": id_token});
        self.set("/keys", 200, "application/jwk-set+json", json!({"keys": [jwk(id)]}));
        self.set("/token", 200, JSON, tokens);
        id_token
    }

    fn provider(&self, secret: Option<&NamedTempFile>) -> Provider {
        Provider::new(&self.settings(secret)).unwrap().unwrap()
    }

    fn settings(&self, secret: Option<&NamedTempFile>) -> OidcSettings {
        OidcSettings {
            oidc_issuer: Some(self.issuer.clone()),
            oidc_client_id: Some(CLIENT.to_owned()),
            oidc_client_secret_file: secret.map(|file| file.path().to_owned()),
            oidc_scopes: vec!["profile".to_owned()],
            oidc_audience: None,
            oidc_ca: None,
            oidc_proxy: None,
            oidc_no_proxy: None,
            oidc_max_sign_out_url_bytes: 2000,
            public_url: "https://office.example".parse().ok(),
        }
    }
}

async fn respond(State(mock): State<Arc<Mock>>, uri: Uri, headers: HeaderMap, body: String) -> Response {
    mock.requests.lock().push((headers, body));
    let (status, content_type, body) = mock.responses.lock()[uri.path()].clone();
    (status, [("content-type", content_type), ("location", "/moved")], body).into_response()
}

async fn assert_fails(provider: &Provider, code: ErrorCode, reason: &str) {
    let problem = provider.finish("c", NONCE, "v").await.err().expect(reason);
    assert!(problem.code == code && problem.detail.contains(reason), "expected {reason}, found {problem:?}");
}

#[tokio::test]
async fn each_attempt_has_its_own_state_nonce_and_pkce_challenge() {
    let mock = Mock::start().await;
    let provider = mock.provider(None);
    let first = provider.start(Some("api")).await.unwrap();
    let query = format!(
        "p=1&response_type=code&client_id=back%3Aoffice&state={}&code_challenge={}&code_challenge_method=S256\
         &redirect_uri={ENCODED_ORIGIN}signed-in&scope=openid+profile&audience=api&nonce={}",
        first.state,
        encode(Sha256::digest(&first.verifier)),
        first.nonce
    );
    assert_eq!(first.url.query().unwrap(), query);
    assert_eq!([first.state.len(), first.nonce.len(), first.verifier.len()], [22, 22, 43]);
    let second = provider.start(None).await.unwrap();
    assert!(first.state != second.state && first.nonce != second.nonce && first.verifier != second.verifier);
    assert_eq!(mock.requests.lock().len(), 2, "the metadata and the keys are cached");
}

#[tokio::test]
async fn a_public_client_exchanges_a_code_for_a_session() {
    let mock = Mock::start().await;
    let id_token = mock.set_key(1);
    let session = mock.provider(None).finish("c&d", NONCE, "v").await.unwrap();
    let (headers, form) = mock.requests.lock().pop().unwrap();
    assert!(!headers.contains_key("authorization"));
    let grant = "grant_type=authorization_code&code=c%26d&code_verifier=v";
    assert_eq!(form, format!("{grant}&redirect_uri={ENCODED_ORIGIN}signed-in&client_id=back%3Aoffice"));
    let logout = format!("id_token_hint={id_token}&post_logout_redirect_uri={ENCODED_ORIGIN}");
    assert_eq!(session.sign_out_url.unwrap().as_str(), format!("{}logout?{logout}", mock.issuer));
}

#[tokio::test]
async fn a_long_id_token_is_left_out_at_entra_id_and_posted_elsewhere() {
    let mock = Mock::start().await;
    let claims =
        json!({"iss": mock.issuer, "tid": "t", "login_hint": "O.a+b", "groups": vec!["g".repeat(36); 200]});
    let id_token = token(1, &json!({}), &claims);
    mock.set("/token", 200, JSON, json!({"access_token": "a", "token_type": "Bearer", "id_token": id_token}));
    let entra = "https://id.example/t/oauth2/v2.0/logout";
    let query =
        format!("client_id=back%3Aoffice&post_logout_redirect_uri={ENCODED_ORIGIN}&logout_hint=O.a%2Bb");
    for (endpoint, expected) in [
        (entra, format!("{entra}?{query}")),
        ("https://id.example/v1/logout", format!("https://office.example/office/sign-out#{id_token}")),
    ] {
        mock.set_metadata(&json!({"end_session_endpoint": endpoint}));
        let session = mock.provider(None).finish("c", NONCE, "v").await.unwrap();
        assert_eq!(session.sign_out_url.unwrap().as_str(), expected);
    }
}

#[tokio::test]
async fn only_requests_that_leave_the_machine_use_the_proxy() {
    let (mock, proxy) = (Mock::start().await, Mock::start().await);
    mock.set_metadata(&json!({"token_endpoint": "http://id.example/token"}));
    let oidc_proxy = Some(proxy.issuer.replace("//", "//u:p%40ss@"));
    let settings = OidcSettings { oidc_proxy, oidc_no_proxy: Some(Vec::new()), ..mock.settings(None) };
    Provider::new(&settings).unwrap().unwrap().refresh("r").await.unwrap();
    let requests = proxy.requests.lock();
    assert_eq!((mock.requests.lock().len(), requests.len()), (2, 1));
    assert_eq!(requests[0].0["proxy-authorization"], format!("Basic {}", STANDARD.encode("u:p@ss")));
}

#[tokio::test]
async fn a_confidential_client_refreshes_with_form_encoded_basic_credentials() {
    let mock = Mock::start().await;
    let secret = NamedTempFile::new().unwrap();
    std::fs::write(&secret, "a b+c\n").unwrap();
    let tokens = mock.provider(Some(&secret)).refresh("r").await.unwrap();
    assert_eq!(tokens.expires_in_seconds, Some(9));
    let (headers, form) = mock.requests.lock().pop().unwrap();
    assert_eq!(headers["authorization"], format!("Basic {}", STANDARD.encode("back%3Aoffice:a+b%2Bc")));
    assert_eq!(form, "grant_type=refresh_token&refresh_token=r&scope=openid+profile");
}

#[tokio::test]
async fn a_renewal_accepts_a_lifetime_as_text_and_omits_a_scope_that_is_refused() {
    let mock = Mock::start().await;
    let provider = mock.provider(None);
    mock.set(
        "/token",
        200,
        JSON,
        json!({"access_token": "a", "token_type": "Bearer", "expires_in": "9", "id_token": ""}),
    );
    assert_eq!(provider.refresh("r").await.unwrap().expires_in_seconds, Some(9));
    mock.set("/token", 400, JSON, json!({"error": "invalid_scope"}));
    assert_eq!(provider.refresh("r").await.err().unwrap().code, Unauthenticated);
    let (_, form) = mock.requests.lock().pop().unwrap();
    assert_eq!(form, "grant_type=refresh_token&refresh_token=r&client_id=back%3Aoffice");
}

#[tokio::test]
async fn a_rotated_key_is_downloaded_unless_the_last_download_is_recent() {
    // A blocking task keeps the paused clock from advancing by itself while a request is in flight.
    let (_release, released) = std::sync::mpsc::channel::<()>();
    tokio::task::spawn_blocking(move || released.recv());
    tokio::time::pause();
    let mock = Mock::start().await;
    let provider = mock.provider(None);
    provider.finish("c", NONCE, "v").await.unwrap();
    mock.set_key(2);
    assert_fails(&provider, Unauthenticated, "the ID token is invalid: Signature verification failed").await;
    tokio::time::advance(Duration::from_secs(5)).await;
    provider.finish("c", NONCE, "v").await.unwrap();
}

#[tokio::test]
async fn defective_metadata_is_refused() {
    let mock = Mock::start().await;
    for (changes, reason) in [
        (json!({"issuer": mock.issuer.trim_end_matches('/')}), "unexpected issuer URI"),
        (json!({"jwks_uri": "keys"}), "jwks_uri: relative URL"),
        (json!({"subject_types_supported": null}), "missing field"),
        (json!({"token_endpoint": null}), "No token endpoint"),
    ] {
        mock.set_metadata(&changes);
        assert_fails(&mock.provider(None), Overloaded, reason).await;
    }
}

#[tokio::test]
async fn a_refusal_ends_the_session_but_an_outage_or_a_redirect_does_not() {
    let refusal = r#"{"error": "invalid_grant", "error_description": "used", "error_uri": "urn:help"}"#;
    let no_id_token = r#"{"access_token": "a", "token_type": "Bearer"}"#;
    for (path, status, content_type, body, code, reason) in [
        (DISCOVERY, 302, JSON, "", Overloaded, "HTTP status code 302"),
        (DISCOVERY, 200, "text/html", "", Overloaded, "Content-Type"),
        ("/keys", 302, JSON, "", Overloaded, "HTTP status code 302"),
        ("/keys", 200, JSON, "{}", Overloaded, "missing field `keys`"),
        ("/token", 307, JSON, "", Overloaded, "307 Temporary Redirect and no body"),
        ("/token", 502, "text/html", "<p>", Overloaded, "502 Bad Gateway"),
        ("/token", 503, JSON, refusal, Overloaded, "503 Service Unavailable"),
        (
            "/token",
            400,
            JSON,
            r#"{"error": "temporarily_unavailable"}"#,
            Overloaded,
            "temporarily_unavailable",
        ),
        ("/token", 403, "text/html", "<p>", Overloaded, "Failed to parse"),
        ("/token", 200, "text/html", "<p>", Overloaded, "Failed to parse"),
        ("/token", 200, JSON, "", Overloaded, "Failed to parse"),
        ("/token", 200, JSON, r#"{"access_token": "a"}"#, Overloaded, "missing field `token_type`"),
        ("/token", 200, JSON, no_id_token, Unauthenticated, "the provider sent none"),
        ("/token", 400, JSON, refusal, Unauthenticated, "refused: invalid_grant: used (see urn:help)"),
    ] {
        let mock = Mock::start().await;
        mock.set(path, status, content_type, body);
        assert_fails(&mock.provider(None), code, reason).await;
    }
}
