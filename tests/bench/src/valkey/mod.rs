//! Valkey: a primary and two replicas. A reservation counts once the primary and one replica have fsynced it. Unless the run is in
//! plaintext, clients and replicas connect with TLS 1.3 and a password.
//!
//! The load comes from this process, because `valkey-benchmark` does not check how many replicas `WAITAOF` reports.

mod resp;

use std::cell::Cell;
use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use holdfast_kit::{Process, Signal};
use uuid::Uuid;

use crate::credentials::Credentials;
use crate::delays::Links;
use crate::endpoint::{self, Endpoint};
use crate::failure::{During, Result, fail};
use crate::http::eventually;
use crate::load::LoadResult;
use crate::room::RunConfig;

type Connection = resp::Connection<endpoint::Connection>;

/// The settings that differ from the defaults. The append-only file makes RDB snapshots redundant.
pub const SETTINGS: [(&str, &str); 4] =
    [("appendonly", "yes"), ("appendfsync", "always"), ("save", ""), ("repl-diskless-sync-delay", "0")];

const RESERVE: &str = include_str!("reserve.lua");
/// Creates `ARGV[1]` rows with `ARGV[2]` units each.
const CREATE_ROWS: &str = "for row = 0, ARGV[1] - 1 do \
    redis.call('HSET', 'stock:' .. row, 'available', ARGV[2], 'reserved', 0, 'version', 0) end return {}";
/// A Lua script that returns the units taken, the units reserved, and the numbers of holds and movements. It counts every key other
/// than the rows and the movement stream as a hold.
const COUNT: &str = "local taken, reserved = 0, 0 for row = 0, ARGV[1] - 1 do \
    local stock = redis.call('HMGET', 'stock:' .. row, 'available', 'reserved') \
    taken, reserved = taken + (ARGV[2] - stock[1]), reserved + stock[2] end \
    return {taken, reserved, redis.call('DBSIZE') - ARGV[1] - redis.call('EXISTS', 'movements'), redis.call('XLEN', 'movements')}";

/// The opening stock of a row, which is more than any run takes.
const OPENING: &str = "1000000000";
/// The last byte of the primary's IP address. The replicas have the next addresses, and Holdfast and etcd use lower ones.
const FIRST_ADDRESS: u8 = 241;
const PORT: &str = "6379";
const SERVERS: u8 = 3;
/// How long `WAITAOF` may block. It equals wrk's timeout.
const WAIT_TIMEOUT_MS: &str = "10000";

/// A primary and its replicas, which run until this is dropped.
pub struct Valkey {
    dir: PathBuf,
    hosts: Vec<String>,
    credentials: Option<Credentials>,
    _links: Option<Links>,
    rows: u64,
    seconds: u64,
    servers: Vec<Process>,
    acknowledged: Cell<u64>,
}

impl Valkey {
    /// Starts the servers and creates `rows` rows. `round_trip` is added between the primary and the replicas.
    ///
    /// # Errors
    /// Fails if a server does not start, or the replicas do not catch up.
    pub async fn start(config: &RunConfig, rows: u64, round_trip: Duration) -> Result<Self> {
        let hosts: Vec<String> = (0..SERVERS).map(|server| config.address(FIRST_ADDRESS + server)).collect();
        let (dir, seconds) = (config.dir.join("valkey"), config.seconds);
        fs::create_dir_all(&dir).during(dir.display())?;
        let credentials = Credentials::generate(config, dir.join("credentials"), &hosts)?;
        let (primary, links) = Links::to_primary(&format!("{}:{PORT}", hosts[0]), round_trip)?;
        let mut valkey = Self {
            dir,
            hosts,
            credentials,
            _links: links,
            rows,
            seconds,
            servers: Vec::new(),
            acknowledged: Cell::new(0),
        };
        for server in 0..valkey.hosts.len() {
            valkey.servers.push(valkey.start_server(config, server, primary)?);
        }
        eventually("Valkey's replicas", async || {
            let mut primary = valkey.connect(0).await?;
            let create = ["EVAL", CREATE_ROWS, "0", &rows.to_string(), OPENING];
            primary.send(&[&create, &["WAITAOF", "1", "2", "1000"]]).await?;
            primary.integers().await?;
            await_fsync(&mut primary, 2).await
        })
        .await?;
        Ok(valkey)
    }

    fn start_server(&self, config: &RunConfig, server: usize, primary: SocketAddr) -> Result<Process> {
        let dir = self.dir.join(format!("server-{server}"));
        fs::create_dir_all(&dir).during(dir.display())?;
        let mut command = Command::new("valkey-server");
        command.args(["--bind", &self.hosts[server]]).arg("--dir").arg(&dir);
        if let Some(credentials) = &self.credentials {
            command.args(["--port", "0", "--tls-port", PORT, "--tls-protocols", "TLSv1.3"]);
            command.args(["--tls-replication", "yes", "--tls-auth-clients", "no"]);
            for (flag, file) in [
                ("--tls-cert-file", "tls.crt"),
                ("--tls-key-file", "tls.key"),
                ("--tls-ca-cert-file", "ca.crt"),
            ] {
                command.arg(flag).arg(credentials.certificates.server().join(file));
            }
            let password = password_of(credentials);
            command.args(["--requirepass", &password, "--masterauth", &password]);
        } else {
            command.args(["--port", PORT]);
        }
        // Protected mode admits 127.0.0.1 only, and a replica may connect from another loopback address.
        command.args(["--bind-source-addr", "127.0.0.1"]);
        for (name, value) in SETTINGS {
            command.arg(format!("--{name}")).arg(value);
        }
        if server > 0 {
            command.args(["--replicaof", &primary.ip().to_string(), &primary.port().to_string()]);
        }
        config.registry.start(command, &dir.join("output.log"), Signal::TERM)
    }

    async fn connect(&self, server: usize) -> Result<Connection> {
        let address = format!("{}:{PORT}", self.hosts[server]);
        let mut connection =
            Connection::new(Endpoint::new(address, self.credentials.as_ref())?.connect().await?);
        if let Some(credentials) = &self.credentials {
            connection.send(&[&["AUTH", &password_of(credentials)]]).await?;
            connection.ok().await?;
        }
        Ok(connection)
    }

    /// Reserves single units of random rows on `connections` connections, each with one reservation in flight.
    ///
    /// # Errors
    /// Fails if any reservation fails.
    pub async fn load(&self, connections: u64) -> Result<LoadResult> {
        self.load_at(connections, None).await
    }

    /// Like [`Self::load`]. With a `rate`, the connections follow one schedule, and latency counts from the scheduled start.
    pub async fn load_at(&self, connections: u64, rate: Option<f64>) -> Result<LoadResult> {
        let mut connections = try_join_all((0..connections).map(|_| self.connect(0))).await?;
        let first = connections.first_mut().during("a connection")?;
        first.send(&[&["SCRIPT", "LOAD", RESERVE]]).await?;
        let script = first.text().await?;
        let end = Instant::now() + Duration::from_secs(self.seconds);
        let schedule =
            rate.map(|rate| Arc::new(Schedule { start: Instant::now(), rate, next: AtomicU64::new(0) }));
        let clients = connections
            .into_iter()
            .map(|it| tokio::spawn(reserve_until(it, script.clone(), self.rows, schedule.clone(), end)));
        let mut latencies = Vec::new();
        for client in try_join_all(clients).await.during("a client of Valkey")? {
            let mut client = client?;
            self.acknowledged.set(self.acknowledged.get() + client.len() as u64);
            // The last reservation finished after `end`, so it is left out of the rate, as it is by wrk. Once the load stops,
            // it can wait up to a second for a replica's periodic acknowledgement.
            client.pop();
            latencies.extend(client);
        }
        let (ok, seconds) = (latencies.len() as u64, self.seconds as f64);
        latencies.sort_unstable();
        let millis = |percent: usize| {
            latencies.get(latencies.len() * percent / 100).map_or(0.0, |it| it.as_secs_f64() * 1000.0)
        };
        LoadResult { ok, seconds, p50_ms: millis(50), p99_ms: millis(99), ..LoadResult::default() }
            .checked("Valkey")
    }

    /// The servers' process IDs by role.
    pub fn processes(&self) -> Vec<(String, u32)> {
        let roles = ["leader", "follower", "follower"].map(str::to_owned);
        roles.into_iter().zip(self.servers.iter().map(Process::pid)).collect()
    }

    /// Checks that every server has exactly the acknowledged reservations, each with its hold and its movement.
    ///
    /// # Errors
    /// Fails if a server has more or fewer.
    pub async fn check(&self) -> Result<String> {
        let acknowledged = self.acknowledged.get();
        for server in 0..self.hosts.len() {
            // One replica may still lag.
            eventually("Valkey's reservations", async || {
                let mut connection = self.connect(server).await?;
                connection.send(&[&["EVAL_RO", COUNT, "0", &self.rows.to_string(), OPENING]]).await?;
                let counts = connection.integers().await?;
                if counts == [acknowledged; 4] {
                    return Ok(());
                }
                fail(format!("server {server} has {counts:?} of {acknowledged} acknowledged reservations"))
            })
            .await?;
        }
        Ok(format!("Valkey: {acknowledged} reservations acknowledged, all there on {SERVERS} servers"))
    }
}

/// The prefix keeps a secret that starts with dashes from being read as a flag.
fn password_of(credentials: &Credentials) -> String {
    format!("bench{}", credentials.load_bearer)
}

/// The starts of an open loop's reservations.
struct Schedule {
    start: Instant,
    rate: f64,
    next: AtomicU64,
}

impl Schedule {
    async fn next(&self) -> Instant {
        let due = self.start
            + Duration::from_secs_f64(self.next.fetch_add(1, Ordering::Relaxed) as f64 / self.rate);
        tokio::time::sleep_until(due.into()).await;
        due
    }
}

/// Reserves until `end`, and returns the latency of each reservation.
async fn reserve_until(
    mut connection: Connection,
    script: String,
    rows: u64,
    schedule: Option<Arc<Schedule>>,
    end: Instant,
) -> Result<Vec<Duration>> {
    let mut latencies = Vec::new();
    let mut sent = Instant::now();
    while sent < end {
        if let Some(schedule) = &schedule {
            sent = schedule.next().await;
        }
        let (row, hold) = (format!("stock:{}", fastrand::u64(0..rows)), format!("hold:{}", Uuid::now_v7()));
        let reserve = ["EVALSHA", &script, "3", &row, &hold, "movements", "1"];
        // Pipelining `WAITAOF` makes a reservation one round trip, as it is for the other systems.
        connection.send(&[&reserve, &["WAITAOF", "1", "1", WAIT_TIMEOUT_MS]]).await?;
        connection.text().await?;
        await_fsync(&mut connection, 1).await?;
        let now = Instant::now();
        latencies.push(now - sent);
        sent = now;
    }
    Ok(latencies)
}

/// Reads the reply to `WAITAOF`, which reports a timeout only through counts that are too low.
async fn await_fsync(connection: &mut Connection, replicas: u64) -> Result<()> {
    match connection.integers().await?[..] {
        [1, synced] if synced >= replicas => Ok(()),
        ref counts => fail(format!("WAITAOF 1 {replicas} timed out with {counts:?}")),
    }
}

impl Drop for Valkey {
    fn drop(&mut self) {
        // Replicas stop first, so that the primary does not wait for them.
        while let Some(server) = self.servers.pop() {
            drop(server);
        }
        let _ = fs::remove_dir_all(&self.dir);
    }
}
