//! Upgrades from release 0.5, which does not have model version 10 and so cannot run beside this build.

use std::path::Path;

use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::upgrade::{
    HELD_VERSION, RAISE_SOON, check_model_version, check_stays_at, wait_for_newest_version,
};
use holdfast_kit::{Cli, Http, eventually};
use reqwest::Method;
use serde_json::{Value, json};

use crate::load::post;
use crate::nodes::{Nodes, read_ledger};
use crate::step;

pub const VERSION_OF_0_5: u32 = 9;

/// What a node of this build logs, and `doctor` reports, about members of release 0.5.
const WAY_OUT: &str = "all nodes, and start each with this release";
/// What a node of this build logs when it has been elected by such members.
const HANDOVER: &str = "cannot lead a majority that runs a release before 0.6";
/// What a node of release 0.5 says when it stops at the raise.
const UNKNOWN_ENTRY: &str = "the log has an entry that this release does not know";

const ROW: &str = "/inventory/S1/items/A";
const OPENING: u64 = 1000;
const SALES_PER_STEP: u64 = 50;

/// The documented upgrade, with all nodes stopped. One member never comes back.
pub async fn with_a_dead_member(node_of_0_5: &Path) -> String {
    step("three nodes of 0.5 take sales, and one dies");
    let (mut cluster, mut sales) = start(node_of_0_5).await;
    cluster.nodes[2].kill().await;
    sales.sell(&mut cluster).await;

    step("the other two stop, start with this build, and serve at model version 10 at once");
    for index in 0..2 {
        cluster.stop(index).await;
    }
    for index in 0..2 {
        cluster.start_current(index, &[RAISE_SOON]);
    }
    check_model_version(&cluster.leader_http().await, HELD_VERSION).await;
    sales.sell(&mut cluster).await;
    check_stays_at(&mut cluster, HELD_VERSION).await;

    step("the dead member is removed, and the leader raises the model version by itself");
    cluster.leader_http().await.send(Method::DELETE, "/cluster/members/3", &[], None).await.expect(200);
    wait_for_newest_version(&mut cluster).await;
    sales.finish(&mut cluster).await
}

/// The mistake of an operator who replaces the nodes one at a time.
pub async fn node_by_node(node_of_0_5: &Path) -> String {
    step("beside two nodes of 0.5, a node of this build neither leads nor raises, and names the way out");
    let (mut cluster, mut sales) = start(node_of_0_5).await;
    cluster.stop(0).await;
    cluster.start_current(0, &[RAISE_SOON]);
    let current = cluster.http(0);
    let elect = json!({"to": cluster.nodes[0].id});
    eventually("the node is elected, and gives the leadership back", || async {
        if !cluster.nodes[0].output().contains(HANDOVER) {
            cluster.http(1).post("/cluster/leader", elect.clone()).await;
            return None;
        }
        let leader = current.get("/cluster").await.body["leader"]["id"].as_u64()?;
        (leader != cluster.nodes[0].id).then_some(())
    })
    .await;
    println!("node 1 logs: {}", logged(&cluster, 0, 0, HANDOVER).await);
    println!("doctor reports: {}", finding_about_node_3(&cluster).await);
    sales.sell_through(std::slice::from_ref(&current)).await;
    check_stays_at(&mut cluster, VERSION_OF_0_5).await;

    step("that node can return to 0.5");
    cluster.stop(0).await;
    cluster.start_released(0, node_of_0_5);
    cluster.elect(0).await;
    sales.sell(&mut cluster).await;

    step("two nodes of this build raise the version to 10, and the node of 0.5 stops");
    let earlier_output = cluster.nodes[0].output().len();
    for index in 0..2 {
        cluster.stop(index).await;
        cluster.start_current(index, &[RAISE_SOON]);
    }
    eventually("a node of this build leads", || async {
        cluster.http(2).post("/cluster/leader", elect.clone()).await;
        (current.get("/cluster").await.body["modelVersion"] == HELD_VERSION).then_some(())
    })
    .await;
    assert_ne!(cluster.nodes[2].wait().await, 0);
    println!("node 3 logs: {}", logged(&cluster, 2, 0, UNKNOWN_ENTRY).await);
    sales.sell(&mut cluster).await;
    println!("node 1 logs: {}", logged(&cluster, 0, earlier_output, WAY_OUT).await);
    println!("doctor reports: {}", finding_about_node_3(&cluster).await);
    check_stays_at(&mut cluster, HELD_VERSION).await;

    step("that node starts with this build, and the leader raises the model version by itself");
    cluster.start_current(2, &[RAISE_SOON]);
    wait_for_newest_version(&mut cluster).await;
    cluster.elect(2).await;
    sales.finish(&mut cluster).await
}

async fn start(node_of_0_5: &Path) -> (Nodes, Sales) {
    let mut cluster = Nodes::bootstrap(node_of_0_5).await;
    let leader = cluster.leader_http().await;
    check_model_version(&leader, VERSION_OF_0_5).await;
    leader
        .post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": OPENING}))
        .await
        .expect(201);
    let mut sales = Sales::default();
    sales.sell(&mut cluster).await;
    (cluster, sales)
}

/// Waits for a line with `text` after the first `skipped` bytes of a node's log, and returns it.
async fn logged(cluster: &Nodes, index: usize, skipped: usize, text: &str) -> String {
    eventually(&format!("node {} logs '{text}'", index + 1), || async {
        cluster.nodes[index].output()[skipped..].lines().find(|line| line.contains(text)).map(str::to_owned)
    })
    .await
}

async fn finding_about_node_3(cluster: &Nodes) -> Value {
    let cli = Cli::new(&current_bin(), cluster, &cluster.nodes[0].dir);
    let output = cli.command(&["-o", "json", "doctor"]).output().await.expect("the CLI starts");
    assert!(!output.status.success(), "{output:?}");
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let mut findings = report["findings"].as_array().expect("a list of findings").iter();
    let finding = findings.find(|it| it["subject"] == "node 3" && it.to_string().contains(WAY_OUT));
    finding.unwrap_or_else(|| panic!("doctor does not name the remedy: {report}")).clone()
}

/// A till whose every acknowledged sale must be booked exactly once.
#[derive(Default)]
struct Sales {
    count: u64,
    ledger: Vec<Value>,
}

impl Sales {
    async fn sell(&mut self, cluster: &mut Nodes) {
        self.sell_through(&[cluster.leader_http().await]).await;
    }

    /// Repeats every earlier sale, and reports new ones.
    async fn sell_through(&mut self, nodes: &[Http]) {
        self.count += SALES_PER_STEP;
        let mut row = Value::Null;
        for number in 0..self.count {
            let sale =
                json!({"qty": 1, "eventId": format!("sale-{number}"), "occurredAt": "2100-01-01T00:00:00Z"});
            row = post(nodes, &format!("{ROW}/sale"), sale).await;
        }
        assert_eq!(row["onHand"], OPENING - self.count, "{row}");
        self.ledger = read_ledger(&nodes[0], &self.ledger).await;
    }

    async fn finish(mut self, cluster: &mut Nodes) -> String {
        self.sell(cluster).await;
        cluster.equal_digests().await;
        cluster.audit().await;
        let version = &cluster.leader_http().await.get("/cluster").await.body["modelVersion"];
        format!("{} sales, {} ledger records, model version {version}", self.count, self.ledger.len())
    }
}
