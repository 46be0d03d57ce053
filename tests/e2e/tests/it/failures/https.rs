//! An `https://` endpoint means TLS in every program, even without a CA file.

use std::process::Stdio;

use holdfast_kit::scenario::store::{FAST, delivered, sale, stock};
use holdfast_kit::{ADMIN_KEY, Agent, Cluster, OrderService, Service, Sync, WAIT_LIMIT, binary, own_address};
use serde_json::json;
use tempfile::TempDir;
use tokio::io::AsyncReadExt;
use tokio::net::TcpListener;
use tokio::process::Command;
use tokio::time::timeout;

/// The first byte of a TLS handshake.
const HANDSHAKE: u8 = 0x16;

fn holdfast(line: &str, dir: &TempDir) -> Command {
    let mut command = Command::new(binary("holdfast"));
    command.args(line.split(' ')).current_dir(dir).env_clear().kill_on_drop(true);
    command
}

#[tokio::test]
async fn every_https_address_gets_a_handshake_instead_of_the_key() {
    let dir = TempDir::new().unwrap();
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    for line in [
        "--endpoints https://TARGET status",
        "--endpoints HTTPS://TARGET/ watch",
        "--endpoints http://TARGET,https://OTHER sku create S1/A 1",
        "--endpoints https://OTHER sink list --sync TARGET",
        "--endpoints OTHER sink list --sync https://TARGET",
        "--endpoints OTHER backup file --node https://TARGET",
        &format!("--endpoints https://TARGET office --http {}:8086", own_address()),
    ] {
        let target = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let line = line.replace("TARGET", &target.local_addr().unwrap().to_string());
        let line = line.replace("OTHER", &silent.local_addr().unwrap().to_string());
        let mut child =
            holdfast(&line, &dir).env("HOLDFAST_API_KEY", ADMIN_KEY).stderr(Stdio::null()).spawn().unwrap();
        let (mut stream, _) = timeout(WAIT_LIMIT, target.accept()).await.expect(&line).unwrap();
        assert_eq!(stream.read_u8().await.unwrap(), HANDSHAKE, "{line}");
        child.kill().await.unwrap();
    }
}

#[tokio::test]
async fn programs_verify_a_cluster_with_the_system_roots() {
    let (mut cluster, certificates) = Cluster::prepare_secure(2);
    cluster.start_node(0);
    cluster.start_node(1);
    stock(&cluster.leader_http().await).await;
    // The leader is known only from hints and discovery.
    let follower = cluster.follower().await;
    let urls = [format!("https://{}", cluster.nodes[follower].http_address)];
    let dir = TempDir::new().unwrap();
    let command = |line| holdfast(&format!("--endpoints {} {line}", urls[0]), &dir);
    let untrusted = command("status").output().await.unwrap();
    assert!(String::from_utf8_lossy(&untrusted.stderr).contains("set --ca"), "{untrusted:?}");
    for line in ["sku sale S1/A 1", "audit", "cluster snapshot", "backup file", "bench --seconds 1 --rows 10"]
    {
        let output = command(line).env("SSL_CERT_FILE", certificates.ca()).output().await.unwrap();
        assert!(output.status.success(), "{line}: {output:?}");
    }
    let mut with_ca = holdfast(&format!("--endpoints http://{} status", cluster.endpoints()[0]), &dir);
    assert!(with_ca.env("HOLDFAST_CA", certificates.ca()).output().await.unwrap().status.success());

    let mut order = OrderService::prepare_for(&urls, &[]);
    let mut sync = Sync::prepare_for(&urls, &[]);
    let mut agent = Agent::prepare(&urls, "S1", &FAST);
    let services: [&mut Service; 3] = [&mut order, &mut sync, &mut agent];
    for service in services {
        service.run_inside(vec!["env".to_owned(), format!("SSL_CERT_FILE={}", certificates.ca().display())]);
        service.run();
        service.ready().await;
    }
    order
        .http()
        .post("/orders", json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]}))
        .await
        .expect(201);
    agent.http().post("/stores/S1/events", sale("secure", 1)).await.expect(200);
    delivered(&agent.http()).await;
}
