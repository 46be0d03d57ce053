//! The command generator's command line. It runs seeds, and prints their coverage and their failures by kind.

use std::error::Error;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use holdfast_model::{MODEL_VERSION, VERSION_10};
use holdfast_oracles::commands::{Recording, Rules, Run, search};
use holdfast_test_allocator as _;

/// A run of at least this many seeds must see every kind of command accepted, unless its model version lacks some.
const COVERING_SEEDS: u64 = 1000;

/// Applies random commands of every kind to the state machine, and checks the state after each.
#[derive(Parser)]
struct Args {
    /// The number of seeds to run.
    #[arg(long, default_value_t = 10_000)]
    seeds: u64,
    /// The first seed.
    #[arg(long, default_value_t = 1)]
    from: u64,
    /// The number of seeds to run in parallel.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// Run only this seed, and print its requests, replies and records.
    #[arg(long, value_name = "SEED")]
    trace: Option<u64>,
    /// Run every seed at this model version. By default, seeds run the newest, version 10, or cross from that to the newest.
    #[arg(long, value_parser = clap::value_parser!(u32).range(i64::from(VERSION_10)..=i64::from(MODEL_VERSION)))]
    model_version: Option<u32>,
    /// The number of submissions in every seed. By default, seeds have 6 or 48.
    #[arg(long)]
    steps: Option<usize>,
    /// Write the seeds' entries to this file, with checksums of their replies, ledger records and digests.
    #[arg(long, value_name = "FILE", conflicts_with = "trace")]
    record: Option<PathBuf>,
    /// Apply the entries that --record wrote, and fail if a checksum differs.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["trace", "record"])]
    replay: Option<PathBuf>,
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let args = Args::parse();
    let rules = |seed| {
        let rules = args.model_version.map_or(Rules::of_seed(seed), Rules::at);
        Rules { steps: args.steps.unwrap_or(rules.steps), ..rules }
    };
    let seeds = args.from..args.from.saturating_add(args.seeds);
    let has_passed = if let Some(path) = &args.record {
        let recordings = Vec::from_iter(seeds.map(|seed| Recording::of(seed, rules(seed))));
        std::fs::write(path, Recording::encode_all(&recordings))?;
        true
    } else if let Some(path) = &args.replay {
        let recordings = Recording::decode_all(&std::fs::read(path)?)?;
        let changed = Vec::from_iter(recordings.iter().filter(|it| !it.replays_alike()).map(|it| it.seed));
        let entries: usize = recordings.iter().map(|it| it.entries.len()).sum();
        println!("{} seeds, {entries} entries; seeds that differ: {changed:?}", recordings.len());
        changed.is_empty()
    } else if let Some(seed) = args.trace {
        let mut run = Run::new(seed, rules(seed));
        run.is_traced = true;
        let failure = run.play().err();
        println!("seed {seed}: {}", failure.as_ref().map_or("passed".to_owned(), ToString::to_string));
        failure.is_none()
    } else {
        let summary = search(seeds, args.jobs, rules);
        println!("{summary}");
        let must_cover =
            args.seeds >= COVERING_SEEDS && args.model_version.is_none_or(|it| it == MODEL_VERSION);
        summary.failures.is_empty() && (!must_cover || summary.never_accepted().is_empty())
    };
    Ok(if has_passed { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
