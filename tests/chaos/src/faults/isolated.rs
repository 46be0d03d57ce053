//! Isolated faults: each hits one node of a fully recovered cluster and lasts until every client has recovered. No other fault is
//! active meanwhile, so the outage checker can apply tight bounds.

use std::time::Duration;

use reqwest::Method;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::{Fault, Nemesis, TIME_LIMIT};
use crate::check::TransferVerdict;
use crate::history::{Event, TransferAttempt};
use crate::probes::MAX_WAIT;
use crate::site::MEMBERS;
use crate::wire::Request;

/// The wait between killing a member and requesting a leadership transfer to it. It spans several leases, so that the leader has
/// noticed the failure.
const DEAD_FOR: Duration = Duration::from_secs(1);

/// How long after a refused transfer the term is read again: longer than an election timeout.
const ELECTION_WATCH: Duration = Duration::from_millis(400);

/// The most attempts at a leadership transfer. An attempt is repeated if an election or a slow machine makes it inconclusive.
const TRANSFER_ATTEMPTS: usize = 5;

/// How long the harness waits for the response to a transfer request.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

impl Nemesis<'_> {
    /// Waits until the nodes and the probes have recovered from earlier faults. Returns the leader.
    async fn settle(&mut self) -> Result<usize, String> {
        for node in 0..MEMBERS {
            self.catch_up(node).await?;
        }
        // A timeout is ignored here, because the outage checker reports any probe that is still stuck.
        self.progress.await_all(MAX_WAIT).await;
        self.cluster.await_leader(TIME_LIMIT).await
    }

    /// Notes that a fault is about to hit a node, and returns the time.
    fn begin(&mut self, fault: Fault, node: usize) -> u64 {
        self.note(fault, &format!("node {}", node + 1));
        self.history.now()
    }

    pub(super) async fn kill_leader(&mut self) -> Result<(), String> {
        let leader = self.settle().await?;
        let from = self.begin(Fault::LeaderKill, leader);
        self.cluster.kill(leader).await;
        self.progress.observe(Fault::LeaderKill.to_string(), from).await;
        // A random downtime varies how much of the log the node misses.
        self.pause(0, 2000).await;
        self.cluster.start_node(leader);
        Ok(())
    }

    pub(super) async fn pause_leader(&mut self) -> Result<(), String> {
        let leader = self.settle().await?;
        let from = self.begin(Fault::LeaderPause, leader);
        self.cluster.pause(leader).await;
        self.progress.observe(Fault::LeaderPause.to_string(), from).await;
        self.cluster.resume(leader).await;
        Ok(())
    }

    pub(super) async fn partition_leader(&mut self) -> Result<(), String> {
        let leader = self.settle().await?;
        let from = self.begin(Fault::LeaderPartition, leader);
        self.isolate(leader, Fault::LeaderPartition, from).await
    }

    /// The sync service does not report which node it follows, but it stays with one until that node fails. Isolating every node in
    /// turn is therefore sure to hit it.
    pub(super) async fn isolate_each(&mut self) -> Result<(), String> {
        self.note(Fault::IsolateEach, "all nodes in turn");
        for node in 0..MEMBERS {
            let is_leader = self.settle().await? == node;
            self.history.fault(&format!("{}: node {}", Fault::IsolateEach, node + 1));
            let measured_as = if is_leader { Fault::LeaderPartition } else { Fault::IsolateEach };
            self.isolate(node, measured_as, self.history.now()).await?;
        }
        Ok(())
    }

    async fn isolate(&mut self, node: usize, fault: Fault, from: u64) -> Result<(), String> {
        self.cluster.isolate(node).await?;
        self.progress.observe(fault.to_string(), from).await;
        self.cluster.clear_links().await
    }

    pub(super) async fn transfer_to_dead(&mut self) -> Result<(), String> {
        let leader = self.settle().await?;
        let dead = (leader + self.random.usize(1..MEMBERS)) % MEMBERS;
        let from = self.begin(Fault::DeadTransfer, dead);
        self.cluster.kill(dead).await;
        sleep(DEAD_FOR).await;
        let mut attempts = Vec::new();
        while attempts.len() < TRANSFER_ATTEMPTS {
            let attempt = self.request_transfer(dead).await?;
            let verdict = TransferVerdict::of(&attempt);
            attempts.push(attempt);
            if verdict != TransferVerdict::Disturbed {
                break;
            }
        }
        self.history.write(&Event::DeadTransfer(attempts));
        self.progress.observe(Fault::DeadTransfer.to_string(), from).await;
        self.cluster.start_node(dead);
        Ok(())
    }

    async fn request_transfer(&mut self, to: usize) -> Result<TransferAttempt, String> {
        let (leader, term_before) = self.cluster.await_leader_and_term(TIME_LIMIT).await?;
        let body = Some(json!({"to": to + 1}));
        let request = Request { method: Method::POST, path: "/cluster/leader".to_owned(), key: None, body };
        let sent = Instant::now();
        let response = self.cluster.api.send_request(leader, request, TRANSFER_TIMEOUT).await.ok();
        let took_ms = u64::try_from(sent.elapsed().as_millis()).unwrap_or(u64::MAX);
        sleep(ELECTION_WATCH).await;
        let (_, term_after) = self.cluster.await_leader_and_term(TIME_LIMIT).await?;
        Ok(TransferAttempt {
            status: response.as_ref().map(|response| response.status),
            code: response.as_ref().and_then(|response| response.body["code"].as_str()).map(str::to_owned),
            took_ms,
            term_before,
            term_after,
        })
    }
}
