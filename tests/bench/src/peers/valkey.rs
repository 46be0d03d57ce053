//! Valkey: a primary and two replicas. A write counts once the primary and one replica have fsynced it. Unless the run is in
//! plaintext, clients and replicas connect with TLS 1.3 and a password.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use futures_util::future::try_join_all;
use holdfast_kit::{Process, Signal};
use tokio::sync::{mpsc, oneshot};
use uuid::Uuid;

use super::{CONNECTIONS, Claim, Launch, Order, Session, System, Tally, expect, resp};
use crate::credentials::Credentials;
use crate::endpoint::{self, Endpoint};
use crate::failure::{During, Result, fail};
use crate::http::eventually;
use crate::parts::ROWS;
use crate::room::RunConfig;

type Connection = resp::Connection<endpoint::Connection>;

/// The settings that differ from the defaults. The append-only file makes RDB snapshots redundant.
pub const SETTINGS: [(&str, &str); 4] =
    [("appendonly", "yes"), ("appendfsync", "always"), ("save", ""), ("repl-diskless-sync-delay", "0")];

/// Creates `ARGV[1]` rows with `ARGV[2]` units each.
const CREATE_ROWS: &str = "for row = 0, ARGV[1] - 1 do \
    redis.call('HSET', 'stock:' .. row, 'available', ARGV[2], 'reserved', 0, 'sold', 0, 'version', 0) end return {}";
/// Creates the row `KEYS[1]` with `ARGV[1]` units, whose launch starts in `ARGV[2]` seconds.
const CREATE_LAUNCH: &str = "redis.call('HSET', KEYS[1], 'available', ARGV[1], 'reserved', 0, 'sold', 0, 'version', 0, \
    'starts_at', redis.call('TIME')[1] + ARGV[2], 'per_owner', 1) return {}";

/// The opening stock of a row, which is more than any run takes.
const OPENING: &str = "1000000000";
/// The last byte of the primary's IP address. The replicas have the next addresses, and Holdfast uses lower ones.
const FIRST_ADDRESS: u8 = 241;
const PORT: &str = "6379";
const SERVERS: u8 = 3;
/// Waits for the fsyncs of the primary and one replica. Its timeout equals wrk's.
const WAIT: [&str; 4] = ["WAITAOF", "1", "1", "10000"];

/// A primary and its replicas, which run until this is dropped.
pub struct Valkey {
    dir: PathBuf,
    hosts: Vec<String>,
    credentials: Option<Credentials>,
    servers: Vec<Process>,
    scripts: Scripts,
}

/// The SHA-1 digests by which the scripts are called.
#[derive(Clone, Default)]
struct Scripts {
    reserve: String,
    place: String,
    pay: String,
    claim: String,
}

impl Valkey {
    /// Starts the servers and creates the rows.
    pub async fn start(config: &RunConfig) -> Result<Self> {
        let hosts: Vec<String> = (0..SERVERS).map(|server| config.address(FIRST_ADDRESS + server)).collect();
        let dir = config.dir.join("valkey");
        fs::create_dir_all(&dir).during(dir.display())?;
        let credentials = Credentials::generate(config, dir.join("credentials"), &hosts)?;
        let mut valkey = Self { dir, hosts, credentials, servers: Vec::new(), scripts: Scripts::default() };
        for server in 0..valkey.hosts.len() {
            valkey.servers.push(valkey.start_server(config, server)?);
        }
        let mut primary = eventually("Valkey's replicas", async || {
            let mut primary = valkey.connect(0).await?;
            let create = ["EVAL", CREATE_ROWS, "0", &ROWS.to_string(), OPENING];
            primary.send(&[&create, &["WAITAOF", "1", "2", "1000"]]).await?;
            primary.integers().await?;
            await_fsync(&mut primary, 2).await.map(|()| primary)
        })
        .await?;
        let mut load = async |script| {
            primary.send(&[&["SCRIPT", "LOAD", script]]).await?;
            primary.text().await
        };
        valkey.scripts = Scripts {
            reserve: load(include_str!("reserve.lua")).await?,
            place: load(include_str!("place.lua")).await?,
            pay: load(include_str!("pay.lua")).await?,
            claim: load(include_str!("claim.lua")).await?,
        };
        Ok(valkey)
    }

    fn start_server(&self, config: &RunConfig, server: usize) -> Result<Process> {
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
            command.args(["--replicaof", &self.hosts[0], PORT]);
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
}

impl System for Valkey {
    type Session = Caller;

    async fn sessions(&mut self, count: usize) -> Result<Vec<Caller>> {
        let connections = try_join_all((0..count).map(|_| self.connect(0))).await?;
        Ok(connections
            .into_iter()
            .map(|connection| Caller { link: Link::Own(connection), scripts: self.scripts.clone() })
            .collect())
    }

    async fn pipelined_sessions(&mut self, connections: usize) -> Result<Vec<Caller>> {
        let mut queues = Vec::new();
        for _ in 0..connections {
            let (queue, calls) = mpsc::unbounded_channel();
            tokio::spawn(pipeline(self.connect(0).await?, calls));
            queues.push(queue);
        }
        let caller = |queue| Caller { link: Link::Shared(queue), scripts: self.scripts.clone() };
        Ok(queues.into_iter().cycle().take(CONNECTIONS).map(caller).collect())
    }

    async fn create_launch(&mut self, Launch { number, units, has_started }: Launch) -> Result<()> {
        let mut primary = self.connect(0).await?;
        let (row, start) = (format!("stock:launch-{number}"), if has_started { "-3600" } else { "3600" });
        primary.send(&[&["EVAL", CREATE_LAUNCH, "1", &row, &units.to_string(), start]]).await?;
        primary.integers().await.map(drop)
    }

    fn servers(&self) -> Vec<(String, u32)> {
        let roles = ["leader", "follower", "follower"].map(str::to_owned);
        roles.into_iter().zip(self.servers.iter().map(Process::pid)).collect()
    }

    async fn verify(&mut self, tally: Tally) -> Result<String> {
        for server in 0..self.hosts.len() {
            // One replica may still lag.
            eventually("Valkey's data", async || {
                let mut connection = self.connect(server).await?;
                connection.send(&[&["EVAL_RO", include_str!("count.lua"), "0"]]).await?;
                tally.check(&connection.integers().await?)
            })
            .await?;
        }
        Ok(tally.describe("Valkey"))
    }
}

pub struct Caller {
    link: Link,
    scripts: Scripts,
}

/// A command's words, and the channel for its reply.
type QueuedCall = (Vec<String>, oneshot::Sender<String>);

#[allow(clippy::large_enum_variant, reason = "there is one for each caller")]
enum Link {
    Own(Connection),
    /// The queue of a [`pipeline`].
    Shared(mpsc::UnboundedSender<QueuedCall>),
}

impl Session for Caller {
    async fn reserve(&mut self, row: u64) -> Result<()> {
        let (row, hold) = (format!("stock:{row}"), format!("hold:{}", Uuid::now_v7()));
        let command = ["EVALSHA", &self.scripts.reserve, "3", &row, &hold, "movements", "1"];
        self.link.call(&command).await.map(drop)
    }

    async fn place(&mut self, Order { id, owner, rows }: &Order) -> Result<()> {
        let (order, [a, b, c]) = (format!("order:{id}"), rows.map(|row| format!("stock:{row}")));
        let command =
            ["EVALSHA", &self.scripts.place, "5", &order, "movements", &a, &b, &c, owner, "1", "1", "1"];
        expect("PLACED", self.link.call(&command).await?)
    }

    async fn pay(&mut self, Order { id, .. }: &Order) -> Result<()> {
        let (order, payment) = (format!("order:{id}"), format!("pi_{id}"));
        let command = ["EVALSHA", &self.scripts.pay, "2", &order, "movements", &payment, "4500", "EUR"];
        expect("ACCEPTED", self.link.call(&command).await?)
    }

    async fn claim(&mut self, launch: u32, owner: &str) -> Result<Claim> {
        let (row, owners) = (format!("stock:launch-{launch}"), format!("owners:{launch}"));
        let hold = format!("hold:{}", Uuid::now_v7());
        let command = ["EVALSHA", &self.scripts.claim, "4", &row, &owners, &hold, "movements", owner];
        Claim::parse(&self.link.call(&command).await?)
    }
}

impl Link {
    /// Pipelining `WAITAOF` makes a durable write one round trip, as it is for the other systems.
    async fn call(&mut self, command: &[&str]) -> Result<String> {
        match self {
            Self::Own(connection) => {
                connection.send(&[command, &WAIT]).await?;
                let reply = connection.text().await?;
                await_fsync(connection, 1).await.map(|()| reply)
            }
            Self::Shared(queue) => {
                let (respond, reply) = oneshot::channel();
                queue
                    .send((command.iter().map(|&word| word.to_owned()).collect(), respond))
                    .during("a pipeline")?;
                reply.await.during("a pipeline")
            }
        }
    }
}

/// Sends all the calls that wait in one write, with one `WAITAOF` behind them. An error ends it, which fails its callers.
async fn pipeline(mut connection: Connection, mut queue: mpsc::UnboundedReceiver<QueuedCall>) -> Result<()> {
    // A replica responds to a request for its offsets before its fsync. Without a second request, `WAITAOF` would wait for its periodic report.
    let (mut calls, waits) = (Vec::new(), [&["WAIT", "1", WAIT[3]][..], &WAIT]);
    while queue.recv_many(&mut calls, CONNECTIONS).await > 0 {
        let words =
            Vec::from_iter(calls.iter().map(|(words, _)| Vec::from_iter(words.iter().map(String::as_str))));
        connection.send(&Vec::from_iter(words.iter().map(Vec::as_slice).chain(waits))).await?;
        let mut replies = Vec::with_capacity(calls.len());
        for _ in 0..calls.len() {
            replies.push(connection.text().await?);
        }
        connection.integer().await?;
        await_fsync(&mut connection, 1).await?;
        for ((_, respond), reply) in calls.drain(..).zip(replies) {
            drop(respond.send(reply));
        }
        // The callers add their next calls first.
        tokio::task::yield_now().await;
    }
    Ok(())
}

/// The prefix keeps a secret that starts with dashes from being read as a flag.
fn password_of(credentials: &Credentials) -> String {
    format!("bench{}", credentials.load_bearer)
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
