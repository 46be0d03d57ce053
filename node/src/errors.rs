//! Converts the replica's errors into the problems that clients receive. `http`, `auth` and `feed` call it.

use holdfast_api::{ErrorCode, Problem};
use holdfast_replica::{AdminError, ArchiveError, LedgerError, ReadError, SubmitError};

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
        SubmitError::Archive(error) => of_archive_error(error),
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

/// Builds the error response for an id that could not be looked up in the archive. Nothing was applied.
///
/// Any read or write can fail this way, and a released SDK reports a 503 with a new code as an unknown outcome. The response
/// therefore has the released code for history that a member is still fetching, and its `archive` member names the cause.
pub fn of_archive_error(error: &ArchiveError) -> Problem {
    let cause = match error {
        ArchiveError::TooLarge { .. } => return Problem::new(ErrorCode::TooLarge, error.to_string()),
        ArchiveError::CatchingUp { .. } => "CATCHING_UP",
        ArchiveError::Lost { .. } => "LOST",
        ArchiveError::Unreadable(_) => "UNREADABLE",
    };
    Problem::new(ErrorCode::LedgerRebuilding, error.to_string()).with("archive", cause)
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
        AdminError::Invalid(_) | AdminError::NoMajority(_) => {
            Problem::new(ErrorCode::InvalidMembership, error.to_string())
        }
        AdminError::ModelVersion(_) => Problem::new(ErrorCode::ModelVersion, error.to_string()),
        AdminError::InProgress => Problem::new(ErrorCode::MembershipBusy, error.to_string()),
        AdminError::LedgerNeeded(_) => Problem::new(ErrorCode::LedgerRebuilding, error.to_string()),
        AdminError::SnapshotCheck(_) => Problem::new(ErrorCode::BackupFailed, error.to_string()),
        AdminError::OutcomeUnknown => Problem::new(ErrorCode::OutcomeUnknown, error.to_string()),
        AdminError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}
