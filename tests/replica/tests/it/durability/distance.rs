//! Tests replication over a high-latency network.

use std::time::Duration;

use futures_util::future::join_all;
use holdfast_model::{Command, OrderAction, OrderId};
use tokio::time::{Instant, sleep};

use super::archiving::{hold, submit};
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

#[test]
fn a_batch_of_order_commands_takes_turns_unless_it_is_atomic_or_its_deadline_is_near() {
    run_in_virtual_time(async {
        let cluster = Cluster::start(&Default::default(), 0, Default::default()).await;
        let leader = &cluster.members[cluster.leader().await];
        leader.submit(&mut vec![create(0)], LONG_TIMEOUT).await.unwrap();
        cluster.network().entries_response_delay = ROUND_TRIP;
        let commit = |number| Command::Order {
            order: OrderId::from_uuid(hold(number).uuid()),
            action: OrderAction::Commit,
        };
        for (marker, timeout, entries) in [
            (None, LONG_TIMEOUT, 4),
            (Some(Command::Atomic { commands: 200 }), LONG_TIMEOUT, 1),
            (None, ROUND_TRIP * 5 / 2, 2),
        ] {
            let batch = Vec::from_iter(marker.into_iter().chain((1..=200).map(commit)));
            let (commands, began) = (batch.len(), Instant::now());
            assert_eq!(submit(leader, batch, timeout).await.unwrap().replies.len(), commands);
            assert_eq!(began.elapsed().as_millis() / ROUND_TRIP.as_millis(), entries);
        }
    });
}
