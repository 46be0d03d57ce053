//! Checks that a payment is never accepted for units that the cluster knew to be gone, unless its caller asked for that, and that none
//! is refunded while its units are there. What the cluster knew is what its ledger says.

use std::collections::HashMap;

use serde_json::Value;

use super::coverage::{PAID_WHILE_OVERSOLD, REFUNDED_FOR_GONE_GOODS};
use super::invariants::number;
use super::{Attempts, Report};
use crate::deferred::{Action, wire};

/// The units that a row has after `movement` for buyers who have yet to pay.
fn left(movement: &Value) -> i64 {
    number(movement, "available") + number(movement, "reserved")
        - number(movement, "blocked")
        - number(movement, "committed")
}

pub fn check(attempts: &Attempts<'_>, ledger: &[Value], report: &mut Report) {
    let mut latest: HashMap<(u64, usize), &Value> = HashMap::new();
    let mut holds: HashMap<Option<&str>, Vec<_>> = HashMap::new();
    for record in ledger.iter().filter(|record| wire::owns(record)) {
        let lines = holds.entry(record["holdId"].as_str()).or_default();
        if let Some(row) = wire::row_of(record) {
            latest.insert(row, record);
            lines.extend((record["kind"] == "RESERVED").then(|| (row, number(record, "qty"))));
        } else if record["kind"] == "ORDER_PAID" {
            // The payment's own units are committed by now.
            let is_gone = lines.iter().any(|(row, _)| left(latest[row]) < 0);
            let is_oversold = lines.iter().any(|(row, _)| number(latest[row], "available") < 0);
            let request =
                wire::request_id(record).and_then(|id| attempts.get(&id)).map(|retries| retries[0].request);
            if is_gone
                && !request.is_some_and(|it| matches!(it.action, Action::Pay { accepts_short: true, .. }))
            {
                report.violation(
                    "gone goods",
                    format_args!("a payment was accepted for units that are gone: {record}"),
                );
            }
            report.deferred.count_if(is_oversold && !is_gone, PAID_WHILE_OVERSOLD);
        } else if record["kind"] == "ORDER_REFUND_DUE" && record["status"] == "PLACED" {
            let is_there = lines.iter().all(|(row, qty)| left(latest[row]) >= *qty);
            if is_there {
                report.violation(
                    "needless refund",
                    format_args!("a payment was refunded while its units are there: {record}"),
                );
            }
            report.deferred.count_if(!is_there, REFUNDED_FOR_GONE_GOODS);
        }
    }
}
