//! Tests which ID tokens are accepted, and the reasons given for refusing the others.

use openidconnect::core::CoreClient;
use openidconnect::{ClientId, ClientSecret};
use ring::hmac;

use super::*;
use crate::sign_in::oidc::discovery::Metadata;
use crate::sign_in::oidc::id_token::IdToken;

/// The person's name, or the reason for the refusal.
type Outcome = Result<Option<String>, String>;

fn verify(token: &str, keys: &[Value], secret: Option<&str>) -> Outcome {
    let metadata = json!({
        "issuer": ISSUER, "authorization_endpoint": ISSUER, "jwks_uri": ISSUER, "response_types_supported": ["code"],
        "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": ["EdDSA", "HS256", "RS256", "none"],
    });
    let metadata: Metadata = serde_json::from_value(metadata).unwrap();
    let client = CoreClient::from_provider_metadata(
        metadata.set_jwks(serde_json::from_value(json!({"keys": keys})).unwrap()),
        ClientId::new(CLIENT.to_owned()),
        secret.map(|secret| ClientSecret::new(secret.to_owned())),
    );
    let token = IdToken::verify(token, &client.id_token_verifier(), NONCE)?;
    Ok(token.staff_name.map(|name| name.as_str().to_owned()))
}

fn verify_claims(claims: &Value) -> Outcome {
    verify(&token(1, &json!({}), claims), &[jwk(1)], None)
}

fn verify_header(header: &Value, keys: &[Value]) -> Outcome {
    verify(&token(1, header, &json!({})), keys, None)
}

#[track_caller]
fn assert_refused(outcome: Outcome, reason: &str) {
    let found = outcome.expect_err(reason);
    assert!(found.contains(reason), "expected {reason}, found {found}");
}

#[test]
fn valid_tokens_are_accepted() {
    for claims in
        [json!({}), json!({"aud": [CLIENT]}), json!({"exp": 4e9 + 0.5}), json!({"roles": ["sell"], "tid": 7})]
    {
        assert_eq!(verify_claims(&claims), Ok(None), "{claims}");
    }
    for kind in ["JWT", "jose", "Application/JWT"] {
        assert_eq!(verify_header(&json!({"typ": kind}), &[jwk(1)]), Ok(None), "{kind}");
    }
}

#[test]
fn the_name_falls_back_to_the_user_name_and_then_the_email() {
    for (claims, name) in [
        (json!({"name": " Ann ", "preferred_username": "ann"}), "Ann"),
        (json!({"name": " ", "preferred_username": "ann", "email": "a@shop.example"}), "ann"),
        (json!({"name": "Ann", "updated_at": "2027-01-05T09:00:00.000Z", "email_verified": "true"}), "Ann"),
        (json!({"name#de": "Anna", "email": "a@shop.example"}), "a@shop.example"),
    ] {
        assert_eq!(verify_claims(&claims).unwrap().as_deref(), Some(name));
    }
}

#[test]
fn wrong_or_missing_claims_are_refused() {
    for (claims, reason) in [
        (json!({"iss": "https://id.example/"}), "Invalid issuer"),
        (json!({"aud": "other"}), "must contain `back:office` (found audiences: `other`)"),
        (json!({"aud": []}), "must contain"),
        (json!({"aud": null}), "must contain"),
        (json!({"aud": [CLIENT, "other"], "azp": CLIENT}), "`other` is not a trusted audience"),
        (json!({"exp": 60}), "expired at 1970-01-01 00:01:00 UTC"),
        (json!({"exp": "never"}), "Failed to parse payload"),
        (json!({"email": []}), "invalid type"),
        (json!({"nonce": "other"}), "nonce mismatch"),
        (json!({"nonce": null}), "missing nonce"),
    ] {
        assert_refused(verify_claims(&claims), reason);
    }
    for claim in ["iss", "sub", "exp", "iat"] {
        assert_refused(verify_claims(&json!({claim: null})), &format!("missing field `{claim}`"));
    }
}

#[test]
fn unsupported_headers_are_refused() {
    for (header, reason) in [
        (json!({"typ": "at+jwt"}), "JWT type `at+jwt`"),
        (json!({"cty": "jwt"}), "nested"),
        (json!({"cty": "text"}), "content type `text`"),
        (json!({"crit": ["b64"]}), "critical"),
        (json!({"alg": null}), "missing field `alg`"),
        (json!({"alg": "none"}), "No signature"),
        (json!({"alg": "ES256"}), "`ES256` is not one of"),
        (json!({"alg": "RS256"}), "No matching key"),
    ] {
        assert_refused(verify_header(&header, &[jwk(1)]), reason);
    }
}

#[test]
fn malformed_and_unsigned_tokens_are_refused() {
    let message = message(&json!({}), &json!({}));
    for (end, reason) in
        [("", "2 parts"), ("...", "5 parts"), (".!", "base64url"), (".", "invalid signature")]
    {
        assert_refused(verify(&format!("{message}{end}"), &[jwk(1)], None), reason);
    }
}

#[test]
fn exactly_one_key_must_be_eligible() {
    let keys = [json!("not a key"), jwk(2), jwk(1)];
    assert_eq!(verify_header(&json!({"kid": "1"}), &keys), Ok(None));
    assert_refused(verify_header(&json!({"kid": "2"}), &keys), "incorrect EdDSA signature");
    assert_refused(verify_header(&json!({"kid": "3"}), &keys), "No matching key");
    assert_refused(verify_header(&json!({}), &keys), "2 eligible keys: `2` (OKP), `1` (OKP)");
    for (change, reason) in [
        (json!({"use": "enc"}), "No matching key"),
        (json!({"alg": "RS256"}), "No matching key"),
        (json!({"kid": null}), "No matching key"),
        (json!({"x": null}), "Invalid cryptographic key"),
    ] {
        assert_refused(verify_header(&json!({"kid": "1"}), &[with(jwk(1), &change)]), reason);
    }
}

#[test]
fn only_the_client_secret_verifies_an_hmac() {
    let secret = "a secret of the client, long enough";
    let message = message(&json!({"alg": "HS256"}), &json!({}));
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()), message.as_bytes());
    let token = format!("{message}.{}", encode(tag));
    let published = [json!({"kty": "oct", "k": encode(secret)})];
    assert_eq!(verify(&token, &[], Some(secret)), Ok(None));
    assert_refused(verify(&token, &published, Some("other")), "bad HMAC");
    assert_refused(verify(&token, &published, None), "disallowed for public clients");
}
