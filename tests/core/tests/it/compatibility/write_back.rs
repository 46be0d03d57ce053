//! This build's agent continues the write-back of a released one, with its baselines, its notices and its journal.

use std::process::Command;

use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::{agent, balances};
use holdfast_kit::scenario::upgrade::{fixture_dir, start};
use holdfast_kit::{Http, binary, eventually};
use reqwest::Method;
use serde_json::{Value, json};

#[test]
fn the_writes_of_4f4417c_can_be_rolled_back() {
    list_writes("4f4417c");
}

#[test]
fn the_writes_of_0f35f4f_can_be_rolled_back() {
    list_writes("0f35f4f");
}

#[tokio::test]
async fn an_agent_upgraded_from_4f4417c_keeps_its_baselines_and_its_notice() {
    continue_write_back("4f4417c").await;
}

#[tokio::test]
async fn an_agent_upgraded_from_0f35f4f_keeps_its_baselines_and_its_notice() {
    continue_write_back("0f35f4f").await;
}

fn list_writes(commit: &str) {
    let fixture = Fixture::unpack(&fixture_dir(commit).join("write-back"));
    let recorded = &fixture.expected["rollBack"];
    let arguments = recorded["arguments"].as_array().unwrap().iter().map(|it| it.as_str().unwrap());
    let output =
        Command::new(binary("holdfast-agent")).args(arguments).current_dir(fixture.dir()).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    assert_eq!(recorded["output"], *String::from_utf8_lossy(&output.stdout));
}

/// In the record, till and cluster agree on 100 of `AGREED` and 93 of `WRITTEN`. The till has 124 of `KEPT`, the cluster has 100, and
/// a notice is open.
async fn continue_write_back(commit: &str) {
    let fixture = Fixture::unpack(&fixture_dir(commit).join("write-back"));
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let mut process = agent::with_sources(fixture.dir(), &cluster);
    std::fs::rename(fixture.dir().join("agent"), &process.dir).unwrap();

    // Both sides change during the upgrade. Only the baseline of 100 shows that staff have added 7, and not 10.
    agent::execute(
        &fixture.dir().join("till/pos.db"),
        "UPDATE stock SET units = 107 WHERE product = 'AGREED'",
    );
    for item in ["AGREED", "WRITTEN"] {
        node.post(&format!("/inventory/S1/items/{item}/sale"), json!({"qty": 3})).await.expect(200);
    }
    let http = agent::start(&mut process).await;
    wait_for_round(&http, &json!({"written": 1, "agreeing": 1, "unexplained": 2})).await;
    let notices = eventually("the new change has a notice", || async {
        let page = node.get("/dead-letters").await.body;
        page["deadLetters"].as_array().filter(|letters| letters.len() > 1).cloned()
    })
    .await;
    let [kept, new] = &notices[..] else { panic!("a notice was raised again: {notices:?}") };
    assert_eq!(kept["deadLetterId"], fixture.expected["noticeId"]);
    assert!(new["reason"].as_str().unwrap().contains("AGREED changed by +7"), "{new}");

    // The agent still knows its notice, so discarding that lets it overwrite the row.
    let path = format!("/dead-letters/{}", kept["deadLetterId"].as_str().unwrap());
    node.send(Method::DELETE, &path, &[], None).await.expect(200);
    wait_for_round(&http, &json!({"written": 2, "agreeing": 2, "unexplained": 1})).await;
    let rows = balances(&node).await;
    assert_eq!(["AGREED", "KEPT", "WRITTEN"].map(|item| rows[item]["onHand"].clone()), [97, 100, 90]);
    cluster.audit().await;
}

async fn wait_for_round(agent: &Http, expected: &Value) {
    eventually(&format!("write-back reports {expected}"), || async {
        let status = agent.get("/status").await.body;
        expected.as_object()?.iter().all(|(name, count)| status["writeBack"][name] == *count).then_some(())
    })
    .await;
}
