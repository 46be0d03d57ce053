//! Deposits, edits, commits and picks through the order service, and the refunds that it sends for them.

use holdfast_kit::{Cluster, Http, OrderService, Refunder, eventually};
use reqwest::Method;
use serde_json::{Value, json};

/// A node with 20 units each of S1/A and S1/B, and an order service with a refund receiver.
struct Shop {
    cluster: Cluster,
    node: Http,
    http: Http,
    refunder: Refunder,
    _service: OrderService,
}

impl Shop {
    async fn start() -> Self {
        let mut cluster = Cluster::start(1).await;
        let node = cluster.leader_http().await;
        for item in ["A", "B"] {
            node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": item, "available": 20}))
                .await
                .expect(201);
        }
        let refunder = Refunder::start(204).await;
        let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
        Self { cluster, node, http: service.http(), refunder, _service: service }
    }

    /// Places a deferred order of 2 units of A, and returns its ID.
    async fn place(&self, ttl_seconds: Option<u64>) -> String {
        let body = json!({"lines": lines("A", 2), "fulfillment": "DEFERRED", "ttlSeconds": ttl_seconds});
        self.http.post("/orders", body).await.expect(201).body["orderId"].as_str().unwrap().to_owned()
    }

    async fn post(&self, order: &str, action: &str, body: Value) -> Value {
        self.http.post(&format!("/orders/{order}/{action}"), body).await.expect(200).body
    }

    async fn pay(&self, order: &str, payment: &str, amount: u64, partial: bool) -> Value {
        let body = json!({
            "paymentId": payment, "outcome": "SUCCEEDED", "amountMinor": amount, "currency": "gbp", "partial": partial,
        });
        self.post(order, "payment", body).await
    }

    /// Places an order, and pays it with a gift card of 500 and a card of 1500.
    async fn paid_twice(&self) -> String {
        let order = self.place(None).await;
        assert_eq!(self.pay(&order, "gift", 500, true).await["status"], "PLACED");
        let paid = self.pay(&order, "card", 1500, false).await;
        assert_eq!((&paid["status"], &paid["refundDue"]), (&json!("PAID"), &json!(false)));
        order
    }

    async fn edit(&self, order: &str, body: Value) -> Value {
        self.http.send(Method::PUT, &format!("/orders/{order}/lines"), &[], Some(body)).await.expect(200).body
    }

    /// Waits until no refund is due. Checks that each idempotency key was sent once, and returns the messages.
    async fn sent(&self) -> Vec<Value> {
        eventually("all refunds are settled", || async {
            let due = self.node.get("/orders?status=REFUND_DUE").await.expect(200).body;
            (due["orders"] == json!([])).then_some(())
        })
        .await;
        let only = |(key, messages): (String, Vec<Value>)| {
            assert_eq!(messages.len(), 1, "{key}: {messages:?}");
            messages[0].clone()
        };
        self.refunder.asked().into_iter().map(only).collect()
    }

    /// Checks that exactly these refunds were sent, each as its order, payment and amount.
    async fn expect_refunds(&self, expected: &[(&str, &str, u64)]) {
        let sent = self.sent().await;
        let mut found = Vec::from_iter(sent.iter().map(|message| {
            assert_eq!(message["currency"], "GBP");
            let payment = message.get("partOf").unwrap_or(message);
            let text = |name: &str| payment[name].as_str().unwrap();
            (text("orderId"), text("paymentId"), message["amountMinor"].as_u64().unwrap())
        }));
        let mut expected = expected.to_vec();
        found.sort_unstable();
        expected.sort_unstable();
        assert_eq!(found, expected);
    }
}

fn lines(item: &str, qty: u64) -> Value {
    json!([{"storeId": "S1", "itemId": item, "qty": qty}])
}

#[tokio::test]
async fn a_deposit_is_refunded_once_if_its_order_ends_unpaid() {
    let mut shop = Shop::start().await;
    // One gift card pays towards every order, so its ID cannot be the idempotency key.
    let (cancelled, committed) = (shop.place(None).await, shop.place(None).await);
    let expired = shop.place(Some(3)).await;
    for (order, amount) in [(&expired, 300), (&cancelled, 500), (&committed, 700)] {
        assert_eq!(shop.pay(order, "gift", amount, true).await["payments"][0]["status"], "ACCEPTED");
    }
    shop.post(&committed, "commit", json!({})).await;
    for order in [&cancelled, &committed, &cancelled, &committed] {
        shop.post(order, "cancel", json!({})).await;
    }
    eventually("the order expires", || async {
        (shop.http.get(&format!("/orders/{expired}")).await.body["status"] == "EXPIRED").then_some(())
    })
    .await;
    let deposits = [(&*expired, "gift", 300), (&*cancelled, "gift", 500), (&*committed, "gift", 700)];
    shop.expect_refunds(&deposits).await;

    // The service lets late payments take the stock again, but the rest of the price cannot buy the order.
    assert_eq!(shop.pay(&expired, "card", 1700, false).await["status"], "EXPIRED");
    shop.pay(&cancelled, "late", 100, true).await;
    shop.expect_refunds(&[&deposits[..], &[(&expired, "card", 1700), (&cancelled, "late", 100)]].concat())
        .await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn the_refund_of_an_edit_is_sent_once_without_lines() {
    let mut shop = Shop::start().await;
    let (first, second) = (shop.paid_twice().await, shop.paid_twice().await);
    let edit = json!({"editId": "e1", "lines": lines("B", 2), "amountMinor": 150, "currency": "GBP"});
    for order in [&first, &second, &first] {
        let edited = shop.edit(order, edit.clone()).await;
        assert_eq!((edited["edits"].as_array().unwrap().len(), &edited["expiresAt"]), (1, &Value::Null));
    }
    let hold = shop.http.get(&format!("/orders/{first}")).await.body["holdId"].take();
    shop.edit(&first, json!({"editId": "e2", "lines": lines("B", 3), "ifHoldId": hold})).await;
    shop.expect_refunds(&[(&first, "card", 150), (&second, "card", 150)]).await;
    for message in shop.sent().await {
        assert_eq!((&message["lines"], message.get("paymentId")), (&json!([]), None));
    }
    shop.cluster.audit().await;
}

#[tokio::test]
async fn a_refund_over_several_payments_is_sent_once_for_each() {
    let mut shop = Shop::start().await;
    let (whole, part) = (shop.paid_twice().await, shop.paid_twice().await);
    let cancel = json!({"lines": lines("A", 1), "refundId": "r1", "amountMinor": 1700, "currency": "GBP"});
    for _ in 0..2 {
        shop.post(&whole, "cancel", json!({})).await;
        shop.post(&part, "cancel", cancel.clone()).await;
    }
    let shares =
        [(&*whole, "card", 1500), (&*whole, "gift", 500), (&*part, "card", 1500), (&*part, "gift", 200)];
    shop.expect_refunds(&shares).await;
    shop.post(&part, "cancel", json!({})).await;
    shop.expect_refunds(&[&shares[..], &[(&part, "gift", 300)]].concat()).await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn nothing_is_sent_for_a_split_payment_a_chargeback_or_a_cancelled_commit() {
    let mut shop = Shop::start().await;
    shop.paid_twice().await;
    let charged_back = shop.paid_twice().await;
    assert_eq!(shop.post(&charged_back, "cancel", json!({"refund": false})).await["status"], "CANCELLED");
    let (committed, forfeited) = (shop.place(None).await, shop.place(None).await);
    shop.post(&committed, "commit", json!({})).await;
    assert_eq!(shop.post(&committed, "cancel", json!({})).await["status"], "CANCELLED");
    shop.pay(&forfeited, "gift", 500, true).await;
    shop.post(&forfeited, "cancel", json!({"refund": false})).await;

    // A refund that is due shows that the service has seen everything before it.
    shop.pay(&committed, "late", 900, false).await;
    shop.expect_refunds(&[(&committed, "late", 900)]).await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn an_order_for_cash_on_delivery_is_committed_picked_shipped_and_paid() {
    let mut shop = Shop::start().await;
    let order = shop.place(None).await;
    let committed = shop.post(&order, "commit", json!({})).await;
    assert_eq!((&committed["status"], &committed["expiresAt"]), (&json!("COMMITTED"), &Value::Null));
    for (qty, picked) in [(1, json!(1)), (0, Value::Null), (1, json!(1))] {
        assert_eq!(
            shop.post(&order, "picks", json!({"lines": lines("A", qty)})).await["lines"][0]["picked"],
            picked
        );
    }
    assert_eq!(shop.post(&order, "picks", json!({})).await["ready"][0]["storeId"], "S1");
    let ready =
        shop.http.get("/orders?status=READY&readyBefore=2099-01-01T00:00:00%2B01:00").await.expect(200);
    assert_eq!(ready.body["orders"][0]["orderId"], order);
    shop.post(&order, "fulfillments", json!({"fulfillmentId": "van"})).await;
    let paid = shop.pay(&order, "cash", 2000, false).await;
    assert_eq!((&paid["status"], &paid["payments"][0]["status"]), (&json!("FULFILLED"), &json!("ACCEPTED")));
    shop.cluster.audit().await;
}

#[tokio::test]
async fn the_catalog_can_be_read_but_not_changed() {
    let shop = Shop::start().await;
    let (path, entry) =
        ("/catalog/TEE%2FRED", json!({"name": "Red tee", "codes": [{"code": "4006381333931"}]}));
    let stored = shop.node.send(Method::PUT, path, &[], Some(entry.clone())).await.expect(200).body;
    shop.http.send(Method::PUT, path, &[], Some(entry)).await.expect(405);
    shop.http.send(Method::DELETE, path, &[], None).await.expect(405);
    assert_eq!(shop.http.get(path).await.expect(200).body, stored);
    for query in ["code=04006381333931", "q=red+te"] {
        assert_eq!(
            shop.http.get(&format!("/catalog?{query}")).await.expect(200).body["items"],
            json!([stored])
        );
    }
    shop.http.get("/catalog/A").await.expect_problem(404, "unknown_item");
}
