//! The store agents' workload: real `holdfast-agent` processes, each with a store and tills of its own. Their faults run concurrently
//! with the cluster's.
//!
//! `till` simulates the shelves and `reporter` sends their events. `process` runs an agent, and `gateway` is its link to the cluster.
//! `store` injects the faults, and `recovery` reads the final state for `check::agents`.

mod gateway;
mod process;
mod recovery;
mod reporter;
mod store;
mod till;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use serde_json::Value;
use tokio::task::JoinSet;

use crate::faults::Fault;
use crate::history::History;
use crate::round::Plan;
use crate::web::ApiClient;
use store::Store;

/// The number of agents in a round.
const AGENTS: u64 = 2;

/// The start of the ID of every store that has an agent.
const STORE_PREFIX: &str = "agent-";

/// Whether a ledger record belongs to this workload.
pub fn owns(record: &Value) -> bool {
    record["storeId"].as_str().is_some_and(|store| store.starts_with(STORE_PREFIX))
}

/// The running agents with their tills and faults. Dropping this kills them.
pub struct Agents {
    is_ending: Arc<AtomicBool>,
    stores: JoinSet<Result<Vec<Fault>, String>>,
}

impl Agents {
    /// Starts the agents with their files in `dir`, or none if the plan has no fault for them.
    ///
    /// # Errors
    /// Fails if a store cannot be set up, or its agent does not load its rows.
    pub async fn start(
        api: &Arc<ApiClient>,
        history: &Arc<History>,
        dir: &Path,
        plan: &Plan,
    ) -> Result<Self, String> {
        let faults: Vec<Fault> = plan.faults.iter().copied().filter(|fault| fault.hits_agents()).collect();
        let mut agents = Self { is_ending: Arc::default(), stores: JoinSet::new() };
        if faults.is_empty() {
            return Ok(agents);
        }
        let mut random = fastrand::Rng::with_seed(plan.seed);
        for number in 1..=AGENTS {
            let id = format!("{STORE_PREFIX}{number}");
            let store = Store::open(id, api, history, dir, &faults, random.fork()).await?;
            agents.stores.spawn(store.run(agents.is_ending.clone()));
        }
        Ok(agents)
    }

    /// Lets each store finish its current fault and stop trading.
    pub fn wind_down(&self) {
        self.is_ending.store(true, Ordering::Relaxed);
    }

    /// Waits until every store has recovered and its agent is stopped. Returns the faults that were injected.
    ///
    /// # Errors
    /// Fails if an agent has exited or panicked, or a store does not recover.
    pub async fn stop(mut self) -> Result<Vec<Fault>, String> {
        self.wind_down();
        let mut results = Vec::new();
        while let Some(ended) = self.stores.join_next().await {
            results.push(ended.unwrap_or_else(|error| Err(format!("a store's task failed: {error}"))));
        }
        Ok(results.into_iter().collect::<Result<Vec<_>, _>>()?.concat())
    }
}
