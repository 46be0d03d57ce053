//! The agent's clock: the cluster's last known time, plus the time since the machine booted. Setting the machine's wall clock does not
//! move it.

use std::sync::LazyLock;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use rustix::time::{ClockId, clock_gettime};
use serde::{Deserialize, Serialize};

/// The clock waits out a correction of up to this much instead of going back, which could reorder a sale and a count.
const MAX_HELD_BACK_MS: i64 = 5000;
/// A response that took longer than this only bounds the time, because it is unknown when within it the cluster read its clock.
const MAX_ROUND_TRIP: Duration = Duration::from_millis(500);

/// Identifies this boot of the machine. It is empty where the system does not tell.
static BOOT: LazyLock<String> =
    LazyLock::new(|| std::fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default());

/// Simultaneous readings of the three clocks, from which a later process continues.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Anchor {
    time_ms: i64,
    boot: String,
    uptime_ms: i64,
    wall_ms: i64,
}

impl Anchor {
    fn at(time_ms: i64) -> Self {
        Self { time_ms, boot: BOOT.clone(), uptime_ms: uptime_ms(), wall_ms: wall_ms() }
    }

    /// The time at `later`. Across a reboot only the wall clock can tell what has passed, and it may have been reset.
    fn time_at(&self, later: &Self) -> i64 {
        let is_same_boot = !self.boot.is_empty() && self.boot == later.boot;
        let passed =
            if is_same_boot { later.uptime_ms - self.uptime_ms } else { later.wall_ms - self.wall_ms };
        self.time_ms + passed.max(0)
    }
}

pub struct Clock(Mutex<State>);

struct State {
    /// The time at which the machine booted.
    boot_ms: i64,
    last_ms: i64,
    /// Whether the time comes from the cluster, in this process or an earlier one.
    is_synchronised: bool,
}

impl Clock {
    /// Continues from `anchor`, or from the wall clock if the cluster has never been reached. It starts no earlier than `floor_ms`.
    pub fn resume(anchor: Option<&Anchor>, floor_ms: i64) -> Self {
        let now = Anchor::at(0);
        let time_ms = anchor.map_or(now.wall_ms, |anchor| anchor.time_at(&now)).max(floor_ms);
        let (boot_ms, is_synchronised) = (time_ms - now.uptime_ms, anchor.is_some());
        Self(Mutex::new(State { boot_ms, last_ms: floor_ms, is_synchronised }))
    }

    /// The time in milliseconds since the Unix epoch.
    pub fn now_ms(&self) -> i64 {
        self.0.lock().now_ms()
    }

    /// Like [`Self::now_ms`], and later than every earlier stamp, so that successive events keep their order.
    pub fn stamp_ms(&self) -> i64 {
        let mut state = self.0.lock();
        state.last_ms = state.now_ms().max(state.last_ms + 1);
        state.last_ms
    }

    pub fn is_synchronised(&self) -> bool {
        self.0.lock().is_synchronised
    }

    /// Adopts the time in a response that has just arrived. The clock then runs slightly behind the cluster's. If it ran ahead, the
    /// cluster would date a fresh event by its arrival, and could place it after a later count.
    pub fn synchronise(&self, cluster_ms: i64, round_trip: Duration) {
        let mut state = self.0.lock();
        let latest_ms = cluster_ms + if round_trip > MAX_ROUND_TRIP { millis(round_trip) } else { 0 };
        let own_ms = state.boot_ms + uptime_ms();
        let time_ms = if (cluster_ms..=latest_ms).contains(&own_ms) { own_ms } else { cluster_ms };
        if state.last_ms - time_ms > MAX_HELD_BACK_MS {
            state.last_ms = time_ms;
        }
        (state.boot_ms, state.is_synchronised) = (time_ms - uptime_ms(), true);
    }

    /// The anchor to store for the next process, unless the time is only the wall clock's.
    pub fn anchor(&self) -> Option<Anchor> {
        self.is_synchronised().then(|| Anchor::at(self.now_ms()))
    }

    /// How far the machine's wall clock is ahead, in milliseconds.
    pub fn wall_clock_error_ms(&self) -> i64 {
        wall_ms() - self.now_ms()
    }
}

impl State {
    fn now_ms(&self) -> i64 {
        (self.boot_ms + uptime_ms()).max(self.last_ms)
    }
}

fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}

fn wall_ms() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, millis)
}

/// Unlike `Instant`, this clock keeps running while the machine sleeps, and is the same in every process.
fn uptime_ms() -> i64 {
    #[cfg(target_os = "linux")]
    let time = clock_gettime(ClockId::Boottime);
    #[cfg(not(target_os = "linux"))]
    let time = clock_gettime(ClockId::Monotonic);
    Duration::try_from(time).map_or(0, millis)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: i64 = 3_600_000;

    fn anchor(boot: &str, uptime_ms: i64, wall_ms: i64) -> Anchor {
        Anchor { time_ms: 100 * HOUR_MS, boot: boot.to_owned(), uptime_ms, wall_ms }
    }

    #[test]
    fn a_restart_ignores_the_wall_clock_and_a_reboot_uses_only_its_progress() {
        let before = anchor("first", HOUR_MS, 50 * HOUR_MS);
        assert_eq!(before.time_at(&anchor("first", 3 * HOUR_MS, 0)), 102 * HOUR_MS);
        assert_eq!(before.time_at(&anchor("second", 0, 58 * HOUR_MS)), 108 * HOUR_MS);
        // The wall clock was reset while the machine was off.
        assert_eq!(before.time_at(&anchor("second", 0, 0)), 100 * HOUR_MS);
    }

    #[test]
    fn a_small_correction_does_not_reorder_stamps_and_a_large_one_is_adopted() {
        let clock = Clock::resume(None, 0);
        let first = clock.stamp_ms();
        clock.synchronise(first - 1000, Duration::ZERO);
        assert!(clock.stamp_ms() > first);
        // A response that was held up for a minute does not contradict the clock.
        clock.synchronise(first - 50_000, Duration::from_secs(60));
        assert!(clock.stamp_ms() > first);
        clock.synchronise(first - HOUR_MS, Duration::ZERO);
        assert!(clock.stamp_ms() < first - HOUR_MS / 2);
    }
}
