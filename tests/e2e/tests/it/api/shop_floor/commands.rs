//! Backdated commands, blocked stock, reversals and retries, through the node's routes and the CLI.

use holdfast_kit::Cli;
use holdfast_kit::compat::current_bin;
use serde_json::json;
use tempfile::TempDir;

use super::{Shop, lines, text};

#[tokio::test]
async fn a_count_absorbs_every_command_that_occurred_before_it() {
    let mut shop = Shop::start(3, 20).await;
    let (order, block, delivery) =
        (shop.paid_order(2).await, shop.block(3).await, shop.expect_delivery(12).await);
    let cart = text(&shop.post("/holds", json!({"lines": lines("S1", 1)})).await["holdId"]);
    let at = shop.now().await;
    shop.count(21).await;

    let late = [
        (format!("/orders/{order}/fulfillments"), json!({"fulfillmentId": "f1"})),
        (format!("/orders/{order}/returns"), json!({"returnId": "r1", "lines": lines("S1", 1)})),
        (format!("/blocks/{block}/write-off"), json!({})),
        (format!("/transfers/{delivery}/receive"), json!({})),
        (format!("/holds/{cart}/confirm"), json!({})),
        ("/transfers".to_owned(), json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 4})),
        ("/inventory/S1/items/A/adjust".to_owned(), json!({"delta": -2, "reason": "broken"})),
    ];
    for (path, mut body) in late {
        body["occurredAt"] = at.clone();
        shop.post(&path, body).await;
        assert_eq!(shop.row("S1", ["onHand"]).await, [21], "{path}");
    }
    assert_eq!(shop.row("S1", ["available", "sold", "incoming"]).await, [21, 3, 0]);
    shop.cluster.equal_digests().await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn blocked_units_are_not_sold_and_stay_blocked_after_a_transfer() {
    let mut shop = Shop::start(1, 5).await;
    let (order, block) = (shop.paid_order(2).await, shop.block(100).await);
    let fulfil = format!("/orders/{order}/fulfillments");
    shop.node.post(&fulfil, json!({"fulfillmentId": "f1"})).await.expect_problem(409, "stock_blocked");
    shop.node.post(&format!("/blocks/{block}/write-off"), json!({})).await.expect_problem(409, "below_zero");
    shop.post(&fulfil, json!({"fulfillmentId": "f1", "force": true})).await;

    let shipment =
        json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 3, "fromBlockId": block});
    let transfer = text(&shop.post("/transfers", shipment).await["transferId"]);
    assert_eq!(shop.row("S2", ["incoming"]).await, [0]);
    let arrived = shop.post(&format!("/transfers/{transfer}/receive"), json!({})).await;
    assert_eq!(shop.row("S2", ["onHand", "blocked", "sellable"]).await, [8, 3, 5]);
    shop.post(&format!("/blocks/{}/write-off", text(&arrived["blockId"])), json!({})).await;
    assert_eq!(shop.row("S2", ["onHand", "blocked"]).await, [5, 0]);
    shop.cluster.audit().await;
}

#[tokio::test]
async fn a_reversal_reopens_its_order_or_delivery_once() {
    let mut shop = Shop::start(3, 5).await;
    let (order, delivery) = (shop.paid_order(2).await, shop.expect_delivery(12).await);
    let mistakes = [
        (format!("/orders/{order}/fulfillments"), json!({"fulfillmentId": "f1"})),
        (format!("/transfers/{delivery}/receive"), json!({})),
    ];
    for (path, body) in mistakes {
        shop.post(&path, body).await;
        let reverse = format!("/movements/{}/reverse", shop.last_record().await["seq"]);
        shop.post(&reverse, json!({"reason": "mistake"})).await;
        let again = shop.node.post(&reverse, json!({"reason": "mistake"})).await.expect(200);
        assert_eq!(again.header("idempotency-replayed"), "true");
        shop.node.post(&reverse, json!({"reason": "other"})).await.expect_problem(409, "already_reversed");
    }
    assert_eq!(
        shop.row("S1", ["onHand", "committed", "incoming", "sold", "received"]).await,
        [5, 2, 12, 0, 0]
    );
    assert_eq!(shop.get(&format!("/orders/{order}")).await["status"], "PAID");
    assert_eq!(shop.get(&format!("/transfers/{delivery}")).await["status"], "SHIPPED");

    shop.count(4).await;
    let reverse = format!("/movements/{}/reverse", shop.last_record().await["seq"]);
    shop.node.post(&reverse, json!({"reason": "miscounted"})).await.expect_problem(409, "not_reversible");
    shop.cluster.equal_digests().await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn an_atomic_batch_with_one_more_command_is_not_a_retry() {
    let shop = Shop::start(1, 5).await;
    let sale = json!({"op": "sale", "storeId": "S1", "itemId": "A", "qty": 1});
    let batch = |sales: usize| json!({"atomic": true, "commands": vec![sale.clone(); sales]});
    for _ in 0..2 {
        shop.node.post_with_key("/batch", "k", batch(2)).await.expect(200);
    }
    for sales in [3, 1] {
        shop.node
            .post_with_key("/batch", "k", batch(sales))
            .await
            .expect_problem(422, "idempotency_key_reused");
    }
    assert_eq!(shop.row("S1", ["onHand"]).await, [3]);
}

#[tokio::test]
async fn the_cli_backdates_and_reverses_a_fulfillment() {
    let (shop, dir) = (Shop::start(1, 5).await, TempDir::new().unwrap());
    let cli = Cli::new(&current_bin(), &shop.cluster, dir.path());
    let order = shop.paid_order(2).await;
    let at = text(&shop.now().await);
    shop.count(3).await;

    cli.text(&["order", "fulfil", &order, "--id", "f1", "--occurred-at", &at]).await;
    assert_eq!(shop.row("S1", ["onHand", "sold"]).await, [3, 2]);
    let seq = shop.get(&format!("/orders/{order}")).await["fulfillments"][0]["seq"].to_string();
    assert_eq!(cli.json(&["reverse", &seq, "--reason", "wrong order"]).await["sold"], 0);
    assert_eq!(shop.row("S1", ["onHand", "committed"]).await, [3, 2]);
    assert!(cli.text(&["order", "get", &order]).await.contains("fulfillment f1: reversed"));
    assert!(cli.text(&["movements"]).await.contains("reverses"));
}
