//! Invariants of the ledger alone, checked without the history or the sequential model.
//!
//! Committed and blocked balances add up, no undated fulfillment takes blocked units, no write-off goes below zero, and a scoped
//! key moves stock only in its store.

use std::collections::{HashMap, HashSet};

use serde_json::Value;

use super::Report;
use crate::deferred::{Caller, STORES};

/// Checks the workload's `records`, and the scope of its API keys in the whole `ledger`.
pub fn check(ledger: &[Value], records: &[&Value], report: &mut Report) {
    check_scope(ledger, report);
    check_balances(records, report);
    check_shelf(records, report);
}

/// A store and an item.
pub(super) type Row<'a> = (&'a str, &'a str);

/// The row of a movement, or `None` for an order's event.
pub(super) fn row_of(record: &Value) -> Option<Row<'_>> {
    record["storeId"].as_str().zip(record["itemId"].as_str())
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
    let mut balances: HashMap<Row<'_>, (i64, i64)> = HashMap::new();
    let mut committed_holds = HashSet::new();
    for record in records {
        let Some(row) = row_of(record) else { continue };
        let (qty, hold) = (number(record, "qty"), record["holdId"].as_str());
        let stated = (number(record, "committed"), number(record, "blocked"));
        let (mut committed, mut blocked) = balances.insert(row, stated).unwrap_or_default();
        match record["kind"].as_str().unwrap_or_default() {
            "COMMITTED" => {
                committed_holds.insert((hold, row));
                committed += qty;
            }
            // A revoked payment releases its committed units and reserves them again.
            "RESERVED" => drop(committed_holds.remove(&(hold, row))),
            "CONFIRMED" | "RELEASED" if committed_holds.contains(&(hold, row)) => committed -= qty,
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
