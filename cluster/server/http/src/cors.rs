//! Cross-origin resource sharing (CORS, as in the Fetch standard) for an allow-list of origins. Each server's `run` function
//! wraps its whole service in [`with_cors`], so preflights need no authentication, and errors and streams carry the headers too.
//!
//! Callers authenticate with a header or a ticket and never with a cookie, so `Access-Control-Allow-Credentials` is not sent.

use std::convert::Infallible;
use std::sync::Arc;

use axum::extract::Request;
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_HEADERS,
    ACCESS_CONTROL_REQUEST_METHOD, ORIGIN, VARY,
};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::response::Response;
use holdfast_api::{ErrorCode, Problem};
use tower::util::{BoxCloneService, Either};
use tower::{Service, ServiceExt};

use crate::response::problem;

/// The entry of the allow-list that allows every origin.
const ANY_ORIGIN: &str = "*";

/// The methods that the route table uses.
const ALLOWED_METHODS: &str = "GET, HEAD, POST, PUT, PATCH, DELETE";

/// The response headers that a page may read, in addition to those that browsers always expose.
const EXPOSED_HEADERS: &str = "Allow, Content-Disposition, Holdfast-Applied-Seq, Holdfast-Leader, Holdfast-Topology, \
                               Idempotency-Replayed, Location, RateLimit, RateLimit-Policy, Retry-After, \
                               WWW-Authenticate";

/// The request headers on which the response to a preflight depends.
const PREFLIGHT_VARY: &str = "Origin, Access-Control-Request-Method, Access-Control-Request-Headers";

/// How long a browser may cache a preflight, in seconds. An origin that is taken off the list can send writes for this long.
const MAX_AGE_SECONDS: u32 = 600;

/// The origins whose pages may call a server. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Cors(Arc<[String]>);

impl Cors {
    /// Parses the `cors_origins` setting, a comma-separated list. Returns `None`, which turns CORS off, if it names no origin.
    ///
    /// # Errors
    /// Returns a message if an entry is neither an origin nor `*`.
    pub fn parse(setting: Option<&str>) -> Result<Option<Self>, String> {
        let mut origins = Vec::new();
        for entry in setting.unwrap_or_default().split(',').map(str::trim).filter(|entry| !entry.is_empty()) {
            let origin = if entry == ANY_ORIGIN { Some(entry.to_owned()) } else { normalize(entry) };
            origins.push(origin.ok_or_else(|| {
                format!(
                    "cors_origins must be * or comma-separated origins such as https://shop.example or \
                     http://localhost:3000, without a path or a wildcard, got {entry:?}"
                )
            })?);
        }
        Ok((!origins.is_empty()).then(|| Self(origins.into())))
    }

    /// Whether pages from `origin` may call this server.
    fn allows(&self, origin: &HeaderValue) -> bool {
        self.0.iter().any(|allowed| allowed == ANY_ORIGIN || allowed.as_bytes() == origin.as_bytes())
    }
}

/// Writes an origin as browsers send it: in lower case, without a trailing slash or the scheme's default port.
fn normalize(entry: &str) -> Option<String> {
    let entry = entry.to_ascii_lowercase();
    let (scheme, authority) = entry.split_once("://")?;
    let authority = authority.strip_suffix('/').unwrap_or(authority);
    let (host, port) = match authority.rsplit_once(':').filter(|_| !authority.ends_with(']')) {
        Some((host, port)) => (host, Some(port.parse::<u16>().ok()?)),
        None => (authority, None),
    };
    let consists_of = |text: &str, punctuation: &str| {
        !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || punctuation.contains(c))
    };
    let is_host = match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(ipv6) => consists_of(ipv6, ":"),
        None => consists_of(host, "-._"),
    };
    if !is_host || !consists_of(scheme, "+-.") {
        return None;
    }
    Some(match (scheme, port) {
        (_, None) | ("http", Some(80)) | ("https", Some(443)) => format!("{scheme}://{host}"),
        (_, Some(port)) => format!("{scheme}://{host}:{port}"),
    })
}

/// Adds CORS to a service. With `None`, requests go straight to `service`.
pub fn with_cors<S>(
    service: S,
    cors: Option<Cors>,
) -> Either<S, BoxCloneService<Request, Response, Infallible>>
where
    S: Service<Request, Response = Response, Error = Infallible, Future: Send> + Clone + Send + 'static,
{
    let Some(cors) = cors else { return Either::Left(service) };
    let wrapped = tower::service_fn(move |request: Request| respond(cors.clone(), service.clone(), request));
    Either::Right(BoxCloneService::new(wrapped))
}

async fn respond<S>(cors: Cors, service: S, request: Request) -> Result<Response, Infallible>
where
    S: Service<Request, Response = Response, Error = Infallible>,
{
    let origin = request.headers().get(ORIGIN).cloned();
    let is_preflight = request.method() == Method::OPTIONS
        && origin.is_some()
        && request.headers().contains_key(ACCESS_CONTROL_REQUEST_METHOD);
    let allowed = origin.filter(|origin| cors.allows(origin));
    if is_preflight {
        return Ok(preflight(allowed, request.headers()));
    }
    let Ok(mut response) = service.oneshot(request).await;
    let headers = response.headers_mut();
    // A cache must not give a page the response to a request without its origin. A forwarded response already says so.
    if !headers.get_all(VARY).iter().any(|value| value == "Origin") {
        headers.append(VARY, HeaderValue::from_static("Origin"));
    }
    if let Some(origin) = allowed {
        headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED_HEADERS));
    }
    Ok(response)
}

/// Responds to a preflight. An allowed origin may send any header, because tracing libraries add their own.
fn preflight(allowed: Option<HeaderValue>, request: &HeaderMap) -> Response {
    let mut response = match allowed {
        None => problem(&Problem::new(ErrorCode::Forbidden, "this origin is not listed in --cors-origins")),
        Some(origin) => {
            let mut response = Response::default();
            *response.status_mut() = StatusCode::NO_CONTENT;
            let headers = response.headers_mut();
            headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
            headers.insert(ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static(ALLOWED_METHODS));
            headers.insert(ACCESS_CONTROL_MAX_AGE, HeaderValue::from(MAX_AGE_SECONDS));
            for names in request.get_all(ACCESS_CONTROL_REQUEST_HEADERS) {
                headers.append(ACCESS_CONTROL_ALLOW_HEADERS, names.clone());
            }
            response
        }
    };
    response.headers_mut().insert(VARY, HeaderValue::from_static(PREFLIGHT_VARY));
    response
}

/// Copies the CORS headers of a response to the error response that replaces it.
pub(crate) fn copy_headers(from: &HeaderMap, to: &mut HeaderMap) {
    for name in [ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, VARY] {
        for value in from.get_all(&name) {
            to.append(name.clone(), value.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn allows(setting: &str, origin: &'static str) -> bool {
        Cors::parse(Some(setting)).unwrap().unwrap().allows(&HeaderValue::from_static(origin))
    }

    #[test]
    fn origins_match_exactly_after_normalization() {
        let setting = "HTTPS://Shop.Example:443/, http://localhost:3000,http://[::1],capacitor://localhost";
        for origin in
            ["https://shop.example", "http://localhost:3000", "http://[::1]", "capacitor://localhost"]
        {
            assert!(allows(setting, origin), "{origin}");
        }
        for origin in ["http://shop.example", "https://shop.example.other", "http://localhost", "null"] {
            assert!(!allows(setting, origin), "{origin}");
        }
        assert!(allows("*", "https://any.example"));
        assert!(Cors::parse(None).unwrap().is_none() && Cors::parse(Some("")).unwrap().is_none());
    }

    #[test]
    fn an_entry_that_no_browser_would_send_is_rejected() {
        for entry in [
            "shop.example",
            "https://shop.example/app",
            "https://*.example",
            "http://a:b",
            "https://",
            "null",
        ] {
            let error = Cors::parse(Some(entry)).unwrap_err();
            assert!(error.contains("cors_origins") && error.contains(entry), "{error}");
        }
    }
}
