//! Tests of the checkers: a correct history passes, and one with a planted fault produces the expected violation.

mod agents;
mod conditions;
mod deferred;
mod launch;
mod lots;
mod probes;
mod shop;
mod story;

use holdfast_chaos::history::{End, Event};
use holdfast_chaos::op::{AWAY, HOME, HistoricalRowView, Op, OpResponse, OrderStatus, Reply};
use holdfast_chaos::wire::{self, hold_id};
use holdfast_chaos::{Fault, Outcome, Tally};
use holdfast_sdk::api::BatchBody;
use serde::Deserialize;
use serde_json::json;

use story::{HistoryBuilder, MS};

fn read(item: usize) -> Op {
    Op::ReadRow { item, local: false }
}

fn reserve(hold: u64, qty: u64) -> Op {
    Op::Reserve { hold, lines: [qty, 0], ttl_seconds: None }
}

/// A sequence that covers most kinds of operation, with retries and refusals.
fn mixed_operations() -> Vec<Op> {
    let stays = |hold, lines| Op::Reserve { hold, lines, ttl_seconds: None };
    vec![
        Op::Create { item: AWAY, opening: 3 },
        stays(1, [3, 2]),
        Op::Confirm { hold: 1 },
        Op::Confirm { hold: 1 },
        Op::Adjust { key: 2, item: 0, delta: -2 },
        Op::Adjust { key: 2, item: 0, delta: -2 },
        Op::Adjust { key: 3, item: 0, delta: -90 },
        Op::Sale { event: 4, item: 1, qty: 1 },
        Op::Receive { event: 5, item: 1, qty: 7 },
        Op::Place { order: 6, lines: [1, 1], ttl_seconds: None },
        Op::Pay { order: 6, payment: 7 },
        Op::Place { order: 8, lines: [0, 1], ttl_seconds: None },
        Op::Cancel { order: 8 },
        reserve(9, 1),
        Op::Release { hold: 9 },
        reserve(10, 90),
        Op::ReadHold { hold: 9 },
        Op::ReadOrder { order: 8 },
        Op::ReadRow { item: 1, local: true },
        // Partial confirmations and releases.
        stays(11, [2, 3]),
        Op::ConfirmPart { key: 12, hold: 11, lines: [1, 0] },
        Op::ConfirmPart { key: 12, hold: 11, lines: [1, 0] },
        Op::ReleasePart { key: 13, hold: 11, lines: [0, 2] },
        Op::ReleasePart { key: 14, hold: 11, lines: [0, 9] },
        Op::Confirm { hold: 11 },
        Op::ReadHold { hold: 11 },
        // Receipts, counts and transfers.
        Op::Receive { event: 15, item: 0, qty: 9 },
        Op::Count { event: 16, item: 0, counted: 12 },
        Op::Send { transfer: 17, back: false, qty: 5, at_once: false },
        Op::ArrivePart { key: 18, transfer: 17, qty: 2 },
        Op::ArrivePart { key: 18, transfer: 17, qty: 2 },
        Op::Close { transfer: 17 },
        Op::Close { transfer: 17 },
        Op::Arrive { transfer: 17 },
        Op::Send { transfer: 19, back: true, qty: 2, at_once: true },
        Op::Send { transfer: 20, back: true, qty: 1, at_once: false },
        Op::Recall { transfer: 20 },
        Op::Send { transfer: 21, back: false, qty: 1, at_once: false },
        Op::Arrive { transfer: 21 },
        Op::Send { transfer: 22, back: false, qty: 90, at_once: false },
        Op::ReadTransfer { transfer: 21 },
        // Policies and retirement, which change which holds are refused.
        Op::SetPolicy { key: 23, item: 0, safety_stock: 5, backorder_limit: 0 },
        reserve(24, 5),
        Op::SetPolicy { key: 25, item: 0, safety_stock: 0, backorder_limit: 30 },
        reserve(26, 20),
        Op::Retire { key: 28, item: 0 },
        Op::Retire { key: 28, item: 0 },
        Op::Retire { key: 29, item: 0 },
        reserve(27, 1),
        read(0),
        read(AWAY),
    ]
}

fn busy() -> HistoryBuilder {
    let mut history = HistoryBuilder::with_rows();
    for op in mixed_operations() {
        history.serve(op);
    }
    history
}

#[test]
fn every_write_encodes_as_a_valid_batch_command() {
    let more = [
        Op::Extend { key: 1, hold: 2, ttl_seconds: 9 },
        Op::Reacquire { hold: 2 },
        Op::Recall { transfer: 3 },
    ];
    for op in mixed_operations().into_iter().chain(more).filter(|op| !op.is_read()) {
        let commands = json!({"commands": [wire::command(1, &op)]});
        let read = BatchBody::deserialize(&commands);
        assert!(read.is_ok(), "{commands}: {read:?}");
    }
}

#[test]
fn a_correct_history_passes() {
    let mut history = busy();
    let all: Vec<u64> = (1..=history.ledger.len() as u64).collect();
    let (first, second) = all.split_at(5);
    history.deliver(first);
    history.deliver(second);
    history.passes();
}

#[test]
fn the_report_lists_operation_kinds_that_never_occurred() {
    let report = busy().report();
    let (policy, reserve) = (report.kinds.of("policy"), report.kinds.of("reserve"));
    assert_eq!((policy.done, policy.refused), (2, 0));
    assert_eq!((reserve.done, reserve.refused), (4, 3));
    let never: Vec<&str> = Op::KINDS.into_iter().filter(|kind| report.kinds.of(kind).is_none()).collect();
    assert_eq!(never, ["reacquire", "extend", "read past"]);
    let text = report.kinds.to_string();
    assert!(text.contains("policy 2+0") && text.contains("extend 0+0"), "{text}");
}

#[test]
fn a_call_with_an_unknown_outcome_may_or_may_not_be_applied() {
    let mut done = HistoryBuilder::with_rows();
    done.apply(&reserve(1, 4));
    done.add(reserve(1, 4), End::Unknown);
    done.serve(read(0));
    done.passes();
    let mut rejected = HistoryBuilder::with_rows();
    rejected.add(reserve(1, 4), End::Unknown);
    rejected.serve(read(0));
    rejected.passes();
    // The write is applied after the client gave up on it.
    let mut late = HistoryBuilder::with_rows();
    late.add(reserve(1, 4), End::Unknown);
    late.serve(read(0));
    late.apply(&reserve(1, 4));
    late.serve(read(0));
    late.passes();
}

#[test]
fn a_lost_write_is_detected() {
    let mut history = HistoryBuilder::with_rows();
    let before = history.shelf.clone();
    let ledger = history.ledger.clone();
    history.serve(Op::Receive { event: 1, item: 0, qty: 4 });
    (history.shelf, history.ledger) = (before, ledger);
    history.assert_violates(&["lost"]);
    // A later read also exposes the loss to the linearizability checker, which does not use the ledger.
    history.last_seq[0] = 1;
    history.serve(read(0));
    history.assert_violates(&["lost", "not linearizable"]);
}

#[test]
fn a_stale_read_is_detected() {
    let mut history = HistoryBuilder::with_rows();
    let fresh = history.serve(read(0));
    let (old, applied) = history.response(fresh);
    let (old, applied) = (old.clone(), *applied);
    history.serve(Op::Receive { event: 1, item: 0, qty: 4 });
    history.add(read(0), End::Responded { response: old.clone(), applied_seq: applied });
    history.assert_violates(&["stale read", "not linearizable"]);
    // A local read may be stale.
    let mut local = HistoryBuilder::with_rows();
    local.serve(Op::Receive { event: 1, item: 0, qty: 4 });
    local.add(Op::ReadRow { item: 0, local: true }, End::Responded { response: old, applied_seq: applied });
    local.passes();
}

#[test]
fn a_fabricated_or_non_monotonic_local_read_is_detected() {
    let local = Op::ReadRow { item: 0, local: true };
    let mut history = HistoryBuilder::with_rows();
    let early = history.serve(local.clone());
    let (old, applied) = history.response(early);
    let (old, applied) = (old.clone(), *applied);
    history.serve(Op::Receive { event: 1, item: 0, qty: 4 });
    let call = history.serve(local.clone());
    if let Reply::Row(row) = &mut history.response(call).0.reply {
        row.available += 1;
    }
    history.assert_violates(&["read"]);
    let mut back = HistoryBuilder::with_rows();
    back.serve(Op::Receive { event: 1, item: 0, qty: 4 });
    back.serve(local.clone());
    back.add(local, End::Responded { response: old, applied_seq: applied });
    back.assert_violates(&["non-monotonic read"]);
}

#[test]
fn reserving_the_same_units_twice_is_detected() {
    let mut history = HistoryBuilder::with_rows();
    history.serve(reserve(1, 10));
    let first = history.calls - 1;
    let sold = history.response(first).0.clone();
    let at = history.ledger.len() as u64;
    history.add(reserve(2, 10), End::Responded { response: sold, applied_seq: at });
    history.assert_violates(&["lost", "not linearizable"]);
    // The violation is also detected if the ledger contains the second hold.
    let mut record = history.ledger[2].clone();
    record["seq"] = 4.into();
    record["holdId"] = hold_id(2).into();
    record["available"] = (-10).into();
    record["reserved"] = 20.into();
    record["version"] = 3.into();
    record["prevSeq"] = 3.into();
    history.ledger.push(record);
    history.assert_violates(&["replay", "not linearizable"]);
}

#[test]
fn a_write_applied_twice_is_detected() {
    let receive = Op::Receive { event: 1, item: 0, qty: 4 };
    let mut history = HistoryBuilder::with_rows();
    history.serve(receive.clone());
    let mut again = history.ledger[2].clone();
    again["seq"] = 4.into();
    again["available"] = 18.into();
    again["version"] = 3.into();
    again["prevSeq"] = 3.into();
    history.ledger.push(again);
    history.assert_violates(&["replay"]);
    // Both attempts are acknowledged as new rather than as a replay.
    let mut twice = HistoryBuilder::with_rows();
    let call = twice.serve(receive.clone());
    let response = twice.response(call).0.clone();
    twice.add(receive, End::Responded { response, applied_seq: 3 });
    twice.assert_violates(&["duplicate", "not linearizable"]);
}

#[test]
fn a_partially_applied_multi_line_hold_is_detected() {
    let mut history = HistoryBuilder::with_rows();
    history.serve(Op::Reserve { hold: 1, lines: [3, 2], ttl_seconds: None });
    history.ledger.pop();
    history.assert_violates(&["replay"]);
}

#[test]
fn a_rejected_write_must_not_be_in_the_ledger() {
    let mut history = HistoryBuilder::with_rows();
    history.apply(&reserve(1, 4));
    history.add(reserve(1, 4), End::Rejected("no_leader".to_owned()));
    history.assert_violates(&["phantom write"]);
}

#[test]
fn a_ledger_that_violates_real_time_order_is_detected() {
    // The writes are on different rows, so each row's own history stays valid.
    let mut history = HistoryBuilder::with_rows();
    history.serve(Op::Receive { event: 1, item: 0, qty: 4 });
    history.serve(Op::Receive { event: 2, item: 1, qty: 4 });
    history.ledger.swap(2, 3);
    history.ledger[2]["seq"] = 3.into();
    history.ledger[3]["seq"] = 4.into();
    history.assert_violates(&["real time"]);
}

#[test]
fn a_hold_that_expires_early_is_detected() {
    let hold = Op::Reserve { hold: 1, lines: [3, 0], ttl_seconds: Some(1) };
    let mut history = HistoryBuilder::with_rows();
    history.serve(hold.clone());
    history.apply(&Op::Expire { hold: 1 });
    history.serve(Op::Confirm { hold: 1 });
    history.assert_violates(&["not linearizable"]);
    let mut in_time = HistoryBuilder::with_rows();
    in_time.serve(hold);
    in_time.at += 1000 * MS;
    in_time.apply(&Op::Expire { hold: 1 });
    in_time.serve(Op::Confirm { hold: 1 });
    in_time.passes();
}

/// An order of 2 of the 10 units has expired.
fn expired_order() -> HistoryBuilder {
    let mut history = HistoryBuilder::with_rows();
    history.serve(Op::Place { order: 1, lines: [2, 0], ttl_seconds: Some(1) });
    history.at += 1000 * MS;
    history.apply(&Op::Expire { hold: 1 });
    history.ledger[4]["orderId"] = wire::order_id(1).into();
    history.ledger.push(json!({"seq": 6, "kind": "ORDER_EXPIRED", "orderId": wire::order_id(1)}));
    history
}

#[test]
fn a_late_payment_buys_an_expired_order_only_if_its_stock_is_free() {
    let pay = Op::Pay { order: 1, payment: 2 };
    let mut history = expired_order();
    let call = history.serve(pay.clone());
    let paid = history.response(call).0.clone();
    assert!(matches!(&paid.reply, Reply::Order(order) if order.status == OrderStatus::Paid), "{paid:?}");
    history.passes();

    let mut history = expired_order();
    history.serve(reserve(3, 9));
    history.add(pay, End::Responded { response: paid, applied_seq: 7 });
    history.assert_violates(&["lost", "not linearizable"]);
}

#[test]
fn a_hold_must_not_be_confirmed_after_a_till_has_sold_its_goods() {
    let mut history = HistoryBuilder::with_rows();
    history.serve(reserve(1, 2));
    let confirmed = history.shelf.clone().apply(&Op::Confirm { hold: 1 });
    history.serve(Op::Sale { event: 2, item: 0, qty: 9 });
    let call = history.serve(Op::Confirm { hold: 1 });
    assert_eq!(history.response(call).0.reply, Reply::Short([Some(1), None, None]));
    history.passes();
    *history.response(call).0 = confirmed;
    history.assert_violates(&["not linearizable"]);
}

#[test]
fn cancelling_an_expired_order_must_be_recorded() {
    let mut history = expired_order();
    let cancel = history.serve(Op::Cancel { order: 1 });
    let reply = &history.response(cancel).0.reply;
    assert!(matches!(reply, Reply::Order(order) if order.status == OrderStatus::Cancelled), "{reply:?}");
    history.serve(Op::Pay { order: 1, payment: 2 });
    history.ledger[7]["kind"] = "ORDER_REFUND_DUE".into();
    history.passes();

    // A cancellation that succeeds must not leave the order expired.
    let mut history = expired_order();
    let response = OpResponse { repeated: true, ..history.apply(&Op::ReadOrder { order: 1 }) };
    history.add(Op::Cancel { order: 1 }, End::Responded { response, applied_seq: 6 });
    history.assert_violates(&["not linearizable"]);
}

#[test]
fn a_feed_that_skips_repeats_or_alters_a_record_is_detected() {
    let mut skips = busy();
    skips.deliver(&[1, 2, 4]);
    skips.assert_violates(&["feed order"]);
    let mut repeats = busy();
    repeats.deliver(&[1, 2]);
    repeats.deliver(&[2, 3]);
    repeats.assert_violates(&["feed order"]);
    let mut alters = busy();
    alters.events.push(Event::Feed { consumer: "first".to_owned(), node: 0, records: vec![(1, 7)] });
    alters.assert_violates(&["feed content"]);
    // The feed delivers a record beyond the end of the ledger.
    let mut ahead = busy();
    let end = ahead.ledger.len() as u64;
    let all: Vec<u64> = (1..=end).collect();
    ahead.deliver(&all);
    ahead.events.push(Event::Feed { consumer: "first".to_owned(), node: 0, records: vec![(end + 1, 7)] });
    ahead.assert_violates(&["feed order", "feed content"]);
}

#[test]
fn a_feed_that_rejects_a_valid_cursor_is_detected() {
    let refused =
        |code: &str| Event::FeedRefused { consumer: "first".to_owned(), node: 0, code: code.to_owned() };
    let mut history = busy();
    history.events.push(refused("cursor_ahead"));
    history.assert_violates(&["feed refused"]);
    let mut excused = busy();
    excused.events.push(refused("no_leader"));
    excused.passes();
}

#[test]
fn duplicate_or_excessive_partial_confirmations_are_detected() {
    let part = Op::ConfirmPart { key: 2, hold: 1, lines: [1, 0] };
    let mut history = HistoryBuilder::with_rows();
    history.serve(reserve(1, 3));
    let call = history.serve(part.clone());
    let response = history.response(call).0.clone();
    // Both attempts have the same idempotency key, and both are acknowledged as new.
    history.add(part, End::Responded { response, applied_seq: 4 });
    history.assert_violates(&["duplicate", "not linearizable"]);
    // Two partial confirmations together exceed the hold.
    let mut more = HistoryBuilder::with_rows();
    more.serve(reserve(1, 3));
    let sold = more.serve(Op::ConfirmPart { key: 2, hold: 1, lines: [2, 0] });
    let response = more.response(sold).0.clone();
    let other = Op::ConfirmPart { key: 3, hold: 1, lines: [2, 0] };
    more.add(other, End::Responded { response, applied_seq: 4 });
    more.assert_violates(&["lost", "not linearizable"]);
}

#[test]
fn an_ambiguous_record_is_attributed_to_a_call_that_may_have_applied_it() {
    let part = Op::ConfirmPart { key: 2, hold: 1, lines: [3, 0] };
    let confirm = Op::Confirm { hold: 1 };
    // A partial confirmation with an unknown outcome took the whole hold, and a later full confirmation is a replay.
    let mut by_part = HistoryBuilder::with_rows();
    by_part.serve(reserve(1, 3));
    by_part.apply(&part);
    by_part.add(part.clone(), End::Unknown);
    by_part.serve(Op::Receive { event: 3, item: 1, qty: 1 });
    by_part.serve(confirm.clone());
    by_part.passes();
    // The partial confirmation was rejected, and the full one was applied but acknowledged as a replay.
    let mut by_whole = HistoryBuilder::with_rows();
    by_whole.serve(reserve(1, 3));
    by_whole.add(part, End::Rejected("no_leader".to_owned()));
    let call = by_whole.serve(confirm);
    by_whole.response(call).0.repeated = true;
    by_whole.passes();
}

#[test]
fn extending_and_reacquiring_a_hold_are_checked_against_the_ledger() {
    let hold = Op::Reserve { hold: 1, lines: [3, 2], ttl_seconds: Some(1) };
    let extend = Op::Extend { key: 2, hold: 1, ttl_seconds: 8 };
    let history = || {
        let mut history = HistoryBuilder::with_rows();
        history.serve(hold.clone());
        history.serve(extend.clone());
        history.at += 9000 * MS;
        history.apply(&Op::Expire { hold: 1 });
        history
    };
    let mut right = history();
    right.serve(extend.clone());
    right.serve(Op::Confirm { hold: 1 });
    right.serve(Op::Reacquire { hold: 1 });
    right.serve(Op::Confirm { hold: 1 });
    right.serve(Op::ReadHold { hold: 1 });
    right.passes();
    let mut lost = history();
    lost.ledger.drain(4..6);
    lost.assert_violates(&["ledger"]);
    // The hold is reacquired although another hold has taken its stock.
    let mut sold = history();
    sold.serve(reserve(3, 9));
    let mut other = sold.shelf.clone();
    other.apply(&Op::Release { hold: 3 });
    let response = other.apply(&Op::Reacquire { hold: 1 });
    sold.add(Op::Reacquire { hold: 1 }, End::Responded { response, applied_seq: 9 });
    sold.assert_violates(&["lost", "not linearizable"]);
}

#[test]
fn lost_or_duplicated_transfer_units_are_detected() {
    let with_rows = || {
        let mut history = HistoryBuilder::with_rows();
        history.serve(Op::Create { item: AWAY, opening: 0 });
        history.serve(Op::Send { transfer: 1, back: false, qty: 4, at_once: false });
        history.serve(Op::ArrivePart { key: 2, transfer: 1, qty: 3 });
        history
    };
    let mut vanished = with_rows();
    vanished.ledger.pop();
    vanished.assert_violates(&["lost"]);
    let mut twice = with_rows();
    let mut again = twice.ledger[4].clone();
    (again["seq"], again["prevSeq"]) = (6.into(), 5.into());
    (again["available"], again["version"]) = (6.into(), 3.into());
    twice.ledger.push(again);
    twice.assert_violates(&["ledger"]);
    // The response reports the shortfall as received.
    let mut short = with_rows();
    let closed = short.serve(Op::Close { transfer: 1 });
    if let Reply::Transfer(seen) = &mut short.response(closed).0.reply {
        (seen.received, seen.shortfall) = (4, 0);
    }
    short.assert_violates(&["not linearizable"]);
    // An immediate transfer leaves the source, but has no record at the destination.
    let mut half = HistoryBuilder::with_rows();
    half.serve(Op::Create { item: AWAY, opening: 0 });
    half.serve(Op::Send { transfer: 1, back: false, qty: 4, at_once: true });
    half.ledger.pop();
    half.assert_violates(&["replay"]);
}

#[test]
fn a_hold_that_ignores_a_policy_or_a_retirement_is_detected() {
    for stop in [
        Op::SetPolicy { key: 1, item: HOME, safety_stock: 8, backorder_limit: 0 },
        Op::Retire { key: 1, item: HOME },
    ] {
        let mut history = HistoryBuilder::with_rows();
        let mut other = history.shelf.clone();
        history.serve(stop);
        let response = other.apply(&reserve(2, 5));
        history.add(reserve(2, 5), End::Responded { response, applied_seq: 3 });
        history.assert_violates(&["lost", "not linearizable"]);
    }
}

#[test]
fn a_count_that_ignores_reserved_units_is_detected() {
    let mut history = HistoryBuilder::with_rows();
    history.serve(reserve(1, 4));
    history.serve(Op::Count { event: 2, item: 0, counted: 9 });
    history.passes();
    history.ledger[3]["available"] = 9.into();
    history.assert_violates(&["replay"]);
}

#[test]
fn a_wrong_historical_read_is_detected() {
    let past = |seq| Op::ReadPast { item: 0, seq };
    let seen = |version: u64, available: i64, last_seq: u64| {
        let reply = Reply::Past(HistoricalRowView { available, reserved: 0, version, last_seq });
        End::Responded { response: OpResponse { reply, repeated: false }, applied_seq: 4 }
    };
    let missing = || {
        let response = OpResponse { reply: Reply::Refused("unknown_item".to_owned()), repeated: false };
        End::Responded { response, applied_seq: 4 }
    };
    let with_rows = || {
        let mut history = HistoryBuilder::with_rows();
        history.serve(Op::Receive { event: 1, item: 1, qty: 4 });
        history.serve(Op::Receive { event: 2, item: 0, qty: 4 });
        history
    };
    let mut right = with_rows();
    right.add(past(0), missing());
    right.add(past(1), seen(1, 10, 1));
    right.add(past(3), seen(1, 10, 1));
    right.add(past(4), seen(2, 14, 4));
    right.passes();
    for (seq, wrong) in [(1, missing()), (3, seen(2, 14, 4)), (4, seen(1, 10, 1)), (4, seen(2, 10, 4))] {
        let mut history = with_rows();
        history.add(past(seq), wrong);
        history.assert_violates(&["historical read"]);
    }
}

#[test]
fn ledger_damaged_is_allowed_only_during_a_corruption_fault() {
    let corrupt_ledger = || End::Rejected("ledger_damaged".to_owned());
    let past = Op::ReadPast { item: 0, seq: 1 };
    let fault = |what: &str| Event::Fault { at: 0, what: what.to_owned() };
    let mut history = HistoryBuilder::with_rows();
    history.events.push(fault("damage: Ledger of node 2"));
    history.add(past.clone(), corrupt_ledger());
    history.events.push(fault("healed"));
    history.passes();
    history.add(past, corrupt_ledger());
    history.assert_violates(&["ledger damaged"]);
}

#[test]
fn a_run_fails_if_a_fault_was_never_injected_or_too_many_searches_were_abandoned() {
    let gaps = |undecided, faults: &[Fault]| {
        let (mut outcome, mut tally) = (Outcome::default(), Tally::default());
        (outcome.report.linearizable, outcome.report.undecided) = (200 - undecided, undecided);
        tally.add(&outcome);
        tally.injected.note(Fault::Kill);
        tally.gaps(faults)
    };
    assert_eq!(gaps(4, &[Fault::Kill]), Vec::<String>::new());
    assert_eq!(gaps(4, &[Fault::Kill, Fault::OneWay]), ["never injected: one-way"]);
    assert_eq!(gaps(6, &[]), ["too many linearizability searches were abandoned: 6 of 200"]);
}
