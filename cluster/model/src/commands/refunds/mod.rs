//! The money that an order owes its buyer: refunds, and chargebacks, which withdraw them.

pub mod chargebacks;
mod fitting;
pub mod held;
mod keys;
mod payouts;
pub mod records;
pub mod sharing;
pub mod whole_payments;
