//! Validates an ID token, and keeps what the session needs of it.

use holdfast_sdk::model::Description;
use openidconnect::core::{
    CoreGenderClaim, CoreIdTokenVerifier, CoreJweContentEncryptionAlgorithm, CoreJwsSigningAlgorithm,
};
use openidconnect::{AdditionalClaims, Nonce};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::transport::with_causes;

/// The claims for signing out of Entra ID. Another provider may give these names other types.
#[derive(Debug, Clone, Default, Deserialize, Serialize)]
#[serde(default)]
pub struct EntraClaims {
    pub tid: Value,
    pub login_hint: Value,
}

impl AdditionalClaims for EntraClaims {}

type Unverified = openidconnect::IdToken<
    EntraClaims,
    CoreGenderClaim,
    CoreJweContentEncryptionAlgorithm,
    CoreJwsSigningAlgorithm,
>;

/// A valid ID token.
pub struct IdToken {
    pub text: String,
    /// The name that the person's movements record, since a token's subject is often a number.
    pub staff_name: Option<Description>,
    pub entra: EntraClaims,
}

impl IdToken {
    /// Fails with the reason why the token is invalid.
    pub fn verify(text: &str, verifier: &CoreIdTokenVerifier<'_>, nonce: &str) -> Result<Self, String> {
        let token = text.parse::<Unverified>().map_err(|error| error.to_string())?;
        let claims =
            token.claims(verifier, &Nonce::new(nonce.to_owned())).map_err(|error| with_causes(&error))?;
        let names = [
            claims.name().and_then(|name| name.get(None)).map(|name| name.as_str()),
            claims.preferred_username().map(|name| name.as_str()),
            claims.email().map(|email| email.as_str()),
        ];
        Ok(Self {
            text: text.to_owned(),
            staff_name: names.into_iter().flatten().find_map(|name| name.trim().parse().ok()),
            entra: claims.additional_claims().clone(),
        })
    }
}
