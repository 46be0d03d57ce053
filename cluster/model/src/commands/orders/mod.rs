//! The rules for an order's goods. Each keeps the order and its hold consistent in one step.

mod basket;
pub mod cancel;
pub mod cancellation;
pub mod edit;
pub mod extend;
pub mod fulfillment;
mod lines;
pub mod pick;
pub mod place;
mod queue;
pub mod replace_lines;
pub mod reroute;
pub mod returns;
mod sold_units;
mod substitutes;
pub mod supply;
