//! Partitions the leader, forces the earliest possible election, and checks that the old leader serves no stale read.

use std::time::Duration;

use super::Nemesis;
use crate::clients::client::{read_at, tick};
use crate::cluster::TIMING;
use crate::coverage::Fault;
use crate::scheduler::process::sim_nanos;
use crate::world::World;

/// The interval between reads from the partitioned leader.
const STEP: Duration = Duration::from_millis(5);

impl Nemesis {
    /// Restarts the followers, so that they lose their in-memory record of the leader's lease, and cuts them off from the leader.
    pub(super) async fn depose(&self) {
        let Some(last) = self.cluster.leader() else { return };
        for place in (0..self.cluster.len()).filter(|place| *place != last) {
            self.cluster.kill(place);
            self.cluster.start(place);
            let (one, other) = (self.cluster.id(last), self.cluster.id(place));
            self.net.cut(one, other);
            self.net.cut(other, one);
        }
        self.restore_links_later();

        let until = sim_nanos() + 2 * u64::try_from(TIMING.lease().as_nanos()).unwrap_or(u64::MAX);
        let mut has_written = false;
        while sim_nanos() < until {
            let next = (0..self.cluster.len()).find(|place| *place != last && self.cluster.leads(*place));
            if let Some(next) = next.filter(|_| !has_written) {
                has_written = tick(&self.cluster, &self.oracle, next, &format!("next-{until}")).await;
            }
            if has_written && self.cluster.leads(last) {
                self.world.fault(Fault::DeposedLeaderRead);
                read_at(&self.world, &self.cluster, &self.oracle, last, true, STEP).await;
            }
            World::sleep(STEP).await;
        }
    }
}
