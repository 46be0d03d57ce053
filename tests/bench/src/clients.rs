//! Closed-loop SDK clients that reserve one unit at a time, to measure what applications observe during a failover or restart.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use holdfast_sdk::api::Reserve;
use holdfast_sdk::model::{ItemId, Quantity, StoreId};
use holdfast_sdk::{Client, Error};
use tokio::task::JoinSet;

use crate::failure::{Result, fail};
use crate::holdfast::{Holdfast, STORE};
use crate::rounds::Sample;

/// How long the cluster may take to resume acknowledging writes.
const TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The stop flag and counters that all clients share.
#[derive(Default)]
struct Load {
    ended: AtomicBool,
    acknowledged: AtomicU64,
    unknown: AtomicU64,
    failed: AtomicU64,
}

/// Clients that keep reserving until [`Self::end`] is called.
pub struct Clients {
    count: u64,
    load: Arc<Load>,
    tasks: JoinSet<Vec<Instant>>,
}

/// The outcomes of the clients' reservations.
pub struct ClientOutcomes {
    /// When each reservation was acknowledged, in order.
    times: Vec<Instant>,
    /// Reservations whose outcome is unknown.
    pub unknown: u64,
    /// Reservations that definitely failed.
    pub failed: u64,
}

impl Clients {
    /// Starts `count` clients that reserve from `rows` rows.
    pub fn start(holdfast: &Holdfast, count: u64, rows: u64) -> Result<Self> {
        let (client, load) = (holdfast.client()?, Arc::new(Load::default()));
        let mut tasks = JoinSet::new();
        for _ in 0..count {
            tasks.spawn(reserve_on(client.clone(), load.clone(), rows));
        }
        Ok(Self { count, load, tasks })
    }

    /// Waits until the cluster acknowledges writes again. Each client may have one old response in flight, so this waits for more
    /// acknowledgements than there are clients.
    ///
    /// # Errors
    /// Fails if the cluster does not resume within [`TIMEOUT`].
    pub async fn await_progress(&self) -> Result<()> {
        let acknowledged = || self.load.acknowledged.load(Ordering::Relaxed);
        let (before, deadline) = (acknowledged(), Instant::now() + TIMEOUT);
        while acknowledged() <= before + self.count {
            if Instant::now() > deadline {
                return fail("the cluster has stopped acknowledging reservations");
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Stops the clients, and adds their reservations to the cluster's expected totals.
    pub async fn end(mut self, holdfast: &mut Holdfast) -> ClientOutcomes {
        self.load.ended.store(true, Ordering::Relaxed);
        let mut times = Vec::new();
        while let Some(of_one) = self.tasks.join_next().await {
            times.extend(of_one.unwrap_or_default());
        }
        times.sort();
        let unknown = self.load.unknown.load(Ordering::Relaxed);
        holdfast.acknowledged += self.load.acknowledged.load(Ordering::Relaxed);
        holdfast.unanswered += unknown;
        ClientOutcomes { times, unknown, failed: self.load.failed.load(Ordering::Relaxed) }
    }
}

impl ClientOutcomes {
    /// The longest gap between acknowledgements that ends after `since`, in milliseconds, with the outcome counts attached.
    pub fn longest_gap(&self, since: Instant) -> Sample {
        let mut sample = Sample::of(longest_gap(&self.times, since).as_secs_f64() * 1000.0);
        sample.note("acknowledged", self.times.len() as f64);
        sample.note("outcomeUnknown", self.unknown as f64);
        sample.note("failed", self.failed as f64);
        sample
    }
}

/// Reserves until the load ends; returns when each reservation was acknowledged.
async fn reserve_on(client: Client, load: Arc<Load>, rows: u64) -> Vec<Instant> {
    let store: StoreId = STORE.parse().expect("the text is valid");
    let mut times = Vec::new();
    while !load.ended.load(Ordering::Relaxed) {
        let item: ItemId = format!("ITEM-{}", fastrand::u64(0..rows)).parse().expect("the id is valid");
        match client.reserve(&store, &item, one_unit()).await {
            Ok(_) => {
                times.push(Instant::now());
                load.acknowledged.fetch_add(1, Ordering::Relaxed);
            }
            Err(Error::OutcomeUnknown(_)) => _ = load.unknown.fetch_add(1, Ordering::Relaxed),
            Err(_) => _ = load.failed.fetch_add(1, Ordering::Relaxed),
        }
    }
    times
}

/// The body of the benchmarks' reservation.
pub fn one_unit() -> Reserve {
    let qty = Quantity::new(1).expect("1 is a quantity");
    let mut body = Reserve::new(qty);
    body.ttl_seconds = Some(3600);
    body
}

fn longest_gap(times: &[Instant], since: Instant) -> Duration {
    let gaps = times.windows(2).filter(|pair| pair[1] > since).map(|pair| pair[1] - pair[0]);
    gaps.max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn longest_gap_ignores_gaps_that_end_before_the_start_time() {
        let start = Instant::now();
        let at = |millis| start + Duration::from_millis(millis);
        let times = [at(0), at(900), at(950), at(1400), at(1410)];
        assert_eq!(longest_gap(&times, at(960)), Duration::from_millis(450));
        assert_eq!(longest_gap(&times[..2], at(960)), Duration::ZERO);
    }
}
