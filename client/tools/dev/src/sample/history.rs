//! The sample's catalog and opening stock, and four weeks of deliveries, sales, waste and counts.

use std::collections::BTreeMap;

use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::api::StoreChange;
use serde_json::json;

use super::callers::event;
use super::chain::{ITEMS, Item, NEW_ITEMS, STORES, Store, all_stores, id};
use super::{DAY_MS, HOUR_MS, Load};

const WEEKS: i64 = 4;

/// A store's units on hand, by item number.
pub type Shelves = BTreeMap<u32, i64>;

pub async fn open_stores(load: &Load) -> CliResult {
    let mut commands = Vec::from_iter(ITEMS.iter().chain(&NEW_ITEMS).map(Item::catalog_command));
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for store in all_stores() {
        groups.entry(store.group).or_default().push(store.id);
        let mut record = StoreChange::new();
        record.name = Some(Some(id(store.name)));
        load.callers.admin().put_store(&id(store.id), &record).await?;
    }
    for store in &STORES {
        for item in &ITEMS {
            commands
                .push(json!({"op": "createSku", "storeId": store.id, "itemId": item.id(), "available": 0}));
            let count = json!({"op": "storeEvent", "storeId": store.id, "itemId": item.id(), "counted": item.target(store) / 2, "bookEntry": true, "reason": "Opening stock"});
            commands.push(event("COUNT", &format!("opening-{}", item.number), start_of(load, 0), count));
        }
    }
    commands.extend(
        groups.iter().map(|(group, stores)| json!({"op": "setGroup", "groupId": group, "storeIds": stores})),
    );
    load.apply(load.callers.admin(), commands).await
}

/// Midnight in UTC. The last week ends where today begins.
const fn start_of(load: &Load, week: i64) -> i64 {
    load.now_ms - load.now_ms % DAY_MS - (WEEKS - week) * 7 * DAY_MS
}

pub async fn trade_four_weeks(load: &Load, store: &Store) -> Result<Shelves, Failure> {
    let mut random = fastrand::Rng::with_seed(store.size);
    let mut shelves = Shelves::from_iter(ITEMS.iter().map(|item| (item.number, item.target(store) / 2)));
    let callers = &load.callers;
    for week in 0..WEEKS {
        let start = start_of(load, week);
        let (mut deliveries, mut sales, mut checks) = (Vec::new(), Vec::new(), Vec::new());
        for item in &ITEMS {
            let (shelf, name) = (shelves.entry(item.number).or_default(), |what: &str| {
                format!("{what}-{week}-{}", item.number)
            });
            // Some lines miss the last two deliveries, which gives the planner something to suggest.
            let is_missed =
                week >= WEEKS - 2 && (u64::from(item.number) + store.size / 10).is_multiple_of(11);
            let qty = item.target(store) - *shelf;
            if qty > 0 && !is_missed {
                let fields = json!({"itemId": item.id(), "qty": qty, "reference": format!("DN-{}", 4100 + week * 200 + store.size as i64)});
                deliveries.push(event("RECEIPT", &name("delivery"), start + 7 * HOUR_MS, fields));
                *shelf += qty;
            }
            let purchases = item.weekly_sales * store.size * random.u64(75..125) / 10_000;
            for number in 0..purchases.max(1) {
                let (qty, at) = (
                    item.portion(&mut random),
                    start + random.i64(0..7) * DAY_MS + random.i64(9 * HOUR_MS..19 * HOUR_MS),
                );
                if qty < *shelf {
                    let fields = json!({"itemId": item.id(), "qty": qty, "reference": format!("Receipt {}", at / 20_000 % 1_000_000)});
                    sales.push((at, event("SALE", &format!("{}-{number}", name("sale")), at, fields)));
                    *shelf -= qty;
                }
            }
            let at = start + random.i64(0..7) * DAY_MS + 20 * HOUR_MS;
            if *shelf > 1 && !item.is_weighed() && random.u8(..14) == 0 {
                let reason = if item.number > 3000 { "Out of date" } else { "Damaged" };
                checks.push(event(
                    "WASTE",
                    &name("waste"),
                    at,
                    json!({"itemId": item.id(), "qty": 1, "reason": reason}),
                ));
                *shelf -= 1;
            }
            if (i64::from(item.number) + week) % WEEKS == 0 {
                *shelf -= i64::from(*shelf > 1 && !item.is_weighed() && random.u8(..5) == 0);
                let fields = json!({"itemId": item.id(), "counted": *shelf, "reason": "shelf count"});
                checks.push(event("COUNT", &name("count"), start + 6 * DAY_MS + 21 * HOUR_MS, fields));
            }
        }
        sales.sort_by_key(|(at, _)| *at);
        callers.report(&callers.phone(store, store.shifts[0]), store, &deliveries).await?;
        callers
            .report(&callers.till(store), store, &Vec::from_iter(sales.into_iter().map(|(_, sale)| sale)))
            .await?;
        callers.report(&callers.phone(store, store.shifts[1]), store, &checks).await?;
    }
    Ok(shelves)
}
