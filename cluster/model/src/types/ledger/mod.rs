//! The records of the ledger and of the archive.

pub mod archive;
pub mod links;
pub mod movement;
pub mod record;
pub mod reversal;
pub mod run_change;
