//! Transfers between stores, and expected deliveries from suppliers. A delivery is stored as a transfer whose source is its destination.
//!
//! A *request* is a transfer that only reserves its units until it is shipped. A *fact* reports what has already happened, so it is never
//! refused for lack of stock. A *block* is a hold that keeps unsellable units off sale, and units that are sent from one travel blocked.

pub mod amend;
pub mod arrival;
pub mod cancel;
pub mod close;
mod costs;
mod found;
mod requests;
pub mod reschedule;
pub mod ship;
pub mod ship_request;
mod transit;
