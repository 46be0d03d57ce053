//! Runs the sequences that mix all commands, and checks their coverage.

use std::collections::BTreeSet;

use holdfast_model::{MovementKind, OrderEventKind, Signal};
use holdfast_oracles::mixed::play;

const SEEDS: u64 = 140;

/// The errors that the random sequences must trigger. `fulfillment_limits` and the golden scripts cover
/// the others.
const REFUSALS: &str = "UnknownGroup GroupSize Unsourced HoldIsBlock NotABlock ExceedsOrder OverReturn TotalsChanged PartExists \
    UnknownRefund RefundExceedsPayment BatchAborted OutOfScope StockBlocked WriteOffBelowZero HoldChanged OpenQtyChanged \
    NotReversible AlreadyReversed Catalog";

#[test]
fn leader_follower_and_restored_states_agree_after_every_entry() {
    let reached: BTreeSet<String> = (0..SEEDS).flat_map(play).collect();

    let movements = MovementKind::all().map(|kind| format!("{kind:?}"));
    let events = OrderEventKind::all().map(|kind| format!("Order{kind:?}"));
    let others = Signal::ALL
        .iter()
        .map(|signal| signal.name())
        .chain(REFUSALS.split_whitespace())
        .chain(["BatchApplied"]);
    let missed: Vec<String> = movements
        .chain(events)
        .chain(others.map(str::to_owned))
        .filter(|name| !reached.contains(name))
        .collect();
    assert!(missed.is_empty(), "the sequences never reached {missed:?}");
}
