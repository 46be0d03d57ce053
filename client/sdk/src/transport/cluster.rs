//! Makes attempts against a cluster, and keeps the knowledge of it current by probing `GET /livez` on the endpoints and members. The
//! probes discover new members, and notice when a slow request is waiting for a leader that has been replaced.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_api::routes::HealthRoute;
use holdfast_api::{Topology, header};
use reqwest::Method;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use crate::transport::attempt::{Attempt, Call, attempt};
use crate::transport::coalescer::Coalescer;
use crate::transport::exchange::send;
use crate::transport::nodes::{Nodes, Target};
use crate::transport::pool::Transport;
use crate::transport::survey::{SURVEY_WAIT, Surveys};

/// How often the members are probed in the background.
const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest time limit for one probe, including the connection and its TLS handshake.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// The shortest time limit for a survey's probe. A response still counts after requests have stopped waiting for it.
const SURVEY_PROBE_TIMEOUT: Duration = Duration::from_secs(5);
/// A request that has waited this long starts to check whether the leader has changed. An election takes longer.
const STALL_THRESHOLD: Duration = Duration::from_millis(250);
/// How often a stalled request checks. It is also the shortest interval between two probes of one node.
const STALL_CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// The cap on [`patience`]. It is half of an attempt's default time limit.
const MAX_PATIENCE: Duration = Duration::from_secs(3);

/// How long a client with a long probe interval tolerates a slow node. Such a client is one of a fleet, and its probes need new TLS
/// connections. If all probed at the first delay, and hung up on slow handshakes, they would keep a busy cluster overloaded.
fn patience(nodes: &Nodes) -> Duration {
    (nodes.probe_interval() / 10).min(MAX_PATIENCE)
}

/// The nodes of one cluster, and the means to reach them. Clones share the connections and the known leader.
#[derive(Debug, Clone)]
pub struct Cluster {
    pub nodes: Arc<Nodes>,
    pub transport: Transport,
    /// The queues that combine small concurrent writes into one request, or `None` if coalescing is off.
    pub coalescer: Option<Arc<Coalescer>>,
    /// `None` for a client with one endpoint, which has no choice between sites.
    pub surveys: Option<Arc<Surveys>>,
}

impl Cluster {
    /// `seeds` has at least one `host:port`.
    pub fn new(seeds: Vec<String>, transport: Transport) -> Self {
        let surveys = seeds.iter().any(|seed| *seed != seeds[0]).then(Arc::default);
        Self { nodes: Arc::new(Nodes::new(seeds)), transport, coalescer: Some(Arc::default()), surveys }
    }

    /// Chooses the node for a request that must end by `deadline`, and spends at most half of that time on finding the live site.
    pub async fn target(&self, is_write: bool, deadline: Instant) -> Target {
        let started = Instant::now();
        let time = deadline.saturating_duration_since(started);
        self.await_survey(is_write, time).await;
        let target = self.nodes.target();
        if !(is_write && self.surveys.is_some() && self.nodes.may_be_replaced(&target.address)) {
            return target;
        }
        let wait = (time / 2).saturating_sub(started.elapsed()).min(SURVEY_WAIT);
        if timeout(wait, self.ask(&target.address)).await.is_err() {
            self.nodes.unreachable(&target.address);
        }
        self.nodes.target()
    }

    /// Waits for a survey if one is due or running, for at most half of `time`. Reads wait too, because callers base writes on them.
    pub async fn await_survey(&self, is_write: bool, time: Duration) {
        let Some(surveys) = &self.surveys else { return };
        let start = |running| drop(tokio::spawn(self.clone().survey(surveys.clone(), running)));
        if let Some(mut running) = surveys.join(&self.nodes, is_write, start) {
            let _ = timeout(SURVEY_WAIT.min(time / 2), running.changed()).await;
        }
    }

    /// Probes all endpoints, until each has responded or failed, or one shows that there is no standby.
    async fn survey(self, surveys: Arc<Surveys>, _running: watch::Sender<()>) {
        let mut responses = FuturesUnordered::new();
        for seed in self.nodes.seeds() {
            // Waiting for a hung leader would prolong an ordinary failover.
            let is_awaited = !self.nodes.is_failed_voter(seed);
            let response = self.ask(seed);
            if is_awaited {
                responses.push(response);
            }
        }
        let conclusion = async {
            while let Some(response) = responses.next().await {
                if matches!(response, Ok(Some(Topology { learners: Some(ids), .. })) if ids.is_empty()) {
                    break;
                }
            }
        };
        let _ = timeout(SURVEY_WAIT, conclusion).await;
        surveys.complete(&self.nodes);
    }

    /// Probes `node` now. The probe continues if the handle is dropped.
    fn ask(&self, node: &str) -> JoinHandle<Option<Topology>> {
        self.nodes.begin_probe(node);
        let time_limit = SURVEY_PROBE_TIMEOUT.max(probe_timeout(&self.nodes));
        let response = probe(self.nodes.clone(), self.transport.anonymous(), node.to_owned(), time_limit);
        let cluster = self.clone();
        tokio::spawn(async move {
            let topology = response.await;
            if cluster.nodes.has_second_site() {
                cluster.track_membership();
            }
            topology
        })
    }

    /// Whether `node` must not get `call`, because it is or may be part of a replaced cluster.
    fn must_avoid(&self, node: &str, call: &Call<'_>) -> bool {
        self.surveys.is_some()
            && (self.nodes.is_replaced(node) || (!call.is_read() && self.nodes.may_be_replaced(node)))
    }

    /// Starts following the membership in the background, unless that is running already.
    pub fn track_membership(&self) {
        if self.nodes.start_tracking() {
            tokio::spawn(track(Tracker(Arc::downgrade(&self.nodes)), self.transport.anonymous()));
        }
    }

    /// Makes one attempt, and records whether the node responded. An idempotent request is abandoned as soon as another node is
    /// known to lead, because a paused or partitioned leader would keep it waiting for the whole `timeout`.
    pub async fn attempt(&self, target: &Target, call: &Call<'_>, timeout: Duration) -> Attempt {
        let node = &target.address;
        if self.must_avoid(node, call) {
            let detail = format!(
                "{node}: a standby has replaced the cluster, and this is not known to be one of its nodes"
            );
            return Attempt::NotAccepted { detail, problem: None, wait: None };
        }
        let result = tokio::select! {
            biased;
            result = attempt(&self.transport, self.coalescer.as_deref(), target, call, timeout) => result,
            () = self.superseded(node), if call.is_repeatable => {
                Attempt::Unknown(format!("{node}: no response, and another node is now the leader"))
            }
        };
        if let (Attempt::Done { answer, .. } | Attempt::Refused { answer, .. }, Some(coalescer)) =
            (&result, &self.coalescer)
            && answer.rate_limit.is_some()
        {
            coalescer.is_rate_limited.store(true, Ordering::Relaxed);
        }
        match &result {
            Attempt::Done { answer, leader } => {
                self.nodes.served(node, leader.as_deref());
                // Only a Holdfast node sends this header.
                if answer.applied_seq.is_some() {
                    self.track_membership();
                }
            }
            Attempt::NotAccepted { problem: None, .. } | Attempt::Unknown(_) => {
                self.nodes.unreachable(node);
                if let Some(surveys) = &self.surveys {
                    surveys.note_failure(&self.nodes);
                }
            }
            Attempt::TlsMismatch(detail) => self.nodes.tls_mismatch(node, detail.clone()),
            Attempt::Refused { answer, .. } if answer.applied_seq.is_some() => self.track_membership(),
            Attempt::Refused { .. }
            | Attempt::NotAccepted { .. }
            | Attempt::Redirect(_)
            | Attempt::InvalidResponse(_) => {}
        }
        result
    }

    /// Resolves once a request that is waiting for `node` would be better sent elsewhere.
    async fn superseded(&self, node: &str) {
        let term = self.nodes.term();
        sleep(STALL_THRESHOLD).await;
        let patience = patience(&self.nodes);
        sleep(patience.saturating_sub(STALL_THRESHOLD)).await;
        let (since, transport) = (Instant::now(), self.transport.anonymous());
        loop {
            probe_all(&self.nodes, &transport, patience);
            sleep(STALL_CHECK_INTERVAL).await;
            if self.nodes.fail_over(node, term, since) {
                return;
            }
        }
    }
}

/// Marks the background task as running. A runtime that shuts down drops it, and the next request starts another.
struct Tracker(Weak<Nodes>);

impl Drop for Tracker {
    fn drop(&mut self) {
        if let Some(nodes) = self.0.upgrade() {
            nodes.stop_tracking();
        }
    }
}

async fn track(tracker: Tracker, transport: Transport) {
    while let Some(nodes) = tracker.0.upgrade() {
        probe_all(&nodes, &transport, nodes.probe_interval());
        drop(nodes);
        sleep(REFRESH_INTERVAL).await;
    }
}

/// Starts a probe of every node for which one is due. A slow node does not delay the others.
fn probe_all(nodes: &Arc<Nodes>, transport: &Transport, interval_while_up: Duration) {
    let timeout = probe_timeout(nodes);
    for address in nodes.begin_probes(STALL_CHECK_INTERVAL, interval_while_up, timeout) {
        tokio::spawn(probe(nodes.clone(), transport.clone(), address, timeout));
    }
}

fn probe_timeout(nodes: &Nodes) -> Duration {
    PROBE_TIMEOUT.max(3 * patience(nodes))
}

/// Probes one node, and records the result.
async fn probe(
    nodes: Arc<Nodes>,
    transport: Transport,
    address: String,
    timeout: Duration,
) -> Option<Topology> {
    let request = transport.request(Method::GET, &address, HealthRoute::Live.access().path).timeout(timeout);
    let Ok(response) = send(request).await else {
        nodes.unreachable(&address);
        return None;
    };
    let topology: Option<Topology> =
        response.headers.get(header::TOPOLOGY).and_then(|it| serde_json::from_slice(it.as_bytes()).ok());
    nodes.probed(&address, topology.clone());
    topology
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Options;

    /// Whether a client has given up on a node that accepts connections and never responds, after a request has stalled for `seconds`.
    async fn gives_up(probe_interval: Duration, seconds: u64) -> bool {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let node = listener.local_addr().unwrap().to_string();
        let options = Options { connect_timeout: Duration::from_secs(60), ..Options::default() };
        let cluster = Cluster::new(vec![node.clone()], Transport::new(&options).unwrap());
        cluster.nodes.set_probe_interval(probe_interval);
        timeout(Duration::from_secs(seconds), cluster.superseded(&node)).await.unwrap_err();
        cluster.nodes.is_unreachable(&node)
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_of_a_fleet_waits_longer_for_a_slow_node() {
        assert!(gives_up(Duration::ZERO, 2).await);
        for seconds in 1..12 {
            assert!(!gives_up(Duration::from_secs(30), seconds).await, "{seconds}");
        }
        assert!(gives_up(Duration::from_secs(30), 13).await);
    }
}
