//! Checks that a payment is never accepted for units that the cluster knew to be gone, unless its caller asked for that, and that none
//! is refunded while its units are there. What the cluster knew is what its ledger says.

use std::collections::{BTreeMap, HashMap, HashSet};

use serde_json::Value;

use super::coverage::{PAID_WHILE_OVERSOLD, REFUNDED_FOR_GONE_GOODS};
use super::invariants::{Row, number, row_of};
use super::{Attempts, Report};
use crate::deferred::{Action, wire};

/// The units that a row has after `movement` for buyers who have yet to pay.
fn left(movement: &Value) -> i64 {
    number(movement, "available") + number(movement, "reserved")
        - number(movement, "blocked")
        - number(movement, "committed")
}

pub fn check(attempts: &Attempts<'_>, records: &[&Value], report: &mut Report) {
    let mut latest: HashMap<Row<'_>, &Value> = HashMap::new();
    let mut holds: HashMap<Option<&str>, BTreeMap<Row<'_>, i64>> = HashMap::new();
    let (mut statuses, mut rejected) = (HashMap::new(), HashSet::new());
    for &record in records {
        let lines = holds.entry(record["holdId"].as_str()).or_default();
        if let Some(row) = row_of(record) {
            latest.insert(row, record);
            lines.extend((record["kind"] == "RESERVED").then(|| (row, number(record, "qty"))));
            continue;
        }
        // The capture of an authorization finds its units committed already.
        let before = statuses.insert(record["orderId"].as_str(), record["status"].as_str()).flatten();
        // A payment is announced as due again after its capture, and after a failed refund.
        let is_rejection =
            record["kind"] == "ORDER_REFUND_DUE" && rejected.insert(record["paymentId"].as_str());
        let Some(before @ ("PLACED" | "EXPIRED")) = before else { continue };
        if record["kind"] == "ORDER_PAID" || record["kind"] == "ORDER_COMMITTED" {
            // The payment's own units are committed by now.
            let is_gone = lines.keys().any(|row| left(latest[row]) < 0);
            let is_oversold = lines.keys().any(|row| number(latest[row], "available") < 0);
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
        } else if is_rejection {
            // An expired order has lost its place, so other reservations count against it.
            let units =
                |movement| if before == "PLACED" { left(movement) } else { number(movement, "available") };
            let is_there = lines.iter().all(|(row, qty)| units(latest[row]) >= *qty);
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
