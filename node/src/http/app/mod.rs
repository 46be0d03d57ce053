//! The state that all route handlers share. `run` builds it once at start-up.

mod body_budgets;
pub mod limits;
mod list_cache;
mod problems;
mod reference_cache;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::http::HeaderValue;
use holdfast_api::{ErrorCode, Problem};
use holdfast_replica::{AddressOverrides, Replica};
use holdfast_tls::Tls;
use holdfast_trace::Tracer;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use self::body_budgets::BodyBudgets;
use self::limits::{DeadLetterShares, LoadLimits, LookupLimiter};
use self::list_cache::ListCache;
use self::problems::Problems;
use self::reference_cache::ReferenceCache;
use crate::auth::Auth;
use crate::feed::{Feed, FeedOptions};
use crate::health::{Health, Measurements, ServiceRegistry};
use crate::http::forward::Forwarder;
use crate::last_backup::LastBackup;
use crate::report::LedgerSummary;
use crate::storage::Storage;

/// The limit on concurrent backups. Each one reads the disk as fast as it can.
const BACKUPS: usize = 1;

/// The state that handlers share. It is a handle, so cloning is cheap.
#[derive(Clone)]
pub struct App(Arc<Inner>);

struct Inner {
    replica: Replica,
    feed: Feed,
    forwarder: Forwarder,
    auth: Auth,
    request_timeout: Duration,
    bodies: BodyBudgets,
    backups: Arc<Semaphore>,
    audit_turn: Arc<tokio::sync::Mutex<()>>,
    catalog_search_turn: Arc<tokio::sync::Mutex<()>>,
    scan_turn: tokio::sync::Mutex<()>,
    page_encoding_turn: Arc<tokio::sync::Mutex<()>>,
    background_turn: Arc<tokio::sync::Mutex<()>>,
    ledger_summary: Option<Arc<LedgerSummary>>,
    report_turn: Arc<tokio::sync::Mutex<()>>,
    lot_review: tokio::sync::Mutex<Option<super::write::Reviewed>>,
    references: ReferenceCache,
    lists: ListCache,
    last_backup: LastBackup,
    services: ServiceRegistry,
    lookups: LookupLimiter,
    dead_letter_shares: DeadLetterShares,
    storage: Storage,
    measurements: Measurements,
    is_draining: AtomicBool,
    problems: Problems,
    load_limits: Option<LoadLimits>,
    sync: Option<String>,
    tracer: Tracer,
    /// This node's HTTP address as a header value, built once. Responses carry it in the leader header while this node leads.
    own_address: Option<HeaderValue>,
}

impl App {
    /// Creates the state for serving `replica`. Forwarded requests reach the leader through `address_overrides`, and over TLS if
    /// `tls` is given. `auth` authenticates and authorizes callers.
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
        let (bodies, is_draining) = (BodyBudgets::default(), AtomicBool::new(false));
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
            audit_turn: Arc::default(),
            catalog_search_turn: Arc::default(),
            scan_turn: tokio::sync::Mutex::default(),
            page_encoding_turn: Arc::default(),
            background_turn: Arc::default(),
            ledger_summary: None,
            report_turn: Arc::default(),
            lot_review: tokio::sync::Mutex::default(),
            references: ReferenceCache::default(),
            lists: ListCache::default(),
            last_backup: LastBackup::default(),
            services: ServiceRegistry::default(),
            lookups: LookupLimiter::default(),
            dead_letter_shares: DeadLetterShares::default(),
            storage: Storage::default(),
            measurements: Measurements::default(),
            is_draining,
            problems,
            load_limits: None,
            sync: None,
            tracer: Tracer::default(),
            own_address,
        }))
    }

    /// Sets the address of the sync service, to which this node proxies requests for the stores' sync progress.
    ///
    /// # Panics
    /// If the `App` has already been cloned.
    #[must_use]
    pub fn with_sync(mut self, sync: Option<String>) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").sync = sync;
        self
    }

    /// Sets the record of the last completed backup. Panics if the `App` has already been cloned.
    #[must_use]
    pub(crate) fn with_last_backup(mut self, last_backup: LastBackup) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").last_backup = last_backup;
        self
    }

    /// Sets the records of the services' reports. Panics if the `App` has already been cloned.
    #[must_use]
    pub(crate) fn with_services(mut self, services: ServiceRegistry) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").services = services;
        self
    }

    /// Sets the summary from which reports are served. Panics if the `App` has already been cloned.
    #[must_use]
    pub(crate) fn with_ledger_summary(mut self, summary: Arc<LedgerSummary>) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").ledger_summary = Some(summary);
        self
    }

    /// Sets the limits that the metrics report. Panics if the `App` has already been cloned.
    #[must_use]
    pub(crate) fn with_load_limits(mut self, limits: LoadLimits) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").load_limits = Some(limits);
        self
    }

    pub(crate) fn load_limits(&self) -> Option<LoadLimits> {
        self.0.load_limits
    }

    /// Sets the tracer that records a span for each traced request.
    ///
    /// # Panics
    /// If the `App` has already been cloned.
    #[must_use]
    pub fn with_tracer(mut self, tracer: Tracer) -> Self {
        Arc::get_mut(&mut self.0).expect("nobody has another handle yet").tracer = tracer;
        self
    }

    /// The Raft replica that runs in this process, which handlers read from and submit commands to.
    #[must_use]
    pub fn replica(&self) -> &Replica {
        &self.0.replica
    }

    pub(crate) fn feed(&self) -> &Feed {
        &self.0.feed
    }

    /// The address of the sync service, if one is configured.
    pub(crate) fn sync(&self) -> Option<&str> {
        self.0.sync.as_deref()
    }

    pub(crate) fn tracer(&self) -> &Tracer {
        &self.0.tracer
    }

    /// The counters of error responses.
    pub(crate) fn problems(&self) -> &Problems {
        &self.0.problems
    }

    pub(crate) fn references(&self) -> &ReferenceCache {
        &self.0.references
    }

    pub(crate) fn lists(&self) -> &ListCache {
        &self.0.lists
    }

    pub(crate) fn forwarder(&self) -> &Forwarder {
        &self.0.forwarder
    }

    pub(crate) fn auth(&self) -> &Auth {
        &self.0.auth
    }

    /// The HTTP address of the leader, if this node knows one.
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

    /// The memory budgets for request bodies that are being read or processed.
    pub(crate) fn bodies(&self) -> &BodyBudgets {
        &self.0.bodies
    }

    /// Limits the threads and CPU time spent reading the ledger for late stock counts, which are counts taken as of an earlier
    /// time or sequence number.
    pub(crate) fn lookups(&self) -> &LookupLimiter {
        &self.0.lookups
    }

    /// The lock that lets only one search of the catalog run at a time.
    pub(crate) fn catalog_search_turn(&self) -> Arc<tokio::sync::Mutex<()>> {
        Arc::clone(&self.0.catalog_search_turn)
    }

    /// The lock that lets only one long list advance per round of the scheduler.
    pub(crate) fn scan_turn(&self) -> &tokio::sync::Mutex<()> {
        &self.0.scan_turn
    }

    /// The lock that lets only one large page be encoded at a time.
    pub(crate) fn page_encoding_turn(&self) -> Arc<tokio::sync::Mutex<()>> {
        Arc::clone(&self.0.page_encoding_turn)
    }

    /// The summary from which reports are served. Its lock lets only one request read the ledger at a time.
    pub(crate) fn ledger_summary(&self) -> Option<Arc<LedgerSummary>> {
        self.0.ledger_summary.clone()
    }

    /// Reports take turns, so that they occupy one blocking thread.
    pub(crate) fn report_turn(&self) -> Arc<tokio::sync::Mutex<()>> {
        Arc::clone(&self.0.report_turn)
    }

    /// What the last review of the lots has seen. Its lock lets only one run at a time.
    pub(crate) fn lot_review(&self) -> &tokio::sync::Mutex<Option<super::write::Reviewed>> {
        &self.0.lot_review
    }

    /// The lock that lets only one background batch run at a time.
    pub(crate) fn background_turn(&self) -> Arc<tokio::sync::Mutex<()>> {
        Arc::clone(&self.0.background_turn)
    }

    /// The admission state that limits each store to its share of the dead-letter queue.
    pub(crate) fn dead_letter_shares(&self) -> &DeadLetterShares {
        &self.0.dead_letter_shares
    }

    /// The shared flag that is set while disk space is low.
    pub(crate) fn storage(&self) -> &Storage {
        &self.0.storage
    }

    pub(crate) fn health(&self) -> Health<'_> {
        let Inner { replica, feed, storage, last_backup, services, measurements, .. } = &*self.0;
        Health { replica, auth: self.auth(), feed, storage, last_backup, services, measurements }
    }

    /// When a backup from this node was last completed.
    pub(crate) fn last_backup(&self) -> &LastBackup {
        &self.0.last_backup
    }

    /// The lock that a running audit holds. Audits run one at a time, because each takes a core and memory for every row.
    pub(crate) fn audit_turn(&self) -> &Arc<tokio::sync::Mutex<()>> {
        &self.0.audit_turn
    }

    /// Acquires a permit to stream a backup.
    ///
    /// # Errors
    /// If the limit on concurrent backups is reached.
    pub(crate) fn admit_backup(&self) -> Result<OwnedSemaphorePermit, Problem> {
        let full = |_| {
            Problem::new(
                ErrorCode::Overloaded,
                "this node is already streaming a backup; retry later or use another node",
            )
        };
        self.0.backups.clone().try_acquire_owned().map_err(full)
    }

    /// Marks the node as not ready because it is stopping or has stopped, and ends its streams with `reason`.
    pub fn drain(&self, reason: &str) {
        self.0.is_draining.store(true, Ordering::Release);
        self.0.feed.end(Problem::new(ErrorCode::Stopped, reason));
    }

    /// Whether `drain` has been called, meaning that this node is stopping or has stopped.
    #[must_use]
    pub fn is_draining(&self) -> bool {
        self.0.is_draining.load(Ordering::Acquire)
    }
}
