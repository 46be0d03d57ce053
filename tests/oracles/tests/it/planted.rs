//! Checks that the simulated shop detects deliberately injected bugs in the handling of goods and money.

use holdfast_model::MODEL_VERSION;
use holdfast_model::planted::{Bug, plant};
use holdfast_oracles::shop::harness::run;
use holdfast_oracles::shop::traffic::Day;

/// Asserts that some day has a violation with all the `symptoms` while `bug` is planted, and none without it.
fn assert_caught(bug: Bug, day: Day, symptoms: &[&str]) {
    let days = if day.has_one_order() { 300 } else { 50 };
    let violation = |seed| run(day, seed..=seed, MODEL_VERSION).violations.pop();
    let catches =
        |&seed: &u64| violation(seed).is_some_and(|it| symptoms.iter().all(|symptom| it.contains(symptom)));
    plant(Some(bug));
    let seed = (1..=days).find(catches).unwrap_or_else(|| panic!("{days} days miss {bug:?}"));
    println!("{bug:?} | shelf | {seed}");
    plant(None);
    assert_eq!(violation(seed), None);
}

#[test]
fn a_late_sale_that_is_subtracted_after_a_count_is_caught() {
    assert_caught(Bug::LateSaleSubtractedAfterCount, Day::TILLS, &["is booked as"]);
}

#[test]
fn a_deferred_order_that_is_sold_at_payment_is_caught() {
    assert_caught(Bug::DeferredSoldAtPayment, Day::ONLINE, &["other units are open", "Pay("]);
}

#[test]
fn units_that_are_returned_twice_are_caught() {
    assert_caught(Bug::ReturnedTwice, Day::ONLINE, &["more came back than left"]);
}

#[test]
fn a_late_fulfillment_that_is_subtracted_after_a_count_is_caught() {
    assert_caught(Bug::LateFulfillmentSubtractedAfterCount, Day::MISTAKES, &["is booked as"]);
}

#[test]
fn a_reversal_that_is_added_after_a_count_is_caught() {
    assert_caught(Bug::ReversalAddedAfterCount, Day::MISTAKES, &["is booked as"]);
}

#[test]
fn a_scope_that_only_the_node_checks_is_caught() {
    assert_caught(Bug::ScopeCheckedOnlyByNode, Day::MISTAKES, &["from another store's shelf"]);
}

#[test]
fn a_delivery_that_is_sold_twice_is_caught() {
    assert_caught(Bug::DeliverySoldTwice, Day::PREORDERS, &["promised twice"]);
}

#[test]
fn a_refund_after_a_chargeback_is_caught() {
    assert_caught(Bug::RefundAfterChargeback, Day::PREORDERS, &["has wrong refunds"]);
    assert_caught(Bug::RefundAfterChargeback, Day::MISTAKES, &["has wrong refunds"]);
}

#[test]
fn refunds_that_a_payment_cannot_cover_are_caught() {
    assert_caught(Bug::RefundNotWithdrawn, Day::MONEY, &["after its chargeback"]);
    assert_caught(Bug::UnpricedRefundIgnored, Day::MONEY, &["exceeds what is left"]);
}

#[test]
fn reports_of_one_act_that_are_added_up_are_caught() {
    assert_caught(Bug::ReportsAddedUp, Day::REPORTERS, &["other units"]);
}

#[test]
fn a_refund_for_goods_that_have_left_is_caught() {
    assert_caught(Bug::RefundNotHeld, Day::REPORTERS, &["due for goods that have left"]);
}

#[test]
fn a_payment_that_is_accepted_for_goods_that_are_gone_is_caught() {
    assert_caught(Bug::PaidForGoodsThatAreGone, Day::PREORDERS, &["knew to be gone", "Pay("]);
}

#[test]
fn a_payment_that_is_refunded_while_its_goods_are_there_is_caught() {
    assert_caught(Bug::RefundedForGoodsThatAreThere, Day::PREORDERS, &["refunded while its goods are there"]);
}

#[test]
fn an_authorization_for_goods_that_are_gone_is_caught() {
    assert_caught(Bug::AuthorizedForGoodsThatAreGone, Day::CARDS, &["knew to be gone", "status: Authorized"]);
}

#[test]
fn goods_that_leave_after_a_revocation_are_caught() {
    assert_caught(
        Bug::RevokedOrderStaysPaid,
        Day::PROVIDER,
        &["goods left for money that is known to be revoked"],
    );
}

#[test]
fn refunds_that_exceed_a_smaller_capture_are_caught() {
    assert_caught(
        Bug::RefundsExceedCapture,
        Day::PROVIDER,
        &["exceeds what is left of the money that arrived"],
    );
}
