//! Benchmarks Holdfast against PostgreSQL, Valkey and etcd on one machine, with the same workload in alternating rounds.
//! `scripts/bench` builds it, gives it a directory and cleans up afterwards. `docs/performance.md` explains the method and results.

mod awake;
mod clients;
mod credentials;
mod delays;
mod endpoint;
mod etcd;
mod failure;
mod holdfast;
mod http;
mod load;
mod machine;
mod open_loop;
mod parts;
mod pauses;
mod postgres;
mod process;
mod profiler;
mod report;
mod room;
mod rounds;
mod stats;
mod subscribers;
mod valkey;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use clap::Parser;
use tokio::signal::unix::{SignalKind, signal};

use crate::awake::Awake;
use crate::credentials::Security;
use crate::failure::{During, Result, fail};
use crate::machine::Machine;
use crate::parts::state::growth::MANY_ROWS;
use crate::parts::trading::FULL_COMMANDS;
use crate::parts::trading::chain::Chain;
use crate::parts::{Figures, Part, ROUNDS};
use crate::process::ProcessRegistry;
use crate::report::Report;
use crate::room::RunConfig;

/// The default number of rounds with `--quick`.
const QUICK_ROUNDS: u16 = 1;

/// Measures Holdfast beside PostgreSQL, Valkey and etcd.
#[derive(Debug, Parser)]
#[command(name = "holdfast-bench", max_term_width = 110)]
struct Cli {
    /// The parts to measure [default: those of the performance and sizing pages]
    #[arg(value_enum)]
    parts: Vec<Part>,
    /// Fewer and shorter measurements
    #[arg(long)]
    quick: bool,
    /// Run Holdfast without TLS and authentication
    #[arg(long)]
    plaintext: bool,
    /// Rounds of each part [default: 2 to 10, or 1 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=1000))]
    rounds: Option<u16>,
    /// Seconds of each measurement [default: 1 to 3, or 1 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=60))]
    seconds: Option<u64>,
    /// Rows of the larger cluster of `growth`, and of `backup` [default: 10000000 and 1000000, or 100000 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(10_001..=100_000_000))]
    growth_rows: Option<u64>,
    /// Holds that are due at once in `expiry` [default: 1000000, or 100000 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=100_000_000))]
    due_holds: Option<u64>,
    /// Commands of `trading`, and archived records of `archive` [default: 20000000, or 2000000 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(10_000..=1_000_000_000))]
    commands: Option<u64>,
    /// Size on disk of each store of `ledger`, in GB [default: 10, or 1 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    ledger_gb: Option<u64>,
    #[command(flatten)]
    agent: parts::agent::Options,
    #[command(flatten)]
    chain: parts::chain::Options,
    /// An empty directory for the data of all servers
    #[arg(long)]
    dir: PathBuf,
    /// An empty directory on a real disk, for `real-disk` and `disk-tail`
    #[arg(long, required_if_eq_any([("parts", "real-disk"), ("parts", "disk-tail")]))]
    disk_dir: Option<PathBuf>,
    /// The directory with Holdfast's programs
    #[arg(long)]
    bin: PathBuf,
    /// Another build of holdfast-node for `age`, `baseline`, `chain` and `fulfillment` to compare with
    #[arg(long, required_if_eq("parts", "baseline"))]
    baseline_node: Option<PathBuf>,
    /// The build to compare with --baseline-node [default: the holdfast-node in --bin]
    #[arg(long)]
    compared_node: Option<PathBuf>,
    /// The directory to write the report to
    #[arg(long)]
    out: PathBuf,
}

impl Cli {
    /// Returns the number of rounds of a benchmark whose default is `usual`, after applying `--rounds` and `--quick`.
    fn rounds(&self, usual: u16) -> usize {
        usize::from(self.rounds.unwrap_or(if self.quick { usual.min(QUICK_ROUNDS) } else { usual }))
    }

    /// The parts to measure, in order. A full run leaves out those whose flag is missing.
    fn parts(&self) -> Vec<Part> {
        let mut parts = if self.parts.is_empty() { Part::full_run() } else { self.parts.clone() };
        parts.retain(|&part| part != Part::Baseline || self.baseline_node.is_some());
        parts.retain(|&part| part != Part::RealDisk || self.disk_dir.is_some());
        parts.sort_by_key(|part| part.turn());
        parts
    }

    /// The settings of one part, with its own defaults.
    fn config_of(&self, part: Part) -> RunConfig {
        let mut config = self.config();
        config.rounds = self.rounds(part.rounds());
        if !self.quick {
            config.seconds = self.seconds.unwrap_or(part.seconds());
            if part == Part::Growth {
                config.growth_rows = self.growth_rows.unwrap_or(MANY_ROWS);
            }
        }
        config
    }

    fn config(&self) -> RunConfig {
        RunConfig {
            dir: self.dir.clone(),
            disk_dir: self.disk_dir.clone().unwrap_or_default(),
            bin: self.bin.clone(),
            node: self.bin.join("holdfast-node"),
            baseline_node: self.baseline_node.clone(),
            compared_node: self.compared_node.clone().unwrap_or_else(|| self.bin.join("holdfast-node")),
            rounds: self.rounds(ROUNDS),
            seconds: self.seconds.unwrap_or(1),
            security: if self.plaintext { Security::Plaintext } else { Security::ApiKey },
            growth_rows: self.growth_rows.unwrap_or(if self.quick { 100_000 } else { 1_000_000 }),
            due_holds: self.due_holds.unwrap_or(if self.quick { 100_000 } else { 1_000_000 }),
            commands: self.commands.unwrap_or(if self.quick { FULL_COMMANDS / 10 } else { FULL_COMMANDS }),
            ledger_gb: self.ledger_gb.unwrap_or(if self.quick { 1 } else { 10 }),
            agent: self.agent.clone(),
            chain: self.chain.clone(),
            is_quick: self.quick,
            registry: ProcessRegistry::new(self.dir.join("processes")),
        }
    }
}

fn main() -> ExitCode {
    parts::state::ledger::run_step_if_child();
    let cli = Cli::parse();
    // One worker thread sends all requests. With two, each would sleep more often, and the servers would pay for waking them.
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let done = match runtime {
        Ok(runtime) => runtime.block_on(until_interrupted(&cli)),
        Err(error) => fail(format!("no runtime: {error}")),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("holdfast-bench: {failure}");
            ExitCode::FAILURE
        }
    }
}

/// Runs the benchmark until SIGINT or SIGTERM. Cancelling it drops, and so stops, every process that it started.
async fn until_interrupted(cli: &Cli) -> Result<()> {
    let mut interrupt = signal(SignalKind::interrupt()).during("signals")?;
    let mut terminate = signal(SignalKind::terminate()).during("signals")?;
    tokio::select! {
        done = run(cli) => done,
        _ = interrupt.recv() => fail("interrupted"),
        _ = terminate.recv() => fail("terminated"),
    }
}

async fn run(cli: &Cli) -> Result<()> {
    let config = cli.config();
    config.prepare()?;
    let machine = Machine::detect(&config);
    let _awake = Awake::begin(machine.cores);
    let mut shared = None;
    let mut report = Report::new(machine);
    let mut failed = Vec::new();
    for part in cli.parts() {
        let config = cli.config_of(part);
        match measure_part(part, &config, &mut shared).await {
            Ok(figures) => {
                failed.extend_from_slice(&figures.failures);
                report.add(figures, &config);
            }
            Err(failure) => {
                eprintln!("  FAILED: {failure}");
                failed.push(failure.to_string());
            }
        }
    }
    drop(shared);
    report.print();
    report.write(&cli.out)?;
    if failed.is_empty() { Ok(()) } else { fail(format!("not measured: {}", failed.join("; "))) }
}

async fn measure_part(part: Part, config: &RunConfig, shared: &mut Option<Chain>) -> Result<Figures> {
    let began = Instant::now();
    eprintln!("{}", part.name());
    let figures = part.measure(config, shared).await.during(part.name())?;
    for check in &figures.checks {
        eprintln!("  {check}");
    }
    eprintln!("  {:.0} s", began.elapsed().as_secs_f64());
    Ok(figures)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_line_is_parsed_with_defaults_and_validated() {
        let line =
            ["holdfast-bench", "reserve", "failover", "--quick", "--dir", "d", "--bin", "b", "--out", "o"];
        let cli = Cli::try_parse_from(line).unwrap();
        assert_eq!(cli.parts, [Part::Reserve, Part::Failover]);
        assert_eq!(cli.config().rounds, 1);
        let full = Cli::try_parse_from(["holdfast-bench", "--dir", "d", "--bin", "b", "--out", "o"]).unwrap();
        assert_eq!(full.config().rounds, 5);
        assert_eq!(full.config().security, Security::ApiKey);
        let plaintext = Cli::try_parse_from([&line[..], &["--plaintext"]].concat()).unwrap();
        assert_eq!(plaintext.config().security, Security::Plaintext);
        assert_eq!([Part::Hot, Part::Delay].map(|part| full.rounds(part.rounds())), [10, 5]);
        assert!(Cli::try_parse_from([&line[..], &["--rounds", "0"]].concat()).is_err());
        let baseline = [&line[..], &["baseline"]].concat();
        assert!(Cli::try_parse_from(&baseline).is_err());
        assert!(Cli::try_parse_from([&baseline[..], &["--baseline-node", "n"]].concat()).is_ok());
    }

    #[test]
    fn parts_that_share_the_full_archive_run_last_and_in_order() {
        let flags = ["--dir", "d", "--disk-dir", "e", "--bin", "b", "--out", "o"];
        let line = [&["holdfast-bench", "real-disk", "reserve", "hot", "trading"][..], &flags].concat();
        let cli = Cli::try_parse_from(line).unwrap();
        assert_eq!(cli.parts(), [Part::Hot, Part::Trading, Part::Reserve, Part::RealDisk]);
        assert_eq!(
            [Part::Growth, Part::Backup].map(|part| cli.config_of(part).growth_rows),
            [10_000_000, 1_000_000]
        );
    }
}
