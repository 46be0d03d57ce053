//! Chooses the node for the client's next request: the leader if it is known and reachable, otherwise round robin. The configured
//! endpoints are seeds, to which `discovery` adds the cluster's current members. This module does no I/O.
//!
//! Behind a port mapping or a load balancer, the addresses that members advertise are unreachable. Requests then go to a seed,
//! which is asked to forward them to the leader.

use std::collections::{HashMap, HashSet};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use holdfast_api::Topology;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::Error;
use crate::transport::endpoint::Endpoint;

/// How long an unreachable node is left alone before it is probed again. A seed may get requests again after this time.
const UNREACHABLE_COOLDOWN: Duration = Duration::from_secs(2);

/// Where to send a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Target {
    pub address: String,
    /// Whether a node that is not the leader should forward a write instead of responding with a redirect.
    pub forwards: bool,
}

/// A cluster's seeds, members and leader, as far as one client knows them.
#[derive(Debug)]
pub struct Nodes {
    seeds: Vec<String>,
    state: Mutex<State>,
    /// The term of `State::topology`, which every request reads.
    term: AtomicU64,
    is_tracked: AtomicBool,
}

#[derive(Debug, Default)]
struct State {
    /// The leader, or the node that forwards to it.
    preferred: Option<String>,
    /// Whether the leader's advertised address is unreachable.
    forwards: bool,
    turn: usize,
    /// The newest view of the cluster, and when a node last reported its term.
    topology: Option<(Topology, Instant)>,
    health: HashMap<String, Health>,
    /// Whether any node has ever responded, which shows that the client's TLS settings can work.
    has_connected: bool,
    /// The last failure of a TLS handshake that the client's settings caused.
    tls_mismatch: Option<String>,
    /// The epochs of the clusters that a node has reported as fenced.
    replaced: HashSet<String>,
    probe_interval: Duration,
}

#[derive(Debug, Default)]
struct Health {
    reach: Reach,
    /// The member that last responded at this address.
    node_id: Option<u64>,
    /// The epoch that a probe of this address last reported.
    epoch: Option<String>,
    /// When the last probe started.
    probed_at: Option<Instant>,
    is_probing: bool,
    has_answered_probe: bool,
}

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum Reach {
    #[default]
    Untried,
    Up,
    /// The last request or probe failed at this time.
    Down(Instant),
}

impl Reach {
    fn is_cooling_down(self) -> bool {
        matches!(self, Self::Down(since) if since.elapsed() < UNREACHABLE_COOLDOWN)
    }
}

impl Nodes {
    /// `seeds` has at least one `host:port`.
    pub fn new(seeds: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self {
            seeds: seeds.into_iter().map(Into::into).collect(),
            state: Mutex::default(),
            term: AtomicU64::new(0),
            is_tracked: AtomicBool::new(false),
        }
    }

    /// The configured endpoints.
    pub fn seeds(&self) -> &[String] {
        &self.seeds
    }

    /// The node to send the next request to.
    pub fn target(&self) -> Target {
        let mut state = self.state.lock();
        let address = state.preferred.clone().unwrap_or_else(|| {
            let mut candidates = state.candidates(&self.seeds);
            // A restarting node accepts connections long before it serves them. The probes find out when it does, so no request has to.
            if self.is_tracked.load(Ordering::Relaxed)
                && candidates.iter().any(|node| state.reach(node) == Reach::Up)
            {
                candidates.retain(|node| !matches!(state.reach(node), Reach::Down(_)));
            }
            let turn = state.turn % candidates.len();
            state.turn += 1;
            candidates.swap_remove(turn)
        });
        Target { address, forwards: state.forwards }
    }

    /// The nodes that may serve a stream, seeds first. The list is never empty.
    pub fn candidates(&self) -> Vec<String> {
        self.state.lock().candidates(&self.seeds)
    }

    /// Records that `node` served a request, and the leader that it named.
    pub fn served(&self, node: &str, leader: Option<&str>) {
        let mut state = self.state.lock();
        if !state.forwards
            && leader == Some(node)
            && state.preferred.as_deref() == leader
            && state.has_connected
        {
            return;
        }
        state.mark_up(node);
        if let Some(leader) = leader {
            state.probe_if_new_leader(node, leader);
            state.follow(&self.seeds, leader.to_owned(), Some(node));
        }
    }

    /// Records that `node` redirected a request to `leader`.
    pub fn redirected(&self, node: &str, leader: String) {
        let mut state = self.state.lock();
        state.mark_up(node);
        state.follow(&self.seeds, leader, Some(node));
    }

    /// Records that `node` did not accept a request. The leader is forgotten only if it is that node.
    pub fn failed(&self, node: &str) {
        self.state.lock().preferred.take_if(|preferred| preferred == node);
    }

    /// Records that `node` did not respond.
    pub fn unreachable(&self, node: &str) {
        self.state.lock().mark_down(node);
    }

    /// Whether `node` failed to respond a moment ago.
    pub fn is_unreachable(&self, node: &str) -> bool {
        self.state.lock().reach(node).is_cooling_down()
    }

    /// Whether `node` belongs to a cluster that has been fenced.
    pub fn is_replaced(&self, node: &str) -> bool {
        self.state.lock().is_replaced(node)
    }

    /// The epochs that a node has reported as fenced.
    pub fn replaced_epochs(&self) -> Vec<String> {
        self.state.lock().replaced.iter().cloned().collect()
    }

    /// Whether a cluster has been fenced, and `node` has not said whether it belongs to it.
    pub fn may_be_replaced(&self, node: &str) -> bool {
        let state = self.state.lock();
        !state.replaced.is_empty() && !state.health.get(node).is_some_and(|health| health.has_answered_probe)
    }

    /// Whether the cluster has a learner, or has replaced another cluster.
    pub fn has_second_site(&self) -> bool {
        let state = self.state.lock();
        !state.replaced.is_empty() || !state.learners().is_empty()
    }

    /// Whether any node has ever responded.
    pub fn has_connected(&self) -> bool {
        self.state.lock().has_connected
    }

    /// Whether `node` is a voter that failed to respond a moment ago.
    pub fn is_failed_voter(&self, node: &str) -> bool {
        let state = self.state.lock();
        let id = state.health.get(node).and_then(|health| health.node_id);
        state.reach(node).is_cooling_down() && id.is_some_and(|id| !state.learners().contains(&id))
    }

    /// The time since a probe last reported the current term.
    pub fn topology_age(&self) -> Duration {
        self.state.lock().topology.as_ref().map_or(Duration::MAX, |(_, seen)| seen.elapsed())
    }

    /// Marks `node` as being probed, whether or not a probe is due.
    pub fn begin_probe(&self, node: &str) {
        let mut state = self.state.lock();
        let health = state.health.entry(node.to_owned()).or_default();
        (health.probed_at, health.is_probing) = (Some(Instant::now()), true);
    }

    /// The shortest interval between background probes of a node that responds.
    pub fn probe_interval(&self) -> Duration {
        self.state.lock().probe_interval
    }

    pub fn set_probe_interval(&self, interval: Duration) {
        self.state.lock().probe_interval = interval;
    }

    /// Records that the client's TLS settings do not suit `node`, for the reason `detail`.
    pub fn tls_mismatch(&self, node: &str, detail: String) {
        let mut state = self.state.lock();
        state.mark_down(node);
        state.tls_mismatch = Some(detail);
    }

    /// Returns the error if the client's TLS settings make retrying pointless: every seed has failed, and none ever responded.
    pub fn tls_error(&self) -> Option<Error> {
        let state = self.state.lock();
        let have_failed = self.seeds.iter().all(|seed| matches!(state.reach(seed), Reach::Down(_)));
        let detail = state.tls_mismatch.clone().filter(|_| have_failed && !state.has_connected)?;
        Some(Error::Unavailable { detail, problem: None })
    }

    /// The highest Raft term that a probe has reported, or 0 if none has.
    pub fn term(&self) -> u64 {
        self.term.load(Ordering::Relaxed)
    }

    /// Returns true, and switches to the new leader, if probes after `since` show that a request is waiting for the wrong node.
    /// `term` is the term that was known when the request was sent to `node`.
    pub fn fail_over(&self, node: &str, term: u64, since: Instant) -> bool {
        let mut state = self.state.lock();
        let Some((topology, _)) = state.topology.as_ref().filter(|(_, seen)| *seen >= since) else {
            return false;
        };
        let leader = topology.members.iter().find(|(id, _)| Some(*id) == topology.leader_id);
        let Some((id, leader)) = leader.filter(|(_, leader)| leader != node).cloned() else { return false };
        let has_changed = term > 0 && topology.term > term;
        // `node` may be a second address of the leader.
        let is_leader = state.health.get(node).is_some_and(|health| health.node_id == Some(id));
        let has_route = state.reach(&leader) == Reach::Up || state.seed_of(&self.seeds, &leader).is_some();
        let is_superseded = has_changed || (has_route && !is_leader);
        if is_superseded {
            state.follow(&self.seeds, leader, None);
        }
        is_superseded
    }

    /// Returns the addresses for which a probe is due, and marks them as being probed. A node is probed at most every `interval`,
    /// every `interval_while_up` while it responds, and every `timeout` while its last probe is in flight.
    pub fn begin_probes(
        &self,
        interval: Duration,
        interval_while_up: Duration,
        timeout: Duration,
    ) -> Vec<String> {
        let mut state = self.state.lock();
        let mut addresses = state.known(&self.seeds);
        addresses.retain(|address| {
            let health = state.health.entry(address.clone()).or_default();
            let pause = match health.reach {
                _ if health.is_probing => timeout,
                Reach::Up => interval.max(interval_while_up),
                Reach::Untried | Reach::Down(_) => interval,
            };
            let is_due =
                !health.reach.is_cooling_down() && health.probed_at.is_none_or(|at| at.elapsed() >= pause);
            if is_due {
                (health.probed_at, health.is_probing) = (Some(Instant::now()), true);
            }
            is_due
        });
        addresses
    }

    /// Records a probe's response. A service, or a node without a cluster, sends no topology.
    pub fn probed(&self, node: &str, topology: Option<Topology>) {
        let mut state = self.state.lock();
        state.health.entry(node.to_owned()).or_default().has_answered_probe = true;
        let Some(mut new) = topology else { return state.mark_up(node) };
        state.note_epoch(node, &new);
        if state.is_replaced(node) {
            return state.mark_down(node);
        }
        let known = state.topology.take();
        if known.as_ref().is_some_and(|(known, _)| known.epoch != new.epoch)
            && !self.seeds.iter().any(|seed| seed == node)
        {
            // Another cluster has taken over a member's address. Only a seed can announce a restore.
            state.topology = known;
            return state.mark_down(node);
        }
        state.mark_up(node);
        state.health.entry(node.to_owned()).or_default().node_id = Some(new.node_id);
        match known.filter(|(known, _)| known.epoch == new.epoch) {
            Some(known) if known.0.term > new.term => {
                state.topology = Some(known);
                return;
            }
            Some((known, _)) if known.term == new.term => {
                // A term has one leader, which not every member knows yet.
                let leader_id = known.leader_id.or(new.leader_id);
                new = if known.applied_index > new.applied_index { known } else { new };
                new.leader_id = leader_id;
            }
            Some(_) | None => {}
        }
        self.term.store(new.term, Ordering::Relaxed);
        state.topology = Some((new, Instant::now()));
    }

    /// Returns true for the one caller that must start the background probes.
    pub fn start_tracking(&self) -> bool {
        !self.is_tracked.load(Ordering::Relaxed) && !self.is_tracked.swap(true, Ordering::Relaxed)
    }

    /// Records that the background probes have stopped.
    pub fn stop_tracking(&self) {
        self.is_tracked.store(false, Ordering::Relaxed);
    }
}

impl State {
    fn reach(&self, node: &str) -> Reach {
        self.health.get(node).map_or(Reach::Untried, |health| health.reach)
    }

    fn epoch(&self, node: &str) -> Option<&String> {
        self.health.get(node)?.epoch.as_ref()
    }

    fn is_replaced(&self, node: &str) -> bool {
        !self.replaced.is_empty() && self.epoch(node).is_some_and(|epoch| self.replaced.contains(epoch))
    }

    /// Records the cluster of `node`, and leaves the clusters that it has fenced.
    fn note_epoch(&mut self, node: &str, topology: &Topology) {
        self.health.entry(node.to_owned()).or_default().epoch = Some(topology.epoch.clone());
        for epoch in &topology.replaces {
            if self.replaced.insert(epoch.clone()) {
                self.preferred = None;
                self.topology.take_if(|(known, _)| known.epoch == *epoch);
            }
        }
    }

    /// Makes a probe of `node` due if it has named a leader that no probe has reported. It may have become another cluster since
    /// its last probe, without a failed request in between.
    fn probe_if_new_leader(&mut self, node: &str, leader: &str) {
        let Some((topology, _)) = &self.topology else { return };
        if !topology.members.iter().any(|(id, member)| Some(*id) == topology.leader_id && member == leader) {
            self.health.entry(node.to_owned()).or_default().probed_at = None;
        }
    }

    fn learners(&self) -> &[u64] {
        self.topology.as_ref().and_then(|(topology, _)| topology.learners.as_deref()).unwrap_or_default()
    }

    fn members(&self) -> impl Iterator<Item = &(u64, String)> {
        self.topology.iter().flat_map(|(topology, _)| &topology.members)
    }

    /// The seeds, followed by the members that are not seeds.
    fn known(&self, seeds: &[String]) -> Vec<String> {
        let members = self.members().filter_map(|(_, member)| Some(Endpoint::parse(member)?.address));
        seeds.iter().cloned().chain(members.filter(|member| !seeds.contains(member))).collect()
    }

    /// The known nodes that are worth a request, or if none is, all that could be. A member must have responded to a probe.
    fn candidates(&self, seeds: &[String]) -> Vec<String> {
        let mut known = self.known(seeds);
        // Once a cluster has been fenced, a node that has not told its epoch may belong to it.
        let is_current = |node: &String| self.epoch(node).is_some() && !self.is_replaced(node);
        if !self.replaced.is_empty() && known.iter().any(is_current) {
            known.retain(is_current);
        }
        let is_usable = |node: &&String| match self.reach(node) {
            Reach::Up => true,
            reach => seeds.contains(node) && !reach.is_cooling_down(),
        };
        let usable: Vec<String> = known.iter().filter(is_usable).cloned().collect();
        if !usable.is_empty() {
            return usable;
        }
        let has_responded =
            |node: &String| self.health.get(node).is_some_and(|health| health.node_id.is_some());
        known.retain(|node| seeds.contains(node) || has_responded(node));
        if known.is_empty() { seeds.to_vec() } else { known }
    }

    /// A reachable seed at which the member that advertises `advertised` has responded.
    fn seed_of<'a>(&self, seeds: &'a [String], advertised: &str) -> Option<&'a str> {
        let (id, _) = self.members().find(|(_, member)| member == advertised)?;
        let leads_to_member = |health: &Health| health.reach == Reach::Up && health.node_id == Some(*id);
        seeds.iter().find(|seed| self.health.get(*seed).is_some_and(leads_to_member)).map(String::as_str)
    }

    /// Sends further requests to `leader`. If its address is unreachable, they go to a seed that leads to it, or else to `via`.
    fn follow(&mut self, seeds: &[String], leader: String, via: Option<&str>) {
        if self.is_replaced(&leader) || via.is_some_and(|via| self.is_replaced(via)) {
            return;
        }
        let reach = self.reach(&leader);
        // Only a probe brings back a member that is not a seed, so that no request pays for a connection timeout.
        self.forwards =
            if seeds.contains(&leader) { reach.is_cooling_down() } else { matches!(reach, Reach::Down(_)) };
        self.preferred = if self.forwards {
            self.seed_of(seeds, &leader).or(via).map(str::to_owned)
        } else {
            Some(leader)
        };
    }

    fn mark_up(&mut self, node: &str) {
        self.has_connected = true;
        self.mark(node, Reach::Up);
    }

    fn mark_down(&mut self, node: &str) {
        self.preferred.take_if(|preferred| preferred == node);
        self.mark(node, Reach::Down(Instant::now()));
    }

    fn mark(&mut self, node: &str, reach: Reach) {
        let health = self.health.entry(node.to_owned()).or_default();
        (health.reach, health.is_probing) = (reach, false);
        // A node that returns may belong to another cluster, so its probe must not wait for the interval.
        health.probed_at.take_if(|_| reach != Reach::Up);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn next(nodes: &Nodes) -> (String, bool) {
        let Target { address, forwards } = nodes.target();
        (address, forwards)
    }

    /// Builds the topology that node `node_id` reports, in a cluster where member N advertises the address `nN:1`.
    fn view(node_id: u64, term: u64, leader: u64, members: &[u64]) -> Option<Topology> {
        let mut topology = Topology::new("e".to_owned(), node_id, term, term);
        topology.leader_id = Some(leader);
        topology.members = members.iter().map(|&id| (id, format!("n{id}:1"))).collect();
        Some(topology)
    }

    #[test]
    fn requests_go_to_the_known_leader_and_round_robin_otherwise() {
        let nodes = Nodes::new(["a:1", "b:2"]);
        assert_eq!([next(&nodes).0, next(&nodes).0, next(&nodes).0], ["a:1", "b:2", "a:1"]);
        nodes.redirected("a:1", "c:3".to_owned());
        nodes.failed("a:1");
        assert_eq!([next(&nodes).0, next(&nodes).0], ["c:3", "c:3"]);
        nodes.failed("c:3");
        assert_eq!(next(&nodes).0, "b:2");
    }

    #[test]
    fn an_unreachable_leader_is_reached_by_forwarding_until_a_probe_gets_through() {
        let nodes = Nodes::new(["a:1", "b:2"]);
        nodes.unreachable("n2:1");
        nodes.redirected("a:1", "n2:1".to_owned());
        assert_eq!(next(&nodes), ("a:1".to_owned(), true));
        nodes.probed("b:2", view(2, 1, 2, &[1, 2]));
        nodes.served("a:1", Some("n2:1"));
        assert_eq!(next(&nodes), ("b:2".to_owned(), true), "this seed is the leader");
        nodes.probed("n2:1", view(2, 1, 2, &[1, 2]));
        nodes.served("b:2", Some("n2:1"));
        assert_eq!(next(&nodes), ("n2:1".to_owned(), false));
    }

    #[test]
    fn a_failed_seed_is_retried_before_addresses_that_never_responded() {
        let nodes = Nodes::new(["balancer:1"]);
        nodes.probed("balancer:1", view(1, 1, 1, &[1, 2, 3]));
        nodes.unreachable("balancer:1");
        assert_eq!(nodes.candidates(), ["balancer:1"]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_failed_seed_gets_no_requests_until_it_responds_to_a_probe_or_all_others_fail() {
        let nodes = Nodes::new(["n1:1", "n2:1"]);
        let round = || HashSet::from([next(&nodes).0, next(&nodes).0]);
        nodes.probed("n2:1", view(2, 2, 2, &[1, 2]));
        nodes.unreachable("n1:1");
        tokio::time::advance(UNREACHABLE_COOLDOWN).await;
        assert!(round().contains("n1:1"), "without probes, only a request can find that it is back");
        nodes.start_tracking();
        assert!(!round().contains("n1:1"));
        nodes.unreachable("n2:1");
        assert!(round().contains("n1:1"));
        nodes.probed("n2:1", view(2, 2, 2, &[1, 2]));
        nodes.probed("n1:1", view(1, 2, 2, &[1, 2]));
        assert_eq!(round().len(), 2);
    }

    #[test]
    fn members_replace_seeds_but_a_stale_view_or_another_cluster_does_not() {
        let nodes = Nodes::new(["n1:1"]);
        nodes.probed("n1:1", view(1, 1, 1, &[1, 4]));
        nodes.probed("n4:1", view(4, 2, 4, &[4, 5, 6]));
        nodes.probed("n1:1", view(1, 1, 1, &[1, 4]));
        nodes.probed("n5:1", view(5, 2, 4, &[4, 5, 6]));
        nodes.probed("n6:1", Some(Topology::new("other".to_owned(), 6, 9, 9)));
        nodes.unreachable("n1:1");
        assert_eq!(nodes.candidates(), ["n4:1", "n5:1"]);
    }

    #[test]
    fn a_request_fails_over_only_when_a_fresh_probe_names_another_leader() {
        let (nodes, since) = (Nodes::new(["n1:1", "n2:1", "alias:1"]), Instant::now());
        nodes.probed("n1:1", view(1, 1, 1, &[1, 2]));
        nodes.probed("alias:1", view(1, 1, 1, &[1, 2]));
        assert!(!nodes.fail_over("n1:1", 1, since) && !nodes.fail_over("alias:1", 1, since), "a slow leader");
        nodes.probed("n2:1", view(2, 2, 2, &[1, 2]));
        assert!(!nodes.fail_over("n1:1", 1, Instant::now() + Duration::from_secs(1)));
        assert!(nodes.fail_over("n1:1", 1, since) && nodes.fail_over("alias:1", 0, since));
        assert_eq!(next(&nodes).0, "n2:1");
        nodes.probed("n1:1", view(1, 1, 1, &[1, 2]));
        assert!(!nodes.fail_over("n2:1", 1, since), "a partitioned leader still names itself");
    }

    #[test]
    fn a_fenced_cluster_gets_no_requests_even_while_its_successor_is_down() {
        let nodes = Nodes::new(["n1:1", "n2:1"]);
        nodes.probed("n1:1", view(1, 9, 1, &[1, 2, 4]));
        nodes.served("n1:1", Some("n1:1"));
        let mut successor = view(4, 1, 4, &[4]).unwrap();
        (successor.epoch, successor.replaces) = ("new".to_owned(), vec!["e".to_owned()]);
        nodes.probed("n4:1", Some(successor.clone()));
        nodes.probed("n1:1", view(1, 10, 1, &[1, 2, 4]));
        nodes.served("n1:1", Some("n1:1"));
        nodes.unreachable("n4:1");
        assert_eq!([next(&nodes).0, next(&nodes).0], ["n4:1", "n4:1"]);
        nodes.probed("n1:1", Some(successor));
        assert_eq!(nodes.candidates(), ["n1:1"], "the address has joined the new cluster");
    }

    #[test]
    fn a_long_probe_interval_applies_only_to_nodes_that_respond() {
        let nodes = Nodes::new(["n1:1", "n2:1"]);
        let due = || nodes.begin_probes(Duration::ZERO, Duration::MAX, Duration::ZERO);
        assert_eq!(due(), ["n1:1", "n2:1"]);
        nodes.probed("n1:1", view(1, 1, 1, &[1, 2]));
        assert_eq!(due(), ["n2:1"]);
    }

    #[test]
    fn a_node_that_names_a_new_leader_is_probed_despite_a_long_interval() {
        let nodes = Nodes::new(["n1:1", "n4:1"]);
        let due = || nodes.begin_probes(Duration::ZERO, Duration::MAX, Duration::ZERO);
        assert_eq!(due(), ["n1:1", "n4:1"]);
        nodes.probed("n1:1", view(1, 1, 1, &[1, 4]));
        nodes.probed("n4:1", view(4, 1, 1, &[1, 4]));
        nodes.served("n4:1", Some("n1:1"));
        assert_eq!(due(), [""; 0]);
        nodes.served("n4:1", Some("n4:1"));
        assert_eq!(due(), ["n4:1"]);
    }
}
