//! The change feed, and the snapshots and copies from which a reader starts.

pub mod feed;
pub mod feed_orders;
pub mod store_copy;
