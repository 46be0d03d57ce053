//! Implements `--kills`: kills the leader repeatedly, and measures how long writes are unavailable each time.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::faults::{Fault, TIME_LIMIT};
use crate::history::History;
use crate::op::Op;
use crate::probes::{MAX_WAIT, Progress};
use crate::site::{MEMBERS, TestCluster};
use crate::write;

/// The number of the shelf (group of stock rows) that only this measurement uses.
const SHELF: u64 = 0;

/// Kills the leader `count` times. Returns, for each kill, the time until a surviving node responded to a new write. The killed node
/// stays down until the probes have recovered too.
///
/// # Errors
/// Fails if no leader is elected in time.
pub async fn kill_leaders(
    cluster: &mut TestCluster,
    history: &History,
    progress: &Progress,
    count: u32,
) -> Result<Vec<Duration>, String> {
    let create = Op::Create { item: 0, opening: 0 };
    write::until_completed(cluster, history, (SHELF, &create), TIME_LIMIT).await?;
    let mut outages = Vec::new();
    for number in 0..u64::from(count) {
        progress.await_all(MAX_WAIT).await;
        let leader = cluster.await_leader(TIME_LIMIT).await?;
        // Gives the clients time to find the leader.
        sleep(Duration::from_millis(500)).await;
        history.fault(&format!("leader-kill: node {}", leader + 1));
        let from = history.now();
        cluster.kill(leader).await;
        // The event numbers are far above those of the main workload.
        let receive = Op::Receive { event: (1 << 40) + number, item: 0, qty: 1 };
        outages.push(write::until_completed(cluster, history, (SHELF, &receive), TIME_LIMIT).await?);
        progress.observe(Fault::LeaderKill.to_string(), from).await;
        cluster.start_node(leader);
        await_whole(cluster).await?;
    }
    Ok(outages)
}

/// Waits until all nodes are ready, because a lagging node would distort the next measurement.
async fn await_whole(cluster: &TestCluster) -> Result<(), String> {
    let deadline = Instant::now() + TIME_LIMIT;
    for node in 0..MEMBERS {
        while cluster.api.get(node, "/readyz", Duration::from_secs(2)).await.is_none() {
            if Instant::now() > deadline {
                return Err(format!("node {} is not ready", node + 1));
            }
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(())
}
