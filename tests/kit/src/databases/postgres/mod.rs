//! A PostgreSQL server that stands in for a till's database.

mod launcher;

use tempfile::TempDir;

pub use self::launcher::PostgresLauncher;
use crate::{Certificates, Process, Requirement, Signal, eventually, own_address, skip, stdout_of};

/// A server with one database, `postgres`, whose user `pos` has the password [`Self::PASSWORD`]. It accepts TLS.
pub struct Postgres {
    /// The loopback address at which it listens, on the default port.
    pub host: String,
    /// Has the CA of the server's certificate.
    pub certificates: Certificates,
    launcher: PostgresLauncher,
    pub(super) server: Option<Process>,
    dir: TempDir,
}

impl Postgres {
    /// The password of the user `pos`.
    pub const PASSWORD: &str = "a password for tests";

    /// Starts a server, or reports a skip and returns `None` if PostgreSQL is not installed.
    ///
    /// # Panics
    /// If the server cannot be set up.
    pub async fn start() -> Option<Self> {
        let Some(bin) = PostgresLauncher::find() else {
            skip(Requirement::Postgres, "initdb was not found");
            return None;
        };
        let (host, dir) = (own_address(), TempDir::with_prefix("holdfast-postgres-").expect("a directory"));
        let certificates = Certificates::make(std::slice::from_ref(&host));
        let launcher = PostgresLauncher::new(bin, dir.path()).expect("the directory is ours");
        launcher.install(&certificates, Self::PASSWORD).expect("the credentials are written");
        let arguments = "--no-sync --no-locale -E UTF8 -U pos -A scram-sha-256 --pwfile password data";
        stdout_of(launcher.command("initdb").args(arguments.split(' '))).expect("initdb succeeds");
        let mut postgres = Self { host, certificates, launcher, server: None, dir };
        postgres.run().await;
        Some(postgres)
    }

    /// Starts the server again after [`Self::stop`], and waits until it takes queries.
    ///
    /// # Panics
    /// If it cannot be started.
    pub async fn run(&mut self) {
        let settings = [
            "fsync=off",
            "timezone=UTC",
            "unix_socket_directories=",
            "ssl=on",
            "ssl_cert_file=../tls.crt",
            "ssl_key_file=../tls.key",
        ];
        let mut command = self.launcher.command("postgres");
        command
            .args(["-D", "data", "-h", &self.host])
            .args(settings.into_iter().flat_map(|setting| ["-c", setting]));
        // Unlike SIGKILL, SIGINT also ends the server's other processes.
        let server = Process::spawn(command, &self.dir.path().join("log"), Signal::INT);
        self.server = Some(server.expect("postgres runs"));
        eventually("PostgreSQL takes queries", || async {
            self.psql().args(["-c", "SELECT 1"]).output().await.ok().filter(|output| output.status.success())
        })
        .await;
    }

    /// Shuts the server down.
    pub fn stop(&mut self) {
        self.server = None;
    }

    /// The URL of the database, without the password.
    #[must_use]
    pub fn url(&self) -> String {
        format!("postgres://pos@{}/postgres", self.host)
    }

    /// A client that prints only the values of its results, and stops at an error.
    #[must_use]
    pub fn psql(&self) -> tokio::process::Command {
        let mut command = tokio::process::Command::from(self.launcher.command("psql"));
        command
            .args(["-XqAt", "-v", "ON_ERROR_STOP=1", &self.url()])
            .env("PGPASSWORD", Self::PASSWORD)
            .kill_on_drop(true);
        command
    }

    /// Runs SQL.
    ///
    /// # Panics
    /// If it fails.
    pub async fn execute(&self, sql: &str) {
        let output = self.psql().args(["-c", sql]).output().await.expect("psql runs");
        assert!(output.status.success(), "{sql}: {}", String::from_utf8_lossy(&output.stderr));
    }
}
