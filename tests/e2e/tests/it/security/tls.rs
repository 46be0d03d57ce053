//! TLS with real processes: who is served, who is refused, and certificates that change.

use std::process::Command;

use holdfast_e2e::{
    Certificates, Cluster, Http, Node, OrderService, Receiver, Refunder, Sync, binary, eventually,
};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// What a member says first, for the channel of votes, and a message that says nothing.
const GREETING: &[u8] = b"HOLDFAST\x01\x02\x01\x00\x00\x00x";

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
async fn everything_works_over_tls_and_nothing_without_it() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    start(&mut cluster).await;
    add_item(&cluster.follower_http().await, "A").await;
    let node = &cluster.nodes[0];
    Http::new(&node.http_address).get("/livez").await.expect_problem(400, "malformed");
    let others = Certificates::make(&[node.host()]);
    let distrusting = Http::secure(&node.http_address, &others.ca());
    assert_eq!(distrusting.get("/livez").await.status, 0, "the node is known to another authority");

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
async fn new_certificates_are_taken_without_a_restart() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    start(&mut cluster).await;
    let order = OrderService::start_secure(&cluster, &certificates, &[]).await;
    let sync = Sync::start_secure(&cluster, &certificates, &[]).await;
    let hosts: Vec<String> = cluster.nodes.iter().map(Node::host).collect();
    let next = Certificates::make(&hosts);
    certificates.take_server_of(&next);
    for node in &cluster.nodes {
        let http = Http::secure(&node.http_address, &next.ca());
        eventually("the new certificate is shown", || async {
            (http.get("/livez").await.status == 200).then_some(())
        })
        .await;
    }
    // A follower trusts the leader's new certificate, too.
    add_item(&cluster.follower_http().await, "A").await;
    // So do the services, which are known to the new authority themselves.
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
async fn whoever_has_no_certificate_of_the_members_is_no_peer() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    start(&mut cluster).await;
    let listing = cluster.listing();
    let refused = (0..3).find(|&index| cluster.nodes[index].id == 3).unwrap();
    let others = Certificates::make(&cluster.nodes.iter().map(Node::host).collect::<Vec<_>>());
    let server = certificates.server().to_str().unwrap().to_owned();
    let peer = others.peer().to_str().unwrap().to_owned();
    for (item, flags) in [("A", vec!["--peer-tls", &peer]), ("B", Vec::new())] {
        cluster.nodes[refused].kill().await;
        let told = cluster.nodes[0].output().len() + cluster.nodes[1].output().len();
        let leader = cluster.leader().await;
        add_item(&cluster.http(leader), item).await;
        let common = ["--cluster", &listing, "--tls", &server];
        cluster.nodes[refused].start(&[&common[..], &flags].concat());
        eventually("a member refuses it, and says so", || async {
            let output = cluster.nodes[0].output() + &cluster.nodes[1].output();
            output[told..].contains("no secure connection with a peer").then_some(())
        })
        .await;
        // It was not told of what the others have done.
        let row = format!("/inventory/S1/items/{item}?consistency=local");
        cluster.http(refused).get(&row).await.expect_problem(404, "unknown_item");
    }
    // Nor is anybody answered who only knows how members speak.
    let mut stranger = TcpStream::connect(&cluster.nodes[0].peer_address).await.unwrap();
    stranger.write_all(GREETING).await.unwrap();
    let mut answer = Vec::new();
    let _ = stranger.read_to_end(&mut answer).await;
    assert!(!answer.starts_with(&[1]) && answer.len() < 32, "an alert at most: {answer:?}");

    cluster.nodes[refused].kill().await;
    cluster.start_node(refused);
    cluster.leader().await;
    cluster.equal_digests().await;
}

#[tokio::test]
async fn certificates_that_do_not_fit_keep_a_node_from_starting() {
    let (mut cluster, certificates) = Cluster::prepare_secure(1);
    std::fs::write(certificates.server().join("tls.key"), "no key").unwrap();
    cluster.start_node(0);
    assert_eq!(cluster.nodes[0].wait().await, 2);
    let output = cluster.nodes[0].output();
    assert!(output.contains("tls.key has no private key"), "{output}");
}

#[tokio::test]
async fn webhooks_are_posted_over_tls_to_whom_the_authority_knows() {
    let mut cluster = Cluster::start(1).await;
    add_item(&cluster.leader_http().await, "A").await;
    let receiver = Receiver::start_secure().await;
    let secret = Receiver::secret();
    receiver.know(&secret);
    // The development set's authority is none that this machine trusts.
    let distrusting = Sync::start(&cluster, &["--webhook-backoff-max-ms", "500"]).await;
    let (http, path) = (distrusting.http(), "/stores/S1/subscriptions");
    http.post(path, json!({"url": receiver.url(), "secret": secret})).await.expect(201);
    let told = eventually("it is told why", || async {
        let listed = http.get(path).await.expect(200).body;
        listed["subscriptions"][0]["lastError"].as_str().map(str::to_owned)
    })
    .await;
    assert!(told.contains("certificate") && receiver.received().is_empty(), "{told}");

    let _trusting = Sync::start(&cluster, &["--webhook-ca", &receiver.ca()]).await;
    eventually("the store has its balances", || async { receiver.received().pop() }).await;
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
    eventually("it is settled", || async {
        let order = http.get(&format!("/orders/{id}")).await.expect(200).body;
        (order["refundDue"] == false && refunder.asked().contains_key("p1")).then_some(())
    })
    .await;
}
