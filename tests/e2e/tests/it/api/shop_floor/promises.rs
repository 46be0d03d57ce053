//! Pre-orders, backorders and deliveries that change, through the node's routes.

use holdfast_kit::Cluster;
use reqwest::Method;
use serde_json::{Value, json};

use super::{Shop, lines, text};
use crate::security::authorization::key;

const MONDAY: &str = "2099-01-05T08:00:00.000Z";
const FRIDAY: &str = "2099-01-09T08:00:00.000Z";

impl Shop {
    /// Announces a delivery to S1 for Monday, and returns its path.
    async fn delivery(&self, qty: u64) -> String {
        let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": qty, "expectedAt": MONDAY});
        format!("/transfers/{}", text(&self.post("/transfers", delivery).await["transferId"]))
    }

    /// Places and pays an order that accepts deliveries until Friday, and returns its path.
    async fn pre_order(&self, qty: u64) -> String {
        let order = json!({"lines": lines("S1", qty), "fulfillment": "DEFERRED", "acceptUntil": FRIDAY});
        let path = format!("/orders/{}", text(&self.post("/orders", order).await["orderId"]));
        self.post(&format!("{path}/payment"), json!({"paymentId": "p1", "outcome": "SUCCEEDED"})).await;
        path
    }

    async fn ready_to_pick(&self) -> usize {
        self.get("/orders?status=READY_TO_PICK&storeId=S1").await["orders"].as_array().unwrap().len()
    }

    async fn put(&self, path: &str, body: Value) -> Value {
        self.node.send(Method::PUT, path, &[], Some(body)).await.expect(200).body
    }
}

fn sources(record: &Value) -> Vec<(String, u64)> {
    let lines = record["lines"].as_array().unwrap().iter();
    lines.map(|line| (text(&line["storeId"]), line["reserved"].as_u64().unwrap())).collect()
}

#[tokio::test]
async fn sourcing_takes_goods_on_shelves_before_a_backorder_limit() {
    let shop = Shop::start(1, 2).await;
    shop.post("/admin/newSKU", json!({"storeId": "W", "itemId": "A", "available": 0})).await;
    shop.put("/inventory/W/items/A/policy", json!({"backorderLimit": 50})).await;
    shop.put("/groups/G", json!({"storeIds": ["W", "S1", "S2"]})).await;
    for (qty, expected) in [(2, vec![("S1", 2)]), (4, vec![("S1", 2), ("S2", 2)])] {
        let line = json!({"groupId": "G", "itemId": "A", "qty": qty});
        let hold = shop.post("/holds", json!({"lines": [line], "allowSplit": true})).await;
        assert_eq!(
            sources(&hold),
            Vec::from_iter(expected.into_iter().map(|(store, qty)| (store.to_owned(), qty)))
        );
        shop.post(&format!("/holds/{}/release", text(&hold["holdId"])), json!({})).await;
    }
}

#[tokio::test]
async fn a_presold_delivery_is_not_sold_again_when_it_arrives() {
    let mut shop = Shop::start(3, 0).await;
    let delivery = shop.delivery(10).await;
    let query = json!({"itemIds": ["A"], "storeIds": ["S1"], "acceptUntil": FRIDAY});
    assert_eq!(shop.post("/availability", query.clone()).await["items"][0]["total"], 10);
    let order = shop.pre_order(10).await;
    assert_eq!(shop.post("/availability", query).await["items"][0]["total"], 0);
    let one_more = json!({"qty": 1, "acceptUntil": FRIDAY});
    shop.node.post("/inventory/S1/items/A/reserve", one_more).await.expect_problem(409, "insufficient_stock");

    let line = shop.get(&order).await["lines"][0].take();
    assert_eq!((&line["backordered"], &line["expectedAt"]), (&json!(10), &json!(MONDAY)));
    assert_eq!((shop.ready_to_pick().await, shop.row("S1", ["preordered"]).await), (0, [10]));

    shop.node.send(Method::PATCH, &delivery, &[], Some(json!({"expectedAt": FRIDAY}))).await.expect(200);
    assert_eq!(shop.get(&order).await["lines"][0]["expectedAt"], FRIDAY);

    shop.post(&format!("{delivery}/receive"), json!({})).await;
    assert_eq!((shop.ready_to_pick().await, shop.row("S1", ["sellable"]).await), (1, [0]));
    assert_eq!(shop.get(&order).await["lines"][0].get("backordered"), None);
    shop.cluster.equal_digests().await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn a_cancelled_delivery_puts_its_orders_at_risk() {
    let shop = Shop::start(1, 0).await;
    let (delivery, at_risk) = (shop.delivery(10).await, "/inventory/S1/items/A/orders-at-risk");
    shop.pre_order(10).await;
    assert_eq!(shop.get(at_risk).await["shortBy"], 0);
    shop.post(&format!("{delivery}/cancel"), json!({})).await;
    let risk = shop.get(at_risk).await;
    assert_eq!((&risk["shortBy"], &risk["orders"][0]["lines"][0]["backordered"]), (&json!(10), &json!(10)));
}

#[tokio::test]
async fn an_excess_is_booked_only_on_request() {
    let shop = Shop::start(1, 0).await;
    let receive = format!("{}/receive", shop.delivery(10).await);
    shop.node.post_with_key(&receive, "k1", json!({"qty": 12})).await.expect_problem(409, "over_receipt");
    let transfer = shop
        .node
        .post_with_key(&receive, "k2", json!({"qty": 12, "allowExcess": true}))
        .await
        .expect(200)
        .body;
    assert_eq!(
        ["qty", "received", "excess"].map(|member| transfer[member].as_u64()),
        [Some(10), Some(12), Some(2)]
    );
    assert_eq!(shop.row("S1", ["onHand"]).await, [12]);
}

#[tokio::test]
async fn each_new_request_needs_its_role_and_store() {
    let shop = Shop::stocked(Cluster::start_with_auth(1, &[]).await, 1, 2).await;
    let web = shop.node.with_key(Some(&key(&shop.node, "web", &["read", "sell"], None).await));
    let picker = shop.node.with_key(Some(&key(&shop.node, "picker", &["stock"], Some(&["S1"])).await));
    let other = shop.node.with_key(Some(&key(&shop.node, "other", &["sell", "stock"], Some(&["S2"])).await));
    let (order, delivery) = (format!("/orders/{}", shop.paid_order(2).await), shop.delivery(1).await);
    let [edit, picks, commit] = ["lines", "picks", "commit"].map(|step| format!("{order}/{step}"));
    let forced = json!([{"storeId": "S1", "itemId": "A", "qty": 3, "force": true}]);
    let refund = json!({"editId": "e", "lines": lines("S1", 1), "amountMinor": 5, "currency": "eur"});
    let (later, entry) = (json!({"expectedAt": FRIDAY}), json!({"name": "Apple"}));
    for (caller, method, path, body, status) in [
        (&web, Method::POST, "/holds", json!({"lines": forced}), 403),
        (&web, Method::PUT, &edit, json!({"editId": "e", "lines": forced}), 403),
        (&web, Method::PUT, "/catalog/A", entry.clone(), 403),
        (&web, Method::PATCH, &delivery, later.clone(), 403),
        (&other, Method::PATCH, &delivery, later.clone(), 403),
        (&other, Method::POST, &picks, json!({}), 403),
        (&other, Method::POST, &commit, json!({}), 403),
        (&other, Method::PUT, &edit, json!({"editId": "e", "lines": lines("S2", 1)}), 403),
        (&picker, Method::PUT, "/catalog/A", entry, 403),
        (&picker, Method::POST, &commit, json!({}), 403),
        (&picker, Method::PUT, &edit, json!({"lines": lines("S1", 2)}), 403),
        (&picker, Method::PUT, &edit, refund, 403),
        (&picker, Method::PUT, &edit, json!({"editId": "e", "lines": forced}), 200),
        (&picker, Method::POST, &picks, json!({}), 200),
        (&picker, Method::PATCH, &delivery, later, 200),
    ] {
        let response = caller.send(method, path, &[], Some(body.clone())).await;
        assert_eq!(response.status, status, "{path} {body}: {}", response.body);
    }
    picker.get("/catalog?q=apple").await.expect(200);
    let line = shop.get(&order).await["lines"][0].take();
    assert_eq!((&line["picked"], line.get("backordered")), (&json!(3), None));
}

#[tokio::test]
async fn invalid_requests_name_their_cause() {
    let shop = Shop::start(1, 2).await;
    let (order, delivery) = (format!("/orders/{}", shop.paid_order(1).await), shop.delivery(1).await);
    let [edit, cancel] = ["lines", "cancel"].map(|step| format!("{order}/{step}"));
    let forced_group = json!([{"groupId": "G", "itemId": "A", "qty": 1, "force": true}]);
    for record in ["/catalog/A", "/catalog/A/launch"] {
        shop.node.send(Method::PUT, record, &[], None).await.expect_problem(400, "malformed");
    }
    let codes = Vec::from_iter((0..65).map(|number| json!({"code": format!("c{number}")})));
    for (method, path, body, cause) in [
        (Method::POST, "/holds", json!({"lines": lines("S1", 1), "acceptUntil": "Friday"}), "acceptUntil"),
        (Method::POST, "/holds", json!({"lines": forced_group}), "needs a storeId"),
        (
            Method::POST,
            "/orders",
            json!({"lines": lines("S1", 1), "metadata": {"note": "x".repeat(257)}}),
            "256 bytes",
        ),
        (Method::PUT, &edit, json!({"lines": lines("S1", 1), "amountMinor": 1, "currency": "EUR"}), "editId"),
        (
            Method::POST,
            &cancel,
            json!({"refund": false, "amountMinor": 1, "currency": "EUR"}),
            "refund: false",
        ),
        (Method::PATCH, &delivery, json!({}), "expectedAt"),
        (Method::PUT, "/inventory/S1/items/A/policy", json!({"signalBasis": "shelf"}), "SHELF"),
        (Method::PUT, "/catalog/A", json!({"codes": codes}), "64"),
        (Method::PUT, "/catalog/A", json!({"components": [{"itemId": "B", "qty": 1}]}), "has stock rows"),
    ] {
        let response = shop.node.send(method, path, &[], Some(body)).await;
        assert!(
            response.status >= 400 && text(&response.body["detail"]).contains(cause),
            "{path}: {}",
            response.body
        );
    }
}
