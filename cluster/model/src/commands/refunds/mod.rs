//! The money that an order owes its buyer: refunds, and chargebacks, which withdraw them.
//!
//! Holdfast moves no money. It announces a refund as *due*, and a consumer of the feed has the payment provider pay it. [`crate::Owed`]
//! names either a whole payment or one refund record. Holdfast has no prices, so a refund may be *unpriced*: it lists only lines, which
//! that consumer prices. A payment's *rest* is its amount less its priced refunds. A *deposit* is a partial payment.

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
