//! A rolling upgrade from the released programs to this build, under load. `scripts/soak upgrade` runs it.
//!
//! Only the nodes are replaced. The CLI, the services and the agent stay those of the release throughout. A second cluster is then
//! upgraded under the clients of this build.

mod archived;
mod deferred;
mod load;
mod migration;
mod release;
mod released_cli;
mod rollout;
mod shop;
mod shop_floor;

use std::panic::AssertUnwindSafe;
use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use futures_util::FutureExt;
use holdfast_e2e::record::faults::transfer_from_a_removed_row;
use holdfast_e2e::record::trade;
use holdfast_kit::compat::current_bin;
use holdfast_model::MODEL_VERSION;
use serde_json::json;

use crate::archived::ReleasedWrites;
use crate::deferred::DeferredOrder;
use crate::migration::EarlierLedger;
use crate::rollout::{Build, CatchUp, Rollout};

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let Some(Ok(released)) = std::env::args_os().nth(1).map(std::path::absolute) else {
        eprintln!("usage: holdfast-upgrade DIR, where DIR holds the released programs");
        return ExitCode::from(2);
    };
    let started = Instant::now();
    let result = AssertUnwindSafe(upgrade(&released)).catch_unwind().await;
    let seconds = started.elapsed().as_secs();
    if let Ok(summary) = result {
        println!("upgrade: PASSED in {seconds} s: {summary}");
        ExitCode::SUCCESS
    } else {
        println!("upgrade: FAILED after {seconds} s, in the last step above");
        ExitCode::FAILURE
    }
}

async fn upgrade(released: &Path) -> String {
    step("every program is the released one");
    let mut rollout = Rollout::start(released, released).await;
    let release = rollout.release;
    println!("the release supports model version {}, and this build {MODEL_VERSION}", release.model_version);
    rollout.exercise().await;
    let leader = rollout.cluster.leader_http().await;
    let released_writes = ReleasedWrites::write(&leader).await;
    let mut deferred = DeferredOrder::prepare(&leader).await;
    if release.has_archive() {
        deferred.commit_and_block(&leader).await;
        released_writes.check(&mut rollout.cluster).await;
    }

    step("each release sends the other a snapshot, and leads it");
    rollout.restart(0, Build::Current, CatchUp::Snapshot).await;
    rollout.lead(0).await;
    rollout.restart(1, Build::Released, CatchUp::Snapshot).await;

    step("a mixed cluster stays at a model version that the released nodes support");
    rollout.lead(0).await;
    let leader = rollout.cluster.http(0);
    if MODEL_VERSION > release.model_version {
        let refused =
            leader.post("/cluster/model-version", json!({})).await.expect_problem(422, "model_version");
        for member in ["member 2", "member 3"] {
            assert!(refused.text.contains(member), "{}", refused.text);
        }
    }
    // API keys need version 2 of the state machine's rules (the model version), which both old and upgraded members support.
    leader.post("/keys", json!({"name": "mixed", "roles": ["sell"]})).await.expect(201);
    if release.has_archive() {
        released_writes.check(&mut rollout.cluster).await;
    } else {
        deferred.expect_refusal(&leader).await;
    }
    let mut harmful_cancel = None;
    if release.strands_units() {
        step("an upgraded leader refuses the cancellation that would corrupt the released nodes");
        leader
            .post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 0}))
            .await
            .expect(201);
        let cancel = harmful_cancel.insert(transfer_from_a_removed_row(&leader, "POP").await);
        leader.post(cancel, json!({})).await.expect_problem(404, "unknown_item");
    }
    rollout.exercise().await;
    rollout.expect_model_version(release.model_version).await;

    step("the other nodes start from the files of the release");
    rollout.restart(1, Build::Current, CatchUp::Log).await;
    rollout.lead(2).await;
    rollout.expect_model_version(release.model_version).await;
    rollout.restart(2, Build::Current, CatchUp::Log).await;

    step("every node runs this build, and the released clients do not raise the model version");
    rollout.exercise().await;
    if release.has_shop_floor() {
        rollout.expect_model_version(release.model_version).await;
    }

    step("the released CLI raises the model version");
    let ledger = EarlierLedger::read(&mut rollout.cluster, release).await;
    rollout.cli.raise_model_version().await;
    if let Some(cancel) = harmful_cancel {
        let leader = rollout.cluster.leader_http().await;
        leader.post(&cancel, json!({})).await.expect(200);
        assert_eq!(leader.get("/inventory/POP/items/A").await.expect(200).body["onHand"], 5);
    }
    rollout.exercise().await;
    rollout.expect_model_version(MODEL_VERSION).await;
    rollout.cluster.http(1).post("/keys", json!({"name": "upgraded", "roles": ["sell"]})).await.expect(201);

    step("the ledger is in segment files, and serves the same feed");
    ledger.check_migrated(&rollout.cluster).await;
    rollout.exercise().await;

    step("the release's order, event and key are archived, and still deduplicate retries");
    released_writes.check(&mut rollout.cluster).await;

    step("a deferred order works, and the released CLI changes a row with committed and blocked units");
    let leader = rollout.cluster.leader_http().await;
    if !release.has_archive() {
        deferred.commit_and_block(&leader).await;
    }
    deferred.change_with_released_cli(rollout.cli.released(), &leader).await;
    rollout.exercise().await;

    step("the leader restarts under the newest rules");
    let leader = rollout.cluster.leader().await;
    rollout.restart(leader, Build::Current, CatchUp::Snapshot).await;
    let leader = rollout.cluster.leader_http().await;
    deferred.complete(rollout.cli.released(), &leader).await;
    released_writes.check(&mut rollout.cluster).await;
    ledger.check_migrated(&rollout.cluster).await;
    let summary = rollout.finish().await;
    drop(rollout);
    // Requests may raise the cluster of an older release, as far as version 7.
    if release.has_shop_floor() {
        upgrade_under_current_clients(released).await;
    }
    summary
}

async fn upgrade_under_current_clients(released: &Path) {
    step("on a second cluster, the CLI, services and agent of this build do not raise the model version");
    let mut rollout = Rollout::start(released, &current_bin()).await;
    for index in 0..3 {
        rollout.restart(index, Build::Current, CatchUp::Log).await;
    }
    rollout.finish().await;
    rollout.expect_model_version(rollout.release.model_version).await;

    step("no request of the release raises it");
    trade(&rollout.cluster.leader_http().await, "EVERYTHING").await;
    rollout.cluster.equal_digests().await;
    rollout.cluster.audit().await;
    rollout.expect_model_version(rollout.release.model_version).await;
}

fn step(text: &str) {
    println!("== {text}");
}
