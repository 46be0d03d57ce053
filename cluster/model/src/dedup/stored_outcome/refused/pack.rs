//! Decides which refusals an idempotency key stores, and packs them.

use super::Refused;
use crate::dedup::StateReader;
use crate::dedup::stored_outcome::named_rows::{as_performed, requested};
use crate::dedup::stored_outcome::parts::{FirstLine, Id, Int, KEPT_LINES, Lines, Rest, RowPosition, Rows};
use crate::version::Rules;
use crate::{Command, CommandOptions, OrderAction, PaymentId, Refusal, RowKey, ShortLine, Source};

impl Refused {
    /// Packs a refusal for the dedup table. `None` if it is not stored, so that a retry executes the command again.
    pub fn of(refusal: &Refusal, command: &Command, state: &impl StateReader) -> Option<Self> {
        // A launch's reason for refusing does not fit the compact form, so that line is stored in full.
        if let Refusal::Unsourced { lines, .. } = refusal
            && let Some(mut line) = lines.first().filter(|line| line.launch.is_some()).cloned()
        {
            let launch = line.launch.take();
            return Some(Self::Launch(Box::new((line, launch))));
        }
        let (command, named) = as_performed(command, state);
        Self::by_slot(refusal, &command, state)
            .or_else(|| Self::by_position(refusal, command.plain(), &named, state.rules()))
    }

    /// Packs the refusals that cannot be rebuilt from positions in the command's rows, because they name a row, hold or payment that the
    /// command may not list. `None` for all others, which [`Self::by_position`] packs.
    fn by_slot(refusal: &Refusal, command: &Command, state: &impl StateReader) -> Option<Self> {
        match refusal {
            Refusal::StockBlocked { lines, .. } => FirstLine::of(lines, state).map(Self::StockBlocked),
            Refusal::WriteOffBelowZero { lines, .. } => {
                FirstLine::of(lines, state).map(Self::WriteOffBelowZero)
            }
            Refusal::ExceedsHold { hold, lines, .. } if command.hold().is_none() => {
                Some(Self::ExceedsBlock(Id::of(hold.uuid()), Int::signed(lines.first()?.available)))
            }
            Refusal::InsufficientStock { lines, .. } if state.rules().exact_stored_replies => {
                // The compact form takes the row and the requested quantity from the command, which fails for a cart's lines, for lines
                // from the state, and if the command states another quantity.
                let needs_slot = |line: &ShortLine| {
                    command.cart().is_some()
                        || (state.rules().all_refusals_stored && takes_lines_from_state(command))
                        || ![0, line.requested].contains(&requested(command.plain(), &line.row))
                };
                let first =
                    lines.iter().take(KEPT_LINES).any(needs_slot).then(|| FirstLine::of(lines, state));
                first.flatten().map(Self::BoundInsufficientStock)
            }
            Refusal::RefundNotDue { .. } | Refusal::UnknownRefund { .. }
                if needs_verbatim_refund(refusal, command) =>
            {
                Some(Self::Verbatim(Box::new(refusal.clone())))
            }
            _ if state.rules().exact_stored_replies => Self::of_option(refusal, command.options()),
            _ => None,
        }
    }

    /// Packs a refusal about a charged-back payment or a rerouting group, which are in the command's options. `None` for any other.
    fn of_option(refusal: &Refusal, options: &CommandOptions) -> Option<Self> {
        let chargeback = |payment: &PaymentId, state| {
            let position = options.charged_back.iter().position(|named| named == payment)?;
            Some(Self::Chargeback(Int::unsigned(position as u64), state))
        };
        match refusal {
            Refusal::UnknownPayment { payment, .. } => chargeback(payment, None),
            Refusal::PaymentExists { payment, state } => chargeback(payment, Some(*state)),
            Refusal::UnknownGroup { group } => {
                (options.rerouting.as_ref()?.group == *group).then_some(Self::UnknownReroutingGroup)
            }
            _ => None,
        }
    }

    /// Packs a refusal with its rows as positions in `named`, the command's rows. `None` if the refusal is not stored.
    fn by_position(refusal: &Refusal, command: &Command, named: &[RowKey], rules: Rules) -> Option<Self> {
        let verbatim = || rules.all_refusals_stored.then(|| Self::Verbatim(Box::new(refusal.clone())));
        Some(match refusal {
            Refusal::UnknownItem { rows, .. } => Self::UnknownItem(Rows::of(rows, named)),
            Refusal::ItemRetired { rows, .. } => Self::ItemRetired(Rows::of(rows, named)),
            Refusal::SkuExists { current_version, .. } => {
                Self::SkuExists { current_version: Int::unsigned(*current_version) }
            }
            Refusal::InsufficientStock { lines, .. } => match (command, lines.first()) {
                (Command::Confirm { lines: None, .. }, Some(line)) => {
                    let Some(row) = RowPosition::of(&line.row, named) else { return verbatim() };
                    Self::WholeInsufficientStock {
                        row,
                        requested: Int::unsigned(line.requested),
                        available: Int::signed(line.available),
                        rest: Rest::of(lines.len(), 1),
                    }
                }
                _ => Self::InsufficientStock(Lines::of(lines, named)),
            },
            Refusal::UnknownHold { hold } => Self::UnknownHold { hold: Id::of(hold.uuid()) },
            Refusal::HoldExists { hold, state } => {
                Self::HoldExists { hold: Id::of(hold.uuid()), state: *state }
            }
            Refusal::HoldExpired { hold } => Self::HoldExpired { hold: Id::of(hold.uuid()) },
            Refusal::HoldReleased { hold } => Self::HoldReleased { hold: Id::of(hold.uuid()) },
            Refusal::HoldConfirmed { hold } => Self::HoldConfirmed { hold: Id::of(hold.uuid()) },
            Refusal::ExceedsHold { lines, .. } => Self::ExceedsHold(Lines::of(lines, named)),
            Refusal::HoldOfOrder { hold: _, order } => Self::HoldOfOrder { order: Id::of(order.uuid()) },
            Refusal::UnknownOrder { order } => Self::UnknownOrder { order: Id::of(order.uuid()) },
            Refusal::OrderExists { order, state } => {
                Self::OrderExists { order: Id::of(order.uuid()), state: *state }
            }
            Refusal::OrderConflict { order, state } => {
                Self::OrderConflict { order: Id::of(order.uuid()), state: *state }
            }
            Refusal::UnknownPayment { .. } => Self::UnknownPayment,
            Refusal::PaymentExists { payment: _, state } => Self::PaymentExists { state: *state },
            Refusal::RefundNotDue { payment: _, state } => Self::RefundNotDue { state: *state },
            Refusal::TooManyPayments { limit } => Self::TooManyPayments { limit: Int::unsigned(*limit) },
            Refusal::NoLines => Self::NoLines,
            Refusal::TooManyLines { got, limit } => {
                Self::TooManyLines { got: Int::unsigned(*got), limit: Int::unsigned(*limit) }
            }
            Refusal::TtlOutOfRange { max_ms } => Self::TtlOutOfRange { max_ms: Int::unsigned(*max_ms) },
            Refusal::QuantityOutOfRange { row } => {
                Self::QuantityOutOfRange { row: row.as_ref().and_then(|row| RowPosition::of(row, named)) }
            }
            Refusal::BelowZero { available, .. } => Self::BelowZero { available: Int::signed(*available) },
            Refusal::VersionConflict { current_version } => {
                Self::VersionConflict { current_version: Int::unsigned(*current_version) }
            }
            Refusal::CursorCompacted { oldest } => Self::CursorCompacted { oldest: Int::unsigned(oldest.0) },
            Refusal::SeqAhead { last } => Self::SeqAhead { last: Int::unsigned(last.0) },
            Refusal::UnknownTransfer { transfer } => {
                Self::UnknownTransfer { transfer: Id::of(transfer.uuid()) }
            }
            Refusal::TransferExists { transfer, state } => {
                Self::TransferExists { transfer: Id::of(transfer.uuid()), state: *state }
            }
            Refusal::OverReceipt { transfer, remaining } => {
                Self::OverReceipt { transfer: Id::of(transfer.uuid()), remaining: Int::unsigned(*remaining) }
            }
            Refusal::TransferConflict { transfer, state, received } => Self::TransferConflict {
                transfer: Id::of(transfer.uuid()),
                state: *state,
                received: Int::unsigned(*received),
            },
            Refusal::SameStore => Self::SameStore,
            Refusal::NotEmpty { row: _, on_hand, reserved, in_transit } => Self::NotEmpty {
                on_hand: Int::signed(*on_hand),
                reserved: Int::unsigned(*reserved),
                in_transit: Int::unsigned(*in_transit),
            },
            Refusal::EventExists => Self::EventExists,
            Refusal::EventTooOld { window_ms } => Self::EventTooOld { window_ms: Int::unsigned(*window_ms) },
            Refusal::UnknownSubscription { subscription } => {
                Self::UnknownSubscription { subscription: Id::of(subscription.uuid()) }
            }
            Refusal::SubscriptionExists { subscription } => {
                Self::SubscriptionExists { subscription: Id::of(subscription.uuid()) }
            }
            Refusal::UnknownDeadLetter { letter } => {
                Self::UnknownDeadLetter { letter: Id::of(letter.uuid()) }
            }
            Refusal::DeadLetterExists { letter } => Self::DeadLetterExists { letter: Id::of(letter.uuid()) },
            Refusal::DeadLetterTooLarge { limit_bytes } => {
                Self::DeadLetterTooLarge { limit_bytes: Int::unsigned(*limit_bytes) }
            }
            Refusal::SettingOutOfRange { setting, min, max } => Self::SettingOutOfRange {
                setting: *setting,
                min: Int::unsigned(*min),
                max: Int::unsigned(*max),
            },
            Refusal::ModelVersion { current, supported } => Self::ModelVersion {
                current: Int::unsigned(u64::from(*current)),
                supported: Int::unsigned(u64::from(*supported)),
            },
            Refusal::UnknownApiKey { .. } => Self::UnknownApiKey,
            Refusal::ApiKeyExists { .. } => Self::ApiKeyExists,
            Refusal::TooManyStores { limit } => Self::TooManyStores { limit: Int::unsigned(*limit) },
            Refusal::UnknownGroup { group } => {
                let line = command.sourced_lines().iter().position(
                    |line| matches!(&line.source, Source::Group { group: named, .. } if named == group),
                );
                Self::UnknownGroup { line: Int::unsigned(line.unwrap_or_default() as u64) }
            }
            Refusal::GroupSize { got } => Self::GroupSize { got: Int::unsigned(*got) },
            Refusal::TooManyPairs { got } => Self::TooManyPairs { got: Int::unsigned(*got) },
            Refusal::Unsourced { lines, .. } => Self::Unsourced(Lines::of_unsourced(lines, command)),
            Refusal::HoldIsBlock { hold } => Self::HoldIsBlock { hold: Id::of(hold.uuid()) },
            Refusal::NotABlock { hold } => Self::NotABlock { hold: Id::of(hold.uuid()) },
            Refusal::ExceedsOrder { lines, .. } => Self::ExceedsOrder(Lines::of(lines, named)),
            Refusal::OverReturn { lines, .. } => Self::OverReturn(Lines::of(lines, named)),
            Refusal::TotalsChanged { items, .. } => {
                Self::TotalsChanged { items: Int::unsigned(items.len() as u64) }
            }
            Refusal::PartExists { .. } => Self::PartExists,
            Refusal::UnknownRefund { .. } => Self::UnknownRefund,
            Refusal::RefundExceedsPayment { remaining } => Self::RefundExceedsPayment {
                remaining: Int::unsigned(remaining.minor_units()),
                currency: remaining.currency(),
            },
            Refusal::OrderHistoryFull => Self::OrderHistoryFull,
            Refusal::HoldChanged { hold } => Self::HoldChanged(Id::of(hold.uuid())),
            Refusal::PicksChanged { picked } => Self::PicksChanged(Int::unsigned(*picked)),
            Refusal::OpenQtyChanged { open } => Self::OpenQtyChanged(Int::unsigned(*open)),
            Refusal::RefundsMixed { remaining, needs_amount } => Self::RefundsMixed(
                Int::unsigned(remaining.minor_units()),
                remaining.currency(),
                *needs_amount,
            ),
            Refusal::NotReversible { cause } => Self::NotReversible(*cause),
            Refusal::AlreadyReversed => Self::AlreadyReversed,
            Refusal::GroupsFull
            | Refusal::OutOfScope { .. }
            | Refusal::HoldOnOtherRows { .. }
            | Refusal::StockBlocked { .. }
            | Refusal::WriteOffBelowZero { .. }
            | Refusal::SubscriptionsFull { .. }
            | Refusal::ApiKeysFull { .. }
            | Refusal::Catalog(_)
            | Refusal::StoreSilent { .. }
            | Refusal::MonitoringFull
            | Refusal::Stocktake(_)
            | Refusal::InvalidEnrolment
            | Refusal::LookAlikeStore { .. }
            | Refusal::BeforeShipment { .. }
            | Refusal::NotOwnMovement => return verbatim(),
            // The first four are retryable. The others are about the key or the batch, and are no outcome of the command.
            Refusal::KeyTableFull { .. }
            | Refusal::EventTableFull { .. }
            | Refusal::DeadLettersFull { .. }
            | Refusal::StaleLookup
            | Refusal::KeyRequired
            | Refusal::KeyReused
            | Refusal::BatchAborted => return None,
        })
    }
}

/// Whether `command` takes its lines from the state, as a commit or a reroute does, so that a short line is not in the command.
fn takes_lines_from_state(command: &Command) -> bool {
    matches!(
        command.plain(),
        Command::Action(_) | Command::Order { action: OrderAction::Reroute { .. } | OrderAction::Commit, .. }
    )
}

/// Whether the refusal of a command that marks a refund as paid names a payment or key that the compact form could not rebuild.
fn needs_verbatim_refund(refusal: &Refusal, command: &Command) -> bool {
    let Command::Order { action, .. } = command.plain() else { return false };
    match (refusal, action) {
        (Refusal::RefundNotDue { .. }, OrderAction::RefundLines { .. })
        | (Refusal::UnknownRefund { .. }, OrderAction::Refund { .. }) => true,
        (Refusal::UnknownRefund { refund: key }, OrderAction::RefundLines { refund }) => key != refund,
        _ => false,
    }
}
