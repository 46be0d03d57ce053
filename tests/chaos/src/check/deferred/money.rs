//! Checks that money and goods match: no money is kept for goods that the buyer did not get, no goods leave for money that is known to
//! be revoked, and refunds never exceed what has arrived. What arrived and went back is in the books of the web shop's provider.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use serde_json::Value;

use super::Report;
use super::invariants::number;
use crate::deferred::shop::{Outcome, Settlement, ShopEvent, ShopRequest, Step};
use crate::deferred::{Response, UNIT_PRICE};

pub fn check(events: &[&ShopEvent], records: &[&Value], report: &mut Report) {
    let requests = Vec::from_iter(events.iter().filter_map(|event| match event {
        ShopEvent::Request(request) => Some(request),
        _ => None,
    }));
    check_responses(&requests, report);
    check_hand_overs(&requests, records, report);
    check_refunds(&requests, records, report);
    let mut fulfilled: HashMap<&str, u64> = HashMap::new();
    for record in records.iter().filter(|record| record["kind"] == "CONFIRMED") {
        *fulfilled.entry(text(record, "orderId")).or_default() += number(record, "qty").unsigned_abs();
    }
    for event in events {
        match event {
            ShopEvent::Settled(books) => {
                check_books(books, fulfilled.get(books.order.as_str()).copied().unwrap_or_default(), report);
            }
            ShopEvent::RefundRefused { order, refund, is_all_reported: true } => {
                report.violation("refund", format_args!("the provider does not have {refund:?} of {order}"));
            }
            ShopEvent::RefundRefused { .. } | ShopEvent::Request(_) => {}
        }
    }
}

fn text<'a>(record: &'a Value, field: &str) -> &'a str {
    record[field].as_str().unwrap_or_default()
}

/// Checks that every checkout of a cart returns the same order, and that no report of a payment is refused.
fn check_responses(requests: &[&ShopRequest], report: &mut Report) {
    let mut orders = HashMap::new();
    for request in requests.iter().filter(|request| request.response != Response::Unknown) {
        match (&request.step, &request.response) {
            (_, Response::Invalid(_)) => report.violation("invalid response", format_args!("{request:?}")),
            (Step::Report { .. }, Response::Refused { .. }) => {
                report.violation("refusal", format_args!("a shop must be able to pass on {request:?}"));
            }
            (Step::CheckOut(cart), _) if *orders.entry(cart).or_insert(&request.order) != &request.order => {
                report.violation(
                    "checkout",
                    format_args!("another checkout got {:?}: {request:?}", orders[cart]),
                );
            }
            _ => {}
        }
    }
}

/// Checks that each fulfillment has a payment that has bought its order and is not revoked. A revocation counts if it is earlier in
/// the ledger, or was acknowledged before the fulfillment was sent.
fn check_hand_overs(requests: &[&ShopRequest], records: &[&Value], report: &mut Report) {
    let mut revoked_at: HashMap<&str, u64> = HashMap::new();
    let mut sent_at = HashMap::new();
    for request in requests {
        match (&request.step, &request.response) {
            (Step::Report { payment, outcome: Outcome::Revoked, .. }, Response::Acknowledged { .. }) => {
                let earliest = revoked_at.entry(payment).or_insert(request.ended);
                *earliest = request.ended.min(*earliest);
            }
            (Step::HandOver { id, .. }, _) => drop(sent_at.insert(id.to_string(), request.started)),
            _ => {}
        }
    }
    let mut accepted: HashMap<&str, BTreeSet<&str>> = HashMap::new();
    let mut revoked = BTreeSet::new();
    for record in records {
        let payments = accepted.entry(text(record, "orderId")).or_default();
        match text(record, "kind") {
            "ORDER_COMMITTED" | "ORDER_PAYMENT_AUTHORIZED" | "ORDER_PAID" => {
                payments.insert(text(record, "paymentId"));
            }
            "ORDER_PAYMENT_REVOKED" => drop(revoked.insert(text(record, "paymentId"))),
            "ORDER_FULFILLED" => {
                let sent = sent_at.get(text(record, "fulfillmentId"));
                let is_revoked = |payment: &&str| {
                    revoked.contains(payment) || revoked_at.get(payment).is_some_and(|at| Some(at) < sent)
                };
                if payments.iter().all(is_revoked) {
                    let what = format_args!("goods left, but none of {payments:?} stands: {record}");
                    report.violation("revoked payment", what);
                }
            }
            _ => {}
        }
    }
}

/// What a payment has brought, and the due and paid refunds that draw on it.
#[derive(Default)]
struct Account<'a> {
    arrived: i64,
    /// The amounts by refund ID. A refund without an amount is priced outside the cluster, up to the rest of the payment.
    refunds: BTreeMap<&'a str, Option<i64>>,
}

/// Checks that a refund becomes due only if its payment covers it with the others. One without an amount needs a rest, and no refund
/// with an amount may follow it.
fn check_refunds(requests: &[&ShopRequest], records: &[&Value], report: &mut Report) {
    let mut accounts: HashMap<&str, Account<'_>> = HashMap::new();
    for request in requests {
        if let Step::Report { payment, outcome: Outcome::Succeeded, amount: Some(amount) } = &request.step {
            accounts.entry(payment).or_default().arrived = amount.cast_signed();
        }
    }
    for record in records {
        // A cancellation for which nothing is owed names no payment.
        let Some(payment) = record["paymentId"].as_str() else { continue };
        let (refund, amount) = (text(record, "refundId"), record["amountMinor"].as_i64());
        let account = accounts.entry(payment).or_default();
        match text(record, "kind") {
            "ORDER_PAID" if account.arrived == 0 => account.arrived = amount.unwrap_or_default(),
            "ORDER_PAYMENT_REVOKED" => account.arrived = 0,
            "ORDER_REFUND_WITHDRAWN" | "ORDER_REFUND_FAILED" => drop(account.refunds.remove(refund)),
            "ORDER_LINES_REFUNDED" => drop(account.refunds.insert(refund, amount)),
            "ORDER_LINES_CANCELLED" => {
                account.refunds.insert(refund, amount);
                let (arrived, refunded) = (account.arrived, account.refunds.values().flatten().sum::<i64>());
                let has_unpriced = account.refunds.values().any(Option::is_none);
                if refunded > arrived || (has_unpriced && (refunded == arrived || amount > Some(0))) {
                    let more = if has_unpriced { " and a refund without an amount" } else { "" };
                    report.violation(
                        "refund",
                        format_args!("{refunded}{more} on a payment of {arrived}: {record}"),
                    );
                }
            }
            _ => {}
        }
    }
}

/// Checks that a buyer has paid for the `fulfilled` units in the end, and for no others.
fn check_books(books: &Settlement, fulfilled: u64, report: &mut Report) {
    let price = UNIT_PRICE * books.handed_over;
    if fulfilled != books.handed_over {
        let kind = if fulfilled < books.handed_over { "lost" } else { "phantom write" };
        report.violation(kind, format_args!("the ledger has {fulfilled} fulfilled units for {books:?}"));
    }
    if !books.unreported.is_empty() {
        report.violation("refusal", format_args!("reports were refused to the end: {books:?}"));
    }
    if books.kept > price {
        report.violation("kept money", format_args!("the buyer got goods for only {price}: {books:?}"));
    }
    if books.kept + books.waived < price {
        report.violation("refund", format_args!("goods for {price} were refunded too: {books:?}"));
    }
}
