//! The `degraded` fault. The round's conditions are never healed, so the cluster must elect, commit and keep time under them.

use std::time::Duration;

use reqwest::Method;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::{Fault, Nemesis, TIME_LIMIT};
use crate::check::cluster_bound;
use crate::doctor::{self, Cause};
use crate::kills::LeaderKiller;
use crate::wire::Request;

/// The second kill needs the vote of a node that has restarted under the conditions.
const MIN_KILLS: u32 = 2;

const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

/// The pause after a transfer that failed. Writes stop during each attempt.
const TRANSFER_RETRY_INTERVAL: Duration = Duration::from_secs(1);

impl Nemesis<'_> {
    /// Kills leaders for `length`, lets the node with the wrong clock lead, and then requires `holdfast doctor` to name the conditions.
    pub(super) async fn run_degraded(&mut self, length: Duration) -> Result<(), String> {
        let conditions = self.cluster.conditions();
        self.note(Fault::Degraded, &conditions.to_string());
        let from = self.history.now();
        let end = Instant::now() + length;
        let name = format!("{} while {}", Fault::LeaderKill, Fault::Degraded);
        let bound = cluster_bound(&conditions);
        let mut killer = LeaderKiller::new(&mut self.cluster, &self.history, &self.progress).await?;
        while killer.kills() < MIN_KILLS || Instant::now() < end {
            killer.kill(&name, bound).await?;
        }
        if let Some(node) = conditions.wrong_clock() {
            self.make_leader(node).await?;
        }
        // This applies the bounds of a single fault to the time between the kills too.
        self.progress.observe(Fault::Degraded.to_string(), from).await;
        doctor::await_causes(&self.cluster, &Cause::of_conditions(&conditions)).await.map(drop)
    }

    async fn make_leader(&self, node: usize) -> Result<(), String> {
        self.history.fault(&format!("{}: node {} is to lead", Fault::Degraded, node + 1));
        let body = Some(json!({"to": node + 1}));
        let request = Request { method: Method::POST, path: "/cluster/leader".to_owned(), key: None, body };
        let deadline = Instant::now() + TIME_LIMIT;
        loop {
            let leader = self.cluster.await_leader(TIME_LIMIT).await?;
            if leader == node {
                return Ok(());
            }
            let refusal = match self.cluster.api.send_request(leader, request.clone(), TRANSFER_TIMEOUT).await
            {
                Ok(response) if response.status == 200 => return Ok(()),
                Ok(response) => response.body.to_string(),
                Err(_) => "no response".to_owned(),
            };
            self.history.fault(&format!("{}: the transfer failed: {refusal}", Fault::Degraded));
            if Instant::now() > deadline {
                return Err(format!(
                    "node {} did not become the leader within {TIME_LIMIT:?}: {refusal}",
                    node + 1
                ));
            }
            sleep(TRANSFER_RETRY_INTERVAL).await;
        }
    }
}
