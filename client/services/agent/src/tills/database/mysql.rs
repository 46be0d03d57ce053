//! The driver for MySQL and MariaDB.

use std::fmt;
use std::path::{Path, PathBuf};

use mysql_async::consts::{ColumnFlags, ColumnType};
use mysql_async::prelude::Queryable;
use mysql_async::{Column, Conn, Opts, OptsBuilder, Row, SslOpts};
use serde_json::Value;

use super::password::Password;
use super::sql::{Dialect, IDLE_WRITE_SECONDS, QUERY_TIMEOUT, added, at_most_one, binary, is_key, number};
use crate::tills::row::{Fields, ZERO_FILLED};

pub(super) const PERMISSION_WARNINGS: &str = "
    SELECT 'the database user is an administrator; give the agent a user with only the grants that it needs' AS warning
    FROM information_schema.user_privileges
    WHERE privilege_type = 'SUPER' AND REPLACE(grantee, '''', '') = CURRENT_USER()";
/// The protocol's number for the character set of binary strings.
const BINARY_CHARACTER_SET: u16 = 63;
/// The server's error code for a setting that it does not have.
const UNKNOWN_VARIABLE: u16 = 1193;
/// Part of the name of the CA that a MySQL server generates for itself. Its one server certificate names no host.
const GENERATED_AUTHORITY: &str = "_Auto_Generated_CA_Certificate";
/// The library waives a name mismatch only if the error's text has this word, which rustls no longer prints. The error does quote the
/// expected name, and no other error does.
const WAIVED_NAME: &str = "NotValidForName";

#[derive(Clone)]
pub struct Settings {
    options: Opts,
    password: Option<Password>,
}

/// The library's own implementation prints the password.
impl fmt::Debug for Settings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Settings")
            .field("host", &self.options.ip_or_hostname())
            .finish_non_exhaustive()
    }
}

impl Settings {
    pub fn new(url: &str, password: Option<Password>, ca: Option<PathBuf>) -> Result<Self, String> {
        let url = url.strip_prefix("mariadb:").map_or_else(|| url.to_owned(), |rest| format!("mysql:{rest}"));
        // The library's message can quote a part of a password that is not percent-encoded.
        let options = Opts::from_url(&url).map_err(|_| {
            "mysql must be a URL such as mysql://USER@HOST:3306/DATABASE, optionally with ?socket=PATH or ?require_ssl=true"
        })?;
        let tls = match ca {
            Some(ca) => Some(trusting(&ca)?),
            None => options.ssl_opts().map(|_| SslOpts::default()),
        };
        let builder = OptsBuilder::from_opts(options).ssl_opts(tls);
        Ok(Self { options: builder.prefer_socket(false).client_found_rows(true).into(), password })
    }

    pub(super) async fn connect(&self) -> Result<Connection, String> {
        let mut options = OptsBuilder::from_opts(self.options.clone());
        if let Some(password) = &self.password {
            options = options.pass(Some(password.current()));
        }
        let mut connection = Connection(Conn::new(options).await.map_err(describe)?);
        // Each product runs only the comment that has its own time limit. Lock timeouts are in whole seconds.
        let setup = format!(
            "SET NAMES utf8mb4; SET autocommit = 1, innodb_lock_wait_timeout = 1 \
             /*M!100101 , max_statement_time = {} */ /*!50708 , max_execution_time = {} */; \
             SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ",
            QUERY_TIMEOUT.as_secs(),
            QUERY_TIMEOUT.as_millis()
        );
        for statement in setup.split(';') {
            connection.query(statement).await?;
        }
        // MariaDB otherwise orders a join without regard to its LIMIT, and may sort the whole table for each page.
        match connection.0.query_drop("SET optimizer_join_limit_pref_ratio = 10").await {
            Err(mysql_async::Error::Server(refusal)) if refusal.code == UNKNOWN_VARIABLE => Ok(connection),
            result => result.map(|()| connection).map_err(describe),
        }
    }
}

/// TLS that verifies the server's certificate, and its name unless the CA is the server's own, which identifies it already.
fn trusting(ca: &Path) -> Result<SslOpts, String> {
    let is_generated = holdfast_tls::has_only_authorities_named(ca, GENERATED_AUTHORITY)
        .map_err(|error| format!("ca: {error}"))?;
    Ok(SslOpts::default()
        .with_root_certs(vec![ca.to_owned().into()])
        .with_disable_built_in_roots(true)
        .with_danger_skip_domain_validation(is_generated)
        .with_danger_tls_hostname_override(is_generated.then_some(WAIVED_NAME)))
}

pub(super) struct Connection(Conn);

impl Connection {
    pub async fn select(&mut self, sql: &str) -> Result<Vec<Fields>, String> {
        // MySQL 5.5, which old tills still bundle, has no read-only transactions.
        self.query("START TRANSACTION /*!50605 READ ONLY */").await?;
        let rows = self.query(sql).await?;
        self.query("ROLLBACK").await?;
        Ok(rows)
    }

    pub async fn write(&mut self, statement: &str, parameters: &Fields) -> Result<bool, String> {
        self.begin().await?;
        let matched = self.execute(statement, parameters).await?;
        self.end("COMMIT").await?;
        Ok(matched)
    }

    pub async fn write_changes(
        &mut self,
        statement: &str,
        parameters: &Fields,
        probe: &str,
    ) -> Result<Option<Vec<Fields>>, String> {
        self.begin().await?;
        let before = self.query(probe).await?;
        let matched = self.execute(statement, parameters).await?;
        let after = self.query(probe).await?;
        self.end("ROLLBACK").await?;
        Ok(matched.then(|| added(&before, after)))
    }

    pub async fn explain(&mut self, sql: &str) -> Result<Vec<String>, String> {
        let step = |row: &Fields| {
            let text = |name| row.get(name).and_then(Value::as_str).unwrap_or("none");
            // A scan of an index ends at the LIMIT only if no sort follows.
            let reads_all = matches!(text("type"), "index" | "ref") && text("Extra").contains("filesort");
            let access = if reads_all { "ALL" } else { text("type") };
            format!("table {}, access {access}, index {}", text("table"), text("key"))
        };
        Ok(self
            .query(&format!("EXPLAIN /*!80032 FORMAT=TRADITIONAL */ {sql}"))
            .await?
            .iter()
            .map(step)
            .collect())
    }

    async fn begin(&mut self) -> Result<(), String> {
        self.query(&format!("SET wait_timeout = {IDLE_WRITE_SECONDS}")).await?;
        self.query("START TRANSACTION").await.map(drop)
    }

    async fn end(&mut self, command: &str) -> Result<(), String> {
        self.query(command).await?;
        self.query("SET wait_timeout = DEFAULT").await.map(drop)
    }

    async fn execute(&mut self, statement: &str, parameters: &Fields) -> Result<bool, String> {
        let mut values = Vec::new();
        let sql = Dialect::Mysql.bind(statement, parameters, |value| {
            values.push(parameter(value));
            "?".to_owned()
        })?;
        self.0.exec_drop(sql, values).await.map_err(describe)?;
        at_most_one(self.0.affected_rows())
    }

    async fn query(&mut self, sql: &str) -> Result<Vec<Fields>, String> {
        let rows: Vec<Row> = self.0.query(sql).await.map_err(describe)?;
        Ok(rows.iter().map(fields).collect())
    }
}

/// Intermediate results have names in angle brackets.
pub(super) fn is_full_scan(step: &str) -> bool {
    step.contains(", access ALL,") && !step.starts_with("table <")
}

fn fields(row: &Row) -> Fields {
    let (mut fields, mut padded) = (Fields::new(), Fields::new());
    for (index, column) in row.columns_ref().iter().enumerate() {
        let name = column.name_str().into_owned();
        // The text protocol sends everything but NULL as bytes.
        let Some(mysql_async::Value::Bytes(bytes)) = row.as_ref(index) else {
            fields.insert(name, Value::Null);
            continue;
        };
        if column.flags().contains(ColumnFlags::ZEROFILL_FLAG) && bytes.starts_with(b"0") {
            padded.insert(name.clone(), String::from_utf8_lossy(bytes).into());
        }
        fields.insert(name, value(column, bytes));
    }
    if !padded.is_empty() {
        fields.insert(ZERO_FILLED.to_owned(), padded.into());
    }
    fields
}

fn value(column: &Column, bytes: &[u8]) -> Value {
    let (name, kind) = (column.name_str(), column.column_type());
    if kind == ColumnType::MYSQL_TYPE_BIT {
        return bytes.iter().fold(0, |bits: u64, byte| (bits << 8) | u64::from(*byte)).into();
    }
    let is_binary_key =
        is_key(&name) && kind.is_character_type() && column.character_set() == BINARY_CHARACTER_SET;
    match std::str::from_utf8(bytes) {
        Ok(text) if kind.is_numeric_type() => number(&name, text).unwrap_or_else(|| text.into()),
        Ok(text) if !is_binary_key => text.into(),
        Ok(_) | Err(_) => binary(bytes),
    }
}

fn parameter(value: &Value) -> mysql_async::Value {
    match value {
        Value::Null => mysql_async::Value::NULL,
        Value::Bool(flag) => (*flag).into(),
        Value::Number(number) if number.is_u64() => number.as_u64().into(),
        Value::Number(number) => number.as_i64().map_or_else(|| number.as_f64().into(), Into::into),
        Value::String(text) => text.as_str().into(),
        Value::Array(_) | Value::Object(_) => value.to_string().into(),
    }
}

/// The innermost message. The library wraps it in the names of its layers.
fn describe(error: mysql_async::Error) -> String {
    match error {
        mysql_async::Error::Server(refusal) => refusal.message,
        mysql_async::Error::Io(cause) => format!("the connection to the database failed: {cause}"),
        other => other.to_string(),
    }
}
