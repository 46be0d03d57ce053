//! The sample's dated goods: lots that expire this week, one that has expired, and one to recall.
//!
//! They use lines without a history, which trading leaves alone.

use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::api::time::date;
use serde_json::json;

use super::callers::event;
use super::chain::{BATH, BRISTOL, BUTTER, CREAM, Item, LEEDS, MADRID, PESTO, STORES, YORK};
use super::web_shop::WebShop;
use super::{DAY_MS, HOUR_MS, Load};

/// The number of this module's order follows those of head office's.
const ORDER_NUMBER: usize = 30;

struct Delivery {
    item: &'static Item,
    lot: &'static str,
    days_ago: i64,
    /// The days from today in UTC to the lot's date. It is never near 0, so that the chain's time zone does not matter.
    days_left: i64,
    /// The units for each store.
    units: &'static [(usize, u64)],
}

const DELIVERIES: [Delivery; 6] = [
    Delivery { item: &CREAM, lot: "C101", days_ago: 12, days_left: -2, units: &[(BATH, 4)] },
    Delivery {
        item: &CREAM,
        lot: "C108",
        days_ago: 6,
        days_left: 3,
        units: &[(BATH, 8), (BRISTOL, 6), (YORK, 6)],
    },
    Delivery { item: &BUTTER, lot: "B52", days_ago: 14, days_left: 5, units: &[(BATH, 6), (LEEDS, 10)] },
    Delivery { item: &BUTTER, lot: "B60", days_ago: 5, days_left: 40, units: &[(BATH, 12), (LEEDS, 12)] },
    Delivery {
        item: &PESTO,
        lot: "P114",
        days_ago: 16,
        days_left: 90,
        units: &[(BATH, 6), (LEEDS, 12), (MADRID, 12)],
    },
    Delivery { item: &PESTO, lot: "P120", days_ago: 4, days_left: 150, units: &[(LEEDS, 12), (YORK, 12)] },
];

/// The tills do not know the lot, so these sales make a lot's likely units differ from the most that can be left.
const SALES: [(usize, &Item, u64); 3] = [(LEEDS, &BUTTER, 3), (LEEDS, &PESTO, 4), (YORK, &CREAM, 2)];

pub async fn add(load: &Load) -> CliResult {
    let (callers, today) = (&load.callers, load.now_ms / DAY_MS);
    for Delivery { item, lot, days_ago, days_left, units } in DELIVERIES {
        for &(at, qty) in units {
            let (store, at_ms) = (&STORES[at], (today - days_ago) * DAY_MS + 7 * HOUR_MS);
            let fields = json!({
                "itemId": item.id(), "qty": qty, "lot": lot, "expiresOn": date(today + days_left), "reference": format!("DN-{}", 5100 - days_ago),
            });
            let receipt = event("RECEIPT", &format!("lot-{lot}"), at_ms, fields);
            callers.report(&callers.phone(store, store.shifts[0]), store, &[receipt]).await?;
        }
    }
    for (at, item, qty) in SALES {
        let (store, at_ms) = (&STORES[at], (today - 2) * DAY_MS + 12 * HOUR_MS);
        let fields = json!({"itemId": item.id(), "qty": qty, "reference": format!("Receipt {}", 70_000 + item.number)});
        let sale = event("SALE", &format!("dated-{}", item.number), at_ms, fields);
        callers.report(&callers.till(store), store, &[sale]).await?;
    }
    // A recall of the pesto has this buyer to reach.
    let (order, reference) = (load.id("O", ORDER_NUMBER), format!("WEB-{}", 1001 + ORDER_NUMBER));
    let mut commands = WebShop::paid_order(&order, &reference, &STORES[BATH], &[&PESTO]).to_vec();
    commands.push(json!({"op": "fulfilOrder", "orderId": order, "fulfillmentId": "collected"}));
    load.apply(&load.shop.client, commands).await
}
