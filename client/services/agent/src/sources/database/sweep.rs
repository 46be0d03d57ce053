//! Schedules the *sweeps*, which read the query again from its newest row backwards, one page at a time.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

/// After a page, a sweep rests this many times as long as the page took. The four sweeps then use at most 1.2 % of a core.
const REST_FACTOR: u32 = 333;
/// The depth of the first sweep, which finds rows that commit out of order.
pub const NEWEST_ROWS: usize = 250;
/// The depth of the second sweep, which write-back can also request.
const RECENT_ROWS: usize = 5000;
const NEWEST_INTERVAL: Duration = Duration::from_secs(1);
/// The depth of each further sweep, and its interval as a multiple of `reconcile_seconds`.
const DEPTHS: [(usize, u32); 3] = [(RECENT_ROWS, 1), (50_000, 3), (usize::MAX, 10)];

/// The keys that have been read during a pass.
#[derive(Default)]
pub struct KeySet(HashSet<u64>);

impl KeySet {
    pub fn insert(&mut self, key: &str) {
        self.0.insert(xxh3_64(key.as_bytes()));
    }

    pub fn contains(&self, key: &str) -> bool {
        self.0.contains(&xxh3_64(key.as_bytes()))
    }
}

pub struct Pass {
    started: Instant,
    pub after: Option<Value>,
    pub rows_left: usize,
    pub seen: KeySet,
}

impl Pass {
    fn new(started: Instant, rows_left: usize) -> Self {
        Self { started, after: None, rows_left, seen: KeySet::default() }
    }

    pub fn of_recent_rows() -> Self {
        Self::new(Instant::now(), RECENT_ROWS)
    }

    pub fn has_started_after(&self, moment: Instant) -> bool {
        self.started > moment
    }
}

pub struct Sweep {
    depth_rows: usize,
    interval: Duration,
    due: Instant,
    pass: Option<Pass>,
    last_cost: Duration,
}

impl Sweep {
    pub fn all(interval: Duration, now: Instant) -> Vec<Self> {
        let sweep = |depth_rows, interval, due| Self {
            depth_rows,
            interval,
            due,
            pass: None,
            last_cost: Duration::ZERO,
        };
        let deeper = DEPTHS.map(|(rows, times)| sweep(rows, interval * times, now + interval * (times / 3)));
        [sweep(NEWEST_ROWS, NEWEST_INTERVAL, now)].into_iter().chain(deeper).collect()
    }

    /// The first sweep runs too often for a limit per pass to tell a purge from voids.
    pub const fn finds_vanished_rows(&self) -> bool {
        self.depth_rows > NEWEST_ROWS
    }

    /// Takes the pass in progress, or a new one, if its next page is due.
    pub fn take_due(&mut self, now: Instant) -> Option<Pass> {
        let new = Pass::new(now, self.depth_rows);
        (self.due <= now).then(|| self.pass.take().unwrap_or(new))
    }

    /// Schedules the next page. The rest counts from `idle_since` at the earliest, so that infrequent polls do not slow a pass.
    pub fn rest(&mut self, pass: Pass, cost: Duration, idle_since: Instant, max_rest: Duration) {
        // A single slow page is a stall of the machine or the link, which must not delay late rows by a minute.
        let cost = cost.min(std::mem::replace(&mut self.last_cost, cost));
        self.due = self.due.max(idle_since) + (cost * REST_FACTOR).min(max_rest);
        if pass.after.is_some() {
            self.pass = Some(pass);
        } else {
            self.due = self.due.max(pass.started + self.interval);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_single_stall_does_not_delay_the_next_pass() {
        let (mut now, minute) = (Instant::now(), Duration::from_secs(60));
        let mut sweep = Sweep::all(minute, now).remove(0);
        for cost_ms in [500, 1, 500, 1] {
            let pass = sweep.take_due(now).unwrap();
            sweep.rest(pass, Duration::from_millis(cost_ms), now, minute);
            now += NEWEST_INTERVAL;
        }
    }

    #[test]
    fn endless_sweeps_use_their_share_of_a_core_at_any_poll_interval() {
        let (start, minute, cost) = (Instant::now(), Duration::from_secs(60), Duration::from_millis(10));
        for poll in [Duration::from_millis(100), minute] {
            let (mut sweeps, mut busy, mut now) = (Sweep::all(minute, start), Duration::ZERO, start);
            while now < start + 100 * minute {
                now += poll;
                for sweep in &mut sweeps {
                    while let Some(pass) = sweep.take_due(now) {
                        busy += cost;
                        sweep.rest(Pass { after: Some(1.into()), ..pass }, cost, now - poll, minute);
                    }
                }
            }
            assert!((minute..minute * 5 / 4).contains(&busy), "{busy:?} of 100 minutes");
        }
    }
}
