//! Runs many seeds in parallel, and groups their failures by kind.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::Mutex;

use super::checks::Failure;
use super::kind::Kind;
use super::run::{Rules, Run};

/// The results of many seeds.
#[derive(Default)]
pub struct Summary {
    pub seeds: u64,
    pub entries: usize,
    /// For each kind of failure, its details by the length of the log and the seed. The first is the easiest to read.
    pub failures: BTreeMap<String, BTreeMap<(usize, u64), String>>,
    /// How often each kind of command was accepted, replayed and refused.
    verdicts: BTreeMap<Kind, [u64; 3]>,
}

pub fn search(seeds: Range<u64>, jobs: usize, rules: impl Fn(u64) -> Rules + Sync) -> Summary {
    let (seeds, summary) = (Mutex::new(seeds), Mutex::new(Summary::default()));
    let next_seed = || seeds.lock().expect("no job panics").next();
    std::thread::scope(|scope| {
        for _ in 0..jobs.max(1) {
            scope.spawn(|| {
                while let Some(seed) = next_seed() {
                    let mut run = Run::new(seed, rules(seed));
                    let failure = run.play().err();
                    summary.lock().expect("no job panics").add(seed, &run, failure);
                }
            });
        }
    });
    summary.into_inner().expect("no job panics")
}

impl Summary {
    fn add(&mut self, seed: u64, run: &Run, failure: Option<Failure>) {
        self.seeds += 1;
        self.entries += run.log.len();
        for (request, reply) in run.log.iter().flat_map(|(entry, replies)| entry.requests.iter().zip(replies))
        {
            let verdict = if reply.result.is_ok() { usize::from(reply.replayed) } else { 2 };
            self.verdicts.entry(Kind::of(&request.command)).or_default()[verdict] += 1;
        }
        if let Some(Failure { kind, detail }) = failure {
            self.failures.entry(kind).or_default().insert((run.log.len(), seed), detail);
        }
    }

    /// The kinds of command that never took effect, and so went untested.
    pub fn never_accepted(&self) -> Vec<Kind> {
        Kind::ALL
            .iter()
            .copied()
            .filter(|kind| self.verdicts.get(kind).is_none_or(|counts| counts[0] == 0))
            .collect()
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{:<20}{:>10}{:>10}{:>10}", "command", "accepted", "replayed", "refused")?;
        for (kind, [accepted, replayed, refused]) in &self.verdicts {
            writeln!(f, "{:<20}{accepted:>10}{replayed:>10}{refused:>10}", format!("{kind:?}"))?;
        }
        writeln!(f, "never accepted: {:?}", self.never_accepted())?;
        for (kind, cases) in &self.failures {
            writeln!(f, "{} seeds: {kind}", cases.len())?;
            for ((entries, seed), detail) in cases.iter().take(3) {
                writeln!(f, "  --trace {seed} ({entries} entries): {detail}")?;
            }
        }
        let failed: usize = self.failures.values().map(BTreeMap::len).sum();
        write!(f, "{} seeds, {} entries, {failed} failed", self.seeds, self.entries)
    }
}
