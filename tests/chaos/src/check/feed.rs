//! Checks that every feed consumer received the ledger's records in order and exactly once, whichever nodes served it.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::Report;
use crate::consumer::hash;
use crate::history::Event;
use crate::wire::LEDGER_DAMAGED;

/// A consumer whose name has this prefix subscribes to one kind of record. The rest of the name is that kind.
pub const ONLY: &str = "only ";

/// The error codes with which a node may reject a valid cursor. The `damage` checker decides whether `ledger_damaged` was justified.
const TRANSIENT_ERRORS: [&str; 6] =
    ["no_leader", "ledger_rebuilding", "stopped", "overloaded", "slow_reader", LEDGER_DAMAGED];

/// Checks every consumer.
pub fn check(events: &[Event], ledger: &[Value], report: &mut Report) {
    let hashes: Vec<u64> = ledger.iter().map(hash).collect();
    let mut last: BTreeMap<&str, u64> = BTreeMap::new();
    let mut broken = BTreeSet::new();
    for event in events {
        match event {
            Event::Feed { consumer, node, records } => {
                let at = last.entry(consumer).or_default();
                for (seq, hash) in records {
                    report.delivered += 1;
                    let expected = next(ledger, *at, consumer.strip_prefix(ONLY));
                    if expected != Some(*seq) && broken.insert((consumer, *seq)) {
                        let what = format_args!(
                            "{consumer} received record {seq} after {at} from node {}, expected {expected:?}",
                            node + 1
                        );
                        report.violation("feed order", what);
                    }
                    let index = usize::try_from(*seq).ok().and_then(|seq| seq.checked_sub(1));
                    if index.and_then(|index| hashes.get(index)) != Some(hash) {
                        let what = format_args!(
                            "{consumer} received a record {seq} from node {} that differs from the ledger",
                            node + 1
                        );
                        report.violation("feed content", what);
                    }
                    *at = *seq;
                }
            }
            Event::FeedRefused { consumer, node, code } if !TRANSIENT_ERRORS.contains(&code.as_str()) => {
                let what =
                    format_args!("node {} rejected a valid cursor of {consumer} with {code}", node + 1);
                report.violation("feed refused", what);
            }
            Event::FeedRefused { .. }
            | Event::History { .. }
            | Event::Conditions { .. }
            | Event::Call { .. }
            | Event::End { .. }
            | Event::Fault { .. }
            | Event::ProbeWrite(_)
            | Event::SyncRead(_)
            | Event::IsolatedFault(_)
            | Event::DeadTransfer(_)
            | Event::Deferred(_)
            | Event::Shop(_)
            | Event::Launch(_)
            | Event::Lots(_)
            | Event::Agent(_) => {}
        }
    }
}

/// The sequence number of the first record after `at` that matches the `kind` filter.
fn next(ledger: &[Value], at: u64, kind: Option<&str>) -> Option<u64> {
    let from = usize::try_from(at).ok()?;
    let wanted = |record: &&Value| kind.is_none_or(|kind| record["kind"] == kind);
    ledger.get(from..)?.iter().find(wanted)?["seq"].as_u64()
}
