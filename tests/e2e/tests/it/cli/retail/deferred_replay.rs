//! Tests `holdfast replay --deferred` on a slice of the retail data set.

use std::path::Path;
use std::process::Output;

use holdfast_kit::{Cluster, OrderService, WAIT_LIMIT, binary, eventually};
use serde_json::{Value, json};
use tokio::process::Command;

/// Replay flags with rates high enough that even a small data set has orders that are moved to another store, cancelled and returned.
const BUSY: [&str; 6] = ["--move-percent", "60", "--cancel-percent", "40", "--return-percent", "70"];

/// Runs the replay in `dir`, where it writes its reject file.
fn replay(cluster: &Cluster, dir: &Path, flags: &[&str]) -> impl Future<Output = Output> + use<> {
    let week = format!("{}/../data/retail-week.csv.gz", env!("CARGO_MANIFEST_DIR"));
    let mut command = Command::new(binary("holdfast"));
    command.args(["--endpoints", &cluster.endpoints().join(","), "replay", &week, "--deferred"]);
    command.args(flags).current_dir(dir).kill_on_drop(true);
    async move {
        let output = tokio::time::timeout(3 * WAIT_LIMIT, command.output()).await;
        output.expect("the replay ends in time").expect("the replay starts")
    }
}

fn text(output: &Output) -> String {
    format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr))
}

/// An `--at-half` command that creates the file `half`, and keeps the replay from ending until the file `resume` exists.
pub const PAUSE: &str = "touch half; while [ -e half ] && [ ! -e resume ]; do sleep 0.05; done";

/// Awaits a replay that was started with [`PAUSE`], and runs `action` at its halfway point.
pub async fn with_pause(
    run: impl Future<Output = Output>,
    dir: &Path,
    action: impl Future<Output = ()>,
) -> Output {
    tokio::pin!(run);
    let half =
        eventually("half of the baskets are played", || async { dir.join("half").exists().then_some(()) });
    tokio::select! {
        output = &mut run => panic!("the replay ended before its halfway point: {}", text(&output)),
        () = half => action.await,
    }
    std::fs::write(dir.join("resume"), "").unwrap();
    run.await
}

#[tokio::test]
async fn every_unit_of_deferred_orders_is_accounted_for_through_a_leader_kill() {
    let mut cluster = Cluster::start(3).await;
    let dir = tempfile::tempdir().unwrap();
    let flags =
        [&["-o", "json", "--baskets", "200", "--buyers", "4", "--at-half", PAUSE][..], &BUSY].concat();
    let run = replay(&cluster, dir.path(), &flags);
    let mut killed = 0;
    let kill = async {
        killed = cluster.leader().await;
        cluster.nodes[killed].kill().await;
    };
    let output = with_pause(run, dir.path(), kill).await;
    assert!(output.status.success(), "{}", text(&output));

    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let count = |name: &str| report[name].as_u64().unwrap();
    assert_eq!(count("ordersPlaced") + count("ordersRefusedForStock"), 200, "{report}");
    for step in [
        "ordersSplit",
        "ordersAbandoned",
        "moves",
        "cancellations",
        "returnsBlocked",
        "writeOffs",
        "countsWithCommittedUnits",
    ] {
        assert!(count(step) > 0, "no {step}: {report}");
    }
    assert!(count("fulfillments") > count("ordersPaid"), "{report}");
    let account = &report["account"];
    for check in ["countCorrections", "oversold", "unaccounted", "discrepancies"] {
        assert_eq!(account[check], 0, "{account}");
    }
    let units = |source: &str, figure: &str| account[source][figure].as_i64().unwrap();
    let (row, order) = (|figure| units("rows", figure), |figure| units("orders", figure));
    assert_eq!(row("onShelves"), row("opening") - order("fulfilled") + order("returned") - row("writtenOff"));
    assert_eq!(order("ordered"), order("abandoned") + order("cancelled") + row("fulfilled"));
    assert_eq!(units("replay", "onShelves"), row("onShelves"));
    assert_eq!(report["audit"]["agreed"]["nodes"], 2, "{report}");

    cluster.start_node(killed);
    cluster.equal_digests().await;
    cluster.audit().await;
}

#[tokio::test]
async fn deferred_orders_can_be_replayed_through_the_order_service() {
    let cluster = Cluster::start(1).await;
    let service = OrderService::start(&cluster, &[]).await;
    let dir = tempfile::tempdir().unwrap();
    let flags = [&["--baskets", "60", "--orders", &service.address][..], &BUSY].concat();
    let output = replay(&cluster, dir.path(), &flags).await;
    let printed = text(&output);
    assert!(output.status.success(), "{printed}");
    let mut lines = printed.lines().skip_while(|line| !line.contains("count corrections")).skip(1);
    assert_eq!(Vec::from_iter(lines.next().unwrap().split_whitespace()), ["0"; 4], "{printed}");
    assert!(printed.contains("still on shelves"), "{printed}");
}

#[tokio::test]
async fn an_unexplained_receipt_fails_the_replay() {
    let cluster = Cluster::start(1).await;
    let (node, dir) = (cluster.http(0), tempfile::tempdir().unwrap());
    let run = replay(&cluster, dir.path(), &["-o", "json", "--baskets", "20", "--at-half", PAUSE]);
    let receive = async {
        let rows = node.get("/inventory/REPLAY-1/items?limit=1").await.expect(200).body;
        let item = rows["rows"][0]["itemId"].as_str().unwrap();
        let path = format!("/inventory/REPLAY-1/items/{item}/receive");
        node.post_with_key(&path, "phantom", json!({"qty": 1})).await.expect(200);
    };
    let output = with_pause(run, dir.path(), receive).await;
    assert_eq!(output.status.code(), Some(1), "{}", text(&output));
    assert!(text(&output).contains("the replay does not balance"), "{}", text(&output));
    let mut values = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>();
    let account = &values.next().unwrap().unwrap()["account"];
    assert_eq!((&account["unaccounted"], &account["discrepancies"]), (&json!(1), &json!(1)), "{account}");
}
