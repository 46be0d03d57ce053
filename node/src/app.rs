//! The service as a router: routes, and what every answer has in common.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::Router;
use axum::extract::Request;
use axum::http::header::Entry;
use axum::http::{HeaderName, HeaderValue, Method};
use axum::response::Response;
use holdfast_api::{CALLS_PATH, ErrorCode, Problem, access, header};
use holdfast_http::response::problem;
use holdfast_http::{BODIES_BYTES, MemoryBudget, as_problem, with_fallbacks};
use holdfast_model::{ItemId, StoreId};
use holdfast_replica::{Detours, Replica};
use holdfast_tls::Tls;
use holdfast_trace::{Span, SpanKind, Tracer};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tower::{Service, ServiceExt};

use crate::auth::Auth;
use crate::count_lookup::LookupLimiter;
use crate::feed::{Feed, FeedOptions};
use crate::forward::Forwarder;
use crate::numbers::Problems;
use crate::routes;
use crate::routes::calls::Each;
use crate::routes::inventory;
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
    /// The service in front of a replica, which reaches the leader by `detours`, and over TLS where `tls` is given. Who may
    /// ask is for `auth` to say.
    #[must_use]
    pub fn new(
        replica: Replica,
        request_timeout: Duration,
        feed: FeedOptions,
        detours: Detours,
        tls: Option<Tls>,
        auth: Auth,
    ) -> Self {
        let feed = Feed::new(replica.clone(), feed);
        let forwarder = Forwarder::new(detours, tls);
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
    fn leader_address(&self) -> Option<HeaderValue> {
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
        let full = |_| Problem::new(ErrorCode::Overloaded, "a backup is being made here already");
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

/// The service: its routes, and around them what every answer has in common. It stands around the whole router, since a
/// layer of the router costs a copy of the route and two allocations for each request.
pub fn app(
    app: &App,
) -> impl Service<Request, Response = Response, Error = Infallible, Future: Send> + Clone + Send + use<> {
    let router = with_fallbacks(routes::router()).with_state(app.clone());
    let app = app.clone();
    tower::service_fn(move |request: Request| answer(app.clone(), router.clone(), request))
}

/// Answers one request.
pub(crate) async fn answer(app: App, router: Router, mut request: Request) -> Result<Response, Infallible> {
    if request.uri().path() == CALLS_PATH {
        request.extensions_mut().insert(Each(router.clone()));
    }
    let mut span = span(&app, &mut request);
    let (judged, counted) = match app.auth().is_on() {
        true => app.auth().judge(&app, &mut request).await,
        false => (Ok(()), None),
    };
    let response = match judged {
        Ok(()) => match reserved_row(&request) {
            Some(row) => inventory::reserve_of(&app, Ok(row), request).await,
            None => {
                let Ok(response) = router.oneshot(request).await;
                as_problem(response)
            }
        },
        Err(refused) => problem(&refused),
    };
    if let Some(code) = response.extensions().get::<ErrorCode>() {
        app.problems().count(*code);
    }
    let mut response = say_where_we_are(&app, response);
    if let Some(counted) = counted {
        app.auth().tell(&counted, &mut response);
    }
    span.answered(response.status().as_u16());
    Ok(response)
}

/// The row of which a request reserves. Most requests do, and what the router does for one costs the leader a fifteenth of what it
/// does for a reservation; whatever is unusual about one is for the router.
fn reserved_row(request: &Request) -> Option<(StoreId, ItemId)> {
    let (store, rest) = until_slash(request.uri().path().strip_prefix("/inventory/")?)?;
    let (item, "/reserve") = until_slash(rest.strip_prefix("/items/")?)? else { return None };
    (request.method() == Method::POST).then_some((store.parse().ok()?, item.parse().ok()?))
}

/// A text up to its first slash, and the rest: names are too short for a search to be worth its beginning.
fn until_slash(text: &str) -> Option<(&str, &str)> {
    text.split_at_checked(text.bytes().position(|byte| byte == b'/')?)
}

/// The span of a request that is traced. What is done for it is within it, here and on the leader.
fn span(app: &App, request: &mut Request) -> Span {
    if !app.tracer().is_on() {
        return Span::default();
    }
    let (route, _) = access::find(access::NODE, request.method().as_str(), request.uri().path());
    let name = format!("{} {}", request.method(), route.path);
    let mut span = app.tracer().within(request.headers(), SpanKind::Server, name);
    if let Some(own) = span.traceparent() {
        span.note("holdfast.node", app.replica().me().id.cast_signed());
        request.headers_mut().insert(header::TRACEPARENT, own);
    }
    span
}

/// Every answer tells how far this node is and who leads; a forwarded one tells it of the leader already.
fn say_where_we_are(app: &App, mut response: Response) -> Response {
    const APPLIED_SEQ: HeaderName = HeaderName::from_static(header::APPLIED_SEQ);
    const LEADER: HeaderName = HeaderName::from_static(header::LEADER);
    let headers = response.headers_mut();
    headers.entry(APPLIED_SEQ).or_insert_with(|| HeaderValue::from(app.replica().applied_seq().0));
    if let Entry::Vacant(unsaid) = headers.entry(LEADER)
        && let Some(address) = app.leader_address()
    {
        unsaid.insert(address);
    }
    response
}
