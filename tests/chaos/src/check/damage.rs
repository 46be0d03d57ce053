//! A node calls its ledger damaged only while somebody has damaged it: from the fault until it is healed.

use super::Report;
use crate::deferred::{Attempt, Response};
use crate::history::{End, Event};
use crate::wire::LEDGER_DAMAGED;

/// How faults begin that damage a ledger: bits that turn, and syncs that were none.
const HARM: [&str; 2] = ["damage: Ledger", "fsync-lies"];

/// Checks every refusal.
pub fn check(events: &[Event], report: &mut Report) {
    let mut is_harmed = false;
    for event in events {
        match event {
            Event::Fault { what, .. } => is_harmed = HARM.iter().any(|harm| what.starts_with(harm)),
            Event::End { call, end: End::NotDone(code), .. } if code == LEDGER_DAMAGED && !is_harmed => {
                report.violation("ledger damaged", format_args!("as call {call} was told"));
            }
            Event::FeedRefused { consumer, code, .. } if code == LEDGER_DAMAGED && !is_harmed => {
                report.violation("ledger damaged", format_args!("as {consumer} was told"));
            }
            Event::Deferred(Attempt { request, response: Response::Rejected(code), .. })
                if code == LEDGER_DAMAGED && !is_harmed =>
            {
                report.violation("ledger damaged", format_args!("in the response to {request:?}"));
            }
            Event::History { .. }
            | Event::Call { .. }
            | Event::End { .. }
            | Event::Feed { .. }
            | Event::FeedRefused { .. }
            | Event::ProbeWrite(_)
            | Event::SyncRead(_)
            | Event::IsolatedFault(_)
            | Event::DeadTransfer(_)
            | Event::Deferred(_) => {}
        }
    }
}
