//! The order service.

pub mod failures;
pub mod fulfillment;
pub mod payments;
pub mod relay;
pub mod rerouting;
