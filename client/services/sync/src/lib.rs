//! The sync service. It maintains a view of the stock from the cluster's feed, pushes each store's movements to that store, and
//! forwards store events to the cluster.
//!
//! The service makes no decisions about stock and can rebuild its view at any time. Its only other state is each sink's cursor,
//! the position of each subscription to order events, and copies of the catalog's kits and of what is off sale.

mod app;
mod backoff;
mod body;
mod caches;
mod clock;
mod config;
mod dead_letters;
mod delivered;
mod feed;
mod metrics;
mod push;
mod registry;
mod routes;
mod run;
mod signature;
mod sinks;
mod view;

pub use config::{Config, Outbox, Webhooks};
pub use run::run;
