//! The sync service: its view, store events, webhooks and sinks.

pub mod availability;
pub mod barcodes;
pub mod basics;
pub mod dead_letter_shares;
pub mod events;
pub mod failures;
pub mod promises;
pub mod signals;
pub mod sinks;
pub mod sinks_apache_kafka;
pub mod sinks_cursor;
pub mod sinks_kafka;
pub mod sinks_scram;
pub mod streams;
pub mod unicode_ids;
pub mod webhooks;
