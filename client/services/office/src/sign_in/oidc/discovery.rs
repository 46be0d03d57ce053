//! Downloads the provider's endpoints and keys (OpenID Connect Discovery 1.0, section 4).

use holdfast_sdk::api::Problem;
use reqwest::{Client, StatusCode, Url};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

use super::transport::{JSON, Response, send, unavailable};

const JWK_SET: &str = "application/jwk-set+json";

/// The provider's configuration. Members with an underscore are mandatory, but their values are not used.
#[derive(Deserialize)]
pub struct Metadata {
    issuer: String,
    pub authorization_endpoint: Endpoint,
    pub token_endpoint: Option<Endpoint>,
    pub end_session_endpoint: Option<Endpoint>,
    pub revocation_endpoint: Option<Endpoint>,
    jwks_uri: Endpoint,
    #[serde(rename = "response_types_supported")]
    _response_types: Vec<IgnoredAny>,
    #[serde(rename = "subject_types_supported")]
    _subject_types: Vec<IgnoredAny>,
    #[serde(rename = "id_token_signing_alg_values_supported")]
    pub algorithms: Vec<Value>,
    /// The keys at `jwks_uri`. Each is decoded only when a token selects it, so a defective key does not affect the others.
    #[serde(skip)]
    pub keys: Vec<Value>,
}

#[derive(Deserialize)]
#[serde(try_from = "String")]
pub struct Endpoint(Url);

impl Endpoint {
    pub fn url(&self) -> Url {
        self.0.clone()
    }
}

impl TryFrom<String> for Endpoint {
    type Error = url::ParseError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse().map(Self)
    }
}

#[derive(Deserialize)]
struct JwkSet {
    keys: Vec<Value>,
}

pub async fn discover(http: &Client, issuer: &str) -> Result<Metadata, Problem> {
    let url = format!("{}/.well-known/openid-configuration", issuer.strip_suffix('/').unwrap_or(issuer));
    let mut metadata: Metadata = download(http, &url, &[JSON]).await?.json()?;
    if metadata.issuer != issuer {
        let found = &metadata.issuer;
        return Err(unavailable(&format!(
            "Validation error: unexpected issuer URI `{found}` (expected `{issuer}`)"
        )));
    }
    let set: JwkSet = download(http, metadata.jwks_uri.0.as_str(), &[JSON, JWK_SET]).await?.json()?;
    metadata.keys = set.keys;
    Ok(metadata)
}

async fn download(http: &Client, url: &str, media_types: &[&str]) -> Result<Response, Problem> {
    let invalid = |reason: String| unavailable(&format!("Server returned invalid response: {reason}"));
    let response = send(http.get(url)).await?;
    if response.status != StatusCode::OK {
        return Err(invalid(format!("HTTP status code {} at {url}", response.status)));
    }
    if let Some(found) = response.unexpected_type(|found| media_types.contains(&found)) {
        return Err(invalid(format!("Unexpected response Content-Type: {found:?}, should be `{JSON}`")));
    }
    Ok(response)
}
