//! The leader is killed again and again, and it is measured how long no write is answered.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::faults::{Fault, PATIENCE};
use crate::history::History;
use crate::op::Op;
use crate::probes::{MAX_WAIT, Progress};
use crate::site::{MEMBERS, Site};
use crate::write;

/// A shelf that only the measuring uses.
const SHELF: u64 = 0;

/// Kills the leader `count` times; returns how long after each kill the first write that was begun after it was answered,
/// whichever of the others was asked. The node stays down until the probes have recovered too.
///
/// # Errors
/// When there is no leader in time.
pub async fn kill_leaders(
    site: &mut Site,
    history: &History,
    progress: &Progress,
    count: u32,
) -> Result<Vec<Duration>, String> {
    let create = Op::Create { item: 0, opening: 0 };
    write::until_answered(site, history, (SHELF, &create), PATIENCE).await?;
    let mut outages = Vec::new();
    for number in 0..u64::from(count) {
        progress.await_all(MAX_WAIT).await;
        let leader = site.await_leader(PATIENCE).await?;
        // Long enough for clients to have found it.
        sleep(Duration::from_millis(500)).await;
        history.fault(&format!("leader-kill: node {}", leader + 1));
        let from = history.now();
        site.kill(leader).await;
        // Numbers that the load does not come to.
        let receive = Op::Receive { event: (1 << 40) + number, item: 0, qty: 1 };
        outages.push(write::until_answered(site, history, (SHELF, &receive), PATIENCE).await?);
        progress.observe(Fault::LeaderKill.to_string(), from).await;
        site.start_node(leader);
        await_whole(site).await?;
    }
    Ok(outages)
}

/// Waits until all nodes are ready: a kill with another node behind would measure something else.
async fn await_whole(site: &Site) -> Result<(), String> {
    let deadline = Instant::now() + PATIENCE;
    for node in 0..MEMBERS {
        while site.web.get(node, "/readyz", Duration::from_secs(2)).await.is_none() {
            if Instant::now() > deadline {
                return Err(format!("node {} is not ready", node + 1));
            }
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(())
}
