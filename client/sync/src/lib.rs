//! The sync service. It maintains a view of the stock from the cluster's feed, pushes each store's movements to that store, and
//! forwards store events to the cluster.
//!
//! The service makes no decisions about stock and can rebuild its view at any time. Its only other state is each sink's cursor
//! and copies of the catalog's kits and of what is off sale.

mod app;
mod body;
mod cache_file;
mod clock;
mod config;
mod dead_letters;
mod delivered;
mod follow;
mod groups;
mod kits;
mod metrics;
mod off_sale;
mod pending;
mod progress;
mod push;
mod registry;
mod routes;
mod run;
mod signature;
mod silent;
mod sinks;
mod source;
mod view;
mod wakers;

pub use config::{Config, Outbox, Webhooks};
pub use run::run;
