//! Members start again: none answers a read from before what was acknowledged, and time goes on from where it was.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::wired::{Exchange, PATIENCE, TIMING, Three, live, member, until};
use super::{CRASHES, MemoryDisk, create};

const MINUTE: Duration = Duration::from_secs(60);

#[test]
fn no_read_is_answered_before_it_is_known_what_was_committed() {
    let disks: [MemoryDisk; 3] = Default::default();
    let rows = live(async {
        let mut three = Three::start(&disks, 0, Exchange::default()).await;
        for _ in 0..5 {
            three.write(1).await;
        }
        three.rows
    });
    disks.iter().for_each(|disk| {
        disk.crash(CRASHES[3]);
    });
    live(async {
        // Whoever led before can show that a majority follows it, but not that its last entries are committed.
        let exchange = Exchange { holds_entries_back: true, ..Exchange::default() };
        let three = Three::start(&disks, rows, exchange).await;
        for member in &three.members {
            let read = member.read_barrier(Duration::from_secs(5)).await;
            let seen = member.applied_seq().0;
            assert!(read.is_err() || seen == rows, "an up-to-date read saw {seen} rows of {rows}");
        }
        three.exchange().holds_entries_back = false;
        for member in &three.members {
            member.read_barrier(Duration::from_secs(5)).await.expect("somebody leads");
            until("it has everything", || member.applied_seq().0 == rows).await;
        }
    });
}

/// Whoever starts again has just answered a leader, which may answer reads by that for a while after it was cut off.
#[test]
fn no_read_is_answered_by_the_word_of_a_member_that_has_forgotten_it() {
    for _ in 0..5 {
        live(async {
            let mut three = Three::start(&Default::default(), 0, Exchange::default()).await;
            three.write(1).await;
            let last = three.leader().await;
            let (asking, forgetful) = ((last + 1) % 3, (last + 2) % 3);
            until("all have it", || three.members.iter().all(|member| member.applied_seq().0 == three.rows))
                .await;
            three.exchange().away = [member(asking as u64 + 1).peer].into();
            // It misses the leader by then, and asks for votes.
            sleep(TIMING.lease() * 3).await;

            three.members[forgetful].shutdown(PATIENCE).await;
            three.exchange().away = [member(last as u64 + 1).peer].into();
            three.start_again(forgetful).await;
            three.write(1).await;
            let read = three.members[last].read_barrier(Duration::from_millis(1)).await;
            assert!(read.is_err(), "an up-to-date read lacks what another leader has acknowledged");
        });
    }
}

#[test]
fn leadership_is_handed_to_the_member_that_was_named() {
    live(async {
        let mut three = Three::start(&Default::default(), 0, Exchange::default()).await;
        for _ in 0..10 {
            three.write(1).await;
            let leader = three.leader().await;
            let next = (leader + 1) % 3;
            until("it has everything", || three.members[next].applied_seq().0 == three.rows).await;
            three.members[leader].transfer_leadership(Some(next as u64 + 1), PATIENCE).await.unwrap();
            until("it leads", || three.members[next].leads()).await;
        }
    });
}

#[test]
fn a_leader_whom_nobody_can_follow_stops_without_waiting_for_it() {
    live(async {
        for pause in [Duration::ZERO, Duration::from_secs(5)] {
            let mut three = Three::start(&Default::default(), 0, Exchange::default()).await;
            three.write(1).await;
            let last = three.leader().await;
            for other in (0..3).filter(|&other| other != last) {
                three.members[other].shutdown(PATIENCE).await;
                three.exchange().away.insert(member(other as u64 + 1).peer);
            }
            sleep(pause).await;
            assert!(three.members[last].leads(), "it was not asked to stop yet");
            let asked = Instant::now();
            three.members[last].shutdown(MINUTE).await;
            let took = asked.elapsed();
            assert!(took < Duration::from_secs(3), "it took {took:?} after {pause:?}");
        }
    });
}

/// The clocks of the others went on while it was down, and nothing had happened meanwhile. They go by its stamps now, also when
/// it is asked for something before it has read what the last of them was.
#[test]
fn all_clocks_follow_a_leader_that_was_down_for_a_while() {
    live(async {
        let mut three = Three::start(&Default::default(), 0, Exchange::default()).await;
        sleep(MINUTE).await;
        three.write(1).await;
        for member in &three.members {
            until("it has the row", || member.applied_seq().0 == three.rows).await;
        }
        three.exchange().away = [1, 2, 3].map(|id| member(id).peer).into();
        three.members[0].shutdown(Duration::from_secs(1)).await;
        sleep(MINUTE).await;

        three.start_again(0).await;
        three.disks[0].stall(true);
        three.exchange().mute = [member(2).peer].into();
        three.exchange().away = [member(3).peer].into();
        assert_eq!(three.leader().await, 0, "the other asks for no votes");
        let release = async {
            // Long enough for a command to be proposed, if it were.
            sleep(Duration::from_secs(2)).await;
            three.disks[0].stall(false);
        };
        let (leader, row) = (three.members[0].clone(), &mut vec![create(2)]);
        let (written, ()) = tokio::join!(leader.submit(row, PATIENCE), release);
        let seq = written.unwrap().applied_seq;
        three.members[1].wait_for(seq).await;
        let ahead = three.members[1].cluster_time().since(leader.cluster_time());
        assert!(ahead < 5_000, "the clock of a follower is {ahead} ms ahead of the leader's");
    });
}
