//! The response body for a run, which is an import or a posted stocktake.

use holdfast_model::{RunId, Seq};

use crate::wire::macros::open_responses;

open_responses! {
    /// The part of the ledger that has a run's movements. Other records can lie between them.
    Run {
        /// The run.
        run_id: RunId,
        /// The sequence number of its first movement.
        first_seq: u64,
        /// The sequence number of its latest movement.
        last_seq: u64,
    }
}

impl Run {
    /// Creates the body.
    #[must_use]
    pub const fn new(run_id: RunId, first: Seq, last: Seq) -> Self {
        Self { run_id, first_seq: first.0, last_seq: last.0 }
    }
}
