//! The vocabulary of the state machine: the values in commands, and the replies, views and ledger records that come out.

pub mod ledger;
pub mod orders;
pub mod replies;
pub mod scans;
pub mod stores;
pub mod values;
