//! Runs queries on a till's PostgreSQL database, in read-only transactions.

use std::error::Error as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_process::read_text;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_postgres::config::SslMode;
use tokio_postgres::{Client, Config, NoTls, SimpleQueryMessage};
use tokio_postgres_rustls::MakeRustlsConnect;

use super::mapping::Fields;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The server's time limit for a query, in seconds. The agent waits twice as long, in case the server is gone.
const QUERY_TIMEOUT_SECONDS: u64 = 30;

#[derive(Debug, Clone)]
pub struct Settings {
    config: Config,
    ca: Option<PathBuf>,
}

impl Settings {
    pub fn new(url: &str, password_file: Option<&Path>, ca: Option<PathBuf>) -> Result<Self, String> {
        let invalid = |error| {
            format!("postgres must be a URL such as postgres://USER@HOST/DATABASE: {}", describe(&error))
        };
        let mut config: Config = url.parse().map_err(invalid)?;
        if let Some(path) = password_file {
            let text =
                read_text(path).map_err(|error| format!("password_file: {}: {error}", path.display()))?;
            config.password(text.trim_end_matches(['\r', '\n']));
        }
        // TLS without a check of the certificate would protect nothing, so it is used only where it is asked for.
        let uses_tls = ca.is_some() || config.get_ssl_mode() == SslMode::Require;
        config
            .ssl_mode(if uses_tls { SslMode::Require } else { SslMode::Disable })
            .application_name("holdfast-agent");
        Ok(Self { config, ca })
    }

    pub async fn connect(&self) -> Result<Connection, String> {
        let connecting = async {
            if self.config.get_ssl_mode() == SslMode::Disable {
                let (client, socket) = self.config.connect(NoTls).await.map_err(|error| describe(&error))?;
                return Ok(Connection { client, task: tokio::spawn(socket) });
            }
            let tls = holdfast_tls::external_client_config(self.ca.as_deref())
                .map_err(|error| format!("ca: {error}"))?;
            let (client, socket) =
                self.config.connect(MakeRustlsConnect::new(tls)).await.map_err(|error| describe(&error))?;
            Ok(Connection { client, task: tokio::spawn(socket) })
        };
        timeout(CONNECT_TIMEOUT, connecting)
            .await
            .unwrap_or_else(|_| Err("connecting to the database timed out".to_owned()))
    }
}

pub struct Connection {
    client: Client,
    task: JoinHandle<Result<(), tokio_postgres::Error>>,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Connection {
    /// The server encodes each row as JSON, so columns of any type can be read.
    pub async fn select(&self, sql: &str) -> Result<Vec<Fields>, String> {
        let script = format!(
            "BEGIN READ ONLY; SET LOCAL statement_timeout = '{QUERY_TIMEOUT_SECONDS}s'; \
             SELECT row_to_json(found) FROM ({sql}) AS found; COMMIT"
        );
        let messages =
            timeout(Duration::from_secs(2 * QUERY_TIMEOUT_SECONDS), self.client.simple_query(&script)).await;
        let messages = messages.map_err(|_| "the query timed out")?.map_err(|error| describe(&error))?;
        let rows = messages.iter().filter_map(|message| match message {
            SimpleQueryMessage::Row(row) => row.get(0),
            _ => None,
        });
        rows.map(|json| serde_json::from_str(json).map_err(|error| format!("a row cannot be read: {error}")))
            .collect()
    }
}

/// The library's own message names only the kind of failure.
fn describe(error: &tokio_postgres::Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(refusal), _) => refusal.message().to_owned(),
        (None, Some(cause)) => format!("{error}: {cause}"),
        (None, None) => error.to_string(),
    }
}
