//! Checks that balances match the simulated shelves, however late, duplicated and reordered the stores' reports arrive. No unit
//! is promised twice, returns never exceed the units fulfilled, and every refund is paid once.
//!
//! `HOLDFAST_SHELF_SEEDS` sets the number of simulated days. The online-trade, order-desk and money tests run a fifth as many.

use std::ops::RangeInclusive;

use holdfast_oracles::{chain_driver as driver, desk, floor};

const DEFAULT_SEEDS: u64 = 10_000;

fn seeds() -> u64 {
    std::env::var("HOLDFAST_SHELF_SEEDS").map_or(DEFAULT_SEEDS, |text| text.parse().expect("a number"))
}

#[test]
fn no_unit_is_promised_twice_and_returns_never_exceed_fulfillments() {
    let days = seeds().div_ceil(5);
    let findings = driver::run_online(1..=days);
    println!("{days} seeds with online trade: {:#?}", findings.situations);
    let wrong: Vec<&String> = findings.violations.iter().chain(&findings.wrong_rows).collect();
    assert!(wrong.is_empty(), "{} findings: {:#?}", wrong.len(), &wrong[..wrong.len().min(10)]);
    assert_eq!(findings.missing(), [""; 0]);
}

#[test]
fn on_hand_equals_the_shelf_once_every_report_has_arrived() {
    let seeds = seeds();
    let driver::Findings { rows, reports, overtaken_batches, wrong_rows, .. } = driver::run(1..=seeds);
    println!(
        "{seeds} seeds, {reports} reports delivered, {overtaken_batches} batches overtaken after their look-up: {} of {rows} rows wrong",
        wrong_rows.len()
    );
    assert!(wrong_rows.is_empty(), "{:#?}", &wrong_rows[..wrong_rows.len().min(10)]);
    assert!(overtaken_batches > seeds, "rows must move between look-up and apply");
}

#[test]
fn stock_and_refunds_balance_after_late_reports_and_reversals() {
    check_shop_floor(&(1..=seeds() / 2));
}

/// All seeds in one test would come close to its time limit on a busy machine.
#[test]
fn stock_and_refunds_balance_on_the_second_half_of_the_seeds() {
    check_shop_floor(&(seeds() / 2 + 1..=seeds()));
}

fn check_shop_floor(seeds: &RangeInclusive<u64>) {
    let findings = floor::driver::run(seeds.clone());
    let wrong = &findings.violations;
    println!(
        "seeds {seeds:?} on the shop floor, {} reports, {} days wrong: {:#?}",
        findings.reports,
        wrong.len(),
        findings.situations
    );
    assert!(wrong.is_empty(), "{} findings: {:#?}", wrong.len(), &wrong[..wrong.len().min(10)]);
    assert_eq!(findings.missing(), [""; 0]);
}

#[test]
fn preorders_kits_edits_and_picks_match_the_goods_and_refunds_match_the_payments() {
    let days = seeds().div_ceil(5);
    let findings = desk::driver::run(1..=days);
    let wrong = &findings.violations;
    println!(
        "{days} seeds at the order desk, {} requests, {} days wrong: {:#?}",
        findings.requests,
        wrong.len(),
        findings.situations
    );
    assert!(wrong.is_empty(), "{} findings: {:#?}", wrong.len(), &wrong[..wrong.len().min(10)]);
    assert_eq!(findings.missing(), [""; 0]);
}

#[test]
fn buyers_get_what_they_are_owed_after_any_operation_in_any_order_state() {
    // Fewer orders would miss the rarest states.
    let orders = seeds().max(DEFAULT_SEEDS).div_ceil(5);
    let findings = desk::money::run(1..=orders);
    let wrong = &findings.violations;
    println!("{orders} orders, {} wrong: {:#?}", wrong.len(), findings.situations);
    assert!(wrong.is_empty(), "{} findings: {:#?}", wrong.len(), &wrong[..wrong.len().min(10)]);
    assert_eq!(findings.missing(), [""; 0]);
}
