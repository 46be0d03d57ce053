//! Setups and assertions that tests in several crates share.

pub mod backup;
pub mod feed_access;
pub mod requests;
pub mod store;
pub mod unicode;
pub mod upgrade;
