//! Serves the page and its files, which `build.rs` lists. They contain no secrets and grant no rights.

use std::sync::LazyLock;

use axum::body::Body;
use axum::extract::Path;
use axum::http::header::{ETAG, IF_NONE_MATCH};
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use holdfast_http::assets::{CSS, File, HTML, JS, SVG, respond, version_of};
use holdfast_http::response::HandlerResult;
use holdfast_sdk::api::{ErrorCode, Problem};

/// The content security policy: the page may contact only this server, and run only its own scripts.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const PAGE: &str = include_str!("../pages/index.html");

/// They are served side by side, whatever folder they are in.
static FILES: &[File] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

static VERSION: LazyLock<String> = LazyLock::new(|| version_of((PAGE, POLICY, FILES)));

/// Every record has a URL of its own, and the page's script draws what that names.
pub async fn page(headers: HeaderMap) -> Response {
    revalidated(&headers, HTML, PAGE.as_bytes())
}

pub async fn file(Path(name): Path<String>, headers: HeaderMap) -> HandlerResult {
    let unknown = || Problem::new(ErrorCode::UnknownRoute, format!("there is no asset {name:?}"));
    let (_, kind, content) = FILES.iter().find(|(known, ..)| *known == name).ok_or_else(unknown)?;
    Ok(revalidated(&headers, kind, content))
}

fn revalidated(headers: &HeaderMap, kind: &'static str, content: &[u8]) -> Response {
    let mut response = respond(kind, content.to_vec(), POLICY, &VERSION);
    if headers.get(IF_NONE_MATCH) == response.headers().get(ETAG) {
        (*response.status_mut(), *response.body_mut()) = (StatusCode::NOT_MODIFIED, Body::empty());
    }
    response
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_import_is_served_and_no_two_files_share_a_name() {
        let names = BTreeSet::from_iter(FILES.iter().map(|(name, ..)| *name));
        assert_eq!(names.len(), FILES.len());
        for (name, _, content) in FILES {
            let imports = str::from_utf8(content).unwrap().lines().filter(|line| line.starts_with("import "));
            for from in imports.filter_map(|line| line.split('"').nth(1)) {
                assert!(names.contains(from.trim_start_matches("./")), "{name} imports {from}");
            }
        }
    }
}
