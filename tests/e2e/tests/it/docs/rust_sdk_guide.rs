//! Checks that the programs in docs/guides/rust-sdk.md are the SDK's examples, and that they print what the guide shows.

use std::path::{Path, PathBuf};

use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{ADMIN_KEY, Cluster, WAIT_LIMIT, binary};
use serde_json::json;
use tokio::process::Command;

/// The examples, in the order of the guide.
const EXAMPLES: [&str; 3] = ["first_sale", "fulfillment", "follow_feed"];

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

fn guide_blocks(language: &str) -> Vec<String> {
    let guide = std::fs::read_to_string(in_repository("docs/guides/rust-sdk.md")).unwrap();
    let fence = format!("```{language}\n");
    guide
        .split(&fence)
        .skip(1)
        .map(|rest| rest.split_once("```").expect("the block ends").0.to_owned())
        .collect()
}

#[test]
fn the_programs_of_the_guide_are_the_examples() {
    let directory = in_repository("client/sdk/examples");
    let sources = EXAMPLES.map(|name| std::fs::read_to_string(directory.join(format!("{name}.rs"))).unwrap());
    assert_eq!(guide_blocks("rust"), sources);
    assert_eq!(directory.read_dir().unwrap().count(), EXAMPLES.len(), "the guide must show every example");
}

#[tokio::test]
async fn the_examples_print_what_the_guide_shows_and_can_run_twice() {
    let (mut cluster, certificates) = Cluster::prepare_secure(1);
    let dir = tempfile::tempdir().unwrap();
    let key_file = dir.path().join("admin-key");
    std::fs::write(&key_file, format!("{ADMIN_KEY}\n")).unwrap();
    let (listing, tls) = (cluster.listing(), certificates.node_flags());
    let mut flags = vec!["--cluster", &listing, "--admin-key-file", key_file.to_str().unwrap()];
    flags.extend(tls.iter().map(String::as_str));
    cluster.nodes[0].use_key(ADMIN_KEY);
    cluster.nodes[0].start(&flags);
    let http = cluster.leader_http().await;

    let outputs = guide_blocks("text");
    assert_eq!(outputs.len(), EXAMPLES.len(), "the guide must show the output of every example");
    for (name, shown) in EXAMPLES.iter().zip(&outputs).cycle().take(2 * EXAMPLES.len()) {
        let mut example = Command::new(binary("holdfast-conformance"));
        example.args(["example", name]).env_clear().kill_on_drop(true);
        example.env("HOLDFAST_ENDPOINTS", cluster.endpoints().join(","));
        example.env("HOLDFAST_CA", certificates.ca()).env("HOLDFAST_API_KEY_FILE", &key_file);
        let output =
            tokio::time::timeout(WAIT_LIMIT, example.output()).await.expect("the example ends").unwrap();
        assert!(output.status.success(), "{name}: {output:?}");
        assert_eq!(String::from_utf8_lossy(&output.stdout), shown.as_str(), "{name}");
    }

    // Each lamp was sold and then returned, which counts as a second receipt.
    for (item, received, sold, on_hand) in [("MUG", 4, 4, 0), ("LAMP", 4, 2, 2), ("PEN", 6, 6, 0)] {
        let row = http.get(&format!("/inventory/EXAMPLE/items/{item}")).await.expect(200);
        let expected = json!({"received": received, "sold": sold, "onHand": on_hand, "reserved": 0});
        assert_contains(item, &expected, &row.body);
    }
    cluster.audit().await;
}
