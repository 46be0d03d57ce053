//! Tests how clients discover the cluster from their configured endpoints: behind a port mapping or a load balancer, after members are
//! replaced, and with wrong connection settings.

use std::time::Duration;

use holdfast_kit::{Certificates, Cluster, Link, OrderService, Sync, WAIT_LIMIT, binary, eventually};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::process::Command;

/// Runs the CLI with a `--timeout` above [`WAIT_LIMIT`], so that endless retries fail the test. Returns its exit code, standard output
/// and standard error.
async fn holdfast(endpoints: &str, line: &str) -> (i32, String, String) {
    let mut command = Command::new(binary("holdfast"));
    command
        .args(["--endpoints", endpoints, "--timeout", "600"])
        .args(line.split(' '))
        .env_clear()
        .kill_on_drop(true);
    let output = tokio::time::timeout(WAIT_LIMIT, command.output()).await;
    let output = output.unwrap_or_else(|_| panic!("holdfast {line} does not exit")).unwrap();
    let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    (output.status.code().unwrap(), stdout, stderr)
}

async fn succeeds(endpoints: &str, line: &str) -> Value {
    let (code, stdout, stderr) = holdfast(endpoints, &format!("-o json {line}")).await;
    assert_eq!(code, 0, "{line}: {stdout}{stderr}");
    serde_json::from_str(&stdout).unwrap()
}

fn node_ids(report: &Value) -> Vec<u64> {
    let mut ids: Vec<u64> = report["nodes"]
        .as_array()
        .unwrap()
        .iter()
        .map(|node| node["status"]["nodeId"].as_u64().unwrap())
        .collect();
    ids.sort_unstable();
    ids
}

#[tokio::test]
async fn writes_pass_through_a_port_mapping_and_a_load_balancer() {
    // Nothing listens at the advertised HTTP addresses. The nodes reach each other through `--via` mappings, which clients do not
    // have.
    let mut cluster = Cluster::prepare(3, &[]);
    let mut via = Vec::new();
    for node in &mut cluster.nodes {
        let hidden = format!("{}:8182", node.host());
        via.push(format!("{hidden}={}", node.http_address));
        node.advertise(hidden, node.peer_address.clone());
    }
    let (listing, via) = (cluster.listing(), via.join(","));
    for node in &mut cluster.nodes {
        node.start(&["--cluster", &listing, "--via", &via]);
    }
    let follower = cluster.follower().await;
    let mapped = cluster.nodes[follower].http_address.clone();
    let balancer = Link::to(&cluster.endpoints(), Duration::ZERO).await;
    succeeds(&mapped, "sku create S1 A 100").await;
    for endpoints in [&mapped, &balancer.address, &cluster.endpoints().join(",")] {
        for _ in 0..3 {
            succeeds(endpoints, "reserve S1/A=1").await;
        }
        assert_eq!(node_ids(&succeeds(endpoints, "status").await), [1, 2, 3]);
        assert_eq!(succeeds(endpoints, "cluster wait").await["nodes"], 3);
    }
    assert_eq!(succeeds(&cluster.endpoints().join(","), "audit").await["agreed"]["nodes"], 3);
    let (code, _, stderr) = holdfast(&mapped, "audit").await;
    assert!(code == 1 && stderr.contains("--only-endpoints"), "{stderr}");
    assert_eq!(succeeds(&mapped, "audit --only-endpoints").await["agreed"]["nodes"], 1);

    let order = OrderService::start(&cluster, &[]).await;
    for _ in 0..3 {
        let lines = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
        order.http().post("/orders", lines).await.expect(201);
    }
    assert_eq!(cluster.http(follower).get("/inventory/S1/items/A").await.body["reserved"], 12);
}

#[tokio::test]
async fn services_and_commands_follow_the_membership() {
    let mut cluster = Cluster::start(1).await;
    let seed = cluster.nodes[0].http_address.clone();
    succeeds(&seed, "sku create S1 A 10").await;
    let (order, sync) = (OrderService::start(&cluster, &[]).await, Sync::start(&cluster, &[]).await);
    let contact = cluster.nodes[0].peer_address.clone();
    for id in [2, 3] {
        let index = cluster.add_node(id);
        cluster.nodes[index].start(&["--join", &contact]);
        let http = cluster.http(0);
        eventually("the new member is a voter", || async {
            (http.get("/cluster").await.body["members"][index]["voter"] == true).then_some(())
        })
        .await;
    }
    assert_eq!(node_ids(&succeeds(&seed, "status").await), [1, 2, 3]);
    assert_eq!(node_ids(&succeeds(&seed, "top --once").await), [1, 2, 3]);
    assert_eq!(succeeds(&seed, "cluster wait").await["nodes"], 3);
    assert_eq!(succeeds(&seed, "audit").await["nodes"].as_array().unwrap().len(), 3);

    // Give the order service time to discover all members. It refreshes its member list every second, even when idle.
    tokio::time::sleep(Duration::from_secs(3)).await;
    let http = cluster.http(1);
    eventually("the seed is removed", || async {
        let status = http.send(Method::DELETE, "/cluster/members/1", &[], None).await.status;
        matches!(status, 200 | 404).then_some(())
    })
    .await;
    let endpoints = format!("{seed},{}", cluster.nodes[1].http_address);
    assert_eq!(succeeds(&endpoints, "audit").await["agreed"]["nodes"], 2, "a removed node is not waited for");
    cluster.nodes[0].kill().await;
    assert_eq!(node_ids(&succeeds(&endpoints, "status").await), [2, 3]);
    let lines = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
    order.http().post("/orders", lines).await.expect(201);
    let view = sync.http();
    eventually("sync has the order", || async {
        (view.get("/state/S1/A").await.body["reserved"] == 1).then_some(())
    })
    .await;
}

#[tokio::test]
async fn wrong_connection_settings_fail_at_once_and_name_the_fix() {
    let (mut secure, certificates) = Cluster::prepare_secure(1);
    secure.start_node(0);
    secure.leader().await;
    let authenticated = Cluster::start_with_auth(1, &[]).await;
    let other = Certificates::make(&[secure.nodes[0].host()]);
    let (tls, plain) = (&secure.nodes[0].http_address, &authenticated.nodes[0].http_address);
    let cases = [
        (tls, String::new(), "--ca"),
        (tls, format!("--ca {} ", other.ca().display()), "set --ca to the CA certificate that signed"),
        (plain, format!("--ca {} ", certificates.ca().display()), "does not use TLS"),
        (plain, String::new(), "--api-key-file"),
    ];
    for (endpoint, flags, fix) in cases {
        for command in
            ["status", "top --once", "audit", "cluster wait --within 600", "sku create S1 A 1", "watch"]
        {
            let (code, _, stderr) = holdfast(endpoint, &format!("{flags}{command}")).await;
            assert!(code != 0 && stderr.contains(fix), "{flags}{command}: exit code {code}: {stderr}");
        }
    }
}
