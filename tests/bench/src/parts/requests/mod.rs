//! The benchmarks of request throughput, latency and CPU cost.

pub mod baseline;
pub mod batch;
pub mod budget;
pub mod connections;
pub mod delay;
pub mod disk_tail;
pub mod feed;
pub mod fulfillment;
pub mod hot;
pub mod latency;
pub mod order;
pub mod profile;
pub mod read;
pub mod replay;
pub mod reserve;
pub mod sdks;
pub mod security;
pub mod threads;
