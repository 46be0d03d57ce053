//! Benchmarks Holdfast against PostgreSQL and Valkey on one machine, with the same workload in alternating rounds.
//! `scripts/bench` builds it, gives it a directory and cleans up afterwards. `docs/performance/method.md` explains the method.

mod awake;
mod clients;
mod credentials;
mod endpoint;
mod failure;
mod holdfast;
mod http;
mod load;
mod machine;
mod open_loop;
mod parts;
mod pauses;
mod peers;
mod process;
mod report;
mod requester;
mod room;
mod rounds;
mod stats;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use clap::Parser;
use tokio::signal::unix::{SignalKind, signal};

use crate::awake::Awake;
use crate::credentials::Security;
use crate::failure::{During, Result, fail};
use crate::machine::Machine;
use crate::parts::growth::MANY_ROWS;
use crate::parts::trading::FULL_COMMANDS;
use crate::parts::{Figures, Part};
use crate::process::ProcessRegistry;
use crate::report::{Build, Report};
use crate::room::RunConfig;

/// The default number of rounds with `--quick`.
const QUICK_ROUNDS: u16 = 1;

/// Measures Holdfast beside PostgreSQL and Valkey.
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
    /// Rounds of each part [default: 3 to 10, or 1 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=1000))]
    rounds: Option<u16>,
    /// Seconds of each measurement [default: 1 or 2, or 1 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=60))]
    seconds: Option<u64>,
    /// Rows of the larger cluster of `growth` [default: 10000000, or 100000 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(10_001..=100_000_000))]
    growth_rows: Option<u64>,
    /// Holds that are due at once in `expiry` [default: 1000000, or 100000 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=100_000_000))]
    due_holds: Option<u64>,
    /// Commands of `trading` [default: 20000000, or 2000000 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u64).range(10_000..=1_000_000_000))]
    commands: Option<u64>,
    #[command(flatten)]
    chain: parts::chain::Options,
    /// An empty directory for the data of all servers
    #[arg(long)]
    dir: PathBuf,
    /// An empty directory on a real disk, for `real-disk`, `pipelined` and `read`
    #[arg(long)]
    disk_dir: PathBuf,
    /// Which build the programs in --bin are
    #[arg(long, value_enum, default_value = "plain")]
    build: Build,
    /// The directory with Holdfast's programs
    #[arg(long)]
    bin: PathBuf,
    /// Another build of holdfast-node for `baseline` to compare with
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

    /// The settings of one part, with its own defaults.
    fn config_of(&self, part: Part) -> RunConfig {
        RunConfig {
            dir: if part.is_on_disk() { self.disk_dir.clone() } else { self.dir.clone() },
            bin: self.bin.clone(),
            node: self.bin.join("holdfast-node"),
            baseline_node: self.baseline_node.clone(),
            compared_node: self.compared_node.clone().unwrap_or_else(|| self.bin.join("holdfast-node")),
            rounds: self.rounds(part.rounds()),
            seconds: self.seconds.unwrap_or(if self.quick { 1 } else { part.seconds() }),
            security: if self.plaintext { Security::Plaintext } else { Security::ApiKey },
            growth_rows: self.growth_rows.unwrap_or(if self.quick { 100_000 } else { MANY_ROWS }),
            due_holds: self.due_holds.unwrap_or(if self.quick { 100_000 } else { 1_000_000 }),
            commands: self.commands.unwrap_or(if self.quick { FULL_COMMANDS / 10 } else { FULL_COMMANDS }),
            chain: self.chain.clone(),
            is_quick: self.quick,
            registry: ProcessRegistry::new(self.dir.join("processes")),
        }
    }
}

fn main() -> ExitCode {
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
    let machine = Machine::detect();
    let _awake = Awake::begin(machine.cores);
    let mut report = Report::new(machine, cli.build);
    let mut failed = Vec::new();
    for part in if cli.parts.is_empty() { Part::full_run() } else { cli.parts.clone() } {
        let config = cli.config_of(part);
        match measure_part(part, &config).await {
            Ok(figures) => {
                failed.extend_from_slice(&figures.failures);
                report.add(figures, &config);
                // A long run may be interrupted, so each part is saved at once.
                report.write(&cli.out)?;
            }
            Err(failure) => {
                eprintln!("  FAILED: {failure}");
                failed.push(failure.to_string());
            }
        }
    }
    report.print();
    if failed.is_empty() { Ok(()) } else { fail(format!("not measured: {}", failed.join("; "))) }
}

async fn measure_part(part: Part, config: &RunConfig) -> Result<Figures> {
    let began = Instant::now();
    eprintln!("{}", part.name());
    config.prepare()?;
    let figures = part.measure(config).await.during(part.name())?;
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
        let parse = |more: &[&str]| {
            let flags = ["holdfast-bench", "--dir", "d", "--disk-dir", "e", "--bin", "b", "--out", "o"];
            Cli::try_parse_from([&flags, more].concat())
        };
        let quick = parse(&["reserve", "failover", "--quick", "--plaintext", "--build", "guided"]).unwrap();
        assert_eq!((&quick.parts[..], quick.build), (&[Part::Reserve, Part::Failover][..], Build::Guided));
        let config = quick.config_of(Part::Reserve);
        assert_eq!((config.rounds, config.security), (1, Security::Plaintext));
        let full = parse(&[]).unwrap();
        let configs = [Part::Reserve, Part::Read].map(|part| full.config_of(part));
        assert_eq!((configs[0].security, full.build), (Security::ApiKey, Build::Plain));
        assert_eq!(configs.map(|it| (it.rounds, it.dir)), [(5, "d".into()), (10, "e".into())]);
        assert!(parse(&["--rounds", "0"]).is_err());
        assert!(parse(&["baseline"]).is_err() && parse(&["baseline", "--baseline-node", "n"]).is_ok());
    }
}
