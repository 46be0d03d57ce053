//! The leader's admission: batches are split, and what is too large never reaches the log.

mod stranded;
mod workloads;

use std::sync::Arc;

use holdfast_model::{
    Admission, ClusterTime, Command, Entry, Inventory, MAX_ENTRY_WORK, MAX_MERGED_RECORDS, MODEL_VERSION,
    MergeRefusal, OrderAction, Refusal, Verdict,
};
use workloads::{
    Leader, PLENTY, WORKLOADS, atomic, checkout, forced_edit, kits, line, merge, on_order, pay, reserve,
    reserve_kits, store, with,
};

/// Returns each command's refusal, and the number of entries that were proposed.
fn submit(leader: &mut Leader, batch: Vec<Command>) -> (Vec<Option<Refusal>>, usize) {
    let mut entries = 0;
    let replies = leader.submit(batch, |inventory, entry| {
        entries += 1;
        inventory.apply(entry)
    });
    (replies.into_iter().map(|reply| reply.result.err()).collect(), entries)
}

fn with_kit_components() -> Leader {
    let mut leader = Leader::at_version(MODEL_VERSION);
    leader.stock(1, 960, PLENTY);
    leader
}

#[test]
fn a_split_batch_has_the_effect_of_one_entry() {
    for (name, workload) in WORKLOADS {
        let (mut split, mut whole) = (Leader::at_version(MODEL_VERSION), Leader::at_version(MODEL_VERSION));
        let batch = workload(&mut split);
        let replies = split.submit(batch, |inventory, entry| {
            let applied = inventory.apply_unasked(entry);
            assert!(
                applied.records.len() as u64 <= 3 * MAX_ENTRY_WORK / 2,
                "{name}: {} records",
                applied.records.len()
            );
            applied
        });
        assert_eq!(replies.first(), None, "{name}");
        let batch = workload(&mut whole);
        whole.prepare(batch);
        assert!(split.ledger == whole.ledger, "{name}");
    }
}

#[test]
fn a_merge_does_not_start_if_a_later_store_has_too_many_open_orders() {
    let mut leader = Leader::at_version(MODEL_VERSION);
    leader.stock(2, 1, PLENTY);
    leader.prepare((0..=MAX_MERGED_RECORDS as u64).map(|n| checkout(n, [line(1, 0, 1).into()])));
    let before = leader.inventory.digest();
    assert_eq!(submit(&mut leader, vec![merge()]).0, [Some(MergeRefusal::TooManyRecords(store(1)).into())]);
    assert_eq!(leader.inventory.digest(), before);
}

#[test]
fn the_largest_batch_of_plain_reservations_is_one_entry() {
    let mut leader = Leader::at_version(MODEL_VERSION);
    let batch = WORKLOADS[0].1(&mut leader);
    assert_eq!(submit(&mut leader, batch), (vec![None; 10_000], 1));
}

#[test]
fn an_oversized_command_is_refused_without_an_entry_and_its_batch_goes_on() {
    let mut leader = Leader::at_version(MODEL_VERSION);
    leader.large_order(1000);
    leader.prepare(kits());
    let refusal = Some(Refusal::TooManyLines { got: 32_000, limit: 1000 });
    assert_eq!(submit(&mut leader, vec![forced_edit(1, 32_000)]), (vec![refusal.clone()], 0));
    let batch = vec![reserve_kits(2), forced_edit(1, 32_000), reserve_kits(3)];
    assert_eq!(submit(&mut leader, batch), (vec![None, refusal, None], 2));
}

#[test]
fn an_atomic_batch_is_refused_whole_unless_it_is_a_retry() {
    let mut leader = with_kit_components();
    leader.prepare(kits());
    let batch = atomic((0..100).map(reserve_kits));
    let (mut refusals, entries) = submit(&mut leader, batch.clone());
    assert_eq!((refusals.len(), entries), (101, 0));
    refusals.retain(|refusal| *refusal != Some(Refusal::BatchAborted));
    assert!(
        matches!(refusals[..], [Some(Refusal::TooManyLines { limit: MAX_ENTRY_WORK, .. })]),
        "{refusals:?}"
    );

    leader.prepare(batch.clone());
    assert!(leader.submit(batch, Inventory::apply)[1..].iter().all(|reply| reply.replayed));
}

#[test]
fn an_entry_in_flight_delays_requests_but_never_refuses_them() {
    let leader = with_kit_components();
    let mut earlier = Admission::new(&leader.inventory, None, &[]);
    assert_eq!(earlier.admit(&leader.requests(kits())), Verdict::Admit(15));
    let in_flight = [Arc::new(earlier.into_footprint())];
    let admit = |batch: Vec<Command>| {
        Admission::new(&leader.inventory, None, &in_flight).admit(&leader.requests(batch))
    };
    assert!(matches!(admit((0..1000).map(reserve_kits).collect()), Verdict::Admit(1..50)));
    assert_eq!(admit(atomic((0..1000).map(reserve_kits))), Verdict::Admit(0));
}

#[test]
fn an_order_takes_a_hundred_deposits_and_can_still_end() {
    let mut leader = with_kit_components();
    let deposit = |n| with(pay(0, n), |options| options.partial = true);
    leader.prepare([checkout(0, [line(0, 0, 1).into()])]);
    assert_eq!(submit(&mut leader, (0..100).map(deposit).collect()).0, vec![None; 100]);
    let batch = vec![deposit(100), deposit(99), on_order(0, OrderAction::Cancel { reason: None })];
    assert_eq!(submit(&mut leader, batch).0, [Some(Refusal::TooManyPayments { limit: 100 }), None, None]);
}

#[test]
fn an_entry_expires_a_bounded_number_of_lines() {
    let mut leader = with_kit_components();
    leader.prepare((0..30).map(|n| reserve(n, (0..500).map(|of| line(0, of, 1)))));
    let tick = Entry { stamp: ClusterTime(100_000), utc_offset_ms: None, requests: Vec::new() };
    assert_eq!(leader.inventory.apply(&tick).records.len(), 5000);
}
