//! Request bodies that administer the cluster.

use crate::wire::macros::closed_requests;

closed_requests! {
    /// Deletes the oldest records of the ledger.
    TrimLedger {
        /// The oldest sequence number to keep.
        before: u64,
    }

    /// Adds a member to the cluster.
    AddMember {
        /// The member's id, which must never have been used before.
        id: u64,
        /// The `host:port` for Raft traffic from peers.
        peer: String,
        /// The `host:port` for HTTP requests from clients.
        http: String,
        /// Promote the member to voter once it has caught up.
        #[serde(default = "yes")]
        voter: bool,
    }

    /// Transfers leadership to another member.
    TransferLeadership {
        /// The new leader's id. Defaults to the most up-to-date voter that can accept writes.
        to?: Option<u64>,
    }

    /// Raises the cluster's model version, which selects the rules that the state machine applies.
    RaiseModelVersion {
        /// The new version. Defaults to the highest that the leader supports.
        to?: Option<u32>,
    }
}

const fn yes() -> bool {
    true
}
