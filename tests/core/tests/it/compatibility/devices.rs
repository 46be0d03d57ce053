//! This build's agent delivers the events that a released one has stored, exactly once.

use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::{agent, balances, current_bin, delivered_state, metric};
use holdfast_kit::scenario::upgrade::{finish_upgrade, fixture_dir, start};

use super::stored_data::check_retries;

#[tokio::test]
async fn an_agent_upgraded_from_0bb03c7_delivers_its_pending_events_and_books_nothing_again() {
    upgrade_agent("0bb03c7").await;
}

#[tokio::test]
async fn an_agent_upgraded_from_dc21c3a_delivers_its_pending_events_and_books_nothing_again() {
    upgrade_agent("dc21c3a").await;
}

#[tokio::test]
async fn an_agent_upgraded_from_4f4417c_delivers_its_pending_events_and_books_nothing_again() {
    upgrade_agent("4f4417c").await;
}

#[tokio::test]
async fn an_agent_upgraded_from_0f35f4f_delivers_its_pending_events_and_books_nothing_again() {
    upgrade_agent("0f35f4f").await;
}

async fn upgrade_agent(commit: &str) {
    let fixture = Fixture::unpack(&fixture_dir(commit).join("agent"));
    let (dir, expected, cluster) = (fixture.dir(), &fixture.expected, fixture.prepare_cluster());
    assert_eq!(agent::preview(&current_bin(), dir), expected["preview"], "the sources' events have changed");
    let mut process = agent::with_sources(dir, &cluster);
    std::fs::rename(dir.join("agent"), &process.dir).unwrap();
    // The agent has no position in a copy, so it must recognise each row.
    for suffix in ["csv", "jsonl"] {
        let file = |name: &str| dir.join(format!("till/export/{name}.{suffix}"));
        std::fs::copy(file("day"), file("copy")).unwrap();
    }
    let till = agent::start(&mut process).await;
    check_retries(&till, expected).await;
    assert_contains("the agent without a link", &expected["offline"], &agent::local_state(&till).await);
    assert_eq!(metric(&till, "holdfast_agent_events_accepted_total").await, 0);

    let (mut cluster, node) = start(&fixture, cluster, "node").await;
    agent::wait_for_delivery(&till).await;
    assert_contains("the cluster", &expected["delivered"], &delivered_state(&node).await);

    // Without its view, the agent reads every source and sends its outbox again. Only the new sales may be booked.
    process.kill().await;
    finish_upgrade(&mut cluster).await;
    std::fs::remove_file(process.dir.join("view.db")).unwrap();
    agent::sell(dir, "2100-01-02T00:00:00Z", 100);
    agent::wait_for_delivery(&agent::start(&mut process).await).await;
    let rows = balances(&node).await;
    let sold =
        ["CSV", "JSONL", "NAMED", "POS", "JOURNAL"].map(|item| 1000 - rows[item]["onHand"].as_i64().unwrap());
    assert_eq!(sold, [222, 111, 111, 111, 111]);
    assert_eq!(rows["TILL"], expected["delivered"]["balances"]["TILL"]);
    assert_eq!(delivered_state(&node).await["deadLetters"], expected["delivered"]["deadLetters"]);
    cluster.audit().await;
}
