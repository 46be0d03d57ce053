//! The rules for holds: reservations, carts and blocks.

mod block;
mod cart;
mod ending;
mod expiry;
mod preorders;
pub mod reserve;
pub mod shortage;
mod sourcing;
