//! The rules for an order's payments, refunds and chargebacks.
//!
//! A provider's reports of one payment arrive in any order. Each takes the payment only further down this table, so their order does not
//! matter. The stored state says what the payment has done for its order, and the order's lists say whether its money has arrived.
//!
//! | furthest report | state | list |
//! |---|---|---|
//! | `Pending` | none | |
//! | `Failed` | `Failed` | |
//! | `Authorized` | `Accepted` or `RefundDue`, or `Failed` while an immediate order waits for the capture | `uncaptured` |
//! | `Succeeded` | `Accepted` or `RefundDue` | |
//! | `Revoked` | `Failed` | `revoked` |

mod captures;
pub mod chargebacks;
mod fitting;
pub mod held;
mod keys;
mod payments;
mod payouts;
mod purchase;
pub mod refunds;
mod revocations;
pub mod sharing;
