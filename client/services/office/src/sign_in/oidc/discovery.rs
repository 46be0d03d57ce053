//! Downloads the provider's endpoints and keys (OpenID Connect Discovery 1.0, section 4).

use holdfast_sdk::api::Problem;
use openidconnect::{
    AdditionalProviderMetadata, EndSessionUrl, IssuerUrl, ProviderMetadata, RevocationUrl, core,
};
use serde::{Deserialize, Serialize};

use super::transport::{unavailable, with_causes};

/// The endpoints that other specifications add to the provider's configuration.
#[derive(Debug, Clone, Deserialize, Serialize)]
pub struct SignOutEndpoints {
    pub end_session_endpoint: Option<EndSessionUrl>,
    pub revocation_endpoint: Option<RevocationUrl>,
}

impl AdditionalProviderMetadata for SignOutEndpoints {}

pub type Metadata = ProviderMetadata<
    SignOutEndpoints,
    core::CoreAuthDisplay,
    core::CoreClientAuthMethod,
    core::CoreClaimName,
    core::CoreClaimType,
    core::CoreGrantType,
    core::CoreJweContentEncryptionAlgorithm,
    core::CoreJweKeyManagementAlgorithm,
    core::CoreJsonWebKey,
    core::CoreResponseMode,
    core::CoreResponseType,
    core::CoreSubjectIdentifierType,
>;

pub async fn discover(http: &reqwest::Client, issuer: &IssuerUrl) -> Result<Metadata, Problem> {
    Metadata::discover_async(issuer.clone(), http).await.map_err(|error| unavailable(&with_causes(&error)))
}
