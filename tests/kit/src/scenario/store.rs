//! A store with an agent, and a cluster of one node at the other end of a link.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use holdfast_api::time::rfc3339;
use holdfast_model::UtcMillis;
use reqwest::Method;
use serde_json::{Value, json};

use crate::{Agent, Cluster, Http, HttpResponse, Link, eventually};

/// The stock with which rows `A` and `B` open.
pub const OPENING: i64 = 10_000;
/// The barcode of one unit of `A`.
pub const EAN: &str = "4006381333931";
/// A case of 12.
pub const CASE: &str = "14006381333938";
/// The flags of an agent with frequent heartbeats.
pub const FAST: [&str; 2] = ["--heartbeat-ms", "200"];

/// The store S1.
pub struct Store {
    /// A cluster of one node.
    pub cluster: Cluster,
    /// A client of the node that does not depend on the link.
    pub centre: Http,
    /// The agent's only route to the node.
    pub link: Link,
    /// The store's agent.
    pub agent: Agent,
}

/// The Unix time in milliseconds.
pub fn now_ms() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis().try_into().unwrap()
}

/// Formats a Unix time as RFC 3339.
pub fn time(ms: i64) -> String {
    rfc3339(UtcMillis(ms))
}

/// An event that occurs now.
pub fn event(id: &str, kind: &str, members: Value) -> Value {
    let mut event = json!({"eventId": id, "type": kind, "occurredAt": time(now_ms())});
    event.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
    event
}

/// A sale of `A` that occurs now.
pub fn sale(id: &str, qty: u64) -> Value {
    event(id, "SALE", json!({"itemId": "A", "qty": qty}))
}

/// Sales of one unit each.
pub fn sales(prefix: &str, count: u64) -> Value {
    (0..count).map(|number| sale(&format!("{prefix}-{number}"), 1)).collect()
}

/// Creates the rows of store S1, the barcodes of `A`, and a kit of two `A` and one `B`.
pub async fn stock(centre: &Http) {
    let row = |item| json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": OPENING});
    let commands = json!([
        row("A"),
        row("B"),
        {"op": "putCatalogItem", "itemId": "A", "name": "Pen", "codes": [{"code": EAN}, {"code": CASE, "qty": 12}]},
        {"op": "putCatalogItem", "itemId": "KIT", "components": [{"itemId": "A", "qty": 2}, {"itemId": "B", "qty": 1}]},
    ]);
    let created = centre.post("/batch", json!({"commands": commands})).await.expect(200).body;
    assert!(
        created["outcomes"].as_array().unwrap().iter().all(|it| it["status"].as_u64() < Some(300)),
        "{created}"
    );
}

/// Polls a route until its body passes `is_met`, and returns that body.
pub async fn until(http: &Http, path: &str, is_met: impl Fn(&Value) -> bool) -> Value {
    eventually(&format!("{path} has the expected body"), || async {
        Some(http.get(path).await.body).filter(&is_met)
    })
    .await
}

/// Waits until an agent has delivered everything.
pub async fn delivered(agent: &Http) {
    until(agent, "/status", |status| status["backlog"] == 0 && status["online"] == true).await;
}

impl Store {
    /// Starts the cluster, and prepares an agent with `flags`.
    pub async fn prepare(flags: &[&str]) -> Self {
        let mut cluster = Cluster::prepare(1, &[]);
        let link = Link::to(&cluster.endpoints(), Duration::ZERO).await;
        // The SDK follows the membership, so the link must be the node's only address.
        let peer = cluster.nodes[0].peer_address.clone();
        cluster.nodes[0].advertise(link.address.clone(), peer);
        cluster.start_node(0);
        let centre = cluster.leader_http().await;
        stock(&centre).await;
        let agent = Agent::prepare(std::slice::from_ref(&link.address), "S1", &[&FAST, flags].concat());
        Self { cluster, centre, link, agent }
    }

    /// Starts the cluster, and an agent with `flags`.
    pub async fn open(flags: &[&str]) -> Self {
        let mut store = Self::prepare(flags).await;
        store.start().await;
        store
    }

    /// Starts the agent, and waits until it has the rows and the catalog.
    pub async fn start(&mut self) {
        self.agent.run();
        until(&self.agent.http(), &format!("/state/S1/{EAN}"), |row| row["itemId"] == "A").await;
    }

    /// Kills the agent with SIGKILL and starts it again.
    pub async fn crash_and_restart(&mut self) {
        self.agent.kill().await;
        self.start().await;
    }

    /// Posts events to the agent, as a till does.
    pub async fn report(&self, events: Value) -> HttpResponse {
        self.agent.http().post("/stores/S1/events", events).await
    }

    /// Waits until the agent has delivered everything.
    pub async fn delivered(&self) {
        delivered(&self.agent.http()).await;
    }

    /// A row as the agent shows it.
    pub async fn local(&self, item: &str) -> Value {
        self.agent.http().get(&format!("/state/S1/{item}")).await.expect(200).body
    }

    /// How far the cluster's row is below its opening stock.
    pub async fn gone(&self, item: &str) -> i64 {
        OPENING
            - self.centre.get(&format!("/inventory/S1/items/{item}")).await.expect(200).body["onHand"]
                .as_i64()
                .unwrap()
    }

    /// Waits until [`Self::gone`] is `units`.
    pub async fn until_gone(&self, item: &str, units: i64) {
        until(&self.centre, &format!("/inventory/S1/items/{item}"), |row| row["onHand"] == OPENING - units)
            .await;
    }

    /// The cluster's dead letters.
    pub async fn letters(&self) -> Vec<Value> {
        self.centre.get("/dead-letters").await.expect(200).body["deadLetters"].as_array().unwrap().clone()
    }

    /// Changes the cluster's replicated settings.
    pub async fn configure(&self, settings: Value) {
        self.centre.send(Method::PUT, "/config", &[], Some(settings)).await.expect(200);
    }

    /// Waits until the agent lists a problem that contains `part`.
    pub async fn until_problem(&self, part: &str) {
        until(&self.agent.http(), "/status", |status| status["problems"].to_string().contains(part)).await;
    }
}
