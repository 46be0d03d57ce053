//! The rules for transfers between stores and for expected deliveries.

pub mod arrival;
mod requests;
mod shipping;
pub mod transit;
