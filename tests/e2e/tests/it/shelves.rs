//! The shelf oracle end to end: stores report through the sync service while the leader is killed.

#[path = "../../../../cluster/model/tests/it/chain/mod.rs"]
mod chain;

use chain::{Central, Chain, Day, Observed, Report, Shelf, Step};
use holdfast_api::time;
use holdfast_e2e::{Cluster, Http, Sync, eventually};
use holdfast_model::UtcMillis;
use serde_json::{Value, json};
use uuid::Uuid;

/// The chain runs in real time, because the centre's operations occur when they are committed.
const DAY: Day = Day { happenings: 600, max_gap_ms: 3, undated_counts: false };

/// The leader is killed during the delivery of every so many batches.
const BATCHES_PER_KILL: u32 = 30;

struct Centre {
    cluster: Cluster,
    /// The node that takes the centre's requests. It is never the one that was just killed.
    node: usize,
}

impl Centre {
    /// Applies commands once, and returns the outcome of the last.
    async fn commit(&self, commands: Value) -> Value {
        let (key, body) = (Uuid::now_v7().to_string(), json!({"commands": commands}));
        let response = self.cluster.write(self.node, "/batch", &key, &body).await.expect(200);
        response.body["outcomes"].as_array().unwrap().last().unwrap().clone()
    }

    /// The cluster's UTC time, read from a new movement of a row that is not on any shelf.
    async fn now_ms(&self) -> i64 {
        self.commit(json!([{"op": "receive", "storeId": "clock", "itemId": "clock", "qty": 1}])).await;
        let history =
            self.cluster.http(self.node).get("/inventory/clock/items/clock/movements?limit=1").await;
        time::parse(history.expect(200).body["movements"][0]["at"].as_str().unwrap()).unwrap().0
    }

    /// Waits until the cluster's clock has passed the chain's, as if all tills had correct clocks.
    async fn catch_up_with(&self, chain: &Chain) {
        eventually("the cluster's time passes", || async {
            (self.now_ms().await > chain.now_ms()).then_some(())
        })
        .await;
    }
}

fn commands(operation: Central, shelves: &[Shelf]) -> Value {
    let id = |prefix: &str, id: u64| format!("{prefix}-{}", Uuid::from_u128(id.into()));
    match operation {
        Central::Order { id: number, shelf, qty } => {
            let lines = json!([{"storeId": shelves[shelf].store, "itemId": shelves[shelf].item, "qty": qty}]);
            json!([
                {"op": "placeOrder", "orderId": id("O", number), "lines": lines},
                {"op": "payOrder", "orderId": id("O", number), "paymentId": "card", "outcome": "SUCCEEDED"},
            ])
        }
        Central::Ship { id: number, from, to, qty } => json!([{
            "op": "transfer", "transferId": id("T", number), "itemId": shelves[from].item,
            "fromStoreId": shelves[from].store, "toStoreId": shelves[to].store, "qty": qty,
        }]),
        Central::Arrive { id: number, .. } => {
            json!([{"op": "receiveTransfer", "transferId": id("T", number)}])
        }
        Central::Adjust { id, shelf, delta } => json!([{
            "op": "adjust", "storeId": shelves[shelf].store, "itemId": shelves[shelf].item,
            "delta": delta, "reason": format!("report {id}"),
        }]),
    }
}

fn event(report: &Report, shelves: &[Shelf]) -> Value {
    let mut event = match report.observed {
        Observed::Sale(qty) => json!({"type": "SALE", "qty": qty}),
        Observed::Delivery(qty) => json!({"type": "RECEIPT", "qty": qty}),
        Observed::Return(qty) => json!({"type": "RETURN", "qty": qty}),
        Observed::Count { units, as_of_seq } => {
            json!({"type": "COUNT", "counted": units, "asOfSeq": as_of_seq})
        }
    };
    event["eventId"] = json!(report.id.to_string());
    event["itemId"] = json!(shelves[report.shelf].item);
    event["occurredAt"] = json!(time::rfc3339(UtcMillis(report.at_ms.expect("every report has a time"))));
    event
}

/// Sends a batch until the sync service acknowledges it, as a store does after a 503.
async fn deliver(sync: &Http, reports: &[Report], shelves: &[Shelf]) {
    let path = format!("/stores/{}/events", shelves[reports[0].shelf].store);
    let events: Vec<Value> = reports.iter().map(|report| event(report, shelves)).collect();
    let response = eventually("the batch is acknowledged", || async {
        Some(sync.post(&path, json!(events)).await).filter(|response| response.status != 503)
    });
    response.await.expect(200);
}

#[tokio::test]
async fn every_shelf_is_right_after_late_reports_and_leader_kills() {
    let mut centre = Centre { cluster: Cluster::start(3).await, node: 0 };
    let sync = Sync::start(&centre.cluster, &[]).await;
    let mut chain = Chain::new(1, DAY);
    let create = |store: &str, item: &str, units| json!({"op": "createSku", "storeId": store, "itemId": item, "available": units});
    let creates = chain.shelves().iter().map(|shelf| create(&shelf.store, &shelf.item, shelf.units));
    centre.commit(creates.chain([create("clock", "clock", 0)]).collect()).await;
    chain.wait_until(centre.now_ms().await + 1);

    let (mut batches, mut kills) = (0, 0);
    while let Some(step) = chain.next_step() {
        centre.catch_up_with(&chain).await;
        match step {
            Step::Commit(operation) => {
                let outcome = centre.commit(commands(operation, chain.shelves())).await;
                if outcome["status"].as_u64() < Some(300) {
                    chain.committed(operation, outcome["seq"].as_u64().unwrap(), centre.now_ms().await);
                }
            }
            Step::Deliver(reports) => {
                batches += 1;
                let http = sync.http();
                let delivery = deliver(&http, &reports, chain.shelves());
                if batches % BATCHES_PER_KILL != 0 {
                    delivery.await;
                    continue;
                }
                let leader = centre.cluster.leader().await;
                tokio::join!(delivery, centre.cluster.nodes[leader].kill());
                centre.node = centre.cluster.leader().await;
                centre.cluster.start_node(leader);
                kills += 1;
            }
        }
    }
    assert!(kills >= 2, "{batches} batches");

    let (node, view) = (centre.cluster.leader_http().await, sync.http());
    for Shelf { store, item, units, sold, received, .. } in chain.shelves() {
        let row = node.get(&format!("/inventory/{store}/items/{item}")).await.expect(200).body;
        assert_eq!(
            json!([row["onHand"], row["sold"], row["received"]]),
            json!([units, sold, received]),
            "{row}"
        );
        let synced = eventually("the view has the row's last movement", || async {
            Some(view.get(&format!("/state/{store}/{item}")).await.body)
                .filter(|synced| synced["lastSeq"] == row["lastSeq"])
        });
        assert_eq!(synced.await["onHand"], *units);
    }
    assert_eq!(node.get("/cluster").await.body["deadLetters"], 0);
    centre.cluster.equal_digests().await;
    centre.cluster.audit().await;
}
