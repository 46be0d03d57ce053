//! A client for a Holdfast cluster.
//!
//! `Client` discovers the leader from the first response and sends later requests straight to it. If the leader fails, the
//! client finds the new one. It retries only requests that are safe to retry: a write carries its own ID or an idempotency key,
//! generated once and reused for every attempt, so it takes effect once even if it is sent twice.
//!
//! The endpoints are seeds. The client follows the cluster's membership in the background, and has a seed forward its writes if
//! the leader's own address is unreachable, as it is behind a port mapping or a load balancer.
//!
//! A write that identifies a hold, a transfer, an order or a store event is idempotent through that ID and is sent without a key.
//! The cluster has limited space for idempotency keys, so they are reserved for writes that need one, such as confirming *part*
//! of a hold, or setting a value that a later write may change, such as a pick, a delivery date or a catalog entry.

mod api_key;
mod client;
mod environment;
mod error;
mod options;
mod routes;
mod streams;
mod transport;

pub use api_key::ApiKey;
pub use client::Client;
pub use error::Error;
pub use holdfast_api as api;
pub use holdfast_file::SecretFile;
pub use holdfast_model as model;
pub use options::Options;
pub use routes::catalog::{CatalogQuery, OrderStage};
pub use routes::lots::LotQuery;
pub use routes::queries::{HoldQuery, ListOrder, MovementQuery, OrderQuery, RowQuery, TransferQuery};
pub use routes::relay::Relay;
pub use routes::stock_reports::{CountListQuery, ItemReportQuery};
pub use routes::sync_service::{SinkState, SyncService, ViewPage, ViewRow};
pub use streams::backup::Download;
pub use streams::feed::{FeedError, FeedEvent, FeedEventDetails, FeedFilter};
pub use streams::snapshot::Snapshot;
pub use streams::store_copy::CopyStart;
pub use transport::attempt::{Answer, RateLimit};
