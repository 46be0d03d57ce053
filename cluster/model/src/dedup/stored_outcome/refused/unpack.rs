//! Rebuilds a stored refusal from the retried command and the state.

use super::Refused;
use crate::dedup::StateReader;
use crate::dedup::stored_outcome::named_rows::{as_performed, requested, rows_named};
use crate::{
    Action, Amount, Command, GroupId, OrderAction, OrderPart, Owed, PaymentId, Refusal, ShortLine, Source,
};

impl Refused {
    /// Rebuilds the refusal for a retry of `command`. `None` if the command lacks something that the stored refusal refers to.
    pub fn refusal(&self, command: &Command, state: &impl StateReader) -> Option<Refusal> {
        let (command, named) = as_performed(command, state);
        let (command, options) = (command.plain(), command.options());
        let row = || named.first().cloned();
        Some(match self {
            Self::Verbatim(refusal) => (**refusal).clone(),
            Self::Launch(stored) => {
                let (line, launch) = (**stored).clone();
                Refusal::Unsourced { lines: vec![crate::UnsourcedLine { launch, ..line }], omitted: 0 }
            }
            Self::UnknownItem(rows) => {
                Refusal::UnknownItem { rows: rows.find(&named)?, omitted: rows.rest.omitted() }
            }
            Self::ItemRetired(rows) => {
                Refusal::ItemRetired { rows: rows.find(&named)?, omitted: rows.rest.omitted() }
            }
            Self::SkuExists { current_version } => {
                Refusal::SkuExists { row: row()?, current_version: current_version.count() }
            }
            Self::InsufficientStock(lines) => Refusal::InsufficientStock {
                lines: lines.find(&named, command)?,
                omitted: lines.rest.omitted(),
            },
            Self::WholeInsufficientStock { row, requested, available, rest } => {
                let (requested, available) = (requested.count(), available.get());
                let line = ShortLine { row: row.find(&named)?, requested, available };
                Refusal::InsufficientStock { lines: vec![line], omitted: rest.omitted() }
            }
            Self::UnknownHold { hold } => Refusal::UnknownHold { hold: hold.hold() },
            Self::HoldExists { hold, state } => Refusal::HoldExists { hold: hold.hold(), state: *state },
            Self::HoldExpired { hold } => Refusal::HoldExpired { hold: hold.hold() },
            Self::HoldReleased { hold } => Refusal::HoldReleased { hold: hold.hold() },
            Self::HoldConfirmed { hold } => Refusal::HoldConfirmed { hold: hold.hold() },
            Self::ExceedsHold(lines) => Refusal::ExceedsHold {
                hold: command.hold()?,
                lines: lines.find(&named, command)?,
                omitted: lines.rest.omitted(),
            },
            Self::HoldOfOrder { order } => {
                Refusal::HoldOfOrder { hold: command.hold().or(command.cart())?, order: order.order() }
            }
            Self::UnknownOrder { order } => Refusal::UnknownOrder { order: order.order() },
            Self::OrderExists { order, state } => {
                Refusal::OrderExists { order: order.order(), state: *state }
            }
            Self::OrderConflict { order, state } => {
                Refusal::OrderConflict { order: order.order(), state: *state }
            }
            Self::UnknownPayment => {
                Refusal::UnknownPayment { order: command.order()?, payment: payment_of(command)? }
            }
            Self::PaymentExists { state } => {
                Refusal::PaymentExists { payment: payment_of(command)?, state: *state }
            }
            Self::RefundNotDue { state } => {
                Refusal::RefundNotDue { payment: payment_of(command)?, state: *state }
            }
            Self::TooManyPayments { limit } => Refusal::TooManyPayments { limit: limit.count() },
            Self::Chargeback(position, state) => {
                let payment = options.charged_back.get(usize::try_from(position.count()).ok()?)?.clone();
                match *state {
                    Some(state) => Refusal::PaymentExists { payment, state },
                    None => Refusal::UnknownPayment { order: command.order()?, payment },
                }
            }
            Self::UnknownReroutingGroup => {
                Refusal::UnknownGroup { group: options.rerouting.as_ref()?.group.clone() }
            }
            Self::BoundInsufficientStock(line) => {
                Refusal::InsufficientStock { lines: line.find(state)?, omitted: line.rest.omitted() }
            }
            Self::NoLines => Refusal::NoLines,
            Self::UnknownGroup { line } => Refusal::UnknownGroup { group: group_of(command, line.count())? },
            Self::GroupSize { got } => Refusal::GroupSize { got: got.count() },
            Self::TooManyPairs { got } => Refusal::TooManyPairs { got: got.count() },
            Self::Unsourced(lines) => {
                Refusal::Unsourced { lines: lines.find_unsourced(command)?, omitted: lines.rest.omitted() }
            }
            Self::HoldIsBlock { hold } => Refusal::HoldIsBlock { hold: hold.hold() },
            Self::NotABlock { hold } => Refusal::NotABlock { hold: hold.hold() },
            Self::ExceedsOrder(lines) => {
                Refusal::ExceedsOrder { lines: lines.find(&named, command)?, omitted: lines.rest.omitted() }
            }
            Self::OverReturn(lines) => {
                Refusal::OverReturn { lines: lines.find(&named, command)?, omitted: lines.rest.omitted() }
            }
            Self::TotalsChanged { items } => Refusal::TotalsChanged {
                order: command.order()?,
                items: Vec::new(),
                omitted: u32::try_from(items.count()).unwrap_or(u32::MAX),
            },
            Self::PartExists => Refusal::PartExists { part: part_of(command)? },
            Self::UnknownRefund => {
                let OrderPart::Refund(refund) = part_of(command)? else { return None };
                Refusal::UnknownRefund { refund }
            }
            Self::RefundExceedsPayment { remaining, currency } => {
                Refusal::RefundExceedsPayment { remaining: Amount::new(remaining.count(), *currency).ok()? }
            }
            Self::OrderHistoryFull => Refusal::OrderHistoryFull,
            Self::StockBlocked(line) => {
                Refusal::StockBlocked { lines: line.find(state)?, omitted: line.rest.omitted() }
            }
            Self::WriteOffBelowZero(line) => {
                Refusal::WriteOffBelowZero { lines: line.find(state)?, omitted: line.rest.omitted() }
            }
            Self::ExceedsBlock(hold, available) => {
                // During a merge, a transfer takes the item's id at its destination, which the source may not have yet.
                let row = rows_named(command, state).into_iter().next()?;
                let line = ShortLine { requested: requested(command, &row), row, available: available.get() };
                Refusal::ExceedsHold { hold: hold.hold(), lines: vec![line], omitted: 0 }
            }
            Self::HoldChanged(hold) => Refusal::HoldChanged { hold: hold.hold() },
            Self::PicksChanged(picked) => Refusal::PicksChanged { picked: picked.count() },
            Self::OpenQtyChanged(open) => Refusal::OpenQtyChanged { open: open.count() },
            Self::RefundsMixed(remaining, currency, needs_amount) => Refusal::RefundsMixed {
                remaining: Amount::new(remaining.count(), *currency).ok()?,
                needs_amount: *needs_amount,
            },
            Self::NotReversible(cause) => Refusal::NotReversible { cause: *cause },
            Self::AlreadyReversed => Refusal::AlreadyReversed,
            Self::TooManyLines { got, limit } => {
                Refusal::TooManyLines { got: got.count(), limit: limit.count() }
            }
            Self::TtlOutOfRange { max_ms } => Refusal::TtlOutOfRange { max_ms: max_ms.count() },
            Self::QuantityOutOfRange { row } => {
                Refusal::QuantityOutOfRange { row: row.and_then(|place| place.find(&named)) }
            }
            Self::BelowZero { available } => {
                let Command::Adjust { delta, .. } = command else { return None };
                Refusal::BelowZero { available: available.get(), delta: *delta }
            }
            Self::VersionConflict { current_version } => {
                Refusal::VersionConflict { current_version: current_version.count() }
            }
            Self::CursorCompacted { oldest } => Refusal::CursorCompacted { oldest: oldest.seq() },
            Self::SeqAhead { last } => Refusal::SeqAhead { last: last.seq() },
            Self::UnknownTransfer { transfer } => Refusal::UnknownTransfer { transfer: transfer.transfer() },
            Self::TransferExists { transfer, state } => {
                Refusal::TransferExists { transfer: transfer.transfer(), state: *state }
            }
            Self::OverReceipt { transfer, remaining } => {
                Refusal::OverReceipt { transfer: transfer.transfer(), remaining: remaining.count() }
            }
            Self::TransferConflict { transfer, state, received } => Refusal::TransferConflict {
                transfer: transfer.transfer(),
                state: *state,
                received: received.count(),
            },
            Self::SameStore => Refusal::SameStore,
            Self::NotEmpty { on_hand, reserved, in_transit } => Refusal::NotEmpty {
                row: row()?,
                on_hand: on_hand.get(),
                reserved: reserved.count(),
                in_transit: in_transit.count(),
            },
            Self::EventExists => Refusal::EventExists,
            Self::EventTooOld { window_ms } => Refusal::EventTooOld { window_ms: window_ms.count() },
            Self::UnknownSubscription { subscription } => {
                Refusal::UnknownSubscription { subscription: subscription.subscription() }
            }
            Self::SubscriptionExists { subscription } => {
                Refusal::SubscriptionExists { subscription: subscription.subscription() }
            }
            Self::UnknownDeadLetter { letter } => Refusal::UnknownDeadLetter { letter: letter.letter() },
            Self::DeadLetterExists { letter } => Refusal::DeadLetterExists { letter: letter.letter() },
            Self::DeadLetterTooLarge { limit_bytes } => {
                Refusal::DeadLetterTooLarge { limit_bytes: limit_bytes.count() }
            }
            Self::SettingOutOfRange { setting, min, max } => {
                Refusal::SettingOutOfRange { setting: *setting, min: min.count(), max: max.count() }
            }
            Self::UnknownApiKey => Refusal::UnknownApiKey { name: command.api_key()?.clone() },
            Self::ApiKeyExists => Refusal::ApiKeyExists { name: command.api_key()?.clone() },
            Self::TooManyStores { limit } => Refusal::TooManyStores { limit: limit.count() },
            Self::ModelVersion { current, supported } => {
                Refusal::ModelVersion { current: current.version(), supported: supported.version() }
            }
        })
    }
}

/// The payment that `command` names, which a stored refusal omits.
fn payment_of(command: &Command) -> Option<PaymentId> {
    match command {
        Command::Order {
            action:
                OrderAction::Pay { payment, .. }
                | OrderAction::PayForHold { payment, .. }
                | OrderAction::Refund { payment },
            ..
        } => Some(payment.clone()),
        Command::Action(action) => match &**action {
            Action::Refund { payment, .. } => payment.clone(),
            Action::Chargeback { payment, .. }
            | Action::ReverseChargeback { payment, .. }
            | Action::ReleaseRefund { refund: Owed::Payment(payment), .. }
            | Action::DismissRefund { refund: Owed::Payment(payment), .. } => Some(payment.clone()),
            _ => None,
        },
        _ => None,
    }
}

/// The fulfillment, refund, return or edit that `command` names, which a stored refusal omits.
fn part_of(command: &Command) -> Option<OrderPart> {
    if let Command::Action(action) = command {
        return match &**action {
            Action::Refund { refund, .. }
            | Action::ReleaseRefund { refund: Owed::Refund(refund), .. }
            | Action::DismissRefund { refund: Owed::Refund(refund), .. } => {
                Some(OrderPart::Refund(refund.clone()))
            }
            _ => None,
        };
    }
    let Command::Order { action, .. } = command else { return None };
    match action {
        OrderAction::Fulfil { fulfillment, .. } => Some(OrderPart::Fulfillment(fulfillment.clone())),
        OrderAction::CancelLines { refund: Some(refund), .. } | OrderAction::RefundLines { refund } => {
            Some(OrderPart::Refund(refund.clone()))
        }
        OrderAction::Return(request) => Some(OrderPart::Return(request.id.clone())),
        OrderAction::Edit(request) => Some(OrderPart::Edit(request.id.clone())),
        _ => None,
    }
}

/// The group that `command` deletes, or else the one that its sourced line at position `line` names.
fn group_of(command: &Command, line: u64) -> Option<GroupId> {
    if let Command::DeleteGroup { group } = command {
        return Some(group.clone());
    }
    match &command.sourced_lines().get(usize::try_from(line).ok()?)?.source {
        Source::Group { group, .. } => Some(group.clone()),
        Source::Store(_) => None,
    }
}
