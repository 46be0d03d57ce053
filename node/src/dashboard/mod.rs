//! Serves the dashboard, a web page compiled into the binary from this folder and `holdfast-web`. `http::routes` mounts
//! its router.
//!
//! The page reads and changes everything through this node's API, with the credentials of its user. Its files therefore
//! contain no secrets and grant no rights.

mod files;

use std::sync::LazyLock;

use axum::extract::Path;
use axum::http::{HeaderValue, Uri};
use axum::response::Response;
use holdfast_api::routes::DashboardRoute;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::assets::{HTML, respond, version_of};
use holdfast_http::response::problem;
use holdfast_http::{Routes, endpoint};
use serde_json::json;

use files::all_files;

/// The content security policy: the page may contact only this node and run only its own scripts. The barcode decoder
/// needs `wasm-unsafe-eval`, which allows compiling WebAssembly and not JavaScript's `eval`.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self'; \
                      connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const PAGE: &str = include_str!("index.html");

/// The service worker, with which the store view opens without a connection.
const WORKER: &str = "store-worker.js";

/// Identifies this build's page and assets, and is the entity tag of each. The service worker compares the tags, so that it never caches
/// a mix of two releases.
static VERSION: LazyLock<String> =
    LazyLock::new(|| version_of((PAGE, POLICY, all_files().collect::<Vec<_>>())));

/// The routes of the page and its files. They need no state.
pub fn routes<S: Clone + Send + Sync + 'static>() -> Routes<S> {
    Routes::of(|route| match route {
        DashboardRoute::Page => endpoint(page),
        DashboardRoute::File => endpoint(file),
    })
}

async fn page() -> Response {
    asset_response(HTML, PAGE.into())
}

async fn file(Path(name): Path<String>, uri: Uri) -> Response {
    match all_files().find(|asset| asset.name == name) {
        Some(asset) if asset.name == WORKER => worker_response(asset.content_type(), &asset.body()),
        Some(asset) => asset_response(asset.content_type(), asset.body()),
        None => {
            problem(&Problem::new(ErrorCode::UnknownRoute, format!("there is nothing at {}", uri.path())))
        }
    }
}

/// Prefixes the service worker with the files that it caches and their version, and lets it serve the page at `/`.
fn worker_response(kind: &'static str, content: &[u8]) -> Response {
    let assets = all_files().filter(|asset| asset.name != WORKER);
    let paths: Vec<String> =
        assets.map(|asset| format!("/dashboard/{}", asset.name)).chain(["/".to_owned()]).collect();
    let release = format!("self.RELEASE = {};\n", json!({"version": *VERSION, "paths": paths}));
    let mut response = asset_response(kind, [release.as_bytes(), content].concat());
    response.headers_mut().insert("service-worker-allowed", HeaderValue::from_static("/"));
    response
}

fn asset_response(kind: &'static str, content: Vec<u8>) -> Response {
    respond(kind, content, POLICY, &VERSION)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_dashboard_references_exactly_its_embedded_files_and_no_external_urls() {
        let known: Vec<String> = all_files().map(|asset| format!("/dashboard/{}", asset.name)).collect();
        let imports = all_files().flat_map(holdfast_web::Asset::imports);
        let mut referenced: Vec<String> = imports.map(|name| format!("/dashboard/{name}")).collect();
        // The barcode decoder names a CDN as its default location, which the page overrides and the policy forbids.
        // `idb` has links in its comments.
        let own = all_files().filter(|asset| !asset.name.starts_with("zxing_") && asset.name != "idb.js");
        for content in own.filter_map(|asset| String::from_utf8(asset.body()).ok()).chain([PAGE.to_owned()]) {
            let quoted = content.split(['"', '\'']);
            referenced.extend(quoted.filter(|text| text.starts_with("/dashboard/")).map(str::to_owned));
            let elsewhere = content.replace("http://www.w3.org/", "");
            assert!(!elsewhere.contains("http://") && !elsewhere.contains("https://"));
        }
        assert!(referenced.len() > 5);
        for name in &referenced {
            assert!(known.contains(name), "{name}");
        }
        for name in &known {
            assert!(referenced.contains(name), "{name} is never referenced");
        }
    }
}
