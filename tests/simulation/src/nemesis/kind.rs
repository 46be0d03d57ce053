//! The kinds of faults that the nemesis chooses from.

/// One action of the nemesis. [`crate::Fault`] counts the effects that such actions had.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Messages are dropped, delayed and duplicated.
    Storm,
    /// Members are cut off from each other.
    Partition,
    /// Messages pass one way only.
    OneWay,
    /// A link is slow.
    SlowLink,
    /// A process is killed.
    Kill,
    /// A machine loses its power.
    PowerLoss,
    /// A machine loses power during a later disk operation.
    PowerLossAtStep,
    /// All machines go down.
    AllDown,
    /// A process is paused.
    Pause,
    /// The Raft log is corrupted.
    DamageLog,
    /// The end of the log is truncated while a quorum of other members has the lost entries.
    CutLogEnd,
    /// A vote file is corrupted.
    DamageVote,
    /// A snapshot is corrupted.
    DamageSnapshot,
    /// The ledger is corrupted.
    DamageLedger,
    /// The archive is corrupted.
    DamageArchive,
    /// The archive's index is corrupt, and cannot be rebuilt for a while.
    DamageIndex,
    /// A disk is full.
    FullDisk,
    /// A read or write fails with an I/O error.
    Errors,
    /// An fsync fails.
    FailedSync,
    /// Fsyncs stall.
    StalledSync,
    /// Clocks jump and drift.
    Clocks,
    /// The leader is partitioned, and receives reads while a new one is elected.
    Depose,
    /// Leadership is handed over.
    Transfer,
    /// A member is replaced by another.
    Replace,
    /// A member restarts with an empty disk under its old node id, and is then replaced.
    WipeOld,
    /// A member falls behind so far that it needs a snapshot.
    Lag,
}

/// Every kind of fault.
pub const KINDS: [Kind; 26] = [
    Kind::Storm,
    Kind::Partition,
    Kind::OneWay,
    Kind::SlowLink,
    Kind::Kill,
    Kind::PowerLoss,
    Kind::PowerLossAtStep,
    Kind::AllDown,
    Kind::Pause,
    Kind::DamageLog,
    Kind::CutLogEnd,
    Kind::DamageVote,
    Kind::DamageSnapshot,
    Kind::DamageLedger,
    Kind::DamageArchive,
    Kind::DamageIndex,
    Kind::FullDisk,
    Kind::Errors,
    Kind::FailedSync,
    Kind::StalledSync,
    Kind::Clocks,
    Kind::Depose,
    Kind::Transfer,
    Kind::Replace,
    Kind::WipeOld,
    Kind::Lag,
];

impl Kind {
    /// Whether this fault corrupts stored data.
    pub fn is_damage(self) -> bool {
        matches!(
            self,
            Self::DamageLog
                | Self::DamageVote
                | Self::DamageSnapshot
                | Self::DamageLedger
                | Self::DamageArchive
        )
    }
}
