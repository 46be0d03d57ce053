//! The request body that reverses a movement.

use holdfast_model::{Command, CommandOptions, Reason, Reverse, Seq};

use crate::wire::macros::open_requests;

open_requests! {
    /// Says that a movement never happened.
    NewReversal {
        /// Why the movement is reversed. A request that repeats the reason is a retry.
        reason: Reason,
        ;
        /// Whether the movement may be its row's last count. The row is then as if that count had never been taken.
        withdraw_count?: bool,
    }
}

impl NewReversal {
    /// Converts the body into the command that reverses the ledger record `seq`.
    #[must_use]
    pub fn into_command(self, seq: u64) -> Command {
        let mut options = CommandOptions::default();
        options.withdraw_count = self.withdraw_count;
        Reverse::command(Seq(seq), self.reason).with_options(options)
    }
}
