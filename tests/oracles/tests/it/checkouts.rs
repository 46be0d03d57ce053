//! Checks that the generator of every command reaches each outcome of the checks at checkout and payment.

use std::collections::BTreeMap;

use holdfast_model::{
    Cause, Command, IfShort, Inventory, MODEL_VERSION, MovementKind, OrderAction, OrderEventKind,
    OrderStatus, Outcome, Record, Refusal, Reply, Request, VERSION_9, VERSION_10,
};
use holdfast_oracles::commands::{Kind, Rules, Run};

use crate::commands::recordings;

const SEEDS: u64 = 800;

const OUTCOMES: &[&str] = &[
    "short Checkout",
    "short Commit",
    "short Confirm",
    "other basket",
    "expected basket",
    "INSUFFICIENT_STOCK",
    "SALE_STOPPED",
    "LINES_CHANGED",
    "ORDER_EXPIRED",
    "ORDER_CANCELLED",
    "ALREADY_PAID",
    "Pay moves: Placed",
    "Pay moves: Expired",
    "Commit moves: Placed",
    "amount filled in",
    "paid refund",
    "order events",
    "short line accepted",
    "short line of a forced hold",
    "order from before the raise",
    "second checkout",
    "edit without a version",
    "unknown refund key",
    "refund of an uncaptured payment",
    "withheld",
    "late confirm over a limit",
    "Pay: PaymentAuthorized, Placed",
    "Pay: Committed, Committed",
    "Pay: PaymentRevoked, Placed",
    "Pay: PaymentRevoked, Committed",
    "Pay: PaymentRevoked, Fulfilled",
    "Pay: LinesRefunded",
    "Pay: LinesCancelled",
    "Pay: RefundWithdrawn",
    "Refund: RefundFailed",
    "RefundLines: RefundFailed",
    "RequestRefund: RefundWithdrawn",
    "DismissRefund: RefundWithdrawn",
    "Pay removes the deadline",
    "Commit reserves again",
];

#[test]
fn many_seeds_reach_every_outcome_of_checkout_and_payment() {
    let mut reached: BTreeMap<String, usize> = BTreeMap::new();
    let released = recordings(VERSION_9);
    for seed in 0..SEEDS {
        let history =
            released.get(seed as usize / 4).filter(|_| seed % 4 == 0).map_or(&[][..], |it| &it.entries);
        let mut run = Run::after(history, !seed, Rules::at(MODEL_VERSION));
        assert_eq!(run.play(), Ok(()), "seed {seed}");
        let (mut state, mut ledger) = (Inventory::new(), Vec::new());
        for (entry, replies) in run.log {
            let is_checked = state.model_version() >= VERSION_10;
            let mut first = ledger.len();
            ledger.extend(state.apply(&entry).records);
            for (request, reply) in entry.requests.iter().zip(&replies).filter(|_| is_checked) {
                let mut count = |outcome| *reached.entry(outcome).or_default() += 1;
                if reply.replayed {
                    is_second_checkout(request, reply).then(|| count("second checkout".to_owned()));
                    continue;
                }
                let end = first.max(ledger.partition_point(|record| record.seq() <= reply.seq));
                let (command, records) = (&request.command, &ledger[first..end]);
                for outcome in [
                    of_reply(command, reply),
                    of_move(command, records),
                    of_exemption(command, records, &ledger, &state),
                ] {
                    outcome.into_iter().for_each(&mut count);
                }
                records.iter().filter_map(|record| of_record(Kind::of(command), record)).for_each(count);
                first = end;
            }
        }
    }
    println!("{reached:?}");
    let missed = Vec::from_iter(OUTCOMES.iter().filter(|outcome| !reached.contains_key(**outcome)));
    assert!(missed.is_empty(), "never reached {missed:?}: {reached:?}");
}

/// Whether a checkout without an order id has got the order that its cart became under another id.
fn is_second_checkout(request: &Request, reply: &Reply) -> bool {
    let (Command::Order { order, .. }, Ok(Outcome::Order(view))) = (request.command.plain(), &reply.result)
    else {
        return false;
    };
    request.command.cart().is_some() && *order != view.order
}

fn of_record(command: Kind, record: &Record) -> Option<String> {
    use OrderEventKind::{Committed, PaymentAuthorized, PaymentRevoked};
    Some(match record {
        Record::Order(it) if matches!(it.kind, Committed | PaymentAuthorized | PaymentRevoked) => {
            format!("{command:?}: {:?}, {:?}", it.kind, it.status)
        }
        Record::Order(it) => format!("{command:?}: {:?}", it.kind),
        Record::Movement(it) => match (command, it.kind, &it.cause) {
            (Kind::Pay, MovementKind::Extended, Cause::Hold { expires_at: None, .. }) => {
                "Pay removes the deadline".to_owned()
            }
            (Kind::Commit, MovementKind::Reserved, _) => "Commit reserves again".to_owned(),
            _ => return None,
        },
    })
}

fn of_reply(command: &Command, reply: &Reply) -> Option<String> {
    let (kind, options) = (Kind::of(command), &command.options().tagged);
    let is_of_hold = match command.plain() {
        Command::Confirm { reacquire, .. } => !reacquire,
        _ => kind == Kind::Commit || command.cart().is_some(),
    };
    let outcome = match (&reply.result, command.plain()) {
        (Err(Refusal::InsufficientStock { .. }), _) if is_of_hold => return Some(format!("short {kind:?}")),
        (Err(Refusal::TotalsChanged { .. }), _) if kind == Kind::Checkout => "other basket",
        (Err(Refusal::VersionConflict { .. }), _) if kind == Kind::Edit && options.if_version.is_none() => {
            "edit without a version"
        }
        (Err(Refusal::UnknownRefund { refund }), _)
            if kind == Kind::Refund && options.refund_key.as_ref() == Some(refund) =>
        {
            "unknown refund key"
        }
        (Err(Refusal::RefundNotDue { .. }), _) if kind == Kind::RefundLines => {
            "refund of an uncaptured payment"
        }
        (Err(Refusal::OrderConflict { state: OrderStatus::Committed, .. }), _) if kind == Kind::Fulfil => {
            "withheld"
        }
        (Err(refusal), _)
            if kind == Kind::Confirm && options.within_launches && refusal.launch().is_some() =>
        {
            "late confirm over a limit"
        }
        (Ok(_), _) if kind == Kind::Checkout && !options.expected_lines.is_empty() => "expected basket",
        (Ok(_), _) if kind == Kind::RequestRefund && options.paid => "paid refund",
        (Ok(_), _) if kind == Kind::Subscribe && options.order_events => "order events",
        (
            Ok(Outcome::Order(order)),
            Command::Order {
                action: OrderAction::Pay { payment, .. } | OrderAction::PayForHold { payment, .. },
                ..
            },
        ) => match reply.seq.0 {
            0 => "amount filled in",
            _ => order.detail.as_ref()?.tagged.refund_causes.iter().find(|(id, _)| id == payment)?.1.name(),
        },
        _ => return None,
    };
    Some(outcome.to_owned())
}

fn of_move(command: &Command, records: &[Record]) -> Option<String> {
    records.iter().find_map(|record| match record {
        Record::Order(event) if event.kind == OrderEventKind::LinesReplaced => {
            Some(format!("{:?} moves: {:?}", Kind::of(command), event.status))
        }
        _ => None,
    })
}

/// Why a payment was exempt from the check: its hold is old, or it has committed units of an empty row that has none on the way.
fn of_exemption(
    command: &Command,
    records: &[Record],
    ledger: &[Record],
    state: &Inventory,
) -> Option<String> {
    let options = command.options();
    let Some(Record::Order(paid)) =
        records.last().filter(|_| options.occurred_at.is_none() && !options.force)
    else {
        return None;
    };
    let raise = state.version_10_after()?;
    let is_old =
        |record: &Record| matches!(record, Record::Order(it) if it.hold == paid.hold && it.seq <= raise);
    if paid.kind == OrderEventKind::Paid && ledger.iter().any(is_old) {
        return Some("order from before the raise".to_owned());
    }
    let movement = records
        .iter()
        .filter_map(Record::movement)
        .find(|it| it.kind == MovementKind::Committed && it.on_hand() <= 0)?;
    let row = state.row(&movement.store, &movement.item)?;
    let reason = match options.tagged.if_short {
        _ if paid.status != OrderStatus::Paid || row.policy.backorder_limit + row.detail.incoming > 0 => {
            return None;
        }
        Some(IfShort::Accept) => "accepted",
        _ => "of a forced hold",
    };
    Some(format!("short line {reason}"))
}
