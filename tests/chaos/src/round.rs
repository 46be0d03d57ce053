//! One round: a new cluster, clients and readers, faults, then everything healed, life demanded, and all that was seen
//! checked. A round that passes leaves nothing; one that fails leaves its directory.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use serde_json::Value;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, sleep};

use crate::archive::{self, HitCounter};
use crate::auth::{self, StoreKeys};
use crate::check::{Report, check};
use crate::clients::Clients;
use crate::consumer::{Consumer, Way};
use crate::deferred::DeferredClients;
use crate::faults::{Fault, Made, Nemesis, last_lines};
use crate::history::{self, History};
use crate::kills;
use crate::probes::Probes;
use crate::site::{Ground, MEMBERS, Site};
use crate::web::Web;

/// How long the healed cluster may take to be whole again: a bound on liveness.
const RECOVERY: Duration = Duration::from_secs(90);

/// How long one page of the ledger, or an audit, may take.
const PAGE: Duration = Duration::from_secs(60);

/// Records on one page.
const PAGE_RECORDS: u64 = 5000;

/// A round at least this long fails unless a look-up has found an archived record.
const MIN_LENGTH_FOR_HITS: Duration = Duration::from_secs(10);

/// A round at least this long fails unless the deferred workload has reached every required case.
const MIN_LENGTH_FOR_COVERAGE: Duration = Duration::from_secs(45);

/// The file of the history.
pub const HISTORY: &str = "history.jsonl";

/// The file of the ledger.
pub const LEDGER: &str = "ledger.jsonl";

/// What a round is made of.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The faults to choose from.
    pub faults: Vec<Fault>,
    /// What is between the nodes.
    pub ground: Ground,
    /// How long there are faults.
    pub length: Duration,
    /// Where the schedule of faults comes from.
    pub seed: u64,
    /// Clients.
    pub clients: u32,
    /// Operations a second that they ask for altogether.
    pub rate: u32,
    /// In place of a length: kill the leader so often, and measure.
    pub kills: Option<u32>,
}

/// What came of a round.
#[derive(Debug, Default)]
pub struct Outcome {
    /// What the checks say.
    pub report: Report,
    /// How long clients worked.
    pub worked: Duration,
    /// What was made.
    pub made: Made,
    /// How long no write was answered after each kill of a leader.
    pub outages: Vec<Duration>,
    /// A lower bound on the look-ups that found an archived record.
    pub archive_hits: u64,
}

/// Runs a round in a directory, and adds its faults to those of the run. None when its ground cannot be had here.
///
/// # Errors
/// When the cluster does not behave as it must; the checks' own findings are in the report.
pub async fn run(dir: &Path, plan: &Plan, made: &mut Made) -> Result<Option<Outcome>, String> {
    let Some(site) = Site::start(dir, plan.ground).await? else { return Ok(None) };
    let history = History::create(&dir.join(HISTORY), plan.seed).map_err(|error| error.to_string())?;
    let history = Arc::new(history);
    let web = site.web.clone();
    let started = match prepare(&web, plan).await {
        Ok(keys) => Probes::start(&site, &history, dir, RECOVERY).await.map(|probes| (probes, keys)),
        Err(why) => Err(why),
    };
    let (probes, keys) = match started {
        Ok(started) => started,
        Err(why) => {
            site.end(true).await?;
            return Err(why);
        }
    };
    let readers = Readers::start(&web, &history);
    let mut nemesis = Nemesis::new(site, &history, probes.progress(), &plan.faults, plan.seed, made);
    let mut outcome = Outcome::default();
    let survived = live_through(&mut nemesis, probes, keys, plan, &history, &mut outcome).await;
    let site = nemesis.into_site();
    let settled = match survived {
        Ok(()) => settle(&web, readers, &history, dir).await,
        Err(why) => Err(why),
    };
    history.flush();
    let judged = match settled {
        Ok(()) => judge(dir, &site, plan, outcome).await,
        Err(why) => Err(why),
    };
    let passed = judged.as_ref().is_ok_and(|outcome| outcome.report.violations.is_empty());
    site.end(!passed).await?;
    judged.map(Some)
}

/// Waits for the new cluster, configures it and creates the stores' API keys. A round that measures failover keeps the default
/// settings.
async fn prepare(web: &Web, plan: &Plan) -> Result<StoreKeys, String> {
    await_all(web, "the new cluster", "/readyz").await?;
    if plan.kills.is_none() {
        archive::shrink_recent_history(web, plan.seed, RECOVERY).await?;
    }
    auth::create_store_keys(web, RECOVERY).await
}

/// Checks what was seen, and what the nodes wrote.
async fn judge(dir: &Path, site: &Site, plan: &Plan, mut outcome: Outcome) -> Result<Outcome, String> {
    let seen = dir.to_owned();
    let checked = spawn_blocking(move || recheck(&seen)).await;
    outcome.report = checked.map_err(|error| error.to_string())??;
    if outcome.archive_hits == 0 && plan.kills.is_none() && plan.length >= MIN_LENGTH_FOR_HITS {
        outcome
            .report
            .violation("archive", "no look-up found an archived record, so the archive was not tested");
    }
    let missing = outcome.report.deferred.missing();
    if !missing.is_empty() && plan.kills.is_none() && plan.length >= MIN_LENGTH_FOR_COVERAGE {
        outcome.report.violation("coverage", format_args!("the deferred workload never reached {missing:?}"));
    }
    for node in 0..MEMBERS {
        let output = site.output(node);
        // A damaged ledger makes its library panic, which the node catches, and says each time.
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

/// Clients work, faults are made and healed, and life is demanded under load.
async fn live_through(
    nemesis: &mut Nemesis<'_>,
    probes: Probes,
    keys: StoreKeys,
    plan: &Plan,
    history: &Arc<History>,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let begun = Instant::now();
    let hits = HitCounter::start(&nemesis.site().web);
    let clients = Clients::start(&nemesis.site().web.clone(), history, plan.clients, plan.rate);
    let deferred = DeferredClients::start(&nemesis.site().web, history, keys);
    let raged = match plan.kills {
        Some(count) => {
            let outages = kills::kill_leaders(nemesis.site(), history, &probes.progress(), count).await;
            outages.map(|outages| outcome.outages = outages)
        }
        None => nemesis.rage(plan.length).await,
    };
    let lives = match raged {
        Ok(()) => demand_life(nemesis.site()).await,
        Err(why) => Err(why),
    };
    let panicked = clients.stop().await + deferred.stop().await;
    outcome.archive_hits = hits.total();
    outcome.worked = begun.elapsed();
    outcome.made = std::mem::take(&mut nemesis.made);
    let probed = probes.stop().await;
    lives?;
    probed?;
    if panicked > 0 { Err(format!("{panicked} clients panicked")) } else { Ok(()) }
}

/// Those who read the feed, and how far each has come.
struct Readers {
    tasks: JoinSet<()>,
    reached: Vec<Arc<AtomicU64>>,
}

impl Readers {
    /// Those who want all, in each way that there is, and those who want one kind of records.
    fn start(web: &Arc<Web>, history: &Arc<History>) -> Self {
        let mut readers = Self { tasks: JoinSet::new(), reached: Vec::new() };
        for (name, way, filter) in [
            ("lines", Way::Lines, ""),
            ("events", Way::Events, ""),
            ("sdk", Way::Sdk, ""),
            ("only RESERVED", Way::Lines, "&kind=RESERVED"),
            ("only EXPIRED", Way::Events, "&kind=EXPIRED"),
        ] {
            let (consumer, at) = Consumer::new(name, way, filter, web, history);
            readers.tasks.spawn(consumer.run());
            readers.reached.push(at);
        }
        readers
    }
}

/// Checks the history and the ledger that lie in a directory.
///
/// # Errors
/// When they cannot be read.
pub fn recheck(dir: &Path) -> Result<Report, String> {
    let named = |path: PathBuf| move |error: std::io::Error| format!("{}: {error}", path.display());
    let events = history::read(&dir.join(HISTORY)).map_err(named(dir.join(HISTORY)))?;
    let text = fs::read_to_string(dir.join(LEDGER)).map_err(named(dir.join(LEDGER)))?;
    let ledger: Result<Vec<Value>, _> = text.lines().map(serde_json::from_str).collect();
    let ledger = ledger.map_err(|error| format!("{}: {error}", dir.join(LEDGER).display()))?;
    Ok(check(&events, &ledger))
}

async fn await_all(web: &Web, what: &str, path: &str) -> Result<(), String> {
    let deadline = Instant::now() + RECOVERY;
    for node in 0..web.count() {
        while web.get(node, path, Duration::from_secs(2)).await.is_none() {
            if Instant::now() > deadline {
                return Err(format!("{what}: node {} does not answer {path} within {RECOVERY:?}", node + 1));
            }
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(())
}

/// All nodes give up-to-date answers again.
async fn demand_life(site: &mut Site) -> Result<(), String> {
    let lives = await_all(&site.web.clone(), "after the faults", "/readyz").await;
    match site.fallen().first() {
        Some(node) => Err(format!("node {} has ended: {}", node + 1, last_lines(&site.output(*node)))),
        None => lives,
    }
}

/// Waits until every reader of the feed has come to where the cluster stands.
async fn await_readers(web: &Web, readers: &Readers) -> Result<(), String> {
    let last = agree(web).await?;
    let deadline = Instant::now() + RECOVERY;
    for at in &readers.reached {
        while at.load(Ordering::Relaxed) < last {
            if Instant::now() > deadline {
                return Err(format!("a reader of the feed is at {} of {last}", at.load(Ordering::Relaxed)));
            }
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(())
}

/// Reads everything from every node and compares; writes the ledger down, which reaches as far as any reader came.
async fn settle(web: &Web, mut readers: Readers, history: &History, dir: &Path) -> Result<(), String> {
    let arrived = await_readers(web, &readers).await;
    readers.tasks.shutdown().await;
    history.flush();
    arrived?;
    let last = agree(web).await?;
    for node in 0..MEMBERS {
        let audit = web.get(node, "/audit", PAGE).await;
        let Some(audit) = audit else { return Err(format!("node {} gives no audit", node + 1)) };
        if audit["violations"].as_array().is_none_or(|violations| !violations.is_empty()) {
            return Err(format!("the audit of node {}: {}", node + 1, audit["violations"]));
        }
    }
    archive::await_complete(web, RECOVERY).await?;
    compare_ledgers(web, last, dir).await
}

/// Waits until all nodes stand at the same index with the same digest, and no hold is due that was not ended; returns the
/// last sequence.
async fn agree(web: &Web) -> Result<u64, String> {
    let deadline = Instant::now() + RECOVERY;
    let mut seen = Vec::new();
    while Instant::now() < deadline {
        seen.clear();
        for node in 0..MEMBERS {
            let status = web.get(node, "/cluster", Duration::from_secs(2)).await.unwrap_or_default();
            seen.push(["appliedIndex", "digest", "appliedSeq", "holdsDue"].map(|part| status[part].clone()));
        }
        let is_over = seen[0][3] == 0 && seen.iter().all(|other| *other == seen[0]);
        if let (true, Some(last)) = (is_over, seen[0][2].as_u64()) {
            return Ok(last);
        }
        sleep(Duration::from_millis(100)).await;
    }
    Err(format!("the nodes do not come to the same state within {RECOVERY:?}: {seen:?}"))
}

/// Reads the whole ledger of every node; the first one's is written down.
async fn compare_ledgers(web: &Web, last: u64, dir: &Path) -> Result<(), String> {
    let mut first: Vec<Value> = Vec::new();
    for node in 0..MEMBERS {
        let ledger = read_ledger(web, node, last).await?;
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

async fn read_ledger(web: &Web, node: usize, last: u64) -> Result<Vec<Value>, String> {
    let mut ledger: Vec<Value> = Vec::new();
    let deadline = Instant::now() + RECOVERY;
    while (ledger.len() as u64) < last {
        let path = format!("/movements?after={}&limit={PAGE_RECORDS}", ledger.len());
        let mut page = web.get(node, &path, PAGE).await.unwrap_or_default();
        match page["movements"].as_array_mut() {
            Some(records) if !records.is_empty() => ledger.append(records),
            // A ledger that is being rebuilt says so, and is asked again.
            _ if Instant::now() > deadline => {
                return Err(format!("node {} gives {} of {last} records", node + 1, ledger.len()));
            }
            _ => sleep(Duration::from_millis(100)).await,
        }
    }
    // Holds may have ended since.
    ledger.truncate(usize::try_from(last).unwrap_or(usize::MAX));
    Ok(ledger)
}
