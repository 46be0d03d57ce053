//! A cluster with two equal stores. One reports through a real agent, and the other directly to the sync service.

use std::fs;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use holdfast_kit::peak_resident_bytes;
use holdfast_sdk::Client;
use serde_json::Value;
use tokio::net::TcpSocket;

use super::sales::{SalesFeed, Store};
use super::until_idle;
use crate::failure::{During, Result, fail};
use crate::holdfast::{Holdfast, Service};
use crate::http::{Http, eventually};
use crate::parts::state::catalog;
use crate::process::cpu_micros;
use crate::report::figure;
use crate::room::RunConfig;

/// How often the agent's backlog is read. No timing depends on it.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How long a backlog may stay the same while the link is up.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);

/// Where a till sends its events.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Route {
    Agent,
    Direct,
}

/// Whether the agent can reach the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Link {
    Up,
    Down,
}

/// What an agent that starts with an empty directory needs to copy its rows and the catalog.
#[derive(Debug, Clone, Copy, Default)]
pub struct FirstCopy {
    pub time: Duration,
    /// The CPU time of all nodes together.
    pub cluster_cpu: Duration,
}

pub struct Site {
    // The services come first, so that they stop before the cluster removes their directories.
    agent: Option<Service>,
    sync: Option<Service>,
    cluster: Holdfast,
    client: Client,
    pub till: Http,
    pub first_copy: FirstCopy,
    agent_store: Store,
    direct_store: Store,
    /// A bound socket that does not listen. It refuses connections, and no other process can take its port.
    closed_port: TcpSocket,
}

impl Site {
    /// Creates `rows` catalog entries and as many rows in each store, and waits until both services have copied them.
    pub async fn start(config: &RunConfig, rows: u64) -> Result<Self> {
        let cluster = Holdfast::start(config, 0, 1).await?;
        let client = cluster.client()?;
        catalog::put(&cluster, 0..rows).await?;
        let agent_store = Store::create(&client, "STORE-A", rows).await?;
        let direct_store = Store::create(&client, "STORE-D", rows).await?;
        let till = cluster.create_store_key(&[&agent_store.id, &direct_store.id]).await?;
        let closed_port = TcpSocket::new_v4().during("a socket")?;
        closed_port.bind((Ipv4Addr::LOCALHOST, 0).into()).during("a socket")?;
        let (sync, first_copy) = (Some(cluster.start_sync().await?), FirstCopy::default());
        let mut site = Self {
            agent: None,
            sync,
            cluster,
            client,
            till,
            first_copy,
            agent_store,
            direct_store,
            closed_port,
        };
        site.until_idle().await;
        site.first_copy = site.copy_store().await?;
        Ok(site)
    }

    async fn copy_store(&mut self) -> Result<FirstCopy> {
        let nodes = self.cluster.processes();
        let used = || nodes.iter().map(|(_, pid)| cpu_micros(*pid)).sum::<u64>();
        let (began, before) = (Instant::now(), used());
        self.restart_agent(Link::Up).await?;
        // The catalog is copied in the order of its ids.
        let last = (0..self.agent_store.rows).map(catalog::item_id).max().during("an item")?;
        let url = &self.agent()?.url;
        for path in [format!("state/{}/{last}", self.agent_store.id), format!("catalog/{last}")] {
            eventually("the agent's view", async || self.till.get(&format!("{url}/{path}")).await).await?;
        }
        Ok(FirstCopy {
            time: began.elapsed(),
            cluster_cpu: Duration::from_micros(used().saturating_sub(before)),
        })
    }

    pub fn store(&mut self, route: Route) -> &mut Store {
        match route {
            Route::Agent => &mut self.agent_store,
            Route::Direct => &mut self.direct_store,
        }
    }

    pub fn events_url(&self, route: Route) -> Result<String> {
        let (service, store) = match route {
            Route::Agent => (self.agent()?, &self.agent_store),
            Route::Direct => (self.sync.as_ref().during("the sync service")?, &self.direct_store),
        };
        Ok(format!("{}/stores/{}/events", service.url, store.id))
    }

    /// The sales that the route's store makes from now on, on the leader's feed.
    pub async fn feed(&mut self, route: Route) -> Result<SalesFeed> {
        self.cluster.find_leader().await?;
        let store = self.store(route).id.clone();
        SalesFeed::from_now(&self.client, &self.cluster.address(self.cluster.leader), &store).await
    }

    fn agent(&self) -> Result<&Service> {
        self.agent.as_ref().during("the agent")
    }

    /// Stops the agent gracefully, and starts it on the same directory.
    pub async fn restart_agent(&mut self, link: Link) -> Result<()> {
        self.agent = None;
        let endpoints = match link {
            Link::Up => self.cluster.endpoints(),
            Link::Down => vec![self.closed_port.local_addr().during("a socket")?.to_string()],
        };
        self.agent = Some(self.cluster.start_agent(&self.agent_store.id, &endpoints).await?);
        Ok(())
    }

    pub fn stop_sync(&mut self) {
        self.sync = None;
    }

    /// The peak resident memory of the agent since its last start.
    pub fn agent_peak_bytes(&self) -> Result<u64> {
        peak_resident_bytes(self.agent()?.daemon.pid()).during("the agent's memory")
    }

    /// The size of one of the agent's databases, with its write-ahead log.
    pub fn database_bytes(&self, name: &str) -> Result<u64> {
        let dir = &self.agent()?.dir;
        let log = fs::metadata(dir.join(format!("{name}-wal"))).map_or(0, |log| log.len());
        Ok(fs::metadata(dir.join(name)).during(name)?.len() + log)
    }

    /// The agent's backlog, and its whole status.
    pub async fn backlog(&self) -> Result<(u64, Value)> {
        let status = self.till.get(&format!("{}/status", self.agent()?.url)).await?;
        Ok((status["backlog"].as_u64().during("the agent's backlog")?, status))
    }

    /// Waits until the agent has delivered every event.
    pub async fn until_drained(&self) -> Result<()> {
        let (mut least, mut progress_at) = (u64::MAX, Instant::now());
        loop {
            match self.backlog().await? {
                (0, _) => return Ok(()),
                (backlog, _) if backlog < least => (least, progress_at) = (backlog, Instant::now()),
                (_, status) if progress_at.elapsed() > STALL_TIMEOUT => {
                    return fail(format!("the agent's backlog does not drain: {status}"));
                }
                _ => {}
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    pub async fn until_idle(&self) {
        let nodes = self.cluster.processes().into_iter().map(|(_, pid)| pid);
        let services = self.agent.iter().chain(&self.sync).map(|service| service.daemon.pid());
        until_idle(&nodes.chain(services).collect::<Vec<_>>()).await;
    }

    /// Verifies both stores and the cluster.
    pub async fn check(&self) -> Result<[String; 2]> {
        self.agent_store.check(&self.client).await?;
        self.direct_store.check(&self.client).await?;
        let [rows, agent, direct] = [self.agent_store.rows, self.agent_store.sales, self.direct_store.sales]
            .map(|count| figure(count as f64));
        let sold = format!(
            "{agent} sales through the agent and {direct} direct ones, in stores of {rows} rows with catalog entries: each is on \
             the feed once, and every row has sold what was sent"
        );
        self.cluster.audit(1).await?;
        Ok([sold, "the agent's cluster: invariants hold on every node, digests equal".to_owned()])
    }
}
