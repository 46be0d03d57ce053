//! How requests leave: the HTTP client, whether they go over TLS, and who they say is asking.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{CLIENT_IDLE_LIMIT, header};
use holdfast_tls::{ClientConfig, Trust};
use parking_lot::Mutex;
use reqwest::header::{AUTHORIZATION, HeaderValue};
use reqwest::{Method, RequestBuilder};

use crate::coalescer::RequestCoalescer;
use crate::{Error, Options};

/// What requests are sent with.
#[derive(Debug, Clone)]
pub struct Transport {
    pool: Arc<Pool>,
    /// How the addresses of nodes begin.
    scheme: &'static str,
    /// Who asks.
    credential: Option<HeaderValue>,
    /// That is somebody else.
    is_on_behalf: bool,
    /// The span that requests are sent within.
    traceparent: Option<HeaderValue>,
    /// Small changes wait for each other here.
    coalescer: Option<Arc<RequestCoalescer>>,
}

/// Connections, made anew when other authorities are to be trusted.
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

fn client(config: &ClientConfig, connect_timeout: Duration) -> Result<reqwest::Client, Error> {
    reqwest::Client::builder()
        .use_preconfigured_tls(config.clone())
        .redirect(reqwest::redirect::Policy::none())
        .no_proxy()
        .tcp_nodelay(true)
        .connect_timeout(connect_timeout)
        .pool_idle_timeout(CLIENT_IDLE_LIMIT)
        .build()
        .map_err(|error| Error::Invalid(format!("cannot create the HTTP client: {error}")))
}

impl Transport {
    /// What `options` say; nothing is sent yet.
    ///
    /// # Errors
    /// When the authority or the key cannot be used.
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
        Ok(Self { pool, scheme, credential, is_on_behalf: false, traceparent: None, coalescer: None })
    }

    /// A request of `node`.
    pub fn request(&self, method: Method, node: &str, path: &str) -> RequestBuilder {
        let request = self.pool.client().request(method, format!("{}://{node}{path}", self.scheme));
        let request = match &self.credential {
            Some(credential) => request.header(AUTHORIZATION, credential),
            None => request,
        };
        match &self.traceparent {
            Some(traceparent) => request.header(header::TRACEPARENT, traceparent),
            None => request,
        }
    }

    /// The same, whose small changes travel together.
    pub fn with_coalescing(&self) -> Self {
        Self { coalescer: Some(Arc::default()), ..self.clone() }
    }

    /// Where small changes wait for each other, if they do.
    pub const fn coalescer(&self) -> Option<&Arc<RequestCoalescer>> {
        self.coalescer.as_ref()
    }

    /// What requests say of who asks.
    pub const fn credential(&self) -> Option<&HeaderValue> {
        self.credential.as_ref()
    }

    /// The span that requests are sent within.
    pub const fn traceparent(&self) -> Option<&HeaderValue> {
        self.traceparent.as_ref()
    }

    /// The same, whose requests are sent within a span.
    pub fn within(&self, traceparent: Option<HeaderValue>) -> Self {
        Self { traceparent, ..self.clone() }
    }

    /// The same, for somebody else: by what their own request had as `Authorization`, and not by the key of this client.
    pub fn on_behalf(&self, authorization: Option<&HeaderValue>) -> Self {
        Self { credential: authorization.cloned(), is_on_behalf: true, ..self.clone() }
    }

    /// Whether somebody else asks.
    pub const fn is_on_behalf(&self) -> bool {
        self.is_on_behalf
    }
}

/// The value of a header that no log shows.
///
/// # Errors
/// When it has what no header can have; the text is not in the error.
fn bearer(text: &str) -> Result<HeaderValue, Error> {
    let wrong = |_| Error::Invalid("an API key must be printable ASCII".to_owned());
    let mut value = HeaderValue::from_str(text).map_err(wrong)?;
    value.set_sensitive(true);
    Ok(value)
}
