//! Membership for nodes that all start with the same list of seeds and have automatic ids, such as the pods of a StatefulSet.
//! `bootstrap_or_join` calls [`run`].
//!
//! An id belongs to a data directory and never to an address, so a node that lost its directory returns as a new member and cannot
//! vote twice. The first seed bootstraps a cluster only if every seed reports that it has none. Every other node joins.
//!
//! A replacement joins as a learner, the leader removes its predecessor (the member with the same peer address), and only then does
//! the replacement ask for promotion. Promoting first would raise the quorum of three members from two to three while one voter is
//! dead, and a second loss of the same directory would then cost the cluster its quorum for good.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use openraft::AsyncRuntime;

use super::bootstrap::{RETRY_INTERVAL, RPC_TIMEOUT, create_cluster};
use super::change;
use crate::host::{Host, Moment, Random};
use crate::raft::RaftNode;
use crate::transport::message::{PeerResponse, ProbeResponse, Refused};
use crate::transport::peer_client::CallError;
use crate::types::{Member, MembershipRecord, NodeId, Options, Peer};

/// The id of a seed in [`Options::cluster`]. No member has it: a seed is known only by its peer address.
pub const SEED_ID: NodeId = 0;

/// Automatic ids have nine digits. That is far from the ids that operators choose, exact in JavaScript, and makes a collision
/// unlikely enough. The leader rejects a collision with a current member.
const AUTOMATIC_IDS: std::ops::Range<NodeId> = 100_000_000..1_000_000_000;

/// How long surviving members get to connect before a new cluster is bootstrapped, in addition to their election timeout.
const SURVIVOR_CONNECT_TIME: Duration = Duration::from_secs(1);

/// The result of probing each address once.
type Probes = BTreeMap<String, Result<ProbeResponse, CallError>>;

/// The outcome of one round of probes and requests.
enum Progress {
    /// The leader has this member as a voter.
    Voter,
    /// Another round is needed, for the given reason.
    Waiting(String),
}

/// Derives an automatic id from random bits.
pub fn automatic_id(random: u64) -> NodeId {
    AUTOMATIC_IDS.start + random % (AUTOMATIC_IDS.end - AUTOMATIC_IDS.start)
}

/// Makes this member a voter, and then removes replaced members whenever it leads. Returns when the replica stops.
///
/// # Errors
/// Returns the reason if this member can never become a voter.
pub async fn run<H: Host>(node: &RaftNode<H>, options: &Options, random: &Random) -> Result<(), String> {
    become_voter(node, options, random).await?;
    let mut logged = String::new();
    while node.stop.reason().is_none() {
        if node.raft.is_leader()
            && let Err(reason) = remove_replaced(node).await
            && reason != logged
        {
            tracing::warn!(%reason, "cannot remove a replaced member yet; retrying");
            logged = reason;
        }
        H::Runtime::sleep(RETRY_INTERVAL).await;
    }
    Ok(())
}

/// Runs at every start, so that a removed member whose directory was kept joins again when it is started again. That is safe,
/// because its log and vote are intact. A member that is removed while it runs stays out.
async fn become_voter<H: Host>(node: &RaftNode<H>, options: &Options, random: &Random) -> Result<(), String> {
    let started = Moment::<H>::now();
    // A voter without a leader campaigns after one lease and one election timeout at the latest.
    let survivor_wait = options.timing.lease() * 2 + SURVIVOR_CONNECT_TIME;
    let mut leader = None;
    let mut logged = String::new();
    while node.stop.reason().is_none() && !node.raft.is_leader() {
        let probes = probe_all(node, &options.cluster, leader.clone()).await;
        // The call fails only if Raft has stopped, which ends this loop.
        let is_initialized = node.raft.is_initialized().await.unwrap_or(true);
        let cluster_exists = is_initialized || probes.values().flatten().any(|probe| probe.cluster.is_some());
        let progress = if cluster_exists {
            request_admission(node, &probes, &mut leader).await?
        } else {
            match initial_members(node, &options.cluster, &probes) {
                Ok(members) => {
                    if started.elapsed() >= survivor_wait {
                        create_cluster(node, members, random).await?;
                    }
                    Progress::Waiting("all seeds are empty, so this node bootstraps a new cluster".to_owned())
                }
                Err(reason) => Progress::Waiting(reason),
            }
        };
        let Progress::Waiting(reason) = progress else {
            tracing::info!("the leader has confirmed this member as a voter");
            break;
        };
        if reason != logged {
            tracing::info!(%reason, "waiting to be confirmed as a voter");
            logged = reason;
        }
        H::Runtime::sleep(RETRY_INTERVAL).await;
    }
    Ok(())
}

/// Probes the seeds, the known members and the last reported leader.
async fn probe_all<H: Host>(node: &RaftNode<H>, seeds: &[Member], leader: Option<String>) -> Probes {
    let mut addresses: BTreeSet<String> = seeds.iter().map(|seed| seed.peer.clone()).collect();
    addresses.extend(node.peers.others().into_iter().map(|peer| peer.member.peer));
    addresses.extend(leader);
    addresses.remove(&node.peers.me().member.peer);
    let mut calls = Vec::new();
    for address in &addresses {
        calls.push(node.peers.probe(address, seeds.to_vec(), RPC_TIMEOUT));
    }
    let responses = join_all(calls).await;
    addresses.into_iter().zip(responses).collect()
}

/// Returns the members of the cluster that this node may bootstrap, or the reason why it may not. No probe has found a cluster.
fn initial_members<H: Host>(
    node: &RaftNode<H>,
    seeds: &[Member],
    probes: &Probes,
) -> Result<BTreeMap<NodeId, Peer>, String> {
    let me = node.peers.me();
    if let Some(survivor) = node.service.misdirected_sender() {
        return Err(format!(
            "no seed has reported a cluster, but the member at {survivor} belongs to one that used this address, so none is \
             bootstrapped: add that member to --seeds"
        ));
    }
    let mut members = BTreeMap::from([(me.member.id, me.clone())]);
    for (address, probe) in probes {
        let probe = probe.as_ref().map_err(|error| {
            format!("a new cluster needs a response from every seed, and {address} gave none: {error}")
        })?;
        if probe.me.member.peer != *address {
            let advertised = &probe.me.member.peer;
            return Err(format!("the seed {address} advertises {advertised}: list each seed by its --peer"));
        }
        if probe.founders != seeds {
            return Err(format!("{address} was started with different --seeds: use one list on all nodes"));
        }
        members.insert(probe.me.member.id, probe.me.clone());
    }
    match seeds.first() {
        Some(first) if first.peer == me.member.peer => Ok(members),
        _ => Err("all seeds are empty, so the first seed bootstraps a new cluster".to_owned()),
    }
}

/// Sends a join request to each probed member until the leader accepts one. Records in `leader` where followers say that it is.
async fn request_admission<H: Host>(
    node: &RaftNode<H>,
    probes: &Probes,
    leader: &mut Option<String>,
) -> Result<Progress, String> {
    let me = &node.peers.me().member;
    let mut reason = why_no_leader(node, probes);
    for (address, probe) in probes {
        let Ok(ProbeResponse { membership: Some(membership), .. }) = probe else { continue };
        let is_voter = membership.voters.iter().any(|voters| voters.contains(&me.id));
        let is_learner = !is_voter && membership.peers.contains_key(&me.id);
        // A learner's join request asks for its promotion.
        if is_learner && let Some(old) = other_member_at(membership, me) {
            reason = format!(
                "this node replaces member {old} and is a learner until that member is removed; a leader with --seeds removes \
                 it, and otherwise run: holdfast cluster remove {old}"
            );
            continue;
        }
        match node.peers.request_join(address, RPC_TIMEOUT).await {
            Ok(PeerResponse::Admitted) if is_voter => return Ok(Progress::Voter),
            Ok(PeerResponse::Admitted) => {
                return Ok(Progress::Waiting(
                    "this node has joined as a learner and is catching up".to_owned(),
                ));
            }
            Ok(PeerResponse::NotLeader(Some(member))) => {
                reason = format!("contacting the leader at {}", member.peer);
                *leader = Some(member.peer);
            }
            Ok(_) => {}
            Err(CallError::Refused(Refused::Wiped(id))) => {
                return Err(format!(
                    "id {id} is or was used by another member of that cluster: start this one with an empty directory"
                ));
            }
            Err(error) => reason = format!("{address}: {error}"),
        }
    }
    Ok(Progress::Waiting(reason))
}

/// Explains why no leader was found. Recommends recovery only when the quorum is known to be lost: being unreachable does not show
/// that, because this node's own DNS or network may be at fault.
fn why_no_leader<H: Host>(node: &RaftNode<H>, probes: &Probes) -> String {
    let known = probes.values().flatten().find_map(|probe| probe.membership.clone());
    let membership = known.unwrap_or_else(|| node.state.look(|at| at.membership.clone()));
    let is_replaced = |id: &&NodeId| {
        membership.peers.get(*id).is_some_and(|voter| {
            let probed = probes.get(&voter.member.peer).and_then(|probe| probe.as_ref().ok());
            let me = Some(node.peers.me()).filter(|me| me.member.peer == voter.member.peer);
            probed.map(|probe| &probe.me).or(me).is_some_and(|found| found.incarnation != voter.incarnation)
        })
    };
    let has_lost_quorum = membership
        .voters
        .iter()
        .any(|voters| !voters.is_empty() && 2 * voters.iter().filter(is_replaced).count() >= voters.len());
    if has_lost_quorum {
        return "too many voters run with another data directory than the cluster knows, so it has no quorum; put the old \
                directories back, or if they are lost for good, run holdfast-node recover on a survivor"
            .to_owned();
    }
    let failed =
        probes.iter().filter_map(|(address, probe)| Some(format!("{address}: {}", probe.as_ref().err()?)));
    let failed: Vec<String> = failed.collect();
    if failed.is_empty() {
        return "the members respond, and have not elected a leader yet".to_owned();
    }
    format!(
        "no leader can be reached from this node; check its DNS and network, and that these members run: {}",
        failed.join("; ")
    )
}

/// Returns another member that advertises the same peer address as `member`.
fn other_member_at(membership: &MembershipRecord, member: &Member) -> Option<NodeId> {
    let mut members = membership.peers.values().map(|peer| &peer.member);
    members.find(|other| other.id != member.id && other.peer == member.peer).map(|other| other.id)
}

/// Removes each member whose peer address is now served by another member. Being unreachable never gets a member removed.
async fn remove_replaced<H: Host>(node: &RaftNode<H>) -> Result<(), String> {
    let membership = node.state.look(|at| at.membership.clone());
    for peer in membership.peers.values() {
        let Some(old) = other_member_at(&membership, &peer.member) else { continue };
        let probe = node.peers.probe(&peer.member.peer, Vec::new(), RPC_TIMEOUT).await;
        if probe.is_ok_and(|probe| probe.me == *peer) {
            change::remove(node, old).await.map_err(|error| format!("member {old}: {error}"))?;
            tracing::warn!(
                removed = old,
                replacement = peer.member.id,
                address = %peer.member.peer,
                "removed a member whose address now belongs to its replacement"
            );
        }
    }
    Ok(())
}
