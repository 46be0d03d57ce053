//! Transfers between stores, and expected deliveries from suppliers. A delivery is stored as a transfer whose source is its destination.

pub mod amend;
pub mod arrival;
pub mod cancel;
pub mod close;
mod requests;
pub mod reschedule;
pub mod ship;
pub mod ship_request;
mod transit;
