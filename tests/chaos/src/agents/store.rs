//! Runs one store for a round: sets it up, lets its tills trade, and injects faults into its agent.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use fastrand::Rng;
use holdfast_kit::LinkState;
use reqwest::Method;
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::gateway::Gateway;
use super::process::{AgentProcess, RETRY_INTERVAL};
use super::recovery;
use super::reporter::{Reporter, clock_errors_ms};
use super::till::{Shelf, Till};
use crate::auth;
use crate::faults::{Fault, TIME_LIMIT};
use crate::history::{AgentEvent, Event, History};
use crate::web::ApiClient;
use crate::wire::Request;

/// The timeout of one request to a node.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// A store with a running agent and tills.
pub struct Store {
    id: String,
    api: Arc<ApiClient>,
    history: Arc<History>,
    gateway: Gateway,
    agent: AgentProcess,
    reporter: Arc<Reporter>,
    tills: JoinSet<Result<Shelf, String>>,
    faults: Vec<Fault>,
    injected: Vec<Fault>,
    random: Rng,
}

impl Store {
    /// Creates the store's key and rows, starts its agent, and starts the tills once the agent has loaded the rows.
    pub async fn open(
        id: String,
        api: &Arc<ApiClient>,
        history: &Arc<History>,
        dir: &Path,
        faults: &[Fault],
        mut random: Rng,
    ) -> Result<Self, String> {
        let secret = auth::create_scoped_key(api, &id, &["stock"], &id, TIME_LIMIT).await?;
        let gateway = Gateway::to(api.addresses()).await.map_err(|error| error.to_string())?;
        let mut agent = AgentProcess::prepare(&id, dir, &gateway.endpoints, secret)?;
        if faults.contains(&Fault::AgentPowerLoss) {
            agent.mount_lossy_disk()?;
        }
        let mut stocked = Vec::new();
        for (number, clock_error_ms) in clock_errors_ms().into_iter().enumerate() {
            let till = Till::new(&id, format!("item{number}"), random.fork());
            create_row(api, &till.shelf).await?;
            stocked.push((till, clock_error_ms));
        }
        agent.start().await?;
        agent.await_status("load its rows", |status| status["lagMs"].is_u64()).await?;
        let (reporter, mut tills) =
            (Arc::new(Reporter::new(agent.client.clone(), history.clone())), JoinSet::new());
        for (till, clock_error_ms) in stocked {
            tills.spawn(reporter.clone().run(till, clock_error_ms));
        }
        let (api, history, faults) = (api.clone(), history.clone(), faults.to_vec());
        Ok(Self { id, api, history, gateway, agent, reporter, tills, faults, injected: Vec::new(), random })
    }

    /// Injects faults until `is_ending` is set, records the state after recovery, and stops the agent. Returns the injected faults.
    pub async fn run(mut self, is_ending: Arc<AtomicBool>) -> Result<Vec<Fault>, String> {
        let survived = match self.inject_faults(&is_ending).await {
            Ok(()) => self.close().await,
            Err(why) => Err(why),
        };
        let ended = self.agent.end().await;
        ended.and(survived).map(|()| self.injected).map_err(|why| format!("{}: {why}", self.id))
    }

    /// Injects the faults in turn, each at least once.
    async fn inject_faults(&mut self, is_ending: &AtomicBool) -> Result<(), String> {
        self.random.shuffle(&mut self.faults);
        for (turn, fault) in self.faults.clone().into_iter().cycle().enumerate() {
            self.pause(500, 5000).await;
            if turn >= self.faults.len() && is_ending.load(Ordering::Relaxed) {
                break;
            }
            if fault == Fault::AgentCut {
                self.cut().await?;
            } else {
                self.restart(fault).await?;
            }
        }
        Ok(())
    }

    /// Cuts the link until a backlog has built up, and sometimes restarts the agent meanwhile.
    async fn cut(&mut self) -> Result<(), String> {
        self.injected.push(Fault::AgentCut);
        self.gateway.set(LinkState::Cut { breaks: self.random.bool() });
        let (from, begun_before) = (self.history.now(), self.reporter.begun.load(Ordering::SeqCst));
        self.pause(500, 6000).await;
        if let Some(second) = self.random.choice(self.faults.clone()).filter(|&it| it != Fault::AgentCut) {
            self.restart(second).await?;
            self.pause(0, 1000).await;
        }
        let accepted = self.await_acknowledged_beyond(begun_before).await?;
        let status =
            self.agent.await_status("report its backlog", |status| status["backlog"].is_u64()).await?;
        let (store, backlog) = (self.id.clone(), status["backlog"].as_u64().unwrap_or_default());
        self.record(AgentEvent::Cut { store, from, to: self.history.now(), accepted, backlog });
        self.gateway.set(LinkState::Clear);
        Ok(())
    }

    /// Waits until more than `count` events are acknowledged, and returns how many more.
    async fn await_acknowledged_beyond(&self, count: u64) -> Result<u64, String> {
        let deadline = Instant::now() + TIME_LIMIT;
        while Instant::now() < deadline {
            match self.reporter.acknowledged.load(Ordering::SeqCst).saturating_sub(count) {
                0 => sleep(RETRY_INTERVAL).await,
                more => return Ok(more),
            }
        }
        Err(format!("the agent acknowledged no event in {TIME_LIMIT:?} without its link"))
    }

    async fn restart(&mut self, fault: Fault) -> Result<(), String> {
        let loses_power = fault == Fault::AgentPowerLoss;
        self.injected.push(fault);
        self.agent.kill().await?;
        self.record(AgentEvent::Killed { store: self.id.clone(), at: self.history.now(), loses_power });
        self.pause(0, 1500).await;
        if loses_power {
            self.agent.lose_power(&mut self.random)?;
        }
        self.agent.start().await
    }

    /// Stops the tills, and records the store's state once it has recovered.
    async fn close(&mut self) -> Result<(), String> {
        self.reporter.is_closing.store(true, Ordering::SeqCst);
        let mut shelves = Vec::new();
        while let Some(ended) = self.tills.join_next().await {
            shelves.push(ended.map_err(|error| format!("a till failed: {error}"))??);
        }
        let settled = recovery::await_settled(&self.api, &self.agent.client, &self.id, &shelves).await?;
        self.record(AgentEvent::Settled(settled));
        Ok(())
    }

    fn record(&self, event: AgentEvent) {
        self.history.write(&Event::Agent(event));
    }

    async fn pause(&mut self, least_ms: u64, most_ms: u64) {
        sleep(Duration::from_millis(self.random.u64(least_ms..=most_ms))).await;
    }
}

async fn create_row(api: &ApiClient, shelf: &Shelf) -> Result<(), String> {
    let body = Some(json!({"storeId": shelf.store, "itemId": shelf.item, "available": shelf.units}));
    let request = Request { method: Method::POST, path: "/admin/newSKU".to_owned(), key: None, body };
    let deadline = Instant::now() + TIME_LIMIT;
    loop {
        let failure = match api.send_request(0, request.clone(), REQUEST_TIMEOUT).await {
            // An earlier attempt may have created the row.
            Ok(response) if response.status < 300 || response.body["code"] == "sku_exists" => return Ok(()),
            Ok(response) => format!("{} {}", response.status, response.body),
            Err(_) => "no response".to_owned(),
        };
        if Instant::now() > deadline {
            return Err(format!(
                "cannot create {}/{} within {TIME_LIMIT:?}: {failure}",
                shelf.store, shelf.item
            ));
        }
        sleep(RETRY_INTERVAL).await;
    }
}
