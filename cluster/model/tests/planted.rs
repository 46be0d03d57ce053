//! The shelf oracle catches a planted bug that the audit cannot see.
#![cfg(feature = "planted-bugs")]

#[path = "it/chain/mod.rs"]
mod chain;
#[path = "it/chain_driver.rs"]
mod driver;

use holdfast_model::planted::{Bug, plant};

#[test]
fn a_late_sale_that_is_subtracted_after_a_count_is_caught() {
    assert_eq!(driver::run(1..=50).wrong_rows, [""; 0]);
    plant(Some(Bug::LateSaleSubtractedAfterCount));
    let findings = driver::run(1..=50);
    println!(
        "LateSaleSubtractedAfterCount | shelf | {} of {} rows wrong",
        findings.wrong_rows.len(),
        findings.rows
    );
    assert!(!findings.wrong_rows.is_empty(), "{findings:?}");
}
