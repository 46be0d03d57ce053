//! Signs people in with OpenID Connect: the authorization code flow with PKCE.
//!
//! The server contributes the client's secret, validates the ID token, and renews and revokes the tokens. The browser keeps the `state`,
//! which the page compares, the nonce, the PKCE verifier and the tokens. The nodes validate the access token themselves, and take the
//! roles and stores from it.

mod access_token;
mod discovery;
mod grant;
mod id_token;
mod provider;
mod sessions;
mod sign_out;
mod transport;

use std::sync::Arc;

use axum::extract::{Request, State};
use holdfast_http::response::{HandlerResult, json};
use holdfast_sdk::api::{ErrorCode, Problem};
use reqwest::Url;
use serde::Deserialize;
use serde_json::{Value, json};

pub use self::access_token::{check_size, remaining_lifetime};
use self::grant::Tokens;
pub use self::provider::Provider;
use self::provider::{Attempt, SignIn};
pub use self::sessions::{Session, Sessions};
pub use self::sign_out::FORM_PATH;
use crate::app::App;

fn provider(app: &App) -> Result<&Arc<Provider>, Problem> {
    let unset = || Problem::new(ErrorCode::UnknownRoute, "this server was started without --oidc-issuer");
    app.provider.as_ref().ok_or_else(unset)
}

/// Responds with the provider's sign-in page, and with what the tab must keep until it comes back.
pub async fn start(State(app): State<App>) -> HandlerResult {
    let settings = &app.settings.oidc;
    let Attempt { url, state, nonce, verifier } =
        provider(&app)?.start(settings.oidc_audience.as_deref()).await?;
    let origin = settings.public_url.as_ref().map(|url| url.origin().ascii_serialization());
    Ok(json(
        200,
        &json!({"url": url.as_str(), "origin": origin, "state": state, "nonce": nonce, "verifier": verifier}),
    ))
}

#[derive(Deserialize)]
struct Callback {
    code: String,
    nonce: String,
    verifier: String,
}

pub async fn finish(State(app): State<App>, request: Request) -> HandlerResult {
    let provider = provider(&app)?;
    let Callback { code, nonce, verifier } = app.read_small(request).await?;
    let SignIn { tokens, name, sign_out_url } = provider.finish(&code, &nonce, &verifier).await?;
    access_token::check_is_jwt(&tokens.access_token)?;
    check_size(tokens.access_token.as_bytes())?;
    let mut session = session_of(&tokens);
    if let Some(token) = &tokens.refresh_token {
        session["session"] = json!(app.sessions.begin(token).await);
    }
    session["name"] = json!(name);
    session["signOutUrl"] = json!(sign_out_url.as_ref().map(Url::as_str));
    Ok(json(200, &session))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Grant {
    /// The session's secret.
    session: String,
    refresh_token: Option<String>,
}

pub async fn refresh(State(app): State<App>, request: Request) -> HandlerResult {
    let provider = provider(&app)?;
    let Grant { session, refresh_token } = app.read_small(request).await?;
    let tokens =
        app.sessions.open(provider, &session, refresh_token.as_deref()).await?.renew_for_browser().await?;
    Ok(json(200, &session_of(&tokens)))
}

pub async fn revoke(State(app): State<App>, request: Request) -> HandlerResult {
    let provider = provider(&app)?;
    let Grant { session, refresh_token } = app.read_small(request).await?;
    let is_revoked = app.sessions.open(provider, &session, refresh_token.as_deref()).await?.end().await?;
    Ok(json(200, &json!({"revoked": is_revoked})))
}

pub async fn sign_out_form(State(app): State<App>) -> HandlerResult {
    Ok(provider(&app)?.sign_out_form().await?)
}

fn session_of(tokens: &Tokens) -> Value {
    json!({
        "accessToken": tokens.access_token,
        "refreshToken": tokens.refresh_token,
        "expiresInSeconds": tokens.expires_in_seconds,
    })
}

#[cfg(test)]
mod tests;
