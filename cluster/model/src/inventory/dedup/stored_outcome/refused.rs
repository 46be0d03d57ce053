//! The stored form of a refusal, and its conversion to and from [`Refusal`].

use serde::{Deserialize, Serialize};

use super::named_rows::{as_performed, requested, rows_named};
use super::parts::{FirstLine, Id, Int, KEPT_LINES, Lines, Rest, RowPosition, Rows};
use crate::inventory::dedup::state_reader::StateReader;
use crate::{
    Amount, Command, CommandOptions, Currency, GroupId, HoldStatus, Irreversible, OrderAction, OrderPart,
    OrderStatus, PaymentId, PaymentState, Refusal, RowKey, Setting, ShortLine, Source, TransferStatus,
};

/// The compact form in which the dedup table stores a refusal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refused {
    UnknownItem(Rows),
    ItemRetired(Rows),
    SkuExists {
        current_version: Int,
    },
    InsufficientStock(Lines),
    /// `InsufficientStock` for a confirm of a whole hold. Such a command lists no lines, so the requested quantity is stored here.
    WholeInsufficientStock {
        row: RowPosition,
        requested: Int,
        available: Int,
        rest: Rest,
    },
    UnknownHold {
        hold: Id,
    },
    HoldExists {
        hold: Id,
        state: HoldStatus,
    },
    HoldExpired {
        hold: Id,
    },
    HoldReleased {
        hold: Id,
    },
    HoldConfirmed {
        hold: Id,
    },
    ExceedsHold(Lines),
    HoldOfOrder {
        order: Id,
    },
    UnknownOrder {
        order: Id,
    },
    OrderExists {
        order: Id,
        state: OrderStatus,
    },
    OrderConflict {
        order: Id,
        state: OrderStatus,
    },
    UnknownPayment,
    PaymentExists {
        state: PaymentState,
    },
    RefundNotDue {
        state: PaymentState,
    },
    TooManyPayments {
        limit: Int,
    },
    NoLines,
    TooManyLines {
        got: Int,
        limit: Int,
    },
    TtlOutOfRange {
        max_ms: Int,
    },
    QuantityOutOfRange {
        row: Option<RowPosition>,
    },
    BelowZero {
        available: Int,
    },
    VersionConflict {
        current_version: Int,
    },
    CursorCompacted {
        oldest: Int,
    },
    SeqAhead {
        last: Int,
    },
    UnknownTransfer {
        transfer: Id,
    },
    TransferExists {
        transfer: Id,
        state: TransferStatus,
    },
    OverReceipt {
        transfer: Id,
        remaining: Int,
    },
    TransferConflict {
        transfer: Id,
        state: TransferStatus,
        received: Int,
    },
    SameStore,
    NotEmpty {
        on_hand: Int,
        reserved: Int,
        in_transit: Int,
    },
    EventExists,
    EventTooOld {
        window_ms: Int,
    },
    UnknownSubscription {
        subscription: Id,
    },
    SubscriptionExists {
        subscription: Id,
    },
    UnknownDeadLetter {
        letter: Id,
    },
    DeadLetterExists {
        letter: Id,
    },
    DeadLetterTooLarge {
        limit_bytes: Int,
    },
    SettingOutOfRange {
        setting: Setting,
        min: Int,
        max: Int,
    },
    ModelVersion {
        current: Int,
        supported: Int,
    },
    UnknownApiKey,
    ApiKeyExists,
    TooManyStores {
        limit: Int,
    },
    /// The position of the first line that names the group. A command that deletes a group has no lines.
    UnknownGroup {
        line: Int,
    },
    GroupSize {
        got: Int,
    },
    TooManyPairs {
        got: Int,
    },
    Unsourced(Lines),
    HoldIsBlock {
        hold: Id,
    },
    NotABlock {
        hold: Id,
    },
    ExceedsOrder(Lines),
    OverReturn(Lines),
    /// The items are not stored, because the command need not name them.
    TotalsChanged {
        items: Int,
    },
    PartExists,
    UnknownRefund,
    RefundExceedsPayment {
        remaining: Int,
        currency: Currency,
    },
    OrderHistoryFull,
    StockBlocked(FirstLine),
    WriteOffBelowZero(FirstLine),
    /// `ExceedsHold` for a transfer from a block.
    ExceedsBlock(Id, Int),
    HoldChanged(Id),
    OpenQtyChanged(Int),
    RefundsMixed(Int, Currency, bool),
    NotReversible(Irreversible),
    AlreadyReversed,
    PicksChanged(Int),
    /// `PaymentExists`, or without a state `UnknownPayment`, for the payment at this position of the `charged_back` option.
    Chargeback(Int, Option<PaymentState>),
    /// `UnknownGroup` for the group of the `rerouting` option.
    UnknownReroutingGroup,
    /// `InsufficientStock` for a row to which a group or a kit has added units.
    BoundInsufficientStock(FirstLine),
}

impl Refused {
    /// Packs the refusals whose rows or hold a command's released form need not name. `None` for the others.
    pub fn by_slot(refusal: &Refusal, command: &Command, state: &impl StateReader) -> Option<Self> {
        match refusal {
            Refusal::StockBlocked { lines, .. } => FirstLine::of(lines, state).map(Self::StockBlocked),
            Refusal::WriteOffBelowZero { lines, .. } => {
                FirstLine::of(lines, state).map(Self::WriteOffBelowZero)
            }
            Refusal::ExceedsHold { hold, lines, .. } if command.hold().is_none() => {
                Some(Self::ExceedsBlock(Id::of(hold.uuid()), Int::signed(lines.first()?.available)))
            }
            Refusal::InsufficientStock { lines, .. } if state.rules().exact_stored_replies => {
                let is_bound = |line: &ShortLine| {
                    command.cart().is_some()
                        || ![0, line.requested].contains(&requested(command.plain(), &line.row))
                };
                let first = lines.iter().take(KEPT_LINES).any(is_bound).then(|| FirstLine::of(lines, state));
                first.flatten().map(Self::BoundInsufficientStock)
            }
            _ if state.rules().exact_stored_replies => Self::of_option(refusal, command.options()),
            _ => None,
        }
    }

    /// Packs the refusals that name something from the command's options.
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

    pub fn of(refusal: &Refusal, command: &Command, named: &[RowKey]) -> Option<Self> {
        Some(match refusal {
            Refusal::UnknownItem { rows, .. } => Self::UnknownItem(Rows::of(rows, named)),
            Refusal::ItemRetired { rows, .. } => Self::ItemRetired(Rows::of(rows, named)),
            Refusal::SkuExists { current_version, .. } => {
                Self::SkuExists { current_version: Int::unsigned(*current_version) }
            }
            Refusal::InsufficientStock { lines, .. } => match (command, lines.first()) {
                (Command::Confirm { lines: None, .. }, Some(line)) => Self::WholeInsufficientStock {
                    row: RowPosition::of(&line.row, named)?,
                    requested: Int::unsigned(line.requested),
                    available: Int::signed(line.available),
                    rest: Rest::of(lines.len(), 1),
                },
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
            | Refusal::BatchAborted
            | Refusal::KeyRequired
            | Refusal::KeyReused
            | Refusal::KeyTableFull { .. }
            | Refusal::EventTableFull { .. }
            | Refusal::SubscriptionsFull { .. }
            | Refusal::DeadLettersFull { .. }
            | Refusal::ApiKeysFull { .. }
            | Refusal::Catalog(_)
            | Refusal::StoreSilent { .. }
            | Refusal::MonitoringFull
            | Refusal::Stocktake(_)
            | Refusal::InvalidEnrolment
            | Refusal::NotOwnMovement
            | Refusal::StaleLookup => return None,
        })
    }

    pub fn refusal(&self, command: &Command, state: &impl StateReader) -> Option<Refusal> {
        let (command, named) = as_performed(command, state);
        let (command, options) = (command.plain(), command.options());
        let row = || named.first().cloned();
        Some(match self {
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

fn payment_of(command: &Command) -> Option<PaymentId> {
    match command {
        Command::Order {
            action:
                OrderAction::Pay { payment, .. }
                | OrderAction::PayForHold { payment, .. }
                | OrderAction::Refund { payment },
            ..
        } => Some(payment.clone()),
        Command::Action(action) => action.ids().0.cloned(),
        _ => None,
    }
}

fn part_of(command: &Command) -> Option<OrderPart> {
    if let Command::Action(action) = command {
        return action.ids().1.cloned().map(OrderPart::Refund);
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

fn group_of(command: &Command, line: u64) -> Option<GroupId> {
    if let Command::DeleteGroup { group } = command {
        return Some(group.clone());
    }
    match &command.sourced_lines().get(usize::try_from(line).ok()?)?.source {
        Source::Group { group, .. } => Some(group.clone()),
        Source::Store(_) => None,
    }
}
