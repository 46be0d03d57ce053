//! Runs policies over many seeds, and remembers the results.

use std::ops::Range;

use holdfast_planner::DEFAULT_RISK;

use crate::chain::simulate;
use crate::outcome::Outcome;
use crate::policy::Policy;
use crate::scenario::Scenario;

/// A named series of policies, each with the label of its safety stock.
pub type Curve = (&'static str, Vec<(String, Policy)>);

/// The flat safety stocks of the 15-minute upload. The large ones refuse as many lines as a cautious plan does.
pub const FLAT_UNITS: [u64; 6] = [0, 1, 2, 3, 5, 8];

pub fn curves() -> [Curve; 4] {
    let flat = |policy: Policy, all: &[u64]| {
        all.iter().map(|&units| (units.to_string(), policy.with_flat(units))).collect()
    };
    let planned = [0.5, 0.3, 0.2, 0.1, DEFAULT_RISK, 0.02, 0.01]
        .map(|risk| (format!("risk {risk}"), Policy::planned(risk)));
    [
        ("nightly upload", flat(Policy::NIGHTLY, &FLAT_UNITS[..4])),
        ("15-minute upload", flat(Policy::FIFTEEN_MINUTES, &FLAT_UNITS)),
        ("Holdfast without planning", flat(Policy::LIVE, &FLAT_UNITS[..4])),
        ("Holdfast with planning", planned.into()),
    ]
}

pub struct Study {
    seeds: Range<u64>,
    results: Vec<((Scenario, Policy), Vec<Outcome>)>,
}

impl Study {
    pub const fn new(seeds: Range<u64>) -> Self {
        Self { seeds, results: Vec::new() }
    }

    /// The outcome of each seed.
    pub fn runs(&mut self, scenario: Scenario, policy: Policy) -> Vec<Outcome> {
        if let Some((_, known)) = self.results.iter().find(|(case, _)| *case == (scenario, policy)) {
            return known.clone();
        }
        let seeds = Vec::from_iter(self.seeds.clone());
        let per_thread = seeds.len().div_ceil(std::thread::available_parallelism().map_or(1, usize::from));
        let run = |seeds: &[u64]| {
            Vec::from_iter(seeds.iter().map(|&seed| simulate(scenario, &scenario.events(seed), policy)))
        };
        let outcomes: Vec<Outcome> = std::thread::scope(|scope| {
            let threads =
                Vec::from_iter(seeds.chunks(per_thread).map(|seeds| scope.spawn(move || run(seeds))));
            threads
                .into_iter()
                .flat_map(|thread| thread.join().expect("the simulation's checks pass"))
                .collect()
        });
        self.results.push(((scenario, policy), outcomes.clone()));
        outcomes
    }

    pub fn total(&mut self, scenario: Scenario, policy: Policy) -> Outcome {
        Outcome::sum(&self.runs(scenario, policy))
    }

    /// A policy's share of the lines that the fifteen-minute upload keeps, and its broken promises per 1,000.
    pub fn point(&mut self, scenario: Scenario, policy: Policy) -> (f64, f64) {
        let total = self.total(scenario, policy);
        (total.kept_share(self.total(scenario, Policy::FIFTEEN_MINUTES)), total.broken_rate())
    }
}
