//! A shop that sends no option gets the right result, from a node and from the order service alike.

use holdfast_kit::scenario::requests::{assert_fields, create, line, put, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, OrderService, Refunder, eventually};
use serde_json::{Value, json};

use crate::cli::support::text_of;
use crate::security::authorization::key;

const FAR_AHEAD: &str = "2999-03-01T09:00:00Z";

struct Shop {
    /// Head office and the tills.
    node: Http,
    /// The checkout, whose key has only the `sell` role.
    web: Http,
}

impl Shop {
    async fn place(&self, body: Value) -> String {
        format!("/orders/{}", text_of(&self.web.post("/orders", body).await.expect(201).body, "orderId"))
    }

    async fn order(&self, item: &str, qty: u64) -> String {
        self.place(json!({"lines": [line("S1", item, qty)]})).await
    }

    async fn cart(&self, body: Value) -> String {
        text_of(&self.web.post("/holds", body).await.expect(201).body, "holdId")
    }

    async fn post(&self, order: &str, action: &str, body: Value) -> Value {
        self.web.post(&format!("{order}/{action}"), body).await.expect(200).body
    }

    async fn pay(&self, order: &str) -> Value {
        self.post(order, "payment", json!({"paymentId": "p", "outcome": "SUCCEEDED"})).await
    }

    async fn report(&self, order: &str, outcome: &str, amount: u64) -> Value {
        self.post(order, "payment", euros(amount, json!({"paymentId": "p", "outcome": outcome}))).await
    }

    async fn till_sells(&self, item: &str, qty: u64) {
        self.node.post(&format!("/inventory/S1/items/{item}/sale"), json!({"qty": qty})).await.expect(200);
    }

    async fn await_expiry(&self, path: &str) {
        eventually("it expires", || async {
            (self.node.get(path).await.body["status"] == "EXPIRED").then_some(())
        })
        .await;
    }

    async fn launch(&self, item: &str, terms: Value) {
        put(&self.node, &format!("/catalog/{item}/launch"), terms).await.expect(200);
    }

    async fn counted(&self, item: &str) -> Value {
        self.node.get(&format!("/catalog/{item}/launch?owner=ana")).await.expect(200).body["ownerQty"].take()
    }
}

fn euros(amount: u64, mut body: Value) -> Value {
    (body["amountMinor"], body["currency"]) = (amount.into(), "EUR".into());
    body
}

fn accepted() -> Value {
    json!({"status": "PAID", "payments": [{"status": "ACCEPTED"}]})
}

fn refunded_for(cause: &str) -> Value {
    json!({"payments": [{"status": "REFUND_DUE", "cause": cause}]})
}

async fn check_out(through_service: bool) {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (node, key_file) = (cluster.leader_http().await, tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&key_file, ADMIN_KEY).unwrap();
    let service = OrderService::start(&cluster, &["--api-key-file", key_file.path().to_str().unwrap()]).await;
    let web = if through_service { service.http() } else { node.clone() };
    let shop = Shop { web: web.with_key(Some(&key(&node, "web", &["sell"], None).await)), node };
    shelf_is_counted_before_collection(&shop).await;
    amount_arrives_second(&shop).await;
    cart_is_checked_out_twice(&shop).await;
    till_sells_a_held_unit(&shop).await;
    order_grows(&shop).await;
    edit_is_stale(&shop).await;
    store_closes(&shop).await;
    preorder_waits_beside_an_order(&shop).await;
    tokio::join!(
        older_carts_take_a_launch(&shop),
        older_order_moves(&shop),
        sell_key_dates_its_confirms(&shop)
    );
    limited_item_is_merged(&shop).await;
    capture_fails(&shop).await;
    cluster.audit().await;
}

#[tokio::test]
async fn a_checkout_without_options_is_right_on_a_node() {
    check_out(false).await;
}

#[tokio::test]
async fn a_checkout_without_options_is_right_through_the_order_service() {
    check_out(true).await;
}

async fn shelf_is_counted_before_collection(shop: &Shop) {
    create(&shop.node, "S1", "lamp", 1).await;
    assert_fields(&shop.pay(&shop.order("lamp", 1).await).await, accepted());
    shop.node.post("/inventory/S1/items/lamp/count", json!({"counted": 1})).await.expect(200);
    let second = shop.web.post("/orders", json!({"lines": [line("S1", "lamp", 1)]})).await;
    second.expect_problem(409, "insufficient_stock");
}

async fn amount_arrives_second(shop: &Shop) {
    create(&shop.node, "S1", "mug", 1).await;
    let order = shop.order("mug", 1).await;
    shop.pay(&order).await;
    assert_fields(&shop.report(&order, "SUCCEEDED", 900).await, json!({"payments": [{"amountMinor": 900}]}));
    let refund = shop.web.post(&format!("{order}/refunds"), euros(90_000, json!({"refundId": "r"}))).await;
    refund.expect_problem(409, "refund_exceeds_payment");
}

async fn cart_is_checked_out_twice(shop: &Shop) {
    create(&shop.node, "S1", "pen", 2).await;
    let cart = shop.web.post("/holds", json!({"lines": [line("S1", "pen", 1)]})).await.expect(201).body;
    let checkout = json!({"fromHoldId": cart["holdId"]});
    let first = shop.web.post("/orders", checkout.clone()).await.expect(201).body;
    assert_eq!(shop.web.post("/orders", checkout).await.expect(200).body["orderId"], first["orderId"]);
    assert!(cart["expiresAt"].is_string() && first["expiresAt"].is_string(), "{cart} {first}");
}

async fn till_sells_a_held_unit(shop: &Shop) {
    create(&shop.node, "S1", "vase", 1).await;
    let cart = shop.cart(json!({"lines": [line("S1", "vase", 1)]})).await;
    shop.till_sells("vase", 1).await;
    shop.web
        .post(&format!("/holds/{cart}/confirm"), json!({}))
        .await
        .expect_problem(409, "insufficient_stock");
    assert_eq!(row(&shop.node, "S1", "vase").await["onHand"], 0);
}

async fn order_grows(shop: &Shop) {
    create(&shop.node, "S1", "kettle", 9).await;
    let order = shop.order("kettle", 1).await;
    put(&shop.web, &format!("{order}/lines"), json!({"lines": [line("S1", "kettle", 5)]})).await.expect(200);
    assert_fields(&shop.pay(&order).await, refunded_for("LINES_CHANGED"));
}

async fn edit_is_stale(shop: &Shop) {
    create(&shop.node, "S1", "cup", 9).await;
    let order = shop.order("cup", 2).await;
    shop.report(&order, "SUCCEEDED", 200).await;
    let cancel = euros(100, json!({"refundId": "r", "lines": [line("S1", "cup", 1)]}));
    let version = shop.post(&order, "cancel", cancel).await["version"].take();
    let (path, mut edit) =
        (format!("{order}/lines"), json!({"editId": "e", "lines": [line("S1", "cup", 2)]}));
    let refused = put(&shop.web, &path, edit.clone()).await.expect_problem(409, "version_conflict");
    assert!(text_of(&refused.body, "detail").contains("needs ifVersion"), "{}", refused.body);
    edit["ifVersion"] = version;
    put(&shop.web, &path, edit).await.expect(200);
}

async fn store_closes(shop: &Shop) {
    create(&shop.node, "S3", "fan", 2).await;
    put(&shop.node, "/groups/north", json!({"storeIds": ["S3", "S1"]})).await;
    let lines = json!([{"groupId": "north", "itemId": "fan", "qty": 1}]);
    let movable = shop.place(json!({"lines": lines, "rerouteGroupId": "north"})).await;
    let fixed = shop.place(json!({"lines": [line("S3", "fan", 1)]})).await;
    create(&shop.node, "S1", "fan", 1).await;
    put(&shop.node, "/stores/S3", json!({"tradingState": "CLOSED"})).await.expect(200);
    assert_fields(&shop.pay(&movable).await, accepted());
    assert_eq!(row(&shop.node, "S1", "fan").await["committed"], 1);
    assert_fields(&shop.pay(&fixed).await, refunded_for("INSUFFICIENT_STOCK"));
}

async fn preorder_waits_beside_an_order(shop: &Shop) {
    create(&shop.node, "S1", "sofa", 2).await;
    let delivery = json!({"itemId": "sofa", "toStoreId": "S1", "qty": 3, "expectedAt": FAR_AHEAD});
    shop.node.post("/transfers", delivery).await.expect(201);
    let from_the_shelf = shop.order("sofa", 2).await;
    let preorder = shop.place(json!({"lines": [line("S1", "sofa", 3)], "acceptUntil": FAR_AHEAD})).await;
    shop.till_sells("sofa", 2).await;
    assert_fields(&shop.pay(&from_the_shelf).await, refunded_for("INSUFFICIENT_STOCK"));
    assert_fields(&shop.pay(&preorder).await, accepted());
}

async fn older_carts_take_a_launch(shop: &Shop) {
    create(&shop.node, "S1", "console", 9).await;
    create(&shop.node, "S1", "cable", 9).await;
    let mut carts = Vec::new();
    for seconds in [3, 6, 9] {
        carts.push(
            shop.cart(json!({"owner": "ana", "lines": [line("S1", "cable", 1)], "ttlSeconds": seconds}))
                .await,
        );
    }
    shop.launch("console", json!({"limitPerOwner": 2})).await;
    let mut orders = Vec::new();
    for cart in carts {
        put(&shop.web, &format!("/holds/{cart}/lines"), json!({"lines": [line("S1", "console", 2)]}))
            .await
            .expect(200);
        let order = shop.place(json!({"fromHoldId": cart, "ttlSeconds": 1})).await;
        shop.await_expiry(&order).await;
        orders.push(order);
    }
    assert_fields(&shop.pay(&orders[0]).await, accepted());
    for order in &orders[1..] {
        assert_fields(&shop.pay(order).await, refunded_for("OWNER_LIMIT"));
    }
    assert_eq!(shop.counted("console").await, 2);
}

async fn older_order_moves(shop: &Shop) {
    for store in ["S1", "S2"] {
        create(&shop.node, store, "phone", 1).await;
    }
    let order = shop.place(json!({"lines": [line("S1", "phone", 1)], "ttlSeconds": 3})).await;
    shop.launch("phone", json!({"startsAt": FAR_AHEAD})).await;
    put(&shop.web, &format!("{order}/lines"), json!({"lines": [line("S2", "phone", 1)]})).await.expect(200);
    shop.await_expiry(&order).await;
    assert_fields(&shop.pay(&order).await, accepted());
}

async fn sell_key_dates_its_confirms(shop: &Shop) {
    create(&shop.node, "S1", "ticket", 2).await;
    shop.launch("ticket", json!({"limitPerOwner": 1})).await;
    let mut confirms = Vec::new();
    for _ in 0..2 {
        let body = json!({"owner": "ana", "lines": [line("S1", "ticket", 1)], "ttlSeconds": 1});
        let cart = shop.web.post("/holds", body).await.expect(201).body;
        let path = format!("/holds/{}", text_of(&cart, "holdId"));
        shop.await_expiry(&path).await;
        confirms
            .push((format!("{path}/confirm"), json!({"reacquire": true, "occurredAt": cart["expiresAt"]})));
    }
    let [(first, first_body), (second, second_body)] = confirms.try_into().unwrap();
    shop.web.post(&first, first_body).await.expect(200);
    assert_eq!(shop.web.post(&second, second_body.clone()).await.expect(409).body["cause"], "OWNER_LIMIT");
    shop.node.post(&second, second_body).await.expect(200);
}

async fn limited_item_is_merged(shop: &Shop) {
    for (item, limit) in [("old", 1), ("new", 5)] {
        create(&shop.node, "S1", item, 9).await;
        shop.launch(item, json!({"limitPerOwner": limit})).await;
    }
    shop.pay(&shop.place(json!({"owner": "ana", "lines": [line("S1", "old", 1)]})).await).await;
    shop.node.post("/catalog/old/merge", json!({"into": "new", "balances": "ADD"})).await.expect(200);
    assert_eq!(shop.counted("new").await, 1);
    let more = shop.web.post("/holds", json!({"owner": "ana", "lines": [line("S1", "new", 1)]})).await;
    assert_eq!(more.expect(409).body["cause"], "OWNER_LIMIT");
}

async fn capture_fails(shop: &Shop) {
    create(&shop.node, "S1", "bike", 1).await;
    let order = shop.order("bike", 1).await;
    assert_fields(&shop.report(&order, "PENDING", 5000).await, json!({"status": "PLACED", "payments": []}));
    let authorized =
        json!({"status": "COMMITTED", "payments": [{"status": "AUTHORIZED", "captured": false}]});
    assert_fields(&shop.report(&order, "AUTHORIZED", 5000).await, authorized);
    let revoked = shop.report(&order, "REVOKED", 5000).await;
    assert_fields(&revoked, json!({"status": "PLACED", "payments": [{"status": "REVOKED"}]}));
    assert!(revoked["expiresAt"].is_string(), "{revoked}");
    let refused = shop.node.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f"})).await;
    assert_eq!(refused.expect(409).body["cause"], "PAYMENT_REVOKED");
}

#[tokio::test]
async fn an_abandoned_cart_or_order_expires_unless_it_asks_not_to() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    let shop = Shop { web: node.clone(), node };
    let ttls = |ms: u64| json!({"defaultHoldTtlMs": ms, "defaultOrderTtlMs": ms});
    assert_fields(&shop.node.get("/config").await.body, ttls(900_000));
    put(&shop.node, "/config", ttls(500)).await.expect(200);
    create(&shop.node, "S1", "A", 4).await;
    let lines = [line("S1", "A", 1)];
    shop.cart(json!({"lines": lines, "expires": false})).await;
    shop.place(json!({"lines": lines, "expires": false})).await;
    shop.await_expiry(&format!("/holds/{}", shop.cart(json!({"lines": lines})).await)).await;
    shop.await_expiry(&shop.order("A", 1).await).await;
    assert_eq!(row(&shop.node, "S1", "A").await["reserved"], 2);
    let both = json!({"lines": lines, "expires": false, "ttlSeconds": 60});
    shop.web.post("/holds", both).await.expect_problem(400, "malformed");
}

#[tokio::test]
async fn the_order_service_sends_a_refund_after_its_capture_and_again_after_its_failure() {
    let mut cluster = Cluster::start(1).await;
    let (node, refunder) = (cluster.leader_http().await, Refunder::start(204).await);
    let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let shop = Shop { web: service.http(), node };
    let settled = async |order: &str| {
        eventually("no refund is due", || async {
            (shop.web.get(order).await.body["refundDue"] == false).then_some(())
        })
        .await;
        Vec::from_iter(refunder.asked())
    };
    create(&shop.node, "S1", "A", 3).await;
    let (order, lost) = (shop.order("A", 2).await, shop.order("A", 1).await);
    shop.report(&order, "AUTHORIZED", 5000).await;
    shop.post(&order, "cancel", euros(2500, json!({"refundId": "r", "lines": [line("S1", "A", 1)]}))).await;
    shop.post(&lost, "cancel", json!({})).await;
    shop.post(&lost, "payment", json!({"paymentId": "late", "outcome": "AUTHORIZED"})).await;
    let [(_, void)] = settled(&lost).await.try_into().unwrap();
    assert_fields(&void[0], json!({"paymentId": "late", "captured": false}));

    shop.report(&order, "SUCCEEDED", 4000).await;
    assert_eq!(settled(&order).await.len(), 2);
    for _ in 0..2 {
        shop.post(&order, "refund", json!({"refundId": "r", "failed": true})).await;
        let mut sent = settled(&order).await;
        sent.retain(|(_, messages)| messages[0]["refundId"] == "r");
        assert_eq!(sent.len(), 2);
        for (key, messages) in sent {
            assert!(key.trim_matches('"').len() <= 64, "{key}");
            assert_eq!(messages[0]["amountMinor"], 1500);
        }
    }
    cluster.audit().await;
}

#[tokio::test]
async fn the_order_service_announces_the_void_of_a_cancelled_order_and_the_refund_if_the_capture_wins() {
    let mut cluster = Cluster::start(1).await;
    let (node, refunder) = (cluster.leader_http().await, Refunder::start(204).await);
    let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let shop = Shop { web: service.http(), node };
    let sent = async |count: usize| {
        eventually("it is sent", || async { Some(refunder.asked()).filter(|it| it.len() == count) }).await
    };
    create(&shop.node, "S1", "A", 2).await;
    let (voided, captured) = (shop.order("A", 1).await, shop.order("A", 1).await);
    for order in [&voided, &captured] {
        shop.report(order, "AUTHORIZED", 5000).await;
        shop.post(order, "cancel", json!({})).await;
    }
    for messages in sent(2).await.into_values() {
        assert_fields(&json!(messages), json!([{"paymentId": "p", "captured": false}]));
    }
    assert_eq!(shop.report(&voided, "REVOKED", 5000).await["refundDue"], false);
    shop.report(&captured, "SUCCEEDED", 3000).await;
    let refund = sent(3).await.into_values().flatten().find(|it| it["refundId"].is_string());
    assert_fields(&json!(refund), json!({"amountMinor": 3000}));
}
