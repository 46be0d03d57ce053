//! Looks into an access token without verifying it. Only the nodes decide whether it is valid.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::alphabet::URL_SAFE;
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD};
use holdfast_http::MAX_HEAD_BYTES;
use holdfast_sdk::api::{ErrorCode, Problem};
use serde_json::{Map, Value};

use super::transport::CAUSE;

/// Tolerates providers that do not zero the unused bits of the last character.
const BASE64: GeneralPurpose = GeneralPurpose::new(&URL_SAFE, NO_PAD.with_decode_allow_trailing_bits(true));

/// It leaves room for the request line and the other headers of a request to a node.
const MAX_TOKEN_BYTES: usize = MAX_HEAD_BYTES - 1024;

fn claims(token: &str) -> Option<Map<String, Value>> {
    let [_, payload, _] = Vec::from_iter(token.split('.'))[..] else { return None };
    serde_json::from_slice(&BASE64.decode(payload).ok()?).ok()
}

/// Refuses a token that a node would take for an unknown API key.
pub fn check_is_jwt(token: &str) -> Result<(), Problem> {
    if claims(token).is_some() {
        return Ok(());
    }
    let detail = "the identity provider issued an opaque access token, and the nodes can verify only a signed JWT: for Auth0, \
                  set --oidc-audience; for Google, sign in through a provider that issues JWTs, such as Keycloak";
    tracing::warn!("{detail}");
    Err(Problem::new(ErrorCode::Unauthenticated, detail).with(CAUSE, "OPAQUE_ACCESS_TOKEN"))
}

/// Refuses a token that a node would refuse with an empty 431, which the SDK reports as an outage.
pub fn check_size(token: &[u8]) -> Result<(), Problem> {
    if token.len() <= MAX_TOKEN_BYTES {
        return Ok(());
    }
    let detail = format!(
        "the access token has {} bytes, and the limit is {MAX_TOKEN_BYTES}: make the identity provider put fewer groups in it",
        token.len()
    );
    Err(Problem::new(ErrorCode::Unauthenticated, detail))
}

/// The time until a JWT expires, by this machine's clock.
pub fn remaining_lifetime(token: &str) -> Option<Duration> {
    let expiry = Duration::try_from_secs_f64(claims(token)?.get("exp")?.as_f64()?).ok()?;
    Some(expiry.saturating_sub(SystemTime::now().duration_since(UNIX_EPOCH).ok()?))
}
