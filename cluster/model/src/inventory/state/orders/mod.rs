//! Reads that decide which order gets the goods of a row, and where an order can move.

pub mod allocation;
pub mod movable;
pub mod ranking;
pub mod rerouting;
pub mod supply;
