//! Simulates customers and stores that keep writing while nodes are upgraded, and tracks the stock balances that must result.

use std::cell::Cell;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use futures_util::future::join_all;
use holdfast_api::time::rfc3339;
use holdfast_kit::{Http, eventually};
use holdfast_model::UtcMillis;
use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::shop::Shop;
use crate::shop_floor::ShopFloor;

/// Concurrent customers that call the nodes directly.
const CUSTOMERS: usize = 4;

const OPENING: u64 = 1_000_000;

/// Events are backdated by this much, so that the cluster never sees a timestamp in the future.
const EVENT_AGE: Duration = Duration::from_secs(5);

/// A row of the store S1 and its expected stock on hand.
struct Shelf {
    item: &'static str,
    on_hand: Cell<u64>,
}

impl Shelf {
    fn new(item: &'static str) -> Self {
        Self { item, on_hand: Cell::new(OPENING) }
    }

    fn add(&self, delta: i64) {
        self.on_hand.set(self.on_hand.get().checked_add_signed(delta).expect("the opening stock lasts"));
    }

    fn path(&self) -> String {
        format!("/inventory/S1/items/{}", self.item)
    }
}

/// The simulated clients that write during the upgrade. Stock counts use separate rows and events have increasing timestamps, so the
/// expected balances are the same under the old and the new state machine rules.
pub struct Load {
    nodes: Vec<Http>,
    order: Http,
    sync: Http,
    /// The client that places deferred orders (paid now, fulfilled later).
    shop: Shop,
    floor: ShopFloor,
    sold_directly: Shelf,
    ordered: Shelf,
    reported: Shelf,
    counted: Shelf,
    counted_as_of: Shelf,
    last_event_ms: Cell<i64>,
    purchases: Cell<u64>,
    orders: Cell<u64>,
    events: Cell<u64>,
}

impl Load {
    /// Creates the rows.
    pub async fn new(nodes: Vec<Http>, order: Http, sync: Http, shop: Shop, floor: ShopFloor) -> Self {
        let load = Self {
            nodes,
            order,
            sync,
            shop,
            floor,
            sold_directly: Shelf::new("DIRECT"),
            ordered: Shelf::new("ORDERED"),
            reported: Shelf::new("REPORTED"),
            counted: Shelf::new("COUNTED"),
            counted_as_of: Shelf::new("COUNTED-AS-OF"),
            last_event_ms: Cell::default(),
            purchases: Cell::default(),
            orders: Cell::default(),
            events: Cell::default(),
        };
        for shelf in load.shelves() {
            let row = json!({"storeId": "S1", "itemId": shelf.item, "available": OPENING});
            load.nodes[0].post("/admin/newSKU", row).await.expect(201);
        }
        load
    }

    /// Runs every client at least once, and then until `done` is set.
    pub async fn run(&self, done: &Cell<bool>) {
        let customers = (0..CUSTOMERS).map(|customer| async move {
            let mut nodes = self.nodes.clone();
            nodes.rotate_left(customer % self.nodes.len());
            repeat(done, async || self.buy(&nodes).await).await;
        });
        tokio::join!(
            join_all(customers),
            repeat(done, async || self.order().await),
            repeat(done, async || self.report().await),
            repeat(done, async || self.shop.round().await),
            repeat(done, async || self.floor.round().await),
        );
    }

    /// Checks that no write was lost or applied twice.
    pub async fn check(&self, node: &Http) {
        for shelf in self.shelves() {
            let row = node.get(&shelf.path()).await.expect(200).body;
            assert_eq!((&row["onHand"], &row["reserved"]), (&json!(shelf.on_hand.get()), &json!(0)), "{row}");
        }
        assert_eq!(node.get("/dead-letters").await.expect(200).body["deadLetters"], json!([]));
        self.shop.check(node).await;
        self.floor.check(node).await;
    }

    pub fn summary(&self) -> String {
        let (purchases, orders, events) = (self.purchases.get(), self.orders.get(), self.events.get());
        let deferred = self.shop.orders();
        let floor = self.floor.rounds();
        format!(
            "{purchases} purchases, {orders} paid orders, {deferred} deferred orders, {events} store events, \
             {floor} rounds on the shop floor"
        )
    }

    fn shelves(&self) -> [&Shelf; 5] {
        [&self.sold_directly, &self.ordered, &self.reported, &self.counted, &self.counted_as_of]
    }

    /// Sells one unit directly, as a till does, and another by reserving it and confirming the reservation.
    async fn buy(&self, nodes: &[Http]) {
        let sale =
            json!({"qty": 1, "eventId": Uuid::now_v7().to_string(), "occurredAt": "2100-01-01T00:00:00Z"});
        post(nodes, &format!("{}/sale", self.sold_directly.path()), sale).await;
        let hold = format!("H-{}", Uuid::now_v7());
        let lines = json!([{"storeId": "S1", "itemId": self.sold_directly.item, "qty": 1}]);
        post(nodes, "/holds", json!({"holdId": hold, "lines": lines})).await;
        post(nodes, &format!("/holds/{hold}/confirm"), json!({})).await;
        self.sold_directly.add(-2);
        self.purchases.set(self.purchases.get() + 1);
    }

    async fn order(&self) {
        let (service, order) = (std::slice::from_ref(&self.order), format!("O-{}", Uuid::now_v7()));
        let lines = json!([{"storeId": "S1", "itemId": self.ordered.item, "qty": 3}]);
        post(service, "/orders", json!({"orderId": order, "fulfillment": "IMMEDIATE", "lines": lines})).await;
        let payment =
            json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 999, "currency": "EUR"});
        let paid = post(service, &format!("/orders/{order}/payment"), payment).await;
        assert_eq!((&paid["status"], &paid["refundDue"]), (&json!("PAID"), &json!(false)), "{paid}");
        self.ordered.add(-3);
        self.orders.set(self.orders.get() + 1);
    }

    /// Sends one event of each type through the sync service, and then the same events again.
    async fn report(&self) {
        let row = eventually("the sync view has the counted row", || async {
            let response = self.sync.get(&format!("/state/S1/{}", self.counted_as_of.item)).await;
            (response.body["onHand"] == self.counted_as_of.on_hand.get()).then_some(response.body)
        })
        .await;
        self.reported.add(-7 + 4 + 1);
        self.counted.add(-1);
        self.counted_as_of.add(1);
        let events = [
            (&self.reported, json!({"type": "SALE", "qty": 7})),
            (&self.reported, json!({"type": "RECEIPT", "qty": 4})),
            (&self.reported, json!({"type": "RETURN", "qty": 1})),
            (&self.counted, json!({"type": "COUNT", "counted": self.counted.on_hand.get()})),
            (
                &self.counted_as_of,
                json!({"type": "COUNT", "counted": self.counted_as_of.on_hand.get(), "asOfSeq": row["lastSeq"]}),
            ),
        ]
        .map(|(shelf, mut event)| {
            event["itemId"] = json!(shelf.item);
            event["eventId"] = json!(Uuid::now_v7().to_string());
            event["occurredAt"] = json!(self.next_event_time());
            event
        });
        let service = std::slice::from_ref(&self.sync);
        post(service, "/stores/S1/events", json!(events)).await;
        let again = post(service, "/stores/S1/events", json!(events)).await;
        for index in 0..events.len() {
            assert_eq!(again["results"][index]["status"], "REPEATED", "{again}");
        }
        self.events.set(self.events.get() + events.len() as u64);
    }

    fn next_event_time(&self) -> String {
        let at = (SystemTime::now() - EVENT_AGE).duration_since(UNIX_EPOCH).expect("it is after 1970");
        let at_ms = i64::try_from(at.as_millis()).expect("the time fits").max(self.last_event_ms.get() + 1);
        self.last_event_ms.set(at_ms);
        rfc3339(UtcMillis(at_ms))
    }
}

async fn repeat(done: &Cell<bool>, work: impl AsyncFn()) {
    loop {
        work().await;
        if done.get() {
            return;
        }
    }
}

/// Sends an idempotent write, failing over between `servers`. It retries only after errors that the API documents as retryable.
pub async fn post(servers: &[Http], path: &str, body: Value) -> Value {
    post_with(servers, path, &[], body).await
}

/// Like [`post`], for a write that needs an idempotency key to be retried.
pub async fn post_once(servers: &[Http], path: &str, body: Value) -> Value {
    post_with(servers, path, &[("Idempotency-Key", &Uuid::now_v7().to_string())], body).await
}

async fn post_with(servers: &[Http], path: &str, headers: &[(&str, &str)], body: Value) -> Value {
    let mut servers = servers.iter().cycle();
    eventually(&format!("a response to POST {path}"), || {
        let request =
            servers.next().expect("there is a server").send(Method::POST, path, headers, Some(body.clone()));
        async move {
            let response = request.await;
            let is_retry = |result: &Value| result["status"] == "RETRY";
            let has_retry = response.body["results"].as_array().is_some_and(|all| all.iter().any(is_retry));
            if has_retry || matches!(response.status, 0 | 503) {
                return None;
            }
            assert!(matches!(response.status, 200 | 201), "POST {path}: {response:?}");
            Some(response.body)
        }
    })
    .await
}
