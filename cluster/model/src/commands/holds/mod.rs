//! The rules for holds: reservations, carts and blocks.

pub mod allowance;
mod block;
mod cart;
pub mod deadlines;
mod ending;
mod expiry;
mod kits;
mod preorders;
pub mod reserve;
pub mod shortage;
mod sourcing;
