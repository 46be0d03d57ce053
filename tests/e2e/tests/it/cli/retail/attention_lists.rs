//! The lists of what needs an operator's attention: oversold rows and overdue deliveries.

use crate::cli::support::{Shell, text_of};

#[tokio::test]
async fn oversold_rows_are_listed_for_all_stores() {
    let shell = Shell::start().await;
    for (row, sold) in [("S1/A", 2), ("S1/B", 1), ("S2/C", 3)] {
        shell.json(&format!("sku create {row} 1")).await;
        shell.json(&format!("sku sale {row} {sold}")).await;
    }
    assert_eq!(shell.listed("sku list --oversold", "itemId").await, ["A", "C"]);
    assert_eq!(shell.listed("sku list --oversold --store S2", "itemId").await, ["C"]);
}

#[tokio::test]
async fn only_open_deliveries_past_their_date_are_overdue() {
    let shell = Shell::start().await;
    let mut last = String::new();
    for (item, year) in [("LATE", 2020), ("FUTURE", 2999), ("ARRIVED", 2020)] {
        shell.json(&format!("sku create S1/{item} 0")).await;
        let delivery =
            shell.json(&format!("transfer expect S1/{item} 5 --expected-at {year}-01-01T00:00:00Z")).await;
        last = text_of(&delivery, "transferId");
    }
    shell.json(&format!("transfer receive {last}")).await;
    shell.json("transfer expect S1/FUTURE 5 --supplier Undated").await;
    assert_eq!(shell.listed("transfer list --overdue", "itemId").await, ["LATE"]);
}
