//! A till's database on each engine that the store agent has a driver for. Servers run in UTC, and every failure is a panic.

mod mariadb;
pub mod postgres;
pub mod session;

use std::fs;
use std::path::PathBuf;

use tempfile::TempDir;

use self::mariadb::Mariadb;
use self::postgres::Postgres;
use self::session::{Client, TillSession};
use crate::{Process, WAIT_LIMIT};

/// A database product.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Engine {
    /// SQLite, with a rollback journal and a busy timeout.
    Sqlite,
    /// PostgreSQL.
    Postgres,
    /// MariaDB.
    Mariadb,
}

/// An empty database with one open connection.
pub struct TillDatabase {
    /// The product that runs it.
    pub engine: Engine,
    session: TillSession,
    server: Server,
    dir: TempDir,
}

enum Server {
    Sqlite(PathBuf),
    Postgres(Postgres),
    Mariadb(Mariadb),
}

impl TillDatabase {
    /// Creates a database, or reports a skip and returns `None` if its server is not installed.
    pub async fn start(engine: Engine) -> Option<Self> {
        let dir = TempDir::with_prefix("holdfast-till-").expect("a directory");
        fs::write(dir.path().join("password"), Postgres::PASSWORD).expect("the directory is ours");
        let server = match engine {
            Engine::Sqlite => Server::Sqlite(dir.path().join("pos.db")),
            Engine::Postgres => Server::Postgres(Postgres::start().await?),
            Engine::Mariadb => Server::Mariadb(Mariadb::start().await?),
        };
        Some(Self { engine, session: server.connect().await, server, dir })
    }

    /// The lines of a `[[source]]` that connect to this database, over TLS if it has a server.
    pub fn settings(&self) -> String {
        let (key, url, ca) = match &self.server {
            Server::Sqlite(file) => return format!("sqlite = '{}'\n", file.display()),
            Server::Postgres(it) => {
                ("postgres", format!("{}?sslmode=verify-full", it.url()), it.certificates.ca())
            }
            Server::Mariadb(it) => ("mysql", it.url(), it.certificates.ca()),
        };
        format!(
            "{key} = '{url}'\npassword_file = '{}/password'\nca = '{}'\n",
            self.dir.path().display(),
            ca.display()
        )
    }

    /// See [`TillSession::execute`].
    pub async fn execute(&self, sql: &str) {
        self.session.execute(sql).await;
    }

    /// See [`TillSession::rows`].
    pub async fn rows(&self, sql: &str) -> Vec<Vec<String>> {
        self.session.rows(sql).await
    }

    /// Opens another connection.
    pub async fn session(&self) -> TillSession {
        self.server.connect().await
    }

    /// Shuts the server down, if there is one.
    pub fn stop(&mut self) {
        match &mut self.server {
            Server::Sqlite(_) => {}
            Server::Postgres(postgres) => postgres.stop(),
            Server::Mariadb(mariadb) => mariadb.server = None,
        }
    }

    /// Starts the server again after [`Self::stop`], and reconnects.
    pub async fn run(&mut self) {
        match &mut self.server {
            Server::Sqlite(_) => {}
            Server::Postgres(postgres) => postgres.run().await,
            Server::Mariadb(mariadb) => mariadb.run().await,
        }
        self.session = self.server.connect().await;
    }

    /// The id of the server's main process, if one runs.
    pub fn pid(&self) -> Option<u32> {
        match &self.server {
            Server::Sqlite(_) => None,
            Server::Postgres(Postgres { server, .. }) | Server::Mariadb(Mariadb { server, .. }) => {
                server.as_ref().map(Process::pid)
            }
        }
    }
}

impl Server {
    async fn connect(&self) -> TillSession {
        let client = match self {
            Self::Sqlite(file) => {
                let connection = rusqlite::Connection::open(file).expect("SQLite opens the file");
                connection.busy_timeout(WAIT_LIMIT).expect("SQLite takes a timeout");
                Client::Sqlite(connection)
            }
            Self::Postgres(postgres) => {
                let mut config: tokio_postgres::Config = postgres.url().parse().expect("a valid URL");
                let connecting = config.password(Postgres::PASSWORD).connect(tokio_postgres::NoTls);
                let (client, socket) = connecting.await.expect("PostgreSQL takes connections");
                tokio::spawn(socket);
                Client::Postgres(client)
            }
            Self::Mariadb(mariadb) => {
                Client::Mariadb(mariadb.connect().await.expect("MariaDB takes connections"))
            }
        };
        TillSession(client.into())
    }
}
