//! How a member without a cluster comes to one: it founds a new one with the peers that it was told, or asks to be let
//! into one that is there.
//!
//! A new cluster comes to be only when every listed peer has answered that it is empty. So members that were wiped
//! never found a second cluster beside one that survived: the survivor answers that it is not empty.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use openraft::{AsyncRuntime, Raft};

use crate::host::disk::Disk as _;
use crate::host::{Host, Random};
use crate::raft::RaftNode;
use crate::raft::state_machine::Machine;
use crate::transport::message::{PeerResponse, ProbeAnswer};
use crate::transport::peer_client::{CallError, Peers};
use crate::types::{ClusterId, Member, NodeId, Options, Peer, Types};

/// Between two rounds of asking.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

/// How long one peer may take to answer.
const RPC_TIMEOUT: Duration = Duration::from_secs(2);

/// What the listed peers answered.
enum ProbeOutcome {
    /// All are empty: these are they.
    AllEmpty(BTreeMap<NodeId, Peer>),
    /// Some have not answered, or a cluster is there that knows this member: ask again.
    Wait(String),
    /// There will never be a cluster this way; why, in one line.
    Fatal(String),
}

/// Asks the listed peers until all are empty; returns them. None when this member has been taken into a cluster
/// meanwhile, as `taken` tells.
///
/// # Errors
/// When no cluster can come to be this way, in one line.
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
            // The first of the list will found the cluster, and tell.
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

/// Whether the peer is empty; an error when this member can never be part of a cluster with it.
fn check_peer_is_empty(
    me: &Member,
    incarnation: u128,
    expected: &Member,
    founders: &[Member],
    answer: &ProbeAnswer,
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
        // The founder has written down the new cluster, and this member is about to hear of it.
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

/// Writes the first entry of a new cluster: who is in it.
///
/// # Errors
/// What the consensus library says, in one line.
pub async fn initialize_cluster<H: Host>(
    raft: &Raft<Types<H>, Machine<H>>,
    members: BTreeMap<NodeId, Peer>,
) -> Result<(), String> {
    raft.initialize(members).await.map_err(|error| format!("cannot bootstrap the cluster: {error}"))
}

/// Asks for admission until this member is a voter.
///
/// # Errors
/// When it will never be let in, in one line.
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
        // The leader is asked first next time, and the given addresses stay as a way back when it changes.
        candidates = leader.into_iter().chain(addresses.iter().cloned()).collect();
        H::Runtime::sleep(RETRY_INTERVAL).await;
    }
    Ok(())
}

/// Founds or joins a cluster when this member has none.
pub async fn bootstrap_or_join<H: Host>(node: Arc<RaftNode<H>>, options: Options, random: Random) {
    let outcome = if options.join.is_empty() {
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
    if node.files.identity.cluster().is_none() {
        let (identity, cluster) = (node.files.identity.clone(), ClusterId(random()));
        node.files.disk.run(move || identity.found(cluster)).await.map_err(|error| error.to_string())?;
        tracing::info!(%cluster, "bootstrapped a new cluster");
    }
    initialize_cluster(&node.raft, members).await
}
