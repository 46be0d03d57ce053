//! Parses and validates an ID token (OpenID Connect Core 1.0, section 3.1.3.7), without I/O.

use std::time::{SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::alphabet::URL_SAFE;
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD};
use chrono::{DateTime, Utc};
use holdfast_jwt::{Algorithm, AlgorithmFamily, DecodingKey, jwk, signature};
use holdfast_sdk::model::Description;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};

/// Tolerates providers that do not zero the unused bits of the last character.
pub const BASE64: GeneralPurpose =
    GeneralPurpose::new(&URL_SAFE, NO_PAD.with_decode_allow_trailing_bits(true));

/// A well-formed ID token. Only [`IdToken::verify`] makes its claims trustworthy.
pub struct IdToken {
    text: String,
    header: Header,
    claims: Claims,
    signature: Vec<u8>,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    typ: Option<String>,
    cty: Option<String>,
    crit: Option<IgnoredAny>,
}

/// The claims of an ID token. Those with an underscore are mandatory, but their values are not used.
#[derive(Deserialize)]
pub struct Claims {
    iss: String,
    aud: Option<Audiences>,
    exp: f64,
    #[serde(rename = "iat")]
    _issued_at: f64,
    #[serde(rename = "sub")]
    _subject: String,
    nonce: Option<String>,
    /// Providers disagree about the types of profile claims, and none of them may fail a sign-in.
    #[serde(flatten)]
    profile: Map<String, Value>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Audiences {
    One(String),
    Many(Vec<String>),
}

/// What an ID token is validated against.
pub struct Expected<'a> {
    pub issuer: &'a str,
    pub client_id: &'a str,
    pub secret: Option<&'a str>,
    /// The names of the algorithms that the provider advertises.
    pub algorithms: &'a [Value],
    /// The provider's JSON Web Keys.
    pub keys: &'a [Value],
    pub nonce: &'a str,
    pub now: SystemTime,
}

impl TryFrom<String> for IdToken {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let parts = Vec::from_iter(text.split('.'));
        let [header, payload, signature] = parts[..] else {
            return Err(format!("Invalid JSON web token: found {} parts (expected 3)", parts.len()));
        };
        let decode = |name: &str, part: &str| {
            BASE64.decode(part).map_err(|error| format!("Invalid base64url {name} encoding: {error:?}"))
        };
        let header = serde_json::from_slice(&decode("header", header)?)
            .map_err(|error| format!("Failed to parse header JSON: {error:?}"))?;
        let claims = serde_json::from_slice(&decode("payload", payload)?)
            .map_err(|error| format!("Failed to parse payload JSON: {error:?}"))?;
        let signature = decode("signature", signature)?;
        Ok(Self { text, header, claims, signature })
    }
}

impl IdToken {
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// An optional claim, which is trustworthy only once the token is verified.
    pub fn text_claim(&self, name: &str) -> Option<&str> {
        self.claims.profile.get(name)?.as_str()
    }

    /// Returns the claims, or the reason why the token is invalid.
    pub fn verify(&self, expected: &Expected<'_>) -> Result<&Claims, String> {
        let claims = &self.claims;
        self.header.check().map_err(|reason| format!("Unsupported: {reason}"))?;
        if claims.iss != expected.issuer {
            return Err(format!("Invalid issuer: expected `{}` (found `{}`)", expected.issuer, claims.iss));
        }
        claims
            .check_audiences(expected.client_id)
            .map_err(|reason| format!("Invalid audiences: {reason}"))?;
        self.check_signature(expected)
            .map_err(|reason| format!("Signature verification failed: {reason}"))?;
        claims.check_expiry(expected.now)?;
        let nonce = claims.nonce.as_ref().ok_or("Invalid nonce: missing nonce claim")?;
        // Digests are compared so that the timing reveals nothing about the nonce.
        if Sha256::digest(nonce) != Sha256::digest(expected.nonce) {
            return Err("Invalid nonce: nonce mismatch".to_owned());
        }
        Ok(claims)
    }

    fn check_signature(&self, expected: &Expected<'_>) -> Result<(), String> {
        let algorithm = self.header.algorithm(expected.algorithms)?;
        let key = if algorithm.family() == AlgorithmFamily::Hmac {
            // The key is the client's secret. Anybody could sign with a key from the published set.
            let key = expected.secret.and_then(|secret| DecodingKey::from_secret(secret.as_bytes()).ok());
            key.ok_or(
                "Disallowed signature algorithm: symmetric signatures are disallowed for public clients",
            )?
        } else {
            self.header.public_key(algorithm, expected.keys)?
        };
        let (message, _) = self.text.rsplit_once('.').expect("the token has three parts");
        if !signature::is_valid(algorithm, &key, message.as_bytes(), &self.signature) {
            return Err("Crypto error: bad signature".to_owned());
        }
        Ok(())
    }
}

impl Header {
    /// Refuses other kinds of token, such as access tokens (`at+jwt`), and extensions that a verifier would have to understand.
    fn check(&self) -> Result<(), String> {
        if let Some(kind) = &self.typ
            && !matches!(&*kind.to_lowercase(), "jwt" | "jose" | "application/jwt" | "application/jose")
        {
            return Err(format!("unexpected or unsupported JWT type `{kind}`"));
        }
        match &self.cty {
            Some(kind) if kind.eq_ignore_ascii_case("JWT") => {
                Err("nested JWT's are not currently supported".to_owned())
            }
            Some(kind) => Err(format!("unexpected or unsupported JWT content type `{kind}`")),
            None if self.crit.is_some() => Err("critical JWT header fields are unsupported".to_owned()),
            None => Ok(()),
        }
    }

    fn algorithm(&self, advertised: &[Value]) -> Result<Algorithm, String> {
        let name = self.alg.as_str();
        if name == "none" {
            return Err("No signature found".to_owned());
        }
        let allowed = Vec::from_iter(advertised.iter().filter_map(Value::as_str));
        if !allowed.contains(&name) {
            let allowed = allowed.join(", ");
            return Err(format!(
                "Disallowed signature algorithm: algorithm `{name}` is not one of: {allowed}"
            ));
        }
        name.parse().map_err(|_| format!("Unsupported signature algorithm: {name}"))
    }

    /// Selects the signing key. A token needs no `kid` if only one key is eligible.
    fn public_key(&self, algorithm: Algorithm, keys: &[Value]) -> Result<DecodingKey, String> {
        let has_id = |key: &Value| self.kid.as_deref().is_none_or(|id| key["kid"] == id);
        let eligible = Vec::from_iter(keys.iter().filter(|key| has_id(key) && jwk::is_for(key, algorithm)));
        match eligible[..] {
            [] => Err("No matching key found".to_owned()),
            [key] => jwk::material(key, algorithm)
                .map_err(|defect| format!("Invalid cryptographic key: {} {defect}", key_name(key))),
            _ => Err(format!(
                "Ambiguous key identification: JWK set must only contain one eligible public key, but found {} eligible keys: {}",
                eligible.len(),
                Vec::from_iter(eligible.iter().copied().map(key_name)).join(", ")
            )),
        }
    }
}

fn key_name(key: &Value) -> String {
    let id = key["kid"].as_str().map_or_else(|| "null ID".to_owned(), |id| format!("`{id}`"));
    format!("{id} ({})", key["kty"].as_str().unwrap_or_default())
}

impl Claims {
    /// The name that the person's movements record, since a token's subject is often a number.
    pub fn staff_name(&self) -> Option<Description> {
        ["name", "preferred_username", "email"]
            .into_iter()
            .find_map(|claim| self.profile.get(claim)?.as_str()?.trim().parse().ok())
    }

    /// The client must be the only audience, because any other audience could present the token as well.
    fn check_audiences(&self, client_id: &str) -> Result<(), String> {
        let audiences: &[String] = match &self.aud {
            None => &[],
            Some(Audiences::One(audience)) => std::slice::from_ref(audience),
            Some(Audiences::Many(audiences)) => audiences,
        };
        if !audiences.iter().any(|audience| audience == client_id) {
            let found = Vec::from_iter(audiences.iter().map(|audience| format!("`{audience}`"))).join(", ");
            return Err(format!("must contain `{client_id}` (found audiences: {found})"));
        }
        match audiences.iter().find(|audience| *audience != client_id) {
            Some(other) => Err(format!("`{other}` is not a trusted audience")),
            None => Ok(()),
        }
    }

    fn check_expiry(&self, now: SystemTime) -> Result<(), String> {
        let expiry = utc(self.exp)?;
        let now = utc(now.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64())?;
        if now >= expiry {
            return Err(format!("Expired: ID token expired at {expiry} (current time is {now})"));
        }
        Ok(())
    }
}

fn utc(unix_seconds: f64) -> Result<DateTime<Utc>, String> {
    DateTime::from_timestamp_millis((unix_seconds * 1000.0) as i64)
        .ok_or_else(|| format!("the time {unix_seconds} is out of range"))
}
