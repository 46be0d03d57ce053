//! The model's two time scales. Cluster time drives deadlines and retention windows. UTC is shown to users and orders store facts.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode};

/// Milliseconds of uptime since the cluster was bootstrapped, measured by the monotonic clocks of its leaders.
///
/// Cluster time never decreases, is independent of wall clocks, and stops while the whole cluster is down.
#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Encode,
    BorrowDecode,
    Serialize,
    Deserialize,
)]
pub struct ClusterTime(pub u64);

impl ClusterTime {
    /// Adds `millis`, saturating on overflow.
    #[must_use]
    pub const fn plus(self, millis: u64) -> Self {
        Self(self.0.saturating_add(millis))
    }

    /// The milliseconds from `earlier` to this time, or 0 if `earlier` is later.
    #[must_use]
    pub const fn since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }

    /// Converts to UTC, given the offset between the two scales in milliseconds.
    #[must_use]
    pub const fn to_utc(self, offset_ms: i64) -> UtcMillis {
        UtcMillis(offset_ms.saturating_add_unsigned(self.0))
    }
}

/// Milliseconds since 1970-01-01T00:00:00Z. The model uses UTC to order sales and receipts relative to stock counts, and to compute
/// the age of a store event. Hold deadlines never depend on it.
#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Encode,
    BorrowDecode,
    Serialize,
    Deserialize,
)]
pub struct UtcMillis(pub i64);
