//! The simulator's command line. It runs seeds and prints failed checks, coverage, and the command that reproduces each failure.

use std::process::ExitCode;

use clap::Parser;
use holdfast_simulation::{Plan, run, run_many};

/// A run of at least this many seeds must reach full coverage. Shorter runs are exempt.
const COVERING_SEEDS: u64 = 150;

/// Simulates whole clusters of Holdfast, with faults that are drawn from a seed.
#[derive(Parser)]
struct Args {
    /// The number of seeds to run.
    #[arg(long, default_value_t = 200)]
    seeds: u64,
    /// The first seed.
    #[arg(long, default_value_t = 1)]
    from: u64,
    /// The number of seeds to run in parallel.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// Run only this seed, and print its full trace.
    #[arg(long)]
    trace: Option<u64>,
    /// Plant this bug, and run seeds in order until a check fails.
    #[cfg(feature = "planted-bugs")]
    #[arg(long)]
    planted: Option<String>,
}

/// Plants the named bug and runs seeds in order until a check fails. An unknown name plants nothing.
#[cfg(feature = "planted-bugs")]
fn find(name: &str, args: &Args) -> ExitCode {
    use holdfast_model::planted::{Bug, plant};
    plant(Bug::ALL.into_iter().find(|bug| format!("{bug:?}") == name));
    for seed in args.from..args.from + args.seeds {
        let outcome = run(seed, args.trace == Some(seed));
        if outcome.finding.is_some() {
            println!("{}", outcome.summary());
            return ExitCode::SUCCESS;
        }
    }
    println!("no check failed");
    ExitCode::FAILURE
}

fn main() -> ExitCode {
    let args = Args::parse();
    #[cfg(feature = "planted-bugs")]
    if let Some(name) = &args.planted {
        return find(name, &args);
    }
    if let Some(seed) = args.trace {
        let outcome = run(seed, true);
        println!("{}", outcome.coverage.report());
        println!("{}", outcome.summary());
        return if outcome.finding.is_none() { ExitCode::SUCCESS } else { ExitCode::FAILURE };
    }
    let Args { from, seeds, jobs, .. } = args;
    let summary = run_many(&Plan { from, seeds, jobs, must_cover: seeds >= COVERING_SEEDS });
    println!("{}", summary.report());
    if summary.has_passed() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
