//! Publishes every feed record to message brokers (sinks), in order and at least once. One task runs per sink.
//!
//! A sink's cursor is stored in the service's directory, and advances after the broker has acknowledged a batch. Only a sink that
//! has no stored cursor reads its position from the broker, which may no longer know it.

mod backoff;
mod cursor_store;
mod kafka;
mod key;
mod nats;
mod options;
mod position;
mod publisher;
mod rabbitmq;
mod sink;
mod status;
mod target;

pub use position::Position;
pub use publisher::run;
pub use status::SinkStatus;
pub use target::{Target, parse_all};
