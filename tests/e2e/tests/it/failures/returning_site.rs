//! A replaced site restarts while the peer link is down, and new clients have both sites in their list.

use std::time::Duration;

use holdfast_kit::scenario::store::{FAST, OPENING, sale, stock, until};
use holdfast_kit::{Agent, Cluster, Link, Node, OrderService, Sync, binary};
use holdfast_sdk::{Client, Options};
use serde_json::json;
use tempfile::TempDir;
use tokio::process::Command;

const ROW: &str = "/inventory/S1/items/A";

async fn run(dir: &TempDir, program: &str, line: &str) -> String {
    let mut command = Command::new(binary(program));
    let output = command.args(line.split(' ')).current_dir(dir).env_clear().output().await.unwrap();
    assert!(output.status.success(), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[tokio::test]
async fn new_clients_write_only_to_the_successor() {
    let dir = TempDir::new().unwrap();
    let mut old = Cluster::prepare(1, &[]);
    let to_old = old.start_behind_links().await.remove(0);
    stock(&old.http(0)).await;
    assert!(old.http(0).get("/livez").await.header("holdfast-topology").contains(r#""learners":[]"#));
    let mut standby = Node::new(4, dir.path());
    let to_standby = Link::to(std::slice::from_ref(&standby.peer_address), Duration::ZERO).await;
    standby.advertise(standby.http_address.clone(), to_standby.address.clone());
    standby.start(&[]);
    until(&standby.http(), "/livez", |body| body["live"] == true).await;
    let endpoints = [old.endpoints().remove(0), standby.http_address.clone()];
    let cli = async |line: &str| {
        run(&dir, "holdfast", &format!("--endpoints {} {line}", endpoints.join(","))).await
    };
    let addresses = format!("--peer {} --http {}", to_standby.address, standby.http_address);
    cli(&format!("cluster add 4 {addresses} --learner")).await;
    until(&standby.http(), "/readyz", |body| body["ready"] == true).await;

    old.nodes[0].kill().await;
    standby.stop().await;
    to_old.cut(true);
    to_standby.cut(true);
    run(
        &dir,
        "holdfast-node",
        &format!("recover --id 4 --dir node-4 {addresses} --fence --accept-data-loss"),
    )
    .await;
    standby.start(&[]);
    old.start_node(0);
    for site in [old.http(0), standby.http()] {
        until(&site, "/readyz", |body| body["ready"] == true).await;
    }

    let order = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
    for _ in 0..15 {
        let client = Client::new(&endpoints, Options::default()).unwrap();
        client.check_out(serde_json::from_value(order.clone()).unwrap()).await.unwrap();
    }
    cli("sku sale S1/A 1").await;
    assert!(cli("-o json backup file").await.contains(&standby.http_address));
    let mut orders = OrderService::prepare_for(&endpoints, &[]);
    let mut sync = Sync::prepare_for(&endpoints, &[]);
    let mut agent = Agent::prepare(&endpoints, "S1", &FAST);
    orders.run();
    sync.run();
    agent.run();
    tokio::join!(orders.ready(), sync.ready(), agent.ready());
    orders.http().post("/orders", order).await.expect(201);
    sync.http().post("/stores/S1/events", sale("direct", 1)).await.expect(200);
    agent.http().post("/stores/S1/events", sale("till", 1)).await.expect(200);

    until(&standby.http(), ROW, |row| row["reserved"] == 16 && row["sold"] == 3).await;
    until(&sync.http(), "/state/S1/A", |row| row["available"] == OPENING - 19).await;
    assert_eq!(old.http(0).get(ROW).await.expect(200).body["available"], OPENING);
}
