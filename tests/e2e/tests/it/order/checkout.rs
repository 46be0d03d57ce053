//! The checkout takes no money for goods that are gone, and refunds each payment once: through the order service and the CLI.

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, paid_order, put, row};
use holdfast_kit::{ADMIN_KEY, Http, OrderService, Refunder, eventually};
use serde_json::{Value, json};

use crate::cli::support::{Shell, text_of};
use crate::security::audit_log;

struct Shop {
    shell: Shell,
    node: Http,
    orders: Http,
    refunder: Refunder,
}

impl Shop {
    /// Places an order and returns its path.
    async fn place(&self, body: Value) -> String {
        format!("/orders/{}", text_of(&self.orders.post("/orders", body).await.expect(201).body, "orderId"))
    }

    /// Puts one unit in a cart and returns the cart's id.
    async fn cart(&self, item: &str) -> String {
        let cart = self.orders.post("/holds", json!({"lines": [line("S1", item, 1)]})).await;
        text_of(&cart.expect(201).body, "holdId")
    }

    async fn post(&self, order: &str, action: &str, body: Value) -> Value {
        self.orders.post(&format!("{order}/{action}"), body).await.expect(200).body
    }

    /// Reports a payment, which has succeeded unless `options` says otherwise.
    async fn pay(&self, order: &str, payment: &str, mut options: Value) -> Value {
        options["paymentId"] = payment.into();
        options.as_object_mut().unwrap().entry("outcome").or_insert("SUCCEEDED".into());
        self.post(order, "payment", options).await
    }

    /// Asserts that a payment leaves the order unpaid for `cause`, and waits for its refund.
    async fn pay_in_vain(&self, order: &str, payment: &str, options: Value, cause: &str) {
        let due = json!({"status": "PLACED", "payments": [{"status": "REFUND_DUE", "cause": cause}]});
        assert_fields(&self.pay(order, payment, options).await, due);
        assert_fields(
            &self.settled(order).await,
            json!({"payments": [{"status": "REFUNDED", "cause": cause}]}),
        );
    }

    async fn settled(&self, order: &str) -> Value {
        eventually("no refund is due", || async {
            Some(self.orders.get(order).await.body).filter(|order| order["refundDue"] == false)
        })
        .await
    }

    async fn till_sells(&self, item: &str) {
        self.node.post(&format!("/inventory/S1/items/{item}/sale"), json!({"qty": 1})).await.expect(200);
    }

    /// The messages that the refund receiver has had about an order, by idempotency key.
    fn refunds_of(&self, order: &str) -> Vec<Vec<Value>> {
        let is_of_order = |messages: &Vec<Value>| messages[0].to_string().contains(id_of(order));
        self.refunder.asked().into_values().filter(is_of_order).collect()
    }
}

fn id_of(order: &str) -> &str {
    order.trim_start_matches("/orders/")
}

#[tokio::test]
async fn no_money_is_kept_for_goods_that_are_gone_and_no_refund_is_paid_twice() {
    let (shell, refunder) = (Shell::start().await, Refunder::start(204).await);
    let key = shell.dir.path().join("admin-key");
    let flags = ["--api-key-file", key.to_str().unwrap(), "--refund-url", &refunder.url];
    let service = OrderService::start(&shell.cluster, &flags).await;
    let mut shop =
        Shop { node: shell.node(), orders: service.http().with_key(Some(ADMIN_KEY)), shell, refunder };
    sold_at_the_till(&shop).await;
    recalled_or_blocked(&shop).await;
    late_payment_from_another_store(&shop).await;
    basket_changed_in_another_tab(&shop).await;
    reports_in_any_order(&shop).await;
    amount_arrives_during_the_refund(&shop).await;
    refunded_at_the_provider(&shop).await;
    decisions_name_their_actor(&shop).await;
    store_is_not_open(&shop).await;
    command_line(&shop).await;
    shop.shell.cluster.audit().await;
}

async fn sold_at_the_till(shop: &Shop) {
    create(&shop.node, "S1", "lamp", 1).await;
    let cart = shop.cart("lamp").await;
    shop.till_sells("lamp").await;
    shop.orders.post("/orders", json!({"fromHoldId": cart})).await.expect_problem(409, "insufficient_stock");
    let confirm = shop.orders.post(&format!("/holds/{cart}/confirm"), json!({})).await;
    confirm.expect_problem(409, "insufficient_stock");

    let order = shop.place(json!({"fromHoldId": cart, "ifShort": "ACCEPT"})).await;
    shop.pay_in_vain(&order, "lamp-1", json!({}), "INSUFFICIENT_STOCK").await;
    assert_eq!(row(&shop.node, "S1", "lamp").await["onHand"], 0);
    assert_eq!(shop.pay(&order, "lamp-2", json!({"ifShort": "ACCEPT"})).await["status"], "PAID");
    assert_eq!(row(&shop.node, "S1", "lamp").await["available"], -1);
}

async fn recalled_or_blocked(shop: &Shop) {
    create(&shop.node, "S1", "toy", 5).await;
    let order = shop.place(deferred(&[line("S1", "toy", 1)])).await;
    put(&shop.node, "/catalog/toy/stop-sale", json!({"reason": "recall"})).await.expect(200);
    shop.pay_in_vain(&order, "toy", json!({}), "SALE_STOPPED").await;

    create(&shop.node, "S1", "vase", 1).await;
    let order = shop.place(deferred(&[line("S1", "vase", 1)])).await;
    shop.node
        .post("/blocks", json!({"lines": [line("S1", "vase", 1)], "reason": "cracked"}))
        .await
        .expect(201);
    shop.pay_in_vain(&order, "vase", json!({}), "INSUFFICIENT_STOCK").await;
    shop.orders.post(&format!("{order}/commit"), json!({})).await.expect_problem(409, "insufficient_stock");
    assert_eq!(shop.post(&order, "commit", json!({"ifShort": "ACCEPT"})).await["status"], "COMMITTED");
}

async fn late_payment_from_another_store(shop: &Shop) {
    create(&shop.node, "S1", "fan", 1).await;
    put(&shop.node, "/groups/north", json!({"storeIds": ["S1", "S2"]})).await;
    let lines = json!([{"groupId": "north", "itemId": "fan", "qty": 1}]);
    let order = shop.place(json!({"lines": lines, "rerouteGroupId": "north", "ttlSeconds": 1})).await;
    create(&shop.node, "S2", "fan", 5).await;
    eventually("the order expires", || async {
        (shop.orders.get(&order).await.body["status"] == "EXPIRED").then_some(())
    })
    .await;
    shop.till_sells("fan").await;
    let paid = shop.pay(&order, "fan", json!({})).await;
    assert_fields(&paid, json!({"status": "PAID", "payments": [{"status": "ACCEPTED"}]}));
    assert_eq!(row(&shop.node, "S2", "fan").await["committed"], 1);
}

async fn basket_changed_in_another_tab(shop: &Shop) {
    create(&shop.node, "S1", "kettle", 9).await;
    let cart = shop.cart("kettle").await;
    put(&shop.orders, &format!("/holds/{cart}/lines"), json!({"lines": [line("S1", "kettle", 5)]}))
        .await
        .expect(200);
    let priced = json!([{"itemId": "kettle", "qty": 1}]);
    let refused = shop.orders.post("/orders", json!({"fromHoldId": cart, "expectedLines": priced})).await;
    assert_eq!(refused.expect_problem(409, "totals_changed").body["cause"], "LINES_CHANGED");

    let order = shop.place(json!({"fromHoldId": cart})).await;
    shop.pay_in_vain(&order, "kettle", json!({"holdId": cart, "expectedLines": priced}), "LINES_CHANGED")
        .await;
    assert_eq!(row(&shop.node, "S1", "kettle").await["committed"], 0);
}

async fn reports_in_any_order(shop: &Shop) {
    create(&shop.node, "S1", "mug", 9).await;
    let order = shop.place(json!({"lines": [line("S1", "mug", 1)]})).await;
    shop.pay(&order, "mug", json!({})).await;
    for report in [
        json!({"paymentId": "mug", "outcome": "FAILED"}),
        json!({"paymentId": "mug", "outcome": "SUCCEEDED", "amountMinor": 700, "currency": "EUR"}),
    ] {
        let mut strict = report.clone();
        strict["merge"] = false.into();
        shop.orders.post(&format!("{order}/payment"), strict).await.expect(409);
        shop.post(&order, "payment", report).await;
    }
    let paid = json!({"status": "PAID", "payments": [{"status": "ACCEPTED", "amountMinor": 700}]});
    assert_fields(&shop.pay(&order, "mug", json!({})).await, paid);
}

/// The first attempt fails after the amount has arrived, so the second has the amount and must still have the same key.
async fn amount_arrives_during_the_refund(shop: &Shop) {
    let order = shop.place(json!({"lines": [line("S1", "mug", 1)]})).await;
    let attempts = async |count: usize| (shop.refunds_of(&order).concat().len() >= count).then_some(());
    shop.post(&order, "cancel", json!({})).await;
    shop.refunder.delay();
    shop.pay(&order, "late", json!({})).await;
    eventually("the refund is in flight", || attempts(1)).await;
    let priced = json!({"amountMinor": 700, "currency": "EUR"});
    shop.pay(&order, "late", priced.clone()).await;
    shop.refunder.answer(504);
    eventually("the refund is retried", || attempts(2)).await;
    shop.refunder.answer(204);
    shop.settled(&order).await;

    let refunded = json!({"status": "REFUNDED", "amountMinor": 700, "cause": "ORDER_CANCELLED"});
    assert_fields(
        &shop.pay(&order, "late", priced).await,
        json!({"refundDue": false, "payments": [refunded]}),
    );
    let [messages] = shop.refunds_of(&order).try_into().expect("one idempotency key");
    assert_eq!((&messages[0]["amountMinor"], &messages[1]["amountMinor"]), (&Value::Null, &json!(700)));
}

async fn refunded_at_the_provider(shop: &Shop) {
    let order = paid_order(&shop.orders, json!({"lines": [line("S1", "mug", 1)]})).await;
    let by_staff = json!({"refundId": "staff", "amountMinor": 300, "currency": "EUR", "paid": true});
    let recorded = json!({"refundDue": false, "refunds": [{"status": "REFUNDED", "amountMinor": 300}]});
    assert_fields(&shop.post(&order, "refunds", by_staff).await, recorded);
    // The scan that finds this refund would find the first too.
    shop.post(&order, "refunds", json!({"refundId": "owed", "amountMinor": 100, "currency": "EUR"})).await;
    shop.settled(&order).await;
    assert_fields(&json!(shop.refunds_of(&order)), json!([[{"refundId": "owed"}]]));
}

async fn decisions_name_their_actor(shop: &Shop) {
    let order = shop.place(deferred(&[line("S1", "mug", 3)])).await;
    shop.pay(&order, "gift", json!({"partial": true, "amountMinor": 500, "currency": "EUR"})).await;
    shop.pay(&order, "card", json!({"amountMinor": 1600, "currency": "EUR"})).await;
    for refund in ["dismissed", "released"] {
        shop.post(&order, "cancel", json!({"refundId": refund, "lines": [line("S1", "mug", 1)]})).await;
    }
    shop.post(&order, "held-refunds/dismiss", json!({"refundId": "dismissed"})).await;
    let newest = shop.node.get("/movements?before=1000000&limit=1").await.expect(200).body;
    let record = json!({"kind": "ORDER_REFUND_WITHDRAWN", "orderId": id_of(&order), "actor": "administrator", "reason": "dismissed"});
    assert_fields(&newest["movements"], json!([record]));

    shop.post(&order, "chargebacks", json!({"paymentId": "card"})).await;
    let won = json!({"op": "reverseChargeback", "orderId": id_of(&order), "paymentId": "card"});
    shop.node.post("/batch", json!({"commands": [won]})).await.expect(200);
    let release = json!({"refundId": "released", "amountMinor": 700, "currency": "EUR"});
    shop.post(&order, "held-refunds/release", release).await;
    for mut wanted in [
        json!({"change": "dismiss_refund", "refund": "dismissed"}),
        json!({"change": "reverse_chargeback", "payment": "card", "path": "/batch"}),
        json!({"change": "release_refund", "refund": "released"}),
    ] {
        wanted["subject"] = id_of(&order).into();
        wanted["actor"] = "administrator".into();
        wanted["outcome"] = "applied".into();
        assert_eq!(audit_log::lines(&shop.shell.cluster, &wanted).len(), 1, "{wanted}");
    }
}

async fn store_is_not_open(shop: &Shop) {
    for store in ["S1", "S3"] {
        create(&shop.node, store, "rug", 6).await;
    }
    create(&shop.node, "S3", "mat", 0).await;
    shop.node.post("/inventory/S3/items/mat/sale", json!({"qty": 1})).await.expect(200);
    let states = |rows: &Value| {
        Value::from_iter(rows.as_array().unwrap().iter().map(|row| row["tradingState"].clone()))
    };
    for (state, shown) in [("PAUSED", json!("PAUSED")), ("CLOSED", json!("CLOSED")), ("OPEN", Value::Null)] {
        put(&shop.node, "/stores/S3", json!({"tradingState": state})).await;
        let read = row(&shop.node, "S3", "rug").await;
        assert_eq!(
            (read.get("tradingState"), &read["sellable"]),
            (Some(&shown).filter(|it| !it.is_null()), &json!(6))
        );
        assert_eq!(shop.shell.json("sku get S3/rug").await, read);
        let page = shop.node.get("/inventory/S3/items").await.body;
        assert_eq!((&page["tradingState"], states(&page["rows"])), (&shown, json!([shown, shown])));
        assert_eq!(shop.shell.json("sku list --store S3").await, page["rows"]);
        assert_eq!(states(&shop.shell.json("sku list --item rug").await), json!([null, shown]));
        let oversold = states(&shop.shell.json("sku list --oversold").await);
        assert_eq!(oversold.as_array().unwrap().last(), Some(&shown));
    }
}

async fn command_line(shop: &Shop) {
    let shell = &shop.shell;
    create(&shop.node, "S1", "pan", 1).await;
    let cart = shop.cart("pan").await;
    shop.till_sells("pan").await;
    shell.shows(&format!("confirm {cart} --if-short refuse"), 1, &["insufficient_stock"]).await;
    let place = format!("order place --from-hold {cart} --deferred --if-short accept --expect");
    shell.shows(&format!("{place} pan"), 2, &["expected ITEM=QTY"]).await;
    shell.shows(&format!("{place} pan=1 --expect mug=1"), 1, &["LINES_CHANGED"]).await;
    let order = text_of(&shell.json(&format!("{place} pan=1")).await, "orderId");

    let changed = shell.json(&format!("order pay {order} pan-1 --if-short accept --expect pan=2")).await;
    assert_fields(&changed, json!({"payments": [{"status": "REFUND_DUE", "cause": "LINES_CHANGED"}]}));
    shell.shows(&format!("order pay {order} pan-2"), 0, &["pan-2 REFUND_DUE (INSUFFICIENT_STOCK)"]).await;
    shell.shows(&format!("order commit {order}"), 1, &["insufficient_stock"]).await;
    shell.json(&format!("order commit {order} --if-short accept")).await;
    shell.json(&format!("order pay {order} pan-3")).await;
    shell
        .shows(
            &format!("order pay {order} pan-3 --merge --amount-minor 900 --currency EUR"),
            0,
            &["900 EUR ACCEPTED"],
        )
        .await;
    let refund = format!("order request-refund {order} --amount-minor 300 --currency EUR --paid");
    assert_fields(&shell.json(&refund).await, json!({"refunds": [{"status": "REFUNDED"}]}));
}
