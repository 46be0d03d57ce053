//! The steps of the authorization code flow at the configured provider, and the cache of its metadata.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use holdfast_jwt::proxy::ProviderProxy;
use holdfast_process::SecretFile;
use holdfast_sdk::api::{ErrorCode, Problem};
use holdfast_sdk::model::Description;
use reqwest::Url;
use ring::rand::{SecureRandom, SystemRandom};
use sha2::{Digest, Sha256};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::discovery::{Endpoint, Metadata, discover};
use super::grant::{self, Tokens};
use super::id_token::{Claims, Expected, IdToken};
use super::sign_out::SignOut;
use super::transport::{Response, unavailable};
use crate::config::OidcSettings;

const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the provider's endpoints and keys are cached. Signing in needs no credentials, so it must not cause a download each time.
const DISCOVERY_LIFETIME: Duration = Duration::from_secs(300);
/// An ID token that does not verify may be signed with a new key, so it causes a download unless the last one is this recent.
const MIN_DISCOVERY_AGE: Duration = Duration::from_secs(5);
/// The entropy of a state or a nonce, which must not be guessable (RFC 6749, section 10.10).
const NONCE_BYTES: usize = 16;
/// The entropy of a PKCE verifier (RFC 7636, section 4.1).
const VERIFIER_BYTES: usize = 32;

/// The provider's sign-in page, and the secrets of one attempt to sign in.
pub(super) struct Attempt {
    pub url: Url,
    pub state: String,
    pub nonce: String,
    pub verifier: String,
}

/// The result of signing in.
pub(super) struct SignIn {
    pub tokens: Tokens,
    pub name: Option<Description>,
    pub sign_out_url: Option<Url>,
}

/// The company's identity provider. It is contacted at the first sign-in, so the server starts while it is down.
pub struct Provider {
    /// As configured, because issuers are compared as text and parsing a URL can add a slash.
    issuer: String,
    client_id: String,
    /// The scopes to request, separated by spaces.
    scope: String,
    pub secret: Option<SecretFile>,
    public_url: Url,
    max_sign_out_url_bytes: usize,
    http: reqwest::Client,
    discovered: Mutex<Option<(Instant, Arc<Metadata>)>>,
}

impl Provider {
    pub fn new(settings: &OidcSettings) -> Result<Option<Self>, String> {
        let (Some(issuer), Some(client_id), Some(public_url)) =
            (&settings.oidc_issuer, &settings.oidc_client_id, &settings.public_url)
        else {
            return Ok(None);
        };
        if !Url::parse(issuer).is_ok_and(|url| is_confidential(&url)) {
            return Err("--oidc-issuer must be an https URL, or an http URL on loopback".to_owned());
        }
        let secret = settings.oidc_client_secret_file.as_deref().map(|path| match SecretFile::open(path) {
            Ok(file) if !file.text().trim().is_empty() => Ok(file),
            Ok(_) => Err(format!("--oidc-client-secret-file: {} is empty", path.display())),
            Err(error) => Err(format!("--oidc-client-secret-file: cannot read {}: {error}", path.display())),
        });
        let tls = holdfast_tls::external_client_config(settings.oidc_ca.as_deref());
        let http = ProviderProxy::new(settings.oidc_proxy.as_deref(), settings.oidc_no_proxy.as_deref())
            .map_err(|reason| format!("--oidc-proxy {reason}"))?
            .client_builder()
            .use_preconfigured_tls(tls.map_err(|error| format!("--oidc-ca: {error}"))?)
            .timeout(PROVIDER_TIMEOUT)
            .build();
        let scopes = settings.oidc_scopes.iter().map(String::as_str).filter(|&scope| scope != "openid");
        Ok(Some(Self {
            issuer: issuer.clone(),
            client_id: client_id.clone(),
            scope: Vec::from_iter(std::iter::once("openid").chain(scopes)).join(" "),
            secret: secret.transpose()?,
            public_url: public_url.clone(),
            max_sign_out_url_bytes: settings.oidc_max_sign_out_url_bytes,
            http: http.map_err(|error| format!("cannot create the HTTP client: {error}"))?,
            discovered: Mutex::default(),
        }))
    }

    pub(super) async fn start(&self, audience: Option<&str>) -> Result<Attempt, Problem> {
        let mut url = self.metadata(DISCOVERY_LIFETIME).await?.authorization_endpoint.url();
        let state = random_text(NONCE_BYTES);
        let nonce = random_text(NONCE_BYTES);
        let verifier = random_text(VERIFIER_BYTES);
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &self.client_id)
            .append_pair("state", &state)
            .append_pair("code_challenge", &URL_SAFE_NO_PAD.encode(Sha256::digest(&verifier)))
            .append_pair("code_challenge_method", "S256")
            .append_pair("redirect_uri", self.redirect_url().as_str())
            .append_pair("scope", &self.scope)
            .extend_pairs(audience.map(|audience| ("audience", audience)))
            .append_pair("nonce", &nonce);
        Ok(Attempt { url, state, nonce, verifier })
    }

    pub(super) async fn finish(&self, code: &str, nonce: &str, verifier: &str) -> Result<SignIn, Problem> {
        let mut metadata = self.metadata(DISCOVERY_LIFETIME).await?;
        let redirect = self.redirect_url();
        let grant = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", verifier),
            ("redirect_uri", redirect.as_str()),
        ];
        let tokens = grant::tokens(&self.exchange(&metadata, &grant).await?)?;

        let invalid =
            |why: String| Problem::new(ErrorCode::Unauthenticated, format!("the ID token is invalid: {why}"));
        let id_token = tokens.id_token.clone().ok_or_else(|| invalid("the provider sent none".to_owned()))?;
        let id_token = &IdToken::try_from(id_token).map_err(invalid)?;
        let name = match self.verified_name(&metadata, id_token, nonce) {
            Ok(name) => name,
            Err(_) => {
                metadata = self.metadata(MIN_DISCOVERY_AGE).await?;
                self.verified_name(&metadata, id_token, nonce).map_err(invalid)?
            }
        };
        let sign_out_url =
            self.sign_out(&metadata).map(|request| request.url(id_token, self.max_sign_out_url_bytes));
        Ok(SignIn { tokens, name, sign_out_url })
    }

    pub(super) async fn refresh(&self, refresh_token: &str) -> Result<Tokens, Problem> {
        let metadata = self.metadata(DISCOVERY_LIFETIME).await?;
        // Entra ID chooses the token's API by the scope.
        let form =
            [("grant_type", "refresh_token"), ("refresh_token", refresh_token), ("scope", &self.scope)];
        let mut response = self.exchange(&metadata, &form).await?;
        if grant::is_invalid_scope(&response) {
            // The sign-in was granted less than it requested. Without a scope, it gets the same again (RFC 6749, section 6).
            response = self.exchange(&metadata, &form[..2]).await?;
        }
        grant::tokens(&response)
    }

    /// Returns false if the provider has no revocation endpoint.
    pub(super) async fn revoke(&self, refresh_token: &str) -> Result<bool, Problem> {
        let metadata = self.metadata(DISCOVERY_LIFETIME).await?;
        let Some(endpoint) = &metadata.revocation_endpoint else { return Ok(false) };
        let form = [("token", refresh_token), ("token_type_hint", "refresh_token")];
        grant::check_success(&self.post(endpoint, &form).await?)?;
        Ok(true)
    }

    pub(super) async fn sign_out_form(&self) -> Result<axum::response::Response, Problem> {
        // Metadata of any age is used, because the browser may reach the provider while this server cannot.
        let metadata = self.metadata(Duration::MAX).await?;
        let request =
            self.sign_out(&metadata).ok_or_else(|| unavailable("it has no end_session_endpoint"))?;
        Ok(request.form_page())
    }

    async fn metadata(&self, max_age: Duration) -> Result<Arc<Metadata>, Problem> {
        let mut discovered = self.discovered.lock().await;
        if let Some((_, metadata)) = discovered.as_ref().filter(|(at, _)| at.elapsed() < max_age) {
            return Ok(metadata.clone());
        }
        let metadata = Arc::new(discover(&self.http, &self.issuer).await?);
        Ok(discovered.insert((Instant::now(), metadata)).1.clone())
    }

    async fn exchange(&self, metadata: &Metadata, grant: &[(&str, &str)]) -> Result<Response, Problem> {
        let Some(endpoint) = &metadata.token_endpoint else {
            return Err(unavailable("No token endpoint URL specified"));
        };
        self.post(endpoint, grant).await
    }

    async fn post(&self, endpoint: &Endpoint, form: &[(&str, &str)]) -> Result<Response, Problem> {
        let secret = self.current_secret();
        grant::post(self.http.post(endpoint.url()), &self.client_id, secret.as_deref(), form).await
    }

    fn verified_name(
        &self,
        metadata: &Metadata,
        id_token: &IdToken,
        nonce: &str,
    ) -> Result<Option<Description>, String> {
        let secret = self.current_secret();
        let expected = Expected {
            issuer: &self.issuer,
            client_id: &self.client_id,
            secret: secret.as_deref(),
            algorithms: &metadata.algorithms,
            keys: &metadata.keys,
            nonce,
            now: SystemTime::now(),
        };
        id_token.verify(&expected).map(Claims::staff_name)
    }

    fn current_secret(&self) -> Option<String> {
        self.secret.as_ref().map(|file| file.text().trim().to_owned())
    }

    fn redirect_url(&self) -> Url {
        self.public_url.join("signed-in").expect("the URL is an origin")
    }

    fn sign_out(&self, metadata: &Metadata) -> Option<SignOut<'_>> {
        let endpoint = metadata.end_session_endpoint.as_ref()?.url();
        Some(SignOut { endpoint, client_id: &self.client_id, public_url: &self.public_url })
    }
}

fn is_confidential(url: &Url) -> bool {
    url.scheme() == "https"
        || (url.scheme() == "http" && matches!(url.host_str(), Some("localhost" | "127.0.0.1" | "[::1]")))
}

pub(super) fn random_text(entropy_bytes: usize) -> String {
    let mut bytes = vec![0; entropy_bytes];
    SystemRandom::new().fill(&mut bytes).expect("the operating system provides random bytes");
    URL_SAFE_NO_PAD.encode(bytes)
}
