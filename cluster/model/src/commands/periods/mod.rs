//! Closes and reopens the chain's books.
//!
//! A close takes many log entries, because it may change the cost of every item. [`close`] fixes the period's end and the last ledger
//! record that counts, and from then on no cost can be dated into it. The leader computes the averages and the stores' totals from
//! the ledger, and logs them with [`advance`]. Only once all are stored do the averages enter the catalog, so a new leader can compute
//! them again from the same costs, or else continue without computing anything.

pub mod advance;
pub mod close;
pub mod reopen;
pub mod set_time_zone;
