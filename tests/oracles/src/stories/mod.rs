//! Checks that the order in which reports arrive does not matter.
//!
//! `author` draws a short true story in two simulated stores, and keeps the figures of their shelves and documents without any of
//! Holdfast's rules. `network` delivers its reports in every order. Each must end with the true figures, the same documents as the
//! true order, a clean audit and no open notice.

mod author;
mod books;
mod network;
mod requests;
mod shop;
mod story;

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};

use self::books::Books;
use self::network::Network;
use self::story::Story;

#[derive(Debug, Default)]
pub struct Findings {
    pub arrival_orders: u64,
    /// The first violation of each story.
    pub violations: Vec<String>,
    /// The kinds of report whose arrival was permuted.
    pub kinds: BTreeSet<&'static str>,
}

/// Checks one story per seed at a model version. A `sample` of that many random orders, instead of all, searches more stories in the same time.
pub fn run(seeds: impl Iterator<Item = u64>, version: u32, sample: Option<u64>) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        let story = author::write(seed);
        findings.kinds.extend(story.acts[story.prologue..].iter().map(|act| story.kind_of(act)));
        if let Err(violation) = check(&story, seed, version, sample, &mut findings.arrival_orders) {
            findings.violations.push(format!("seed {seed}: {violation}\n{story}"));
        }
    }
    findings
}

fn check(story: &Story, seed: u64, version: u32, sample: Option<u64>, count: &mut u64) -> Result<(), String> {
    let (mut arrival, mut rng) = (Vec::from_iter(0..story.acts.len()), fastrand::Rng::with_seed(seed));
    let mut in_true_order: Option<Books> = None;
    for _ in 0..=sample.unwrap_or(u64::MAX) {
        *count += 1;
        let mut network = Network::new(story, version, rng.u64(..));
        catch_unwind(AssertUnwindSafe(|| network.deliver(&arrival)))
            .unwrap_or_else(|_| Err("a panic or a failed audit".to_owned()))
            .and_then(|books| books.check(&story.truth, in_true_order.get_or_insert_with(|| books.clone())))
            .map_err(|fault| format!("{fault}\n  entries {:?}", network.entries))?;
        if sample.is_some() {
            rng.shuffle(&mut arrival[story.prologue..]);
        } else if !next_permutation(&mut arrival[story.prologue..]) {
            break;
        }
    }
    Ok(())
}

/// Advances in lexicographic order. Returns false at the last permutation.
fn next_permutation(items: &mut [usize]) -> bool {
    let Some(pivot) = items.windows(2).rposition(|pair| pair[0] < pair[1]) else { return false };
    let larger = items.iter().rposition(|&item| item > items[pivot]).expect("the next item is larger");
    items.swap(pivot, larger);
    items[pivot + 1..].reverse();
    true
}
