//! Many seeds pass every check and cover every kind of fault, and each seed is deterministic.

use holdfast_simulation::{Plan, run, run_many};

/// The number of seeds, unless `HOLDFAST_SIMULATION_SEEDS` sets it.
const DEFAULT_SEEDS: u64 = 200;

#[test]
fn many_seeds_pass_every_check_with_full_coverage() {
    let jobs = std::thread::available_parallelism().map_or(2, usize::from);
    let seeds = std::env::var("HOLDFAST_SIMULATION_SEEDS")
        .map_or(DEFAULT_SEEDS, |text| text.parse().expect("a number"));
    let summary = run_many(&Plan { seeds, jobs, ..Plan::default() });
    println!("{}", summary.report());
    assert!(summary.has_passed(), "the simulation failed; see the report above");
}

#[test]
fn the_trace_is_determined_by_the_seed() {
    let runs: Vec<u64> = [7, 7, 8].into_iter().map(|seed| run(seed, false).trace).collect();
    assert_eq!(runs[0], runs[1]);
    assert_ne!(runs[0], runs[2]);
}
