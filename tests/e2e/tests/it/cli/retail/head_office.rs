//! Stores' states, stop-sales, requested transfers and losses at cost, through the `holdfast` command.

use serde_json::{Value, json};

use crate::cli::support::{Shell, run_guide, text_of};

async fn run_all(shell: &Shell, lines: &[&str]) {
    for line in lines {
        shell.json(line).await;
    }
}

async fn balances(shell: &Shell, store: &str) -> Value {
    let rows = shell.json(&format!("sku list --store {store}")).await;
    rows.as_array()
        .unwrap()
        .iter()
        .map(|row| json!([row["itemId"], row["onHand"], row["available"]]))
        .collect()
}

#[tokio::test]
async fn the_guide_to_stores_and_recalls_works_and_a_mistyped_id_is_refused() {
    let shell = Shell::start().await;
    let shown = run_guide(&shell, "stores-and-recalls.md").await;
    for part in [
        "Hull OPEN Hull Marina Luton OPEN Luton Airport",
        "kettle Hull 0 10 10 store-paused",
        "701 COMMITTED kettle=2 AWAITING_REROUTE",
        "702 COMMITTED kettle=1 NOT_REROUTABLE",
        "2 open orders: 1 to be moved by the order service, 1 to stay",
        "sale-stopped store-closed",
        "701 COMMITTED Hull kettle 2 shipped: 1 order line",
        "702 FULFILLED Derby kettle 1",
    ] {
        assert!(shown.contains(part), "{part:?} is not in {shown}");
    }
    assert_eq!(shell.listed("store list --state closed", "storeId").await, ["Hull"]);
    shell.shows("store status Hull", 0, &["Hull CLOSED Hull Marina"]).await;
    shell.shows("reserve Hull/kettle=1", 1, &["cause: STORE_CLOSED"]).await;
    shell.shows("store close derby", 1, &["did you mean \"Derby\"?"]).await;
    shell.shows("store pause Hull --from 2999-01-01T00:00:00Z", 1, &["is closed"]).await;
    shell.shows("sku create hull/kettle 1", 1, &["cause: UNKNOWN_STORE"]).await;
    shell.shows("catalog stop-sale ketle --reason recall", 1, &["unknown_item"]).await;
    let recall = shell.json("catalog stop-sale kettle --reason again").await;
    assert_eq!((&recall["stopSale"]["reason"], &recall["openOrders"]), (&json!("again"), &json!([])));
    assert_eq!(recall["shippedOrders"][0]["storeId"], "Derby");

    let request = text_of(&shell.json("transfer request Hull/kettle Luton 10").await, "transferId");
    shell.shows("store remove Luton --yes", 1, &[&format!("request {request}")]).await;
    shell.shows(&format!("transfer receive {request}"), 1, &["cause: NOT_SHIPPED"]).await;
    run_all(
        &shell,
        &[&format!("transfer cancel {request}"), "store remove Luton --yes", "store delete-record Hull"],
    )
    .await;
    let stores =
        json!([{"storeId": "Derby", "tradingState": "OPEN"}, {"storeId": "Hull", "tradingState": "OPEN"}]);
    assert_eq!(shell.json("store list").await, stores);
}

#[tokio::test]
async fn the_guide_to_transfers_works_and_a_document_is_booked_whole_or_not_at_all() {
    let shell = Shell::start().await;
    run_guide(&shell, "transfers.md").await;
    assert_eq!(balances(&shell, "Depot").await, json!([["bowl", 4, 4], ["plate", 22, 22]]));
    assert_eq!(balances(&shell, "Ely").await, json!([["bowl", 6, 6], ["plate", 8, 8]]));
    assert_eq!(shell.json("report").await["losses"], json!([]));
    shell.shows("sku adjust Depot/bowl 1 --to-supplier --reason x", 2, &["must be negative"]).await;

    for line in [
        "ely.csv --as requests --from Depot --to Ely --reference TR-7",
        "returns.csv --as supplier-returns --reference RMA-13",
    ] {
        assert_eq!(shell.json(&format!("transfer import {line}")).await["applied"], 0, "{line}");
    }
    let seq = shell.json("movements Depot/plate").await[0]["seq"].take();
    shell.json(&format!("reverse {seq} --reason early")).await;
    let dated = "--reference RMA-13 --occurred-at 2025-12-31T12:00:00Z";
    let returned = shell.json(&format!("transfer import returns.csv --as supplier-returns {dated}")).await;
    assert_eq!(returned["applied"], 1, "a reversed return is booked again");
    assert_eq!(shell.json("movements Depot/plate").await[0]["occurredAt"], "2025-12-31T12:00:00.000Z");
    shell.shows(&format!("transfer import ely.csv --as deliveries {dated}"), 2, &["move no goods"]).await;

    shell.json("transfer request Depot/bowl Ely 2 --reference TR-8").await;
    let import = "transfer import ely.csv --as requests --from Depot --to Ely --reference TR-8";
    assert_eq!(shell.json(import).await["applied"], 1, "the bowls are already requested");
    let as_shipped = format!("{} --dry-run", import.replace("requests", "shipments"));
    shell.shows(&as_shipped, 1, &["is requested and has not left"]).await;
    shell.shows("transfer document ship TR-8 plate=30", 1, &["batch_aborted", "insufficient_stock"]).await;
    shell.shows("transfer document ship TR-8 cup=1", 2, &["cup has no open line"]).await;
    assert_eq!(shell.listed("transfer document show TR-8", "status").await, ["REQUESTED"; 2]);
    shell.json("transfer request Ely/bowl Depot 1 --reference TR-8").await;
    shell.shows("transfer document ship TR-8", 2, &["Depot, Ely; choose one with --from"]).await;
    assert_eq!(shell.json("transfer document cancel TR-8").await, json!([]));
    shell
        .shows(&format!("{import} --dry-run"), 1, &["line 3: this line of the document has been cancelled"])
        .await;
    assert_eq!(balances(&shell, "Depot").await, json!([["bowl", 4, 4], ["plate", 22, 22]]));

    shell.json("catalog merge plate --into dish").await;
    for line in [
        "ely.csv --as requests --from Depot --to Ely --reference TR-7",
        "returns.csv --as supplier-returns --reference RMA-13",
    ] {
        assert_eq!(
            shell.json(&format!("transfer import {line}")).await["applied"],
            0,
            "after a rename: {line}"
        );
    }

    let lost =
        shell.json("transfer ship Depot/bowl Ely 1 --occurred-at 2025-12-30T12:00:00Z").await["transferId"]
            .take();
    let lost = lost.as_str().expect("an id");
    shell.json(&format!("transfer close {lost} --reason lost --occurred-at 2025-12-31T12:00:00Z")).await;
    assert_eq!(shell.json("movements Ely/bowl").await[0]["occurredAt"], "2025-12-31T12:00:00.000Z");
}

#[tokio::test]
async fn losses_and_variances_are_shown_by_unit_and_ranked_by_value() {
    let shell = Shell::start().await;
    run_all(
        &shell,
        &[
            "catalog put potato --unit kg --decimals 3 --category Veg --supplier Farm --cost 1,20 --currency EUR",
            "catalog put tv --category Electrical --attribute size=55 --cost 400 --currency EUR",
            "catalog put tv --name Television",
            "sku create S1/mug 10",
            "sku create S1/potato 5000",
            "sku create S1/tv 5",
            "sku adjust S1/potato -1500 --reason waste",
            "sku adjust S1/mug -3 --reason waste",
        ],
    )
    .await;
    shell.shows("catalog get tv", 0, &["tv Television Electrical size=55 400.00 EUR"]).await;
    shell.shows("catalog put tv --cost 1.999 --currency EUR", 2, &["not an amount of EUR"]).await;
    for (filter, item) in
        [("--category veg", "potato"), ("--supplier Farm", "potato"), ("--attribute size=55", "tv")]
    {
        assert_eq!(shell.listed(&format!("catalog list {filter}"), "itemId").await, [item]);
    }
    assert_eq!(shell.listed("catalog categories", "name").await, ["Electrical", "Veg"]);
    let shown =
        shell.shows("report", 0, &["waste 3 + 1.500 kg 1.80 EUR", "mug 3 no cost", "leave out 1 item"]).await;
    assert!(!shown.contains("1503"), "{shown}");

    let id = text_of(&shell.json("stocktake open S1").await, "stocktakeId");
    for tally in ["mug 2", "potato 3200", "tv 3"] {
        shell.json(&format!("stocktake tally {id} {tally}")).await;
    }
    let lines = shell.json(&format!("stocktake show {id} --filter variance")).await["lines"].take();
    assert_eq!([0, 1, 2].map(|line| text_of(&lines[line], "itemId")), ["tv", "potato", "mug"]);
    let preview = format!("stocktake post {id} --uncounted keep --dry-run");
    shell.shows(&preview, 0, &["-2 5 -800.00 EUR", "Television potato 3.200 kg 3.500 kg -0.300 kg"]).await;
    let veg = text_of(&shell.json("stocktake open S1 --category Veg").await, "stocktakeId");
    shell.shows(&format!("stocktake show {veg}"), 0, &["category Veg"]).await;
    shell
        .shows(&format!("stocktake post {veg} --uncounted zero --dry-run"), 0, &["1 row", "erases 3.500 kg"])
        .await;

    shell.json("sku sale S1/tv 6").await;
    shell.shows("report --store S1 stock-value", 2, &["after its name"]).await;
    shell
        .shows(
            "report stock-value --file value.csv",
            0,
            &["S1 (all) -395.80 EUR 6 + 3.500 kg 3 1 1 -400.00 EUR"],
        )
        .await;
    shell
        .shows(
            "report items --store S1 --category Veg --file items.csv",
            0,
            &["potato kg 0.000 0.000 0.000 1.500 5.000 3.500"],
        )
        .await;
    let read = |name: &str| std::fs::read_to_string(shell.dir.path().join(name)).unwrap();
    assert!(
        read("value.csv")
            .contains("\nS1,Electrical,-400.00,EUR,1,0,1,'-1,,,-400.00\nS1,Veg,4.20,EUR,1,0,0,3.500 kg,,,\n"),
        "{}",
        read("value.csv")
    );
    assert!(
        read("items.csv").ends_with(",5.000,3.500,0.000,4.20,1.80,EUR,5.000,0.000\n"),
        "{}",
        read("items.csv")
    );
}
