//! Checks that a node reports `ledger_damaged` only between a fault that corrupts a ledger and the healing of that fault.

use super::Report;
use crate::deferred::{Attempt, Response};
use crate::history::{End, Event};
use crate::wire::LEDGER_DAMAGED;

/// The prefixes of the fault descriptions that can corrupt a ledger: bit flips, and fsyncs that persist nothing.
const CORRUPTING_FAULTS: [&str; 2] = ["damage: Ledger", "fsync-lies"];

/// Checks every `ledger_damaged` error in the history.
pub fn check(events: &[Event], report: &mut Report) {
    let mut may_be_corrupt = false;
    for event in events {
        match event {
            Event::Fault { what, .. } => {
                may_be_corrupt = CORRUPTING_FAULTS.iter().any(|prefix| what.starts_with(prefix));
            }
            Event::End { call, end: End::Rejected(code), .. }
                if code == LEDGER_DAMAGED && !may_be_corrupt =>
            {
                report.violation("ledger damaged", format_args!("in the response to call {call}"));
            }
            Event::FeedRefused { consumer, code, .. } if code == LEDGER_DAMAGED && !may_be_corrupt => {
                report.violation("ledger damaged", format_args!("in a response to consumer {consumer}"));
            }
            Event::Deferred(Attempt { request, response: Response::Rejected(code), .. })
                if code == LEDGER_DAMAGED && !may_be_corrupt =>
            {
                report.violation("ledger damaged", format_args!("in the response to {request:?}"));
            }
            Event::History { .. }
            | Event::Conditions { .. }
            | Event::Call { .. }
            | Event::End { .. }
            | Event::Feed { .. }
            | Event::FeedRefused { .. }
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
