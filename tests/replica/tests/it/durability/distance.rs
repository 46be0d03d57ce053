//! Tests replication over a high-latency network.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use super::create;
use super::wired::{Cluster, LONG_TIMEOUT, run_in_virtual_time};

/// The round-trip time of an `AppendEntries` request.
const ROUND_TRIP: Duration = Duration::from_millis(100);

#[test]
fn pipelined_writes_do_not_wait_for_entries_in_flight() {
    run_in_virtual_time(async {
        let cluster = Cluster::start(&Default::default(), 0, Default::default()).await;
        let leader = &cluster.members[cluster.leader().await];
        leader.submit(&mut vec![create(0)], LONG_TIMEOUT).await.unwrap();
        cluster.network().entries_response_delay = ROUND_TRIP;
        // The writes are staggered in virtual time, so that each is submitted while the earlier ones are still in flight.
        let writes = (1..4).map(async |number| {
            sleep(ROUND_TRIP / 10 * number).await;
            let began = Instant::now();
            leader.submit(&mut vec![create(number.into())], LONG_TIMEOUT).await.unwrap();
            began.elapsed()
        });
        let times = join_all(writes).await;
        assert!(
            times.iter().all(|time| *time < ROUND_TRIP * 3 / 2),
            "each write should take one round trip: {times:?}"
        );
    });
}
