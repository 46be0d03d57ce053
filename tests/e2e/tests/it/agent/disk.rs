//! A full disk and corrupt files give the till a clear error, and lose nothing that was acknowledged.

use std::path::Path;
use std::time::Duration;

use holdfast_kit::scenario::store::{OPENING, Store, sale, sales, until};
use holdfast_kit::{SmallDisk, binary};
use tokio::process::Command;
use tokio::time::timeout;

/// Runs the agent on `dir` until it exits, and returns its exit code and output.
async fn run_once(dir: &Path, args: &[&str]) -> (Option<i32>, String) {
    let run =
        Command::new(binary("holdfast-agent")).arg("--dir").arg(dir).args(args).kill_on_drop(true).output();
    let output = timeout(Duration::from_secs(60), run).await.expect("the agent kept running").unwrap();
    (output.status.code(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

async fn open_on_disk() -> Store {
    let mut store = Store::prepare(&[]).await;
    store.agent.use_disk();
    store.start().await;
    store
}

fn change(path: &Path, edit: impl FnOnce(&mut Vec<u8>)) {
    let mut bytes = std::fs::read(path).unwrap();
    edit(&mut bytes);
    std::fs::write(path, bytes).unwrap();
}

/// Changes one bit of every copy of an event's text.
fn flip_event(bytes: &mut [u8]) {
    let text = br#""waiting-150""#;
    let positions: Vec<usize> = (0..bytes.len()).filter(|&at| bytes[at..].starts_with(text)).collect();
    assert!(!positions.is_empty());
    positions.into_iter().for_each(|at| bytes[at + 9] ^= 2);
}

/// Applies `corrupt` to the directory of an agent with 200 delivered and 300 waiting events. `is_killed` leaves them in the log.
async fn survives(is_killed: bool, corrupt: impl FnOnce(&Path)) {
    let mut store = open_on_disk().await;
    store.report(sales("delivered", 200)).await.expect(200);
    store.delivered().await;
    store.cluster.nodes[0].kill().await;
    store.report(sales("waiting", 300)).await.expect(200);
    if is_killed {
        store.agent.kill().await;
    } else {
        assert_eq!(store.agent.stop().await, 0);
    }
    let dir = store.agent.dir.clone();
    corrupt(&dir);
    let contents = |dir: &Path| {
        ["outbox.db", "outbox.db-wal"].map(|name| std::fs::read(dir.join(name)).unwrap_or_default())
    };
    let before = contents(&dir);

    store.start().await;
    let refusal = store.report(sale("refused", 1000)).await.expect_problem(503, "outbox_unavailable").body;
    assert!(refusal["detail"].as_str().unwrap().contains("--repair"), "{refusal}");
    store.agent.http().get("/readyz").await.expect(503);
    assert_eq!(store.local("A").await["onHand"], OPENING - 500);
    store.cluster.start_node(0);
    store.until_gone("A", 500).await;
    assert_eq!(store.agent.stop().await, 0);
    assert!(contents(&dir) == before, "the corrupt files were changed");

    let (code, report) = run_once(&dir, &["--store", "S1", "--repair"]).await;
    assert!(
        code == Some(0) && report.contains("\n0 unreadable events may not have been delivered"),
        "{report}"
    );
    assert!(contents(&dir.join("corrupt-1")) == before, "the corrupt files were not kept");
    store.start().await;
    store.report(sale("after", 1)).await.expect(200);
    store.delivered().await;
    assert_eq!((store.gone("A").await, store.letters().await.len()), (501, 0));
}

#[tokio::test]
async fn a_flipped_bit_in_an_event_is_noticed_and_repaired() {
    survives(false, |dir| change(&dir.join("outbox.db"), |bytes| flip_event(bytes))).await;
}

#[tokio::test]
async fn a_flipped_bit_in_the_log_is_noticed_and_repaired() {
    survives(true, |dir| change(&dir.join("outbox.db-wal"), |bytes| flip_event(bytes))).await;
}

#[tokio::test]
async fn a_truncated_outbox_is_noticed_and_repaired() {
    survives(false, |dir| change(&dir.join("outbox.db"), |bytes| bytes.truncate(bytes.len() / 2))).await;
}

#[tokio::test]
async fn an_overwritten_outbox_is_noticed_and_repaired() {
    survives(false, |dir| change(&dir.join("outbox.db"), |bytes| bytes.fill(b'x'))).await;
}

#[tokio::test]
async fn a_deleted_outbox_is_noticed_and_repaired() {
    survives(false, |dir| std::fs::remove_file(dir.join("outbox.db")).unwrap()).await;
}

#[tokio::test]
async fn a_corrupt_view_is_rebuilt() {
    let mut store = open_on_disk().await;
    store.report(sales("delivered", 20)).await.expect(200);
    store.delivered().await;
    store.cluster.nodes[0].kill().await;
    store.report(sales("waiting", 30)).await.expect(200);
    assert_eq!(store.agent.stop().await, 0);
    change(&store.agent.dir.join("view.db"), |bytes| bytes.fill(b'x'));
    store.cluster.start_node(0);
    store.start().await;
    until(&store.agent.http(), "/state/S1/A", |row| {
        row["onHand"] == OPENING - 50 && row["pendingEvents"] == 0
    })
    .await;
    assert_eq!((store.gone("A").await, store.letters().await.len()), (50, 0));
}

#[tokio::test]
async fn a_full_disk_refuses_events_and_still_delivers_the_acknowledged_ones() {
    let mut store = Store::prepare(&[]).await;
    let Some(disk) = SmallDisk::mount(&store.agent.dir, 3).await else { return };
    store.agent.run_inside(disk.inside());
    store.start().await;
    store.link.cut(true);
    let mut acknowledged = 0;
    let refusal = loop {
        let response = store.report(sales(&acknowledged.to_string(), 100)).await;
        if response.status != 200 {
            break response.expect_problem(503, "storage_low");
        }
        acknowledged += 100;
        assert!(acknowledged < 100_000, "the disk never filled up");
    };
    assert!(acknowledged > 0 && refusal.body["detail"].as_str().unwrap().contains("is full"), "{refusal:?}");
    store.crash_and_restart().await;
    store.link.cut(false);
    store.until_gone("A", acknowledged).await;

    disk.resize(64).await;
    store.agent.ready().await;
    store.report(sale("after", 1)).await.expect(200);
    store.delivered().await;
    assert_eq!(store.gone("A").await, acknowledged + 1);
    let left = OPENING - acknowledged - 1;
    until(&store.agent.http(), "/state/S1/A", |row| row["onHand"] == left && row["pendingEvents"] == 0).await;
}

#[tokio::test]
async fn a_directory_belongs_to_one_process_and_one_store() {
    let mut store = open_on_disk().await;
    store.report(sales("sold", 1)).await.expect(200);
    let (dir, address) = (store.agent.dir.clone(), store.agent.address.clone());
    let run =
        async |store| run_once(&dir, &["--store", store, "--http", &address, "--endpoints", &address]).await;
    let (code, output) = run("S1").await;
    assert!(code == Some(2) && output.contains("another agent is using"), "{output}");
    store.agent.kill().await;
    let (code, output) = run("S2").await;
    assert!(code == Some(2) && output.contains("has the events of store S1"), "{output}");
}
