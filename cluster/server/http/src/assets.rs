//! Serves the files of a web page that is compiled into a program: the node's dashboard, and the back office.

use std::hash::{DefaultHasher, Hash, Hasher};

use axum::http::HeaderValue;
use axum::http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, ETAG, REFERRER_POLICY, X_CONTENT_TYPE_OPTIONS,
};
use axum::response::Response;

use crate::response::with_body;

/// The content type of a page.
pub const HTML: &str = "text/html; charset=utf-8";

/// Identifies a build's page and assets. It is the entity tag of each.
pub fn version_of(contents: impl Hash) -> String {
    let mut hasher = DefaultHasher::new();
    contents.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

/// Responds with an asset, under the content security policy `policy`.
///
/// # Panics
/// If `version` is not from [`version_of`], and is no valid header value.
#[must_use]
pub fn respond(kind: &'static str, content: Vec<u8>, policy: &'static str, version: &str) -> Response {
    let mut response = with_body(200, kind, content);
    let headers = response.headers_mut();
    for (name, value) in [
        (CONTENT_SECURITY_POLICY, policy),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        // Browsers must revalidate, because an upgrade changes the files.
        (CACHE_CONTROL, "no-cache"),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
    let tag = HeaderValue::try_from(format!("\"{version}\""));
    headers.insert(ETAG, tag.expect("hex digits are valid in a header"));
    response
}
