//! A node whose wall clock is two hours ahead leads while a store's agent counts, and the clock is then corrected.

use holdfast_kit::scenario::backup::Shop;
use holdfast_kit::scenario::requests::row;
use holdfast_kit::scenario::store::{FAST, delivered, event, now_ms, time, until};
use holdfast_kit::{Agent, Cluster, FakeClock, Http, eventually};
use holdfast_sdk::api::time::parse;
use serde_json::{Value, json};

const AHEAD_MS: i64 = 7_200_000;

/// Clocks within this distance agree.
const TOLERANCE_MS: i64 = 2000;

/// A store with 20 units of one item. The first node of its cluster has the fake clock.
struct Scenario {
    agent: Agent,
    shop: Shop,
    /// A client of the first node.
    node: Http,
    clock: FakeClock,
    began_ms: i64,
}

impl Scenario {
    async fn start(nodes: u64, ahead_ms: i64) -> Option<Self> {
        let began_ms = now_ms();
        let clock = FakeClock::create()?;
        clock.set_ahead_ms(ahead_ms);
        let mut cluster = Cluster::prepare_on_disk(nodes, &[]);
        cluster.nodes[0].run_inside(clock.inside());
        for index in 0..cluster.nodes.len() {
            cluster.start_node(index);
        }
        cluster.leader().await;
        let opening = json!({"storeId": "S1", "itemId": "A", "available": 20});
        cluster.write(0, "/admin/newSKU", "opening", &opening).await.expect(201);
        let agent = Agent::start(&cluster, "S1", &FAST).await;
        until(&agent.http(), "/state/S1/A", |row| row["onHand"] == 20).await;
        Some(Self { agent, node: cluster.http(0), shop: Shop::of(cluster), clock, began_ms })
    }

    /// Reports an event with `sentAt`, so that the agent dates it by the cluster's time.
    async fn queue(&self, id: &str, kind: &str, members: Value) {
        let mut event = event(id, kind, members);
        event["itemId"] = "A".into();
        event["sentAt"] = event["occurredAt"].clone();
        let response = self.agent.http().post("/stores/S1/events", json!([event])).await.expect(200).body;
        assert_eq!(response["results"][0]["status"], "APPLIED");
    }

    /// Returns the cluster's stock after an event.
    async fn report(&self, id: &str, kind: &str, members: Value) -> Value {
        self.queue(id, kind, members).await;
        self.delivered_stock().await
    }

    async fn delivered_stock(&self) -> Value {
        delivered(&self.agent.http()).await;
        self.read("/inventory/S1/items/A", "onHand").await
    }

    /// Reads a field from the cluster, which may be changing its leader.
    async fn read(&self, path: &str, field: &str) -> Value {
        until(&self.node, path, |body| !body[field].is_null()).await[field].take()
    }

    async fn count_ten(&self) {
        assert_eq!(self.report("count", "COUNT", json!({"counted": 10})).await, 10);
    }

    async fn sell_and_recount(&self) {
        assert_eq!(self.report("sale", "SALE", json!({"qty": 6})).await, 4, "{:#?}", self.movements().await);
        self.recount().await;
    }

    async fn recount(&self) {
        assert_eq!(
            self.report("recount", "COUNT", json!({"counted": 3})).await,
            3,
            "{:#?}",
            self.movements().await
        );
        until(&self.agent.http(), "/state/S1/A", |row| row["onHand"] == 3).await;
    }

    async fn movements(&self) -> Vec<Value> {
        self.read("/movements?after=0", "movements").await.as_array().unwrap().clone()
    }

    /// Sets the clock of a single node, and waits until the agent has adopted it.
    async fn set_cluster_time(&self, ahead_ms: i64) {
        self.clock.set_ahead_ms(ahead_ms);
        let has_adopted = |status: &Value| {
            status["clockErrorMs"].as_i64().is_some_and(|ms| (ms + ahead_ms).abs() < TOLERANCE_MS)
        };
        until(&self.agent.http(), "/status", has_adopted).await;
    }

    async fn let_the_first_node_lead(&self) {
        eventually("the first node leads", || async {
            (self.node.post("/cluster/leader", json!({"to": 1})).await.status == 200).then_some(())
        })
        .await;
    }

    async fn await_handover(&self) {
        until(&self.node, "/cluster", |status| status["leader"]["id"].as_u64() > Some(1)).await;
        let output = self.shop.cluster.nodes[0].output();
        assert!(
            output.contains("transferring leadership, because this member has a wrong clock"),
            "{output}"
        );
    }

    async fn assert_true_times(&self) {
        let movements = self.movements().await;
        let period = self.began_ms - TOLERANCE_MS..=now_ms() + TOLERANCE_MS;
        for movement in &movements {
            assert!(period.contains(&unix_ms(&movement["at"])), "{movement}");
            assert!(movement.get("occurredAt").is_none_or(|at| period.contains(&unix_ms(at))), "{movement}");
        }
    }

    /// Sells once more, and restores to the time of the recount from the backup `full` and an increment.
    async fn assert_restores_to_the_recount(&mut self) {
        let recount = self.movements().await.pop().unwrap();
        assert_eq!(self.report("later sale", "SALE", json!({"qty": 1})).await, 2);
        self.shop.cluster.equal_digests().await;
        self.shop.cluster.audit().await;
        let full = self.shop.path("full");
        self.shop.back_up("increment", &["--since", &full]).await;
        let at = time(unix_ms(&recount["at"]));
        let (mut restored, report) =
            self.shop.restore("restored", &["full", "increment"], &["--time", &at]).await;
        let row = row(&restored.leader_http().await, "S1", "A").await;
        assert_eq!((&row["onHand"], &row["lastSeq"]), (&json!(3), &recount["seq"]), "{report}");
    }
}

fn unix_ms(time: &Value) -> i64 {
    parse(time.as_str().unwrap()).unwrap().0
}

#[tokio::test]
async fn a_leader_whose_clock_jumps_ahead_keeps_the_majoritys_time_and_hands_over() {
    let Some(mut scenario) = Scenario::start(3, 0).await else { return };
    scenario.shop.back_up("full", &[]).await;
    scenario.let_the_first_node_lead().await;
    scenario.clock.set_ahead_ms(AHEAD_MS);
    scenario.count_ten().await;
    scenario.await_handover().await;
    scenario.clock.set_ahead_ms(0);
    scenario.sell_and_recount().await;
    scenario.assert_true_times().await;
    scenario.assert_restores_to_the_recount().await;
}

#[tokio::test]
async fn a_new_clusters_leader_ignores_a_jump_of_its_clock_while_a_voter_is_down() {
    let began_ms = now_ms();
    let Some(clocks) = (0..3).map(|_| FakeClock::create()).collect::<Option<Vec<_>>>() else { return };
    let mut cluster = Cluster::prepare_on_disk(3, &[]);
    for (index, clock) in clocks.iter().enumerate() {
        cluster.nodes[index].run_inside(clock.inside());
        cluster.start_node(index);
    }
    let follower = cluster.follower().await;
    cluster.nodes[follower].stop().await;
    let leader = cluster.leader().await;
    for (item, ahead_ms) in [("A", 0), ("B", AHEAD_MS)] {
        clocks[leader].set_ahead_ms(ahead_ms);
        let row = json!({"storeId": "S1", "itemId": item, "available": 20});
        cluster.write(leader, "/admin/newSKU", item, &row).await.expect(201);
    }
    let page =
        until(&cluster.http(leader), "/movements?after=0", |page| page["movements"][1].is_object()).await;
    let period = began_ms - TOLERANCE_MS..=now_ms() + TOLERANCE_MS;
    assert!(period.contains(&unix_ms(&page["movements"][1]["at"])), "{page}");
}

#[tokio::test]
async fn a_leader_that_started_with_a_wrong_clock_and_cannot_hand_over_gives_agents_the_majoritys_time() {
    let Some(mut scenario) = Scenario::start(3, AHEAD_MS).await else { return };
    // A node that is short of disk space is not offered the leadership.
    for index in 1..3 {
        let cluster = &mut scenario.shop.cluster;
        let listing = cluster.listing();
        cluster.nodes[index].stop().await;
        cluster.nodes[index].start(&["--cluster", &listing, "--min-free-mib", "1000000000"]);
        cluster.leader().await;
    }
    scenario.let_the_first_node_lead().await;
    // A new agent has no time but this leader's.
    scenario.agent = Agent::start(&scenario.shop.cluster, "S1", &FAST).await;
    until(&scenario.agent.http(), "/state/S1/A", |row| row["onHand"] == 20).await;
    delivered(&scenario.agent.http()).await;
    scenario.count_ten().await;
    assert_eq!(scenario.shop.cluster.leader().await, 0);
    let status = scenario.agent.http().get("/status").await.expect(200).body;
    assert!(status["clockErrorMs"].as_i64().unwrap().abs() < TOLERANCE_MS, "{status}");
    scenario.clock.set_ahead_ms(0);
    scenario.sell_and_recount().await;
    scenario.assert_true_times().await;
}

#[tokio::test]
async fn a_single_node_sells_recounts_and_restores_after_its_clock_is_corrected() {
    let Some(mut scenario) = Scenario::start(1, 0).await else { return };
    scenario.shop.back_up("full", &[]).await;
    scenario.set_cluster_time(AHEAD_MS).await;
    scenario.count_ten().await;
    let count = scenario.movements().await.pop().unwrap();
    assert!(unix_ms(&count["occurredAt"]) > now_ms() + AHEAD_MS / 2, "nothing outvotes the clock: {count}");
    scenario.set_cluster_time(0).await;
    scenario.sell_and_recount().await;
    scenario.assert_restores_to_the_recount().await;
}

#[tokio::test]
async fn a_single_node_accepts_a_sale_that_its_agent_dated_before_learning_of_the_correction() {
    let Some(mut scenario) = Scenario::start(1, AHEAD_MS).await else { return };
    scenario.set_cluster_time(AHEAD_MS).await;
    scenario.count_ten().await;
    scenario.shop.cluster.nodes[0].stop().await;
    scenario.clock.set_ahead_ms(0);
    scenario.queue("sale", "SALE", json!({"qty": 6})).await;
    scenario.shop.cluster.start_node(0);
    assert_eq!(scenario.delivered_stock().await, 4, "{:#?}", scenario.movements().await);
    scenario.set_cluster_time(0).await;
    scenario.recount().await;
}
