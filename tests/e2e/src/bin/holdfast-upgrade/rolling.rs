//! The rolling upgrade from the previous release, and its roll-back. The nodes are replaced first, under load from the release's
//! services and agent.

use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::upgrade::{
    HELD_VERSION, HOLD, RAISE_SOON, check_model_version, check_stays_at, wait_for_newest_version,
};
use serde_json::json;

use crate::earlier::VERSION_OF_0_5;
use crate::nodes::Nodes;
use crate::rollout::{Build, CatchUp, Rollout};
use crate::step;

/// A leader without flags waits for a minute after the last member has started. Nothing may happen in the first half of that.
const HALF_THE_DELAY: Duration = Duration::from_secs(30);

/// Upgrades a cluster that the release has bootstrapped. The nodes get no flag, so this waits for the whole minute.
pub async fn from_version_10(released: &Path) -> String {
    step("every program is the released one, at model version 10");
    let mut rollout = Rollout::start(Nodes::bootstrap(&released.join("holdfast-node")).await, released).await;
    check_model_version(&rollout.cluster.http(0), HELD_VERSION).await;
    let last_start = replace_nodes(&mut rollout, &[]).await;

    step("the leader raises the model version by itself, a minute later");
    rollout
        .under_load(async |cluster| {
            tokio::time::sleep_until((last_start + HALF_THE_DELAY).into()).await;
            check_model_version(&cluster.http(0), HELD_VERSION).await;
            wait_for_newest_version(cluster).await;
        })
        .await;
    println!("raised within {} s of stopping the last released node", last_start.elapsed().as_secs());
    replace_services(rollout).await
}

/// Upgrades a cluster that came from release 0.5, and whose version nobody has raised.
pub async fn from_version_9(released: &Path, node_of_0_5: &Path) -> String {
    step("every program is the released one, at model version 9");
    let mut cluster = Nodes::bootstrap(node_of_0_5).await;
    for index in 0..3 {
        cluster.stop(index).await;
        cluster.start_released(index, &released.join("holdfast-node"));
        cluster.leader().await;
    }
    let mut rollout = Rollout::start(cluster, released).await;
    check_model_version(&rollout.cluster.http(0), VERSION_OF_0_5).await;
    replace_nodes(&mut rollout, &[RAISE_SOON]).await;

    step("the leader raises the model version by itself");
    rollout.under_load(wait_for_newest_version).await;
    replace_services(rollout).await
}

/// Upgrades every program while the nodes hold their version, and then returns to the release.
pub async fn roll_back(released: &Path) -> String {
    step("every program is the released one");
    let mut rollout = Rollout::start(Nodes::bootstrap(&released.join("holdfast-node")).await, released).await;
    replace_nodes(&mut rollout, &[HOLD, RAISE_SOON]).await;

    step("every program is this build's, and the cluster holds its model version under each leader");
    rollout.replace_services(&current_bin()).await;
    for index in 0..3 {
        rollout.lead(index).await;
        rollout.under_load(async |cluster| check_stays_at(cluster, HELD_VERSION).await).await;
    }

    step("the released services, agent and nodes start from the files of this build");
    rollout.replace_services(released).await;
    for (index, catch_up) in [CatchUp::Snapshot, CatchUp::Log, CatchUp::Log].into_iter().enumerate() {
        rollout.restart(index, Build::Released, catch_up).await;
        rollout.lead(index).await;
    }
    check_model_version(&rollout.cluster.http(0), HELD_VERSION).await;
    rollout.finish().await
}

/// Returns the time at which it began to replace the last node.
async fn replace_nodes(rollout: &mut Rollout, flags: &'static [&'static str]) -> Instant {
    step("each release sends the other a snapshot, and leads it");
    rollout.restart(0, Build::Current(flags), CatchUp::Snapshot).await;
    rollout.lead(0).await;
    check_model_version(&rollout.cluster.http(0), HELD_VERSION).await;
    rollout.restart(1, Build::Released, CatchUp::Snapshot).await;

    step("a mixed cluster stays at model version 10");
    rollout.restart(1, Build::Current(flags), CatchUp::Log).await;
    rollout.lead(0).await;
    rollout.under_load(async |cluster| check_stays_at(cluster, HELD_VERSION).await).await;
    let refused = rollout.cluster.http(0).post("/cluster/model-version", json!({})).await;
    let refused = refused.expect_problem(422, "model_version");
    assert!(refused.text.contains("member 3"), "{}", refused.text);

    step("the last node is replaced while it leads");
    rollout.lead(2).await;
    let began = Instant::now();
    rollout.restart(2, Build::Current(flags), CatchUp::Log).await;
    began
}

async fn replace_services(mut rollout: Rollout) -> String {
    step("the released services and agent work under the newest rules, and through a leader's restart");
    rollout.exercise().await;
    let leader = rollout.cluster.leader().await;
    rollout.restart(leader, Build::Current(&[]), CatchUp::Snapshot).await;

    step("the services and the agent of this build start from the files of the release");
    rollout.replace_services(&current_bin()).await;
    rollout.finish().await
}
