//! Tests linearizable reads on a leader that has been deposed and does not know it yet.

use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until};

use super::create;
use super::wired::{Cluster, LONG_TIMEOUT, NetworkState, member, run_in_virtual_time, wait_until};

/// How long the leader is paused: long enough for the other members to elect a new one.
const PAUSE: Duration = Duration::from_secs(3);

/// A leader that resumes after a process pause receives acknowledgements from before the pause. They must not confirm its
/// leadership.
#[test]
fn a_paused_leader_serves_no_stale_read_after_it_resumes() {
    for disables_read_lease in [true, false] {
        run_in_virtual_time(pause_the_leader(NetworkState {
            disables_read_lease,
            ..NetworkState::default()
        }));
    }
}

async fn pause_the_leader(network: NetworkState) {
    let cluster = Cluster::start(&Default::default(), 0, network).await;
    let old = cluster.leader().await;
    let leader = &cluster.members[old];
    leader.submit(&mut vec![create(0)], LONG_TIMEOUT).await.unwrap();
    // The leader's last entry reaches the followers, and their responses are in flight when the leader is paused.
    cluster.network().entries_response_delay = Duration::from_millis(10);
    let last = leader.clone();
    let last = tokio::spawn(async move { last.submit(&mut vec![create(1)], LONG_TIMEOUT).await });
    sleep(Duration::from_millis(5)).await;
    let resume_at = Instant::now() + PAUSE;
    cluster.network().paused = Some((member(old as u64 + 1).peer, resume_at));
    let new = || (0..3).find(|&index| index != old && cluster.members[index].leads());
    wait_until("another member is the leader", || new().is_some()).await;
    let acknowledged =
        cluster.members[new().unwrap()].submit(&mut vec![create(2)], LONG_TIMEOUT).await.unwrap();
    assert!(
        leader.leads() && Instant::now() < resume_at,
        "the paused member should still consider itself the leader"
    );
    sleep_until(resume_at).await;
    leader.read_barrier(LONG_TIMEOUT).await.unwrap();
    assert!(
        leader.applied_seq() >= acknowledged.applied_seq,
        "the read missed a write that the new leader acknowledged"
    );
    last.await.unwrap().unwrap();
}
