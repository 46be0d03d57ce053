//! The simulated callers of the cluster.

pub mod client;
pub mod consumer;
pub mod feed_text;
pub mod returning_client;
