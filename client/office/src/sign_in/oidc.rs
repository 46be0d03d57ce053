//! Signs people in with OpenID Connect: the authorization code flow with PKCE.
//!
//! The server contributes the client's secret and validates the ID token. Everything else about an attempt or a session is in the
//! browser's tab: the `state`, which the page compares, the nonce, the PKCE verifier and the tokens. The nodes validate the access token
//! themselves, and take the roles and stores from it.

use std::error::Error;
use std::time::{Duration, Instant};

use axum::extract::{Request, State};
use holdfast_http::response::{HandlerResult, json};
use holdfast_process::SecretFile;
use holdfast_sdk::api::{ErrorCode, Problem};
use holdfast_sdk::model::Description;
use openidconnect::core::{CoreAuthenticationFlow, CoreClient, CoreIdTokenClaims, CoreTokenResponse};
use openidconnect::{
    AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointMaybeSet, EndpointNotSet, EndpointSet,
    ErrorResponse, HttpRequest, HttpResponse, IssuerUrl, LogoutRequest, Nonce, OAuth2TokenResponse,
    PkceCodeChallenge, PkceCodeVerifier, PostLogoutRedirectUrl, ProviderMetadataWithLogout, RedirectUrl,
    RefreshToken, RequestTokenError, Scope, TokenResponse,
};
use reqwest::Url;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::Mutex;

use crate::app::App;
use crate::config::OidcSettings;

const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the provider's endpoints and keys are cached. Signing in needs no credentials, so it must not cause a download each time.
const DISCOVERY_LIFETIME: Duration = Duration::from_secs(300);
/// An ID token that does not verify may be signed with a new key, so it causes a download unless the last one is this recent.
const MIN_DISCOVERY_AGE: Duration = Duration::from_secs(5);

type Client = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// The company's identity provider. It is contacted at the first sign-in, so the server starts while it is down.
pub struct Provider {
    issuer: IssuerUrl,
    client_id: ClientId,
    pub secret: Option<SecretFile>,
    public_url: Url,
    http: reqwest::Client,
    discovered: Mutex<Option<(Instant, ProviderMetadataWithLogout)>>,
}

impl Provider {
    pub fn new(settings: &OidcSettings) -> Result<Option<Self>, String> {
        let (Some(issuer), Some(client_id), Some(public_url)) =
            (&settings.oidc_issuer, &settings.oidc_client_id, &settings.public_url)
        else {
            return Ok(None);
        };
        let issuer = IssuerUrl::new(issuer.clone()).ok().filter(|issuer| is_confidential(issuer.url()));
        let issuer = issuer.ok_or("--oidc-issuer must be an https URL, or an http URL on loopback")?;
        let secret = settings.oidc_client_secret_file.as_deref().map(|path| match SecretFile::open(path) {
            Ok(file) if !file.text().trim().is_empty() => Ok(file),
            Ok(_) => Err(format!("--oidc-client-secret-file: {} is empty", path.display())),
            Err(error) => Err(format!("--oidc-client-secret-file: cannot read {}: {error}", path.display())),
        });
        let tls = holdfast_tls::external_client_config(settings.oidc_ca.as_deref());
        let http = reqwest::Client::builder()
            .use_preconfigured_tls(tls.map_err(|error| format!("--oidc-ca: {error}"))?)
            .redirect(reqwest::redirect::Policy::none())
            .no_proxy()
            .timeout(PROVIDER_TIMEOUT)
            .build();
        Ok(Some(Self {
            issuer,
            client_id: ClientId::new(client_id.clone()),
            secret: secret.transpose()?,
            public_url: public_url.clone(),
            http: http.map_err(|error| format!("cannot create the HTTP client: {error}"))?,
            discovered: Mutex::default(),
        }))
    }

    async fn metadata(&self, max_age: Duration) -> Result<ProviderMetadataWithLogout, Problem> {
        let mut discovered = self.discovered.lock().await;
        if let Some((_, metadata)) = discovered.as_ref().filter(|(at, _)| at.elapsed() < max_age) {
            return Ok(metadata.clone());
        }
        let found = ProviderMetadataWithLogout::discover_async(self.issuer.clone(), &self.transport()).await;
        let metadata = found.map_err(|error| unavailable(&error))?;
        Ok(discovered.insert((Instant::now(), metadata)).1.clone())
    }

    async fn client(&self, max_age: Duration) -> Result<Client, Problem> {
        let redirect = self.public_url.join("signed-in").expect("the URL is an origin");
        let client = CoreClient::from_provider_metadata(
            self.metadata(max_age).await?,
            self.client_id.clone(),
            self.secret.as_ref().map(|file| ClientSecret::new(file.text().trim().to_owned())),
        );
        Ok(client.set_redirect_uri(RedirectUrl::from_url(redirect)))
    }

    fn transport(&self) -> Transport {
        Transport(self.http.clone())
    }

    async fn sign_out_url(&self, tokens: &CoreTokenResponse) -> Result<Option<Url>, Problem> {
        let endpoint =
            self.metadata(DISCOVERY_LIFETIME).await?.additional_metadata().end_session_endpoint.clone();
        Ok(endpoint.zip(tokens.id_token()).map(|(endpoint, id_token)| {
            LogoutRequest::from(endpoint)
                .set_id_token_hint(id_token)
                .set_post_logout_redirect_uri(PostLogoutRedirectUrl::from_url(self.public_url.clone()))
                .http_get_url()
        }))
    }
}

/// Sends the library's requests with this project's TLS configuration.
struct Transport(reqwest::Client);

impl<'c> openidconnect::AsyncHttpClient<'c> for Transport {
    type Error = reqwest::Error;
    type Future = futures_util::future::BoxFuture<'c, Result<HttpResponse, reqwest::Error>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(async move {
            let response = self.0.execute(request.try_into()?).await?;
            let (status, headers) = (response.status(), response.headers().clone());
            let mut copy = HttpResponse::new(response.bytes().await?.into());
            (*copy.status_mut(), *copy.headers_mut()) = (status, headers);
            Ok(copy)
        })
    }
}

fn is_confidential(url: &Url) -> bool {
    url.scheme() == "https"
        || (url.scheme() == "http" && matches!(url.host_str(), Some("localhost" | "127.0.0.1" | "[::1]")))
}

fn provider(app: &App) -> Result<&Provider, Problem> {
    let unset = || Problem::new(ErrorCode::UnknownRoute, "this server was started without --oidc-issuer");
    app.provider.as_ref().ok_or_else(unset)
}

fn with_causes(error: &dyn Error) -> String {
    Vec::from_iter(std::iter::successors(Some(error), |&error| error.source()).map(ToString::to_string))
        .join(": ")
}

fn unavailable(error: &dyn Error) -> Problem {
    let detail = format!("the identity provider cannot be used: {}", with_causes(error));
    tracing::warn!("{detail}");
    Problem::new(ErrorCode::Overloaded, detail)
}

/// A refusal ends the session, but an outage must not.
fn of_token_error<E: Error, R: ErrorResponse>(error: RequestTokenError<E, R>) -> Problem {
    match error {
        RequestTokenError::ServerResponse(refusal) => {
            Problem::new(ErrorCode::Unauthenticated, format!("the identity provider refused: {refusal}"))
        }
        other => unavailable(&other),
    }
}

/// Responds with the provider's sign-in page, and with what the tab must keep until it comes back.
pub async fn start(State(app): State<App>) -> HandlerResult {
    let (client, settings) = (provider(&app)?.client(DISCOVERY_LIFETIME).await?, &app.settings.oidc);
    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let mut request = client
        .authorize_url(CoreAuthenticationFlow::AuthorizationCode, CsrfToken::new_random, Nonce::new_random)
        .add_scopes(settings.oidc_scopes.iter().cloned().map(Scope::new))
        .set_pkce_challenge(challenge);
    if let Some(audience) = &settings.oidc_audience {
        request = request.add_extra_param("audience", audience);
    }
    let (url, state, nonce) = request.url();
    let origin = settings.public_url.as_ref().map(|url| url.origin().ascii_serialization());
    Ok(json(
        200,
        &json!({"url": url.as_str(), "origin": origin, "state": state, "nonce": nonce, "verifier": verifier}),
    ))
}

#[derive(Deserialize)]
struct Callback {
    code: AuthorizationCode,
    nonce: Nonce,
    verifier: PkceCodeVerifier,
}

pub async fn finish(State(app): State<App>, request: Request) -> HandlerResult {
    let provider = provider(&app)?;
    let Callback { code, nonce, verifier } = app.read_small(request).await?;
    let client = provider.client(DISCOVERY_LIFETIME).await?;
    let exchange =
        client.exchange_code(code).map_err(|error| unavailable(&error))?.set_pkce_verifier(verifier);
    let tokens = exchange.request_async(&provider.transport()).await.map_err(of_token_error)?;

    let invalid =
        |why: String| Problem::new(ErrorCode::Unauthenticated, format!("the ID token is invalid: {why}"));
    let id_token = tokens.id_token().ok_or_else(|| invalid("the provider sent none".to_owned()))?;
    let verify = |client: &Client| id_token.claims(&client.id_token_verifier(), &nonce).map(name_of);
    let name = match verify(&client) {
        Ok(name) => name,
        Err(_) => verify(&provider.client(MIN_DISCOVERY_AGE).await?)
            .map_err(|error| invalid(with_causes(&error)))?,
    };
    let mut session = session_of(&tokens);
    session["name"] = json!(name);
    session["signOutUrl"] = json!(provider.sign_out_url(&tokens).await?.as_ref().map(Url::as_str));
    Ok(json(200, &session))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Renewal {
    refresh_token: RefreshToken,
}

pub async fn refresh(State(app): State<App>, request: Request) -> HandlerResult {
    let provider = provider(&app)?;
    let Renewal { refresh_token } = app.read_small(request).await?;
    let client = provider.client(DISCOVERY_LIFETIME).await?;
    let exchange = client.exchange_refresh_token(&refresh_token).map_err(|error| unavailable(&error))?;
    let tokens = exchange.request_async(&provider.transport()).await.map_err(of_token_error)?;
    Ok(json(200, &session_of(&tokens)))
}

fn session_of(tokens: &CoreTokenResponse) -> Value {
    json!({
        "accessToken": tokens.access_token(),
        "refreshToken": tokens.refresh_token(),
        "expiresInSeconds": tokens.expires_in().map(|lifetime| lifetime.as_secs()),
    })
}

/// The name that the person's movements record, since a token's subject is often a number.
fn name_of(claims: &CoreIdTokenClaims) -> Option<Description> {
    let name = claims.name().and_then(|name| name.get(None)).map(|name| name.as_str());
    let others =
        [claims.preferred_username().map(|name| name.as_str()), claims.email().map(|email| email.as_str())];
    [name].into_iter().chain(others).flatten().find_map(|name| name.trim().parse().ok())
}
