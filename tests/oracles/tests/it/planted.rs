//! Checks that the simulated-shelf oracles detect deliberately injected bugs in the handling of physical goods.

use holdfast_model::planted::{Bug, plant};
use holdfast_oracles::{chain_driver as driver, desk, floor};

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

#[test]
fn the_days_that_catch_the_bugs_pass_without_them() {
    let online = driver::run_online(1..=50);
    assert_eq!(online.violations, [""; 0]);
    assert_eq!(online.missing(), [""; 0]);
    let on_floor = floor::driver::run(1..=200);
    assert_eq!(on_floor.violations, [""; 0]);
    assert_eq!(on_floor.missing(), [""; 0]);
    assert_eq!(desk::driver::run(1..=50).violations, [""; 0]);
}

/// Returns the violations that simulated days of online trade produce with `bug` planted.
fn violations_with(bug: Bug) -> Vec<String> {
    plant(Some(bug));
    let violations = driver::run_online(1..=50).violations;
    println!("{bug:?} | shelf | {} of 50 days wrong", violations.len());
    violations
}

#[test]
fn a_deferred_order_that_is_sold_at_payment_is_caught() {
    let violations = violations_with(Bug::DeferredSoldAtPayment);
    let is_at_payment = |it: &String| it.contains("the centre has") && it.contains("Pay {");
    assert!(violations.iter().any(is_at_payment), "{violations:#?}");
}

#[test]
fn units_that_are_returned_twice_are_caught() {
    let violations = violations_with(Bug::ReturnedTwice);
    assert!(violations.iter().any(|it| it.contains("more came back than left")), "{violations:#?}");
}

/// Returns the violations that simulated shop-floor days produce with `bug` planted.
fn floor_violations_with(bug: Bug) -> Vec<String> {
    plant(Some(bug));
    let violations = floor::driver::run(1..=50).violations;
    println!("{bug:?} | shelf | {} of 50 days wrong", violations.len());
    violations
}

#[test]
fn a_late_fulfillment_that_is_subtracted_after_a_count_is_caught() {
    let violations = floor_violations_with(Bug::LateFulfillmentSubtractedAfterCount);
    assert!(violations.iter().any(|it| it.contains("is booked as")), "{violations:#?}");
}

#[test]
fn a_reversal_that_is_added_after_a_count_is_caught() {
    let violations = floor_violations_with(Bug::ReversalAddedAfterCount);
    assert!(violations.iter().any(|it| it.contains("is booked as")), "{violations:#?}");
}

#[test]
fn a_scope_that_only_the_node_checks_is_caught() {
    let violations = floor_violations_with(Bug::ScopeCheckedOnlyByNode);
    assert!(violations.iter().any(|it| it.contains("from another store's shelf")), "{violations:#?}");
}

/// Returns the violations that simulated days at the order desk produce with `bug` planted.
fn desk_violations_with(bug: Bug) -> Vec<String> {
    plant(Some(bug));
    let violations = desk::driver::run(1..=50).violations;
    println!("{bug:?} | shelf | {} of 50 days wrong", violations.len());
    violations
}

#[test]
fn a_delivery_that_is_sold_twice_is_caught() {
    let violations = desk_violations_with(Bug::DeliverySoldTwice);
    assert!(violations.iter().any(|it| it.contains("promised twice")), "{violations:#?}");
}

#[test]
fn a_refund_after_a_chargeback_is_caught() {
    let at_desk = desk_violations_with(Bug::RefundAfterChargeback);
    let on_floor = floor::driver::run(1..=50).violations;
    for violations in [at_desk, on_floor] {
        assert!(violations.iter().any(|it| it.contains("has wrong refunds")), "{violations:#?}");
    }
}

#[test]
fn refunds_that_a_payment_cannot_cover_are_caught() {
    assert_eq!(desk::money::run(1..=300).violations, [""; 0]);
    for (bug, symptom) in [
        (Bug::RefundNotWithdrawn, "after its chargeback"),
        (Bug::UnpricedRefundIgnored, "more than it brought"),
    ] {
        plant(Some(bug));
        let violations = desk::money::run(1..=300).violations;
        println!("{bug:?} | shelf | {} of 300 orders wrong", violations.len());
        assert!(violations.iter().any(|it| it.contains(symptom)), "{violations:#?}");
    }
}
