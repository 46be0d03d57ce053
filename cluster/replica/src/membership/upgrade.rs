//! Finishes an upgrade: raises the model version, which selects the rules of the state machine, once every member supports it.
//!
//! A state that is too old to be served is raised earlier, by the proposer and with only a quorum. If even that is lacking, the leader
//! hands over to a member of the earlier release, under which the cluster keeps working.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{Command, Inventory, LOWEST_SERVED_VERSION, MODEL_VERSION, Request};
use openraft::AsyncRuntime;

use super::change::check_leading;
use super::handover::hand_over;
use crate::host::{Host, Moment};
use crate::raft::RaftNode;
use crate::transport::PROBE_TIMEOUT;
use crate::types::{AdminError, SubmitError};

/// How often a member looks at the versions that the others have reported.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The pause before a raise is proposed again.
const RETRY_INTERVAL: Duration = Duration::from_millis(50);

/// Runs until the cluster has the newest version. Every member measures `raise_after`, so that an election does not restart it.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>, raise_after: Option<Duration>) {
    let mut supported_since: Option<Moment<H>> = None;
    loop {
        H::Runtime::sleep(POLL_INTERVAL).await;
        let current = node.read(Inventory::model_version);
        if node.stop.reason().is_some() || current == MODEL_VERSION {
            return;
        }
        if current < LOWEST_SERVED_VERSION {
            hand_over_without_quorum(&node).await;
            continue;
        }
        let peers = node.monitor.peers();
        let is_supported = peers.iter().all(|peer| peer.model_version >= Some(MODEL_VERSION));
        supported_since = is_supported.then(|| supported_since.unwrap_or_else(Moment::now));
        let is_due = supported_since.zip(raise_after).is_some_and(|(since, delay)| since.elapsed() >= delay);
        if is_due && node.raft.is_leader() && peers.iter().all(|peer| peer.outage.is_none()) {
            match raise_model_version(&node, None).await {
                Ok(()) => tracing::info!("the upgrade is complete: the model version is {MODEL_VERSION}"),
                Err(error) => tracing::debug!(%error, "the model version was not raised"),
            }
        }
    }
}

/// Transfers leadership to a voter of an earlier release, unless a quorum supports the lowest served version.
async fn hand_over_without_quorum<H: Host>(node: &RaftNode<H>) {
    if !node.raft.is_leader() {
        return;
    }
    let versions = node.supported_versions().await;
    let voter_sets = node.state.look(|at| at.membership.voters.clone());
    if versions.has_quorum_for(LOWEST_SERVED_VERSION, &voter_sets) {
        return;
    }
    let is_earlier = |id: &_| matches!(versions.0.get(id), Some(Ok(it)) if *it < LOWEST_SERVED_VERSION);
    let reason = "cannot lead a majority that runs a release before 0.6: stop all nodes, and start each with this release";
    hand_over(node, voter_sets.into_iter().flatten().filter(is_earlier).collect(), reason).await;
}

/// Raises the cluster's model version to `to`, or by default to the newest of this release.
/// Fails unless every member supports that version.
pub async fn raise_model_version<H: Host>(node: &RaftNode<H>, to: Option<u32>) -> Result<(), AdminError> {
    let to = to.unwrap_or(MODEL_VERSION);
    loop {
        check_leading(node)?;
        let current = node.read(Inventory::model_version);
        if to == current {
            return Ok(());
        }
        if let Some(reason) = node.supported_versions().await.refusal(current, to) {
            return Err(AdminError::ModelVersion(reason));
        }
        let request = Request { command: Command::RaiseModelVersion { to }, key: None, actor: None };
        match node.submit(&mut vec![request], PROBE_TIMEOUT).await {
            Ok(_) => continue,
            // Retry. The next iteration returns early if the command was applied after all.
            Err(SubmitError::Overloaded { .. } | SubmitError::OutcomeUnknown | SubmitError::Archive(_)) => {}
            Err(SubmitError::NotLeader { leader }) => return Err(AdminError::NotLeader { leader }),
            Err(SubmitError::NoLeader) => return Err(AdminError::NoLeader),
            Err(SubmitError::Stopped(reason)) => return Err(AdminError::Stopped(reason)),
        }
        H::Runtime::sleep(RETRY_INTERVAL).await;
    }
}
