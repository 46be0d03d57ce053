//! Kills the leader repeatedly, and measures how long writes are unavailable each time. `--kills` and the `degraded` fault use it.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::faults::{Fault, TIME_LIMIT};
use crate::history::History;
use crate::op::Op;
use crate::probes::{MAX_WAIT, Progress};
use crate::site::TestCluster;
use crate::write;

/// The number of the shelf (group of stock rows) that only this measurement uses.
const SHELF: u64 = 0;

/// Kills the leader `count` times, and returns each outage.
///
/// # Errors
/// Fails if no leader is elected in time.
pub async fn kill_leaders(
    cluster: &mut TestCluster,
    history: &History,
    progress: &Progress,
    count: u32,
) -> Result<Vec<Duration>, String> {
    let mut killer = LeaderKiller::new(cluster, history, progress).await?;
    let mut outages = Vec::new();
    for _ in 0..count {
        outages.push(killer.kill(&Fault::LeaderKill.to_string(), TIME_LIMIT).await?);
    }
    Ok(outages)
}

/// The leader kills of one round.
pub struct LeaderKiller<'a> {
    cluster: &'a mut TestCluster,
    history: &'a History,
    progress: &'a Progress,
    kills: u32,
}

impl<'a> LeaderKiller<'a> {
    /// Creates the row that the measurement writes to.
    pub async fn new(
        cluster: &'a mut TestCluster,
        history: &'a History,
        progress: &'a Progress,
    ) -> Result<Self, String> {
        let create = Op::Create { item: 0, opening: 0 };
        write::until_completed(cluster, history, (SHELF, &create), TIME_LIMIT).await?;
        Ok(Self { cluster, history, progress, kills: 0 })
    }

    pub const fn kills(&self) -> u32 {
        self.kills
    }

    /// Kills the leader, as the fault `name`. Returns the time from the signal until a surviving node responded to a new write. The
    /// killed node stays down until the probes have recovered too.
    ///
    /// # Errors
    /// Fails if no write completes within `time_limit`, or the node does not recover.
    pub async fn kill(&mut self, name: &str, time_limit: Duration) -> Result<Duration, String> {
        self.progress.await_all(MAX_WAIT).await;
        // Gives the clients time to find the leader.
        sleep(Duration::from_millis(500)).await;
        let leader = self.cluster.await_leader(TIME_LIMIT).await?;
        self.history.fault(&format!("{name}: node {}", leader + 1));
        let from = self.history.now();
        // The process exits only when its fsyncs have returned, and that time is part of the outage.
        let killed = Instant::now();
        self.cluster.kill(leader).await;
        self.kills += 1;
        // The event numbers are far above those of the main workload.
        let receive = Op::Receive { event: (1 << 40) + u64::from(self.kills), item: 0, qty: 1 };
        if let Err(why) =
            write::until_completed(self.cluster, self.history, (SHELF, &receive), time_limit).await
        {
            let elections = self.cluster.describe_elections().await;
            return Err(format!("after the kill of leader {}, {why}: {elections}", leader + 1));
        }
        let outage = killed.elapsed();
        self.progress.observe(name.to_owned(), from).await;
        self.cluster.start_node(leader);
        // A lagging node would distort the next measurement.
        self.cluster.await_ready().await?;
        Ok(outage)
    }
}
