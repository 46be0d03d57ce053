//! The disk latency, link latency and clock error that each node has for a whole round.

use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::site::MEMBERS;

/// The fsync of a slow disk. Four in a row take longer than the shortest default election timeout.
const SLOW_FSYNC_MS: RangeInclusive<u64> = 40..=80;

/// The one-way latency within a site, and to a node that may be in another region.
const NEAR_MS: RangeInclusive<u64> = 0..=3;
const FAR_MS: RangeInclusive<u64> = 0..=40;

/// The largest error of a clock that belongs to the majority.
pub const MAX_SKEW_MS: i64 = 300;

/// A wrong clock is off by between one and two times one of these: seconds, minutes, hours or a year.
const CLOCK_ERRORS_MS: [i64; 4] = [10_000, 300_000, 7_200_000, 31_536_000_000];

/// The conditions of one node. The default is a perfect machine.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeConditions {
    /// How long each fsync takes.
    pub fsync_ms: u64,
    /// The one-way latency to its peers. A link has that of its slower end.
    pub link_ms: u64,
    /// How far its wall clock is ahead, or behind if negative.
    pub clock_ahead_ms: i64,
}

/// The conditions of all nodes.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conditions(pub [NodeConditions; MEMBERS]);

impl Conditions {
    /// Draws conditions in which every quorum has a slow disk, and exactly one clock is wrong.
    #[must_use]
    pub fn draw(seed: u64) -> Self {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut nodes: [NodeConditions; MEMBERS] = std::array::from_fn(|_| NodeConditions {
            fsync_ms: random.u64(SLOW_FSYNC_MS),
            link_ms: random.u64(NEAR_MS),
            clock_ahead_ms: random.i64(-MAX_SKEW_MS..=MAX_SKEW_MS),
        });
        if random.bool() {
            nodes[random.usize(..MEMBERS)].fsync_ms = random.u64(..*SLOW_FSYNC_MS.start());
        }
        nodes[random.usize(..MEMBERS)].link_ms = random.u64(FAR_MS);
        let least_ms = CLOCK_ERRORS_MS[random.usize(..CLOCK_ERRORS_MS.len())];
        let sign = if random.bool() { 1 } else { -1 };
        nodes[random.usize(..MEMBERS)].clock_ahead_ms = sign * random.i64(least_ms..2 * least_ms);
        Self(nodes)
    }

    /// Equally slow disks, and nothing else.
    #[must_use]
    pub fn with_fsync_ms(fsync_ms: u64) -> Self {
        Self([NodeConditions { fsync_ms, ..NodeConditions::default() }; MEMBERS])
    }

    /// The one-way latency between two nodes.
    #[must_use]
    pub fn link_ms(&self, from: usize, to: usize) -> u64 {
        self.0[from].link_ms.max(self.0[to].link_ms)
    }

    /// The fsync latency of the slowest disk.
    #[must_use]
    pub fn slowest_fsync(&self) -> Duration {
        Duration::from_millis(self.0.iter().map(|node| node.fsync_ms).max().unwrap_or_default())
    }

    /// The node whose clock disagrees with the majority.
    #[must_use]
    pub fn wrong_clock(&self) -> Option<usize> {
        self.0.iter().position(|node| node.clock_ahead_ms.abs() > MAX_SKEW_MS)
    }
}

impl fmt::Display for Conditions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "fsync {:?} ms, link {:?} ms, clock {:+?} ms",
            self.0.map(|node| node.fsync_ms),
            self.0.map(|node| node.link_ms),
            self.0.map(|node| node.clock_ahead_ms)
        )
    }
}
