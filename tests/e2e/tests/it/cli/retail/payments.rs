//! The defaults of a checkout, a payment's outcomes and failed refunds, through the command line.

use holdfast_kit::eventually;
use holdfast_kit::scenario::requests::{assert_fields, create, row};
use serde_json::json;

use crate::cli::support::{Shell, text_of};

const USAGE: i32 = 2;
const REFUSED: i32 = 1;
const THIRTY_EUROS: &str = "--amount-minor 3000 --currency EUR";

async fn shop() -> Shell {
    let shell = Shell::start().await;
    create(&shell.node(), "S1", "MUG", 20).await;
    shell
}

async fn place(shell: &Shell, arguments: &str) -> String {
    text_of(&shell.json(&format!("order place {arguments}")).await, "orderId")
}

#[tokio::test]
async fn an_order_is_deferred_and_expires_unless_a_flag_says_otherwise() {
    let shell = shop().await;
    shell.shows("order place S1/MUG=1", 0, &["ms left", "deferred fulfillment"]).await;
    shell
        .shows("order place S1/MUG=1 --deferred --no-expiry", 0, &["no expiry", "deferred fulfillment"])
        .await;
    let sold = place(&shell, "S1/MUG=2 --immediate").await;
    shell.shows(&format!("order pay {sold} p1 --merge --reacquire"), 0, &["PAID"]).await;
    assert_eq!(row(&shell.node(), "S1", "MUG").await["onHand"], 18);

    shell.shows("reserve S1/MUG=1", 0, &["ms left"]).await;
    shell.shows("reserve S1/MUG=1 --no-expiry", 0, &["no expiry"]).await;
    shell.json("cluster config set defaultHoldTtlMs=0").await;
    shell.shows("reserve S1/MUG=1", 0, &["no expiry"]).await;
    for flags in ["--immediate --deferred", "--immediate --reroute-group north", "--ttl 1m --no-expiry"] {
        shell.shows(&format!("order place S1/MUG=1 {flags}"), USAGE, &["cannot be used with"]).await;
    }
}

#[tokio::test]
async fn a_second_checkout_of_a_cart_returns_the_same_order() {
    let shell = shop().await;
    let cart = format!("--from-hold {}", text_of(&shell.json("reserve S1/MUG=1").await, "holdId"));
    assert_eq!(place(&shell, &cart).await, place(&shell, &cart).await);
}

#[tokio::test]
async fn a_payment_or_a_commit_reacquires_an_expired_order_by_default() {
    let shell = shop().await;
    let (paid, committed) =
        (place(&shell, "S1/MUG=1 --ttl 1").await, place(&shell, "S1/MUG=1 --ttl 1").await);
    eventually("both orders expire", || async {
        (shell.listed("order list --status expired", "orderId").await.len() == 2).then_some(())
    })
    .await;
    shell.shows(&format!("order pay {paid} p1 --no-reacquire"), 0, &["p1 REFUND_DUE (ORDER_EXPIRED)"]).await;
    shell.shows(&format!("order commit {committed} --no-reacquire"), REFUSED, &["EXPIRED"]).await;
    shell.shows(&format!("order commit {committed}"), 0, &["COMMITTED"]).await;

    let late = place(&shell, "S1/MUG=1 --ttl 1").await;
    eventually("the order expires", || async {
        (shell.json(&format!("order get {late}")).await["status"] == "EXPIRED").then_some(())
    })
    .await;
    shell.shows(&format!("order pay {late} p2"), 0, &["PAID"]).await;
    shell.shows(&format!("order pay {late} p2 {THIRTY_EUROS}"), 0, &["p2 3000 EUR ACCEPTED"]).await;
}

#[tokio::test]
async fn a_payment_is_authorized_voided_and_revoked() {
    let shell = shop().await;
    let order = place(&shell, "S1/MUG=3").await;
    let pay = |arguments: &str| format!("order pay {order} {arguments}");
    assert_fields(&shell.json(&pay("p1 --pending")).await, json!({"status": "PLACED", "payments": []}));
    shell.shows(&pay("p1 --authorized --failed"), USAGE, &["cannot be used with"]).await;
    shell
        .shows(&pay(&format!("p1 --authorized {THIRTY_EUROS}")), 0, &["COMMITTED", "p1 3000 EUR AUTHORIZED"])
        .await;
    shell.shows(&pay("p2 --authorized"), 0, &["p2 REFUND_DUE (ALREADY_PAID) (not captured: void it)"]).await;
    shell.shows(&format!("order refund {order} p2"), 0, &["p2 REFUNDED"]).await;

    let cancel = format!("order cancel {order} S1/MUG=1 --refund-id r1 --amount-minor 1000 --currency EUR");
    shell.shows(&cancel, 0, &["r1 1000 EUR REFUND_DUE (not captured"]).await;
    shell.shows("order list", 0, &["1000 EUR (not captured)"]).await;
    shell.shows(&format!("order refund {order} --refund-id r1"), REFUSED, &["captured"]).await;

    shell.json(&format!("order fulfil {order} S1/MUG=1")).await;
    shell.shows(&pay("p1 --revoked"), 0, &["p1 REVOKED", "payment due", "withheld"]).await;
    shell.shows(&format!("order fulfil {order}"), REFUSED, &["revoked"]).await;
    assert!(!shell.shows(&format!("order commit {order}"), 0, &[]).await.contains("withheld"));
}

#[tokio::test]
async fn a_failed_refund_is_due_under_a_new_key_until_it_is_withdrawn() {
    let shell = shop().await;
    let order = place(&shell, "S1/MUG=3").await;
    shell.json(&format!("order pay {order} p1 {THIRTY_EUROS}")).await;
    let key_after = async |line: &str| {
        let refund = shell.json(line).await["refunds"][0].take();
        assert_eq!(refund["status"], "REFUND_DUE", "{line}");
        text_of(&refund, "idempotencyKey")
    };
    let first = key_after(&format!("order request-refund {order} --refund-id r1 {THIRTY_EUROS}")).await;
    let fail = format!("order refund {order} --refund-id r1 --failed");
    let second = key_after(&fail).await;
    assert_eq!(key_after(&fail).await, second);
    let third = key_after(&format!("{fail} --refund-key {second}")).await;
    assert!(first != second && second != third && third != first, "{first} {second} {third}");
    shell.shows(&format!("order dismiss-refund {order} --refund-id r1"), 0, &["r1 3000 EUR WITHDRAWN"]).await;
}

#[tokio::test]
async fn an_edit_after_a_cancellation_needs_the_version() {
    let shell = shop().await;
    let order = place(&shell, "S1/MUG=3").await;
    shell.json(&format!("order pay {order} p1")).await;
    let version = shell.json(&format!("order cancel {order} S1/MUG=1")).await["version"].take();
    let edit = format!("order edit {order} S1/MUG=4");
    shell.shows(&edit, REFUSED, &["version"]).await;
    shell.shows(&format!("{edit} --if-version {version}"), 0, &["added S1/MUG=2"]).await;
}
