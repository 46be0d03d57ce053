//! The end-to-end test harness. It runs real Holdfast processes, and provides clients and mock servers for them.
//!
//! Each node gets a temporary directory and a random address in 127.0.0.0/8, so that concurrent tests can all use the default ports.
//! No process outlives its test: a node exits when its standard input closes.

pub mod agent;
mod axe;
mod barcode_video;
mod broker;
mod browser;
mod bucket;
mod bucket_quota;
mod caller;
mod certificates;
mod cli;
mod cluster;
mod collector;
pub mod compat;
mod http;
mod identity_provider;
mod issuer;
mod jvm;
mod kafka_cluster;
mod kafka_proxy;
mod keycloak;
mod lazy;
mod link;
mod mirror;
mod mock_server;
mod nats_operator;
mod node;
mod order;
mod postgres;
mod receiver;
mod refunder;
mod service;
mod skip;
mod small_buffer_proxy;
mod small_disk;
mod stream;
mod sync;

pub use agent::Agent;
pub use axe::axe_findings;
pub use barcode_video::{camera_showing, ean13};
pub use broker::{Broker, KafkaMock, NatsServer, Published, RabbitMqServer};
pub use browser::{Browser, scan_script};
pub use bucket::Bucket;
pub use caller::Caller;
pub use certificates::Certificates;
pub use cli::Cli;
pub use cluster::{ADMIN_KEY, Cluster};
pub use collector::{Collector, Span};
pub use http::{Http, HttpResponse};
pub use identity_provider::{IdentityProvider, SigningKey};
pub use issuer::Issuer;
pub use kafka_cluster::KafkaCluster;
pub use kafka_proxy::{KafkaProxy, ProduceFault};
pub use keycloak::Keycloak;
pub use lazy::LazyReader;
pub use link::Link;
pub use mirror::{Mirror, balances};
pub use node::{Node, binary};
pub use order::OrderService;
pub use postgres::Postgres;
pub use receiver::{Behaviour, Receiver};
pub use refunder::Refunder;
pub use service::Service;
pub use skip::{Requirement, skip};
pub use small_disk::SmallDisk;
pub use stream::{Stream, seqs};
pub use sync::Sync;

use std::future::Future;
use std::time::Duration;

/// The timeout for anything that must eventually happen. It bounds liveness and is not a performance target.
pub const WAIT_LIMIT: Duration = Duration::from_secs(60);

/// Polls `condition` until it returns `Some`, and returns that value.
///
/// # Panics
/// After [`WAIT_LIMIT`], with a message that contains `what`.
pub async fn eventually<T, F: Future<Output = Option<T>>>(what: &str, mut condition: impl FnMut() -> F) -> T {
    let waiting = async {
        loop {
            if let Some(value) = condition().await {
                return value;
            }
            // No test depends on the length of this polling interval.
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(WAIT_LIMIT, waiting)
        .await
        .unwrap_or_else(|_| panic!("timed out waiting for: {what}"))
}
