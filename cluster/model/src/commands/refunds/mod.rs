//! The money that an order owes its buyer: refunds, and chargebacks, which withdraw them.

pub mod charge_back;
pub mod dismiss;
mod fitting;
mod held;
mod keys;
pub mod mark_failed;
pub mod mark_paid;
pub mod mark_payment_refunded;
pub mod records;
pub mod release;
pub mod request;
pub mod reverse_chargeback;
pub mod sharing;
pub mod whole_payments;
