//! Publishes every feed record to message brokers (sinks), in order and at least once. One task runs per sink.
//!
//! A sink's cursor is stored in the service's directory, and advances after the broker has acknowledged a batch. Only a sink that
//! has no stored cursor reads its position from the broker, which may no longer know it.

// A build without brokers refuses a sink in its settings, and keeps the routes and metrics.
#![cfg_attr(not(feature = "brokers"), allow(dead_code))]

mod cursor_store;
#[cfg(feature = "brokers")]
mod kafka;
#[cfg(feature = "brokers")]
mod key;
#[cfg(feature = "brokers")]
mod nats;
mod options;
mod partitioner;
mod position;
#[cfg(feature = "brokers")]
mod publisher;
#[cfg(feature = "brokers")]
mod rabbitmq;
#[cfg(feature = "brokers")]
mod sink;
mod status;
mod target;

use std::time::Duration;

pub use position::Position;
#[cfg(feature = "brokers")]
pub use publisher::run;
pub use status::SinkStatus;
pub use target::{Target, parse_all};

use crate::backoff::Backoff;

/// The delays between a sink's attempts to publish.
fn backoff() -> Backoff {
    Backoff::new(Duration::from_millis(100), Duration::from_secs(10))
}
