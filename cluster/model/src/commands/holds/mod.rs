//! The rules for holds: reservations, carts and blocks.

pub mod allowance;
pub mod basket;
pub mod block;
pub mod claims;
pub mod confirm;
pub mod deadlines;
mod ending;
mod expiry;
pub mod extend;
mod kits;
mod preorders;
pub mod release;
pub mod replace_lines;
pub mod reserve;
pub mod shortage;
mod sourcing;
pub mod unblock;
