//! Balances match the physical shelves, however late, duplicated and shuffled the stores' reports arrive.
//!
//! `HOLDFAST_SHELF_SEEDS` sets the number of simulated days.

use crate::chain_driver as driver;

const DEFAULT_SEEDS: u64 = 10_000;

#[test]
#[expect(clippy::disallowed_methods, reason = "the variable sets the length of the test, not an outcome")]
fn on_hand_equals_the_shelf_once_every_report_has_arrived() {
    let seeds =
        std::env::var("HOLDFAST_SHELF_SEEDS").map_or(DEFAULT_SEEDS, |text| text.parse().expect("a number"));
    let driver::Findings { rows, reports, overtaken_batches, wrong_rows } = driver::run(1..=seeds);
    println!(
        "{seeds} seeds, {reports} reports delivered, {overtaken_batches} batches overtaken after their look-up: {} of {rows} rows wrong",
        wrong_rows.len()
    );
    assert!(wrong_rows.is_empty(), "{:#?}", &wrong_rows[..wrong_rows.len().min(10)]);
    assert!(overtaken_batches > seeds, "rows must move between look-up and apply");
}
