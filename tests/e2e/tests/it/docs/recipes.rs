//! Runs the `sh` blocks of each guide with recipes, unchanged and in one shell, against a real cluster. Each line of a `json` block is
//! an excerpt of the next response.

use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{Cluster, WAIT_LIMIT};
use serde_json::Value;
use tokio::process::Command;

/// Returns the concatenated contents of the page's code blocks in `language`.
fn blocks(page: &str, language: &str) -> String {
    let fence = format!("```{language}\n");
    page.split(&fence).skip(1).map(|rest| rest.split_once("```").expect("the block ends").0).collect()
}

#[tokio::test]
async fn the_fulfillment_recipes_return_the_documented_responses() {
    run_recipes("fulfillment.md").await;
}

#[tokio::test]
async fn the_preorder_recipes_return_the_documented_responses() {
    run_recipes("pre-orders.md").await;
}

#[tokio::test]
async fn the_order_change_recipes_return_the_documented_responses() {
    run_recipes("order-changes.md").await;
}

#[tokio::test]
async fn the_barcode_and_kit_recipes_return_the_documented_responses() {
    run_recipes("barcodes-and-kits.md").await;
}

async fn run_recipes(name: &str) {
    let guide = super::read(&format!("guides/{name}"));
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    for index in 0..3 {
        cluster.start_node(index);
    }
    let follower = cluster.follower().await;

    // The guide uses the curl configuration `.holdfast/curl`, which `scripts/cluster` normally writes. This copy adds `connect-to`,
    // which sends every request to the test's node.
    let dir = tempfile::tempdir().unwrap();
    let (ca, address) = (certificates.ca(), &cluster.nodes[follower].http_address);
    std::fs::create_dir(dir.path().join(".holdfast")).unwrap();
    let settings = format!("cacert = \"{}\"\nconnect-to = \"::{address}\"\n", ca.display());
    std::fs::write(dir.path().join(".holdfast/curl"), settings).unwrap();

    let mut shell = Command::new("bash");
    shell.args(["-euc", &blocks(&guide, "sh")]).current_dir(dir.path()).kill_on_drop(true);
    shell.env_clear().env("HOME", dir.path()).env("PATH", std::env::var_os("PATH").unwrap());
    let output =
        tokio::time::timeout(WAIT_LIMIT, shell.output()).await.expect("the recipes finish in time").unwrap();
    assert!(output.status.success(), "{output:?}");

    let (documented, actual) = (blocks(&guide, "json"), String::from_utf8(output.stdout).unwrap());
    assert!(!documented.is_empty(), "the guide shows no response");
    assert_eq!(
        documented.lines().count(),
        actual.lines().count(),
        "the guide must show every response:\n{actual}"
    );
    let parse =
        |line: &str| serde_json::from_str::<Value>(line).unwrap_or_else(|error| panic!("{error}: {line}"));
    for (documented, actual) in documented.lines().zip(actual.lines()) {
        assert_contains(actual, &parse(documented), &parse(actual));
    }
    cluster.audit().await;
}
