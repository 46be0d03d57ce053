//! Serves the dashboard, a web page compiled into the binary from the files in this folder. `http::routes` mounts its
//! router.
//!
//! The page reads and changes everything through this node's API, with the credentials of its user. Its files therefore
//! contain no secrets and grant no rights.

use std::sync::LazyLock;

use axum::extract::Path;
use axum::http::{HeaderValue, Uri};
use axum::response::Response;
use holdfast_api::routes::DashboardRoute;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::assets::{CSS, File, HTML, JS, SVG, respond, version_of};
use holdfast_http::response::problem;
use holdfast_http::{Routes, endpoint};
use serde_json::json;

const PNG: &str = "image/png";
const MANIFEST: &str = "application/manifest+json";
const TEXT: &str = "text/plain; charset=utf-8";
const WASM: &str = "application/wasm";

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

/// Defines `FILES`, the assets of a module. Paths are relative to the module's source file.
macro_rules! files {
    ($($($path:literal)/+: $kind:expr,)*) => {
        pub(in crate::dashboard) const FILES: &[$crate::dashboard::File] = &[$(files!(@one $($path)/+: $kind)),*];
    };
    (@one $name:literal: $kind:expr) => { ($name, $kind, include_bytes!($name)) };
    (@one $folder:literal / $name:literal: $kind:expr) => { ($name, $kind, include_bytes!(concat!($folder, "/", $name))) };
}

mod operator;
mod store;

/// All assets. They are served side by side, whatever folder they are in.
fn all_files() -> impl Iterator<Item = &'static File> {
    FILES.iter().chain(operator::FILES).chain(store::FILES)
}

files! {
    "style.css": CSS,
    "panels.css": CSS,
    "icon.svg": SVG,
    "main.js": JS,
    "api.js": JS,
    "dom.js": JS,
    "chart.js": JS,
    "cluster.js": JS,
    "feed.js": JS,
    "row.js": JS,
    "lists.js": JS,
    "theme.js": JS,
    "key.js": JS,
    "session.js": JS,
    "stream.js": JS,
    "dialog.js": JS,
    "actions.js": JS,
}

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
    match all_files().find(|(known, _, _)| *known == name) {
        Some((WORKER, kind, content)) => worker_response(kind, content),
        Some((_, kind, content)) => asset_response(kind, content.to_vec()),
        None => {
            problem(&Problem::new(ErrorCode::UnknownRoute, format!("there is nothing at {}", uri.path())))
        }
    }
}

/// Prefixes the service worker with the files that it caches and their version, and lets it serve the page at `/`.
fn worker_response(kind: &'static str, content: &[u8]) -> Response {
    let assets = all_files().filter(|(name, _, _)| *name != WORKER);
    let paths: Vec<String> =
        assets.map(|(name, _, _)| format!("/dashboard/{name}")).chain(["/".to_owned()]).collect();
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
        let known: Vec<String> = all_files().map(|(name, _, _)| format!("/dashboard/{name}")).collect();
        let mut referenced = Vec::new();
        // The barcode decoder names a CDN as its default location, which the page overrides and the policy forbids.
        let own = all_files().filter(|(name, _, _)| !name.starts_with("zxing_"));
        for content in own.filter_map(|(_, _, content)| str::from_utf8(content).ok()).chain([PAGE]) {
            let quoted = content.split(['"', '\'']);
            referenced.extend(quoted.filter(|text| text.starts_with("/dashboard/")).map(str::to_owned));
            let imports = content.lines().filter(|line| line.starts_with("import "));
            for from in imports.filter_map(|line| line.split('"').nth(1)) {
                referenced.push(format!(
                    "/dashboard/{}",
                    from.strip_prefix("./").expect("an import from the same directory")
                ));
            }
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
