//! What a node tells clients about its cluster, in the `Holdfast-Topology` header of `GET /livez`. The SDK uses it to discover
//! members and to notice a change of leader. It needs no API key, because a service that relays its callers' keys has none.

use serde::{Deserialize, Serialize};

/// One node's view of the cluster's members and leader. The header holds it as JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Topology {
    /// The cluster's epoch. Views from different epochs cannot be compared.
    pub epoch: String,
    /// The ID of the responding node.
    pub node_id: u64,
    /// The node's Raft term.
    pub term: u64,
    /// The node's last applied log index. Of two views with the same term, the one with the higher index is newer.
    pub applied_index: u64,
    /// The leader's ID, if the node knows one.
    pub leader_id: Option<u64>,
    /// Each member's ID and advertised client address.
    pub members: Vec<(u64, String)>,
    /// The IDs of the members that do not vote, any of which may be a standby.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub learners: Option<Vec<u64>>,
    /// The epochs of the clusters that this node has fenced. Clients must not use their nodes any more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaces: Vec<String>,
}

impl Topology {
    /// Creates a view with no members and no leader.
    #[must_use]
    pub const fn new(epoch: String, node_id: u64, term: u64, applied_index: u64) -> Self {
        Self {
            epoch,
            node_id,
            term,
            applied_index,
            leader_id: None,
            members: Vec::new(),
            learners: None,
            replaces: Vec::new(),
        }
    }
}
