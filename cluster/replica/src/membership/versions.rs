//! Finds out which model versions the members support, for a raise of the version and for its preview.

use std::collections::BTreeMap;

use holdfast_model::MODEL_VERSION;

use crate::host::Host;
use crate::raft::RaftNode;
use crate::transport::PROBE_TIMEOUT;
use crate::types::NodeId;

/// The highest model version that each member supports, or the reason why it did not report one.
pub struct SupportedVersions(pub BTreeMap<NodeId, Result<u32, String>>);

impl SupportedVersions {
    /// Why the cluster cannot go from version `current` to `target`. A member that does not support it would diverge or stop.
    #[must_use]
    pub fn refusal(&self, current: u32, target: u32) -> Option<String> {
        if target <= current {
            return (target < current)
                .then(|| format!("the model version is {current} and cannot be lowered"));
        }
        let reasons = Vec::from_iter(self.0.iter().filter_map(|(id, report)| match report {
            Ok(highest) if *highest >= target => None,
            Ok(highest) => Some(format!("member {id} supports model versions up to {highest}")),
            Err(error) => Some(format!("member {id} did not report its model version: {error}")),
        }));
        (!reasons.is_empty()).then(|| reasons.join("; "))
    }
}

pub async fn supported_versions<H: Host>(node: &RaftNode<H>) -> SupportedVersions {
    let mut reports = BTreeMap::from([(node.peers.me().member.id, Ok(MODEL_VERSION))]);
    for peer in node.peers.others() {
        let report = node.peers.model_version(&peer, PROBE_TIMEOUT).await;
        reports.insert(peer.member.id, report.map_err(|error| error.to_string()));
    }
    SupportedVersions(reports)
}
