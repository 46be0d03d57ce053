//! What a member knows about the other members' links and clocks, for the node's health checks.

use std::time::Duration;

use super::Member;

/// How this member's wall clock compares with the voters'.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockVerdict {
    /// It agrees with a majority.
    Confirmed,
    /// Too few clocks are known for a majority, and none of them disagrees.
    Unconfirmed,
    /// A majority agrees on another time, which this member uses instead.
    Outvoted {
        /// How far this member's clock is ahead of that time.
        ahead_ms: i64,
    },
    /// The clocks differ, and no majority agrees. This member uses the one that continues the log's time best.
    Disputed {
        /// How far this member's clock is ahead of that one.
        ahead_ms: i64,
    },
}

impl ClockVerdict {
    /// How far this member's clock is ahead of the time that it uses.
    #[must_use]
    pub const fn ahead_ms(self) -> i64 {
        match self {
            Self::Confirmed | Self::Unconfirmed => 0,
            Self::Outvoted { ahead_ms } | Self::Disputed { ahead_ms } => ahead_ms,
        }
    }
}

/// Another member, as this one sees it.
#[derive(Debug, Clone)]
pub struct PeerHealth {
    /// Its id and addresses.
    pub member: Member,
    /// Whether it counts towards a quorum.
    pub is_voter: bool,
    /// For how long requests to it have failed, and the last error.
    pub outage: Option<(Duration, String)>,
    /// The shortest of its recent round trips, once there are enough of them.
    pub round_trip: Option<Duration>,
    /// How far its wall clock is ahead of this member's.
    pub clock_ahead_ms: Option<i64>,
    /// The highest model version that it supported when it last responded.
    pub model_version: Option<u32>,
}
