//! Checks the leader's blocks of expired and recalled lots against the ledger: each bad arrival has exactly one, of its units. The leader
//! would release a second block by itself, so the final balances are no proof.

use std::collections::{BTreeMap, VecDeque};

use serde_json::Value;

use super::Report;
use crate::history::{Event, GOOD_LOT, LOT_DEPOT, LOT_STORE, LotEvent};

pub fn owns(record: &Value) -> bool {
    record["storeId"] == LOT_STORE || record["storeId"] == LOT_DEPOT
}

pub fn check(events: &[Event], ledger: &[Value], report: &mut Report) {
    // By item, the bad arrivals that have no block yet.
    let (mut waiting, mut bad_units) = (BTreeMap::<_, VecDeque<&Value>>::new(), 0);
    for record in ledger.iter().filter(|record| owns(record)) {
        let (waiting, is_in_store) =
            (waiting.entry(record["itemId"].as_str()).or_default(), record["storeId"] == LOT_STORE);
        let is_covered = |arrival: &mut &Value| {
            is_in_store
                && arrival["qty"] == record["qty"]
                && (arrival["lot"].is_null() || arrival["lot"] == record["lot"])
        };
        match record["kind"].as_str().unwrap_or_default() {
            "RECEIVED" | "TRANSFER_IN" if is_in_store && record["lot"] != GOOD_LOT => {
                bad_units += record["qty"].as_u64().unwrap_or(0);
                waiting.push_back(record);
            }
            "BLOCKED" if record["lot"] != GOOD_LOT && waiting.pop_front_if(is_covered).is_some() => {
                report.lot_blocks += 1;
            }
            "BLOCKED" | "RELEASED" => {
                report.violation("lot block", format_args!("no arrival accounts for {record}"));
            }
            _ => {}
        }
    }
    for arrival in waiting.values().flatten() {
        report.violation("lot on sale", format_args!("no block covers {arrival}"));
    }
    let mut first = None;
    for event in events {
        match event {
            Event::Lots(LotEvent::Stalled(why)) => report.violation("lot workload", why),
            Event::Lots(LotEvent::Listed { node, lots }) => {
                let blocked: u64 =
                    lots.as_array().into_iter().flatten().filter_map(|lot| lot["blockedQty"].as_u64()).sum();
                if blocked != bad_units {
                    report.violation(
                        "lot list",
                        format_args!("node {} lists {blocked} of {bad_units} units as blocked", node + 1),
                    );
                } else if *first.get_or_insert(lots) != lots {
                    report.violation(
                        "lot list",
                        format_args!("node {} lists other lots than the nodes before it", node + 1),
                    );
                }
            }
            _ => {}
        }
    }
}
