//! A chain's past trade. Its facts are back-dated, but its orders and ledger records have the time at which they were loaded.

use std::time::Duration;

use chrono::{SecondsFormat, TimeDelta, Utc};
use holdfast_sdk::Client;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::failure::{During, Result};
use crate::http::within;
use crate::parts::chain::data::{item_id, line, new_order_id, payment, store_id};
use crate::parts::chain::site::{Site, apply};
use crate::parts::chain::workload::Size;
use crate::process::until_idle;

/// The rows of a store that trade in a week. The first item is always one of them.
const ROWS_A_WEEK: usize = 25;
const SALES_A_ROW: i64 = 5;
/// One in this many items comes in lots.
const LOT_ONE_IN: usize = 5;
const INDEXING_TIMEOUT: Duration = Duration::from_secs(900);

pub async fn trade(client: &Client, size: &Size, weeks: i64) -> Result<()> {
    client.set_time_zone("Europe/Madrid").await.during("the time zone")?;
    let rows = (1..=weeks).rev().flat_map(|ago| (0..size.stores).map(move |store| (ago, store)));
    let commands = rows.flat_map(|(ago, store)| {
        let items = (0..ROWS_A_WEEK).map(|turn| if turn == 0 { 0 } else { fastrand::usize(..size.items) });
        items.flat_map(move |item| week(store, item, ago))
    });
    apply(client, commands).await
}

/// A row receives a delivery, and sells it through its tills and one order.
fn week(store: usize, item: usize, weeks_ago: i64) -> impl Iterator<Item = Value> {
    let at = move |day: i64| {
        (Utc::now() - TimeDelta::days(7 * weeks_ago - day)).to_rfc3339_opts(SecondsFormat::Secs, true)
    };
    let (transfer, order) = (format!("T-{}", Uuid::now_v7()), new_order_id());
    let delivery = json!({"op": "transfer", "transferId": transfer, "itemId": item_id(item), "toStoreId": store_id(store),
        "qty": SALES_A_ROW + 1, "supplier": "Northern Wholesale", "reference": format!("PO-{store}-W{weeks_ago}")});
    let mut receipt = json!({"op": "receiveTransfer", "transferId": transfer, "occurredAt": at(0),
        "cost": {"amountMinor": 100 + weeks_ago, "currency": "EUR"}});
    if item.is_multiple_of(LOT_ONE_IN) {
        (receipt["lot"], receipt["expiresOn"]) = (json!(format!("W{weeks_ago}")), json!(at(730)[..10]));
    }
    let place = json!({"op": "placeOrder", "orderId": order, "fulfillment": "IMMEDIATE", "lines": [line(store, item)],
        "owner": format!("customer-{}", fastrand::u32(..)), "reference": format!("WEB-{}", &order[26..])});
    let sales = (1..=SALES_A_ROW).map(move |day| {
        json!({"op": "sale", "storeId": store_id(store), "itemId": item_id(item), "qty": 1, "occurredAt": at(day)})
    });
    [delivery, receipt, place, payment(&order)].into_iter().chain(sales)
}

/// Waits until the nodes have caught up on the ledger, as they would have in the course of those weeks.
pub async fn until_indexed(site: &Site) -> Result<()> {
    let Site { cluster, .. } = site;
    for node in cluster.members() {
        for path in
            ["/report?storeId={}", "/report/period?storeId={}", "/stores/{}/count-list", "/stores/{}/lots"]
        {
            let path = path.replace("{}", &store_id(0));
            let is_complete =
                async || (cluster.get(node, &path).await?["complete"] != false).then_some(()).during(&path);
            within(INDEXING_TIMEOUT, "a node's indexes", is_complete).await?;
        }
    }
    cluster.await_snapshots().await?;
    until_idle(&Vec::from_iter(cluster.processes().into_iter().map(|(_, pid)| pid))).await;
    Ok(())
}
