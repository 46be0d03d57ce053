//! Pre-orders, deposits, commits, picks and edits through the `holdfast` command and the Rust SDK.

use holdfast_kit::Cluster;
use holdfast_sdk::api::{
    BatchCommand, CommitOrder, LineReservation, NewOrder, Order, OrderPicks, TransferChange,
};
use holdfast_sdk::model::{OrderId, Outcome, Quantity};
use holdfast_sdk::{Client, Options};
use serde_json::{from_value, json};

use crate::cli::support::{Shell, text_of};

const DUE: &str = "2099-01-02T09:00:00.000Z";
const LATER: &str = "2099-02-02T09:00:00.000Z";

#[tokio::test]
async fn a_pre_order_waits_for_a_delivery_that_is_late_and_too_large() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 0").await;
    let delivery = shell.json(&format!("transfer expect S1/A 10 --expected-at {DUE}")).await;
    let delivery = text_of(&delivery, "transferId");
    assert_eq!(shell.json(&format!("availability S1/A --accept-until {DUE}")).await["items"][0]["total"], 10);
    shell.shows("order place S1/A=4 --deferred", 1, &["insufficient_stock"]).await;
    let order = shell.json(&format!("order place S1/A=4 --deferred --accept-until {DUE}")).await;
    let order = text_of(&order, "orderId");
    shell
        .shows(&format!("order commit {order}"), 0, &["COMMITTED", "committed at", &format!("4 {DUE}")])
        .await;
    shell.shows("sku get S1/A", 0, &["preordered"]).await;
    assert_eq!(shell.json("order list --status ready-to-pick").await, json!([]));

    shell.shows(&format!("transfer change {delivery} --expected-at {LATER}"), 0, &[LATER]).await;
    shell
        .shows("order list --status committed", 0, &["backordered expected at", &format!("4 {LATER}")])
        .await;
    let undated = shell.json(&format!("transfer change {delivery} --no-expected-at")).await;
    assert!(undated["expectedAt"].is_null(), "{undated}");
    shell.shows(&format!("transfer receive {delivery} 12"), 1, &[]).await;
    shell
        .shows(&format!("transfer receive {delivery} 12 --allow-excess"), 0, &["excess", "10 12 0 0 0 2"])
        .await;
    assert_eq!(shell.listed("order list --status ready-to-pick", "orderId").await, [order]);
}

#[tokio::test]
async fn an_order_is_paid_in_parts_edited_picked_and_charged_back() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 5").await;
    shell.json("sku create S1/B 0").await;
    shell.shows("order place S1/A=1 --metadata k=1 --metadata k=2", 2, &["\"k\" twice"]).await;
    shell.shows("order place S1/A=1 --metadata k=\u{1b}[2J", 2, &["control characters"]).await;
    let order = shell.json("order place S1/A=2 --deferred --owner auth0|123 --metadata slot=a=b").await;
    let order = text_of(&order, "orderId");
    let run = async |line: &str, code, parts: &[&str]| {
        shell.shows(&line.replace("ORDER", &order), code, parts).await
    };
    let deposit = ["PLACED", "partial payment gift 500 GBP ACCEPTED", "metadata slot=a=b"];
    run("order pay ORDER gift --partial --amount-minor 500 --currency gbp", 0, &deposit).await;
    run("order pay ORDER card --amount-minor 1500 --currency gbp", 0, &["PAID", "paid at"]).await;

    let edit = "order edit ORDER S1/A=1 S1/B=1 --id e1 --amount-minor 150 --currency GBP";
    run(edit, 1, &["insufficient_stock"]).await;
    run("order edit ORDER //north/B=1 --force", 2, &["//north/B names a group"]).await;
    for _ in 0..2 {
        let parts =
            ["edit e1: added S1/B=1, removed S1/A=1, refund R-", "150 GBP REFUND_DUE, of payment card"];
        assert_eq!(run(&format!("{edit} --force"), 0, &parts).await.matches("REFUND_DUE").count(), 1);
    }
    shell.json("sku receive S1/B 1").await;

    assert!(!run("order pick ORDER S1/A=1", 0, &["picked"]).await.contains("ready in"));
    run("order pick ORDER", 0, &["ready in S1 since"]).await;
    for (filter, count) in [
        ("--status ready", 1),
        ("--ready-for 1ms", 1),
        ("--ready-for 3d", 0),
        ("--older-than 1ms", 1),
        ("--older-than 1000y", 0),
        ("--owner auth0|123", 1),
        ("--owner auth0|124", 0),
    ] {
        assert_eq!(shell.listed(&format!("order list {filter}"), "orderId").await.len(), count, "{filter}");
    }
    let watch = "watch --after 0 --store S1 --kind ORDER_EDITED,ORDER_READY --count 2";
    shell.shows(watch, 0, &["e1: S1/A=1 S1/B=1", "ORDER_READY"]).await;
    assert!(!run("order pick ORDER S1/A=0", 0, &[]).await.contains("ready in"));
    let cancelled =
        run("order cancel ORDER --no-refund", 0, &["CANCELLED", "without a refund: S1/A=1 S1/B=1"]).await;
    assert_eq!(cancelled.matches("REFUND_DUE").count(), 1, "only the edit's refund is due");
}

#[tokio::test]
async fn a_cart_is_forced_and_emptied_and_the_low_flag_follows_the_signal_basis() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 1").await;
    let cart = text_of(&shell.json("reserve S1/A=3 --force").await, "holdId");
    shell.shows("sku get S1/A", 0, &["oversold"]).await;
    shell.shows(&format!("hold lines {cart} --empty"), 0, &["HELD"]).await;
    assert_eq!(shell.json("sku get S1/A").await["reserved"], 0);

    shell.shows("sku policy S1/A --backorder-limit 50 --low-stock-at 2", 0, &[]).await;
    assert_eq!(shell.shows("sku get S1/A", 0, &[]).await.matches(" low ").count(), 1, "only in the header");
    shell.shows("sku policy S1/A --signal-basis shelf", 0, &["low 2 SHELF"]).await;
    assert_eq!(shell.listed("sku list --store S1 --low-stock", "itemId").await, ["A"]);
}

#[tokio::test]
async fn coalesced_writes_and_binary_batches_carry_an_orders_progress() {
    let cluster = Cluster::start(1).await;
    let client = Client::new(cluster.endpoints(), Options::default()).unwrap();
    let (store, item) = ("S1".parse().unwrap(), "A".parse().unwrap());
    let row = json!({"storeId": "S1", "itemId": "A", "available": 1});
    client.create_sku(&from_value(row).unwrap()).await.unwrap();
    let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": 5, "expectedAt": LATER});
    let delivery = client.ship(from_value(delivery).unwrap()).await.unwrap().transfer_id.parse().unwrap();
    let change = TransferChange::expected_at(Some(DUE.to_owned()));
    assert_eq!(client.change_transfer(delivery, &change).await.unwrap().expected_at.as_deref(), Some(DUE));

    let body: NewOrder = from_value(json!({
        "lines": [{"storeId": "S1", "itemId": "A", "qty": 3}], "fulfillment": "DEFERRED", "acceptUntil": DUE,
        "metadata": {"slot": "7"},
    }))
    .unwrap();
    let order: OrderId = client.check_out(body).await.unwrap().order_id.parse().unwrap();
    let picks: OrderPicks =
        from_value(json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]})).unwrap();
    let commands = [CommitOrder::new().into_command(order), picks.into_command(order).unwrap()];
    let commands = commands.map(|command| BatchCommand { command, idempotency_key: None });
    let reply = client.batch_atomic(commands.to_vec()).await.unwrap().remove(1).result;
    let Ok(Outcome::Order(view)) = &reply else { panic!("expected an order, got {reply:?}") };
    let found = Order::from(view);
    assert_eq!((found.lines[0].picked, found.lines[0].backordered), (Some(1), Some(2)));
    assert_eq!(found, client.get_order(order).await.unwrap());

    let mut reservation = LineReservation::new(Quantity::new(3).unwrap());
    client.reserve_line(&store, &item, reservation.clone()).await.unwrap_err();
    reservation.accept_until = Some(DUE.to_owned());
    client.reserve_line(&store, &item, reservation).await.unwrap();
    assert_eq!(client.row(&store, &item).await.unwrap().preordered, Some(5));
}

#[tokio::test]
async fn reporters_are_shown_and_held_refunds_are_released_or_dismissed() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 20").await;
    let order = text_of(&shell.json("order place S1/A=5 --deferred --reference WEB-1").await, "orderId");
    shell.json(&format!("order pay {order} gift --partial --amount-minor 500 --currency EUR")).await;
    shell.json(&format!("order pay {order} card --amount-minor 4500 --currency EUR")).await;
    shell.json("sku sale S1/A 2 --order-reference WEB-1 --reporter till").await;
    for (command, arguments, shown) in [
        ("fulfil", "S1/A=2 --reporter staff", "STAFF=2 TILL=2"),
        ("cancel", "S1/A=1 --refund-id r1", "refund r1 HELD (AMOUNT_NEEDED)"),
        ("release-refund", "--refund-id r1 --amount-minor 900 --currency EUR", "900 EUR REFUND_DUE"),
        ("chargeback", "card", "900 EUR WITHDRAWN"),
        ("reverse-chargeback", "card", "900 EUR REFUND_DUE"),
        ("cancel", "S1/A=1 --refund-id r2", "refund r2 HELD"),
    ] {
        shell.shows(&format!("order {command} {order} {arguments}"), 0, &[shown]).await;
    }
    shell.shows("order list --status refund-held", 0, &[&order, "unpriced (AMOUNT_NEEDED)"]).await;
    shell.json(&format!("order dismiss-refund {order} --refund-id r2")).await;
    assert_eq!(shell.json("order list --status refund-held").await, json!([]));

    let delivery = shell.json("transfer expect S1/A 24 --supplier Acme --reference DN-1").await;
    let receive = format!("transfer receive {} 10 --reporter staff", text_of(&delivery, "transferId"));
    shell.json("sku receive S1/A 10 --reference DN-1 --reporter till").await;
    shell.shows(&format!("{receive} --if-version {}", delivery["version"]), 1, &["version_conflict"]).await;
    shell.shows(&receive, 0, &["STAFF=10 TILL=10"]).await;
    assert_eq!(shell.json("sku get S1/A").await["onHand"], 28);
}
