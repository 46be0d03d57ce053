//! A PostgreSQL server that stands in for a till's database.

use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use tempfile::TempDir;

use crate::node::own_address;
use crate::{Certificates, Requirement, eventually, skip};

/// The account `nobody`. PostgreSQL refuses to run as root.
const UNPRIVILEGED_ID: u32 = 65_534;

/// A server with one database, `postgres`, whose user `pos` has the password [`Self::PASSWORD`]. It accepts TLS.
pub struct Postgres {
    /// The loopback address at which it listens, on the default port.
    pub host: String,
    /// Has the CA of the server's certificate.
    pub certificates: Certificates,
    bin: PathBuf,
    server: Option<Child>,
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
        let debian = std::fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
        let on_path =
            std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default()).collect::<Vec<_>>();
        let mut candidates = debian.map(|version| version.path().join("bin")).chain(on_path);
        let Some(bin) = candidates.find(|bin| bin.join("initdb").exists()) else {
            skip(Requirement::Postgres, "initdb was not found");
            return None;
        };
        let (host, dir) = (own_address(), TempDir::with_prefix("holdfast-postgres-").expect("a directory"));
        let certificates = Certificates::make(std::slice::from_ref(&host));
        let mut postgres = Self { host, certificates, bin, server: None, dir };
        postgres.initialise();
        postgres.run().await;
        Some(postgres)
    }

    fn initialise(&self) {
        let dir = self.dir.path();
        std::fs::write(dir.join("password"), Self::PASSWORD).expect("the password is written");
        for name in ["tls.crt", "tls.key"] {
            std::fs::copy(self.certificates.server().join(name), dir.join(name))
                .expect("the certificate is copied");
            std::fs::set_permissions(dir.join(name), PermissionsExt::from_mode(0o600))
                .expect("the file is ours");
        }
        if is_root() {
            for name in [".", "password", "tls.crt", "tls.key"] {
                std::os::unix::fs::chown(dir.join(name), Some(UNPRIVILEGED_ID), None)
                    .expect("root may give files away");
            }
        }
        let arguments = [
            "--no-sync",
            "--no-locale",
            "-E",
            "UTF8",
            "-U",
            "pos",
            "-A",
            "scram-sha-256",
            "--pwfile",
            "password",
            "data",
        ];
        let output = self.command("initdb").args(arguments).output().expect("initdb runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }

    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.bin.join(program));
        command.current_dir(self.dir.path());
        if is_root() {
            std::os::unix::process::CommandExt::uid(&mut command, UNPRIVILEGED_ID);
        }
        command
    }

    /// Starts the server again after [`Self::stop`], and waits until it takes queries.
    ///
    /// # Panics
    /// If it cannot be started.
    pub async fn run(&mut self) {
        let settings = [
            "fsync=off",
            "unix_socket_directories=",
            "ssl=on",
            "ssl_cert_file=../tls.crt",
            "ssl_key_file=../tls.key",
        ];
        let mut command = self.command("postgres");
        command
            .args(["-D", "data", "-h", &self.host])
            .args(settings.into_iter().flat_map(|setting| ["-c", setting]));
        self.server = Some(command.stderr(Stdio::null()).spawn().expect("postgres runs"));
        eventually("PostgreSQL takes queries", || async {
            self.psql().args(["-c", "SELECT 1"]).output().await.ok().filter(|output| output.status.success())
        })
        .await;
    }

    /// Shuts the server down.
    pub fn stop(&mut self) {
        if let Some(mut server) = self.server.take() {
            // Unlike SIGKILL, this signal also ends the server's other processes.
            let _ = Command::new("kill").args(["-INT", &server.id().to_string()]).status();
            let _ = server.wait();
        }
    }

    /// The URL of the database, without the password.
    #[must_use]
    pub fn url(&self) -> String {
        format!("postgres://pos@{}/postgres", self.host)
    }

    /// A client that prints only the values of its results, and stops at an error.
    #[must_use]
    pub fn psql(&self) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(self.bin.join("psql"));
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

impl Drop for Postgres {
    fn drop(&mut self) {
        self.stop();
    }
}

fn is_root() -> bool {
    Path::new("/proc/self").metadata().is_ok_and(|process| process.uid() == 0)
}
