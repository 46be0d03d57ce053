//! Converts the replica's errors into the problems that clients receive. `http`, `auth` and `feed` call it.

use holdfast_api::{ErrorCode, Problem};
use holdfast_replica::{AdminError, LedgerError, ReadError, SubmitError};

/// Builds the error response for commands that could not be submitted or whose outcome is unknown.
pub fn of_submit_error(error: &SubmitError) -> Problem {
    match error {
        SubmitError::NotLeader { leader } => {
            Problem::new(ErrorCode::NoLeader, "leadership is changing").with("leader", leader.http.as_str())
        }
        SubmitError::NoLeader => Problem::new(ErrorCode::NoLeader, error.to_string()),
        SubmitError::Overloaded { queued } => {
            Problem::new(ErrorCode::Overloaded, error.to_string()).with("queued", *queued)
        }
        SubmitError::OutcomeUnknown => Problem::new(ErrorCode::OutcomeUnknown, error.to_string()),
        SubmitError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}

/// Builds the error response for a failed linearizable read.
pub fn of_read_error(error: &ReadError) -> Problem {
    match error {
        ReadError::NoLeader => Problem::new(ErrorCode::NoLeader, error.to_string()),
        ReadError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}

/// Builds the error response for a failed ledger read.
pub fn of_ledger_error(error: &LedgerError) -> Problem {
    match error {
        LedgerError::Compacted { oldest } => {
            Problem::new(ErrorCode::CursorCompacted, error.to_string()).with("oldestSeq", oldest.0)
        }
        LedgerError::Rebuilding { .. } => Problem::new(ErrorCode::LedgerRebuilding, error.to_string()),
        LedgerError::Damaged(_) => Problem::new(ErrorCode::LedgerDamaged, error.to_string()),
        LedgerError::Full(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}

/// Builds the error response for a failed administrative operation, such as a membership change.
pub fn of_admin_error(error: &AdminError) -> Problem {
    match error {
        AdminError::NotLeader { leader } => {
            Problem::new(ErrorCode::NoLeader, "leadership is changing").with("leader", leader.http.as_str())
        }
        AdminError::NoLeader => Problem::new(ErrorCode::NoLeader, error.to_string()),
        AdminError::Invalid(_) => Problem::new(ErrorCode::InvalidMembership, error.to_string()),
        AdminError::ModelVersion(_) => Problem::new(ErrorCode::ModelVersion, error.to_string()),
        AdminError::InProgress => Problem::new(ErrorCode::MembershipBusy, error.to_string()),
        AdminError::LedgerNeeded(_) => Problem::new(ErrorCode::LedgerRebuilding, error.to_string()),
        AdminError::OutcomeUnknown => Problem::new(ErrorCode::OutcomeUnknown, error.to_string()),
        AdminError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}
