//! The sync service: its view, store events, webhooks and sinks.

pub mod availability;
pub mod barcodes;
pub mod dead_letter_shares;
pub mod events;
pub mod failures;
pub mod off_sale;
pub mod order_events;
pub mod promises;
pub mod sellable;
pub mod signals;
pub mod sinks_scram;
pub mod streams;
pub mod unicode_ids;
pub mod webhooks;
