//! Checks a launch's limit against the ledger: no owner ever exceeds it, and none is refused while there is allowance left. An attempt
//! with an unknown outcome counts exactly if the ledger has it.

use std::collections::BTreeMap;

use serde_json::Value;

use super::Report;
use crate::history::{Event, LAUNCH_ITEM, LAUNCH_LIMIT, LaunchAttempt, LaunchResult, launch_owner};
use crate::wire;

pub fn owns(record: &Value) -> bool {
    record["itemId"] == LAUNCH_ITEM
}

pub fn check(events: &[Event], ledger: &[Value], report: &mut Report) {
    // By owner, the held and bought units after each of its records. By hold, the record that reserved it.
    let mut balances: BTreeMap<u64, Vec<(usize, u64)>> = BTreeMap::new();
    let mut reserved = BTreeMap::new();
    for (position, record) in ledger.iter().enumerate().filter(|(_, record)| owns(record)) {
        let Some(hold) = record["holdId"].as_str().and_then(wire::number) else { continue };
        let balances = balances.entry(launch_owner(hold)).or_default();
        let (before, qty) = (balances.last().map_or(0, |last| last.1), record["qty"].as_u64().unwrap_or(0));
        let after = match record["kind"].as_str() {
            Some("RESERVED") => before + qty,
            Some("RELEASED" | "EXPIRED") => before.saturating_sub(qty),
            _ => continue,
        };
        reserved.entry(hold).or_insert(position);
        balances.push((position, after));
        if after > LAUNCH_LIMIT.max(before) {
            report.violation("launch limit", format_args!("its owner has {after} units after {record}"));
        }
    }
    let mut bots: BTreeMap<u64, Vec<&LaunchAttempt>> = BTreeMap::new();
    for event in events {
        if let Event::Launch(attempt) = event {
            bots.entry(attempt.bot).or_default().push(attempt);
        }
    }
    let granted_at = |attempt: &&LaunchAttempt| {
        reserved.get(&attempt.hold).copied().filter(|_| attempt.result == LaunchResult::Granted)
    };
    for attempts in bots.values() {
        for (turn, attempt) in attempts.iter().enumerate() {
            let is_valid = match attempt.result {
                LaunchResult::Granted => reserved.contains_key(&attempt.hold),
                LaunchResult::OverLimit => {
                    report.launch_refusals += 1;
                    // It was decided between the bot's previous hold and its next one.
                    let from = attempts[..turn].iter().rev().find_map(granted_at).unwrap_or(0);
                    let to = attempts[turn..].iter().find_map(granted_at).unwrap_or(ledger.len());
                    let balances = balances.get(&launch_owner(attempt.hold)).map_or(&[][..], Vec::as_slice);
                    let first = balances.partition_point(|&(position, _)| position <= from).saturating_sub(1);
                    let mut possible = balances[first..].iter().take_while(|&&(position, _)| position < to);
                    !reserved.contains_key(&attempt.hold)
                        && possible.any(|(_, units)| units + attempt.qty > LAUNCH_LIMIT)
                }
                LaunchResult::Unknown => true,
                LaunchResult::Invalid(_) => false,
            };
            if !is_valid {
                report.violation("launch response", format_args!("the ledger contradicts {attempt:?}"));
            }
        }
    }
}
