//! An item's figures for a period agree with its balances and with the report of losses.

use holdfast_api::ItemFigures;
use holdfast_model::MODEL_VERSION;

use super::*;

pub fn periods(shop: &Shop, store: &str, first: i64, last: i64) -> Vec<ItemPeriod> {
    let times = Zone::UTC.times_of(Day::of(utc(24 * first))..=Day::of(utc(24 * last)));
    let mut flow = StoreFlow::new(store.parse().unwrap(), times);
    assert_eq!(flow.load(&shop.inventory, 0, 100, None), None);
    for movement in shop.ledger.iter().rev().filter_map(Record::movement) {
        if flow.needs(movement.at_utc) {
            flow.add(movement, shop);
        }
    }
    flow.finish(shop).map(|(_, item)| item).collect()
}

fn flow(shop: &Shop, first: i64, last: i64) -> ItemFigures {
    let it = periods(shop, "S1", first, last)[0].figures;
    let (arrived, left) =
        (it.received + it.returned + it.transferred_in + it.found, it.transferred_out + it.sold + it.lost);
    assert_eq!(it.opening + arrived - left - it.to_supplier + it.corrected, it.closing, "{it:?}");
    it
}

fn moved(id: &str, kind: &str, hour: i64, qty: u64) -> serde_json::Value {
    event(id, kind, hour, json!({"itemId": "mug", "qty": qty}))
}

#[test]
fn each_change_falls_on_the_day_on_which_it_occurred() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.hour = 30;
    shop.send(&moved("delivery", "RECEIPT", 25, 10));
    shop.send(&moved("mistake", "SALE", 26, 5));
    shop.send(&moved("waste", "WASTE", 27, 2));
    shop.send(&event("back", "WASTE", 28, json!({"itemId": "mug", "qty": 3, "toSupplier": true})));
    shop.hour = 54;
    shop.send(&count("count", 50, 15));
    // Both arrive after the count, which has seen the shelf as it was.
    shop.send(&void("void", "mistake"));
    shop.send(&moved("late", "SALE", 29, 4));

    let second = flow(&shop, 1, 1);
    assert_eq!(
        [second.opening, second.received, second.sold, second.lost, second.to_supplier, second.closing],
        [20, 10, 4, 2, 3, 21]
    );
    let third = flow(&shop, 2, 2);
    assert_eq!([third.opening, third.lost, third.corrected, third.closing], [21, 6, 0, 15]);
    assert_eq!(flow(&shop, 0, 2).lost, figures(&shop, 0).lost_units);
}

#[test]
fn a_request_moves_nothing_until_it_is_shipped() {
    let mut shop = Shop::new(MODEL_VERSION);
    let id = "T-01981c50-0000-7000-8000-000000000001";
    shop.send(&json!({"op": "transfer", "transferId": id, "itemId": "mug", "fromStoreId": "S1", "toStoreId": "S2", "qty": 6, "requested": true}));
    assert_eq!(flow(&shop, 0, 0).closing, 20);
    shop.hour = 24;
    shop.send(&json!({"op": "shipTransfer", "transferId": id, "qty": 4}));
    let shipped = flow(&shop, 1, 1);
    assert_eq!([shipped.opening, shipped.transferred_out, shipped.closing], [20, 4, 16]);
}
