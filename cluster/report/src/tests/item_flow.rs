//! An item's figures for a period agree with its balances and with the report of losses.

use std::collections::BTreeSet;
use std::convert::Infallible;

use holdfast_api::{ItemFigures, ItemMerge};
use holdfast_model::MODEL_VERSION;

use super::*;
use crate::books::{
    Averages, Block, Condensed, PeriodQuery, Poster, Posting, PostingSource, RowPeriod, StoreFlow, item_lines,
};

/// A store's postings. The ledger's first half is condensed.
struct Postings(Vec<Posting>, Seq);

impl PostingSource for Postings {
    type Error = Infallible;

    fn blocks(&self) -> Vec<Block> {
        Vec::from_iter(BTreeSet::from_iter(self.0.iter().map(|posting| Block::of(posting.at))))
    }

    fn condensed(&self, block: Block) -> Result<Option<Condensed>, Infallible> {
        let covered = self.0.iter().filter(|it| Block::of(it.at) == block && it.seq <= self.1);
        Ok(Condensed::of(None, covered.cloned().collect()))
    }

    fn postings(&self, block: Block, after: Seq, visit: impl FnMut(Posting)) -> Result<(), Infallible> {
        self.0.iter().filter(|it| Block::of(it.at) == block && it.seq > after).cloned().for_each(visit);
        Ok(())
    }
}

pub fn periods(shop: &Shop, store: &str, first: i64, last: i64) -> Vec<RowPeriod> {
    let times = Zone::UTC.times_of(Day::of(utc(24 * first))..=Day::of(utc(24 * last)));
    rows(shop, store, times.into(), &mut Averages::default())
}

pub fn rows(shop: &Shop, store: &str, query: PeriodQuery, averages: &mut Averages) -> Vec<RowPeriod> {
    let (mut poster, mut postings) = (Poster::default(), Vec::new());
    for movement in shop.ledger.iter().filter_map(Record::movement) {
        poster
            .add(movement, shop, |own, posting| postings.extend((own.as_str() == store).then_some(posting)));
    }
    let mut flow = StoreFlow::new(store.parse().unwrap(), query);
    assert!(!flow.load(&shop.inventory, 100, averages));
    let Ok(rows) = flow.read(&Postings(postings, Seq(shop.ledger.len() as u64 / 2)), averages);
    rows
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

#[test]
fn a_late_count_takes_effect_at_its_own_time() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.hour = 80;
    shop.send(&count("later", 75, 18));
    shop.send(&count("earlier", 30, 18));
    shop.send(&moved("sale", "SALE", 50, 1));
    let days = [1, 2, 3].map(|day| flow(&shop, day, day));
    assert_eq!(days.map(|it| [it.lost, it.found, it.closing]), [[2, 0, 18], [0, 0, 17], [0, 1, 18]]);
    assert_eq!([figures(&shop, 0).lost_units, figures(&shop, 0).counts], [2, 2]);
}

#[test]
fn a_row_has_its_opening_stock_from_the_first_thing_that_occurred_on_it() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.hour = 24 * 40;
    shop.send(&json!({"op": "createSku", "storeId": "S3", "itemId": "pen", "available": 264}));
    shop.send(
        &json!({"op": "count", "storeId": "S3", "itemId": "pen", "counted": 250, "occurredAt": at(30)}),
    );
    shop.send(&json!({"op": "sale", "storeId": "S3", "itemId": "pen", "qty": 1}));
    let days = [0, 1, 40].map(|day| periods(&shop, "S3", day, day)[0].figures);
    assert_eq!(
        days.map(|it| [it.opening, it.opening_stock, it.closing]),
        [[0, 0, 0], [0, 264, 250], [250, 0, 249]]
    );
}

#[test]
fn a_late_sale_of_a_renamed_item_belongs_to_the_id_of_its_time() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.hour = 24 * 20;
    let merge: ItemMerge = serde_json::from_value(json!({"into": "cup"})).unwrap();
    shop.apply(merge.into_command("mug".parse().unwrap()));
    shop.send(&moved("late", "SALE", 5, 3));
    let lines = |day| {
        let lines = item_lines(&"S1".parse().unwrap(), periods(&shop, "S1", day, day), utc(24 * day));
        Vec::from_iter(
            lines
                .iter()
                .map(|(_, it)| format!("{} {} {}", it.item_id, it.figures.corrected, it.figures.closing)),
        )
    };
    assert_eq!([lines(0), lines(20)], [vec!["mug 20 17", "cup 0 0"], vec!["cup 0 17"]]);
}
