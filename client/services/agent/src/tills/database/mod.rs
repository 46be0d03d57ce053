//! One interface to a till's database: SQLite, PostgreSQL, MySQL or MariaDB, or the output of a command.

#![cfg_attr(not(feature = "till-databases"), allow(dead_code, clippy::large_enum_variant))]

pub mod command;
#[cfg(feature = "till-databases")]
pub mod mysql;
#[cfg(not(feature = "till-databases"))]
pub mod no_driver;
pub mod password;
#[cfg(feature = "till-databases")]
pub mod postgres;
mod sql;
mod sqlite;
mod storage_engines;

use std::path::{Path, PathBuf};
use std::time::Duration;

use serde_json::Value;
use tokio::time::timeout;

pub use self::sql::Dialect;
use self::sql::QUERY_TIMEOUT;
#[cfg(not(feature = "till-databases"))]
pub use self::{no_driver as mysql, no_driver as postgres};
use super::mapping::Fields;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The agent waits longer than the database's own time limit, in case the server is gone.
const RESPONSE_TIMEOUT: Duration = QUERY_TIMEOUT.saturating_mul(2);
/// The subdirectory for copies of a till's data.
const COPIES: &str = "copies";

#[derive(Debug, Clone)]
pub enum Server {
    Sqlite(PathBuf),
    Postgres(Box<postgres::Settings>),
    Mysql(mysql::Settings),
    Command(Box<command::Settings>),
}

impl Server {
    pub const fn is_command(&self) -> bool {
        matches!(self, Self::Command(_))
    }

    pub const fn dialect(&self) -> Dialect {
        match self {
            Self::Sqlite(_) | Self::Command(_) => Dialect::Sqlite,
            Self::Postgres(_) => Dialect::Postgres,
            Self::Mysql(_) => Dialect::Mysql,
        }
    }
}

/// Connects when it is first used, and again after a failure.
pub struct Connection {
    server: Server,
    copies: PathBuf,
    driver: Option<Driver>,
}

enum Driver {
    Sqlite(sqlite::Connection),
    Postgres(postgres::Connection),
    Mysql(mysql::Connection),
    Command(command::Connection),
}

impl Connection {
    /// Copies of the till's data are kept under `dir`.
    pub fn new(server: &Server, dir: &Path) -> Self {
        Self { server: server.clone(), copies: dir.join(COPIES), driver: None }
    }

    /// Makes the next query see everything that the till has committed by now. Without this, it may read an earlier copy.
    pub const fn refresh(&mut self) {
        match &mut self.driver {
            Some(Driver::Sqlite(connection)) => connection.is_stale = true,
            Some(Driver::Command(connection)) => connection.is_stale = true,
            Some(Driver::Postgres(_) | Driver::Mysql(_)) | None => {}
        }
    }

    /// Runs a query in a read-only transaction.
    pub async fn select(&mut self, sql: &str) -> Result<Vec<Fields>, String> {
        let result = match self.driver().await? {
            Driver::Sqlite(connection) => return connection.select(sql).await,
            Driver::Command(connection) => return connection.select(sql).await,
            Driver::Postgres(connection) => in_time(connection.select(sql)).await,
            Driver::Mysql(connection) => in_time(connection.select(sql)).await,
        };
        self.disconnect_on_error(result)
    }

    /// Runs a statement with `:name` parameters in its own transaction, and returns whether it matched a row. It is rolled back if
    /// it matches several.
    pub async fn write(&mut self, statement: &str, parameters: &Fields) -> Result<bool, String> {
        let result = match self.driver().await? {
            Driver::Sqlite(connection) => return connection.write(statement, parameters).await,
            Driver::Command(_) => return Err(command::READ_ONLY.to_owned()),
            Driver::Postgres(connection) => in_time(connection.write(statement, parameters)).await,
            Driver::Mysql(connection) => in_time(connection.write(statement, parameters)).await,
        };
        self.disconnect_on_error(result)
    }

    /// The rows that a statement adds to the result of the query `probe`, as it can through a trigger. The statement is rolled back.
    /// Returns `None` if it matched no row.
    pub async fn write_changes(
        &mut self,
        statement: &str,
        parameters: &Fields,
        probe: &str,
    ) -> Result<Option<Vec<Fields>>, String> {
        let result = match self.driver().await? {
            Driver::Sqlite(connection) => {
                return connection.write_changes(statement, parameters, probe).await;
            }
            Driver::Command(_) => return Err(command::READ_ONLY.to_owned()),
            Driver::Postgres(connection) => {
                in_time(connection.write_changes(statement, parameters, probe)).await
            }
            Driver::Mysql(connection) => {
                in_time(connection.write_changes(statement, parameters, probe)).await
            }
        };
        self.disconnect_on_error(result)
    }

    /// Checks that a statement is valid and permitted, without running it.
    pub async fn check_write(&mut self, statement: &str, parameters: &Fields) -> Result<(), String> {
        let dialect = self.server.dialect();
        let sql = dialect.bind(statement, parameters, |value| dialect.literal(value))?;
        let result = match self.driver().await? {
            Driver::Sqlite(connection) => return connection.check_write(&sql).await,
            Driver::Command(_) => return Err(command::READ_ONLY.to_owned()),
            Driver::Postgres(connection) => in_time(connection.explain(&sql)).await,
            Driver::Mysql(connection) => in_time(connection.explain(&sql)).await,
        };
        self.disconnect_on_error(result).map(drop)
    }

    /// Names a table without transactions that a statement may write to, given the SQL that the agent `reads` with. Only MySQL has such
    /// tables. It fails if the statement may reach one through a trigger.
    pub async fn without_rollback(&mut self, statement: &str, reads: &str) -> Result<Option<String>, String> {
        if self.server.dialect() != Dialect::Mysql {
            return Ok(None);
        }
        let tables = self.select(storage_engines::TABLES).await?;
        storage_engines::without_rollback(
            &tables,
            &self.select(storage_engines::TRIGGERS).await?,
            statement,
            reads,
        )
    }

    /// The steps of a query's plan that read a whole table. A command has no plan that the agent can see.
    pub async fn full_scans(&mut self, sql: &str) -> Result<Vec<String>, String> {
        let (steps, is_full_scan): (_, fn(&str) -> bool) = match self.driver().await? {
            Driver::Sqlite(connection) => (connection.explain(sql).await, sqlite::is_full_scan),
            Driver::Command(_) => return Ok(Vec::new()),
            Driver::Postgres(connection) => (in_time(connection.explain(sql)).await, postgres::is_full_scan),
            Driver::Mysql(connection) => (in_time(connection.explain(sql)).await, mysql::is_full_scan),
        };
        let steps = self.disconnect_on_error(steps)?;
        Ok(steps.into_iter().filter(|step| is_full_scan(step)).collect())
    }

    /// Describes permissions that are wider than the agent needs, or that can hide rows from it. A missing one fails the query.
    pub async fn permission_warnings(&mut self) -> Result<Vec<String>, String> {
        let sql = match self.server.dialect() {
            Dialect::Sqlite => return Ok(Vec::new()),
            Dialect::Postgres => postgres::PERMISSION_WARNINGS,
            Dialect::Mysql => mysql::PERMISSION_WARNINGS,
        };
        let rows = self.select(sql).await?;
        Ok(rows.iter().flat_map(Fields::values).filter_map(Value::as_str).map(str::to_owned).collect())
    }

    async fn driver(&mut self) -> Result<&mut Driver, String> {
        let connecting = async {
            Ok::<_, String>(match &self.server {
                Server::Sqlite(path) => Driver::Sqlite(sqlite::Connection::new(path, &self.copies)?),
                Server::Postgres(settings) => Driver::Postgres(settings.connect().await?),
                Server::Mysql(settings) => Driver::Mysql(settings.connect().await?),
                Server::Command(settings) => Driver::Command(settings.connect(&self.copies)),
            })
        };
        let driver = match self.driver.take() {
            Some(driver) => driver,
            None => timeout(CONNECT_TIMEOUT, connecting)
                .await
                .map_err(|_| "connecting to the database timed out")??,
        };
        Ok(self.driver.insert(driver))
    }

    /// Disconnecting also rolls back the transaction that failed.
    fn disconnect_on_error<T>(&mut self, result: Result<T, String>) -> Result<T, String> {
        result.inspect_err(|_| self.driver = None)
    }
}

async fn in_time<T>(request: impl Future<Output = Result<T, String>>) -> Result<T, String> {
    timeout(RESPONSE_TIMEOUT, request).await.map_err(|_| "the query timed out")?
}
