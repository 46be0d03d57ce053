//! Whether everybody can use a page, as far as axe-core can tell.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::{Browser, Requirement, skip};

/// What `scripts/axe` ends with when it cannot be had.
const MISSING: i32 = 3;

/// The findings of axe-core on the page that is open that are serious or worse; none, with a line that says so, when it cannot
/// be had.
///
/// # Panics
/// When it is there and does not work.
pub async fn axe_findings(browser: &Browser) -> Vec<Value> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let output = Command::new(root.join("scripts/axe")).output().expect("the script runs");
    if output.status.code() == Some(MISSING) {
        skip(Requirement::Axe, &String::from_utf8_lossy(&output.stderr));
        return Vec::new();
    }
    let path = String::from_utf8(output.stdout).expect("a path");
    browser.run(&std::fs::read_to_string(path.trim()).expect("it was installed")).await;
    let script = "const done = arguments[arguments.length - 1]; axe.run().then((found) => done(found.violations \
                  .map(({id, impact, help, nodes}) => ({id, impact, help, nodes: nodes.map((node) => node.html)}))));";
    let found = browser.run_async(script).await;
    let mut found = found.as_array().cloned().expect("findings");
    for finding in &found {
        eprintln!("axe: {} ({}): {}", finding["id"], finding["impact"], finding["help"]);
    }
    found.retain(|finding| finding["impact"] == "serious" || finding["impact"] == "critical");
    found
}
