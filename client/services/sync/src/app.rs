//! The state that handlers share. `run` builds it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::http::HeaderMap;
use axum::http::header::AUTHORIZATION;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::MemoryBudget;
use holdfast_sdk::Client;
use holdfast_sdk::model::StoreId;
use holdfast_service::events::{Destination, EventResult, EventStatus};
use holdfast_trace::Tracer;
use tokio::sync::{Notify, Semaphore, watch};

use crate::caches::groups::Groups;
use crate::caches::kits::KitCache;
use crate::caches::off_sale::OffSaleCache;
use crate::caches::silent::SilentStores;
use crate::config::Config;
use crate::delivered::Delivered;
use crate::feed::progress::Progress;
use crate::feed::wakers::Wakers;
use crate::metrics::Counters;
use crate::push::Sender;
use crate::registry::Registry;
use crate::sinks::SinkStatus;
use crate::view::{Generation, ViewError, Views};

/// A cheaply cloneable handle to the state that handlers share.
#[derive(Clone)]
pub struct App(Arc<Shared>);

/// The parts of the service that handlers use.
pub struct Shared {
    /// The service's validated settings.
    pub config: Config,
    /// The SDK client through which the service calls the cluster.
    pub client: Client,
    /// The handle to the view, which is the service's local copy of the stock rows.
    pub views: Views,
    /// Wakes a store's webhook workers and event streams when the store has new stock movements.
    pub wakers: Wakers,
    /// Tracks how far the local copy of the stock lags behind the cluster.
    pub progress: Arc<Progress>,
    /// The delivery progress of each subscription.
    pub delivered: Arc<Delivered>,
    /// Reads and writes the subscriptions and dead letters that are stored in the cluster.
    pub registry: Registry,
    /// The store groups that availability reads have named.
    pub groups: Groups,
    /// The catalog's kits, for availability reads.
    pub kits: KitCache,
    /// The stores that are silent, for availability reads.
    pub silent: SilentStores,
    /// The stopped items, and the stores that are not open.
    pub off_sale: Arc<OffSaleCache>,
    /// Notified when this process changes a webhook subscription, so that the delivery workers are updated before the next poll.
    pub changed: Arc<Notify>,
    /// Sends webhook messages.
    pub sender: Sender,
    /// Records the spans of each order's distributed trace.
    pub tracer: Tracer,
    /// The counters exported as metrics.
    pub counters: Arc<Counters>,
    /// The publishing progress of each sink: a message broker to which the change feed is published.
    pub sinks: Vec<Arc<SinkStatus>>,
    /// Limits the number of open feed streams.
    pub streams: Arc<Semaphore>,
    /// The memory budget for request bodies.
    pub bodies: MemoryBudget,
    /// A shutdown signal whose value becomes true when the service stops.
    pub stop: watch::Receiver<bool>,
    /// Whether shutdown has begun, after which the service reports that it is not ready.
    pub is_draining: AtomicBool,
}

impl std::ops::Deref for App {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.0
    }
}

impl App {
    /// Wraps the shared state in a handle.
    pub fn new(shared: Shared) -> Self {
        Self(Arc::new(shared))
    }

    /// Returns the current view: the service's local copy of the stock rows, which a rebuild replaces with a new generation.
    ///
    /// # Errors
    /// If no view has been built yet.
    pub fn view(&self) -> Result<Arc<Generation>, Problem> {
        let missing = || Problem::new(ErrorCode::ViewRebuilding, "the view is being built from a snapshot");
        self.views.current().ok_or_else(missing)
    }

    /// Reports a failed read of the local stock view, which triggers a rebuild if the view is corrupt. Returns the error response
    /// for the client.
    pub fn unreadable(&self, view: &Generation, error: &ViewError) -> Problem {
        self.views.report(view, error);
        Problem::new(ErrorCode::ViewRebuilding, error.to_string())
    }

    /// Returns a client that acts on behalf of the caller, so that changes are attributed to the caller and not to this
    /// service.
    pub fn client_for(&self, headers: &HeaderMap) -> Client {
        match self.config.api_key {
            Some(_) => self.client.on_behalf(headers.get(AUTHORIZATION)),
            None => self.client.clone(),
        }
    }

    /// Where the events of `store` go when `client` submits them.
    pub fn destination<'a>(&'a self, client: &'a Client, store: &'a StoreId) -> Destination<'a> {
        Destination { store, client, letters: &self.client, is_backlog: false }
    }

    /// Counts the result of a store event in the metrics.
    pub fn count_event(&self, result: &EventResult) {
        match result.status {
            EventStatus::Applied => holdfast_metrics::one(&self.counters.events_applied),
            EventStatus::Repeated => holdfast_metrics::one(&self.counters.events_repeated),
            EventStatus::DeadLettered => holdfast_metrics::one(&self.counters.events_refused),
            EventStatus::Retry => {}
        }
        if result.dead_letter_id.is_some() {
            holdfast_metrics::one(&self.counters.dead_letters);
        }
    }

    /// Whether the view's lag is within the limit and shutdown has not begun.
    pub fn is_ready(&self) -> bool {
        !self.is_draining.load(Ordering::Acquire) && self.is_near()
    }

    /// Whether the local stock view has been built and lags the cluster by no more than the readiness check allows.
    pub fn is_near(&self) -> bool {
        self.views.current().is_some() && self.progress.lag_ms() <= self.config.ready_lag_ms
    }
}
