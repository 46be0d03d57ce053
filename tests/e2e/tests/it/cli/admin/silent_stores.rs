//! Silent stores and duplicate agents in the `holdfast` command. The tests post heartbeats to a node, without an agent.

use holdfast_kit::scenario::requests::{report, silence};
use serde_json::json;

use crate::cli::support::{Shell, text_of};

#[tokio::test]
async fn store_status_shows_silences_and_agents_until_the_store_is_unmonitored() {
    let shell = Shell::start().await;
    let node = shell.node();
    shell.shows("store status", 0, &["no store sends heartbeats"]).await;
    silence(&node, "Köln/1").await;
    silence(&node, "S2").await;
    report(&node, "S2", &["till-a", "till-b", "till-a"]).await;

    assert_eq!(shell.listed("store status", "storeId").await, ["Köln/1", "S2"]);
    assert_eq!(shell.listed("store status --silent", "storeId").await, ["Köln/1"]);
    let since = text_of(&shell.json("store status Köln/1").await, "silentSince");
    let parts = ["Köln/1 silent 42 2020-01-01", &since, "S2 live 0", "duplicate agents", "1 of 2 silent"];
    shell.shows("store status", 0, &parts).await;
    let from = text_of(&shell.json("store status S2").await["silences"][0], "from");
    let parts = ["agent till-a, last heartbeat at", "agent till-b,", &format!("was silent from {from} to")];
    shell.shows("store status S2", 0, &parts).await;
    shell.shows("store status S2 --silent", 2, &["cannot be used with"]).await;

    shell.shows("store unmonitor Köln", 0, &["Köln was not monitored"]).await;
    shell.shows("--idempotency-key refit store unmonitor Köln/1", 0, &["no longer monitored"]).await;
    shell.shows("store status Köln/1", 0, &["is not monitored"]).await;
    assert_eq!(shell.json("store unmonitor S2").await["monitored"], false);
    assert_eq!(shell.json("store status").await, json!([]));
}

#[tokio::test]
async fn removing_a_store_stops_monitoring_it() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 5").await;
    for store in ["S1", "without-rows", "other"] {
        silence(&shell.node(), store).await;
    }
    shell.shows("store remove S1 --dry-run", 0, &["no longer monitored"]).await;
    assert_eq!(shell.json("store status S1").await["monitored"], true);
    for store in ["S1", "without-rows"] {
        assert_eq!(shell.json(&format!("store remove {store} --yes")).await["unmonitored"], true);
    }
    assert_eq!(shell.listed("store status", "storeId").await, ["other"]);
}

#[tokio::test]
async fn live_only_takes_nothing_from_a_silent_store() {
    let shell = Shell::start().await;
    for line in ["sku create S1/A 50", "sku create S2/A 9", "group set G S1 S2"] {
        shell.json(line).await;
    }
    assert!(!shell.shows("availability A --group G", 0, &[]).await.contains("silent"));
    silence(&shell.node(), "S1").await;
    shell.shows("availability A --group G", 0, &["A S1 50 50 59 silent A S2 9 9 at sequence"]).await;
    shell.shows("availability S1/A S2/A --live-only", 0, &["A S1 0 50 9 silent"]).await;

    let hold = text_of(&shell.json("reserve S2/A=1 --live-only").await, "holdId");
    let order = text_of(&shell.json("order place S2/A=1 --deferred --live-only").await, "orderId");
    let paid = text_of(&shell.json("order place S2/A=1 --deferred").await, "orderId");
    shell.json(&format!("order pay {paid} p1")).await;
    for command in [
        "reserve",
        "order place",
        &format!("hold lines {hold}"),
        &format!("order lines {order}"),
        &format!("order edit {paid}"),
    ] {
        shell.shows(&format!("{command} S1/A=1 --live-only"), 1, &["store_silent", "S1"]).await;
        shell.json(&format!("{command} S1/A=1")).await;
    }
    for line in [format!("hold lines {hold} --empty"), format!("order place --from-hold {hold}")] {
        shell.shows(&format!("{line} --live-only"), 2, &["cannot be used with"]).await;
    }
}

#[tokio::test]
async fn top_counts_silent_stores_and_names_the_first_few() {
    let shell = Shell::start().await;
    let node = shell.node();
    assert!(!shell.shows("top", 0, &[]).await.contains("silent"));
    for number in 1..=7 {
        silence(&node, &format!("S{number}")).await;
    }
    report(&node, "LIVE", &["a"]).await;
    report(&node, "TWICE", &["a", "b", "a"]).await;
    let parts = ["7 of 9 silent", "S1 silent since", "backlog 42", "and 3 more", "duplicate agents: TWICE"];
    let shown = shell.shows("top", 0, &parts).await;
    assert!(!shown.contains("S5") && !shown.contains("LIVE"), "{shown}");
    let sample = &shell.json("top").await["heartbeats"];
    assert_eq!((&sample["monitored"], &sample["duplicateAgents"]), (&json!(9), &json!(["TWICE"])));
    assert_eq!(sample["silent"][6]["storeId"], "S7");
}

#[tokio::test]
async fn an_order_shows_which_payment_was_charged_back() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 5").await;
    let order = text_of(&shell.json("order place S1/A=1 --deferred").await, "orderId");
    shell.json(&format!("order pay {order} gift --partial")).await;
    shell.json(&format!("order pay {order} card")).await;
    let shown = shell.shows(&format!("order cancel {order} --charged-back card"), 0, &[]).await;
    let payments = Vec::from_iter(shown.split(", ").filter(|part| part.contains("(charged back)")));
    assert!(matches!(payments[..], [payment] if payment.starts_with("payment card")), "{shown}");
}
