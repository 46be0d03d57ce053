//! Up-to-date reads of a leader that leads no longer, and does not know.

use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until};

use super::create;
use super::wired::{Exchange, PATIENCE, Three, live, member, until};

/// Long enough for the others to elect another leader.
const FROZEN: Duration = Duration::from_secs(3);

/// A leader whose process stood still has answers waiting for it from when it led. They say nothing of now.
#[test]
fn a_leader_that_was_frozen_answers_no_read_from_memory() {
    for grants_no_lease in [true, false] {
        live(freeze_the_leader(Exchange { grants_no_lease, ..Exchange::default() }));
    }
}

async fn freeze_the_leader(exchange: Exchange) {
    let three = Three::start(&Default::default(), 0, exchange).await;
    let old = three.leader().await;
    let leader = &three.members[old];
    leader.submit(&mut vec![create(0)], PATIENCE).await.unwrap();
    // Its last entry reaches the others, and their answers are on their way when it is frozen.
    three.exchange().answers_take = Duration::from_millis(10);
    let last = leader.clone();
    let last = tokio::spawn(async move { last.submit(&mut vec![create(1)], PATIENCE).await });
    sleep(Duration::from_millis(5)).await;
    let thaw = Instant::now() + FROZEN;
    three.exchange().frozen = Some((member(old as u64 + 1).peer, thaw));
    let new = || (0..3).find(|&index| index != old && three.members[index].leads());
    until("another one leads", || new().is_some()).await;
    let told = three.members[new().unwrap()].submit(&mut vec![create(2)], PATIENCE).await.unwrap();
    assert!(leader.leads() && Instant::now() < thaw, "it does not know of the other");
    sleep_until(thaw).await;
    leader.read_barrier(PATIENCE).await.unwrap();
    assert!(leader.applied_seq() >= told.applied_seq, "it answers from before what was acknowledged");
    last.await.unwrap().unwrap();
}
