//! The rules for transfers between stores and for expected deliveries.

pub mod amend;
pub mod arrival;
pub mod cancel;
pub mod close;
mod requests;
pub mod reschedule;
pub mod ship;
pub mod ship_request;
mod transit;
