//! Checks stock, documents and money against the simulated shop, on each kind of day.
//!
//! `HOLDFAST_SHELF_SEEDS` sets the number of days, which the tests share. `HOLDFAST_SHELF_TRACE` replays one seed with a trace.

use holdfast_model::{MODEL_VERSION, VERSION_10};
use holdfast_oracles::shop::harness::{Findings, run, trace};
use holdfast_oracles::shop::situations::Situations;
use holdfast_oracles::shop::traffic::Day;

const DEFAULT_SEEDS: u64 = 10_000;
/// Days with a single order are short, and fewer would miss its rarest states.
const LEAST_ORDERS: u64 = 2_000;

fn setting(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().expect("a number"))
}

fn share(percent: u64) -> u64 {
    (setting("HOLDFAST_SHELF_SEEDS").unwrap_or(DEFAULT_SEEDS) * percent).div_ceil(100)
}

/// Returns the coverage, unless a single seed is traced.
fn check(day: Day, days: u64) -> Option<Situations> {
    if let Some(seed) = setting("HOLDFAST_SHELF_TRACE") {
        assert_eq!(trace(day, seed), Ok(()));
        return None;
    }
    let Findings { violations, situations } = run(day, 1..=days, MODEL_VERSION);
    println!("{days} days, {} wrong: {situations:?}", violations.len());
    assert!(violations.is_empty(), "{}", violations[..violations.len().min(10)].join("\n"));
    assert_eq!(situations.missing(day.required), []);
    Some(situations)
}

#[test]
fn on_hand_equals_the_shelf_once_every_report_has_arrived() {
    let days = share(15);
    if let Some(situations) = check(Day::TILLS, days) {
        assert!(situations.times("look-up overtaken") > days, "rows must move between look-up and apply");
    }
}

#[test]
fn on_hand_equals_the_shelf_when_book_entries_that_agree_have_no_movement() {
    for day in [Day::TILLS, Day::MISTAKES] {
        let days = share(2);
        if let Some(situations) = check(Day { has_nightly_files: true, required: &[], ..day }, days) {
            assert!(situations.times("agreeing book entry") > days, "nightly files must agree with rows");
        }
    }
}

#[test]
fn no_unit_is_promised_twice_and_returns_never_exceed_fulfillments() {
    check(Day::ONLINE, share(10));
}

#[test]
fn goods_and_money_match_whatever_the_order_of_the_webhooks() {
    check(Day::CARDS, share(8));
}

#[test]
fn concurrent_online_requests_match_the_goods() {
    check(Day::STOREFRONT, share(2));
}

#[test]
fn preorders_kits_edits_and_picks_match_the_goods_and_refunds_match_the_payments() {
    check(Day::PREORDERS, share(10));
}

#[test]
fn stock_and_refunds_balance_after_late_reports_and_reversals() {
    check(Day::MISTAKES, share(23));
}

#[test]
fn an_act_is_booked_once_however_many_report_it() {
    check(Day::REPORTERS, share(30));
}

#[test]
fn an_ordinary_day_raises_no_notice() {
    check(Day::ORDINARY, share(10));
}

#[test]
fn closed_stores_and_stopped_items_sell_nothing_and_requested_goods_leave_once() {
    check(Day::HEAD_OFFICE, share(10));
}

#[test]
fn buyers_get_what_they_are_owed_after_any_operation_in_any_order_state() {
    check(Day::MONEY, share(20).max(LEAST_ORDERS));
}

#[test]
fn refunds_fit_the_money_that_arrived_and_none_stays_stuck_at_the_provider() {
    check(Day::PROVIDER, share(20).max(LEAST_ORDERS));
}

#[test]
fn a_cluster_that_is_held_at_model_version_10_matches_the_shop() {
    for day in [Day::ONLINE, Day::MISTAKES, Day::REPORTERS, Day::ORDINARY] {
        assert_eq!(run(day, 1..=share(1), VERSION_10).violations, [""; 0]);
    }
}
