//! Finds out which model versions the members support, for a raise of the version and for its preview.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::join_all;

use crate::host::Host;
use crate::transport::PROBE_TIMEOUT;
use crate::transport::peer_client::Peers;
use crate::types::NodeId;

/// The highest model version that each member supports, or the reason why it did not report one.
pub struct SupportedVersions(pub BTreeMap<NodeId, Result<u32, String>>);

impl SupportedVersions {
    /// Asks the other members concurrently. `own` is this member's version.
    pub(crate) async fn ask<H: Host>(peers: &Peers<H>, own: u32) -> Self {
        let others = peers.others();
        let mut calls = Vec::new();
        for peer in &others {
            calls.push(peers.model_version(peer, PROBE_TIMEOUT));
        }
        let reports = others.iter().zip(join_all(calls).await);
        let reports =
            reports.map(|(peer, report)| (peer.member.id, report.map_err(|error| error.to_string())));
        Self(reports.chain([(peers.me().member.id, Ok(own))]).collect())
    }

    /// Why the cluster cannot go from version `current` to `target`. A member that does not support it would diverge or stop.
    #[must_use]
    pub fn refusal(&self, current: u32, target: u32) -> Option<String> {
        if target <= current {
            return (target < current)
                .then(|| format!("the model version is {current} and cannot be lowered"));
        }
        let reasons = Vec::from_iter(self.0.iter().filter_map(|(id, report)| match report {
            Ok(highest) if *highest >= target => None,
            Ok(highest) if target <= holdfast_model::MODEL_VERSION => Some(format!(
                "member {id} supports model versions up to {highest}, because it runs an earlier release or has --hold-model-version"
            )),
            Ok(highest) => Some(format!("member {id} supports model versions up to {highest}")),
            Err(error) => Some(format!("member {id} did not report its model version: {error}")),
        }));
        (!reasons.is_empty()).then(|| reasons.join("; "))
    }

    /// The lowest of the reported versions.
    pub(crate) fn lowest(&self) -> Option<u32> {
        self.0.values().flatten().copied().min()
    }

    /// Whether a majority of each set of voters has reported `version` or a later one.
    pub(crate) fn has_quorum_for(&self, version: u32, voter_sets: &[BTreeSet<NodeId>]) -> bool {
        let supports = |id: &&NodeId| matches!(self.0.get(id), Some(Ok(highest)) if *highest >= version);
        voter_sets.iter().all(|voters| 2 * voters.iter().filter(supports).count() > voters.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quorum_counts_only_the_voters_that_reported_the_version() {
        let dead = || Err("no response".to_owned());
        let versions =
            SupportedVersions([(1, Ok(11)), (2, Ok(10)), (3, Ok(9)), (4, dead()), (5, Ok(11))].into());
        assert!(versions.has_quorum_for(10, &[[1, 2, 3].into()]));
        assert!(versions.has_quorum_for(10, &[[1, 2, 4].into()]));
        assert!(!versions.has_quorum_for(10, &[[1, 3, 4].into()]));
        assert!(!versions.has_quorum_for(10, &[[1, 2, 3, 4].into()]));
        assert!(!versions.has_quorum_for(10, &[[1, 2, 3].into(), [1, 3, 4].into()]));
    }
}
