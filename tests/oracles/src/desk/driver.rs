//! Runs the order desk against the state machine, with requests that overtake each other and are retried.

use std::collections::BTreeMap;

use fastrand::Rng;
use holdfast_model::{Applied, Request};

use super::adapter::Judge;
use super::{RARE_SITUATIONS, SITUATIONS};
use crate::leader::{Leader, MIDNIGHT_MS};

/// The number of log entries in a day.
const ENTRIES_PER_DAY: u32 = 80;

/// The coverage counters and the failures of a run.
#[derive(Debug, Default)]
pub struct Findings {
    pub requests: u64,
    /// The first violation of each day.
    pub violations: Vec<String>,
    pub situations: BTreeMap<&'static str, u64>,
}

impl Findings {
    /// The required coverage cases that never occurred.
    pub fn missing(&self) -> Vec<&'static str> {
        SITUATIONS
            .into_iter()
            .chain(RARE_SITUATIONS)
            .filter(|name| !self.situations.contains_key(name))
            .collect()
    }
}

/// Simulates one day per seed.
pub fn run(seeds: impl Iterator<Item = u64>) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        let mut judge = Judge::new(seed);
        if let Err(violation) = run_day(seed, &mut judge, &mut findings.requests) {
            findings.violations.push(format!("seed {seed}: {violation}"));
        }
        for (situation, times) in judge.take_situations() {
            *findings.situations.entry(situation).or_default() += times;
        }
    }
    findings
}

fn run_day(seed: u64, judge: &mut Judge, count: &mut u64) -> Result<(), String> {
    let (mut leader, mut rng, mut now_ms) =
        (Leader::new(seed), Rng::with_seed(seed.rotate_left(32)), MIDNIGHT_MS);
    let mut sent: Vec<Vec<Request>> = Vec::new();
    for _ in 0..ENTRIES_PER_DAY {
        sent.push(judge.next(&leader.inventory));
        // An earlier batch is a retry, or arrives late because another took its turn.
        let position = if rng.u8(0..6) == 0 { rng.usize(0..sent.len()) } else { sent.len() - 1 };
        let (requests, first) = (&sent[position], leader.ledger.len());
        now_ms += rng.i64(0..1_000);
        let replies = leader.commit(requests.clone(), now_ms);
        *count += requests.len() as u64;
        let applied = Applied { replies, records: leader.ledger[first..].to_vec(), trim_before: None };
        judge.check(&leader.inventory, requests, &applied)?;
    }
    leader.audit();
    Ok(())
}
