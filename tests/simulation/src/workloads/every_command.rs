//! The workload of the seeds that draw every kind of command, with the generator of `holdfast_oracles::commands`.

use holdfast_model::{Command, History, HoldId, Line, Quantity, Record, Refusal, Reply, Request, RowKey};
use holdfast_oracles::commands::{Generator, Kind, keyless};
use holdfast_oracles::sequence::rows;
use uuid::Uuid;

/// One seed in this many runs this workload.
const GENERATOR_SEEDS: u64 = 8;
/// More lines than the leader admits in one command.
const OVERSIZED_LINES: usize = 20_001;

/// The generator, if the seed runs it. Only the leader trims the archive, because the checks expect every id to be remembered.
pub fn generator(seed: u64) -> Option<Generator> {
    (seed % GENERATOR_SEEDS == 4).then(|| Generator::new(seed, &[Kind::TrimArchive]))
}

/// A client's next requests. A few batches have a command in the middle that the leader refuses, which splits them.
pub fn next(generator: &mut Generator, state: &History<'_>, ledger: &[Record]) -> Vec<Request> {
    if ledger.is_empty() {
        return generator.opening(state);
    }
    if generator.chance(8) {
        generator.change_mix();
        // These take several steps to prepare, and every run of many seeds must cover them.
        if generator.chance(4) {
            generator.favour(&[Kind::Reroute, Kind::Redeem, Kind::BookStocktake, Kind::FinishStocktake]);
        }
    }
    let mut requests = generator.submission(state, ledger);
    if generator.chance(60) {
        let RowKey { store, item } = rows().remove(0);
        let lines = Some(vec![Line { store, item, qty: Quantity::ONE }; OVERSIZED_LINES]);
        requests.push(keyless(Command::Release {
            hold: HoldId::from_uuid(Uuid::max()),
            lines,
            reason: None,
        }));
    }
    requests.extend(generator.submission(state, ledger));
    requests
}

/// Whether `reply` is the refusal of the oversized command, which must not reach the log.
pub fn is_not_admitted(reply: &Reply) -> bool {
    matches!(reply.result, Err(Refusal::TooManyLines { got, .. }) if got == OVERSIZED_LINES as u64)
}
