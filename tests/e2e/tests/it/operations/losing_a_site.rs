//! Runs the commands of docs/operating/losing-a-site.md, with an agent and a sync service that know both sites.

use std::collections::VecDeque;
use std::sync::LazyLock;
use std::time::Duration;

use holdfast_kit::scenario::store::{FAST, OPENING, delivered, sale, sales, stock, until};
use holdfast_kit::{Agent, Cluster, Node, Sync, binary, own_address};
use serde_json::json;
use tempfile::TempDir;
use tokio::process::Command;
use tokio::time::sleep;

static PAGE: LazyLock<String> = LazyLock::new(|| crate::docs::read("operating/losing-a-site.md"));
const ROW: &str = "/inventory/S1/items/A";
/// Longer than a client takes to probe or retry a node that was down.
const RETRY_PERIOD: Duration = Duration::from_secs(3);

/// The page's remaining commands, with real hosts.
struct Runbook {
    commands: VecDeque<String>,
    dir: TempDir,
}

impl Runbook {
    fn new(hosts: &[String]) -> Self {
        let mut page = PAGE.clone();
        for (name, host) in ["a1", "a2", "a3", "b1"].iter().zip(hosts) {
            page = page.replace(&format!("{name}:"), &format!("{host}:"));
        }
        let blocks = page.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0);
        Self {
            commands: blocks.flat_map(str::lines).map(str::to_owned).collect(),
            dir: TempDir::new().unwrap(),
        }
    }

    /// Runs the next command to its end.
    async fn run(&mut self) {
        let line = self.commands.pop_front().unwrap();
        let mut words = line.split(' ');
        let mut command = Command::new(binary(words.next().unwrap()));
        command.args(words).current_dir(self.dir.path()).env_clear().kill_on_drop(true);
        let output = command.output().await.unwrap();
        assert!(output.status.success(), "{line}: {output:?}");
    }

    /// Runs the next command, which must start node `id` on `host`.
    async fn start(&mut self, id: u64, host: &str) -> Node {
        let (line, mut node) = (self.commands.pop_front().unwrap(), Node::at(id, self.dir.path(), host));
        let launcher =
            format!("holdfast-node --id {id} --dir node-{id} --peer {host}:8087 --http {host}:8082");
        node.start(&line.strip_prefix(&launcher).expect(&line).split_whitespace().collect::<Vec<_>>());
        until(&node.http(), "/livez", |body| body["live"] == true).await;
        node
    }
}

#[tokio::test]
async fn a_learner_replaces_a_lost_site_fences_it_and_hands_back() {
    let mut old = Cluster::start(3).await;
    stock(&old.leader_http().await).await;
    let hosts: Vec<String> = old.nodes.iter().map(Node::host).chain([own_address()]).collect();
    let endpoints: Vec<String> = hosts.iter().map(|host| format!("{host}:8082")).collect();
    let mut runbook = Runbook::new(&hosts);
    let mut learner = runbook.start(4, &hosts[3]).await;
    runbook.run().await;
    let (mut agent, mut sync) = (Agent::prepare(&endpoints, "S1", &FAST), Sync::prepare_for(&endpoints, &[]));
    agent.run();
    sync.run();
    tokio::join!(agent.ready(), sync.ready());
    let (till, service, second_site) = (agent.http(), sync.http(), learner.http());
    till.post("/stores/S1/events", sales("kept", 100)).await.expect(200);
    until(&second_site, "/stores/S1", |store| store["checkpoint"].to_string().starts_with("\"100.")).await;

    learner.stop().await;
    till.post("/stores/S1/events", sales("lost", 7)).await.expect(200);
    delivered(&till).await;
    for node in &mut old.nodes {
        node.kill().await;
    }
    till.post("/stores/S1/events", sale("during", 1)).await.expect(200);
    // The agent must learn of the fence even if it never finds the learner down.
    agent.signal("STOP").await;
    runbook.run().await;
    let mut standby = runbook.start(4, &hosts[3]).await;
    agent.signal("CONT").await;
    until(&second_site, ROW, |row| row["sold"] == 108).await;
    runbook.run().await;
    runbook.run().await;
    until(&service, "/state/S1/A", |row| row["onHand"] == OPENING - 108).await;
    sleep(RETRY_PERIOD).await;

    // The old site returns with a quorum, and is all that the clients can reach.
    standby.signal("STOP").await;
    (0..2).for_each(|index| old.start_node(index));
    let first_site = old.leader_http().await;
    till.post("/stores/S1/events", sale("split", 1)).await.expect(200);
    let heal = async {
        sleep(RETRY_PERIOD).await;
        assert_eq!(first_site.get(ROW).await.body["sold"], 107);
        standby.signal("CONT").await;
    };
    tokio::join!(service.post("/stores/S1/events", sale("direct", 1)), heal).0.expect(200);
    assert_eq!([old.nodes[0].wait().await, old.nodes[1].wait().await], [1, 1]);
    old.start_node(2);
    assert_eq!(old.nodes[2].wait().await, 2);
    standby.signal("STOP").await;
    old.start_node(0);
    assert_eq!(old.nodes[0].wait().await, 2, "the fence is durable");
    standby.signal("CONT").await;
    assert!(old.nodes.iter().all(|node| node.output().contains("is fenced")));

    let mut returned = Vec::new();
    for (id, host) in (5..).zip(&hosts[..3]) {
        returned.push(runbook.start(id, host).await);
    }
    for node in &returned {
        until(&node.http(), "/cluster", |status| status["role"] == "FOLLOWER").await;
        until(&node.http(), "/audit", |audit| audit["violations"] == json!([])).await;
    }
    runbook.run().await;
    runbook.run().await;
    assert_eq!(runbook.commands, [""; 0]);
    standby.stop().await;
    till.post("/stores/S1/events", sale("back", 1)).await.expect(200);
    until(&returned[0].http(), ROW, |row| row["sold"] == 111).await;
    for copy in [&till, &service] {
        until(copy, "/state/S1/A", |row| row["onHand"] == OPENING - 111).await;
    }
    assert!(till.get("/metrics").await.text.contains("holdfast_agent_events_requeued_total 7\n"));
}
