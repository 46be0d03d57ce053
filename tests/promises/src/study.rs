//! Runs policies over many seeds, and remembers the results.

use std::cell::LazyCell;
use std::fs;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::ops::Range;
use std::path::{Path, PathBuf};

use crate::chain::simulate;
use crate::outcome::Outcome;
use crate::policy::{Counts, Policy};
use crate::scenario::Scenario;

pub struct Study {
    pub seeds: Range<u64>,
    /// The set-ups in the tables of counts.
    pub setups: Vec<(&'static str, Scenario)>,
    /// A directory that keeps the set-ups' results under all rankings but the count list.
    pub cache: Option<PathBuf>,
    /// In the order of the seeds.
    results: Vec<((Scenario, Policy), Outcome)>,
}

impl Study {
    pub const fn new(seeds: Range<u64>) -> Self {
        Self { seeds, setups: Vec::new(), cache: None, results: Vec::new() }
    }

    /// Runs those of `policies` that are new. Running them together draws each seed's events only once.
    pub fn prepare(&mut self, scenario: Scenario, policies: impl IntoIterator<Item = Policy>) {
        let mut new = Vec::new();
        for policy in policies {
            if !new.contains(&policy) && self.results.iter().all(|(case, _)| *case != (scenario, policy)) {
                new.push(policy);
            }
        }
        if new.is_empty() {
            return;
        }
        let seeds = Vec::from_iter(self.seeds.clone());
        let per_thread = seeds.len().div_ceil(std::thread::available_parallelism().map_or(1, usize::from));
        let cache = self.cache.as_deref().filter(|_| scenario.setup.is_some());
        let run = |&seed: &u64| {
            let events = LazyCell::new(move || scenario.events(seed));
            new.iter().map(move |&policy| {
                let run = || simulate(scenario, seed, &events, policy);
                let outcome = match cache.filter(|_| !matches!(policy.counts, Counts::Listed(_))) {
                    Some(cache) => cached(cache, &format!("{seed} {scenario:?} {policy:?}"), run),
                    None => run(),
                };
                ((scenario, policy), outcome)
            })
        };
        std::thread::scope(|scope| {
            let threads = seeds
                .chunks(per_thread)
                .map(|seeds| scope.spawn(move || Vec::from_iter(seeds.iter().flat_map(run))));
            for thread in Vec::from_iter(threads) {
                self.results.extend(thread.join().expect("the simulation's checks pass"));
            }
        });
    }

    /// The outcome of each seed.
    pub fn runs(&mut self, scenario: Scenario, policy: Policy) -> Vec<Outcome> {
        self.prepare(scenario, [policy]);
        self.results.iter().filter(|(case, _)| *case == (scenario, policy)).map(|&(_, run)| run).collect()
    }

    pub fn total(&mut self, scenario: Scenario, policy: Policy) -> Outcome {
        Outcome::sum(&self.runs(scenario, policy))
    }

    /// The baseline with a rotation that takes all the effort of the recommended setting. Its counts after short picks come on top.
    pub fn equal_effort(&mut self, scenario: Scenario) -> Policy {
        let rows_per_day = self.total(scenario, Policy::recommended(scenario)).counts_per_day();
        Policy { counts: Counts::RotationOf { rows_per_day }, ..Policy::BASELINE }
    }
}

/// Only the outcome's accuracy is kept.
fn cached(cache: &Path, key: &str, run: impl FnOnce() -> Outcome) -> Outcome {
    let path = cache.join(BuildHasherDefault::<DefaultHasher>::new().hash_one(key).to_string());
    let mut outcome = Outcome::default();
    if let Ok(text) = fs::read_to_string(&path) {
        let mut numbers = text.split(' ').map_while(|number| number.parse().ok());
        for figure in outcome.accuracy.figures() {
            *figure = numbers.next().unwrap_or_else(|| panic!("{} is corrupt: delete it", path.display()));
        }
    } else {
        outcome.accuracy = run().accuracy;
        let text = Vec::from_iter(outcome.accuracy.figures().map(|figure| figure.to_string())).join(" ");
        fs::create_dir_all(cache).and_then(|()| fs::write(path, text)).expect("the cache is writable");
    }
    outcome
}
