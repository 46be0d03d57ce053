//! The checks themselves: a right history passes, and one that is wrong in a known way is refused by name.

mod deferred;
mod probes;
mod story;

use holdfast_chaos::history::{End, Event};
use holdfast_chaos::op::{AWAY, Answer, HOME, Op, OrderStatus, PastSeen, Reply};
use holdfast_chaos::wire::{self, hold_id};
use holdfast_chaos::{Fault, Outcome, Tally};
use holdfast_sdk::api::BatchBody;
use serde::Deserialize;
use serde_json::json;
use story::{MS, Story};

fn read(item: usize) -> Op {
    Op::ReadRow { item, local: false }
}

fn reserve(hold: u64, qty: u64) -> Op {
    Op::Reserve { hold, lines: [qty, 0], ttl_seconds: None }
}

/// Something of everything.
fn everything() -> Vec<Op> {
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
        // Parts of holds.
        stays(11, [2, 3]),
        Op::ConfirmPart { key: 12, hold: 11, lines: [1, 0] },
        Op::ConfirmPart { key: 12, hold: 11, lines: [1, 0] },
        Op::ReleasePart { key: 13, hold: 11, lines: [0, 2] },
        Op::ReleasePart { key: 14, hold: 11, lines: [0, 9] },
        Op::Confirm { hold: 11 },
        Op::ReadHold { hold: 11 },
        // What comes, counted and taken back.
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
        // What is refused from then on.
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

fn busy() -> Story {
    let mut story = Story::begun();
    for op in everything() {
        story.tell(op);
    }
    story
}

#[test]
fn every_change_can_go_into_a_batch() {
    let more = [
        Op::Extend { key: 1, hold: 2, ttl_seconds: 9 },
        Op::Reacquire { hold: 2 },
        Op::Recall { transfer: 3 },
    ];
    for op in everything().into_iter().chain(more).filter(|op| !op.is_read()) {
        let commands = json!({"commands": [wire::command(1, &op)]});
        let read = BatchBody::deserialize(&commands);
        assert!(read.is_ok(), "{commands}: {read:?}");
    }
}

#[test]
fn a_right_history_passes() {
    let mut story = busy();
    let all: Vec<u64> = (1..=story.ledger.len() as u64).collect();
    let (first, second) = all.split_at(5);
    story.deliver(first);
    story.deliver(second);
    story.passes();
}

#[test]
fn a_kind_that_never_came_up_is_seen() {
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
fn a_call_of_unknown_outcome_may_have_been_done_or_not() {
    let mut done = Story::begun();
    done.act(&reserve(1, 4));
    done.add(reserve(1, 4), End::Unknown);
    done.tell(read(0));
    done.passes();
    let mut not_done = Story::begun();
    not_done.add(reserve(1, 4), End::Unknown);
    not_done.tell(read(0));
    not_done.passes();
    // Long after it was given up.
    let mut late = Story::begun();
    late.add(reserve(1, 4), End::Unknown);
    late.tell(read(0));
    late.act(&reserve(1, 4));
    late.tell(read(0));
    late.passes();
}

#[test]
fn a_lost_write_is_noticed() {
    let mut story = Story::begun();
    let before = story.shelf.clone();
    let ledger = story.ledger.clone();
    story.tell(Op::Receive { event: 1, item: 0, qty: 4 });
    (story.shelf, story.ledger) = (before, ledger);
    story.is_refused_as(&["lost"]);
    // And by who reads, though no ledger tells.
    story.last_seq[0] = 1;
    story.tell(read(0));
    story.is_refused_as(&["lost", "not linearizable"]);
}

#[test]
fn a_stale_read_is_noticed() {
    let mut story = Story::begun();
    let fresh = story.tell(read(0));
    let (old, applied) = story.answer(fresh);
    let (old, applied) = (old.clone(), *applied);
    story.tell(Op::Receive { event: 1, item: 0, qty: 4 });
    story.add(read(0), End::Answered { answer: old.clone(), applied_seq: applied });
    story.is_refused_as(&["stale read", "not linearizable"]);
    // A local read may be.
    let mut local = Story::begun();
    local.tell(Op::Receive { event: 1, item: 0, qty: 4 });
    local.add(Op::ReadRow { item: 0, local: true }, End::Answered { answer: old, applied_seq: applied });
    local.passes();
}

#[test]
fn a_local_read_that_never_was_or_goes_back_is_noticed() {
    let local = Op::ReadRow { item: 0, local: true };
    let mut story = Story::begun();
    let early = story.tell(local.clone());
    let (old, applied) = story.answer(early);
    let (old, applied) = (old.clone(), *applied);
    story.tell(Op::Receive { event: 1, item: 0, qty: 4 });
    let call = story.tell(local.clone());
    if let Reply::Row(row) = &mut story.answer(call).0.reply {
        row.available += 1;
    }
    story.is_refused_as(&["read"]);
    let mut back = Story::begun();
    back.tell(Op::Receive { event: 1, item: 0, qty: 4 });
    back.tell(local.clone());
    back.add(local, End::Answered { answer: old, applied_seq: applied });
    back.is_refused_as(&["back in time"]);
}

#[test]
fn a_unit_that_is_sold_twice_is_noticed() {
    let mut story = Story::begun();
    story.tell(reserve(1, 10));
    let first = story.calls - 1;
    let sold = story.answer(first).0.clone();
    let at = story.ledger.len() as u64;
    story.add(reserve(2, 10), End::Answered { answer: sold, applied_seq: at });
    story.is_refused_as(&["lost", "not linearizable"]);
    // With a ledger that agrees.
    let mut record = story.ledger[2].clone();
    record["seq"] = 4.into();
    record["holdId"] = hold_id(2).into();
    record["available"] = (-10).into();
    record["reserved"] = 20.into();
    record["version"] = 3.into();
    record["prevSeq"] = 3.into();
    story.ledger.push(record);
    story.is_refused_as(&["replay", "not linearizable"]);
}

#[test]
fn what_is_done_again_is_noticed() {
    let receive = Op::Receive { event: 1, item: 0, qty: 4 };
    let mut story = Story::begun();
    story.tell(receive.clone());
    let mut again = story.ledger[2].clone();
    again["seq"] = 4.into();
    again["available"] = 18.into();
    again["version"] = 3.into();
    again["prevSeq"] = 3.into();
    story.ledger.push(again);
    story.is_refused_as(&["replay"]);
    // Both callers are told that it was they who did it.
    let mut twice = Story::begun();
    let call = twice.tell(receive.clone());
    let answer = twice.answer(call).0.clone();
    twice.add(receive, End::Answered { answer, applied_seq: 3 });
    twice.is_refused_as(&["twice", "not linearizable"]);
}

#[test]
fn half_of_a_hold_is_noticed() {
    let mut story = Story::begun();
    story.tell(Op::Reserve { hold: 1, lines: [3, 2], ttl_seconds: None });
    story.ledger.pop();
    story.is_refused_as(&["replay"]);
}

#[test]
fn what_was_said_not_to_have_been_done_must_not_be_in_the_ledger() {
    let mut story = Story::begun();
    story.act(&reserve(1, 4));
    story.add(reserve(1, 4), End::NotDone("no_leader".to_owned()));
    story.is_refused_as(&["uncalled"]);
}

#[test]
fn a_ledger_whose_order_is_not_that_of_time_is_noticed() {
    // Two rows, so that no row's own history tells.
    let mut story = Story::begun();
    story.tell(Op::Receive { event: 1, item: 0, qty: 4 });
    story.tell(Op::Receive { event: 2, item: 1, qty: 4 });
    story.ledger.swap(2, 3);
    story.ledger[2]["seq"] = 3.into();
    story.ledger[3]["seq"] = 4.into();
    story.is_refused_as(&["real time"]);
}

#[test]
fn a_hold_that_ends_before_its_time_is_noticed() {
    let hold = Op::Reserve { hold: 1, lines: [3, 0], ttl_seconds: Some(1) };
    let mut story = Story::begun();
    story.tell(hold.clone());
    story.act(&Op::Expire { hold: 1 });
    story.tell(Op::Confirm { hold: 1 });
    story.is_refused_as(&["not linearizable"]);
    let mut in_time = Story::begun();
    in_time.tell(hold);
    in_time.at += 1000 * MS;
    in_time.act(&Op::Expire { hold: 1 });
    in_time.tell(Op::Confirm { hold: 1 });
    in_time.passes();
}

#[test]
fn cancelling_an_expired_order_must_be_recorded() {
    let expired = || {
        let mut story = Story::begun();
        story.tell(Op::Place { order: 1, lines: [2, 0], ttl_seconds: Some(1) });
        story.at += 1000 * MS;
        story.act(&Op::Expire { hold: 1 });
        story.ledger[4]["orderId"] = wire::order_id(1).into();
        story.ledger.push(json!({"seq": 6, "kind": "ORDER_EXPIRED", "orderId": wire::order_id(1)}));
        story
    };
    let mut story = expired();
    let cancel = story.tell(Op::Cancel { order: 1 });
    let reply = &story.answer(cancel).0.reply;
    assert!(matches!(reply, Reply::Order(order) if order.status == OrderStatus::Cancelled), "{reply:?}");
    story.tell(Op::Pay { order: 1, payment: 2 });
    story.ledger[7]["kind"] = "ORDER_REFUND_DUE".into();
    story.passes();

    // Before model version 7, the cancellation succeeded and left the order expired.
    let mut story = expired();
    let answer = Answer { repeated: true, ..story.act(&Op::ReadOrder { order: 1 }) };
    story.add(Op::Cancel { order: 1 }, End::Answered { answer, applied_seq: 6 });
    story.is_refused_as(&["not linearizable"]);
}

#[test]
fn a_feed_that_skips_repeats_or_alters_a_record_is_noticed() {
    let mut skips = busy();
    skips.deliver(&[1, 2, 4]);
    skips.is_refused_as(&["feed order"]);
    let mut repeats = busy();
    repeats.deliver(&[1, 2]);
    repeats.deliver(&[2, 3]);
    repeats.is_refused_as(&["feed order"]);
    let mut alters = busy();
    alters.events.push(Event::Feed { consumer: "first".to_owned(), node: 0, records: vec![(1, 7)] });
    alters.is_refused_as(&["feed content"]);
    // More than was ever committed.
    let mut ahead = busy();
    let end = ahead.ledger.len() as u64;
    let all: Vec<u64> = (1..=end).collect();
    ahead.deliver(&all);
    ahead.events.push(Event::Feed { consumer: "first".to_owned(), node: 0, records: vec![(end + 1, 7)] });
    ahead.is_refused_as(&["feed order", "feed content"]);
}

#[test]
fn a_feed_that_refuses_its_own_cursor_is_noticed() {
    let refused =
        |code: &str| Event::FeedRefused { consumer: "first".to_owned(), node: 0, code: code.to_owned() };
    let mut story = busy();
    story.events.push(refused("cursor_ahead"));
    story.is_refused_as(&["feed refused"]);
    let mut excused = busy();
    excused.events.push(refused("no_leader"));
    excused.passes();
}

#[test]
fn a_hold_that_is_sold_in_parts_is_sold_once() {
    let part = Op::ConfirmPart { key: 2, hold: 1, lines: [1, 0] };
    let mut story = Story::begun();
    story.tell(reserve(1, 3));
    let call = story.tell(part.clone());
    let answer = story.answer(call).0.clone();
    // The key is the same, and both callers are told that it was they who did it.
    story.add(part, End::Answered { answer, applied_seq: 4 });
    story.is_refused_as(&["twice", "not linearizable"]);
    // More than there is, in two parts.
    let mut more = Story::begun();
    more.tell(reserve(1, 3));
    let sold = more.tell(Op::ConfirmPart { key: 2, hold: 1, lines: [2, 0] });
    let answer = more.answer(sold).0.clone();
    let other = Op::ConfirmPart { key: 3, hold: 1, lines: [2, 0] };
    more.add(other, End::Answered { answer, applied_seq: 4 });
    more.is_refused_as(&["lost", "not linearizable"]);
}

#[test]
fn what_several_may_have_done_is_laid_to_one_who_can_have_done_it() {
    let part = Op::ConfirmPart { key: 2, hold: 1, lines: [3, 0] };
    let confirm = Op::Confirm { hold: 1 };
    // A part took all of it, and only who came later was told.
    let mut by_part = Story::begun();
    by_part.tell(reserve(1, 3));
    by_part.act(&part);
    by_part.add(part.clone(), End::Unknown);
    by_part.tell(Op::Receive { event: 3, item: 1, qty: 1 });
    by_part.tell(confirm.clone());
    by_part.passes();
    // The part was not done, and who did it was told that he repeats himself.
    let mut by_whole = Story::begun();
    by_whole.tell(reserve(1, 3));
    by_whole.add(part, End::NotDone("no_leader".to_owned()));
    let call = by_whole.tell(confirm);
    by_whole.answer(call).0.repeated = true;
    by_whole.passes();
}

#[test]
fn a_hold_that_was_extended_or_taken_again_is_told_of() {
    let hold = Op::Reserve { hold: 1, lines: [3, 2], ttl_seconds: Some(1) };
    let extend = Op::Extend { key: 2, hold: 1, ttl_seconds: 8 };
    let story = || {
        let mut story = Story::begun();
        story.tell(hold.clone());
        story.tell(extend.clone());
        story.at += 9000 * MS;
        story.act(&Op::Expire { hold: 1 });
        story
    };
    let mut right = story();
    right.tell(extend.clone());
    right.tell(Op::Confirm { hold: 1 });
    right.tell(Op::Reacquire { hold: 1 });
    right.tell(Op::Confirm { hold: 1 });
    right.tell(Op::ReadHold { hold: 1 });
    right.passes();
    let mut lost = story();
    lost.ledger.drain(4..6);
    lost.is_refused_as(&["ledger"]);
    // The stock had gone to somebody else.
    let mut sold = story();
    sold.tell(reserve(3, 9));
    let mut other = sold.shelf.clone();
    other.apply(&Op::Release { hold: 3 });
    let answer = other.apply(&Op::Reacquire { hold: 1 });
    sold.add(Op::Reacquire { hold: 1 }, End::Answered { answer, applied_seq: 9 });
    sold.is_refused_as(&["lost", "not linearizable"]);
}

#[test]
fn goods_that_vanish_or_arrive_twice_between_stores_are_noticed() {
    let begun = || {
        let mut story = Story::begun();
        story.tell(Op::Create { item: AWAY, opening: 0 });
        story.tell(Op::Send { transfer: 1, back: false, qty: 4, at_once: false });
        story.tell(Op::ArrivePart { key: 2, transfer: 1, qty: 3 });
        story
    };
    let mut vanished = begun();
    vanished.ledger.pop();
    vanished.is_refused_as(&["lost"]);
    let mut twice = begun();
    let mut again = twice.ledger[4].clone();
    (again["seq"], again["prevSeq"]) = (6.into(), 5.into());
    (again["available"], again["version"]) = (6.into(), 3.into());
    twice.ledger.push(again);
    twice.is_refused_as(&["ledger"]);
    // What fell short is told to have arrived.
    let mut short = begun();
    let closed = short.tell(Op::Close { transfer: 1 });
    if let Reply::Transfer(seen) = &mut short.answer(closed).0.reply {
        (seen.received, seen.shortfall) = (4, 0);
    }
    short.is_refused_as(&["not linearizable"]);
    // It leaves, and is not booked where it should arrive in the same step.
    let mut half = Story::begun();
    half.tell(Op::Create { item: AWAY, opening: 0 });
    half.tell(Op::Send { transfer: 1, back: false, qty: 4, at_once: true });
    half.ledger.pop();
    half.is_refused_as(&["replay"]);
}

#[test]
fn a_policy_or_a_stop_to_new_holds_that_is_not_kept_is_noticed() {
    for stop in [
        Op::SetPolicy { key: 1, item: HOME, safety_stock: 8, backorder_limit: 0 },
        Op::Retire { key: 1, item: HOME },
    ] {
        let mut story = Story::begun();
        let mut other = story.shelf.clone();
        story.tell(stop);
        let answer = other.apply(&reserve(2, 5));
        story.add(reserve(2, 5), End::Answered { answer, applied_seq: 3 });
        story.is_refused_as(&["lost", "not linearizable"]);
    }
}

#[test]
fn a_count_that_forgets_what_is_held_is_noticed() {
    let mut story = Story::begun();
    story.tell(reserve(1, 4));
    story.tell(Op::Count { event: 2, item: 0, counted: 9 });
    story.passes();
    story.ledger[3]["available"] = 9.into();
    story.is_refused_as(&["replay"]);
}

#[test]
fn a_past_that_was_not_is_noticed() {
    let past = |seq| Op::ReadPast { item: 0, seq };
    let seen = |version: u64, available: i64, last_seq: u64| {
        let reply = Reply::Past(PastSeen { available, reserved: 0, version, last_seq });
        End::Answered { answer: Answer { reply, repeated: false }, applied_seq: 4 }
    };
    let missing = || {
        let answer = Answer { reply: Reply::Refused("unknown_item".to_owned()), repeated: false };
        End::Answered { answer, applied_seq: 4 }
    };
    let begun = || {
        let mut story = Story::begun();
        story.tell(Op::Receive { event: 1, item: 1, qty: 4 });
        story.tell(Op::Receive { event: 2, item: 0, qty: 4 });
        story
    };
    let mut right = begun();
    right.add(past(0), missing());
    right.add(past(1), seen(1, 10, 1));
    right.add(past(3), seen(1, 10, 1));
    right.add(past(4), seen(2, 14, 4));
    right.passes();
    for (seq, wrong) in [(1, missing()), (3, seen(2, 14, 4)), (4, seen(1, 10, 1)), (4, seen(2, 10, 4))] {
        let mut story = begun();
        story.add(past(seq), wrong);
        story.is_refused_as(&["past"]);
    }
}

#[test]
fn a_ledger_is_damaged_only_after_somebody_damaged_it() {
    let told = || End::NotDone("ledger_damaged".to_owned());
    let past = Op::ReadPast { item: 0, seq: 1 };
    let fault = |what: &str| Event::Fault { at: 0, what: what.to_owned() };
    let mut story = Story::begun();
    story.events.push(fault("damage: Ledger of node 2"));
    story.add(past.clone(), told());
    story.events.push(fault("healed"));
    story.passes();
    story.add(past, told());
    story.is_refused_as(&["ledger damaged"]);
}

#[test]
fn a_run_fails_for_a_fault_that_never_came_up_and_for_searches_that_were_given_up() {
    let gaps = |undecided, faults: &[Fault]| {
        let (mut outcome, mut tally) = (Outcome::default(), Tally::default());
        (outcome.report.linearizable, outcome.report.undecided) = (200 - undecided, undecided);
        tally.add(&outcome);
        tally.made.note(Fault::Kill);
        tally.gaps(faults)
    };
    assert_eq!(gaps(4, &[Fault::Kill]), Vec::<String>::new());
    assert_eq!(gaps(4, &[Fault::Kill, Fault::OneWay]), ["never made: one-way"]);
    assert_eq!(gaps(6, &[]), ["too many searches were given up: 6 of 200"]);
}
