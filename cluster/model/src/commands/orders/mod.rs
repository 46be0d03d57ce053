//! The rules for an order's goods. Each keeps the order and its hold consistent in one step.

mod basket;
pub mod cancellation;
mod edits;
pub mod fulfillment;
mod lines;
mod picks;
mod placing;
mod queue;
mod returns;
mod sold_units;
mod substitutes;
pub mod supply;
