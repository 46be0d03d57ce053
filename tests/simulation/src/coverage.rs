//! Coverage counters. A run of many seeds fails if a required fault, command or refusal never occurred, because it went untested.

use std::collections::BTreeMap;

use holdfast_oracles::commands::Kind;
use holdfast_oracles::shop::situations::{COMMON_ONLINE, COMMON_PREORDERS};

use crate::oracle::RETRIES;

/// A kind of fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fault {
    /// A request between members was dropped.
    MessageLost,
    /// A message arrived twice.
    MessageReplayed,
    /// A message was overtaken by later ones.
    MessageReordered,
    /// Log entries were sent while earlier ones were still in flight.
    EntriesPipelined,
    /// A response between members was dropped.
    ResponseLost,
    /// A message went over a slow link.
    LinkSlow,
    /// The network was partitioned.
    Partition,
    /// A member could only send, or only receive.
    OneWayPartition,
    /// A machine lost power.
    PowerLoss,
    /// A machine lost power during a disk operation.
    PowerLossAtDiskStep,
    /// A process was killed.
    ProcessKilled,
    /// A process was paused and later resumed.
    ProcessPaused,
    /// All members went down at once.
    AllDown,
    /// A crash lost unsynced writes.
    UnsyncedLost,
    /// A crash left a torn write: only part of the unsynced data survived.
    TornTail,
    /// After a crash, unsynced data read back as zeros.
    ZeroedTail,
    /// A bit was flipped at a random position in the log.
    LogMiddleDamaged,
    /// A bit was flipped in the last records of the log.
    LogTailDamaged,
    /// A log segment other than the last was truncated.
    LogTruncated,
    /// A byte range before the end of a log segment was zeroed.
    LogZeroed,
    /// The last log segment was truncated while a quorum of other members had the lost entries.
    LogEndLost,
    /// A bit was flipped in a vote file.
    VoteDamaged,
    /// A vote file was truncated.
    VoteTruncated,
    /// Every copy of a member's vote was corrupted.
    VoteLost,
    /// A bit of a snapshot was flipped.
    SnapshotDamaged,
    /// A snapshot file was truncated.
    SnapshotTruncated,
    /// The ledger's database would not open.
    LedgerBroken,
    /// The ledger's database had lost its newest part.
    LedgerShortened,
    /// A block of the ledger could not be read while it was in use.
    LedgerBlockDamaged,
    /// A write to the ledger failed because the disk was full.
    LedgerFull,
    /// A write to the ledger failed.
    LedgerWriteFailed,
    /// A flush of the ledger failed.
    LedgerFlushFailed,
    /// The archive would not open.
    ArchiveBroken,
    /// The archive had lost its newest blocks.
    ArchiveShortened,
    /// A block of the archive could not be read while it was in use.
    ArchiveBlockDamaged,
    /// A write to the archive failed because the disk was full.
    ArchiveFull,
    /// A write to the archive failed.
    ArchiveWriteFailed,
    /// A flush of the archive failed.
    ArchiveFlushFailed,
    /// A restart lost the whole archive index.
    IndexLost,
    /// A restart lost the newest part of the archive index.
    IndexShortened,
    /// A look-up found the archive index corrupt.
    IndexCorrupt,
    /// A write to the archive index failed.
    IndexWriteFailed,
    /// Two members of five had corrupt files at the same time.
    MinorityDamaged,
    /// A file write failed because the disk was full.
    DiskFull,
    /// A read or write failed.
    ReadOrWriteError,
    /// An fsync failed.
    SyncFailed,
    /// An fsync stalled for up to several seconds.
    SyncStalled,
    /// A member read its wall clock after the clock had jumped ahead by an hour.
    ClockJumpedAhead,
    /// A member read its wall clock after the clock had jumped back by an hour.
    ClockJumpedBack,
    /// A member started with a monotonic clock that runs fast or slow.
    ClockDrifts,
    /// A member was permanently lost and replaced by a new one.
    MemberReplaced,
    /// The set of voters changed during a network partition.
    MembershipUnderPartition,
    /// A member returned from an old copy of its disks, and formed a quorum that lacks acknowledged writes.
    DisksRolledBack,
    /// An operator tried to remove a member without which there would be no quorum.
    WrongMemberRemoved,
    /// An operator tried to promote a silent learner with which there would be no quorum.
    WrongMemberPromoted,
    /// A partitioned leader received a linearizable read after its successor had committed a write.
    DeposedLeaderRead,
    /// A leader handed over to another member.
    LeadershipTransferred,
    /// A snapshot transfer was interrupted after its first part.
    SnapshotCutOff,
    /// A member installed a snapshot from the leader.
    SnapshotInstalled,
    /// A member restarted with an empty data directory and its old node id.
    WipedUnderOldId,
    /// A feed consumer crashed and resumed from its last checkpoint.
    ConsumerCrashed,
    /// A feed consumer switched to another member.
    ConsumerMoved,
    /// A client did not receive the response to a successful write.
    ClientResponseLost,
}

impl Fault {
    /// Every kind of fault.
    pub const ALL: [Self; 63] = [
        Self::MessageLost,
        Self::MessageReplayed,
        Self::MessageReordered,
        Self::EntriesPipelined,
        Self::ResponseLost,
        Self::LinkSlow,
        Self::Partition,
        Self::OneWayPartition,
        Self::PowerLoss,
        Self::PowerLossAtDiskStep,
        Self::ProcessKilled,
        Self::ProcessPaused,
        Self::AllDown,
        Self::UnsyncedLost,
        Self::TornTail,
        Self::ZeroedTail,
        Self::LogMiddleDamaged,
        Self::LogTailDamaged,
        Self::LogTruncated,
        Self::LogZeroed,
        Self::LogEndLost,
        Self::VoteDamaged,
        Self::VoteTruncated,
        Self::VoteLost,
        Self::SnapshotDamaged,
        Self::SnapshotTruncated,
        Self::LedgerBroken,
        Self::LedgerShortened,
        Self::LedgerBlockDamaged,
        Self::LedgerFull,
        Self::LedgerWriteFailed,
        Self::LedgerFlushFailed,
        Self::ArchiveBroken,
        Self::ArchiveShortened,
        Self::ArchiveBlockDamaged,
        Self::ArchiveFull,
        Self::ArchiveWriteFailed,
        Self::ArchiveFlushFailed,
        Self::IndexLost,
        Self::IndexShortened,
        Self::IndexCorrupt,
        Self::IndexWriteFailed,
        Self::MinorityDamaged,
        Self::DiskFull,
        Self::ReadOrWriteError,
        Self::SyncFailed,
        Self::SyncStalled,
        Self::ClockJumpedAhead,
        Self::ClockJumpedBack,
        Self::ClockDrifts,
        Self::MemberReplaced,
        Self::MembershipUnderPartition,
        Self::DisksRolledBack,
        Self::WrongMemberRemoved,
        Self::WrongMemberPromoted,
        Self::DeposedLeaderRead,
        Self::LeadershipTransferred,
        Self::SnapshotCutOff,
        Self::SnapshotInstalled,
        Self::WipedUnderOldId,
        Self::ConsumerCrashed,
        Self::ConsumerMoved,
        Self::ClientResponseLost,
    ];
}

/// The Raft role transitions that a run must cover.
pub const ROLE_CHANGES: [&str; 8] = [
    "Waiting>Follower",
    "Follower>Candidate",
    "Candidate>Leader",
    "Candidate>Follower",
    "Leader>Follower",
    "Follower>Leader",
    "Learner>Follower",
    "Leader>Stopped",
];

/// The commands of the online shop. A run must see each of them both accepted and refused.
const STOREFRONT_COMMANDS: [&str; 18] = [
    "Atomic",
    "Block",
    "DeleteGroup",
    "Order CancelLines",
    "Order Checkout",
    "Order Extend",
    "Order Fulfil",
    "Order Pay",
    "Order RefundLines",
    "Order ReplaceSourced",
    "Order Return",
    "ReplaceHoldLines",
    "ReserveSourced",
    "SetGroup",
    "SetLowStock",
    "Ship",
    "Subscription SubscribeToSignals",
    "Unblock",
];

/// The commands of the shop that takes pre-orders. A run must see each of them both accepted and refused.
const PREORDER_COMMANDS: [&str; 6] =
    ["DeleteCatalogItem", "Order Commit", "Order Edit", "Order Pick", "PutCatalogItem", "Reschedule"];

/// Counts the writes with a command that the leader refused without proposing it.
pub const NOT_ADMITTED: &str = "writes with a command that was not admitted";
/// The coverage counter for writes that a leader refused without a log entry.
pub const UNLOGGED_REFUSALS: &str = "writes refused without an entry";

/// Counts the raises of the model version after the first ledger record.
pub const LATE_RAISES: &str = "raises of the model version under load";

/// The cluster configurations that a run must cover.
pub const CLUSTERS: [&str; 4] =
    ["clusters of 3", "clusters of 4", "clusters of 5", "clusters with read leases"];

/// Counts the records that leaders fetched from the archive and attached to log entries.
pub const ARCHIVE_ATTACHED: &str = "archive: records attached to entries";
/// Counts the archive blocks that a member fetched to fill a gap before blocks that it already had.
pub const ARCHIVE_GAP_FILLED: &str = "archive: blocks fetched into a gap";
/// Counts the requests and reads that timed out because the member's archive index was behind.
pub const ARCHIVE_CATCHING_UP: &str = "archive: look-ups refused while catching up";
/// Counts the leadership transfers that followed a check that the new leader's archive was complete.
pub const ARCHIVE_HANDOVERS: &str = "archive: leadership handovers";
/// Counts the log entries that trimmed old records from the archive.
pub const ARCHIVE_TRIMS: &str = "archive: trims";
/// Counts the linearizable reads of holds, orders and transfers.
pub const RECORD_READS: &str = "archive: record reads checked";

/// The archive's coverage counters that must be non-zero after a run, in addition to [`RETRIES`].
const ARCHIVE: [&str; 6] = [
    ARCHIVE_ATTACHED,
    ARCHIVE_GAP_FILLED,
    ARCHIVE_CATCHING_UP,
    ARCHIVE_HANDOVERS,
    ARCHIVE_TRIMS,
    RECORD_READS,
];

/// The refusals that a run must cover. The list omits `ApiKeysFull`, `GroupsFull`, `OrderHistoryFull`, `StaleLookup` and
/// `TooManyPairs`, whose limits no run reaches; and `KeyTableFull` and `EventTableFull`,
/// which only old log entries get.
pub const REFUSALS: [&str; 61] = [
    "ApiKeyExists",
    "BatchAborted",
    "BelowZero",
    "Catalog",
    "CursorCompacted",
    "DeadLetterExists",
    "DeadLetterTooLarge",
    "DeadLettersFull",
    "EventExists",
    "EventTooOld",
    "ExceedsHold",
    "ExceedsOrder",
    "GroupSize",
    "HoldConfirmed",
    "HoldExists",
    "HoldExpired",
    "HoldIsBlock",
    "HoldOfOrder",
    "HoldReleased",
    "InsufficientStock",
    "ItemRetired",
    "KeyRequired",
    "KeyReused",
    "ModelVersion",
    "NoLines",
    "NotABlock",
    "NotEmpty",
    "OrderConflict",
    "OrderExists",
    "OverReceipt",
    "OverReturn",
    "PartExists",
    "PaymentExists",
    "QuantityOutOfRange",
    "RefundExceedsPayment",
    "RefundNotDue",
    "SameStore",
    "SeqAhead",
    "SettingOutOfRange",
    "SkuExists",
    "SubscriptionExists",
    "SubscriptionsFull",
    "TooManyLines",
    "TooManyPayments",
    "TooManyStores",
    "TotalsChanged",
    "TransferConflict",
    "TransferExists",
    "TtlOutOfRange",
    "UnknownApiKey",
    "UnknownDeadLetter",
    "UnknownGroup",
    "UnknownHold",
    "UnknownItem",
    "UnknownOrder",
    "UnknownPayment",
    "UnknownRefund",
    "UnknownSubscription",
    "UnknownTransfer",
    "Unsourced",
    "VersionConflict",
];

/// The kinds of feed items and feed errors that consumers must have received in a run.
pub const FEED: [&str; 6] =
    ["record", "bookmark", "cursor_compacted", "cursor_ahead", "cursor_other_epoch", "slow_reader"];

/// The coverage counters of one seed, or the totals of many.
#[derive(Debug, Clone, Default)]
pub struct Coverage {
    /// How often each kind of fault happened.
    pub faults: BTreeMap<Fault, u64>,
    /// How often each kind of command took effect.
    pub accepted: BTreeMap<Kind, u64>,
    /// How often each refusal was returned.
    pub refusals: BTreeMap<String, u64>,
    /// How often each command of the simulated shop was accepted, replayed and refused.
    pub verdicts: BTreeMap<String, u64>,
    /// How often each Raft role transition was observed.
    pub roles: BTreeMap<String, u64>,
    /// How often consumers received each kind of feed item or feed error.
    pub feed: BTreeMap<&'static str, u64>,
    /// All other counters, such as the number of reads checked.
    pub counts: BTreeMap<&'static str, u64>,
}

impl Coverage {
    /// Counts an injected fault.
    pub fn fault(&mut self, fault: Fault) {
        *self.faults.entry(fault).or_default() += 1;
    }

    /// Counts a feed item or feed error that a consumer received.
    pub fn feed(&mut self, what: &'static str) {
        *self.feed.entry(what).or_default() += 1;
    }

    /// Adds `times` to a named counter.
    pub fn count(&mut self, what: &'static str, times: u64) {
        *self.counts.entry(what).or_default() += times;
    }

    /// Adds another run's counts.
    pub fn add(&mut self, other: &Self) {
        fn sum<K: Ord + Clone>(of: &mut BTreeMap<K, u64>, other: &BTreeMap<K, u64>) {
            for (key, count) in other {
                *of.entry(key.clone()).or_default() += count;
            }
        }
        sum(&mut self.faults, &other.faults);
        sum(&mut self.accepted, &other.accepted);
        sum(&mut self.refusals, &other.refusals);
        sum(&mut self.verdicts, &other.verdicts);
        sum(&mut self.roles, &other.roles);
        sum(&mut self.feed, &other.feed);
        sum(&mut self.counts, &other.counts);
    }

    /// The names of the required coverage cases that never occurred.
    pub fn missing(&self) -> Vec<String> {
        let faults = Fault::ALL.iter().filter(|fault| !self.faults.contains_key(fault));
        let roles = ROLE_CHANGES.iter().filter(|change| !self.roles.contains_key(**change));
        let refusals = REFUSALS.iter().filter(|name| !self.refusals.contains_key(**name));
        let feed = FEED.iter().filter(|what| !self.feed.contains_key(**what));
        // The archive's commands have counters of their own.
        let commands =
            Kind::ALL.iter().filter(|kind| !matches!(kind, Kind::ArchiveLookup | Kind::TrimArchive));
        let commands =
            commands.filter(|kind| !self.accepted.contains_key(kind)).map(|kind| format!("{kind:?}"));
        let verdicts = STOREFRONT_COMMANDS
            .iter()
            .chain(&PREORDER_COMMANDS)
            .flat_map(|name| ["accepted", "refused"].map(|verdict| format!("{name} {verdict}")))
            .filter(|verdict| !self.verdicts.contains_key(verdict));
        let counts = CLUSTERS
            .iter()
            .chain(&crate::conditions::LASTING)
            .chain(COMMON_ONLINE)
            .chain(COMMON_PREORDERS)
            .chain(&ARCHIVE)
            .chain(&RETRIES);
        let counts = counts
            .chain(&[NOT_ADMITTED, UNLOGGED_REFUSALS, LATE_RAISES])
            .filter(|kind| !self.counts.contains_key(**kind));
        let names = roles.chain(refusals).chain(feed).chain(counts).map(ToString::to_string);
        faults.map(|fault| format!("{fault:?}")).chain(names).chain(commands).chain(verdicts).collect()
    }

    /// Formats all counters as a table.
    pub fn report(&self) -> String {
        fn list<K>(counts: &BTreeMap<K, u64>, name: impl Fn(&K) -> String) -> String {
            let lines = counts.iter().map(|(key, count)| format!("  {:<48} {count:>12}\n", name(key)));
            lines.collect()
        }
        [
            ("faults", list(&self.faults, |fault| format!("{fault:?}"))),
            ("commands accepted", list(&self.accepted, |kind| format!("{kind:?}"))),
            ("refusals", list(&self.refusals, Clone::clone)),
            ("shop commands", list(&self.verdicts, Clone::clone)),
            ("role changes", list(&self.roles, Clone::clone)),
            ("feed", list(&self.feed, ToString::to_string)),
            ("counts", list(&self.counts, ToString::to_string)),
        ]
        .map(|(title, lines)| format!("{title}\n{lines}"))
        .concat()
    }
}
