//! The sample's recall, its stores that do not trade, its requested transfers, and its losses in several units.
//!
//! They use the lines without a history, which trading leaves alone.

use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::api::{NewStocktake, NewStopSale, NewTally, StocktakeStatus, StoreChange, Uncounted};
use holdfast_sdk::model::TradingState;
use serde_json::json;

use super::callers::{event, time};
use super::chain::{
    BATH, BRISTOL, CLOSED_STORE, DELI, FROTHER, HAM, ITEMS, KETTLE, LEEDS, MADRID, MIXER, OLIVES,
    PAUSED_STORE, STORES, TOASTER, TRADED_ITEMS, VINEGAR, YORK, all_stores, id,
};
use super::history::Shelves;
use super::web_shop::WebShop;
use super::{DAY_MS, Load};

/// The numbers of this module's records follow those of today's other work.
const FIRST_NUMBER: usize = 24;
const PAUSE_DAYS: i64 = 14;
const OLIVES_GRAMS: i64 = 8000;
const VINEGAR_MILLILITRES: i64 = 10_000;
const HAMS: i64 = 4;

/// `shelves` has an entry for each of [`STORES`].
pub async fn add(load: &Load, shelves: &[Shelves]) -> CliResult {
    add_rows(load).await?;
    add_orders(load).await?;
    add_requests(load).await?;
    add_losses(load).await?;
    count_the_deli(load, &shelves[LEEDS]).await?;
    let admin = load.callers.admin();
    admin
        .stop_sale(&id(&KETTLE.id()), &NewStopSale::new(id("Recall RC-17: the handle can come loose")))
        .await?;
    let (mut pause, mut closure) = (StoreChange::new(), StoreChange::new());
    pause.trading_state = Some(TradingState::Paused);
    pause.paused_until = Some(Some(time(load.now_ms + PAUSE_DAYS * DAY_MS)));
    closure.trading_state = Some(TradingState::Closed);
    admin.put_store(&id(PAUSED_STORE.id), &pause).await?;
    admin.put_store(&id(CLOSED_STORE.id), &closure).await?;
    Ok(())
}

async fn add_rows(load: &Load) -> CliResult {
    let mut rows = Vec::new();
    for store in all_stores() {
        let toasters = if store.id == STORES[YORK].id { 2 } else { 8 };
        rows.extend([(store, &KETTLE, 5), (store, &MIXER, 3), (store, &TOASTER, toasters)]);
    }
    for store in [&STORES[LEEDS], &STORES[MADRID], &PAUSED_STORE] {
        rows.extend([
            (store, &OLIVES, OLIVES_GRAMS),
            (store, &VINEGAR, VINEGAR_MILLILITRES),
            (store, &HAM, HAMS),
        ]);
    }
    let awaiting_frothers = [&STORES[YORK], &STORES[MADRID]];
    rows.extend(awaiting_frothers.map(|store| (store, &FROTHER, 0)));
    let creations = rows.into_iter().map(
        |(store, item, qty)| json!({"op": "createSku", "storeId": store.id, "itemId": item.id(), "available": qty}),
    );
    let levels = awaiting_frothers
        .map(|store| json!({"op": "policy", "storeId": store.id, "itemId": FROTHER.id(), "lowStockAt": 3}));
    load.apply(load.callers.admin(), creations.chain(levels).collect()).await
}

/// Five orders of the kettle that is about to be recalled, and one that waits in the store that is about to close.
async fn add_orders(load: &Load) -> CliResult {
    let orders = [
        (&STORES[BATH], &KETTLE, true),
        (&STORES[BRISTOL], &KETTLE, true),
        (&STORES[YORK], &KETTLE, true),
        (&STORES[LEEDS], &KETTLE, false),
        (&STORES[MADRID], &KETTLE, false),
        (&CLOSED_STORE, &MIXER, false),
    ];
    let mut commands = Vec::new();
    for (number, (store, item, is_collected)) in (FIRST_NUMBER..).zip(orders) {
        let order = load.id("O", number);
        commands.extend(WebShop::paid_order(&order, &format!("WEB-{}", 1001 + number), store, &[item]));
        if is_collected {
            commands.push(json!({"op": "fulfilOrder", "orderId": order, "fulfillmentId": "collected"}));
        }
    }
    load.apply(&load.shop.client, commands).await
}

async fn add_requests(load: &Load) -> CliResult {
    let bristol = &STORES[BRISTOL];
    let lines = [
        ("TR-120", bristol, YORK, &TOASTER, 6),
        ("TR-119", &STORES[LEEDS], BATH, &MIXER, 1),
        ("TR-119", &STORES[LEEDS], BATH, &TOASTER, 3),
        ("TR-121", &CLOSED_STORE, BRISTOL, &MIXER, 2),
        ("TR-121", &CLOSED_STORE, BRISTOL, &TOASTER, 8),
    ];
    let requests = (FIRST_NUMBER..).zip(lines).map(|(number, (reference, from, to, item, qty))| {
        json!({
            "op": "transfer", "requested": true, "transferId": load.id("T", number), "itemId": item.id(), "qty": qty,
            "fromStoreId": from.id, "toStoreId": STORES[to].id, "reference": reference,
        })
    });
    load.apply(load.callers.admin(), requests.collect()).await?;
    let short = json!({"op": "shipTransfer", "transferId": load.id("T", FIRST_NUMBER), "qty": 4});
    load.apply(&load.callers.phone(bristol, bristol.shifts[0]), vec![short]).await
}

async fn add_losses(load: &Load) -> CliResult {
    for (at, item, mut fields) in [
        (MADRID, &OLIVES, json!({"qty": 1500, "reason": "Out of date"})),
        (MADRID, &VINEGAR, json!({"qty": 750, "reason": "Damaged"})),
        (MADRID, &HAM, json!({"qty": 1, "reason": "Out of date"})),
        (YORK, &TOASTER, json!({"qty": 1, "reason": "Faulty", "toSupplier": true, "reference": "RMA-52"})),
    ] {
        fields["itemId"] = item.id().into();
        let (store, waste) =
            (&STORES[at], event("WASTE", &format!("waste-{}", item.number), load.now_ms, fields));
        load.callers.report(&load.callers.phone(store, store.shifts[0]), store, &[waste]).await?;
    }
    Ok(())
}

/// The ham ranks above the olives, although it is 1 against 300.
async fn count_the_deli(load: &Load, shelves: &Shelves) -> CliResult {
    let (store, stocktake) = (&STORES[LEEDS], id(&load.id("ST", FIRST_NUMBER)));
    let phone = load.callers.phone(store, store.shifts[0]);
    let mut body = NewStocktake::new(id(store.id));
    (body.stocktake_id, body.category, body.reference) =
        (Some(stocktake), Some(id(DELI)), Some(id("Deli counter")));
    if phone.open_stocktake(body).await?.status == StocktakeStatus::Open {
        let cheese = &ITEMS[TRADED_ITEMS - 1];
        let found = [
            (cheese, shelves[&cheese.number]),
            (&OLIVES, OLIVES_GRAMS - 300),
            (&VINEGAR, VINEGAR_MILLILITRES),
            (&HAM, HAMS - 1),
        ];
        let tallies = found.into_iter().map(|(item, qty)| {
            let mut tally = NewTally::new(id(&item.id()), qty.unsigned_abs());
            tally.item_id = Some(id(&item.id()));
            tally
        });
        phone.add_tallies(stocktake, tallies.collect()).await?;
        load.callers.admin().post_stocktake(stocktake, Uncounted::Keep).await?;
    }
    load.callers.admin().await_stocktake(stocktake).await?;
    Ok(())
}
