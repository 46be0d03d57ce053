//! A till or an agent that has lost its memory.

use holdfast_kit::Agent;
use holdfast_kit::scenario::store::{FAST, OPENING, Store, event, now_ms, sale, time, until};
use reqwest::Method;
use serde_json::{Value, json};

/// Replaces the agent with one whose directory is empty.
async fn lose_disk(store: &mut Store) {
    store.agent.kill().await;
    store.agent = Agent::prepare(std::slice::from_ref(&store.link.address), "S1", &FAST);
    store.start().await;
}

#[tokio::test]
async fn the_void_of_a_reused_id_leaves_the_earlier_sale_alone() {
    for is_disk_lost in [false, true] {
        let mut store = Store::open(&[]).await;
        let sold = json!({"itemId": "B", "qty": 5, "occurredAt": time(now_ms() - 86_400_000)});
        let yesterday = ["1", "2", "3"].map(|id| event(id, "SALE", sold.clone()));
        store.report(json!(yesterday)).await.expect(200);
        store.until_gone("B", 15).await;
        if is_disk_lost {
            lose_disk(&mut store).await;
        }
        let void = |id, voided| event(id, "VOID", json!({"voidsEventId": voided}));
        let today = json!([sale("1", 1), sale("2", 2), void("v", "1"), sale("4", 4), void("w", "4")]);
        store.report(today).await.expect(200);
        store.delivered().await;
        store.report(void("x", "2")).await.expect(200);
        store.delivered().await;
        assert_eq!([store.gone("A").await, store.gone("B").await], [0, 15]);
        until(&store.agent.http(), "/state/S1/B", |row| row["onHand"] == OPENING - 15).await;

        // This id has had one use only.
        store.report(void("y", "3")).await.expect(200);
        store.until_gone("B", 10).await;
    }
}

#[tokio::test]
async fn a_lost_disk_is_reported_until_an_operator_deletes_its_notice() {
    let mut store = Store::open(&[]).await;
    store.report(sale("delivered", 1)).await.expect(200);
    until(&store.centre, "/stores/S1", |status| status["checkpoint"].is_string()).await;
    lose_disk(&mut store).await;
    let warns = |status: &Value| status["warning"].as_str().is_some_and(|it| it.contains("may be missing"));
    until(&store.centre, "/heartbeats", |page| warns(&page["stores"][0])).await;
    assert!(store.centre.get("/metrics").await.text.contains("holdfast_store_warning{store=\"S1\"} 1"));

    store.crash_and_restart().await;
    let status = until(&store.centre, "/stores/S1", |status| status["agents"][2].is_object()).await;
    assert!(warns(&status), "{status}");
    let [notice] = &store.letters().await[..] else { panic!("a restart raises no second notice") };
    assert!(notice["reason"].as_str().unwrap().starts_with("outbox_lost"), "{notice}");

    let path = format!("/dead-letters/{}", notice["deadLetterId"].as_str().unwrap());
    store.centre.send(Method::DELETE, &path, &[], None).await.expect(200);
    // The agent looks for the notice at its start, and then once a minute.
    store.crash_and_restart().await;
    until(&store.centre, "/stores/S1", |status| status["warning"].is_null()).await;
    assert!(store.letters().await.is_empty());
}

/// Kills the agent, and drops what its view has written without fsync.
async fn lose_power(store: &mut Store) {
    store.agent.kill().await;
    std::fs::remove_file(store.agent.dir.join("view.db-wal")).unwrap();
}

#[tokio::test]
async fn a_power_loss_after_the_first_contact_is_no_lost_disk() {
    let mut store = Store::prepare(&[]).await;
    store.link.cut(true);
    store.agent.run();
    until(&store.agent.http(), "/status", Value::is_object).await;
    store.report(sale("first", 1)).await.expect(200);
    assert_eq!(store.agent.stop().await, 0);
    store.link.cut(false);
    store.start().await;
    until(&store.centre, "/stores/S1", |status| status["checkpoint"].is_string()).await;

    lose_power(&mut store).await;
    store.start().await;
    let status = until(&store.centre, "/stores/S1", |status| status["agents"][1].is_object()).await;
    assert!(status["warning"].is_null(), "{status}");
    assert!(store.letters().await.is_empty());
}

#[tokio::test]
async fn a_power_loss_does_not_hide_a_lost_disk() {
    // No event has been delivered, so no checkpoint can reveal the loss.
    let mut store = Store::open(&[]).await;
    until(&store.centre, "/stores/S1", |status| status["agents"][0].is_object()).await;
    store.agent.kill().await;
    store.link.cut(true);
    store.agent = Agent::prepare(std::slice::from_ref(&store.link.address), "S1", &FAST);
    store.agent.run();
    until(&store.agent.http(), "/status", Value::is_object).await;

    // The first power loss precedes the notice, and the second follows it.
    for agents in 1..=2 {
        lose_power(&mut store).await;
        store.link.cut(false);
        store.start().await;
        let status = until(&store.centre, "/stores/S1", |status| status["agents"][agents].is_object()).await;
        assert!(status["warning"].as_str().is_some_and(|it| it.contains("may be missing")), "{status}");
    }
    store.delivered().await;
    assert_eq!(store.letters().await.len(), 1);
}
