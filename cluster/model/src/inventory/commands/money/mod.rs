//! The rules for an order's payments, refunds and chargebacks.

pub mod chargebacks;
pub mod held;
mod payments;
pub mod refunds;
pub mod sharing;
