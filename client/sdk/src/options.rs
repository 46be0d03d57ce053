//! The settings of a client.

use std::path::PathBuf;
use std::time::Duration;

use crate::ApiKey;

/// Timeouts, TLS and authentication settings of a client.
#[derive(Debug, Clone)]
pub struct Options {
    /// The time limit for a call, including all its retries.
    pub call_timeout: Duration,
    /// The time limit for one attempt. It should exceed the node's own request timeout, so that a healthy node responds before
    /// the client gives up.
    pub attempt_timeout: Duration,
    /// The time limit for establishing a connection.
    pub connect_timeout: Duration,
    /// A PEM file with the CA certificates that verify the nodes. Setting it turns on TLS, whatever the endpoints' scheme. Without
    /// it, an `https://` endpoint is verified against the system's CA certificates.
    pub ca: Option<PathBuf>,
    /// The API key, for a cluster that requires authentication.
    pub api_key: Option<ApiKey>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            call_timeout: Duration::from_secs(15),
            attempt_timeout: Duration::from_secs(6),
            connect_timeout: Duration::from_secs(1),
            ca: None,
            api_key: None,
        }
    }
}
