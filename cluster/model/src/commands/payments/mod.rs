//! The payments of an order, and the commit of one that is not paid in advance.
//!
//! A provider's reports of one payment arrive in any order. Each takes the payment only further down this table, so their order does not
//! matter. The stored state says what the payment has done for its order, and the order's lists say whether its money has arrived.
//!
//! A *deposit* is a partial payment that sells nothing. The *final* payment buys the goods.
//!
//! | furthest report | state | list |
//! |---|---|---|
//! | `Pending` | none | |
//! | `Failed` | `Failed` | |
//! | `Authorized` | `Accepted` or `RefundDue`, or `Failed` while an immediate order waits for the capture | `uncaptured` |
//! | `Succeeded` | `Accepted` or `RefundDue` | |
//! | `Revoked` | `Failed` | `revoked` |

mod captures;
pub mod commit;
pub mod pay;
mod purchase;
mod revocations;
