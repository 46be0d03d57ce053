//! Tests where Raft's tasks run: on a dedicated thread if the caller's runtime is multi-threaded, and otherwise on that runtime.

use std::time::Duration;

use holdfast_model::{Command, ItemId, Request, StoreId};
use holdfast_replica::{AddressOverrides, Member, Options, Replica, Timing};
use tempfile::TempDir;
use tokio::runtime::Builder;

const TIMEOUT: Duration = Duration::from_secs(60);

/// Starts a single-member cluster, performs a write and a read, and returns the number of tasks then on the caller's runtime.
fn tasks_on(builder: &mut Builder) -> usize {
    let dir = TempDir::new().unwrap();
    let me = Member { id: 1, peer: "127.0.0.1:0".to_owned(), http: "127.0.0.1:0".to_owned() };
    let options = Options {
        cluster: vec![me.clone()],
        listen: me.peer.clone(),
        me,
        dir: dir.path().to_owned(),
        join: Vec::new(),
        timing: Timing { heartbeat_ms: 50, election_min_ms: 200, election_max_ms: 400 },
        max_queue: 100,
        max_entry_commands: 10,
        max_entries_in_flight: 4,
        snapshot_min_log_bytes: u64::MAX,
        read_lease: Duration::ZERO,
        compare_every: None,
        raise_model_version_after: Some(Duration::from_secs(60)),
    };
    let runtime = builder.enable_all().build().unwrap();
    runtime.block_on(async {
        let replica = Replica::start(options, AddressOverrides::default(), None).await.unwrap();
        let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("ITEM").unwrap());
        let command = Command::CreateSku { store, item, opening: 1 };
        replica.submit(&mut vec![Request { command, key: None, actor: None }], TIMEOUT).await.unwrap();
        replica.read_barrier(TIMEOUT).await.unwrap();
        assert_eq!(replica.applied_seq().0, 1);
        let tasks = runtime.metrics().num_alive_tasks();
        replica.shutdown(TIMEOUT).await;
        tasks
    })
}

#[test]
fn raft_tasks_stay_off_a_multi_threaded_runtime() {
    let tasks = tasks_on(Builder::new_multi_thread().worker_threads(4));
    assert_eq!(tasks, 1, "only the task that keeps the Raft thread alive may run on the workers");
}

#[test]
fn raft_tasks_share_a_single_threaded_runtime() {
    assert!(tasks_on(&mut Builder::new_current_thread()) > 1);
}
