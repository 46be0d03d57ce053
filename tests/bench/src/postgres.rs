//! A PostgreSQL primary with two standbys. A commit is acknowledged once the primary and one standby have fsynced it. Unless the
//! run is in plaintext, clients and standbys connect with TLS 1.3 and a SCRAM password.

use std::ffi::OsStr;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use holdfast_kit::{PostgresLauncher, Process, Signal, stdout_of};

use crate::credentials::Credentials;
use crate::delays::Links;
use crate::failure::{During, Result, fail};
use crate::http::eventually;
use crate::load::{LoadResult, pgbench};
use crate::room::RunConfig;
use crate::stats::quantile_millis;

const SCHEMA: &str = include_str!("schema.sql");
/// The last byte of the servers' IP address.
const ADDRESS: u8 = 231;
/// The primary's port. The standbys have the next ones.
const PORT: u16 = 6500;
/// The opening stock of a row, which is more than any run consumes.
const OPENING: u64 = 1_000_000_000;

/// The settings that differ from the defaults. They are recorded with the results.
pub const SETTINGS: &str = "synchronous_commit = on, synchronous_standby_names = 'ANY 1 (s1, s2)', shared_buffers = 1GB, \
                            max_wal_size = 4GB, max_connections = 200";

/// A primary and its standbys, which run until this is dropped.
pub struct Postgres {
    dir: PathBuf,
    host: String,
    /// The password, if the servers use TLS.
    password: Option<String>,
    launcher: PostgresLauncher,
    seconds: u64,
    servers: Vec<Process>,
    links: Option<Links>,
    /// The number of acknowledged reservations.
    pub acknowledged: u64,
}

impl Postgres {
    /// Starts the servers and creates `rows` rows.
    pub async fn start(config: &RunConfig, rows: u64) -> Result<Self> {
        Self::start_with_round_trip(config, rows, Duration::ZERO).await
    }

    /// Like [`Self::start`], with `round_trip` added between the primary and the standbys.
    pub async fn start_with_round_trip(config: &RunConfig, rows: u64, round_trip: Duration) -> Result<Self> {
        let (dir, host) = (config.dir.join("postgres"), config.address(ADDRESS));
        fs::create_dir_all(&dir).during(dir.display())?;
        let credentials =
            Credentials::generate(config, dir.join("credentials"), std::slice::from_ref(&host))?;
        let (primary, links) = Links::to_primary(&format!("{host}:{PORT}"), round_trip)?;
        let bin = PostgresLauncher::find().during("PostgreSQL (apt-get install postgresql)")?;
        let launcher = PostgresLauncher::new(bin, &dir).during(dir.display())?;
        let mut cluster = Self {
            dir,
            host,
            password: credentials.as_ref().map(|credentials| credentials.load_bearer.clone()),
            launcher,
            seconds: config.seconds,
            servers: Vec::new(),
            links,
            acknowledged: 0,
        };
        if let Some(credentials) = &credentials {
            cluster
                .launcher
                .install(&credentials.certificates, &credentials.load_bearer)
                .during("credentials")?;
        }
        cluster.start_primary(config).await?;
        for standby in 1..=2 {
            cluster.start_standby(config, standby, primary).await?;
        }
        cluster.create_rows(rows)?;
        Ok(cluster)
    }

    async fn start_primary(&mut self, config: &RunConfig) -> Result<()> {
        let (data, dir) = (self.dir.join("primary"), self.dir.display());
        let mut settings = format!(
            "{}\nlisten_addresses = '{}'\nunix_socket_directories = ''\nport = {PORT}\n",
            SETTINGS.replace(", ", "\n").replace("(s1\n", "(s1, "),
            self.host
        );
        let mut arguments = vec!["-D", "primary", "-U", "postgres", "-A", "trust"];
        let (mut connection, mut method) = ("host", "trust");
        if self.password.is_some() {
            (connection, method) = ("hostssl", "scram-sha-256");
            arguments.extend(["--pwfile", "password"]);
            settings += &format!(
                "ssl = on\nssl_min_protocol_version = 'TLSv1.3'\nssl_cert_file = '{dir}/tls.crt'\nssl_key_file = '{dir}/tls.key'\n"
            );
        }
        self.run("initdb", arguments)?;
        let rules = ["all", "replication"]
            .map(|database| format!("{connection} {database} all 127.0.0.0/8 {method}\n"));
        self.overwrite(&data.join("pg_hba.conf"), &rules.concat())?;
        self.configure(&data, &settings)?;
        self.serve(config, &data, "primary")?;
        self.wait_for(PORT).await
    }

    /// The standby takes the password and the TLS settings from its environment, like every client.
    async fn start_standby(&mut self, config: &RunConfig, number: u16, primary: SocketAddr) -> Result<()> {
        let name = format!("standby-{number}");
        let data = self.dir.join(&name);
        self.run("pg_basebackup", ["-R", "-c", "fast", "-D", &name])?;
        let (host, address, port) = (&self.host, primary.ip(), primary.port());
        let source = format!("host={host} hostaddr={address} port={port} application_name=s{number}");
        self.configure(&data, &format!("port = {}\nprimary_conninfo = '{source}'\n", PORT + number))?;
        // pg_basebackup writes its own `primary_conninfo` to this file, which would override the setting above.
        self.overwrite(&data.join("postgresql.auto.conf"), "")?;
        self.serve(config, &data, &name)?;
        self.wait_for(PORT + number).await
    }

    fn configure(&self, data: &Path, settings: &str) -> Result<()> {
        let file = data.join("postgresql.conf");
        let was = fs::read_to_string(&file).during(file.display())?;
        self.overwrite(&file, &format!("{was}\n{settings}"))
    }

    /// Overwriting an existing file keeps its owner, so the server can still read it.
    fn overwrite(&self, file: &Path, text: &str) -> Result<()> {
        fs::write(file, text).during(file.display())
    }

    fn serve(&mut self, config: &RunConfig, data: &Path, name: &str) -> Result<()> {
        let mut command = self.program("postgres");
        command.arg("-D").arg(data);
        let output = self.dir.join(format!("{name}.log"));
        // SIGQUIT stops the server without a checkpoint. Its data is discarded anyway.
        self.servers.push(config.registry.start(command, &output, Signal::QUIT)?);
        Ok(())
    }

    async fn wait_for(&mut self, port: u16) -> Result<()> {
        eventually("PostgreSQL", async || self.run("pg_isready", ["-q", "-p", &port.to_string()]).map(drop))
            .await
    }

    fn create_rows(&self, rows: u64) -> Result<()> {
        self.sql(SCHEMA)?;
        self.sql(&format!("insert into stock select i, {OPENING} from generate_series(1, {rows}) i"))?;
        self.sql("vacuum analyze stock")?;
        for (name, last) in [("spread", rows), ("hot", 1)] {
            let script = format!("\\set r random(1, {last})\nselect reserve(:r, 1);\n");
            self.write_script(name, &script)?;
        }
        self.write_script("read", &format!("\\set r random(1, {rows})\nselect * from stock where id = :r;\n"))
    }

    fn write_script(&self, name: &str, text: &str) -> Result<()> {
        let file = self.dir.join(format!("{name}.sql"));
        fs::write(&file, text).during(file.display())
    }

    /// Runs the pgbench script `spread`, `hot` or `read` with `clients` connections.
    ///
    /// # Errors
    /// Fails if too many transactions fail.
    pub async fn load(&mut self, script: &str, clients: u64) -> Result<LoadResult> {
        self.load_with(script, clients, &[]).await
    }

    /// Runs `spread` at `rate` reservations per second, or as fast as it can, and logs each to find the percentiles. With a rate,
    /// pgbench counts latency from the scheduled start.
    pub async fn load_with_latencies(&mut self, clients: u64, rate: Option<f64>) -> Result<LoadResult> {
        let mut options = vec!["--log".to_owned(), format!("--log-prefix={}/latency", self.dir.display())];
        options.extend(rate.map(|rate| format!("--rate={rate}")));
        let result = self.load_with("spread", clients, &options).await?;
        let mut logged = Vec::new();
        for entry in fs::read_dir(&self.dir).during(self.dir.display())?.flatten() {
            if entry.file_name().to_string_lossy().starts_with("latency.") {
                // The columns are the client, the transaction, its microseconds, the script and the second of its end.
                for line in fs::read_to_string(entry.path()).during("pgbench's log")?.lines() {
                    let column = |number| {
                        line.split(' ').nth(number).and_then(|it| it.parse::<u64>().ok()).during(line)
                    };
                    logged.push((column(4)?, Duration::from_micros(column(2)?)));
                }
                fs::remove_file(entry.path()).during("pgbench's log")?;
            }
        }
        // The backends are still connecting and compiling at first.
        let warm = logged.iter().map(|(second, _)| second + 2).min().during("a transaction")?;
        let mut latencies = Vec::from_iter(
            logged.iter().filter(|it| it.0 >= warm.min(logged[logged.len() - 1].0)).map(|it| it.1),
        );
        let mut millis = |quantile| quantile_millis(&mut latencies, quantile).during("a transaction");
        Ok(LoadResult { p50_ms: millis(0.5)?, p99_ms: millis(0.99)?, ..result })
    }

    async fn load_with(&mut self, script: &str, clients: u64, options: &[String]) -> Result<LoadResult> {
        let mut command = self.program("pgbench");
        command.args(options);
        command.args(["-n", "-M", "prepared", "-j", "2"]);
        // Each backend first prepares and compiles its statements. An extra second reduces the weight of that startup cost.
        // The duration includes the handshakes, which can take three seconds for 64 clients.
        command.args(["-c", &clients.to_string(), "-T", &(self.seconds + 1).max(5).to_string()]);
        command.arg("-f").arg(self.dir.join(format!("{script}.sql")));
        let result = pgbench(command.into()).await?.checked("pgbench")?;
        self.acknowledged += if script == "read" { 0 } else { result.ok };
        Ok(result)
    }

    /// The servers' process IDs by role.
    pub fn processes(&self) -> Vec<(String, u32)> {
        let roles = ["leader", "follower", "follower"].map(str::to_owned);
        roles.into_iter().zip(self.servers.iter().map(Process::pid)).collect()
    }

    /// Checks that the database has exactly the acknowledged reservations, each with its hold and its movement.
    pub fn check(&self) -> Result<String> {
        let found = self.sql(&format!(
            "select (select sum({OPENING} - available) from stock), (select sum(reserved) from stock), \
             (select count(*) from hold), (select count(*) from movement)"
        ))?;
        let counts: Vec<u64> = found.trim().split('|').filter_map(|count| count.parse().ok()).collect();
        if counts.len() != 4 || counts.iter().any(|&count| count != self.acknowledged) {
            return fail(format!(
                "PostgreSQL has {found:?} of {} acknowledged reservations",
                self.acknowledged
            ));
        }
        Ok(format!("PostgreSQL: {} reservations acknowledged, all there", self.acknowledged))
    }

    fn sql(&self, text: &str) -> Result<String> {
        self.run("psql", ["-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1", "-c", text])
    }

    fn program(&self, name: &str) -> Command {
        let mut command = self.launcher.command(name);
        command.envs([("PGHOST", &*self.host), ("PGPORT", &PORT.to_string()), ("PGUSER", "postgres")]);
        command.env("PGDATABASE", "postgres").env("PGGSSENCMODE", "disable");
        match &self.password {
            Some(password) => command
                .envs([("PGPASSWORD", password.as_str()), ("PGSSLMODE", "verify-full")])
                .env("PGSSLROOTCERT", self.dir.join("ca.crt")),
            None => command.env("PGSSLMODE", "disable"),
        };
        command
    }

    fn run(&self, name: &str, arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Result<String> {
        stdout_of(self.program(name).args(arguments)).during(name)
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        // Standbys stop first, so that the primary does not wait for them.
        while let Some(server) = self.servers.pop() {
            drop(server);
        }
        self.links = None;
        let _ = fs::remove_dir_all(&self.dir);
    }
}
