//! Checks the accessibility of a page with axe-core.

use std::path::Path;
use std::process::Command;

use holdfast_kit::{Browser, Requirement, skip};
use serde_json::Value;

/// The exit code of `scripts/lib/tool axe` when axe-core cannot be installed.
const MISSING: i32 = 3;

/// Returns the serious and critical ones of [`all_axe_findings`].
pub async fn axe_findings(browser: &Browser) -> Vec<Value> {
    let mut found = all_axe_findings(browser).await;
    found.retain(|finding| finding["impact"] == "serious" || finding["impact"] == "critical");
    found
}

/// Returns the violations that axe-core finds on the open page. If axe-core is unavailable, reports a skip and returns an empty list.
///
/// # Panics
/// If axe-core is installed but fails to run.
pub async fn all_axe_findings(browser: &Browser) -> Vec<Value> {
    if browser.run("return 'axe' in window;").await == false {
        let Some(source) = source() else { return Vec::new() };
        browser.run(&source).await;
    }
    // Every rule runs. Without `resultTypes`, axe-core would also compute a selector for each element that passes one.
    let script = "axe.run({resultTypes: ['violations']}).then((found) => arguments[0](found.violations \
                  .map(({id, impact, help, nodes}) => ({id, impact, help, nodes: nodes.map((node) => node.html)}))));";
    let found = browser.run_async(script).await;
    let found = found.as_array().cloned().expect("findings");
    for finding in &found {
        eprintln!("axe: {} ({}): {}", finding["id"], finding["impact"], finding["help"]);
    }
    found
}

fn source() -> Option<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let output = Command::new(root.join("scripts/lib/tool")).arg("axe").output().expect("the script runs");
    if output.status.code() == Some(MISSING) {
        skip(Requirement::Axe, &String::from_utf8_lossy(&output.stderr));
        return None;
    }
    let path = String::from_utf8(output.stdout).expect("a path");
    Some(std::fs::read_to_string(path.trim()).expect("axe-core is installed"))
}
