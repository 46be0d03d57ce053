//! Builds the HTTP requests for the rest of the SDK. It owns the connection pool, the TLS configuration and the credential.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{CLIENT_IDLE_LIMIT, Epoch, header};
use holdfast_model::Description;
use holdfast_tls::{ClientConfig, Trust};
use parking_lot::Mutex;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::header::{AUTHORIZATION, HeaderValue};
use reqwest::{Method, RequestBuilder};

use crate::{Error, Options};

/// A shared connection pool, with the headers that one client adds to its requests.
#[derive(Debug, Clone)]
pub struct Transport {
    pool: Arc<Pool>,
    /// `http` or `https`.
    scheme: &'static str,
    /// The value of the `Authorization` header.
    credential: Option<HeaderValue>,
    /// Whether the credential belongs to another caller, whose requests this client forwards.
    is_on_behalf: bool,
    /// The value of the `traceparent` header.
    traceparent: Option<HeaderValue>,
    /// The value of the `Holdfast-Epoch` header.
    epoch: Option<Epoch>,
    /// The value of the `Holdfast-Staff` header.
    staff: Option<Arc<str>>,
}

/// The HTTP client and its connections. It is rebuilt when the trusted CA certificates change.
#[derive(Debug)]
struct Pool {
    trust: Trust,
    connect_timeout: Duration,
    made: Mutex<(Arc<ClientConfig>, reqwest::Client)>,
}

impl Pool {
    fn client(&self) -> reqwest::Client {
        let config = self.trust.client();
        let mut made = self.made.lock();
        if !Arc::ptr_eq(&made.0, &config)
            && let Ok(client) = client(&config, self.connect_timeout)
        {
            *made = (config, client);
        }
        made.1.clone()
    }
}

/// Resolves host names through `holdfast_dns`, so that a slow DNS server does not make known nodes unreachable.
struct Resolver;

impl Resolve for Resolver {
    fn resolve(&self, name: Name) -> Resolving {
        Box::pin(async move {
            let addresses: Addrs = Box::new(holdfast_dns::resolve(name.as_str()).await?.into_iter());
            Ok(addresses)
        })
    }
}

fn client(config: &ClientConfig, connect_timeout: Duration) -> Result<reqwest::Client, Error> {
    reqwest::Client::builder()
        .use_preconfigured_tls(config.clone())
        .redirect(reqwest::redirect::Policy::none())
        .no_proxy()
        .dns_resolver(Arc::new(Resolver))
        .tcp_nodelay(true)
        .connect_timeout(connect_timeout)
        .pool_idle_timeout(CLIENT_IDLE_LIMIT)
        .build()
        .map_err(|error| Error::Invalid(format!("cannot create the HTTP client: {error}")))
}

impl Transport {
    /// Creates a transport without connecting.
    ///
    /// # Errors
    /// Fails if the CA file or the API key cannot be used.
    pub fn new(options: &Options) -> Result<Self, Error> {
        let trust = Trust::open(options.ca.as_deref());
        let trust = trust.map_err(|error| Error::Invalid(format!("ca: {error}")))?;
        let config = trust.client();
        let client = client(&config, options.connect_timeout)?;
        let pool =
            Pool { trust, connect_timeout: options.connect_timeout, made: Mutex::new((config, client)) };
        let scheme = if options.ca.is_some() { "https" } else { "http" };
        let credential =
            options.api_key.as_deref().map(|key| bearer(&format!("Bearer {key}"))).transpose()?;
        let pool = Arc::new(pool);
        Ok(Self {
            pool,
            scheme,
            credential,
            is_on_behalf: false,
            traceparent: None,
            epoch: None,
            staff: None,
        })
    }

    /// Starts a request to `node`, with the credential and the trace context.
    pub fn request(&self, method: Method, node: &str, path: &str) -> RequestBuilder {
        let request = self.pool.client().request(method, format!("{}://{node}{path}", self.scheme));
        let request = match &self.credential {
            Some(credential) => request.header(AUTHORIZATION, credential),
            None => request,
        };
        let request = match &self.epoch {
            Some(epoch) => request.header(header::EPOCH, epoch.as_str()),
            None => request,
        };
        let request = match &self.staff {
            Some(staff) => request.header(header::STAFF, &**staff),
            None => request,
        };
        match &self.traceparent {
            Some(traceparent) => request.header(header::TRACEPARENT, traceparent),
            None => request,
        }
    }

    /// The value of the `Authorization` header.
    pub const fn credential(&self) -> Option<&HeaderValue> {
        self.credential.as_ref()
    }

    /// The value of the `traceparent` header.
    pub const fn traceparent(&self) -> Option<&HeaderValue> {
        self.traceparent.as_ref()
    }

    /// Returns a copy whose requests only a cluster with this epoch accepts.
    pub fn in_epoch(&self, epoch: &Epoch) -> Self {
        Self { epoch: Some(epoch.clone()), ..self.clone() }
    }

    /// Returns a copy whose writes name the person who makes them.
    pub fn with_staff(&self, name: &Description) -> Self {
        Self { staff: Some(header::staff_value(name).into()), ..self.clone() }
    }

    /// Whether requests name an epoch or a person. They cannot be coalesced with those of other callers then.
    pub const fn has_own_headers(&self) -> bool {
        self.epoch.is_some() || self.staff.is_some()
    }

    /// Returns a copy that sends the given trace context.
    pub fn within(&self, traceparent: Option<HeaderValue>) -> Self {
        Self { traceparent, ..self.clone() }
    }

    /// Returns a copy that sends another caller's `Authorization` header in place of this client's API key.
    pub fn on_behalf(&self, authorization: Option<&HeaderValue>) -> Self {
        Self { credential: authorization.cloned(), is_on_behalf: true, ..self.clone() }
    }

    /// Returns a copy that shares only the connection pool, and sends no credential or trace context.
    pub fn anonymous(&self) -> Self {
        Self { credential: None, traceparent: None, epoch: None, staff: None, ..self.clone() }
    }

    /// Whether requests are forwarded for another caller.
    pub const fn is_on_behalf(&self) -> bool {
        self.is_on_behalf
    }
}

/// Builds a header value that is marked sensitive, so that it is not logged.
///
/// # Errors
/// Fails if the text is not a valid header value. The error omits the text, which is a secret.
fn bearer(text: &str) -> Result<HeaderValue, Error> {
    let wrong = |_| Error::Invalid("an API key must be printable ASCII".to_owned());
    let mut value = HeaderValue::from_str(text).map_err(wrong)?;
    value.set_sensitive(true);
    Ok(value)
}
