//! The error type of every SDK call. Its variants tell the caller whether a failed write may have been applied.

use holdfast_api::{ErrorCode, Problem};

/// Why a call failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The client's configuration or an argument is invalid. Nothing was sent.
    #[error("{0}")]
    Invalid(String),
    /// The cluster refused the request. Nothing was changed, and retrying will not help.
    #[error("{}: {}", .0.code.as_str(), .0.detail)]
    Refused(Box<Problem>),
    /// No node accepted the request before the timeout. Nothing was changed.
    #[error("the cluster is not available: {detail}")]
    Unavailable {
        /// Why the last attempt failed.
        detail: String,
        /// The last problem that a node returned, if any.
        problem: Option<Box<Problem>>,
    },
    /// The request was sent and may or may not have been applied. It is safe to retry with the same ID or idempotency key.
    #[error("the request may or may not have been applied: {0}")]
    OutcomeUnknown(String),
    /// A node sent a response that violates the API contract. The request may or may not have been applied.
    #[error("invalid response: {0}")]
    Protocol(String),
}

impl Error {
    /// The problem that the cluster returned, if any.
    #[must_use]
    pub fn problem(&self) -> Option<&Problem> {
        match self {
            Self::Refused(problem) => Some(problem),
            Self::Unavailable { problem, .. } => problem.as_deref(),
            Self::Invalid(_) | Self::OutcomeUnknown(_) | Self::Protocol(_) => None,
        }
    }

    /// The code of the problem that the cluster returned, if any.
    #[must_use]
    pub fn code(&self) -> Option<ErrorCode> {
        self.problem().map(|problem| problem.code)
    }

    /// Appends `advice` to the message if the outcome is unknown. Other errors are returned unchanged.
    #[must_use]
    pub fn about(self, advice: &str) -> Self {
        match self {
            Self::OutcomeUnknown(detail) => Self::OutcomeUnknown(format!("{detail}; {advice}")),
            Self::Protocol(detail) => Self::Protocol(format!("{detail}; {advice}")),
            other => other,
        }
    }

    /// Whether a retry may succeed: no node accepted the request, or its outcome is unknown.
    #[must_use]
    pub const fn may_pass(&self) -> bool {
        match self {
            Self::Unavailable { .. } | Self::OutcomeUnknown(_) => true,
            Self::Invalid(_) | Self::Refused(_) | Self::Protocol(_) => false,
        }
    }
}
