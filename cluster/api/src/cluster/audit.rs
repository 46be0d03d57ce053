//! The NDJSON lines of an audit that reports its progress: `GET /audit?progress=true`.

use serde::{Deserialize, Serialize};

use crate::wire::macros::open_responses;
use crate::{Audit, Problem};

/// One line of an audit. Progress lines come at least once a second, and the last line is the report or an error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum AuditLine {
    /// How far the audit has come.
    Progress(AuditProgress),
    /// The report. No line follows it.
    Audit(Box<Audit>),
    /// The error that aborted the audit. No line follows it.
    Error(Box<Problem>),
}

open_responses! {
    /// The progress of an audit.
    AuditProgress {
        /// `QUEUED` behind another audit of this node, then reading the `ARCHIVE`, replaying the `LEDGER` and checking the `STATE`.
        phase: String,
        /// The number of archive and ledger records read so far.
        done: u64,
        /// The number of records to read. It changes with concurrent writes and trims.
        total: u64,
    }
}

impl AuditProgress {
    /// Creates the body.
    #[must_use]
    pub fn new(phase: &str, done: u64, total: u64) -> Self {
        Self { phase: phase.to_owned(), done, total }
    }
}
