//! Records a node's data directory, a sync view and backups, with the responses that the release gives for them.

use std::path::Path;

use holdfast_kit::compat::agent;
use holdfast_kit::compat::fixture::{
    IDENTITY, SNAPSHOT_STORE, TAIL_STORE, compact_log, prepare_agent, read_all, retry, wait_for_view,
};
use holdfast_kit::{ADMIN_KEY, Http};
use reqwest::Method;
use serde_json::{Value, json};

use super::backups::Backups;
use super::history::History;
use super::recording::Recording;

/// Records the main fixture.
pub(super) async fn record(bin: &Path, out: &Path) {
    let mut recording = Recording::start(bin).await;
    let node = recording.node.clone();
    let mut history = History::new(node.clone());
    history.widen_windows().await;
    history.archive_first_records().await;

    // The sync service stops before the first subscription exists, so it never posts to a webhook.
    let mut sync = recording.start_sync().await;
    history.trade(SNAPSHOT_STORE).await;
    history.import_settings(&recording.cli, recording.dir()).await;
    let mut events = History::store_events();
    events.as_array_mut().expect("a list of events").extend(history.document_events().await);
    let view = record_view(&sync.http().with_key(Some(ADMIN_KEY)), &node, events).await;
    assert_eq!(sync.stop().await, 0);
    history.administer(2).await;
    compact_log(&node).await;
    let snapshot_index = node.get("/cluster").await.body["snapshotIndex"].clone();
    let (mut plain, mut encrypted) = (Backups::plain(), Backups::encrypted(&recording));
    for backups in [&mut plain, &mut encrypted] {
        backups.take_full(&recording, "full.backup").await;
    }

    history.archive_again().await;
    history.api_keys().await;
    history.trade(TAIL_STORE).await;
    history.import_settings(&recording.cli, recording.dir()).await;
    report_through_an_agent(&recording, history.document_events().await).await;
    history.administer(3).await;
    history.read_ledger_from(3);
    history.require_known_stores().await;
    history.turn_receipt_notices_off().await;
    for backups in [&mut plain, &mut encrypted] {
        backups.take_incremental(&recording).await;
    }
    let status = node.get("/cluster").await.expect(200).body;
    assert_eq!(status["snapshotIndex"], snapshot_index, "a second snapshot has replaced the log tail");
    let mut expected = json!({
        "snapshotIndex": snapshot_index,
        "appliedIndex": status["appliedIndex"],
        "modelVersion": status["modelVersion"],
        "audit": node.get("/audit").await.expect(200).body,
        "contents": read_all(&node, &history.reads).await,
        "view": view,
        "archive": history.archive_bounds().await,
    });
    recording.kill_and_keep_node().await;

    recording.restart_node().await;
    compact_log(&node).await;
    for backups in [&mut plain, &mut encrypted] {
        backups.take_full(&recording, "final.backup").await;
    }
    expected["backups"] =
        plain.verify_files(&recording).await.iter().map(|it| it["verified"].clone()).collect();
    expected["scheduledBackups"] = json!(plain.verify_scheduled(&recording).await);
    expected["encryptedBackups"] = json!(
        [encrypted.verify_files(&recording).await, encrypted.verify_scheduled(&recording).await].concat()
    );
    // Retries load archived records back into memory, so they run only after the data directory and the backups have been copied.
    record_retries(&node, &history, &mut expected).await;

    recording.keep(&sync.dir, "sync");
    let backups = [plain.paths(), encrypted.paths()].concat();
    let files = ["node", "sync", IDENTITY].into_iter().chain(backups.iter().map(String::as_str));
    recording.write(out, &Vec::from_iter(files), expected);
}

/// Puts store events into the log tail. A sync service would also post to the webhooks that exist by then.
async fn report_through_an_agent(recording: &Recording<'_>, events: Vec<Value>) {
    let mut process = prepare_agent(recording.dir(), &recording.cluster, TAIL_STORE, &[]);
    process.run_from(recording.bin);
    let till = agent::start(&mut process).await;
    till.post(&format!("/stores/{TAIL_STORE}/events"), json!(events)).await.expect(200);
    agent::wait_for_delivery(&till).await;
    assert_eq!(process.stop().await, 0);
    recording
        .node
        .send(Method::DELETE, &format!("/stores/{TAIL_STORE}/heartbeat"), &[], None)
        .await
        .expect(200);
}

/// Retries every recorded request. Stores in `expected` the responses, the new audit result, and any reads that changed as a result.
async fn record_retries(node: &Http, history: &History, expected: &mut Value) {
    let mut retries = Vec::new();
    for request in &history.retries {
        retries.push(json!({"request": request, "response": retry(node, request).await}));
    }
    expected["retries"] = json!(retries);

    let audit = node.get("/audit").await.expect(200).body;
    assert_eq!(audit["seq"], expected["audit"]["seq"], "a retry took effect again");
    let mut contents = read_all(node, &history.reads).await;
    let responses = contents.as_object_mut().expect("responses by path");
    responses.retain(|path, response| *response != expected["contents"][path]);
    expected["afterRetries"] = json!({"audit": audit, "changedContents": contents});
}

async fn record_view(sync: &Http, node: &Http, events: Value) -> Value {
    let path = format!("/stores/{SNAPSHOT_STORE}/events");
    let request = json!({"method": "POST", "path": path, "body": events});
    sync.post(&path, request["body"].clone()).await.expect(200);
    let response = retry(sync, &request).await;
    wait_for_view(sync, node).await;
    let rows = sync.get(&format!("/state/{SNAPSHOT_STORE}")).await.expect(200).body["rows"].clone();
    json!({"rows": rows, "retry": {"request": request, "response": response}})
}
