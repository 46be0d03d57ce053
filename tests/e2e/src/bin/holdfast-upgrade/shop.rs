//! Simulates a shop that uses the order service, with an API key that is restricted to one store. Its orders are
//! deferred: they are paid first and fulfilled later.
//!
//! Each round advances three orders by one stage, so every step of the upgrade falls between the stages of some order.

use std::cell::{Cell, RefCell};

use holdfast_kit::{Http, Refunder, eventually};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::load::post;

const STORE: &str = "SHOP";
const OPENING: u64 = 1_000_000;
const PRICE_MINOR: u64 = 500;

/// The number of units in each order. The shop fulfils some of them and cancels the rest.
const ORDERED: u64 = 5;
const FULFILLED: u64 = 3;
const RETURNED: u64 = 1;
const REFUND_MINOR: u64 = (ORDERED - FULFILLED) * PRICE_MINOR;

pub struct Shop {
    service: Http,
    key: String,
    refunder: Refunder,
    /// The ids of all orders, oldest first. The newest order is paid but not fulfilled. The second newest is fulfilled, and the next
    /// round returns one of its units.
    orders: RefCell<Vec<String>>,
    on_hand: Cell<u64>,
}

impl Shop {
    /// Creates the shop's stock row and API key. The order service `service` must be configured to send refunds to `refunder`.
    pub async fn open(leader: &Http, service: &Http, refunder: Refunder) -> Self {
        leader
            .post("/admin/newSKU", json!({"storeId": STORE, "itemId": "A", "available": OPENING}))
            .await
            .expect(201);
        let key = json!({"name": "shop", "roles": ["sell", "read"], "stores": [STORE]});
        let created = leader.post("/keys", key).await.expect(201).body;
        let key = created["secret"].as_str().expect("a secret").to_owned();
        let service = service.with_key(Some(&key));
        Self { service, key, refunder, orders: RefCell::default(), on_hand: Cell::new(OPENING) }
    }

    pub async fn round(&self) {
        let mut earlier = self.orders.borrow().iter().rev().take(2).cloned().collect::<Vec<_>>().into_iter();
        if let Some(paid) = earlier.next() {
            self.fulfil_and_refund(&paid).await;
        }
        if let Some(ended) = earlier.next() {
            self.take_back(&ended).await;
        }
        let order = format!("O-{}", Uuid::now_v7());
        self.place(&order).await;
        let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": ORDERED * PRICE_MINOR,
            "currency": "EUR"});
        assert_eq!(self.act(&order, "payment", payment).await["status"], "PAID");
        self.orders.borrow_mut().push(order);
    }

    /// Checks the stock balances, and that the API key cannot read another store. Also checks that the mock payment provider received
    /// each refund with the right amount and under a single idempotency key.
    pub async fn check(&self, node: &Http) {
        let (node, orders) = (node.with_key(Some(&self.key)), self.orders());
        let row = node.get(&format!("/inventory/{STORE}/items/A")).await.expect(200).body;
        let open = if orders == 0 { 0 } else { ORDERED };
        let found = ["onHand", "reserved", "committed"].map(|field| row[field].as_u64());
        assert_eq!(found, [self.on_hand.get(), open, open].map(Some), "{row}");
        node.get("/inventory/S1/items").await.expect_problem(403, "forbidden");

        let refunds = self.refunder.asked();
        assert_eq!(refunds.len(), orders.saturating_sub(1), "refunds for {orders} orders: {refunds:?}");
        for message in refunds.values().flatten() {
            assert_eq!(message["amountMinor"], REFUND_MINOR, "{message}");
        }
    }

    pub fn orders(&self) -> usize {
        self.orders.borrow().len()
    }

    async fn fulfil_and_refund(&self, order: &str) {
        self.act(order, "fulfillments", json!({"fulfillmentId": "f1", "lines": lines(FULFILLED)})).await;
        self.on_hand.set(self.on_hand.get() - FULFILLED);
        let cancel =
            json!({"refundId": format!("{order}-R1"), "amountMinor": REFUND_MINOR, "currency": "EUR"});
        assert_eq!(self.act(order, "cancel", cancel).await["status"], "FULFILLED");
        eventually("the order service settles the refund", || async {
            let response = self.service.get(&format!("/orders/{order}")).await;
            (response.body["refunds"][0]["status"] == "REFUNDED").then_some(())
        })
        .await;
    }

    /// Places an already archived order again, and checks that the duplicate is recognised. Then records a customer return for the
    /// order.
    async fn take_back(&self, order: &str) {
        assert_eq!(self.place(order).await["status"], "FULFILLED");
        self.act(order, "returns", json!({"returnId": "r1", "lines": lines(RETURNED)})).await;
        self.on_hand.set(self.on_hand.get() + RETURNED);
    }

    async fn place(&self, order: &str) -> Value {
        let body = json!({"orderId": order, "lines": lines(ORDERED), "fulfillment": "DEFERRED"});
        post(std::slice::from_ref(&self.service), "/orders", body).await
    }

    async fn act(&self, order: &str, action: &str, body: Value) -> Value {
        post(std::slice::from_ref(&self.service), &format!("/orders/{order}/{action}"), body).await
    }
}

fn lines(qty: u64) -> Value {
    json!([{"storeId": STORE, "itemId": "A", "qty": qty}])
}
