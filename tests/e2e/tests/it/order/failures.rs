//! Crash tests of the order service. Concurrent buyers place orders through two order services while the services and the cluster's
//! leader are killed repeatedly. Afterwards every order must match the last response to its buyer, no reservation may leak, no unit
//! may be sold twice, and each refund must have been requested under a single idempotency key.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use holdfast_kit::{Cluster, Http, HttpResponse, OrderService, Refunder, eventually};
use reqwest::Method;
use serde_json::{Value, json};

/// The default number of rounds in which order services are killed. Set `HOLDFAST_ORDER_KILLS=50` for a longer run.
const KILLS: usize = 12;
/// The cluster's leader is also killed once in this many rounds of service kills.
const KILLS_PER_LEADER: usize = 4;
/// The minimum number of orders that buyers start between two kills.
const ORDERS_PER_KILL: usize = 20;
const BUYERS: usize = 8;

/// Item ids: `PLENTY` never runs out of stock, and `SCARCE` sells out early.
const PLENTY: &str = "PLENTY";
const SCARCE: &str = "SCARCE";
const STOCK: [(&str, u64); 2] = [(PLENTY, 1_000_000), (SCARCE, 40)];

/// The TTL of orders and holds. It is short, so that some orders expire while their buyers wait for a service to restart.
const TTL_SECONDS: &str = "8";

fn kills() -> usize {
    std::env::var("HOLDFAST_ORDER_KILLS").ok().and_then(|text| text.parse().ok()).unwrap_or(KILLS)
}

fn order_id() -> String {
    format!("O-{}", uuid::Uuid::now_v7())
}

/// The state of an order in the last response that its buyer received.
#[derive(Debug, Clone)]
struct ObservedOrder {
    status: String,
    item: &'static str,
    qty: u64,
    /// The status of each payment, by payment id.
    payments: BTreeMap<String, String>,
}

/// The outcomes that buyers observed, which the test compares with the cluster's final state.
#[derive(Debug, Default)]
struct Observations {
    /// The orders that were placed, by order id.
    orders: BTreeMap<String, ObservedOrder>,
    /// The ids of the orders that were refused for insufficient stock.
    refused: Vec<String>,
    /// Units sold by confirming a hold without an order, by item id.
    sold_by_holds: BTreeMap<&'static str, u64>,
}

/// A simulated customer that fails over between the order services.
struct Buyer {
    services: Vec<Http>,
    order_number: usize,
    observations: Observations,
}

impl Buyer {
    /// Retries a request, alternating between the services, until it gets a response other than 503. The id or the idempotency key
    /// in the request makes the retries safe.
    async fn send_with_retries(
        &self,
        method: Method,
        path: &str,
        key: Option<&str>,
        body: &Value,
    ) -> HttpResponse {
        let headers: Vec<(&str, &str)> = key.map(|key| ("idempotency-key", key)).into_iter().collect();
        let attempt = AtomicUsize::new(fastrand::usize(..2));
        eventually("an order service responds", || async {
            let http = &self.services[attempt.fetch_add(1, Ordering::Relaxed) % self.services.len()];
            let response = http.send(method.clone(), path, &headers, Some(body.clone())).await;
            (response.status != 0 && response.status != 503).then_some(response)
        })
        .await
    }

    async fn post(&self, path: &str, body: Value) -> HttpResponse {
        self.send_with_retries(Method::POST, path, None, &body).await
    }

    /// Places an order, made idempotent by either a client-chosen order id or an idempotency key. Returns `None` if the stock is
    /// insufficient.
    async fn place(&mut self, item: &'static str, qty: u64) -> Option<String> {
        let lines = json!([{"storeId": "S1", "itemId": item, "qty": qty}]);
        let (id, by_key) = (order_id(), self.order_number.is_multiple_of(3));
        let body = json!({"fulfillment": "IMMEDIATE", "lines": lines, "orderId": (!by_key).then_some(&id)});
        let response =
            self.send_with_retries(Method::POST, "/orders", by_key.then_some(id.as_str()), &body).await;
        if response.status == 409 {
            response.expect_problem(409, "insufficient_stock");
            if !by_key {
                self.observations.refused.push(id);
            }
            return None;
        }
        assert!(matches!(response.status, 200 | 201), "{response:?}");
        let id = response.body["orderId"].as_str().expect("an id").to_owned();
        self.record(&id, item, qty, &response.body);
        Some(id)
    }

    fn record(&mut self, id: &str, item: &'static str, qty: u64, order: &Value) {
        let payments = order["payments"].as_array().into_iter().flatten();
        let payments =
            payments.map(|payment| (text(&payment["paymentId"]), text(&payment["status"]))).collect();
        let observed = ObservedOrder { status: text(&order["status"]), item, qty, payments };
        self.observations.orders.insert(id.to_owned(), observed);
    }

    /// Reports a payment's outcome once or twice, to simulate duplicate notifications.
    async fn pay(&mut self, id: &str, item: &'static str, qty: u64, outcome: &str) {
        let payment = format!("{outcome}-{id}");
        let body = json!({
            "paymentId": payment, "outcome": outcome, "amountMinor": 5, "currency": "EUR", "expectedLines": [{"itemId": item, "qty": qty}],
        });
        for _ in 0..=fastrand::usize(..2) {
            let response = self.post(&format!("/orders/{id}/payment"), body.clone()).await.expect(200);
            self.record(id, item, qty, &response.body);
        }
    }

    /// Cancels an order, tolerating the conflict that occurs if the order has already expired.
    async fn cancel(&mut self, id: &str, item: &'static str, qty: u64) {
        let response = self.post(&format!("/orders/{id}/cancel"), json!({})).await;
        match response.status {
            200 => self.record(id, item, qty, &response.body),
            _ => drop(response.expect_problem(409, "order_conflict")),
        }
    }

    /// Adds one unit to an order and returns the new quantity. Returns `None` if the order has expired or the stock is
    /// insufficient.
    async fn add_unit(&mut self, id: &str, item: &'static str, qty: u64) -> Option<u64> {
        let more = qty + 1;
        // The idempotency key prevents a retry from replacing the order's lines a second time.
        let (key, lines) =
            (format!("more-{id}"), json!({"lines": [{"storeId": "S1", "itemId": item, "qty": more}]}));
        let response = self
            .send_with_retries(Method::PUT, &format!("/orders/{id}/lines"), Some(key.as_str()), &lines)
            .await;
        if response.status == 409 {
            return None;
        }
        self.record(id, item, more, &response.expect(200).body);
        Some(more)
    }

    /// Reserves stock without an order, then randomly confirms the hold, releases it or lets it expire.
    async fn hold(&mut self) {
        let hold = format!("H-{}", uuid::Uuid::now_v7());
        let path = |action: &str| format!("/inventory/S1/items/{PLENTY}/{action}");
        let held = self.post(&path("reserve"), json!({"qty": 2, "holdId": hold})).await;
        assert!(matches!(held.status, 200 | 201), "{held:?}");
        let action = ["confirm", "release", ""][fastrand::usize(..3)];
        if action.is_empty() {
            return;
        }
        let ended = self.post(&path(action), json!({"holdId": hold})).await;
        match (action, ended.status) {
            ("confirm", 200) => *self.observations.sold_by_holds.entry(PLENTY).or_default() += 2,
            ("confirm", _) => drop(ended.expect_problem(409, "hold_expired")),
            _ => assert!(matches!(ended.status, 200 | 409), "{ended:?}"),
        }
    }

    /// Places one order and takes it through a randomly chosen scenario.
    async fn buy(&mut self) {
        let item = if self.order_number.is_multiple_of(2) { PLENTY } else { SCARCE };
        let Some(id) = self.place(item, 1).await else { return };
        match fastrand::u8(..8) {
            0 => self.cancel(&id, item, 1).await,
            // The buyer abandons the order, so the order expires.
            1 => {}
            // The payment arrives after the order was cancelled, so it must be refunded.
            2 => {
                self.cancel(&id, item, 1).await;
                self.pay(&id, item, 1, "SUCCEEDED").await;
            }
            3 => {
                self.pay(&id, item, 1, "FAILED").await;
                self.pay(&id, item, 1, "SUCCEEDED").await;
            }
            4 => {
                let qty = self.add_unit(&id, item, 1).await.unwrap_or(1);
                self.pay(&id, item, qty, "SUCCEEDED").await;
            }
            5 => self.hold().await,
            _ => self.pay(&id, item, 1, "SUCCEEDED").await,
        }
    }
}

fn text(value: &Value) -> String {
    value.as_str().expect("a JSON string").to_owned()
}

/// Runs one buyer until `should_stop` is set, and returns the outcomes that it observed.
async fn run_buyer(
    services: Vec<Http>,
    orders_started: Arc<AtomicUsize>,
    should_stop: Arc<AtomicBool>,
) -> Observations {
    let mut buyer = Buyer { services, order_number: 0, observations: Observations::default() };
    while !should_stop.load(Ordering::Relaxed) {
        buyer.order_number = orders_started.fetch_add(1, Ordering::Relaxed);
        buyer.buy().await;
    }
    buyer.observations
}

/// Repeatedly kills and restarts one or both order services, and periodically the leader too, while buyers place orders.
async fn kill_repeatedly(cluster: &mut Cluster, services: &mut [OrderService], orders_started: &AtomicUsize) {
    let mut dead = None;
    for kill in 1..=kills() {
        let next =
            orders_started.load(Ordering::Relaxed) + ORDERS_PER_KILL + fastrand::usize(..ORDERS_PER_KILL);
        eventually("enough orders have started since the last kill", || async {
            (orders_started.load(Ordering::Relaxed) >= next).then_some(())
        })
        .await;
        let both = fastrand::u8(..4) == 0;
        let first = fastrand::usize(..services.len());
        for (index, service) in services.iter_mut().enumerate() {
            if both || index == first {
                service.kill().await;
            }
        }
        if let Some(index) = dead.take() {
            cluster.start_node(index);
        }
        if kill % KILLS_PER_LEADER == 0 {
            let leader = cluster.leader().await;
            cluster.nodes[leader].kill().await;
            dead = Some(leader);
        }
        for (index, service) in services.iter_mut().enumerate() {
            if both || index == first {
                service.run();
            }
        }
    }
    if let Some(index) = dead {
        cluster.start_node(index);
    }
}

async fn create(cluster: &mut Cluster, item: &str, available: u64) {
    let body = json!({"storeId": "S1", "itemId": item, "available": available});
    cluster.leader_http().await.post("/admin/newSKU", body).await.expect(201);
}

async fn row(node: &Http, item: &str) -> Value {
    node.get(&format!("/inventory/S1/items/{item}")).await.expect(200).body
}

/// Returns all orders in the cluster, by order id.
async fn orders(node: &Http) -> BTreeMap<String, Value> {
    let (mut all, mut path) = (BTreeMap::new(), "/orders?limit=1000".to_owned());
    loop {
        let page = node.get(&path).await.expect(200).body;
        for order in page["orders"].as_array().expect("orders") {
            all.insert(text(&order["orderId"]), order.clone());
        }
        match &page["next"] {
            Value::Null => return all,
            next => path = format!("/orders?limit=1000&after={}", next.to_string().trim_matches('"')),
        }
    }
}

/// Waits until every unpaid order and open hold has expired and every due refund is settled.
async fn wait_until_settled(node: &Http) {
    eventually("unpaid orders and holds expire, and due refunds are settled", || async {
        let status = node.get("/cluster").await;
        let is_open = |name: &str| status.body[name].as_u64() != Some(0);
        (!["ordersPlaced", "refundsDue", "holdsOpen"].into_iter().any(is_open)).then_some(())
    })
    .await;
}

/// Asserts that an order matches the last response to its buyer. Only expiry or a settled refund may have changed it since.
fn assert_matches_observed(id: &str, observed: &ObservedOrder, order: &Value) {
    let status = text(&order["status"]);
    let has_expired = observed.status == "PLACED" && status == "EXPIRED";
    let is_expected = status == observed.status || has_expired;
    assert!(is_expected, "{id}: the buyer observed {observed:?}, but the cluster has {order}");
    let payments: BTreeMap<String, String> = order["payments"]
        .as_array()
        .expect("payments")
        .iter()
        .map(|payment| (text(&payment["paymentId"]), text(&payment["status"])))
        .collect();
    assert_eq!(payments.keys().collect::<Vec<_>>(), observed.payments.keys().collect::<Vec<_>>(), "{id}");
    for (payment, expected) in &observed.payments {
        let actual = payments[payment].as_str();
        let expected = if expected == "REFUND_DUE" { "REFUNDED" } else { expected };
        assert_eq!(actual, expected, "{payment}: {observed:?}");
    }
}

#[tokio::test]
async fn orders_match_their_responses_after_repeated_service_and_leader_crashes() {
    let mut cluster = Cluster::start(3).await;
    for (item, available) in STOCK {
        create(&mut cluster, item, available).await;
    }
    let refunder = Refunder::start(204).await;
    let flags = [
        ["--order-ttl-seconds", TTL_SECONDS],
        ["--hold-ttl-seconds", TTL_SECONDS],
        ["--refund-url", &refunder.url],
        ["--refund-backoff-ms", "20"],
        ["--refund-backoff-max-ms", "200"],
    ]
    .concat();
    let mut services =
        [OrderService::start(&cluster, &flags).await, OrderService::start(&cluster, &flags).await];
    let (orders_started, should_stop) = (Arc::new(AtomicUsize::new(0)), Arc::new(AtomicBool::new(false)));
    let mut buyers = tokio::task::JoinSet::new();
    for _ in 0..BUYERS {
        let clients = services.iter().map(|service| service.http()).collect();
        buyers.spawn(run_buyer(clients, orders_started.clone(), should_stop.clone()));
    }
    kill_repeatedly(&mut cluster, &mut services, &orders_started).await;
    should_stop.store(true, Ordering::Relaxed);
    let mut observations = Observations::default();
    for mut of_buyer in buyers.join_all().await {
        observations.orders.append(&mut of_buyer.orders);
        observations.refused.append(&mut of_buyer.refused);
        for (item, qty) in of_buyer.sold_by_holds {
            *observations.sold_by_holds.entry(item).or_default() += qty;
        }
    }
    let node = cluster.leader_http().await;
    wait_until_settled(&node).await;

    let all = orders(&node).await;
    assert_eq!(
        all.keys().collect::<Vec<_>>(),
        observations.orders.keys().collect::<Vec<_>>(),
        "the cluster has exactly the acknowledged orders"
    );
    observations.orders.iter().for_each(|(id, observed)| assert_matches_observed(id, observed, &all[id]));
    for id in &observations.refused {
        node.get(&format!("/orders/{id}")).await.expect_problem(404, "unknown_order");
    }
    for (item, opening) in STOCK {
        let paid: u64 = observations
            .orders
            .values()
            .filter(|observed| observed.item == item && observed.status == "PAID")
            .map(|observed| observed.qty)
            .sum();
        let sold = paid + observations.sold_by_holds.get(item).copied().unwrap_or(0);
        let stock = row(&node, item).await;
        assert_eq!((&stock["sold"], &stock["reserved"]), (&json!(sold), &json!(0)), "{stock}");
        assert_eq!(stock["available"], json!(opening - sold), "{stock}");
        assert!(sold > 0, "nothing was sold of {item}");
    }
    let refund_requests = refunder.asked();
    let refunds_due: Vec<&String> = observations
        .orders
        .values()
        .flat_map(|observed| &observed.payments)
        .filter(|(_, status)| matches!(status.as_str(), "REFUND_DUE" | "REFUNDED"))
        .map(|(payment, _)| payment)
        .collect();
    let mut keys: Vec<&String> = refunds_due.clone();
    keys.sort();
    assert_eq!(
        refund_requests.keys().collect::<Vec<_>>(),
        keys,
        "each due refund was requested under its own key"
    );
    assert!(
        refund_requests.values().all(|bodies| bodies.iter().all(|body| *body == bodies[0])),
        "every retry of a refund has the same body"
    );
    assert!(
        !refunds_due.is_empty() && !observations.refused.is_empty(),
        "the run must cover both cases: {} refunds due, {} orders refused",
        refunds_due.len(),
        observations.refused.len()
    );
    cluster.equal_digests().await;
    cluster.audit().await;
}

#[tokio::test]
async fn a_refund_accepted_just_before_a_crash_is_sent_again_under_the_same_key() {
    let mut cluster = Cluster::start(1).await;
    create(&mut cluster, PLENTY, 10).await;
    let refunder = Refunder::start(204).await;
    refunder.delay();
    let flags = ["--refund-url", &refunder.url, "--refund-timeout-ms", "60000", "--refund-backoff-ms", "20"];
    let mut service = OrderService::start(&cluster, &flags).await;
    let (http, id) = (service.http(), order_id());
    let lines = json!([{"storeId": "S1", "itemId": PLENTY, "qty": 1}]);
    http.post("/orders", json!({"orderId": id, "lines": lines})).await.expect(201);
    http.post(&format!("/orders/{id}/cancel"), json!({})).await.expect(200);
    let paid = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 5, "currency": "EUR"});
    http.post(&format!("/orders/{id}/payment"), paid).await.expect(200);
    let is_requested = || async { (!refunder.asked().is_empty()).then_some(()) };
    eventually("the receiver gets the refund request", is_requested).await;
    // With every node down, the service cannot record the refund as settled. The receiver accepts the refund, and the service is
    // killed after it has seen that response.
    for node in &mut cluster.nodes {
        node.kill().await;
    }
    refunder.answer(204);
    eventually("the service sees that the receiver accepted the refund", || async {
        let metrics = http.get("/metrics").await.text;
        let is_accepted =
            |line: &str| line.starts_with("holdfast_order_refunds_announced_total ") && !line.ends_with(" 0");
        metrics.lines().any(is_accepted).then_some(())
    })
    .await;
    service.kill().await;
    for index in 0..cluster.nodes.len() {
        cluster.start_node(index);
    }
    let node = cluster.leader_http().await;
    let order = node.get(&format!("/orders/{id}")).await.expect(200);
    assert_eq!(order.body["payments"][0]["status"], "REFUND_DUE", "the refund must still be due: {order:?}");
    service.run();
    eventually("the refund is settled", || async {
        let order = node.get(&format!("/orders/{id}")).await.body;
        (order["payments"][0]["status"] == "REFUNDED").then_some(())
    })
    .await;
    let refund_requests = refunder.asked();
    assert_eq!(
        refund_requests.keys().collect::<Vec<_>>(),
        ["p1"],
        "the payment id is the only idempotency key"
    );
    assert!(
        refund_requests["p1"].len() > 1
            && refund_requests["p1"].iter().all(|body| *body == refund_requests["p1"][0]),
        "{refund_requests:?}"
    );
    cluster.audit().await;
}
