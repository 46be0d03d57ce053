//! Tests of the checker of a launch's limit, which is 3.

use holdfast_chaos::check::check;
use holdfast_chaos::history::LaunchResult::{Granted, OverLimit, Unknown};
use holdfast_chaos::history::{Event, LAUNCH_ITEM, LaunchAttempt, LaunchResult};
use holdfast_chaos::wire::hold_id;
use serde_json::json;

/// The kinds of violation if one owner's attempts, each for 2 units, have these results and these records.
fn violations(results: &[LaunchResult], records: &[(&str, u64)]) -> Vec<String> {
    let attempt = |(turn, result): (u64, &LaunchResult)| {
        Event::Launch(LaunchAttempt { bot: 0, hold: 3 * turn, qty: 2, result: result.clone() })
    };
    let record = |(seq, (kind, turn)): (u64, &(&str, u64))| json!({"seq": seq, "kind": kind, "itemId": LAUNCH_ITEM, "holdId": hold_id(3 * turn), "qty": 2});
    let events: Vec<_> = (0..).zip(results).map(attempt).collect();
    let ledger: Vec<_> = (1..).zip(records).map(record).collect();
    check(&events, &ledger)
        .violations
        .iter()
        .filter_map(|it| Some(it.split_once(':')?.0.to_owned()))
        .collect()
}

#[test]
fn a_timed_out_reservation_counts_exactly_if_the_ledger_has_it() {
    assert!(violations(&[Unknown, Granted], &[("RESERVED", 1)]).is_empty());
    assert!(violations(&[Unknown, OverLimit], &[("RESERVED", 0)]).is_empty());
    assert_eq!(violations(&[Unknown, Granted], &[("RESERVED", 0), ("RESERVED", 1)]), ["launch limit"]);
    assert_eq!(violations(&[Unknown, OverLimit], &[]), ["launch response"]);
}

#[test]
fn an_expiry_gives_the_allowance_back_and_a_sale_does_not() {
    let after = |kind| violations(&[Granted, Granted], &[("RESERVED", 0), (kind, 0), ("RESERVED", 1)]);
    assert!(after("EXPIRED").is_empty());
    assert_eq!(after("CONFIRMED"), ["launch limit"]);
    assert_eq!(violations(&[Granted], &[]), ["launch response"]);
}
