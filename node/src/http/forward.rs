//! The node's HTTP client. The write path uses it to forward requests to the leader, and `GET /cluster/nodes` to query the other
//! members and the sync service.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, Request, StatusCode, Uri};
use axum::response::Response;
use futures_util::future::BoxFuture;
use holdfast_api::{CLIENT_IDLE_LIMIT, ErrorCode, PROBLEM_JSON, Problem, header};
use holdfast_http::response::problem;
use holdfast_replica::{AddressOverrides, Member, Replica};
use holdfast_tls::{ClientConfig, Tls};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};

use crate::auth::AuditedByLeader;

/// The timeout for connecting to another process.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(1000);

/// The timeout for a status query to another member or the sync service.
pub const QUERY_TIMEOUT: Duration = Duration::from_millis(1000);

/// How often a node that waits for the leader's response checks whether that member still leads.
const LEADER_CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// The buffered response to a status query.
pub struct QueryResponse {
    /// The HTTP status code.
    pub status: u16,
    /// The content type: JSON, or a problem document.
    pub content_type: &'static str,
    /// The complete response body.
    pub body: Bytes,
}

/// The outcome of forwarding a request.
pub enum Forwarded {
    /// The leader responded, and this is the response to relay to the client.
    Response(Response),
    /// Nothing was applied: the target is unreachable or is no longer the leader.
    NotTaken,
    /// The request was sent but no response arrived, so it may have been applied.
    Unknown,
}

/// A pooled HTTP client for requests to other members and the sync service.
pub struct Forwarder {
    pool: Pool,
    address_overrides: AddressOverrides,
}

enum Pool {
    Plain(Client<Connector, Body>),
    Secure(Box<SecurePool>),
}

type SecureClient = Client<HttpsConnector<Connector>, Body>;

/// A TLS connection pool that is rebuilt when the certificates are reloaded.
struct SecurePool {
    tls: Tls,
    made: Mutex<(Arc<ClientConfig>, SecureClient)>,
}

impl SecurePool {
    fn new(tls: Tls) -> Self {
        let config = tls.client();
        let client = secure_client(&config);
        Self { tls, made: Mutex::new((config, client)) }
    }

    fn client(&self) -> SecureClient {
        let config = self.tls.client();
        let mut made = self.made.lock();
        if !Arc::ptr_eq(&made.0, &config) {
            *made = (config.clone(), secure_client(&config));
        }
        made.1.clone()
    }
}

fn secure_client(config: &ClientConfig) -> SecureClient {
    let mut connector = connector();
    connector.enforce_http(false);
    let secure = HttpsConnectorBuilder::new().with_tls_config(config.clone()).https_only();
    pool().build(secure.enable_http1().wrap_connector(connector))
}

type Connector = HttpConnector<Resolver>;

/// Resolves host names through `holdfast_dns`. hyper's own resolver blocks a thread for every connection attempt.
#[derive(Clone)]
struct Resolver;

impl tower::Service<Name> for Resolver {
    type Response = std::vec::IntoIter<SocketAddr>;
    type Error = io::Error;
    type Future = BoxFuture<'static, io::Result<Self::Response>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, name: Name) -> Self::Future {
        Box::pin(async move { Ok(holdfast_dns::resolve(name.as_str()).await?.into_iter()) })
    }
}

fn connector() -> Connector {
    let mut connector = HttpConnector::new_with_resolver(Resolver);
    connector.set_nodelay(true);
    connector.set_connect_timeout(Some(CONNECT_TIMEOUT));
    connector
}

fn pool() -> hyper_util::client::legacy::Builder {
    let mut pool = Client::builder(TokioExecutor::new());
    pool.pool_timer(TokioTimer::new()).pool_idle_timeout(CLIENT_IDLE_LIMIT);
    pool
}

impl Forwarder {
    /// Creates an empty pool. It uses TLS if this node does, because all members are configured alike.
    pub fn new(address_overrides: AddressOverrides, tls: Option<Tls>) -> Self {
        let pool = match tls {
            None => Pool::Plain(pool().build(connector())),
            Some(tls) => Pool::Secure(Box::new(SecurePool::new(tls))),
        };
        Self { pool, address_overrides }
    }

    fn scheme(&self) -> &'static str {
        match self.pool {
            Pool::Plain(_) => "http",
            Pool::Secure(_) => "https",
        }
    }

    async fn send(&self, request: Request<Body>) -> Result<Response, hyper_util::client::legacy::Error> {
        let response = match &self.pool {
            Pool::Plain(client) => client.request(request).await,
            Pool::Secure(pool) => pool.client().request(request).await,
        };
        response.map(|response| response.map(Body::new))
    }

    /// Fetches at most `max_bytes` of JSON from `path` on another process, with the given credentials.
    ///
    /// # Errors
    /// Returns the reason as a phrase such as "cannot be reached", which the caller can append to the name of the process.
    pub async fn get_json(
        &self,
        address: &str,
        path: &str,
        credentials: Option<&HeaderValue>,
        max_bytes: usize,
        time_limit: Duration,
    ) -> Result<QueryResponse, String> {
        let address = self.address_overrides.get(address).map_or(address, String::as_str);
        let mut request = Request::get(format!("{}://{address}{path}", self.scheme()));
        if let Some(credentials) = credentials {
            request = request.header(AUTHORIZATION, credentials);
        }
        let request = request.body(Body::empty());
        let request = request.map_err(|error| format!("cannot be queried: {error}"))?;
        let answer = async {
            let response = self.send(request).await.map_err(|_| "cannot be reached".to_owned())?;
            let status = response.status().as_u16();
            let body = axum::body::to_bytes(response.into_body(), max_bytes).await;
            let body = body.map_err(|_| "sent an incomplete response".to_owned())?;
            let content_type = if status < 400 { "application/json" } else { PROBLEM_JSON };
            Ok(QueryResponse { status, content_type, body })
        };
        timeout(time_limit, answer).await.unwrap_or_else(|_| Err("does not answer in time".to_owned()))
    }

    /// Forwards a request to the leader. `left` is the time remaining until the request's deadline, and is used as the timeout.
    pub async fn forward(&self, leader: &Member, parts: &Parts, body: Bytes, left: Duration) -> Forwarded {
        let address = self.address_overrides.get(&leader.http).unwrap_or(&leader.http);
        let target = format!("{}://{address}{}", self.scheme(), path(&parts.uri));
        let Some(request) = request_to(target, parts, body, left) else { return Forwarded::NotTaken };
        let sent = self.send(request).await;
        match sent {
            Ok(mut response) => {
                let is_not_leading = response.status() == StatusCode::SERVICE_UNAVAILABLE
                    && response.headers().get(NOT_TAKEN).is_some();
                response.extensions_mut().insert(AuditedByLeader);
                if is_not_leading { Forwarded::NotTaken } else { Forwarded::Response(response) }
            }
            Err(error) if error.is_connect() => Forwarded::NotTaken,
            Err(_) => Forwarded::Unknown,
        }
    }

    /// The `Location` of a redirect to the leader. It keeps the path and the query.
    pub fn location(&self, leader: &Member, uri: &Uri) -> Option<HeaderValue> {
        HeaderValue::try_from(format!("{}://{}{}", self.scheme(), leader.http, path(uri))).ok()
    }
}

/// Resolves shortly after another member has replaced `leader`. A paused or partitioned leader never responds, whereas one that
/// has transferred leadership does so at once.
pub async fn leader_replaced(replica: &Replica, leader: &Member) {
    loop {
        let is_replaced = replica.leading().is_some_and(|current| current.id != leader.id);
        sleep(LEADER_CHECK_INTERVAL).await;
        if is_replaced {
            return;
        }
    }
}

/// The header that marks the response to a forwarded request that was not applied. The forwarding node may then retry with
/// another leader.
const NOT_TAKEN: HeaderName = HeaderName::from_static("holdfast-not-taken");

/// The response to a forwarded request that reached a node other than the leader.
pub fn not_taken() -> Response {
    let mut response = problem(&Problem::new(ErrorCode::NoLeader, "leadership is changing"));
    response.headers_mut().insert(NOT_TAKEN, HeaderValue::from_static("1"));
    response
}

/// Whether another node forwarded this request, in which case it must not be forwarded again.
pub fn was_forwarded(parts: &Parts) -> bool {
    parts.headers.contains_key(header::FORWARDED)
}

fn path(uri: &Uri) -> &str {
    uri.path_and_query().map_or("/", |path| path.as_str())
}

fn request_to(target: String, parts: &Parts, body: Bytes, left: Duration) -> Option<Request<Body>> {
    let mut request = Request::builder().method(parts.method.clone()).uri(target);
    let kept = [
        "content-type",
        "accept",
        "authorization",
        header::IDEMPOTENCY_KEY,
        header::TRACEPARENT,
        header::EPOCH,
        header::STAFF,
    ];
    for (name, value) in kept.iter().filter_map(|name| parts.headers.get(*name).map(|value| (*name, value))) {
        request = request.header(name, value);
    }
    request = request.header(header::FORWARDED, "1").header(header::TIMEOUT_MS, header::timeout_ms(left));
    request.body(Body::from(body)).ok()
}
