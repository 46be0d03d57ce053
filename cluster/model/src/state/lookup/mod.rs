//! The leader's look-ups in the archive and the ledger. It runs them before it proposes a request, so that `apply` needs no I/O.

pub mod agreement;
pub mod archive;
pub mod count;
pub mod count_withdrawal;
mod documents;
pub mod reversal;
