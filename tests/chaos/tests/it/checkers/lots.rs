//! Tests of the checker of the leader's blocks of lots.

use holdfast_chaos::check::check;
use holdfast_chaos::history::{Event, GOOD_LOT, LOT_STORE, LotEvent};
use serde_json::{Value, json};

/// A movement's kind, lot and units.
type Movement = (&'static str, Option<&'static str>, u64);

const ARRIVAL: Movement = ("RECEIVED", Some("L1"), 3);
const BLOCK: Movement = ("BLOCKED", Some("L1"), 3);

/// The kinds of violation if these movements follow the receipt of the good lot, and the nodes list these lots.
fn violations(movements: &[Movement], lists: &[Value]) -> Vec<String> {
    let record = |(seq, (kind, lot, qty)): (u64, &Movement)| json!({"seq": seq, "kind": kind, "storeId": LOT_STORE, "itemId": "A", "lot": lot, "qty": qty});
    let ledger: Vec<_> =
        (1..).zip([("RECEIVED", Some(GOOD_LOT), 100)].iter().chain(movements)).map(record).collect();
    let listed = |(node, lot)| Event::Lots(LotEvent::Listed { node, lots: json!([lot]) });
    let events: Vec<_> = lists.iter().enumerate().map(listed).collect();
    check(&events, &ledger)
        .violations
        .iter()
        .filter_map(|it| Some(it.split_once(':')?.0.to_owned()))
        .collect()
}

#[test]
fn each_bad_arrival_has_exactly_one_block_of_its_units() {
    assert!(violations(&[ARRIVAL, BLOCK, ARRIVAL, BLOCK, ("TRANSFER_IN", None, 3), BLOCK], &[]).is_empty());
    assert_eq!(violations(&[ARRIVAL, BLOCK, BLOCK], &[]), ["lot block"]);
    assert_eq!(violations(&[ARRIVAL, BLOCK, BLOCK, ARRIVAL], &[]), ["lot block", "lot on sale"]);
    assert_eq!(violations(&[ARRIVAL, BLOCK, ("RELEASED", Some("L1"), 3)], &[]), ["lot block"]);
    assert_eq!(violations(&[("TRANSFER_IN", None, 3)], &[]), ["lot on sale"]);
    for wrong in [("BLOCKED", Some("L1"), 4), ("BLOCKED", Some("L2"), 3)] {
        assert_eq!(violations(&[ARRIVAL, wrong], &[]), ["lot block", "lot on sale"]);
    }
}

#[test]
fn all_nodes_list_the_same_lots_with_the_bad_units_blocked() {
    let lot = |max: u64, blocked: u64| json!({"lot": "L1", "maxQty": max, "blockedQty": blocked});
    assert!(violations(&[ARRIVAL, BLOCK], &[lot(3, 3), lot(3, 3)]).is_empty());
    assert_eq!(violations(&[ARRIVAL, BLOCK], &[lot(3, 3), lot(4, 3)]), ["lot list"]);
    assert_eq!(violations(&[ARRIVAL, BLOCK], &[lot(3, 6)]), ["lot list"]);
}
