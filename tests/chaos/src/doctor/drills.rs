//! The `diagnosis` fault. Each drill holds one fault on a calm cluster until `holdfast doctor` names it and nothing unrelated, and
//! then heals it until the finding is gone. Drills mostly wait, so several clusters run them concurrently.

use std::convert::Infallible;
use std::fs;
use std::path::Path;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_kit::LinkState;
use holdfast_sdk::api::HealthCheck::{
    ClockOffset, DiskSpaceLow, FsyncStalled, MemberLagging, NoQuorum, NodeUnreachable, PeerUnreachable,
    RepeatedElections, SlowFsync, SlowLink,
};
use holdfast_sdk::api::HealthFinding;
use tokio::time::sleep;

use super::{Cause, await_findings, describe, run_cli};
use crate::disk::FsyncMode;
use crate::op::Op;
use crate::site::{ClusterSetup, Environment, MEMBERS, TestCluster, pairs};
use crate::web::ApiClient;

/// With the default timeouts a busy machine causes elections and slow round trips, and a cluster that has those is not calm.
const NODE_FLAGS: &[&str] =
    &["--heartbeat-ms", "100", "--election-min-ms", "500", "--election-max-ms", "1000"];

/// Each is well beyond its check's threshold, which for a link is a round trip of two thirds of `--election-min-ms`.
const FSYNC_LATENCY: Duration = Duration::from_millis(60);
const LINK_LATENCY: Duration = Duration::from_millis(200);
const CLOCK_AHEAD_MS: i64 = 7_200_000;
const FREE_BYTES: u64 = 1 << 20;

const WRITE_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy)]
enum Drill {
    SlowDisk,
    StalledDisk,
    FullDisk,
    DistantPeer,
    CutLink,
    AllLinksCut,
    WrongClock,
    KilledNode,
    PausedNode,
}

/// The drills of each cluster. A slow drill precedes any loss of a node, because members learn of the backup only at their next poll.
const SCHEDULES: [[Drill; 3]; 3] = [
    [Drill::FullDisk, Drill::WrongClock, Drill::StalledDisk],
    [Drill::DistantPeer, Drill::CutLink, Drill::AllLinksCut],
    [Drill::SlowDisk, Drill::KilledNode, Drill::PausedNode],
];

/// The findings that a fault must produce, and those that may follow from it.
struct Diagnosis {
    causes: Vec<Cause>,
    effects: Vec<Cause>,
}

impl Diagnosis {
    fn matches(&self, findings: &[HealthFinding]) -> bool {
        let is_explained = |finding: &HealthFinding| {
            is_about_the_past(finding)
                || self.causes.iter().chain(&self.effects).any(|it| it.matches(finding))
        };
        self.causes.iter().all(|cause| cause.is_in(findings)) && findings.iter().all(is_explained)
    }
}

/// The elections that faults have caused are reported for five minutes.
fn is_about_the_past(finding: &HealthFinding) -> bool {
    finding.code == RepeatedElections.code()
}

/// Runs every drill in `dir`, on nodes that `seed` picks. Returns a line for each finding, or `None` if the machine lacks a requirement.
///
/// # Errors
/// Fails if `holdfast doctor` misses a fault, or keeps reporting one that does not exist.
pub async fn diagnose(
    dir: &Path,
    seed: u64,
    nodes_from: Option<&Path>,
) -> Result<Option<Vec<String>>, String> {
    let setup =
        ClusterSetup { environment: Environment::Degraded, conditions: None, nodes_from, flags: NODE_FLAGS };
    let mut random = fastrand::Rng::with_seed(seed);
    let mut runs = Vec::new();
    for (index, drills) in SCHEDULES.into_iter().enumerate() {
        let dir = dir.join(format!("cluster-{}", index + 1));
        fs::create_dir(&dir).map_err(|error| format!("{}: {error}", dir.display()))?;
        let Some(mut cluster) = TestCluster::start(&dir, &setup).await? else { return Ok(None) };
        let drills = drills.map(|drill| (drill, random.usize(..MEMBERS)));
        runs.push(async move {
            let api = cluster.api.clone();
            let lines = tokio::select! {
                lines = run_drills(&mut cluster, &dir, &drills) => lines,
                never = keep_writing(&api) => match never {},
            };
            cluster.end(lines.is_err()).await?;
            lines.map_err(|why| format!("cluster {}: {why}", index + 1))
        });
    }
    let mut lines = Vec::new();
    let mut errors = Vec::new();
    for result in join_all(runs).await {
        match result {
            Ok(found) => lines.extend(found),
            Err(why) => errors.push(why),
        }
    }
    if errors.is_empty() { Ok(Some(lines)) } else { Err(errors.join("; ")) }
}

/// A light load, so that the disks have something to sync.
async fn keep_writing(api: &ApiClient) -> Infallible {
    let mut shelf = 0;
    loop {
        shelf += 1;
        api.perform_sdk_batch(&[(shelf, Op::Create { item: 0, opening: 1 })]).await;
        sleep(WRITE_INTERVAL).await;
    }
}

async fn run_drills(
    cluster: &mut TestCluster,
    dir: &Path,
    drills: &[(Drill, usize)],
) -> Result<Vec<String>, String> {
    cluster.await_ready().await?;
    let backup = run_cli(cluster, &["backup", &dir.join("backup").display().to_string()]).await?;
    if !backup.status.success() {
        return Err(format!("the backup failed: {}", String::from_utf8_lossy(&backup.stderr)));
    }
    await_findings(cluster, "nothing on a calm cluster", <[_]>::is_empty).await?;
    let mut lines = Vec::new();
    for &(drill, node) in drills {
        let diagnosis = inject(cluster, drill, node).await?;
        let expected = format!("only {:?} during {drill:?}", diagnosis.causes);
        let findings = await_findings(cluster, &expected, |findings| diagnosis.matches(findings)).await?;
        lines.extend(findings.iter().map(|finding| format!("{drill:?}: {}", describe(finding))));
        cluster.heal().await?;
        let expected = format!("nothing after {drill:?}");
        await_findings(cluster, &expected, |findings| findings.iter().all(is_about_the_past)).await?;
    }
    Ok(lines)
}

async fn inject(cluster: &mut TestCluster, drill: Drill, node: usize) -> Result<Diagnosis, String> {
    let peer = (node + 1) % MEMBERS;
    let of_node = |check| Cause::of_node(check, node);
    let behind = |node| [NoQuorum, MemberLagging].map(|check| Cause::of_node(check, node));
    let others = (0..MEMBERS).filter(|&other| other != node);
    let lost_links = others.map(|other| Cause::of_link(PeerUnreachable, node, other));
    let mut effects = Vec::new();
    let causes = match drill {
        Drill::SlowDisk => {
            cluster.disk(node)?.set_latency(FSYNC_LATENCY);
            vec![of_node(SlowFsync)]
        }
        Drill::StalledDisk => {
            cluster.disk(node)?.set(FsyncMode::Stall);
            effects.extend(behind(node));
            vec![of_node(FsyncStalled)]
        }
        Drill::FullDisk => {
            cluster.disk(node)?.report_free_bytes(Some(FREE_BYTES));
            vec![of_node(DiskSpaceLow)]
        }
        Drill::DistantPeer => {
            cluster.set_link(node, peer, LinkState::Delayed { latency: LINK_LATENCY })?;
            vec![Cause::of_link(SlowLink, node, peer)]
        }
        Drill::CutLink => {
            cluster.set_link(node, peer, LinkState::Cut { breaks: false })?;
            effects.extend([node, peer].into_iter().flat_map(behind));
            vec![Cause::of_link(PeerUnreachable, node, peer)]
        }
        Drill::AllLinksCut => {
            cluster.isolate(node).await?;
            cluster.isolate(peer).await?;
            let links = pairs()
                .filter(|(from, to)| from < to)
                .map(|(from, to)| Cause::of_link(PeerUnreachable, from, to));
            (0..MEMBERS).map(|node| Cause::of_node(NoQuorum, node)).chain(links).collect()
        }
        Drill::WrongClock => {
            cluster.clock(node)?.set_ahead_ms(CLOCK_AHEAD_MS);
            vec![of_node(ClockOffset)]
        }
        Drill::KilledNode => {
            cluster.kill(node).await;
            effects.extend(lost_links);
            vec![of_node(NodeUnreachable)]
        }
        Drill::PausedNode => {
            cluster.pause(node).await;
            effects.extend(lost_links);
            vec![of_node(NodeUnreachable)]
        }
    };
    Ok(Diagnosis { causes, effects })
}
