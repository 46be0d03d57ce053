//! The request body that reverses a movement.

use holdfast_model::{Command, Reason, Reverse, Seq};

use crate::wire::macros::open_requests;

open_requests! {
    /// Says that a movement never happened.
    NewReversal {
        /// Why the movement is reversed. A request that repeats the reason is a retry.
        reason: Reason,
        ;
    }
}

impl NewReversal {
    /// Converts the body into the command that reverses the ledger record `seq`.
    #[must_use]
    pub fn into_command(self, seq: u64) -> Command {
        Reverse::command(Seq(seq), self.reason)
    }
}
