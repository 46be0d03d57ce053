//! Tests restarts and shutdowns: no linearizable read misses an acknowledged write, and cluster time resumes where it stopped.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::wired::{Cluster, LONG_TIMEOUT, NetworkState, TIMING, member, run_in_virtual_time, wait_until};
use super::{CRASHES, MemoryDisk, create};

const MINUTE: Duration = Duration::from_secs(60);

#[test]
fn no_read_is_served_after_a_restart_until_the_commit_index_is_known() {
    let disks: [MemoryDisk; 3] = Default::default();
    let rows = run_in_virtual_time(async {
        let mut cluster = Cluster::start(&disks, 0, NetworkState::default()).await;
        for _ in 0..5 {
            cluster.write(1).await;
        }
        cluster.rows
    });
    disks.iter().for_each(|disk| {
        disk.crash(CRASHES[3]);
    });
    run_in_virtual_time(async {
        // With replication blocked, the former leader can confirm its quorum, but cannot learn that its last entries are committed.
        let network = NetworkState { drops_entries: true, ..NetworkState::default() };
        let cluster = Cluster::start(&disks, rows, network).await;
        for member in &cluster.members {
            let read = member.read_barrier(Duration::from_secs(5)).await;
            let rows_read = member.applied_seq().0;
            assert!(read.is_err() || rows_read == rows, "a linearizable read saw {rows_read} rows of {rows}");
        }
        cluster.network().drops_entries = false;
        for member in &cluster.members {
            member.read_barrier(Duration::from_secs(5)).await.expect("a leader confirms the read");
            wait_until("the member has applied every write", || member.applied_seq().0 == rows).await;
        }
    });
}

/// A member may have renewed the leader's read lease just before restarting. It must not help elect another leader while the
/// partitioned leader can still serve reads under that lease.
#[test]
fn a_restarted_follower_does_not_break_the_leaders_read_lease() {
    for _ in 0..5 {
        run_in_virtual_time(async {
            let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
            cluster.write(1).await;
            let last = cluster.leader().await;
            let (candidate, restarted) = ((last + 1) % 3, (last + 2) % 3);
            wait_until("every member has applied the write", || {
                cluster.members.iter().all(|member| member.applied_seq().0 == cluster.rows)
            })
            .await;
            cluster.network().partitioned = [member(candidate as u64 + 1).peer].into();
            // By the end of this sleep, the partitioned member has timed out and is requesting votes.
            sleep(TIMING.lease() * 3).await;

            cluster.members[restarted].shutdown(LONG_TIMEOUT).await;
            cluster.network().partitioned = [member(last as u64 + 1).peer].into();
            cluster.restart(restarted).await;
            cluster.write(1).await;
            let read = cluster.members[last].read_barrier(Duration::from_millis(1)).await;
            assert!(read.is_err(), "a linearizable read missed the new leader's write");
        });
    }
}

#[test]
fn leadership_is_transferred_to_the_requested_member() {
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
        for _ in 0..10 {
            cluster.write(1).await;
            let leader = cluster.leader().await;
            let next = (leader + 1) % 3;
            wait_until("the member has applied every write", || {
                cluster.members[next].applied_seq().0 == cluster.rows
            })
            .await;
            cluster.members[leader].transfer_leadership(Some(next as u64 + 1), LONG_TIMEOUT).await.unwrap();
            wait_until("the target member is the leader", || cluster.members[next].leads()).await;
        }
    });
}

#[test]
fn a_leader_with_no_reachable_successor_shuts_down_promptly() {
    run_in_virtual_time(async {
        for pause in [Duration::ZERO, Duration::from_secs(5)] {
            let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
            cluster.write(1).await;
            let last = cluster.leader().await;
            for other in (0..3).filter(|&other| other != last) {
                cluster.members[other].shutdown(LONG_TIMEOUT).await;
                cluster.network().partitioned.insert(member(other as u64 + 1).peer);
            }
            sleep(pause).await;
            assert!(cluster.members[last].leads(), "the member should be the leader until it is shut down");
            let began = Instant::now();
            cluster.members[last].shutdown(MINUTE).await;
            let took = began.elapsed();
            assert!(took < Duration::from_secs(3), "shutdown took {took:?} after a pause of {pause:?}");
        }
    });
}

/// The other members' clocks advanced while this member was down, and nothing was written. Once this member is the leader, the others
/// must adopt its timestamps, even if a write arrives before it has read the last timestamp from its log.
#[test]
fn all_clocks_follow_a_leader_that_was_down_for_a_while() {
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
        sleep(MINUTE).await;
        cluster.write(1).await;
        for member in &cluster.members {
            wait_until("the member has applied the write", || member.applied_seq().0 == cluster.rows).await;
        }
        cluster.network().partitioned = [1, 2, 3].map(|id| member(id).peer).into();
        cluster.members[0].shutdown(Duration::from_secs(1)).await;
        sleep(MINUTE).await;

        cluster.restart(0).await;
        cluster.disks[0].stall(true);
        cluster.network().muted = [member(2).peer].into();
        cluster.network().partitioned = [member(3).peer].into();
        assert_eq!(cluster.leader().await, 0, "the muted member cannot request votes");
        let release = async {
            // A faulty leader that proposed the write before reading its log would do so during this sleep.
            sleep(Duration::from_secs(2)).await;
            cluster.disks[0].stall(false);
        };
        let (leader, row) = (cluster.members[0].clone(), &mut vec![create(2)]);
        let (written, ()) = tokio::join!(leader.submit(row, LONG_TIMEOUT), release);
        let seq = written.unwrap().applied_seq;
        cluster.members[1].wait_for(seq).await;
        let ahead = cluster.members[1].cluster_time().since(leader.cluster_time());
        assert!(ahead < 5_000, "the clock of a follower is {ahead} ms ahead of the leader's");
    });
}
