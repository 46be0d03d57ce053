//! The replicated clock and counters: cluster time, the ledger's bounds and the model version.
//!
//! `apply` advances them. Their encoding is part of the snapshot header and of the digest.

use serde::{Deserialize, Serialize};

use crate::{ClusterTime, Seq, UtcMillis};

/// The most that UTC steps back between two leaders whose clocks agree. A larger step shows that a clock was wrong.
pub const MAX_CLOCK_STEP_MS: i64 = 5000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clock {
    pub now: ClusterTime,
    pub utc_offset_ms: Option<i64>,
    pub last_seq: Seq,
    pub ledger_start: Seq,
    pub model_version: u32,
    /// The creation number of the newest subscription or dead letter.
    pub last_number: u64,
    /// The last ledger record from before model version 10. A snapshot stores this apart from the clock, whose encoding predates it.
    #[serde(skip)]
    pub version_10_after: Seq,
    /// The number of notices that could not be stored, and when the last one arose. A snapshot stores this apart too.
    #[serde(skip)]
    pub dropped_notices: Option<(u64, UtcMillis)>,
}

impl Default for Clock {
    /// The clock before the first entry.
    fn default() -> Self {
        Self {
            now: ClusterTime(0),
            utc_offset_ms: None,
            last_seq: Seq(0),
            ledger_start: Seq(1),
            model_version: 1,
            last_number: 0,
            version_10_after: Seq(0),
            dropped_notices: None,
        }
    }
}

impl Clock {
    /// The current UTC time, and its offset from cluster time in milliseconds.
    pub fn utc(&self) -> (UtcMillis, i64) {
        let offset_ms = self.utc_offset_ms.unwrap_or_default();
        (self.now.to_utc(offset_ms), offset_ms)
    }
}
