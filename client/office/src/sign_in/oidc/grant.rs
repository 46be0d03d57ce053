//! Exchanges an authorization code or a refresh token at the token endpoint (RFC 6749, sections 4.1.3, 5 and 6).

use holdfast_sdk::api::{ErrorCode, Problem};
use reqwest::{RequestBuilder, StatusCode};
use serde::Deserialize;
use url::form_urlencoded::byte_serialize;

use super::id_token::IdToken;
use super::transport::{JSON, send, unavailable};

#[derive(Deserialize)]
pub struct Tokens {
    pub access_token: String,
    /// Mandatory, but its value is not used.
    #[serde(rename = "token_type")]
    _token_type: String,
    pub refresh_token: Option<String>,
    #[serde(rename = "expires_in")]
    pub expires_in_seconds: Option<u64>,
    pub id_token: Option<IdToken>,
}

#[derive(Deserialize)]
struct Refusal {
    error: String,
    error_description: Option<String>,
    error_uri: Option<String>,
}

impl Refusal {
    fn into_problem(self) -> Problem {
        let description = self.error_description.map(|text| format!(": {text}")).unwrap_or_default();
        let link = self.error_uri.map(|uri| format!(" (see {uri})")).unwrap_or_default();
        let detail = format!("the identity provider refused: {}{description}{link}", self.error);
        Problem::new(ErrorCode::Unauthenticated, detail)
    }
}

/// Adds the client's credentials and the grant to a `POST` request, and sends it.
pub async fn exchange(
    mut request: RequestBuilder,
    client_id: &str,
    secret: Option<&str>,
    grant: &[(&str, &str)],
) -> Result<Tokens, Problem> {
    let mut form = grant.to_vec();
    match secret {
        // Unlike in plain HTTP Basic authentication, both parts are form-encoded first (RFC 6749, section 2.3.1).
        Some(secret) => request = request.basic_auth(form_encoded(client_id), Some(form_encoded(secret))),
        None => form.push(("client_id", client_id)),
    }
    let response = send(request.form(&form)).await?;
    if response.status != StatusCode::OK {
        if response.body.is_empty() {
            return Err(unavailable("Other error: server returned empty error response"));
        }
        return Err(response.json::<Refusal>()?.into_problem());
    }
    if let Some(found) = response.unexpected_type(|found| found.starts_with(JSON)) {
        return Err(unavailable(&format!(
            "Other error: unexpected response Content-Type: {found:?}, should be `{JSON}`"
        )));
    }
    if response.body.is_empty() {
        return Err(unavailable("Other error: server returned empty response body"));
    }
    response.json()
}

fn form_encoded(text: &str) -> String {
    byte_serialize(text.as_bytes()).collect()
}
