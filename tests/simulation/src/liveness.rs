//! Requires progress from a cluster whose transient faults are healed while its lasting conditions remain, as TigerBeetle's liveness
//! mode does. The leader is killed and stays down, and the others must take over in time, keep their leader and tell the right time.

use std::time::Duration;

use holdfast_model::MAX_CLOCK_STEP_MS;

use crate::clients::client::{self, ClientContext};
use crate::cluster::{TIMING, true_time};
use crate::scheduler::process::sim_nanos;
use crate::world::World;

/// A failover may take this many leases and this many of the slowest fsyncs. The product promises 3 s at 50 ms per fsync.
const FAILOVER_LEASES: u32 = 15;
const FAILOVER_FSYNCS: u32 = 45;

/// The number of consecutive writes that end an outage. One alone could fall between two elections.
const WRITES: u32 = 3;

/// Clocks with at most this error certainly agree with each other.
const RIGHT_CLOCK_MS: i64 = 300;

pub async fn check_failover(context: &ClientContext) {
    let ClientContext { cluster, world, oracle, .. } = context;
    let Some(leader) = cluster.leader() else { return };
    world.trace(&[leader as u64], || format!("liveness: machine {leader} is killed"));
    cluster.kill(leader);
    let slowest = cluster.slowest_fsync();
    let bound = TIMING.lease() * FAILOVER_LEASES + slowest * FAILOVER_FSYNCS;
    let killed_nanos = sim_nanos();
    let mut written = 0;
    while written < WRITES && world.finding().is_none() {
        World::sleep(Duration::from_millis(50)).await;
        let actor = format!("failover-{}", sim_nanos());
        let is_written = client::tick(cluster, oracle, cluster.leader().unwrap_or(leader), &actor).await;
        written = if is_written { written + 1 } else { 0 };
        if Duration::from_nanos(sim_nanos() - killed_nanos) > bound {
            world.report(
                "liveness",
                format!("writes have not resumed {bound:?} after a leader kill, with fsyncs of {slowest:?}"),
            );
        }
    }
    check_time(context);
}

/// If a majority of the clocks is right, the state and every running member must have the right time.
fn check_time(ClientContext { cluster, world, oracle, .. }: &ClientContext) {
    let right = (0..cluster.len()).filter(|&place| cluster.clock_error_ms(place).abs() <= RIGHT_CLOCK_MS);
    if 2 * right.count() <= cluster.len() {
        return;
    }
    let logged = oracle.look(|inventory, _| inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or(0)));
    let running = (0..cluster.len()).filter_map(|place| cluster.replica(place));
    for time in running.map(|(process, replica)| process.within(|| replica.utc_now())).chain([logged]) {
        let error_ms = time.0 - true_time().0;
        if error_ms.abs() > MAX_CLOCK_STEP_MS {
            world.report("utc", format!("the time is off by {error_ms} ms, although most clocks are right"));
        }
    }
}
