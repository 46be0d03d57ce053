//! The lots' figures, the leader's blocks, and their independence of the order of arrival, of restarts and of trims.

use holdfast_api::{Date, StoreLot};
use holdfast_model::{Action, Command, ItemId, MODEL_VERSION, Merge, MergeBalances};
use serde_json::Value;

use super::*;
use crate::books::Poster;
use crate::lots::{ItemRules, Listing, LotBook, ROW_KEYS, stays};

const STORES: [&str; 3] = ["S1", "S2", "S3"];

/// The date that is `days` after the shop's first.
fn date(days: i32) -> String {
    Date(Day::of(utc(0)).0 as i32 + days).to_string()
}

/// A node whose ledger begins with the record `first`.
struct Node<'a>(&'a Shop, Seq);

impl Lookup for Node<'_> {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.0.ledger.get(seq.0.checked_sub(1)? as usize).filter(|_| seq >= self.1)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        0
    }
}

fn read(book: &mut LotBook, node: &Node<'_>, from: usize) {
    let mut poster = Poster::default();
    for movement in node.0.ledger[from..].iter().filter_map(Record::movement) {
        book.add(movement, &poster.changes(movement, node), node);
    }
}

/// Three stores without any milk, and their leader's book.
struct Chain {
    shop: Shop,
    book: LotBook,
    read: usize,
    events: usize,
}

impl Chain {
    fn new() -> Self {
        let mut shop = Shop::new(MODEL_VERSION);
        for store in STORES {
            shop.apply(Command::CreateSku {
                store: store.parse().unwrap(),
                item: "milk".parse().unwrap(),
                opening: 0,
            });
        }
        shop.hour = 1;
        Self { shop, book: LotBook::default(), read: 0, events: 0 }
    }

    /// Sends a batch command about milk in S1, unless it says otherwise.
    fn send(&mut self, op: &str, mut body: Value) {
        body["op"] = op.into();
        if matches!(op, "receive" | "sale" | "count" | "adjust") {
            body["storeId"] = body.get("storeId").cloned().unwrap_or("S1".into());
            body["itemId"] = body.get("itemId").cloned().unwrap_or("milk".into());
        }
        self.events += 1;
        let command = serde_json::from_str::<holdfast_api::BatchCommand>(&body.to_string()).unwrap().command;
        self.shop
            .apply_with_key(command, Some(holdfast_model::Key { id: self.events as u128, fingerprint: 0 }));
    }

    fn receive(&mut self, lot: &str, days: i32, qty: u64) {
        self.send("receive", json!({"qty": qty, "lot": lot, "expiresOn": date(days)}));
    }

    fn recall(&mut self, lot: &str, is_recalled: bool) {
        let reason = is_recalled.then(|| "listeria".parse().unwrap());
        self.shop.apply(
            Action::SetLotStopSale { item: "milk".parse().unwrap(), code: lot.parse().unwrap(), reason }
                .into(),
        );
    }

    fn catch_up(&mut self) {
        read(&mut self.book, &Node(&self.shop, Seq(1)), self.read);
        self.read = self.shop.ledger.len();
    }

    fn rules(&self, item: &ItemId) -> ItemRules {
        ItemRules::read(&self.shop.inventory, item, Day::of(utc(self.shop.hour)).0)
    }

    fn listed(&self, book: &LotBook, store: &str) -> Vec<StoreLot> {
        let rows = book.rows_of_store(&store.parse().unwrap(), None, utc(self.shop.hour));
        let listing = |row: crate::lots::RowLots| {
            let rules = self.rules(&row.item);
            Listing::new(row, rules).lots(None, None)
        };
        let lots = Vec::from_iter(rows.into_iter().flat_map(listing));
        for (lot, day) in lots.iter().filter_map(|lot| Some((lot, lot.expires_on?))) {
            assert!(book.items_expiring_by(&lot.store_id, day.0).contains(&lot.item_id), "{lot:?}");
        }
        lots
    }

    /// Each lot as its code with its likely and its largest quantity.
    fn lots(&mut self, store: &str) -> String {
        self.catch_up();
        let lots = self.listed(&self.book, store).into_iter();
        let shown = lots.map(|it| {
            format!(
                "{} {}/{}",
                it.lot.map_or("?".to_owned(), |lot| lot.to_string()),
                it.likely_qty,
                it.max_qty
            )
        });
        shown.collect::<Vec<_>>().join(", ")
    }

    /// Does the leader's work, and returns the sellable units of each store.
    fn review(&mut self) -> [i64; 3] {
        for _ in 0..5 {
            self.catch_up();
            self.book.review_again(false);
            let today = Day::of(utc(self.shop.hour)).0;
            let rules = |item: &ItemId| ItemRules::read(&self.shop.inventory, item, today);
            let (requests, is_done) = self.book.review(rules, utc(self.shop.hour), usize::MAX);
            if requests.is_empty() && is_done {
                let item = self.shop.inventory.final_id(&"milk".parse().unwrap()).clone();
                return STORES
                    .map(|store| self.shop.inventory.row(&store.parse().unwrap(), &item).unwrap().available);
            }
            requests.into_iter().for_each(|request| self.shop.apply_with_key(request.command, request.key));
        }
        panic!("the review does not end");
    }

    fn last_block(&self) -> String {
        let blocked =
            self.shop.ledger.iter().filter_map(Record::movement).rfind(|it| it.kind == MovementKind::Blocked);
        holdfast_api::Movement::from(blocked.unwrap()).hold_id.unwrap()
    }
}

fn milk(qty: u64) -> Value {
    json!([{"storeId": "S1", "itemId": "milk", "qty": qty}])
}

#[test]
fn sales_without_a_lot_take_the_earliest_expiry_and_leave_every_lot_possible() {
    let mut chain = Chain::new();
    chain.receive("B", 20, 10);
    chain.receive("A", 10, 10);
    chain.send("sale", json!({"qty": 12}));
    assert_eq!(chain.lots("S1"), "A 0/8, B 8/8");
    chain.send("sale", json!({"qty": 3, "lot": "a"}));
    chain.receive("C", 30, 10);
    assert_eq!(chain.lots("S1"), "A 0/5, B 5/5, C 10/10");
    chain.send(
        "count",
        json!({"counted": 14, "lots": [{"expiresOn": date(10), "qty": 2}, {"lot": "C", "qty": 11}]}),
    );
    assert_eq!(chain.lots("S1"), "A 2/2, B 0/1, C 11/11");
    chain.send("sale", json!({"qty": 14}));
    chain.receive("D", 40, 5);
    assert_eq!(chain.lots("S1"), "D 5/5");
    chain.send("receive", json!({"qty": 1, "kind": "RETURN"}));
    assert_eq!(chain.lots("S1"), "A 0/1, B 0/1, C 0/1, D 5/5");
}

#[test]
fn a_label_names_its_lot_and_a_void_withdraws_it() {
    let mut chain = Chain::new();
    chain.send("putCatalogItem", json!({"itemId": "milk", "codes": [{"code": "19506000134359", "qty": 6}]}));
    chain.shop.send(&event(
        "in",
        "RECEIPT",
        0,
        json!({"code": "(01)19506000134359(17)991231(10)L7", "qty": 2}),
    ));
    assert_eq!(chain.lots("S1"), "L7 12/12");
    chain.send("receive", json!({"qty": 20}));
    for (id, voided, lots) in [("v1", "in", ""), ("v2", "v1", "L7 12/12")] {
        chain.shop.send(&void(id, voided));
        assert_eq!(chain.lots("S1"), lots);
    }
}

#[test]
fn paired_reports_name_a_delivery_once_in_any_order() {
    const DELIVERY: &str = "T-01981c50-0000-7000-8000-000000000001";
    let report = |id: &str, hour, reporter: &str, lot: Option<&str>| {
        event(
            id,
            "RECEIPT",
            hour,
            json!({"itemId": "milk", "qty": 10, "reference": "PO-1", "reporter": reporter, "lot": lot}),
        )
    };
    for (erp_lot, is_reversed) in [(None, false), (None, true), (Some("A"), false), (Some("A"), true)] {
        let mut chain = Chain::new();
        chain.send("receive", json!({"qty": 30}));
        chain.send("transfer", json!({"transferId": DELIVERY, "itemId": "milk", "toStoreId": "S1", "qty": 10, "supplier": "Dairy", "reference": "PO-1"}));
        chain.shop.hour = 5;
        let mut reports = [report("erp", 2, "SYSTEM", erp_lot), report("phone", 3, "STAFF", Some("A"))];
        reports.rotate_left(is_reversed.into());
        reports.iter().for_each(|report| chain.shop.send(report));
        assert_eq!(chain.lots("S1"), "A 10/10", "{reports:?}");
        chain.shop.send(&void("oops", "phone"));
        assert_eq!(chain.lots("S1"), erp_lot.map_or("", |_| "A 10/10"), "{reports:?}");
    }
}

#[test]
fn an_expired_lot_is_blocked_once_and_a_search_ends_it() {
    let mut chain = Chain::new();
    chain.receive("A", 2, 10);
    chain.receive("B", 9, 10);
    chain.send("sale", json!({"qty": 4}));
    chain.shop.hour = 3 * 24 - 1;
    assert_eq!(chain.review(), [16, 0, 0]);
    chain.shop.hour += 1;
    assert_eq!([chain.review(), chain.review()], [[10, 0, 0]; 2]);
    let block = chain.last_block();
    chain.send("writeOff", json!({"holdId": block, "lines": milk(2)}));
    chain.send("releaseBlock", json!({"holdId": block}));
    assert_eq!((chain.review(), chain.lots("S1").as_str()), ([14, 0, 0], "B 10/10"));
    chain.receive("A", 2, 3);
    assert_eq!(chain.review(), [14, 0, 0]);
    chain.send("adjust", json!({"delta": -1, "reason": "smells", "lot": "A", "expiresOn": date(2)}));
    assert_eq!(chain.review(), [14, 0, 0]);
    assert_eq!(reasons(&report(&chain.shop, 0)), [("Out of date", 3)]);
    for (days, sellable) in [(7, 4), (0, 14)] {
        chain.send("putCatalogItem", json!({"itemId": "milk", "minShelfLifeDays": days}));
        assert_eq!(chain.review(), [sellable, 0, 0]);
    }
}

#[test]
fn a_recall_blocks_what_may_be_left_and_what_arrives_later() {
    const TRANSFER: &str = "T-01981c50-0000-7000-8000-000000000002";
    let mut chain = Chain::new();
    chain.receive("A", 20, 10);
    chain.receive("B", 10, 30);
    chain.send(
        "transfer",
        json!({"transferId": TRANSFER, "itemId": "milk", "fromStoreId": "S1", "toStoreId": "S2", "qty": 15}),
    );
    chain.send("receive", json!({"storeId": "S3", "qty": 4, "expiresOn": date(20)}));
    chain.send("receive", json!({"storeId": "S3", "qty": 5, "expiresOn": date(21)}));
    chain.recall("a", true);
    assert_eq!(chain.review(), [15, 0, 5]);
    chain.send("receiveTransfer", json!({"transferId": TRANSFER}));
    assert_eq!((chain.review(), chain.lots("S2").as_str()), ([15, 5, 5], "B 15/15, A 0/10"));

    let found = stays(&chain.book, (&"milk".parse().unwrap(), &"A".parse().unwrap()), Vec::new(), utc(1));
    let flows = found.iter().map(|(it, _)| {
        (it.received_qty, it.transferred_out_qty, it.transferred_in_qty, it.blocked_qty, it.by_date)
    });
    assert_eq!(Vec::from_iter(flows), [(10, 10, 0, 10, false), (0, 0, 10, 10, false), (4, 0, 0, 4, true)]);

    // The blocks and the lots follow a merge.
    chain.send("createSku", json!({"storeId": "S1", "itemId": "leche", "available": 1}));
    let merge = Merge::new("milk".parse().unwrap(), "leche".parse().unwrap(), Some(MergeBalances::Add));
    while chain.shop.inventory.row(&"S3".parse().unwrap(), &merge.item).is_some() {
        chain.shop.apply(Action::Merge(merge.clone()).into());
    }
    assert_eq!((chain.review(), chain.lots("S2").as_str()), ([16, 5, 5], "B 15/15, A 0/10"));
    chain.recall("A", false);
    assert_eq!(chain.review(), [26, 15, 9]);
}

/// Batch commands that stay in order.
type Run = Vec<(&'static str, Value)>;

/// A history in which shoppers take any unit, with the true shelves at its end.
fn history(rng: &mut fastrand::Rng) -> (Vec<Run>, [Vec<usize>; 3]) {
    let (mut runs, mut shelves) = (Vec::new(), [const { Vec::<usize>::new() }; 3]);
    let named = |lot: usize, qty: usize| json!({"lot": format!("L{lot}"), "expiresOn": date(100 + lot as i32 % 7), "qty": qty});
    for hour in 2..60 {
        let (store, qty) = (rng.usize(..3), rng.usize(1..9));
        rng.shuffle(&mut shelves[store]);
        let (left, shelf) = (shelves[store].len(), &mut shelves[store]);
        let (op, mut body) = match rng.u8(..10) {
            0..3 => {
                let lot = rng.usize(..12);
                shelf.extend(vec![lot; qty]);
                ("receive", named(lot, qty))
            }
            3 if left > 0 => ("sale", named(shelf.pop().unwrap(), 1)),
            4 if left > 0 => {
                let lots = (0..12).map(|lot| named(lot, shelf.iter().filter(|it| **it == lot).count()));
                ("count", json!({"counted": left, "lots": Vec::from_iter(lots)}))
            }
            5 | 6 if left >= qty => {
                let (id, to) =
                    (format!("T-01981c50-0000-7000-8000-{hour:012}"), (store + rng.usize(1..3)) % 3);
                let goods = shelf.split_off(left - qty);
                shelves[to].extend(goods);
                let ship = json!({"transferId": id, "itemId": "milk", "fromStoreId": STORES[store], "toStoreId": STORES[to], "qty": qty, "occurredAt": at(2 * hour)});
                runs.push(vec![
                    ("transfer", ship),
                    ("receiveTransfer", json!({"transferId": id, "occurredAt": at(2 * hour + 1)})),
                ]);
                continue;
            }
            _ if left >= qty => {
                shelf.truncate(left - qty);
                ("sale", json!({"qty": qty}))
            }
            _ => ("count", json!({"counted": left})),
        };
        (body["storeId"], body["occurredAt"]) = (STORES[store].into(), at(2 * hour).into());
        runs.push(vec![(op, body)]);
    }
    (runs, shelves)
}

#[test]
fn figures_cover_the_shelf_whatever_the_order_of_arrival_and_after_a_restart_or_a_trim() {
    for seed in 0..40 {
        let mut rng = fastrand::Rng::with_seed(seed);
        let (mut runs, shelves) = history(&mut rng);
        let mut expected = None;
        for _ in 0..3 {
            let (mut chain, mut saved) = (Chain::new(), std::collections::BTreeMap::new());
            let (restart_at, trim_at, mut first) = (rng.usize(..runs.len()), rng.usize(..runs.len()), Seq(1));
            chain.shop.hour = 125;
            for (step, run) in runs.iter().enumerate() {
                run.iter().for_each(|(op, body)| chain.send(op, body.clone()));
                chain.shop.hour += 1;
                chain.catch_up();
                saved.extend(chain.book.take_unsaved());
                if step == restart_at {
                    chain.book = LotBook::default();
                    saved
                        .range(ROW_KEYS.start().to_vec()..=ROW_KEYS.end().to_vec())
                        .for_each(|(_, bytes)| chain.book.load(bytes).unwrap());
                }
                if step == trim_at {
                    first = chain.shop.inventory.last_seq().next();
                    let carried = chain
                        .book
                        .items_to_carry(first, |_, _| true)
                        .into_iter()
                        .flat_map(|item| chain.book.carry(&item, Seq(first.0 - 1)));
                    let carried = Vec::from_iter(carried);
                    // A movement can come between the figures and their record.
                    chain.send("adjust", json!({"delta": 1, "reason": "found", "itemId": "mug"}));
                    carried.into_iter().for_each(|action| chain.shop.apply(action.into()));
                }
            }
            let lots = STORES.map(|store| chain.lots(store));
            assert_eq!(&lots, expected.get_or_insert_with(|| lots.clone()), "seed {seed}");
            for (store, shelf) in STORES.iter().zip(&shelves) {
                let listed = chain.listed(&chain.book, store);
                assert_eq!(
                    listed.iter().map(|it| it.likely_qty).sum::<u64>(),
                    shelf.len() as u64,
                    "seed {seed}"
                );
                for lot in shelf {
                    let max = listed
                        .iter()
                        .find(|it| it.lot == format!("L{lot}").parse().ok())
                        .map(|it| it.max_qty as usize);
                    assert!(
                        max >= Some(shelf.iter().filter(|it| *it == lot).count()),
                        "seed {seed}: L{lot} in {store}: {listed:?}"
                    );
                }
            }
            // Reports from before a trim cannot be placed without the ledger, so the new node reads a history that is in order.
            if runs.is_sorted_by_key(|run| run[0].1["occurredAt"].as_str()) {
                let mut new = LotBook::default();
                read(&mut new, &Node(&chain.shop, first), first.0 as usize - 1);
                assert_eq!(
                    STORES.map(|it| chain.listed(&new, it)),
                    STORES.map(|it| chain.listed(&chain.book, it)),
                    "seed {seed}"
                );
            }
            rng.shuffle(&mut runs);
        }
    }
}

#[test]
fn a_row_stays_small_as_it_ages_and_still_knows_where_a_lot_has_been() {
    let (mut chain, mut sizes, mut saved) = (Chain::new(), Vec::new(), std::collections::BTreeMap::new());
    chain.send("receive", json!({"qty": 5}));
    for week in 0..60 {
        chain.shop.hour = 1 + week * 7 * 24;
        chain.receive(&format!("W{week:02}"), week as i32 * 7 + 14, 10);
        chain.send("sale", json!({"qty": 10}));
        chain.catch_up();
        saved.extend(chain.book.take_unsaved());
        sizes.push(
            saved
                .iter()
                .filter(|(key, _)| key[0] == ROW_KEYS.start()[0])
                .map(|(_, value)| value.len())
                .sum::<usize>(),
        );
    }
    assert!(sizes[59] < sizes[20] * 11 / 10, "{sizes:?}");
    let lot = (&"milk".parse().unwrap(), &"w03".parse().unwrap());
    let ended = saved
        .range(crate::lots::stay_keys(lot.0, lot.1))
        .map(|(_, bytes)| holdfast_model::codec::decode(bytes).unwrap());
    let found = stays(&chain.book, lot, ended.collect(), utc(chain.shop.hour));
    assert_eq!(
        Vec::from_iter(found.iter().map(|(it, _)| (it.received_qty, it.from.clone()))),
        [(10, at(1 + 3 * 7 * 24))]
    );
}

#[test]
fn two_reports_of_an_unannounced_delivery_name_its_lot_once() {
    let mut chain = Chain::new();
    for reporter in ["STAFF", "SYSTEM"] {
        chain.shop.hour += 1;
        chain.send("receive", json!({"qty": 10, "lot": "A", "reference": "N5", "reporter": reporter}));
        assert_eq!(chain.lots("S1"), "A 10/10");
    }
}

#[test]
fn a_code_without_its_date_expires_in_every_store() {
    let mut chain = Chain::new();
    chain.send("receive", json!({"storeId": "S3", "qty": 5, "lot": "a"}));
    assert_eq!(chain.review(), [0, 0, 5]);
    chain.receive("A", -1, 10);
    let transfer = json!({"itemId": "milk", "fromStoreId": "S1", "toStoreId": "S2", "qty": 10, "lot": "A", "atOnce": true});
    chain.send("transfer", transfer);
    assert_eq!(chain.review(), [0, 0, 0]);
}

#[test]
fn a_return_may_be_of_a_recalled_lot_although_the_store_has_searched_for_it() {
    let mut chain = Chain::new();
    chain.receive("A", 50, 10);
    chain.send("sale", json!({"qty": 6, "lot": "A"}));
    chain.recall("A", true);
    chain.review();
    let block = chain.last_block();
    chain.send("writeOff", json!({"holdId": block, "lines": milk(3)}));
    chain.send("releaseBlock", json!({"holdId": block}));
    chain.send("receive", json!({"qty": 3, "kind": "RETURN"}));
    assert_eq!((chain.review(), chain.lots("S1").as_str()), ([1, 0, 0], "A 0/3"));
}

#[test]
fn blocked_units_are_the_last_to_be_sold_or_shipped() {
    let mut chain = Chain::new();
    chain.receive("A", -1, 5);
    chain.receive("B", 60, 10);
    chain.review();
    chain.send("sale", json!({"qty": 2}));
    chain.send(
        "transfer",
        json!({"itemId": "milk", "fromStoreId": "S1", "toStoreId": "S2", "qty": 8, "atOnce": true}),
    );
    assert_eq!(chain.review(), [0, 8, 0]);
    assert_eq!([chain.lots("S1"), chain.lots("S2")], ["A 5/5, B 0/5", "A 0/5, B 8/8"]);
}

/// The ledger keeps these bytes, so a later release must read them too.
#[test]
fn a_carried_row_keeps_its_format() {
    const CARRIED: &str = "\
        020000000000000004fd00a5527445030000090000050101fb9ca20101410500000000000006fd00a5527445030000fd00a5\
        5274450300000a000a0a0101fb16a30101420a00000000000007fd00a5527445030000fd00a55274450300000b091e000101\
        fb9ca20101410500000000fd34395f7b77ce20470008fd00a5527445030000fd00a55274450300000c051e040000000201fb\
        9ca2010141000401fb16a301014204040100000000000000000000000000000001000009fd00a55274450300000001f3c510\
        525f108f9189975e3c54960f7001fb9ca201014101000508";
    let mut chain = Chain::new();
    chain.receive("A", -1, 5);
    chain.receive("B", 60, 10);
    chain.review();
    chain.send("transfer", json!({"itemId": "milk", "fromStoreId": "S1", "toStoreId": "S2", "qty": 4}));
    chain.catch_up();
    let [Action::CarryLots { row, as_of, figures }] =
        &chain.book.carry(&"milk".parse().unwrap(), chain.shop.inventory.last_seq())[..]
    else {
        panic!("one row has lots");
    };
    assert_eq!(String::from_iter(figures.as_bytes().iter().map(|byte| format!("{byte:02x}"))), CARRIED);
    chain.shop.apply(Action::CarryLots { row: row.clone(), as_of: *as_of, figures: figures.clone() }.into());
    (chain.book, chain.read) = (LotBook::default(), chain.shop.ledger.len() - 1);
    assert_eq!(chain.lots("S1"), "A 5/5, B 6/10");
}
