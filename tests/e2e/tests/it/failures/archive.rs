//! The archive survives `kill -9` and the loss of its files on a member, and reaches a new member. If every member loses it,
//! requests fail until an operator accepts the loss.

use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::requests::{assert_fields, create, line, new_id, paid_order, row};
use holdfast_kit::{Cli, Cluster, Http, HttpResponse, eventually};
use serde_json::{Value, json};

use crate::api::history::archive::{Archiving, metric, payment};

/// A three-node cluster with one paid order that has moved from memory to the on-disk archive.
struct Archived {
    cluster: Cluster,
    order: String,
    body: Value,
}

impl Archived {
    async fn start() -> Self {
        let mut cluster = Cluster::start_on_disk(3, &[]).await;
        let shop = Archiving::configure(&mut cluster).await;
        create(&shop.http, "S1", "A", 5).await;
        let body = json!({"orderId": new_id("O"), "reference": "ann", "fulfillment": "IMMEDIATE", "lines": [line("S1", "A", 1)]});
        let order = paid_order(&shop.http, body.clone()).await;
        shop.archive_all().await;
        Self { cluster, order, body }
    }

    /// Takes a snapshot on each of `members`, so that replaying the log does not archive the order again.
    async fn snapshot(&self, members: &[usize]) {
        for &index in members {
            self.cluster.http(index).post("/cluster/snapshot", json!({})).await.expect(200);
        }
    }

    /// Kills `members`, deletes the directories `deleted` of each, and starts them again.
    async fn restart(&mut self, members: &[usize], deleted: &[&str]) {
        self.restart_without_waiting(members, deleted).await;
        self.cluster.leader().await;
    }

    async fn restart_without_waiting(&mut self, members: &[usize], deleted: &[&str]) {
        for &index in members {
            self.cluster.nodes[index].kill().await;
        }
        for &index in members {
            for name in deleted {
                std::fs::remove_dir_all(self.cluster.nodes[index].dir.join(name))
                    .expect("the directory exists");
            }
            self.cluster.start_node(index);
        }
    }

    /// Checks that a member serves the order from its own on-disk archive. Reading the order does not load it back into memory.
    async fn expect_served_by(&self, index: usize) {
        let http = self.cluster.http(index);
        assert_eq!(available(|| http.get(&self.order)).await.expect(200).body["status"], "PAID");
        let found = available(|| http.get("/orders?reference=ann")).await.expect(200).body;
        assert_fields(&found, json!({"orders": [{"orderId": self.body["orderId"]}]}));
        assert!(metric(&http, "holdfast_archive_lookups_total{result=\"hit\"}").await > Some(0));
    }

    /// Makes a member the leader, and checks that it recognizes a retry of the order and its payment.
    async fn expect_sold_once_by(&mut self, index: usize) {
        let (http, id) = (self.cluster.http(index), self.cluster.nodes[index].id);
        eventually("the member leads", || async {
            http.post("/cluster/leader", json!({"to": id})).await;
            (http.get("/cluster").await.body["role"] == "LEADER").then_some(())
        })
        .await;
        available(|| http.post("/orders", self.body.clone())).await.expect(200);
        let pay = format!("{}/payment", self.order);
        available(|| http.post(&pay, payment())).await.expect(200);
        assert_fields(&row(&http, "S1", "A").await, json!({"reserved": 0, "sold": 1}));
        self.cluster.equal_digests().await;
    }
}

/// Repeats a request while the node is unreachable or responds with 503.
async fn available<F: Future<Output = HttpResponse>>(send: impl Fn() -> F) -> HttpResponse {
    eventually("the node is available", || async {
        Some(send().await).filter(|response| ![0, 503].contains(&response.status))
    })
    .await
}

async fn wait_for_lost_records(http: &Http, expected: u64) {
    eventually("the node reports the number of lost records", || async {
        (metric(http, "holdfast_archive_lost_records").await == Some(expected)).then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_archive_survives_a_kill_of_all_nodes_and_the_loss_of_every_index() {
    let mut archived = Archived::start().await;
    // One member restarts from a snapshot, and the others from their logs.
    archived.snapshot(&[0]).await;
    for deleted in [&[][..], &["archive-index"]] {
        archived.restart(&[0, 1, 2], deleted).await;
        for index in 0..3 {
            archived.expect_served_by(index).await;
        }
    }
    archived.expect_sold_once_by(0).await;
}

#[tokio::test]
async fn a_deleted_archive_is_fetched_from_the_other_members() {
    let mut archived = Archived::start().await;
    let member = archived.cluster.follower().await;
    archived.snapshot(&[member]).await;
    for deleted in [&["archive"][..], &["archive", "archive-index"]] {
        archived.restart(&[member], deleted).await;
        archived.expect_served_by(member).await;
    }
    assert_eq!(metric(&archived.cluster.http(member), "holdfast_archive_missing_records").await, Some(0));
    archived.expect_sold_once_by(member).await;
}

#[tokio::test]
async fn a_new_member_receives_the_archive() {
    let mut archived = Archived::start().await;
    // A node compacts its log only up to the older of its two snapshots. Take two, so that the new member cannot rebuild the archive
    // by replaying the log.
    for item in ["B", "C"] {
        create(&archived.cluster.leader_http().await, "S1", item, 1).await;
        archived.cluster.equal_digests().await;
        archived.snapshot(&[0, 1, 2]).await;
    }
    let leader = archived.cluster.leader_http().await;
    eventually("the log is purged", || async {
        (leader.get("/cluster").await.body["purgedIndex"].as_u64() > Some(0)).then_some(())
    })
    .await;
    let contact = archived.cluster.nodes[0].peer_address.clone();
    let fourth = archived.cluster.add_node(4);
    archived.cluster.nodes[fourth].start(&["--join", &contact]);
    archived.expect_served_by(fourth).await;
    archived.expect_sold_once_by(fourth).await;
}

#[tokio::test]
async fn an_archive_that_every_member_lost_fails_requests_until_the_loss_is_accepted() {
    let mut archived = Archived::start().await;
    let http = archived.cluster.http(0);
    let cli = Cli::new(&current_bin(), &archived.cluster, &archived.cluster.nodes[0].dir);
    http.post("/archive/accept-loss", json!({})).await.expect_problem(409, "no_archive_loss");
    let accept = ["cluster", "accept-archive-loss", "--accept-data-loss"];
    assert_eq!(cli.command(&accept).output().await.unwrap().status.code(), Some(1));

    archived.snapshot(&[0, 1, 2]).await;
    archived.restart_without_waiting(&[0, 1, 2], &["archive", "archive-index"]).await;
    for node in (0..3).map(|index| archived.cluster.http(index)) {
        eventually("the node serves reads", || async {
            let readiness = node.get("/readyz?verbose").await.body;
            (readiness["checks"]["upToDateReads"] == true).then_some(())
        })
        .await;
    }
    for index in 0..3 {
        wait_for_lost_records(&archived.cluster.http(index), 1).await;
    }
    let lost = json!({"first": 1, "last": 1});
    let member = json!({"archive": {"last": 1, "indexed": 0, "gap": lost, "lost": lost}});
    assert_fields(&cli.json(&["cluster", "archive"]).await, json!([member, member, member]));
    assert!(cli.text(&["cluster", "archive"]).await.contains("1 to 1"));
    assert_fields(&cli.json(&accept[..2]).await, json!({"lost": lost, "accepted": false}));
    for response in [http.get(&archived.order).await, http.post("/orders", archived.body.clone()).await] {
        let response = response.expect_problem(503, "ledger_rebuilding");
        assert_eq!((&response.body["archive"], response.header("retry-after")), (&json!("LOST"), "1"));
    }
    http.post("/inventory/S1/items/A/receive", json!({"qty": 1})).await.expect(200);

    let leader = http.get("/cluster").await.body["leader"]["id"].as_u64().unwrap() as usize - 1;
    let readiness = archived.cluster.http(leader).get("/readyz?verbose").await.expect(503);
    assert_eq!(readiness.body["checks"]["archiveIndexed"], false);

    assert_fields(&cli.json(&accept).await, json!({"lost": lost, "accepted": true}));
    for index in 0..3 {
        let http = archived.cluster.http(index);
        wait_for_lost_records(&http, 0).await;
        available(|| http.get(&archived.order)).await.expect_problem(404, "unknown_order");
    }
    assert!(archived.cluster.nodes.iter().any(|node| node.output().contains("/archive/accept-loss")));
    http.post("/orders", archived.body.clone()).await.expect(201);
    archived.cluster.equal_digests().await;
}
