//! The settings of a client.

use std::path::PathBuf;
use std::time::Duration;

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
    /// A PEM file with the CA certificates that verify the nodes. Setting it turns on TLS.
    pub ca: Option<PathBuf>,
    /// The API key, for a cluster that requires authentication.
    pub api_key: Option<ApiKey>,
}

/// A secret API key. `Debug` does not print it.
#[derive(Clone, PartialEq, Eq)]
pub struct ApiKey(String);

impl ApiKey {
    /// Creates a key from text, ignoring surrounding whitespace.
    #[must_use]
    pub fn new(text: &str) -> Self {
        Self(text.trim().to_owned())
    }
}

impl std::ops::Deref for ApiKey {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Debug for ApiKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ApiKey(…)")
    }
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
