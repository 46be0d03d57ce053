//! The sync service's sinks.

mod sinks;
mod sinks_apache_kafka;
mod sinks_cursor;
mod sinks_kafka;
mod unicode_ids;
