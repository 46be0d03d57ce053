//! The state that handlers share. `run` builds it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use holdfast_http::MemoryBudget;
use holdfast_metrics::Histogram;
use holdfast_sdk::{Client, Relay};
use holdfast_service::health::key_rejection;
use holdfast_trace::Tracer;
use tokio::sync::Semaphore;

use crate::config::Config;
use crate::metrics::Counters;

/// The timeout of the readiness check's read from the cluster.
const READY_WITHIN: Duration = Duration::from_secs(2);

/// A cheaply cloneable handle to the state that handlers share.
#[derive(Clone)]
pub struct App(Arc<Shared>);

/// The parts of the service that handlers use.
pub struct Shared {
    /// The service's validated settings.
    pub config: Config,
    /// The SDK client through which requests are forwarded to the cluster.
    pub client: Client,
    /// Records the spans of each order's distributed trace.
    pub tracer: Tracer,
    /// The request and refund counters that `/metrics` exports.
    pub counters: Arc<Counters>,
    /// The request duration histogram.
    pub times: Histogram,
    /// The number of refunds whose last attempt failed. The refund task updates it.
    pub refunds_failing: Arc<AtomicU64>,
    /// Limits the number of in-flight requests.
    pub permits: Semaphore,
    /// The memory budget for request bodies.
    pub bodies: MemoryBudget,
    /// Set when shutdown begins.
    pub is_draining: AtomicBool,
}

impl std::ops::Deref for App {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.0
    }
}

impl App {
    pub fn new(shared: Shared) -> Self {
        Self(Arc::new(shared))
    }

    /// Whether shutdown has begun.
    pub fn is_draining(&self) -> bool {
        self.is_draining.load(Ordering::Acquire)
    }

    /// Tries a linearizable read from the cluster with the service's own key.
    pub async fn probe_cluster(&self) -> Probe {
        let look = Relay::get("/config", READY_WITHIN.min(self.config.request_timeout));
        match self.client.relay(&look).await {
            Ok(answer) if answer.status == 200 => Probe::Served,
            Ok(answer) => key_rejection(&answer).map_or(Probe::Unavailable, Probe::KeyRejected),
            Err(_) => Probe::Unavailable,
        }
    }
}

/// The result of [`App::probe_cluster`].
#[derive(PartialEq, Eq)]
pub enum Probe {
    Served,
    /// The cluster responds, but rejects the service's key for this reason.
    KeyRejected(String),
    Unavailable,
}
