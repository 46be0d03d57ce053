//! Renders one operation, with its error responses and response headers.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};

use super::schema::reference;
use crate::{ErrorCode, PROBLEM_JSON};

/// The errors that can end any request that needs credentials before it reaches its handler. Checking an API key can take a
/// linearizable read, and every service sheds load.
const ADMISSION: [ErrorCode; 6] = [
    ErrorCode::Unauthenticated,
    ErrorCode::Forbidden,
    ErrorCode::RateLimited,
    ErrorCode::Overloaded,
    ErrorCode::NoLeader,
    ErrorCode::Stopped,
];

pub(super) struct Operation {
    /// The HTTP method, in lower case as OpenAPI writes it.
    pub method: String,
    pub path: &'static str,
    pub id: &'static str,
    pub summary: &'static str,
    pub tag: &'static str,
    pub is_public: bool,
    pub is_change: bool,
    pub parameters: Vec<Value>,
    pub body: Option<Value>,
    pub answers: BTreeMap<u16, Value>,
    pub codes: BTreeSet<ErrorCode>,
}

impl Operation {
    /// Renders the operation object, and adds the headers that it refers to to `used_headers`.
    pub fn to_json(&self, is_node: bool, used_headers: &mut BTreeSet<Header>) -> Value {
        let mut codes = self.codes.clone();
        if !self.is_public {
            codes.extend(ADMISSION);
        }
        let mut by_status: BTreeMap<u16, Vec<ErrorCode>> = BTreeMap::new();
        for code in codes {
            by_status.entry(code.status()).or_default().push(code);
        }
        let mut answers = self.answers.clone();
        for (&status, codes) in &by_status {
            let answer = answers.entry(status).or_insert_with(|| json!({"description": titles(codes)}));
            answer["content"][PROBLEM_JSON] = json!({"schema": problem_with(codes)});
        }
        for (&status, answer) in &mut answers {
            let codes = by_status.get(&status).map_or(&[][..], Vec::as_slice);
            for header in self.headers(is_node, status, codes) {
                answer["headers"][header.name()] =
                    json!({"$ref": format!("#/components/headers/{header:?}")});
                used_headers.insert(header);
            }
        }
        // Linters expect a 4xx response of every operation. The HTTP server sends this one before routing.
        if answers.range(400..500).next().is_none() {
            answers.insert(431, json!({"description": "The request's headers are too large."}));
        }
        let mut operation = json!({
            "operationId": self.id, "summary": self.summary, "tags": [self.tag], "responses": answers,
        });
        if self.is_public {
            operation["security"] = json!([]);
        }
        if !self.parameters.is_empty() {
            operation["parameters"] = json!(self.parameters);
        }
        if let Some(body) = &self.body {
            operation["requestBody"] = body.clone();
        }
        operation
    }

    fn headers(&self, is_node: bool, status: u16, codes: &[ErrorCode]) -> Vec<Header> {
        let shows_quota = !self.is_public && matches!(status, 200..300 | 429);
        let conditions = [
            (Header::AppliedSeq, is_node),
            (Header::Leader, is_node),
            (Header::Replayed, self.is_change),
            (Header::RetryAfter, status == 503 || codes.iter().any(|code| code.retryable())),
            (Header::Location, status == 307),
            (Header::WwwAuthenticate, status == 401),
            (Header::RateLimit, shows_quota),
            (Header::RateLimitPolicy, shows_quota),
        ];
        conditions.into_iter().filter_map(|(header, applies)| applies.then_some(header)).collect()
    }
}

fn titles(codes: &[ErrorCode]) -> String {
    let titles: Vec<String> =
        codes.iter().map(|code| format!("`{}`: {}.", code.as_str(), code.title())).collect();
    titles.join(" ")
}

/// The schema of a problem with one of `codes`. Generators treat an `allOf` of a single reference as that type, so all error
/// responses share one `Problem` class.
fn problem_with(codes: &[ErrorCode]) -> Value {
    json!({"allOf": [reference("Problem")], "properties": {"code": {"type": "string", "enum": codes}}})
}

/// A response header. The variant's name is its key in `components.headers`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Header {
    AppliedSeq,
    Leader,
    Replayed,
    RetryAfter,
    Location,
    WwwAuthenticate,
    RateLimit,
    RateLimitPolicy,
}

impl Header {
    const fn name(self) -> &'static str {
        match self {
            Self::AppliedSeq => "Holdfast-Applied-Seq",
            Self::Leader => "Holdfast-Leader",
            Self::Replayed => "Idempotency-Replayed",
            Self::RetryAfter => "Retry-After",
            Self::Location => "Location",
            Self::WwwAuthenticate => "WWW-Authenticate",
            Self::RateLimit => "RateLimit",
            Self::RateLimitPolicy => "RateLimit-Policy",
        }
    }

    fn definition(self) -> Value {
        let text = |about: &str| json!({"description": about, "schema": {"type": "string"}});
        match self {
            Self::AppliedSeq => json!({
                "description": "The sequence number of the last movement that the responding node had applied.",
                "required": true, "schema": {"type": "integer", "minimum": 0},
            }),
            Self::Leader => text("The leader's `host:port`, if the responding node knows it."),
            Self::Replayed => json!({
                "description": "`true` if the request was a retry that changed nothing.",
                "schema": {"type": "string", "const": "true"},
            }),
            Self::RetryAfter => json!({
                "description": "Seconds to wait before retrying.",
                "schema": {"type": "integer", "minimum": 0},
            }),
            Self::Location => text("The same path on the leader."),
            Self::WwwAuthenticate => text("The authentication scheme, `Bearer`."),
            Self::RateLimit => text("The caller's remaining quota, if there is a rate limit."),
            Self::RateLimitPolicy => text("The caller's rate limit, if there is one."),
        }
    }
}

/// Builds `components.headers`.
pub(super) fn header_components(headers: &BTreeSet<Header>) -> Map<String, Value> {
    headers.iter().map(|header| (format!("{header:?}"), header.definition())).collect()
}
