//! The rules for an order's goods. Each keeps the order and its hold consistent in one step.

pub mod cancellation;
pub mod edits;
pub mod fulfillment;
pub mod lines;
pub mod picks;
pub mod placing;
pub mod queue;
pub mod records;
pub mod returns;
mod substitutes;
