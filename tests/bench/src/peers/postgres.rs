//! A PostgreSQL primary with two standbys. A commit is acknowledged once the primary and one standby have fsynced it. Unless the
//! run is in plaintext, clients and standbys connect with TLS 1.3 and a SCRAM password.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use futures_util::future::try_join_all;
use holdfast_kit::{PostgresLauncher, Process, Signal, stdout_of};
use tokio_postgres::config::SslMode;
use tokio_postgres::types::ToSql;
use tokio_postgres::{Client, Config, NoTls, Statement};
use tokio_postgres_rustls::MakeRustlsConnect;

use super::{CONNECTIONS, Claim, Launch, ORDER_LINES, Order, Session, System, Tally, expect};
use crate::credentials::Credentials;
use crate::failure::{During, Failure, Result};
use crate::http::eventually;
use crate::parts::ROWS;
use crate::room::RunConfig;

const SCHEMA: &str = include_str!("schema.sql");
/// The last byte of the servers' IP address.
const ADDRESS: u8 = 231;
/// The primary's port. The standbys have the next ones.
const PORT: u16 = 6500;
/// The opening stock of a row, which is more than any run consumes.
const OPENING: u64 = 1_000_000_000;
/// A launch's row has this id plus the launch's number.
const FIRST_LAUNCH_ID: i32 = 1_000_000;

/// The settings that differ from the defaults. They are recorded with the results.
pub const SETTINGS: &str = "synchronous_commit = on, synchronous_standby_names = 'ANY 1 (s1, s2)', shared_buffers = 1GB, \
                            max_wal_size = 4GB, max_connections = 200, plan_cache_mode = force_generic_plan, random_page_cost = 1.1";

/// A primary and its standbys, which run until this is dropped.
pub struct Postgres {
    dir: PathBuf,
    host: String,
    /// The password, if the servers use TLS.
    password: Option<String>,
    launcher: PostgresLauncher,
    servers: Vec<Process>,
    /// The connections stay open, so that no measurement pays for starting a backend and compiling its functions.
    pool: Vec<Caller>,
    /// Whether the next launches have a row for each unit instead of a counter.
    pub has_unit_rows: bool,
}

impl Postgres {
    /// Starts the servers and creates the rows.
    pub async fn start(config: &RunConfig) -> Result<Self> {
        let (dir, host) = (config.dir.join("postgres"), config.address(ADDRESS));
        fs::create_dir_all(&dir).during(dir.display())?;
        let credentials =
            Credentials::generate(config, dir.join("credentials"), std::slice::from_ref(&host))?;
        let bin = PostgresLauncher::find().during("PostgreSQL (apt-get install postgresql)")?;
        let launcher = PostgresLauncher::new(bin, &dir).during(dir.display())?;
        let mut cluster = Self {
            dir,
            host,
            password: credentials.as_ref().map(|credentials| credentials.load_bearer.clone()),
            launcher,
            servers: Vec::new(),
            pool: Vec::new(),
            has_unit_rows: false,
        };
        if let Some(credentials) = &credentials {
            cluster
                .launcher
                .install(&credentials.certificates, &credentials.load_bearer)
                .during("credentials")?;
        }
        cluster.start_primary(config).await?;
        for standby in 1..=2 {
            cluster.start_standby(config, standby).await?;
        }
        cluster.sql(SCHEMA)?;
        cluster
            .sql(&format!("insert into stock select i, {OPENING} from generate_series(0, {ROWS} - 1) i"))?;
        cluster.sql("vacuum analyze stock")?;
        cluster.pool = try_join_all((0..CONNECTIONS).map(|_| cluster.connect())).await?;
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
    async fn start_standby(&mut self, config: &RunConfig, number: u16) -> Result<()> {
        let name = format!("standby-{number}");
        let data = self.dir.join(&name);
        self.run("pg_basebackup", ["-R", "-c", "fast", "-D", &name])?;
        let source = format!("host={} port={PORT} application_name=s{number}", self.host);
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

    async fn connect(&self) -> Result<Caller> {
        let mut config = Config::new();
        config.host(&self.host).port(PORT).user("postgres");
        let client = if let Some(password) = &self.password {
            let tls = holdfast_tls::external_client_config(Some(&self.dir.join("ca.crt")))
                .during("the CA certificate")?;
            config.password(password).ssl_mode(SslMode::Require);
            let (client, socket) = config.connect(MakeRustlsConnect::new(tls)).await.map_err(failure)?;
            tokio::spawn(socket);
            client
        } else {
            let (client, socket) = config.connect(NoTls).await.map_err(failure)?;
            tokio::spawn(socket);
            client
        };
        let prepare = async |text| client.prepare(text).await.map_err(failure);
        Ok(Caller {
            reserve: prepare("select reserve($1, 1)").await?,
            place: prepare("select place($1, $2, $3, $4)").await?,
            pay: prepare("select pay($1, $2, 4500, 'EUR')").await?,
            claim: prepare("select claim($1, $2)").await?,
            client: Arc::new(client),
        })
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

impl System for Postgres {
    type Session = Caller;

    async fn sessions(&mut self, count: usize) -> Result<Vec<Caller>> {
        Ok(self.pool[..count].to_vec())
    }

    /// The client pipelines the concurrent queries of one connection. Each is a transaction of its own.
    async fn pipelined_sessions(&mut self, connections: usize) -> Result<Vec<Caller>> {
        Ok(self.pool[..connections].iter().cycle().take(CONNECTIONS).cloned().collect())
    }

    async fn create_launch(&mut self, Launch { number, units, has_started }: Launch) -> Result<()> {
        let (id, has_unit_rows) = (launch_id(number), self.has_unit_rows);
        let stock = if has_unit_rows {
            format!("insert into unit select {id}, generate_series(1, {units}); analyze unit")
        } else {
            format!("insert into stock values ({id}, {units})")
        };
        // `remote_apply` keeps a standby's replay of these rows out of the measurement.
        let script = format!(
            "set local synchronous_commit = remote_apply; {stock}; \
             insert into launch values ({id}, now() + interval '{} hours', 1, {units}, {has_unit_rows})",
            if has_started { -1 } else { 1 }
        );
        self.pool[0].client.batch_execute(&script).await.map_err(failure)
    }

    fn servers(&self) -> Vec<(String, u32)> {
        let roles = ["leader", "follower", "follower"].map(str::to_owned);
        roles.into_iter().zip(self.servers.iter().map(Process::pid)).collect()
    }

    async fn verify(&mut self, tally: Tally) -> Result<String> {
        let found = self.sql(
            "select sum(reserved) + (select coalesce(sum(units), 0) from launch where has_unit_rows) - (select count(*) from unit), \
             sum(sold), (select count(*) from hold), (select count(*) from orders join payment on order_id = orders.id where is_paid), \
             (select count(*) from movement), (select count(*) from allowance) from stock",
        )?;
        let counts: Vec<u64> = found.trim().split('|').filter_map(|count| count.parse().ok()).collect();
        tally.check(&counts).during("PostgreSQL")?;
        Ok(tally.describe("PostgreSQL"))
    }
}

/// A connection with its prepared statements.
#[derive(Clone)]
pub struct Caller {
    client: Arc<Client>,
    reserve: Statement,
    place: Statement,
    pay: Statement,
    claim: Statement,
}

impl Caller {
    async fn call(&self, statement: &Statement, parameters: &[&(dyn ToSql + Sync)]) -> Result<String> {
        Ok(self.client.query_one(statement, parameters).await.map_err(failure)?.get(0))
    }
}

impl Session for Caller {
    async fn reserve(&mut self, row: u64) -> Result<()> {
        self.call(&self.reserve, &[&(row as i32)]).await.map(drop)
    }

    async fn place(&mut self, Order { id, owner, rows }: &Order) -> Result<()> {
        let (rows, quantities) = (rows.map(|row| row as i32), [1_i64; ORDER_LINES]);
        expect(
            "PLACED",
            self.call(&self.place, &[&id.to_string(), owner, &&rows[..], &&quantities[..]]).await?,
        )
    }

    async fn pay(&mut self, Order { id, .. }: &Order) -> Result<()> {
        expect("ACCEPTED", self.call(&self.pay, &[&id.to_string(), &format!("pi_{id}")]).await?)
    }

    async fn claim(&mut self, launch: u32, owner: &str) -> Result<Claim> {
        Claim::parse(&self.call(&self.claim, &[&launch_id(launch), &owner]).await?)
    }
}

fn launch_id(number: u32) -> i32 {
    FIRST_LAUNCH_ID + number.cast_signed()
}

/// The error's `Display` leaves out the server's message.
fn failure(error: tokio_postgres::Error) -> Failure {
    Failure(format!("PostgreSQL: {error:?}"))
}

impl Drop for Postgres {
    fn drop(&mut self) {
        // Standbys stop first, so that the primary does not wait for them.
        while let Some(server) = self.servers.pop() {
            drop(server);
        }
        let _ = fs::remove_dir_all(&self.dir);
    }
}
