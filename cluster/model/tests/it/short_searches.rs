//! The first seeds of each search, for the unoptimised build of the default suite. The suite `searches` runs them at full length, and
//! also requires every situation to occur.

use holdfast_model::MODEL_VERSION;
use holdfast_oracles::commands::{Recording, Rules, search};
use holdfast_oracles::shop::harness::run;
use holdfast_oracles::shop::traffic::Day;
use holdfast_oracles::{mixed, stories};

const SEEDS: u64 = 10;

#[test]
fn generated_commands_pass_every_check() {
    let summary = search(0..3 * SEEDS, 1, Rules::of_seed);
    assert!(summary.entries > 0 && summary.failures.is_empty(), "{summary}");
}

#[test]
fn stock_documents_and_money_match_the_simulated_shop() {
    for day in [
        Day::TILLS,
        Day::ONLINE,
        Day::CARDS,
        Day::STOREFRONT,
        Day::PREORDERS,
        Day::MISTAKES,
        Day::REPORTERS,
        Day::ORDINARY,
        Day::HEAD_OFFICE,
        Day::MONEY,
        Day::PROVIDER,
    ] {
        assert_eq!(run(day, 1..=SEEDS / 2, MODEL_VERSION).violations, [""; 0]);
    }
}

#[test]
fn random_arrival_orders_give_the_true_balances_and_documents() {
    let findings = stories::run(1..=SEEDS, MODEL_VERSION, Some(10));
    assert!(findings.arrival_orders > 0 && findings.violations.is_empty(), "{:#?}", findings.violations);
}

#[test]
fn leader_follower_and_restored_states_agree() {
    // A sequence panics at the first entry after which they differ.
    assert!((0..SEEDS / 5).all(|seed| !mixed::play(seed).is_empty()));
}

#[test]
fn the_first_recorded_histories_of_each_version_replay_unchanged() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/histories");
    let files = Vec::from_iter(std::fs::read_dir(folder).unwrap());
    assert!(!files.is_empty());
    for file in files {
        let recordings = Recording::decode_all(&std::fs::read(file.unwrap().path()).unwrap()).unwrap();
        for recording in &recordings[..SEEDS as usize] {
            assert!(recording.replays_alike(), "version {}, seed {}", recording.version, recording.seed);
        }
    }
}
