//! Members that are far away.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use super::create;
use super::wired::{PATIENCE, Three, live};

/// From a request to its answer.
const ROUND_TRIP: Duration = Duration::from_millis(100);

#[test]
fn what_is_written_meanwhile_does_not_wait_for_what_is_on_its_way() {
    live(async {
        let three = Three::start(&Default::default(), 0, Default::default()).await;
        let leader = &three.members[three.leader().await];
        leader.submit(&mut vec![create(0)], PATIENCE).await.unwrap();
        three.exchange().answers_take = ROUND_TRIP;
        // One after another, on virtual time: each is made while those before it are on their way.
        let writes = (1..4).map(async |number| {
            sleep(ROUND_TRIP / 10 * number).await;
            let began = Instant::now();
            leader.submit(&mut vec![create(number.into())], PATIENCE).await.unwrap();
            began.elapsed()
        });
        let times = join_all(writes).await;
        assert!(times.iter().all(|time| *time < ROUND_TRIP * 3 / 2), "each takes one round trip: {times:?}");
    });
}
