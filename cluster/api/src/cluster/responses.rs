//! Response bodies for the status of the cluster, its settings and the audit.

use std::collections::BTreeMap;

use holdfast_model as model;
use holdfast_model::{Config, Setting};

use crate::wire::macros::closed_responses;

closed_responses! {
    /// The start of the retained ledger.
    #[cfg_attr(feature = "openapi", schemars(deny_unknown_fields))]
    LedgerStart {
        /// The oldest retained sequence number.
        oldest_seq: u64,
    }

    /// A digest of the replicated state. Members at the same applied index have equal digests.
    Digest {
        /// The digest of all parts together.
        total: String,
        /// The digest of the stock rows.
        stock: String,
        /// The digest of the holds.
        holds: String,
        /// The digest of the transfers.
        transfers: String,
        /// The digest of the orders.
        orders: String,
        /// The digest of the subscriptions and dead letters.
        registry: String,
        /// The digest of the idempotency keys and the deduplicated store events.
        keys: String,
        /// The digest of the clock and the settings.
        config: String,
    }

    /// A cluster member, as seen by the responding node.
    MemberState {
        /// The member's id.
        id: u64,
        /// The `host:port` for Raft traffic from peers.
        peer: String,
        /// The `host:port` for HTTP requests from clients.
        http: String,
        /// Whether the member counts towards the quorum.
        #[serde(default)]
        voter: bool,
        /// The last log index known to be durable on the member. Only the leader reports it.
        #[serde(default)]
        matched_index: Option<u64>,
    }

    /// The status of a node and its cluster.
    Status {
        /// The cluster id, or null if the node is not part of a cluster yet.
        cluster_id: Option<String>,
        /// The current epoch, which precedes the sequence number in a feed cursor.
        epoch: String,
        /// This node's id.
        node_id: u64,
        /// `LEADER`, `FOLLOWER`, `LEARNER`, `CANDIDATE`, `WAITING` or `STOPPED`.
        role: String,
        /// The current Raft term.
        term: u64,
        /// The leader, or null if none is known.
        leader: Option<MemberState>,
        /// All members of the cluster.
        members: Vec<MemberState>,
        /// The index up to which the log has been compacted. A member that is further behind is sent a snapshot.
        #[serde(default)]
        purged_index: u64,
        /// The index of the last entry in this node's Raft log.
        last_log_index: u64,
        /// The index of the last Raft log entry that this node has applied.
        applied_index: u64,
        /// The sequence number of the last movement applied.
        applied_seq: u64,
        /// The last Raft log index that this node's newest snapshot covers.
        snapshot_index: u64,
        /// The size of the Raft log in bytes.
        log_size_bytes: u64,
        /// The size of the newest snapshot in bytes.
        snapshot_size_bytes: u64,
        /// The size of the ledger in bytes.
        ledger_size_bytes: u64,
        /// The state's digest at `appliedIndex`.
        digest: Digest,
        /// The cluster's active model version, which selects the rules that the state machine applies.
        model_version: u32,
        /// The number of stock rows.
        rows: u64,
        /// The number of holds that still reserve stock.
        holds_open: u64,
        /// The number of open holds that are past their deadline but have not been expired yet.
        holds_due: u64,
        /// The number of orders awaiting payment.
        orders_placed: u64,
        /// The number of orders with a refund due.
        refunds_due: u64,
        /// The number of webhook subscriptions.
        subscriptions: u64,
        /// The number of dead letters.
        dead_letters: u64,
        /// The number of stored idempotency keys.
        keys: u64,
        /// The number of commands waiting to be proposed.
        queued: u64,
        /// Why the node has stopped, or null while it is running.
        stopped: Option<String>,
    }

    /// A violation of an invariant, found by an audit.
    Violation {
        /// The number of the violated invariant: 1 row totals, 2 reserved quantities, 3 how holds end, 4 the ledger, 5 keys,
        /// 6 orders, 0 the digest.
        invariant: u8,
        /// Where and how the invariant is violated.
        detail: String,
    }

    /// The result of an audit.
    Audit {
        /// The sequence number at which the state was audited.
        seq: u64,
        /// The number of rows checked.
        rows: u64,
        /// The number of holds checked.
        holds: u64,
        /// The number of orders checked.
        orders: u64,
        /// The number of ledger records that the audit replayed. It replays every record that the ledger retains.
        movements: u64,
        /// The digest of the state that was audited.
        digest: Digest,
        /// The violations found. Empty if the audit passed.
        violations: Vec<Violation>,
    }
}

impl From<&model::Digest> for Digest {
    fn from(digest: &model::Digest) -> Self {
        let hex = |part: u128| format!("{part:032x}");
        Self {
            total: hex(digest.total()),
            stock: hex(digest.stock),
            holds: hex(digest.holds),
            transfers: hex(digest.transfers),
            orders: hex(digest.orders),
            registry: hex(digest.registry),
            keys: hex(digest.keys),
            config: hex(digest.config),
        }
    }
}

/// The name of the setting that refuses unknown stores. Its value is 0 or 1.
pub const REQUIRE_KNOWN_STORES: &str = "requireKnownStores";

/// The name of the setting that made the previous release raise notices about receipts. Its value is 0 or 1.
pub const RECEIPT_NOTICES: &str = "receiptNotices";

/// The replicated settings by name.
pub type Settings = BTreeMap<String, u64>;

/// Converts the model's configuration into settings keyed by their API names.
#[must_use]
pub fn settings(config: &Config) -> Settings {
    let retention = &config.retention;
    let flags = [
        (REQUIRE_KNOWN_STORES, retention.require_known_stores),
        (RECEIPT_NOTICES, retention.receipt_notices),
    ];
    let numbers = Setting::all().map(|setting| (setting.name(), config.get(setting)));
    let all = numbers.chain(flags.map(|(name, is_on)| (name, is_on.into())));
    all.map(|(name, value)| (name.to_owned(), value)).collect()
}
