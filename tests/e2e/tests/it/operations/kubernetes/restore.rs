//! Runs the containers of the restore procedure in docs/operating/kubernetes.md, in its order.

use std::fs;
use std::process::Output;

use holdfast_kit::eventually;
use serde_json::json;

use super::pods::{Pods, object};
use super::{await_backup, await_voters, lose_volume, pod, register_key, start, status};

async fn run_job(pods: &Pods, manifest: &str) -> Output {
    pods.command(&pod(1), &object(&format!("restore/{manifest}"), "Job")).output().await.unwrap()
}

fn start_service(pods: &mut Pods, service: &str, kind: &str) {
    let name = format!("holdfast-{service}");
    let command = pods.command(&name, &object(service, kind));
    pods.spawn(&name, command);
}

/// Creates a row. The request is retried under one idempotency key, because a new cluster may still be changing its leader.
async fn create_row(pods: &Pods, item: &str, available: u64) {
    let command = json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": available});
    let http = pods.http(&pod(1), 8082);
    let response = eventually("the write is decided", || async {
        let response = http.post_with_key("/batch", item, json!({"commands": [command]})).await;
        (200..500).contains(&response.status).then_some(response)
    });
    response.await.expect(200);
}

async fn await_available(pods: &Pods, pod: &str, port: u16, path: &str, available: u64) {
    let http = pods.http(pod, port);
    eventually(&format!("{pod} has {available} available at {path}"), || async {
        (http.get(path).await.body["available"] == available).then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_restore_jobs_rebuild_the_cluster_from_scheduled_backups() {
    let mut pods = Pods::new();
    for ordinal in 1..=3 {
        start(&mut pods, ordinal);
    }
    await_voters(&pods, 3).await;
    let old_cluster = status(&pods, 1).await["clusterId"].clone();
    create_row(&pods, "kept", 7).await;
    for ordinal in 1..=3 {
        await_available(&pods, &pod(ordinal), 8082, "/inventory/S1/items/kept", 7).await;
    }
    register_key(&pods, "backup").await;
    start_service(&mut pods, "backup", "Deployment");
    await_backup(&pods).await;
    pods.kill("holdfast-backup").await;

    // The backup has neither this row nor the sync service's key.
    create_row(&pods, "lost", 3).await;
    register_key(&pods, "sync").await;
    start_service(&mut pods, "sync", "StatefulSet");
    await_available(&pods, "holdfast-sync", 8083, "/state/S1/lost", 3).await;
    pods.kill("holdfast-sync").await;

    let restored = run_job(&pods, "restore").await;
    assert!(restored.status.success(), "{restored:?}");
    let refused = run_job(&pods, "copy").await;
    assert_eq!(refused.status.code(), Some(1), "{refused:?}");
    assert!(String::from_utf8_lossy(&refused.stderr).contains("is not empty"), "{refused:?}");

    for ordinal in 1..=3 {
        lose_volume(&mut pods, ordinal).await;
    }
    fs::create_dir_all(pods.volume(&pod(1)).join("lost+found")).unwrap();
    let copied = run_job(&pods, "copy").await;
    assert!(copied.status.success(), "{copied:?}");

    // The empty pods start first, and must not bootstrap a cluster of their own.
    for ordinal in [3, 2, 1] {
        start(&mut pods, ordinal);
    }
    assert_eq!(await_voters(&pods, 3).await[0], 1);
    assert_ne!(status(&pods, 1).await["clusterId"], old_cluster);
    for ordinal in 1..=3 {
        await_available(&pods, &pod(ordinal), 8082, "/inventory/S1/items/kept", 7).await;
        let http = pods.http(&pod(ordinal), 8082);
        eventually("the member has the restored ledger", || async {
            let movements = http.get("/movements?storeId=S1").await;
            (movements.status == 200 && movements.text.contains("kept")).then_some(())
        })
        .await;
    }

    // The services start again with their old volumes.
    for (service, kind) in [("sync", "StatefulSet"), ("backup", "Deployment")] {
        register_key(&pods, service).await;
        start_service(&mut pods, service, kind);
    }
    create_row(&pods, "new", 5).await;
    await_available(&pods, "holdfast-sync", 8083, "/state/S1/new", 5).await;
    pods.http("holdfast-sync", 8083).get("/state/S1/lost").await.expect(404);
}
