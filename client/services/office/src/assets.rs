//! Serves the page and its files, which `holdfast-web` embeds. They contain no secrets and grant no rights.

use std::sync::LazyLock;

use axum::body::Body;
use axum::extract::Path;
use axum::http::header::{ETAG, IF_NONE_MATCH};
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use holdfast_http::assets::{HTML, respond, version_of};
use holdfast_http::response::HandlerResult;
use holdfast_sdk::api::{ErrorCode, Problem};
use holdfast_web::{Asset, BASE, OFFICE, OFFICE_PAGE, SHARED};

/// The content security policy: the page may contact only this server, and run only its own scripts.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

static VERSION: LazyLock<String> =
    LazyLock::new(|| version_of((OFFICE_PAGE, POLICY, Vec::from_iter(all_files()))));

fn all_files() -> impl Iterator<Item = &'static Asset> {
    [BASE, SHARED, OFFICE].into_iter().flatten()
}

/// Every record has a URL of its own, and the page's script draws what that names.
pub async fn page(headers: HeaderMap) -> Response {
    revalidated(&headers, HTML, OFFICE_PAGE.into())
}

pub async fn file(Path(name): Path<String>, headers: HeaderMap) -> HandlerResult {
    let unknown = || Problem::new(ErrorCode::UnknownRoute, format!("there is no asset {name:?}"));
    let asset = all_files().find(|asset| asset.name == name).ok_or_else(unknown)?;
    Ok(revalidated(&headers, asset.content_type(), asset.body()))
}

fn revalidated(headers: &HeaderMap, kind: &'static str, content: Vec<u8>) -> Response {
    let mut response = respond(kind, content, POLICY, &VERSION);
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
        let names = BTreeSet::from_iter(all_files().map(|asset| asset.name));
        assert_eq!(names.len(), all_files().count());
        for asset in all_files() {
            for name in asset.imports() {
                assert!(names.contains(name), "{} imports {name}", asset.name);
            }
        }
    }
}
