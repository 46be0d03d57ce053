//! Invariants of the ledger alone, checked without the history or the sequential model.
//!
//! Committed and blocked balances add up, no undated fulfillment takes blocked units, no write-off goes below zero, a scoped key
//! moves stock only in its store, and refunds stay within the payment.

use std::collections::{HashMap, HashSet};

use serde_json::Value;

use super::Report;
use crate::deferred::{Caller, STORES, wire};

pub fn check(ledger: &[Value], report: &mut Report) {
    check_scope(ledger, report);
    let records: Vec<&Value> = ledger.iter().filter(|record| wire::owns(record)).collect();
    check_balances(&records, report);
    check_shelf(&records, report);
    check_refunds(&records, report);
}

/// A numeric field. The ledger omits some that are 0.
pub(super) fn number(record: &Value, field: &str) -> i64 {
    record[field].as_i64().unwrap_or_default()
}

/// Checks that a store-scoped API key never changed the stock of another store.
fn check_scope(ledger: &[Value], report: &mut Report) {
    for (index, store) in STORES.into_iter().enumerate() {
        let actor = Caller::Store(index).actor();
        for record in ledger.iter().filter(|record| record["actor"] == actor) {
            if record["storeId"].as_str().is_some_and(|other| other != store) {
                report.violation("scope", format_args!("{actor} may act only in {store}: {record}"));
            }
        }
    }
}

/// Checks that each movement changes its row's committed and blocked stock by the movement's quantity, and that the reserved balance
/// includes both.
fn check_balances(records: &[&Value], report: &mut Report) {
    let mut balances: HashMap<(u64, usize), (i64, i64)> = HashMap::new();
    let mut committed_holds = HashSet::new();
    for record in records {
        let Some(row) = wire::row_of(record) else { continue };
        let (qty, hold) = (number(record, "qty"), record["holdId"].as_str());
        let stated = (number(record, "committed"), number(record, "blocked"));
        let (mut committed, mut blocked) = balances.insert(row, stated).unwrap_or_default();
        match record["kind"].as_str().unwrap_or_default() {
            "COMMITTED" => {
                committed_holds.insert(hold);
                committed += qty;
            }
            "CONFIRMED" | "RELEASED" if committed_holds.contains(&hold) => committed -= qty,
            "BLOCKED" => blocked += qty,
            "RELEASED" | "WRITTEN_OFF" if record["orderId"].is_null() => blocked -= qty,
            _ => {}
        }
        if (committed, blocked) != stated || committed + blocked > number(record, "reserved") {
            let what =
                format_args!("the movements add up to {committed} committed and {blocked} blocked: {record}");
            report.violation("balance", what);
        }
    }
}

/// Checks that a fulfillment without `occurredAt` takes no blocked units, and that a write-off takes no more units than are on hand.
fn check_shelf(records: &[&Value], report: &mut Report) {
    for record in records.iter().filter(|record| record["occurredAt"].is_null()) {
        let on_hand = number(record, "available") + number(record, "reserved");
        let blocked = number(record, "blocked");
        if record["kind"] == "CONFIRMED" && blocked > 0 && on_hand < blocked {
            report.violation("blocked stock", format_args!("a fulfillment took blocked units: {record}"));
        }
        if record["kind"] == "WRITTEN_OFF" && on_hand < 0 {
            report.violation("below zero", format_args!("a write-off took more than was on hand: {record}"));
        }
    }
}

/// Checks that an order's refunds do not exceed its payment. A refund without an amount is priced outside the cluster, up to the
/// rest of the payment. It therefore needs a rest, and no refund with an amount may follow it.
fn check_refunds(records: &[&Value], report: &mut Report) {
    #[derive(Default)]
    struct Money {
        paid: i64,
        refunded: i64,
        has_unpriced_refund: bool,
    }
    let mut orders: HashMap<Option<&str>, Money> = HashMap::new();
    for record in records {
        let money = orders.entry(record["orderId"].as_str()).or_default();
        if record["kind"] == "ORDER_PAID" {
            money.paid = number(record, "amountMinor");
        } else if record["kind"] == "ORDER_LINES_CANCELLED" {
            money.refunded += number(record, "amountMinor");
            money.has_unpriced_refund |= record["amountMinor"].is_null();
            let Money { paid, refunded, has_unpriced_refund } = *money;
            let takes_the_rest = refunded == paid || number(record, "amountMinor") > 0;
            if refunded > paid || (has_unpriced_refund && takes_the_rest) {
                let more = if has_unpriced_refund { " and a refund without an amount" } else { "" };
                report.violation("refund", format_args!("{refunded}{more} on a payment of {paid}: {record}"));
            }
        }
    }
}
