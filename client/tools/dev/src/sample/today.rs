//! The sample's open work, and the problems that wait for head office.

use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::api::{CounterReport, NewStocktake, NewTally};
use serde_json::{Value, json};

use super::callers::{event, time};
use super::chain::{
    ALMAZARA, BATH, BRISTOL, ITEMS, Item, LEEDS, MADRID, MEADOW, RIDGEWAY, SILENT_STORE, STORES,
    TRADED_ITEMS, YORK, barcode, id,
};
use super::history::Shelves;
use super::web_shop::WebShop;
use super::{DAY_MS, HOUR_MS, Load};

const CASSEROLE: &Item = &ITEMS[TRADED_ITEMS];
const PAELLA_PAN: &Item = &ITEMS[TRADED_ITEMS + 1];
const BOWL: &Item = &ITEMS[TRADED_ITEMS + 2];
const CARAFE: &Item = &ITEMS[TRADED_ITEMS + 3];
const OIL: &Item = &ITEMS[TRADED_ITEMS + 4];
const HONEY: &Item = &ITEMS[TRADED_ITEMS + 5];

/// `shelves` has an entry for each of [`STORES`].
pub async fn add(load: &Load, shelves: &[Shelves]) -> CliResult {
    add_orders(load, shelves).await?;
    add_deliveries(load).await?;
    add_stocktakes(load, shelves).await?;
    add_till_problems(load, shelves).await
}

async fn add_orders(load: &Load, shelves: &[Shelves]) -> CliResult {
    let order = |number: usize| load.id("O", number);
    let paid = |number: usize, store: usize, items: &[&Item]| {
        WebShop::paid_order(&order(number), &format!("WEB-{}", 1001 + number), &STORES[store], items)
    };
    let mut commands = Vec::from_iter(
        [
            paid(0, YORK, &[CASSEROLE]),
            paid(1, LEEDS, &[BOWL, OIL]),
            paid(2, BRISTOL, &[CARAFE]),
            paid(3, MADRID, &[PAELLA_PAN, OIL]),
        ]
        .concat(),
    );
    commands.push(json!({
        "op": "cancelOrder", "orderId": order(2), "refundId": "WEB-1003-R1", "amountMinor": CARAFE.price_minor, "currency": "GBP",
        "reason": "The customer changed their mind",
    }));
    for number in 4..24 {
        let store = number % (MADRID + 1);
        let stocked = ITEMS[..TRADED_ITEMS]
            .iter()
            .filter(|item| !item.is_weighed() && shelves[store][&item.number] > 4);
        let [place, mut pay] =
            paid(number, store, &Vec::from_iter(stocked.cycle().skip(number).take(1 + number % 3)));
        // These buyers' cards are charged when they collect.
        if (20..22).contains(&number) {
            pay["outcome"] = "AUTHORIZED".into();
        }
        commands.extend([place, pay]);
        match number {
            ..16 => commands
                .push(json!({"op": "fulfilOrder", "orderId": order(number), "fulfillmentId": "collected"})),
            16..19 => commands.push(json!({"op": "pickOrder", "orderId": order(number)})),
            23 => commands
                .push(json!({"op": "cancelOrder", "orderId": order(number), "refundId": "WEB-1024-R1"})),
            _ => {}
        }
    }
    load.apply(&load.shop.client, commands).await
}

async fn add_deliveries(load: &Load) -> CliResult {
    let deliveries = [
        (LEEDS, "PO-2041", RIDGEWAY.name, 2, &[&ITEMS[0], &ITEMS[1], &ITEMS[4]][..]),
        (BATH, "PO-2037", MEADOW.name, -3, &[&ITEMS[13], HONEY]),
        (MADRID, "PO-2044", ALMAZARA.name, 4, &[OIL, &ITEMS[16]]),
    ];
    let mut commands = Vec::new();
    for (store, reference, supplier, days, items) in deliveries {
        commands.extend(items.iter().map(|item| {
            json!({
                "op": "transfer", "itemId": item.id(), "toStoreId": STORES[store].id, "qty": 12, "supplier": supplier,
                "reference": reference, "expectedAt": time(load.now_ms + days * DAY_MS), "cost": item.invoice_cost(),
            })
        }));
    }
    commands.push(json!({
        "op": "transfer", "itemId": BOWL.id(), "fromStoreId": STORES[LEEDS].id, "toStoreId": STORES[YORK].id, "qty": 2,
        "reference": "TR-118", "expectedAt": time(load.now_ms + DAY_MS),
    }));
    for (number, command) in commands.iter_mut().enumerate() {
        command["transferId"] = load.id("T", number).into();
    }
    commands.extend([
        json!({"op": "block", "holdId": load.id("H", 100), "reason": "Damaged", "lines": [{"storeId": STORES[LEEDS].id, "itemId": OIL.id(), "qty": 2}]}),
        // A second id for the olive oil, to be merged.
        json!({"op": "putCatalogItem", "itemId": "OIL-500", "name": "Olive oil extra virgin 500ml"}),
        json!({"op": "createSku", "storeId": STORES[BRISTOL].id, "itemId": "OIL-500", "available": 6}),
    ]);
    load.apply(load.callers.admin(), commands).await
}

async fn add_stocktakes(load: &Load, shelves: &[Shelves]) -> CliResult {
    for (at, reference, items) in [
        (BATH, "Cookware aisle", [CASSEROLE, PAELLA_PAN, BOWL]),
        (MADRID, "Pasillo 2", [CARAFE, HONEY, BOWL]),
    ] {
        let (store, stocktake) = (&STORES[at], id(&load.id("ST", at)));
        let phone = load.callers.phone(store, store.shifts[0]);
        let mut body = NewStocktake::new(id(store.id));
        (body.stocktake_id, body.reference) = (Some(stocktake), Some(id(reference)));
        body.item_ids = Some(items.iter().map(|item| id(&item.id())).collect());
        phone.open_stocktake(body).await?;
        let tallies = items.iter().zip([0, -2, 1]).map(|(item, variance)| {
            json!({"tallyId": item.id(), "itemId": item.id(), "qty": (shelves[at][&item.number] + variance).max(0), "place": "SALES_FLOOR"})
        });
        let tallies: Vec<NewTally> =
            serde_json::from_value(tallies.collect()).expect("the tallies are valid");
        phone.add_tallies(stocktake, tallies).await?;
        let counter = json!({"counterId": "phone", "name": store.shifts[0], "status": "SUBMITTED"});
        let counter: CounterReport = serde_json::from_value(counter).expect("the report is valid");
        phone.report_counter(stocktake, counter).await?;
    }
    Ok(())
}

async fn add_till_problems(load: &Load, shelves: &[Shelves]) -> CliResult {
    let callers = &load.callers;
    for (at, store) in STORES.iter().enumerate() {
        let sale = |name: &str, number: usize, fields: Value| {
            event("SALE", &format!("{name}-{number}"), load.now_ms - 60_000 * number as i64, fields)
        };
        let (mut events, is_silent) = (Vec::new(), store.id == SILENT_STORE);
        // Nobody has told the catalog about carrier bags, or about the honey's new label.
        if !is_silent {
            events.extend(
                (0..2 + at).map(|number| sale("bag", number, json!({"itemId": "CARRIER-BAG", "qty": 1}))),
            );
        }
        if [BRISTOL, LEEDS].contains(&at) {
            events.push(sale("label", 0, json!({"code": barcode(3109), "qty": 1})));
        }
        // York's till sells every casserole, including the one that an order waits for.
        if at == YORK {
            events.push(sale("casseroles", 0, json!({"itemId": CASSEROLE.id(), "qty": shelves[at][&CASSEROLE.number], "reference": "Trade sale"})));
        }
        if !events.is_empty() {
            callers.report(&callers.till(store), store, &events).await?;
        }
        let (age_ms, backlog) = if is_silent { (5 * HOUR_MS, 14) } else { (0, 0) };
        let heartbeat = json!({"op": "heartbeat", "storeId": store.id, "completeThrough": time(load.now_ms - age_ms), "backlog": backlog});
        load.apply(&callers.till(store), vec![heartbeat]).await?;
    }
    // Bristol hands over the order that was cancelled, so its refund is held.
    let (store, lines) =
        (&STORES[BRISTOL], json!({"orderId": load.id("O", 2), "lines": [{"itemId": CARAFE.id(), "qty": 1}]}));
    callers
        .report(
            &callers.phone(store, store.shifts[0]),
            store,
            &[event("FULFILLMENT", "hand-over", load.now_ms, lines)],
        )
        .await
}
