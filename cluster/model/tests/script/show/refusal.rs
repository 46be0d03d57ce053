//! Formats the model's errors (`Refusal`) as script output.

use holdfast_model::{ChangedTotal, Refusal, ShortLine, Source, UnsourcedLine};

use super::{Show, joined, show_order_status, show_payment_state, show_status, time};

impl Show for UnsourcedLine {
    fn show(&self) -> String {
        let source = match &self.source {
            Source::Store(store) => store.to_string(),
            Source::Group { group, allow_split: false } => format!("any.{group}"),
            Source::Group { group, allow_split: true } => format!("split.{group}"),
        };
        let cause = self.launch.as_ref().map_or_else(String::new, |it| format!(": {}", it.cause.name()));
        format!("{source}/{} wants {}, has {}{cause}", self.item, self.requested, self.available)
    }
}

impl Show for ChangedTotal {
    fn show(&self) -> String {
        format!("{} wants {}, open {}", self.item, self.requested, self.open)
    }
}

impl Show for ShortLine {
    fn show(&self) -> String {
        format!("{} wants {}, has {}", self.row.show(), self.requested, self.available)
    }
}

/// Formats the stock rows or lines that an error lists, followed by the number of further ones that it omits.
fn named<T: Show>(things: &[T], omitted: u32) -> String {
    let more = if omitted == 0 { String::new() } else { format!("{omitted} more") };
    joined(things.iter().map(Show::show).chain([more]), "; ")
}

impl Show for Refusal {
    fn show(&self) -> String {
        match self {
            Self::UnknownItem { rows, omitted } => format!("unknown item {}", named(rows, *omitted)),
            Self::ItemRetired { rows, omitted } => format!("item retired {}", named(rows, *omitted)),
            Self::SkuExists { row, current_version } => {
                format!("sku exists {} at version {current_version}", row.show())
            }
            Self::InsufficientStock { lines, omitted } => {
                format!("insufficient stock {}", named(lines, *omitted))
            }
            Self::BelowZero { available, delta } => {
                format!("below zero: available {available}, delta {delta}")
            }
            Self::VersionConflict { current_version } => format!("version conflict: now {current_version}"),
            Self::NotEmpty { row, on_hand, reserved, in_transit } => format!(
                "not empty {}: on hand {on_hand}, reserved {reserved}, in transit {in_transit}",
                row.show()
            ),
            Self::QuantityOutOfRange { row } => joined(
                ["quantity out of range".to_owned(), row.as_ref().map_or_else(String::new, Show::show)],
                " ",
            ),
            Self::CursorCompacted { oldest } => format!("cursor compacted: oldest {}", oldest.show()),
            Self::SeqAhead { last } => format!("seq ahead: last {}", last.show()),
            Self::NoLines => "no lines".to_owned(),
            Self::TooManyLines { got, limit } => format!("too many lines: got {got}, limit {limit}"),
            Self::TtlOutOfRange { max_ms } => format!("ttl out of range: at most {}", time(*max_ms)),
            Self::SameStore => "same store".to_owned(),
            Self::UnknownOrder { .. }
            | Self::OrderExists { .. }
            | Self::OrderConflict { .. }
            | Self::HoldOfOrder { .. }
            | Self::UnknownPayment { .. }
            | Self::PaymentExists { .. }
            | Self::RefundNotDue { .. }
            | Self::TooManyPayments { .. } => show_about_orders(self),
            other => show_about_ids(other),
        }
    }
}

/// Refusals about an order.
fn show_about_orders(refusal: &Refusal) -> String {
    match refusal {
        Refusal::UnknownOrder { order } => format!("unknown {}", order.show()),
        Refusal::OrderExists { order, state } => {
            format!("{} exists, {}", order.show(), show_order_status(*state))
        }
        Refusal::OrderConflict { order, state } => {
            format!("{} is {}", order.show(), show_order_status(*state))
        }
        Refusal::HoldOfOrder { hold, order } => format!("{} is of {}", hold.show(), order.show()),
        Refusal::UnknownPayment { order, payment } => {
            format!("unknown payment {payment} of {}", order.show())
        }
        Refusal::PaymentExists { payment, state } => {
            format!("payment {payment} exists, {}", show_payment_state(*state))
        }
        Refusal::RefundNotDue { payment, state } => {
            format!("no refund due for payment {payment}, {}", show_payment_state(*state))
        }
        Refusal::TooManyPayments { limit } => format!("too many payments: limit {limit}"),
        other => format!("{other:?}"),
    }
}

/// Refusals about a hold, a transfer, a key, an event or a setting.
fn show_about_ids(refusal: &Refusal) -> String {
    match refusal {
        Refusal::UnknownHold { hold } => format!("unknown {}", hold.show()),
        Refusal::HoldExists { hold, state } => format!("{} exists, {state:?}", hold.show()),
        Refusal::HoldExpired { hold } => format!("{} expired", hold.show()),
        Refusal::HoldReleased { hold } => format!("{} released", hold.show()),
        Refusal::HoldConfirmed { hold } => format!("{} confirmed", hold.show()),
        Refusal::ExceedsHold { hold, lines, omitted } => {
            format!("exceeds {}: {}", hold.show(), named(lines, *omitted))
        }
        Refusal::UnknownTransfer { transfer } => format!("unknown {}", transfer.show()),
        Refusal::TransferExists { transfer, state } => {
            format!("{} exists, {}", transfer.show(), show_status(*state))
        }
        Refusal::OverReceipt { transfer, remaining } => {
            format!("over receipt of {}: remaining {remaining}", transfer.show())
        }
        Refusal::TransferConflict { transfer, state, received } => {
            format!("{} is {}, received {received}", transfer.show(), show_status(*state))
        }
        Refusal::StaleLookup => "stale look-up".to_owned(),
        Refusal::KeyRequired => "key required".to_owned(),
        Refusal::KeyReused => "key reused".to_owned(),
        Refusal::KeyTableFull { cap_bytes } => format!("key table full: cap {cap_bytes} bytes"),
        Refusal::EventExists => "event exists".to_owned(),
        Refusal::EventTooOld { window_ms } => format!("event too old: window {}", time(*window_ms)),
        Refusal::EventTableFull { cap_bytes } => format!("event table full: cap {cap_bytes} bytes"),
        Refusal::UnknownSubscription { subscription } => format!("unknown {}", subscription.show()),
        Refusal::SubscriptionExists { subscription } => format!("{} exists", subscription.show()),
        Refusal::SubscriptionsFull { limit } => format!("subscriptions full: limit {limit}"),
        Refusal::UnknownDeadLetter { letter } => format!("unknown {}", letter.show()),
        Refusal::DeadLetterExists { letter } => format!("{} exists", letter.show()),
        Refusal::DeadLetterTooLarge { limit_bytes } => format!("letter too large: limit {limit_bytes} bytes"),
        Refusal::DeadLettersFull { limit, cap_bytes } => {
            format!("dead letters full: limit {limit}, cap {cap_bytes} bytes")
        }
        Refusal::SettingOutOfRange { setting, min, max } => {
            format!("setting {} out of range: {min} to {max}", setting.name())
        }
        Refusal::ModelVersion { current, supported } => {
            format!("model version: now {current}, supported {supported}")
        }
        other => show_about_fulfillment(other),
    }
}

/// The refusals of model version 5.
fn show_about_fulfillment(refusal: &Refusal) -> String {
    match refusal {
        Refusal::UnknownGroup { group } => format!("unknown group {group}"),
        Refusal::GroupSize { got } => format!("group size: got {got}"),
        Refusal::TooManyPairs { got } => format!("too many pairs: got {got}"),
        Refusal::Unsourced { lines, omitted } => format!("unsourced {}", named(lines, *omitted)),
        Refusal::HoldIsBlock { hold } => format!("{} is a block", hold.show()),
        Refusal::NotABlock { hold } => format!("{} is not a block", hold.show()),
        Refusal::ExceedsOrder { lines, omitted } => format!("exceeds order: {}", named(lines, *omitted)),
        Refusal::OverReturn { lines, omitted } => format!("over return: {}", named(lines, *omitted)),
        Refusal::TotalsChanged { order, items, omitted } => {
            format!("totals of {} changed: {}", order.show(), named(items, *omitted))
        }
        Refusal::PartExists { part } => format!("{} exists", part.show()),
        Refusal::UnknownRefund { refund } => format!("unknown refund {refund}"),
        Refusal::RefundExceedsPayment { remaining } => {
            format!("refund exceeds payment: remaining {}", remaining.show())
        }
        Refusal::BatchAborted => "batch aborted".to_owned(),
        other => show_about_shop_floor(other),
    }
}

/// The refusals of model version 7.
fn show_about_shop_floor(refusal: &Refusal) -> String {
    match refusal {
        Refusal::OutOfScope { store: Some(store) } => format!("out of scope: {store}"),
        Refusal::NotOwnMovement => "not the caller's own".to_owned(),
        Refusal::HoldOnOtherRows { hold } => format!("{} has other rows", hold.show()),
        Refusal::StockBlocked { lines, omitted } => format!("stock blocked {}", named(lines, *omitted)),
        Refusal::WriteOffBelowZero { lines, omitted } => format!("below zero {}", named(lines, *omitted)),
        Refusal::HoldChanged { hold } => format!("hold changed: now {}", hold.show()),
        Refusal::PicksChanged { picked } => format!("picks changed: now {picked}"),
        Refusal::OpenQtyChanged { open } => format!("open quantity changed: now {open}"),
        Refusal::RefundsMixed { remaining, needs_amount } => {
            format!("refunds mixed: remaining {}, needs amount {needs_amount}", remaining.show())
        }
        Refusal::NotReversible { cause } => format!("not reversible: {cause:?}"),
        Refusal::AlreadyReversed => "already reversed".to_owned(),
        other => format!("{other:?}"),
    }
}
