//! Reads that decide which order gets the goods of a row, where an order can move, and which of its units a recall affects.

pub mod allocation;
pub mod item_units;
pub mod movable;
pub mod ranking;
pub mod rerouting;
pub mod supply;
