//! The order service.

pub mod checkout;
pub mod defaults;
pub mod failures;
pub mod fulfillment;
pub mod launch;
pub mod money;
pub mod pairing;
pub mod relay;
pub mod rerouting;
