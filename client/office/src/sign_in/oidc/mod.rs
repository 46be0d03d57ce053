//! Signs people in with OpenID Connect: the authorization code flow with PKCE.
//!
//! The server contributes the client's secret and validates the ID token. Everything else about an attempt or a session is in the
//! browser's tab: the `state`, which the page compares, the nonce, the PKCE verifier and the tokens. The nodes validate the access token
//! themselves, and take the roles and stores from it.

mod discovery;
mod grant;
mod id_token;
mod provider;
mod transport;

use axum::extract::{Request, State};
use holdfast_http::response::{HandlerResult, json};
use holdfast_sdk::api::{ErrorCode, Problem};
use reqwest::Url;
use serde::Deserialize;
use serde_json::{Value, json};

use self::grant::Tokens;
pub use self::provider::Provider;
use self::provider::{Attempt, Session};
use crate::app::App;

fn provider(app: &App) -> Result<&Provider, Problem> {
    let unset = || Problem::new(ErrorCode::UnknownRoute, "this server was started without --oidc-issuer");
    app.provider.as_ref().ok_or_else(unset)
}

/// Responds with the provider's sign-in page, and with what the tab must keep until it comes back.
pub async fn start(State(app): State<App>) -> HandlerResult {
    let settings = &app.settings.oidc;
    let Attempt { url, state, nonce, verifier } =
        provider(&app)?.start(&settings.oidc_scopes, settings.oidc_audience.as_deref()).await?;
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
    let Session { tokens, name, sign_out_url } = provider.finish(&code, &nonce, &verifier).await?;
    let mut session = session_of(&tokens);
    session["name"] = json!(name);
    session["signOutUrl"] = json!(sign_out_url.as_ref().map(Url::as_str));
    Ok(json(200, &session))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Renewal {
    refresh_token: String,
}

pub async fn refresh(State(app): State<App>, request: Request) -> HandlerResult {
    let provider = provider(&app)?;
    let Renewal { refresh_token } = app.read_small(request).await?;
    let tokens = provider.refresh(&refresh_token).await?;
    Ok(json(200, &session_of(&tokens)))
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
