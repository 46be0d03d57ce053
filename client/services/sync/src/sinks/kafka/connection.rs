//! One authenticated connection to a Kafka broker, on which no request is ever resent.

use std::io::Cursor;
use std::sync::Arc;
use std::time::Duration;

use holdfast_tls::ClientConfig;
use rskafka::SaslError;
use rskafka::client::{Credentials, SaslConfig};
use rskafka::messenger::Messenger;
use rskafka::protocol::error::Error as ErrorCode;
use rskafka::protocol::messages::{MetadataRequest, ReadVersionedType, RequestBody, WriteVersionedType};
use tokio::io::{AsyncRead, AsyncWrite, BufStream};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use crate::sinks::options::Sasl;
use crate::sinks::sink::root_cause;
use crate::sinks::target::Target;

/// The name under which brokers log the sink and apply quotas to it.
pub const CLIENT_ID: &str = "holdfast-sync";
/// The time limit for a response.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
/// The time limit for connecting and authenticating. It is below the limit for opening a sink, so the error names the broker.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);
/// The time limit for a liveness check. Missing it costs only a new connection.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);
/// The size limit of a response, in bytes. It is the limit that brokers put on requests by default.
const MAX_RESPONSE_BYTES: usize = 100 << 20;

trait Transport: AsyncRead + AsyncWrite + Send + Sync + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Sync + Unpin> Transport for T {}

/// How a sink secures its connections.
pub struct Security {
    /// The TLS configuration, or `None` for plaintext.
    pub tls: Option<Arc<ClientConfig>>,
    /// The mechanism and credentials, or `None` for no authentication.
    pub sasl: Option<SaslConfig>,
}

impl Security {
    /// Reads the sink's certificate files.
    pub fn load(to: &Target) -> Result<Self, String> {
        let sasl = to.credentials.clone().map(|(username, password)| {
            let credentials = Credentials { username, password };
            match to.options.sasl {
                // EXTERNAL is refused for Kafka when the URL is parsed.
                Sasl::Plain | Sasl::External => SaslConfig::Plain(credentials),
                Sasl::ScramSha256 => SaslConfig::ScramSha256(credentials),
                Sasl::ScramSha512 => SaslConfig::ScramSha512(credentials),
            }
        });
        Ok(Self { tls: to.tls()?.map(Arc::new), sasl })
    }
}

/// A connection that has negotiated protocol versions and authenticated. Its errors name the broker.
pub struct Connection {
    /// The broker's `host:port`.
    pub address: String,
    messenger: Messenger<BufStream<Box<dyn Transport>>>,
}

impl Connection {
    /// Connects to the broker at `host:port`.
    pub async fn open(address: &str, security: &Security) -> Result<Self, String> {
        let opened = timeout(CONNECT_TIMEOUT, Self::handshake(address, security)).await;
        let opened = opened.unwrap_or_else(|_| Err("timed out".to_owned()));
        opened.map_err(|error| format!("cannot connect to {address}: {error}"))
    }

    async fn handshake(address: &str, security: &Security) -> Result<Self, String> {
        let stream = BufStream::new(transport(address, security).await?);
        let mut messenger = Messenger::new(stream, MAX_RESPONSE_BYTES, CLIENT_ID.into());
        messenger.sync_versions().await.map_err(|error| {
            let hint = if security.tls.is_none() { "; a TLS listener needs kafka+tls://" } else { "" };
            format!("{}{hint}", root_cause(&error))
        })?;
        if let Some(sasl) = security.sasl.clone() {
            messenger.do_sasl(sasl).await.map_err(|error| match error {
                SaslError::ApiError(ErrorCode::SaslAuthenticationFailed) => {
                    "the broker refused the user or the password (SaslAuthenticationFailed)".to_owned()
                }
                SaslError::ApiError(ErrorCode::UnsupportedSaslMechanism)
                | SaslError::UnsupportedSaslMechanism => {
                    "the listener does not offer this SASL mechanism; set the sink's sasl option".to_owned()
                }
                error => format!("authentication failed: {}", root_cause(&error)),
            })?;
        }
        Ok(Self { address: address.to_owned(), messenger })
    }

    /// Sends a request once. After an error it is unknown whether the broker executed it.
    pub async fn request<R>(&self, request: R) -> Result<R::ResponseBody, String>
    where
        R: RequestBody + Send + WriteVersionedType<Vec<u8>>,
        R::ResponseBody: ReadVersionedType<Cursor<Vec<u8>>>,
    {
        let response = timeout(REQUEST_TIMEOUT, self.messenger.request(request)).await;
        let response = response.map_err(|_| format!("a request to {} timed out", self.address))?;
        response.map_err(|error| format!("a request to {} failed: {}", self.address, root_cause(&error)))
    }

    /// Whether the broker responds to a request that has no effect.
    pub async fn is_alive(&self) -> bool {
        let no_topics = MetadataRequest { topics: Some(Vec::new()), allow_auto_topic_creation: None };
        matches!(timeout(PROBE_TIMEOUT, self.request(no_topics)).await, Ok(Ok(_)))
    }
}

async fn transport(address: &str, security: &Security) -> Result<Box<dyn Transport>, String> {
    let tcp = TcpStream::connect(address).await.map_err(|error| error.to_string())?;
    tcp.set_nodelay(true).map_err(|error| error.to_string())?;
    let Some(tls) = security.tls.clone() else { return Ok(Box::new(tcp)) };
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']']);
    let name = ServerName::try_from(host.to_owned()).map_err(|error| error.to_string())?;
    let stream = TlsConnector::from(tls).connect(name, tcp).await;
    Ok(Box::new(stream.map_err(|error| format!("the TLS handshake failed: {error}"))?))
}
