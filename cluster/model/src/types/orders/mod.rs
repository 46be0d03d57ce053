//! The parts of an order's life.

pub mod checkout;
pub mod fulfillment;
pub mod held;
pub mod progress;
pub mod sourcing;
