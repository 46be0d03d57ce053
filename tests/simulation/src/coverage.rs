//! How often everything happened that a run is for. What never happened was not tested.

use std::collections::BTreeMap;

use holdfast_oracles::chain::SITUATIONS;

use crate::oracle::RETRIES;

/// A kind of fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fault {
    /// A message between members did not arrive.
    MessageLost,
    /// A message arrived twice.
    MessageReplayed,
    /// A message was overtaken by later ones.
    MessageReordered,
    /// Entries were sent while others were on their way.
    EntriesInARow,
    /// An answer did not arrive.
    AnswerLost,
    /// A message went over a slow link.
    LinkSlow,
    /// Some members could not speak to the others.
    Partition,
    /// A member could only send, or only hear.
    OneWayPartition,
    /// The power of a machine went.
    PowerLoss,
    /// The power went in the middle of what is done on disk.
    PowerLossAtDiskStep,
    /// A process was killed.
    ProcessKilled,
    /// A process stood still, and went on.
    ProcessPaused,
    /// All members went down at once.
    AllDown,
    /// A crash took what was not synced.
    UnsyncedLost,
    /// A part of what was not synced got through.
    TornTail,
    /// What was not synced read as zeros.
    ZeroedTail,
    /// A bit of the log was flipped, anywhere.
    LogMiddleDamaged,
    /// A bit was flipped in the last records of the log.
    LogTailDamaged,
    /// A file in the middle of the log lost its end.
    LogTruncated,
    /// A piece of the log, not at its end, reads as zeros.
    LogZeroed,
    /// The last file of the log lost its end, of which enough others had all.
    LogEndLost,
    /// A bit of the vote was flipped.
    VoteDamaged,
    /// The vote lost its end.
    VoteTruncated,
    /// Both copies of the vote were damaged, or the only one.
    VoteLost,
    /// A bit of a snapshot was flipped.
    SnapshotDamaged,
    /// A snapshot lost its end.
    SnapshotTruncated,
    /// The ledger's database would not open.
    LedgerBroken,
    /// The ledger's database had lost its newest part.
    LedgerShortened,
    /// A block of the ledger could not be read while it was in use.
    LedgerBlockDamaged,
    /// A write to the ledger found no room.
    LedgerFull,
    /// A write to the ledger failed.
    LedgerWriteFailed,
    /// What was written to the ledger could not be made durable.
    LedgerFlushFailed,
    /// The archive would not open.
    ArchiveBroken,
    /// The archive had lost its newest blocks.
    ArchiveShortened,
    /// A block of the archive could not be read while it was in use.
    ArchiveBlockDamaged,
    /// A write to the archive found no room.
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
    /// Files of two members of five were damaged at the same time.
    MinorityDamaged,
    /// A write found no room.
    DiskFull,
    /// A read or write failed.
    ReadOrWriteError,
    /// A sync failed.
    SyncFailed,
    /// A sync took seconds.
    SyncStalled,
    /// A member read its wall clock after that had jumped ahead by an hour.
    ClockJumpedAhead,
    /// The same after it had jumped back.
    ClockJumpedBack,
    /// A member began to run by a steady clock that goes too fast or too slow.
    ClockDrifts,
    /// A member was lost, and another took its place.
    MemberReplaced,
    /// Who has a vote changed while links between members were cut.
    MembershipUnderPartition,
    /// A leader that was cut off was asked when another one had written already.
    DeposedLeaderAsked,
    /// A leader handed over to another member.
    LeadershipTransferred,
    /// A part of a snapshot did not arrive after others had.
    SnapshotCutOff,
    /// A member took a snapshot from the leader.
    SnapshotInstalled,
    /// A member came with an empty directory under its old number.
    WipedUnderOldId,
    /// A consumer forgot what it had done since its last note.
    ConsumerCrashed,
    /// A consumer went to another member.
    ConsumerMoved,
    /// A caller did not hear the answer.
    CallerGaveUp,
}

impl Fault {
    /// All of them.
    pub const ALL: [Self; 60] = [
        Self::MessageLost,
        Self::MessageReplayed,
        Self::MessageReordered,
        Self::EntriesInARow,
        Self::AnswerLost,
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
        Self::DeposedLeaderAsked,
        Self::LeadershipTransferred,
        Self::SnapshotCutOff,
        Self::SnapshotInstalled,
        Self::WipedUnderOldId,
        Self::ConsumerCrashed,
        Self::ConsumerMoved,
        Self::CallerGaveUp,
    ];
}

/// Changes of what a member does that a run must have seen.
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

/// Commands that a run must have seen applied: all that there are, besides [`STOREFRONT_COMMANDS`].
pub const COMMANDS: [&str; 33] = [
    "Adjust",
    "ApiKey Create",
    "ApiKey Revoke",
    "CancelTransfer",
    "CloseTransfer",
    "Configure",
    "Confirm",
    "Count",
    "CreateSku",
    "DeadLetter Keep",
    "DeadLetter Remove",
    "DeadLetter Requeue",
    "Extend",
    "Fact",
    "Order Cancel",
    "Order Pay",
    "Order Place",
    "Order Refund",
    "Order ReplaceLines",
    "RaiseModelVersion",
    "ReactivateSku",
    "Receive",
    "ReceiveTransfer",
    "RecordSale",
    "Release",
    "Reserve",
    "RetireSku",
    "SetPolicy",
    "Subscription Subscribe",
    "Subscription Unsubscribe",
    "Tick",
    "Transfer",
    "TrimLedger",
];

/// Commands that a run must have seen both accepted and refused: all that model version 5 adds.
const STOREFRONT_COMMANDS: [&str; 18] = [
    "Atomic",
    "Block",
    "DeleteGroup",
    "Order CancelLines",
    "Order Checkout",
    "Order Extend",
    "Order Fulfil",
    "Order PayForHold",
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

/// Kinds of clusters that a run must have seen.
pub const CLUSTERS: [&str; 4] =
    ["clusters of 3", "clusters of 4", "clusters of 5", "clusters that read by a lease"];

/// Counts the archived records that leaders attached to entries.
pub const ARCHIVE_ATTACHED: &str = "archive: records attached to entries";
/// Counts the archive blocks that were stored in front of later ones.
pub const ARCHIVE_GAP_FILLED: &str = "archive: blocks fetched into a gap";
/// Counts the requests and reads that timed out because the member's index was behind.
pub const ARCHIVE_CATCHING_UP: &str = "archive: look-ups refused while catching up";
/// Counts the leadership transfers that followed a check of the target's archive.
pub const ARCHIVE_HANDOVERS: &str = "archive: leadership handovers";
/// Counts the entries that moved the start of the archive.
pub const ARCHIVE_TRIMS: &str = "archive: trims";
/// Counts the linearizable reads of holds, orders and transfers.
pub const RECORD_READS: &str = "archive: record reads checked";

/// The counters of the archive that a run must have raised, besides [`RETRIES`].
const ARCHIVE: [&str; 6] = [
    ARCHIVE_ATTACHED,
    ARCHIVE_GAP_FILLED,
    ARCHIVE_CATCHING_UP,
    ARCHIVE_HANDOVERS,
    ARCHIVE_TRIMS,
    RECORD_READS,
];

/// Refusals that a run must have seen: all that there are but `ApiKeysFull`, `GroupsFull`, `OrderHistoryFull`, `StaleLookup` and
/// `TooManyPairs`, whose limits no run reaches, `RefundExceedsPayment`, because the storefront states no amounts, and
/// `KeyTableFull` and `EventTableFull`, which the current model version never gives.
pub const REFUSALS: [&str; 59] = [
    "ApiKeyExists",
    "BatchAborted",
    "BelowZero",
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

/// What consumers of the feed must have been given, and refused for.
pub const FEED: [&str; 6] =
    ["record", "bookmark", "cursor_compacted", "cursor_ahead", "cursor_other_epoch", "slow_reader"];

/// Counts.
#[derive(Debug, Clone, Default)]
pub struct Coverage {
    /// How often each kind of fault happened.
    pub faults: BTreeMap<Fault, u64>,
    /// How often each kind of command was applied.
    pub commands: BTreeMap<String, u64>,
    /// How often each refusal was the reply.
    pub refusals: BTreeMap<String, u64>,
    /// How often each storefront command was accepted, replayed and refused.
    pub verdicts: BTreeMap<String, u64>,
    /// How often a member was seen to do something else than before.
    pub roles: BTreeMap<String, u64>,
    /// How often a consumer of the feed was given this, or refused for it.
    pub feed: BTreeMap<&'static str, u64>,
    /// How often anything else was counted, such as what was checked.
    pub counts: BTreeMap<&'static str, u64>,
}

impl Coverage {
    /// A fault happened.
    pub fn fault(&mut self, fault: Fault) {
        *self.faults.entry(fault).or_default() += 1;
    }

    /// A consumer of the feed was given this, or refused for it.
    pub fn feed(&mut self, what: &'static str) {
        *self.feed.entry(what).or_default() += 1;
    }

    /// Something else happened, so often.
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
        sum(&mut self.commands, &other.commands);
        sum(&mut self.refusals, &other.refusals);
        sum(&mut self.verdicts, &other.verdicts);
        sum(&mut self.roles, &other.roles);
        sum(&mut self.feed, &other.feed);
        sum(&mut self.counts, &other.counts);
    }

    /// What never happened.
    pub fn missing(&self) -> Vec<String> {
        let faults = Fault::ALL.iter().filter(|fault| !self.faults.contains_key(fault));
        let roles = ROLE_CHANGES.iter().filter(|change| !self.roles.contains_key(**change));
        let refusals = REFUSALS.iter().filter(|name| !self.refusals.contains_key(**name));
        let feed = FEED.iter().filter(|what| !self.feed.contains_key(**what));
        let commands = COMMANDS.iter().filter(|name| !self.commands.contains_key(**name));
        let verdicts = STOREFRONT_COMMANDS
            .iter()
            .flat_map(|name| ["accepted", "refused"].map(|verdict| format!("{name} {verdict}")))
            .filter(|verdict| !self.verdicts.contains_key(verdict));
        let counts = CLUSTERS.iter().chain(&SITUATIONS).chain(&ARCHIVE).chain(&RETRIES);
        let counts = counts.filter(|kind| !self.counts.contains_key(**kind));
        let names = roles.chain(refusals).chain(feed).chain(commands).chain(counts).map(ToString::to_string);
        faults.map(|fault| format!("{fault:?}")).chain(names).chain(verdicts).collect()
    }

    /// All counts, for people.
    pub fn report(&self) -> String {
        fn list<K>(counts: &BTreeMap<K, u64>, name: impl Fn(&K) -> String) -> String {
            let lines = counts.iter().map(|(key, count)| format!("  {:<48} {count:>12}\n", name(key)));
            lines.collect()
        }
        [
            ("faults", list(&self.faults, |fault| format!("{fault:?}"))),
            ("commands applied", list(&self.commands, Clone::clone)),
            ("refusals", list(&self.refusals, Clone::clone)),
            ("storefront commands", list(&self.verdicts, Clone::clone)),
            ("role changes", list(&self.roles, Clone::clone)),
            ("feed", list(&self.feed, ToString::to_string)),
            ("counts", list(&self.counts, ToString::to_string)),
        ]
        .map(|(title, lines)| format!("{title}\n{lines}"))
        .concat()
    }
}
