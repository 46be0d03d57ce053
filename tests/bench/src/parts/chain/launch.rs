//! A product launch, with the three cases in which thousands of orders meet on few rows.

use std::time::Duration;

use futures_util::future::join_all;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, sleep_until};

use super::data::{DELIVERY_DATE, item_id, line, new_order_id, payment, store_id, store_ids};
use super::site::{Site, apply};
use super::traffic::web::Shop;
use super::workload::{LAUNCH_BUYER_INTERVAL, LAUNCH_BUYERS_PER_UNIT, LAUNCH_STORES};
use crate::failure::{During, Result, fail};
use crate::http::eventually;

const GROUP: &str = "launch";
/// The orders that the cases need are placed in batches of this size.
const BATCH_ORDERS: usize = 100;
/// The order service looks for orders to reroute every two seconds.
const REROUTE_INTERVAL: Duration = Duration::from_secs(2);

pub async fn run(site: &Site) -> Result<()> {
    let (world, size) = (&site.world, &site.world.size);
    let stores = size.stores.min(LAUNCH_STORES);
    apply(&site.client, [json!({"op": "setGroup", "groupId": GROUP, "storeIds": store_ids(0..stores)})])
        .await?;
    let head_office = async {
        // The units go first, at the buyers' pace.
        sleep(LAUNCH_BUYER_INTERVAL * stores as u32).await;
        world.count("rerouting", reroute(site, size.items + 1, stores - 1).await);
        world.count("pre-orders", pay_preorders(site, size.items + 2).await);
    };
    let (sold_out, ()) = tokio::join!(sell_out(site, size.items, stores), head_office);
    world.count("selling out", sold_out);
    Ok(())
}

/// Sets a shelf, and returns the command that reports it.
pub fn count(site: &Site, store: usize, item: usize, units: i32) -> Value {
    site.world.shelves.set(store, item, units);
    json!({"op": "count", "storeId": store_id(store), "itemId": item_id(item), "counted": units})
}

async fn sell_out(site: &Site, item: usize, stores: usize) -> Result<()> {
    apply(&site.client, (0..stores).map(|store| count(site, store, item, 1))).await?;
    // Planning may have given the rows a buffer.
    apply(&site.client, (0..stores).map(|store| no_buffer(store, item))).await?;
    let (shop, began) = (Shop::new(&site.cluster, &site.world)?, Instant::now());
    // Buyers keep coming for a whole phase, so that the other shoppers' p99 has as many samples as in `steady`.
    let in_phase = site.world.size.phase.div_duration_f64(LAUNCH_BUYER_INTERVAL) as usize;
    let buyers = (0..in_phase.max(stores * LAUNCH_BUYERS_PER_UNIT)).map(async |buyer| {
        let due = began + LAUNCH_BUYER_INTERVAL * buyer as u32;
        sleep_until(due).await;
        shop.buy("launch checkout", GROUP, &[item], due).await
    });
    let sold = join_all(buyers).await.into_iter().filter(|&has_bought| has_bought).count();
    if sold == stores { Ok(()) } else { fail(format!("{sold} of {stores} units were sold")) }
}

fn no_buffer(store: usize, item: usize) -> Value {
    json!({"op": "policy", "storeId": store_id(store), "itemId": item_id(item), "plannedSafetyStock": 0})
}

/// Places `orders` copies of an order for one unit of `item`, and returns their ids, oldest first.
async fn place(site: &Site, item: usize, orders: usize, mut order: Value) -> Result<Vec<String>> {
    let ids = Vec::from_iter((0..orders).map(|_| new_order_id()));
    // Most pre-orders stay unpaid, and must still be reserved when the run is checked.
    (order["op"], order["expires"]) = (json!("placeOrder"), json!(false));
    for batch in ids.chunks(BATCH_ORDERS) {
        let commands = batch.iter().map(|id| {
            order["orderId"] = json!(id);
            order.clone()
        });
        apply(&site.client, commands).await?;
        site.world.shelves.reserve(item, batch.len() as i32);
    }
    Ok(ids)
}

/// The first store has all orders, and is counted one short. No store can help at first, and then `helper` finds a unit.
async fn reroute(site: &Site, item: usize, helper: usize) -> Result<()> {
    let (client, size) = (&site.client, &site.world.size);
    let units = size.launch_orders as i32;
    apply(client, [count(site, 0, item, units), no_buffer(0, item), no_buffer(helper, item)]).await?;
    let order =
        json!({"rerouteGroupId": GROUP, "lines": [{"groupId": GROUP, "itemId": item_id(item), "qty": 1}]});
    for batch in place(site, item, size.launch_orders, order).await?.chunks(BATCH_ORDERS) {
        apply(client, batch.iter().map(|id| payment(id))).await?;
    }
    apply(client, [count(site, 0, item, units - 1)]).await?;
    sleep(size.phase.min(2 * REROUTE_INTERVAL)).await;
    apply(client, [count(site, helper, item, 1)]).await?;
    let (began, row) = (Instant::now(), format!("/inventory/{}/items/{}", store_id(helper), item_id(item)));
    let is_moved =
        async || (site.cluster.get(0, &row).await?["reserved"] == 1).then_some(()).during("its unit");
    eventually("a rerouted order", is_moved).await?;
    site.world.time("reroute", began);
    Ok(())
}

/// The second store takes pre-orders, and the oldest quarter of them is paid in one batch.
async fn pay_preorders(site: &Site, item: usize) -> Result<()> {
    let paid = site.world.size.launch_orders;
    let delivery = json!({"op": "transfer", "toStoreId": store_id(1), "itemId": item_id(item), "qty": 4 * paid,
                          "expectedAt": DELIVERY_DATE});
    apply(&site.client, [delivery, no_buffer(1, item)]).await?;
    let ids =
        place(site, item, 4 * paid, json!({"acceptUntil": DELIVERY_DATE, "lines": [line(1, item)]})).await?;
    let batch = json!({"commands": Vec::from_iter(ids[..paid].iter().map(|id| payment(id)))});
    let began = Instant::now();
    let outcomes = site.client.batch_json(&batch).await.during("the payments")?.outcomes;
    site.world.time("batch of payments", began);
    let unpaid = outcomes.iter().find(|outcome| outcome.body["status"] != "PAID");
    unpaid.map_or(Ok(()), |outcome| fail(outcome.body.to_string()))
}
