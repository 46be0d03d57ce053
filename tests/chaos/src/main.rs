//! `holdfast-chaos`: rounds of faults against clusters of real processes, or the check of a round that failed once more.

use std::env;
use std::fs;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{self, ExitCode, Stdio};
use std::time::{Duration, Instant};

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Parser, Subcommand, ValueEnum};
use holdfast_chaos::{Fault, Ground, Load, Outcome, Plan, Tally, recheck, run};
use tempfile::TempDir;
use tokio::signal::unix::{SignalKind, signal};

/// What is asked and answered is made of small pieces, and the nodes need the processors as well.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How long processes that were killed may take to be gone.
const GONE_WITHIN: Duration = Duration::from_secs(10);

/// Real nodes under faults, and the check of what their clients saw
#[derive(Debug, Parser)]
#[command(name = "holdfast-chaos")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run rounds of faults
    Run(Run),
    /// Check a history and a ledger that a round left, once more
    Check {
        /// The directory
        dir: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
struct Run {
    /// Minutes of faults; there is at least one round on each ground that they need
    #[arg(long, default_value_t = 3.0)]
    minutes: f64,
    /// Classes of faults, separated by commas
    #[arg(long, default_value = MIXED, value_delimiter = ',', value_parser = classes())]
    fault: Vec<String>,
    /// Seconds of faults in one round, which has a cluster of its own
    #[arg(long, default_value_t = 45, value_parser = clap::value_parser!(u64).range(1..))]
    round_seconds: u64,
    /// Clients
    #[arg(long, default_value_t = 64, value_parser = clap::value_parser!(u32).range(1..))]
    clients: u32,
    /// Operations a second that they ask for altogether
    #[arg(long, default_value_t = 1500, value_parser = clap::value_parser!(u32).range(1..))]
    rate: u32,
    /// In place of minutes: kill the leader so often in one round, and measure how long no write is answered
    #[arg(long)]
    kills: Option<u32>,
    /// Where the schedule of faults comes from; each round adds 1
    #[arg(long)]
    seed: Option<u64>,
    /// Directory for what failing rounds leave [default: the one for temporary files]
    #[arg(long)]
    keep: Option<PathBuf>,
}

/// Findings of each failed round that are told again at the end.
const FINDINGS_AT_THE_END: usize = 5;

/// The name of all classes together.
const MIXED: &str = "mixed";

/// Set for a process that has mounts of its own.
const HAS_MOUNTS: &str = "HOLDFAST_CHAOS_HAS_MOUNTS";

/// Goes on in a mount namespace of its own where it may: whatever is mounted there goes with it, even when it is killed.
fn have_own_mounts() {
    let unshare = || {
        let mut command = process::Command::new("unshare");
        command.args(["--mount", "--propagation", "private"]);
        command
    };
    let is_possible = || {
        let status = unshare().arg("true").stderr(Stdio::null()).status();
        status.is_ok_and(|status| status.success())
    };
    if env::var_os(HAS_MOUNTS).is_some() || !is_possible() {
        return;
    }
    if let Ok(program) = env::current_exe() {
        let error = unshare().arg(program).args(env::args_os().skip(1)).env(HAS_MOUNTS, "1").exec();
        eprintln!("holdfast-chaos: goes on without mounts of its own: {error}");
    }
}

fn main() -> ExitCode {
    have_own_mounts();
    let done = match Cli::parse().command {
        Command::Check { dir } => check(&dir),
        Command::Run(run) => soak(&run),
    };
    done.unwrap_or_else(|why| {
        eprintln!("holdfast-chaos: {why}");
        ExitCode::FAILURE
    })
}

fn check(dir: &Path) -> Result<ExitCode, String> {
    let report = recheck(dir)?;
    println!("{report}");
    println!("  done+refused: {}", report.kinds);
    println!("  deferred workload: {}", report.deferred);
    for violation in &report.violations {
        println!("  {violation}");
    }
    Ok(if report.violations.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// What may be asked for.
fn classes() -> PossibleValuesParser {
    let classes = Fault::value_variants().iter().filter_map(ValueEnum::to_possible_value);
    PossibleValuesParser::new(classes.chain([PossibleValue::new(MIXED).help("All of them")]))
}

/// The classes that were asked for.
fn faults(names: &[String]) -> Vec<Fault> {
    let is_asked_for = |fault: &&Fault| {
        let class = fault.to_possible_value();
        names
            .iter()
            .any(|name| name == MIXED || class.as_ref().is_some_and(|class| class.matches(name, false)))
    };
    Fault::value_variants().iter().filter(is_asked_for).copied().collect()
}

/// The grounds that faults need, in turn.
fn grounds(faults: &[Fault]) -> Vec<Ground> {
    let mut grounds: Vec<Ground> = Vec::new();
    for ground in faults.iter().filter_map(|fault| fault.only_on()) {
        if !grounds.contains(&ground) {
            grounds.push(ground);
        }
    }
    if faults.iter().any(|fault| !grounds.iter().any(|&ground| fault.fits(ground))) {
        grounds.push(Ground::Proxies);
    }
    grounds
}

/// The ground of the next round: the one that had the fewest. Each has one, even when the time is over.
fn next_ground(faults: &[Fault], used: &[Ground], is_over: bool) -> Option<Ground> {
    let times = |ground: &Ground| used.iter().filter(|&other| other == ground).count();
    grounds(faults).into_iter().min_by_key(times).filter(|ground| !is_over || times(ground) == 0)
}

fn soak(asked: &Run) -> Result<ExitCode, String> {
    // Where outages are measured, nothing else is to happen.
    let mut faults = if asked.kills.is_some() { vec![Fault::LeaderKill] } else { faults(&asked.fault) };
    let seed = asked.seed.unwrap_or_else(|| fastrand::u64(..1 << 32));
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
    let runtime = runtime.map_err(|error| error.to_string())?;
    let minutes = |rounds: usize| rounds as f64 * asked.round_seconds as f64 / 60.0;
    let is_over = |rounds| asked.kills.is_some() || minutes(rounds) >= asked.minutes;
    let (mut used, mut failed, mut tally, mut is_interrupted) =
        (Vec::new(), Vec::new(), Tally::default(), false);
    while let Some(ground) = next_ground(&faults, &used, is_over(used.len())) {
        let plan = Plan {
            faults: faults.iter().filter(|fault| fault.fits(ground)).copied().collect(),
            ground,
            length: Duration::from_secs(asked.round_seconds),
            seed: seed + used.len() as u64,
            clients: asked.clients,
            rate: asked.rate,
            kills: asked.kills,
        };
        let base = asked.keep.clone().unwrap_or_else(env::temp_dir);
        let dir = tempfile::Builder::new().prefix("holdfast-chaos-").tempdir_in(base);
        let dir = dir.map_err(|error| format!("no directory: {error}"))?;
        let round = runtime.block_on(unless_interrupted(run(dir.path(), &plan, &mut tally.made)));
        let Some(done) = round? else {
            is_interrupted = true;
            remove(dir);
            break;
        };
        let Some(done) = done.transpose() else {
            // What needs that ground is left out from now on.
            faults.retain(|fault| fault.only_on() != Some(ground));
            continue;
        };
        used.push(ground);
        print!("round {}, seed {}, {ground:?}: ", used.len(), plan.seed);
        let findings = findings(done, &mut tally);
        if !findings.is_empty() {
            println!("  failed; everything is kept in {}", dir.keep().display());
            failed.push((used.len(), findings));
        }
    }
    // A check that goes on is not waited for.
    runtime.shutdown_background();
    println!("{tally}");
    let gaps = if asked.kills.is_some() || is_interrupted { Vec::new() } else { tally.gaps(&faults) };
    gaps.iter().for_each(|gap| println!("failed: {gap}"));
    // Once more, since the last lines are what is read, and may be all that is left.
    for (round, findings) in &failed {
        findings
            .iter()
            .take(FINDINGS_AT_THE_END)
            .for_each(|finding| println!("round {round} failed: {finding}"));
    }
    println!("{} rounds, {} failed", used.len(), failed.len());
    if is_interrupted {
        return Err("interrupted".into());
    }
    Ok(if failed.is_empty() && gaps.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// What work comes to; none when this process is asked to end meanwhile. The work is dropped then, and the nodes end with it.
async fn unless_interrupted<T>(work: impl Future<Output = T>) -> Result<Option<T>, String> {
    let told = |kind| signal(kind).map_err(|error| format!("signals: {error}"));
    let (mut interrupt, mut terminate) = (told(SignalKind::interrupt())?, told(SignalKind::terminate())?);
    tokio::select! {
        done = work => Ok(Some(done)),
        _ = interrupt.recv() => Ok(None),
        _ = terminate.recv() => Ok(None),
    }
}

/// Removes what a round has left. Its nodes are killed, but some may not be gone yet, and still write.
fn remove(dir: TempDir) {
    let dir = dir.keep();
    let start = Instant::now();
    while fs::remove_dir_all(&dir).is_err() && dir.exists() && start.elapsed() < GONE_WITHIN {
        std::thread::sleep(Duration::from_millis(10));
    }
}

/// Tells what came of a round, and adds it to the others; returns what must not be.
fn findings(done: Result<Outcome, String>, tally: &mut Tally) -> Vec<String> {
    let outcome = match done {
        Ok(outcome) => outcome,
        Err(why) => {
            println!("{why}");
            return vec![why];
        }
    };
    tally.add(&outcome);
    println!("{}", describe(&outcome));
    println!("  done+refused: {}", outcome.report.kinds);
    println!("  deferred workload: {}", outcome.report.deferred);
    outcome.report.violations.iter().for_each(|violation| println!("  {violation}"));
    outcome.report.violations
}

fn describe(outcome: &Outcome) -> String {
    let load = Load(outcome.report.operations(), outcome.worked);
    let mut text = format!(
        "{load}; {}; {} archive hits; faults: {}",
        outcome.report, outcome.archive_hits, outcome.made
    );
    let mut outages = outcome.outages.clone();
    outages.sort_unstable();
    if let Some(most) = outages.last() {
        let part = |percent: usize| outages[(outages.len() * percent).div_ceil(100) - 1].as_millis();
        text += &format!(
            "; {} leader kills: no write answered for p50 {} ms, p99 {} ms, max {} ms",
            outages.len(),
            part(50),
            part(99),
            most.as_millis()
        );
    }
    text
}
