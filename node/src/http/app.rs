//! The state that all route handlers share. `run` builds it once at start-up.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::http::HeaderValue;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::{BODIES_BYTES, MemoryBudget};
use holdfast_replica::{AddressOverrides, Replica};
use holdfast_tls::Tls;
use holdfast_trace::Tracer;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::count_lookup::LookupLimiter;
use super::forward::Forwarder;
use super::metrics::Problems;
use crate::auth::Auth;
use crate::feed::{Feed, FeedOptions};
use crate::storage::Storage;

/// Backups at the same time: each reads the disk as fast as it can.
const BACKUPS: usize = 1;

/// What handlers share. Cheap to clone: a handle.
#[derive(Clone)]
pub struct App(Arc<Inner>);

struct Inner {
    replica: Replica,
    feed: Feed,
    forwarder: Forwarder,
    auth: Auth,
    request_timeout: Duration,
    bodies: MemoryBudget,
    backups: Arc<Semaphore>,
    lookups: LookupLimiter,
    storage: Storage,
    is_draining: AtomicBool,
    problems: Problems,
    sync: Option<String>,
    tracer: Tracer,
    /// What an answer of a leader says of the leader.
    own_address: Option<HeaderValue>,
}

impl App {
    /// The service in front of a replica, which reaches the leader by `address_overrides`, and over TLS where `tls` is given. Who may
    /// ask is for `auth` to say.
    #[must_use]
    pub fn new(
        replica: Replica,
        request_timeout: Duration,
        feed: FeedOptions,
        address_overrides: AddressOverrides,
        tls: Option<Tls>,
        auth: Auth,
    ) -> Self {
        let feed = Feed::new(replica.clone(), feed);
        let forwarder = Forwarder::new(address_overrides, tls);
        let (bodies, is_draining) = (MemoryBudget::new(BODIES_BYTES), AtomicBool::new(false));
        let own_address = HeaderValue::try_from(&replica.me().http).ok();
        let backups = Arc::new(Semaphore::new(BACKUPS));
        let problems = Problems::new();
        Self(Arc::new(Inner {
            replica,
            feed,
            forwarder,
            auth,
            request_timeout,
            bodies,
            backups,
            lookups: LookupLimiter::default(),
            storage: Storage::default(),
            is_draining,
            problems,
            sync: None,
            tracer: Tracer::default(),
            own_address,
        }))
    }

    /// The same, which knows where the sync service is.
    ///
    /// # Panics
    /// When it serves already.
    #[must_use]
    pub fn with_sync(mut self, sync: Option<String>) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").sync = sync;
        self
    }

    /// The same, which makes traces.
    ///
    /// # Panics
    /// When it serves already.
    #[must_use]
    pub fn with_tracer(mut self, tracer: Tracer) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").tracer = tracer;
        self
    }

    /// The replica behind it.
    #[must_use]
    pub fn replica(&self) -> &Replica {
        &self.0.replica
    }

    /// The feed that it serves.
    pub(crate) fn feed(&self) -> &Feed {
        &self.0.feed
    }

    /// Where the sync service is, when this node was told.
    pub(crate) fn sync(&self) -> Option<&str> {
        self.0.sync.as_deref()
    }

    /// Makes traces.
    pub(crate) fn tracer(&self) -> &Tracer {
        &self.0.tracer
    }

    /// Answers that were problems.
    pub(crate) fn problems(&self) -> &Problems {
        &self.0.problems
    }

    /// How requests reach the leader.
    pub(crate) fn forwarder(&self) -> &Forwarder {
        &self.0.forwarder
    }

    /// Who may ask.
    pub(crate) fn auth(&self) -> &Auth {
        &self.0.auth
    }

    /// Where the leader is to be had, as far as this node knows.
    pub(crate) fn leader_address(&self) -> Option<HeaderValue> {
        if self.replica().leads() {
            return self.0.own_address.clone();
        }
        HeaderValue::try_from(self.replica().leading()?.http).ok()
    }

    /// How long a request may take.
    #[must_use]
    pub fn request_timeout(&self) -> Duration {
        self.0.request_timeout
    }

    /// Memory for bodies that are being read or worked on.
    pub(crate) fn bodies(&self) -> &MemoryBudget {
        &self.0.bodies
    }

    /// Limits the ledger look-ups for late counts.
    pub(crate) fn lookups(&self) -> &LookupLimiter {
        &self.0.lookups
    }

    /// Whether the disk has room.
    pub(crate) fn storage(&self) -> &Storage {
        &self.0.storage
    }

    /// A place for one more backup.
    ///
    /// # Errors
    /// When as many as may be are being made.
    pub(crate) fn admit_backup(&self) -> Result<OwnedSemaphorePermit, Problem> {
        let full = |_| {
            Problem::new(
                ErrorCode::Overloaded,
                "this node is already streaming a backup; retry later or use another node",
            )
        };
        self.0.backups.clone().try_acquire_owned().map_err(full)
    }

    /// Says from now on that this node is not ready, since it stops or has stopped, as `reason` says; ends its streams.
    pub fn drain(&self, reason: &str) {
        self.0.is_draining.store(true, Ordering::Release);
        self.0.feed.end(Problem::new(ErrorCode::Stopped, reason));
    }

    /// Whether this node is about to stop.
    #[must_use]
    pub fn is_draining(&self) -> bool {
        self.0.is_draining.load(Ordering::Acquire)
    }
}
