//! Tests when a follower may acknowledge a request, and which acknowledgements a leader counts. Each test covers behaviour that Holdfast
//! needs from openraft, and that earlier versions of it lacked. Time is virtual.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use holdfast_model::codec;
use holdfast_replica::Replica;
use holdfast_replica::host::network::Channel;
use holdfast_replica::storage::log::Limits;
use holdfast_replica::storage::snapshot::{SnapshotHead, Snapshots};
use holdfast_replica::transport::message::{
    Append, AppendResponse, EntryRecord, Envelope, PeerRequest, PeerResponse, ProbeResponse, Refused,
    VoteRequestRecord,
};
use holdfast_replica::types::{Blob, LogIdRecord, PayloadRecord, Peer, VoteRecord};
use tokio::time::{sleep, timeout};

use super::wired::{
    Cluster, LONG_TIMEOUT, NetworkState, TIMING, WiredHost, member, run_in_virtual_time, wait_until,
};
use super::{CRASHES, MemoryDisk, create, inventory, partial_files};

/// A response that takes longer than this is waiting for the disk.
const RESPONSE_TIMEOUT: Duration = Duration::from_millis(20);

/// The number of stock rows in the snapshots that a scripted leader sends.
const SNAPSHOT_ROWS: u64 = 3;

async fn settle(cluster: &Cluster) {
    let last = cluster.members[cluster.leader().await].status().last_log_index;
    wait_until("every member has applied the log", || {
        cluster.members.iter().all(|replica| replica.status().applied_index == last)
    })
    .await;
}

fn isolated() -> NetworkState {
    NetworkState { partitioned: [1, 2, 3].map(|id| member(id).peer).into(), ..NetworkState::default() }
}

async fn call(replica: &Replica<WiredHost>, envelope: &Envelope) -> PeerResponse {
    codec::decode(&replica.handle_peer_message(Bytes::from(codec::encode(envelope))).await).unwrap()
}

async fn probe(replica: &Replica<WiredHost>) -> ProbeResponse {
    let ask = PeerRequest::Probe { founders: Vec::new() };
    let envelope = Envelope { cluster: None, from: Peer::default(), to: 0, to_incarnation: 0, ask };
    let PeerResponse::Probe(response) = call(replica, &envelope).await else {
        panic!("not a probe response")
    };
    response
}

/// Impersonates member 2 as the leader of a later term, and sends requests to member 1. The real members are partitioned from each
/// other.
struct ScriptedLeader {
    cluster: Cluster,
    identity: ProbeResponse,
    vote: VoteRecord,
    /// The follower's last entry when the script began.
    base: LogIdRecord,
}

impl ScriptedLeader {
    async fn start(disks: &[MemoryDisk; 3]) -> Self {
        let mut cluster = Cluster::start(disks, 0, NetworkState::default()).await;
        cluster.write(1).await;
        settle(&cluster).await;
        cluster.network().partitioned = isolated().partitioned;
        let status = cluster.members[0].status();
        let base = LogIdRecord { term: status.term, index: status.last_log_index };
        let vote = VoteRecord { term: status.term + 1, node: 2, committed: true };
        let identity = probe(&cluster.members[1]).await;
        let leader = Self { cluster, identity, vote, base };
        assert!(is_success(leader.send(leader.heartbeat(base)).await.as_ref()));
        leader
    }

    /// Sends a request to the follower. Returns its response, or `None` if it does not respond at once.
    async fn send(&self, ask: PeerRequest) -> Option<PeerResponse> {
        let (cluster, from) = (self.identity.cluster, self.identity.me.clone());
        let envelope = Envelope { cluster, from, to: 1, to_incarnation: 0, ask };
        timeout(RESPONSE_TIMEOUT, call(&self.cluster.members[0], &envelope)).await.ok()
    }

    /// The ID of this leader's entry at `offset` after `base`.
    fn id(&self, offset: u64) -> LogIdRecord {
        LogIdRecord { term: self.vote.term, index: self.base.index + offset }
    }

    fn heartbeat(&self, prev: LogIdRecord) -> PeerRequest {
        PeerRequest::Append(Append { vote: self.vote, prev: Some(prev), entries: Vec::new(), commit: None })
    }

    /// Builds a request with `count` blank entries after `base`.
    fn entries(&self, count: u64, commit: Option<LogIdRecord>) -> PeerRequest {
        let blank = |offset| EntryRecord {
            log_id: self.id(offset),
            payload: PayloadRecord::Blank,
            bytes: Blob(Bytes::new()),
        };
        let entries = (1..=count).map(blank).collect();
        PeerRequest::Append(Append { vote: self.vote, prev: Some(self.base), entries, commit })
    }

    /// Builds a request with a whole snapshot that ends at `last`.
    fn snapshot(&self, last: LogIdRecord) -> PeerRequest {
        let (disk, frozen) = (MemoryDisk::default(), inventory(SNAPSHOT_ROWS).freeze());
        let membership = self.identity.membership.clone().unwrap();
        let head =
            SnapshotHead { last: Some(last), membership, seq: frozen.last_seq(), digest: frozen.digest() };
        let name = Snapshots::open(disk.clone()).unwrap().write(head, frozen).unwrap().name;
        let bytes = Blob(disk.get(&name).into());
        PeerRequest::SnapshotPart { name, offset: 0, bytes, install: Some(self.vote) }
    }
}

fn is_success(response: Option<&PeerResponse>) -> bool {
    matches!(response, Some(PeerResponse::Append(AppendResponse::Success)))
}

#[test]
fn reads_and_leadership_do_not_wait_for_follower_fsyncs_but_writes_do() {
    run_in_virtual_time(async {
        let network = NetworkState { disables_read_lease: true, ..NetworkState::default() };
        let mut cluster = Cluster::start(&Default::default(), 0, network).await;
        cluster.write(1).await;
        settle(&cluster).await;
        let index = cluster.leader().await;
        let (leader, followers) = (cluster.members[index].clone(), [(index + 1) % 3, (index + 2) % 3]);
        let term = leader.status().term;
        for follower in followers {
            cluster.disks[follower].hold_lanes();
        }
        let write = tokio::spawn(async move { leader.submit(&mut vec![create(1)], LONG_TIMEOUT).await });
        for _ in 0..10 {
            sleep(TIMING.lease() / 2).await;
            for replica in &cluster.members {
                replica.read_barrier(RESPONSE_TIMEOUT).await.expect("a read waited for an fsync");
                assert_eq!(replica.applied_seq().0, 1, "an entry was committed without a durable quorum");
                assert_eq!(replica.status().term, term, "the lease was not renewed");
            }
        }
        assert!(!write.is_finished());
        for follower in followers {
            cluster.disks[follower].release_lanes();
        }
        write.await.unwrap().unwrap();
    });
}

#[test]
fn a_heartbeat_waits_only_for_its_own_vote_and_previous_entry() {
    run_in_virtual_time(async {
        let mut leader = ScriptedLeader::start(&Default::default()).await;
        let (disk, base) = (leader.cluster.disks[0].clone(), leader.base);
        disk.hold_lanes();
        assert!(leader.send(leader.entries(1, None)).await.is_none());
        assert!(is_success(leader.send(leader.heartbeat(base)).await.as_ref()));
        assert!(leader.send(leader.heartbeat(leader.id(1))).await.is_none(), "the entry is not durable");
        let missing = leader.send(leader.heartbeat(leader.id(2))).await;
        assert!(matches!(missing, Some(PeerResponse::Append(AppendResponse::Conflict))), "{missing:?}");

        let deposed = leader.heartbeat(base);
        leader.vote.term += 1;
        assert!(leader.send(leader.heartbeat(base)).await.is_none(), "the vote is not durable");
        assert!(!is_success(leader.send(deposed.clone()).await.as_ref()));
        disk.release_lanes();
        assert!(is_success(leader.send(leader.heartbeat(base)).await.as_ref()));
        let rejected = leader.send(deposed).await;
        assert!(
            matches!(rejected, Some(PeerResponse::Append(AppendResponse::HigherVote(_)))),
            "{rejected:?}"
        );
    });
}

#[test]
fn a_snapshot_that_ends_inside_the_log_is_acknowledged_once_the_log_is_durable() {
    for is_committed in [true, false] {
        run_in_virtual_time(async {
            let leader = ScriptedLeader::start(&Default::default()).await;
            let (disk, last) = (leader.cluster.disks[0].clone(), leader.id(3));
            disk.hold_lanes();
            assert!(leader.send(leader.entries(6, is_committed.then_some(last))).await.is_none());
            assert!(leader.send(leader.snapshot(last)).await.is_none(), "the log is not durable");
            disk.release_lanes();
            let response = leader.send(leader.snapshot(last)).await;
            assert!(matches!(response, Some(PeerResponse::Installed(vote)) if vote == leader.vote));
            let follower = &leader.cluster.members[0];
            wait_until("the entries are applied", || follower.status().applied_index == last.index).await;
            assert_eq!(follower.status().last_log_index, leader.id(6).index);
            assert_eq!(partial_files(&disk), [""; 0]);
        });
    }
}

/// Before the snapshot is installed, the follower's log extends past it with entries from a deposed leader.
#[test]
fn a_crash_at_any_step_of_installing_a_snapshot_keeps_what_was_acknowledged() {
    for steps in 0..100 {
        let disks: [MemoryDisk; 3] = Default::default();
        let is_acknowledged = run_in_virtual_time(async {
            let mut leader = ScriptedLeader::start(&disks).await;
            assert!(is_success(leader.send(leader.entries(6, None)).await.as_ref()));
            leader.vote.term += 1;
            assert!(is_success(leader.send(leader.heartbeat(leader.base)).await.as_ref()));
            disks[0].die_after(steps);
            matches!(leader.send(leader.snapshot(leader.id(3))).await, Some(PeerResponse::Installed(_)))
        });
        disks[0].crash(CRASHES[0]);
        let rows = run_in_virtual_time(async {
            Cluster::start(&disks, 0, isolated()).await.members[0].applied_seq().0
        });
        if is_acknowledged {
            assert_eq!(rows, SNAPSHOT_ROWS);
            return;
        }
    }
    panic!("the snapshot was never acknowledged");
}

/// While a new leader probes for a follower's last matching entry, the follower acknowledges two requests and then loses its log. The
/// second acknowledgement reaches the leader only after a heartbeat response has reported the loss.
#[test]
fn a_response_from_before_a_follower_lost_its_log_does_not_raise_its_match_index() {
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
        for _ in 0..100 {
            cluster.write(1).await;
        }
        settle(&cluster).await;
        let old = cluster.leader().await;
        let new = (old + 1) % 3;
        let (leader_id, follower_id) = (cluster.members[new].me().id, cluster.members[(old + 2) % 3].me().id);
        let stale_index = Arc::new(OnceLock::<u64>::new());
        let (delayed, mut probes) = (stale_index.clone(), 0);
        cluster.network().interceptor = Some(Box::new(move |channel: Channel, envelope: Envelope| {
            let is_scripted = envelope.from.member.id == leader_id && envelope.to == follower_id;
            let append = match envelope.ask {
                PeerRequest::Append(append) if is_scripted => append,
                _ => return None,
            };
            let success = PeerResponse::Append(AppendResponse::Success);
            if delayed.get().is_some() {
                let response = match (channel, append.prev) {
                    (Channel::Control, Some(_)) => PeerResponse::Append(AppendResponse::Conflict),
                    (Channel::Control, None) => success,
                    _ => PeerResponse::Refused(Refused::Stopped),
                };
                return Some((Duration::ZERO, response));
            }
            if let Some(last) = append.entries.last() {
                probes += 1;
                // The first probe is at the end of the log. Its conflict starts the search.
                if probes == 1 {
                    return Some((Duration::ZERO, PeerResponse::Append(AppendResponse::Conflict)));
                }
                if probes == 3 {
                    delayed.set(last.log_id.index).unwrap();
                    return Some((Duration::from_millis(260), success));
                }
            }
            Some((Duration::ZERO, success))
        }));
        let watch = async {
            let mut match_indexes = Vec::new();
            for _ in 0..1000 {
                let members = cluster.members[new].status().members;
                match_indexes
                    .push(members.iter().find(|it| it.member.id == follower_id).unwrap().matched_index);
                sleep(Duration::from_millis(1)).await;
            }
            match_indexes.dedup();
            match_indexes
        };
        let transfer = cluster.members[old].transfer_leadership(Some(leader_id), LONG_TIMEOUT);
        let (transferred, match_indexes) = tokio::join!(transfer, watch);
        transferred.unwrap();
        let stale_index = *stale_index.get().expect("the leader sent three probes");
        assert!(!match_indexes.contains(&Some(stale_index)), "match indexes: {match_indexes:?}");
    });
}

/// A heartbeat conflict makes the leader abandon a replication stream that is reading from disk. Deleting those entries would fail
/// the read and stop the leader, or leave the stream sending empty requests forever.
#[test]
fn a_purge_waits_for_the_read_of_an_abandoned_replication_stream() {
    run_in_virtual_time(async {
        let log_limits = Limits { segment_bytes: 500, cache_bytes: 0 };
        let network = NetworkState { log_limits, ..NetworkState::default() };
        let mut cluster = Cluster::start(&Default::default(), 0, network).await;
        cluster.write(1).await;
        settle(&cluster).await;
        let index = cluster.leader().await;
        let (leader, follower) = (cluster.members[index].clone(), cluster.members[(index + 1) % 3].clone());
        let (follower_id, matched) = (follower.me().id, follower.status().last_log_index);
        cluster.network().partitioned = [member(follower_id).peer].into();
        for _ in 0..20 {
            cluster.write(1).await;
        }
        sleep(TIMING.lease()).await;
        cluster.disks[index].delay_runs(Some(Duration::from_secs(10)));
        sleep(TIMING.lease()).await;
        cluster.disks[index].delay_runs(None);

        let mut conflict = Some((Duration::ZERO, PeerResponse::Append(AppendResponse::Conflict)));
        cluster.network().interceptor = Some(Box::new(move |channel, envelope| {
            let is_heartbeat = channel == Channel::Control && matches!(envelope.ask, PeerRequest::Append(_));
            conflict.take_if(|_| is_heartbeat && envelope.to == follower_id)
        }));
        cluster.network().partitioned.clear();
        for _ in 0..2 {
            cluster.write(1).await;
            leader.snapshot(LONG_TIMEOUT).await.unwrap();
        }
        sleep(Duration::from_secs(2)).await;
        assert!(leader.status().purged_index <= matched, "entries were purged during a read");

        wait_until("the log is purged", || leader.status().purged_index > matched).await;
        cluster.write(1).await;
        wait_until("the follower has caught up", || follower.applied_seq().0 == cluster.rows).await;
        assert!(leader.leads());
    });
}

#[test]
fn only_a_transfer_from_the_followed_leader_overrides_its_lease() {
    run_in_virtual_time(async {
        let leader = ScriptedLeader::start(&Default::default()).await;
        for (terms_ahead, leadership_transfer, expected) in
            [(1, false, false), (0, true, false), (2, true, false), (1, true, true)]
        {
            let vote = VoteRecord { term: leader.vote.term + terms_ahead, node: 3, committed: false };
            let request = VoteRequestRecord { vote, last: Some(leader.base), leadership_transfer };
            let response = leader.send(PeerRequest::Vote(request.clone())).await;
            assert!(
                matches!(response, Some(PeerResponse::Vote { granted, .. }) if granted == expected),
                "{request:?}: {response:?}"
            );
        }
    });
}

#[test]
fn a_membership_change_waits_for_a_new_leaders_first_commit() {
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
        cluster.write(1).await;
        settle(&cluster).await;
        let index = cluster.leader().await;
        let (old, new) = (&cluster.members[index], &cluster.members[(index + 1) % 3]);
        cluster.network().entries_response_delay = TIMING.lease() / 2;
        old.transfer_leadership(Some(new.me().id), LONG_TIMEOUT).await.unwrap();
        assert!(new.status().applied_index < new.status().last_log_index);
        new.remove_member(old.me().id, LONG_TIMEOUT).await.unwrap();
    });
}
