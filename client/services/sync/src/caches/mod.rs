//! Copies of the cluster's state that the feed does not carry, which stock and availability reads need.

pub mod cache_file;
pub mod groups;
pub mod kits;
pub mod off_sale;
pub mod silent;
