//! What the agent asks of the cluster to keep its copy current.

use std::time::Duration;

use holdfast_kit::compat::current_bin;
use holdfast_kit::compat::fixture::{Fixture, prepare_agent};
use holdfast_kit::devices::Device;
use holdfast_kit::scenario::store::{FAST, Store, event, sale, until};
use holdfast_kit::scenario::upgrade::fixture_dir;
use holdfast_kit::{ADMIN_KEY, Cli, Link, eventually};
use serde_json::json;

#[tokio::test]
async fn the_agent_follows_changes_with_the_requests_of_the_benchmarks_light_agent() {
    let mut store = Store::open(&[]).await;
    store.report(sale("one", 1)).await.expect(200);
    until(&store.centre, "/stores/S1", |status| status["checkpoint"].is_string()).await;
    let commands = json!([
        {"op": "createSku", "storeId": "S2", "itemId": "B", "available": 9},
        {"op": "transfer", "itemId": "B", "fromStoreId": "S2", "toStoreId": "S1", "qty": 5},
        {"op": "putCatalogItem", "itemId": "B", "name": "Ink"},
    ]);
    store.centre.post("/batch", json!({"commands": commands})).await.expect(200);
    until(&store.agent.http(), "/state/S1/B", |row| row["incoming"] == 5).await;
    until(&store.agent.http(), "/catalog/B", |item| item["name"] == "Ink").await;
    Device::Agent.assert_sends("S1", &store.link.requests());

    let before = store.link.requests().len();
    store.crash_and_restart().await;
    let rename = json!([{"op": "putCatalogItem", "itemId": "B", "name": "Blue ink"}]);
    store.centre.post("/batch", json!({"commands": rename})).await.expect(200);
    until(&store.agent.http(), "/catalog/B", |item| item["name"] == "Blue ink").await;
    let later = store.link.requests().split_off(before);
    assert!(later.iter().filter(|it| it.contains("/feed")).all(|it| it.contains("resume=")), "{later:?}");
}

#[tokio::test]
async fn the_agent_sends_released_requests_until_the_model_version_is_raised() {
    let fixture = Fixture::unpack(&fixture_dir("0bb03c7/agent"));
    let mut cluster = fixture.prepare_cluster();
    let link = Link::to(&cluster.endpoints(), Duration::ZERO).await;
    let node = &mut cluster.nodes[0];
    node.advertise(link.address.clone(), node.peer_address.clone());
    std::fs::rename(fixture.dir().join("node"), &node.dir).unwrap();
    cluster.start_node(0);
    let centre = cluster.leader_http().await;
    // The new agent would otherwise report the loss of the fixture's outbox.
    centre.send(reqwest::Method::DELETE, "/stores/S1/heartbeat", &[], None).await.expect(200);
    let mut agent = prepare_agent(fixture.dir(), &cluster, "S1", &FAST);
    agent.connect_to(std::slice::from_ref(&link.address));
    agent.run();
    let till = agent.http().with_key(Some(ADMIN_KEY));
    until(&till, "/state/S1/TILL", |row| row["itemId"] == "TILL").await;
    till.post("/stores/S1/events", event("one", "SALE", json!({"itemId": "TILL", "qty": 1})))
        .await
        .expect(200);
    for part in ["/catalog", "/transfers", "/feed", "/batch", "/heartbeat"] {
        eventually(part, || async { link.requests().into_iter().find(|it| it.contains(part)) }).await;
    }
    Device::ReleasedAgent.assert_sends("S1", &link.requests());

    // A count makes the agent read the version at once.
    Cli::new(&current_bin(), &cluster, fixture.dir()).text(&["cluster", "raise-model-version"]).await;
    till.post("/stores/S1/events", event("count", "COUNT", json!({"itemId": "CSV", "counted": 7})))
        .await
        .expect(200);
    let stream =
        eventually("the stream", || async { link.requests().into_iter().find(|it| it.contains("copy=")) })
            .await;
    assert!(stream.contains("after="), "the rows are not loaded again: {stream}");
    centre.post("/inventory/S1/items/CSV/reserve", json!({"qty": 2})).await.expect(201);
    until(&till, "/state/S1/CSV", |row| row["available"] == 5 && row["pendingEvents"] == 0).await;
}
