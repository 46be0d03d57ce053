//! Gets an empty member into a cluster, by bootstrapping a new one with the configured peers or by joining an existing one.
//! Start-up spawns `bootstrap_or_join`.
//!
//! A cluster is bootstrapped only after every listed peer has reported that it is empty. Wiped members therefore never form a
//! second cluster beside a surviving one, because the survivor reports that it is not empty.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use openraft::{AsyncRuntime, Raft};

use super::discovery::{self, SEED_ID};
use crate::host::disk::Disk as _;
use crate::host::{Host, Random};
use crate::raft::RaftNode;
use crate::raft::state_machine::Machine;
use crate::transport::message::{PeerResponse, ProbeResponse};
use crate::transport::peer_client::{CallError, Peers};
use crate::types::{ClusterId, Member, NodeId, Options, Peer, Types};

/// The pause between rounds of probes or join requests.
pub const RETRY_INTERVAL: Duration = Duration::from_millis(200);

/// How long one peer may take to respond.
pub const RPC_TIMEOUT: Duration = Duration::from_secs(2);

/// The result of probing all initial members once.
enum ProbeOutcome {
    /// No initial member belongs to a cluster yet. The map contains all of them, including this member.
    AllEmpty(BTreeMap<NodeId, Peer>),
    /// Probe again: a peer has not responded, or already belongs to a cluster that includes this member.
    Wait(String),
    /// Bootstrap can never succeed, for the given reason.
    Fatal(String),
}

/// Probes the configured initial members until all report that they have no cluster. Only the first member in `founders` bootstraps
/// the cluster, so only it gets the members back. The others keep waiting, and return `None` once `taken` reports that they have
/// been added to a cluster.
///
/// # Errors
/// Returns the reason if bootstrap can never succeed.
pub async fn await_initial_members<H: Host>(
    peers: &Peers<H>,
    founders: &[Member],
    taken: impl Fn() -> bool,
) -> Result<Option<BTreeMap<NodeId, Peer>>, String> {
    let mut said = String::new();
    let is_founder = founders.first().is_some_and(|first| first.id == peers.me().member.id);
    while !taken() {
        match probe_all(peers, founders).await {
            ProbeOutcome::AllEmpty(members) if is_founder => return Ok(Some(members)),
            // The first member in the list bootstraps the cluster and then contacts this one.
            ProbeOutcome::AllEmpty(_) => {}
            ProbeOutcome::Fatal(why) => return Err(why),
            ProbeOutcome::Wait(why) => {
                if why != said {
                    tracing::info!(reason = %why, "waiting for the peers of a new cluster");
                    said = why;
                }
            }
        }
        H::Runtime::sleep(RETRY_INTERVAL).await;
    }
    Ok(None)
}

async fn probe_all<H: Host>(peers: &Peers<H>, founders: &[Member]) -> ProbeOutcome {
    let me = peers.me();
    let mut members = BTreeMap::from([(me.member.id, me.clone())]);
    let mut waiting = Vec::new();
    for member in founders.iter().filter(|member| member.id != me.member.id) {
        match peers.probe(&member.peer, founders.to_vec(), RPC_TIMEOUT).await {
            Ok(answer) => match check_peer_is_empty(&me.member, me.incarnation, member, founders, &answer) {
                Ok(true) => {
                    members.insert(member.id, Peer { member: member.clone(), ..answer.me });
                }
                Ok(false) => waiting.push(format!("member {} already belongs to a cluster", member.id)),
                Err(why) => return ProbeOutcome::Fatal(why),
            },
            Err(CallError::Io(_)) => {
                waiting.push(format!("member {} does not respond at {}", member.id, member.peer));
            }
            Err(error) => waiting.push(format!("member {} at {}: {error}", member.id, member.peer)),
        }
    }
    if waiting.is_empty() { ProbeOutcome::AllEmpty(members) } else { ProbeOutcome::Wait(waiting.join("; ")) }
}

/// Returns whether the peer has no cluster yet, or an error if this member can never share a cluster with it.
fn check_peer_is_empty(
    me: &Member,
    incarnation: u128,
    expected: &Member,
    founders: &[Member],
    answer: &ProbeResponse,
) -> Result<bool, String> {
    let found = answer.me.member.id;
    if found != expected.id {
        return Err(format!(
            "{} is member {found}, but --cluster lists it as member {}",
            expected.peer, expected.id
        ));
    }
    let Some(cluster) = answer.cluster else {
        if !answer.founders.is_empty() && answer.founders != founders {
            return Err(format!(
                "member {found} was started with a different --cluster list than member {}",
                me.id
            ));
        }
        return Ok(true);
    };
    match answer.membership.as_ref().map(|membership| membership.peers.get(&me.id)) {
        // The bootstrapping member has persisted the cluster id and is about to replicate the membership.
        None => Ok(false),
        Some(Some(known)) if known.incarnation == incarnation => Ok(false),
        Some(Some(_)) => Err(wiped(me.id, cluster)),
        Some(None) => Err(format!(
            "member {found} belongs to cluster {cluster}, which does not include member {}: start it with --join",
            me.id
        )),
    }
}

fn wiped(id: NodeId, cluster: ClusterId) -> String {
    format!(
        "cluster {cluster} knows member {id} by another data directory: this one was wiped or replaced, and a member that \
         lost its log must not vote; start it with a new id and --join"
    )
}

/// Writes the first log entry of a new cluster, which holds its membership.
///
/// # Errors
/// Returns openraft's error as one line.
pub async fn initialize_cluster<H: Host>(
    raft: &Raft<Types<H>, Machine<H>>,
    members: BTreeMap<NodeId, Peer>,
) -> Result<(), String> {
    raft.initialize(members).await.map_err(|error| format!("cannot bootstrap the cluster: {error}"))
}

/// Sends join requests until this member is a voter.
///
/// # Errors
/// Fails if this member's id is or was used by another member.
pub async fn join<H: Host>(
    peers: &Peers<H>,
    addresses: &[String],
    is_voter: impl Fn() -> bool,
) -> Result<(), String> {
    let mut candidates = addresses.to_vec();
    let mut said = String::new();
    while !is_voter() {
        let mut why = Vec::new();
        let mut leader = None;
        for address in &candidates {
            match peers.request_join(address, RPC_TIMEOUT).await {
                Ok(PeerResponse::Admitted) => {
                    leader = Some(address.clone());
                    break;
                }
                Ok(PeerResponse::NotLeader(Some(member))) => {
                    leader = Some(member.peer);
                    break;
                }
                Ok(_) => why.push(format!("{address}: no leader is known there")),
                Err(CallError::Refused(crate::transport::message::Refused::Wiped(id))) => {
                    return Err(format!(
                        "id {id} is or was used by another member of that cluster: start this one with a new id"
                    ));
                }
                Err(error) => why.push(format!("{address}: {error}")),
            }
        }
        let why = why.join("; ");
        if !why.is_empty() && why != said {
            tracing::info!(reason = %why, "asking to join");
            said = why;
        }
        // Try the leader first next time. Keep the configured addresses as a fallback in case the leader changes.
        candidates = leader.into_iter().chain(addresses.iter().cloned()).collect();
        H::Runtime::sleep(RETRY_INTERVAL).await;
    }
    Ok(())
}

/// Bootstraps or joins a cluster if this member has none. Stops the replica if that can never succeed.
pub async fn bootstrap_or_join<H: Host>(node: Arc<RaftNode<H>>, options: Options, random: Random) {
    let outcome = if options.cluster.first().is_some_and(|first| first.id == SEED_ID) {
        discovery::run(&node, &options, &random).await
    } else if options.join.is_empty() {
        bootstrap_with_peers(&node, &options, &random).await
    } else {
        let me = options.me.id;
        let is_voter = || node.state.look(|at| at.membership.voters.iter().any(|set| set.contains(&me)));
        join(&node.peers, &options.join, is_voter).await
    };
    if let Err(reason) = outcome {
        node.stop.halt(reason);
        let _ = node.raft.shutdown().await;
    }
}

async fn bootstrap_with_peers<H: Host>(
    node: &RaftNode<H>,
    options: &Options,
    random: &Random,
) -> Result<(), String> {
    let initialized = node.raft.is_initialized().await.map_err(|error| error.to_string())?;
    if initialized {
        return Ok(());
    }
    if options.cluster.is_empty() {
        tracing::info!(
            "this member has no cluster, and neither --cluster nor --join is set: waiting for a leader to add it"
        );
        return Ok(());
    }
    let is_founder = options.cluster[0].id == options.me.id;
    let taken = || !is_founder && node.files.identity.cluster().is_some();
    let Some(members) = await_initial_members(&node.peers, &options.cluster, taken).await? else {
        return Ok(());
    };
    create_cluster(node, members, random).await
}

/// Gives this member's directory a new cluster id, unless an interrupted bootstrap already has, and writes the first log entry.
///
/// # Errors
/// Fails if the identity file or the entry cannot be written.
pub async fn create_cluster<H: Host>(
    node: &RaftNode<H>,
    members: BTreeMap<NodeId, Peer>,
    random: &Random,
) -> Result<(), String> {
    if node.files.identity.cluster().is_none() {
        let (identity, cluster) = (node.files.identity.clone(), ClusterId(random()));
        node.files.disk.run(move || identity.found(cluster)).await.map_err(|error| error.to_string())?;
        tracing::info!(%cluster, "bootstrapped a new cluster");
    }
    initialize_cluster(&node.raft, members).await
}
