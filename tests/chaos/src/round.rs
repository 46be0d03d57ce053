//! Runs one round: starts a cluster, its clients and its feed consumers, injects faults, heals them, waits for recovery and checks the
//! history. Only a failed round keeps its directory.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use serde_json::{Value, json};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, sleep};

use crate::agents::Agents;
use crate::archive::{self, HitCounter};
use crate::auth::{self, StoreKeys};
use crate::check::{Coverage, Report, check};
use crate::clients::Clients;
use crate::conditions::Conditions;
use crate::consumer::{Consumer, Transport};
use crate::deferred::{DeferredClients, Workload, shop};
use crate::faults::{Fault, FaultCounts, Nemesis, last_lines};
use crate::history::{self, History};
use crate::kills;
use crate::probes::{Probes, record_lot_lists};
use crate::site::{ClusterSetup, Environment, MEMBERS, RECOVERY_TIMEOUT, TestCluster};
use crate::web::ApiClient;

/// Without a reserve of disk space, `disk-full` reaches the nodes' writes.
const NODE_FLAGS: &[&str] = &["--min-free-mib", "0"];

/// The timeout for reading one ledger page or running one audit.
const PAGE_TIMEOUT: Duration = Duration::from_secs(60);

/// The number of records per ledger page.
const PAGE_RECORDS: u64 = 5000;

/// A round at least this long fails unless at least one archive lookup found a record.
const MIN_LENGTH_FOR_HITS: Duration = Duration::from_secs(10);

/// A round at least this long fails unless the deferred-order workload reached every required coverage case.
const MIN_LENGTH_FOR_COVERAGE: Duration = Duration::from_secs(45);

/// How long the clients may continue after recovery to reach a missing coverage case. The checker reports one that is still missing.
const COVERAGE_TIMEOUT: Duration = Duration::from_secs(120);

/// The name of the history file in a round's directory.
pub const HISTORY: &str = "history.jsonl";

/// The name of the ledger file in a round's directory.
pub const LEDGER: &str = "ledger.jsonl";

/// The parameters of a round.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The faults to choose from.
    pub faults: Vec<Fault>,
    /// The network and disks that the nodes run on.
    pub environment: Environment,
    /// The disk latency, link latency and clock error that last for the whole round.
    pub conditions: Option<Conditions>,
    /// The directory of `holdfast-node` and `holdfast-order`, if not that of this build.
    pub nodes_from: Option<PathBuf>,
    /// The minimum time for which faults are injected.
    pub length: Duration,
    /// The seed of the fault schedule.
    pub seed: u64,
    /// The number of concurrent clients.
    pub clients: u32,
    /// The target operations per second across all clients.
    pub rate: u32,
    /// If set, the round ignores `length`, kills the leader this many times and measures each outage.
    pub kills: Option<u32>,
}

impl Plan {
    /// The nodes of a release get only the requests that mean the same to them.
    fn requires_coverage(&self) -> bool {
        self.kills.is_none()
            && self.nodes_from.is_none()
            && self.conditions.is_none()
            && self.length >= MIN_LENGTH_FOR_COVERAGE
    }
}

/// The results of a round.
#[derive(Debug, Default)]
pub struct Outcome {
    /// The checkers' report.
    pub report: Report,
    /// How long the clients ran.
    pub load_duration: Duration,
    /// The counts of injected faults.
    pub injected: FaultCounts,
    /// The write outage after each leader kill, with `--kills`.
    pub outages: Vec<Duration>,
    /// A lower bound on the look-ups that found an archived record.
    pub archive_hits: u64,
}

/// Runs a round in `dir`, and adds its faults to the run's counts. Returns `None` if its environment is unavailable on this machine.
///
/// # Errors
/// Fails if the cluster does not start, react to a fault or recover correctly. The checkers' violations are in the report instead.
pub async fn run(dir: &Path, plan: &Plan, injected: &mut FaultCounts) -> Result<Option<Outcome>, String> {
    let setup = ClusterSetup {
        environment: plan.environment,
        conditions: plan.conditions,
        nodes_from: plan.nodes_from.as_deref(),
        flags: NODE_FLAGS,
    };
    let Some(cluster) = TestCluster::start(dir, &setup).await? else { return Ok(None) };
    let history = History::create(&dir.join(HISTORY), plan.seed).map_err(|error| error.to_string())?;
    if let Some(conditions) = plan.conditions {
        history.conditions(conditions);
    }
    let history = Arc::new(history);
    let api = cluster.api.clone();
    let started = match prepare(&cluster, plan).await {
        Ok(keys) => Probes::start(&cluster, &history, dir, setup.nodes_from, RECOVERY_TIMEOUT)
            .await
            .map(|probes| (probes, keys)),
        Err(why) => Err(why),
    };
    let (probes, keys) = match started {
        Ok(started) => started,
        Err(why) => {
            cluster.end(true).await?;
            return Err(why);
        }
    };
    let readers = Readers::start(&api, &history);
    let mut nemesis = Nemesis::new(cluster, &history, probes.progress(), &plan.faults, plan.seed, injected);
    let mut outcome = Outcome::default();
    let survived = run_workload(&mut nemesis, probes, keys, plan, &history, dir, &mut outcome).await;
    let cluster = nemesis.into_cluster();
    let settled = match survived {
        Ok(()) => settle(&api, readers, &history, dir).await,
        Err(why) => Err(why),
    };
    let settled = match settled {
        Ok(()) if plan.nodes_from.is_none() => record_lot_lists(&api, &history).await,
        other => other,
    };
    history.flush();
    let verdict = match settled {
        Ok(()) => check_round(dir, &cluster, plan, outcome).await,
        Err(why) => Err(why),
    };
    let passed = verdict.as_ref().is_ok_and(|outcome| outcome.report.violations.is_empty());
    cluster.end(!passed).await?;
    verdict.map(Some)
}

/// Waits for the new cluster, configures it and creates the stores' API keys. A round that measures failover keeps the default
/// settings.
async fn prepare(cluster: &TestCluster, plan: &Plan) -> Result<StoreKeys, String> {
    cluster.await_ready().await.map_err(|why| format!("the new cluster: {why}"))?;
    let api = &cluster.api;
    if plan.kills.is_none() {
        let mut settings = if plan.nodes_from.is_none() { shop::settings() } else { json!({}) };
        settings["recentHistoryBytes"] = archive::recent_history_bytes(plan).into();
        api.configure(settings, RECOVERY_TIMEOUT).await?;
    }
    auth::create_store_keys(api, RECOVERY_TIMEOUT).await
}

/// Checks the history and the round's coverage, and looks for panics in the nodes' output.
async fn check_round(
    dir: &Path,
    cluster: &TestCluster,
    plan: &Plan,
    mut outcome: Outcome,
) -> Result<Outcome, String> {
    let seen = dir.to_owned();
    let checked = spawn_blocking(move || recheck(&seen)).await;
    outcome.report = checked.map_err(|error| error.to_string())??;
    if outcome.archive_hits == 0 && plan.kills.is_none() && plan.length >= MIN_LENGTH_FOR_HITS {
        outcome
            .report
            .violation("archive", "no look-up found an archived record, so the archive was not tested");
    }
    let missing = outcome.report.deferred.missing();
    if !missing.is_empty() && plan.requires_coverage() {
        outcome.report.violation("coverage", format_args!("the deferred workload never reached {missing:?}"));
    }
    if outcome.report.launch_refusals == 0 && plan.requires_coverage() {
        outcome.report.violation("coverage", "no bot reached the launch's limit");
    }
    if outcome.report.lot_blocks == 0 && plan.requires_coverage() {
        outcome.report.violation("coverage", "the leader blocked no lot");
    }
    for node in 0..MEMBERS {
        let output = cluster.output(node);
        // A corrupt ledger makes sled panic. The node catches and logs each such panic, so those are not violations.
        let mut caught = output.matches("a panic of sled was caught").count();
        let mut is_panic = |line: &&str| {
            let is_panic = line.contains("panicked at");
            let is_caught = is_panic && line.contains("/sled-") && caught > 0;
            caught -= usize::from(is_caught);
            is_panic && !is_caught
        };
        if let Some(line) = output.lines().find(&mut is_panic) {
            outcome.report.violation("panic", format_args!("node {}: {line}", node + 1));
        }
    }
    Ok(outcome)
}

/// Runs the clients while faults are injected and healed, and requires the cluster to recover under load.
async fn run_workload(
    nemesis: &mut Nemesis<'_>,
    probes: Probes,
    keys: StoreKeys,
    plan: &Plan,
    history: &Arc<History>,
    dir: &Path,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let agents = Agents::start(&nemesis.cluster().api, history, dir, plan).await?;
    let begun = Instant::now();
    let hits = HitCounter::start(&nemesis.cluster().api);
    let clients = Clients::start(&nemesis.cluster().api.clone(), history, plan);
    let deferred = DeferredClients::start(&nemesis.cluster().api, history, keys, Workload::of(plan));
    let injection = match plan.kills {
        Some(count) => {
            let outages = kills::kill_leaders(nemesis.cluster(), history, &probes.progress(), count).await;
            outages.map(|outages| outcome.outages = outages)
        }
        None => nemesis.inject_faults(plan.length).await,
    };
    agents.wind_down();
    let recovered = match injection {
        Ok(()) => await_liveness(nemesis.cluster()).await,
        Err(why) => Err(why),
    };
    if recovered.is_ok() && plan.requires_coverage() {
        deferred
            .run_until(COVERAGE_TIMEOUT, |events| Coverage::of_responses(events).missing().is_empty())
            .await;
    }
    let panicked = clients.stop().await + deferred.stop().await;
    outcome.archive_hits = hits.total();
    outcome.load_duration = begun.elapsed();
    let probed = probes.stop().await;
    let agent_faults = agents.stop().await;
    recovered?;
    probed?;
    agent_faults?.into_iter().for_each(|fault| nemesis.count(fault));
    outcome.injected = std::mem::take(&mut nemesis.injected);
    if panicked > 0 { Err(format!("{panicked} clients panicked")) } else { Ok(()) }
}

/// The feed consumers, and the sequence number that each has reached.
struct Readers {
    tasks: JoinSet<()>,
    reached: Vec<Arc<AtomicU64>>,
}

impl Readers {
    /// Starts an unfiltered consumer for each transport, and two consumers that filter by record kind.
    fn start(api: &Arc<ApiClient>, history: &Arc<History>) -> Self {
        let mut readers = Self { tasks: JoinSet::new(), reached: Vec::new() };
        for (name, transport, filter) in [
            ("lines", Transport::Lines, ""),
            ("events", Transport::Events, ""),
            ("sdk", Transport::Sdk, ""),
            ("only RESERVED", Transport::Lines, "&kind=RESERVED"),
            ("only EXPIRED", Transport::Events, "&kind=EXPIRED"),
        ] {
            let (consumer, at) = Consumer::new(name, transport, filter, api, history);
            readers.tasks.spawn(consumer.run());
            readers.reached.push(at);
        }
        readers
    }
}

/// Checks the history and the ledger in a round's directory.
///
/// # Errors
/// Fails if either file cannot be read.
pub fn recheck(dir: &Path) -> Result<Report, String> {
    let named = |path: PathBuf| move |error: std::io::Error| format!("{}: {error}", path.display());
    let events = history::read(&dir.join(HISTORY)).map_err(named(dir.join(HISTORY)))?;
    let text = fs::read_to_string(dir.join(LEDGER)).map_err(named(dir.join(LEDGER)))?;
    let ledger: Result<Vec<Value>, _> = text.lines().map(serde_json::from_str).collect();
    let ledger = ledger.map_err(|error| format!("{}: {error}", dir.join(LEDGER).display()))?;
    Ok(check(&events, &ledger))
}

/// Waits until every node is ready again, and fails if one has exited.
async fn await_liveness(cluster: &mut TestCluster) -> Result<(), String> {
    let recovered = cluster.await_ready().await.map_err(|why| format!("after the faults: {why}"));
    match cluster.crashed().first() {
        Some(node) => {
            Err(format!("node {} exited unexpectedly: {}", node + 1, last_lines(&cluster.output(*node))))
        }
        None => recovered,
    }
}

/// Waits until every feed consumer has reached the cluster's last sequence number.
async fn await_readers(api: &ApiClient, readers: &Readers) -> Result<(), String> {
    let last = await_convergence(api).await?;
    let deadline = Instant::now() + RECOVERY_TIMEOUT;
    for at in &readers.reached {
        while at.load(Ordering::Relaxed) < last {
            if Instant::now() > deadline {
                return Err(format!(
                    "a feed consumer is stuck at record {} of {last}",
                    at.load(Ordering::Relaxed)
                ));
            }
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(())
}

/// Stops the consumers once they have caught up, audits every node and compares the ledgers. The saved ledger covers every record that
/// a consumer received.
async fn settle(api: &ApiClient, mut readers: Readers, history: &History, dir: &Path) -> Result<(), String> {
    let arrived = await_readers(api, &readers).await;
    readers.tasks.shutdown().await;
    history.flush();
    arrived?;
    let last = await_convergence(api).await?;
    for node in 0..MEMBERS {
        let audit = api.get(node, "/audit", PAGE_TIMEOUT).await;
        let Some(audit) = audit else { return Err(format!("node {} did not return an audit", node + 1)) };
        if audit["violations"].as_array().is_none_or(|violations| !violations.is_empty()) {
            return Err(format!("the audit of node {} failed: {}", node + 1, audit["violations"]));
        }
    }
    archive::await_complete(api, RECOVERY_TIMEOUT).await?;
    compare_ledgers(api, last, dir).await
}

/// Waits until all nodes have the same applied index and digest, and no hold is overdue for expiry. Returns the last sequence number.
async fn await_convergence(api: &ApiClient) -> Result<u64, String> {
    let deadline = Instant::now() + RECOVERY_TIMEOUT;
    let mut seen = Vec::new();
    while Instant::now() < deadline {
        seen.clear();
        for node in 0..MEMBERS {
            let status = api.get(node, "/cluster", Duration::from_secs(2)).await.unwrap_or_default();
            seen.push(["appliedIndex", "digest", "appliedSeq", "holdsDue"].map(|part| status[part].clone()));
        }
        let is_over = seen[0][3] == 0 && seen.iter().all(|other| *other == seen[0]);
        if let (true, Some(last)) = (is_over, seen[0][2].as_u64()) {
            return Ok(last);
        }
        sleep(Duration::from_millis(100)).await;
    }
    Err(format!("the nodes did not converge within {RECOVERY_TIMEOUT:?}: {seen:?}"))
}

/// Compares the full ledgers of all nodes, and saves that of the first.
async fn compare_ledgers(api: &ApiClient, last: u64, dir: &Path) -> Result<(), String> {
    let mut first: Vec<Value> = Vec::new();
    for node in 0..MEMBERS {
        let ledger = read_ledger(api, node, last).await?;
        if node == 0 {
            write_ledger(&dir.join(LEDGER), &ledger).map_err(|error| error.to_string())?;
            first = ledger;
        } else if ledger != first {
            let other = dir.join(format!("ledger-of-node-{}.jsonl", node + 1));
            write_ledger(&other, &ledger).map_err(|error| error.to_string())?;
            let place = first.iter().zip(&ledger).position(|(one, two)| one != two);
            let place = place.unwrap_or(first.len().min(ledger.len())) + 1;
            return Err(format!("the ledgers of nodes 1 and {} differ from record {place} on", node + 1));
        }
    }
    Ok(())
}

fn write_ledger(path: &Path, ledger: &[Value]) -> std::io::Result<()> {
    let mut file = std::io::BufWriter::new(fs::File::create(path)?);
    for record in ledger {
        writeln!(file, "{record}")?;
    }
    file.flush()
}

async fn read_ledger(api: &ApiClient, node: usize, last: u64) -> Result<Vec<Value>, String> {
    let mut ledger: Vec<Value> = Vec::new();
    let deadline = Instant::now() + RECOVERY_TIMEOUT;
    while (ledger.len() as u64) < last {
        let path = format!("/movements?after={}&limit={PAGE_RECORDS}", ledger.len());
        let mut page = api.get(node, &path, PAGE_TIMEOUT).await.unwrap_or_default();
        match page["movements"].as_array_mut() {
            Some(records) if !records.is_empty() => ledger.append(records),
            // A node returns an error while it rebuilds its ledger, so retry until the deadline.
            _ if Instant::now() > deadline => {
                return Err(format!("node {} returned only {} of {last} records", node + 1, ledger.len()));
            }
            _ => sleep(Duration::from_millis(100)).await,
        }
    }
    // Holds that expired in the meantime may have added records.
    ledger.truncate(usize::try_from(last).unwrap_or(usize::MAX));
    Ok(ledger)
}
