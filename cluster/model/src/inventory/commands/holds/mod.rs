//! The rules for holds: reservations, carts and blocks.

pub mod block;
pub mod cart;
pub mod ending;
pub mod expiry;
pub mod preorders;
pub mod reserve;
pub mod sourcing;
