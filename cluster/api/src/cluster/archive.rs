//! Response bodies of the archive routes. The archive holds the ended holds, orders and transfers, event ids and idempotency keys
//! that have left memory. Its records have consecutive positions, starting at 1.

use std::fmt;

use holdfast_model::Seq;
use serde::{Deserialize, Serialize};

/// One member's copy of the archive.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ArchiveStatus {
    /// The position of the oldest retained record.
    pub start: u64,
    /// The position up to which records are on disk only. Later ones are also still in memory.
    pub covered: u64,
    /// The position of the newest record, or 0 if nothing has been archived.
    pub last: u64,
    /// The position up to which this member can look up ids.
    pub indexed: u64,
    /// The records that this member lacks and is fetching from the others, or null.
    pub gap: Option<ArchiveRange>,
    /// The records that no member has, or null. Look-ups fail until they are restored or their loss is accepted.
    pub lost: Option<ArchiveRange>,
    /// The size of the records on disk, in bytes.
    pub size_bytes: u64,
    /// The size of the index on disk, in bytes.
    pub index_size_bytes: u64,
}

/// Consecutive records of the archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ArchiveRange {
    /// The position of the first record.
    pub first: u64,
    /// The position of the last record.
    pub last: u64,
}

impl ArchiveRange {
    /// The records from `first` to `last`, inclusive.
    #[must_use]
    pub const fn new(first: Seq, last: Seq) -> Self {
        Self { first: first.0, last: last.0 }
    }
}

impl fmt::Display for ArchiveRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to {}", self.first, self.last)
    }
}
