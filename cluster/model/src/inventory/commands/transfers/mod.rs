//! The rules for transfers between stores and for expected deliveries.

pub mod arrival;
pub mod requests;
pub mod shipping;
pub mod transit;
