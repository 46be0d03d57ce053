//! The vocabulary of the state machine: commands go in, and replies, views and ledger records come out. `inventory` uses these types,
//! and they do not use it.

pub mod ledger;
pub mod orders;
pub mod replies;
pub mod scans;
pub mod stores;
pub mod values;
