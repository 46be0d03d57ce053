//! Records the routes of the back office, which has no OpenAPI document, as requests and their responses.
//!
//! No request has credentials, so none changes anything. A route that exists refuses it with 401, and one that does not with 404
//! or 405. A job checks its parameters first, and refuses an unknown one with 400.

use std::path::Path;
use std::process::Stdio;

use holdfast_kit::{Http, SignInProvider, eventually, own_address};
use holdfast_model::VERSION_9;
use serde_json::{Value, json};

use super::recording::Recording;

/// Each job, with its required parameters and its optional ones. A switch takes only `true`, and the others take any text.
const JOBS: [(&str, &str, &str); 9] = [
    (
        "import",
        "file",
        "mode as-of saved-at max-change store column location sheet separator encoding decimal-mark currency dry-run yes \
         zero-absent physical-count sum-duplicates no-catalog catalog-only whole-numbers as-stock adopt-units only \
         ignore-column split-variants",
    ),
    (
        "store-import",
        "file",
        "only ignore-column split-variants column time-zone date-order separator sheet encoding dry-run",
    ),
    (
        "transfer-import",
        "file as",
        "from to supplier reference sum-duplicates only ignore-column split-variants decimal-mark whole-numbers column \
         time-zone date-order separator sheet encoding dry-run",
    ),
    ("download", "file", ""),
    ("undo", "run", "dry-run"),
    ("settle", "", "store cause item code map-to qty quantities untrack create replay as-new book"),
    ("replenishment", "", "store min-cover cover no-transfers"),
    ("safety-stock", "", "store time-to-pick"),
    ("counts", "", "store rows"),
];

/// Writes `office-routes.json` into the directory `out`, unless the release is older than 0.5.
///
/// # Panics
/// When the back office lacks a route that is listed here.
pub async fn record(bin: &Path, out: &Path) {
    let recording = Recording::start(bin).await;
    if recording.node.get("/cluster").await.body["modelVersion"].as_u64() < Some(VERSION_9.into()) {
        return;
    }
    let (provider, address) = (SignInProvider::start(json!({})).await, format!("{}:8086", own_address()));
    let mut command =
        recording.cli.command(&["office", "--http", &address, "--public-url", &format!("http://{address}")]);
    for (flag, value) in provider.office_flags() {
        command.args([flag, &value]);
    }
    let _process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the CLI starts");
    let office = Http::new(&address);
    eventually("the back office is ready", || async {
        (office.get("/readyz").await.status == 200).then_some(())
    })
    .await;

    let mut routes = own_routes(&office).await;
    for path in job_paths() {
        routes.push(probe(&office, "POST", &path, json!({})).await);
        assert_eq!(routes[routes.len() - 1]["status"], 401, "{path}");
    }
    routes.extend(relayed_routes(&office, &recording.node).await);
    let lines = Vec::from_iter(routes.iter().map(Value::to_string)).join(",\n ");
    std::fs::write(out.join("office-routes.json"), format!("[\n {lines}\n]\n"))
        .expect("the record is written");
}

async fn own_routes(office: &Http) -> Vec<Value> {
    let page = office.get("/").await.expect(200).text;
    let assets = page.split('"').filter(|text| text.starts_with("/assets/"));
    let mut routes = Vec::new();
    for path in ["/livez", "/readyz", "/office/settings", "/", "/orders/O-1"].into_iter().chain(assets) {
        routes.push(probe(office, "GET", path, Value::Null).await);
    }
    for (path, body) in [
        ("/office/sign-in/link", json!({"code": "used"})),
        ("/office/sign-in/start", json!({})),
        ("/office/sign-in/finish", json!({"code": "used", "nonce": "n", "verifier": "v"})),
        ("/office/sign-in/refresh", json!({"refreshToken": "ended"})),
        ("/office/sign-in/revoke", json!({"session": "ended"})),
        ("/office/spreadsheet", json!({})),
    ] {
        routes.push(probe(office, "POST", path, body).await);
    }
    assert!(routes.iter().all(|route| !matches!(route["status"].as_u64(), Some(404 | 405))), "{routes:?}");
    routes
}

/// Each job with only its required parameters, and with all.
fn job_paths() -> Vec<String> {
    let mut paths = Vec::new();
    for (kind, required, optional) in JOBS {
        for names in [required, &format!("{required} {optional}")] {
            let query = Vec::from_iter(names.split_whitespace().map(|name| format!("{name}=true"))).join("&");
            paths.push(format!("/office/jobs/{kind}?{query}"));
        }
    }
    paths.dedup();
    paths
}

/// Tries every route of the node under `/api`, and returns those that the back office forwards.
async fn relayed_routes(office: &Http, node: &Http) -> Vec<Value> {
    let document = node.get("/openapi.json").await.expect(200).body;
    let mut routes = Vec::new();
    for (template, operations) in document["paths"].as_object().expect("operations by path") {
        // Each parameter's name is its value.
        let path = format!("/api{}", template.replace(['{', '}'], ""));
        for method in operations.as_object().expect("operations by method").keys() {
            let body = if method == "get" { Value::Null } else { json!({}) };
            routes.push(probe(office, &method.to_uppercase(), &path, body).await);
        }
    }
    // `/api/` itself is no relayed route: it gets the page.
    routes.retain(|route| route["code"] != "unknown_route" && route["path"] != "/api/");
    assert!(!routes.is_empty(), "the back office forwards nothing");
    routes
}

/// Sends a request, and returns it with the status, the content type, the error code and the fields of a successful response.
async fn probe(office: &Http, method: &str, path: &str, body: Value) -> Value {
    let sent = Some(body.clone()).filter(|body| !body.is_null());
    let response =
        office.send(method.parse().expect("a method"), path, &[("Idempotency-Key", "k")], sent).await;
    let fields =
        response.body.as_object().filter(|_| response.status == 200).into_iter().flat_map(|it| it.keys());
    json!({"method": method, "path": path, "body": body, "status": response.status,
        "contentType": response.header("content-type"), "code": response.code(), "fields": Vec::from_iter(fields)})
}
