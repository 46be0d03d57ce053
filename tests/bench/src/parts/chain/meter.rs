//! Measures a phase: each process's CPU time, memory, disk and readiness, the elections, and what the clients saw.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use holdfast_kit::resident_bytes;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::site::Site;
use super::traffic::THREAD_NAME;
use super::wire::Caller;
use crate::process::{cpu_micros, cpu_micros_by_thread};
use crate::room::bytes_under;
use crate::rounds::Sample;
use crate::stats::quantile_millis;

pub const ELECTIONS: &str = "elections";
pub const FAILED: &str = "failed";
/// The shop's calls to place or pay an order that failed after the SDK's own retries.
pub const FAILED_CHECKOUTS: &str = "failed checkouts";
pub const CHECKOUT_P99: &str = "checkout p99 ms";
pub const UNREADY: &str = "unready s";
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const MIB: f64 = (1 << 20) as f64;

/// A server, with the role that it has when a phase begins.
pub struct Server {
    role: &'static str,
    pub pid: u32,
    url: String,
    dir: Option<PathBuf>,
}

pub fn servers(site: &Site) -> Vec<Server> {
    let cluster = &site.cluster;
    let nodes = cluster.members().filter_map(|node| {
        let role = if node == cluster.leader { "leader" } else { "follower" };
        Some(Server {
            role,
            pid: cluster.pid(node)?,
            url: cluster.url(node, ""),
            dir: Some(cluster.node_dir(node)),
        })
    });
    let order = cluster.order_pid().map(|pid| Server {
        role: "order",
        pid,
        url: site.world.order_url.clone(),
        dir: None,
    });
    let others = [("sync", &site.sync), ("agent", &site.agent)].map(|(role, service)| Server {
        role,
        pid: service.daemon.pid(),
        url: service.url.clone(),
        dir: Some(service.dir.clone()),
    });
    nodes.chain(order).chain(others).collect()
}

#[derive(Default, Clone, Copy)]
struct Health {
    unready: Duration,
    peak_bytes: u64,
}

/// Counts elections, failures and unready time from its start, so that the time in which devices connect is covered too.
pub struct Meter {
    servers: Vec<(Server, watch::Receiver<Health>)>,
    _watchers: JoinSet<()>,
    term: u64,
    began: Instant,
    cpu_micros: Vec<(&'static str, u64)>,
}

impl Meter {
    pub async fn start(site: &Site) -> Self {
        let mut watchers = JoinSet::new();
        let watched = servers(site).into_iter().map(|server| {
            let (sender, health) = watch::channel(Health::default());
            watchers.spawn(watch_health(
                site.admin.clone(),
                format!("{}/readyz", server.url),
                server.pid,
                sender,
            ));
            (server, health)
        });
        let servers = watched.collect();
        Self {
            servers,
            _watchers: watchers,
            term: term(site).await,
            began: Instant::now(),
            cpu_micros: Vec::new(),
        }
    }

    /// Starts the time over which CPU time and latencies are measured.
    pub fn start_clock(&mut self, site: &Site) {
        (self.began, self.cpu_micros) = (Instant::now(), self.read_cpu());
        site.world.outcomes().timed_from = Some(self.began.into());
    }

    fn read_cpu(&self) -> Vec<(&'static str, u64)> {
        let threads = cpu_micros_by_thread(std::process::id()).into_iter();
        let clients =
            threads.filter(|(thread, _)| thread.name == THREAD_NAME).map(|(_, micros)| micros).sum();
        let servers = self.servers.iter().map(|(server, _)| (server.role, cpu_micros(server.pid)));
        servers.chain([("clients", clients)]).collect()
    }

    /// Returns the phase's seconds, with everything else beside them. Of the two followers, the larger figure counts.
    pub async fn finish(self, site: &Site) -> Sample {
        let (seconds, mut usage) = (self.began.elapsed().as_secs_f64(), BTreeMap::new());
        let mut raise = |name: String, value: f64| {
            usage.entry(name).and_modify(|most| *most = value.max(*most)).or_insert(value);
        };
        for ((role, after), (_, before)) in self.read_cpu().into_iter().zip(&self.cpu_micros) {
            raise(format!("{role} cores"), after.saturating_sub(*before) as f64 / 1e6 / seconds);
        }
        let mut sample = Sample::of(seconds);
        for (Server { role, dir, .. }, health) in &self.servers {
            let Health { unready, peak_bytes } = *health.borrow();
            let disk_bytes = dir.as_ref().and_then(|dir| bytes_under(dir).ok()).unwrap_or_default();
            raise(format!("{role} memory MiB"), peak_bytes as f64 / MIB);
            raise(format!("{role} disk MiB"), disk_bytes as f64 / MIB);
            raise(format!("{role} {UNREADY}"), unready.as_secs_f64());
            sample.note(UNREADY, unready.as_secs_f64());
        }
        usage.into_iter().for_each(|(name, value)| sample.note(&name, value));
        let outcomes = std::mem::take(&mut *site.world.outcomes());
        sample.note("requests", outcomes.requests as f64);
        for (cause, count) in outcomes.failures {
            sample.note(FAILED, count as f64);
            sample.note(&format!("{FAILED}, {cause}"), count as f64);
            if cause.starts_with("checkout:") || cause.starts_with("payment:") {
                sample.note(FAILED_CHECKOUTS, count as f64);
            }
        }
        sample.note("checkouts", outcomes.latencies.get("checkout").map_or(0, Vec::len) as f64);
        for (what, mut latencies) in outcomes.latencies {
            for (name, quantile) in [("p50", 0.5), ("p99", 0.99)] {
                sample.note(
                    &format!("{what} {name} ms"),
                    quantile_millis(&mut latencies, quantile).unwrap_or_default(),
                );
            }
        }
        sample.note(ELECTIONS, term(site).await.saturating_sub(self.term) as f64);
        sample
    }
}

async fn watch_health(caller: Caller, url: String, pid: u32, health: watch::Sender<Health>) {
    loop {
        let began = Instant::now();
        health.send_modify(|health| health.peak_bytes = health.peak_bytes.max(resident_bytes(pid)));
        if caller.get(&url).await.is_err() {
            health.send_modify(|health| health.unready += began.elapsed() + POLL_INTERVAL);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// The highest term of any node that responds.
async fn term(site: &Site) -> u64 {
    let mut highest = None;
    for node in site.cluster.members() {
        highest =
            highest.max(site.cluster.status(node).await.ok().and_then(|status| status["term"].as_u64()));
    }
    highest.unwrap_or_default()
}
