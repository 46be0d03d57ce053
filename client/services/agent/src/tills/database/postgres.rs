//! The driver for PostgreSQL. It keeps no state in the session, so it also works through a connection pooler.

use std::collections::BTreeMap;
use std::error::Error as _;
use std::path::PathBuf;

use serde_json::value::RawValue;
use tokio::task::JoinHandle;
use tokio_postgres::config::SslMode;
use tokio_postgres::{Client, Config, NoTls, SimpleQueryMessage};
use tokio_postgres_rustls::MakeRustlsConnect;

use super::password::Password;
use super::sql::{Dialect, IDLE_WRITE_SECONDS, LOCK_TIMEOUT, QUERY_TIMEOUT, added, at_most_one, number};
use crate::tills::mapping::Fields;

pub(super) const PERMISSION_WARNINGS: &str = "
    SELECT 'the database user is a superuser; give the agent a user with only the grants that it needs' AS warning
    FROM pg_roles WHERE rolname = current_user AND rolsuper
    UNION ALL SELECT 'row-level security can hide rows of ' || relname || ' from the agent'
    FROM pg_class WHERE relrowsecurity AND has_table_privilege(oid, 'SELECT') AND row_security_active(oid)";

#[derive(Debug, Clone)]
pub struct Settings {
    config: Config,
    password: Option<Password>,
    ca: Option<PathBuf>,
}

impl Settings {
    pub fn new(url: &str, password: Option<Password>, ca: Option<PathBuf>) -> Result<Self, String> {
        let invalid = |error| {
            format!("postgres must be a URL such as postgres://USER@HOST/DATABASE: {}", describe(&error))
        };
        if url.contains("sslrootcert=") {
            return Err("postgres has sslrootcert; name that file in the setting ca instead".to_owned());
        }
        // The library does not know libpq's verifying modes. With the agent's TLS, `require` verifies the certificate and name.
        let modes = ["sslmode=verify-full", "sslmode='verify-full'", "sslmode=verify-ca"];
        let url = modes.iter().fold(url.to_owned(), |url, mode| url.replace(mode, "sslmode=require"));
        let mut config: Config = url.parse().map_err(invalid)?;
        // TLS without a check of the certificate would protect nothing, so it is used only where it is asked for.
        let uses_tls = ca.is_some() || config.get_ssl_mode() == SslMode::Require;
        config
            .ssl_mode(if uses_tls { SslMode::Require } else { SslMode::Disable })
            .application_name("holdfast-agent");
        Ok(Self { config, password, ca })
    }

    pub(super) async fn connect(&self) -> Result<Connection, String> {
        let mut config = self.config.clone();
        if let Some(password) = &self.password {
            config.password(password.current());
        }
        if config.get_ssl_mode() == SslMode::Disable {
            let (client, socket) = config.connect(NoTls).await.map_err(|error| describe(&error))?;
            return Ok(Connection { client, task: tokio::spawn(socket) });
        }
        let tls = holdfast_tls::external_client_config(self.ca.as_deref())
            .map_err(|error| format!("ca: {error}"))?;
        let (client, socket) =
            config.connect(MakeRustlsConnect::new(tls)).await.map_err(|error| describe(&error))?;
        Ok(Connection { client, task: tokio::spawn(socket) })
    }
}

pub(super) struct Connection {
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
        decode(&self.read(&as_json(sql)).await?)
    }

    pub async fn write(&self, statement: &str, parameters: &Fields) -> Result<bool, String> {
        self.begin("READ COMMITTED").await?;
        let matched = self.execute(statement, parameters).await?;
        self.run("COMMIT").await?;
        Ok(matched)
    }

    pub async fn write_changes(
        &self,
        statement: &str,
        parameters: &Fields,
        probe: &str,
    ) -> Result<Option<Vec<Fields>>, String> {
        let probe = format!("SET CONSTRAINTS ALL IMMEDIATE; {}", as_json(probe));
        self.begin("REPEATABLE READ").await?;
        let before = decode(&self.run(&probe).await?)?;
        let matched = self.execute(statement, parameters).await?;
        let after = decode(&self.run(&format!("{probe}; ROLLBACK")).await?)?;
        Ok(matched.then(|| added(&before, after)))
    }

    /// The planner prefers to scan and sort a small table. With both discouraged, either means that an index is missing.
    pub async fn explain(&self, sql: &str) -> Result<Vec<String>, String> {
        self.read(&format!(
            "SET LOCAL enable_seqscan = off; SET LOCAL enable_sort = off; EXPLAIN (COSTS OFF) {sql}"
        ))
        .await
    }

    async fn begin(&self, isolation: &str) -> Result<(), String> {
        let (lock_ms, query_ms) = (LOCK_TIMEOUT.as_millis(), QUERY_TIMEOUT.as_millis());
        let script = format!(
            "BEGIN ISOLATION LEVEL {isolation}; SET LOCAL lock_timeout = {lock_ms}; SET LOCAL statement_timeout = {query_ms}; \
             SET LOCAL idle_in_transaction_session_timeout = '{IDLE_WRITE_SECONDS}s'"
        );
        self.run(&script).await.map(drop)
    }

    async fn execute(&self, statement: &str, parameters: &Fields) -> Result<bool, String> {
        let sql = Dialect::Postgres.bind(statement, parameters, |value| Dialect::Postgres.literal(value))?;
        match self.client.simple_query(&sql).await.map_err(|error| describe(&error))?.pop() {
            Some(SimpleQueryMessage::CommandComplete(rows)) => at_most_one(rows),
            _ => Err("the statement is empty".to_owned()),
        }
    }

    async fn read(&self, sql: &str) -> Result<Vec<String>, String> {
        let query_ms = QUERY_TIMEOUT.as_millis();
        self.run(&format!("BEGIN READ ONLY; SET LOCAL statement_timeout = {query_ms}; {sql}\n; COMMIT")).await
    }

    /// Returns the first column of the script's rows.
    async fn run(&self, script: &str) -> Result<Vec<String>, String> {
        let messages = self.client.simple_query(script).await.map_err(|error| describe(&error))?;
        let texts = messages.iter().filter_map(|message| match message {
            SimpleQueryMessage::Row(row) => row.get(0),
            _ => None,
        });
        Ok(texts.map(str::to_owned).collect())
    }
}

pub(super) fn is_full_scan(step: &str) -> bool {
    step.contains("Seq Scan on ") || step.ends_with("->  Sort")
}

fn as_json(sql: &str) -> String {
    format!("SELECT row_to_json(found) FROM ({sql}\n) AS found")
}

fn decode(rows: &[String]) -> Result<Vec<Fields>, String> {
    rows.iter().map(|json| fields(json).map_err(|error| format!("a row cannot be read: {error}"))).collect()
}

fn fields(json: &str) -> serde_json::Result<Fields> {
    let cell = |(name, raw): (String, &RawValue)| {
        let value = number(&name, raw.get()).map_or_else(|| serde_json::from_str(raw.get()), Ok)?;
        Ok((name, value))
    };
    serde_json::from_str::<BTreeMap<_, _>>(json)?.into_iter().map(cell).collect()
}

/// The library's own message names only the kind of failure.
fn describe(error: &tokio_postgres::Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(refusal), _) => refusal.message().to_owned(),
        (None, Some(cause)) => format!("{error}: {cause}"),
        (None, None) => error.to_string(),
    }
}
