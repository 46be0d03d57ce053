//! This build opens the data directories, views and backups that faults of release 0.3 have left, without an operator's help.

use holdfast_kit::compat::faults::Fault;
use holdfast_kit::compat::fixture::{BACKUP_CHAINS, Fixture, compact_log, wait_for_view};
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::{balances, current_bin};
use holdfast_kit::scenario::upgrade::{finish_upgrade, fixture_dir, start};
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Sync};
use serde_json::json;

use super::stored_data::check_state;

macro_rules! faults {
    ($($module:ident = $fault:ident,)*) => {$(
        mod $module {
            #[tokio::test]
            async fn the_data_directory_and_the_view_open_and_are_sound() {
                super::data_directory_and_view(super::Fault::$fault).await;
            }

            #[tokio::test]
            async fn the_backups_verify_and_restore() {
                super::backups(super::Fault::$fault).await;
            }
        }
    )*};
}

faults! {
    stranded_units = StrandedUnits,
    far_date = FarDate,
    zero_payment = ZeroPayment,
}

#[tokio::test]
async fn cancelling_a_recorded_transfer_from_a_removed_row_brings_the_row_back() {
    let fixture = unpack(Fault::StrandedUnits);
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let cancel = fixture.expected["harmfulCancel"].as_str().unwrap();
    node.post(cancel, json!({})).await.expect(200);
    assert_eq!(node.get("/inventory/KIOSK/items/A").await.expect(200).body["onHand"], 5);
    cluster.audit().await;
}

async fn data_directory_and_view(fault: Fault) {
    let fixture = unpack(fault);
    let (mut cluster, _node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let mut sync = fixture.prepare_sync(&cluster);
    std::fs::rename(fixture.dir().join("sync"), &sync.dir).unwrap();
    sync.run();
    check_view(&fixture, &cluster, &sync).await;
    check_sound(fault, &fixture, &mut cluster).await;
    restart_from_a_new_snapshot(&mut cluster).await;
    check_sound(fault, &fixture, &mut cluster).await;

    finish_upgrade(&mut cluster).await;
    check_view(&fixture, &cluster, &sync).await;
    check_sound(fault, &fixture, &mut cluster).await;
}

async fn backups(fault: Fault) {
    for (index, chain) in BACKUP_CHAINS.into_iter().enumerate() {
        let fixture = unpack(fault);
        let cluster = fixture.prepare_cluster();
        let cli = Cli::new(&current_bin(), &cluster, fixture.dir());
        let verified = cli.json(&[&["backup", "verify"], chain].concat()).await;
        assert_contains("backup verify", &fixture.expected["backups"][index], &verified);

        cli.json(&[&["restore", "--cluster", &cluster.listing(), "--into", "restored"], chain].concat())
            .await;
        let (mut cluster, _node) = start(&fixture, cluster, "restored/node-1").await;
        check_sound(fault, &fixture, &mut cluster).await;
    }
}

fn unpack(fault: Fault) -> Fixture {
    Fixture::unpack(&fixture_dir("0bb03c7").join(fault.dir()))
}

/// Checks that the audit passes, and that the state is as the release left it, except that stranded units have their row again.
async fn check_sound(fault: Fault, fixture: &Fixture, cluster: &mut Cluster) {
    let node = cluster.http(0);
    if fault == Fault::StrandedUnits {
        assert_eq!(node.get("/inventory/POP/items/A").await.expect(200).body["onHand"], 5);
    } else {
        check_state(&node, &fixture.expected).await;
    }
    assert_eq!(balances(&node).await, fixture.expected["balances"]);
    cluster.audit().await;
}

async fn check_view(fixture: &Fixture, cluster: &Cluster, sync: &Sync) {
    wait_for_view(&sync.http().with_key(Some(ADMIN_KEY)), &cluster.http(0)).await;
    let cli = Cli::new(&current_bin(), cluster, fixture.dir());
    assert_eq!(cli.json(&["compare", "--sync", &sync.address]).await["different"], 0);
}

async fn restart_from_a_new_snapshot(cluster: &mut Cluster) {
    compact_log(&cluster.http(0)).await;
    cluster.nodes[0].kill().await;
    cluster.start_node(0);
    cluster.leader().await;
}
