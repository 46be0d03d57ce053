//! Real clusters for tests: processes of `holdfast-node` on loopback addresses and directories of their own.
//!
//! Each node gets an address of 127.0.0.0/8 that no other node of this machine's test runs has, so that tests run side
//! by side without asking for ports. Nothing outlives a test: a node ends when its standard input closes.

mod axe;
mod broker;
mod browser;
mod bucket;
mod caller;
mod certificates;
mod cli;
mod cluster;
mod collector;
pub mod compat;
mod distance;
mod http;
mod identity_provider;
mod issuer;
mod lazy;
mod link;
mod mirror;
mod nats_operator;
mod node;
mod order;
mod receiver;
mod refunder;
mod service;
mod skip;
mod small_disk;
mod stranger;
mod stream;
mod sync;

pub use axe::axe_findings;
pub use broker::{Broker, KafkaMock, NatsServer, Published, RabbitMqServer};
pub use browser::Browser;
pub use bucket::Bucket;
pub use caller::Caller;
pub use certificates::Certificates;
pub use cli::Cli;
pub use cluster::{ADMIN_KEY, Cluster};
pub use collector::{Collector, Span};
pub use http::{Http, HttpResponse};
pub use identity_provider::{IdentityProvider, SigningKey};
pub use issuer::Issuer;
pub use lazy::LazyReader;
pub use link::Link;
pub use mirror::{Mirror, balances};
pub use node::{Node, binary};
pub use order::OrderService;
pub use receiver::{Behaviour, Receiver};
pub use refunder::Refunder;
pub use service::Service;
pub use skip::{Requirement, skip};
pub use small_disk::SmallDisk;
pub use stream::{Stream, seqs};
pub use sync::Sync;

use std::future::Future;
use std::time::Duration;

/// How long a test waits for something that must come about: a bound on liveness, not a measure of speed.
pub const WAIT_LIMIT: Duration = Duration::from_secs(60);

/// Waits until `condition` gives a value.
///
/// # Panics
/// When it has given none within [`WAIT_LIMIT`]; `what` tells what was waited for.
pub async fn eventually<T, F: Future<Output = Option<T>>>(what: &str, mut condition: impl FnMut() -> F) -> T {
    let waiting = async {
        loop {
            if let Some(value) = condition().await {
                return value;
            }
            // Between two looks at the condition; no test counts on how long it is.
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(WAIT_LIMIT, waiting).await.unwrap_or_else(|_| panic!("waited in vain: {what}"))
}
