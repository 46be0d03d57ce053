//! Checks that a transfer of leadership to a dead member is refused at once and causes no election.
//!
//! With one member dead, any stall of the other two causes an unrelated election. An attempt that coincides with an election is
//! therefore inconclusive, and is repeated a few times. A node that wrongly starts the transfer makes every attempt inconclusive.

use super::Report;
use crate::history::{Event, TransferAttempt};

/// The status and code with which a node refuses a transfer.
const REFUSAL: (Option<u16>, Option<&str>) = (Some(422), Some("invalid_membership"));

/// The longest that a refusal may take, in milliseconds. It leaves the leader time to try to reach the member.
const REFUSAL_BOUND_MS: u64 = 2000;

/// The verdict on one attempt to transfer leadership to a dead member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferVerdict {
    /// The request was refused in time, and the term did not change.
    Refused,
    /// The attempt is inconclusive: the response was late, missing or a 503, or there was an election.
    Disturbed,
    /// The response is wrong in a way that neither an election nor a slow machine explains.
    Wrong,
}

impl TransferVerdict {
    /// Classifies an attempt.
    #[must_use]
    pub fn of(attempt: &TransferAttempt) -> Self {
        let is_refusal = (attempt.status, attempt.code.as_deref()) == REFUSAL;
        if is_refusal && attempt.took_ms <= REFUSAL_BOUND_MS && attempt.term_after == attempt.term_before {
            Self::Refused
        } else if is_refusal || matches!(attempt.status, None | Some(503)) {
            Self::Disturbed
        } else {
            Self::Wrong
        }
    }
}

/// Checks every recorded attempt to transfer leadership to a dead member.
pub fn check(events: &[Event], report: &mut Report) {
    for event in events {
        if let Event::DeadTransfer(attempts) = event {
            let verdicts: Vec<TransferVerdict> = attempts.iter().map(TransferVerdict::of).collect();
            if verdicts.contains(&TransferVerdict::Wrong) || !verdicts.contains(&TransferVerdict::Refused) {
                let what = format_args!("not refused at once and without an election: {attempts:?}");
                report.violation("dead transfer", what);
            }
        }
    }
}
