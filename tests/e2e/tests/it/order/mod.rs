//! The order service.

pub mod failures;
pub mod fulfillment;
pub mod relay;
pub mod rerouting;
