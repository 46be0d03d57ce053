//! Writes that a follower forwards to the leader, when the response is lost or the deadline is nearly over.

use holdfast_kit::{Cluster, eventually};
use reqwest::Method;
use serde_json::json;
use tokio::io::copy;
use tokio::net::{TcpListener, TcpStream};

/// Starts a proxy for `target` that loses the response, and returns its address. The proxy relays one connection, closes it as soon
/// as `target` responds, and accepts no others.
async fn start_lossy_proxy(target: &str) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let target = target.to_owned();
    tokio::spawn(async move {
        let (inbound, _) = listener.accept().await.unwrap();
        drop(listener);
        let (mut request, to_follower) = inbound.into_split();
        let (from_leader, mut to_leader) = TcpStream::connect(target).await.unwrap().into_split();
        tokio::select! {
            _ = copy(&mut request, &mut to_leader) => {}
            _ = from_leader.readable() => {}
        }
        // The leader has responded. Closing the connection discards that response.
        drop((request, to_follower));
    });
    address
}

#[tokio::test]
async fn a_lost_response_to_a_forwarded_write_is_reported_as_outcome_unknown() {
    let mut cluster = Cluster::prepare(3, &[]);
    let listing = cluster.listing();
    let mut via = Vec::new();
    for node in &cluster.nodes {
        via.push(format!("{}={}", node.http_address, start_lossy_proxy(&node.http_address).await));
    }
    let via = via.join(",");
    for node in &mut cluster.nodes {
        node.start(&["--cluster", &listing, "--via", &via]);
    }
    let leader = cluster.leader().await;
    let new = json!({"storeId": "S1", "itemId": "A", "available": 5});
    cluster.http(leader).post("/admin/newSKU", new).await.expect(201);
    let forwarder = cluster.follower().await;
    let hold = "H-01981c50-0000-7000-8000-000000000001";
    let body = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}], "holdId": hold});
    let follower = cluster.http(forwarder);
    let response = tokio::spawn(async move { follower.send(Method::POST, "/holds", &[], Some(body)).await });
    let hold_path = format!("/holds/{hold}?consistency=local");
    let http = cluster.http(leader);
    eventually("the leader has applied the write", || async {
        (http.get(&hold_path).await.status == 200).then_some(())
    })
    .await;
    // With the other nodes dead, the forwarding node finds no leader to retry the write on.
    let others: Vec<usize> = (0..3).filter(|&index| index != forwarder).collect();
    for &index in &others {
        cluster.nodes[index].kill().await;
    }
    response.await.unwrap().expect_problem(503, "outcome_unknown");
    for &index in &others {
        cluster.start_node(index);
    }
    let http = cluster.leader_http().await;
    eventually("the hold exists after the restart", || async {
        (http.get(&hold_path).await.status == 200).then_some(())
    })
    .await;
}

/// Less than 1 ms remains when the follower forwards the request. The leader must not reject that timeout as malformed.
#[tokio::test]
async fn a_forwarded_request_with_a_one_millisecond_timeout_is_not_rejected_as_malformed() {
    let mut cluster = Cluster::start(3).await;
    let follower = cluster.follower_http().await;
    for item in 0..10 {
        let new = json!({"storeId": "S1", "itemId": format!("A{item}"), "available": 5});
        let headers = [("Holdfast-Timeout-Ms", "1")];
        let response = follower.send(Method::POST, "/admin/newSKU", &headers, Some(new)).await;
        assert!(matches!(response.status, 201 | 503), "{response:?}");
    }
}
