//! An item's launch: a timed start and a limit per owner, which hold in every store.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{Quantity, Seq, UtcMillis};

/// The most owners that can have units of one launch, or half of the most while overdue holds wait for their expiry. Each takes about
/// 600 bytes on every node until the launch ends.
pub const MAX_LAUNCH_OWNERS: u64 = 250_000;

tagged! {
    /// The terms on which an item is sold while it is under a launch.
    pub struct Launch {
        /// Until this time, no cart or order can take units.
        1 => pub starts_at: Option<UtcMillis>,
        /// The most units that one owner may hold and have bought.
        2 => pub limit_per_owner: Option<Quantity>,
        /// Identifies the launch's counters. It is the catalog revision that began it, so a later launch has another.
        3 => pub(crate) id: u64,
        /// The last ledger record before the launch.
        4 => pub(crate) since: Seq,
        /// The ids of the launches of merged items, whose counters it has taken over.
        5 => pub(crate) merged: Vec<u64>,
    }
}

impl Launch {
    /// The version that a conditional request must state: a hash of the start time and the limit, and not of the counters.
    #[must_use]
    pub fn version(&self) -> u64 {
        crate::codec::version_of(&(self.starts_at, self.limit_per_owner))
    }

    /// The ids under which the launch's units are counted: its own, and those of the launches that it has absorbed.
    pub(crate) fn ids(&self) -> impl Iterator<Item = u64> + Clone {
        [self.id].into_iter().chain(self.merged.iter().copied())
    }

    /// Absorbs the launch of a merged item: takes over its counters, the later start time and the lower limit.
    pub(crate) fn absorb(&mut self, other: &Self) {
        self.starts_at = self.starts_at.max(other.starts_at);
        self.limit_per_owner = self.limit_per_owner.into_iter().chain(other.limit_per_owner).min();
        self.since = self.since.min(other.since);
        self.merged.extend(other.ids());
    }
}

tagged! {
    /// Why a launch refuses a line, with the launch's terms at that moment.
    pub struct LaunchRefusal {
        /// The rule that the request breaks.
        1 => pub cause: LaunchCause,
        /// See [`Launch::starts_at`].
        2 => pub starts_at: Option<UtcMillis>,
        /// See [`Launch::limit_per_owner`].
        3 => pub limit_per_owner: Option<Quantity>,
    }
}

/// The rules of a launch that a request can break.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum LaunchCause {
    /// The start is in the future.
    #[default]
    NotStarted,
    /// The owner would exceed the limit.
    OwnerLimit,
    /// There is a limit, and the cart or the order has no owner.
    OwnerRequired,
    /// [`MAX_LAUNCH_OWNERS`] other owners have units.
    TooManyOwners,
}

impl LaunchCause {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotStarted => "NOT_STARTED",
            Self::OwnerLimit => "OWNER_LIMIT",
            Self::OwnerRequired => "OWNER_REQUIRED",
            Self::TooManyOwners => "TOO_MANY_OWNERS",
        }
    }
}

impl crate::Refusal {
    /// The launch that refuses a line, if that is why the line is short.
    #[must_use]
    pub fn launch(&self) -> Option<&LaunchRefusal> {
        if let Self::Unsourced { lines, .. } = self { lines.first()?.launch.as_deref() } else { None }
    }
}
