//! TLS with real processes: client and peer connections, untrusted certificates, and certificate rotation.

use std::process::Command;

use holdfast_kit::{
    Certificates, Cluster, Http, Node, OrderService, Receiver, Refunder, Sync, binary, eventually,
};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// The plaintext peer handshake for the control channel, followed by a one-byte dummy message.
const PEER_HANDSHAKE: &[u8] = b"HOLDFAST\x01\x02\x01\x00\x00\x00x";

async fn start(cluster: &mut Cluster) {
    for index in 0..cluster.nodes.len() {
        cluster.start_node(index);
    }
    cluster.leader().await;
}

async fn add_item(http: &Http, item: &str) {
    http.post("/admin/newSKU", json!({"storeId": "S1", "itemId": item, "available": 5})).await.expect(201);
}

#[tokio::test]
async fn nodes_services_and_the_cli_work_over_tls_and_plaintext_is_refused() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    start(&mut cluster).await;
    add_item(&cluster.follower_http().await, "A").await;
    let node = &cluster.nodes[0];
    Http::new(&node.http_address).get("/livez").await.expect_problem(400, "malformed");
    let others = Certificates::make(&[node.host()]);
    let distrusting = Http::secure(&node.http_address, &others.ca());
    assert_eq!(distrusting.get("/livez").await.status, 0, "a client that trusts another CA cannot connect");

    let order = OrderService::start_secure(&cluster, &certificates, &[]).await;
    let lines = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
    order.http().post("/orders", lines).await.expect(201);
    let sync = Sync::start_secure(&cluster, &certificates, &[]).await;
    let view = sync.http();
    eventually("the view has the item", || async {
        (view.get("/state/S1/A").await.body["reserved"] == 1).then_some(())
    })
    .await;
    let endpoints: Vec<&str> = cluster.nodes.iter().map(|node| node.http_address.as_str()).collect();
    for work in [&["bench", "--seconds", "1", "--rows", "10"][..], &["audit"]] {
        let done = Command::new(binary("holdfast"))
            .args(["--endpoints", &endpoints.join(",")])
            .args(work)
            .env("HOLDFAST_CA", certificates.ca())
            .output()
            .unwrap();
        assert!(done.status.success(), "{work:?}: {}", String::from_utf8_lossy(&done.stderr));
    }
    cluster.equal_digests().await;
}

#[tokio::test]
async fn rotated_certificates_are_reloaded_without_a_restart() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    start(&mut cluster).await;
    let order = OrderService::start_secure(&cluster, &certificates, &[]).await;
    let sync = Sync::start_secure(&cluster, &certificates, &[]).await;
    let hosts: Vec<String> = cluster.nodes.iter().map(Node::host).collect();
    let next = Certificates::make(&hosts);
    certificates.replace_server_with(&next);
    for node in &cluster.nodes {
        let http = Http::secure(&node.http_address, &next.ca());
        eventually("the node presents the new certificate", || async {
            (http.get("/livez").await.status == 200).then_some(())
        })
        .await;
    }
    // A forwarded write shows that the follower trusts the leader's new certificate.
    add_item(&cluster.follower_http().await, "A").await;
    // The order and sync services also trust the new certificate, and now present certificates from the new CA themselves.
    let (order, view) = (order.http(), sync.http());
    eventually("an order is placed", || async {
        let lines = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
        (order.post("/orders", lines).await.status == 201).then_some(())
    })
    .await;
    eventually("the view has the new item", || async {
        (view.get("/state/S1/A").await.status == 200).then_some(())
    })
    .await;
}

#[tokio::test]
async fn peer_certificates_from_another_ca_are_rejected_until_every_node_has_them() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    let listing = cluster.listing();
    let dirs = [(); 3].map(|()| tempfile::tempdir().unwrap());
    let install = |from: &Certificates, index: usize| {
        let staged = dirs[index].path().join("staged");
        std::os::unix::fs::symlink(from.peer(), &staged).unwrap();
        let dir = dirs[index].path().join("peer");
        std::fs::rename(staged, &dir).unwrap();
        format!("--peer-tls={}", dir.display())
    };
    let server = format!("--tls={}", certificates.server().display());
    for (index, node) in cluster.nodes.iter_mut().enumerate() {
        node.start(&["--cluster", &listing, &server, &install(&certificates, index)]);
    }
    cluster.leader().await;
    let next = Certificates::make(&cluster.nodes.iter().map(Node::host).collect::<Vec<_>>());
    let for_another_host = Certificates::make(&["other.test".to_owned()]);
    let rejections = [(&next, "other members do not trust"), (&for_another_host, "not valid for the host")];
    for (index, (faulty, cause)) in rejections.into_iter().enumerate() {
        install(faulty, index);
        eventually(cause, || async { cluster.nodes[index].output().contains(cause).then_some(()) }).await;
    }
    add_item(&cluster.leader_http().await, "A").await;
    cluster.equal_digests().await;
    assert!(cluster.nodes.iter().all(|node| !node.output().contains("no secure connection")));

    install(&next, 1);
    install(&next, 2);
    eventually("every node has switched", || async {
        cluster.nodes.iter().all(|node| node.output().contains("new certificates are in use")).then_some(())
    })
    .await;
    let item = json!({"storeId": "S1", "itemId": "B", "available": 5});
    cluster.write(0, "/admin/newSKU", "B", &item).await.expect_created();
    cluster.equal_digests().await;
    assert_eq!(cluster.nodes[0].output().matches("other members do not trust").count(), 1);
}

#[tokio::test]
async fn a_peer_without_a_trusted_certificate_is_refused() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    start(&mut cluster).await;
    let listing = cluster.listing();
    let refused = (0..3).find(|&index| cluster.nodes[index].id == 3).unwrap();
    let others = Certificates::make(&cluster.nodes.iter().map(Node::host).collect::<Vec<_>>());
    let server = certificates.server().to_str().unwrap().to_owned();
    let peer = others.peer().to_str().unwrap().to_owned();
    for (item, flags) in [("A", vec!["--peer-tls", &peer]), ("B", Vec::new())] {
        cluster.nodes[refused].kill().await;
        let log_offsets = [0, 1].map(|index| cluster.nodes[index].output().len());
        let leader = cluster.leader().await;
        add_item(&cluster.http(leader), item).await;
        let common = ["--cluster", &listing, "--tls", &server];
        cluster.nodes[refused].start(&[&common[..], &flags].concat());
        eventually("a member logs that it refused the peer", || async {
            let logs = [0, 1].map(|index| cluster.nodes[index].output().split_off(log_offsets[index]));
            logs.concat().contains("no secure connection with a peer").then_some(())
        })
        .await;
        eventually("the refused node listens", || async {
            (cluster.http(refused).get("/livez").await.status == 200).then_some(())
        })
        .await;
        // The refused node has not replicated the row that the other nodes committed.
        let row = format!("/inventory/S1/items/{item}?consistency=local");
        cluster.http(refused).get(&row).await.expect_problem(404, "unknown_item");
    }
    // A client that speaks the peer protocol without TLS gets no protocol response either.
    let mut plaintext = TcpStream::connect(&cluster.nodes[0].peer_address).await.unwrap();
    plaintext.write_all(PEER_HANDSHAKE).await.unwrap();
    let mut response = Vec::new();
    let _ = plaintext.read_to_end(&mut response).await;
    assert!(!response.starts_with(&[1]) && response.len() < 32, "expected at most a TLS alert: {response:?}");

    cluster.nodes[refused].kill().await;
    cluster.start_node(refused);
    cluster.leader().await;
    cluster.equal_digests().await;
}

#[tokio::test]
async fn an_invalid_tls_key_prevents_a_node_from_starting() {
    let (mut cluster, certificates) = Cluster::prepare_secure(1);
    std::fs::write(certificates.server().join("tls.key"), "no key").unwrap();
    cluster.start_node(0);
    assert_eq!(cluster.nodes[0].wait().await, 2);
    let output = cluster.nodes[0].output();
    assert!(output.contains("tls.key has no private key"), "{output}");
}

#[tokio::test]
async fn webhooks_are_posted_over_tls_only_to_receivers_with_a_trusted_certificate() {
    let mut cluster = Cluster::start(1).await;
    add_item(&cluster.leader_http().await, "A").await;
    let receiver = Receiver::start_secure().await;
    let secret = Receiver::secret();
    receiver.add_secret(&secret);
    // The receiver's certificate comes from a development CA, which is not in the system's trust store.
    let distrusting = Sync::start(&cluster, &["--webhook-backoff-max-ms", "500"]).await;
    let (http, path) = (distrusting.http(), "/stores/S1/subscriptions");
    http.post(path, json!({"url": receiver.url(), "secret": secret})).await.expect(201);
    let last_error = eventually("the subscription reports the delivery error", || async {
        let listed = http.get(path).await.expect(200).body;
        listed["subscriptions"][0]["lastError"].as_str().map(str::to_owned)
    })
    .await;
    assert!(last_error.contains("certificate") && receiver.received().is_empty(), "{last_error}");

    let _trusting = Sync::start(&cluster, &["--webhook-ca", &receiver.ca()]).await;
    eventually("the receiver gets a webhook", || async { receiver.received().pop() }).await;
}

#[tokio::test]
async fn refunds_are_posted_over_tls() {
    let mut cluster = Cluster::start(1).await;
    add_item(&cluster.leader_http().await, "A").await;
    let refunder = Refunder::start_secure(204).await;
    let order =
        OrderService::start(&cluster, &["--refund-url", &refunder.url, "--refund-ca", &refunder.ca()]).await;
    let http = order.http();
    let lines = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
    let id = http.post("/orders", lines).await.expect(201).body["orderId"].as_str().unwrap().to_owned();
    http.post(&format!("/orders/{id}/cancel"), json!({})).await.expect(200);
    let paid = json!({"paymentId": "p1", "outcome": "SUCCEEDED"});
    http.post(&format!("/orders/{id}/payment"), paid).await.expect(200);
    eventually("the refund is settled", || async {
        let order = http.get(&format!("/orders/{id}")).await.expect(200).body;
        (order["refundDue"] == false && refunder.asked().contains_key("p1")).then_some(())
    })
    .await;
}
