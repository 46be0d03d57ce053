//! Records the states in which ordinary requests leave release 0.3 unable to restart, to follow the feed or to pass its audit.

use std::path::Path;

use holdfast_kit::compat::balances;
use holdfast_kit::compat::faults::Fault;
use holdfast_kit::compat::fixture::{BACKUP_CHAINS, compact_log, read_all, wait_for_view};
use holdfast_kit::{ADMIN_KEY, Http, eventually};
use reqwest::Method;
use serde_json::{Value, json};

use super::recording::Recording;

/// Transfers all five units of a new row `store/A` to `S1/A`, removes the row and reverses the receipt. Returns the path that
/// cancels the transfer.
///
/// # Panics
/// When a request fails.
pub async fn transfer_from_a_removed_row(node: &Http, store: &str) -> String {
    node.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 5})).await.expect(201);
    let transfer = json!({"itemId": "A", "fromStoreId": store, "toStoreId": "S1", "qty": 5});
    let transfer = create(node, "/transfers", "transferId", transfer).await;
    node.post(&format!("{transfer}/receive"), json!({})).await.expect(200);
    node.send(Method::DELETE, &format!("/inventory/{store}/items/A"), &[], None).await.expect(200);
    let receipt = &node.get("/inventory/S1/items/A").await.expect(200).body["lastSeq"];
    node.post(&format!("/movements/{receipt}/reverse"), json!({"reason": "a mistake"})).await.expect(200);
    format!("{transfer}/cancel")
}

/// Records one fault. `full.backup` is from before it, and both of the node's snapshots are from after it.
pub(super) async fn record(fault: Fault, bin: &Path, out: &Path) {
    let mut recording = Recording::start(bin).await;
    let (node, mut sync) = (recording.node.clone(), recording.start_sync().await);
    let view = sync.http().with_key(Some(ADMIN_KEY));
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 10})).await.expect(201);
    wait_for_view(&view, &node).await;
    compact_log(&node).await;
    recording.cli.json(&["backup", "full.backup"]).await;

    let mut expected = json!({"modelVersion": node.get("/cluster").await.body["modelVersion"]});
    match fault {
        Fault::StrandedUnits => {
            expected["harmfulCancel"] = json!(transfer_from_a_removed_row(&node, "KIOSK").await);
            node.post(&transfer_from_a_removed_row(&node, "POP").await, json!({})).await.expect(200);
        }
        Fault::FarDate => {
            let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": 5, "expectedAt": "9999-12-31T23:59:59-05:00"});
            node.post("/transfers", delivery).await.expect(201);
        }
        Fault::ZeroPayment => {
            cancel_after_a_deposit(&node, 0, json!({})).await;
            cancel_after_a_deposit(&node, 1500, json!({"chargedBack": ["rest"]})).await;
        }
    }
    node.post("/inventory/S1/items/A/sale", json!({"qty": 1})).await.expect(200);
    let audit = node.get("/audit").await.expect(200).body;
    if fault == Fault::FarDate {
        eventually("the view is frozen", || async { sync.output().contains("10000-01-01").then_some(()) })
            .await;
    } else {
        assert_ne!(audit["violations"], json!([]), "the release does not have this fault");
        wait_for_view(&view, &node).await;
    }
    assert_eq!(sync.stop().await, 0);
    recording.keep(&sync.dir, "sync");

    let incremental = recording.cli.json(&["backup", "incremental.backup", "--since", "full.backup"]).await;
    compact_log(&node).await;
    let last = recording.cli.json(&["backup", "final.backup"]).await;
    // The release cannot verify these backups, so their own headers state what is expected.
    let state = |backup: Value| json!({"digest": backup["head"]["digest"], "seq": backup["head"]["seq"]});
    expected["backups"] = json!([incremental, last].map(state));
    expected["audit"] = json!({"seq": audit["seq"], "digest": audit["digest"]});
    expected["releasedViolations"] = audit["violations"].clone();
    expected["contents"] = read_all(&node, ["/inventory/POP/items", "/orders?status=REFUND_DUE"]).await;
    expected["balances"] = balances(&node).await;
    recording.kill_and_keep_node().await;
    recording.write(
        &out.join(fault.dir()),
        &[&["node", "sync"][..], &BACKUP_CHAINS.concat()].concat(),
        expected,
    );
}

async fn cancel_after_a_deposit(node: &Http, final_amount: u64, cancellation: Value) {
    let order = json!({"fulfillment": "DEFERRED", "lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
    let order = create(node, "/orders", "orderId", order).await;
    let payment = |id: &str, amount: u64| json!({"paymentId": id, "outcome": "SUCCEEDED", "partial": id == "deposit", "amountMinor": amount, "currency": "EUR"});
    for (action, body) in [
        ("payment", payment("deposit", 1000)),
        ("commit", json!({})),
        ("payment", payment("rest", final_amount)),
        ("cancel", cancellation),
    ] {
        node.post(&format!("{order}/{action}"), body).await.expect(200);
    }
}

/// Creates a record, and returns its path.
async fn create(node: &Http, collection: &str, id_field: &str, body: Value) -> String {
    let created = node.post(collection, body).await.expect(201).body;
    format!("{collection}/{}", created[id_field].as_str().expect("an id"))
}
