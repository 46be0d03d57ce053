//! A member's view of cluster time: the last log timestamp (stamp) that it applied, plus the monotonic time since then. The
//! proposer stamps entries from this clock, and the state machine feeds applied stamps back into it.
//!
//! Members apply a stamp at different moments, so their clocks differ slightly. Each follows the current leader's stamps, even
//! backwards. A member that kept a reading ahead of the leader's would make time jump when it became leader, and holds would
//! expire early. A member's own stamps do not set its clock back, since they are always applied later than they were issued.

pub mod majority;
pub mod sync;

use std::time::Duration;

use holdfast_model::ClusterTime;
use openraft::Instant;
use parking_lot::Mutex;

use crate::transport::message::ClockReading;

/// The source of cluster time. It never reads the wall clock, so wall clock jumps do not affect it.
pub struct Clock<I> {
    state: Mutex<ClockState<I>>,
}

struct ClockState<I> {
    stamp: ClusterTime,
    at: I,
    /// The latest entry timestamp that this member has applied, whichever member issued it.
    latest_stamp: ClusterTime,
    /// Whether this member has timestamped a log entry as leader since it last applied another leader's timestamp. If so, the clock
    /// must not jump forward, because holds (reservations) would expire early.
    has_stamped: bool,
}

impl<I: Instant> Clock<I> {
    /// Creates a clock that reads `stamp` now. Time during which this process was not running does not count.
    pub fn starting_at(stamp: ClusterTime) -> Self {
        Self {
            state: Mutex::new(ClockState { stamp, at: I::now(), latest_stamp: stamp, has_stamped: false }),
        }
    }

    /// The current cluster time.
    pub fn now(&self) -> ClusterTime {
        let state = self.state.lock();
        reading(&state)
    }

    /// Returns the timestamp for a new log entry.
    pub fn stamp(&self) -> ClusterTime {
        let mut state = self.state.lock();
        state.has_stamped = true;
        reading(&state)
    }

    /// Whether this member's first timestamp as leader would equal its predecessor's last. It must then wait, because
    /// [`Self::catch_up`] would take a peer that has missed the newer entry for one that has applied it.
    pub fn would_repeat_stamp(&self) -> bool {
        let state = self.state.lock();
        !state.has_stamped && reading(&state) == state.latest_stamp
    }

    /// Returns the current time and the latest applied timestamp, which a peer passes to [`Self::catch_up`].
    pub fn reading(&self) -> ClockReading {
        let state = self.state.lock();
        ClockReading { latest_stamp: state.latest_stamp, now: reading(&state) }
    }

    /// Moves this clock forward to a peer's reading, and returns whether the two clocks were comparable.
    ///
    /// Two clocks are comparable if both members have applied the same latest timestamp. The peer's reading then measures time that
    /// really passed since that timestamp.
    pub fn catch_up(&self, peer: ClockReading) -> bool {
        let mut state = self.state.lock();
        let is_comparable = peer.latest_stamp == state.latest_stamp;
        if is_comparable && !state.has_stamped && peer.now > reading(&state) {
            (state.stamp, state.at) = (peer.now, I::now());
        }
        is_comparable
    }

    /// Updates the clock from the timestamp of an applied log entry. `is_own` means that this member issued the timestamp as
    /// leader. A timestamp older than one applied before has no effect.
    pub fn observe(&self, stamp: ClusterTime, is_own: bool) {
        let mut state = self.state.lock();
        if (!is_own && stamp >= state.latest_stamp) || stamp > reading(&state) {
            *state = ClockState { stamp, at: I::now(), has_stamped: is_own, ..*state };
        }
        state.latest_stamp = state.latest_stamp.max(stamp);
    }

    /// The cluster time at which `duration` will have passed.
    pub fn after(&self, duration: Duration) -> ClusterTime {
        self.now().plus(u64::try_from(duration.as_millis()).unwrap_or(u64::MAX))
    }

    /// The time left until `deadline`, or zero if it has passed.
    pub fn until(&self, deadline: ClusterTime) -> Duration {
        Duration::from_millis(deadline.since(self.now()))
    }
}

fn reading<I: Instant>(state: &ClockState<I>) -> ClusterTime {
    let elapsed = I::now().saturating_duration_since(state.at);
    state.stamp.plus(u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX))
}

#[cfg(test)]
mod tests {
    use openraft::alias::InstantOf;
    use tokio::time::advance;

    use super::*;
    use crate::host::ProductionHost;
    use crate::types::Types;

    type TestClock = Clock<InstantOf<Types<ProductionHost>>>;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    #[tokio::test(start_paused = true)]
    async fn a_follower_adopts_the_leaders_timestamp_even_if_its_own_clock_is_ahead() {
        let early = TestClock::starting_at(ClusterTime(0));
        // The other member is the leader, and its clock is behind because it started later.
        advance(ms(5000)).await;
        let leader = TestClock::starting_at(ClusterTime(0));
        advance(ms(1000)).await;
        let stamp = leader.now();
        assert_eq!(stamp, ClusterTime(1000));
        assert_eq!(early.now(), ClusterTime(6000));
        advance(ms(3)).await;
        early.observe(stamp, false);
        leader.observe(stamp, true);
        advance(ms(700)).await;
        assert_eq!(
            early.now(),
            ClusterTime(1700),
            "the follower lags the leader only by the replication delay"
        );
        assert_eq!(leader.now(), ClusterTime(1703), "the leader's own timestamp does not set its clock back");
    }

    #[tokio::test(start_paused = true)]
    async fn a_later_stamp_sets_the_clock_and_an_earlier_one_does_not() {
        let clock = TestClock::starting_at(ClusterTime(0));
        clock.observe(ClusterTime(500), false);
        assert_eq!(clock.now(), ClusterTime(500));
        advance(ms(10)).await;
        clock.observe(ClusterTime(400), false);
        assert_eq!(clock.now(), ClusterTime(510));
    }

    #[tokio::test(start_paused = true)]
    async fn a_restarted_member_catches_up_with_a_peer_at_the_same_stamp_unless_it_has_stamped() {
        let peer = TestClock::starting_at(ClusterTime(500));
        advance(ms(8000)).await;
        let [restarted, behind, leading] =
            [500, 400, 500].map(|stamp| TestClock::starting_at(ClusterTime(stamp)));
        leading.stamp();
        let comparable = [&restarted, &behind, &leading].map(|clock| clock.catch_up(peer.reading()));
        assert_eq!(comparable, [true, false, true]);
        assert_eq!([&restarted, &behind, &leading].map(|clock| clock.now().0), [8500, 400, 500]);
        restarted.observe(ClusterTime(600), false);
        assert_eq!(restarted.now(), ClusterTime(600), "the clock still follows a leader that is behind");
    }

    #[tokio::test(start_paused = true)]
    async fn a_new_leader_waits_until_its_first_stamp_differs_from_the_last_one() {
        let restarted = TestClock::starting_at(ClusterTime(500));
        assert!(restarted.would_repeat_stamp());
        advance(ms(1)).await;
        assert!(!restarted.would_repeat_stamp());
        restarted.observe(restarted.stamp(), true);
        assert!(!restarted.would_repeat_stamp(), "a leader may repeat its own timestamps");
    }

    /// An older release repeats its predecessor's last stamp if it becomes leader within the same millisecond.
    #[tokio::test(start_paused = true)]
    async fn a_repeated_stamp_from_another_leader_resets_the_clock() {
        let clock = TestClock::starting_at(ClusterTime(0));
        clock.observe(ClusterTime(500), false);
        advance(ms(5000)).await;
        clock.observe(ClusterTime(500), false);
        assert_eq!(clock.now(), ClusterTime(500));
    }
}
