//! Tests the refusals that a leader gives without a log entry. Time is virtual.

use holdfast_model::{Command, HoldId, Key, Line, Quantity, Refusal, Reply, Request, StoreId};
use holdfast_replica::SubmitError;
use tokio::task::JoinHandle;
use tokio::time::sleep;
use uuid::Uuid;

use super::MemoryDisk;
use super::wired::{Cluster, NetworkState, TIMING, item, run_in_virtual_time};

/// A hold of one unit of a row. Row 0 starts without stock, and row 1 with one unit.
fn reserve(hold: u128, row: u64) -> Request {
    let lines = vec![Line { store: StoreId::new("S1").unwrap(), item: item(row), qty: Quantity::ONE }];
    let hold = HoldId::from_uuid(Uuid::from_u128(hold));
    let command = Command::Reserve { hold, lines, ttl_ms: None, allow_partial: false, owner: None };
    Request { command, key: None, actor: None }
}

/// A cluster with two rows, and its leader.
async fn start() -> (Cluster, usize) {
    let network = NetworkState { disables_read_lease: true, ..NetworkState::default() };
    let mut cluster = Cluster::start(&Default::default(), 0, network).await;
    cluster.write(2).await;
    let leader = cluster.leader().await;
    (cluster, leader)
}

/// Submits a request, and waits until the leader has done what it can for it.
async fn submit(
    cluster: &Cluster,
    leader: usize,
    request: Request,
) -> JoinHandle<Result<Reply, SubmitError>> {
    let leader = cluster.members[leader].clone();
    let reply = tokio::spawn(async move {
        Ok(leader.submit(&mut vec![request], 10 * TIMING.lease()).await?.replies.remove(0))
    });
    sleep(TIMING.lease() / 10).await;
    reply
}

fn is_short(reply: &Reply) -> bool {
    matches!(reply.result, Err(Refusal::InsufficientStock { .. }))
}

#[test]
fn a_sold_out_refusal_needs_an_fsync_only_with_an_idempotency_key() {
    run_in_virtual_time(async {
        let (cluster, leader) = start().await;
        cluster.disks.iter().for_each(MemoryDisk::hold_lanes);
        let plain = submit(&cluster, leader, reserve(1, 0)).await;
        assert!(plain.is_finished() && is_short(&plain.await.unwrap().unwrap()));

        let key = Some(Key { id: 1, fingerprint: 1 });
        let keyed = submit(&cluster, leader, Request { key, ..reserve(2, 0) }).await;
        assert!(!keyed.is_finished());
        cluster.disks.iter().for_each(MemoryDisk::release_lanes);
        assert!(is_short(&keyed.await.unwrap().unwrap()));
    });
}

#[test]
fn a_retry_is_not_refused_while_its_first_attempt_is_uncommitted_behind_a_restock() {
    run_in_virtual_time(async {
        let (cluster, leader) = start().await;
        submit(&cluster, leader, reserve(1, 1)).await.await.unwrap().unwrap().result.unwrap();
        cluster.disks.iter().for_each(MemoryDisk::hold_lanes);
        let command =
            Command::Release { hold: HoldId::from_uuid(Uuid::from_u128(1)), lines: None, reason: None };
        let restock = submit(&cluster, leader, Request { command, key: None, actor: None }).await;
        let first = submit(&cluster, leader, reserve(2, 1)).await;
        // A write takes the waiting attempt into its entry.
        let write =
            submit(&cluster, leader, Request { command: Command::Tick, key: None, actor: None }).await;
        let retry = submit(&cluster, leader, reserve(2, 1)).await;
        assert!(!first.is_finished() && !retry.is_finished());

        cluster.disks.iter().for_each(MemoryDisk::release_lanes);
        for (request, is_replayed) in [(restock, false), (first, false), (write, false), (retry, true)] {
            let reply = request.await.unwrap().unwrap();
            assert!(reply.result.is_ok() && reply.replayed == is_replayed, "{reply:?}");
        }
    });
}

#[test]
fn a_leader_without_a_quorum_refuses_nothing() {
    run_in_virtual_time(async {
        let (cluster, leader) = start().await;
        let address = cluster.members[leader].me().peer.clone();
        cluster.network().partitioned.insert(address);
        let reply = submit(&cluster, leader, reserve(1, 0)).await.await.unwrap();
        assert!(reply.is_err(), "{reply:?}");
    });
}
