//! Compares the agent's local balances with what the state machine books for its events.

#[path = "../../../../cluster/report/src/tests/shop.rs"]
mod shop;

use holdfast_api::{Cursor, StoreChanges, StoreRow};
use holdfast_sdk::CopyStart;
use holdfast_sdk::model::MODEL_VERSION;
use serde_json::value::to_raw_value;
use serde_json::{Value, json};

use self::shop::{ORDER, Shop, count, event, utc, void};
use crate::intake::{Members, Now, event_to_send, valid_entry};
use crate::storage::{self, Copy, Outbox, Report, View};

struct Store {
    shop: Shop,
    outbox: Outbox,
    view: View,
    _dir: tempfile::TempDir,
}

impl Store {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (outbox, mut view) = storage::open(dir.path(), &"S1".parse().unwrap()).unwrap();
        view.rewind(serde_json::from_value("abc".into()).unwrap(), 0);
        let mut store = Self { shop: Shop::new(MODEL_VERSION), outbox, view, _dir: dir };
        store.sync();
        store.shop.hour = 9;
        store
    }

    fn accept(&mut self, event: &Value) {
        let now = Now { ms: utc(self.shop.hour).0, is_synchronised: true };
        let entry = valid_entry(&"S1".parse().unwrap(), &to_raw_value(event).unwrap(), now, &self.view);
        self.outbox.append(&mut [entry.unwrap().with_source("till")]).unwrap();
        self.view.catch_up(&mut self.outbox).unwrap();
    }

    fn send(&mut self, after: u64) {
        for entry in self.outbox.read(after, 100).unwrap() {
            let mut body = event_to_send(&entry).unwrap();
            if let Some(basis) = entry.count_basis() {
                body = Members::of(&body).with_position(Some(basis.seq));
            }
            self.shop.send(&serde_json::from_str(body.get()).unwrap());
        }
    }

    /// Sends the events as the outbox stores them, which is how agents of earlier releases have delivered them.
    fn send_as_stored(&mut self) {
        for entry in self.outbox.read(0, 100).unwrap() {
            self.shop.send(&serde_json::from_str(&entry.body).unwrap());
        }
    }

    /// Delivers the outbox and reads the feed. Returns the units on hand, on which both sides must then agree.
    fn sync(&mut self) -> i64 {
        let state = self.view.state().clone();
        self.send(state.delivery.sent_through);
        let (seen, seq) = (state.cursor.map_or(0, |cursor| cursor.seq), self.shop.inventory.last_seq().0);
        let movements = self.shop.ledger.iter().filter_map(|record| record.movement());
        let new =
            movements.filter(|it| it.seq.0 > seen && it.store.as_str() == "S1").map(Into::into).collect();
        self.view
            .apply_feed(new, Cursor { epoch: state.delivery.epoch, seq }, utc(self.shop.hour).0, None)
            .unwrap();
        self.view.note(|state| state.delivery.advance(self.outbox.last_number(), seq));
        assert_eq!(self.on_hand(), self.shop.row().on_hand);
        self.on_hand()
    }

    fn on_hand(&self) -> i64 {
        self.view.row("mug").unwrap().unwrap().row.on_hand()
    }
}

#[test]
fn an_offline_count_includes_goods_that_left_unseen_but_not_unseen_payments() {
    for (own_position, paid, expected) in
        [(None, 0, 13), (None, 1, 12), (Some("asOfSeq"), 0, 6), (Some("lastSeenSeq"), 0, 13)]
    {
        let mut store = Store::new();
        store.shop.order(ORDER, "DEFERRED", 2);
        store.shop.send(&json!({"op": "fulfilOrder", "orderId": ORDER, "fulfillmentId": "f"}));
        store.shop.send(
            &json!({"op": "transfer", "itemId": "mug", "fromStoreId": "S1", "toStoreId": "S2", "qty": 5}),
        );
        if paid > 0 {
            store.shop.order(&ORDER.replace('5', "6"), "IMMEDIATE", paid);
        }
        store.shop.hour = 11;
        let mut counted = count("c", 10, 13);
        if let Some(name) = own_position {
            counted[name] = 2.into();
        }
        store.accept(&counted);
        assert_eq!(store.sync(), expected);
        let records = store.shop.ledger.len();
        store.send_as_stored();
        assert_eq!(store.shop.ledger.len(), records, "the stored form is a retry");
    }
}

#[test]
fn local_balances_follow_voids_of_counts_and_of_voids() {
    for first in [count("e", 1, 200), event("e", "SALE", 1, json!({"itemId": "mug", "qty": 2}))] {
        let events = [first, void("v", "e"), void("w", "v"), void("x", "e")];
        for arrival in [&[0, 1][..], &[0, 1, 2], &[2, 1, 0], &[1, 0, 2], &[0, 2, 1], &[0, 1, 3, 2]] {
            for delivered in 0..arrival.len() {
                let mut store = Store::new();
                for (step, &position) in arrival.iter().enumerate() {
                    store.accept(&events[position]);
                    if step < delivered {
                        store.sync();
                    }
                }
                assert_eq!(store.on_hand(), store.sync(), "{} {arrival:?} {delivered}", events[0]);
            }
        }
    }
}

#[test]
fn a_match_leaves_the_local_balance_as_it_is() {
    let mut store = Store::new();
    store.accept(&event(
        "f",
        "FULFILLMENT",
        1,
        json!({"orderId": ORDER, "lines": [{"itemId": "mug", "qty": 2}]}),
    ));
    assert_eq!([store.on_hand(), store.sync()], [18, 18]);
    store.shop.order(ORDER, "DEFERRED", 2);
    assert_eq!(store.sync(), 18);
}

#[test]
fn a_late_event_resolves_with_the_catalog_of_its_time() {
    let mut store = Store::new();
    for (hour, qty) in [(10, 2), (12, 3)] {
        store.shop.hour = hour;
        let mut kit = json!({"itemId": "set", "codes": [{"code": "CASE", "qty": qty}], "components": [{"itemId": "mug", "qty": qty}]});
        store.view.begin_copy(Copy::Catalog).unwrap();
        store.view.load_catalog(&[serde_json::from_str(&kit.to_string()).unwrap()]).unwrap();
        store.view.finish_catalog(utc(hour).0).unwrap();
        kit["op"] = "putCatalogItem".into();
        store.shop.send(&kit);
    }
    for (id, hour, expected) in [("late", 11, 16), ("now", 12, 7)] {
        store.accept(&event(id, "SALE", hour, json!({"code": "CASE", "qty": 1})));
        assert_eq!([store.on_hand(), store.sync()], [expected; 2]);
    }
}

#[test]
fn a_void_reserves_only_what_its_pending_hand_over_took() {
    for (fulfillment, ordered, reserved) in [("IMMEDIATE", 2, 0), ("DEFERRED", 1, 1), ("DEFERRED", 3, 3)] {
        let mut store = Store::new();
        store.shop.order(ORDER, fulfillment, ordered);
        store.sync();
        let lines = json!([{"itemId": "mug", "qty": 2}]);
        store.accept(&event("f", "FULFILLMENT", 1, json!({"orderId": ORDER, "lines": lines})));
        store.accept(&void("v", "f"));
        assert_eq!(store.view.row("mug").unwrap().unwrap().row.reserved, reserved);
    }
}

/// A line of the stream of changes at ledger position `seq`.
fn line(seq: u64, mut members: Value) -> StoreChanges {
    (members["cursor"], members["resume"], members["now"]) =
        (format!("abc.{seq}").into(), "token".into(), "".into());
    serde_json::from_str(&members.to_string()).unwrap()
}

#[test]
fn a_load_resumes_after_a_restart_and_older_movements_leave_its_rows_alone() {
    let (dir, epoch, mut shop) =
        (tempfile::tempdir().unwrap(), "abc".parse().unwrap(), Shop::new(MODEL_VERSION));
    let open = || storage::open(dir.path(), &"S1".parse().unwrap()).unwrap().1;
    for id in ["first", "second"] {
        shop.send(&event(id, "SALE", 0, json!({"itemId": "mug", "qty": 1})));
    }
    let mut view = open();
    assert!(matches!(view.start_stream(&epoch, false, 0), Ok(CopyStart::Load)));
    view.apply_changes(line(2, json!({"loading": true, "rows": [StoreRow::from(shop.row())]})), 0, None)
        .unwrap();
    assert!(view.state().cursor.is_none());
    drop(view);

    let mut view = open();
    assert!(matches!(view.start_stream(&epoch, false, 0), Ok(CopyStart::Resume(token)) if token == "token"));
    let mut last = line(3, json!({}));
    last.movements.push(shop.ledger[2].movement().unwrap().into());
    assert_eq!(view.apply_changes(last, 0, None), Ok(true));
    assert_eq!(view.row("mug").unwrap().unwrap().row.on_hand(), 18);
    assert!(matches!(view.start_stream(&"other".parse().unwrap(), false, 0), Ok(CopyStart::Load)));
}

#[test]
fn a_code_moves_between_items_in_either_order_and_keeps_its_past() {
    let gains = json!({"items": [{"itemId": "cup", "codes": [{"code": "X", "qty": 1}], "components": []}]});
    let loses = json!({"removedItems": ["set"]});
    for changes in [[&gains, &loses], [&loses, &gains]] {
        let mut store = Store::new();
        let view = &mut store.view;
        assert!(matches!(view.start_stream(&"abc".parse().unwrap(), false, 0), Ok(CopyStart::RowsAt(_))));
        let kit = json!({"itemId": "set", "codes": [{"code": "X", "qty": 1}], "components": [{"itemId": "mug", "qty": 2}]});
        view.apply_changes(line(2, json!({"items": [kit]})), 0, None).unwrap();
        for change in changes {
            view.apply_changes(line(2, change.clone()), 10, None).unwrap();
        }
        let parts =
            |at_ms| view.parts_of(view.identify("X", true, at_ms).unwrap().0, at_ms).unwrap().remove(0).0;
        assert_eq!([Some(9), None].map(parts), ["mug", "cup"]);
        assert_eq!(store.on_hand(), 20, "the rows of a released view are kept");
    }
}

#[test]
fn delivery_resumes_only_at_a_checkpoint_of_this_outbox() {
    let (mut ours, mut theirs) = (Store::new(), Store::new());
    for id in ["a", "b", "c"] {
        ours.accept(&void(id, "x"));
        theirs.accept(&void(id, "y"));
    }
    let (pruned, kept) = (ours.outbox.checkpoint(1), ours.outbox.checkpoint(3));
    ours.outbox.prune(2).unwrap();
    assert_eq!(ours.outbox.resume_after(kept.as_ref()), 3);
    let invalid = ["0.0", "3", "x.y", "18446744073709551615.0"].map(|text| text.parse().ok());
    for unknown in [None, pruned, theirs.outbox.checkpoint(3)].into_iter().chain(invalid) {
        assert_eq!(ours.outbox.resume_after(unknown.as_ref()), 2, "{unknown:?}");
    }
}

#[test]
fn a_waiting_event_leaves_local_reads_but_not_the_outbox() {
    let mut store = Store::new();
    for id in ["booked", "waits", "later"] {
        store.accept(&event(id, "SALE", 1, json!({"itemId": "mug", "qty": 1})));
    }
    store.view.note_sent(Vec::new(), &[2], 0, |delivery| delivery.advance(3, 0));
    assert_eq!(store.on_hand(), 20);
    assert_eq!([1, 2, 3].map(|number| store.view.is_delivered(number)), [true, false, true]);
    assert_eq!((store.view.tidy(1, 2), store.view.copies(1, 9).unwrap().len()), (Ok(1), 1));
    store.view.remove_waiting(&[2]).unwrap();
    assert_eq!(store.view.tidy(1, 2), Ok(3));
}

#[test]
fn a_pending_void_reverses_an_edited_event_but_not_an_earlier_use_of_its_id() {
    for (hour, expected) in [(1, 20), (2, 15)] {
        let mut store = Store::new();
        store.accept(&event("e", "SALE", 1, json!({"itemId": "mug", "qty": 5})));
        store.accept(&event("e", "SALE", hour, json!({"itemId": "mug", "qty": 1})));
        store.accept(&void("v", "e"));
        assert_eq!(store.on_hand(), expected);
    }
}

fn store_with_catalog(items: &Value, scale_labels: &Value) -> Store {
    let mut store = Store::new();
    let catalog = json!({"items": items, "scaleLabels": scale_labels, "catalogDigest": "d"});
    store.view.start_stream(&"abc".parse().unwrap(), false, 0).unwrap();
    store.view.apply_changes(line(2, catalog), 0, None).unwrap();
    store
}

#[test]
fn scans_resolve_as_in_the_shared_vectors() {
    let vectors: Value = serde_json::from_str(include_str!("../../../../tests/data/barcodes.json")).unwrap();
    let store = store_with_catalog(&vectors["items"], &vectors["scaleLabels"]);
    for scan in vectors["scans"].as_array().unwrap() {
        let found = store.view.scan(scan["code"].as_str().unwrap(), true, None).unwrap();
        let found = found.map_or(json!([null, null]), |found| json!([found.item, found.code_qty()]));
        assert_eq!(found, json!([scan["itemId"], scan["qty"]]), "{scan}");
    }
}

#[test]
fn pending_events_follow_aliases_weights_and_untracked_items() {
    let items = json!([
        {"itemId": "cup", "codes": [], "components": [], "mergedInto": "mug"},
        {"itemId": "bag", "codes": [], "components": [], "tracked": false},
        {"itemId": "brie", "codes": [{"code": "4006381333931", "qty": 1}], "components": [], "unit": {"name": "kg", "decimals": 3}},
    ]);
    let mut store = store_with_catalog(&items, &json!([]));
    assert!(store.view.row("brie").unwrap().is_none());
    for (member, name) in [("itemId", "cup"), ("itemId", "bag"), ("code", "(01)04006381333931(3103)000500")] {
        store.accept(&event(name, "SALE", 1, json!({member: name, "qty": 1})));
    }
    let on_hand = |item| store.view.row(item).unwrap().map(|local| local.row.on_hand());
    assert_eq!(["mug", "cup", "bag", "brie"].map(on_hand), [Some(19), None, None, Some(-500)]);
}

#[test]
fn a_sale_that_is_sent_again_with_its_reporter_is_booked_once() {
    let mut store = Store::new();
    store.accept(&event("s", "SALE", 1, json!({"itemId": "mug", "qty": 2, "reference": "R-1"})));
    let entry = store.outbox.read(0, 1).unwrap().remove(0);
    assert!(event_to_send(&entry).unwrap().get().contains(r#""reporter":"TILL""#));
    store.send_as_stored();
    assert_eq!(store.sync(), 18);
}

#[test]
fn paired_and_rebooked_events_are_estimates_until_they_settle_once() {
    let transfer = ORDER.replace('O', "T");
    for (till_hour, is_till_first) in [(10, false), (10, true), (12, false), (12, true)] {
        let mut store = Store::new();
        store.shop.order(ORDER, "DEFERRED", 3);
        store.shop.send(&json!({
            "op": "transfer", "transferId": transfer, "itemId": "mug", "toStoreId": "S1", "qty": 24,
            "supplier": "Acme", "reference": "PO-1",
        }));
        store.shop.hour = 13;
        for (kind, members) in [
            ("SALE", json!({"itemId": "mug", "qty": 2, "orderReference": ORDER})),
            ("RECEIPT", json!({"itemId": "mug", "qty": 10, "reference": "PO-1"})),
        ] {
            let event = event(kind, kind, till_hour, members);
            assert!(Report::of(&event.to_string()).unwrap().is_estimated());
            store.accept(&event);
        }
        if is_till_first {
            store.sync();
        }
        store.shop.send(&event("f", "FULFILLMENT", 11, json!({"orderId": ORDER, "lines": shop::mugs(2)})));
        let receipt = json!({"transferId": transfer, "itemId": "mug", "qty": 10, "reporter": "STAFF"});
        store.shop.send(&event("r", "RECEIPT", 11, receipt));
        assert_eq!(store.sync(), 28, "{till_hour} {is_till_first}");
    }
}

#[test]
fn pending_waste_counts_labels_or_units_as_it_states() {
    let items = json!([
        {"itemId": "brie", "codes": [{"code": "4006381333931", "qty": 1}], "components": [], "unit": {"name": "kg", "decimals": 3}},
    ]);
    for (qty_counts, expected) in [(None, None), (Some("UNITS"), Some(-200)), (Some("LABELS"), Some(-70_000))]
    {
        let mut store = store_with_catalog(&items, &json!([]));
        let goods = json!({"code": "(01)04006381333931(3103)000350", "qty": 200, "qtyCounts": qty_counts});
        store.accept(&event("w", "WASTE", 1, goods));
        assert_eq!(store.view.row("brie").unwrap().map(|local| local.row.on_hand()), expected);
    }
}
