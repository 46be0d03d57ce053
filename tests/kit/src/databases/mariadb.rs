//! A MariaDB server that stands in for a till's database.

use std::path::PathBuf;
use std::process::Command;
use std::{env, fs};

use mysql_async::{Conn, OptsBuilder};
use tempfile::TempDir;

use crate::{Certificates, Postgres, Process, Requirement, Signal, eventually, own_address, skip, stdout_of};

/// A server with the database `pos`, whose user `pos` has the same password as PostgreSQL's. It accepts TLS.
pub struct Mariadb {
    host: String,
    pub certificates: Certificates,
    program: PathBuf,
    pub server: Option<Process>,
    dir: TempDir,
}

impl Mariadb {
    /// Starts a server, or reports a skip and returns `None` if MariaDB is not installed.
    pub async fn start() -> Option<Self> {
        let path = env::var_os("PATH").unwrap_or_default();
        let mut programs =
            env::split_paths(&path).chain(["/usr/sbin".into()]).map(|bin| bin.join("mariadbd"));
        let Some(program) = programs.find(|program| program.exists()) else {
            skip(Requirement::Mariadb, "mariadbd was not found");
            return None;
        };
        let (host, dir) = (own_address(), TempDir::with_prefix("holdfast-mariadb-").expect("a directory"));
        let certificates = Certificates::make(std::slice::from_ref(&host));
        let mut mariadb = Self { host, certificates, program, server: None, dir };
        let setup = format!(
            "CREATE DATABASE IF NOT EXISTS pos CHARACTER SET utf8mb4;\nGRANT ALL ON *.* TO pos IDENTIFIED BY '{}' WITH GRANT OPTION;\n",
            Postgres::PASSWORD
        );
        fs::write(mariadb.dir.path().join("setup.sql"), setup).expect("the directory is ours");
        stdout_of(Command::new("mariadb-install-db").args(mariadb.options()).arg("--skip-test-db"))
            .expect("mariadb-install-db succeeds");
        mariadb.run().await;
        Some(mariadb)
    }

    /// Starts the server, and waits until it takes queries.
    pub async fn run(&mut self) {
        let (dir, tls) = (self.dir.path(), self.certificates.server());
        let files = [
            ("init-file", dir.join("setup.sql")),
            ("socket", dir.join("socket")),
            ("ssl-cert", tls.join("tls.crt")),
            ("ssl-key", tls.join("tls.key")),
        ];
        let mut command = Command::new("setpriv");
        command.args(["--pdeathsig", "KILL", "--"]).arg(&self.program).args(self.options());
        command.args(files.map(|(option, file)| format!("--{option}={}", file.display())));
        command.arg(format!("--bind-address={}", self.host)).arg("--default-time-zone=+00:00");
        self.server = Some(Process::spawn(command, &dir.join("log"), Signal::TERM).expect("mariadbd runs"));
        eventually("MariaDB takes queries", || async { self.connect().await.ok() }).await;
    }

    fn options(&self) -> Vec<String> {
        let dir = self.dir.path().display();
        let fixed = "--no-defaults --skip-name-resolve --debug-no-sync --innodb-log-file-size=16M --innodb-flush-log-at-trx-commit=2";
        let mut options: Vec<String> = fixed.split(' ').map(str::to_owned).collect();
        options.extend([format!("--datadir={dir}/data"), format!("--tmpdir={dir}")]);
        options.extend(rustix::process::geteuid().is_root().then(|| "--user=root".to_owned()));
        options
    }

    pub fn url(&self) -> String {
        format!("mysql://pos@{}/pos", self.host)
    }

    pub async fn connect(&self) -> mysql_async::Result<Conn> {
        Conn::new(
            OptsBuilder::from_opts(self.url().as_str()).pass(Some(Postgres::PASSWORD)).prefer_socket(false),
        )
        .await
    }
}
