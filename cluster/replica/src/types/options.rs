//! The configuration of a replica, which `node` builds from its settings.

use std::path::PathBuf;
use std::time::Duration;

/// A member's id within its cluster. Ids start at 1 and are never reused.
pub type NodeId = u64;

/// A member's id and advertised addresses.
#[derive(Debug, Clone, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Member {
    /// The ID that identifies this member within its cluster.
    pub id: NodeId,
    /// The `host:port` at which other members send RPCs to this member.
    pub peer: String,
    /// The `host:port` at which clients reach this member's HTTP API.
    pub http: String,
}

/// Raft's heartbeat and election timing, in milliseconds.
#[derive(Debug, Clone)]
pub struct Timing {
    /// The interval between the leader's heartbeats.
    pub heartbeat_ms: u64,
    /// The lower bound of the randomized election timeout.
    pub election_min_ms: u64,
    /// The upper bound of the randomized election timeout, which is also the length of the leader lease.
    pub election_max_ms: u64,
}

impl Timing {
    /// The leader lease: how long after hearing from its leader a follower refuses to vote for another member.
    #[must_use]
    pub const fn lease(&self) -> Duration {
        Duration::from_millis(self.election_max_ms)
    }

    /// The timeout for transferring one snapshot part or one batch of ledger blocks. It is 100 times the election timeout, which
    /// already reflects how slow the network and the machines are.
    #[must_use]
    pub const fn bulk_timeout(&self) -> Duration {
        Duration::from_millis(self.election_max_ms.saturating_mul(100))
    }

    /// The initial timeout for an append RPC, including the peer's fsync. It equals the leader lease.
    #[must_use]
    pub const fn append_timeout(&self) -> Duration {
        Duration::from_millis(self.election_max_ms)
    }

    /// How long a receiver waits for the next part of a snapshot. It is longer than the sender's timeout for a part.
    #[must_use]
    pub const fn snapshot_part_timeout(&self) -> Duration {
        self.bulk_timeout().saturating_mul(2)
    }
}

/// The configuration that a replica starts with.
#[derive(Debug, Clone)]
pub struct Options {
    /// This member's ID and the addresses that it advertises to others.
    pub me: Member,
    /// The `address:port` to bind for peer RPCs. It differs from `me.peer` only if peers reach this member by another address.
    pub listen: String,
    /// The data directory, created if missing.
    pub dir: PathBuf,
    /// The initial members of a new cluster, including this one. Empty when joining, or when the directory already has a cluster.
    /// Entries with the id [`crate::SEED_ID`] are seeds, of which only the peer address is known. The member then bootstraps or joins
    /// as their state requires, and need not be listed.
    pub cluster: Vec<Member>,
    /// The peer addresses (`host:port`) to send join requests to when the directory is empty.
    pub join: Vec<String>,
    /// Heartbeat and election timing.
    pub timing: Timing,
    /// The capacity of the proposal queue, in commands. Further commands are rejected as overloaded.
    pub max_queue: usize,
    /// The maximum number of commands in one log entry. A single caller's batch may exceed it.
    pub max_entry_commands: usize,
    /// The maximum number of entries that are proposed but not yet committed. At least 1.
    pub max_entries_in_flight: u32,
    /// The minimum log growth between snapshots, in bytes. A snapshot is taken once the log written since the last one is larger
    /// than both that snapshot and this value.
    pub snapshot_min_log_bytes: u64,
    /// The maximum age of the quorum acknowledgements that let the leader serve a linearizable read without confirming its
    /// leadership again. With zero, it confirms leadership for every round of reads. A value of up to half the leader lease is safe
    /// even if one member's clock runs twice as fast as another's.
    pub read_lease: Duration,
    /// How often to compare the state digest with other members. `None` disables the check.
    pub compare_every: Option<Duration>,
    /// How long every member must have supported the newest model version before the leader raises the cluster to it. With `None`,
    /// this member holds the version: it reports no support for a newer one, so no leader raises it.
    pub raise_model_version_after: Option<Duration>,
}
