//! The range of values that every client can read back. The API clamps what it renders to this range. The leader also clamps what it
//! proposes, because a member on release 0.3 renders a value as it is stored. `apply` accepts any value, as it always has.

use crate::{Action, Command, MAX_TOTAL, Occurred, UtcMillis};

impl UtcMillis {
    /// `0001-01-01T00:00:00.000Z`. RFC 3339 has a year 0, but Python, .NET and most SQL databases do not.
    pub const EARLIEST: Self = Self(-62_135_596_800_000);
    /// `9999-12-31T23:59:59.999Z`, the last time that RFC 3339 can express in UTC.
    pub const LATEST: Self = Self(253_402_300_799_999);

    /// The nearest time from [`Self::EARLIEST`] to [`Self::LATEST`].
    #[must_use]
    pub fn readable(self) -> Self {
        self.clamp(Self::EARLIEST, Self::LATEST)
    }
}

impl Command {
    /// This command with its values clamped to what clients can read back, or `None` if that changes nothing. The copy has another
    /// fingerprint, and as a new transfer another content hash.
    ///
    /// The times of store events and tallies, and `accept_until`, identify a retry and stay as they are. No client sees an extreme
    /// one: `apply` refuses an old event or tally and dates a future one at its commit, and `accept_until` is not stored.
    #[must_use]
    pub fn clamped(&self) -> Option<Self> {
        let is_extreme = |time: UtcMillis| time != time.readable();
        let has_extreme = match self.plain() {
            Self::Ship { expected_at, .. } | Self::Reschedule { expected_at, .. } => {
                expected_at.is_some_and(is_extreme)
            }
            Self::Fact(fact) => matches!(fact.occurred, Occurred::At(time) if is_extreme(time)),
            Self::Heartbeat(heartbeat) => {
                is_extreme(heartbeat.complete_through)
                    || heartbeat.backlog.max(heartbeat.silent_after_ms) > MAX_TOTAL
            }
            Self::Action(action) => match &**action {
                Action::AmendDelivery { expected_at, .. } => expected_at.flatten().is_some_and(is_extreme),
                Action::SetLaunch { starts_at, .. } => starts_at.is_some_and(is_extreme),
                Action::PutStore { change, .. } => {
                    [change.paused_from, change.paused_until].into_iter().flatten().flatten().any(is_extreme)
                }
                _ => false,
            },
            _ => false,
        };
        (has_extreme || self.options().occurred_at.is_some_and(is_extreme)).then(|| self.clone().clamp())
    }

    fn clamp(mut self) -> Self {
        if let Self::Qualified(qualified) = &mut self {
            qualified.options.occurred_at = qualified.options.occurred_at.map(UtcMillis::readable);
        }
        match self.plain_mut() {
            Self::Ship { expected_at, .. } | Self::Reschedule { expected_at, .. } => {
                *expected_at = expected_at.map(UtcMillis::readable);
            }
            Self::Fact(fact) => {
                if let Occurred::At(time) = &mut fact.occurred {
                    *time = time.readable();
                }
            }
            Self::Heartbeat(heartbeat) => {
                heartbeat.complete_through = heartbeat.complete_through.readable();
                heartbeat.backlog = heartbeat.backlog.min(MAX_TOTAL);
                heartbeat.silent_after_ms = heartbeat.silent_after_ms.min(MAX_TOTAL);
            }
            Self::Action(action) => match &mut **action {
                Action::AmendDelivery { expected_at: Some(Some(time)), .. }
                | Action::SetLaunch { starts_at: Some(time), .. } => *time = time.readable(),
                Action::PutStore { change, .. } => {
                    let pause = [&mut change.paused_from, &mut change.paused_until];
                    pause.into_iter().flatten().flatten().for_each(|time| *time = time.readable());
                }
                _ => {}
            },
            _ => {}
        }
        self
    }
}
