//! Checks that every order in which the reports of a true story arrive gives the true balances and the same documents.
//!
//! `HOLDFAST_STORY_SEEDS` sets the number of stories, and `HOLDFAST_STORY_FIRST_SEED` the first. With `HOLDFAST_STORY_SAMPLE`, each
//! arrives in only that many random orders.

use holdfast_model::{MODEL_VERSION, VERSION_10};
use holdfast_oracles::stories::{self, Findings};

const DEFAULT_SEEDS: u64 = 200;
const KINDS_OF_REPORT: usize = 22;

fn setting(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().expect("a number"))
}

#[test]
fn every_arrival_order_gives_the_true_balances_and_documents() {
    let (first, seeds) = (
        setting("HOLDFAST_STORY_FIRST_SEED").unwrap_or(1),
        setting("HOLDFAST_STORY_SEEDS").unwrap_or(DEFAULT_SEEDS),
    );
    let Findings { arrival_orders, violations, kinds } =
        stories::run(first..first + seeds, MODEL_VERSION, setting("HOLDFAST_STORY_SAMPLE"));
    println!("{seeds} stories in {arrival_orders} arrival orders: {} wrong", violations.len());
    assert!(violations.is_empty(), "{}", violations[..violations.len().min(10)].join("\n"));
    assert!(seeds < DEFAULT_SEEDS || kinds.len() == KINDS_OF_REPORT, "only {kinds:?} occurred");
}

#[test]
fn the_result_does_not_depend_on_arrival_at_model_version_10() {
    assert_eq!(stories::run(1..=20, VERSION_10, Some(20)).violations, [""; 0]);
}
