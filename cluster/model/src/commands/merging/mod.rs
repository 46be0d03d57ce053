//! Merges one item into another, in as many steps as its stores need.
//!
//! The first step makes the item an alias. Each step then moves whole rows, and the last ones move the codes and the kits. What is
//! left to do follows from the state, so any caller can resume a merge.

mod balances;
pub mod merge;
mod plan;
mod rows;
